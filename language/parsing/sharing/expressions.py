"""Evaluates an expression to a symbol and to the objects in its value, and checks what it reads."""

import itertools
from collections import Counter
from collections.abc import Hashable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from typing import NamedTuple

from ionian.language import ir
from ionian.language.parsing.sharing import notes
from ionian.language.parsing.sharing.facts import Symbol, Symbols
from ionian.language.parsing.sharing.heap import Heap, after
from ionian.language.parsing.sharing.holdings import (
    NOTHING,
    Binding,
    Holding,
    Holdings,
    Object,
    Path,
    below,
    inner,
    merged,
    only_if,
    outermost,
    part_at,
    without,
)
from ionian.language.types import BoolType, RecordType, SeqType, WindowType, content_of

_WITH_BINDERS = ir.Quantifier | ir.SetComprehension | ir.Total | ir.ExtremumOver
_OPERATORS: dict[type, str] = {ir.Not: "not", ir.SetExpr: "set"}


class Value(NamedTuple):
    """The result of an expression."""

    symbol: Symbol
    holdings: Holdings = NOTHING


class Context(NamedTuple):
    """A call, an iteration or a map comprehension. Each makes objects of its own.

    Only a call has no `keys`.
    """

    place: ir.Place
    keys: Path = ()
    iteration: int = 0


class Evaluator:
    """Runs expressions on a heap.

    Most of a spec is conditions. With `skips_conditions`, a run is quick and knows less about keys.
    It misses their reads, but still finds each holder that is out of date.
    """

    def __init__(self, variables: tuple[ir.Variable, ...], skips_conditions: bool = False) -> None:
        self.symbols, self.skips_conditions = Symbols(), skips_conditions
        self.heap = Heap(variables, self.symbols)
        self.stores: Counter[str] = Counter()
        """How often each variable has changed. Two reads are equal only between two changes."""
        self.contexts: list[Context] = []
        self.iterated: set[int] = set()
        """The collections of the running loops, by the `id` of their expressions."""
        self._depth = 0

    # --- names

    def holder(self, name: Hashable) -> Hashable:
        """The key of a local name in the heap."""
        return self._depth, name

    def bind(self, name: Hashable, value: Value, place: ir.Place) -> None:
        """Set a local name."""
        self.heap.symbol_of[self.holder(name)] = value.symbol
        self.heap.names.pop(self.holder(name), None)
        if value.holdings:
            self.heap.names[self.holder(name)] = self.heap.bound(value.holdings, place)

    def value_of(self, name: Hashable) -> Value:
        """The value of a local name."""
        key = self.holder(name)
        return Value(self.heap.symbol_of[key], self.heap.names.get(key, NOTHING))

    def bind_line(self, lets: Sequence[ir.Let | ir.LetIn]) -> None:
        """Set the names of one source statement.

        For an `if`, the value of each name repeats all its lines. So no value may see the changes
        that the evaluation of another has made.
        """
        heap, before, changed = self.heap, dict(self.heap.names), []
        for let in lets:
            start = dict(heap.names)
            value = self.evaluate(let.value)
            changed.append(heap.names)
            heap.names = start
            self.bind(let.name, value, let.place)
        for name in before.keys() - {self.holder(let.name) for let in lets}:
            heap.names[name] = before[name].union(*(names.get(name, ()) for names in changed))

    @contextmanager
    def within(self, context: Context) -> Iterator[None]:
        """Run a part of the definition in a further context."""
        self.contexts.append(context)
        yield
        self.contexts.pop()

    @contextmanager
    def calling(
        self, called: ir.Helper | ir.Procedure, arguments: Sequence[ir.Expr], place: ir.Place
    ) -> Iterator[None]:
        """Run the body of a method, with its parameters set."""
        values = [self.evaluate(argument) for argument in arguments]
        outer = set(self.heap.names)
        self._depth += 1
        for (name, _), value in zip(called.parameters, values, strict=True):
            self.bind(name, value, place)
        with self.within(Context(place)):
            yield
        self._depth -= 1
        self.heap.names = {name: held for name, held in self.heap.names.items() if name in outer}

    def version(self, variable: str, primed: bool = False) -> Symbol:
        """The present value of a variable."""
        return self.symbols.term((variable, primed, self.stores[variable]))

    def unknown(self) -> Symbol:
        """A new value, which may differ in each iteration."""
        return self.symbols.unknown(*(key for context in self.contexts for key in context.keys))

    # --- expressions

    def read(self, e: ir.Expr) -> Symbol:
        """Evaluate an expression whose whole value is used."""
        value = self.evaluate(e)
        self.heap.read(value.holdings)
        return value.symbol

    def assume(self, condition: Symbol, outcome: bool = True) -> None:
        """Continue only where a condition has an outcome."""
        self.heap.facts |= self.symbols.facts_of(condition, outcome)

    def evaluate(self, e: ir.Expr) -> Value:
        """The value of an expression. To pass an object on is not to read it."""
        if self.skips_conditions and isinstance(e.type, BoolType):
            return Value(self.unknown())
        if id(e) in self.iterated:
            return self.value_of(id(e))
        symbol, holdings = self._plain(e)
        for note in e.notes:
            holdings = self._with_note(e, note, holdings)
        return Value(symbol, holdings)

    def _plain(self, e: ir.Expr) -> Value:
        match e:
            case ir.Name():
                return self.value_of(e.name)
            case ir.Const():
                return Value(self.symbols.constant(e.value))
            case ir.Read():
                version = self.version(e.variable, e.primed)
                name = notes.Named(f"self.{e.variable}", e.place)
                whole = Value(version, self._with_note(e, name, self.heap.variable(e.variable)))
                return self._part(whole, tuple(map(self.read, e.keys)))
            case ir.Entry():
                return self._part(self._whole_map(e.map), tuple(map(self.read, e.keys)))
            case ir.At():
                return self._part(self.evaluate(e.sequence), (self.read(e.position),))
            case ir.Field():
                return self._part(self.evaluate(e.record), (self.symbols.constant(e.name),))
            case ir.Some(value=same) | ir.Unwrap(option=same) | ir.Ordinal(of=same):
                return self.evaluate(same)
            case ir.IsNone():
                none = self.symbols.constant(None)
                return Value(self.symbols.term("==", self.evaluate(e.option).symbol, none))
            case ir.Size(of=whole) | ir.Bound(sequence=whole):
                value = self.evaluate(whole)
                self.heap.read(outermost(value.holdings))
                return Value(self.symbols.term(getattr(e, "which", "len"), value.symbol))
            case ir.Call():
                with self.calling(e.helper, e.arguments, e.place):
                    found = self.evaluate(e.helper.body)
                return found._replace(symbol=self.unknown()) if e.primed else found
        return self._compound(e)

    def _compound(self, e: ir.Expr) -> Value:
        match e:
            case ir.LetIn():
                return self._below_names(e)
            case ir.Conditional():
                return self._conditional(e)
            case ir.Junction():
                return self._junction(e)
            case ir.RecordExpr():
                return self._record(e)
            case ir.MapComprehension():
                return self._map(e)
            case ir.Member():
                element, members = self.read(e.element), self.evaluate(e.set)
                self.heap.read_at(members.holdings, element)
                self.heap.read(inner(members.holdings))
                return Value(self.symbols.term("in", element, members.symbol))
            case ir.First():
                return self._over(e, (e.binder,))
        if isinstance(e, _WITH_BINDERS):
            return self._over(e, e.binders)
        if _is_made_from_sequences(e):
            return Value(self.unknown(), self._new(e) | self._entries(e))
        operands = [self.read(part) for part in ir.children(e) if isinstance(part, ir.Expr)]
        if isinstance(e, ir.Compare | ir.SetOperation | ir.Extremum):
            return Value(self.symbols.term(e.operator, *operands), self._new(e))
        if type(e) in _OPERATORS:
            return Value(self.symbols.term(_OPERATORS[type(e)], *operands), self._new(e))
        settings = tuple(v for v in vars(e).values() if isinstance(v, str | int | type))
        operator = type(e).__name__, settings, e.of if isinstance(e, ir.SortSize) else None
        return Value(self.symbols.term(operator, *operands), self._new(e))

    def _part(self, whole: Value, path: Path) -> Value:
        if not path:
            return whole
        self.heap.read_at(whole.holdings, path[0])
        symbol = self.symbols.term("at", whole.symbol, *path)
        return Value(symbol, part_at(self.symbols, whole.holdings, path))

    def _whole_map(self, e: ir.Expr) -> Value:
        """The map of `for k, v in x.items()` has the same objects in all iterations."""
        within = self.contexts
        for name in (note.name for note in e.notes if isinstance(note, notes.Iterated)):
            key = self.heap.symbol_of.get(self.holder(name))
            for depth, (place, keys, _) in enumerate(within):
                if key in keys:
                    outer = keys[: keys.index(key)]
                    self.contexts = within[:depth] + ([Context(place, outer)] if outer else [])
        value = self.evaluate(e)
        self.contexts = within
        return value

    def _below_names(self, first: ir.LetIn) -> Value:
        lets: list[ir.LetIn] = [first]
        while isinstance(body := lets[-1].body, ir.LetIn) and not body.notes:
            lets.append(body)
        for _, line in itertools.groupby(lets, key=lambda let: let.place):
            self.bind_line(list(line))
        return self.evaluate(body)

    def _conditional(self, e: ir.Conditional) -> Value:
        condition, found = self.read(e.condition), NOTHING
        for branch, outcome in ((e.then, True), (e.otherwise, False)):
            facts = self.symbols.facts_of(condition, outcome)
            with self.heap.assuming(facts):
                found |= only_if(facts, self.evaluate(branch).holdings)
        return Value(self.unknown(), merged(found))

    def _junction(self, e: ir.Junction) -> Value:
        operands = []
        with self.heap.assuming():
            for operand in e.operands:
                operands.append(self.read(operand))
                self.assume(operands[-1], e.operator == "and")
        return Value(self.symbols.term(e.operator, *operands))

    def _record(self, e: ir.RecordExpr) -> Value:
        assert isinstance(e.type, RecordType)
        found = NOTHING
        for (name, _), field in zip(e.type.fields, e.fields, strict=True):
            found |= below((self.symbols.constant(name),), self.evaluate(field).holdings)
        return Value(self.unknown(), found)

    def enter(self, binder: ir.Binder, element: Symbol) -> Iterator[Symbol]:
        """Set a bound variable. Yields each condition for an iteration, before the next is read."""
        self.bind(binder.name, Value(element), ir.NOWHERE)
        match binder.domain:
            case ir.SetDomain(set=whole) | ir.IndexDomain(sequence=whole):
                collection = self.evaluate(whole)
                self.heap.read(outermost(collection.holdings))
                is_set = isinstance(binder.domain, ir.SetDomain)
                self.visit(binder, element, collection.holdings)
                yield self.symbols.term("in" if is_set else "index", element, collection.symbol)
            case ir.QuorumDomain() | ir.SubsetDomain():
                yield self.symbols.unknown(element)
        yield from map(self.read, binder.filters)

    def visit(self, binder: ir.Binder, element: Symbol, collection: Holdings) -> None:
        """Set a bound variable to a member of a collection. Only a list's members have objects."""
        is_member = isinstance(binder.domain, ir.SetDomain)
        held = part_at(self.symbols, collection, (element,)) if is_member else NOTHING
        self.heap.symbol_of[self.holder(binder.name)] = element
        if held:
            self.heap.names[self.holder(binder.name)] = held

    def _over(self, e: ir.Expr, binders: tuple[ir.Binder, ...]) -> Value:
        keys, tests = tuple(self.symbols.unknown() for _ in binders), []
        with self.heap.assuming(), self.within(Context(e.place, keys)):
            for binder, key in zip(binders, keys, strict=True):
                for test in self.enter(binder, key):
                    tests.append(test)
                    self.assume(test)
            results = [self.evaluate(part) for part in ir.children(e) if isinstance(part, ir.Expr)]
            entries = only_if(self.heap.facts, NOTHING.union(*(r.holdings for r in results)))
        if isinstance(e, ir.ExtremumOver):  # its value is one of the objects, and no copy
            return Value(self.unknown(), entries)
        if notes.Listed() not in e.notes:
            self.heap.read(entries)
            entries = NOTHING
        symbol = self.unknown()
        if isinstance(e, ir.SetComprehension) and keys == (results[0].symbol,):
            symbol = self.symbols.term("filter", keys[0], self.symbols.term("and", *tests))
        return Value(symbol, self._new(e) | below((self.symbols.each(),), entries))

    def _map(self, e: ir.MapComprehension) -> Value:
        keys, entry = tuple(self.symbols.each() for _ in e.binders), e.value
        for binder, key in zip(e.binders, keys, strict=True):
            self.bind(binder.name, Value(key), e.place)
        if notes.OneNewEntry() in e.notes and isinstance(entry, ir.Conditional):
            entry = replace(entry, condition=new_entry(e)[0])
        if notes.OneValue() in e.notes:
            entries = self.evaluate(entry).holdings
        else:
            with self.within(Context(e.place, keys)):
                entries = self.evaluate(entry).holdings
        return Value(self.unknown(), self._new(e) | below(keys, entries))

    def _entries(self, e: ir.Expr) -> Holdings:
        """The objects within a sequence that is made from others."""
        values = [self.evaluate(part) for part in ir.children(e) if isinstance(part, ir.Expr)]
        whole, *others = values
        self.heap.read(outermost(whole.holdings))
        if isinstance(e, ir.Append):
            return inner(whole.holdings) | below((self.symbols.each(),), others[0].holdings)
        found = inner(whole.holdings)
        if isinstance(e, ir.Part) and others[0].symbol is self.symbols.constant(2):
            found = without(found, (self.symbols.constant(1),))
        if isinstance(e, ir.Part) and e.last == _before_last(e.sequence, e.last):
            found = without(found, (self.symbols.term("last", whole.symbol),))
        for other in others:
            self.heap.read(outermost(other.holdings))
            found |= inner(other.holdings)
        anywhere = self.symbols.each()
        return frozenset(holding._replace(path=(anywhere, *holding.path[1:])) for holding in found)

    # --- objects

    def _new(self, e: ir.Expr) -> Holdings:
        """The collection that an expression makes, if it makes one."""
        if not isinstance(content_of(e.type), notes.COLLECTION):
            return NOTHING
        return frozenset([Holding((), self._made_at(e, e.place, type(e).__name__))])

    def _made_at(self, e: ir.Expr, place: ir.Place, kind: Hashable) -> Object:
        """An object is known by its place, because the IR may repeat the expression."""
        contexts = list(self.contexts)
        if any(isinstance(note, notes.EmptySet) for note in e.notes):
            while contexts and contexts[-1].keys and _is_above(place, contexts[-1].place):
                contexts.pop()
        origin = place, kind, tuple((context.place, context.iteration) for context in contexts)
        return Object(origin, tuple(key for context in contexts for key in context.keys))

    def _with_note(self, e: ir.Expr, note: ir.Note, value: Holdings) -> Holdings:
        match note:
            case notes.Named():
                return frozenset(h._replace(read_as=note) if h.missed else h for h in value)
            case notes.EmptySet():
                value = frozenset(h._replace(binding=Binding(0, note.place)) for h in value)
                self.heap.has_missed = True  # this name may miss a change after its last use here
                for mutation in self.heap.mutations:
                    value = after(mutation, note, value)
            case notes.Copied():
                return self._copy(e, note, value)
            case notes.Frozen():
                self.heap.read(outermost(value))
                return inner(value)
            case notes.FixedObject():
                return frozenset([Holding((), Object(note, (self.unknown(),)))]) | inner(value)
            case notes.SameAs():
                if notes.has_collection(e.type):
                    return self.evaluate(note.original).holdings
                self.read(note.original)
            case notes.Changed(of_name=ir.Expr() as name):
                return self._change_name(name, note) | inner(value)
        return value

    def _copy(self, e: ir.Expr, note: notes.Copied, value: Holdings) -> Holdings:
        self.heap.read(value if note.is_deep else outermost(value))
        made = self._made_at(e, note.place, "copy")
        if not note.is_deep:
            is_collection = isinstance(content_of(e.type), notes.COLLECTION)
            return inner(value).union([Holding((), made)] if is_collection else [])
        # Parts that were one object remain one in a deep copy.
        return frozenset(
            Holding(path, Object((made.origin, old.origin), (*made.keys, *old.keys)), facts)
            for path, old, facts, *_ in value
        )

    def _change_name(self, name: ir.Expr, note: notes.Changed) -> Holdings:
        """`s |= ...` for a local name, which keeps its object."""
        target = outermost(self.evaluate(name).holdings)
        empty = [held for held in name.notes if isinstance(held, notes.EmptySet)]
        holder = self.holder(name.name) if isinstance(name, ir.Name) else None
        self.heap.change(target, note, empty[-1] if empty else holder)
        for other in note.read_in_loop:
            self.read(other)
        return target


def new_entry(whole: ir.Expr) -> tuple[ir.Compare, ir.Expr]:
    """The test for the key in `{**old, key: value}`, and the value."""
    assert isinstance(whole, ir.MapComprehension)
    assert isinstance(whole.value, ir.Conditional)
    assert isinstance(whole.value.condition, ir.Junction)
    is_key = whole.value.condition.operands[-1]
    assert isinstance(is_key, ir.Compare)
    return is_key, whole.value.then


def _before_last(sequence: ir.Expr, like: ir.Expr) -> ir.Expr:
    last = ir.Bound(type=like.type, sequence=sequence, which="last")
    return ir.Neighbour(type=like.type, of=last, by=-1)


def _is_above(first: ir.Place, second: ir.Place) -> bool:
    return (first.line, first.column) < (second.line, second.column)


def _is_made_from_sequences(e: ir.Expr) -> bool:
    """Whether an expression makes a new sequence or window with the entries of its operands."""
    is_new = ir.Facts.MAKES_COLLECTION in e.facts
    return is_new and isinstance(e.type, SeqType | WindowType) and bool(ir.children(e))
