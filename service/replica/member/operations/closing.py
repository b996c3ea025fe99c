"""The snapshot of a node that closes, so that its next start has no command to replay."""

import asyncio

from ionian.service.replica.member.node.driver import Driver
from ionian.service.replica.member.snapshots.other_code import last_command

_GLANCE = 0.002
"""The polling interval in seconds."""


async def take_last_snapshot(driver: Driver) -> None:
    """Store no more commands, and take a snapshot of the stored ones.

    Each wait for the peers gets one election timeout. The snapshot itself has no limit: its thread
    cannot be cancelled, and a kill is safe.
    """
    snapshots = driver.snapshot_machine
    driver.takes_commands = snapshots.needs_turn = False
    earlier_failure = snapshots.failure
    began = driver.now()
    while driver.ending is None and driver.may_take_extra_snapshot():
        last = last_command(driver.log)
        is_done = not last and not driver.log.unsynced and driver.host.writing is None
        has_failed = snapshots.failure not in (None, earlier_failure)
        if snapshots.is_taking:
            began = driver.now()
        if is_done or has_failed or driver.now() > began + _patience(driver):
            return
        if last <= driver.host.applied_index:
            snapshots.demand(last)
        driver.wake()
        await asyncio.sleep(_GLANCE)


def _patience(driver: Driver) -> float:
    """The last node of a cluster to close has only the reports that are on their way."""
    voters = driver.node.voters
    reached = [node for node in voters.nodes if not driver.peers.problem(node) or node == driver.id]
    return driver.settings.election_timeout / (1 if voters.is_quorum(reached) else 10)
