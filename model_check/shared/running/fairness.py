"""Fairness conditions: the entries of `weakly_fair` and `strongly_fair`, at a scope.

An entry such as `"send(n) or receive(n)"` is one condition for each choice of its parameters. The
condition is enabled if one of its actions is, and is met if one of them is taken.

An action may appear in several entries, so a step may meet several conditions. It has a *label*:
its action, with each argument that some entry names. A label represents a set of conditions.
"""

import itertools
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, NoReturn

from ionian.language import ir
from ionian.language.errors import LeavesScope, nearest_or
from ionian.language.introspection.parse_record import reading_of
from ionian.language.introspection.replacements import replacements
from ionian.language.types import Type, elements_of
from ionian.language.values import show, sort_key
from ionian.model_check.shared.running.evaluation import attempts
from ionian.spec.language import Protocol, SpecError, State, Step

_FORMS = 'write "action", "action(parameter)" or "one_action or another"'


@dataclass(frozen=True)
class Move:
    """A step that changes the state. `after` is None if it would leave the scope."""

    step: Step
    after: State | None


def moves_from(protocol: Protocol, state: State) -> Iterator[Move]:
    """The steps that count as possible for fairness."""
    for step, after in attempts(protocol, state):
        if isinstance(after, LeavesScope):
            yield Move(step, None)
        elif isinstance(after, State) and after != state:
            yield Move(step, after)


@dataclass(frozen=True)
class Part:
    """An action within an entry, with the parameters for which it is fair one by one."""

    action: str
    parameters: tuple[str, ...]

    def named(self, arguments: tuple[Any, ...]) -> str:
        """The text for some arguments: `send(n=n1)`."""
        pairs = zip(self.parameters, arguments, strict=True)
        given = ", ".join(f"{name}={show(value)}" for name, value in pairs)
        return f"{self.action}({given})" if given else self.action


@dataclass(frozen=True)
class Entry:
    """Actions that are fair together. Their parameters correspond by position."""

    parts: tuple[Part, ...]
    types: tuple[Type, ...]
    strong: bool


@dataclass(frozen=True)
class Declaration:
    """The labels of a fair action: the parameters that tell them apart, and the first label."""

    action: str
    parameters: tuple[tuple[str, int], ...]
    """Each with the number of its values."""
    first: int


@dataclass(frozen=True)
class _Condition:
    entry: Entry
    arguments: tuple[Any, ...]


class Fairness:
    """The fairness conditions of a protocol at its scope, and the labels of its steps.

    Both are numbered from 0. Each entry that names an action in `without` is ignored.
    """

    def __init__(self, protocol: Protocol, without: tuple[str, ...] = ()) -> None:
        self.protocol = protocol
        self.without = without
        written = read_entries(protocol)
        _check_unfair(protocol, written, without)
        self.entries = list(_switched_on(protocol, written))
        conditions = [
            _Condition(entry, arguments)
            for entry in self.entries
            for arguments in self._choices(entry.types)
        ]
        self.names = [" or ".join(p.named(c.arguments) for p in c.entry.parts) for c in conditions]
        self.strong = [condition.entry.strong for condition in conditions]
        self.ignored = frozenset(
            number
            for number, condition in enumerate(conditions)
            if any(part.action in without for part in condition.entry.parts)
        )
        """The numbers of the conditions that do not count."""
        self.declared: dict[str, Declaration] = {}
        self.conditions: list[frozenset[int]] = []
        """For each label, the conditions that its steps meet."""
        numbers = {condition: number for number, condition in enumerate(conditions)}
        for action in fair_actions(self.entries):
            self._declare(action, numbers)

    def _choices(self, types: tuple[Type, ...]) -> Iterator[tuple[Any, ...]]:
        return itertools.product(*(elements_of(t, self.protocol.context.sizes) for t in types))

    def _declare(self, action: str, numbers: Mapping[_Condition, int]) -> None:
        """Number the labels of an action."""
        mentions = [(e, part) for e in self.entries for part in e.parts if part.action == action]
        types = {
            name: type_
            for entry, part in mentions
            for name, type_ in zip(part.parameters, entry.types, strict=True)
        }
        sizes = self.protocol.context.sizes
        counts = tuple((name, len(elements_of(type_, sizes))) for name, type_ in types.items())
        self.declared[action] = Declaration(action, counts, len(self.conditions))
        for arguments in self._choices(tuple(types.values())):
            chosen = dict(zip(types, arguments, strict=True))
            met = (
                _Condition(entry, tuple(chosen[name] for name in part.parameters))
                for entry, part in mentions
            )
            self.conditions.append(frozenset(numbers[condition] for condition in met))

    def of(self, step: Step) -> int:
        """The label of a step; -1 if its action is not fair."""
        declared = self.declared.get(step.action)
        if declared is None:
            return -1
        chosen, number = dict(step.arguments), 0
        for name, size in declared.parameters:
            number = number * size + int(sort_key(chosen[name]))
        return declared.first + number

    def met_by(self, step: Step) -> frozenset[int]:
        """The conditions that a step belongs to."""
        label = self.of(step)
        return self.conditions[label] if label >= 0 else frozenset()


def fair_actions(entries: list[Entry]) -> list[str]:
    """The actions that some entries name, each once."""
    return list(dict.fromkeys(part.action for entry in entries for part in entry.parts))


def _check_unfair(protocol: Protocol, entries: list[Entry], without: tuple[str, ...]) -> None:
    fair = fair_actions(entries)
    for name in without:
        if name not in fair:
            found = f"{protocol.ir.name} has no fairness for `{name}`"
            raise SpecError(f"{found}; it declares fairness for {', '.join(fair) or 'no action'}")


def _switched_on(protocol: Protocol, entries: list[Entry]) -> Iterator[Entry]:
    """The entries without the actions that a switch has taken out. These are never possible."""
    present = {action.name for action in protocol.ir.actions}
    for entry in entries:
        if parts := tuple(part for part in entry.parts if part.action in present):
            yield Entry(parts, entry.types, entry.strong)


def read_entries(protocol: Protocol | type[Protocol]) -> list[Entry]:
    """The entries of both lists. Raises SpecError for one that is wrong."""
    found: list[Entry] = []
    for name, strong in (("weakly_fair", False), ("strongly_fair", True)):
        texts = getattr(protocol, name)
        if not isinstance(texts, tuple | list) or not all(isinstance(text, str) for text in texts):
            instead = f'write {name} = ("action",) with the comma, or ("one_action or another",)'
            raise protocol.ir.place.error(f"`{name}` is not a tuple of strings; {instead}")
        for text in texts:
            entry = _EntryReader(protocol, text).read(strong)
            if any(set(entry.parts) == set(other.parts) for other in found):
                raise protocol.ir.place.error(f"fairness: `{text}` is listed twice; remove one")
            found.append(entry)
    return found


class _EntryReader:
    """Reads the text of one entry."""

    def __init__(self, protocol: Protocol | type[Protocol], text: str) -> None:
        self.text, self.place = text, protocol.ir.place
        self.spec = protocol if isinstance(protocol, type) else type(protocol)
        self.actions = {a.name: a for a in reading_of(self.spec).whole.actions}

    def read(self, strong: bool) -> Entry:
        parts = tuple(p for text in re.split(r"\s+or\s+", self.text) for p in self._parts(text))
        types, *others = map(self._types, parts)
        if any(other != types for other in others):
            instead = "name parameters of the same types in each, or write an entry for each action"
            self._refuse(f"`{self.text}` names different parameters in its actions; {instead}")
        return Entry(parts, types, strong)

    def _parts(self, text: str) -> list[Part]:
        """The named action, or those that replace it and pass the named parameters on."""
        found = re.fullmatch(r"(\w+)(?:\(([\w, ]+)\))?", text)
        heirs = replacements(self.spec, found[1]) if found else []
        if found is None or not (heirs or found[1] in self.actions):
            joins = re.search(r"[|+&]|\\/|\sand\s|^[^(]*,", text)
            instead = _FORMS if joins else nearest_or(text, self.actions, _FORMS)
            self._refuse(f"`{text}` names no action; {instead}")
        names = tuple(name.strip() for name in (found[2] or "").split(",") if name.strip())
        if len(set(names)) < len(names):
            self._refuse(f"`{text}` names a parameter twice; name each once")
        for heir in (heir for heir in heirs if not heir.passed.keys() >= set(names)):
            problem = f"`{heir.caller}` replaces `{found[1]}`, but has other parameters"
            self._refuse(f"`{text}`: {problem}; write an entry for `{heir.caller}`")
        passed_on = [Part(h.caller, tuple(h.passed[name] for name in names)) for h in heirs]
        return passed_on or [Part(found[1], names)]

    def _types(self, part: Part) -> tuple[Type, ...]:
        binders = {binder.name: binder for binder in self.actions[part.action].parameters}
        for name in part.parameters:
            if name not in binders or not isinstance(binders[name].domain, ir.SortDomain):
                found = f"`{name}` is not a parameter of `{part.action}` that ranges over a sort"
                self._refuse(f"`{self.text}`: {found}; leave it out")
        return tuple(binders[name].type for name in part.parameters)

    def _refuse(self, message: str) -> NoReturn:
        raise self.place.error(f"fairness: {message}")
