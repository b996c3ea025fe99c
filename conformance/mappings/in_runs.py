"""Evaluates the mapping functions in a run of the refinement tests.

A wrong function can make correct code fail, but it cannot make the spec do what it forbids. This
module only reads the spec's state, and each effect of a function is a request or a further demand:

- A `Step` becomes a `Chosen`. The core's checker tries it in the spec, with all its guards, and
  still compares the node with the spec afterwards.
- A `Member` of a message becomes a `Record`, which the checker must find in the spec.
- A `Holds` of a message fails the event if it is false.
- The assertions of a clause are only reported if they are false. No run relies on them.

With plain values, `evaluate` enters only the branches whose conditions hold. So the `when` of each
effect is true, and is not read here.
"""

from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from ionian.conformance.mappings import advice
from ionian.conformance.mappings.conversion import Commands, Conversion
from ionian.conformance.mappings.decorators import Kind
from ionian.conformance.mappings.evaluation import (
    Effect,
    Holds,
    Logic,
    Member,
    Step,
    Subject,
    evaluate,
)
from ionian.conformance.mappings.reading import MappingFunction
from ionian.conformance.mappings.variants import Variant
from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.describe import describe_message
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.language import ir, types
from ionian.language.errors import shown_place
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces.reasons import Reason

PLAIN = Logic()


class Chosen(NamedTuple):
    """A step that a function has chosen, in values of the spec."""

    action: str
    arguments: tuple[object, ...]
    variable: str = ""
    """The variable whose change it explains, if there is one."""
    value: object = None
    """The node's value of that variable."""
    is_early: bool = False
    """Whether it comes before the shipped steps."""


class Record(NamedTuple):
    """A value that a set of the spec must contain."""

    variable: str
    value: object


class Carried(NamedTuple):
    """The records that one function asserts for a message, and the steps that make them."""

    steps: list[Chosen]
    records: list[Record]


class _SeenMessage(NamedTuple):
    message: object
    """It is kept alive, so that no other message gets its `id`."""
    carried: list[Carried]


class RunMapping(ABC):
    """The mapping functions of a variant, for one run. Each core says when it evaluates them."""

    def __init__(self, variant: Variant, run: Run, translation: Commands) -> None:
        self.variant = variant
        self._run = run
        self._spec = run.protocol.ir
        self._conversion = Conversion(
            nodes=variant.core.nodes,
            is_an_id=self._is_an_id,
            node_of=self._node,
            id_of=self._id,
            commands=translation,
        )
        self._carriers = self._fitting(Kind.CARRIES)
        self._clauses = self._fitting(Kind.CLAUSE)
        self.has_carriers = bool(self._carriers)
        self._seen: dict[int, _SeenMessage] = {}

    def _fitting(self, kind: Kind) -> list[MappingFunction]:
        """A function is left to the proof if it names what this spec lacks, such as a disk."""
        return [each for each in self.variant.marked(kind) if each.fits(self._spec)]

    # --- What each core defines

    @abstractmethod
    def _node(self, n: int) -> object:
        """The spec's node for an id of the code."""

    @abstractmethod
    def _id(self, node: Any) -> int:
        """The code's id for a node of the spec."""

    def _is_an_id(self, n: int) -> bool:
        return n > 0

    def _convert(self, value: object) -> object:
        """What a record of the code represents, such as the number of a ballot."""
        return value

    # --- Messages

    def carried_by(self, sent: Iterable[object]) -> Iterator[Carried]:
        """What some messages carry. Raises WrongEvent if one breaks another assertion.

        A `carries` function reads only its message, so one evaluation is enough.
        """
        for m in sent:
            if id(m) not in self._seen:
                carried = [self._carry(function, m) for function in self._carriers_of(m)]
                self._seen[id(m)] = _SeenMessage(m, carried)
            yield from self._seen[id(m)].carried

    def _carriers_of(self, m: object) -> list[MappingFunction]:
        return [function for function in self._carriers if type(m) in function.messages]

    def _effects_for(self, function: MappingFunction, m: object) -> list[Effect]:
        return evaluate(function, Subject(PLAIN, m=m, convert=self._convert))

    def _carry(self, function: MappingFunction, m: object) -> Carried:
        found = Carried(steps=[], records=[])
        for effect in self._effects_for(function, m):
            if isinstance(effect, Holds) and not effect.formula:
                raise WrongEvent(_fails(m, function, effect.place))
            try:
                if isinstance(effect, Step):
                    found.steps.append(self._chosen(function, effect, field=None))
                elif isinstance(effect, Member):
                    found.records.append(self._record(function, effect))
            except WrongEvent as wrong_type:
                raise WrongEvent(f"for {describe_message(m)}, {wrong_type}") from None
        return found

    # --- Clauses

    def _read(self, variable: str, keys: tuple[int, ...]) -> object:
        """An entry of a variable of the spec, as a clause sees it."""
        value = self._run.peek(variable, *map(self._node, keys))
        return self._conversion.in_code(value, self._spec.variable(variable).value_type)

    def _false_assertion(self, function: MappingFunction, effects: Iterable[Effect]) -> str:
        """The sentence of a clause, with the place of its first false assertion; or nothing."""
        for effect in effects:
            if not isinstance(effect, Step) and not self._holds(function, effect):
                return f"{function.sentence} ({shown_place(effect.place.file, effect.place.line)})"
        return ""

    def _holds(self, function: MappingFunction, assertion: Holds | Member) -> bool:
        if isinstance(assertion, Holds):
            return bool(assertion.formula)
        try:
            record = self._record(function, assertion)
        except WrongEvent:
            return False  # the set has no value of another type
        return record.value in self._run.peek(record.variable)

    # --- Effects, in values of the spec

    def _chosen(self, function: MappingFunction, step: Step, field: object) -> Chosen:
        """`field` is the node's value of the function's variable, if it has one."""
        parameters = self._spec.action(step.action).parameters
        if step.action not in function.leader_actions:
            parameters = parameters[1:]  # the checker supplies the node, so none acts for another
        arguments = tuple(
            self._conversion.in_spec(function, value, parameter.type)
            for value, parameter in zip(step.arguments, parameters, strict=True)
        )
        if not function.variable:
            return Chosen(step.action, arguments, is_early=function.is_early)
        type_ = self._spec.variable(function.variable).value_type
        value = self._conversion.in_spec(function, field, type_)
        return Chosen(step.action, arguments, function.variable, value, function.is_early)

    def _record(self, function: MappingFunction, member: Member) -> Record:
        type_ = self._spec.variable(member.variable).type
        assert isinstance(type_, types.SetType), "the function was checked"
        return Record(member.variable, self._conversion.in_spec(function, member.record, type_.of))

    # --- Reports

    def blame(self, found: RefinementViolation, sent: Iterable[object]) -> None:
        """Say what the mapping has to do with a violation, after which these messages leave."""
        advice.name_new_actions(self.variant, self._spec, found)
        advice.name_false_assertion(self.variant, self._assertions(sent), found)

    def _assertions(self, sent: Iterable[object]) -> Iterator[advice.Assertion]:
        for m in sent:
            for function in self._carriers_of(m):
                for effect in self._effects_for(function, m):
                    if isinstance(effect, Member):
                        record = self._record(function, effect)
                        reason = Reason(_fails(m, function, effect.place), function.rule)
                        yield advice.Assertion(record.variable, record.value, reason)


def _fails(m: object, function: MappingFunction, place: ir.Place) -> str:
    where = shown_place(place.file, place.line)
    return f"{describe_message(m)} fails the `assert` of `{function.name}` at {where}"
