"""With all promises waived, an outage still fails as liveness, and an unsafe step as safety."""

from contextlib import ExitStack
from dataclasses import replace

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, MIX, SEEDS, Campaign
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.oracles import checks, long_wait
from ionian.conformance.oracles.checks import Kind
from ionian.conformance.oracles.promises import promises_of
from ionian.conformance.oracles.violation import ContractViolation
from ionian.conformance.raft import RaftCluster
from ionian.conformance.scenarios.runs import Runs
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.raft import election
from ionian.report.implementations.conformance import text
from ionian.spec.rules.candidates import RULES
from tests.conformance.mutants import catalogue
from tests.conformance.mutants.injection import Replacement, setting
from tests.conformance.mutants.outage_mutants import OF_PROMISES, OF_SPEC_RULES
from tests.conformance.mutants.rare_mutants import INTERRUPTED_CHANGES
from tests.conformance.mutants.recovery_mutants import CANDIDATES, UNDER_PERMANENT_FAULTS
from tests.conformance.mutants.timing_mutants import ENDLESS, NEEDLESS

pytestmark = [pytest.mark.slow, pytest.mark.inside, pytest.mark.mutants]

OUTAGES = {(m.package, m.name): m for m in (*OF_SPEC_RULES, *OF_PROMISES, *ENDLESS)}
SLOW_TIMERS = Replacement(
    "election timeouts of 3 to 6 times election_ticks",
    "state.State.reset_election_timer",
    setting("timeout", lambda node: 3 * node.timeout),
)
LEARNERS_OBEY = Replacement(
    "a learner obeys TimeoutNow",
    "election.handle_timeout_now",
    lambda _, node, m: m.term == node.current_term and election.campaign(node, transfer=True),
)
SLOW_TRANSFERS = Replacement(
    "a transfer lasts four timeouts",
    "transfer.transfer_leadership",
    setting("transfer_elapsed", lambda node, _: -3 * node.config.election_ticks),
)
IGNORED_SUCCESSOR = catalogue.named("voters that hear a leader ignore its successor")
"""Its transfers fail, but each deposes the leader, so the target eventually wins an election."""
NO_MEMBER = Replacement(
    "a learner is no member",
    "removal.is_member",
    lambda f, node: f(node) and node.id not in node.members.learners,
)


def tolerant(package):
    return Campaign(IMPLEMENTATIONS[package]).tolerant_runs


def outcome_of(script, *mutants):
    runs = tolerant(mutants[0].package)
    ((nodes, found),) = [
        (nodes, s)
        for nodes in runs.scenarios
        for s in runs.scenarios[nodes]
        if s.__name__ == script
    ][:1]
    with ExitStack() as stack:
        for mutant in mutants:
            stack.enter_context(mutant.in_place())
        return runs.scenario(found, nodes)


def first_failure(mutant, seeds):
    runs = tolerant(mutant.package)
    with mutant.in_place():
        failures = (runs.run(seed, MIX[seed % len(MIX)]).failure for seed in range(seeds))
        return next(filter(None, failures), None)


def ids(mutant):
    return f"{mutant.package}: {mutant.name}"


@pytest.fixture
def impatient(monkeypatch):
    """The waits are a tenth as long, which is still several times what correct code needs."""
    monkeypatch.setattr("ionian.conformance.scenarios.cluster.PATIENCE", 100)
    monkeypatch.setattr(long_wait, "_MAX_EVENTS", 3_000)


# --- Liveness


def stuck_in_the_table():
    rows = [row.split(" | ") for row in catalogue.TABLE.read_text(encoding="utf-8").splitlines()]
    signs = ("is stuck", "did not help", "has refused every")
    names = {row[0][2:] for row in rows if row[2:] and any(sign in row[2] for sign in signs)}
    return [mutant for mutant in catalogue.everyone() if mutant.name in names]


def test_each_rule_for_liveness_has_a_mutant():
    rules = {rule.name for rule in RULES} | {"a pre-vote compares the logs"}
    assert {mutant.rule for mutant in OF_SPEC_RULES} == rules


@pytest.mark.long
@pytest.mark.parametrize(
    "mutant",
    [
        *OUTAGES.values(),
        *CANDIDATES,
        *stuck_in_the_table(),
        *UNDER_PERMANENT_FAULTS,
        *INTERRUPTED_CHANGES,
    ],
    ids=ids,
)
def test_an_outage_is_a_failure_of_liveness(mutant):
    failure = first_failure(mutant, SEEDS)
    assert failure is not None
    assert failure.check.kind is Kind.LIVENESS


@pytest.mark.parametrize(
    ("package", "name", "script"),
    [
        ("raft", "a next voter never stands", "only_a_next_voter_can_win"),
        ("raft", "a cancelled voter stops standing at once", "only_a_cancelled_voter_can_win"),
        ("raft", "a removed voter stops standing at once", "only_a_removed_voter_can_win"),
        ("raft", "an old voter never stands", "only_an_old_voter_can_win"),
        ("raft", "any log gets a pre-vote", "stale_node_times_out_too"),
        ("raft", "a timeout is drawn once", "split_votes_end"),
        ("raft", "a deaf leader never steps down", "leader_without_a_majority"),
        ("raft", "a transfer waits for a snapshot forever", "slow_transfer"),
        ("raft", "a removed leader never steps down", "successor_of_a_removed_leader_crashes"),
        ("multi_paxos", "followers stick to a deaf leader", "leader_that_cannot_receive"),
        ("multi_paxos", "a node that is behind never stands", "gap"),
        ("multi_paxos", "a refused candidate stands at once", "leaders_duel"),
        ("paxos", "a refused proposer never outbids", "one_retry_is_enough"),
        ("paxos", "a refused proposer outbids at once", "proposers_duel"),
    ],
)
def test_a_script_shows_the_outage(package, name, script, impatient):
    assert outcome_of(script, OUTAGES[package, name]).failure.check.kind is Kind.LIVENESS


def test_the_waiver_for_slow_timers_hides_no_outage(impatient):
    slow = outcome_of("only_a_next_voter_can_win", SLOW_TIMERS)
    assert slow.failure is None
    assert [broken.check.name for broken in slow.broken] == ["no-late-election"]
    never = OUTAGES["raft", "a next voter never stands"]
    failure = outcome_of("only_a_next_voter_can_win", SLOW_TIMERS, never).failure
    assert failure.check.kind is Kind.LIVENESS


def test_an_election_that_never_starts_is_shortened_and_can_be_repeated(impatient, monkeypatch):
    monkeypatch.setattr("ionian.conformance.counterexamples.shorten._PATIENCE", 0)

    @with_settings(election_ticks=3, pre_vote=False)
    def waits(c):
        c.stabilize()
        c.compact(2)
        c.pass_time([2], 7)

    runs = tolerant("raft")
    with OUTAGES["raft", "a node with a compacted log never stands"].in_place():
        found = runs.scenario(waits, 3).failure
        failure = shorten(found, runs)
        report = " ".join(text(failure).split())
        with pytest.raises(ContractViolation, match="has started no election for 400 ticks"):
            exec(failure.as_code(), {})
    assert len(failure.play.moves) < len(found.play.moves)
    assert "Check: election-starts (liveness)" in report
    exec(failure.as_code(), {})


def test_a_node_that_owes_no_election_may_wait_forever(impatient):
    c = RaftCluster(3, spares=1, waive=promises_of("raft"))
    c.demand_election(3)
    assert (c.role(3), c.moves) == ("follower", [("demand_election", 3)])


@pytest.mark.long
@pytest.mark.parametrize(
    "mutant",
    [SLOW_TIMERS, SLOW_TRANSFERS, IGNORED_SUCCESSOR, *(m for m in NEEDLESS if m not in ENDLESS)],
    ids=ids,
)
def test_a_delay_is_no_outage(mutant):
    assert first_failure(mutant, 2) is None


# --- Safety


@pytest.mark.parametrize("protocol", ["raft", "multi_paxos", "paxos"])
@pytest.mark.parametrize("declare", [checks.safety, checks.liveness])
def test_a_broken_promise_turns_off_no_later_demand(protocol, declare, monkeypatch):
    monkeypatch.setattr(checks, "_declared", [*checks._declared])
    of = [protocol.replace("_", "-")]
    first, later = checks.promise("first", "A promise.", of=of), declare("later", "A rule.", of=of)

    def script(c):
        c.demand(False, "the promise is broken", first)
        c.demand(False, "the rule is broken", later)

    assert tolerant(protocol).scenario(script, 3).failure.check is later


@pytest.mark.parametrize(
    ("script", "harmless"),
    [
        ("voter_leaves_step_by_step", LEARNERS_OBEY),
        ("voter_becomes_a_learner", SLOW_TRANSFERS),
        ("voter_becomes_a_learner", SLOW_TIMERS),
    ],
)
def test_is_member_is_checked_beside_a_broken_promise(script, harmless):
    assert outcome_of(script, harmless).failure is None
    assert outcome_of(script, harmless, NO_MEMBER).failure.check.name == "is-member"


def test_slow_timers_spoil_no_scripted_election():
    unsafe = catalogue.named("a leader counts its own copy before it is on disk")
    assert (
        outcome_of("own_copy_is_not_written", SLOW_TIMERS, unsafe).failure.check.name == "own-copy"
    )


def test_the_report_counts_the_scripts_that_broke_a_promise(monkeypatch):
    runs = IMPLEMENTATIONS["raft"]
    scripts = [s for s in runs.scenarios[3] if s.__name__.startswith("voter_")]
    monkeypatch.setattr(Runs, "plan", lambda r, *_: [lambda s=s: r.scenario(s, 3) for s in scripts])
    campaign = Campaign(replace(runs, waived=promises_of("raft")), 3)
    with LEARNERS_OBEY.in_place():
        campaign.go([0])
    assert campaign
    gaps = " ".join(map(str, campaign.caveats))
    assert "the planned course of 1 scripted run after a broken promise" in gaps
