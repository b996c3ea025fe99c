"""The expressions of `--show`, which every printed run answers.

Many reports contain a run, often several calls deep. So the expressions are set for the time of a
command, and not passed through each of those calls.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import replace

from ionian.model_check.shared.explaining.columns import Answers, Diagram, diagram
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.report.counterexamples.recording import Recording, renamed
from ionian.shipped_proofs.questions import answers_along, check_question
from ionian.spec.language import Protocol, State, Step

_asked: ContextVar[tuple[str, ...]] = ContextVar("asked", default=())


@contextmanager
def asking(expressions: Sequence[str]) -> Iterator[None]:
    """Add a column for each expression to the runs that are shown meanwhile."""
    token = _asked.set(tuple(expressions))
    try:
        yield
    finally:
        _asked.reset(token)


def is_asking() -> bool:
    """Whether there is an expression to show."""
    return bool(_asked.get())


def check_asked(spec: type[Protocol]) -> None:
    """Refuse a wrong expression before a long search, and also if that finds no run."""
    for text in _asked.get():
        check_question(spec, text)


def answers_in(run: Trace) -> tuple[Answers, ...]:
    """The column of each expression."""
    return tuple(answers_along(run, text) for text in _asked.get())


def answers_with_names(run: Trace, text: str, names: Mapping[str, str]) -> Answers:
    """The column of an expression. Both use an implementation's `names` for the spec's nodes."""
    assert run.origin.protocol is not None
    initials = {sort.name[0].lower() for sort in run.origin.protocol.ir.sorts}
    in_spec = {own: name for name, own in names.items() if name[0] in initials}
    text = re.sub(r"\b[^\W\d]\w*", lambda word: in_spec.get(word[0], word[0]), text)
    return renamed(answers_along(run, text), names)


def answers_in_recording(run: Recording) -> tuple[Answers, ...]:
    """The column of each expression, for the run of an implementation."""
    return tuple(answers_with_names(run.trace, text, run.names) for text in _asked.get())


def answers_in_steps(
    protocol: Protocol, steps: Sequence[Step], states: Sequence[State]
) -> tuple[Answers, ...]:
    """The same for a counterexample to induction, whose last step may have no state after it."""
    taken = tuple(zip(steps, states[1:], strict=False))
    return answers_in(Trace(Origin.of(protocol), states[0], taken))


def diagram_with_answers(protocol: Protocol, run: Trace) -> Diagram:
    """A run as a table, with the columns that the user has asked for."""
    found = diagram(protocol, run)
    if not is_asking():
        return found
    return replace(found, answers=answers_in(replace(run, origin=Origin.of(protocol))))
