"""The differences between two versions as a reader wants them: each line, before and after.

Unlike a diff of the text, this leaves out comments, layout, types, names that were replaced
everywhere, and functions that have only moved. What remains of a large refactor is often short.
"""

import ast
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from difflib import SequenceMatcher, get_close_matches
from enum import StrEnum

from ionian.conformance.refactor_check.source_diff.changes import match_functions
from ionian.conformance.refactor_check.source_diff.renames import renamed_variables, renames_between
from ionian.conformance.refactor_check.source_diff.statements import (
    Function,
    Version,
    head_of,
    names_in,
    text_of,
)
from ionian.folders import folder_of


class ChangeKind(StrEnum):
    """What has happened to a statement."""

    ADDED = "added"
    DELETED = "deleted"
    CHANGED = "changed"
    MOVED = "moved"
    """It has left another place, or has another indentation."""


@dataclass(frozen=True)
class Change:
    """One changed statement. All numbers and names are those of the new version."""

    kind: ChangeKind
    owner: Function = field(repr=False)
    line: int
    """The first line that differs. For a deletion: the next statement, or else the last one."""
    old: str = ""
    """The lines that differ, joined."""
    new: str = ""
    lines: range = range(0)
    """The whole statement, without its blocks. Empty if it is gone."""
    assigned: frozenset[str] = frozenset()
    """The names to which it gives a value."""

    @property
    def file(self) -> str:
        """Such as `impl/raft/log.py`."""
        return self.owner.file

    @property
    def path(self) -> str:
        """The file as Python names it in a traceback."""
        return str(folder_of("impl").parent / self.file)

    @property
    def function(self) -> str:
        """With its class, as in `Log.store`."""
        return self.owner.name or "<module>"

    def to_json(self) -> dict[str, object]:
        """The place, and the text before and after."""
        place = {"file": self.file, "line": self.line, "function": self.function}
        return {**place, "kind": self.kind.value, "old": self.old, "new": self.new}


@dataclass(eq=False)
class _Item:
    """A simple statement, or the head of a block: an `if`, a `case`, or the function itself."""

    head: ast.AST
    text: str
    """In a normal form, with the names of the new version."""
    block: str
    lines: range
    source: list[str]
    has_moved: bool = False


@dataclass(frozen=True)
class _Hunk:
    """Adjacent items of the old version, and those in their place."""

    owner: Function
    line: int
    old: list[_Item]
    new: list[_Item]


def line_changes(old: Version, new: Version) -> list[Change]:
    """The changes in the functions, classes and modules of the new version, by file and line."""
    renames = renames_between(old, new)
    successors = match_functions(old, new, renames)
    hunks: list[_Hunk] = []
    without_function: list[_Item] = []
    for function in old.functions:
        successor = successors.get(function)
        if successor is None:
            without_function += _items(old, function, renames)
        elif old.files[function.file] != new.files[successor.file]:
            before = _items(old, function, renames, renamed_variables(function, successor, renames))
            hunks += _hunks(successor, before, _items(new, successor))
    matched = set(successors.values())
    for function in new.functions:
        if function not in matched:
            body = [i for i in _items(new, function) if not isinstance(i.head, ast.FunctionDef)]
            hunks += _hunks(function, [], body)
    _mark_moves(hunks, without_function)
    changes = [change for hunk in hunks for change in _changes_in(hunk)]
    return sorted(changes, key=lambda change: (change.file, change.line))


def _items(version: Version, function: Function, *renames: Callable[[str], str]) -> list[_Item]:
    source = version.files[function.file].splitlines()
    # A default or a decorator changes the function itself, and not the class around it.
    blocks = {} if function.runs_at_import else {function.node: ""}
    for statement in function.statements:
        node = statement.node
        if not isinstance(node, ast.FunctionDef):
            clauses = [*getattr(node, "cases", ()), *getattr(node, "handlers", ())]
            blocks |= dict.fromkeys([node, *clauses], statement.block)
    found = []
    for part, block in blocks.items():
        head = head_of(part)
        lines = _lines_of(head)
        written = [source[number - 1].decode(errors="replace").strip() for number in lines]
        text = f"el{text_of(head)}" if written[0].startswith("elif ") else text_of(head)
        for rename in renames:
            text = rename(text)
        found.append(_Item(head, text, block, lines, written))
    return sorted(found, key=lambda item: item.lines.start)


def _lines_of(head: ast.AST) -> range:
    has_block = hasattr(head, "body") or isinstance(head, ast.Match)
    numbers = []
    for part in ast.walk(head):
        if hasattr(part, "lineno") and hasattr(part, "end_lineno"):
            numbers.append(part.lineno)
            if part is not head or not has_block:
                numbers.append(part.end_lineno)
    return range(min(numbers), max(numbers) + 1)


def _hunks(owner: Function, old: list[_Item], new: list[_Item]) -> Iterator[_Hunk]:
    before = [(item.block, item.text) for item in old]
    after = [(item.block, item.text) for item in new]
    matcher = SequenceMatcher(None, before, after, autojunk=False)
    for tag, old_start, old_end, start, end in matcher.get_opcodes():
        if tag != "equal":
            nearest = new[start:] or new[-1:]
            line = nearest[0].lines.start if nearest else owner.first_line
            yield _Hunk(owner, line, old[old_start:old_end], new[start:end])


def _mark_moves(hunks: Sequence[_Hunk], without_function: Sequence[_Item]) -> None:
    """A new item has moved if an equal one is gone. Several equal ones may have become one.

    Then only the first counts as moved, because another may have been deleted by mistake.
    """
    all_gone = [*without_function, *(item for hunk in hunks for item in hunk.old)]
    for hunk in hunks:
        _pair_equal(hunk.old, hunk.new)
    for hunk in hunks:
        _pair_equal(all_gone, hunk.new)


def _pair_equal(old: Sequence[_Item], new: Sequence[_Item]) -> None:
    for item in new:
        origin = next((o for o in old if o.text == item.text and not o.has_moved), None)
        if origin is not None and not item.has_moved:
            origin.has_moved = True
            item.has_moved = True


def _changes_in(hunk: _Hunk) -> Iterator[Change]:
    gone = [item for item in hunk.old if not item.has_moved]
    is_one_for_one = len(hunk.old) == len(hunk.new) == 1
    for item in hunk.new:
        texts = [each.text for each in gone]
        similar = texts if is_one_for_one else get_close_matches(item.text, texts, n=1)
        if item.has_moved:
            yield _change(ChangeKind.MOVED, hunk.owner, [], item)
        elif similar:
            before = gone.pop(texts.index(similar[0]))
            yield _change(ChangeKind.CHANGED, hunk.owner, before.source, item)
        else:
            yield _change(ChangeKind.ADDED, hunk.owner, [], item)
    for item in gone:
        yield Change(ChangeKind.DELETED, hunk.owner, hunk.line, " ".join(item.source))


def _change(kind: ChangeKind, owner: Function, old: list[str], item: _Item) -> Change:
    """Of a statement with several lines, only those from the first to the last difference."""
    new = item.source
    line = item.lines.start
    while old and new and old != new and old[0] == new[0]:
        old = old[1:]
        new = new[1:]
        line += 1
    while old and new and old != new and old[-1] == new[-1]:
        old = old[:-1]
        new = new[:-1]
    is_definition = isinstance(item.head, ast.ClassDef | ast.FunctionDef)
    assigned = frozenset(() if is_definition else names_in([item.head], only_bound=True))
    return Change(kind, owner, line, " ".join(old), " ".join(new), item.lines, assigned)
