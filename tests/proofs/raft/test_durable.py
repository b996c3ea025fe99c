"""The proof of DurableRaft: it is about the spec itself, needs its rules, and serves the code."""

from functools import partial
from types import FunctionType

import pytest
import z3

from ionian.language import ir
from ionian.language.errors import ForbiddenByRule
from ionian.language.introspection.added_properties import added_properties
from ionian.language.introspection.inline_names import second_name
from ionian.language.introspection.parse_record import reading_of
from ionian.model_check.prove.hints.proof_hints import read_hints, redundant
from ionian.model_check.prove.proof import prove
from ionian.model_check.prove.proof_obligations.obligations import (
    Obligation,
    obligations_of,
    untouched,
)
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.proofs import find_proof
from ionian.proofs.raft.deployed.drift import timers_keep_their_bounds
from ionian.proofs.raft.durable.proof import DurableRaftProof
from ionian.spec.raft import Node
from ionian.spec.raft_family.durable_raft import DurableRaft
from tests.spec.raft_family.durable_play import PREVENTED, Play

pytestmark = pytest.mark.slow  # to read the proof takes seconds
FACTS = [p for p in DurableRaftProof.ir.properties if p.topic == "for the code"]
LOAD = partial(find_proof, "durable-raft")


def test_the_proof_adds_only_history_and_lemmas():
    """The parser ensures that an action of a class that is not a variant only adds history."""
    proof, spec = DurableRaftProof, DurableRaft
    added = [cls for cls in proof.__mro__ if cls not in spec.__mro__]
    assert proof.__mro__ == (*added, *spec.__mro__)
    assert not any(cls.is_variant for cls in added)
    assert {v.kind for v in proof.ir.variables if v not in spec.ir.variables} == {"history"}
    assert [a.name for a in proof.ir.actions] == [a.name for a in spec.ir.actions]
    steps = {"init", *spec.dropped_actions, *(a.name for a in spec.ir.actions)}
    methods = {name for c in added for name, f in vars(c).items() if isinstance(f, FunctionType)}
    methods.discard("__annotate_func__")  # Python adds it to a class with variables
    # The parser checks an extension of an inline helper without a result like that of an action.
    helpers = {helper.name for helper in reading_of(spec).inline_steps}
    assert methods & set(dir(spec)) <= steps | helpers | set(map(second_name, helpers))
    assert set(obligations_of(proof)) - untouched(proof) <= read_hints(proof).keys(), (
        "run: python -m ionian.generate"
    )


def test_only_the_facts_for_the_code_have_no_use_in_the_proof():
    unused = set(redundant(DurableRaftProof, read_hints(DurableRaftProof)))
    unused -= added_properties(DurableRaftProof)  # a new lemma may have no user yet
    assert unused <= {fact.name for fact in FACTS} <= set(DurableRaftProof.theorems)


@pytest.mark.parametrize("fact", FACTS, ids=lambda fact: fact.name)
def test_a_fact_for_the_code_has_the_form_that_its_proof_can_use(fact):
    nodes = list(ir.walk(fact.body))
    own = {variable.name for variable in DurableRaft.ir.variables}
    assert {node.variable for node in nodes if isinstance(node, ir.Read)} <= own
    assert {node.operator for node in nodes if isinstance(node, ir.Quantifier)} == {"all"}
    domains = [node.domain for node in nodes if isinstance(node, ir.Binder)]
    assert sum(isinstance(domain, ir.IndexDomain) for domain in domains) <= 1
    others = [d for d in domains if not isinstance(d, ir.IndexDomain | ir.SetDomain)]
    assert all(isinstance(d, ir.SortDomain) and d.type.cls is Node for d in others)


@pytest.mark.parametrize("rule", ["the hard state is written first", "confirm no earlier term"])
def test_the_lemmas_hold_in_a_run_with_crashes_or_a_deposed_reader(rule):
    play = Play(DurableRaftProof)
    with pytest.raises(ForbiddenByRule):
        PREVENTED[rule][0](play)
    assert play.state.committed.last > 0
    assert play.violated == set()


def test_the_bounds_of_the_timers_need_the_whole_margin():
    short = timers_keep_their_bounds(lambda lease, drift: lease * (1 + 2 * drift))
    assert z3.Solver().check(z3.Not(short)) == z3.sat


NEEDED_BY = {
    "a vote waits for the write": ("handle_vote_reply", "counted_votes_are_on_disk"),
    "a request for votes waits": ("handle_request_vote", "candidates_of_others_are_on_disk"),
    "an acknowledgement waits for the write": ("handle_append_reply", "matches_are_on_disk"),
    "a leader's term is on disk": ("become_leader", "leaders_are_on_disk"),
    "a leader counts only its written copy": ("advance_commit", "counts_have_quorums"),
    "the hard state is written first": ("write_log", "copies_know_commit_points"),
    "a write leaves unchanged entries alone": ("write_log", "choosable_stays_on_disks"),
    "a snapshot is of entries handed out": ("write_log", "snapshots_follow_commits"),
    "a write ends with the hard state on disk": ("finish_write", "votes_wait"),
    "a write ends with the log on disk": ("finish_write", "choosable_stays_on_disks"),
    "read at the commit index or later": ("begin_read", "stale_reads_are_refused"),
    "read at an entry of the term": ("begin_read", "stale_reads_are_refused"),
    "confirm no earlier term": ("answer_probe", "departed_nodes_confirm_nothing"),
    "a read needs echoes of a later round": ("confirm_read", "departed_nodes_confirm_nothing"),
    "a read needs a majority": ("answer_read", "no_stale_read"),
}


@pytest.mark.long
@pytest.mark.parametrize("rule", NEEDED_BY)
def test_the_proof_needs_a_rule(rule):
    prover = Prover(DurableRaftProof, frozenset({DurableRaft.rule_named(rule)}), Limits())
    obligation = Obligation(*NEEDED_BY[rule])
    supports = read_hints(DurableRaftProof)[obligation].support
    paths = zip(prover.encoding.queries(obligation), supports, strict=True)
    assert any(prover.check(query, support, 5) == z3.sat for query, support in paths)


@pytest.mark.long
def test_the_proof_fails_without_a_rule():
    rule = "a snapshot is of entries handed out"
    action, lemma = NEEDED_BY[rule]
    selection, patient = Selection((lemma,), (action,)), Limits(timeout=120)
    found = prove(LOAD, selection=selection, without=(rule,), limits=patient, jobs=1)
    assert found.verdict == "not_proved"


def test_the_whole_proof():
    found = prove(LOAD, jobs=1)
    assert (found.verdict, found.to_json()["switches"]) == (
        "proved",
        ["members", "reads", "leases"],
    )
    assert [caveat for caveat in found.caveats if not caveat.routine] == []
    assert {fact.name for fact in FACTS} < {outcome.obligation.lemma for outcome in found.outcomes}
