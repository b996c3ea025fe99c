"""The values of the spec language under CPython: elements, records, maps, sets and sequences.

All values are immutable, except that an action may assign to the entries of its own map variables.

- `sorts.py`: elements. `records.py`: records. `tuples.py`: tuples.
- `containers.py`: maps and sequences; `sort_key` and `show` for any value.
- `aliases.py`: `Option`, `Set`, `Volatile` and the other names for annotations.
- `functions.py`: `require`, `first`, `quorums` and the other functions that a spec calls.
- `static_types.py`: what type checkers need to accept plain values.
- `context.py`: `Scope`, and the sizes, rules and quorums with which a spec is running.
"""

from ionian.language.values.aliases import (
    Channels,
    Constant,
    Duplicating,
    History,
    Lossy,
    Option,
    Quorum,
    Reordering,
    Set,
    Switch,
    Volatile,
)
from ionian.language.values.containers import (
    Changeable,
    Map,
    Queues,
    Seq,
    SparseMap,
    Window,
    show,
    sort_key,
)
from ionian.language.values.functions import (
    first,
    in_force,
    is_majority,
    is_quorum,
    next_in_ring,
    previous_in_ring,
    quorums,
    require,
    rule_id,
    subsets,
)
from ionian.language.values.records import record
from ionian.language.values.sorts import (
    ChannelSlot,
    Ordered,
    Position,
    Sort,
    Undefined,
    elements,
)

__all__ = [
    "Changeable",
    "ChannelSlot",
    "Channels",
    "Constant",
    "Duplicating",
    "History",
    "Lossy",
    "Map",
    "Option",
    "Ordered",
    "Position",
    "Queues",
    "Quorum",
    "Reordering",
    "Seq",
    "Set",
    "Sort",
    "SparseMap",
    "Switch",
    "Undefined",
    "Volatile",
    "Window",
    "elements",
    "first",
    "in_force",
    "is_majority",
    "is_quorum",
    "next_in_ring",
    "previous_in_ring",
    "quorums",
    "record",
    "require",
    "rule_id",
    "show",
    "sort_key",
    "subsets",
]
