"""The result of checking a trace: its verdict, and the first invalid line with the broken rule."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal

from ionian.model_check.shared.inputs.file import Skipped, caveats_of_reading
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.gate import no_step
from ionian.model_check.shared.verdicts.verdict import BaseResult
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.model_check.shared.words.shown import Shown
from ionian.model_check.traces.monitor.rules import MonitorReport

type Verdict = Literal["valid", "invalid", "undecided"]

CLIENTS_NOT_CHECKED = Caveat(
    "skipped", "not covered: whether clients are served, and what they read", fix="ionian linearize"
)
NOT_ALL_TRIED = Caveat(
    "assumed",
    "Not all combinations of explanations for earlier lines were tried: "
    "the others seem unrelated to this line",
)
NOT_SEEN = "not seen"
NO_STEP = no_step(fix="a node's first start is trusted; log its steps and messages too")


class TraceMismatch(Exception):
    """A line that no step of the spec explains.

    Attributes:
        action: The nearest step of the spec.
        conjunct: The condition that fails: a part of that step's guard, or a field of the line with
            its value in the spec.
        why: What the node did wrong, in a sentence.
        place: The guard's place, `file:line`; empty if a field of the line is wrong.
        rule: The rule of Raft with its section; empty if none is known.
    """

    def __init__(
        self, action: str, conjunct: str, why: str, place: str = "", rule: str = ""
    ) -> None:
        self.action, self.conjunct, self.why, self.place, self.rule = (
            action,
            conjunct,
            why,
            place,
            rule,
        )
        super().__init__(why)


@dataclass(frozen=True)
class InvalidLine:
    """The first invalid line of a trace.

    Attributes:
        line: Its number in the file, from 1.
        node: The node of the line, as the trace names it.
        reason: Why the line is invalid.
        state: The node's state before the line, in the trace's terms.
        presumed: Whether the verdict depends on the heuristic that skips other explanations of
            earlier lines.
    """

    line: int
    node: str
    reason: TraceMismatch
    state: tuple[tuple[str, str], ...]
    presumed: bool = False


type Findings = tuple[Verdict, int, InvalidLine | None]
"""The verdict on a trace, the number of valid events, and the first invalid line."""


def by_kind(lines: Iterable[InvalidLine], nodes: Sequence[str]) -> list[list[InvalidLine]]:
    """Groups of lines with the same reason, apart from nodes and numbers.

    The kind that appears first comes first.
    """
    varies = re.compile(
        "|".join(
            [*(rf"\b{re.escape(name)}\b" for name in nodes), r"\[.*\]", r"\d+", r"entries # to #"]
        )
    )
    kinds: dict[tuple[str, str], list[InvalidLine]] = {}
    for line in lines:
        action_text = varies.sub("#", line.reason.why.partition(":")[0]).replace(
            "entries # to #", "entry #"
        )
        kinds.setdefault((line.reason.rule, action_text), []).append(line)
    return list(kinds.values())


@dataclass(frozen=True)
class Result(BaseResult, Shown):
    """The verdict on one file. It is true only if the trace is valid.

    Attributes:
        events: The number of events in the file.
        valid_events: The number of events before the invalid line; all events if the trace is
            valid.
        cut_off_line: The number of an incomplete last line, which is not checked; None if there is
            none.
        behaviour: The last steps of the spec for the valid lines, if requested.
        nodes: The names of the nodes in the trace, in the spec's order.
        invalid_lines: All invalid lines, if the check continued after the first one.
        texts: The first invalid line and the lines of `behaviour`, as the file has them, by
            number.
        monitor: What the safety monitor saw, found and could not see.
        skipped: The lines and fields that do not belong to the trace.
        fields: The JSON objects of `texts`, without the additions of a logger.
        left_out: How many entries the logs in `behaviour` lack, because no line shows them.
        is_document: Whether the file is a JSON array, or has objects over several lines.
        is_renumbered: Whether events share a line of the file, so that line numbers count events.
        has_steps: False if the trace is undecided because its nodes only start.
    """

    file: str
    verdict: Verdict
    events: int
    valid_events: int
    invalid_line: InvalidLine | None
    seconds: float
    cut_off_line: int | None = None
    behaviour: Trace | None = None
    nodes: tuple[str, ...] = ()
    invalid_lines: tuple[InvalidLine, ...] = ()
    texts: Mapping[int, str] = field(default_factory=dict)
    monitor: MonitorReport | None = None
    skipped: Skipped = field(default_factory=Skipped)
    fields: Mapping[int, dict[str, Any]] = field(default_factory=dict)
    left_out: int = 0
    is_document: bool = False
    is_renumbered: bool = False
    has_steps: bool = field(default=True, kw_only=True)

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """All that the verdict assumes or leaves out."""
        found = caveats_of_reading(self.skipped, self.cut_off_line, self.is_renumbered)
        if any(line and line.presumed for line in (self.invalid_line, *self.invalid_lines)):
            found.append(NOT_ALL_TRIED)
        if not self.has_steps:
            found.insert(0, NO_STEP)
        if self.verdict == "valid":
            not_seen = self.monitor.not_seen if self.monitor else ()
            found += (*naming("never_reached", NOT_SEEN, not_seen), CLIENTS_NOT_CHECKED)
        return tuple(found)

    @property
    def text(self) -> str:
        """The first invalid line; empty if there is none."""
        return self.texts[self.invalid_line.line] if self.invalid_line else ""

    def to_json(self) -> dict[str, Any]:
        """The result as the command line's JSON output."""
        at = self.invalid_line
        return {
            "file": self.file,
            "verdict": self.verdict,
            "events": self.events,
            "valid_events": self.valid_events,
            "line": at.line if at else None,
            "reason": at.reason.why if at else None,
            "rule": at.reason.rule or None if at else None,
            "action": at.reason.action if at else None,
            "conjunct": at.reason.conjunct if at else None,
            "cut_off_line": self.cut_off_line,
            "monitor": self.monitor.to_json() if self.monitor else None,
            **self.skipped.to_json(),
            "caveats": [caveat.to_json() for caveat in self.caveats],
            "seconds": round(self.seconds, 3),
            **(
                {
                    "invalid_lines": [
                        {"line": i.line, "node": i.node, "reason": i.reason.why}
                        for i in self.invalid_lines
                    ]
                }
                if self.invalid_lines
                else {}
            ),
        }
