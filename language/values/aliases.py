"""The names for a spec's annotations that are not classes of their own, such as `Option[T]`."""

from typing import TYPE_CHECKING, Annotated, Never, TypeAlias, TypeVar

from ionian.language.values.containers import Map, Seq
from ionian.language.values.sorts import ChannelSlot

T = TypeVar("T")
K = TypeVar("K")

Option: TypeAlias = T | None
"""`Option[T]`: a value of T, or None."""

if TYPE_CHECKING:
    from ionian.language.values import static_types

    Set = static_types.Set
    Quorum = static_types.Quorum
else:
    Set = frozenset
    """`Set[T]`: an immutable set; `self.sent |= {message}` adds to a set variable."""

    Quorum = frozenset
    """A parameter of type `Quorum[Node]` ranges over the minimal quorums of the sort.

    `class Electing(Quorum[Node])` declares a kind of quorum.
    """

if TYPE_CHECKING:
    # To a type checker, `Volatile[X]` is X; an alias for a bare type variable is not allowed, hence
    # the union.
    Volatile: TypeAlias = T | Never  # noqa: RUF020  # see above
    History: TypeAlias = T | Never  # noqa: RUF020  # see above
    Lossy: TypeAlias = T | Never  # noqa: RUF020  # see above
    Duplicating: TypeAlias = T | Never  # noqa: RUF020  # see above
    Reordering: TypeAlias = T | Never  # noqa: RUF020  # see above
else:
    Volatile = Annotated[T, "volatile"]
    """A variable that a crash of its node loses."""

    History = Annotated[T, "history"]
    """A variable that exists for the proof only: guards and other variables never read it."""

    Lossy = Annotated[T, "loss"]
    """Channels that may lose any message."""

    Duplicating = Annotated[T, "duplication"]
    """Channels that may deliver a message more than once."""

    Reordering = Annotated[T, "reordering"]
    """Channels that may deliver their messages in any order."""

Constant: TypeAlias = Annotated[int, "constant"]
"""`f: Constant` in a protocol's class body declares a plain number.

The scope sets it, as in `Scope(node=4, f=1)`. A spec reads it as `self.f`.
"""

Switch: TypeAlias = Annotated[bool, "switch"]
"""`leases: Switch` in a protocol's class body declares a switch.

`self.leases` is false unless the scope has `leases=1`.
"""

Channels: TypeAlias = Map[K, Seq[ChannelSlot, T]]
"""`Channels[Node, M]` has a FIFO channel to each node.

`Channels[tuple[Node, Node], M]` has one from each node to each node. All are empty at first.
"""
