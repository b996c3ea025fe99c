"""A scripted run for both kinds of Paxos, in which two proposers preempt each other.

`spec/paxos_family/proposers.py` shows that such a duel can last forever.
"""

from collections.abc import Callable

from ionian.conformance.oracles.checks import time_bound
from ionian.conformance.scenarios.cluster import ScriptedCluster

_ROUNDS = 20
_BACKS_OFF = time_bound(
    "outbids",
    "A refused proposer waits, so that its rival can finish (Paxos Made Simple, section 2.4).",
    of=("paxos", "multi-paxos"),
)


def demand_end_of_duel(c: ScriptedCluster, accept: type, is_chosen: Callable[[], object]) -> None:
    """n1 and n2 reach only n3, in turns. Each one's requests for votes wait for its next turn."""
    has_command: set[int] = set()

    def take_turns() -> None:
        for n in (1, 2):
            c.deliver_all(n, 3)
            c.tick(n)
            c.talk((n, 3), 6, waiting=[accept])
            if n not in has_command and c.propose(n):
                has_command.add(n)
            c.work(n)
            c.mute(n, but=(n, 3))
            c.deliver_all(n, n)

    for _ in range(_ROUNDS):
        if not is_chosen():
            take_turns()
    c.demand_by_now(is_chosen, "n1 and n2 keep preempting each other", _BACKS_OFF, take_turns)
