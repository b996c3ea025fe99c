"""Translates statements that run in order into one formula.

For each variable, it gives the value after the step in terms of the state before.

This is a small symbolic execution. A guard within a branch becomes an implication. A branch at the
end of an action stays a branch (`IF ... THEN ... ELSE ...`, each side with its own effects). Any
other branch is merged for each variable.
"""

from dataclasses import dataclass, field, replace
from functools import reduce
from typing import TYPE_CHECKING

from ionian.language import ir
from ionian.language.parsing.checks import accesses
from ionian.language.scope_bounds.capping import Sums
from ionian.language.scope_bounds.steps import explicit
from ionian.model_check.tla import layout as tla
from ionian.model_check.tla.comments import above
from ionian.model_check.tla.expressions import Translator, function
from ionian.model_check.tla.layout import Bullet, Piece, atom

if TYPE_CHECKING:
    from ionian.model_check.tla.module import Module


@dataclass(frozen=True)
class Held:
    """The current value of a variable: a base, entries stored over it, and added elements.

    Of several entries with one key, the last one wins.
    """

    base: Piece
    entries: tuple[tuple[tuple[Piece, ...], Piece], ...] = ()
    added: tuple[Piece, ...] = ()
    comments: tuple[str, ...] = ()

    @property
    def value(self) -> Piece:
        """The whole value as one expression."""
        if self.added:
            return tla.infix("\\cup", tla.SETS, self.base, tla.enclosed("{", self.added, "}"))
        if not self.entries:
            return self.base
        changes = [
            tla.equation(tla.hang("!", tla.enclosed("[", keys, "]")), value)
            for keys, value in self.entries
        ]
        return tla.joined(
            tla.hang("[", tla.operand(self.base, tla.OPEN)),
            tla.hang(" EXCEPT ", tla.listed(changes), "]"),
        )

    def same(self, other: Held) -> bool:
        """Whether both values are equal, apart from comments."""
        return (self.base, self.entries, self.added) == (other.base, other.entries, other.added)


class Limit(Bullet):
    """A guard that only the scope imposes."""


@dataclass
class Definition:
    """A local definition in the step."""

    name: str
    value: Piece
    comments: tuple[str, ...] = ()


@dataclass
class Path:
    """A run of guards and definitions, then either the final state or a branch into two paths."""

    items: list[Bullet | Definition] = field(default_factory=list)
    final: dict[str, Held] = field(default_factory=dict)
    branch: tuple[Piece, Path, Path, tuple[str, ...]] | None = None


class Stepper:
    """Runs the statements of one action, or of init, over symbolic values."""

    def __init__(self, operators: Module, initial: bool = False) -> None:
        self.operators = operators
        self.protocol = operators.protocol
        self.initial = initial
        self.state = {v.name: Held(atom(v.name)) for v in self.protocol.ir.variables}
        self.translate = Translator(operators, self)
        self.path = Path()
        self.conditions: list[Piece] = []
        self.loop: list[tuple[str, Piece]] = []
        """The current loops: the name of the element, and its domain."""

    # --- the state as expressions see it

    def untouched(self, variable: str) -> bool:
        """Whether the variable still has its value from before the step."""
        return not self.initial and self.state[variable].same(Held(atom(variable)))

    def read(self, variable: str, keys: tuple[Piece, ...], primed: bool) -> Piece:
        """The current value of a variable, or of one of its entries."""
        held = self.state[variable]
        if not keys:
            return self._named(variable, held)
        if held.entries and held.entries[-1][0] == keys:
            value = held.entries[-1][1]
            if self.translate.cheap(value):
                return value
            named = self._define(f"new_{variable}", value)
            self.state[variable] = replace(held, entries=(*held.entries[:-1], (keys, named)))
            return named
        return tla.at(self._named(variable, held), keys)

    def _named(self, variable: str, held: Held) -> Piece:
        """The variable's whole value as a name. A longer expression gets a new name."""
        if (
            not held.entries
            and not held.added
            and held.base.level == tla.ATOM
            and self.translate.cheap(held.base)
        ):
            return held.base
        name = self._define(f"new_{variable}", held.value)
        self.state[variable] = Held(name, comments=held.comments)
        return name

    def _define(self, wanted: str, value: Piece, comments: tuple[str, ...] = ()) -> Piece:
        """Give a value a name.

        It is computed only in its branch, where it is defined. In a loop, the name is a function of
        the element.
        """
        self.operators.library("Once")
        name = self.translate.new_name(wanted, lasting=True)
        value = tla.conditional(tla.conjunction(*self.conditions), value, tla.FALSE)
        self.path.items.append(
            Definition(
                name,
                function([tla.bound(*loop) for loop in self.loop], value) if self.loop else value,
                comments,
            )
        )
        return (
            tla.at(atom(name), [atom(element) for element, _ in self.loop])
            if self.loop
            else atom(name)
        )

    # --- statements

    def take(self, action: ir.Action) -> Path:
        """Run a whole action, or `init`."""
        return self.run(explicit(self.protocol.ir, action, Sums.EXACT).body)

    def run(self, body: tuple[ir.Statement, ...], last: bool = True) -> Path:
        """Run statements.

        If they are the `last` of the action, a branch at their end stays a branch.
        """
        for i, statement in enumerate(body):
            self._statement(statement, last and i == len(body) - 1)
        if last:
            self.path.final = dict(self.state)
        return self.path

    def _statement(self, statement: ir.Statement, last: bool) -> None:
        match statement:
            case ir.Require():
                self._require(statement)
            case ir.Within():
                self._within(statement)
            case ir.Let(name=name, value=value):
                self._let(name, value, above(statement.place))
            case ir.Store(variable=variable, keys=keys, value=value):
                at, new = tuple(map(self.translate, keys)), self.translate(value)
                self._put(variable, at, new, above(statement.place))
            case ir.Insert(variable=variable, keys=keys, element=element):
                self._change(
                    variable, keys, self.translate(element), "\\cup", above(statement.place)
                )
            case ir.Remove(variable=variable, keys=keys, element=element):
                self._change(variable, keys, self.translate(element), "\\", above(statement.place))
            case ir.If():
                self._if(statement, last)
            case ir.ForEach():
                self._for(statement)
            case ir.Perform(procedure=procedure, arguments=arguments):
                self._perform(procedure, arguments, last)
            case _:
                raise AssertionError(statement)

    def _guard(
        self, piece: Piece | None, comments: tuple[str, ...], kind: type[Bullet] = Bullet
    ) -> None:
        """Add a guard, under the conditions and loops around it."""
        if piece == tla.TRUE:
            return
        if piece is not None:
            piece = tla.implies(tla.conjunction(*self.conditions), piece)
            for loop in reversed(self.loop):
                piece = tla.quantified("\\A", [tla.bound(*loop)], piece)
        self.path.items.append(kind(piece, comments))

    def _within(self, statement: ir.Within) -> None:
        """Add a guard: the new value fits. History stops no step, and would violate `TypeOK`."""
        if not statement.of_history:
            self._guard(self.translate(statement.condition), ("Within the scope.",), Limit)

    def _require(self, statement: ir.Require) -> None:
        comments = above(statement.place)
        if statement.rule in self.protocol.without and statement.rule:
            self._guard(
                None,
                (
                    f'Without the rule "{dict(self.protocol.ir.rules)[statement.rule]}": '
                    "no guard here.",
                ),
            )
            return
        if statement.rule:
            comments = (*comments, f"Rule: {dict(self.protocol.ir.rules)[statement.rule]}.")
        piece = self.translate(statement.condition)
        parts = (
            piece.parts
            if piece.operator == "/\\" and not self.conditions and not self.loop
            else (piece,)
        )
        for i, part in enumerate(parts):
            self._guard(part, comments if i == 0 else ())

    def _let(self, name: str, value: ir.Expr, comments: tuple[str, ...]) -> None:
        self._bind(name, self.translate(value), comments)

    def _bind(self, name: str, value: Piece, comments: tuple[str, ...] = ()) -> None:
        """Bind a name of the IR to a value. A long value gets a definition."""
        simple = (
            value.level == tla.ATOM
            and self.translate.cheap(value)
            and not any(c in value.text for c in "[{<(")
        )
        self.translate.bound[name] = value if simple else self._define(name, value, comments)

    def _put(
        self, variable: str, keys: tuple[Piece, ...], value: Piece, comments: tuple[str, ...]
    ) -> None:
        """Store a value in a variable or in an entry."""
        held = self.state[variable]
        said = tuple(dict.fromkeys((*held.comments, *comments)))
        if not keys:
            self.state[variable] = Held(value, comments=said)
            return
        kept = held.entries[:-1] if held.entries and held.entries[-1][0] == keys else held.entries
        self.state[variable] = replace(held, entries=(*kept, (keys, value)), comments=said)

    def _change(
        self,
        variable: str,
        keys: tuple[ir.Expr, ...],
        element: Piece,
        operator: str,
        comments: tuple[str, ...],
    ) -> None:
        """Add an element to a set, or remove it."""
        held, at = self.state[variable], tuple(map(self.translate, keys))
        if not at and operator == "\\cup":
            said = tuple(dict.fromkeys((*held.comments, *comments)))
            self.state[variable] = replace(held, added=(*held.added, element), comments=said)
            return
        changed = tla.infix(
            operator, tla.SETS, self.read(variable, at, False), tla.enclosed("{", [element], "}")
        )
        self._put(variable, at, changed, comments)

    def _perform(self, procedure: ir.Procedure, arguments: tuple[ir.Expr, ...], last: bool) -> None:
        """Run a procedure in place, with its names bound to the arguments."""
        given = [self.translate(a) for a in arguments]
        saved = dict(self.translate.bound)
        for (name, _), value in zip(procedure.parameters, given, strict=True):
            self._bind(name, value)
        self.run(procedure.body, last)
        self.translate.bound = saved

    # --- branches

    def _if(self, statement: ir.If, last: bool) -> None:
        condition = self.translate(statement.condition)
        if condition in (tla.TRUE, tla.FALSE):
            self.run(statement.then if condition == tla.TRUE else statement.otherwise, last)
        elif last and not self.conditions and not self.loop:
            self._fork(condition, statement)
        else:
            self._merge(condition, statement)

    def _fork(self, condition: Piece, statement: ir.If) -> None:
        """Translate a branch at the end of the action: two paths, each with its own effects."""
        before, names, path = dict(self.state), dict(self.translate.bound), self.path
        paths = []
        for body in (statement.then, statement.otherwise):
            self.state, self.translate.bound, self.path = dict(before), dict(names), Path()
            paths.append(self.run(body))
        path.branch = (condition, paths[0], paths[1], above(statement.place))
        self.path = path

    def _merge(self, condition: Piece, statement: ir.If) -> None:
        """Translate a branch that has statements after it.

        Each variable's value then depends on the condition.
        """
        if not self.translate.cheap(condition):
            condition = self._define("taken", condition)
        names = dict(self.translate.bound)
        before = dict(self.state)
        outcomes = []
        for body, under in (
            (statement.then, condition),
            (statement.otherwise, tla.negation(condition)),
        ):
            self.state = dict(before)
            self.conditions.append(under)
            self.run(body, last=False)
            self.conditions.pop()
            self.translate.bound = dict(names)
            outcomes.append(self.state)
        self.state = {v: self._either(condition, outcomes[0][v], outcomes[1][v]) for v in before}

    def _either(self, condition: Piece, then: Held, otherwise: Held) -> Held:
        """The value of a variable after a branch."""
        comments = tuple(dict.fromkeys((*then.comments, *otherwise.comments)))
        if then.same(otherwise):
            return replace(then, comments=comments)
        keys = {k for k, _ in (*then.entries, *otherwise.entries)}
        if then.base == otherwise.base and len(keys) == 1:
            (key,) = keys
            values = [dict(h.entries).get(key, tla.at(h.base, key)) for h in (then, otherwise)]
            return Held(then.base, ((key, tla.conditional(condition, *values)),), comments=comments)
        return Held(tla.conditional(condition, then.value, otherwise.value), comments=comments)

    # --- loops

    def _for(self, statement: ir.ForEach) -> None:
        """Run a loop's body for all elements at once.

        This is possible because its iterations change different entries.
        """
        uses = list(accesses(statement.body, frozenset({statement.binder.name})))
        for variable in sorted({item.variable for item, _ in uses}):
            self._named(variable, self.state[variable])
        before, names = dict(self.state), dict(self.translate.bound)
        domain = self.translate.domain(statement.binder.domain)
        name = self.translate.bind(statement.binder.name)
        self.loop.append((name, domain))
        self.run(statement.body, last=False)
        self.loop.pop()
        after, self.state, self.translate.bound = self.state, dict(before), names
        for variable, change in {
            item.variable: item for item, _ in uses if not isinstance(item, ir.Read)
        }.items():
            if own := set.intersection(
                *(places for item, places in uses if item.variable == variable)
            ):
                value = self._entries(variable, after[variable], name, min(own))
            else:
                value = self._members(
                    change, before[variable].base, after[variable], tla.bound(name, domain)
                )
            self.state[variable] = Held(value, comments=after[variable].comments)

    def _keys(self, variable: str, given: dict[int, str]) -> tuple[list[Piece], list[Piece]]:
        """Names for the keys of a variable, once alone and once with their domains.

        A name is new unless `given` has one for its position.
        """
        sorts = self.protocol.ir.variable(variable).keys
        names = [
            given.get(i) or self.translate.new_name(sort.name[0].lower(), lasting=True)
            for i, sort in enumerate(sorts)
        ]
        return list(map(atom, names)), [
            tla.bound(name, atom(sort.name)) for name, sort in zip(names, sorts, strict=True)
        ]

    def _entries(self, variable: str, held: Held, element: str, position: int) -> Piece:
        """A map after a loop.

        Each iteration owns the entries with its element at one position of the key, and leaves the
        map `held`.
        """
        keys, bounds = self._keys(variable, {position: element})
        value = tla.at(held.base, keys)
        for at, stored in held.entries:
            tests = (
                tla.infix("=", tla.RELATION, key, other)
                for key, other in zip(keys, at, strict=True)
                if key != other
            )
            value = tla.conditional(tla.conjunction(*tests), stored, value)
        return function(bounds, value)

    def _members(
        self, change: ir.Store | ir.Insert | ir.Remove, before: Piece, held: Held, element: Piece
    ) -> Piece:
        """A set, or a map of sets, after a loop that only adds members or only removes some.

        One iteration leaves the value `held`.
        """
        if held.base == before and held.added:
            return reduce(
                lambda union, member: tla.infix(
                    "\\cup", tla.SETS, union, tla.set_of(member, element)
                ),
                held.added,
                before,
            )
        keys, bounds = self._keys(change.variable, {})
        old, new = (tla.at(value, keys) if keys else value for value in (before, held.value))
        if isinstance(change, ir.Insert):
            members = tla.hang("UNION ", tla.set_of(new, element), level=tla.SETS)
        else:
            member = self.translate.new_name("x", lasting=True)
            members = tla.set_of(
                tla.bound(member, old), tla.quantified("\\A", [element], tla.bound(member, new))
            )
        return function(bounds, members) if keys else members


def formula(
    path: Path, changed: tuple[str, ...], prime: str = "'", rest: tuple[str, ...] = ()
) -> Piece:
    """A path as a conjunction.

    It gives each variable in `changed` a value. No path changes the variables in `rest`.
    """
    bullets: list[Bullet] = []
    for i, item in enumerate(path.items):
        if isinstance(item, Bullet):
            bullets.append(item)
            continue
        count = next(
            (n for n, other in enumerate(path.items[i:]) if isinstance(other, Bullet)),
            len(path.items) - i,
        )
        definitions = [d for d in path.items[i : i + count] if isinstance(d, Definition)]
        inner = formula(Path(path.items[i + count :], path.final, path.branch), changed, prime)
        bullets.append(
            Bullet(
                tla.given([(d.name, d.value) for d in definitions], inner),
                tuple(c for d in definitions for c in d.comments),
            )
        )
        break
    else:
        bullets.extend(_ending(path, changed, prime))
    if rest:
        bullets.append(Bullet(unchanged(rest)))
    return tla.bulleted(bullets)


def leaving(path: Path) -> Piece:
    """The condition under which a step would leave the scope, or FALSE if it never does.

    It says that a limit is passed, and that the guards before that place are true.
    """
    found = tla.FALSE
    if path.branch is not None:
        condition, then, otherwise, _ = path.branch
        found = tla.conditional(condition, leaving(then), leaving(otherwise))
    for item in reversed(path.items):
        if isinstance(item, Limit) and item.piece is not None:
            found = (
                tla.negation(item.piece) if found == tla.FALSE else tla.implies(item.piece, found)
            )
        elif isinstance(item, Definition):
            found = found if found == tla.FALSE else tla.given([(item.name, item.value)], found)
        elif item.piece is not None:
            found = tla.FALSE if found == tla.FALSE else tla.conjunction(item.piece, found)
    return found


def _ending(path: Path, changed: tuple[str, ...], prime: str) -> list[Bullet]:
    """The effects of a path. Effects that both sides of a branch share come before the branch."""
    shared = {v: held for v in changed if (held := _agreed(path, v)) is not None}
    moved = [v for v, held in shared.items() if not prime or not held.same(Held(atom(v)))]
    bullets = [
        Bullet(tla.equation(atom(v + prime), shared[v].value), shared[v].comments) for v in moved
    ]
    still = tuple(v for v in shared if v not in moved)
    if path.branch is not None:
        condition, then, otherwise, comments = path.branch
        apart = tuple(v for v in changed if v not in shared)
        bullets.append(
            Bullet(
                tla.conditional(
                    condition, formula(then, apart, prime), formula(otherwise, apart, prime)
                ),
                comments,
            )
        )
    return bullets + ([Bullet(unchanged(still))] if still else [])


def _agreed(path: Path, variable: str) -> Held | None:
    """The variable's final value, if it is the same on every path; else None."""
    if path.branch is None:
        return path.final[variable]
    then, otherwise = (_agreed(p, variable) for p in path.branch[1:3])
    if then is None or otherwise is None or not then.same(otherwise):
        return None
    return replace(then, comments=tuple(dict.fromkeys((*then.comments, *otherwise.comments))))


def unchanged(variables: tuple[str, ...]) -> Piece:
    """`UNCHANGED` of one or several variables."""
    if len(variables) == 1:
        return atom(f"UNCHANGED {variables[0]}")
    return tla.hang("UNCHANGED <<", tla.filled(variables), ">>")


def written(path: Path) -> set[str]:
    """The variables that some path changes."""
    if path.branch is not None:
        return written(path.branch[1]) | written(path.branch[2])
    return {v for v, held in path.final.items() if not held.same(Held(atom(v)))}
