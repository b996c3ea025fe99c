"""Errors of Multi-Paxos's clock. See `conformance/scenarios/failing_calls.py`."""

from collections.abc import Callable

from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.failing_calls import PlainCaller, Recording
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.multi_paxos import Interval, Node, ProposalRefused, Ready
from ionian.impl.paxos import PaxosError

_TIMEOUT = 4


class _Caller(PlainCaller):
    error = PaxosError
    refusal = ProposalRefused

    def start(self, random: Callable[[int], int]) -> Node:
        return Node(self.config, random, clock=self._clock)

    def _clock(self) -> Interval:
        self.note_read("clock")
        return Interval(self.now, self.now)

    def write(self, ready: Ready) -> None:
        """A node reads its storage only when it starts, and this one never restarts."""


@with_settings(election_ticks=_TIMEOUT, lease_ticks=2 * _TIMEOUT)
def clock_fails(c: ScriptedCluster) -> None:
    """A leader gets a lease, and is cut off. Its successor waits for that lease to end."""
    run = Recording(c, _Caller)
    run.serve(3 * _TIMEOUT)
    run.serve(4 * _TIMEOUT, cut_off=run.leader())
    run.serve(_TIMEOUT)
    run.demand_no_half_calls()
