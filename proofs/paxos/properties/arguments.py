"""The safety properties of Single-Decree Paxos, after Lamport's "Paxos Made Simple" (2001)."""

from ionian.model_check.explain_proofs.property_record import (
    Claim,
    CodeNote,
    Phase,
    Property,
    Scenario,
)
from ionian.proofs.chapters import terms
from ionian.spec.language import Scope
from ionian.spec.rules import paxos as rules

_SCOPE = Scope(acceptor=3, ballot=2, value=2)


def _promise(ballot: int, *acceptors: str) -> tuple[str, ...]:
    answers = (f"phase_1b(a={a}, m.ballot={ballot})" for a in acceptors)
    return (f"phase_1a(b={ballot})", *answers)


def _vote(ballot: int, *acceptors: str) -> tuple[str, ...]:
    return tuple(f"phase_2b(a={a}, m.ballot={ballot})" for a in acceptors)


_FIRST_PROMISES = Phase("a1, a2 promise ballot 0", _promise(0, "a1", "a2"))

IGNORED_REPORT = Scenario(
    _SCOPE,
    (
        _FIRST_PROMISES,
        Phase("ballot 0 chooses v1", ("phase_2a(b=0, v=v1)", *_vote(0, "a1", "a2"))),
        Phase("a2, a3 promise ballot 1; a2 reports v1", _promise(1, "a2", "a3")),
        Phase("ballot 1 proposes v2", ("phase_2a(b=1, v=v2)",)),
        Phase("ballot 1 chooses v2", _vote(1, "a2", "a3")),
    ),
    without=rules.ADOPT_THE_VALUE.name,
)

LOWER_VOTE = Scenario(
    _SCOPE.replace(ballot=3),
    (
        _FIRST_PROMISES,
        Phase("ballot 0 proposes v1; only a1 votes", ("phase_2a(b=0, v=v1)", *_vote(0, "a1"))),
        Phase("a2, a3 promise ballot 1, and report no vote", _promise(1, "a2", "a3")),
        Phase("ballot 1 chooses v2", ("phase_2a(b=1, v=v2)", *_vote(1, "a2", "a3"))),
        Phase("a1, a2 promise ballot 2; they report v1@0 and v2@1", _promise(2, "a1", "a2")),
        Phase("ballot 2 proposes v1, the lower vote", ("phase_2a(b=2, v=v1)",)),
        Phase("ballot 2 chooses v1", _vote(2, "a1", "a2")),
    ),
    without=rules.ADOPT_THE_VALUE.name,
)

UNASKED_VOTES = Scenario(
    _SCOPE,
    (
        _FIRST_PROMISES,
        Phase("a1 votes without a proposal", ("vote_unasked(a=a1, b=0, v=v1)",)),
        Phase("a2 too, so v1 is chosen", ("vote_unasked(a=a2, b=0, v=v1)",)),
    ),
    mutant="ionian.proofs.paxos.properties.mutant:Impatient",
)

AGREEMENT = Property(
    "agreement",
    title="Agreement",
    chapter=terms.PAXOS,
    says="At most one value is chosen.",
    paper="Paxos Made Simple, sections 2.1 and 2.2",
    idea=(
        "A value is chosen if a quorum, such as a majority, votes for it in one ballot. A leader "
        "proposes a value only if no lower ballot can ever choose another one."
    ),
    argument=(
        Claim(
            "A ballot has one proposal, and acceptors vote only for proposals.",
            paper="2.2",
            lemmas=("one_proposal_per_ballot", "validity"),
            rules=(rules.ONE_VALUE.name,),
            detail="So one ballot cannot choose two values.",
            formulas=("a_ballot_votes_for_one_value",),
        ),
        Claim(
            "An acceptor that has promised a ballot never votes in a lower one.",
            paper="P1a",
            lemmas=("promises_bind", "votes_bind"),
            rules=(rules.KEEP_THE_PROMISE.name,),
            formulas=("no_vote_below_a_promise",),
        ),
        Claim(
            "A promise reports the acceptor's highest vote. By claim 2, the report stays true.",
            paper="phase 1b",
            lemmas=("promises_report_votes", "promises_report_the_highest"),
            rules=(rules.REPORT_THE_VOTE.name,),
            formulas=("promises_report_votes", "promises_report_the_highest"),
        ),
        Claim(
            "A leader adopts the highest vote that a quorum reports, if any. By induction, no "
            "lower ballot can choose another value.",
            paper="P2b, P2c",
            lemmas=("proposals_are_safe",),
            rules=(
                rules.QUORUM_OF_PROMISES.name,
                rules.ADOPT_THE_VALUE.name,
                rules.QUORUMS_INTERSECT.name,
            ),
            detail=(
                "Say that the leader of ballot b adopts a vote for v from ballot c. A ballot "
                "between c and b can choose nothing: no member of the quorum has voted in it, "
                "none will, and every other quorum includes one of them. Ballot c can choose only "
                "v, by claim 1. Ballots below c can choose only v by the induction hypothesis, "
                "because v was proposed in c before this step. If no vote is reported, the first "
                "case covers all ballots below b, and any value is safe."
            ),
            helped_by=("proposals_rest_on_a_quorum",),
            formulas=("proposals_rest_on_a_quorum", "proposals_are_safe"),
        ),
    ),
    scenarios=(IGNORED_REPORT, LOWER_VOTE),
)

VALIDITY = Property(
    "validity",
    title="Validity",
    chapter=terms.PAXOS,
    says="Only a proposed value is accepted or chosen.",
    paper="Paxos Made Simple, section 2.1",
    idea=(
        "Acceptors only copy values. Each action preserves the property, so it needs no lemma and "
        "none of the removable rules."
    ),
    argument=(
        Claim(
            "Only `phase_2b` casts a vote. It takes the ballot and the value from a proposal.",
            paper="phase 2b",
            formulas=("new_votes_copy_proposals",),
        ),
        Claim(
            "A chosen value has the votes of a quorum, so it was proposed.",
            paper="2.2",
            lemmas=("validity",),
            formulas=("chosen_values_were_proposed",),
        ),
    ),
    scenarios=(UNASKED_VOTES,),
    in_code=CodeNote(
        "An acceptor votes only when it handles an Accept, and for that message's value",
        near=rules.KEEP_THE_PROMISE.name,
    ),
)

PROPERTIES = (AGREEMENT, VALIDITY)

_QUORUMS = (rules.QUORUM_OF_PROMISES.name, rules.QUORUMS_INTERSECT.name)

SYNONYMS = {
    "consistency": (AGREEMENT.name,),
    "only a single value is chosen": (AGREEMENT.name,),
    "nontriviality": (VALIDITY.name,),
    "P1": ("phase_2b",),
    "P1a": (rules.KEEP_THE_PROMISE.name,),
    "P2": (AGREEMENT.name,),
    "P2a": ("proposals_are_safe",),
    "P2b": ("proposals_are_safe",),
    "P2c": ("proposals_rest_on_a_quorum",),
    "phase 1": ("phase_1a", "phase_1b"),
    "phase 2": ("phase_2a", "phase_2b"),
    "prepare": ("phase_1a",),
    "prepare request": ("phase_1a",),
    "accept": ("phase_2a", "phase_2b"),
    "accept request": ("phase_2a",),
    "highest-numbered proposal": (rules.REPORT_THE_VOTE.name, rules.ADOPT_THE_VALUE.name),
    "safe at": ("proposals_are_safe",),
    "ShowsSafeAt": ("shows_safe",),
    "proposal number": ("phase_1a", "max_bal"),
    "maxVBal": ("max_vote",),
    "maxVal": ("max_vote",),
    "proposer": ("phase_1a", "phase_2a"),
    "learner": ("chosen_in",),
    "majority": _QUORUMS,
    "quorum": _QUORUMS,
}
"""Lamport's terms, where they differ from the names in the proof."""
