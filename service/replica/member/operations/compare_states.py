"""Compares the members' states on request: for a caller, or for `ionian inspect`."""

import math

from msgspec import json

from ionian.service.replica.errors import Diverged, NotApplied, ReplicaError
from ionian.service.replica.machine.entries import Reason
from ionian.service.replica.member.divergence.state_check import Round
from ionian.service.replica.member.divergence.state_comparison import StateComparison
from ionian.service.replica.member.node.driver import Driver
from ionian.service.replica.member.operations.membership import until
from ionian.service.replica.network.frames import AskComparison, Compared
from ionian.service.replica.system.current import system

_SLOWER = 10
"""On a busy machine, a hash may take so many times its processor time."""


async def compare_states(driver: Driver, deadline: float, may_pause: bool) -> StateComparison:
    """The first complete comparison, or else the best one at the deadline. Raises NotApplied."""
    check = driver.state_check
    number = system().random.getrandbits(62) + 1
    reason = Reason.REQUESTED | Reason.MAY_PAUSE if may_pause else Reason.REQUESTED
    asked_at = -math.inf
    pause = driver.settings.election_timeout
    rounds: dict[int, Round] = {}

    def is_done() -> bool:
        nonlocal asked_at, pause
        rounds.update({at: each for at, each in check.rounds.items() if each.number == number})
        if any(map(check.is_complete, rounds.values())):
            return True
        # The entry or an answer may be lost, and a member may skip the entry with a snapshot.
        heard_at = max([asked_at, *(each.heard_at for each in rounds.values())])
        is_late = driver.now() > heard_at + pause + (_SLOWER * check.cost() if rounds else 0)
        is_due = is_late and not (rounds and check.hasher.is_busy)
        if is_due and check.propose(number, reason):
            asked_at = driver.now()
            pause *= 2
        return False

    try:
        await until(driver, is_done, deadline)
    except NotApplied:
        if driver.ending is not None or not rounds:
            raise
        if not any(driver.id in each.answers for each in rounds.values()):
            late = f"node {driver.id} has not finished hashing its state"
            raise NotApplied(f"timed out: {late}; allow more time") from None
    best = max(rounds.values(), key=lambda each: (check.is_complete(each), len(each.answers)))
    try:
        check.conclude(best)  # so that `status` agrees with the result
    except Diverged as error:
        driver.stop(error)
    return check.result(best)


async def answer_visitor(driver: Driver, request: AskComparison) -> Compared:
    """The answer to `ionian inspect`."""
    try:
        found = await compare_states(driver, driver.now() + request.timeout, request.may_pause)
    except ReplicaError as error:
        return Compared(b"", str(error))
    return Compared(json.encode(found))
