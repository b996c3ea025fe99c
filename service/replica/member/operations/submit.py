"""Submits a command to a running node, once all members support its version."""

import asyncio
from typing import Any

from ionian.service.replica.errors import Overloaded
from ionian.service.replica.member.client_requests.reads import Kind
from ionian.service.replica.member.node.driver import Driver


def submit(driver: Driver, command: bytes, seconds: float, version: int) -> asyncio.Future[Any]:
    """The future result of an encoded command. Raises Overloaded, or ValueError for the version."""
    sessions = driver.applier.sessions
    if version > sessions.version:
        has = f"{type(sessions.machine).__name__}.apply_version is {sessions.version}"
        raise ValueError(f"the command has version {version}, but {has}; raise that first")
    result = driver.commands.add(command, seconds, version)
    driver.wake()
    if version <= driver.versions.admitted():
        return result

    def decide(_: object) -> None:
        driver.versions.decide(version, result)
        driver.wake()

    try:
        # In a read, this node knows of all members that were added anywhere.
        reading = driver.reads.add(decide, seconds, Kind.LINEARIZABLE)
    except Overloaded:
        result.cancel()
        raise
    # If the read fails, the command fails for the same reason. So its error is only fetched.
    result.add_done_callback(lambda _: reading.cancel() or reading.exception())
    return result
