"""Runs an obligation in plain CPython, to confirm a counterexample or to test the engine.

The engine's models may allow more than Python does, so a claim that fails on a path counts as
refuted only if it also fails in `replay`. `explained` then shrinks those inputs for the report, and
finds the rule of the spec that they break.

A model might also be wrong. So some passing paths are replayed too, and the results of both runs
are compared (`plain_form`, `difference`).
"""

import enum
import itertools
import logging
import sys
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, replace
from types import FrameType, FunctionType, MethodType
from typing import Any, cast

from ionian.model_check.prove_code.code.hooks import Trusted
from ionian.model_check.prove_code.code.log_levels import IS_LOGGED, levels_from_inputs
from ionian.model_check.prove_code.paths.replay import Inputs, Replay
from ionian.model_check.prove_code.proving.clause_fields import ReportedReplay
from ionian.model_check.prove_code.proving.obligations import Obligation
from ionian.model_check.prove_code.proving.results import Counterexample, Lines
from ionian.model_check.prove_code.shapes.possible import Impossible, impossible_in
from ionian.model_check.prove_code.values import dicts, lists, outboxes, tables
from ionian.model_check.prove_code.values.choices import Choice, cases_of
from ionian.model_check.prove_code.values.counts import Counts
from ionian.model_check.prove_code.values.per_node_containers import PerNodeFrozenSet, PerNodeTuple
from ionian.model_check.prove_code.values.per_node_dicts import PerNodeDict
from ionian.model_check.prove_code.values.ratios import Ratio, with_rank
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import Claim, PathEnd, Undecided, Violation
from ionian.model_check.prove_code.values.terms import Term, Text
from ionian.model_check.prove_code.values.writes import fields_of

_LONG_TABLE = 100
"""A counterexample's function is shortened if its table has more characters than this."""
_MAX_LINES = 1_000_000
"""Wrong code may loop forever in a state that the prover has made up."""


@dataclass
class _AnyOf:
    """The plain form of a string or of counts, which the models do not compute.

    The text of an error is not modelled, so the comparison with CPython checks only its class.
    """

    kind: type

    def __eq__(self, other: object) -> bool:
        return type(other) is self.kind

    __hash__ = None  # type: ignore[assignment]  # it equals many values


@dataclass
class _InAnyOrder:
    """The plain form of a sequence with an item for each node.

    A path leaves the order of `node.followers` open, so CPython may have any.
    """

    items: list[object]

    def __eq__(self, other: object) -> bool:
        return any(list(order) == other for order in itertools.permutations(self.items))

    __hash__ = None  # type: ignore[assignment]  # as for a list


@dataclass(frozen=True)
class Replayed:
    """How a replay has ended.

    Besides passing and failing, it may meet a false assumption, because Z3's values are only a
    guess. That counts as neither.
    """

    run: Replay
    broken: Claim | None = None
    has_passed: bool = False
    """False without a broken claim if the inputs break an assumption."""
    error: BaseException | None = None
    """What the code has raised, if that has broken the claim."""
    is_undecided: bool = False
    """Whether a check of the proof itself has ended it, such as that of a shape."""
    impossible: Impossible | None = None
    """With a broken claim: a part of the first state that the code cannot have."""

    @property
    def example(self) -> Lines:
        """The first state and the call, for a doubt."""
        return tuple(line for line in self.run.lines if line[0] not in ("after", "sends"))

    def shows(self, claim: Claim | None) -> bool:
        """Whether it breaks this claim, in a possible state and without a guess."""
        return self.broken == claim and not self.impossible and not self.run.guesses


def replay(
    obligation: Obligation,
    inputs: Inputs,
    without: str = "",
    owns: Callable[[str], bool] | None = None,
    is_reported: bool = False,
) -> Replayed:
    """Run an obligation on plain inputs. The code must have its own bodies.

    If `owns` says which files are the code's, a replay gives up when they loop too long. If it
    `is_reported`, its lines include the fields that a broken clause reads.
    """
    run = (ReportedReplay if is_reported else Replay)(inputs, without)
    faults: list[Impossible | None] = []
    run.inspect = lambda thing: faults.append(impossible_in(thing))
    logs = any(value for name, value in inputs.items() if name.startswith(IS_LOGGED))
    levels = levels_from_inputs() if logs else nullcontext()
    with running(run), levels, _with_few_lines(owns) if owns else nullcontext():
        try:
            obligation.prepare()()
        except Violation as violation:
            run.lines.append(("steps", _in_order(run.steps)))
            fault = next(filter(None, faults), None)
            return Replayed(run, violation.claim, error=violation.__cause__, impossible=fault)
        except (PathEnd, Undecided) as end:
            return Replayed(run, is_undecided=isinstance(end, Undecided))
    return Replayed(run, has_passed=run.mismatch is None)


def _in_order(actions: Sequence[str]) -> str:
    runs = [(action, len([*same])) for action, same in itertools.groupby(actions)]
    taken = [action if count == 1 else f"{action} ({count} times)" for action, count in runs]
    return f"the spec takes {', then '.join(taken) or 'no step'}"


@contextmanager
def _with_few_lines(owns: Callable[[str], bool]) -> Iterator[None]:
    """End the replay if the code runs too many lines, as in an endless loop."""
    lines = itertools.count()

    def count(frame: FrameType, event: str, argument: object) -> Any:
        if next(lines) > _MAX_LINES:
            raise PathEnd
        return count

    before = sys.gettrace()
    sys.settrace(lambda frame, *_: count if owns(frame.f_code.co_filename) else None)
    try:
        yield
    finally:
        sys.settrace(before)


@contextmanager
def without_logging() -> Iterator[None]:
    """Silence the code's loggers. The states of a replay are made up, and would only mislead."""
    before = logging.root.manager.disable
    logging.disable()
    try:
        yield
    finally:
        logging.disable(before)


def complaint_of(claims: Callable[[], None]) -> str:
    """Why claims about plain values do not hold; empty if they do."""
    with running(run := Replay({})):
        try:
            claims()
            if run.mismatch:
                raise Violation(run.mismatch)
        except Violation as violation:
            return f"{violation.claim.sentence} ({violation.claim.place})"
        except Undecided as error:
            return error.reason
        except PathEnd:
            return "a log is too long"
    return ""


def explained(
    again: Callable[..., Replayed], found: Replayed, rules: Sequence[str]
) -> Counterexample:
    """The counterexample with few inputs, and with the rule without which its claim holds."""
    claim = found.broken
    assert claim is not None, "the replay has failed"
    for name in list(found.run.used):
        fewer = again({k: v for k, v in found.run.used.items() if k != name})
        if fewer.shows(claim):
            found = fewer
    for name, table in list(found.run.used.items()):
        if isinstance(table, dict) and len(repr(table)) > _LONG_TABLE:
            found = _with_shorter(name, again, found)
    inputs = found.run.used
    if not claim.rule:
        causes = (rule for rule in rules if _gets_past(claim, found, again(inputs, rule)))
        claim = replace(claim, rule=next(causes, ""))
    return Counterexample(claim, inputs, again(inputs, is_reported=True).run.lines)


def _gets_past(claim: Claim, failed: Replayed, other: Replayed) -> bool:
    """Whether another replay passes the claim at which the first one has failed.

    Without an unrelated rule, a replay may only fail sooner.
    """
    gets_there = other.run.begun[claim.sentence] >= failed.run.begun[claim.sentence] > 0
    return other.has_passed or (gets_there and other.broken != claim)


def _with_shorter(name: str, again: Callable[..., Replayed], found: Replayed) -> Replayed:
    """The same failure, with fewer values of an input that is a function."""
    for index in sorted(found.run.used.get(name, ()), reverse=True):
        shorter = {i: value for i, value in found.run.used.get(name, {}).items() if i != index}
        other = again(found.run.used | {name: shorter}) if shorter else found
        is_no_longer = len(str(other.run.lines)) <= len(str(found.run.lines))
        if other.shows(found.broken) and is_no_longer:
            found = other
    return found


def plain_form(
    value: Any, evaluate: Callable[[Any], Any] = lambda plain: plain, around: tuple[int, ...] = ()
) -> Any:
    """A value as plain lists and dicts, for the comparison of a path with its replay."""

    def form(part: Any) -> Any:
        return plain_form(part, evaluate, (*around, id(value)))

    if id(value) in around:
        return "its owner"
    if isinstance(value, Term):
        return evaluate(value)
    if type(value) is Ratio:
        return with_rank(evaluate(value.rank))
    if isinstance(value, Text | Counts):
        return _AnyOf(str if isinstance(value, Text) else dict)
    if type(value) is Choice:
        return next(form(option) for when, option in cases_of(value) if evaluate(when))
    if isinstance(value, PerNodeTuple):
        return _InAnyOrder([form(item) for when, item in value.watched_items() if evaluate(when)])
    if type(value) in (list, outboxes.Outbox):
        return [form(item) for item in outboxes.added_to(value)]
    if isinstance(value, lists.List | tuple | deque):
        items = lists.items_of(value)
        return [form(items.read(position)) for position in range(evaluate(items.size))]
    if isinstance(value, dict | dicts.Dict | PerNodeDict):
        entries = dicts.entries_of(cast("Any", value))
        return {repr(form(key)): form(item) for key, (when, item) in entries if evaluate(when)}
    if isinstance(value, set | frozenset):
        return {repr(form(key)) for key in value}
    if isinstance(value, tables.SetLike | PerNodeFrozenSet):
        members = tables.elements_of(cast("set[object]", value))
        return {repr(form(key)) for when, key in members if evaluate(when)}
    if value is None or isinstance(value, int | float | str | bytes | enum.Enum | type):
        return value
    if isinstance(value, FunctionType | MethodType | Trusted | logging.Logger):
        return "a function"
    return {name: form(part) for name, part in fields_of(value).items()} | {
        "": type(value).__name__
    }


def difference(a: Any, b: Any, place: str = "") -> str:
    """Where two plain forms differ; empty if they are equal."""
    if type(a) is type(b) is dict and a.keys() == b.keys():
        return next(filter(None, (difference(a[k], b[k], f"{place}.{k}") for k in a)), "")
    if type(a) is type(b) is list and len(a) == len(b):
        parts = (difference(a[i], b[i], f"{place}[{i}]") for i in range(len(a)))
        return next(filter(None, parts), "")
    return "" if a == b else f"{place} is {a!r} on the path, and {b!r} in CPython"
