"""Why a step is not possible, or changes nothing.

A rule is named only after a test: without it, the step changes the state. If that takes several
rules, all are named.

The reader tries a step as its caption says it, such as "ballot 1 proposes v2". An argument that the
caption leaves out, such as the quorum, is not the reader's choice. So such a step is refused only
if it is refused for all those arguments, and the reason is that of the choice that comes nearest.
"""

import ast
import re
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass

from ionian.explorer.wording import caption_of, plain, words
from ionian.language import ir
from ionian.language.errors import ForbiddenByRule, shown_place
from ionian.language.source import comment_above
from ionian.language.values import show
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.explaining.focus import Focus
from ionian.model_check.shared.explaining.refusal import (
    Refusal,
    false_helpers,
    nearest_step,
    refusal,
)
from ionian.model_check.shared.explaining.rule_notes import false_values
from ionian.model_check.shared.explaining.source_parts import evaluate
from ionian.model_check.shared.explaining.stopping_rules import (
    Attempt,
    Removal,
    attempt,
    is_only_skipped,
    removals_for,
    without_rules,
)
from ionian.spec.language import NotEnabled, Protocol, SpecError, State, Step

_SECTION = re.compile(r" ?\(([^()]*(?:[Ss]ection|Figure)[^()]*)\)")


@dataclass(frozen=True)
class Reason:
    """A condition that is false.

    Attributes:
        why: A sentence that says so.
        comment: The spec's comment on the condition. It often describes the case that it is true.
        rule: The rule that demands the condition, if its removal helps.
    """

    why: str
    place: str
    values: str = ""
    comment: str = ""
    section: str = ""
    rule: str = ""


@dataclass(frozen=True)
class Impossible:
    """A step that is refused or changes nothing. Each reason stops it by itself."""

    what: str
    step: Step
    column: int | None
    reasons: tuple[Reason, ...]
    changes_nothing: bool = False

    @property
    def rules(self) -> tuple[str, ...]:
        """The rules without which the step is possible, as the spec writes them."""
        return tuple(reason.rule for reason in self.reasons if reason.rule)


@dataclass(frozen=True)
class Failed:
    """A step whose attempt has not changed the state."""

    step: Step
    tried: Attempt


@dataclass(frozen=True)
class _Stopped:
    """A step that is possible after the removal of some rules."""

    failed: Failed
    removal: Removal


class Refusals:
    """Collects the steps of one action in one state, and explains those that fail."""

    def __init__(self, columns: Columns, state: State, act: ir.Action) -> None:
        self._protocol = columns.protocol
        self._columns = columns
        self._state = state
        self._act = act
        self._offered: dict[int | None, set[str | State]] = defaultdict(set)
        self._failed: dict[int | None, list[Failed]] = defaultdict(list)

    def note_possible(self, step: Step, after: State) -> None:
        """Note a step that the page offers."""
        self._offered[self._columns.acting(step)].add(self._as_seen(step, after))

    def add(self, failed: Failed) -> None:
        """Note a step that it does not offer."""
        self._failed[self._columns.acting(failed.step)].append(failed)

    def explained(self) -> Iterator[Impossible]:
        """The steps that rules stop, and a reason for each column that has no step at all."""
        for column, failures in self._failed.items():
            stopped = [self._by_rules(each, column) for each in self._stopped(column)]
            yield from stopped
            yield from self._idle(column, {each.what for each in stopped})
            is_enabled = any(isinstance(each.tried.outcome, State) for each in failures)
            if not (stopped or is_enabled or self._offered[column]):
                step = self._nearest(failures).step
                reason = obstacle(self._protocol, self._state, step)
                yield Impossible(words(self._act.name), step, column, (reason,))

    def _as_seen(self, step: Step, after: State) -> str | State:
        """What tells steps apart for the reader: the caption, or without one, the effect."""
        return caption_of(self._columns, step, self._state, after) if self._act.caption else after

    def _stopped(self, column: int | None) -> Iterator[_Stopped]:
        """For each step that only rules stop: the nearest choice that needs the fewest removed."""
        choices: dict[str | State, list[_Stopped]] = defaultdict(list)
        for failed in self._failed[column]:
            for removal in removals_for(self._protocol, self._state, failed.step, failed.tried)[:1]:
                with suppress(SpecError):  # a caption may rely on the rule
                    seen = self._as_seen(failed.step, removal.after)
                    choices[seen].append(_Stopped(failed, removal))
        for seen, alike in choices.items():
            if seen not in self._offered[column]:
                fewest = min(len(each.removal.rules) for each in alike)
                best = {each.failed: each for each in alike if len(each.removal.rules) == fewest}
                yield best[self._nearest(list(best))]

    def _nearest(self, failures: list[Failed]) -> Failed:
        """The step that passes the most guards."""
        errors: dict[Step, NotEnabled] = {}
        for failed in failures:
            if isinstance(failed.tried.outcome, State):
                return failed
            errors[failed.step] = failed.tried.outcome
        step = nearest_step(self._protocol, errors)
        return next(failed for failed in failures if failed.step == step)

    def _by_rules(self, stopped: _Stopped, column: int | None) -> Impossible:
        step = stopped.failed.step
        rules = stopped.removal.rules
        reasons = tuple(
            self._of_rule(step, rule, rules) for rule, _ in self._protocol.ir.rules if rule in rules
        )
        caption = caption_of(self._columns, step, self._state, stopped.removal.after)
        is_idle = is_only_skipped(self._protocol, self._state, step, rules)
        return Impossible(caption, step, column, reasons, changes_nothing=is_idle)

    def _of_rule(self, step: Step, rule: str, rules: frozenset[str]) -> Reason:
        """What one rule has against a step, once the other rules are removed."""
        protocol = without_rules(self._protocol, rules - {rule})
        written = dict(protocol.ir.rules)[rule]
        if protocol.attempt(self._state, step) is None:
            return _in_words(protocol, refusal(protocol, self._state, step), written)
        free = without_rules(protocol, rules)
        if helpers := false_helpers(protocol, self._state, step, true_in=free):
            return _in_words(protocol, helpers[0], written)
        return _no_effect(self._act, written)

    def _idle(self, column: int | None, listed: set[str]) -> Iterator[Impossible]:
        """The other steps that change nothing, if a condition of the spec is the reason.

        A message that has done its work needs no mention.
        """
        for failed in self._failed[column]:
            if not isinstance(failed.tried.outcome, State):
                continue
            caption = caption_of(self._columns, failed.step, self._state, self._state)
            if caption in listed or caption in self._offered[column]:
                continue
            listed.add(caption)
            if helpers := false_helpers(self._protocol, self._state, failed.step):
                reason = _in_words(self._protocol, helpers[0])
                yield Impossible(caption, failed.step, column, (reason,), changes_nothing=True)


def reasons_against(columns: Columns, state: State, step: Step) -> tuple[Reason, ...]:
    """Why one step, with all its arguments, is refused."""
    protocol = columns.protocol
    refusals = Refusals(columns, state, protocol.ir.action(step.action))
    refusals.add(Failed(step, attempt(protocol, state, step)))
    return next(refusals.explained()).reasons


def obstacle(protocol: Protocol, state: State, step: Step) -> Reason:
    """What stops a step that no removal of rules makes possible. A rule's guard may fail first."""
    tried = attempt(protocol, state, step)
    with suppress(SpecError):  # the rule's guard may protect the next one
        while isinstance(tried.outcome, ForbiddenByRule):
            fewer = without_rules(protocol, {tried.asked[-1]})
            tried = attempt(fewer, state, step)
            protocol = fewer
    if isinstance(tried.outcome, State):
        return _no_effect(protocol.ir.action(step.action))
    return _in_words(protocol, refusal(protocol, state, step))


def _no_effect(act: ir.Action, rule: str = "") -> Reason:
    place = shown_place(act.place.file, act.place.line)
    return Reason("The step would change nothing.", place, rule=rule)


def _in_words(protocol: Protocol, found: Refusal, rule: str = "") -> Reason:
    """A refusal as a sentence, with the values that cause it and the spec's comment."""
    denied, values = false_values(found.step, found)
    comment = ""
    if found.focus is not None:
        why = f"It is false that {denied}." if denied else _must(found.focus)
        comment = " ".join(comment_above(found.focus.file, found.focus.node.lineno))
    elif "scope" in dict(found.values):
        sizes = ", ".join(f"{name} {size}" for name, size in protocol.scope.sizes.items())
        why = f"This step would exceed the limits of this page ({sizes})."
        values = []
    else:
        why = f"Needs: {found.conjunct.replace('self.', '')}."
    doc = " ".join(protocol.ir.action(found.step.action).doc.split())
    section = _SECTION.search(comment) or _SECTION.search(doc)
    return Reason(
        why=_SECTION.sub("", why),
        place=found.place,
        values=", ".join(f"{words(name)} = {plain(value)}" for name, value in values),
        comment=_SECTION.sub("", comment),
        section=section[1] if section else "",
        rule=rule,
    )


_MUST = {
    ast.Eq: "must be",
    ast.NotEq: "must not be",
    ast.Lt: "must be less than",
    ast.LtE: "must be at most",
    ast.Gt: "must be more than",
    ast.GtE: "must be at least",
}


def _must(focus: Focus) -> str:
    """Put a false condition into words, if no helper has any.

    `self.role[n] == Role.LEADER` becomes "The role must be leader."
    """
    match focus.node:
        case ast.Compare(
            left=ast.Subscript(value=ast.Attribute(value=ast.Name(id=owner), attr=name))
            | ast.Attribute(value=ast.Name(id=owner), attr=name),
            ops=[operator],
            comparators=[right],
        ) if owner in focus.states and type(operator) in _MUST and not focus.is_negated:
            return (
                f"The {words(name)} {_MUST[type(operator)]} "
                f"{plain(show(evaluate(right, focus.names)))}."
            )
        case _:
            return f"Needs: {focus.failure.replace('self.', '')}."
