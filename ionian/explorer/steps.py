"""The steps that a state allows, and those that it forbids.

An allowed step comes with what it changes, and a forbidden one with the reason.
"""

from __future__ import annotations

import ast
import re
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass, fields, is_dataclass, replace
from typing import Any

from ionian.explorer.address import Move
from ionian.language import ir
from ionian.language.errors import ForbiddenByRule
from ionian.language.source import comment_above
from ionian.language.types import EnumType, RecordType, SetType
from ionian.language.values import show, sort_key
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.explaining.focus import Focus
from ionian.model_check.shared.explaining.refusal import Refusal, false_helpers, nearest_of, refusal
from ionian.model_check.shared.explaining.rule_notes import false_values
from ionian.model_check.shared.explaining.source_parts import evaluate
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.words.wording import abridged
from ionian.model_check.traces.reasons import rule_of
from ionian.report.counterexamples.columns import readable
from ionian.spec.language import Map, NotEnabled, Protocol, Seq, State, Step, Window

_SHOWN_EFFECTS, _SHOWN_MEMBERS = 3, 16


@dataclass(frozen=True)
class Possible:
    """A step that can be taken.

    Attributes:
        receives: Whether it is the arrival of a message.
        only_sends: Whether it changes no node, and only sends messages.
        effects: What it changes, in words.
        removed_rule: What a removed rule would do to it: `prevent` or `change`. Empty if nothing.
    """

    move: Move
    step: Step
    caption: str
    column: int | None
    receives: bool
    only_sends: bool
    effects: tuple[str, ...]
    removed_rule: str


@dataclass(frozen=True)
class Impossible:
    """A step that a guard forbids or that would change nothing: what it is, and why."""

    what: str
    column: int | None
    why: str
    values: str
    section: str
    place: str
    rule: str


def steps_from(
    protocol: Protocol,
    columns: Columns,
    state: State,
    choices: Callable[[Protocol, ir.Action, State], list[Step]] = Protocol.choices,
) -> tuple[list[Possible], list[Impossible]]:
    """All steps from a state, in the order of the spec's actions. Equal steps appear once."""
    found = _Steps(protocol, columns, state)
    for number, act in enumerate(protocol.ir.actions):
        with guarded(protocol, f"a parameter of `{act.name}`", state):
            steps = choices(protocol, act, state)
        found.add_action(number, act, steps)
    offered = _with_distinct_captions(list(found.possible.values()))
    return sorted(offered, key=lambda step: step.only_sends), found.impossible


class _Steps:
    """Collects the steps from one state. Two are equal if their captions and next states are."""

    def __init__(self, protocol: Protocol, columns: Columns, state: State) -> None:
        self._protocol, self._columns, self._state = protocol, columns, state
        self._with_rules = None
        if protocol.without:
            self._with_rules = type(protocol)(protocol.scope, quorums=protocol.quorum_systems)
        self._idle_captions: set[str] = set()
        self.possible: dict[tuple[str, State], Possible] = {}
        self.impossible: list[Impossible] = []

    def add_action(self, number: int, act: ir.Action, steps: list[Step]) -> None:
        """Add the enabled steps of an action, and a reason for each column that has none."""
        protocol, state = self._protocol, self._state
        refused: dict[int | None, dict[Step, NotEnabled]] = defaultdict(dict)
        enabled, by_rule = set(), {}
        for choice, step in enumerate(steps):
            after = outcome(protocol, state, step)
            column = self._columns.acting(step)
            if isinstance(after, State):
                enabled.add(column)
                self._add_enabled(act, (number, choice), step, column, after)
                continue
            refused[column][step] = after
            if isinstance(after, ForbiddenByRule):
                by_rule[column] = step
        for column in refused.keys() - enabled:
            nearest = nearest_of(protocol, state, refused[column])
            self.impossible.append(_explained(protocol, act, nearest, words(act.name), column))
        # A rule is worth a mention even if the action is possible with other arguments.
        for column, step in by_rule.items():
            if column in enabled:
                reason = refusal(protocol, state, step)
                self.impossible.append(_explained(protocol, act, reason, str(step), column))

    def _add_enabled(
        self, act: ir.Action, move: Move, step: Step, column: int | None, after: State
    ) -> None:
        state = self._state
        # Without a caption in the spec, the effects say what changes.
        caption = readable(self._columns.caption(step, state, after)) if act.caption else str(step)
        if after == state:
            self._add_idle(act, step, column, caption)
            return
        # Nobody can tell two choices apart, such as the majority that a leader asks. So the step
        # breaks a removed rule only if all choices do.
        earlier = self.possible.get((caption, after))
        if earlier and not earlier.removed_rule:
            return
        removed_rule = _what_rules_do(self._with_rules, state, step, after)
        if earlier and removed_rule:
            return
        effects = _effects(self._protocol, state, after, step)
        self.possible[caption, after] = Possible(
            move=move,
            step=step,
            caption=caption,
            column=column,
            receives=_receives(act),
            only_sends=all(kind >= _SENDS for kind, _ in effects),
            effects=tuple(abridged([text for _, text in effects], _SHOWN_EFFECTS)),
            removed_rule=removed_rule,
        )

    def _add_idle(self, act: ir.Action, step: Step, column: int | None, caption: str) -> None:
        """List a step that changes nothing, if a condition of the spec is the reason.

        A message that has done its work needs no mention.
        """
        if caption in self._idle_captions:
            return
        self._idle_captions.add(caption)
        if reasons := false_helpers(self._protocol, self._state, step):
            what = f"{caption}: no effect"
            self.impossible.append(_explained(self._protocol, act, reasons[0], what, column))


def _what_rules_do(with_rules: Protocol | None, state: State, step: Step, after: State) -> str:
    """Whether the removed rules would `prevent` or `change` a step; empty if neither."""
    allowed = with_rules.attempt(state, step) if with_rules else after
    if allowed == after:
        return ""
    return "prevent" if allowed in (None, state) else "change"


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


def brief(value: Any) -> str:
    """A value in few words. A record leaves out its name and its empty fields."""
    if isinstance(value, Map):
        return ", ".join(f"{show(key)}: {brief(entry)}" for key, entry in value.items())
    if isinstance(value, (frozenset, tuple, Seq, Window)):
        members = (
            sorted(value, key=sort_key)
            if isinstance(value, frozenset)
            else value
            if isinstance(value, tuple)
            else value.entries
        )
        return (
            "…, " * (len(members) > _SHOWN_MEMBERS)
            + ", ".join(map(brief, members[-_SHOWN_MEMBERS:]))
            or "none"
        )
    if is_dataclass(value):
        parts = [
            f"{words(f.name)} {text}"
            for f in fields(value)
            if (text := brief(getattr(value, f.name))) != "none"
        ]
        return f"({'; '.join(parts) or 'empty'})"
    return plain(show(value))


def words(name: str) -> str:
    """A name in the spec as words."""
    return name.replace("_", " ")


def _explained(
    protocol: Protocol, act: ir.Action, reason: Refusal, what: str, column: int | None
) -> Impossible:
    """A refusal in words: the spec's comment at the guard, and the values that make it false."""
    denied, values = false_values(reason.step, reason)
    comment = (
        ""
        if reason.focus is None
        else " ".join(comment_above(reason.focus.file, reason.focus.node.lineno))
    )
    if reason.focus is None and "scope" not in dict(reason.values):
        why = f"Needs: {reason.conjunct.replace('self.', '')}."
    elif reason.focus is None:
        sizes = ", ".join(f"{name} {size}" for name, size in protocol.scope.sizes.items())
        why, values = f"This step would exceed the limits of this page ({sizes}).", []
    else:
        why = comment or (f"It is false that {denied}." if denied else _must(reason.focus))
    section = re.search(r"\(([^()]*(?:[Ss]ection|Figure)[^()]*)\)", comment) or re.search(
        r"\(([^()]*(?:[Ss]ection|Figure)[^()]*)\)", " ".join(act.doc.split())
    )
    shown = ", ".join(f"{words(name)} = {plain(value)}" for name, value in values)
    rule = rule_of(reason)
    return Impossible(
        what,
        column,
        re.sub(r" \((?:[^()]*(?:[Ss]ection|Figure)[^()]*)\)", "", why),
        shown,
        section[1] if section else "",
        reason.place,
        rule,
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
    """Put a false condition into words, if it has no comment.

    `self.role[n] == Role.LEADER` becomes "The role must be leader."
    """
    match focus.node:
        case ast.Compare(
            left=ast.Subscript(value=ast.Attribute(attr=name)) | ast.Attribute(attr=name),
            ops=[operator],
            comparators=[right],
        ) if type(operator) in _MUST and not focus.is_negated:
            return (
                f"The {words(name)} {_MUST[type(operator)]} "
                f"{plain(show(evaluate(right, focus.names)))}."
            )
        case _:
            return f"Needs: {focus.failure.replace('self.', '')}."


def plain(value: str) -> str:
    """A value for people."""
    return {"None": "none", "{}": "none", "[]": "none", "True": "yes", "False": "no"}.get(
        value, value
    )
