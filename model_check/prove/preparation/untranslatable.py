"""Lists every place that `prove` cannot translate, in one error.

`encoding/unsupported.py` finds most of them by name. The others show only during the translation,
which stops at the first. So a trial translation continues past each of them.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import NoReturn

import z3

from ionian.language import ir
from ionian.language.types import MapType
from ionian.model_check.prove.encoding.environment import Frame, Ground, Later, State
from ionian.model_check.prove.encoding.formulas import Formulas
from ionian.model_check.prove.encoding.refusals import raise_together
from ionian.model_check.prove.encoding.sort_order import order_of
from ionian.model_check.prove.encoding.sorts import Universe
from ionian.model_check.prove.encoding.steps import Path, Steps
from ionian.model_check.prove.encoding.unsupported import nested_map_refusal, what_needs_a_scope
from ionian.model_check.prove.encoding.values import Signature, Value
from ionian.model_check.prove.proof_obligations.counting import monotonicity, refutation
from ionian.model_check.prove.proof_obligations.definedness import WatchedSteps
from ionian.model_check.prove.proof_obligations.refinement import Abstraction
from ionian.spec.language import Protocol, SpecError


def refuse_untranslatable(spec: type[Protocol]) -> None:
    """Raise one SpecError for all such places. It translates every step, so it is slow."""
    named = what_needs_a_scope(spec.ir)
    if any(variable.channels for variable in spec.ir.variables):
        raise_together(named)  # the trial would refuse each send and each receive as well
    lines = {(each.file, each.line) for each in named}
    raise_together([*named, *(e for e in _trial(spec) if (e.file, e.line) not in lines)])


def _trial(spec: type[Protocol]) -> list[SpecError]:
    protocol, universe = spec.ir, Universe(spec.ir, order_of(spec))
    formulas = _TrialFormulas(universe)
    state: State = {
        v.name: partial(
            formulas.signature.value,
            v.name,
            v.value_type,
            heights=tuple(map(universe.height, v.keys)),
        )
        for v in protocol.variables
    }
    for action in (protocol.init, *protocol.actions):
        with formulas.noting(action.place):
            for path in _TrialSteps(formulas).paths(action, state):
                _try_mappings(formulas, None if action is protocol.init else state, path)
    for claim in protocol.safety_properties:
        formulas.holds(claim.body, Frame({}, state, state), True, None)
    for fact in (*monotonicity(protocol), *protocol.counting_facts):
        with formulas.noting(fact.place):
            refutation(fact, frozenset())
    return formulas.refusals


def _try_mappings(formulas: _TrialFormulas, before: State | None, path: Path) -> None:
    for mapping in formulas.universe.protocol.refinements:
        with formulas.noting(mapping.place):
            abstraction, ground = _TrialAbstraction(formulas, mapping), path.ground.copy(goal=True)
            if before is None:
                abstraction.unmatched_start(path.frame.state, ground)
            else:
                abstraction.unmatched_step(before, path.frame.state, ground)


@dataclass(frozen=True)
class _Noting:
    refusals: list[SpecError]
    place: ir.Place

    def __enter__(self) -> None:
        pass

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> bool:
        if isinstance(error, SpecError) and (error.file or self.place.file):
            self.refusals.append(error if error.file else self.place.error(error.message))
        # The translation asserts that it meets no type which is refused by name.
        return isinstance(error, SpecError | AssertionError)


class _TrialFormulas(Formulas):
    """Formulas in which a condition that is refused is unknown."""

    def __init__(self, universe: Universe) -> None:
        super().__init__(universe, Signature(universe), frozenset())
        self.refusals: list[SpecError] = []

    def noting(self, place: ir.Place) -> _Noting:
        """A context that continues after a refusal. `place` is for an error that has none."""
        return _Noting(self.refusals, place)

    def refuse(self, expr: ir.Expr | ir.Statement, what: str, instead: str = "") -> NoReturn:
        """Each use of a nested map fails, but only its declaration needs an error."""
        used = expr.map if isinstance(expr, ir.Entry) else expr
        if isinstance(used, ir.Expr) and (
            cause := nested_map_refusal(self.universe.protocol, used.type)
        ):
            raise cause
        super().refuse(expr, what, instead)

    def holds(self, expr: ir.Expr, frame: Frame, truth: bool, ground: Ground | None) -> z3.BoolRef:
        with self.noting(expr.place):
            return super().holds(expr, frame, truth, ground)
        return z3.Bool("refused!")


class _TrialSteps(Steps):
    """Steps in which a statement that is refused does nothing."""

    formulas: _TrialFormulas

    def _statement(self, statement: ir.Statement, path: Path) -> list[Path]:
        with self.formulas.noting(statement.place):
            return super()._statement(statement, path)
        if isinstance(statement, ir.Let):
            return [path.bind(statement.name, Later(statement.value, path.frame))]
        return [path]


class _TrialAbstraction(Abstraction):
    """The same for an abstract protocol. A value of its mapping that is refused is arbitrary."""

    formulas: _TrialFormulas

    def __init__(self, formulas: _TrialFormulas, mapping: ir.Refinement) -> None:
        super().__init__(formulas, mapping)
        self.formulas, self.steps = formulas, WatchedSteps(formulas)

    def _mapped(self, expr: ir.Expr, frame: Frame) -> Callable[[tuple[z3.ExprRef, ...]], Value]:
        def at(keys: tuple[z3.ExprRef, ...]) -> Value:
            with self.formulas.noting(expr.place):
                return Abstraction._mapped(self, expr, frame)(keys)
            type_ = expr.type.value if isinstance(expr.type, MapType) else expr.type
            # One arbitrary value for both states would make every step a stutter.
            name = f"refused!{len(self.formulas.refusals)}"
            return self.formulas.signature.value(name, type_, (), ())

        return at

    def _refused(
        self,
        statements: Sequence[ir.Statement],
        frame: Frame,
        ground: Ground | None,
        then: Callable[[Frame], z3.BoolRef],
    ) -> z3.BoolRef:
        if not statements:
            return then(frame)
        with self.formulas.noting(statements[0].place):
            return super()._refused(statements, frame, ground, then)
        if isinstance(statements[0], ir.Let):
            frame = frame.bind(statements[0].name, Later(statements[0].value, frame))
        return self._refused(statements[1:], frame, ground, then)
