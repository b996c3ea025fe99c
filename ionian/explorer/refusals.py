"""Why a step is not possible, or changes nothing.

A rule is named only after a test: without it, the step changes the state. If that takes several
rules, all are named.

The reader tries a step as its caption says it, such as "ballot 1 proposes v2". An argument that the
caption leaves out, such as the quorum, is not the reader's choice. So such a step is refused only
if it is refused for all those arguments, and the reason is that of the choice that comes nearest.

Each step that the reader could have tried gets a reason. A step that no state allows, such as the
delivery of a message to another node than its receiver, is none of those.
"""

import ast
import math
import re
import traceback
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ionian.explorer.wording import brief, caption_of
from ionian.language import ir
from ionian.language.errors import ForbiddenByRule, LeavesScope, shown_place
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.explaining.refusal import (
    Refusal,
    false_helpers,
    places_reached,
    refusal,
)
from ionian.model_check.shared.explaining.source_parts import parts_of
from ionian.model_check.shared.explaining.stopping_rules import (
    Attempt,
    Removal,
    attempt,
    is_only_skipped,
    removals_for,
    without_rules,
)
from ionian.report.counterexamples.guard_sentences import Reason, in_words
from ionian.report.counterexamples.plain_words import words
from ionian.spec.language import Protocol, SpecError, State, Step

_CAPTION_PART = re.compile(r"\{([^{}]*)\}")
_MAX_LISTED = 8
"""Of the further steps of one action in one column, which guards without a rule stop."""

type _Choice = tuple[tuple[str, Any], ...]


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

    @property
    def guard(self) -> tuple[int, ...]:
        """The lines of the calls that have led to the refusal."""
        error = self.tried.outcome
        calls = () if isinstance(error, State) else traceback.walk_tb(error.__traceback__)
        return tuple(line for _, line in calls)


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
        self._explained: set[tuple[int | None, _Choice]] = set()
        """The reader's choices that are offered, or have a reason."""
        parts = " ".join(_CAPTION_PART.findall(act.caption))
        self._named = set(re.findall(r"(?<![\w.])\w+", parts))
        """The names that the caption reads."""

    def note_possible(self, step: Step, after: State) -> None:
        """Note a step that the page offers."""
        column = self._columns.acting(step)
        self._offered[column].add(self._as_seen(step, after))
        self._explained.add((column, self._choice(step)))

    def add(self, failed: Failed) -> None:
        """Note a step that it does not offer."""
        self._failed[self._columns.acting(failed.step)].append(failed)

    def explained(self) -> Iterator[Impossible]:
        """The reasons, column by column. One without steps gets one, unless no state has any."""
        for column, failures in self._failed.items():
            found = [self._by_rules(each, column) for each in self._stopped(column)]
            found += self._idle(column, {each.what for each in found})
            enabled = [each for each in failures if isinstance(each.tried.outcome, State)]
            steps = [each.step for each in found] + [each.step for each in enabled]
            self._explained |= {(column, self._choice(step)) for step in steps}
            is_only_one = not (found or enabled or self._offered[column])
            found += self._by_guards(column, {each.what for each in found}, is_only_one)
            if is_only_one and not found:
                step = self._nearest(failures).step
                if reason := self._obstacle(step):
                    found.append(Impossible(words(self._act.name), step, column, (reason,)))
            yield from found

    def _choice(self, step: Step) -> _Choice:
        """The arguments that the caption shows. Without a caption, the reader chooses all."""
        if not self._act.caption:
            return step.arguments
        return tuple(argument for argument in step.arguments if argument[0] in self._named)

    def _by_guards(
        self, column: int | None, listed: set[str], is_only_one: bool
    ) -> Iterator[Impossible]:
        """The reader's other choices. `is_only_one` says that the column has no further entry."""
        groups = self._unexplained(column)
        if is_only_one and self._needs_the_next_state and len(groups) == 1:
            return  # the action's name says it all
        count = 0
        for group in groups:
            step = group[0].step
            title = self._title(step, others=len(group) - 1)
            if title in listed or title in self._offered[column]:
                continue
            if (reason := self._obstacle(step)) is None:
                continue
            listed.add(title)
            count += 1
            if count > _MAX_LISTED:
                yield Impossible(f"{title}, and perhaps further steps", step, column, (reason,))
                return
            yield Impossible(title, step, column, (reason,))

    def _unexplained(self, column: int | None) -> list[list[Failed]]:
        """The nearest step of each choice. Without captions, those of one guard form a group."""
        choices: dict[_Choice, list[Failed]] = defaultdict(list)
        for failed in self._failed[column]:
            if (column, choice := self._choice(failed.step)) not in self._explained:
                choices[choice].append(failed)
        groups: dict[object, list[Failed]] = defaultdict(list)
        for choice, failures in choices.items():
            nearest = self._nearest(failures)
            groups[nearest.guard if self._needs_the_next_state else choice].append(nearest)
        return list(groups.values())

    @property
    def _needs_the_next_state(self) -> bool:
        """Whether the caption reads `self`. A refused step then has none."""
        return "self" in self._named

    def _title(self, step: Step, others: int) -> str:
        """What to call a refused step, and so many others that fail alike."""
        if not self._needs_the_next_state:
            with suppress(SpecError):  # a caption may rely on a guard
                return caption_of(self._columns, step, self._state, self._state)
        shown = ", ".join(f"{name}={brief(value)}" for name, value in self._choice(step))
        title = f"{words(self._act.name)} ({shown})" if shown else words(self._act.name)
        return f"{title}, and {others} more" if others else title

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
        return max(failures, key=self._progress) if failures[1:] else failures[0]

    def _progress(self, failed: Failed) -> list[tuple[float, ...]]:
        """The lines at which a step fails, as one rule after the other is removed.

        The first failure is not enough. If a ballot has proposed, all quorums fail alike, and only
        the next guard tells the quorum that has promised from one that has not.
        """
        reached: list[tuple[float, ...]] = []
        lifted = set(self._protocol.without)
        tried = failed.tried
        while not isinstance(tried.outcome, State):
            if isinstance(tried.outcome, LeavesScope):
                return [*reached, (math.inf,)]
            reached.append(tuple(at.line for at in places_reached(self._protocol, tried.outcome)))
            rules = [rule for rule in tried.asked if rule not in lifted]
            if not rules:
                return reached
            lifted.add(rules[-1])
            try:
                tried = attempt(self._protocol, self._state, failed.step, lifted)
            except SpecError:  # the rule's guard may protect the next one
                return reached
        return [*reached, (math.inf, math.inf)]

    def _in_words(self, protocol: Protocol, found: Refusal, rule: str = "") -> Reason:
        tried = [each.step for failures in self._failed.values() for each in failures]
        any_quorum = [
            binder.name
            for binder in self._act.parameters
            if isinstance(binder.domain, ir.QuorumDomain)
            and binder.name not in dict(self._choice(found.step))
            and len({dict(step.arguments)[binder.name] for step in tried}) > 1
        ]
        return in_words(protocol, found, rule, any_quorum)

    def _obstacle(self, step: Step) -> Reason | None:
        """What stops a step that no removal of rules makes possible. None if no state allows it."""
        protocol, found = _last_refusal(self._protocol, self._state, step)
        if found is None:
            return _no_effect(self._act)
        return None if _fails_in_any_state(found) else self._in_words(protocol, found)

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
            return self._in_words(protocol, refusal(protocol, self._state, step), written)
        free = without_rules(protocol, rules)
        if helpers := false_helpers(protocol, self._state, step, true_in=free):
            return self._in_words(protocol, helpers[0], written)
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
                reason = self._in_words(self._protocol, helpers[0])
                yield Impossible(caption, failed.step, column, (reason,), changes_nothing=True)


def reasons_against(columns: Columns, state: State, step: Step) -> tuple[Reason, ...]:
    """Why one step, with all its arguments, is refused."""
    protocol = columns.protocol
    refusals = Refusals(columns, state, protocol.ir.action(step.action))
    refusals.add(Failed(step, attempt(protocol, state, step)))
    if found := next(refusals.explained(), None):
        return found.reasons
    return (in_words(protocol, refusal(protocol, state, step)),)  # no state allows it


def _last_refusal(protocol: Protocol, state: State, step: Step) -> tuple[Protocol, Refusal | None]:
    """The protocol without the rules that refuse a step, and what refuses the step there."""
    tried = attempt(protocol, state, step)
    with suppress(SpecError):  # the rule's guard may protect the next one
        while isinstance(tried.outcome, ForbiddenByRule):
            fewer = without_rules(protocol, {tried.asked[-1]})
            tried = attempt(fewer, state, step)
            protocol = fewer
    if isinstance(tried.outcome, State):
        return protocol, None
    return protocol, refusal(protocol, state, step)


def _fails_in_any_state(found: Refusal) -> bool:
    """Whether the guard that fails reads only the step's arguments, and constants."""
    focus = found.focus
    if focus is None or focus.given or focus.decisions or focus.bound:
        return False
    arguments = dict(found.step.arguments)
    names = {node.id for node in parts_of(focus.node) if isinstance(node, ast.Name)}
    return all(
        isinstance(value := focus.names.get(name), type)
        or (name in arguments and value == arguments[name])
        for name in names
    )


def _no_effect(act: ir.Action, rule: str = "") -> Reason:
    place = shown_place(act.place.file, act.place.line)
    return Reason("The step would change nothing.", place, rule=rule)
