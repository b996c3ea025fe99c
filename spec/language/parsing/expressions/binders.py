"""Parses new sets, and the `for ... in ... if ...` of comprehensions, quantifiers and loops."""

from __future__ import annotations

import ast
from dataclasses import replace
from typing import NoReturn

from ionian.spec.language import ir, values
from ionian.spec.language.declarations.annotations import read_type, type_of_class
from ionian.spec.language.parsing.context import Parser, Part
from ionian.spec.language.parsing.expressions.fixed_values import FixedValues
from ionian.spec.language.parsing.expressions.names import entry_of, unpacked
from ionian.spec.language.parsing.expressions.ranges import range_binder
from ionian.spec.language.parsing.idioms.calls import simplified
from ionian.spec.language.parsing.idioms.pairs import Iterations, iterations_of
from ionian.spec.language.parsing.narrowing import shown
from ionian.spec.language.parsing.sharing.notes import Iterated, Listed, noted
from ionian.spec.language.parsing.tuples import tuple_of
from ionian.spec.language.types import (
    INT,
    MapType,
    NoneType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    content_of,
)


class Binders(Part):
    """Turns sets and bound variables into IR."""

    def __init__(self, parser: Parser, fixed: FixedValues) -> None:
        super().__init__(parser)
        self.fixed = fixed

    def set_literal(self, node: ast.Set, expected: Type | None) -> ir.Expr:
        """`{a, b}`."""
        wanted = _member_of(expected)
        elements = [self._element(node.elts[0], wanted)]
        elements += [self.parser.kept(e, elements[0].type) for e in node.elts[1:]]
        return ir.SetExpr(type=SetType(elements[0].type), elements=tuple(elements))

    def set_comprehension(
        self, node: ast.SetComp | ast.GeneratorExp | ast.ListComp, expected: Type | None
    ) -> ir.Expr:
        """`{x for ...}`, or the set of the values of a generator or a list."""
        wanted = _member_of(expected)
        with self.env.inner():
            binders = self.bind(node.generators)
            element = self._element(node.elt, wanted)
            found = ir.SetComprehension(
                type=SetType(element.type), element=element, binders=binders
            )
            if element in self.env.known:
                self.env.without_none.add(found)
        return noted(found, Listed()) if isinstance(node, ast.ListComp) else found

    def list_comprehension(self, node: ast.ListComp, expected: Type | None) -> ir.Expr:
        """A selection from a set or a sort has no order and no repetitions, so it is a set."""
        if isinstance(expected, SeqType):
            self.refuse_as_sequence(node)
        found = self.set_comprehension(node, expected)
        match found:
            case ir.SetComprehension(element=ir.Name(name=name), binders=[only]) if (
                name == only.name
            ):
                self.parser.convert(node, found.type)
                return found
        members = ast.unparse(ast.SetComp(node.elt, node.generators))
        instead = f"put it directly inside len or sum, or write {members} if a set will do"
        self.source.error(node, "a spec cannot keep a list that may repeat values", instead)

    def refuse_as_sequence(self, node: ast.expr) -> NoReturn:
        """Refuse a list whose entries come from a `for`."""
        instead = (
            "join lists and parts, as in [a] + s.part(2, s.last); "
            "or keep a set of an Ordered sort, whose order min and max give"
        )
        self.source.error(node, f"a spec cannot build a sequence as `{ast.unparse(node)}`", instead)

    def generator_over(self, node: ast.expr) -> ast.GeneratorExp | ast.ListComp:
        """The `for` inside a call. `max(s)` means `max(x for x in s)`."""
        node = simplified(self.parser, node)
        if isinstance(node, ast.GeneratorExp | ast.ListComp):
            return node
        each = ast.Name("each")
        each.lineno, each.col_offset = node.lineno, node.col_offset
        return ast.GeneratorExp(each, [ast.comprehension(each, node, [], 0)])

    def _element(self, node: ast.expr, wanted: Type | None) -> ir.Expr:
        """An element of a new set."""
        found = self.parser.kept(node, wanted)
        if found.type == INT:
            problem = f"a set cannot hold the plain number `{ast.unparse(node)}`"
            self.source.error(node, problem, "write x in (1, 2), or use elements: Term(1)")
        return found

    # --- binders

    def bind(self, generators: list[ast.comprehension]) -> tuple[ir.Binder, ...]:
        """Bind the variables of `for ... in ... if ...` in the environment's innermost block."""
        found: list[ir.Binder] = []
        for generator in generators:
            *outer, last = self._targets(generator)
            filters = list(last.filters)
            for test in generator.ifs:
                filters.append(self.parser.condition(test))
                self.env.known |= shown(filters[-1], True)
            found += [*outer, replace(last, filters=tuple(filters))]
        return tuple(found)

    def _targets(self, generator: ast.comprehension) -> list[ir.Binder]:
        """Bind the names between `for` and `in`."""
        match generator.iter:
            case ast.Call(function, [inner], []) if self._only_lists(function, inner):
                self.parser.replace(generator.iter, inner)
                return self._targets(ast.comprehension(generator.target, inner, [], 0))
            case ast.Call() as call if iterations := iterations_of(
                self.parser, call, self._product
            ):
                if not isinstance(generator.target, ast.Tuple):
                    self.source.error(generator.target, "each value needs a name", "write a, b")
                self._bind_parts(generator.target, tuple_of(iterations.values))
                return iterations.binders
        if isinstance(generator.target, ast.Tuple) and (
            pairs := self.fixed.collection(generator.iter)
        ):
            return self.fixed.binders(pairs, generator.target)
        if self.parser.called_on_value(generator.iter) in ("items", "values"):
            return self._through_map(generator.target, generator.iter)
        match generator.target, generator.iter:
            case ast.Name(id=name), ast.Call(args=[_, *_], keywords=[]) as call if (
                self.parser.global_value(call.func) is range
            ):
                return [range_binder(self.parser, name, call)]
        domain, type_ = self.domain(generator.iter)
        target = generator.target
        is_name = isinstance(target, ast.Name)
        name = self.env.bind(ast.unparse(target), type_) if is_name else self.env.unique("each")
        value = self._visited(generator.iter, domain, ir.Name(type=type_, name=name))
        if isinstance(value, ir.At):
            self.env.entries[name] = value
        if isinstance(domain, ir.SetDomain) and self._has_no_none(domain.set):
            self.env.known |= {value}
        if not is_name:
            self._bind_parts(target, value)
        return [ir.Binder(name, type_, domain)]

    def _product(self, collections: list[ast.expr]) -> Iterations:
        found = Iterations([], [])
        for node in collections:
            if self.fixed.find(node):
                text = ast.unparse(node)
                instead = f"write a `for` of its own: for x in {text}"
                self.source.error(node, f"`{text}` is fixed", instead)
            domain, type_ = self.domain(node)
            name = ir.Name(type=type_, name=self.env.unique("each"))
            found.binders.append(ir.Binder(name.name, type_, domain))
            found.values.append(self._visited(node, domain, name))
        return found

    def _only_lists(self, function: ast.expr, given: ast.expr) -> bool:
        """Whether a call lists the same values. No accepted `for` depends on their order."""
        return self.parser.called(function) in (list, tuple, sorted) and not self.fixed.find(given)

    @staticmethod
    def _visited(node: ast.expr, domain: ir.Domain, bound: ir.Name) -> ir.Expr:
        """The value of an iteration. In a sequence, the bound variable is its position."""
        if not isinstance(domain, ir.IndexDomain) or _asks_for_indices(node):
            return bound
        assert isinstance(domain.sequence.type, (SeqType, WindowType))
        return ir.At(type=domain.sequence.type.of, sequence=domain.sequence, position=bound)

    def _has_no_none(self, members: ir.Expr) -> bool:
        if isinstance(members, ir.Name):
            members = self.env.values.get(members.name, members)
        return bool(self.env.without_none) and members in self.env.without_none

    def _bind_parts(self, target: ast.expr, value: ir.Expr) -> None:
        may_be_none = isinstance(value.type, OptionType) and value not in self.env.known
        if isinstance(target, ast.Tuple) and may_be_none:
            found = f"`{ast.unparse(target)}` cannot unpack a value that may be None"
            self.source.error(target, found, "use one name, and check that it is not None")
        for name, part in unpacked(self.source, target, value):
            if not isinstance(name, ast.Name):
                self.source.error(name, f"`for` cannot set `{ast.unparse(name)}`", "use a new name")
            self.env.entries[self.env.bind(name.id, part.type)] = part

    def _through_map(self, target: ast.expr, call: ast.expr) -> list[ir.Binder]:
        """`for key, value in self.x.items()`, or `for value in self.x.values()`."""
        assert isinstance(call, ast.Call)
        assert isinstance(call.func, ast.Attribute)
        if self.fixed.find(call.func.value):
            self.parser.parse(call)  # raises the error that says how to use a table
        whole = self.parser.value(call.func.value)
        if not isinstance(whole.type, MapType):
            found = f"a value of type {whole.type} has no `.{call.func.attr}()`"
            self.source.error(call, found, f"write {ast.unparse(call.func.value)}")
        binders = self.parser.key_binders(whole.type)
        keys = tuple(ir.Name(type=binder.type, name=binder.name) for binder in binders)
        value = entry_of(noted(whole, Iterated(binders[0].name)), keys)
        if call.func.attr == "items":
            if not isinstance(target, ast.Tuple) or (keys[1:] and ast.Name is type(target.elts[0])):
                instead = f"write {'(k, l)' if keys[1:] else 'k'}, value"
                self.source.error(target, "each key of `.items()` needs a name", instead)
            value = tuple_of([tuple_of(keys) if keys[1:] else keys[0], value])
        self._bind_parts(target, value)
        return list(binders)

    def domain(self, node: ast.expr) -> tuple[ir.Domain, Type]:
        """What a bound variable ranges over, and its type."""
        if fixed := self.fixed.collection(node):
            return self.fixed.domain(fixed)
        if (
            isinstance(node, ast.Name)
            and node.id in self.source.names
            and self.parser.global_value(node) is not None
        ):
            type_ = type_of_class(self.source, node, self.source.names[node.id])
            if isinstance(type_, RecordType):
                problem = f"`for ... in {type_}` would iterate over all possible records"
                self.source.error(node, problem, "iterate over a set of them: `for m in self.sent`")
            return ir.SortDomain(type_), type_
        if isinstance(node, ast.Call) and (called := self._called_domain(node)):
            return called
        if isinstance(node, ast.Subscript) and self.parser.global_value(node.value) is frozenset:
            problem = f"`for` cannot iterate over the type `{ast.unparse(node)}`"
            self.source.error(node, problem, f"write subsets({ast.unparse(node.slice)})")
        if isinstance(node, ast.Tuple | ast.List) and node.elts:
            instead = f"write {ast.unparse(ast.Set(node.elts))}, which has each value once"
            self.source.error(node, f"`for` cannot iterate over `{ast.unparse(node)}`", instead)
        members = self.parser.value(node)
        if members.type == SetType(NoneType()):
            self.source.error(node, f"`{ast.unparse(node)}` is always empty", "remove the `for`")
        if isinstance(members.type, MapType):
            instead = f"write {members.type.keys[0]} for its keys, or {ast.unparse(node)}.values()"
            self.source.error(node, "`for` cannot iterate over a map", instead)
        if isinstance(members.type, SetType):
            return ir.SetDomain(members), members.type.of
        if isinstance(members.type, (SeqType, WindowType)):
            return ir.IndexDomain(members), members.type.index
        problem = f"`for` cannot iterate over `{ast.unparse(node)}` of type {members.type}"
        instead = "use a sort, a set, a sequence, quorums(Node) or subsets(Node)"
        self.source.error(node, problem, instead)

    def _called_domain(self, node: ast.Call) -> tuple[ir.Domain, Type] | None:
        """The domain of `quorums`, `subsets` or `indices`. None for another call."""
        if self.parser.global_value(node.func) is values.quorums:
            if len(node.args) != 1 or node.keywords:
                self.source.error(node, "`quorums` takes one sort", "write quorums(Node)")
            quorums = self.definitions.quorums.domain(self.source, node.args[0])
            return quorums, SetType(quorums.sort)
        if self.parser.global_value(node.func) is values.subsets:
            if len(node.args) != 1 or node.keywords:
                self.source.error(node, "`subsets` takes one sort", "write subsets(Node)")
            of = read_type(self.source, node.args[0])
            if not isinstance(of, SortType):
                self.source.error(
                    node,
                    f"`{of}` is not a sort",
                    "write subsets(Node), and filter them: "
                    "`for q in subsets(Node) if q <= self.members`",
                )
            return ir.SubsetDomain(of), SetType(of)
        if isinstance(node.func, ast.Attribute) and node.func.attr == "indices":
            sequence = self.parser.value(node.func.value)
            if isinstance(sequence.type, (SeqType, WindowType)):
                return ir.IndexDomain(sequence), sequence.type.index
        return None


def _member_of(expected: Type | None) -> Type | None:
    wanted = expected and content_of(expected)
    return wanted.of if isinstance(wanted, SetType) and wanted.of != NoneType() else None


def _asks_for_indices(node: ast.expr) -> bool:
    return isinstance(node, ast.Call) and ast.unparse(node.func).endswith(".indices")
