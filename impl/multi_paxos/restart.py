"""What a node takes from its storage at a start, and which storages it refuses."""

from __future__ import annotations

from ionian.impl.multi_paxos.config import Config
from ionian.impl.multi_paxos.lease import Clock, LeaseVoter
from ionian.impl.multi_paxos.log import Log
from ionian.impl.multi_paxos.ready import MemoryStorage
from ionian.impl.paxos.ballot import Ballot
from ionian.impl.paxos.errors import ConfigError


def lease_voter(config: Config, storage: MemoryStorage, clock: Clock | None) -> LeaseVoter:
    """Raises ConfigError if the caller is not prepared for leases."""
    if clock is None:
        raise ConfigError("clock: leases need one; pass a function that returns an Interval")
    if not hasattr(storage, "lease_vote"):
        raise ConfigError("storage: leases need its `lease_vote`; persist it from each Ready")
    return LeaseVoter(config, clock, storage.lease_vote)


def last_voted_in(max_bal: Ballot | None, log: Log, applied: int) -> Ballot | None:
    """The highest ballot with a vote in a stored log.

    Raises ConfigError if no node can have stored this state.
    """
    voted_in = log.highest_ballot()
    if voted_in is not None and (max_bal is None or max_bal < voted_in):
        raise ConfigError(
            f"storage: a vote in {voted_in} is above the highest promised ballot, {max_bal}"
        )
    if not log.is_whole(log.commit_index):
        raise ConfigError(
            f"storage: not every slot up to commit_index, {log.commit_index}, has a vote"
        )
    # The commit index need not be synced (requirement 2), so a state machine may be ahead of it.
    if not 0 <= applied <= log.last_slot:
        raise ConfigError(f"applied: {applied} is not in 0..{log.last_slot}, the last stored vote")
    return voted_in
