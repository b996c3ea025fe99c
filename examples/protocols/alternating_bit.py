"""Exactly-once delivery over a network that loses messages.

Source: Bartlett, Scantlebury and Wilkinson, "A note on reliable full-duplex transmission over
half-duplex links", 1969. Put `Reordering[...]` around the type of `net`, and a value arrives twice.
With `Duplicating[...]` the protocol stays safe, but copies of an old frame can arrive forever in
place of the new one.
"""

from enum import Enum, auto

from ionian import Channels, Lossy, Option, Position, Protocol, Scope, Seq, Sort
from ionian import action, in_force, invariant, leads_to, record, require


class Value(Sort):
    """What the sender's user wants to send."""


class Index(Position):
    """A position in the stream of values."""


class Side(Enum):
    SENDER = auto()
    RECEIVER = auto()


@record
class Frame:
    bit: bool
    value: Option[Value]  # None in an acknowledgement


class AlternatingBit(Protocol):
    """The sender repeats a value with a bit until that bit comes back.
    The next value gets the other bit.
    """

    default_scope = Scope(value=2, index=3, channel_slot=2)
    weakly_fair = ("transmit",)
    strongly_fair = ("receive_value", "receive_ack")  # the network does not lose everything

    bit: bool
    pending: Option[Value]
    expected: bool
    net: Lossy[Channels[Side, Frame]]
    accepted: Seq[Index, Value]
    delivered: Seq[Index, Value]

    def init(self) -> None:
        self.bit = False
        self.pending = None
        self.expected = False
        self.accepted = []
        self.delivered = []

    @action
    def accept(self, v: Value) -> None:
        require(self.pending is None)
        self.pending = v
        self.accepted = self.accepted.append(v)

    @action
    def transmit(self) -> None:
        require(self.pending is not None)
        self.net.send(Side.RECEIVER, Frame(self.bit, self.pending))

    @action
    def receive_value(self) -> None:
        m = self.net.receive(Side.RECEIVER)
        require(m.value is not None)
        if m.bit == self.expected or not in_force("ignore repeated values"):
            self.delivered = self.delivered.append(m.value)
            self.expected = not m.bit
        self.net.send(Side.SENDER, Frame(m.bit, None))

    @action
    def receive_ack(self) -> None:
        m = self.net.receive(Side.SENDER)
        if m.bit == self.bit or not in_force("ignore old acknowledgements"):
            self.pending = None
            self.bit = not self.bit

    @invariant
    def once_and_in_order(self) -> bool:
        """The delivered values are a prefix of the accepted ones."""
        return len(self.delivered) <= len(self.accepted) and self.delivered == self.accepted.part(
            1, self.delivered.last
        )

    @leads_to
    def every_value_arrives(self, i: Index) -> tuple[bool, bool]:
        """Each accepted value is delivered."""
        return self.accepted.last >= i, self.delivered.last >= i
