"""`Replica`: a Python object that is replicated by Raft."""

import asyncio
from collections.abc import Callable, Mapping
from contextlib import ExitStack
from functools import partial
from threading import get_ident
from typing import Any, Self, Unpack

from msgspec import json
from msgspec.structs import replace

from ionian.service.replica.checks import check_number, check_seconds
from ionian.service.replica.close_hooks import CloseHooks
from ionian.service.replica.errors import (
    NoDescriptor,
    NoSpace,
    NotApplied,
    OutcomeUnknown,
    ReplicaError,
    Stopped,
)
from ionian.service.replica.machine import class_schemas, entries, single_use, values
from ionian.service.replica.machine.code_checksum import checksum_of_code
from ionian.service.replica.machine.compared_state import METHOD, InitialState, compares_snapshot
from ionian.service.replica.machine.long_work import Answer, Copy
from ionian.service.replica.machine.state_machine import StateMachine, version_of
from ionian.service.replica.member import settings
from ionian.service.replica.member.client_requests.reads import Kind
from ionian.service.replica.member.divergence.marker_file import Markers
from ionian.service.replica.member.divergence.state_comparison import StateComparison
from ionian.service.replica.member.node import origin
from ionian.service.replica.member.node.driver import Driver
from ionian.service.replica.member.node.startup import AtStart, open_log
from ionian.service.replica.member.operations import membership, submit
from ionian.service.replica.member.operations.backups import back_up, backup_path
from ionian.service.replica.member.operations.client_port import ClientPort
from ionian.service.replica.member.operations.closing import take_last_snapshot
from ionian.service.replica.member.operations.compare_states import answer_visitor, compare_states
from ionian.service.replica.member.operations.membership import RequestedChange
from ionian.service.replica.member.settings import AnyPath, Options, Settings
from ionian.service.replica.member.status import Status, status_of
from ionian.service.replica.network.peers import Visitors
from ionian.service.replica.system.current import system
from ionian.service.replica.tasks import in_thread


class Replica[M: StateMachine]:
    """One node of a cluster. Use it in `async with`, once, and within one event loop.

    Every call works at every member. A `timeout` is in seconds; None means the replica's default,
    and `math.inf` means no limit. A call that times out raises NotApplied or OutcomeUnknown.

    Args:
        machine: A new object, in the same state on every node and at every start. From now on, use
            it only through `submit` and `read`.
        folder: Where this node keeps its data.
        id: This node's number. An id belongs to one folder forever.
        members: The addresses by id. At the first start, these nodes are the voters; later, the log
            says who votes. Without members, the node is alone and opens no port.
        options: See `docs/reference/service.md`, or `Settings`.
    """

    def __init__(
        self,
        machine: M,
        *,
        folder: AnyPath,
        id: int = 1,  # noqa: A002  # the public name of a node's id
        members: Mapping[int, str] | None = None,
        **options: Unpack[Options],
    ) -> None:
        settings.check_methods(machine)
        settings.check_options(options)
        self._settings = Settings(id, members, folder, **options)
        self._machine = machine
        self._version = version_of(machine)
        self._codec = values.codec_of(machine)
        self._driver: Driver | None = None
        self._thread: int | None = None
        self._is_closing = False
        self._close_hooks = CloseHooks()

    async def __aenter__(self) -> Self:
        await self.start()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def start(self) -> None:
        """Open the folder and the port. This does not wait for a leader.

        The only member of a cluster also replays its log.

        Raises:
            Diverged: It is the only voter, and other code has stored commands after its snapshot.
            DiskError: The folder is locked, damaged, or not this node's.
            Outdated: The folder's snapshot needs a later version of `apply`.
            ReplicaError: The port is taken, or a node that joins reaches no member.
        """
        if self._thread is not None:
            raise RuntimeError("a replica starts only once; make a new one, with a new object")
        self._thread = get_ident()
        single_use.claim(self._machine)
        try:
            await self._open()
        except BaseException:
            driver = self._driver
            if driver is None or not (driver.applier.applied_bytes or driver.applier.queued_bytes):
                single_use.release(self._machine)
            raise

    async def _open(self) -> None:
        examine = partial(InitialState.of, self._machine, self._codec)
        initial = await in_thread(partial(examine, "snapshot"))
        announced = await in_thread(partial(class_schemas.announce, self._codec.declared))
        declared = self._codec.declared.forms
        code = await in_thread(partial(checksum_of_code, self._machine, self._version, declared))
        visitors = Visitors(self._describe, lambda asked: answer_visitor(self._started(), asked))
        opened = ExitStack()
        try:
            log, wait = await open_log(self._settings, self._version, code, announced, opened)
            markers = await in_thread(partial(Markers.of, log))
            if not compares_snapshot(self._machine) and METHOD not in markers.slow_methods:
                initial = await in_thread(partial(examine, METHOD))
            needs_base = await in_thread(partial(origin.needs_base, log.folder))
            found = AtStart(markers, wait, initial, needs_base)
            driver = Driver(self._machine, self._settings, log, found, opened, visitors)
            self._driver = driver
        except BaseException:
            await in_thread(opened.close)
            raise
        try:
            if self._is_closing:
                raise Stopped(f"node {driver.id} is closed")
            await driver.start()
            if self._settings.clients is not None:
                await ClientPort(driver).start(self._settings.clients)
        except BaseException:
            driver.stop()
            driver.peers.close()
            await driver.ended.wait()
            if driver.error is not None:
                raise driver.error from driver.error.__cause__
            raise

    def _describe(self) -> bytes:
        return json.encode(self.status())

    async def close(self) -> None:
        """Finish pending calls, transfer leadership, take a snapshot, and release all resources."""
        driver = self._driver
        if driver is None:
            self._is_closing = True
            return
        try:
            await self._close_hooks.run()
            self._is_closing = True
            await membership.leave(driver)
            await take_last_snapshot(driver)
        finally:
            driver.stop()
            await driver.ended.wait()

    async def wait_stopped(self) -> None:
        """Wait until the replica has stopped. If an error has stopped it, raise that error."""
        driver = self._started()
        await driver.ended.wait()
        if driver.error is not None:
            raise driver.error

    # --- The object

    async def submit(
        self, command: object, *, timeout: float | None = None, version: int = 1
    ) -> Any:
        """Store a command on a majority's disks, apply it once, and return what `apply` returns.

        The commands of one replica are applied in the order of the calls. A cancelled command
        may still be applied, but never after a later one. `version` is the `apply_version` that
        the command needs. The first such command is refused unless every member has it.

        Raises:
            NotApplied: The command was not applied, and never will be.
            OutcomeUnknown: It was proposed, but no result came in time.
            CommandFailed: `apply` raised an exception.
            ResultLost: It was applied, but the result is not known here, or cannot be copied.
            TypeError, ValueError: It is neither plain nor of a declared type, or larger than
                4 MiB, or this node's object lacks the version.
        """
        driver = self._running()
        seconds = self._seconds(timeout)
        self._codec.check_size(command, entries.MAX_COMMAND, "the command")
        try:
            data = values.encode(command)
        except values.UndeclaredType:
            data = self._codec.encode_checked(command)
        else:
            if version == 1:
                result = driver.commands.add(entries.check_size(data), seconds, entries.UNVERSIONED)
                driver.wake()
                return await result
        check_number("version", version)
        return await submit.submit(driver, entries.check_size(data), seconds, version)

    async def read[T](
        self,
        query: Callable[[M], Answer[T]],
        *,
        timeout: float | None = None,
        stale: bool = False,
    ) -> T:
        """Call `query` with the object, which has every command that was acknowledged anywhere.

        The query must change nothing. The caller gets a copy of its answer, or else TypeError.
        With `stale`, no other node is asked, and the object may be behind by any amount. But it
        never goes back, so after a start the call waits until the node has applied its log.
        """
        answer: T = await self._ask(query, timeout, Kind.STALE if stale else Kind.LINEARIZABLE)
        return answer

    async def wait_for[T](
        self, query: Callable[[M], Copy[T] | T | None], *, timeout: float | None = None
    ) -> T:
        """Return the first answer of `query` that is true. Raises NotApplied at the timeout.

        The query runs as in `read`, and then after each command, so it misses no change. Only a
        node that catches up from a snapshot misses the intermediate states.
        """
        settings.check_function("the query", query)
        answer: T = await self._ask(query, timeout, Kind.WAITING)
        return answer

    def _ask(
        self, query: Callable[[M], object], timeout: float | None, kind: Kind
    ) -> asyncio.Future[Any]:
        if not callable(query):
            raise TypeError(f"the query must be a function of the object; got {query!r:.80}")
        driver = self._running()
        result = driver.reads.add(query, self._seconds(timeout), kind)
        driver.wake()
        return result

    async def backup(
        self, file: AnyPath, *, timeout: float | None = None, stale: bool = False
    ) -> None:
        """Write the state that a `read` would see to a file, for `from_backup`."""
        driver = self._running()
        path = backup_path(file, driver.log.folder.path)
        if stale and driver.reads.early is not None and not driver.quarantine.is_active:
            fix = "wait for a leader, or stop the node and call ionian.salvage"
            raise NotApplied(f"node {driver.id} has not applied its log since its start; {fix}")
        await self.read(lambda _: None, timeout=timeout, stale=stale)
        work = back_up(driver, path, self._seconds(timeout), stale)
        writing = driver.tasks.spawn(work, vital=False)
        await asyncio.wait([writing])
        if writing.cancelled():
            driver.check_running()
        writing.result()

    async def snapshot(self, *, timeout: float | None = None) -> int:
        """Take a snapshot at this node now, and compact its log. Returns the snapshot's index.

        This node never applies a command again that was acknowledged before the call.

        Raises:
            NotApplied: No leader was reached in time.
            OutcomeUnknown: The snapshot was begun, but did not end in time.
            DiskError: The disk has no space for it. The node keeps running.
            ReplicaError: The object's `snapshot` raised the exception in `__cause__`.
        """
        driver, deadline = await self._catch_up(timeout)
        snapshots = driver.snapshot_machine
        index = driver.applier.applied_index
        earlier_failure = snapshots.failure

        def has_ended() -> bool:
            is_put_off = isinstance(snapshots.failure, NoDescriptor)
            has_failed = snapshots.failure not in (None, earlier_failure) and not is_put_off
            is_for_this_call = snapshots.failed_index >= index
            return driver.log.snapshot_index >= index or (has_failed and is_for_this_call)

        snapshots.demand(index)
        driver.wake()
        try:
            await membership.until(driver, has_ended, deadline)
        except NotApplied as error:
            raise OutcomeUnknown(f"the snapshot may still be taken; {error}") from error.__cause__
        if driver.log.snapshot_index < index:
            if isinstance(snapshots.failure, NoSpace):
                raise snapshots.failure
            failed = f"{type(self._machine).__name__}.snapshot() failed: {snapshots.failure!r}"
            raise ReplicaError(failed) from snapshots.failure
        return driver.log.snapshot_index

    async def fetch_snapshot(self, *, timeout: float | None = None) -> StateComparison:
        """Repair this quarantined node: give up its state for the snapshot of a healthy member.

        That is the leader, if possible. Returns the comparison that follows. If this finds the
        states equal, the quarantine ends soon afterwards.

        Raises:
            ValueError: The node is not quarantined.
            OutcomeUnknown: No snapshot came in time. It may still come, and is then restored.
        """
        driver = self._running()
        if not driver.quarantine.is_active:
            raise ValueError(f"node {driver.id} is not quarantined, so it keeps its state")
        deadline = driver.now() + self._seconds(timeout)
        driver.fetcher.needed = driver.host.applied_index
        driver.propose(entries.without_effect(driver.id))  # its own snapshot may be as recent
        try:
            await membership.until(driver, lambda: driver.fetcher.needed is None, deadline)
            return await compare_states(driver, deadline, may_pause=False)
        except NotApplied as error:
            raise OutcomeUnknown(f"the state may still be replaced; {error}") from error.__cause__

    # --- The cluster

    def status(self) -> Status:
        """What this node knows now. This also works after it has stopped."""
        return status_of(self._started())

    async def compare_states(
        self, *, timeout: float | None = None, may_pause: bool = False
    ) -> StateComparison:
        """Have all members hash their whole states at one log index, and compare the hashes.

        The result names the members that were not compared, such as those that are down. A state
        that takes long to copy is compared only if no command arrives meanwhile. With `may_pause`,
        all nodes hold their commands until they have copied it.

        Raises:
            NotApplied: No leader was reached, or this node did not finish its hash in time.
        """
        driver = self._running()
        deadline = driver.now() + self._seconds(timeout)
        if not driver.quarantine.is_active:  # else it serves no read
            await self._catch_up(timeout)
        return await compare_states(driver, deadline, may_pause)

    async def wait_for_leader(self, *, timeout: float | None = None) -> int:
        """The id of the leader, as soon as this node is a member and reaches one."""
        driver = self._running()
        await membership.until(driver, driver.reaches_leader, driver.now() + self._seconds(timeout))
        assert driver.node.leader is not None, "it was just reached"
        return driver.node.leader

    async def transfer_leadership(self, node: int, *, timeout: float | None = None) -> None:
        """Make a voter the leader. If it is unreachable, the call waits while writes continue."""
        driver, deadline = await self._catch_up(timeout, node)
        if node not in driver.node.members.voters:
            raise ValueError(f"node {node} is not among the voters {driver.node.members.voters}")
        await membership.transfer_leadership(driver, node, deadline)

    async def add_member(
        self, node: int, address: str, *, learner: bool = False, timeout: float | None = None
    ) -> None:
        """Add a node that starts with `join=True`. It votes once it has caught up.

        A learner gets all commands and serves calls, but does not vote.
        """
        driver, deadline = await self._catch_up(timeout, node)
        if learner and node in driver.host.applied_members.voters:
            raise ValueError(f"node {node} is a voter already")
        self._introduce(driver, node, address)
        wish = RequestedChange(learner=node) if learner else RequestedChange(voter=node)
        await membership.change_members(driver, wish, deadline)

    async def promote_member(self, node: int, *, timeout: float | None = None) -> None:
        """Make a learner a voter, once it has caught up."""
        driver, deadline = await self._catch_up(timeout, node)
        if node not in driver.host.applied_members.nodes:
            raise ValueError(f"node {node} is not a member; call add_member")
        await membership.change_members(driver, RequestedChange(voter=node), deadline)

    async def remove_member(self, node: int, *, timeout: float | None = None) -> None:
        """Remove a node, running or not. If it is still catching up, cancel its addition."""
        driver, deadline = await self._catch_up(timeout, node)
        self._check_known(driver, node)
        await membership.change_members(driver, RequestedChange(gone=node), deadline)

    async def replace_member(
        self, old: int, new: int, address: str, *, timeout: float | None = None
    ) -> None:
        """Remove a node and add a voter in one change, once the new one has caught up."""
        driver, deadline = await self._catch_up(timeout, old, new)
        if old == new:
            raise ValueError(f"id {old} belongs to its folder forever; give the new node a new id")
        self._check_known(driver, old)
        if {old, new} <= set(driver.host.applied_members.voters):
            fix = f"name a new node, or call remove_member({old})"
            raise ValueError(f"node {new} is a voter already; {fix}")
        self._introduce(driver, new, address, leaving=old)
        await membership.change_members(driver, RequestedChange(voter=new, gone=old), deadline)

    async def move_member(self, node: int, address: str, *, timeout: float | None = None) -> None:
        """Tell all nodes a member's new address. This needs no leader: a majority may have moved.

        Nodes that are down learn it when they are back.
        """
        driver = self._running()
        check_number("a node's id", node)
        self._check_known(driver, node)
        # Nodes that do not answer may have moved too, as when two swap their addresses.
        silent = filter(driver.peer_health.problem, driver.node.members.nodes)
        self._check_address(driver, node, address, *silent)
        await membership.move_member(driver, node, address, driver.now() + self._seconds(timeout))

    # --- Checks

    async def _catch_up(self, timeout: float | None, *nodes: int) -> tuple[Driver, float]:
        """Learn all committed changes. Returns the driver and the call's deadline."""
        for node in nodes:
            check_number("a node's id", node)
        deadline = system().monotonic() + self._seconds(timeout)
        await self.read(lambda _: None, timeout=timeout)
        return self._running(), deadline

    def _check_known(self, driver: Driver, node: int) -> None:
        members = driver.host.applied_members.nodes
        if node not in members and not driver.peers.address(node):
            raise ValueError(f"node {node} was never a member; the members are {members}")

    def _check_address(self, driver: Driver, node: int, address: str, *leaving: int) -> None:
        if self._settings.members is None:
            fix = f'start it with members={{{driver.id}: "HOST:PORT"}}'
            raise ValueError(f"this node has no address; {fix}")
        self._settings.dialing.endpoints.parse(address)
        announced = driver.admission.roster.announced
        for member in driver.host.applied_members.nodes:
            if member not in (node, *leaving) and address == announced(member):
                raise ValueError(f"{address} is the address of node {member}; choose another one")

    def _introduce(self, driver: Driver, node: int, address: str, leaving: int = 0) -> None:
        self._check_address(driver, node, address, leaving)
        roster = driver.admission.roster
        dialed = roster.address(node)
        has_started = node in driver.host.applied_members.nodes and node in roster.folders
        if has_started and address not in (dialed, roster.addresses.get(node)):
            fix = f"choose a new id, or call move_member({node}, {address!r})"
            raise ValueError(f"node {node} is a member at another address; {fix}")
        roster = replace(roster, addresses=roster.addresses | {node: address})
        # A peer keeps the address that it has heard first, even if this node knows better by now.
        peers = [met for met in driver.admission.met.values() if node not in met.given]
        is_misheard = any(met.address(node) not in ("", address) for met in peers)
        if is_misheard or (dialed not in ("", address) and driver.peer_health.problem(node)):
            roster = roster.moved(node, address, system().microseconds())
        driver.admission.update(roster)

    def _seconds(self, timeout: float | None) -> float:
        if timeout is None:
            return self._settings.timeout
        return check_seconds("timeout", timeout)

    def _started(self) -> Driver:
        if self._driver is None:
            raise Stopped("the replica has not started; use `async with`, or call start()")
        return self._driver

    def _running(self) -> Driver:
        driver = self._started()
        if driver.ending is not None or self._is_closing:
            driver.check_running()
            raise Stopped(f"node {driver.id} is closing")
        if get_ident() != self._thread:
            raise RuntimeError(
                "a Replica belongs to one event loop; threads need a BlockingReplica"
            )
        return driver
