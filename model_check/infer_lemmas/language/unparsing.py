"""Writes expressions as text of the spec language."""

import itertools
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field, replace

from ionian.language import ir
from ionian.language.types import (
    EnumType,
    MapType,
    OptionType,
    RecordType,
    SetType,
    SortType,
    TupleType,
    Type,
)
from ionian.spec.language import Protocol

_CHOICE, _OR, _AND, _NOT, _COMPARISON, _OPERATION, _SUM, _PRODUCT, _ATOM = range(9)
"""How tightly an expression binds."""
CONJUNCT = _AND


class UnwritableError(Exception):
    """The expression has a part that this module does not write."""


@dataclass(frozen=True)
class _Text:
    text: str
    binding: int = _ATOM


@dataclass(frozen=True)
class Writer:
    """Writes for the body of a spec's subclass, and notes the names that must be imported."""

    spec: type[Protocol]
    classes: dict[str, type] = field(default_factory=dict)
    functions: set[str] = field(default_factory=set)
    """Names of the language."""
    names: Mapping[str, _Text] = field(default_factory=dict)
    taken: frozenset[str] = frozenset()

    def write(self, expr: ir.Expr, at_least: int = _CHOICE) -> str:
        """The text of an expression, in parentheses if it binds less tightly than asked for."""
        found = self._text(expr)
        return found.text if found.binding >= at_least else f"({found.text})"

    def generator(
        self, binders: tuple[ir.Binder, ...], body: ir.Expr, at_least: int = _CHOICE
    ) -> list[str]:
        """The parts of a generator: its body, then each `for` and each `if`."""
        inner, parts = self, []
        for binder in binders:
            domain = inner._domain(binder.domain)
            if isinstance(binder.type, TupleType) and binder.type.fields[1:]:
                inner, target = inner._unpacking(binder.name, binder.type)
            else:
                inner = inner.binding(binder.name, binder.type)
                target = inner.names[binder.name].text
            parts.append(f"for {target} in {domain}")
            parts += [f"if {inner.write(condition, _OR)}" for condition in binder.filters]
        return [inner.write(body, at_least), *parts]

    def binding(self, name: str, type_: Type) -> Writer:
        """The writer for the places where a name is bound. It picks a short, unused one."""
        wanted = [name] if name.isalpha() and len(name) == 1 else []
        short = next(n for n in itertools.chain(wanted, _names(type_)) if n not in self.taken)
        return replace(self, names={**self.names, name: _Text(short)}, taken=self.taken | {short})

    def keeping(self, parameters: Collection[str]) -> Writer:
        """The writer for the body of a method with these parameters."""
        names = {name: _Text(name) for name in parameters}
        return replace(self, names=names, taken=frozenset(parameters))

    def _unpacking(self, name: str, type_: TupleType) -> tuple[Writer, str]:
        """Like `binding`, with a name for each part of a tuple. Also gives the list of these."""
        inner = self
        for part, part_type in type_.fields:
            inner = inner.binding(f"{name}.{part}", part_type)
        target = ", ".join(inner.names[f"{name}.{part}"].text for part, _ in type_.fields)
        return replace(inner, names={**inner.names, name: _Text(f"({target})")}), target

    def bare_set(self, members: ir.Expr) -> str:
        """The text of a set in a place that also takes one of Python's own."""
        if isinstance(members, ir.SetComprehension):
            return f"{{{' '.join(self.generator(members.binders, members.element))}}}"
        return self.write(members)

    def annotation(self, parameter: ir.Binder) -> str:
        """The annotation of an action's parameter."""
        if isinstance(parameter.domain, ir.QuorumDomain):
            return self._generic("Quorum", self._imported(parameter.domain.cls))
        return self.type_text(parameter.type)

    def type_text(self, type_: Type) -> str:
        """A type as an annotation."""
        match type_:
            case TupleType(fields=fields):
                return f"tuple[{', '.join(self.type_text(each) for _, each in fields)}]"
            case SortType() | EnumType() | RecordType():
                return self._imported(type_.cls)
            case SetType(of=of):
                return self._generic("Set", self.type_text(of))
            case OptionType(of=of):
                return self._generic("Option", self.type_text(of))
            case MapType(keys=keys, value=value):
                key = ", ".join(map(self.type_text, keys))
                key = f"tuple[{key}]" if keys[1:] else key
                return self._generic("Map", f"{key}, {self.type_text(value)}")
        return "bool"

    def _generic(self, name: str, arguments: str) -> str:
        self.functions.add(name)
        return f"{name}[{arguments}]"

    def _imported(self, cls: type) -> str:
        self.classes[cls.__name__] = cls
        return cls.__name__

    def _call(self, function: str, *arguments: str) -> _Text:
        self.functions.add(function)
        return _Text(f"{function}({', '.join(arguments)})")

    def _list(self, exprs: tuple[ir.Expr, ...]) -> str:
        return ", ".join(map(self.write, exprs))

    def _domain(self, domain: ir.Domain) -> str:
        match domain:
            case ir.SortDomain(type=SortType() | EnumType() as type_):
                return self.type_text(type_)
            case ir.SetDomain(set=members):
                return self.write(members, _OR)
            case ir.QuorumDomain(cls=cls):
                return self._call("quorums", self._imported(cls)).text
            case ir.IndexDomain(sequence=sequence):
                return f"{self.write(sequence, _ATOM)}.indices()"
        raise UnwritableError(domain)

    def _infix(self, left: ir.Expr, operator: str, right: ir.Expr, binding: int) -> _Text:
        first, second = self.write(left, binding + 1), self.write(right, binding + 1)
        return _Text(f"{first} {operator} {second}", binding)

    def _text(self, expr: ir.Expr) -> _Text:
        match expr:
            case ir.Not(operand=ir.IsNone(option=option)):
                return _Text(f"{self.write(option, _ATOM)} is not None", _COMPARISON)
            case ir.Not(operand=ir.Member(element=element, set=members)):
                return self._infix(element, "not in", members, _COMPARISON)
            case ir.Not(operand=operand):
                return _Text(f"not {self.write(operand, _ATOM)}", _NOT)
            case ir.IsNone(option=option):
                return _Text(f"{self.write(option, _ATOM)} is None", _COMPARISON)
            case ir.Member(element=element, set=members):
                return self._infix(element, "in", members, _COMPARISON)
            case ir.Compare(left=left, operator=operator, right=right):
                return self._infix(left, operator, right, _COMPARISON)
            case ir.Junction(operator=operator, operands=operands):
                text = f" {operator} ".join(self.write(operand, _NOT) for operand in operands)
                return _Text(text, _OR if operator == "or" else _AND)
            case ir.Conditional(condition=condition, then=then, otherwise=otherwise):
                parts = [self.write(part, _OR) for part in (then, condition, otherwise)]
                return _Text("{} if {} else {}".format(*parts), _CHOICE)
            case ir.Quantifier(operator=operator, binders=binders, body=body):
                return _Text(f"{operator}({' '.join(self.generator(binders, body))})")
            case ir.IsQuorum(members=members, quorums=quorums):
                return self._call("is_quorum", self.bare_set(members), self._imported(quorums.cls))
            case ir.LetIn(name=name, value=value, body=body):
                return replace(self, names={**self.names, name: self._text(value)})._text(body)
            case ir.Call(helper=helper, arguments=arguments):
                return self._helper(helper, arguments)
        return self._value(expr)

    def _helper(self, helper: ir.Helper, arguments: tuple[ir.Expr, ...]) -> _Text:
        """A call of one of the spec's methods. Any other helper is written out."""
        code = getattr(getattr(self.spec, helper.name, None), "__code__", None)
        is_whole = code is not None and code.co_argcount == len(arguments) + 1  # no split tuple
        if code is not None and is_whole and code.co_firstlineno == helper.place.line:
            return _Text(f"self.{helper.name}({self._list(arguments)})")
        values = zip(helper.parameters, arguments, strict=True)
        inner = replace(self, names={name: self._text(value) for (name, _), value in values})
        return inner._text(helper.body)

    def _value(self, expr: ir.Expr) -> _Text:
        match expr:
            case ir.Name(name=name):
                return self.names[name]
            case ir.Some(value=inner) | ir.Unwrap(option=inner):
                return self._text(inner)
            case ir.Const(type=EnumType(members=members), value=int() as number):
                return _Text(f"{self.type_text(expr.type)}.{members[number]}")
            case ir.Const(type=SortType(), value=number):
                return _Text(f"{self.type_text(expr.type)}({number})")
            case ir.Const(value=value):
                return _Text(repr(value))
            case ir.Constant(name=name):
                return _Text(f"self.{name}")
            case ir.Read(variable=name, keys=keys):
                return _Text(f"self.{name}[{self._list(keys)}]" if keys else f"self.{name}")
            case ir.Field(record=ir.Name(name=whole), name=name) if f"{whole}.{name}" in self.names:
                return self.names[f"{whole}.{name}"]
            case ir.Field(record=ir.Expr(type=TupleType() as type_) as owner, name=name):
                return _Text(f"{self.write(owner, _ATOM)}{type_.selector(name)}")
            case ir.RecordExpr(type=TupleType(), fields=fields):
                return _Text(f"({self._list(fields)}{'' if fields[1:] else ','})")
            case ir.Field(record=owner, name=name) | ir.Bound(sequence=owner, which=name):
                return _Text(f"{self.write(owner, _ATOM)}.{name}")
            case ir.At(sequence=sequence, position=position):
                return _Text(f"{self.write(sequence, _ATOM)}[{self.write(position)}]")
            case ir.RecordExpr(fields=fields):
                return _Text(f"{self.type_text(expr.type)}({self._list(fields)})")
            case ir.SetExpr(elements=elements):
                return self._call("Set", f"{{{self._list(elements)}}}" if elements else "")
            case ir.SetComprehension():
                return self._call("Set", self.bare_set(expr))
            case ir.SetOperation(left=left, operator=operator, right=right):
                return self._infix(left, operator, right, _OPERATION)
        return self._number(expr)

    def _number(self, expr: ir.Expr) -> _Text:
        match expr:
            case ir.Size(of=of):
                return _Text(f"len({self.bare_set(of)})")
            case ir.SortSize(of=sort):
                return _Text(f"len({self.type_text(sort)})")
            case ir.Neighbour(of=of, by=by):
                return _Text(f"{self.write(of, _SUM)} {'+' if by > 0 else '-'} 1", _SUM)
            case ir.Extremum(operator=operator, left=left, right=right):
                return _Text(f"{operator}({self._list((left, right))})")
            case ir.Arithmetic(left=ir.Const(value=0), operator="+", right=right):
                return self._text(right)  # a loop that counts begins at 0
            case ir.Arithmetic(left=left, operator=operator, right=right):
                binding = _SUM if operator in "+-" else _PRODUCT
                text = f"{self.write(left, binding)} {operator} {self.write(right, binding + 1)}"
                return _Text(text, binding)
        raise UnwritableError(expr)


def _names(type_: Type) -> Iterator[str]:
    """Names for elements of a type: `n`, `n2`, ... for a `Node`."""
    if isinstance(type_, (SortType, EnumType)):
        first = type_.name.strip("_")[:1].lower()
    else:
        first = "q" if isinstance(type_, SetType) else "m"
    # `l` and `o` look like digits.
    first = first if first.isidentifier() and first not in "lo" else "x"
    yield first
    yield from (f"{first}{number}" for number in itertools.count(2))
