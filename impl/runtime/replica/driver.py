"""Drives the host: timers, frames, calls and finished writes become its events.

All of this runs in the event loop. While the disk writes, calls and entries gather for the next
write: that is the group commit. Any unexpected error stops the node, which then says nothing more.
"""

from __future__ import annotations

import asyncio
import math
from contextlib import ExitStack, closing, suppress
from functools import partial
from pathlib import Path
from random import Random

from msgspec import DecodeError

from impl.host import RaftHost, events
from impl.raft import Config, LostLog, MessageError, ProposalRefused, Role, UsageError
from impl.raft.messages import AppendEntries, Message, Proposal
from impl.runtime.disk.log import Log
from impl.runtime.disk.writer import Writer
from impl.runtime.errors import REPLACE_IT, DiskError, Diverged, ReplicaError, Stopped, WrongFolder
from impl.runtime.machine.applier import Applier
from impl.runtime.machine.digests import Mark
from impl.runtime.machine.sessions import Sessions, StateMachine, decode_batch
from impl.runtime.network import frames
from impl.runtime.network.admission import Admission
from impl.runtime.network.connection import BadPeer
from impl.runtime.network.peers import Peers
from impl.runtime.replica.commands import Commands
from impl.runtime.replica.compaction import Compaction
from impl.runtime.replica.comparison import Comparison
from impl.runtime.replica.outbox import Outbox
from impl.runtime.replica.reads import Reads
from impl.runtime.replica.recording import Recording
from impl.runtime.replica.settings import ELECTION_TICKS, HEARTBEAT_TICKS, Settings
from impl.runtime.replica.transfers import Transfers
from impl.runtime.replica.verdicts import write_verdict
from impl.runtime.replica.versions import Versions
from impl.runtime.roster import Roster
from impl.runtime.tasks import Tasks, in_thread, logger

_MAX_UNAPPLIED = 256 << 20
"""Bytes. A node whose object is further behind takes no more entries or proposals from others."""


class Driver:
    """One life of a node. At its end, it closes what is in `opened`."""

    def __init__(
        self,
        machine: StateMachine,
        settings: Settings,
        log: Log,
        verdict: Mark | None,
        opened: ExitStack,
    ) -> None:
        roster = log.roster
        assert roster is not None, "the log is open"
        self.id = settings.id
        self.settings = settings
        self.log = log
        self.error: BaseException | None = None
        self.ending: asyncio.Task[None] | None = None
        """None while the node runs."""
        self.ended = asyncio.Event()
        self._opened = opened
        self._loop = asyncio.get_running_loop()
        self._is_awake = False
        self._leader: int | None = None
        self._term = 0
        self._recording = None
        if settings.record is not None:
            self._recording = opened.enter_context(
                closing(Recording(Path(settings.record), roster))
            )

        tasks = self.tasks = Tasks(self.stop)
        sessions = Sessions(machine, self.id, roster.life, self._answer, verdict)
        self.applier = Applier(sessions, tasks, self.wake, settings.on_apply)
        self.compaction = Compaction(
            log, self.applier, tasks, settings.snapshot_bytes, self.wake, self._restored
        )

        ticks = (ELECTION_TICKS, HEARTBEAT_TICKS)
        config = Config(self.id, roster.founders, *ticks, dynamic_members=True)
        tracer = None if self._recording is None else self._recording.tracer
        self.host = RaftHost(config, Random().randrange, lambda: self.compaction, tracer, disk=log)
        assert self.host.node is not None, "a new host is up"
        self.node = self.host.node
        """For reading only. Every change goes through the host."""

        self._prepare_network(roster)
        self.comparison = Comparison(
            self.node, roster.life, sessions, self.peers.send, self.compaction.demand
        )
        self.versions = Versions(self.node, sessions, self.peers.problem)
        limits = (roster.life, settings.max_pending, settings.election_timeout)
        self.commands = Commands(self.comparison, self.versions, self.id, *limits)
        self.reads = Reads(self.applier, self.comparison, *limits)
        self._writer = Writer(log, partial(self._work, written=True), self.stop)

    def _prepare_network(self, roster: Roster) -> None:
        dialing = self.settings.dialing
        place = str(self.settings.folder)
        self.admission = Admission(roster, self.node, place, self._roster_changed, self._meet)
        self._transfers = Transfers(
            self.id,
            self.log,
            self.tasks,
            dialing.patience,
            dial=lambda peer: self.peers.dial(peer, for_snapshot=True),
            report=self._happen,
            deliver=self._deliver,
        )
        self.peers: Peers = Peers(
            dialing,
            self.admission,
            self.tasks,
            self.receive,
            self._transfers.receive,
            self._connected,
        )
        self._outbox = Outbox(self.peers, self._transfers)

    # --- Start and end

    async def start(self) -> None:
        """Restore the snapshot, greet the peers, and start the clock."""
        self.wake()
        await self.reads.add(lambda _: None, math.inf, stale=True)
        addresses = self.settings.dialing.addresses
        if addresses:
            await self.peers.start(self.settings.listen or addresses[self.id], addresses)
        self.check_running()
        if self.node.voters.nodes == (self.id,):  # there is no other leader to wait for
            while self.node.role is Role.FOLLOWER:
                self._happen(events.Tick(self.id))
        self.tasks.spawn(self._keep_time())

    def stop(self, error: BaseException | None = None) -> None:
        """Fall silent at once, end all calls, and begin to release everything."""
        if self.ending is not None:
            return
        self.error = error
        self.ending = self._loop.create_task(self._release())
        if error is not None:
            unexpected = None if isinstance(error, ReplicaError) else error
            logger.critical("node %d stops: %s", self.id, error, exc_info=unexpected)
        self.commands.expire(math.inf, self._stopped())
        self.reads.expire(math.inf, self._stopped())

    async def _release(self) -> None:
        try:
            self.peers.close()
            await self.tasks.close()
            await self._writer.close()
            if self.error is None:
                with suppress(DiskError):
                    self.log.trim()
            elif (verdict := self.comparison.verdict) is not None:
                with suppress(DiskError):  # the peers then tell it again at the next start
                    await in_thread(partial(write_verdict, self.log.folder, verdict))
            self._opened.close()
        finally:
            self.ended.set()

    def check_running(self) -> None:
        """Raise Stopped if the node has stopped."""
        if self.ending is not None:
            raise self._stopped()

    def _stopped(self) -> Stopped:
        how = "is closed" if self.error is None else f"has stopped: {self.error}"
        stopped = Stopped(f"node {self.id} {how}")
        stopped.__cause__ = self.error
        return stopped

    def obstacle(self) -> str:
        """Why calls may get no answer."""
        node = self.node
        if self.id not in node.members.nodes:
            return f"node {self.id} is not a member: it was removed, or needs add_member"
        leader = "knows no leader" if node.leader is None else f"has node {node.leader} as leader"
        facts = [f"node {self.id} {leader}"]
        for peer in node.members.nodes:
            if peer != self.id and (problem := self.peers.problem(peer)):
                facts.append(f"cannot reach node {peer} ({problem})")
        if waiting := self.comparison.obstacle():
            facts.append(waiting)
        return ", and ".join(facts)

    # --- Events

    async def _keep_time(self) -> None:
        tick = self.settings.election_timeout / ELECTION_TICKS
        due = self._loop.time() + tick
        while True:
            await asyncio.sleep(due - self._loop.time())
            # A busy node makes up for late ticks, but only for a few: after a pause, it should
            # read its messages before it suspects anyone.
            now = self._loop.time()
            due = max(due, now - HEARTBEAT_TICKS * tick)
            while due <= now:
                due += tick
                self._happen(events.Tick(self.id))
            if self.node.role is not Role.LEADER:  # a leader's batches are in its own log
                self.commands.notice_loss()
            self.commands.tick(self.obstacle)
            self.reads.tick(self.obstacle)
            self.peers.want(self.node.members.nodes)
            self._tick_comparison()

    def _tick_comparison(self) -> None:
        if self.ending is not None:
            return
        try:
            self.comparison.tick()
        except Diverged as error:  # as the error of a task, it would stop the node one turn later
            self.stop(error)

    def _happen(self, event: events.Event) -> None:
        if self.ending is not None:
            return
        try:
            self.host.handle(event)
        except (MessageError, ProposalRefused, UsageError):
            raise  # these leave the node unchanged
        except Exception as error:
            self.stop(error)
        self.wake()

    def receive(self, peer: int, frame: frames.Frame) -> None:
        """Handle a frame of an accepted peer. Raises BadPeer."""
        message = frames.to_message(frame, peer, self.id)
        if message is not None:
            self._deliver(message)
        elif isinstance(frame, frames.Report):
            self.comparison.receive(peer, frame)
            self.wake()
        elif isinstance(frame, frames.Change):
            if self.node.log.configurations.index <= frame.seen_index:
                with suppress(ProposalRefused, UsageError):  # the caller asks again
                    self._happen(events.ChangeMembers(self.id, frame.voters, frame.learners))
        elif isinstance(frame, frames.HandOver):
            if frame.term == self.node.current_term and self.node.transfer_target is None:
                with suppress(ProposalRefused, UsageError):
                    self._happen(events.Transfer(self.id, frame.target))
        elif isinstance(frame, frames.LogLost) and peer == self.node.leader:
            lost = "lacks entries that this node had acknowledged, as an old copy would"
            self.stop(WrongFolder(f"{self.settings.folder} {lost}; {REPLACE_IT}"))
        else:
            raise BadPeer(f"unexpected frame {type(frame).__name__}")

    def _deliver(self, message: Message) -> None:
        is_behind = self.applier.queued_bytes > _MAX_UNAPPLIED
        has_entries = type(message) is AppendEntries and message.entries.terms
        if is_behind and (has_entries or type(message) is Proposal):
            return
        try:
            if type(message) is Proposal:
                for entry in message.commands:
                    decode_batch(entry)  # in the log, an invalid one would stop every node
            self._happen(events.Deliver(self.id, message))
        except LostLog as error:
            logger.error("node %d: %s", self.id, error)
            self.peers.send(message.sender, frames.LogLost())
        except (MessageError, DecodeError, RecursionError) as error:
            raise BadPeer(f"node {message.sender} sent an invalid message: {error}") from error

    def _roster_changed(self) -> None:
        self.peers.announce()
        self.wake()

    def _meet(self, roster: Roster) -> None:
        self.comparison.meet(roster)
        self.versions.meet(roster)
        self.wake()

    def _connected(self, peer: int) -> None:
        if self.ending is None:
            self.comparison.connected(peer)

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
            if self.host.writing is None:
                self.compaction.proceed(self.host, self._is_awaited, self.comparison.confirms)
                self._write()  # first alone: results must not wait for the disk of later commands
                self.applier.run()
                self._pass_calls()
            else:
                self.applier.run()
            self._compare()
            if has_waited:
                self._outbox.release()
            elif self._outbox.held:
                self.wake()
        except BaseException as error:  # after Ctrl-C within `apply`, the object is half changed
            self.stop(error)
            if not isinstance(error, Exception):
                raise

    def _compare(self) -> None:
        tally = self.comparison.tally
        trusted = tally.trusted
        self.comparison.proceed()
        if self.commands.held:
            self.commands.release()
        if self.reads.held:
            self.reads.release()
        if tally.trusted > trusted and self.compaction.waits:
            self.wake()

    def _write(self) -> None:
        host = self.host
        log = self.log
        while host.writing is None:
            if self.admission.roster is not log.roster:
                log.write(self.admission.roster)  # durable before anything that rests on a new peer
            if not host.has_work() and not log.unsynced:
                return
            self._send(host.handle(events.BeginWrite(self.id)))
            if host.must_sync():
                self._writer.flush()
            else:
                self._finish_write()

    def _finish_write(self) -> None:
        host = self.host
        assert host.writing is not None, "a write has begun"
        committed = host.writing.committed
        self._send(host.handle(events.FinishWrite(self.id)))
        if committed is not None:
            host.completed.clear()
            for entry in committed.commands:
                self.applier.add(entry)
        while host.answered:
            self.reads.confirm(host.answered.pop())

    def _send(self, messages: list[Message]) -> None:
        if self._recording is not None:
            self._recording.flush()
        self._outbox.send(messages)

    def _pass_calls(self) -> None:
        commands = self.commands
        reads = self.reads
        is_due = commands.waiting or reads.waiting or commands.must_repeat or reads.must_repeat
        if not is_due or not self.reaches_leader():
            return
        with suppress(ProposalRefused):  # the calls stay due
            reads.ask(lambda context: self.host.handle(events.Read(self.id, context)))
            commands.propose(lambda entry: self.host.handle(events.Propose(self.id, entry)))
        self._write()
        if self.host.writing is None:  # a lone node has confirmed its reads already
            self.applier.run()

    def reaches_leader(self) -> bool:
        """Whether a call has a chance. If not, it stays here, and its outcome stays known."""
        leader = self.node.leader
        if leader is None or self.id not in self.node.members.nodes:
            return False
        return leader == self.id or not self.peers.problem(leader)

    def _is_awaited(self, index: int) -> bool:
        behind = [p.id for p in self.node.followers if p.match_index < index]
        return not all(map(self.peers.problem, behind))

    def _notice_leader(self) -> None:
        leader = self.node.leader
        term = self.node.current_term
        if leader == self._leader and (leader is None or term == self._term):
            return
        self._leader = leader
        self._term = term
        self.commands.must_repeat = self.reads.must_repeat = True
        logger.info("node %d: the leader of term %d is %s", self.id, term, leader or "unknown")
        if self.settings.on_leader_change is not None:
            self._loop.call_soon(self.settings.on_leader_change, leader)
