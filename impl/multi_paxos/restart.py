"""What a node takes from its storage at a start, and which storages it refuses."""

from collections.abc import Iterable

from ionian.impl.multi_paxos.config import Config
from ionian.impl.multi_paxos.lease import Clock, LeaseVoter
from ionian.impl.multi_paxos.log import Log
from ionian.impl.multi_paxos.ready import MemoryStorage
from ionian.impl.paxos import checks
from ionian.impl.paxos.ballot import Ballot
from ionian.impl.paxos.errors import ConfigError


def check_types(config: Config, storage: MemoryStorage) -> None:
    """Raises ConfigError for what a careless decoder restores, such as a list for a Ballot.

    The node would put such a value into a message, and only the receiver would raise an error.
    """
    log = storage.log
    _check("max_bal", checks.optional_ballot, [storage.max_bal])
    _check("commit_index", checks.natural, [log.commit_index])
    if len(config.members) > 1:  # a single node sends its votes to nobody
        _check("a vote's ballot", checks.ballot, log.ballots())
        _check("a vote's command", checks.value_of_proposal, log.commands(1, log.last_slot))


def _check(name: str, rule: checks.Validator, values: Iterable[object]) -> None:
    for value in values:
        if fault := rule(value):
            raise ConfigError(f"storage: {name}: {fault}; restore it as the Ready had it")


def _optional_lease_vote(value: object) -> str:
    is_valid = value is None or isinstance(getattr(value, "until", None), (int, float))
    return "" if is_valid else f"{checks.shown(value)} is not a LeaseVote with a time"


def lease_voter(config: Config, storage: MemoryStorage, clock: Clock | None) -> LeaseVoter:
    """Raises ConfigError if the caller is not prepared for leases."""
    if clock is None:
        raise ConfigError("clock: leases need one; pass a function that returns an Interval")
    if not hasattr(storage, "lease_vote"):
        raise ConfigError("storage: leases need its `lease_vote`; persist it from each Ready")
    _check("lease_vote", _optional_lease_vote, [storage.lease_vote])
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
