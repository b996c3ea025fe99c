"""Drives the host: timers, frames, calls and finished writes become its events.

All of this runs in the event loop. While the disk writes, calls and entries gather for the next
write: that is the group commit. Any unexpected error stops the node, which then sends nothing more.
"""

import asyncio
import math
from contextlib import ExitStack, closing, suppress
from functools import partial
from pathlib import Path

from msgspec import DecodeError

from ionian.impl.host import RaftHost, events
from ionian.impl.raft import LostLog, MessageError, ProposalRefused, Role, UsageError
from ionian.impl.raft.members import without_members
from ionian.impl.raft.messages import (
    AppendEntries,
    AppendReply,
    Message,
    Proposal,
    ReadRequest,
    RequestVote,
    TimeoutNow,
)
from ionian.service.replica.disk.log import Log
from ionian.service.replica.disk.writer import Writer
from ionian.service.replica.errors import (
    REPLACE_IT,
    DiskError,
    Diverged,
    ReplicaError,
    Stopped,
    WrongFolder,
    described,
)
from ionian.service.replica.formats import THIRD
from ionian.service.replica.machine.applier import Applier
from ionian.service.replica.machine.code_checksum import NO_USER_CODE
from ionian.service.replica.machine.entries import decode_batch, has_commands
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.machine.state_machine import StateMachine
from ionian.service.replica.member.client_requests.commands import Commands
from ionian.service.replica.member.client_requests.lost_proposals import LostProposals
from ionian.service.replica.member.client_requests.reads import Kind, Reads
from ionian.service.replica.member.divergence.quarantine import Quarantine
from ionian.service.replica.member.node.clock import keep_time
from ionian.service.replica.member.node.inbox import Inbox
from ionian.service.replica.member.node.leader_requests import Requests
from ionian.service.replica.member.node.outbox import Outbox
from ionian.service.replica.member.node.proposal_queue import ProposalQueue
from ionian.service.replica.member.node.restore_base import awaits_base, base_entry
from ionian.service.replica.member.node.startup import AtStart
from ionian.service.replica.member.node.state_guard import StateGuard, Surroundings
from ionian.service.replica.member.node.tracing import Recording
from ionian.service.replica.member.node.unavailability import explain_unavailability
from ionian.service.replica.member.peer_health import PeerHealth
from ionian.service.replica.member.rolling_upgrades.after_restart import Upgrade
from ionian.service.replica.member.rolling_upgrades.compatibility import Readers
from ionian.service.replica.member.rolling_upgrades.removed_fields import check_new_fields
from ionian.service.replica.member.rolling_upgrades.versions import Versions
from ionian.service.replica.member.settings import LEASE_UNITS, Settings
from ionian.service.replica.member.snapshots.compaction import Hooks, SnapshotMachine
from ionian.service.replica.member.snapshots.fetching import Fetcher
from ionian.service.replica.member.snapshots.staggering import Turn, Turns
from ionian.service.replica.member.snapshots.transfers import Transfers
from ionian.service.replica.network import frames
from ionian.service.replica.network.admission import Admission
from ionian.service.replica.network.connection import BadPeer
from ionian.service.replica.network.peers import Handlers, Peers, Visitors
from ionian.service.replica.roster import Roster
from ionian.service.replica.system.current import system
from ionian.service.replica.tasks import Tasks, logger

_MAX_UNAPPLIED = 256 << 20
"""The apply backlog, in bytes, beyond which a node accepts no entries or proposals from peers."""
_MAX_OBJECTION_WAIT = 3.0
"""Seconds."""


class Driver:
    """One incarnation of a node. At its end, it closes what is in `opened`."""

    def __init__(
        self,
        machine: StateMachine,
        settings: Settings,
        log: Log,
        found: AtStart,
        opened: ExitStack,
        visitors: Visitors,
    ) -> None:
        roster = log.roster
        assert roster is not None, "the log is open"
        self.id = settings.id
        self.settings = settings
        self.log = log
        self.now = system().monotonic
        self.error: BaseException | None = None
        self.ending: asyncio.Task[None] | None = None
        """None while the node runs."""
        self.ended = asyncio.Event()
        self.wait = found.wait
        """None unless the node has other code, and waits for a snapshot."""
        self.takes_commands = True
        """False once the node closes. Its last snapshot must cover all that it has stored."""
        self._opened = opened
        self._loop = asyncio.get_running_loop()
        self._is_awake = False
        self._has_trouble = False
        self._has_connected = False
        self._leader: int | None = None
        self._term = 0
        self._forwards = settings.forwards_commands
        self._needs_base = found.needs_base
        self._stored_at_start = log.storage.last_index()
        self.tasks = Tasks(self.stop)
        self._prepare_object(machine, roster, found)
        self._prepare_host(roster)
        self._prepare_network(roster, visitors)
        self._prepare_fetching()
        self._prepare_upgrades()
        self._prepare_checks(roster, found)
        self._prepare_calls(roster)
        self.writer = Writer(log, partial(self._work, written=True), self.stop)

    def _prepare_object(self, machine: StateMachine, roster: Roster, found: AtStart) -> None:
        settings = self.settings
        markers = found.markers
        self.quarantine = Quarantine(
            self.id,
            self.log.folder,
            markers.quarantined_at,
            markers.is_releasable,
            self.tasks,
            self._quarantine_changed,
        )
        sessions = Sessions(
            machine, self.id, roster.life, self._answer, markers.verdict, settings.skip
        )
        sessions.reading.restored_at = system().uptime() - roster.seconds_since_restore
        self.applier = Applier(sessions, self.tasks, self.wake, settings.on_apply)
        self.applier.hides_changes = self.quarantine.is_active
        self._defaults = sessions.reading.defaults
        self._is_opened = asyncio.Event()
        """Set once the snapshot is restored, or needs a default that only the peers can decide."""

    def _prepare_host(self, roster: Roster) -> None:
        settings = self.settings
        self._recording = None
        if settings.record is not None:
            recording = Recording(Path(settings.record), roster)
            self._recording = self._opened.enter_context(closing(recording))
        self._turn = Turn(self._ask_leader)
        self._turns = Turns(settings.election_timeout, self.send)
        hooks = Hooks(
            self.wake,
            self._restored,
            self._happen,
            self._is_awaited,
            self._confirms,
            self.quarantine.is_in_doubt,
            self.reaches_leader,
            self.quarantine.stays_out,
        )
        self.snapshot_machine = SnapshotMachine(
            self.log, self.applier, self.tasks, self._turn, settings.snapshot_bytes, hooks
        )
        # Release 0.12.0 can read a snapshot after that entry, but not the entry.
        self.applier.at_base_entry = self.snapshot_machine.demand
        config = settings.config(roster.founders)
        self._uptime = system().uptime
        tracer = None if self._recording is None else self._recording.tracer
        random = system().random.randrange
        self.host = RaftHost(config, random, lambda: self.snapshot_machine, tracer, disk=self.log)
        self.host.holds_early_batches = False  # TCP keeps the order
        self._handle = self.host.handle if settings.lease is None else self._handle_at_its_time
        assert self.host.node is not None, "a new host is up"
        self.node = self.host.node
        """For reading only. Every change goes through the host."""
        self._proposals = ProposalQueue(self.node, self._handle)

    def _prepare_network(self, roster: Roster, visitors: Visitors) -> None:
        dialing = self.settings.dialing
        place = str(self.settings.folder)
        self.admission = Admission(
            roster, self.node, place, self._roster_changed, self._meet, self._awaits_base
        )
        self._transfers = Transfers(
            id=self.id,
            log=self.log,
            tasks=self.tasks,
            patience=dialing.patience,
            dial=lambda peer: self.peers.dial_for_snapshot(peer),  # noqa: PLW0108  # made below
            report=self._happen,
            deliver=self._deliver,
            fetched=self._fetched,
        )
        receive_snapshot = self._transfers.receive
        handlers = Handlers(
            self._arrive, receive_snapshot, self._connected, self.announced_trouble, visitors
        )
        self.peers: Peers = Peers(dialing, self.admission, self.tasks, handlers)
        self.peer_health = PeerHealth(self.node, self.peers, self._deliver_again)
        self._outbox = Outbox(self.peers, self._transfers)

    def _prepare_fetching(self) -> None:
        self.fetcher = Fetcher(
            host=self.host,
            log=self.log,
            applier=self.applier,
            snapshots=self.snapshot_machine,
            transfers=self._transfers,
            admission=self.admission,
            problem=self.peer_health.problem,
            send=self.send,
            happen=self._happen,
            needed=None if self.wait is None else self.wait.index,
        )

    def _prepare_upgrades(self) -> None:
        node = self.node
        sessions = self.applier.sessions
        election_timeout = self.settings.election_timeout
        self.versions = Versions(node, sessions, self.admission.met, self.peers.problem)
        self._readers = Readers(
            node, self.admission, sessions.reading, self.peer_health.problem, election_timeout
        )
        self.upgrade = Upgrade(
            self.host,
            self.applier,
            self.admission,
            self.peer_health,
            self._readers,
            self.tasks,
            self.propose,
            self.wake,
        )

    def _prepare_checks(self, roster: Roster, found: AtStart) -> None:
        rest = Surroundings(
            node=self.node,
            log=self.log,
            applier=self.applier,
            peers=self.peers,
            peer_health=self.peer_health,
            upgrade=self.upgrade,
            quarantine=self.quarantine,
            turn=self._turn,
            tasks=self.tasks,
            propose=self.propose,
            happen=self._happen,
            wake=self.wake,
            demand_snapshot=self.snapshot_machine.demand,
            repeat_reads=self._repeat_reads,
        )
        self._guard = StateGuard(self.settings, roster.life, found, rest)
        self.comparison = self._guard.comparison
        self.comparison.has_state = self.wait is None
        self.state_check = self._guard.state_check

    def _prepare_calls(self, roster: Roster) -> None:
        node = self.node
        readers = self._readers
        election_timeout = self.settings.election_timeout
        limits = (self.settings.max_pending, election_timeout)
        self.commands = Commands(
            self.comparison, self.versions, readers, self.id, roster.life, *limits
        )
        self.reads = Reads(self.applier, self.comparison, roster, *limits)
        self._lost_proposals = LostProposals(
            node, roster.life, self.commands, self.applier, self._ask_leader
        )
        self._requests = Requests(node, election_timeout, self._happen, self.peer_health.problem)
        self._inbox = Inbox(
            node=node,
            comparison=self.comparison,
            state_check=self.state_check,
            requests=self._requests,
            losses=self._lost_proposals,
            turn=self._turn,
            turns=self._turns,
            reply=self.send,
        )

    # --- Start and end

    async def start(self) -> None:
        """Restore the snapshot, connect to the peers, and start the clock."""
        self._check_wait()
        self.wake()
        self.applier.then(self._is_opened.set)
        await self._is_opened.wait()
        self.check_running()
        check_new_fields(self.node, self.admission.roster, self.log, self.applier.sessions.reading)
        addresses = self.settings.dialing.addresses
        if addresses:
            self._has_connected = True
            await self.peers.start(self.settings.listen or addresses[self.id], addresses)
            if self.admission.is_lone_founder() and self.admission.is_empty():
                await self._wait_for_objections()
        self.check_running()
        if self.node.voters.nodes == (self.id,):  # there is no other leader to wait for
            while self.node.role is Role.FOLLOWER:
                self._tick()
        timeout = self.settings.election_timeout
        self.tasks.spawn(
            keep_time(timeout, beat=self._beat, tick=self._tick, after_ticks=self._tick_parts)
        )
        if self.node.members.nodes == (self.id,) and not self.quarantine.hides_state():
            await self.reads.add(lambda _: None, math.inf, Kind.STALE)  # it follows the replay

    def _check_wait(self) -> None:
        """A sole voter would have to lead, which a waiting node must not."""
        if self.wait is not None and self.node.voters.nodes == (self.id,):
            raise self.wait.error(self.log)

    async def _wait_for_objections(self) -> None:
        """Before a node leads alone, a cluster that has grown from it gets time to dial it."""
        with suppress(TimeoutError):
            async with asyncio.timeout(min(3 * self.settings.dialing.pause, _MAX_OBJECTION_WAIT)):
                await self.ended.wait()

    def stop(self, error: BaseException | None = None) -> None:
        """Stop sending at once, fail all calls, and begin to release all resources."""
        if self.ending is not None:
            return
        self.error = error
        self.ending = self._loop.create_task(self._release())
        self._is_opened.set()
        if error is None:
            self._outbox.flush()
        else:
            if self._has_connected:
                self.upgrade.fail(error)
            self._outbox.stop_timer()
            unexpected = None if isinstance(error, ReplicaError) else error
            logger.critical("node %d stops: %s", self.id, described(error), exc_info=unexpected)
        self.commands.expire(math.inf, self._stopped())
        self.reads.expire(math.inf, self._stopped())

    async def _release(self) -> None:
        try:
            self.peers.close()
            await self.quarantine.store()  # first, since a task may take long to end
            await self.tasks.close()
            await self.writer.close(self._close_files)
        finally:
            self.ended.set()

    def _close_files(self) -> None:
        with self._opened, suppress(DiskError):  # the peers tell a lost verdict again
            self._guard.store_markers(has_failed=self.error is not None)
            if self.error is None:
                self.log.trim()

    def check_running(self) -> None:
        """Raise Stopped if the node has stopped."""
        if self.ending is not None:
            raise self._stopped()

    def _stopped(self) -> Stopped:
        how = "is closed" if self.error is None else f"has stopped: {described(self.error)}"
        stopped = Stopped(f"node {self.id} {how}")
        stopped.__cause__ = self.error
        return stopped

    def trouble(self) -> str:
        """Why this running node is unhealthy; empty if it is healthy."""
        is_full = self.now() < self.log.full_at + 2 * self.settings.dialing.patience
        if is_full and self.node.role is not Role.LEADER:
            return "its disk is full, so it lags until there is room"
        busy_for = max(self.writer.busy_for(), self.log.folder.busy_for())
        is_hung = busy_for > 2 * max(self.settings.election_timeout, 1)
        return "its disk does not finish a write" if is_hung else ""

    def announced_trouble(self) -> str:
        """Why peers and clients must not count on this node; empty if they can."""
        return self.trouble() or self._wait_problem() or self._guard.problem()

    def explained_trouble(self) -> str:
        """The same with its remedy, for this node's own errors and status."""
        return self.trouble() or self._wait_problem() or self._guard.explained_problem()

    def _wait_problem(self) -> str:
        return "" if self.wait is None else self.wait.problem(self.admission.met.values())

    def may_take_extra_snapshot(self) -> bool:
        """Whether the node may take a snapshot when it closes or is idle."""
        return self.wait is None and not (self._guard.is_contested() or self._defaults.is_waiting)

    def obstacle(self) -> str:
        """Why calls may get no answer."""
        return explain_unavailability(
            self.node, self.peer_health, self.peers, self.explained_trouble(), self.comparison
        )

    # --- Events

    def _tick(self) -> None:
        self._happen(events.Tick(self.id))

    def _tick_parts(self) -> None:
        self._lost_proposals.tick()
        self.upgrade.tick()
        self.commands.tick(self.obstacle)
        self.reads.tick(self.obstacle)
        self.peers.want(self.node.members.nodes)
        if self.ending is not None:
            return
        try:
            self._guard.tick()
        except Diverged as error:  # as the error of a task, it would stop the node one turn later
            self.stop(error)

    def _beat(self) -> None:
        self.peer_health.beat()
        self._guard.beat()
        self._check_wait()
        self.fetcher.beat([self.node.leader or self.id, *self.node.members.nodes])
        if self.admission.roster.code.accepted != NO_USER_CODE and self.may_take_extra_snapshot():
            self.snapshot_machine.beat(self.settings.election_timeout)
        trouble = self.trouble()
        if not trouble:  # else its turn expires
            self._turn.beat()
        elif not self._has_trouble:
            logger.warning("node %d: %s", self.id, trouble)
        self._has_trouble = bool(trouble)

    def _quarantine_changed(self) -> None:
        self.comparison.report_anew()
        if self.quarantine.is_active:
            self.applier.hides_changes = True
            self._transfers.abort()
        else:
            self.applier.then(self._show_object)
            self.reads.repeat_held()  # they have seen the doubtful state
        self.wake()

    def _show_object(self) -> None:
        self.applier.hides_changes = self.quarantine.is_active
        self.applier.announce(self.applier.applied_index, is_restored=True)

    def _handle_at_its_time(self, event: events.Event) -> list[Message]:
        event.now = self._uptime() * LEASE_UNITS
        return self.host.handle(event)

    def _handle_or_queue(self, event: events.Event) -> None:
        if not self._proposals.takes(event):
            self._handle(event)

    def _happen(self, event: events.Event) -> None:
        if self.ending is not None:
            return
        try:
            self._handle_or_queue(event)
        except MessageError, ProposalRefused, UsageError:
            raise  # these leave the node unchanged
        except Exception as error:
            self.stop(error)
        self.wake()

    def send(self, node: int, frame: frames.Frame) -> None:
        """Send a frame to any node, also to this one."""
        if node == self.id:
            self.receive(node, frame)
        else:
            self.peers.send(node, frame)

    def _ask_leader(self, frame: frames.Inquiry | frames.AskTurn) -> None:
        """If there is no leader, the frame is lost."""
        if self.node.leader is not None:
            self.send(self.node.leader, frame)

    def _arrive(self, peer: int, frame: frames.Frame, has_more: bool) -> None:
        """The work for a lone frame follows at once, which saves a turn of the event loop."""
        if has_more or self._is_awake:
            self.receive(peer, frame)
            return
        self._is_awake = True
        try:
            self.receive(peer, frame)
        finally:
            self._work()

    def receive(self, peer: int, frame: frames.Frame) -> None:
        """Handle a frame of an accepted peer. Raises BadPeer."""
        message = frames.to_message(frame, peer, self.id)
        if message is not None:
            self._deliver(message)
            return
        self.wake()
        if isinstance(frame, frames.LogLost) and peer == self.node.leader:
            lost = "lacks entries that this node had acknowledged, as an old copy would"
            self.stop(WrongFolder(f"{self.settings.folder} {lost}; {REPLACE_IT}"))
        elif not isinstance(frame, frames.AskSnapshot):
            self._inbox.receive(peer, frame)
        elif not self.announced_trouble():
            self.fetcher.answer(peer, frame)

    def _fetched(self, given: frames.GiveSnapshot) -> None:
        self.fetcher.receive(given)
        self.wake()

    def _deliver(self, message: Message) -> None:
        is_behind = self.applier.queued_bytes > _MAX_UNAPPLIED and not self._defaults.is_waiting
        has_entries = type(message) is AppendEntries and message.entries.terms
        if is_behind and (has_entries or type(message) is Proposal):
            return
        if type(message) is AppendEntries and has_entries and not self.log.admits(message.entries):
            return  # the leader repeats them, whereas a failed write would stop the node
        if not self.takes_commands and _brings_commands(message):
            return
        if self.wait is not None and type(message) is TimeoutNow:
            return
        if self.peer_health.is_cut_off and type(message) is ReadRequest:  # its sender repeats it
            return
        try:
            if type(message) is Proposal:
                for entry in message.commands:
                    decode_batch(entry)  # in the log, an invalid one would stop every node
                self.peer_health.proposing[message.sender] = None
            self._happen(events.Deliver(self.id, message))
            if type(message) is AppendEntries or type(message) is AppendReply:
                self.peer_health.fresh[message.sender] = message
            elif type(message) is Proposal or type(message) is ReadRequest:
                self._outbox.notice_call(message.sender)
        except LostLog as error:
            logger.error("node %d: %s", self.id, error)
            self.peers.send(message.sender, frames.LogLost())
        except (MessageError, DecodeError, RecursionError) as error:
            raise BadPeer(f"node {message.sender} sent an invalid message: {error}") from error

    def _deliver_again(self, message: Message) -> None:
        with suppress(BadPeer):
            self._deliver(message)

    def _roster_changed(self) -> None:
        self.peers.announce()
        self.wake()

    def _meet(self, roster: Roster) -> None:
        self.comparison.meet(roster)
        self._readers.meet()
        self.wake()

    def _connected(self, peer: int) -> None:
        if self.ending is None:
            self.comparison.connected(peer)

    def propose(self, entry: bytes) -> bool:
        """Propose an entry without commands. Returns False if that is not possible now."""
        with suppress(ProposalRefused):
            if self.reaches_leader():
                self._happen(events.Propose(self.id, entry))
                return True
        return False

    def _repeat_reads(self) -> None:
        self.reads.repeat_held()

    def _confirms(self, index: int) -> bool:
        return self._guard.confirms_snapshot(index)

    def _answer(self, number: int, results: list[object]) -> None:
        self.commands.answer(number, results)

    def _restored(self) -> None:
        self.comparison.restored()
        self.reads.repeat_held()
        # Held results may be wrong. The snapshot has all of them, so this replaces them.
        self.applier.sessions.answer_restored()

    # --- The work that follows

    def wake(self) -> None:
        """Do the work soon, once for all that happens in this turn of the event loop."""
        if not self._is_awake:
            self._is_awake = True
            self._loop.call_soon(self._work)

    def _work(self, written: bool = False) -> None:
        if not written:
            self._is_awake = False
        if self.ending is not None:
            return
        has_waited = bool(self._outbox.held)
        try:
            if written:
                self._finish_write()
            self._notice_leader()
            if self._requests.trials:
                self._requests.proceed()
            if self.host.writing is None:
                if self.fetcher.needed is not None:
                    self._fetch()
                if self.wait is None:
                    self.snapshot_machine.proceed(self.host)
                self._write()  # first alone: results must not wait for the disk of later commands
                if self.reads.early is not None and not self.quarantine.hides_state():
                    self._notice_catching_up()
                self.applier.run()
                if self._proposals.waiting:
                    self._proposals.proceed()
                    self._write()
                self._pass_calls()
            else:
                self.applier.run()
            if self._defaults.is_waiting:
                self._is_opened.set()
            if self.upgrade.is_busy or self._defaults.is_waiting:
                self.upgrade.proceed()
            self._compare()
            if has_waited:
                self._outbox.release(is_urgent=bool(self.commands.held or self.reads.held))
            elif self._outbox.held:
                self.wake()
        except BaseException as error:  # after Ctrl-C within `apply`, the object is half changed
            self.stop(error)
            if not isinstance(error, Exception):
                raise

    def _fetch(self) -> None:
        fetcher = self.fetcher
        if self.wait is None:
            fetcher.adopt()
        elif fetcher.adopt() or fetcher.has_outgrown_wait():
            self.wait = None
            self.comparison.has_state = True
            self.applier.then(self.comparison.report_anew)
            self.admission.update(self.admission.roster.after_wait())

    def _notice_catching_up(self) -> None:
        """Release stale reads once they cannot show less than in an earlier incarnation."""
        if self.wait is not None:
            return
        if self.host.applied_index >= min(self._stored_at_start, self.node.status().last_index):
            self.reads.catch_up()

    def _compare(self) -> None:
        tally = self.comparison.tally
        trusted = tally.trusted
        if self.comparison.is_busy:
            self.comparison.proceed()
        if self.commands.held:
            self.commands.release()
        if self.reads.held:
            self.reads.release()
        if tally.trusted > trusted and self.snapshot_machine.waits:
            self.wake()

    def _write(self) -> None:
        host = self.host
        log = self.log
        while host.writing is None:
            if self.admission.roster is not log.roster:
                # It must be durable before anything that depends on a new peer.
                log.write(self.admission.roster)
            if self._defaults.changed and self.upgrade.is_confirmed:
                log.require(THIRD)
            if not host.has_work() and not log.unsynced:
                return
            self._send(self._handle(events.BeginWrite(self.id)))
            if host.must_sync():
                self.writer.flush()
            else:
                self._finish_write()

    def _finish_write(self) -> None:
        host = self.host
        assert host.writing is not None, "a write has begun"
        committed = host.writing.committed
        for state in host.writing.read_states:
            self.reads.locate(state.context, state.read_index)
        self._send(self._handle(events.FinishWrite(self.id)))
        if committed is not None:
            host.completed.clear()
            if self.wait is None:
                for entry in committed.commands:
                    self.applier.add(entry)
        while host.answered:
            self.reads.confirm(host.answered.pop())

    def _send(self, messages: list[Message]) -> None:
        if self._recording is not None:
            self._recording.flush()
        if self.quarantine.is_active:
            messages = self._guard.without_snapshots(messages)
        if self.wait is not None:
            messages = [message for message in messages if type(message) is not RequestVote]
        if messages:
            self._outbox.send(messages)

    def _pass_calls(self) -> None:
        commands = self.commands
        reads = self.reads
        if self._lost_proposals.doubt is not None:
            self._lost_proposals.proceed()
        if commands.waiting and not self._forwards and (refusal := self.refusal_to_forward()):
            commands.refuse_waiting(refusal)
        must_propose = commands.waiting or commands.repeat_from is not None
        if not (must_propose or reads.waiting or reads.must_repeat) or not self.reaches_leader():
            return
        if self.quarantine.is_active or self.wait is not None:
            return  # the calls stay queued, so they end as not applied
        with suppress(ProposalRefused):  # the calls stay due
            reads.ask(lambda context: self._handle(events.Read(self.id, context)))
            if self.takes_commands and not self._lost_proposals.blocks:
                commands.propose(
                    lambda entry: self._handle_or_queue(events.Propose(self.id, entry))
                )
        self._write()
        if self.host.writing is None:  # a lone node has confirmed its reads already
            self.applier.run()

    def reaches_leader(self) -> bool:
        """Whether a call could succeed. If not, it stays queued, so its outcome stays known."""
        leader = self.node.leader
        if leader is None or self.id not in self.node.members.nodes:
            return False
        if leader == self.id:
            return not (self.quarantine.is_active or self.peer_health.is_cut_off)
        return not self.peers.problem(leader)

    def refusal_to_forward(self) -> str:
        """Why a caller must take its command to the leader; empty if it need not."""
        if self._forwards or self.node.leader == self.id or not self.reaches_leader():
            return ""
        return f"node {self.id} has forward_proposals=False; submit at node {self.node.leader}"

    def _is_awaited(self, index: int) -> bool:
        behind = [n for n, p in self.node.status().followers.items() if p.match_index < index]
        return not all(map(self.peer_health.problem, behind))

    def _awaits_base(self) -> bool:
        roster = self.admission.roster
        return self._needs_base and awaits_base(self.node, roster, self.applier.sessions)

    def _propose_base(self) -> None:
        """No follower knows this leader yet, so no command can come before this entry."""
        peers = self.admission.met.values()
        if entry := base_entry(self.node, self.admission.roster, self.applier.sessions, peers):
            self._happen(events.Propose(self.id, entry))

    def _notice_leader(self) -> None:
        leader = self.node.leader
        term = self.node.current_term
        if leader == self._leader and (leader is None or term == self._term):
            return
        self._leader = leader
        self._term = term
        self.reads.must_repeat = True
        self._lost_proposals.leader_changed()
        self._requests.leader_changed()
        self._proposals.leader_changed()
        if leader == self.id:
            self._propose_base()
        logger.info("node %d: the leader of term %d is %s", self.id, term, leader or "unknown")
        if self.settings.on_leader_change is not None:
            self._loop.call_soon(self.settings.on_leader_change, leader)


def _brings_commands(message: Message) -> bool:
    if type(message) is AppendEntries:
        return any(has_commands(without_members(entry)) for entry in message.entries.commands)
    return type(message) is Proposal
