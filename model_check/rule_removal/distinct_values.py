"""Gives each free choice in a counterexample a value of its own.

Two client requests then write v1 and v2, not v1 twice.

A search needs fewer states with a single value. But then a run that loses a write shows the same
value before and after. So the run is repeated with more values: each step does the same as before,
but for the values. CPython takes each step, and confirms the violation.
"""

from dataclasses import replace

from ionian.language import ir
from ionian.language.types import MapType, SortType, closure
from ionian.model_check.explore.interpreted.permutations import Permutation, permute
from ionian.model_check.shared.explaining.explain import Explanation
from ionian.model_check.shared.running.evaluation import successors
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.verdicts.verdict import EngineError, confirm
from ionian.spec.language import Protocol, Scope, Sort, State, Step


def with_distinct_values(
    protocol: Protocol, trace: Trace, explanation: Explanation
) -> tuple[Trace, Explanation]:
    """The counterexample with a new value for each free choice.

    If the protocol does not allow that, the counterexample as it is.
    """
    for name, sort in _single_values(protocol).items():
        choices = sum(_chooses(protocol, step, sort) for step, _ in trace.steps)
        if choices < 2:
            continue
        wider = type(protocol)(
            Scope(**{**protocol.scope.sizes, name: choices}),
            without=tuple(protocol.without),
            quorums=protocol.quorum_systems,
        )
        found = _repeated(wider, trace, sort)
        if found is not None:
            try:
                protocol, (trace, explanation) = wider, confirm(wider, trace.violates, found)
            except EngineError:
                continue  # the property is false only if the values are equal
    return trace, explanation


def _single_values(protocol: Protocol) -> dict[str, SortType]:
    """The sorts that have one element in this scope, and are only data.

    No map has an entry for each element of such a sort, and it forms no quorums.
    """
    spec = protocol.ir
    given = (binder.type for action in spec.actions for binder in action.parameters)
    types = closure([*(variable.type for variable in spec.variables), *given])
    keys = (key for each in types if isinstance(each, MapType) for key in each.keys)
    others = {str(key) for key in keys} | ir.sorts_with_quorums(spec)
    return {
        n: s
        for n, s in protocol.sort_names().items()
        if not s.ordered and s.name not in others and protocol.scope.sizes.get(n) == 1
    }


def _chooses(protocol: Protocol, step: Step, sort: SortType) -> bool:
    """Whether a step has a free parameter of this sort."""
    return any(binder.type == sort for binder in protocol.ir.action(step.action).parameters)


def _repeated(protocol: Protocol, trace: Trace, sort: SortType) -> Trace | None:
    """The same steps, with the next unused element for each free choice.

    None if there is no such run.
    """
    value = sort.cls
    assert issubclass(value, Sort)
    same: Permutation = {
        value(number): value(0) for number in range(1, protocol.context.sizes[value])
    }
    state, used, steps = trace.initial, 0, list[tuple[Step, State]]()
    for wanted, after in trace.steps:
        new = _chooses(protocol, wanted, sort)
        found = next(
            (
                (step, reached)
                for step, reached in successors(protocol, state)
                if step.action == wanted.action
                and (not new or value(used) in dict(step.arguments).values())
                and permute(step.arguments, same) == wanted.arguments
                and permute(reached, same) == after
            ),
            None,
        )
        if found is None:
            return None
        steps.append(found)
        state, used = found[1], used + new
    return replace(trace, origin=Origin.of(protocol), steps=tuple(steps))
