"""Parses new sets, and the `for ... in ... if ...` of comprehensions, quantifiers and loops."""

from __future__ import annotations

import ast
from dataclasses import replace

from ionian.spec.language import ir, values
from ionian.spec.language.annotations import read_type, type_of_class
from ionian.spec.language.comparisons import Comparisons
from ionian.spec.language.narrowing import shown
from ionian.spec.language.types import (
    INT,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
)


class Binders(Comparisons):
    """Turns sets and bound variables into IR."""

    # --- sets

    def _Set(self, node: ast.Set, expected: Type | None) -> ir.Expr:
        wanted = expected.of if isinstance(expected, SetType) else None
        elements = [self._element(node.elts[0], wanted)]
        elements += [self.kept(e, elements[0].type) for e in node.elts[1:]]
        return ir.SetExpr(type=SetType(elements[0].type), elements=tuple(elements))

    def _SetComp(self, node: ast.SetComp, expected: Type | None) -> ir.Expr:
        wanted = expected.of if isinstance(expected, SetType) else None
        with self.env.inner():
            binders = self.binders(node.generators)
            element = self._element(node.elt, wanted)
        return ir.SetComprehension(type=SetType(element.type), element=element, binders=binders)

    def _element(self, node: ast.expr, wanted: Type | None) -> ir.Expr:
        """An element of a new set."""
        found = self.kept(node, wanted)
        if found.type == INT:
            self.source.error(
                node,
                f"a set cannot hold the plain number `{ast.unparse(node)}`",
                "write x in (1, 2), or use elements: Term(1)",
            )
        return found

    # --- binders

    def binders(self, generators: list[ast.comprehension]) -> tuple[ir.Binder, ...]:
        """Bind the variables of `for ... in ... if ...` in the environment's innermost part."""
        found: list[ir.Binder] = []
        for generator in generators:
            *outer, last = self._targets(generator)
            filters = list(last.filters)
            for test in generator.ifs:
                filters.append(self.condition(test))
                self.env.known |= shown(filters[-1], True)
            found += [*outer, replace(last, filters=tuple(filters))]
        return tuple(found)

    def _targets(self, generator: ast.comprehension) -> list[ir.Binder]:
        """Bind the names between `for` and `in`."""
        if isinstance(generator.target, ast.Tuple) and (
            pairs := self.fixed.collection(generator.iter)
        ):
            return self.fixed.binders(pairs, generator.target)
        if not isinstance(generator.target, ast.Name):
            self.domain(generator.iter)  # its error comes first, as for `TABLE.items()`
            self.source.error(
                generator.target,
                "`for` takes a single name",
                "name the record, then read its fields: m.term",
            )
        domain, type_ = self.domain(generator.iter)
        name = self.env.bind(generator.target.id, type_)
        if isinstance(domain, ir.IndexDomain) and not _asks_for_indices(generator.iter):
            assert isinstance(domain.sequence.type, (SeqType, WindowType))
            self.env.entries[name] = ir.At(
                type=domain.sequence.type.of,
                sequence=domain.sequence,
                position=ir.Name(type=type_, name=name),
            )
        return [ir.Binder(name, type_, domain)]

    def domain(self, node: ast.expr) -> tuple[ir.Domain, Type]:
        """What a bound variable ranges over, and its type."""
        if fixed := self.fixed.collection(node):
            return self.fixed.domain(fixed)
        if (
            isinstance(node, ast.Name)
            and node.id in self.source.names
            and self._global(node) is not None
        ):
            type_ = type_of_class(self.source, node, self.source.names[node.id])
            if isinstance(type_, RecordType):
                self.source.error(
                    node,
                    f"`for ... in {type_}` would go through all possible records",
                    "go through a set of them: `for m in self.sent`",
                )
            return ir.SortDomain(type_), type_
        if isinstance(node, ast.Call) and (called := self._called_domain(node)):
            return called
        if isinstance(node, ast.Subscript) and self._global(node.value) is frozenset:
            self.source.error(
                node,
                f"`for` cannot go through the type `{ast.unparse(node)}`",
                f"write subsets({ast.unparse(node.slice)})",
            )
        members = self.parse(node)
        if isinstance(members.type, SetType):
            return ir.SetDomain(members), members.type.of
        if isinstance(members.type, (SeqType, WindowType)):
            return ir.IndexDomain(members), members.type.index
        self.source.error(
            node,
            f"`for` cannot go through `{ast.unparse(node)}` of type {members.type}",
            "use a sort, a set, a sequence, quorums(Node) or subsets(Node)",
        )

    def _called_domain(self, node: ast.Call) -> tuple[ir.Domain, Type] | None:
        """The domain of `quorums`, `subsets` or `indices`. None for another call."""
        if self._global(node.func) is values.quorums:
            if len(node.args) != 1 or node.keywords:
                self.source.error(node, "`quorums` takes one sort", "write quorums(Node)")
            quorums = self.definitions.quorums.domain(self.source, node.args[0])
            return quorums, SetType(quorums.sort)
        if self._global(node.func) is values.subsets:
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
            sequence = self.value(node.func.value)
            if isinstance(sequence.type, (SeqType, WindowType)):
                return ir.IndexDomain(sequence), sequence.type.index
        if isinstance(node.func, ast.Name) and node.func.id == "range":
            self.source.error(
                node,
                "a spec cannot use `range`",
                "go through an ordered sort, with a condition: `for i in Index if i <= last`",
            )
        return None


def _asks_for_indices(node: ast.expr) -> bool:
    return (
        isinstance(node, ast.Call)
        and isinstance(node.func, ast.Attribute)
        and node.func.attr == "indices"
    )
