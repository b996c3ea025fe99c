"""The proofs of DeployedRaft and AnyRaft: they are about the specs themselves, and need their
rules.
"""

from types import FunctionType

import pytest
import z3

from ionian.language.introspection.inline_names import second_name
from ionian.language.introspection.parse_record import reading_of
from ionian.model_check.cross_check import Claim, cross_check
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.prove.preparation.optional_parts import left_off, provable_part
from ionian.model_check.prove.proof_obligations.arithmetic import arithmetic_of
from ionian.model_check.prove.proof_obligations.obligations import (
    Obligation,
    obligations_of,
    untouched,
)
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.proofs.raft.any_raft.proof import AnyRaftProof
from ionian.proofs.raft.deployed.drift import lease_ends_first
from ionian.proofs.raft.deployed.proof import DeployedRaftProof
from ionian.proofs.raft.proof import RaftProof
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.language import Scope
from ionian.spec.raft_family.any_raft import AnyRaft
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from tests.spec.raft_family.deployed_play import A, B, C, D, Play, X

pytestmark = pytest.mark.slow  # to read the proofs takes seconds


@pytest.mark.parametrize(
    ("proof", "spec"), [(DeployedRaftProof, DeployedRaft), (AnyRaftProof, AnyRaft)]
)
def test_a_proof_adds_only_history_and_lemmas(proof, spec):
    """The parser ensures that an action of a class that is not a variant only adds history."""
    added = proof.__mro__[: -len(spec.__mro__)]
    assert proof.__mro__ == (*added, *spec.__mro__)
    assert not any(cls.is_variant for cls in added)
    assert {v.kind for v in proof.ir.variables if v not in spec.ir.variables} == {"history"}
    steps = {"init", *(a.name for a in spec.ir.actions)}
    methods = {
        name for cls in added for name, f in vars(cls).items() if isinstance(f, FunctionType)
    }
    methods.discard("__annotate_func__")  # Python adds it to a class with variables
    # The parser checks an extension of an inline helper without a result like that of an action.
    helpers = {helper.name for helper in reading_of(spec).inline_steps}
    assert methods & set(dir(spec)) <= steps | helpers | set(map(second_name, helpers))
    assert set(obligations_of(proof)) - untouched(proof) <= read_hints(proof).keys(), (
        "run: python -m ionian.generate"
    )


def test_the_lemmas_hold_in_a_run_with_changes_and_a_deposed_reader():
    play = Play(DeployedRaftProof, size=4)
    play.take("bootstrap", frozenset({A, B, C}))
    play.elect(A, B)
    play.change(A, {B, C, D}, joint=True)
    play.commit(A, B, D)
    play.change(A, {B, C, D})
    play.copy(A, B)
    play.campaign(B, D)
    assert play.false_invariants() == []
    play.take("become_leader", B)
    play.take("expire_lease", A, Index(2))
    play.take("client_request", B, X)
    play.commit(B, D)
    play.change(B, {B, D})
    play.take("begin_read", A, Index(1))
    play.take("confirm_read", A, C)
    assert play.run.peek("read_is_behind", A)
    assert play.rule_against("answer_read", A) == "a read needs a majority"
    assert play.false_invariants() == []


class WithoutFacts(RaftProof, DeployedRaft):
    """A user's proof that knows nothing of members."""


def test_a_proof_without_counting_facts_covers_fixed_members_and_says_so():
    part = provable_part(lambda: WithoutFacts)
    assert [a.name for a in part.ir.actions] == [a.name for a in DeployedRaft().ir.actions]
    assert left_off(part)[0].statement == "switched off: members, reads, leases"
    obligation = Obligation("become_leader", "leaders_were_elected")
    assert (
        Prover(part, frozenset(), Limits())
        .discharge(obligation, read_hints(part)[obligation])
        .discharged
    )
    assert (
        cross_check(
            [part(Scope(node=1, term=1, index=1, value=1))], Claim(["log_matching"]), effort=3000
        ).states
        > 10
    )
    assert provable_part(lambda: DeployedRaftProof) is DeployedRaftProof


def false_facts(*without):
    facts = arithmetic_of(DeployedRaftProof, frozenset(map(DeployedRaft.rule_named, without)))
    answers = {name: str(z3.Solver().check(refutation())) for name, refutation in facts.items()}
    assert len(answers) == 4
    return {name: answer for name, answer in answers.items() if answer != "unsat"}


def test_the_arithmetic_needs_both_majorities_and_the_whole_margin():
    assert false_facts() == {}
    assert false_facts("a joint configuration needs both") == {"quorums_intersect": "sat"}
    short = lease_ends_first(lambda lease, drift: lease * (1 + 2 * drift))
    assert z3.Solver().check(z3.Not(short)) == z3.sat


NEEDED_BY = {
    "one change at a time": ("change_members", "changes_are_near"),
    "end the joint configuration first": ("change_members", "changes_are_near"),
    "a simple change concerns one voter": ("change_members", "changes_are_near"),
    "commit before a change": ("change_members", "changes_are_near"),
    "leader counts what it has written": ("lose_unwritten", "counts_have_quorums"),
    "read at the commit index or later": ("begin_read", "stale_reads_are_refused"),
    "read at an entry of the term": ("begin_read", "stale_reads_are_refused"),
    "confirm no earlier term": ("confirm_read", "stale_reads_are_refused"),
    "a read needs a majority": ("answer_read", "no_stale_read"),
    "a lease needs an entry of the term": ("read_by_lease", "no_stale_read"),
    "read only within the lease": ("read_by_lease", "no_stale_read"),
    "wait for old leases": ("advance_commit", "committers_have_waited"),
}


@pytest.mark.long
@pytest.mark.parametrize("rule", NEEDED_BY)
def test_the_proof_fails_without_a_rule(rule):
    prover = Prover(DeployedRaftProof, frozenset({DeployedRaft.rule_named(rule)}), Limits())
    obligation = Obligation(*NEEDED_BY[rule])
    supports = read_hints(DeployedRaftProof)[obligation].support
    paths = zip(prover.encoding.queries(obligation), supports, strict=True)
    assert any(prover.check(query, support, 5) == z3.sat for query, support in paths)
