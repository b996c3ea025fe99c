"""Ways to break the native engine, one construct each: the differential tests must catch
every one.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Any
from unittest import mock

from ionian.language import ir
from ionian.language.types import SortType
from ionian.model_check.explore.native.compiling import runtime
from ionian.model_check.explore.native.generating import actions
from ionian.model_check.explore.native.generating.emitter import Writer
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import Layout, Slot
from ionian.model_check.explore.native.generating.symmetry import Orbit
from ionian.model_check.explore.search.program.codegen import Program


def _neighbour_stays(self: Translator, e: ir.Neighbour) -> str:
    return self.value(e.of)


def _append_forgets(self: Translator, e: ir.Append) -> str:
    return self.value(e.sequence)


def _splice_keeps_one_more(original: Callable[..., str]) -> Callable[..., str]:
    def joined(
        self: Translator,
        sequence: str,
        keep: str,
        window: str,
        last: str,
        capacity: int,
        width: int,
    ) -> str:
        return original(self, sequence, keep, window, keep, capacity, width)

    return joined


def _eager(self: Translator, e: ir.Junction) -> str:
    return "(" + f" {e.operator} ".join([self.value(x) for x in e.operands]) + ")"


def _elements_stay(original: Callable[..., list[str]]) -> Callable[..., list[str]]:
    def rename(self: Orbit, type_: Any) -> list[str]:
        return ["return x"] if isinstance(type_, SortType) else original(self, type_)

    return rename


def _inserts_twice(rows: Any, start: int, length: int, word: int, total: Any) -> Any:
    rows[start + length] = word
    return length + 1, total + runtime.mix(word)


def _no_quorum(self: Translator, e: ir.IsQuorum) -> str:
    return f"({self.value(e.members)} != 0)"


def _half_is_a_majority(original: Callable[..., str]) -> Callable[..., str]:
    def decided(self: Translator, e: ir.IsMajority) -> str:
        return original(self, e).replace(" > ", " >= ")

    return decided


def _forgets_nothing(rows: Any, start: int, length: int, tag: int, total: Any) -> Any:
    return length, total


def _changes_while_it_looks(self: actions.ActionTranslator, slot: Slot, s: ir.Store) -> None:
    self._copy()
    self._clear(slot)
    self._collect(
        s.value, lambda member: self._change(slot, self._place_in(slot, member), adds=True)
    )


def _last_not_first(original: Callable[..., str]) -> Callable[..., str]:
    def first(self: Translator, e: ir.First) -> str:
        name = self.writer.local("0", "first")
        with self.over((e.binder,)):
            self.writer.line(f"{name} = 1 + {self.names[e.binder.name]}")
        return name

    return first


def _continues_after_failing(self: Writer) -> None:
    if self.loops:
        self.leaves = True
    self.line("leaves = True" if self.loops else "continue")


def _hoists_over_empty(original: Callable[..., Any]) -> Callable[..., Any]:
    def split(act: ir.Action) -> Any:
        with mock.patch.object(ir, "may_lack_value", return_value=False):
            return original(act)

    return split


def _reads_the_old_state(original: Callable[..., Any]) -> Callable[..., Any]:
    def copy(self: Any) -> None:
        now = self.now
        original(self)
        self.now = now

    return copy


REPLACED: list[str] = []
"""The pieces of the loops that some mutant replaces."""


def _text_with(old: str, new: str) -> Callable[[Program], str]:
    """The program's text with one change in its loops."""
    original = Program._text
    REPLACED.append(old)

    def text(self: Program) -> str:
        return original(self).replace(old, new)

    return text


def _difference_is_union(self: Translator, e: ir.SetOperation) -> str:
    return (
        f"({self.value(e.left)} {'|' if e.operator == '-' else e.operator} {self.value(e.right)})"
    )


def _sums_all(original: Callable[..., str]) -> Callable[..., str]:
    def total(self: Translator, e: ir.Total) -> str:
        return original(self, replace(e, binders=tuple(replace(b, filters=()) for b in e.binders)))

    return total


_MUTANTS: dict[str, tuple[object, str, Any]] = {
    "x + 1 is x": (Translator, "_Neighbour", _neighbour_stays),
    "x + 1 leaves no scope": (Translator, "_Fits", lambda self, e: "True"),
    "append forgets": (Translator, "_Append", _append_forgets),
    "windows are dropped": (Translator, "_joined", _splice_keeps_one_more(Translator._joined)),
    "and, or are eager": (Translator, "_Junction", _eager),
    "elements keep their names": (Orbit, "_rename", _elements_stay(Orbit._rename)),
    "a tail may hold duplicates": (runtime, "tail_insert", _inserts_twice),
    "any set is a quorum": (Translator, "_IsQuorum", _no_quorum),
    "half is a majority": (Translator, "_IsMajority", _half_is_a_majority(Translator._IsMajority)),
    "a large set rebuilt keeps what it held": (runtime, "tail_clear", _forgets_nothing),
    "a large set is rebuilt in place": (
        actions.ActionTranslator,
        "_store_large",
        _changes_while_it_looks,
    ),
    "first is last": (Translator, "_First", _last_not_first(Translator._First)),
    "nothing leaves the scope": (actions.ActionTranslator, "_Within", lambda self, s: None),
    "a failing loop continues": (Writer, "leave", _continues_after_failing),
    "guards are hoisted above empty sets": (actions, "_split", _hoists_over_empty(actions._split)),
    "actions do not see their own writes": (
        actions.ActionTranslator,
        "_copy",
        _reads_the_old_state(actions.ActionTranslator._copy),
    ),
    "a sum forgets its filter": (Translator, "_Total", _sums_all(Translator._Total)),
    "one sequence hides the next": (Translator, "_Concat", lambda self, e: self.value(e.left)),
    "difference is union": (Translator, "_SetOperation", _difference_is_union),
    "walks take steps that change nothing": (
        Program,
        "_text",
        _text_with("if changes_state(walk, k):", "if True:"),
    ),
    "the first depth of a witness stays": (
        Program,
        "_text",
        _text_with("reached[i] <= walk.depth", "reached[i] < 1 << 62"),
    ),
    "a walk's bad step continues": (
        Program,
        "_text",
        _text_with("undefined or walk.bad_step.origin != NONE:", "undefined:"),
    ),
    "messages are sent whenever": (
        Program,
        "_text",
        _text_with("            if EAGER:\n", "            if False:\n"),
    ),
    "any step sends": (Layout, "cover", lambda *_: {}),
    "one fingerprint hides another": (
        Program,
        "_text",
        _text_with(
            "(fingerprint_at(recent, slot, WIDE) ^ mark)",
            "np.uint64(fingerprint_at(recent, slot, WIDE) == 0)",
        ),
    ),
}

NAMES = tuple(_MUTANTS)
CORNERS = ("a failing loop continues", "guards are hoisted above empty sets")
"""Those that random protocols seldom show: `corners.py` does."""
COUNTING = ("a sum forgets its filter", "one sequence hides the next")
"""Those that show only in protocols that count."""
LOOSE = CORNERS
"""Those that show only where an expression may be undefined."""


@contextmanager
def applied(name: str) -> Iterator[None]:
    """The engine with one mutation."""
    owner, attribute, value = _MUTANTS[name]
    with mock.patch.object(owner, attribute, value):
        yield
