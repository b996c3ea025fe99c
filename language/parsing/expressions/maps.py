"""Parses new maps: `Map({k: value for k in Node})`, `Map({Node(0): a, ...})` and `Map.filled`."""

import ast
from dataclasses import replace

from ionian.language import ir
from ionian.language.parsing.context import Part, map_form
from ionian.language.parsing.expressions.binders import Binders, OnlyEvaluates
from ionian.language.parsing.expressions.fixed_values import FixedValues, numbers
from ionian.language.parsing.expressions.names import map_keys
from ionian.language.parsing.tuples import written_parts
from ionian.language.types import KeyType, MapType, SetType, SortType, TupleType, Type


class Maps(Part):
    """Turns the calls of `Map` into IR."""

    fixed: FixedValues
    binders: Binders

    def dictionary(self, node: ast.DictComp | ast.Dict, expected: Type | None) -> ir.Expr:
        """`{k: value for k in Node}` or `{Node(0): a}`, without `Map` around it."""
        if isinstance(node, ast.Dict) and not node.keys:
            form = "set()" if isinstance(expected, SetType) else map_form(expected)
            self.source.error(node, "`{}` is a dictionary without keys", f"write {form}")
        call = ast.copy_location(ast.Call(ast.Name("Map"), [node], []), node)
        value = self.map_call(call, expected)
        self.parser.convert(node, value.type)
        return value

    def map_call(self, node: ast.Call, expected: Type | None) -> ir.Expr:
        """`Map(...)` of a comprehension, a literal or a fixed table."""
        match node:
            case ast.Call(args=[ast.Dict() as literal], keywords=[]) if literal.keys:
                return self._literal_map(literal, expected)
            case ast.Call(args=[given], keywords=[]) if fixed := self.fixed.collection(given):
                return self.fixed.as_map(fixed, expected)
        if len(node.args) != 1 or not isinstance(node.args[0], ast.DictComp):
            instead = f"write {map_form(expected)}"
            self.source.error(node, "`Map` needs a comprehension over each key's sort", instead)
        comprehension = node.args[0]
        if not comprehension.value:  # Python 3.15 has {**x for x in y}
            self.source.error(node, "a spec cannot use `**`", f"write {map_form(expected)}")
        wanted = expected.value if isinstance(expected, MapType) else None
        with self.env.inner():
            binders = self.binders.bind(comprehension.generators)
            value = self.parser.kept(comprehension.value, wanted)
            keys = written_parts(comprehension.key)
            used = [self.parser.parse(k) if isinstance(k, ast.Name) else None for k in keys]
            if len(used) == 1 and isinstance(used[0], ir.RecordExpr):  # a name for a pair
                used = list(used[0].fields) if isinstance(used[0].type, TupleType) else used
        filters = [test for binder in binders for test in binder.filters]
        if filters and all(OnlyEvaluates() in test.notes for test in filters):
            binders = tuple(replace(binder, filters=()) for binder in binders)
            value = self.parser.after_evaluating(filters, value)
        names = [key.name if isinstance(key, ir.Name) else "" for key in used]
        total = all(isinstance(b.domain, ir.SortDomain) and not b.filters for b in binders)
        if sorted(names) != sorted(b.name for b in binders) or not total:
            problem = "a map needs a value for every element of its key's sort"
            self.source.error(node, problem, f"write {map_form(expected)}, without `if`")
        binders = tuple(sorted(binders, key=lambda binder: names.index(binder.name)))
        type_ = MapType(tuple(b.type for b in binders), value.type)  # type: ignore[misc]  # sort domains checked above
        return ir.MapComprehension(type=type_, binders=binders, value=value)

    def filled(self, node: ast.Call, expected: Type | None) -> ir.Expr:
        """`Map.filled(sorts, value)`."""
        form = "Map.filled((Term, Index), value)"
        sorts, given = self.arguments(node, 2, "the sorts of the keys, and a value", form)
        binders = []
        for sort in sorts.elts if isinstance(sorts, ast.Tuple) else ():
            domain, of = self.binders.domain(sort)
            binders.append(ir.Binder(self.env.unique("key"), of, domain))
        whole = [binder.type for binder in binders if isinstance(binder.domain, ir.SortDomain)]
        keys = tuple(of for of in whole if isinstance(of, SortType))
        if not keys or len(keys) < len(binders):
            self.source.refuse(sorts, "is not a tuple of sorts", f"write {form}")
        value = self.parser.kept(given, expected.value if isinstance(expected, MapType) else None)
        type_ = MapType(keys, value.type)
        return ir.MapComprehension(type=type_, binders=tuple(binders), value=value)

    def _literal_map(self, node: ast.Dict, expected: Type | None) -> ir.Expr:
        wanted = expected if isinstance(expected, MapType) else None
        entries: dict[tuple[ir.Expr, ...], ir.Expr] = {}
        for key, value in zip(node.keys, node.values, strict=True):
            if key is None:
                self.source.error(value, "a map cannot use `**`", "write each key with its value")
            keys = self._literal_keys(key, wanted)
            if keys in entries:
                self.source.error(key, f"the key `{ast.unparse(key)}` appears twice", "remove one")
            entries[keys] = self.parser.kept(value, wanted.value if wanted else None)
            types = tuple(part.type for part in keys if isinstance(part.type, KeyType))
            wanted = wanted or MapType(types, entries[keys].type)
        assert wanted is not None
        ascending = sorted(entries.items(), key=lambda entry: numbers(entry[0]))
        return self.fixed.listed_map("this map", node, wanted, ascending)

    def _literal_keys(self, node: ast.expr, wanted: MapType | None) -> tuple[ir.Expr, ...]:
        if wanted:
            keys = map_keys(self.parser, node, wanted, node)
        else:
            keys = tuple(map(self.parser.parse, written_parts(node)))
        are_fixed = all(isinstance(key, ir.Const) and isinstance(key.type, KeyType) for key in keys)
        if not keys or not are_fixed:
            instead = f"write an element such as Node(0) or Role.IDLE, or {map_form(wanted)}"
            problem = f"the key `{ast.unparse(node)}` is not a fixed element"
            self.source.error(node, problem, instead)
        return keys
