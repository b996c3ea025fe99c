"""Names the further invariants that are false at the end of a counterexample.

A search stops at the first false one, which may say the least about the bug.
"""

from collections.abc import Iterator
from contextlib import suppress

from ionian.model_check.explore.common.cost import COSTLY, Costs
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Protocol, SpecError

_MAX_COST = 50 * COSTLY
"""About a second. The user may have left an invariant out because it takes far longer."""


def other_invariants(protocol: Protocol, run: Trace) -> Iterator[str]:
    """The lines for a report, also about unrequested invariants. Lemmas have their own report."""
    costs, state = Costs(protocol), run.states[-1]
    false, costly = [], []
    for each in protocol.ir.of_kind("invariant"):
        if each.topic or each.name == run.violates:
            continue
        if costs.of_property(each) > _MAX_COST:
            costly.append(each.name)
            continue
        # One that is undefined here is not false, and must not hide the counterexample.
        with suppress(SpecError), guarded(protocol, f"property `{each.name}`", state):
            if not protocol.holds(each, state):
                false.append(each.name)
    if false:
        yield f"also false in the last state: {', '.join(false)}"
    if costly:
        yield f"too slow to evaluate in the last state: {', '.join(costly)}"
