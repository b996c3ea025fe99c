"""Three recursive functions that give a value, a change and some tests for any type, as text."""

import itertools
import re
from collections import defaultdict
from collections.abc import Iterator
from random import Random

from ionian.language.types import (
    BoolType,
    EnumType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    TupleType,
    Type,
    WindowType,
)
from tests.model_check.all_methods.kinds import GRADE, INDEX, is_element


class Names:
    """The expressions that are at hand in one method of a spec, by type."""

    def __init__(self, chance: Random, known: dict[Type, list[str]], helpers: list[str]):
        self.chance, self.helpers = chance, helpers
        self.known = defaultdict(list, {type_: list(texts) for type_, texts in known.items()})
        self.parameters: list[tuple[str, Type]] = []
        """Those that the method must gain."""
        self._numbers = itertools.count()

    def odds(self, share: float) -> bool:
        return self.chance.random() < share

    def fresh(self) -> str:
        return f"x{next(self._numbers)}"

    def plus(self, *named: tuple[str, Type]) -> "Names":
        """The names inside a comprehension that binds some more."""
        inner = Names(self.chance, self.known, self.helpers)
        inner.parameters, inner._numbers = self.parameters, self._numbers
        for name, type_ in named:
            inner.known[type_].append(name)
        return inner

    def parameter(self, type_: Type) -> str:
        self.parameters.append((name := f"given{len(self.parameters)}", type_))
        return name

    def at_hand(self, type_: Type) -> list[str]:
        return self.known[type_] + [name for name, other in self.parameters if other == type_]

    def learn(self, text: str, type_: Type) -> None:
        """Make a value and its fields available."""
        self.known[type_].append(text)
        if isinstance(type_, RecordType):
            for name, part in type_.fields:
                self.learn(text + type_.selector(name), part)

    def helper(self, result: Type, body: str, **arguments: tuple[str, Type]) -> str:
        """The call of a new function. Its annotations give a type to None, `[]` and `Set()`."""
        name = f"helper{len(self.helpers)}"
        declared = ", ".join(f"{each}: {type_}" for each, (_, type_) in arguments.items())
        self.helpers.append(f"def {name}({declared}) -> {result}:\n    return {body}\n")
        return f"{name}({', '.join(text for text, _ in arguments.values())})"


def literals(type_: Type) -> list[str]:
    match type_:
        case BoolType():
            return ["False", "True"]
        case EnumType(members=members):
            return [f"{type_}.{member}" for member in members]
        case SortType(ordered=True):
            return [f"{type_}(0)", f"{type_}(1)"]
    return []


def value(type_: Type, names: Names, empty: float = 0.15) -> str:
    """Some value. `empty` is the chance of None or an empty collection, at each level."""
    if (at_hand := names.at_hand(type_)) and (names.odds(0.8) or _is_unordered(type_)):
        return names.chance.choice(at_hand)
    match type_:
        case RecordType(fields=fields):
            return _built(type_, [value(part, names, empty) for _, part in fields])
        case OptionType() if names.odds(empty):
            return names.helper(type_, "None")
        case OptionType(of=of):
            return names.helper(type_, "x", x=(value(of, names, empty), of))
        case SetType() if names.odds(empty):
            return names.helper(type_, "Set()")
        case SetType(of=of):
            return f"Set({{{value(of, names, empty)}}})"
        case SeqType() if names.odds(empty):
            return names.helper(type_, "[]")
        case SeqType(of=of):
            return names.helper(type_, "[x]", x=(value(of, names, empty), of))
        case WindowType(of=of):
            whole = SeqType(INDEX, of)
            after = names.chance.choice(["Index(0)", "Index(0)", "s.last"])
            body = f"s.window({after}, s.last)"
            return names.helper(type_, body, s=(value(whole, names, empty), whole))
        case MapType(keys=keys, value=entry):
            bound = [(names.fresh(), key) for key in keys]
            return _mapped(bound, value(entry, names.plus(*bound), empty))
    return names.parameter(type_) if _is_unordered(type_) else names.chance.choice(literals(type_))


def changed(type_: Type, old: str, names: Names) -> str:
    """A value that depends on an old one. It fits the scope, as history must."""
    pick = names.chance.choice
    if names.odds(0.15):
        return value(type_, names)
    match type_:
        case BoolType():
            return pick([f"(not {old})", "True"])
        case SortType(ordered=True):
            return pick([f"max({old}, {value(type_, names)})", f"min({old} + 1, {type_}(1))"])
        case EnumType():
            first, second = names.chance.sample(literals(type_), 2)
            return f"({first} if {old} == {second} else {second})"
        case RecordType(fields=fields):
            parts, chosen = [(old + type_.selector(n), part) for n, part in fields], pick(fields)
            return _built(
                type_,
                [
                    changed(part, text, names) if field == chosen or names.odds(0.4) else text
                    for (text, part), field in zip(parts, fields, strict=True)
                ],
            )
        case OptionType(of=of):
            other = changed(of, old, names) if names.odds(0.7) else "None"
            return f"({value(type_, names, 0)} if {old} is None else {other})"
        case SetType(of=of):
            return f"({old} {pick('|||^')} Set({{{value(of, names)}}}))"
        case SeqType():
            return _appended(type_, old, names)
        case MapType(keys=keys, value=entry):
            bound = [(names.fresh(), key) for key in keys]
            here = " and ".join(f"{name} == {value(key, names)}" for name, key in bound)
            before = f"{old}[{', '.join(name for name, _ in bound)}]"
            return _mapped(bound, f"{changed(entry, before, names)} if {here} else {before}")
    return value(type_, names)


def tests(type_: Type, text: str, names: Names) -> Iterator[str]:
    """Conditions that tell the values of an expression apart. None of them can be undefined."""
    if not is_element(type_) and not _is_map_variable(text, type_):
        others = (each for each in names.at_hand(type_) if not _is_map_variable(each, type_))
        yield from (f"{text} == {other}" for other in others if other != text)
    match type_:
        case BoolType():
            yield text
        case SortType() | EnumType():
            is_ordered = type_.ordered or type_ == GRADE
            for other in (*names.at_hand(type_), *literals(type_)):
                if other != text:
                    operator = names.chance.choice(["==", "<", ">"]) if is_ordered else "=="
                    yield f"{text} {operator} {other}"
        case RecordType(fields=fields):
            for name, part in fields:
                yield from tests(part, text + type_.selector(name), names)
                names = names.plus((text + type_.selector(name), part))
        case OptionType(of=of):
            yield f"{text} is None"
            yield from (f"({text} is not None and {test})" for test in tests(of, text, names))
        case SetType(of=of):
            yield f"bool({text})"
            yield from (f"{member} in {text}" for member in names.at_hand(of))
            yield from _quantified(of, text, names)
        case SeqType(of=of) | WindowType(of=of):
            yield from (f"{text}.last > Index(0)", f"{text}.last > Index(1)")
            yield from _quantified(of, text, names)
            for test in tests(of, f"{text}[{text}.last]", names):
                start = "Index(0)" if isinstance(type_, SeqType) else f"{text}.after"
                yield f"({text}.last > {start} and {test})"
        case MapType():
            yield from _of_entries(type_, text, names)


def _of_entries(type_: MapType, text: str, names: Names) -> Iterator[str]:
    for keys in itertools.product(*(names.at_hand(key) or literals(key) for key in type_.keys)):
        yield from tests(type_.value, f"{text}[{', '.join(keys)}]", names)
    bound = [(names.fresh(), key) for key in type_.keys]
    entry = f"{text}[{', '.join(name for name, _ in bound)}]"
    for test in tests(type_.value, entry, names.plus(*bound)):
        yield f"{names.chance.choice(['any', 'all'])}({test} {_loops(bound)})"


def _quantified(of: Type, collection: str, names: Names) -> Iterator[str]:
    name = names.fresh()
    for test in tests(of, name, names):
        yield f"{names.chance.choice(['any', 'all'])}({test} for {name} in {collection})"


def _appended(type_: SeqType, old: str, names: Names) -> str:
    when_full = names.chance.choice(["s", "s", "[x]", "s.tail.append(x)"])
    body = f"s.append(x) if s.last < Index(2) else {when_full}"
    return names.helper(type_, body, s=(old, type_), x=(value(type_.of, names), type_.of))


def _is_map_variable(text: str, type_: Type) -> bool:
    """The language compares only the entries of such a map."""
    return isinstance(type_, MapType) and re.fullmatch(r"self\.\w+|ROW", text) is not None


def _is_unordered(type_: Type) -> bool:
    return isinstance(type_, SortType) and not type_.ordered


def _built(type_: RecordType, parts: list[str]) -> str:
    return (
        f"({', '.join(parts)},)" if isinstance(type_, TupleType) else f"{type_}({', '.join(parts)})"
    )


def _loops(bound: list[tuple[str, Type]]) -> str:
    return " ".join(f"for {name} in {key}" for name, key in bound)


def _mapped(bound: list[tuple[str, Type]], entry: str) -> str:
    key = ", ".join(name for name, _ in bound)
    return f"Map({{({key}): {entry} {_loops(bound)}}})"
