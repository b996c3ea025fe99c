"""The sorts, messages and other records of `spec/raft_family/etcd_raft/`."""

from enum import Enum

from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Option, Ordered, Seq, Set, Sort, Window, record


class Node(Sort):
    """A node, whether a member of the cluster or not."""


class Slot(Ordered, zero=True):
    """A position in a node's queue of writes.

    Slot 0 is what the disk holds, and slot 1 is the next write.
    """


class Role(Enum):
    """A node's role in its term.

    A pre-candidate asks whether it would win before it begins a term (section 9.6).
    """

    FOLLOWER = 0
    PRE_CANDIDATE = 1
    CANDIDATE = 2
    LEADER = 3


class Kind(Enum):
    """The type of a message."""

    APPEND = 0
    APPEND_REPLY = 1
    HEARTBEAT = 2
    HEARTBEAT_REPLY = 3
    VOTE = 4
    VOTE_REPLY = 5
    SNAPSHOT = 6


class Progress(Enum):
    """How a leader sends entries to a member.

    It sends one AppendEntries at a time, or many, or none while the member needs a snapshot.
    """

    PROBE = 0
    REPLICATE = 1
    SNAPSHOT = 2


@record
class Config:
    """The members of a cluster: voters and learners (section 4.1).

    A joint configuration also has the former voters (section 4.3).
    """

    incoming: Set[Node]
    outgoing: Set[Node]
    learners: Set[Node]
    learners_next: Set[Node]


@record
class Change:
    """A membership change names new voters, new learners, and the nodes to remove.

    It may enter a joint configuration, or leave one.
    """

    voters: Set[Node]
    learners: Set[Node]
    removed: Set[Node]
    joint: bool
    leave: bool


@record
class Entry:
    """An entry of the log: a command (left out), or a membership change."""

    term: Term
    change: Option[Change]


@record
class Message:
    """A message, with the same fields as in the library.

    Entries keep their positions. A snapshot consists of all the entries that it covers.
    """

    kind: Kind
    term: Term
    source: Node
    target: Node
    index: Index
    log_term: Term
    entries: Window[Index, Entry]
    commit: Index
    reject: bool
    hint: Index


@record
class Held:
    """A message that is held until the write in this slot of its sender's queue is on disk."""

    slot: Slot
    message: Message


@record
class Disk:
    """What a node must not forget in a crash, and where its log begins.

    The node's answers have promised this state to others.
    """

    term: Term
    vote: Option[Node]
    log: Window[Index, Entry]
    compacted: Index


@record
class Write:
    """A write in a node's queue: what its disk holds when this write and all before it are done."""

    node: Node
    slot: Slot
    disk: Disk


@record
class KnownCommit:
    """A commit index that a node has queued with the write in this slot, or after it.

    Nothing waits for it to reach the disk.
    """

    node: Node
    slot: Slot
    commit: Index


@record
class Reached:
    """Records that a node has sent out messages in a term."""

    term: Term
    node: Node


@record
class ConfigAt:
    """The configuration after applying the log up to a position."""

    index: Index
    config: Config


@record
class Leadership:
    """Records that a node was elected in a term."""

    term: Term
    node: Node


@record
class Commitment:
    """Records that the leader of a term has committed the log up to a position."""

    term: Term
    index: Index


def empty_log() -> Seq[Index, Entry]:
    """A log without entries."""
    return Seq.empty(Index)


def nothing() -> Window[Index, Entry]:
    """No entries."""
    return empty_log().window(Index(0), Index(0))


def log_of(entries: Window[Index, Entry]) -> Seq[Index, Entry]:
    """The log that holds these entries, from the first position on."""
    return empty_log().extend(entries)


def nobody() -> Config:
    """The configuration without members."""
    return Config(Set(), Set(), Set(), Set())
