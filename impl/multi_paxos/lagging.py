"""Lets a node that is up to date win an election before one that is far behind.

Paxos allows any node to lead. But a promise carries all commands that the candidate has missed, in
one message. If that takes longer than an election timeout, the acceptor outbids the candidate, and
the next election waits behind the same message.

So an acceptor ignores a candidate that lacks more than one batch of chosen commands, and soon
starts an election itself. It yields if that has not helped, because the candidate may be the only
node that reaches a quorum.
"""

from collections import Counter

from ionian.impl.multi_paxos.config import Config
from ionian.impl.multi_paxos.leadership import chosen_batch
from ionian.impl.multi_paxos.log import Log
from ionian.impl.multi_paxos.messages import Prepare

_MAX_IGNORED = 4
"""A candidate asks at most once in a timeout, so this leaves time for two elections."""


class LaggingCandidates:
    """The requests that an acceptor has ignored since its last commit."""

    def __init__(self, config: Config, log: Log) -> None:
        self._config = config
        self._log = log
        self._commit_index = log.commit_index
        self._requests: Counter[int] = Counter()

    def ignores(self, m: Prepare) -> bool:
        """Count a request. Returns whether it gets no promise."""
        commit_index = self._log.commit_index
        batch = chosen_batch(self._log, m.first_slot, self._config.max_batch_bytes)
        if m.first_slot + len(batch) > commit_index:
            return False
        if commit_index > self._commit_index:
            self._commit_index = commit_index
            self._requests.clear()
        self._requests[m.sender] += 1
        return self._requests[m.sender] <= _MAX_IGNORED
