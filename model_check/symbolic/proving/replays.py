"""Compares paths with CPython. Only a replay refutes, and each proof has replays that pass."""

from __future__ import annotations

import enum
from collections.abc import Callable
from dataclasses import dataclass, replace
from types import FunctionType, MethodType
from typing import Any, cast

from model_check.symbolic.code.hooks import Trusted
from model_check.symbolic.code.live import fields_of
from model_check.symbolic.paths.replay import Inputs, Replay
from model_check.symbolic.proving.obligations import Obligation
from model_check.symbolic.proving.results import Counterexample
from model_check.symbolic.values import lists, tables
from model_check.symbolic.values.choices import Choice, cases_of
from model_check.symbolic.values.run import running
from model_check.symbolic.values.signals import Claim, PathEnd, Undecided, Violation
from model_check.symbolic.values.terms import Term


@dataclass(frozen=True)
class Replayed:
    """How a replay has ended."""

    run: Replay
    broken: Claim | None = None
    has_passed: bool = False
    """False without a broken claim if the inputs break an assumption."""


def replay(obligation: Obligation, inputs: Inputs, without: str = "") -> Replayed:
    """Run an obligation on plain inputs. The code must have its own bodies."""
    run = Replay(inputs, without)
    with running(run):
        try:
            obligation.prepare()()
        except Violation as violation:
            return Replayed(run, violation.claim)
        except (PathEnd, Undecided):
            return Replayed(run)
    return Replayed(run, has_passed=True)


def complaint_of(claims: Callable[[], None]) -> str:
    """Why claims about plain values do not hold; empty if they do."""
    with running(Replay({})):
        try:
            claims()
        except Violation as violation:
            return f"{violation.claim.sentence} ({violation.claim.place})"
        except Undecided as error:
            return error.reason
        except PathEnd:
            return "a log is too long"
        except (AttributeError, TypeError, ValueError, LookupError) as error:
            return f"it cannot read the node: {type(error).__name__}: {error}"
    return ""


def explained(obligation: Obligation, found: Replayed, rules: list[str]) -> Counterexample:
    """The counterexample with few inputs, and with the rule without which its claim holds."""
    claim = found.broken
    assert claim is not None, "the replay has failed"
    for name in list(found.run.used):
        fewer = replay(obligation, {k: v for k, v in found.run.used.items() if k != name})
        if fewer.broken == claim:
            found = fewer
    inputs = found.run.used
    if not claim.rule:
        excuses = [rule for rule in rules if replay(obligation, inputs, rule).broken != claim]
        claim = replace(claim, rule=excuses[0] if excuses else "")
    return Counterexample(claim, inputs, found.run.lines)


def plain_form(value: Any, evaluate: Callable[[Any], Any] = lambda plain: plain) -> Any:
    """A value as plain lists and dicts, for the comparison of a path with its replay."""

    def form(part: Any) -> Any:
        return plain_form(part, evaluate)

    if isinstance(value, Term):
        return evaluate(value)
    if type(value) is Choice:
        return next(form(option) for when, option in cases_of(value) if evaluate(when))
    if type(value) in (list, lists.Outbox):
        return [form(item) for item in lists.added_to(value)]
    if type(value) is lists.List or isinstance(value, tuple):
        items = lists.items_of(value)
        return [form(items.read(position)) for position in range(evaluate(items.size))]
    if type(value) is dict or isinstance(value, tables.Dict):
        entries = tables.entries_of(cast("Any", value))
        return {repr(form(key)): form(item) for key, (when, item) in entries if evaluate(when)}
    if isinstance(value, set | frozenset | tables.SetLike):
        return {key for key, when in tables.members_of(value).items() if evaluate(when)}
    if value is None or isinstance(value, int | float | str | bytes | enum.Enum):
        return value
    if isinstance(value, FunctionType | MethodType | Trusted):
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
