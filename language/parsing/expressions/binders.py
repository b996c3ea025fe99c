"""Parses new sets, and the `for ... in ... if ...` of comprehensions, quantifiers and loops."""

import ast
import inspect
import itertools
from dataclasses import dataclass, replace
from typing import NamedTuple, NoReturn

from ionian.language import ir, values
from ionian.language.declarations.annotations import read_type, type_of_class
from ionian.language.execution.plain_values import conversion_of_range
from ionian.language.parsing.context import Parser, Part, unwrap
from ionian.language.parsing.environment import Environment, is_known, shown
from ionian.language.parsing.expressions import iteration_order
from ionian.language.parsing.expressions.coercions import as_number
from ionian.language.parsing.expressions.fixed_values import FixedValues
from ionian.language.parsing.expressions.names import entry_of, unpacked
from ionian.language.parsing.idioms import lists
from ionian.language.parsing.idioms.position_advice import instead_of_range
from ionian.language.parsing.idioms.rewrites import simplified, sorted_values
from ionian.language.parsing.sharing.notes import Iterated, Listed, noted
from ionian.language.parsing.tuples import tuple_of
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.origins import origin_of
from ionian.language.scope_bounds.conditions import (
    TRUE,
    compare,
    defined_if,
    exists,
    where,
)
from ionian.language.scope_bounds.inlining import Inliner
from ionian.language.source import text_as_owner
from ionian.language.types import (
    BOOL,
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


class Iterations(NamedTuple):
    """Some bound variables, and the values that a `for` gives to its names."""

    binders: list[ir.Binder]
    values: list[ir.Expr]


class _Loop(NamedTuple):
    """The bound variables of one `for`, and the value of its whole target."""

    binders: list[ir.Binder]
    entry: ir.Expr


@dataclass(frozen=True)
class OnlyEvaluates(ir.Note):
    """This filter is true or undefined, so it skips no iteration."""


class Binders(Part):
    """Turns sets and bound variables into IR."""

    fixed: FixedValues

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
            binders = self.bind(node.generators, may_descend=isinstance(node, ast.ListComp))
            element = self._element(node.elt, wanted)
            members = set_of(element, binders)
            if element in self.env.known:
                self.env.without_none.add(members)
        return noted(members, Listed()) if isinstance(node, ast.ListComp) else members

    def list_comprehension(self, node: ast.ListComp, expected: Type | None) -> ir.Expr:
        """A selection from a set or a sort has no order and no repetitions, so it is a set."""
        if isinstance(expected, SeqType):
            self.refuse_as_sequence(node)
        selection = self.set_comprehension(node, expected)
        match selection:
            case ir.SetComprehension(element=ir.Name() as x, binders=[only]) if x.name == only.name:
                self.parser.convert(node, selection.type)
                return iteration_order.as_list(self.env, selection)
        members = ast.unparse(ast.SetComp(node.elt, node.generators))
        if origin_of(node).made and self.env.listing(name := node.generators[0].iter):
            instead = f"only count it or iterate over it, or write set({ast.unparse(name)})"
            self.source.refuse(name, "is a list that may repeat values", instead)
        instead = f"only count it or iterate over it, or write {members} if a set will do"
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
        each = ast.Name("each", lineno=node.lineno, col_offset=node.col_offset)
        return ast.GeneratorExp(each, [ast.comprehension(each, node, [], 0)])

    def _element(self, node: ast.expr, wanted: Type | None) -> ir.Expr:
        """An element of a new set."""
        element = self.parser.kept(node, wanted)
        if element.type == INT:
            problem = f"a set cannot hold the plain number `{ast.unparse(node)}`"
            instead = "write x in (1, 2), or use elements: Term(1)"
            if isinstance(element, ir.Ordinal):  # as the numbers of `enumerate` are
                instead = f"convert each number where it is listed, as in {element.of.type}(i)"
            self.source.error(node, problem, instead)
        return element

    # --- binders

    def bind(
        self, generators: list[ast.comprehension], *, may_descend: bool = False
    ) -> tuple[ir.Binder, ...]:
        """Bind the variables of `for ... in ... if ...` in the environment's innermost block.

        `may_descend` accepts `sorted(s, reverse=True)`. The IR ascends all the same, so the caller
        must evaluate all iterations, or follow their sort keys.
        """
        binders: list[ir.Binder] = []
        for generator in generators:
            match generator.iter:
                case ast.List([only]) if binders:  # `for x in [value]` names a value
                    value = self.parser.kept(only)
                    self._bind_parts(generator.target, value)
                    *outer, last = where((binders.pop(),), *self._evaluating(value))
                case _:
                    *outer, last = self._loop(generator.target, generator.iter, may_descend).binders
            filters = list(last.filters)
            for test in generator.ifs:
                filters.append(self.parser.condition(test))
                self.env.known |= shown(filters[-1], True)
            binders += [*outer, replace(last, filters=tuple(filters))]
        return tuple(binders)

    def _loop(self, target: ast.expr, iterable: ast.expr, may_descend: bool) -> _Loop:
        """Bind the names between `for` and `in`."""
        if origin_of(iterable).must_be_set:
            self._demand_set(iterable)
        match iterable:
            case ast.Call(function, [inner]) if self._only_lists(iterable, may_descend):
                if isinstance(lazy := self._generated(inner), ast.GeneratorExp):
                    inner = ast.copy_location(ast.ListComp(lazy.elt, lazy.generators), iterable)
                self.parser.replace(iterable, inner)
                loop = self._loop(target, inner, may_descend)
                if self.parser.called(function) is sorted:
                    iteration_order.note_sorted(self.parser, iterable, loop.binders, loop.entry)
                return loop
            case ast.Call() as call if iterations := iterations_of(self, call):
                entry = tuple_of(iterations.values)
                self._bind_parts(target, entry)
                return _Loop(iterations.binders, entry)
        if entries := self._entries(iterable, may_descend):
            self._bind_parts(target, entries.element)
            return _Loop(list(entries.binders), entries.element)
        if isinstance(target, ast.Tuple) and (pairs := self.fixed.collection(iterable)):
            binders = self.fixed.binders(pairs, target)
            return _Loop(binders, tuple_of(binder.as_name for binder in binders))
        if self.parser.called_on_value(iterable) in ("items", "values"):
            return self._through_map(target, iterable)
        match target, iterable:
            case ast.Name(id=name), ast.Call(args=[_, *_], keywords=[]) as call:
                if self.parser.global_value(call.func) is range:
                    binder = range_binder(self.parser, name, call)
                    iteration_order.note_domain(self.parser, iterable, binder)
                    return _Loop([binder], binder.as_name)
        return self._through_domain(target, iterable)

    def _through_domain(self, target: ast.expr, iterable: ast.expr) -> _Loop:
        """A `for` over a sort, a set or a sequence."""
        domain, type_ = self.domain(iterable)
        is_name = isinstance(target, ast.Name)
        name = self.env.bind(ast.unparse(target), type_) if is_name else self.env.unique("each")
        value = self._visited(iterable, domain, ir.Name(type=type_, name=name))
        if isinstance(value, ir.At):
            self.env.entries[name] = value
        if isinstance(domain, ir.SetDomain):
            self.env.sources[name] = domain.set
            if self._has_no_none(domain.set):
                self.env.known |= {value}
        if not is_name:
            self._bind_parts(target, value)
        binder = ir.Binder(name, type_, domain)
        iteration_order.note_domain(self.parser, iterable, binder)
        return _Loop([binder], value)

    def listed(
        self, node: ast.GeneratorExp | ast.ListComp, *, may_descend: bool = True
    ) -> ir.SetComprehension:
        """The iterations of a list with their entries, which may repeat, or be plain numbers."""
        with self.env.inner():
            binders = self.bind(node.generators, may_descend=may_descend)
            entry = self.parser.kept(node.elt)
            return set_of(unwrap(entry) if is_known(entry, self.env.known) else entry, binders)

    def evaluation_of(self, entries: ir.SetComprehension) -> ir.Expr:
        """A condition that builds a whole list, and is then true."""
        each = self.parser.after_evaluating([entries.element], TRUE)
        whole = ir.Quantifier(type=BOOL, operator="all", binders=entries.binders, body=each)
        return Inliner((), self.env.taken).copy(whole)

    def _entries(self, node: ast.expr, may_descend: bool) -> ir.SetComprehension | None:
        """The iterations of a list or a generator that is no set. None for all else."""
        if listing := self.env.listing(node):
            if listing.entries not in self.env.known:
                problem = "is used within a `for`, or after a change of a variable that it lists"
                self.source.refuse(node, problem, "compute what you need from it above that line")
            entries = Inliner((), self.env.taken).copy(listing.entries)
            iteration_order.note_copy(self.env, listing.entries.binders, entries.binders)
            return entries
        node = self._generated(node)
        if not isinstance(node, ast.GeneratorExp | ast.ListComp) or self.is_selection(node):
            return None
        entries = self.listed(node, may_descend=may_descend)
        first, *others = where(entries.binders, *self._evaluating(entries.element))
        if isinstance(node, ast.ListComp):  # Python builds it before the first iteration
            built = self._evaluating(self.evaluation_of(entries))
            first = replace(first, filters=(*built, *first.filters))
        return replace(entries, binders=(first, *others))

    def _generated(self, node: ast.expr) -> ast.expr:
        is_lazy = isinstance(node, ast.Call) and self.parser.called(node.func) in (map, filter)
        return simplified(self.parser, node) if is_lazy else node

    def is_selection(self, node: ast.expr) -> bool:
        """Whether an expression is a list that a set can replace."""
        with self.parser.trying():
            entries = self.listed(node) if isinstance(node, ast.ListComp) else None
        match entries:
            case ir.SetComprehension(element=ir.Unwrap(option=entry) | entry, binders=[only]):
                return entry == only.as_name
        return False

    def _evaluating(self, value: ir.Expr) -> list[ir.Expr]:
        """The filters that evaluate a value, as Python does even if nothing reads it."""
        test = self.parser.after_evaluating([value], TRUE)
        return [] if test is TRUE else [noted(test, OnlyEvaluates())]

    def _demand_set(self, node: ast.expr) -> None:
        value = self.parser.trial(node)
        lists.refuse_as_set(self.parser, node, value)
        if not isinstance(content_of(value.type), SetType):
            self.source.refuse(node, "is not a set", f"write set({ast.unparse(node)})")

    def product(self, collections: list[ast.expr]) -> Iterations:
        """The iterations over all combinations of the members of some collections."""
        iterations = Iterations([], [])
        for node in collections:
            if self.fixed.find(node):
                instead = f"write a `for` of its own: for x in {ast.unparse(node)}"
                self.source.refuse(node, "is fixed", instead)
            domain, type_ = self.domain(node)
            name = ir.Name(type=type_, name=self.env.unique("each"))
            if isinstance(domain, ir.SetDomain):
                self.env.sources[name.name] = domain.set
            iterations.binders.append(ir.Binder(name.name, type_, domain))
            iteration_order.note_domain(self.parser, node, iterations.binders[-1])
            iterations.values.append(self._visited(node, domain, name))
        return iterations

    def _only_lists(self, call: ast.Call, may_descend: bool) -> bool:
        """Whether a call lists the values of its argument, in any order."""
        if call.keywords and not (may_descend and sorted_values(self.parser, call)):
            return False
        is_list = self.parser.called(call.func) in (list, tuple, sorted)
        return is_list and not self.fixed.find(call.args[0])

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
        may_be_none = isinstance(value.type, OptionType) and not is_known(value, self.env.known)
        if isinstance(target, ast.Tuple) and may_be_none:
            problem = "cannot unpack a value that may be None"
            self.source.refuse(target, problem, "use one name, and check that it is not None")
        for name, part in unpacked(self.source, target, value):
            if not isinstance(name, ast.Name):
                self.source.error(name, f"`for` cannot set `{ast.unparse(name)}`", "use a new name")
            self.env.entries[self.env.bind(name.id, part.type)] = part

    def _through_map(self, target: ast.expr, call: ast.expr) -> _Loop:
        """`for key, value in self.x.items()`, or `for value in self.x.values()`."""
        assert isinstance(call, ast.Call)
        assert isinstance(call.func, ast.Attribute)
        if self.fixed.find(call.func.value):
            self.parser.parse(call)  # raises the error that says how to use a table
        whole = self.parser.value(call.func.value)
        if not isinstance(whole.type, MapType):
            problem = f"a value of type {whole.type} has no `.{call.func.attr}()`"
            self.source.error(call, problem, f"write {ast.unparse(call.func.value)}")
        binders = self.parser.key_binders(whole.type)
        keys = tuple(binder.as_name for binder in binders)
        value = entry_of(noted(whole, Iterated(binders[0].name)), keys)
        is_tested = isinstance(whole, ir.Unwrap) and is_known(whole.option, self.env.known)
        if ir.may_lack_value(whole) and not is_tested and not origin_of(call).made:
            # Python evaluates the map, even if no iteration reads a value of it.
            evaluated = self.parser.after_evaluating([value], TRUE)
            binders = where(binders, noted(evaluated, OnlyEvaluates()))
        if call.func.attr == "items":
            value = tuple_of([tuple_of(keys) if keys[1:] else keys[0], value])
        self._bind_parts(target, value)
        return _Loop(list(binders), value)

    def domain(self, node: ast.expr) -> tuple[ir.Domain, Type]:
        """What a bound variable ranges over, and its type."""
        if fixed := self.fixed.collection(node):
            return self.fixed.domain(fixed)
        named = self.parser.global_value(node)
        is_global = isinstance(node, ast.Name) and node.id in self.source.names
        if named is not None and (is_global or inspect.isclass(self.parser.called(node))):
            type_ = type_of_class(self.source, node, named)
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
            self.source.refuse(node, "is always empty", "remove the `for`")
        if isinstance(members.type, MapType):
            instead = (
                f"write {members.type.keys[0]} for its keys, or {text_as_owner(node)}.values()"
            )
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
        function = self.parser.global_value(node.func)
        if function in (values.quorums, values.subsets) and (len(node.args) != 1 or node.keywords):
            name = function.__name__
            self.source.error(node, f"`{name}` takes one sort", f"write {name}(Node)")
        if function is values.quorums:
            quorums = self.definitions.quorums.domain(self.source, node.args[0])
            return quorums, SetType(quorums.sort)
        if function is values.subsets:
            of = read_type(self.source, node.args[0])
            if not isinstance(of, SortType):
                loop = "for q in subsets(Node) if q <= self.members"
                instead = f"write subsets(Node), and filter them: `{loop}`"
                self.source.error(node, f"`{of}` is not a sort", instead)
            return ir.SubsetDomain(of), SetType(of)
        if isinstance(node.func, ast.Attribute) and node.func.attr == "indices":
            sequence = self.parser.value(node.func.value)
            if isinstance(sequence.type, (SeqType, WindowType)):
                return ir.IndexDomain(sequence), sequence.type.index
        return None


def set_of(element: ir.Expr, binders: tuple[ir.Binder, ...]) -> ir.SetComprehension:
    """`{element for ...}`."""
    return ir.SetComprehension(type=SetType(element.type), element=element, binders=binders)


def _member_of(expected: Type | None) -> Type | None:
    wanted = expected and content_of(expected)
    return wanted.of if isinstance(wanted, SetType) and wanted.of != NoneType() else None


def _asks_for_indices(node: ast.expr) -> bool:
    return isinstance(node, ast.Call) and ast.unparse(node.func).endswith(".indices")


def iterations_of(binders: Binders, call: ast.Call) -> Iterations | None:
    """The iterations of a `for` over `zip`, `enumerate` or `itertools`. None for other calls."""
    function = binders.parser.called(call.func)
    options = {keyword.arg: ast.unparse(keyword.value) for keyword in call.keywords}
    others = [*map(ast.unparse, call.args[1:]), *options.values()]
    if not call.args:
        return None
    if function is zip and len(call.args) == 2 and options in ({}, {"strict": "False"}):
        return _side_by_side(binders, *call.args)
    if function is enumerate and others == ["1"]:
        (binder,), (entry,) = binders.product(call.args[:1])
        if isinstance(entry, ir.At) and isinstance(entry.sequence.type, SeqType):
            return Iterations([binder], [ir.Ordinal(type=INT, of=entry.position), entry])
    if function is itertools.product and options in ({}, {"repeat": "2"}):
        return _evaluated_first(binders.parser, binders.product(call.args * (2 if options else 1)))
    if function in (itertools.permutations, itertools.combinations) and others == ["2"]:
        (first, second), pair = binders.product(call.args[:1] * 2)
        operator = "!=" if function is itertools.permutations else "<"
        if operator == "!=" or isinstance(first.domain, ir.IndexDomain):
            test = compare(first.as_name, operator, second.as_name)
            return Iterations([first, replace(second, filters=(test,))], pair)
    return None


def _evaluated_first(parser: Parser, product: Iterations) -> Iterations:
    """Python evaluates all operands of `product`, even if an earlier one is empty."""
    later: list[ir.Expr] = []
    binders: list[ir.Binder] = []
    for binder in reversed(product.binders):
        domain = binder.domain
        match domain:
            case ir.SetDomain(set=own) | ir.IndexDomain(sequence=own):
                others = [each for each in later if each != own and ir.may_lack_value(each)]
                domain = type(domain)(parser.after_evaluating(others, own))
                later.append(own)
        binders.insert(0, replace(binder, domain=domain))
    return Iterations(binders, product.values)


def _side_by_side(binders: Binders, left: ast.expr, right: ast.expr) -> Iterations | None:
    (binder, other), (a, b) = binders.product([left, right])
    if not (isinstance(a, ir.At) and isinstance(b, ir.At) and binder.type == other.type):
        return None
    if not all(isinstance(entry.sequence.type, SeqType) for entry in (a, b)):
        return None
    last = ir.Bound(type=binder.type, sequence=b.sequence, which="last")
    domain = ir.IndexDomain(binders.parser.after_evaluating([b.sequence], a.sequence))
    binder = replace(binder, domain=domain, filters=(compare(a.position, "<=", last),))
    return Iterations([binder], [a, replace(b, position=a.position)])


def range_binder(parser: Parser, name: str, call: ast.Call) -> ir.Binder:
    """Bind the `i` of `for i in range(first, last + 1)`. It iterates over the sort of the bounds.

    A range is undefined if its bound x or x + 1 has an x beyond the scope.
    """
    source, place = parser.source, parser.source.place(call)
    *starts, stop = (as_number(parser, bound, parser.parse(bound)) for bound in call.args)
    sort = sort_of_number(stop, parser.env)
    if starts[1:] or sort is None or not all(map(ir.never_negative, starts)):
        problem = "`range` needs bounds that are elements of an ordered sort, and takes no step"
        source.error(call, problem, "iterate over the sort: `for i in Index if i <= last`")
    if sort.position and not (starts and parser.written_number(call.args[0]) != 0):
        problem = "begins at 0, but positions count from 1"
        source.refuse(call, problem, instead_of_range(call.args[-1]))
    last = _before(stop)
    source.edits[Site.of(call)] = conversion_of_range(sort, includes_bound=last is not None)

    def compared(element: str, operator: str, bound: ir.Expr) -> ir.Expr:
        number = ir.Ordinal(type=INT, of=ir.Name(type=sort, name=element), place=place)
        return compare(number, operator, bound, place)

    some = parser.new_binder("each", sort)
    fits = exists((some,), compared(some.name, ">=", last or stop), place)
    own = parser.env.bind(name, sort)
    is_below = compared(own, "<=" if last else "<", last or stop)
    filters = [parser.after_evaluating([*starts, defined_if(fits, TRUE, place)], is_below)]
    filters += [compared(own, ">=", start) for start in starts]
    return ir.Binder(own, sort, ir.SortDomain(sort), tuple(filters))


def _before(number: ir.Expr) -> ir.Expr | None:
    """The x of `x + 1`."""
    match number:
        case ir.Arithmetic(operator="+", right=ir.Const(value=1)):
            return number.left
        case ir.Ordinal(of=ir.Neighbour(of=element, by=1)):
            return ir.Ordinal(type=INT, of=element, place=number.place)
    return None


def sort_of_number(number: ir.Expr, env: Environment) -> SortType | None:
    """The sort in which a number counts, such as that of the positions for `len(log) + 1`."""
    match number:
        case ir.Ordinal(of=ir.Expr(type=SortType() as sort)):
            return sort
        case ir.Size(of=ir.Expr(type=SeqType(index=sort))):
            return sort
        case ir.Name(name=name) if name in env.values:
            return sort_of_number(env.values[name], env)
        case ir.Arithmetic(left=left, right=right) | ir.Extremum(left=left, right=right):
            return sort_of_number(left, env) or sort_of_number(right, env)
    return None
