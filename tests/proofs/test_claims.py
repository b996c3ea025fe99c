"""Z3 proves the claims of the arguments, and the comments of the specs."""

import inspect
import re
from functools import cache

import pytest
import z3

from ionian.model_check.explain_proofs.stored_runs import take
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    Obligation,
)
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.model_check.shared.verdicts.verdict import violation
from ionian.proofs import shipped_proof
from ionian.proofs.paxos.properties.claims import PaxosClaims
from ionian.proofs.raft.properties.claims import RaftClaims
from ionian.shipped_proofs.properties import BY_SPEC
from ionian.spec import paxos, raft
from ionian.spec.language import Scope
from tests.proofs.spec_comments import FOLLOWS_FROM, PaxosComments, RaftComments

pytestmark = pytest.mark.slow

WITH_COMMENTS = {"raft": RaftComments, "paxos": PaxosComments}
CLAIMS = [
    pytest.param(spec, claim, id=f"{record.name}-{number}")
    for spec, records in BY_SPEC.items()
    for record in records
    for number, claim in enumerate(record.argument, start=1)
]
COMMENTS = [pytest.param(cls, name, id=name) for cls in FOLLOWS_FROM for name in FOLLOWS_FROM[cls]]


@cache
def prover_of(protocol):
    return Prover(protocol, frozenset(), Limits(timeout=8))


def follows(protocol, name, lemmas):
    """Whether Z3 derives a formula from these lemmas alone, for any size.

    An action property must hold for each step. So must an invariant that is among the lemmas: that
    is a proof by induction.
    """
    prover = prover_of(protocol)
    encoding = prover.encoding
    actions = [action.name for action in protocol.ir.actions]
    if name in lemmas:
        actions.append(INITIATION)
    elif not encoding.properties[name].on_step:
        actions = [IMPLICATION]
    # That each variable has a value is no assumption, but it slows most queries down.
    values = [(), *((variable,) for variable in encoding.totality), tuple(encoding.totality)]

    def is_refuted(query, assumed):
        supports = [(*assumed, *more) for more in values]
        return any(prover.confirms(query, support, 0.5) for support in supports) or any(
            prover.check(query, support, 4) == z3.unsat for support in supports[:1]
        )

    return all(
        is_refuted(query, () if action == INITIATION else lemmas)
        for action in actions
        for query in encoding.queries(Obligation(action, name))
    )


@pytest.mark.parametrize(("spec", "claim"), CLAIMS)
def test_a_claim_follows_from_the_lemmas_that_it_names(spec, claim):
    lemmas = (*claim.lemmas, *claim.helped_by)
    assert set(lemmas) <= {stated.name for stated in shipped_proof(spec).ir.properties}
    assert claim.formulas
    for name in claim.formulas:
        assert name in lemmas or follows(WITH_COMMENTS[spec], name, lemmas), name


@pytest.mark.parametrize(("spec", "claims"), [("raft", RaftClaims), ("paxos", PaxosClaims)])
def test_each_formula_belongs_to_a_claim(spec, claims):
    own = {p.name for p in claims.ir.properties} - {p.name for p in claims.__base__.ir.properties}
    assert own <= {name for r in BY_SPEC[spec] for claim in r.argument for name in claim.formulas}


@pytest.mark.parametrize(("protocol", "name"), COMMENTS)
def test_a_comment_of_a_spec_is_true(protocol, name):
    source = inspect.getsource(raft if protocol is RaftComments else paxos)
    assert getattr(protocol, name).__doc__ in re.sub(r"\s*\n\s*(# )?", " ", source)
    assert follows(protocol, name, FOLLOWS_FROM[protocol][name])


def test_a_formula_does_not_follow_from_too_few_lemmas():
    assert not follows(RaftComments, "leader_hears_no_rival", ("leader_was_elected",))
    assert not follows(PaxosComments, "no_vote_below_a_promise", ())
    assert not follows(PaxosComments, "one_proposal_per_ballot", ())
    assert not follows(PaxosComments, "promises_report_votes", ("promises_report_votes",))


def elected(node, term, voters):
    for voter in voters:
        yield f"handle_request_vote(n={voter}, m=RequestVote(term={term}, candidate={node}"
        yield f"handle_vote_reply(n={node}, m=VoteReply(term={term}, voter={voter}"
    yield f"become_leader(n={node})"


def test_with_five_nodes_a_log_without_a_committed_entry_can_win():
    """As in Figure 8 (e): n2 has only the old entry, and n5 has a later one instead."""
    request = "m=AppendEntries(term=3, leader=n1, prev_log_index="
    reply = "handle_append_reply(n=n1, m=AppendReply(term=3, follower="
    steps = [
        *("timeout(n=n1)", *elected("n1", 1, ("n2", "n5")), "client_request(n=n1"),
        *("append_entries(n=n1, peer=n2, last=1)", "handle_append_entries(n=n2"),
        *("timeout(n=n5)", *elected("n5", 2, ("n3", "n4")), "client_request(n=n5"),
        *("restart(n=n1)", "timeout(n=n1)", "timeout(n=n1)", *elected("n1", 3, ("n3", "n4"))),
        *("client_request(n=n1", "append_entries(n=n1, peer=n3, last=1)"),
        *(f"handle_append_entries(n=n3, {request}1", f"{reply}n3, success=False"),
        "append_entries(n=n1, peer=n3, last=2)",
        *(f"handle_append_entries(n=n3, {request}0", f"{reply}n3, success=True"),
        *(f"handle_append_entries(n=n4, {request}0", f"{reply}n4, success=True"),
        "advance_commit(n=n1, i=2)",
    ]
    cluster = RaftComments(Scope(node=5, term=3, index=2, value=1))
    run = take(cluster, steps)
    assert len(run.steps) == len(steps)
    assert violation(cluster, "log_without_a_committed_entry_loses", run) is not None
    assert violation(cluster, "lacking_log_loses", run) is None
