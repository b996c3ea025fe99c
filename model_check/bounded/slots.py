"""Shows that large sets stay within their slots.

An induction starts from states whose large sets have at most `slots` members. That is one more
invariant which it assumes. So it needs a base case and a step, like the others.
"""

from collections.abc import Iterable, Iterator

from ionian.model_check.bounded.algebra import Algebra
from ionian.model_check.bounded.circuit import Answer, Literal, Solver
from ionian.model_check.bounded.counterexample import MASK_LIMIT, InductionSteps
from ionian.model_check.bounded.steps import Encoder
from ionian.model_check.bounded.unrolling import Unrolling
from ionian.model_check.bounded.values import Entries, Optional, Record, Slots, Table, Value


def outgrows_slots(steps: InductionSteps, solver: Solver, deadline: float | None) -> Answer:
    """Ask whether a set can get too many members. `unsat` proves that none can.

    `solver` has the conditions of `steps`.
    """
    slots, algebra = steps.arbitrary.slots, steps.encoder.algebra
    *before, after = (_too_large(algebra, state.values(), slots) for state in steps.states)
    answer = solver.check(algebra.circuit.all_of((after, *(-large for large in before))))
    encoder = Encoder(steps.protocol, MASK_LIMIT)
    initial = encoder.initial()
    run = Unrolling(steps.protocol, encoder, initial.state)
    base = Solver(encoder.circuit, deadline)
    base.require(*initial.valid)
    for depth in range(len(steps.moves)):
        if answer.verdict != "unsat":
            break
        if depth:
            base.require(*run.step().valid)
        answer = base.check(_too_large(encoder.algebra, run.states[-1].values(), slots))
    return answer


def _too_large(algebra: Algebra, values: Iterable[Value | None], slots: int) -> Literal:
    """The condition that a set within some values has more than `slots` members."""
    return algebra.circuit.any_of(x for value in values for x in _excesses(algebra, value, slots))


def _excesses(algebra: Algebra, value: Value | None, slots: int) -> Iterator[Literal]:
    match value:
        case Slots(members):
            yield from (holds for size, holds in algebra.size(value).cases if size > slots)
            for there, member in members:
                yield algebra.circuit.both(there, _too_large(algebra, [member], slots))
        case Optional(there, inner):
            yield algebra.circuit.both(there, _too_large(algebra, [inner], slots))
        case Record(fields=parts) | Entries(entries=parts):
            yield _too_large(algebra, parts, slots)
        case Table(entries):
            yield _too_large(algebra, (entry for _, entry in entries), slots)
