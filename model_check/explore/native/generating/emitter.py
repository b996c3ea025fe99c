"""Collects the lines of generated code.

It keeps the indentation, fresh names, constant tables, and the places of expressions that may
be undefined.
"""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.types import Type
from ionian.model_check.explore.common.cost import is_costly
from ionian.model_check.explore.native.generating.layout import Layout, Slot
from ionian.platforms.time_limit import poll

SWITCHES = 62
"""The number of rules, properties or constraints that a mask chooses at run time. The next bit asks
for deadlocks.
"""


@dataclass(frozen=True)
class Row:
    """Where generated code finds a state: array, offset of the first word, length of the tail."""

    array: str
    offset: str
    tail: str

    @property
    def parameters(self) -> str:
        """Source of all three, for the head or the call of a function."""
        return f"{self.array}, {self.offset}, {self.tail}"

    def word(self, index: int | str) -> str:
        """Source of a word of the row."""
        return f"{self.array}[{self.offset} + {index}]"


class Writer:
    """Lines of generated code with their indentation, fresh names and constant tables."""

    def __init__(self, layout: Layout) -> None:
        self.layout = layout
        self.lines: list[str] = []
        self.tables: dict[str, list[int] | list[list[int]]] = {}
        self.field_masks: dict[tuple[Type, str], str] = {}
        """The name of the table for each field of a record. Two records may have one name."""
        self.places: list[ir.Place] = []
        """The places of expressions that may be undefined."""
        self.may_stop = is_costly(layout.protocol)
        """Whether loops end when the time is up. Only a costly state is worth the test."""
        self.depth = 1
        self._fresh = 0
        self.loops = 0
        self.leaves = False
        """Whether the current action may fail within a loop."""

    def line(self, text: str) -> None:
        """Append one line at the current indentation."""
        poll()
        self.lines.append("    " * self.depth + text)

    @contextmanager
    def block(self, head: str) -> Iterator[None]:
        """Lines below a head such as `if x:`."""
        self.line(head)
        self.depth += 1
        yield
        self.line("pass") if self.lines[-1].endswith(":") else None
        self.depth -= 1

    @contextmanager
    def loop(self, head: str) -> Iterator[None]:
        """A loop inside an action's body.

        If the action fails in it, `leave` ends the loops one by one, and the rest of them is not
        evaluated.
        """
        before, self.leaves = self.leaves, False
        self.loops += 1
        with self.block(head):
            yield
        self.loops -= 1
        if self.leaves:
            with self.block("if leaves:"):
                if not self.loops:
                    self.line("leaves = False")
                self.line("break" if self.loops else "continue")
        self.leaves = self.leaves or before

    @contextmanager
    def over_keys(self, slot: Slot) -> Iterator[list[str]]:
        """Loops over all entries of a variable. Gives the names of their keys."""
        keys = [f"k{i}" for i in range(len(slot.variable.keys))]
        with ExitStack() as loops:
            for key, sort in zip(keys, slot.variable.keys, strict=True):
                loops.enter_context(self.block(f"for {key} in range({self.layout.size(sort)}):"))
            yield keys

    def leave(self) -> None:
        """End the action, which has failed here.

        The code leaves the innermost loop, or continues with the next arguments.
        """
        if self.loops:
            self.leaves = True
            self.line("leaves = True")
        self.line("break" if self.loops else "continue")

    def when(self, condition: str, *lines: str) -> None:
        """Lines that run if a condition is true."""
        with self.block(f"if {condition}:"):
            for line in lines:
                self.line(line)

    def local(self, source: str, stem: str = "t") -> str:
        """Assign a value to a new local; returns its name."""
        name = self.fresh(stem)
        self.line(f"{name} = {source}")
        return name

    def number(self, place: ir.Place) -> int:
        """Add a place to `places`; returns its number, from 1."""
        self.places.append(place)
        return len(self.places)

    def fresh(self, stem: str = "t") -> str:
        """A new name."""
        self._fresh += 1
        return f"{stem}{self._fresh}"

    def table(self, name: str, values: list[int]) -> str:
        """Define a constant array of the program.

        Returns its name, which is longer if another table has this one.
        """
        while self.tables.setdefault(name, values) != values:
            name += "_"
        return name


def switch(mask: int | str, number: int, on: bool) -> str:
    """Source of the test whether a bit is set in a mask of the notes.

    Beyond the bits of a word, the answer is compiled in.
    """
    return f"notes[{mask}] & {1 << number} != 0" if number < SWITCHES else str(on)


def bits(source: str, shift: int | str, width: int) -> str:
    """Source of a bit field within a word."""
    shifted = source if shift == 0 else f"({source} >> {shift})"
    return f"({shifted} & {(1 << width) - 1})"


def identifier(type_: Type) -> str:
    """The name of a type as a part of a Python identifier."""
    return "".join(c if c.isalnum() else "_" for c in str(type_))
