"""Actions as symbolic paths.

Each path has its conditions, and the state after it as a function of the state before.

Each updated variable is an expression over the state before the step. So there are no second copies
of variables and no frame axioms. A path forks at `if`, at a local truth value and at `first`.
"""

import functools
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

import z3

from ionian.language import ir
from ionian.language.ir.expressions import NOWHERE, Place
from ionian.language.parsing.checks import accesses
from ionian.language.scope_bounds.steps import history_checks
from ionian.language.types import BOOL, INT, MapType, OptionType, SetType, SortType
from ionian.model_check.prove.encoding.configurations import new_group
from ionian.model_check.prove.encoding.environment import (
    Frame,
    Ground,
    Later,
    Lookup,
    Naming,
    State,
)
from ionian.model_check.prove.encoding.formulas import Formulas
from ionian.model_check.prove.encoding.labels import Label, Reason
from ionian.model_check.prove.encoding.opaque_helpers import translated
from ionian.model_check.prove.encoding.sort_bounds import body_of, in_scope
from ionian.model_check.prove.encoding.sorts import (
    FALSE,
    TRUE,
    exists,
    fold_and,
    fold_if,
    fold_not,
    fold_or,
    forall,
    is_interned,
    le,
    same,
)
from ionian.model_check.prove.encoding.values import (
    Members,
    Optional,
    Record,
    Related,
    Scalar,
    Shape,
    Value,
    anything,
    choose,
    mentions,
)
from ionian.model_check.prove.encoding.values import replace as replace_term

type _Entries = Callable[[tuple[z3.ExprRef, ...]], Value]
type Demand = Callable[[ir.Within], ir.Expr | None]
"""What a statement `Within` is taken to demand, if anything."""


@dataclass(frozen=True)
class Path:
    """One path through an action: its names, the present state, and the conditions so far."""

    frame: Frame
    ground: Ground
    parameters: tuple[tuple[str, Value], ...] = ()
    recorded: tuple[tuple[ir.Statement, Frame], ...] = ()
    """The statements that ask whether history fits, each with the frame before it."""

    @property
    def facts(self) -> list[z3.BoolRef]:
        """All facts that hold if the path is taken."""
        return self.ground.facts

    def fork(self) -> Path:
        """A copy that can take further conditions."""
        return replace(self, ground=self.ground.copy())

    def assume(self, formula: z3.BoolRef, label: Label) -> list[Path]:
        """The path with one more condition; no path if the condition is plainly false."""
        if z3.is_false(formula):
            return []
        if not z3.is_true(formula):
            self.ground.add(formula, label)
        return [self]

    def bind(self, name: str, value: Value | Later | Lookup) -> Path:
        """The path with one more name."""
        return replace(self, frame=self.frame.bind(name, value))

    def store(self, update: State) -> Path:
        """The path with the new values of some variables."""
        return replace(self, frame=self.frame.store(update))


class Steps:
    """The actions of a protocol as paths from a state."""

    trusts_history = True
    """Whether a path assumes that its history fits. The obligation `defined` proves that."""

    def __init__(self, formulas: Formulas) -> None:
        self.formulas = formulas
        self.universe = formulas.universe

    def paths(self, action: ir.Action, state: State) -> list[Path]:
        """All paths through an action from a state."""
        starts = self.starts(action, state)
        body = body_of(self.universe.protocol, action)
        return [path for start in starts for path in self.block(body, start)]

    def starts(self, action: ir.Action, state: State) -> list[Path]:
        """The paths that have chosen an action's arguments."""
        starts = [Path(Frame({}, state), Ground())]
        for binder in action.parameters:
            starts = [chosen for start in starts for chosen in self._choose(binder, start)]
        return starts

    def _choose(self, binder: ir.Binder, path: Path) -> Iterator[Path]:
        """Make a parameter a constant of its domain, with one path for each shape of its value."""
        if isinstance(binder.domain, ir.TypeDomain):
            yield from self._within_sorts(
                binder, path.fork().bind(binder.name, self._any_value(binder))
            )
            return
        if isinstance(binder.domain, ir.SubsetDomain):
            group = new_group(self.universe, SetType(binder.domain.sort))
            self.universe.names.bound(binder.name, (group.name,))
            chosen = replace(
                path.fork().bind(binder.name, group),
                parameters=(*path.parameters, (binder.name, group)),
            )
            yield from self._within_sorts(binder, chosen)
            return
        sets = (part for part in ir.children(binder.domain) if isinstance(part, ir.Expr))
        place = next((each.place for each in sets), NOWHERE)
        label = Label(Reason.GUARD, place, part=place)
        for _, within, value in self.formulas.cases(binder, path.frame):
            new = replace(
                path.fork().bind(binder.name, value),
                parameters=(*path.parameters, (binder.name, value)),
            )
            yield from new.assume(within(True, new.ground), label)

    def _within_sorts(self, binder: ir.Binder, path: Path) -> list[Path]:
        """The path on which no part of a parameter is beyond the bounds of its sort."""
        label = Label(Reason.PARAMETER_FITS)
        return self._assume(in_scope(binder, self.universe.roomy), True, path, label)

    def _any_value(self, binder: ir.Binder) -> Value | Lookup:
        """A parameter of `init` with any value of its type: new functions, without facts."""
        signature, name, type_ = self.formulas.signature, f"init!{binder.name}", binder.type
        if not isinstance(type_, MapType):
            return signature.value(name, type_, (), ())
        # These may lead upwards in the order of sorts, since no query of `init` assumes a lemma.
        return Lookup(lambda keys: signature.value(name, type_.value, keys, (sys.maxsize,)))

    # --- Statements

    def block(self, statements: tuple[ir.Statement, ...], *starts: Path) -> list[Path]:
        """All paths through some statements."""
        paths = list(starts)
        for statement in statements:
            paths = [after for before in paths for after in self._statement(statement, before)]
        return paths

    def _statement(self, statement: ir.Statement, path: Path) -> list[Path]:
        def demand(check: ir.Within) -> ir.Expr | None:
            return check.condition if self.trusts_history or not check.of_history else None

        stays = self.stays(statement, path.frame, path.ground, demand)
        reason = Reason.BOUNDS if isinstance(statement, ir.Within) else Reason.EACH_ITERATION
        if not path.assume(stays, Label(reason, statement.place)):
            return []
        if not isinstance(statement, ir.If) and history_checks(statement):
            path = replace(path, recorded=(*path.recorded, (statement, path.frame)))
        return self.effect(statement, path)

    def stays(
        self,
        statement: ir.Statement,
        frame: Frame,
        ground: Ground,
        demand: Demand = lambda check: check.condition,
    ) -> z3.BoolRef:
        """The condition that a statement `Within` passes, or all those and all guards in a loop."""
        if isinstance(statement, ir.Within) and (condition := demand(statement)):
            return self.formulas.exact(condition, frame, Naming(self.universe, ground))
        if not isinstance(statement, ir.ForEach):
            return TRUE
        if not any(isinstance(node, ir.Within | ir.Require) for node in ir.walk(statement)):
            return TRUE
        binder = statement.binder
        turn = self.universe.fresh(self.universe.sort(binder.type), binder.name)
        inner = frame.bind(binder.name, Scalar(binder.type, turn))
        with ground.within_loop(turn):
            each = self._body_stays(statement.body, inner, ground, demand)
        if not mentions(each, turn):
            return each
        return forall([turn], fold_or([fold_not(self.universe.inside(turn)), each]))

    def _body_stays(
        self, body: tuple[ir.Statement, ...], frame: Frame, ground: Ground, demand: Demand
    ) -> z3.BoolRef:
        parts = []
        for statement in body:
            parts.append(self.stays(statement, frame, ground, demand))
            if isinstance(statement, ir.Require) and statement.rule not in self.formulas.without:
                naming = Naming(self.universe, ground)
                parts.append(self.formulas.exact(statement.condition, frame, naming))
            if isinstance(statement, ir.Perform):
                inner = frame.enter(statement.procedure, statement.arguments)
                parts.append(self._body_stays(statement.procedure.body, inner, ground, demand))
            if isinstance(statement, ir.If):
                test = self.formulas.exact(
                    statement.condition, frame, Naming(self.universe, ground)
                )
                then = self._body_stays(statement.then, frame, ground, demand)
                otherwise = self._body_stays(statement.otherwise, frame, ground, demand)
                parts.append(fold_if(test, then, otherwise))
            frame = self._behind(statement, frame, ground)
        return fold_and(parts)

    def _behind(self, statement: ir.Statement, frame: Frame, ground: Ground) -> Frame:
        """The frame after a statement within a loop."""
        if isinstance(statement, ir.Let):
            return frame.bind(statement.name, self.formulas.later(statement.value, frame, ground))
        return replace(frame, state=self._merged((statement,), frame, ground))

    def effect(self, statement: ir.Statement, path: Path) -> list[Path]:
        """The paths through a statement, whether or not it stays within the scope."""
        match statement:
            case ir.Require(condition=condition, rule=rule):
                return (
                    [path]
                    if rule and rule in self.formulas.without
                    else self._assume(condition, True, path, _label_of(statement))
                )
            case ir.Within():
                return [path]
            case ir.Let(name=name, value=value):
                return self._let(name, value, path, statement.place)
            case ir.If(condition=ir.Constant(), then=[ir.Store(keys=[_, *_])], otherwise=[]) if (
                _is_harmless(statement)
            ):
                # Each switch would double the number of paths.
                return [path.store(self._merged((statement,), path.frame, path.ground))]
            case ir.If(condition=condition, then=then, otherwise=otherwise):
                applies = self._branch(condition, True, path, statement.place)
                fails = self._branch(condition, False, path, statement.place)
                return [
                    self._leave(path, p)
                    for p in (*self.block(then, *applies), *self.block(otherwise, *fails))
                ]
            case ir.Perform(procedure=procedure, arguments=arguments):
                names = {
                    p: self._argument(a, path)
                    for (p, _), a in zip(procedure.parameters, arguments, strict=True)
                }
                inner = replace(path, frame=replace(path.frame, names=names))
                return [self._leave(path, p) for p in self.block(procedure.body, inner)]
            case ir.ForEach():
                return [path.store(self._for_each(statement, path.frame, path.ground))]
            case ir.Store() | ir.Insert() | ir.Remove():
                return [path.store(self.stored(statement, path.frame, path.ground))]
        self.formulas.refuse(statement, f"`{type(statement).__name__}`")

    def _leave(self, outer: Path, inner: Path) -> Path:
        """The path with the names of the outer block."""
        return replace(inner, frame=replace(inner.frame, names=outer.frame.names))

    def _assume(self, condition: ir.Expr, truth: bool, path: Path, label: Label) -> list[Path]:
        return path.assume(self.formulas.holds(condition, path.frame, truth, path.ground), label)

    def _branch(self, condition: ir.Expr, truth: bool, path: Path, place: Place) -> list[Path]:
        """A fork of the path, on which a condition has this truth value."""
        label = Label(Reason.IS_TRUE if truth else Reason.IS_FALSE, place)
        return self._assume(condition, truth, path.fork(), label)

    def _argument(self, expr: ir.Expr, path: Path) -> Value | Later:
        if isinstance(expr.type, SetType | MapType) or expr.type in (BOOL, INT):
            return self.formulas.later(expr, path.frame, path.ground)
        naming = Naming(self.universe, path.ground)
        return self._with_names(self.formulas.value(expr, path.frame, naming), naming)

    @staticmethod
    def _with_names(value: Value, naming: Naming) -> Value:
        """The value with names for its related elements, so that it means the same everywhere."""
        return Scalar(value.type, naming.term(value)) if isinstance(value, Related) else value

    def _let(self, name: str, value: ir.Expr, path: Path, place: Place) -> list[Path]:
        if isinstance(value, ir.First):
            return self._first(name, value, path)
        if value.type == BOOL:
            found = []
            for truth in (True, False):
                found += [
                    p.bind(name, Scalar(BOOL, z3.BoolVal(truth)))
                    for p in self._branch(value, truth, path, place)
                ]
            return found
        return [path.bind(name, self._argument(value, path))]

    def _first(self, name: str, first: ir.First, path: Path) -> list[Path]:
        """The paths of `first`.

        Either no candidate passes, or the path's candidate passes and no lower one does.
        """
        binder, type_ = first.binder, first.type
        assert isinstance(type_, OptionType) and isinstance(type_.of, SortType)
        formulas, frame = self.formulas, path.frame

        def passes(inner: Frame, truth: bool, ground: Ground | None) -> list[z3.BoolRef]:
            return [formulas.holds(f, inner, truth, ground) for f in binder.filters]

        none, some = path.fork(), path.fork()
        ((variables, within, value),) = formulas.cases(binder, frame)
        rejected = fold_or(
            [within(False, None), *passes(frame.bind(binder.name, value), False, None)]
        )
        none.ground.add(z3.ForAll(list(variables), rejected), Label(Reason.NO_MATCH, first.place))
        ((chosen,), lies_within, least) = formulas.range(binder.domain, binder.type, frame)[0]
        self.universe.names.bound(name, (chosen,))
        is_candidate = lies_within(True, some.ground)
        for fact in (is_candidate, *passes(frame.bind(binder.name, least), True, some.ground)):
            some.ground.add(fact, Label(Reason.MATCH, first.place))
        some.ground.add(
            z3.ForAll(list(variables), fold_or([le(chosen, variables[0]), rejected])),
            Label(Reason.NO_EARLIER_MATCH, first.place),
        )
        return [
            none.bind(name, Optional(type_, TRUE, anything(self.universe, type_.of))),
            some.bind(name, Optional(type_, FALSE, least)),
        ]

    # --- Updates

    def stored(
        self, statement: ir.Store | ir.Insert | ir.Remove, frame: Frame, ground: Ground
    ) -> State:
        """The variable's new value at any keys."""
        formulas, naming = self.formulas, Naming(self.universe, ground)
        if isinstance(statement, ir.Store) and isinstance(statement.value, ir.MapComprehension):
            return {statement.variable: self._whole_map(statement.value, frame, ground)}
        keys = tuple(formulas.term(k, frame, naming) for k in statement.keys)
        old = frame.state.get(statement.variable)
        if isinstance(statement, ir.Store):
            new = self._with_named_parts(formulas.value(statement.value, frame, naming), naming)
        else:
            assert old is not None
            element, held = formulas.value(statement.element, frame, naming), old(keys)
            assert isinstance(held, Members)
            named_element = self._with_named_parts(element, naming)
            join = (
                fold_or
                if isinstance(statement, ir.Insert)
                else lambda parts: fold_and([parts[0], fold_not(parts[1])])
            )
            new = Members(
                held.type,
                lambda shape, columns: join(
                    [held.has(shape, columns), formulas.matches(named_element, shape, columns)]
                ),
            )

        def at(asked: tuple[z3.ExprRef, ...]) -> Value:
            here = fold_and([same(a, k) for a, k in zip(asked, keys, strict=True)])
            return new if z3.is_true(here) or old is None else choose(here, new, old(asked))

        return {statement.variable: at}

    def _with_named_parts(self, value: Value, naming: Naming) -> Value:
        """The value with a name for each related element in it."""
        match value:
            case Optional(type=type_, none=none, value=inner) if not z3.is_true(none):
                return Optional(type_, none, self._with_named_parts(inner, naming))
            case Record(type=record, fields=fields):
                return Record(
                    record, {n: self._with_named_parts(v, naming) for n, v in fields.items()}
                )
            case _:
                return self._with_names(value, naming)

    def _whole_map(self, expr: ir.MapComprehension, frame: Frame, ground: Ground) -> _Entries:
        """The entries of a new map."""
        universe = self.universe

        def entry(keys: tuple[z3.ExprRef, ...], naming: Naming) -> Value:
            inner = frame
            for binder, key in zip(expr.binders, keys, strict=True):
                inner = inner.bind(binder.name, Scalar(binder.type, key))
            return self.formulas.value(expr.value, inner, naming)

        def any_keys() -> tuple[z3.ExprRef, ...]:
            return tuple(universe.fresh(universe.sort(b.type), b.name) for b in expr.binders)

        def unnamed(keys: tuple[z3.ExprRef, ...]) -> Value:
            naming = Naming(universe, None)
            found = entry(keys, naming)
            assert not naming.open
            return found

        # A new record that holds a collection always needs a name for each key, as in a loop.
        records = (part for part in translated((expr.value,)) if isinstance(part, ir.RecordExpr))
        if not any(is_interned(record.type) for record in records):
            # The trial must not renumber the constants of queries that recorded hints belong to.
            with universe.names_from(sys.maxsize):
                entry(any_keys(), trial := Naming(universe, None))
            if not trial.open:
                return unnamed
        turns = any_keys()
        with ground.within_loop(*turns):
            general = entry(turns, Naming(universe, ground))

        def at(keys: tuple[z3.ExprRef, ...]) -> Value:
            found = general
            for turn, key in zip(turns, keys, strict=True):
                found = replace_term(found, turn, key)
            return found

        return at

    def _for_each(self, loop: ir.ForEach, frame: Frame, ground: Ground) -> State:
        """The variables that a loop changes, after all its iterations at once.

        The body runs for one element, and each entry is read at its own key.
        """
        universe, binder = self.universe, loop.binder
        turn = universe.fresh(universe.sort(binder.type), binder.name)
        with ground.within_loop(turn):
            inner = frame.bind(binder.name, Scalar(binder.type, turn))
            after = self._merged(loop.body, inner, ground)

        def entry(variable: str, position: int, asked: tuple[z3.ExprRef, ...]) -> Value:
            own = (*asked[:position], turn, *asked[position + 1 :])
            return replace_term(after[variable](own), turn, asked[position])

        found: dict[str, _Entries] = {}
        grown = {node.variable for node in ir.walk(loop) if isinstance(node, ir.Insert)}
        for name, positions in _key_positions(loop).items():
            if positions:
                found[name] = functools.partial(entry, name, min(positions))
            else:
                found[name] = functools.partial(self._shared_set, after[name], turn, name in grown)
        return found

    def _shared_set(
        self, after: _Entries, turn: z3.ExprRef, grows: bool, keys: tuple[z3.ExprRef, ...]
    ) -> Value:
        """A set to which all iterations add, or from which all remove. No sort is empty."""
        each, inside = after(keys), self.universe.inside(turn)
        assert isinstance(each, Members)

        def has(shape: Shape, columns: tuple[z3.ExprRef, ...]) -> z3.BoolRef:
            if grows:
                return exists([turn], fold_and([inside, each.has(shape, columns)]))
            return forall([turn], fold_or([fold_not(inside), each.has(shape, columns)]))

        return Members(each.type, has)

    def _merged(self, body: tuple[ir.Statement, ...], frame: Frame, ground: Ground) -> State:
        """The state after statements. Branches are joined by conditions within the values."""
        for statement in body:
            match statement:
                case ir.If(condition=condition, then=then, otherwise=otherwise):
                    test = self.formulas.exact(condition, frame, Naming(self.universe, ground))
                    a, b = self._merged(then, frame, ground), self._merged(otherwise, frame, ground)
                    changed = {
                        v for v in a if a[v] is not frame.state[v] or b[v] is not frame.state[v]
                    }
                    joined = {v: _join(test, a, b, v) for v in changed}
                    frame = frame.store(joined)
                case ir.Store() | ir.Insert() | ir.Remove():
                    frame = frame.store(self.stored(statement, frame, ground))
                case ir.Perform(procedure=procedure, arguments=arguments):
                    frame = replace(
                        frame,
                        state=self._merged(
                            procedure.body, frame.enter(procedure, arguments), ground
                        ),
                    )
                case ir.Let():
                    frame = self._behind(statement, frame, ground)
                case ir.ForEach():
                    frame = frame.store(self._for_each(statement, frame, ground))
                case ir.Within() | ir.Require():
                    pass  # see `stays`
                case _:
                    self.formulas.refuse(statement, f"`{type(statement).__name__}` within a `for`")
        return frame.state


def _key_positions(loop: ir.ForEach) -> dict[str, set[int]]:
    """For each variable that a loop changes: where all those keys have the loop's element."""
    found: dict[str, set[int]] = {}
    for item, own in accesses(loop.body, frozenset({loop.binder.name})):
        if not isinstance(item, ir.Read):
            found[item.variable] = found.get(item.variable, own) & own
    return found


def _label_of(guard: ir.Require) -> Label:
    """The parser splits most conjunctions into several guards."""
    is_whole = isinstance(guard.condition, ir.Junction) and guard.condition.operator == "and"
    part = NOWHERE if is_whole else guard.condition.place
    return Label(Reason.GUARD, guard.place, part, guard.rule)


def _is_harmless(statement: ir.Statement) -> bool:
    return not ir.may_lack_value(statement) and not ir.may_leave_scope(statement)


def _join(test: z3.BoolRef, a: State, b: State, variable: str) -> _Entries:
    return lambda keys: choose(test, a[variable](keys), b[variable](keys))
