"""Finds, for each action of a proof, a step from a state in which all lemmas hold.

A proof would say nothing about an action that its lemmas exclude. Z3 finds such a state in a small
cluster, and CPython confirms the lemmas and the step.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from ionian.model_check.bounded.counterexample import InductionSteps
from ionian.model_check.prove.counterexamples.finite_models import SLOTS, sizes_of_clusters
from ionian.spec.language import IonianError, Protocol, Scope, State, Step


@dataclass(frozen=True)
class Example:
    """A step of an action from a state in which all lemmas hold."""

    sizes: dict[str, int]
    before: State
    step: Step
    after: State


def examples(protocol: type[Protocol]) -> Iterator[Example]:
    """An example for each action. Raises IonianError if no small cluster has one."""
    wanted = {a.name for a in protocol.ir.actions}
    for sizes in sizes_of_clusters(protocol):
        cluster = protocol(Scope(**sizes))
        for action in [a.name for a in protocol.ir.actions if a.name in wanted]:
            found = _example(cluster, action)
            if found is not None:
                wanted.remove(action)
                yield Example(sizes, *found)
        if not wanted:
            return
    raise IonianError(
        f"{protocol.ir.name}: no small cluster has a state in which all lemmas hold and "
        f"{', '.join(sorted(wanted))} changes something"
    )


def _example(cluster: Protocol, action: str) -> tuple[State, Step, State] | None:
    properties = cluster.ir.safety_properties
    unrolling = InductionSteps(cluster, 1, properties, SLOTS)
    circuit, (move,), (before, after) = unrolling.encoder.circuit, unrolling.moves, unrolling.states
    taken = unrolling.takes(action)
    wanted = circuit.all_of((taken, -move.undefined, -unrolling.encoder.same(before, after)))
    found = unrolling.find("", wanted)
    return None if found is None else (found.states[0], found.steps[0], found.states[1])
