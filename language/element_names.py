"""How reports name the elements of an unordered sort.

An element is named after the initial of its sort, as in `n1`. With the sorts `Reader` and
`Replica`, a person cannot tell which `r1` is meant, so commands print `reader1` and `replica1`.
Programs know the type of each value, and may depend on the short names. So `repr`, trace files,
the Python API and commands with `--json` always use those.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from weakref import WeakSet

_ambiguous: WeakSet[type] = WeakSet()
_commands: list[None] = []
"""An entry for each running command that spells names out. All its threads must see it."""


def initial_of(sort: type) -> str:
    """The `n` of `n1`."""
    return sort.__name__[0].lower()


def note_sorts(sorts: Sequence[type]) -> None:
    """Remember which of a spec's unordered sorts share their initial."""
    initials = Counter(map(initial_of, sorts))
    for sort in sorts:
        # A variant's new sort must not rename the nodes of the spec that it extends.
        if initials[initial_of(sort)] > 1 and not sort.__module__.startswith("ionian.spec."):
            _ambiguous.add(sort)


def distinct_prefix(sort: type) -> str:
    """The initial of a sort, or its whole name if the initial is ambiguous."""
    return sort.__name__.lower() if sort in _ambiguous else initial_of(sort)


def shown_prefix(sort: type) -> str:
    """What a report prints before the number of an element."""
    return distinct_prefix(sort) if _commands else initial_of(sort)


def with_initials(text: str) -> str:
    """A part of a report with the short name of each element."""
    for sort in list(_ambiguous) if _commands else ():
        text = re.sub(rf"\b{distinct_prefix(sort)}(?=\d+\b(?![(=]))", initial_of(sort), text)
    return text


@contextmanager
def distinct_names() -> Iterator[None]:
    """Spell out ambiguous names while the body runs."""
    _commands.append(None)
    try:
        yield
    finally:
        _commands.pop()
