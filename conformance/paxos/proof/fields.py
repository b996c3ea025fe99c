"""Which values each field of a machine may hold. A new field in `impl/paxos` needs a line here.

A proof starts from any values of these shapes that satisfy `invariant.py`, and checks the shapes
again after each call. `model_check/symbolic/shapes.py` has all shapes.
"""

from __future__ import annotations

from impl.paxos import AcceptorState, Ballot, Phase, Promise, Proposal, ProposerState, Ready
from model_check.symbolic.shapes import (
    BYTES,
    CONSTANT,
    GIVEN,
    NUMBER,
    AtLeast,
    DictOf,
    OneOf,
    Optional,
    Outbox,
    Record,
    SetOf,
    Shape,
    Table,
    TupleOf,
)

ADVICE = "give the field a shape in conformance/paxos/proof/fields.py (proofs/code.md says how)"

CONFIG: Table = {
    "id": CONSTANT,
    "proposers": CONSTANT,
    "acceptors": CONSTANT,
    "learners": CONSTANT,
    "quorums": CONSTANT,
    "is_quorum": CONSTANT,
    "retry_ticks": AtLeast(1),
    "backoff_ticks": AtLeast(1),
}
RECEIVER: Table = {
    "config": CONSTANT,
    "_senders": CONSTANT,
    "_takes": CONSTANT,
    "ignored_messages": NUMBER,
}


def _machine(state: Shape) -> Table:
    return {
        **RECEIVER,
        "state": state,
        "_persisted": state,
        "_outbox": Outbox(),
        "_handed_over": Optional(Record(Ready, state=Optional(state), messages=Outbox())),
    }


class Fields:
    """The shapes that depend on the ids of the nodes."""

    def __init__(self, members: tuple[int, ...]) -> None:
        node = AtLeast(1, at_most=len(members))
        self.ballot = Record(Ballot, round=AtLeast(1), proposer=node)
        self.vote = Optional(Record(Proposal, ballot=self.ballot, value=BYTES))
        self.acceptor = _machine(
            Record(AcceptorState, max_bal=Optional(self.ballot), max_vote=self.vote)
        )
        promise = Record(
            Promise, ballot=self.ballot, sender=node, receiver=node, highest_vote=self.vote
        )
        self.proposer: Table = {
            **_machine(Record(ProposerState, round=AtLeast(0))),
            "_random": CONSTANT,
            "phase": OneOf(*Phase),
            "ballot": Optional(self.ballot),
            "chosen": self.vote,
            "_value": BYTES,
            "_proposed": BYTES,
            "_promises": DictOf(members, promise),
            "_accepted": SetOf(members),
            "_highest_seen": Optional(self.ballot),
            "_refusals": AtLeast(0),
            "_wait": NUMBER,
        }
        self.learner: Table = {**RECEIVER, "chosen": self.vote, "_votes": GIVEN}
        self.tally = TupleOf(BYTES, SetOf(members))
        """What a learner keeps for a ballot."""
