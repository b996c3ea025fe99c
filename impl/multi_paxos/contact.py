"""Whether a leader still reaches a quorum: CheckQuorum of Raft (dissertation, section 6.2).

A leader that can send but not receive commits nothing, and its heartbeats keep all others from
starting an election. So it steps down.

Followers do not answer heartbeats. A busy leader hears their votes. An idle one polls them: it asks
as a read would, with a reserved context. So a transport needs no new kind of message.
"""

from ionian.impl.multi_paxos.config import Config
from ionian.impl.multi_paxos.messages import ROLL_CALL, WhatWasVoted
from ionian.impl.multi_paxos.ready import Outbox
from ionian.impl.multi_paxos.tally import Tally


class Contact:
    """The members that have answered a leader within the present election timeout."""

    __slots__ = ("_config", "_elapsed", "_tally", "heard")

    def __init__(self, config: Config, tally: Tally) -> None:
        self._config, self._tally = config, tally
        self._elapsed = 0
        self.heard = sum(tally.bit.values())
        """A bit mask. During the first timeout, the election's replies count as answers."""

    def tick(self, out: Outbox) -> bool:
        """One unit of time has passed. Returns whether the node may continue leading."""
        config, tally = self._config, self._tally
        self._elapsed += 1
        if self._elapsed >= config.election_ticks:
            if not tally.is_quorum(self.heard):
                return False
            self._elapsed = 0
            self.heard = tally.bit[config.id]
        if self._elapsed % config.heartbeat_ticks == 0 and not tally.is_quorum(self.heard):
            silent = [m for m in config.members if not self.heard & tally.bit[m]]
            out.messages += [WhatWasVoted(config.id, member, ROLL_CALL) for member in silent]
        return True
