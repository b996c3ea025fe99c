"""Says what each symbol of a query means in the spec.

`encoding/values.py` splits a variable into functions and relations. This module follows the types
in the same way, and writes the Python expression for each part. The arguments are a, b, c, ...
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from ionian.language import ir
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
    closure,
)
from ionian.model_check.prove.encoding.sorts import is_interned
from ionian.model_check.prove.encoding.values import Shape, shapes
from ionian.model_check.prove.smt_lib.names import without_marks
from ionian.model_check.prove.smt_lib.terms import Symbol

_OF_THE_ENCODING = {
    r"(.*)!earlier(.*)": r"\1\2 as it was before the step",
    r"le_.*": "a <= b",
    r"plus!.*": "a + b, or the greatest element if that is less",
    r"minus!.*": "a - b, or the least element if that is more",
    r"(.*)_0": r"the least \1",
    r"in_quorum_.*": "b is a member of the quorum a",
    r"in_group!.*": "b is a member of the set a",
    r"inside!(.*)": r"a is in the bounds of \1",
    r"any_(.*)": r"an arbitrary \1, for places where the value does not matter",
    r"switch!(.*)": r"the switch \1 is on",
    r"fixed!(.*)": r"the constant \1",
    r"init!(.*)": r"the parameter \1 of init",
    r"test!(.*)": r"the helper \1 is true of these arguments",
    r"passes!.*": "the set passes the threshold of a comparison in the spec",
    r"in(\d)!.*": r"b is a member of a, which is set number \1 of a comparison of counts",
    r"size!(.*)": r"len(\1)",
    r"constant!(.*)": r"the constant \1",
    r"sizes!.*": "a comparison of sizes and constants is true",
}
"""The symbols that are no part of a variable, by a pattern for their names."""


@dataclass(frozen=True)
class _Part:
    """A part of a variable, with a name that a reader can decode."""

    name: str
    expression: str
    keys: int
    readable: str = ""


def argument(number: int) -> str:
    """What a comment calls an argument."""
    return chr(ord("a") + number) if number < 26 else f"a{number}"


class Meanings:
    """The meanings of the symbols in the queries of one protocol."""

    def __init__(self, protocol: ir.ProtocolIR) -> None:
        self._parts: dict[str, _Part] = {}
        for variable in protocol.variables:
            keys = ", ".join(map(argument, range(len(variable.keys))))
            whole = f"{variable.name}[{keys}]" if keys else variable.name
            self._add(_Part(variable.name, whole, len(variable.keys)), variable.value_type)
        for record in closure([variable.type for variable in protocol.variables]):
            if isinstance(record, RecordType) and is_interned(record):
                for name, type_ in record.fields:
                    self._add(_Part(f"{record.name}.{name}", f"a.{name}", 1), type_)

    def _add(self, whole: _Part, type_: Type) -> None:
        self._parts.update((part.name, part) for part in _parts_of(whole, type_))

    def name_of(self, symbol: Symbol) -> str:
        """The name for a symbol that belongs to no single query."""
        part = self._parts.get(symbol.name)
        return (part and part.readable) or without_marks(symbol.name)

    def meaning_of(self, symbol: Symbol) -> str:
        """What the symbol, applied to a, b, ..., means. Empty if that is unknown."""
        if part := self._parts.get(symbol.name.removesuffix("!")):
            is_relation = len(symbol.domain) > part.keys
            return f"{part.expression} == {argument(part.keys)}" if is_relation else part.expression
        for pattern, meaning in _OF_THE_ENCODING.items():
            if found := re.fullmatch(pattern, symbol.name):
                return found.expand(meaning)
        return ""


def _parts_of(whole: _Part, type_: Type) -> Iterator[_Part]:
    def part(suffix: str, tail: str, more_keys: int = 0) -> _Part:
        return _Part(f"{whole.name}.{suffix}", whole.expression + tail, whole.keys + more_keys)

    following = argument(whole.keys)
    match type_:
        case OptionType(of=of):
            yield part("none", " is None")
            yield from _parts_of(part("value", ""), of)
        case RecordType(fields=fields) if not is_interned(type_):
            for name, field in fields:
                yield from _parts_of(part(name, f".{name}"), field)
        case SetType(of=of):
            yield from _relations_of_set(whole, of)
        case SeqType(of=of) | WindowType(of=of):
            yield part("last", ".last")
            yield part("after", ".after")
            yield from _parts_of(part("entry", f"[{following}]", 1), of)
        case SortType():
            yield whole
            yield part("above", f" > {following}", 1)
        case _:
            yield whole


def _relations_of_set(whole: _Part, element: Type) -> Iterator[_Part]:
    if is_interned(element):
        expression = f"{argument(whole.keys)} in {whole.expression}"
        yield _Part(whole.name, expression, whole.keys + 1)
        return
    for shape, _ in shapes(element):
        member = _Member(shape, whole.keys)
        expression = f"{member.text_of(element, '')} in {whole.expression}"
        name = whole.name + "".join(f"#{int(each)}" for each in shape)
        yield _Part(name, expression, member.keys, "/".join((whole.name, *member.fixed)))


class _Member:
    """Writes the members of a set that have one shape, such as all replies that grant a vote."""

    def __init__(self, shape: Shape, keys: int) -> None:
        self._shape = iter(shape)
        self.keys = keys
        self.fixed: list[str] = []
        """The fields that have the same value in all these members."""

    def text_of(self, type_: Type, field: str) -> str:
        """The expression for a member, or for one of its fields."""
        match type_:
            case RecordType(name=record, fields=fields):
                texts = [f"{name}={self.text_of(each, name)}" for name, each in fields]
                return f"{record}({', '.join(texts)})"
            case OptionType(of=of):
                return self._fix(field, "None") if next(self._shape) else self.text_of(of, field)
            case BoolType():
                return self._fix(field, str(bool(next(self._shape))))
            case EnumType(members=members):
                return self._fix(field, members[next(self._shape)])
        self.keys += 1
        return argument(self.keys - 1)

    def _fix(self, field: str, value: str) -> str:
        self.fixed.append(f"{field}={value}" if field else value)
        return value
