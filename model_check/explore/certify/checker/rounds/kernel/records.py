"""The records of the loops, and the layout of their heap. Equal values are the same record."""

from typing import Any

from ionian.model_check.explore.certify.checker.kernel.memory import (
    ADDRESS_BITS,
    MAX_WORDS,
    ROOM,
    Allocator,
    Scratch,
    Table,
    Values,
)
from ionian.model_check.explore.native.compiling.kernel import Notes
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import Items, List, PackedList, Record, inline

MAX_STEPS = 1 << 12
MAX_FIXED = 1 << 10
"""The limit of the number of words of a row."""
_LONG, _SHORT = ROOM + 71, MAX_FIXED + 71
RELAXED, OWED, ASSUMED = range(3)
"""The values of `Delivery`."""
NO_MESSAGE = 0
"""Takes the place of a message's word, for a step that receives none."""
PLAIN = 0
"""The group of the actions that are no `ExitAction`."""


class Question:
    """What the loops ask the generated program, about a row and two further arguments.

    | question       | first    | second   | answer                                              |
    |----------------|----------|----------|-----------------------------------------------------|
    | STEPS          | group    | message  | the number of rows in `Memory.successors`           |
    | INVARIANTS     | group    |          | whether they hold                                   |
    | RENAME_ROW     | renaming | mask     | in `Memory.image`: the mask's bits of the new row   |
    | RENAME_LOCAL   | renaming |          | in `Memory.image`: the new local state of node 0    |
    | RENAME_MESSAGE | message  | renaming | the new message; the row is ignored                 |
    """

    STEPS, INVARIANTS, RENAME_ROW, RENAME_LOCAL, RENAME_MESSAGE = range(5)


class Row(Scratch[Word]):
    """The fixed words of a packed state. That of a successor continues with what the step sends."""


class Renaming(List[Word]):
    """The new name of each node."""


class Label(List[Word]):
    """The word of a message, then that of the owed message that has caused it, or NO_MESSAGE."""


MESSAGE, CAUSE = range(2)
"""The positions in a `Label`."""


class Labels(List[Label]):
    """A set of labels, sorted by address."""


class Local(List[Word]):
    """A local state: a row with zeros for all other variables, then the number of its round."""

    owes: Labels
    """Owed messages that the node has received on every path to here. NULL if not yet known."""
    plain: Edges
    """The steps that need no relaxed message, and use no shared variable."""
    edges: Edges
    """The latest list of its steps, of any kind."""
    is_in_debt: bool
    """Whether the debts of an exit have been taken from `owes`."""
    # These belong to the loop that is running.
    visit: Word
    distance: Word
    sent: Labels
    next_waiting: Local


class Effect(Record):
    """What a step does besides changing the local state, in the names of its target."""

    renaming: Renaming
    """How the peers were renamed to get the target."""
    received: Labels
    """The owed message that it needs, if any."""
    sent: Labels
    """The owed messages that it may send."""
    relaxed: Labels
    """The relaxed messages that it may send."""


class Edge(Record):
    """A step."""

    target: Local
    effect: Effect


class Edges(PackedList[Edge]):
    """Some steps of one local state."""

    source: Local
    next: Edges
    """An earlier list of the same local state."""
    older: Edges
    """The list that was made before this one, of any local state."""
    is_plain: bool


class Members(List[Word]):
    """A set of `pair(local state, labels of what it may have sent)`, sorted."""


def local_of(H: Memory, member: Word) -> Local:
    """The local state of a member of a set."""
    return Local(H, member >> ADDRESS_BITS)


def sent_of(H: Memory, member: Word) -> Labels:
    """What a member of a set may have sent."""
    return Labels(H, member & MAX_WORDS - 1)


class ExitAction(Record):
    """An action that uses shared variables, or that the plan gives exits."""

    group: Word
    receives: bool
    always_exits: bool
    splits_by: Row
    """The bits of the new local state by which its exits are told apart."""
    decides: Row
    """The bits of the local state whose change makes a step an exit."""


class ExitKey(Record):
    """What tells the exits of an action apart."""

    shared: Row
    """The new shared value."""
    sent: Labels
    """What the source may have sent. NULL for a *silent* step, which stays in its box."""
    split: Row
    """The bits `ExitAction.splits_by` of the target. NULL for a silent step."""


class ExitStep(Record):
    """One step of an `ExitAction`. Steps with the same `key` form one `Exit`."""

    key: ExitKey
    target: Word
    debt: Labels
    relaxed: Labels


class Exit(Record):
    """Some steps with the same new shared value, whose sources may have sent the same."""

    shared: Row
    sent: Labels
    """NULL for the silent steps."""
    targets: Members
    debts: List[Labels]
    relaxed: Labels


class InvariantGroup(Record):
    """A group of invariants, and the bits of the initial state that fill what it does not read."""

    number: Word
    filler: Row
    second_mask: Row
    """The bits that it reads of node 1."""


class ScratchLists(Record):
    """Room for temporary results. Each list belongs to the one function whose name it has."""

    label_of: Scratch[Word] = inline(2)
    single: Scratch[Label] = inline(1)
    effect_of: Scratch[Any] = inline(Effect.SIZE)
    key_of: Scratch[Any] = inline(ExitKey.SIZE)
    union: Scratch[Label] = inline(_LONG)
    intersection: Scratch[Label] = inline(_LONG)
    renamed: Scratch[Label] = inline(_LONG)
    masked: Row = inline(_SHORT)
    sorting: Row = inline(_SHORT)
    sort_peers: Row = inline(_SHORT)
    names_after: Scratch[Word] = inline(_SHORT)
    forgotten: Row = inline(_SHORT)
    find_edges: Scratch[Any] = inline(_LONG)
    collect: Scratch[Any] = inline(_LONG)
    find_exits: Scratch[Any] = inline(_LONG)
    exit_steps: Scratch[Any] = inline(_LONG)
    debts_of: Scratch[Any] = inline(_LONG)
    load_labels: Scratch[Any] = inline(_LONG)
    read_labels: List[Word] = inline(_LONG)
    read_label: List[Word] = inline(_LONG)
    load_local: Row = inline(_LONG)
    load_members: Scratch[Word] = inline(_LONG)


class Memory(Allocator):
    """The heap. `../graph.py` fills in the description of the spec and of the current round."""

    program: Word
    questions: Word
    notes: Notes = inline()
    fixed: Word
    nodes: Word
    local_mask: Row
    peers_mask: Row
    """The local variables that may name a node. Only these decide the order of the peers."""
    shared_mask: Row
    swaps: List[Renaming]
    """Swap k exchanges the nodes k and k + 1."""
    identity: Renaming
    nothing: Labels
    flags: List[Word]
    """For each tag of a set of messages: the bit of its flag in a message's word, or 0."""
    deliveries: List[Word]
    """For each tag: the delivery of messages without the flag, then that of the others."""
    omitted: List[Word]
    """For each tag: the bits that the label of an owed message leaves out."""
    rank_word: Word
    rank_mask: Word
    # The current round.
    round: Word
    rank_bits: Word
    always: List[Word]
    """NO_MESSAGE, then the words of all owed and assumed messages."""
    # Further results of commands.
    newest: Edges
    relaxed: Labels
    first_view: Row
    second_view: Row
    # For the loop that is running, and for the search.
    visits: Word
    first_waiting: Local
    last_waiting: Local
    settled: Edges
    has_lowered_debts: bool

    lists: Values[List[Any]] = inline()
    locals: Values[Local] = inline()

    # Each cache has the results of the function of its name.
    single: Table[Labels] = inline()
    union: Table[Labels] = inline()
    intersection: Table[Labels] = inline()
    renamed: Table[Labels] = inline()
    names_after: Table[Renaming] = inline()
    sorting: Table[Renaming] = inline()
    edges_on: Table[Edges] = inline()
    load_labels: Table[Labels] = inline()
    load_local: Table[Local] = inline()

    # The arguments and results of the generated program, and the arguments of commands.
    row: Row = inline(_SHORT)
    image: Row = inline(_SHORT)
    successors: Row = inline(_LONG)
    offsets: Items[Word] = inline(MAX_STEPS)
    origins: Items[Word] = inline(MAX_STEPS)
    unused: Items[Word] = inline(_LONG)
    given: Scratch[Word] = inline(_LONG)

    scratch: ScratchLists = inline()
