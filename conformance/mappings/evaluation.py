"""Computes the steps and the facts of a mapping function.

With formulas, both branches of an `if` are evaluated, each under its condition. So an operation
may meet a value that the condition excludes. Its result is then None, which counts as false, just
like an entry beyond the end of a log. Plain values follow the same rules.
"""

import ast
import operator
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial, reduce
from typing import Any, NamedTuple, cast

from ionian.conformance.mappings.node_sets import Item, Nodes, Sets
from ionian.conformance.mappings.reading import MappingFunction
from ionian.conformance.mappings.set_syntax import Loop, is_over_followers
from ionian.language import ir
from ionian.spec.language import SpecError

_OPERATORS: Mapping[type, Callable[[Any, Any], Any]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Lt: operator.lt,
    ast.LtE: operator.le,
    ast.Gt: operator.gt,
    ast.GtE: operator.ge,
}


class Logic:
    """The operations on plain values. The proof replaces them with those on formulas."""

    def all_of(self, *conditions: bool) -> bool:
        """`and`."""
        return all(conditions)

    def not_(self, condition: bool, /) -> bool:
        """`not`."""
        return not condition

    def truth(self, value: object) -> bool:
        """`bool`."""
        return bool(value)

    def same(self, a: object, b: object) -> bool:
        """`==`, and also `is`."""
        return a == b

    def either(self, condition: bool, a: object, b: object) -> object:
        """`a if condition else b`."""
        return a if condition else b

    def length(self, value: Any, /) -> int:
        """`len`."""
        return len(value)

    def attribute(self, thing: object, name: str) -> object:
        """`thing.name`. This is the only operation that may run the core's code."""
        return getattr(thing, name)

    def apply(self, function: Callable[..., object], *values: object) -> object:
        """The result of a function; None if an argument is None."""
        return None if any(value is None for value in values) else function(*values)

    def sets(self) -> Sets:
        """The operations on sets, for one evaluation."""
        return Sets(self)


class Step(NamedTuple):
    """A step of the node. The arguments, without the node itself, are values of the code."""

    when: bool
    action: str
    arguments: tuple[object, ...]


class Member(NamedTuple):
    """That a set of the spec has a record."""

    when: bool
    variable: str
    record: object
    place: ir.Place
    given: bool = True
    """What a claim of it may take for granted (`Sets.end_assertion`)."""


class Holds(NamedTuple):
    """Any other assertion, with the conditions around it."""

    formula: bool
    place: ir.Place
    given: bool = True
    """As in `Member`."""


type Effect = Step | Member | Holds


def _no_variables(name: str, keys: tuple[int, ...]) -> object:
    raise AssertionError("only a clause reads the spec")


@dataclass(frozen=True)
class Subject:
    """What a function is evaluated on."""

    logic: Logic
    node: object = None
    m: object = None
    special: Mapping[str, object] | None = None
    """The values of `node.id` and `node.role`, which need not be those of the node's fields."""
    followers: Sequence[tuple[bool, object]] = ()
    """Each object that is among `node.followers` if its condition holds."""
    read: Callable[[str, tuple[int, ...]], object] = _no_variables
    """A variable of the spec, in the code's values. A log has `last`, and `at(index)`."""
    convert: Callable[[object], object] | None = None
    """What a record of the code stands for, such as the number of a ballot."""

    def field(self, name: str) -> object:
        """A field of the node."""
        special = self.special or {}
        return special[name] if name in special else self.logic.attribute(self.node, name)

    def converted(self, value: object) -> Any:
        """A value of the code as a function passes it on."""
        return self.logic.apply(self.convert, value) if self.convert else value


def evaluate(function: MappingFunction, subject: Subject, sets: Sets | None = None) -> list[Effect]:
    """The steps and assertions of a function, in order. Raises SpecError for an unknown field."""
    evaluation = _Evaluation(function, subject, sets or subject.logic.sets(), {"m": subject.m})
    return list(evaluation.run(function.body, True))


@dataclass(frozen=True)
class _Evaluation:
    function: MappingFunction
    subject: Subject
    sets: Sets
    names: Mapping[str, object]

    def _with(self, name: str, value: object) -> _Evaluation:
        return replace(self, names={**self.names, name: value})

    def _place(self, at: ast.stmt | ast.expr) -> ir.Place:
        return ir.Place(self.function.place.file, at.lineno, at.col_offset + 1)

    def run(self, body: Sequence[ast.stmt], when: bool) -> Iterator[Effect]:
        scope, logic = self, self.subject.logic
        is_paired = self.sets.pairs_states and self.function.set_syntax.sets
        for statement in body if when is not False or is_paired else ():
            match statement:
                case ast.If(test, then, otherwise):
                    holds = scope._test(test)
                    yield from scope.run(then, logic.all_of(when, holds))
                    if otherwise:
                        yield from scope.run(otherwise, logic.all_of(when, logic.not_(holds)))
                case ast.Assign([ast.Name(name)], value):
                    scope = scope._with(name, scope._unconverted(value))
                case ast.Expr(ast.Call(ast.Attribute(_, action), arguments)):
                    if action not in self.function.leader_actions:
                        arguments = arguments[1:]
                    yield Step(when, action, tuple(map(scope._value, arguments)))
                case ast.Assert():
                    yield scope._assertion(statement, when)
                case ast.For(body=inner):
                    for is_there, inside in scope._iterations(statement):
                        with self.sets.within_a_loop():
                            effects = [*inside.run(inner, logic.all_of(when, is_there))]
                        yield from effects

    def _assertion(self, statement: ast.Assert, when: bool) -> Member | Holds:
        logic, place = self.subject.logic, self._place(statement)
        self.sets.begin_assertion()
        match statement.test:
            case ast.Compare(record, [ast.In()], [ast.Attribute(ast.Name("spec"), variable)]):
                value = self._value(record)
                return Member(when, variable, value, place, self.sets.end_assertion(False))
        fails = logic.all_of(when, logic.not_(self._test(statement.test)))
        given = self.sets.end_assertion(self._says_empty(statement.test))
        return Holds(logic.not_(fails), place, given)

    def _says_empty(self, test: ast.expr) -> bool:
        """Whether a test says only that some sets are empty. A subset is such a test."""
        match test := self._meaning(test):
            case ast.BoolOp(ast.And(), operands):
                return all(map(self._says_empty, operands))
            case ast.UnaryOp(_, nodes) | ast.Compare(
                ast.Call(ast.Name("len"), [nodes]), [ast.Eq()], [ast.Constant(0)]
            ):
                return nodes in self.function.set_syntax.sets
        return False

    def _meaning(self, node: ast.expr) -> ast.expr:
        meanings = self.function.set_syntax.meanings
        return self._meaning(meanings[node]) if node in meanings else node

    def _iterations(self, statement: ast.For) -> list[tuple[bool, _Evaluation]]:
        loop = self.function.set_syntax.loops[statement]
        if is_over_followers(statement):
            return [(is_one, self._with(loop.value, p)) for is_one, p in self.subject.followers]
        items = self._value(loop.over).items
        return [(x.is_there, self._at(loop, x)) for x in items if x.is_there is not False]

    def _at(self, loop: Loop, item: Item) -> _Evaluation:
        return self._with(loop.node, item.node)._with(loop.value, item.value)

    def _nodes(self, node: ast.expr) -> Nodes:
        """The value of an expression that holds nodes."""
        sets = self.sets
        match node:
            case ast.Name(name):
                return cast("Nodes", self.names[name])
            case ast.Set(items) | ast.Tuple(items) | ast.List(items):
                return sets.listed([(True, self._value(item)) for item in items])
            case ast.BinOp(left, how, right):
                operations = {ast.BitOr: sets.union, ast.BitAnd: sets.intersection}
                operation = operations.get(type(how), sets.difference)
                return operation(self._value(left), self._value(right))
            case ast.SetComp(_, [head]):
                loop = self.function.set_syntax.loops[head]
                whole = self._value(loop.over)
                with sets.within_a_loop():
                    passes = [self._passes(head, loop, item) for item in whole.items]
                return sets.selected(whole, passes)
        return sets.held(self._computed(node))

    def _passes(self, head: ast.comprehension, loop: Loop, item: Item) -> bool:
        if item.is_there is False:
            return False
        return self.subject.logic.all_of(*map(self._at(loop, item)._test, head.ifs))

    def _test(self, node: ast.expr) -> bool:
        logic = self.subject.logic
        match node := self._meaning(node):
            case ast.BoolOp(ast.And(), operands):
                return logic.all_of(*map(self._test, operands))
            case ast.BoolOp(ast.Or(), operands):
                return logic.not_(logic.all_of(*map(logic.not_, map(self._test, operands))))
            case ast.UnaryOp(_, operand):
                return logic.not_(self._test(operand))
            case ast.Compare(item, [ast.In()], [whole]):
                return self.sets.has(self._value(whole), self._value(item))
            case ast.Compare(left, operators, others):
                values = [*map(self._value, (left, *others))]
                try:
                    return logic.all_of(*map(self._compare, operators, values, values[1:]))
                except TypeError as error:  # such as `node.role > 0`
                    raise self._has_no_value(node, error) from None
        value = self._value(node)
        return self.sets.size(value) > 0 if isinstance(value, Nodes) else logic.truth(value)

    def _compare(self, how: ast.cmpop, a: object, b: object) -> bool:
        logic = self.subject.logic
        if type(how) in _OPERATORS:
            return logic.truth(logic.apply(_OPERATORS[type(how)], a, b))
        are_same = logic.same(a, b)
        return are_same if isinstance(how, ast.Eq | ast.Is) else logic.not_(are_same)

    def _value(self, node: ast.expr) -> Any:
        return self.subject.converted(self._unconverted(node))

    def _unconverted(self, node: ast.expr) -> Any:
        """Only the code's own record has fields such as `ballot.round`."""
        if (node := self._meaning(node)) in self.function.constants:
            return self.function.constants[node]
        try:
            is_a_set = node in self.function.set_syntax.sets
            return self._nodes(node) if is_a_set else self._computed(node)
        except (AttributeError, TypeError) as error:
            raise self._has_no_value(node, error) from None

    def _has_no_value(self, node: ast.expr, error: Exception) -> SpecError:
        return self._place(node).error(f"`{ast.unparse(node)}` has no value: {error}")

    def _computed(self, node: ast.expr) -> object:
        subject, logic = self.subject, self.subject.logic
        match node:
            case ast.Attribute(ast.Name("node"), name):
                return subject.field(name)
            case ast.Attribute(whole, name):
                return logic.apply(partial(logic.attribute, name=name), self._unconverted(whole))
            case ast.Name(name):
                return self.names[name]
            case ast.Constant(value):
                return value
            case ast.Subscript(ast.Attribute(ast.Name("spec"), name), keys):
                parts = keys.elts if isinstance(keys, ast.Tuple) else [keys]
                return subject.read(name, tuple(map(self._value, parts)))
            case ast.Subscript(log, index):
                return logic.apply(self._entry, self._value(log), self._value(index))
            case ast.BinOp(left, how, right):
                return logic.apply(_OPERATORS[type(how)], self._value(left), self._value(right))
            case ast.IfExp(test, then, otherwise):
                return logic.either(self._test(test), self._value(then), self._value(otherwise))
            case ast.BoolOp(how, operands):
                return reduce(partial(self._junction, how), map(self._value, operands))
            case ast.Call(ast.Name("len"), [whole]) if whole in self.function.set_syntax.sets:
                return self.sets.size(self._value(whole))
            case ast.Call(ast.Attribute(whole, "get"), [key, default]):
                return self.sets.value_at(*map(self._value, (whole, key, default)))
            case ast.Call(function, arguments):
                return self._call(function, [*map(self._value, arguments)])
        return self._test(node)

    def _junction(self, how: ast.boolop, a: object, b: object) -> object:
        logic = self.subject.logic
        if_true, if_false = (b, a) if isinstance(how, ast.And) else (a, b)
        return logic.either(logic.truth(a), if_true, if_false)

    def _call(self, function: ast.expr, values: list[Any]) -> object:
        logic = self.subject.logic
        if function in self.function.constants:
            return self._value(function)(*values)
        name = ast.unparse(function)
        if name == "len":
            return logic.apply(logic.length, *values)

        def pick(a: Any, b: Any) -> object:
            return logic.either(a >= b if name == "max" else a <= b, a, b)

        return reduce(partial(logic.apply, pick), values)

    def _entry(self, log: Any, index: int) -> object:
        logic = self.subject.logic
        is_within = logic.all_of(index > 0, index <= log.last)
        return None if is_within is False else logic.either(is_within, log.at(index), None)
