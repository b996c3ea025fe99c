"""The shipped liveness theorems are proved. Without any one assumption, they are false."""

import functools
import pkgutil
from dataclasses import replace

import pytest

from ionian import Scope
from ionian.cli.main import run
from ionian.generate import liveness_hints
from ionian.generate.second_solver import PAGE
from ionian.model_check.prove.solving.prover import Limits
from ionian.model_check.prove_liveness.cross_check import sample_fair_runs
from ionian.model_check.prove_liveness.parsing import theorems_of
from ionian.model_check.prove_liveness.proof_rule import claims_of
from ionian.model_check.prove_liveness.queries import Queries
from ionian.model_check.prove_liveness.semantics import instances
from ionian.model_check.prove_liveness.solving import ClaimProver
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.shipped_proofs.liveness import SHIPPED, find_liveness_proof
from ionian.spec.raft import Raft
from ionian.spec.raft_family.pre_vote import RaftWithPreVote
from tests.second_solver import require_cvc5

RAFT = Scope(node=3, term=4, index=3, value=1)
SMALLER = {
    "any_entries": RAFT.replace(term=3, index=1),
    "any_command": RAFT.replace(node=2, term=3, index=1),
    **dict.fromkeys(["storing", "Heartbeats"], RAFT.replace(node=2, term=2, index=2)),
}
"""The scopes in which rare runs are found sooner."""
ASSUMED = {
    "choice": "higher_ballot promising proposing accepting",
    "lone_candidate": "timeout own_crash old_command old_entries own_request own_vote own_victory",
    "perfect_timers": "disturbance own_crash any_command any_entries "
    "retry own_request own_vote own_victory",
    "commit": "live_timeout own_crash later_request later_vote later_reply "
    "sending storing learning committing",
}
BROKEN = {
    "choice": "Mute Strict Early",
    "lone_candidate": "Proud Forgetful",
    "perfect_timers": "Forgetful",
    "commit": "Stubborn Hopeful OldEntry Heartbeats",
    "entering": "Doors",
}
FAILS_AT = {
    "Mute": "promising neither",
    "Strict": "accepting should help",
    "Early": "promising should help",
    "Proud": "own_request neither",
    "Forgetful": "forget",
    "Stubborn": "learning neither",
    "Hopeful": "hope raises the rank",
    "OldEntry": "committing should help",
    "Heartbeats": "sending neither",
    "Doors": "swap stops",
}
FALSE = [(name, x) for kind in (ASSUMED, BROKEN) for name in kind for x in kind[name].split()]
ENDLESS = {("perfect_timers", "disturbance"), ("perfect_timers", "own_crash")}
"""Their runs need endless terms, so no scope has one."""
UNPLAYED = {*ENDLESS, ("commit", "live_timeout"), ("lone_candidate", "old_entries")}
"""After a live timeout, a fair reply is forbidden. The last one is rare, and has its own test."""


def without(theorem, name):
    never = tuple(each for each in theorem.never if each.name != name)
    fair = tuple(each for each in theorem.fair if each.name != name)
    assert len(never + fair) == len(theorem.never + theorem.fair) - 1
    return replace(theorem, never=never, fair=fair)


def false_theorem(name, fault):
    if fault[0].isupper():
        spec = pkgutil.resolve_name(f"tests.proofs.false_liveness:{fault}")
        return spec, theorems_of(spec)[name]
    spec = find_liveness_proof("paxos" if name == "choice" else "raft")
    return spec, without(theorems_of(spec)[name], fault)


@functools.lru_cache(maxsize=2)
def prover_of(spec, rules):
    return ClaimProver(spec, frozenset(map(spec.rule_named, rules)), Limits(timeout=0.1))


def stays_open(spec, theorem, *rules, about=""):
    """Whether a claim is open whose words begin with `about`."""
    prover = prover_of(spec, rules)
    queries = Queries(prover.encoding)
    claims = [claim for claim in claims_of(spec.ir, theorem) if claim.denies.startswith(about)]
    return not all(prover.decide(theorem, c, queries.of(c)).discharged for c in claims)


def is_refused(name, fault):
    """Whether the rule fails where the fault is."""
    spec, theorem = false_theorem(name, fault)
    actions = {never.name: never.parts[0].action for never in theorems_of(spec)[name].never}
    about = "" if theorem.through else (actions | FAILS_AT).get(fault, "no fair step helps")
    return stays_open(spec, theorem, about=about)


@pytest.mark.parametrize(
    "name",
    [pytest.param(n, marks=pytest.mark.long if n == "raft" else pytest.mark.slow) for n in SHIPPED],
)
@pytest.mark.slow
def test_the_verdict_states_each_theorem_and_its_assumptions(name, capsys):
    assert run(["prove", name, "--liveness", "--workers", "1"]) == 0
    printed = " ".join(capsys.readouterr().out.split())
    assert "nothing calls" not in printed
    for theorem in theorems_of(find_liveness_proof(name)).values():
        assert theorem.to_json()["says"] in printed
        assert all(each.words in printed for each in theorem.never + theorem.fair)


@pytest.mark.long
@pytest.mark.parametrize(
    "words", ["raft", "raft --pre-vote 0", "multi-paxos --leases 1 --acceptors 1"]
)
def test_the_same_theorems_hold_in_a_small_scope(words):
    assert run(["check", *words.split(), "--liveness"]) == 0


@pytest.mark.long
def test_the_links_of_the_chain_for_raft_hold():
    spec = find_liveness_proof("raft")
    assert not stays_open(spec, theorems_of(spec)["once_faults_end"])


@pytest.mark.long
@pytest.mark.parametrize(("name", "fault"), FALSE)
def test_the_rule_refuses_a_false_theorem(name, fault):
    assert len(FALSE) == 39
    assert is_refused(name, fault)


@pytest.mark.long
@pytest.mark.parametrize(("name", "fault"), [each for each in FALSE if each not in UNPLAYED])
def test_cpython_refutes_a_false_theorem(name, fault):
    spec, theorem = false_theorem(name, fault)
    scope = SMALLER.get(fault, RAFT) if issubclass(spec, Raft) else None
    assert sample_fair_runs([spec(scope)], theorem, runs=2000).lasso


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "fault"),
    [
        ("recovery", "foreign_pre_vote"),
        ("election", "early_timeout"),
        ("election", "late_victory"),
        ("election", "late_entries"),
        ("first_entry", "opening"),
        ("once_faults_end", "live_crash"),
    ],
)
def test_the_chain_needs_its_assumptions(name, fault):
    assert is_refused(name, fault)


@pytest.mark.long
def test_the_chain_needs_pre_vote():
    spec = find_liveness_proof("raft")
    assert stays_open(
        spec, theorems_of(spec)["recovery"], "a pre-vote compares the logs", about="timeout"
    )


@pytest.mark.slow
def test_a_lone_candidate_loses_if_an_old_entry_overtakes_its_request():
    spec, theorem = false_theorem("lone_candidate", "old_entries")
    protocol = spec(RAFT.replace(term=2, index=1))
    (initial,), steps = protocol.initial_states(), []
    for words in (
        *("timeout(n=n1", "handle_request_vote(n=n2", "handle_vote_reply(n=n1", "become_leader"),
        *("client_request", "append_entries(n=n1, peer=n2, last=1", "timeout(n=n3", "timeout(n=n3"),
        *("handle_append_entries(n=n2", "handle_request_vote(n=n2"),
    ):
        possible = protocol.successors(steps[-1][1] if steps else initial)
        steps.append([each for each in possible if str(each[0]).startswith(words)][-1])
    trace = Trace(Origin.of(protocol), initial, tuple(steps), loop=len(steps))
    for stated, is_false in ((theorem, True), (theorems_of(spec)[theorem.name], False)):
        assert any(each.refutation(trace, 8) for each in instances(protocol, stated)) == is_false


@pytest.mark.slow
def test_the_switch_changes_nothing_while_it_is_off():
    scope = Scope(node=2, term=2, index=1, value=1)
    plain, switched = Raft(scope), RaftWithPreVote(scope)
    level = set(plain.initial_states())
    for _ in range(6):
        for state in level:
            assert list(switched.successors(state)) == list(plain.successors(state))
        level = {after for state in level for _, after in plain.successors(state)}


@pytest.mark.long
@pytest.mark.parametrize("name", SHIPPED)
def test_cvc5_contradicts_no_query(name):
    require_cvc5()
    answers = list(liveness_hints.second_opinions(find_liveness_proof(name)))
    assert "sat" not in answers
    assert answers.count("unsat") >= 0.95 * len(answers)
    page = PAGE.read_text(encoding="utf-8")
    assert f"| liveness of {name} | {len(answers)} |" in page
