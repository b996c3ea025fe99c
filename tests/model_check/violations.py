"""The properties that a run of given steps violates."""

from ionian.model_check.shared.explaining.explain import Explanation
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.verdicts.verdict import violation


def violations(run: Run, mark: int) -> list[Explanation]:
    """The invariants that the current state violates, and the action properties that a step since a
    mark violates.
    """
    protocol, taken, steps = run.protocol, run.steps_since(mark), []
    origin = Origin.of(protocol)
    run.back(mark)
    for step in taken:
        before = run.state
        run.take(step.action, *(value for _, value in step.arguments))
        steps.append(Trace(origin, before, ((step, run.state),)))
    ends = {"invariant": [Trace(origin, run.state)], "action_property": steps}
    return [
        found
        for p in protocol.ir.properties
        for end in ends.get(p.kind, ())
        if (found := violation(protocol, p.name, end))
    ]
