"""The initial states and the steps of a protocol, as circuits.

The state after a step is a function of the state before it, and of choices.

The choices are fresh variables: one literal for each action, and one for each possible element of a
parameter. A step takes exactly one action. Actions share the choices of parameters with the same
domain.
"""

from collections.abc import Callable
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.scope_bounds.steps import explicit
from ionian.language.types import SetType, Type, closure
from ionian.model_check.bounded.algebra import Algebra
from ionian.model_check.bounded.arbitrary_state import Arbitrary
from ionian.model_check.bounded.circuit import FALSE, TRUE, Answer, Circuit, Literal
from ionian.model_check.bounded.expressions import Evaluator
from ionian.model_check.bounded.values import (
    MASK_LIMIT,
    Domains,
    Element,
    Slots,
    Table,
    Value,
    Variables,
)
from ionian.model_check.shared.loading.known_kinds import refuse_unknown_kinds
from ionian.spec.language import Protocol, Step


class Executor(Evaluator):
    """Executes statements.

    They change the state along the path, and a guard that fails ends the path.
    """

    def __init__(self, algebra: Algebra, now: Variables, after: Variables | None = None) -> None:
        super().__init__(algebra, now, after)
        self.leaves: list[Literal] = []
        """The conditions under which the action left the scope."""
        self.overflows: list[Literal] = []
        """The conditions under which only history has left the scope."""

    def take(self, action: ir.Action) -> None:
        """Execute a whole action, or `init`."""
        self.run(explicit(self.domains.protocol.ir, action).body)
        self.undefined_if(self.circuit.any_of(self.overflows))

    def _Within(self, s: ir.Within) -> None:
        exceeds = -self.truth(s.condition)
        if s.of_history:
            self.overflows.append(self.circuit.all_of((*self.path, exceeds)))
        else:
            self._note(self.leaves, exceeds)

    def run(self, statements: tuple[ir.Statement, ...]) -> None:
        """Execute statements in order, up to a guard that certainly fails."""
        for statement in statements:
            if FALSE in self.path:
                return
            getattr(self, f"_{type(statement).__name__}")(statement)

    def branch(
        self,
        condition: Literal,
        body: tuple[ir.Statement, ...],
        otherwise: tuple[ir.Statement, ...] = (),
    ) -> None:
        """Execute `body` if a condition holds, else `otherwise`."""
        if condition in (TRUE, FALSE):
            self.run(body if condition == TRUE else otherwise)
            return
        path, before = self.path, self.now
        guards, states = [], []
        for literal, part in ((condition, body), (-condition, otherwise)):
            self.path, self.now = (*path, literal), before
            self.run(part)
            # A guard that fails within a branch ends the path there.
            guards.append(self.circuit.all_of(self.path[len(path) + 1 :]))
            states.append(self.now)
        then, other = states
        # In init, variables may still have no value after a guard that certainly fails.
        self.now = {
            **then,
            **{
                name: self.algebra.mux(condition, then.get(name, value), value)
                for name, value in other.items()
            },
        }
        refused = self.circuit.choice(condition, *guards)
        self.path = path if refused == TRUE else (*path, refused)

    def _Require(self, s: ir.Require) -> None:
        holds = self.truth(s.condition)
        if not s.rule or self.in_force(s.rule):
            self.path = (*self.path, holds)

    def _Let(self, s: ir.Let) -> None:
        self.names[s.name] = self.value(s.value)

    def _If(self, s: ir.If) -> None:
        self.branch(self.truth(s.condition), s.then, s.otherwise)

    def _ForEach(self, s: ir.ForEach) -> None:
        # In the spec language, these loops only range over whole sorts.
        for _, element in self.domain(s.binder.domain):
            self.names[s.binder.name] = element
            self.run(s.body)

    def _Perform(self, s: ir.Perform) -> None:
        arguments = {
            p: self.value(a) for (p, _), a in zip(s.procedure.parameters, s.arguments, strict=True)
        }
        saved, self.names = self.names, arguments
        self.run(s.procedure.body)
        self.names = saved

    def _Store(self, s: ir.Store) -> None:
        new = self.value(s.value)
        self.change(s.variable, self._keys(s.keys), lambda _: new)

    def _Insert(self, s: ir.Insert | ir.Remove) -> None:
        # CPython looks up the set before it computes the element.
        keys, element = self._keys(s.keys), self.value(s.element)
        combine = self.algebra.insert if isinstance(s, ir.Insert) else self.algebra.difference
        self.change(
            s.variable,
            keys,
            lambda held: combine(held, self.algebra.collect(s.element.type, [(TRUE, element)])),
        )

    _Remove = _Insert

    def _keys(self, keys: tuple[ir.Expr, ...]) -> list[Element]:
        return [self.value_as(Element, k) for k in keys]

    def change(self, variable: str, keys: list[Element], new: Callable[[Value], Value]) -> None:
        """Change a variable, or the entry with these keys.

        `new` computes the new value from the old one. In init, there is no old value.
        """
        held = self.now.get(variable, Slots(()))
        if keys:
            assert isinstance(held, Table)
            entries = []
            for key, old in held.entries:
                here = self.at_key(keys, key)
                entries.append(
                    (key, old if here == FALSE else self.algebra.mux(here, new(old), old))
                )
            self.now = {**self.now, variable: Table(tuple(entries))}
        else:
            self.now = {**self.now, variable: new(held)}


@dataclass
class Choice:
    """A fresh choice for a parameter, and the chosen element.

    Each possible element has a literal, and at most one of these is true.
    """

    made: list[Literal]
    value: Value


@dataclass
class Start:
    """The initial states, with the typed arguments of init.

    `valid` has the conditions for valid choices.
    """

    state: Variables
    valid: list[Literal]
    arguments: list[tuple[Type, Value]]


@dataclass
class Taken:
    """An action within a step, with its arguments and its condition.

    `literal` is true if the step takes this action.
    """

    action: ir.Action
    literal: Literal
    arguments: list[Value]
    enabled: Literal
    undefined: Literal


@dataclass
class Move:
    """A step: the state after it, the actions, and the conditions for valid choices (`valid`)."""

    after: Variables
    actions: list[Taken]
    valid: list[Literal]
    undefined: Literal
    """The action that is taken evaluates an undefined expression.
    The state after it then has no meaning.
    """
    overflows: Literal
    """The step's history does not fit the scope. It counts as `undefined`, since no circuit can
    represent the next state. But it is no error of the spec: CPython takes the step.
    """

    def decode(self, domains: Domains, answer: Answer) -> Step:
        """The step in a model."""
        taken = next(t for t in self.actions if answer.value(t.literal))
        values = zip(taken.action.parameters, taken.arguments, strict=True)
        return Step(
            taken.action.name, tuple((p.name, domains.decode(answer, p.type, v)) for p, v in values)
        )


class Encoder:
    """The initial states, steps and properties of a protocol over one circuit.

    Another protocol's encoder may share the circuit.
    """

    def __init__(
        self, protocol: Protocol, mask_limit: int = MASK_LIMIT, circuit: Circuit | None = None
    ) -> None:
        refuse_unknown_kinds(
            protocol.ir, "circuits", lambda kind: hasattr(Evaluator, f"_{kind.__name__}")
        )
        self.protocol = protocol
        self.circuit = Circuit() if circuit is None else circuit
        self.domains = Domains(protocol, mask_limit)
        self.algebra = Algebra(self.circuit, self.domains)

    # --- choices

    def one_of(self, count: int) -> tuple[list[Literal], list[Literal]]:
        """Fresh literals, and the conditions that at most one of them is true."""
        literals = [self.circuit.variable() for _ in range(count)]
        return literals, self.at_most_one(literals)

    def at_most_one(self, literals: list[Literal]) -> list[Literal]:
        """Conditions under which at most one literal is true."""
        if len(literals) <= 6:
            return [-self.circuit.both(a, b) for i, a in enumerate(literals) for b in literals[:i]]
        found, before = [], literals[0]
        for x in literals[1:]:
            found.append(-self.circuit.both(x, before))
            before = self.circuit.any_of((before, x))
        return found

    def choice(self, evaluator: Evaluator, parameter: ir.Binder, valid: list[Literal]) -> Choice:
        """A fresh choice among the elements of a parameter's domain."""
        if isinstance(parameter.domain, ir.TypeDomain):
            # Choose each entry of a map by itself. A literal for each map would be far too many.
            sets = [part for part in closure([parameter.type]) if isinstance(part, SetType)]
            slots = max((self.domains.count(part.of) for part in sets), default=0)
            return Choice([TRUE], Arbitrary(self, slots, valid).value(parameter.type))
        candidates = [
            (belongs, v) for belongs, v in evaluator.domain(parameter.domain) if belongs != FALSE
        ]
        literals, conditions = self.one_of(len(candidates))
        valid += conditions
        valid += [
            self.circuit.any_of((-x, belongs))
            for x, (belongs, _) in zip(literals, candidates, strict=True)
            if belongs != TRUE
        ]
        elements = [(x, v) for x, (_, v) in zip(literals, candidates, strict=True)]
        return Choice(
            literals,
            self.algebra.choose(elements) if elements else evaluator.some_value(parameter.type),
        )

    # --- initial states

    def initial(self) -> Start:
        """The initial states: one for each choice of init's parameters."""
        executor = Executor(self.algebra, {})
        valid: list[Literal] = []
        choices = [
            self.choice(executor, parameter, valid)
            for parameter in self.protocol.ir.init.parameters
        ]
        valid += [self.circuit.any_of(choice.made) for choice in choices]
        executor.names = {
            p.name: c.value for p, c in zip(self.protocol.ir.init.parameters, choices, strict=True)
        }
        executor.take(self.protocol.ir.init)
        valid += [*executor.path, *(-x for x in executor.undefined)]
        arguments = [
            (p.type, c.value)
            for p, c in zip(self.protocol.ir.init.parameters, choices, strict=True)
        ]
        # If no initial state is possible, variables may have no value.
        state = {
            v.name: executor.now.get(v.name) or executor.some_value(v.type)
            for v in self.protocol.ir.variables
        }
        return Start(state, valid, arguments)

    # --- steps

    def step(self, now: Variables, only: ir.Action | None = None) -> Move:
        """One step from a state, by any action (or `only` this one) with any arguments."""
        among = self.protocol.ir.actions if only is None else (only,)
        taken, valid = self.one_of(len(among))
        valid.append(self.circuit.any_of(taken))
        pool: dict[tuple[object, int], Choice] = {}
        actions: list[Taken] = []
        states: list[Variables] = []
        overflows: list[Literal] = []
        for literal, action in zip(taken, among, strict=True):
            executor = Executor(self.algebra, now)
            arguments = self._arguments(executor, action, pool, valid)
            found, state = self.run(executor, action, literal, arguments)
            valid.append(self.circuit.any_of((-literal, found.enabled, found.undefined)))
            actions.append(found)
            states.append(state)
            overflows += [self.circuit.both(literal, x) for x in executor.overflows]
        possible = [(t, s) for t, s in zip(actions, states, strict=True) if t.enabled != FALSE]
        after = (
            {name: self.algebra.choose([(t.literal, s[name]) for t, s in possible]) for name in now}
            if possible
            else now
        )
        undefined = self.circuit.any_of(self.circuit.both(t.literal, t.undefined) for t in actions)
        return Move(after, actions, valid, undefined, self.circuit.any_of(overflows))

    def _arguments(
        self,
        executor: Executor,
        action: ir.Action,
        pool: dict[tuple[object, int], Choice],
        valid: list[Literal],
    ) -> list[Value]:
        """The arguments of an action, taken from the pool of choices.

        The executor's path then begins with the condition that each was chosen.
        """
        used: dict[object, int] = {}
        arguments: list[Value] = []
        for parameter in action.parameters:
            # A set that depends on other parameters differs from action to action.
            keyed = (
                isinstance(parameter.domain, ir.SetDomain)
                and isinstance(parameter.domain.set, ir.Read)
                and parameter.domain.set.keys
            )
            kind: object = (action.name, parameter.name) if keyed else parameter.domain
            key = (kind, used.get(kind, 0))
            used[kind] = key[1] + 1
            if key not in pool:
                pool[key] = self.choice(executor, parameter, valid)
                if not isinstance(parameter.domain, ir.SetDomain):
                    valid.append(self.circuit.any_of(pool[key].made))
            executor.path = (*executor.path, self.circuit.any_of(pool[key].made))
            arguments.append(pool[key].value)
            executor.names[parameter.name] = pool[key].value
        return arguments

    def run(
        self, executor: Executor, action: ir.Action, literal: Literal, arguments: list[Value]
    ) -> tuple[Taken, Variables]:
        """Execute an action with given arguments.

        Returns whether it is enabled or is undefined, and the state after it.
        """
        executor.names = dict(zip((p.name for p in action.parameters), arguments, strict=True))
        executor.take(action)
        undefined = self.circuit.any_of(executor.undefined)
        enabled = self.circuit.all_of((*executor.path, -undefined))
        return Taken(action, literal, arguments, enabled, undefined), executor.now

    # --- properties

    def holds(
        self, prop: ir.Property, state: Variables, after: Variables | None = None
    ) -> tuple[Literal, Literal]:
        """Whether a property is true, and whether it is undefined."""
        evaluator = Evaluator(self.algebra, state, after)
        found = evaluator.truth(prop.body)
        undefined = self.circuit.any_of(evaluator.undefined)
        return found, undefined

    def same(self, a: Variables, b: Variables) -> Literal:
        """Whether two states are equal."""
        return self.circuit.all_of(self.algebra.equal(value, b[name]) for name, value in a.items())
