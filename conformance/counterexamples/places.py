"""The lines of a core that a failure leads to.

Each is a fact about the failing run, and none is a guess at the bug: a wrong value may come from
a helper that has long returned, and a missing statement has no line.
"""

import ast
import linecache
import sys
import traceback
from collections.abc import Iterator, Sequence
from itertools import chain
from pathlib import Path
from typing import NamedTuple

from ionian.conformance.counterexamples.line_trace import Line
from ionian.conformance.counterexamples.reason import decisive_refusal
from ionian.conformance.counterexamples.traced_replay import (
    TracedEvent,
    TracedReplay,
    behind_output,
)
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.oracles.violation import ContractViolation, RefinementViolation
from ionian.conformance.scenarios.outcome import Failure
from ionian.impl import paxos, raft
from ionian.impl.host import events
from ionian.language.errors import short_path
from ionian.language.source import module_tree, statements_around
from ionian.model_check.traces.reasons import rule_of
from ionian.spec.rules import BY_SPEC

MAX_PLACES = 3
REJECTIONS = (paxos.MessageError, raft.MessageError)
_WRITES = {events.BeginWrite: "the start of a write", events.FinishWrite: "the end of a write"}


class Place(NamedTuple):
    """A line, and what it has done in the run."""

    line: Line
    fact: str

    def __str__(self) -> str:
        return f"{self.line}: {self.fact}"

    def to_json(self) -> dict[str, object]:
        """The place as text."""
        file, number, function, _ = self.line
        return {"file": short_path(file), "line": number, "function": function, "fact": self.fact}


def places_of(failure: Failure) -> list[Place]:
    """At most three places, the most specific one first. A stuck run has no failing event."""
    error, files = failure.error, _files_of_core(failure)
    if not files or isinstance(error, Stuck):
        return []
    if isinstance(error, ContractViolation):
        found = _marks(error, files, [])
    elif isinstance(error, RefinementViolation):
        found = _of_violation(failure, error, files)
    else:
        found = _of_error(failure, files)
    return [*dict.fromkeys(found)][:MAX_PLACES]


def _files_of_core(failure: Failure) -> list[str]:
    """Empty for a user's Raft."""
    folders = getattr(sys.modules.get(failure.play.make.package()), "__path__", ())
    return sorted(str(file) for folder in folders for file in Path(folder).rglob("*.py"))


def _of_error(failure: Failure, files: Sequence[str]) -> Iterator[Place]:
    if isinstance(failure.error, REJECTIONS):
        replay = TracedReplay(failure.play, files)
        if replay.events and str(replay.error) == str(failure.error):
            yield from _made(replay, getattr(replay.events[-1].event, "message", None))
    line = None
    for frame, number in traceback.walk_tb(failure.error.__traceback__):
        if frame.f_code.co_filename in files:
            line = Line(frame.f_code.co_filename, number, frame.f_code.co_qualname, line)
    if line is not None:
        yield Place(line, f"raised {type(failure.error).__name__}")
        yield from constructor_without_field(failure)
        yield from _callers(line)


def constructor_without_field(failure: Failure) -> list[Place]:
    """If an object of the core lacks a field: its constructor, which no traceback shows."""
    error = failure.error
    if not isinstance(error, AttributeError):
        return []
    code = getattr(type(error.obj).__init__, "__code__", None)
    if code is None or code.co_filename not in _files_of_core(failure):
        return []
    line = Line(code.co_filename, code.co_firstlineno, code.co_qualname)
    return [Place(line, f"created the object that lacks {error.name}")]


def _of_violation(
    failure: Failure, error: RefinementViolation, files: Sequence[str]
) -> Iterator[Place]:
    fields = failure.play.make.fields
    names = [error.variable, *(difference.variable for difference in error.differences)]
    name = next((name for name in names if name in fields), "")
    replay = TracedReplay(failure.play, files, lambda host: name and fields[name](host.node))
    own = replay.of_failing_node()
    if not own or str(replay.error) != str(error):  # the run depends on more than its events
        yield from _marks(error, files, [])
        return
    changes = [each.execution.change for each in own if each.execution.change]
    sources = [*_made(replay, getattr(replay.error, "output", None))]
    sources = sources or [Place(line, f"last changed {name}") for line in changes[-1:]]
    sources = sources or [*_made(replay, _wrong_message(replay, own[-1].event, error))]
    yield from sources
    yield from _marks(error, files, own)
    handlers = _handlers(own, sources)
    yield from handlers[:1]
    named = {handler.line.function for handler in handlers[:1]}
    for caller in chain.from_iterable(_callers(source.line) for source in sources):
        if caller.line.function not in named and caller.line.caller is not None:
            yield caller
    yield from handlers[1:]


def _wrong_message(replay: TracedReplay, event: events.Event, error: RefinementViolation) -> object:
    """The message of an event that the spec has not sent; None if there is none."""
    unknown = [(each.variable, each.implementation) for each in error.differences]
    for message in getattr(event, "messages", ()) if unknown else ():
        if any(record in unknown for record in replay.cluster.checker.records_in(message)):
            return message
    return None


def _made(replay: TracedReplay, message: object) -> Iterator[Place]:
    if line := replay.trace.constructor_call(message):
        yield Place(line, f"created this {type(message).__name__}")


def _callers(line: Line) -> Iterator[Place]:
    while line.caller is not None:
        if line.caller.function != line.function:
            yield Place(line.caller, f"called {line.function}")
        line = line.caller


def _handlers(own: list[TracedEvent], sources: Sequence[Place]) -> list[Place]:
    """A write only shows what earlier events have done, so one of their handlers comes first."""

    def rank(traced: TracedEvent) -> tuple[bool, bool, bool, int]:
        has_source = any(source.line in traced.execution.lines for source in sources)
        kind = type(traced.event)
        return has_source, kind not in _WRITES, kind is events.BeginWrite, traced.number

    found = []
    first, *others = sorted(behind_output(own), key=rank, reverse=True)
    for traced in [first, *(each for each in others if type(each.event) in _WRITES)]:
        kind = type(getattr(traced.event, "message", traced.event))
        if traced.handler is not None:
            found.append(Place(traced.handler, f"handled {_WRITES.get(kind, kind.__name__)}"))
    return found


def _marks(
    error: RefinementViolation, files: Sequence[str], own: Sequence[TracedEvent]
) -> Iterator[Place]:
    """The mark of the rule that the report cites. Of several, the one whose function ran last."""
    if refusal := decisive_refusal(error):
        names = {rule_of(refusal)}
    else:
        cited = error.reason and error.reason.rule
        names = {rule.name for rule in chain(*BY_SPEC.values()) if rule.cited == cited}
    comments = {f"# Rule: {name}." for name in names}
    marks = [
        Line(file, number, _function_at(file, number))
        for file in files
        for number, text in enumerate(linecache.getlines(file), start=1)
        if text.strip() in comments
    ]
    calls = chain.from_iterable(each.execution.calls for each in own)
    last_call = {call.function: at for at, call in enumerate(calls)}
    if marks:
        latest = max(marks, key=lambda mark: last_call.get(mark.function, -1))
        yield Place(latest, "marks the broken rule")


def _function_at(file: str, number: int) -> str:
    around = statements_around(module_tree(file), number)
    names = [node.name for node in around if isinstance(node, ast.ClassDef | ast.FunctionDef)]
    return ".".join(names) or "<module>"
