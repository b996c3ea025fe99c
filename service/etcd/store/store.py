"""The state machine: it applies commands, and answers Range and Txn without changes."""

from collections.abc import Callable
from functools import partial
from typing import TypedDict

from msgspec import DecodeError, msgpack

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.checks import has_put
from ionian.service.etcd.api.errors import Error, EtcdError
from ionian.service.etcd.api.long_responses import MAX_RECORD_BYTES, Response, completed
from ionian.service.etcd.store import commands, ranges, transaction
from ionian.service.etcd.store.commands import Command, Describe
from ionian.service.etcd.store.incremental import copying_effort, paced, sorted_in_runs
from ionian.service.etcd.store.keyspace import Keyspace, SavedKeyspace
from ionian.service.etcd.store.leases import Lease, Leases
from ionian.service.etcd.store.transaction import Request, Transaction
from ionian.service.replica.machine.long_work import Answer, Copy, LongWork

type Result = bytes | str | int
"""An encoded response, the name of an `Error`, or the size of the records of a `Bounded`."""
type Awaited = dict[int, list[Response]]
"""The calls of `Bounded` that wait at one member, each with the place for its response."""

_REQUESTS: dict[type, type[Request]] = {
    commands.Put: pb.PutRequest,
    commands.DeleteRange: pb.DeleteRangeRequest,
    commands.Txn: pb.TxnRequest,
}
_LEASE_COST = 512
"""The bytes that a lease counts for the quota."""
_FORMAT = 1


class _Saved(TypedDict):
    format: int
    keyspace: SavedKeyspace
    leases: list[tuple[int, int, int, float, set[bytes]]]
    timing: tuple[int, int, float]
    members: bytes
    wanted_voters: set[int]
    alarms: set[int]


class Store:
    """All that the members agree on, except who votes: Raft keeps that."""

    apply_version = commands.BOUNDED_VERSION

    def __init__(self) -> None:
        self.awaited: Awaited = {}
        """Members differ in this. Neither the state nor a result depends on it."""
        self.keyspace = Keyspace()
        self.leases = Leases()
        self.members: dict[int, Describe] = {}
        self.wanted_voters: set[int] = set()
        self.alarms: set[int] = set()
        """The members that have run out of space. While there is one, nothing may grow."""

    @property
    def size(self) -> int:
        """The bytes that count for the quota."""
        return self.keyspace.size + _LEASE_COST * len(self.leases.by_id)

    def range(self, request: pb.RangeRequest) -> Answer[Response]:
        """The response to a Range."""
        keyspace = self.keyspace
        if ranges.is_simple(request):
            return ranges.answer_simply(keyspace, request.key)
        effort = ranges.effort(keyspace, request)
        return paced(effort, lambda: Copy(ranges.answer(keyspace, request)))

    def read_txn(self, request: pb.TxnRequest) -> Answer[Response]:
        """The response to a Txn that has only ranges."""

        def answer() -> Copy[Response]:
            reading = Transaction(self.keyspace, self.leases, MAX_RECORD_BYTES)
            return Copy(completed(reading.run(request), reading.lists, reading.size))

        return paced(transaction.effort(self.keyspace, request), answer)

    # --- Commands

    def apply(self, encoded: bytes) -> Result | LongWork[Result]:
        """Apply an encoded command."""
        try:
            command = commands.decode(encoded)
        except DecodeError as error:  # skipping it would make this member diverge
            found = "the log has an unknown command, probably of a later release"
            raise SystemExit(f"{found} ({error})") from None
        if type(command) is commands.Put:  # most commands are, and none is long
            return self._write(pb.PutRequest.FromString(command.request))
        if type(command) is commands.Bounded:
            request = _request_in(command.write)
            if type(request) is pb.PutRequest:
                return self._write(request, command.call)
            work = partial(self._write, request, command.call)
        elif type(command) is commands.Txn or type(command) is commands.DeleteRange:
            request = _request_in(command)
            work = partial(self._write, request)
        else:
            return paced(self._effort(command), partial(self._result, command))
        return paced(transaction.effort(self.keyspace, request), work)

    def _write(self, request: Request, call: int | None = None) -> Result:
        """`call` is that of a `Bounded`."""
        if self.alarms and _needs_space(request):
            return Error.NO_SPACE.name
        if call is None:
            changes = Transaction(self.keyspace, self.leases)
        else:
            place = self.awaited.get(call)
            changes = Transaction(self.keyspace, self.leases, MAX_RECORD_BYTES, place is not None)
        try:
            response = changes.run(request)
        except EtcdError as refused:
            return refused.error.name
        if not changes.size:
            return response.SerializeToString()
        if call is None:  # earlier releases have the checksum of the whole response
            whole = completed(response, changes.lists, changes.size)
            return whole if isinstance(whole, bytes) else b"".join(whole.pieces())
        if place is not None:
            place.append(completed(response, changes.lists, changes.size))
        return changes.size

    def _effort(self, command: Command) -> int:
        match command:
            case commands.Compact():
                return len(self.keyspace.history)
            case commands.Revoke() | commands.Expire() if command.lease in self.leases.by_id:
                keys = self.leases.by_id[command.lease].keys
                return copying_effort(len(keys), map(self.keyspace.live.__getitem__, keys))
        return 0

    def _result(self, command: Command) -> Result:
        try:
            return self._execute(command)
        except EtcdError as refused:
            return refused.error.name

    def _execute(self, command: Command) -> bytes:
        match command:
            case commands.Grant():
                return self._grant(command)
            case commands.Renew():
                return self._renew(command)
            case commands.SetAlarm():
                return self._set_alarm(command)
            case commands.Compact():
                ranges.check_revision(self.keyspace, command.revision)
                if command.revision == self.keyspace.compacted:
                    raise EtcdError(Error.COMPACTED)
                self.keyspace.compact(command.revision)
            case commands.Revoke():
                self._revoke(self.leases.find(command.lease))
            case commands.Expire():
                lease = self.leases.find(command.lease)
                if (lease.renewal, self.leases.term) == (command.renewal, command.term):
                    self._revoke(lease)
            case commands.Lead():
                if command.term > self.leases.term:
                    self.leases.term = command.term
                    self.leases.term_began_at = command.now
            case commands.Describe():
                self.members[command.member] = command
            case commands.WantVoter():
                self.wanted_voters.add(command.member)
        return pb.HeaderOnly(header=self.header()).SerializeToString()

    def header(self) -> pb.ResponseHeader:
        """The part of a response's header that all members share."""
        return pb.ResponseHeader(revision=self.keyspace.revision)

    def _grant(self, grant: commands.Grant) -> bytes:
        if self.alarms:
            raise EtcdError(Error.NO_SPACE)
        if grant.lease in self.leases.by_id:
            raise EtcdError(Error.LEASE_EXISTS)
        self.leases.renew(Lease(grant.lease, grant.ttl), grant.now)
        response = pb.LeaseResponse(header=self.header(), ID=grant.lease, TTL=grant.ttl)
        return response.SerializeToString()

    def _renew(self, renew: commands.Renew) -> bytes:
        response = pb.LeaseResponse(header=self.header(), ID=renew.lease)
        if lease := self.leases.by_id.get(renew.lease):
            self.leases.renew(lease, renew.now)
            response.TTL = lease.ttl
        return response.SerializeToString()

    def _revoke(self, lease: Lease) -> None:
        changes = Transaction(self.keyspace, self.leases)
        for key in sorted_in_runs(lease.keys):
            changes.delete(key)
        del self.leases.by_id[lease.id]

    def _set_alarm(self, alarm: commands.SetAlarm) -> bytes:
        response = pb.AlarmResponse(header=self.header())
        if alarm.is_active or alarm.member in self.alarms:
            kind = pb.AlarmType.NOSPACE
            response.alarms.append(pb.AlarmMember(memberID=alarm.member, alarm=kind))
        if alarm.is_active:
            self.alarms.add(alarm.member)
        else:
            self.alarms.discard(alarm.member)
        return response.SerializeToString()

    def _raise_counters(self, raised: Callable[[int], int]) -> None:
        """The replica calls this when the cluster has begun from a backup."""
        # A watcher that has seen the backup's revision continues at the next one.
        self.keyspace.skip_to(raised(self.keyspace.revision + 1))

    # --- Snapshots

    def snapshot(self) -> Copy:
        """The state as plain values. Commands continue while it is written."""
        leases = self.leases
        saved = _Saved(
            format=_FORMAT,
            keyspace=self.keyspace.snapshot(),
            leases=[
                (x.id, x.ttl, x.renewal, x.renewed_at, set(x.keys)) for x in leases.by_id.values()
            ],
            timing=(leases.renewals, leases.term, leases.term_began_at),
            members=msgpack.encode(self.members),
            wanted_voters=set(self.wanted_voters),
            alarms=set(self.alarms),
        )
        return Copy(saved)

    comparable_state = snapshot
    """Its bytes and orders follow from the log, so every difference is real."""

    def restore(self, saved: _Saved) -> None:
        """Restore the state of a snapshot."""
        if saved["format"] != _FORMAT:
            raise ValueError("the snapshot has an unknown format, probably of a later release")
        self.keyspace = Keyspace.restored(saved["keyspace"])
        leases = (Lease(*fields) for fields in saved["leases"])
        self.leases = Leases({lease.id: lease for lease in leases}, *saved["timing"])
        self.members = msgpack.decode(saved["members"], type=dict[int, Describe])
        self.wanted_voters = saved["wanted_voters"]
        self.alarms = saved["alarms"]
        for place in list(self.awaited.values()):  # these may come from a wrong state
            place.clear()


def _request_in(write: commands.Write) -> Request:
    return _REQUESTS[type(write)].FromString(write.request)


def _needs_space(request: Request) -> bool:
    if isinstance(request, pb.TxnRequest):
        return has_put(request)
    return isinstance(request, pb.PutRequest)
