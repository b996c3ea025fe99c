"""A history: the requests of clients to a replicated object, with their times and responses."""

import math
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Literal

from ionian.model_check.shared.inputs.file import Skipped
from ionian.model_check.shared.words import printable
from ionian.model_check.shared.words.caveats import Caveat

type Value = str | int | float | None
type Outcome = Literal["ok", "fail", "unknown"]


@dataclass(frozen=True, slots=True)
class Operation:
    """One operation of one client.

    `invoked` and `returned` are times of one clock, or any numbers that order the events in the
    same way. Events with equal times count as concurrent. `returned` is None if the client never
    learned the outcome. Line numbers start from 1.

    Outcomes: `ok` took effect between its two events and returned `result`. `fail` did not happen
    and never will. `unknown` may take effect at any time after its invocation, or never.
    """

    client: str
    function: str
    key: str | None
    arguments: tuple[Value, ...]
    outcome: Outcome
    result: Value
    invoked: float
    returned: float | None
    line: int
    returned_line: int | None = None
    others: tuple[tuple[str, str], ...] = field(default=(), kw_only=True, compare=False, repr=False)
    """The names and values of skipped fields that could name its object."""

    def __str__(self) -> str:
        called = f"{self.function}({', '.join(shown(v) for v in self.arguments)})"
        if self.outcome == "ok" and self.arguments and self.result is None:
            return called
        return f"{called} -> {shown(self.result) if self.outcome == 'ok' else self.outcome}"

    @property
    def end(self) -> float:
        """The time of the response; infinite if the outcome is unknown."""
        return math.inf if self.outcome != "ok" or self.returned is None else self.returned

    @property
    def place(self) -> str:
        """The client, and the lines in the file."""
        lines = (
            f"line {self.line}"
            if self.returned_line in (None, self.line)
            else f"lines {self.line} and {self.returned_line}"
        )
        return f"client {self.client}, {lines}"


@dataclass(frozen=True)
class Fault:
    """A fault, such as a crash, on the clock of the operations.

    `until` is None if it never ends. Pages show faults; the check ignores them.
    """

    text: str
    at: float
    until: float | None


@dataclass(frozen=True)
class LostUpdate:
    """What a cut-off line shows of the update that it may be. None means that a part is unknown."""

    key: str | None = None
    operation: Operation | None = None


@dataclass(frozen=True)
class History:
    """The operations of one file in the order of their invocations, failed ones included."""

    file: str
    operations: Sequence[Operation]
    faults: Sequence[Fault] = ()
    format: str = "ionian"
    skipped: Skipped = field(default_factory=Skipped)
    cut_off_line: int | None = None
    """The number of an incomplete last line, which is left out."""
    is_renumbered: bool = False
    """Whether events share a line of the file, so that `line` counts events."""
    doubts: Sequence[Caveat] = ()
    """What the reader has found doubtful, such as the clock."""
    open_line: int | None = None
    """The number of a last line that may have been cut within its value, as from 12 to 1."""
    lost_update: LostUpdate | None = field(default=None, kw_only=True)
    """The update that `cut_off_line` may be, if that could have begun before other operations."""
    possible_keys: Sequence[str] = field(default=(), kw_only=True)
    """The skipped fields that may tell objects apart, although the reader has not asked."""


def shown(value: Value, longest: int = 60) -> str:
    """A value as printable JSON. The middle of a long value is left out."""
    return printable.as_json(value, longest, head=longest // 2, tail=longest // 2)
