"""The format of a certificate from a search by rounds.

`certify/checker/rounds/__init__.py` defines the terms, and explains why this proves anything.
"""

from dataclasses import dataclass, field
from enum import IntEnum
from typing import TYPE_CHECKING, NamedTuple

from ionian.language.types import SortType

if TYPE_CHECKING:
    import numpy as np
    import numpy.typing as npt

LABEL_BITS = 29
"""A member of a set has the position of its labels in these low bits, and above them that of its
local state.
"""


class Delivery(IntEnum):
    """When a node of a box may receive a kind of message."""

    RELAXED = 0
    """Once any local state of the box has been able to send it."""
    OWED = 1
    """Always. At its next exit, the receiver must show that the sender may have sent it."""
    ASSUMED = 2
    """Always."""


@dataclass(frozen=True)
class MessageSet:
    """A variable that holds messages, and the meaning of their fields.

    Attributes:
        rank: The field with the rank of the step that sends a message.
        sender: The field with the node that sends it; empty if there is none.
        ignored_by_sender: Whether no node can receive a message that names it as the sender.
        flag: A truth field that divides the set into two kinds; empty if there is none.
        delivery: That of the messages whose flag is false, and of the others.
        omitted: The fields that debts leave out. Any value of them pays for any other.
    """

    name: str
    rank: str
    sender: str = ""
    ignored_by_sender: bool = False
    flag: str = ""
    delivery: tuple[Delivery, Delivery] = (Delivery.RELAXED, Delivery.RELAXED)
    omitted: frozenset[str] = frozenset()


@dataclass(frozen=True)
class DatedSet:
    """A shared set whose members are forgotten once a field of theirs is below the round."""

    name: str
    rank: str


@dataclass(frozen=True)
class Decision:
    """An action whose steps are exits if they change one of some local variables."""

    action: str
    variables: frozenset[str]


@dataclass(frozen=True)
class Plan:
    """What a search claims about a spec. The checker establishes each claim again.

    Attributes:
        rank: The map from nodes to an ordered sort that orders the steps.
        forgotten: The local variables that get their initial values between two rounds.
        lower_is_worse: The shared variables in which lower values can only add violations.
        higher_is_worse: The same for higher values.
        equally_long: Pairs of shared sequences that always have the same length.
        splitting: The actions whose steps are exits even if they change no shared variable.
        hidden: The sets of messages that may deliver any value, and the local variables that may
            have any value. No box has them, and `messages` leaves them out.
    """

    rank: str
    messages: tuple[MessageSet, ...] = ()
    forgotten: frozenset[str] = frozenset()
    dated: tuple[DatedSet, ...] = ()
    lower_is_worse: frozenset[str] = frozenset()
    higher_is_worse: frozenset[str] = frozenset()
    equally_long: tuple[tuple[str, str], ...] = ()
    splitting: frozenset[str] = frozenset()
    decisions: tuple[Decision, ...] = ()
    hidden: frozenset[str] = frozenset()

    @property
    def local_exits(self) -> frozenset[str]:
        """The actions that may have exits without a change of a shared variable."""
        return self.splitting | {each.action for each in self.decisions}


Demand = frozenset[int]
"""The words of some messages that one node must have sent to another. They are named 0 and 1."""
type Debts = frozenset[tuple[Demand, ...]]
"""Alternatives. Each lists demands that different nodes must meet."""


class Payment(NamedTuple):
    """A fact about the messages of a box: one of these debts of a node has been paid."""

    node: int
    debts: Debts


class NodeSet(NamedTuple):
    """What a box says about one node."""

    members: int
    """The position of a list of `pair(local state, labels of what it may have sent)`."""
    outbox: frozenset[int]
    """The words of the relaxed messages that it may have sent, up to the names of its peers."""


class Box(NamedTuple):
    """Some states of one round."""

    shared: int
    """The fixed words of a row as one number, with the first word lowest."""
    sets: tuple[NodeSet, ...]
    payments: frozenset[Payment] = frozenset()


class Link(NamedTuple):
    """The number of a box of the next round, and the name that each node has there."""

    box: int
    names: tuple[int, ...]


@dataclass(frozen=True)
class Round:
    """The boxes of one rank.

    Attributes:
        exits: For each box, the numbers of the boxes that contain the results of its exits.
        onward: For each box, where its states are once the round is forgotten. The last round
            needs none.
        order: The numbers of all boxes, such that neighbours have many local states in common.
        cuts: The positions in `order` where neighbours have few, so the work divides well.
    """

    boxes: list[Box]
    exits: list[list[int]]
    onward: list[Link]
    order: list[int]
    cuts: list[int] = field(default_factory=list, kw_only=True)


@dataclass(frozen=True)
class RoundCertificate:
    """The boxes of all rounds, from the initial rank on. The very first has the initial state.

    Attributes:
        message_sets: The variables that hold messages.
        invariants: The invariants that the boxes satisfy. They may be more than those requested.
        data: Lists of words. The word before the position of a list is its length. A local state
            lists the fixed words of a row, and the word before its length is the position of the
            labels that it owes. A label lists the word of a message, and that of its cause or 0.
    """

    node: SortType
    message_sets: frozenset[str]
    invariants: tuple[str, ...]
    plan: Plan
    rounds: list[Round]
    data: npt.NDArray[np.int64]
