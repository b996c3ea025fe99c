"""Runs the statements of an action on a heap."""

import itertools
from collections.abc import Sequence

from ionian.language import ir
from ionian.language.parsing.sharing import notes
from ionian.language.parsing.sharing.expressions import Context, Evaluator, Value, new_entry
from ionian.language.parsing.sharing.facts import NO_FACTS, Fact, Facts, Symbol
from ionian.language.parsing.sharing.heap import Effect
from ionian.language.parsing.sharing.holdings import (
    Holdings,
    Path,
    at_key,
    below,
    inner,
    merged,
    only_if,
    outermost,
    part_at,
    substituted,
    without,
)

type Block = Sequence[ir.Statement]


class Runner(Evaluator):
    """Runs statements. It takes both branches of each `if`, and two iterations of each loop."""

    def __init__(self, variables: tuple[ir.Variable, ...], skips_conditions: bool = False) -> None:
        super().__init__(variables, skips_conditions)
        self._assigned: list[tuple[str, Path]] = []

    def run(self, body: Block) -> None:
        """Run some statements."""
        for line, group in itertools.groupby(body, key=_line_of):
            statements = list(group)
            if isinstance(line, notes.Loop):
                self._loop(line)
            elif isinstance(line, ir.Place):
                self.bind_line([let for let in statements if isinstance(let, ir.Let)])
            else:
                for statement in statements:
                    self._statement(statement)

    def _statement(self, s: ir.Statement) -> None:
        match s:
            case ir.Require():
                condition = self.read(s.condition)
                if not s.rule:  # a named rule may be removed
                    self.assume(condition)
            case ir.If():
                self._branch(self.read(s.condition), s.then, s.otherwise)
            case ir.Perform():
                with self.calling(s.procedure, s.arguments, s.place):
                    self.run(s.procedure.body)
            case ir.Store() | ir.Insert() | ir.Remove():
                self._write(s)
                self.stores[s.variable] += 1

    def _branch(self, condition: Symbol, then: Block, otherwise: Block) -> None:
        heap, before = self.heap, dict(self.heap.variables)
        when_true, when_false = (self.symbols.facts_of(condition, x) for x in (True, False))
        with heap.assuming(when_true):
            self.run(then)
        after_then, heap.variables = heap.variables, before
        with heap.assuming(when_false):
            self.run(otherwise)
        heap.join(after_then, when_true, when_false)

    def _write(self, s: ir.Store | ir.Insert | ir.Remove) -> None:
        change = next((note for note in s.notes if isinstance(note, notes.Changed)), None)
        path = tuple(map(self.read, s.keys))
        old = self.version(s.variable)
        old = self.symbols.term("at", old, *path) if path else old
        if not isinstance(s, ir.Store):
            element = self.read(s.element)
            is_member = self.symbols.term("in", element, old)
            case = self.symbols.facts_of(is_member, isinstance(s, ir.Remove))
            if change:
                self._change(s.variable, path, change, [case], Effect(old, element))
            return
        given, whole = s.value, old
        if change and change.is_inner:
            is_key, given = new_entry(given)
            path = (*path, self.read(is_key.right))
            old = self.symbols.term("at", whole, path[-1])
        symbol, value = self.evaluate(given)
        if self.heap.is_channel(s.variable):
            self.heap.read(value)
            return
        new = self.heap.bound(value, s.place)
        if change and change.sets_entry:
            cases = [NO_FACTS] if notes.has_collection(given.type) else _differences(symbol, old)
            self._change(s.variable, path[:-1], change, cases, Effect(whole, path[-1]))
        elif change:
            cases = [NO_FACTS] if inner(value) else _differences(symbol, old)
            self._change(s.variable, path, change, cases, Effect(old))
            new = outermost(self._part_of(s.variable, path)) | inner(new)
            if not notes.has_inner_collection(given.type):
                return
        self._assigned.append((s.variable, path))
        rest = without(self.heap.variable(s.variable), path)
        self.heap.variables[s.variable] = merged(rest | below(path, new))

    def _part_of(self, variable: str, path: Path) -> Holdings:
        return part_at(self.symbols, self.heap.variable(variable), path)

    def _change(
        self, variable: str, path: Path, note: notes.Changed, cases: list[Facts], effect: Effect
    ) -> None:
        """Change a part of a variable in place. Outside these cases, the change does nothing."""
        part = self._part_of(variable, path)
        for case in cases:
            self.heap.change(only_if(case, part), note, variable, path, effect)

    # --- loops

    def _loop(self, loop: notes.Loop) -> None:
        """Two iterations for any two elements show all that one can do to another."""
        first, second = (tuple(self.symbols.unknown() for _ in loop.binders) for _ in range(2))
        collections = self._start(loop, first)
        tests = [self._tests(loop, keys) for keys in (first, second)]
        if len(first) == 1:
            tests[1].append(self.symbols.term("!=", *first, *second))
        earlier = len(self._assigned)
        for number, keys in enumerate((first, second)):
            condition = self.symbols.term("and", *tests[number])
            for binder, key in zip(loop.binders, keys, strict=True):
                self.bind(binder.name, Value(key), loop.place)
                for collection in ir.children(binder.domain):
                    self.visit(binder, key, self.value_of(id(collection)).holdings)
            with self.within(Context(loop.place, keys, number)):
                if tests[number]:
                    self._branch(condition, loop.body, ())
                else:
                    self.run(loop.body)
            for held in collections if number == 0 else ():
                self._advance(loop, held)
        self.iterated -= collections
        key, assigned = first[0], self._assigned[earlier:] if len(first) == 1 else []
        own = {(variable, path.index(key)) for variable, path in assigned if key in path}
        for variable, depth in sorted(own):
            self._for_each_key(variable, depth, key)

    def _start(self, loop: notes.Loop, keys: Path) -> set[int]:
        """Evaluate the collections of a loop, which then holds them."""
        found = set()
        for binder, key in zip(loop.binders, keys, strict=True):
            self.bind(binder.name, Value(key), loop.place)
            for collection in ir.children(binder.domain):
                assert isinstance(collection, ir.Expr)
                symbol, holdings = self.evaluate(collection)
                self.heap.read(outermost(holdings))
                held = inner(holdings) if loop.iterates_copy else holdings
                self.bind(id(collection), Value(symbol, held), loop.place)
                found.add(id(collection))
        self.iterated |= found
        return found

    def _tests(self, loop: notes.Loop, keys: Path) -> list[Symbol]:
        pairs = zip(loop.binders, keys, strict=True)
        with self.within(Context(loop.place, keys)):
            return [test for binder, key in pairs for test in self.enter(binder, key)]

    def _advance(self, loop: notes.Loop, collection: int) -> None:
        """A loop reads its collection again before each iteration."""
        name = notes.Named(loop.iterated, loop.place, is_iterated=True)
        for holding in outermost(self.value_of(collection).holdings):
            if missed := holding.missed:
                # If two entries of a map are one set after all, Python raises an error. It cannot
                # give another result, and a protocol often keeps a node out of its own set.
                is_set = isinstance(loop.binders[0].domain, ir.SetDomain)
                if is_set and _are_other_entries(loop.iterated, missed.change.target):
                    missed = missed._replace(is_tolerated=True)
                self.heap.read(frozenset([holding._replace(read_as=name, missed=missed)]))

    def _for_each_key(self, variable: str, depth: int, key: Symbol) -> None:
        """What an arbitrary iteration has assigned to its own entry, each one has."""
        value, each = self.heap.variable(variable), self.symbols.each()
        own = at_key(self.symbols, value, depth, key)
        entries = (substituted(self.symbols, holding, key, each) for holding in own)
        above = frozenset(holding for holding in value if len(holding.path) <= depth)
        self.heap.variables[variable] = merged(above.union(entries))


def _differences(new: Symbol, old: Symbol) -> list[Facts]:
    """The cases in which a new value differs from the old one. `a | a` and `max(a, a)` are a."""
    if new.operator in ("|", "&", "max", "min"):
        return [case for operand in new.operands for case in _differences(operand, old)]
    return [frozenset([Fact(new, old, False)])]


def _are_other_entries(first: str, second: str) -> bool:
    return first != second and first.partition("[")[0] == second.partition("[")[0]


def _line_of(s: ir.Statement) -> notes.Loop | ir.Place | None:
    """What a statement shares with the neighbours that must run together with it."""
    loops = [note for note in s.notes if isinstance(note, notes.Loop)]
    if loops:
        return loops[-1]
    return s.place if isinstance(s, ir.Let) else None
