"""Finds runs to witnesses and actions that lie too deep for a breadth-first search."""

from collections.abc import Callable, Collection, Iterator
from contextlib import suppress

from ionian.language import ir
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.running.width_search import WidthSearch
from ionian.spec.language import Protocol, SpecError, State


def runs_to(
    protocol: Protocol, goals: Collection[str], max_steps: int, tick: Callable[[], None]
) -> Iterator[tuple[str, Trace]]:
    """A run for each of these witnesses and actions that it finds. `tick` may raise to end it."""
    checks = Checks(protocol, (), ())
    left = {w.name for w in checks.witnesses} | {action.name for action in protocol.ir.actions}
    left.intersection_update(goals)
    with suppress(SpecError):  # nobody has claimed that a witness has a value in this scope
        width = WidthSearch(protocol)
        while left and width.waiting and width.spent < max_steps:
            tick()
            before = width.best()
            for after in width.expand(before):
                assert after.step is not None
                is_new = after.state not in width.seen
                wanted = (each for each in checks.witnesses if is_new and each.name in left)
                reached = [w.name for w in wanted if _shows(checks, w, before.state, after.state)]
                for goal in filter(left.__contains__, (after.step.action, *reached)):
                    left.remove(goal)
                    yield goal, after.run(protocol)


def _shows(checks: Checks, witness: ir.Property, before: State, after: State) -> bool:
    return checks.holds(witness, before, after) if witness.on_step else checks.holds(witness, after)
