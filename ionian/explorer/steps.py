"""The steps that a state allows, each with what it changes.

`refusals.py` explains the others.
"""

from collections.abc import Callable
from dataclasses import dataclass, fields, is_dataclass, replace
from enum import StrEnum
from typing import Any

from ionian.explorer.address import Move
from ionian.explorer.refusals import Failed, Impossible, Refusals
from ionian.explorer.wording import brief, caption_of
from ionian.language import ir
from ionian.language.types import EnumType, RecordType, SetType
from ionian.language.values import show, sort_key
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.explaining.stopping_rules import attempt, is_only_skipped
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.words.wording import abridged
from ionian.report.counterexamples.plain_words import words
from ionian.spec.language import Map, Protocol, Seq, State, Step

_SHOWN_EFFECTS = 3

type _Choices = Callable[[Protocol, ir.Action, State], list[Step]]


class RuleEffect(StrEnum):
    """What the removed rules would do to a step, as the page says it."""

    NONE = ""
    STOPS = "The removed rule would prevent this."
    CANCELS = "With the removed rule, this would change nothing."
    CHANGES = "The removed rule would change this."


@dataclass(frozen=True)
class Possible:
    """A step that can be taken.

    Attributes:
        receives: Whether it is the arrival of a message.
        only_sends: Whether it changes no node, and only sends messages.
        effects: What it changes, in words.
    """

    move: Move
    step: Step
    caption: str
    column: int | None
    receives: bool
    only_sends: bool
    effects: tuple[str, ...]
    removed_rule: RuleEffect


def steps_from(
    protocol: Protocol,
    columns: Columns,
    state: State,
    choices: _Choices = Protocol.choices,
) -> tuple[list[Possible], list[Impossible]]:
    """All steps from a state, in the order of the spec's actions. Equal steps appear once."""
    found = _Steps(protocol, columns, state, choices)
    return found.offered, [each for action in found.refusals for each in action.explained()]


def possible_steps(protocol: Protocol, columns: Columns, state: State) -> list[Possible]:
    """The first result of `steps_from`. The reasons for the other steps take most of its time."""
    return _Steps(protocol, columns, state, Protocol.choices).offered


class _Steps:
    """Collects the steps from one state. Two are equal if their captions and next states are."""

    def __init__(
        self, protocol: Protocol, columns: Columns, state: State, choices: _Choices
    ) -> None:
        self._protocol = protocol
        self._columns = columns
        self._state = state
        self._with_rules = None
        if protocol.without:
            self._with_rules = type(protocol)(protocol.scope, quorums=protocol.quorum_systems)
        self._possible: dict[tuple[str, State], Possible] = {}
        self.refusals: list[Refusals] = []
        for number, act in enumerate(protocol.ir.actions):
            with guarded(protocol, f"a parameter of `{act.name}`", state):
                steps = choices(protocol, act, state)
            self._add_action(number, act, steps)
        offered = _with_distinct_captions(list(self._possible.values()))
        self.offered = sorted(offered, key=lambda step: step.only_sends)

    def _add_action(self, number: int, act: ir.Action, steps: list[Step]) -> None:
        """Add the steps of an action that change the state, and note the others."""
        refusals = Refusals(self._columns, self._state, act)
        for choice, step in enumerate(steps):
            tried = attempt(self._protocol, self._state, step)
            if isinstance(tried.outcome, State) and tried.outcome != self._state:
                self._add_possible(act, Move.of(number, choice, step), step, tried.outcome)
                refusals.note_possible(step, tried.outcome)
            else:
                refusals.add(Failed(step, tried))
        self.refusals.append(refusals)

    def _add_possible(self, act: ir.Action, move: Move, step: Step, after: State) -> None:
        caption = caption_of(self._columns, step, self._state, after)
        # Nobody can tell two choices apart, such as the majority that a leader asks. So the step
        # breaks a removed rule only if all choices do.
        earlier = self._possible.get((caption, after))
        if earlier and not earlier.removed_rule:
            return
        removed_rule = self._what_rules_do(step, after)
        if earlier and removed_rule:
            return
        effects = _effects(self._protocol, self._state, after, step)
        self._possible[caption, after] = Possible(
            move=move,
            step=step,
            caption=caption,
            column=self._columns.acting(step),
            receives=_receives(act),
            only_sends=all(kind >= _SENDS for kind, _ in effects),
            effects=tuple(abridged([text for _, text in effects], _SHOWN_EFFECTS)),
            removed_rule=removed_rule,
        )

    def _what_rules_do(self, step: Step, after: State) -> RuleEffect:
        if self._with_rules is None:
            return RuleEffect.NONE
        allowed = self._with_rules.attempt(self._state, step)
        if allowed is None:
            is_skipped = is_only_skipped(
                self._with_rules, self._state, step, self._protocol.without
            )
            return RuleEffect.CANCELS if is_skipped else RuleEffect.STOPS
        if allowed == self._state:
            return RuleEffect.CANCELS
        return RuleEffect.NONE if allowed == after else RuleEffect.CHANGES


def _receives(act: ir.Action) -> bool:
    """Whether an action receives a message: one of its parameters is a member of a set variable."""
    return any(
        isinstance(binder.domain, ir.SetDomain) and isinstance(binder.type, RecordType)
        for binder in act.parameters
    )


def _with_distinct_captions(steps: list[Possible]) -> list[Possible]:
    """Steps with the same caption, each with the arguments in which it differs from the others."""
    found = []
    for step in steps:
        others = [other.step.arguments for other in steps if other.caption == step.caption]
        if len(others) > 1:
            own = [
                f"{name} {brief(value)}"
                for i, (name, value) in enumerate(step.step.arguments)
                if any(o[i][1] != value for o in others if len(o) > i)
            ]
            step = replace(step, caption=f"{step.caption} ({', '.join(own)})")
        found.append(step)
    return found


_BECOMES, _CHANGES, _SENDS, _TRACKS_PEERS = range(4)
"""The kinds of effects, the most important first:
what a node is, its values, its messages, and what it notes about others.
"""


def _effects(protocol: Protocol, before: State, after: State, step: Step) -> list[tuple[int, str]]:
    """What a step changes: the kind of each effect, and a few words.

    History variables are left out: no node can read them.
    """
    acting = {value for _, value in step.arguments[:1]}
    ranked: list[tuple[int, str]] = []
    for variable in protocol.ir.variables:
        old, new = before[variable.name], after[variable.name]
        if old == new or variable.kind == "history":
            continue
        if isinstance(variable.type, SetType) and isinstance(variable.type.of, RecordType):
            ranked += [
                (_SENDS, f"{verb} {type(message).__name__}")
                for verb, some in (("sends", new - old), ("removes", old - new))
                for message in some
            ]
            continue
        pairs = old.changes(new) if isinstance(old, Map) else [((), old, new)]
        # An enumeration says by itself what it is about.
        label = [] if isinstance(variable.value_type, EnumType) else [words(variable.name)]
        rank = _TRACKS_PEERS if len(variable.keys) > 1 else _CHANGES if label else _BECOMES
        ranked += [
            (rank, " ".join([*_others(key, acting), *label, _change(value, now)]))
            for key, value, now in pairs
        ]
    return sorted(dict.fromkeys(ranked), key=lambda effect: effect[0]) or [
        (_CHANGES, "only history variables change")
    ]


def other_effects(
    protocol: Protocol, step: Step, before: State, usual: State, other: State
) -> tuple[str, ...]:
    """What a step does if it leads to the `other` state, instead of the `usual` one."""
    acting = {value for _, value in step.arguments[:1]}
    found = []
    for variable in protocol.ir.variables:
        old = usual[variable.name]
        new = other[variable.name]
        if old == new or variable.kind == "history":
            continue
        if isinstance(old, frozenset) and all(map(is_dataclass, old | new)):
            sent = before[variable.name]
            found += _other_messages(old - sent, new - sent)
            continue
        for key, value, now in old.changes(new) if isinstance(old, Map) else [((), old, new)]:
            name = " ".join([*_others(key, acting), words(variable.name)])
            found.append(f"{name} {brief(now)} instead of {brief(value)}")
    return tuple(abridged(found, _SHOWN_EFFECTS))


def _other_messages(usual: frozenset[Any], other: frozenset[Any]) -> list[str]:
    """How the new messages of one kind differ from the usual ones."""
    if usual == other:
        return []
    if not other:
        return [f"sends no {type(message).__name__}" for message in list(usual)[:1]]
    sent = min(other - usual or other, key=sort_key)
    text = f"sends {type(sent).__name__}"
    if not usual:
        return [text]
    expected = min(usual - other or usual, key=sort_key)
    pairs = ((f.name, getattr(sent, f.name), getattr(expected, f.name)) for f in fields(sent))
    parts = [
        f"{words(name)} {brief(now)} instead of {brief(value)}"
        for name, now, value in pairs
        if now != value
    ]
    return [f"{text} with {', '.join(parts)}" if parts else text]


def _others(key: object, acting: set[object]) -> list[str]:
    """The keys of an entry that are not the node that takes the step."""
    return [
        show(part) for part in (key if isinstance(key, tuple) else (key,)) if part not in acting
    ]


def _change(old: Any, new: Any) -> str:
    """A change of one value. Of a sequence that grows, only the new entries."""
    if (
        isinstance(old, Seq)
        and isinstance(new, Seq)
        and new.entries[: len(old.entries)] == old.entries
    ):
        return "+ " + brief(new.entries[len(old.entries) :])
    if isinstance(old, frozenset) and old < new:
        return "+ " + brief(new - old)
    return f"{brief(old)} → {brief(new)}"
