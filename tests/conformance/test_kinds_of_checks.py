"""A verdict says whether safety, liveness or only a promise has failed."""

import json
import re
from collections import defaultdict
from contextlib import ExitStack
from dataclasses import dataclass, field, fields, make_dataclass, replace
from functools import partial
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.conformance.campaign import IMPLEMENTATIONS, Campaign
from ionian.conformance.oracles import checks
from ionian.conformance.oracles.checks import Kind, checks_of
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.oracles.promises import BrokenPromise, promises_of
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.raft import RaftCluster
from ionian.conformance.raft.refinement.rules.flow_control import HEARTBEATS
from ionian.conformance.raft.refinement.rules.replies import TO_THE_ASKER
from ionian.conformance.scenarios.contract import read_outlives_a_former_leader
from ionian.conformance.scenarios.outcome import Failure, Outcome
from ionian.conformance.scenarios.replay import Play
from ionian.conformance.scenarios.runs import Runs
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.errors import IonianError
from ionian.impl.raft import Config, Overloaded
from ionian.impl.simulation.cluster import CONFIGS
from ionian.report.implementations.conformance import text
from tests.conformance.mutants.catalogue import named
from tests.conformance.mutants.injection import Replacement
from tests.conformance.mutants.timing_mutants import NEEDLESS

pytestmark = [pytest.mark.inside, pytest.mark.slow]

ROOT = Path(__file__).parents[2]
TIMING = {mutant.name: mutant for mutant in NEEDLESS}
NO_WINDOW = named("max_inflight is ignored")
TOO_FEW_COPIES = named("a leader commits with one copy too few")


@dataclass(frozen=True)
class OnlyScripts(Runs):
    def plan(self, seed, nodes, corpus=None):
        return (partial(self.scenario, script, nodes) for script in self.scenarios[nodes])


def scripted(package, *scripts):
    runs = IMPLEMENTATIONS[package]
    given = {part.name: getattr(runs, part.name) for part in fields(runs)}
    return OnlyScripts(**given | ({"scenarios": {3: scripts}} if scripts else {}))


def finished(runs, **options):
    campaign = Campaign(runs, 3, **options)
    campaign.go([0])
    return campaign


@pytest.fixture(autouse=True)
def _no_variations(monkeypatch):
    monkeypatch.setattr("ionian.conformance.counterexamples.shorten._PATIENCE", 0)


@pytest.fixture
def refine(monkeypatch, capsys):
    def refine(runs, *options):
        monkeypatch.setitem(IMPLEMENTATIONS, "raft", runs)
        status = run(["refine", "impl", "raft", "--seed", "0", *map(str, options)])
        printed = capsys.readouterr()
        return status, printed.out.splitlines(), printed.err

    return refine


@with_settings(election_ticks=3, pre_vote=False, max_inflight=1)
def overfills_the_window(c):
    c.elect(1)
    for _ in range(3):
        c.submit(1)


@with_settings(election_ticks=3, pre_vote=False)
def replicates(c):
    c.stabilize()


# --- Declarations


@pytest.mark.parametrize("protocol", ["raft", "multi-paxos", "paxos", "your-raft"])
def test_a_name_has_one_kind_and_a_place(protocol):
    kinds = defaultdict(set)
    for check in checks_of(protocol):
        kinds[check.name].add(check.kind)
        file, _, line = check.place.partition(":")
        assert re.search(r"= \w+\(", (ROOT / file).read_text().splitlines()[int(line) - 1])
    assert all(len(found) == 1 for found in kinds.values())
    assert set.union(*kinds.values()) == set(Kind)


def test_the_list_that_the_manual_links_to_has_each_promise():
    source = (ROOT / "conformance/oracles/promises.py").read_text(encoding="utf-8")
    names = source.partition("The promises, by what")[2].partition('"""')[0]
    protocols = [runs.cluster.protocol for runs in IMPLEMENTATIONS.values()]  # this imports them
    declared = {name for p in protocols for name in promises_of(p)}
    assert {*re.findall(r"`([\w-]+)`", names)} == declared


# --- Promises


def test_the_runs_continue_after_a_broken_promise(refine, tmp_path):
    runs = scripted("raft", overfills_the_window, replicates, overfills_the_window)
    with NO_WINDOW.in_place():
        status, lines, early = refine(runs, "--json", tmp_path / "r.json")
        result = json.loads((tmp_path / "r.json").read_text())
        with pytest.raises(RefinementViolation, match="unanswered batches"):
            exec(result["reproduction"], {})
    assert status == 1
    assert "The promise max-inflight is broken: n1 has sent n2 2 unanswered" in early
    assert "DIVERGES  promise: 3 runs match the spec, but max-inflight is broken" in lines
    assert "broken promises: max-inflight in 2 runs" in lines
    report = " ".join(" ".join(lines).split())
    assert "Check: max-inflight (promise), conformance/raft/refinement/rules/flow_control" in report
    assert "Rule: At most max_inflight batches wait" in report
    assert len(lines) < 24
    assert (result["verdict"], result["check"]["kind"]) == ("diverges", "promise")
    assert [(p["name"], p["runs"]) for p in result["broken_promises"]] == [("max-inflight", 2)]


def test_a_broken_promise_hides_no_untried_option(refine, monkeypatch):
    more = [("max_hints", int, field(default=8))]
    extended = make_dataclass("Config", more, bases=(Config,), frozen=True)
    monkeypatch.setitem(CONFIGS, "raft", extended)
    with NO_WINDOW.in_place():
        _, lines, _ = refine(scripted("raft", overfills_the_window), "--set", "pre_vote=false")
    at = lines.index("DIVERGES  promise: 1 run matches the spec, but max-inflight is broken")
    assert lines[at + 1].startswith("never varied: max_hints")
    assert any(line.startswith("not covered: other values of pre_vote") for line in lines)
    assert len(lines) < 24


def test_a_broken_promise_hides_no_unsafe_step_later_in_its_run():
    @with_settings(election_ticks=3, pre_vote=False, max_inflight=1)
    def both(c):
        overfills_the_window(c)
        with TOO_FEW_COPIES.in_place():
            c.propose(1)
            c.begin(1)
            c.answer(1, 2)
            c.finish(1)
            c.work(1)

    with NO_WINDOW.in_place():
        campaign = finished(scripted("raft", both))
    assert campaign.failure.check.kind is Kind.SAFETY
    assert [*campaign.broken] == ["max-inflight"]
    assert "waive=('max-inflight',)" in campaign.failure.as_code()


def test_a_waived_promise_is_not_covered(refine):
    with NO_WINDOW.in_place():
        status, lines, _ = refine(scripted("raft", overfills_the_window), "--waive", "max-inflight")
    assert (status, lines[0]) == (0, "CONFORMS  1 run matches the spec")
    assert "not covered: the waived promise max-inflight;" in "\n".join(lines)
    assert "--waive max-inflight" in lines[-1]


def test_a_waiver_is_for_one_promise():
    with NO_WINDOW.in_place():
        runs = scripted("raft", overfills_the_window)
        assert finished(runs, waive=["max-inflight"])
        assert finished(replace(runs, waived=("max-inflight",)))
        assert finished(runs, waive=["heartbeats"]).verdict == "diverges"


def test_a_declaration_waives_a_promise_for_every_cluster(monkeypatch):
    monkeypatch.setattr(checks, "_declared", [*checks._declared])
    checks.promise("max-inflight", "The window has changed.", of=["raft"], waived=True)
    with NO_WINDOW.in_place():
        overfills_the_window(RaftCluster(election_ticks=3, pre_vote=False, max_inflight=1))
        campaign = finished(scripted("raft", overfills_the_window))
    assert campaign
    assert campaign.to_json()["waived"] == ["max-inflight"]


@pytest.mark.parametrize(
    ("name", "message"),
    [
        ("refinement", "refinement is a check of safety; only a promise can be waived"),
        ("lease-wait", "lease-wait is a check of safety"),
        ("service", "service is a check of liveness"),
        ("heartbeat", f'did you mean "{HEARTBEATS.name}"?'),
        ("retry-ticks", 'there is no promise "retry-ticks"'),
        ("", "the promises are backlog-time, "),
    ],
)
def test_only_a_promise_can_be_waived(name, message, capsys):
    assert run(["refine", "impl", "raft", "--waive", name]) == 2
    assert message in " ".join(capsys.readouterr().err.split())
    with pytest.raises(IonianError):
        RaftCluster(waive=[name])


@pytest.mark.parametrize(
    ("bug", "promise"),
    [
        ("some heartbeats are left out", "heartbeats"),
        ("a proposal is repeated after a timeout", "first-attempt"),
        ("a request is repeated late", "retry-ticks"),
    ],
)
def test_paxos_has_promises_too(bug, promise):
    mutant = TIMING[bug]
    wanted = ("idle_leader", "one_retry_repairs_a_loss", "one_retry_is_enough")
    scripts = [s for s in IMPLEMENTATIONS[mutant.package].scenarios[3] if s.__name__ in wanted]
    with mutant.in_place():
        campaign = finished(scripted(mutant.package, *scripts))
        assert (campaign.failure.check.name, campaign.runs) == (promise, len(scripts))
        assert finished(campaign.system, waive=[*campaign.broken])


# --- Slow or stuck


def reads_wait_for(ticks):
    """A node begins each read this many ticks late."""
    late = defaultdict(list)

    def read(original, node, context):
        late[id(node)].append([ticks, partial(original, node, context)])

    def tick(original, node):
        original(node)
        for waiting in late[id(node)]:
            waiting[0] -= 1
            if waiting[0] == 0:
                waiting[1]()
        late[id(node)] = [waiting for waiting in late[id(node)] if waiting[0] > 0]

    stack = ExitStack()
    stack.enter_context(Replacement("late reads", "core.Raft.read", read).in_place())
    stack.enter_context(Replacement("late reads", "core.Raft.tick", tick).in_place())
    return stack


@pytest.mark.parametrize(
    ("world", "slow", "promise"),
    [(World(requests=("reads",)), 30, "read-time"), (World(), 70, "recovery-time")],
)
def test_only_a_long_wait_in_vain_is_a_failure_of_liveness(world, slow, promise):
    def recovered(ticks, waive):
        c = RaftCluster(1, election_ticks=10, waive=waive)
        c.patience = 25
        with reads_wait_for(ticks):
            c.recover(world)
        return c

    assert [*recovered(slow, [promise]).promises.broken] == [promise]
    with pytest.raises(Stuck) as late:
        recovered(slow, [])
    assert (late.value.rule.name, late.value.waited) == (promise, 0)
    with pytest.raises(Stuck) as never:
        recovered(1_000, [promise])
    assert (never.value.rule.kind, never.value.waited) == (Kind.LIVENESS, 100)


def test_a_cluster_that_never_answers_gets_the_verdict_of_liveness(refine):
    @with_settings(election_ticks=3)
    def recovers(c):
        c.recover(World())

    with Replacement("no reads", "core.Raft.read", lambda *_: None).in_place():
        status, lines, early = refine(scripted("raft", recovers), "--waive", "recovery-time")
    assert status == 1
    assert "DIVERGES  liveness: impl/raft gets stuck (seed 0)" in lines
    assert "Another 4,000 ticks did not help." in " ".join(" ".join(lines).split())
    assert "promise" not in early


def starts_late(start, node, *arguments, **named):
    start(node, *arguments, **named)
    node.timeout += 5 * node.config.election_ticks


def refuses_until_its_first_commit(take, node, commands):
    if node.commit_index < node.term_start:
        raise Overloaded(0, 0)
    take(node, commands)


@pytest.mark.parametrize(
    ("function", "instead", "script"),
    [
        ("state.State.__init__", starts_late, "values_of_a_replica"),
        (
            "core.Raft._append_as_leader",
            refuses_until_its_first_commit,
            "failover_takes_one_election",
        ),
    ],
)
def test_a_refused_request_of_a_script_is_no_failure_of_liveness(function, instead, script):
    runs = replace(IMPLEMENTATIONS["raft"], waived=promises_of("raft"))
    (happens,) = [s for s in runs.scenarios[3] if s.__name__ == script]
    with Replacement(script, function, instead).in_place():
        outcome = runs.scenario(happens, 3)
    assert outcome.failure is None
    assert outcome.broken


# --- Causes


def test_the_report_shows_the_state_in_which_a_late_request_was_accepted():
    @with_settings(election_ticks=3)
    def recovers(c):
        c.recover(World())

    def never(*_):
        return None

    with Replacement("no reads", "reads._begin", never).in_place():
        report = text(IMPLEMENTATIONS["raft"].scenario(recovers, 3).failure)
    life = report.partition("The late request, and the events of its node:\n")[2]
    assert re.match(r"(  \d+ events? before: .*\n)*  state: n\d .*term \d", life), life
    assert re.search(r"^  request: n\d .*read", life, re.MULTILINE)


def test_an_early_transfer_stays_on_the_screen(refine):
    @with_settings(election_ticks=3, pre_vote=False)
    def transfers(c):
        c.elect(1)
        c.transfer(1, 2)
        c.pass_time(c.ids, 9)
        c.demand(False, "the transfer has had a late effect", HEARTBEATS)

    _, lines, _ = refine(scripted("raft", transfers))
    at = next(at for at, line in enumerate(lines) if "n1 starts to transfer leadership" in line)
    assert lines[at][:6] == lines[at + 1][:6] == "  ... "
    assert len(lines) < 24


def test_a_later_transfer_of_another_node_does_not_hide_the_first(refine):
    @with_settings(election_ticks=3, pre_vote=False)
    def transfers(c):
        c.elect(1)
        for leader in (1, 2):
            c.transfer(leader, leader + 1)
            c.pass_time(c.ids, 5)
        c.demand(False, "the first transfer has had a late effect", HEARTBEATS)

    _, lines, _ = refine(scripted("raft", transfers))
    assert sum("starts to transfer leadership" in line for line in lines) == 2
    assert len(lines) < 24


def test_only_the_verdict_comes_before_the_run_is_shortened(monkeypatch):
    said = []

    def shorten(failure, *_):
        assert said
        return failure

    monkeypatch.setattr("ionian.conformance.campaign.verdict_is_known", lambda *a: said.append(a))
    monkeypatch.setattr("ionian.conformance.campaign.shorten", shorten)
    with TOO_FEW_COPIES.in_place():
        finished(scripted("raft", replicates))
    assert said == [("diverges", "safety: impl/raft (seed 0)")]


def test_nothing_says_that_the_runs_continue_after_a_failure():
    said = []
    campaign = Campaign(IMPLEMENTATIONS["raft"], on_broken=said.append)
    broken = (BrokenPromise(TO_THE_ASKER, "a reason"),)
    failure = Failure(ValueError(), Play(RaftCluster, 3, 0, {}), 0)
    campaign.count(Outcome(1, 1, failure, broken=broken), 0)
    assert (said, [*campaign.broken]) == ([], ["reply-to-sender"])


# --- Pre-votes


@pytest.mark.parametrize(("candidate", "is_allowed"), [(1, True), (3, False)])
def test_a_follower_may_grant_a_pre_vote_only_to_its_own_leader(candidate, is_allowed):
    def sticks(original, node, m):
        return original(node, m) and not m.pre_vote

    c = RaftCluster(election_ticks=3)
    c.elect(1)
    c.calm(4)
    c.reboot(candidate)
    c.campaign(candidate)
    with Replacement("pre-votes", "election.sticks_to_leader", sticks).in_place():
        if is_allowed:
            c.tell(candidate, 2)
            assert c.links[2, candidate][-1].vote_granted
        else:
            with pytest.raises(RefinementViolation, match="grants n3 a pre-vote"):
                c.tell(candidate, 2)


def test_a_script_that_waits_in_vain_is_shown_only_up_to_its_bound():
    with named("a reader waits only for the slot of the last reply", "multi_paxos").in_place():
        failure = finished(scripted("multi_paxos", read_outlives_a_former_leader)).failure
    assert (failure.check.kind, "4,000 more ticks" in str(failure.error)) == (Kind.LIVENESS, True)
    assert len(failure.play.moves) < 1_000
