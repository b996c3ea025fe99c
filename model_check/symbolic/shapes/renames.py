"""Follows the rename of a field that a clause reads, so that the clause need not change.

If a class has lost a slot that its table lists, and has gained another, the proof takes the new one
for the old. A wrong guess proves nothing false, because each call must still preserve the clauses.
It refutes nothing either, because each replay with such an object notes the `Guess`.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from difflib import get_close_matches
from functools import cache
from pathlib import Path

from ionian.model_check.symbolic.code.loaded_code import EVERYTHING
from ionian.model_check.symbolic.values.run import now
from ionian.model_check.symbolic.values.signals import Guess
from ionian.model_check.symbolic.values.writes import former_names, slots_of

Tables = Mapping[type, tuple[Collection[str], Collection[str]]]
"""For some classes: all fields that the proof knows, and those whose renames it follows."""


@contextmanager
def following_renames(tables: Tables) -> Iterator[None]:
    """Temporarily let each renamed field answer to its former name."""
    found = {cls: _renames(cls, *names) for cls, names in tables.items() if cls not in former_names}
    found = {cls: renames for cls, renames in found.items() if renames}
    for cls, renames in found.items():
        former_names[cls] = renames
        for new, old in renames.items():
            setattr(cls, old, getattr(cls, new))
    if found and now.is_symbolic:
        now.path.search.dependencies.add(EVERYTHING)  # any function could use the former name again
    try:
        yield
    finally:
        for cls in found:
            for old in former_names.pop(cls).values():
                delattr(cls, old)


def note_renames(cls: type) -> None:
    """Tell the run that it depends on the renames that are followed in a class."""
    for new, old in former_names.get(cls, {}).items():
        taken = f"`{cls.__name__}.{new}`, the new field with the most similar name"
        now.run.note_guess(Guess(cls, new, taken, old))


def _renames(cls: type, known: Collection[str], followed: Collection[str]) -> dict[str, str]:
    """The former name of each renamed slot."""
    gone = [name for name in followed if not hasattr(cls, name)]
    new = [name for name in slots_of(cls) if name not in known] if gone else []
    found = {}
    for old in gone:
        if not _is_mentioned(old, cls.__module__):
            for name in get_close_matches(old, [n for n in new if n not in found], 1, 0):
                found[name] = old
    return found


@cache
def _is_mentioned(field: str, module: str) -> bool:
    """A forgotten use of the former name must still raise its error."""
    file = Path(str(sys.modules[module].__file__))
    for each in file.parent.rglob("*.py"):
        text = each.read_text(encoding="utf-8")
        has_its_own = each != file and f'"{field}",' in text  # among the slots of another class
        owner = r"(?<!self)" if has_its_own else ""
        if re.search(rf"{owner}\.{field}\b|attr\w*\(.*[\"']{field}\b", text):
            return True
    return False
