"""Writes `proofs/examples.md` (run `python -m proofs.examples`): for each action of a proof, a step from a state in which all lemmas hold.

A proof would say nothing about an action that its lemmas exclude. Z3 finds such a state in a small cluster, and CPython confirms the lemmas and the step.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from model_check.bounded.counterexample import InductionSteps
from model_check.prove.finite_models import SLOTS, sizes_of_clusters
from proofs import OF_THE_PAPERS, shipped_proof
from spec.language import IonianError, Protocol, Scope, State, Step

PAGE = Path(__file__).with_name("examples.md")

_OPENING = """\
# Every action is possible where all lemmas hold

A lemma that is never true, or that excludes an action, would make a proof easy and worthless. So this page shows a step of each action
from a state in which all lemmas hold. Z3 found the step in a small cluster, and CPython confirmed the lemmas and the step.

The state before the step need not be reachable. Tests also simulate runs from the initial states, in which every action occurs and all lemmas hold.

Written by `python -m proofs.examples`.
"""


@dataclass(frozen=True)
class Example:
    """A step of an action from a state in which all lemmas hold."""

    sizes: dict[str, int]
    before: State
    step: Step
    after: State

    def page(self) -> str:
        """As Markdown."""
        sizes = ", ".join(f"{name}={size}" for name, size in self.sizes.items())
        lines = [*repr(self.before).splitlines(), "", str(self.step), *(f"    {line}" for line in self.before.diff(self.after))]
        return f"### `{self.step.action}`\n\nIn a cluster with {sizes}:\n\n```text\n" + "\n".join(lines) + "\n```\n"


def examples(protocol: type[Protocol]) -> Iterator[Example]:
    """An example for each action; IonianError where no small cluster has one."""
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
    raise IonianError(f"{protocol.ir.name}: no small cluster has a state in which all lemmas hold and {', '.join(sorted(wanted))} changes something")


def _example(cluster: Protocol, action: str) -> tuple[State, Step, State] | None:
    properties = cluster.ir.safety_properties
    unrolling = InductionSteps(cluster, 1, properties, SLOTS)
    circuit, (move,), (before, after) = unrolling.encoder.circuit, unrolling.moves, unrolling.states
    taken = next(t.literal for t in move.actions if t.action.name == action)
    wanted = circuit.all_of((taken, -move.undefined, -unrolling.encoder.same(before, after)))
    found = unrolling.find("", wanted)
    return None if found is None else (found.states[0], found.steps[0], found.states[1])


def main() -> None:
    """Write the page."""
    parts = [_OPENING]
    for name in OF_THE_PAPERS:
        protocol = shipped_proof(name)
        parts += [f"## {protocol.ir.name}\n", *(example.page() for example in examples(protocol))]
    PAGE.write_text("\n".join(parts), encoding="utf-8")


if __name__ == "__main__":
    main()
