"""The commands in the log. A tag keeps its meaning forever. Times are seconds since 1970."""

from msgspec import Struct, msgpack


class _Command(Struct, array_like=True):
    pass


class Put(_Command, tag=1):
    """An encoded `PutRequest` that has passed the checks."""

    request: bytes


class DeleteRange(_Command, tag=2):
    """An encoded `DeleteRangeRequest` that has passed the checks."""

    request: bytes


class Txn(_Command, tag=3):
    """An encoded `TxnRequest` that has passed the checks."""

    request: bytes


class Compact(_Command, tag=4):
    """Forget the history before a revision."""

    revision: int


class Grant(_Command, tag=5):
    """Add a lease."""

    lease: int
    ttl: int
    now: float


class Renew(_Command, tag=6):
    """Give a lease its full time."""

    lease: int
    now: float


class Revoke(_Command, tag=7):
    """End a lease, and delete its keys."""

    lease: int


class Lead(_Command, tag=8):
    """A new leader times the leases from now on."""

    term: int
    now: float


class Expire(_Command, tag=9):
    """End a lease, unless a later renewal or a later leader has given it new time."""

    lease: int
    renewal: int
    term: int


class SetAlarm(_Command, tag=10):
    """Raise or clear a member's alarm NOSPACE."""

    member: int
    is_active: bool


class Describe(_Command, tag=11):
    """What clients are told of a member. One that has never started has no name."""

    member: int
    name: str = ""
    client_urls: tuple[str, ...] = ()
    http_urls: tuple[str, ...] = ()


class WantVoter(_Command, tag=12):
    """A new member is to vote as soon as it runs."""

    member: int


type Write = Put | DeleteRange | Txn

BOUNDED_VERSION = 2
"""The version of `apply` that knows `Bounded`."""


class Bounded(_Command, tag=13):
    """A write that may return records, and is refused if they exceed the limit of a response.

    Its result is then their size. Only the member that waits for `call` builds the response.
    """

    call: int
    write: Write


type Command = (
    Put
    | DeleteRange
    | Txn
    | Compact
    | Grant
    | Renew
    | Revoke
    | Lead
    | Expire
    | SetAlarm
    | Describe
    | WantVoter
    | Bounded
)

encode = msgpack.Encoder().encode
decode = msgpack.Decoder[Command](Command).decode
