"""Z3 proves the claims of the arguments, and the comments of the specs."""

import inspect
import pkgutil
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
from ionian.shipped_proofs.properties import BY_SPEC, with_claims
from ionian.spec import paxos, raft
from ionian.spec.language import Scope

pytestmark = pytest.mark.slow

_COUNTED = ("counted_entry_is_acknowledged", "leader_has_its_log", "choosable_stays_in_logs")

FOLLOWS_FROM = {
    "raft": {
        "refusal_has_no_index": ("refusal_has_no_index",),
        "voted_for_is_the_vote": ("vote_is_remembered", "remembered_vote_was_cast"),
        "commit_index_is_committed": ("nodes_know_commit_points", "commit_points_within_committed"),
        "granted_votes_are_votes": ("counted_votes_were_cast", "state_matches_role"),
        "only_leaders_send": ("state_matches_role",),
        "match_is_acknowledged": ("matches_are_acknowledged", "state_matches_role"),
        "denial_has_no_later_term": ("requests_within_terms",),
        "later_term_deposes": (),
        "one_leader": ("leader_was_elected", "leaders_were_elected", "one_vote_per_term"),
        "guard_never_fails": ("leader_hears_no_rival",),
        "candidate_has_lost": (
            "append_entries_come_from_leaders",
            "leaders_were_elected",
            "one_vote_per_term",
        ),
        "match_never_falls": (),
        "no_resending": ("state_matches_role",),
        "majority_holds_it": _COUNTED,
        "later_leader_has_a_holder": (*_COUNTED, "leaders_were_elected"),
        "follower_has_nothing_to_lose": ("state_matches_role",),
        "votes_are_current": (),
        "lacking_log_loses": (
            "choosable_stays_in_logs",
            "later_entries_imply_choosable",
            "log_terms_ordered",
        ),
        "equal_terms_equal_logs": ("logs_follow_leaders",),
        "same_entries_are_applied": ("state_machine_safety", "commit_within_log"),
        "votes_have_candidates": ("votes_have_candidates",),
        "own_vote_was_a_candidacy": ("own_vote_was_a_candidacy",),
    },
    "paxos": {
        "max_bal_is_the_highest": ("promises_bind", "votes_bind"),
        "max_vote_is_the_highest": ("votes_bind", "last_vote_was_cast"),
        "lower_ballots_are_ignored": ("promises_bind",),
        "one_proposal": ("one_proposal_per_ballot",),
        "reports_cover_lower_votes": ("promises_report_the_highest",),
    },
}
"""The lemmas behind each formula of `spec_comments.py`."""

CLAIMS = [
    pytest.param(spec, claim, id=f"{record.name}-{number}")
    for spec, records in BY_SPEC.items()
    for record in records
    for number, claim in enumerate(record.argument, start=1)
]
COMMENTS = [
    pytest.param(spec, name, id=name) for spec in FOLLOWS_FROM for name in FOLLOWS_FROM[spec]
]


def with_comments(spec):
    """Imported late, because reading these classes would slow down the first tier."""
    return pkgutil.resolve_name(f"tests.proofs.spec_comments:{spec.capitalize()}Comments")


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
        assert name in lemmas or follows(with_comments(spec), name, lemmas), name


@pytest.mark.parametrize("spec", BY_SPEC)
def test_each_formula_belongs_to_a_claim(spec):
    claims = with_claims(spec)
    own = {p.name for p in claims.ir.properties} - {p.name for p in claims.__base__.ir.properties}
    assert own <= {name for r in BY_SPEC[spec] for claim in r.argument for name in claim.formulas}


@pytest.mark.parametrize(("spec", "name"), COMMENTS)
def test_a_comment_of_a_spec_is_true(spec, name):
    protocol, source = with_comments(spec), inspect.getsource(raft if spec == "raft" else paxos)
    assert getattr(protocol, name).__doc__ in re.sub(r"\s*\n\s*(# )?", " ", source)
    assert follows(protocol, name, FOLLOWS_FROM[spec][name])


def test_a_formula_does_not_follow_from_too_few_lemmas():
    assert not follows(with_comments("raft"), "leader_hears_no_rival", ("leader_was_elected",))
    assert not follows(with_comments("paxos"), "no_vote_below_a_promise", ())
    assert not follows(with_comments("paxos"), "one_proposal_per_ballot", ())
    assert not follows(with_comments("paxos"), "promises_report_votes", ("promises_report_votes",))


def elected(node, term, voters):
    for voter in voters:
        yield f"handle_request_vote(n={voter}, m.term={term}, m.candidate={node})"
        yield f"handle_vote_reply(n={node}, m.term={term}, m.voter={voter})"
    yield f"become_leader(n={node})"


def test_with_five_nodes_a_log_without_a_committed_entry_can_win():
    """As in Figure 8 (e): n2 has only the old entry, and n5 has a later one instead."""
    request = "m.term=3, m.prev_log_index="
    reply = "handle_append_reply(n=n1, m.term=3, m.follower="
    steps = [
        *("timeout(n=n1)", *elected("n1", 1, ("n2", "n5")), "client_request(n=n1)"),
        *("append_entries(n=n1, peer=n2, last=1)", "handle_append_entries(n=n2)"),
        *("timeout(n=n5)", *elected("n5", 2, ("n3", "n4")), "client_request(n=n5)"),
        *("restart(n=n1)", "timeout(n=n1)", "timeout(n=n1)", *elected("n1", 3, ("n3", "n4"))),
        *("client_request(n=n1)", "append_entries(n=n1, peer=n3, last=1)"),
        *(f"handle_append_entries(n=n3, {request}1)", f"{reply}n3, m.success=False)"),
        "append_entries(n=n1, peer=n3, last=2)",
        *(f"handle_append_entries(n=n3, {request}0)", f"{reply}n3, m.success=True)"),
        *(f"handle_append_entries(n=n4, {request}0)", f"{reply}n4, m.success=True)"),
        "advance_commit(n=n1, i=2)",
    ]
    cluster = with_comments("raft")(Scope(node=5, term=3, index=2, value=1))
    run = take(cluster, steps)
    assert len(run.steps) == len(steps)
    assert violation(cluster, "log_without_a_committed_entry_loses", run) is not None
    assert violation(cluster, "lacking_log_loses", run) is None
