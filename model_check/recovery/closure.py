"""All states that can follow a stuck start, and the certificate that none of them is a recovery.

That a start cannot recover is an invariant of the runs from it. So the search with covering and
the certificate checker confirm it, as they would any other invariant.
"""

from collections.abc import Iterator
from dataclasses import replace

import numpy as np

from ionian.model_check.explore.certify.checker.checking import Checker
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import NotCompilable, Options, Stopped, Violation
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.search.covering.certificate import certificate_of_covering
from ionian.model_check.explore.search.covering.loops import HALF
from ionian.model_check.explore.search.covering.search import CoveringSearch
from ionian.model_check.recovery.after_faults import HAS_NO_LEADER, AfterFaults
from ionian.model_check.recovery.result import Undecided
from ionian.model_check.recovery.search import options_for
from ionian.model_check.recovery.starts import Starts
from ionian.platforms.time_limit import poll
from ionian.spec.language import State


class Closure(CoveringSearch):
    """A finished search from one start. Raises Undecided if that start recovers after all."""

    def __init__(self, after_faults: AfterFaults, start: Starts, limits: Options) -> None:
        derived = after_faults.derived()
        layout = Layout(derived)
        self.start = layout.unpack_state(start.packed(layout, after_faults).row(0).tolist())
        options = options_for(derived, after_faults, limits)
        super().__init__(derived, replace(options, start=(self.start,), certify=True))
        if reason := self.run().stopped:
            raise Stopped(reason)
        if self.outcome.violation is not None:
            raise Undecided("a start seems stuck, but recovers if its run has a larger scope")

    def _violation(self, name: str, link: int) -> Violation:
        """CPython cannot replay a run of the derived spec."""
        return Violation(name, ())

    def interpret(self, states: tuple[State, ...], depth: int) -> None:
        """Nor can it explain an undefined expression."""
        raise Undecided("an expression is undefined in a recovery")

    def _offsets(self) -> Words:
        """The kept states that nothing covers."""
        tables = (worker.table.view(np.int64) & HALF for worker in self.workers)
        return np.sort(np.concatenate([table[table != 0] for table in tables]))

    def __len__(self) -> int:
        return len(self._offsets())

    @property
    def always_has_leader(self) -> bool:
        """Whether a live node leads in every state."""
        return self.outcome.witnesses[HAS_NO_LEADER] is None

    def states(self) -> Iterator[State]:
        """The states, each with all messages that it can send."""
        return (self.state_of(self.kept.row(at)) for at in self._offsets().tolist())

    def is_as_large_as(self, other: Closure) -> bool:
        """Whether the search in another scope has as many states, and as many messages in them."""
        return len(self) == len(other) and self._messages() == other._messages()

    def _messages(self) -> int:
        sent = self.program.reduction.sent
        return sum(len(state[name]) for state in self.states() for name in sent)

    def is_certified(self) -> bool:
        """Whether the checker accepts the states. Raises Undecided if it finds a mistake."""
        claim = Claim(self.protocol, (self.start,), self.protocol.ir.safety_properties)
        try:
            Checker(claim, certificate_of_covering(self)).run(poll=poll)
        except TooLarge, NotCompilable:
            return False
        except Rejected as rejection:
            reason = f"a start seems stuck, but its certificate is rejected: {rejection}"
            raise Undecided(reason) from None
        return True
