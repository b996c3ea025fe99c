"""Lets a `raise MemoryError` end all compiled functions up to the entry.

The statement sets `RaisingHeap.has_raised` and returns. After each call of a function that may do
so, the caller tests that field, and returns too. Which functions may is known only once all are
translated, because some are recursive. So the tests are inserted last.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ionian.model_check.explore.native.records import RaisingHeap

_FLAG = RaisingHeap.LAYOUT["has_raised"].offset
_CALL = re.compile(r'call [^@%]* (@"[^"]+"|%)')
ANOTHER_PROGRAM = "%"
"""The callee of `runtime.call_at`, which is a value and has no name."""


@dataclass(frozen=True)
class Definition:
    """A translated function."""

    name: str
    head: str
    body: Sequence[str]
    last_return: str
    """It returns zeros."""
    heap: str
    """The start of its heap, or else of its first array."""
    callees: Sequence[str]
    raises: bool
    """Whether it has a `raise` statement itself."""


def lines_of(definitions: Sequence[Definition]) -> Iterator[str]:
    """The text of the functions of a module."""
    raising = _raising(definitions)
    for each in definitions:
        yield each.head
        yield from _with_tests(each, raising) if each.name in raising else each.body
        yield from (each.last_return, "}")


def _raising(definitions: Sequence[Definition]) -> set[str]:
    """The functions that may raise. If any does, so may a program that they call on their heap."""
    found = {each.name for each in definitions if each.raises}
    if not found:
        return found
    found.add(ANOTHER_PROGRAM)
    while callers := [d for d in definitions if d.name not in found and found & {*d.callees}]:
        found.update(each.name for each in callers)
    return found


def _with_tests(definition: Definition, raising: set[str]) -> Iterator[str]:
    _demand_heap_first(definition, definition.head)
    for i, line in enumerate(definition.body):
        yield line
        if (call := _CALL.search(line)) and call[1] in raising:
            if call[1] != ANOTHER_PROGRAM:
                _demand_heap_first(definition, line)
            yield f"%flag{i} = getelementptr i64, ptr {definition.heap}, i64 {_FLAG}"
            yield f"%word{i} = load i64, ptr %flag{i}"
            yield f"%bit{i} = icmp ne i64 %word{i}, 0"
            yield f"br i1 %bit{i}, label %raised, label %on{i}\non{i}:"
    yield "br label %raised\nraised:"


def _demand_heap_first(definition: Definition, line: str) -> None:
    """Callers and callees must mean the same `has_raised`."""
    if not re.search(rf"\(ptr {definition.heap}[,)]", line):
        raise TypeError(f"{definition.name} may raise, so its heap must be the first argument")
