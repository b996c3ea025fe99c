"""Puts a false guard into words, for the explorer's "Why?" and for the pages of a stuck run.

The docstring of a helper has the best words. Without one, common forms of a condition have a
sentence here, and any other is quoted.
"""

import ast
import re
from collections.abc import Collection
from dataclasses import dataclass, is_dataclass, replace
from typing import Any

from ionian.language.source import comment_above
from ionian.language.values import show, sort_key
from ionian.model_check.shared.explaining.focus import Focus, narrow
from ionian.model_check.shared.explaining.refusal import Refusal
from ionian.model_check.shared.explaining.rule_notes import false_values
from ionian.model_check.shared.explaining.source_parts import evaluate
from ionian.model_check.shared.words.wording import listed
from ionian.report.counterexamples.plain_words import plain, words
from ionian.spec.language import Protocol, Step

_SECTION = re.compile(r" ?\(([^()]*(?:[Ss]ection|Figure)[^()]*)\)")
_MUST = {
    ast.Eq: "must be",
    ast.Is: "must be",
    ast.NotEq: "must not be",
    ast.IsNot: "must not be",
    ast.Lt: "must be less than",
    ast.LtE: "must be at most",
    ast.Gt: "must be more than",
    ast.GtE: "must be at least",
}
_PREPOSITIONS = ("_for", "_by", "_to", "_of", "_in", "_from", "_at")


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


def in_words(
    protocol: Protocol, found: Refusal, rule: str = "", any_quorum: Collection[str] = ()
) -> Reason:
    """A refusal as a sentence, with the values that cause it and the spec's comment.

    `any_quorum` names the step's quorums for which no other choice comes further. The reason is
    then about all quorums, so it must not demand a member of this one.
    """
    denied, values = false_values(found.step, found)
    comment = ""
    if found.focus is not None:
        quorums = [value for name, value in found.step.arguments if name in any_quorum]
        if denied:
            why = f"It is false that {denied}."
        elif why := _missing_member(found.focus, found.step, quorums):
            values = []
        else:
            why = _must(found.focus, found.step)
        comment = " ".join(comment_above(found.focus.file, found.focus.node.lineno))
    elif "scope" in dict(found.values):
        sizes = ", ".join(f"{name} {size}" for name, size in protocol.scope.sizes.items())
        why = f"This step would exceed the limits of this page ({sizes})."
        values = []
    else:
        why = f"Needs: {_as_code(found.conjunct)}."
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


def _as_code(condition: str) -> str:
    return condition.replace("self.", "")


# --- Comparisons


@dataclass(frozen=True)
class _Demand:
    """A comparison in three parts, such as "the role", "must be" and "leader"."""

    subject: str
    verb: str
    value: str


def _must(focus: Focus, step: Step) -> str:
    """A sentence such as "The role must be leader", for `self.role[n] == Role.LEADER`."""
    options = _alternatives(focus)
    demands = [_demand(option, step) for option in options]
    if not any(demands):
        return f"Needs: {' or '.join(_as_code(option.failure) for option in options)}."
    text = ""
    earlier = None
    for option, demand in zip(options, demands, strict=True):
        if demand is None:
            text += f", or {_as_code(option.failure)} must be true"
        elif earlier and demand.verb == "must be" and replace(demand, value="") == earlier:
            text += f" or {demand.value}"
        else:
            text += f", or {demand.subject} {demand.verb} {demand.value}"
        earlier = replace(demand, value="") if demand else None
    return re.sub("^the ", "The ", text.removeprefix(", or ")) + "."


def _alternatives(focus: Focus) -> list[Focus]:
    """The false part of each operand of an `or`. A reader cannot fulfil `not in_force(...)`."""
    if not isinstance(focus.node, ast.BoolOp) or focus.is_negated:
        return [focus]
    within = replace(focus, enters_helpers=False)
    parts = (narrow(within.at(operand), False) for operand in focus.node.values)
    return [part for part in parts if not _asks_for_a_rule(part.node)] or [focus]


def _asks_for_a_rule(node: ast.expr) -> bool:
    match node:
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            return _asks_for_a_rule(operand)
        case ast.Call(func=ast.Name(id="in_force")):
            return True
        case _:
            return False


def _demand(focus: Focus, step: Step) -> _Demand | None:
    match focus.node:
        case ast.Compare(left=left, ops=[operator], comparators=[right]) if (
            type(operator) in _MUST and not focus.is_negated
        ):
            if subject := _subject(left, focus, step):
                value = plain(show(evaluate(right, focus.names)))
                return _Demand(subject, _MUST[type(operator)], value)
    return None


def _subject(node: ast.expr, focus: Focus, step: Step) -> str:
    """The words for a variable, or for a field of the step's message. Otherwise empty."""
    match node:
        case ast.Subscript(value=ast.Attribute(value=ast.Name(id=owner), attr=name)) | (
            ast.Attribute(value=ast.Name(id=owner), attr=name)
        ) if owner in focus.states:
            return f"“{words(name)}”" if name.endswith(_PREPOSITIONS) else f"the {words(name)}"
        case ast.Attribute(value=ast.Name(id=owner), attr=name) if is_dataclass(
            record := focus.names.get(owner)
        ) and record == dict(step.arguments).get(owner):
            return f"the {words(name)} of the {type(record).__name__}"
        case _:
            return ""


# --- Searches for a record


def _missing_member(focus: Focus, step: Step, quorums: Collection[Any]) -> str:
    """Put a search for a record into words. Empty for any other condition.

    `any(m.acceptor == a for m in self.promises)` becomes "None of the promises has acceptor a2."
    """
    match focus.node:
        case ast.Call(
            func=ast.Name(id="any"),
            args=[
                ast.GeneratorExp(
                    elt=condition,
                    generators=[
                        ast.comprehension(
                            target=ast.Name(id=member), iter=ast.Attribute() as source, ifs=[]
                        )
                    ],
                )
            ],
        ) if not focus.is_negated:
            names = _wanted_fields(condition, member, focus)
        case _:
            return ""
    if not names:
        return ""
    wanted = {field: focus.names[name] for field, name in names.items()}
    arguments = dict(step.arguments)
    for field, name in names.items():
        if name not in arguments and any(wanted[field] in quorum for quorum in quorums):
            del wanted[field]
            return _lacks_a_quorum(source, focus, field, wanted)
    return f"None of the {words(source.attr)} has {_fields_in_words(wanted)}."


def _lacks_a_quorum(source: ast.Attribute, focus: Focus, field: str, others: dict[str, Any]) -> str:
    """Say that the records with some `others` fields must have each member of a quorum."""
    covered = {
        getattr(record, field)
        for record in evaluate(source, focus.names)
        if all(getattr(record, name) == value for name, value in others.items())
    }
    which = words(source.attr) + (f" with {_fields_in_words(others)}" if others else "")
    members = [show(each) for each in sorted(covered, key=sort_key)]
    so_far = f"they cover only {listed(members)}" if members else "there are none"
    return f"The {which} must cover a quorum. So far, {so_far}."


def _fields_in_words(fields: dict[str, Any]) -> str:
    return " and ".join(f"{words(name)} {plain(show(value))}" for name, value in fields.items())


def _wanted_fields(condition: ast.expr, member: str, focus: Focus) -> dict[str, str]:
    """`m.acceptor == a and ...` as `{"acceptor": "a", ...}`. Empty for any other condition."""
    is_several = isinstance(condition, ast.BoolOp) and isinstance(condition.op, ast.And)
    parts = condition.values if isinstance(condition, ast.BoolOp) and is_several else [condition]
    found = {}
    for part in parts:
        match part:
            case ast.Compare(
                left=ast.Attribute(value=ast.Name(id=owner), attr=field),
                ops=[ast.Eq()],
                comparators=[ast.Name(id=wanted)],
            ) if owner == member and wanted in focus.names:
                found[field] = wanted
            case _:
                return {}
    return found
