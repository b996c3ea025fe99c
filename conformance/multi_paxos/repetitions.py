"""A leader with open slots that gets no vote repeats an Accept within two election timeouts.

The checks of liveness wait far longer. They would miss a deadline that is left over from an earlier
ballot, because that delays a repetition only for as long as the earlier ballot has lasted.
"""

from ionian.conformance.oracles.checks import promise
from ionian.conformance.oracles.promises import Promises
from ionian.impl.host import events
from ionian.impl.multi_paxos import Config, Node, Ready, messages

_REPEATS = promise("repeats", "A leader that gets no votes repeats a proposal in time.")


class Repetitions:
    """For how long one incarnation of a node has led without a step towards its next commit."""

    def __init__(self, config: Config, node: Node, promises: Promises) -> None:
        self._config = config
        self._node = node
        self._promises = promises
        self._proposed = 0
        """The highest slot at which an Accept of the present ballot has begun."""
        self._idle_ticks = 0

    def observe(self, event: events.Event) -> None:
        """Follow an event."""
        if self._node.leader != event.host:
            self._proposed = 0
        elif type(event) is events.Tick:
            self._idle_ticks += 1
        elif type(event) is events.Deliver and type(event.message) is messages.Accepted:
            self._idle_ticks = 0

    def hands_out(self, ready: Ready) -> None:
        """Check a Ready. Raises WrongEvent."""
        if self._node.leader != self._config.id:
            return
        for m in ready.messages + ready.messages_after_write:
            if type(m) is messages.Accept and m.ballot == self._node.max_bal:
                self._proposed = max(self._proposed, m.first_slot)
                self._idle_ticks = 0
        limit = 2 * self._config.election_ticks + self._config.heartbeat_ticks
        if self._idle_ticks > limit and self._proposed > self._node.commit_index:
            wrong = f"n{self._config.id} has open slots, but has sent no Accept"
            self._promises.fail(f"{wrong} for {self._idle_ticks} ticks", _REPEATS)
