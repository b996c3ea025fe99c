"""Reads a step as a script names it, such as `handle_request_vote(n=n2, m.term=1)`.

That is the text which reports print, but any argument or field may be left out, and `m.term=1` is
short for `m=RequestVote(term=1)`. Names and values are checked against the action's types.
Otherwise a misspelled step would fit nothing, and so look like one that the spec refuses.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ionian.language import ir
from ionian.language.element_names import distinct_prefix
from ionian.language.errors import nearest_or
from ionian.language.execution.action_arguments import values_in
from ionian.language.types import (
    BoolType,
    EnumType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    content_of,
    elements_of,
)
from ionian.language.values import show
from ionian.language.values.context import activate
from ionian.model_check.shared.words.wording import abridged
from ionian.spec.language import IonianError, Protocol, Sort, Step

_CALL = re.compile(r"(\w+)\s*(?:\((.*)\))?", re.DOTALL)
_ARGUMENT = re.compile(r"([\w.]+)\s*=\s*(.+)", re.DOTALL)

type _Test = Callable[[Any], bool]


class StepError(IonianError):
    """A text names no step that the spec could have in this scope."""


@dataclass(frozen=True)
class StepPattern:
    """An action, and what a script says about its arguments."""

    action: ir.Action
    tests: list[tuple[str, _Test]]
    unchecked: Sequence[str] = ()
    """The values that are only compared as text, such as a whole sequence."""

    def fits(self, step: Step) -> bool:
        """Whether a step of the action has the given arguments."""
        arguments = dict(step.arguments)
        return all(test(arguments[name]) for name, test in self.tests)


@dataclass(frozen=True)
class _Reading:
    sizes: Mapping[type, int]
    unchecked: list[str] = field(default_factory=list)


def parse_step(protocol: Protocol, text: str) -> StepPattern:
    """The pattern in a text. Its action may be `init`. Raises StepError."""
    actions = {action.name: action for action in (protocol.ir.init, *protocol.ir.actions)}
    try:
        call = _CALL.fullmatch(text.strip())
        if call is None:
            raise StepError("this is not one step; write action(parameter=value, ...)")
        action = _named(call[1], actions, protocol.ir.name, "action")
        types = {binder.name: binder.type for binder in action.parameters}
        reading = _Reading(protocol.context.sizes)
        tests = list(_tests(call[2] or "", types, action.name, reading))
        _check_quorums(protocol, action, dict(tests))
        return StepPattern(action, tests, reading.unchecked)
    except StepError as error:
        raise StepError(f"`{text}`: {error}") from None


def _check_quorums(protocol: Protocol, action: ir.Action, tests: Mapping[str, _Test]) -> None:
    """A quorum has the type of a set, but steps have only the minimal quorums."""
    activate(protocol.context)
    for binder in action.parameters:
        if isinstance(binder.domain, ir.QuorumDomain) and binder.name in tests:
            quorums = values_in(binder.domain, {}, {})
            if not any(map(tests[binder.name], quorums)):
                some = ", ".join(abridged([*map(show, quorums)], 4))
                raise StepError(f"`{binder.name}` must be a minimal quorum: {some}")


def _named[T](name: str, known: Mapping[str, T], owner: str, kind: str) -> T:
    if name not in known:
        otherwise = f"it has {', '.join(known) or 'none'}"
        raise StepError(f"{owner} has no {kind} `{name}`; {nearest_or(name, known, otherwise)}")
    return known[name]


def _tests(
    text: str, types: Mapping[str, Type], owner: str, reading: _Reading
) -> Iterator[tuple[str, _Test]]:
    """A test for each `name=value` between the parentheses of an action or a record."""
    given: list[str] = []
    for item in _items(text):
        argument = _ARGUMENT.fullmatch(item)
        if argument is None:
            raise StepError(f"`{item}` has no name; write {'=..., '.join(types)}=...")
        whole = f"{argument[1]}."
        if any(whole.startswith(each) or each.startswith(whole) for each in given):
            raise StepError(f"`{argument[1]}` is given twice; write it once")
        given.append(whole)
        name, _, path = argument[1].partition(".")
        type_ = _named(name, types, owner, "parameter or field")
        if path:
            yield name, _fields_test(type_, f"{path}={argument[2]}", reading)
        else:
            yield name, _value_test(type_, argument[2], reading)


def _fields_test(type_: Type, text: str, reading: _Reading) -> _Test:
    match content := content_of(type_):
        case RecordType():
            types = dict(content.fields)
        case SeqType() | WindowType():
            types = {"last": content.index}
        case _:
            types = {}
    tests = list(_tests(text, types, str(content), reading))
    return lambda value: value is not None and all(t(getattr(value, name)) for name, t in tests)


def _value_test(type_: Type, text: str, reading: _Reading) -> _Test:
    call = _CALL.fullmatch(text)
    match type_:
        case OptionType() if text == "None":
            return lambda value: value is None
        case OptionType(of=of):
            test = _value_test(of, text, reading)
            return lambda value: value is not None and test(value)
        case SortType() | EnumType() | BoolType():
            wanted = _element(type_, text, reading)
            return lambda value: bool(value == wanted)
        case RecordType(name=name) if call and call[1] == name:
            return _fields_test(type_, call[2] or "", reading)
        case RecordType() if not text.startswith("("):
            raise StepError(f"`{text}` is no {type_}; write {type_}(field=value, ...)")
        case SetType(of=of):
            if text[0] + text[-1] != "{}":
                raise StepError(f"`{text}` is no set; write its members between braces")
            written = dict.fromkeys(_items(text[1:-1]))
            tests = [_value_test(of, member, reading) for member in written]
            return lambda members: (
                len(members) == len(tests) and all(any(map(test, members)) for test in tests)
            )
    reading.unchecked.append(text)
    return lambda value: "".join(show(value).split()) == "".join(text.split())


def _element(type_: Type, text: str, reading: _Reading) -> Any:
    elements = elements_of(type_, reading.sizes)
    for element in elements:
        # Where two sorts share their initial, commands print `reader1` for `r1`.
        is_unordered = isinstance(element, Sort)
        in_full = f"{distinct_prefix(type(element))}{element.number + 1}" if is_unordered else ""
        if text in (show(element), repr(element), in_full):
            return element
    raise StepError(f"this scope has no {type_} `{text}`; it has {', '.join(map(show, elements))}")


def _items(text: str) -> list[str]:
    """The parts between the commas that no bracket encloses."""
    items, depth = [""], 0
    for character in text:
        depth += (character in "([{") - (character in ")]}")
        if depth < 0:
            break
        if character == "," and depth == 0:
            items.append("")
        else:
            items[-1] += character
    if depth:
        raise StepError("its brackets do not match; write one step in each string")
    return [item.strip() for item in items if item.strip()]
