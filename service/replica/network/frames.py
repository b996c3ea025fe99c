"""The frames of version 1. Each is a MessagePack array: its tag, then its fields.

A later release may add fields with defaults at the end. `message_frames.py` has the frames of
Raft's messages, with the tags 2, 16 to 23, and those from 65,536 on.
"""

from functools import reduce
from operator import or_
from typing import Annotated, Literal

from msgspec import Meta, Struct, field, msgpack

from ionian.impl.runtime.message_frames import FRAMES, MessageFrame
from ionian.impl.runtime.message_frames import Offer as Offer  # noqa: PLC0414  # exported
from ionian.impl.runtime.message_frames import from_message as from_message  # noqa: PLC0414  # exported
from ionian.impl.runtime.message_frames import to_message as to_message  # noqa: PLC0414  # exported
from ionian.service.replica.roster import NodeId, Roster

type _Number = Annotated[int, Meta(ge=0, le=2**63 - 1)]
type _Digest = Annotated[int, Meta(ge=0, lt=2**32)]
type _Seconds = Annotated[float, Meta(gt=0)]


class _Frame(Struct, array_like=True):
    pass


class Handshake(_Frame, tag=1):
    """The first frame of both ends. The dialer sends it again when its roster has changed."""

    roster: Roster
    receiver: int
    has_log: bool
    for_snapshot: bool = False


class Part(_Frame, tag=3):
    """A part of a snapshot, numbered from 0. An empty one is the last."""

    number: int
    data: bytes


class Stored(_Frame, tag=4):
    """The answer to a part."""


class Change(_Frame, tag=5):
    """Asks the leader for these members, unless the members have changed after `seen_index`."""

    seen_index: int
    voters: Annotated[tuple[NodeId, ...], Meta(min_length=1)]
    learners: tuple[NodeId, ...]


class TransferLeadership(_Frame, tag=6):
    """Asks the leader of a term to transfer leadership."""

    term: int
    target: int


class LogLost(_Frame, tag=7):
    """The leader tells a follower that it lacks entries which it had acknowledged."""


class Report(_Frame, tag=8):
    """The sender's running digests from `first_index` on."""

    life: int
    start: _Number
    """The index of the snapshot from which the sender's state was built."""
    origin: _Number
    first_index: _Number
    digests: Annotated[list[_Digest], Meta(min_length=1)]
    confirmed: _Number
    has_rival: bool
    wanted: _Number
    """The sender waits for the receiver's digests up to this index."""


class Appeal(Report, tag=28):
    """The report of a node that diverges from an earlier majority again. It has no vote."""


class AskState(_Frame, tag=29):
    """Asks for the `State` at the sender's next no-op entry."""


class State(_Frame, tag=30):
    """The sender's digest at an index, and the hash of its object there."""

    index: _Number
    digest: _Digest
    fingerprint: bytes
    """Empty if `snapshot` has failed."""
    defaults: dict[str, bytes]
    """The defaults of the undeclared classes in its results."""


class Hashed(_Frame, tag=31):
    """The hash of the sender's state at an entry that asks for it."""

    index: _Number
    state: bytes = b""
    problem: str = ""
    """Why there is no hash; empty if there is one.

    A quarantined node sends its hash together with a problem, so that the hash is no vote.
    """
    seconds: Annotated[float, Meta(ge=0, le=1e9)] = 0.0
    """What the attempt has cost."""
    used: frozenset[str] = frozenset()
    """The keys of `classes` that matter for this state."""
    classes: dict[str, int] = field(default_factory=dict)
    """The checksums of what the sender declares. See `machine/compared_state.py`."""
    release: int = 0
    """This field and the next four are unused. Release 0.12.0 reads the rest by position."""
    fields: int = 0
    byte_sum: int = -1
    attributes: bytes = b""
    obstacle: str = ""
    tuples: int | None = None
    """The part of the hash that tells tuples from lists. None if there is no hash."""
    outline: int = 0
    """This field and the next are the checksums of `machine/state_summary.py`."""
    contents: int = 0


class AskComparison(_Frame, tag=37):
    """After a Description: the non-member asks for a comparison of the members' states."""

    timeout: _Seconds
    may_pause: bool


class Compared(_Frame, tag=38):
    """The answer to that: a `StateComparison` as JSON, or why there is none."""

    result: bytes
    error: str = ""


class Ping(_Frame, tag=9):
    """Asks for a Pong."""


class Pong(_Frame, tag=10):
    """The answer to a Ping, and now and then to any bytes that arrive."""

    trouble: str
    """Why the sender is unhealthy although it answers; empty if it is healthy."""


class Inquiry(_Frame, tag=11):
    """Asks the leader where its log ends, now that it has got all earlier proposals."""

    number: int


class Receipt(_Frame, tag=12):
    """The answer to an Inquiry."""

    number: int
    term: int
    last_index: int


class AskTurn(_Frame, tag=13):
    """Tells the leader how far the sender is with a snapshot."""

    stage: Literal["waits", "takes", "done"]


class GiveTurn(_Frame, tag=14):
    """The leader lets the receiver take its snapshot."""


class AskSnapshot(_Frame, tag=39):
    """Asks for a snapshot at this index or a later one."""

    index: _Number


class GiveSnapshot(_Frame, tag=40):
    """Precedes the parts of that snapshot."""

    index: _Number
    name: bytes


class Description(_Frame, tag=15):
    """The sender's `Status` as JSON. It follows the handshake with a non-member."""

    status: bytes


class Hello(_Frame, tag=32):
    """The first frame of a client, and the member's answer."""

    cluster: str
    trouble: str = ""


class Submit(_Frame, tag=33):
    """A client's command. Session 0 asks for a new session instead."""

    call: int
    timeout: _Seconds
    session: _Number
    nonce: _Number
    number: _Number
    oldest: _Number
    command: bytes
    version: Annotated[int, Meta(gt=0, le=2**63 - 1)]


class Query(_Frame, tag=34):
    """A client's question for the object's `query`. An empty one only tests the member."""

    call: int
    timeout: _Seconds
    question: bytes
    waits: bool


class Cancel(_Frame, tag=35):
    """The client no longer waits for a call."""

    call: int


type Outcome = Literal[
    "ok", "unavailable", "refused", "unknown", "failed", "lost", "expired", "invalid"
]


class Answer(_Frame, tag=36):
    """The end of a client's call."""

    call: int
    outcome: Outcome
    data: bytes
    """The encoded result, or the text of the error."""


type _Comparing = Report | Appeal | AskState | State | Hashed
type _Operation = Change | TransferLeadership | LogLost | _Comparing | Inquiry | Receipt
type _Snapshots = Part | Stored | AskTurn | GiveTurn | AskSnapshot | GiveSnapshot
type _Connecting = Handshake | Description | AskComparison | Compared | Ping | Pong
type _Clients = Hello | Submit | Query | Cancel | Answer
type _Own = _Connecting | _Snapshots | _Operation | _Clients
type Frame = _Own | MessageFrame

encode = msgpack.Encoder().encode
decode = msgpack.Decoder(reduce(or_, FRAMES.values(), _Own)).decode
