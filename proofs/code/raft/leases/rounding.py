"""The obligation about floats: their error is small, and a little unused drift covers it.

Paths compute with real numbers, where `t + 2**60 + wait - 2**60` equals `t + wait`. With floats, it
may equal `t`. So this obligation runs real nodes on extreme clocks, and compares their deadlines
with exact fractions.
"""

from fractions import Fraction
from itertools import product
from typing import Any

import z3

from ionian.impl.raft import Config, Entries, HardState, MemoryStorage, Raft, Ready
from ionian.impl.raft.messages import AppendReply, VoteReply
from ionian.model_check.prove_code.code.loaded_code import EVERYTHING
from ionian.model_check.prove_code.proving.obligations import run_test
from ionian.model_check.prove_code.values.reals import DRIFT, TICKS, always
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.proofs.code.raft.leases.clock import needed_wait

ERROR = Fraction(1, 100)
"""In ticks. Floats move no deadline by more, while all times are within LARGEST of 0."""
LARGEST = 2**41

_READINGS = (0, 0.1, 1e9 + 1 / 3, LARGEST - 2**30 - 1 / 3, 1 / 3 - LARGEST)
_TICKS = (1, 7, 10**6 + 1, 2**33 + 1)
_DRIFTS = (0, 1e-9, 0.05, 1 / 3, 0.99)


def margin_covers_rounding(unused: Any) -> z3.BoolRef:
    """A wait that is too short by ERROR outlasts a lease that is too long by ERROR.

    The true drift is below `max_drift` by `unused`.
    """
    error = z3.RealVal(ERROR)
    true = z3.Real("true drift")
    is_long_enough = needed_wait(TICKS, DRIFT) - error >= needed_wait(TICKS + error, true)
    return z3.Implies(z3.And(true >= 0, true <= DRIFT - unused), is_long_enough)


def rounding(nodes: int) -> None:
    """A theorem about the margin, and a test of the code's floats against exact fractions."""
    if now.is_symbolic:
        now.path.search.dependencies.add(EVERYTHING)
    is_covered = always(margin_covers_rounding(z3.RealVal(ERROR) / TICKS))
    now.run.claim("The unused drift covers the rounding.", is_covered)
    run_test(_test_deadlines, reaches=False)


def _test_deadlines() -> None:
    for time, ticks, drift in product(_READINGS, _TICKS, _DRIFTS):
        if time + needed_wait(ticks, drift) + ticks >= LARGEST:
            continue
        options: dict[str, Any] = {"pre_vote": False, "check_quorum": False, "max_drift": drift}
        try:
            is_safe = _keeps_its_deadlines(Config(1, (1, 2), lease_ticks=ticks, **options), time)
        except Exception as error:
            reason = f"the test of the floats raises {type(error).__name__}: {error}"
            raise Undecided(
                reason, "fix the code, or proofs/code/raft/leases/rounding.py"
            ) from None
        if not is_safe:
            now.run.show("clock", f"{time}, lease_ticks {ticks}, max_drift {drift}".__str__)
            now.run.claim("With floats, each deadline is within 0.01 ticks of a safe one.", False)


def _keeps_its_deadlines(config: Config, first: float) -> bool:
    """A node restarts and wins. It must not commit just before its wait ends, or read too late."""
    storage = MemoryStorage()
    readings = [first]
    storage.set_hard_state(HardState(1, None))
    storage.append(Entries(1, [1], [b""]))
    node = Raft(config, storage, lambda _: 0, clock=lambda: readings[-1])

    def write() -> Ready:
        work = node.ready()
        if work.hard_state:
            storage.set_hard_state(work.hard_state)
        if work.entries:
            storage.append(work.entries)
        node.advance()
        return work

    def commits_at(time: Fraction) -> bool:
        readings.append(float(time))
        index = node.propose(b"command") or 0
        write()
        node.step(AppendReply(2, 2, 1, True, index, 0, 0, 0, 0))
        return node.commit_index > 0

    for _ in range(config.election_ticks):
        node.tick()
    write()
    node.step(VoteReply(2, 2, 1, True, False))
    old_end = Fraction(first) + needed_wait(config.lease_ticks, Fraction(config.max_drift))
    if commits_at(old_end - ERROR):
        return False
    commits_at(old_end + 1)
    readings.append(float(Fraction(readings[-1]) + config.lease_ticks + ERROR))
    node.read(b"context")
    return not write().read_states
