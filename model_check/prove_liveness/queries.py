"""Translates claims into queries for Z3: one for each path of a step and each shape of a value."""

import itertools
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

import z3

from ionian.language import ir
from ionian.language.types import SortType
from ionian.model_check.prove.encoding import steps as symbolic
from ionian.model_check.prove.encoding.environment import Frame, Ground
from ionian.model_check.prove.encoding.sort_bounds import body_of, in_scope
from ionian.model_check.prove.encoding.sorts import (
    Universe,
    exists,
    fold_and,
    fold_or,
    forall,
    subterms,
)
from ionian.model_check.prove.encoding.values import Value
from ionian.model_check.prove.proof_obligations.definedness import Definedness
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, Query
from ionian.model_check.prove_liveness.claims import Claim, call, is_offered, variables_in
from ionian.model_check.prove_liveness.encoding import ClaimEncoding
from ionian.model_check.prove_liveness.theorems import Steps, of_step

_FIRST_NAME = 1_000_000
"""Paths and lemmas number their constants from 0. Those of claims must differ."""
type Names = Mapping[str, Value]


@dataclass(frozen=True)
class _Choice:
    """A value, and the constants in it that represent any element."""

    value: Value
    constants: tuple[z3.ExprRef, ...] = ()


@dataclass(frozen=True)
class _Translations:
    """The formulas of one fact so far, by the values that it depends on."""

    names: tuple[str, ...]
    read_after: frozenset[str]
    made: dict[tuple[int, ...], z3.BoolRef]


class _Refusals(symbolic.Steps):
    """Runs an action, and notes each path to a guard that is false."""

    trusts_history = False

    def of(self, action: ir.Action, frame: Frame) -> z3.BoolRef:
        """The formula that a guard disables the step. The bound of a sort disables none."""
        offered = [*map(is_offered, action.parameters), *_fitting(self.universe, action.parameters)]
        self._found = [self.formulas.holds(each, frame, False, None) for each in offered]
        loops = tuple(node for node in ir.walk(action) if isinstance(node, ir.ForEach))
        for guard in (node for node in ir.walk_all(loops) if isinstance(node, ir.Require)):
            found = "a proof of liveness cannot use a guard inside a `for`"
            raise guard.place.error(f"{found}; write require(all(...)) above the `for`")
        self.block(body_of(self.universe.protocol, action), symbolic.Path(frame, Ground()))
        return fold_or(self._found)

    def effect(self, statement: ir.Statement, path: symbolic.Path) -> list[symbolic.Path]:
        if isinstance(statement, ir.Require) and statement.rule not in self.formulas.without:
            if path.ground.has_functions:
                # Such a function would have to differ for each choice of the arguments.
                found = "a proof of liveness cannot use this guard after a change of a whole map"
                raise statement.place.error(f"{found}; put the guards before the changes")
            for refused in self._branch(statement.condition, False, path, statement.place):
                self._found.append(fold_and(refused.facts))
        return super().effect(statement, path)


class Queries:
    """The queries of one theorem. Its claims share most facts, so each is translated once."""

    def __init__(self, encoding: ClaimEncoding) -> None:
        self.encoding, self.formulas = encoding, encoding.named.fork()
        self._free = _FIRST_NAME
        self._parameters: dict[ir.Binder, list[_Choice]] = {}
        self._facts: dict[ir.Expr, _Translations] = {}
        # Paths declare axioms. These must not depend on which theorems a process has had before.
        for action in encoding.ir.actions:
            encoding.paths(action.name)

    def of(self, claim: Claim) -> list[Query]:
        """The queries that must all be unsatisfiable."""
        with self.encoding.universe.names_from(self._free) as numbers:
            found = [query for query in self._cases(claim) if not z3.is_false(query.goal)]
            self._free = next(numbers)
        return found

    def _cases(self, claim: Claim) -> Iterator[Query]:
        state = self.encoding.state
        for binder in claim.parameters:
            if binder not in self._parameters:
                self._parameters[binder] = self._any(binder)
        for path in self.encoding.paths(claim.action or IMPLICATION)[0]:
            after = path.frame.state
            if claim.watched is not None and all(after[v] is state[v] for v in claim.watched):
                continue
            for chosen in itertools.product(*(self._parameters[b] for b in claim.parameters)):
                names = {of_step(name): value for name, value in path.parameters}
                names |= _named(claim.parameters, chosen)
                facts = [self._fact(fact, names, path) for fact in claim.facts]
                yield Query(tuple(path.facts), fold_and([*facts, *self._further(claim, names)]))

    def _any(self, binder: ir.Binder) -> list[_Choice]:
        """Any value of a binder's type, by its shapes. It need not be in a set of messages."""
        cases = self.formulas.range(binder.domain, binder.type, Frame({}, {}))
        return [_Choice(value, constants) for constants, _, value in cases]

    def _fact(self, fact: ir.Expr, names: Names, path: symbolic.Path) -> z3.BoolRef:
        known = self._facts.get(fact)
        if known is None:
            nodes = ir.walk(fact, into_helpers=False)
            used = tuple(node.name for node in nodes if isinstance(node, ir.Name))
            later = [n for n in nodes if isinstance(n, ir.Call | ir.Read) and n.primed]
            known = self._facts[fact] = _Translations(used, variables_in(later), {})
        state, after = self.encoding.state, path.frame.state
        # Paths reuse the names of constants, so a formula with one of them belongs to its path.
        is_own = any(after[name] is not state[name] for name in known.read_after)
        key = (id(path) if is_own else 0, *(id(names.get(name)) for name in known.names))
        if key not in known.made:
            ground = Ground([], dict(path.ground.named) if is_own else {}, goal=True)
            known.made[key] = self.formulas.fact(fact, Frame(names, state, after), ground)
        return known.made[key]

    def _further(self, claim: Claim, names: Names) -> Iterator[z3.BoolRef]:
        for fits in _fitting(self.encoding.universe, claim.parameters):
            yield self.formulas.holds(fits, Frame(names, {}), True, None)
        if claim.undefined is not None:
            ground, frame = Ground(goal=True), Frame(names, self.encoding.state)
            yield Definedness(self.formulas).undefined(claim.undefined, frame, ground)
            yield from ground.facts
        for each in claim.disabled:
            fixed = {**_pinned(each.steps, names), **each.fixed}
            yield from self._disabled(each.steps, fixed, claim.parameters, names)

    def _disabled(
        self, steps: Steps, fixed: Mapping[str, str], known: Sequence[ir.Binder], names: Names
    ) -> Iterator[z3.BoolRef]:
        """The fact that each choice of the other arguments is disabled, or is not a fair step.

        The instances for the claim's own parameters say nothing new, but Z3 may not find them.
        """
        action, options = self.encoding.ir.action(steps.action), []
        for binder in action.parameters:
            if binder.name in fixed:
                options.append([_Choice(names[fixed[binder.name]])])
            else:
                alike = [_Choice(names[b.name]) for b in known if b.domain == binder.domain]
                options.append([*alike, *self._any(binder)])
        for chosen in itertools.product(*options):
            arguments, state = _named(action.parameters, chosen), self.encoding.state
            # Within the step, the state depends on bound arguments. So calls get no predicates.
            with self.encoding.universe.new_constants() as made:
                refused = _Refusals(self.encoding.formulas).of(action, Frame(arguments, state))
            frame = Frame({**names, **{of_step(n): v for n, v in arguments.items()}}, state)
            excuse = fold_or([self.formulas.holds(call(steps.where), frame, False, None), refused])
            used = {term.get_id() for term in subterms([refused])}
            named = [constant for constant in made if constant.get_id() in used]
            variables = [constant for choice in chosen for constant in choice.constants]
            yield forall(variables, exists(named, excuse))


def _fitting(universe: Universe, binders: Sequence[ir.Binder]) -> list[ir.Expr]:
    """The conditions that no parameter is beyond the bounds of its sort."""
    return [in_scope(binder, universe.roomy) for binder in binders if universe.roomy]


def _pinned(steps: Steps, names: Names) -> dict[str, str]:
    """The arguments that a condition such as `b == ballot` leaves no choice for."""
    if steps.where is None:
        return {}
    helper, found = steps.where.helper, {}
    given = dict(zip(dict(helper.parameters), steps.where.arguments, strict=True))
    body = helper.body
    for part in (
        body.operands if isinstance(body, ir.Junction) and body.operator == "and" else [body]
    ):
        match part:
            case ir.Compare(operator="==", left=ir.Name(name=a), right=ir.Name(name=b)) if (
                given[a] == of_step(a)
                and given[b] in names
                and isinstance(part.left.type, SortType)
            ):
                found[a] = given[b]
    return found


def _named(binders: Sequence[ir.Binder], chosen: Sequence[_Choice]) -> dict[str, Value]:
    return {binder.name: each.value for binder, each in zip(binders, chosen, strict=True)}
