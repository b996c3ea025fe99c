"""The service Maintenance."""

import asyncio

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.checks import check_enum
from ionian.service.etcd.api.errors import CallError, Code, Error, EtcdError, unimplemented
from ionian.service.etcd.services.member import FULL_DISK, QUARANTINED, Member
from ionian.service.etcd.store import commands, ranges
from ionian.service.etcd.store.keyspace import SavedKeyspace, checksum
from ionian.service.etcd.store.store import Store
from ionian.service.replica.errors import DiskError, ReplicaError
from ionian.service.replica.machine.long_work import Copy, LongWork

_DEFRAGMENT_SECONDS = 600


class Maintenance:
    """Status, leadership, hashes, disk space, and the alarm of the quota."""

    def __init__(self, member: Member) -> None:
        self._member = member
        self._hashing = asyncio.Lock()

    async def status(self, _: pb.Empty) -> bytes:
        """Status, from local state only."""
        status = self._member.replica.status()
        summary = self._member.summary
        errors = [] if status.leader else [Error.NO_LEADER.text]
        errors += [f"memberID:{member} alarm:NOSPACE " for member in sorted(summary.alarms)]
        errors += [QUARANTINED] if status.quarantined else []
        errors += [FULL_DISK] if self._member.is_short_of_space else []
        size = max(summary.size, 1)  # a zero is not sent, and etcd's clients always get a size
        return pb.StatusResponse(
            header=pb.ResponseHeader(revision=summary.revision),
            version=pb.API_VERSION,
            dbSize=size,
            dbSizeInUse=size,
            leader=status.leader or 0,
            raftIndex=status.commit_index,
            raftAppliedIndex=status.applied_index,
            raftTerm=status.term,
            errors=errors,
            isLearner=status.role == "learner",
        ).SerializeToString()

    async def move_leader(self, request: pb.MoveLeaderRequest) -> bytes:
        """MoveLeader. As in etcd, only the leader takes it, and the response has no header."""
        replica = self._member.replica
        if replica.status().role != "leader":
            raise EtcdError(Error.NOT_LEADER)
        try:
            await replica.transfer_leadership(request.targetID)
        except ValueError:
            raise EtcdError(Error.BAD_TRANSFEREE) from None
        return b""

    async def alarm(self, request: pb.AlarmRequest) -> bytes:
        """Alarm. Only NOSPACE exists: a damaged file stops its member."""
        check_enum(pb.AlarmAction, request.action)
        check_enum(pb.AlarmType, request.alarm)

        def alarms(store: Store) -> bytes:
            raised = [] if request.alarm == pb.AlarmType.CORRUPT else sorted(store.alarms)
            found = [pb.AlarmMember(memberID=one, alarm=pb.AlarmType.NOSPACE) for one in raised]
            return pb.AlarmResponse(header=store.header(), alarms=found).SerializeToString()

        if request.action == pb.AlarmAction.GET:
            return await self._member.replica.read(alarms)
        if request.alarm != pb.AlarmType.NOSPACE:
            raise unimplemented(f"the alarm {pb.AlarmType(request.alarm).name}")
        is_active = request.action == pb.AlarmAction.ACTIVATE
        return await self._member.submit(commands.SetAlarm(request.memberID, is_active))

    async def defragment(self, _: pb.Empty) -> bytes:
        """Defragment. A snapshot frees the disk of what was compacted. etcd sends no header."""
        replica = self._member.replica
        await replica.read(lambda _: None)  # without a majority, fail after the usual time
        try:
            await replica.snapshot(timeout=_DEFRAGMENT_SECONDS)
        except DiskError as error:
            fix = "free some space, or delete keys and compact first"
            text = f"ionian: cannot defragment: {error}; {fix}"
            raise CallError(Code.RESOURCE_EXHAUSTED, text) from None
        return b""

    async def hash(self, _: pb.Empty) -> bytes:
        """Hash."""
        found = await self._hash(0)
        return pb.HashResponse(header=found.header, hash=found.hash).SerializeToString()

    async def hash_kv(self, request: pb.HashKVRequest) -> bytes:
        """HashKV. Members have equal hashes at a revision, if their last compaction is the same."""
        return (await self._hash(request.revision)).SerializeToString()

    async def _hash(self, revision: int) -> pb.HashKVResponse:
        response = pb.HashKVResponse()

        def copy(store: Store) -> LongWork[Copy[SavedKeyspace]]:
            keyspace = store.keyspace
            if revision > 0:
                ranges.check_revision(keyspace, revision)
            response.header.revision = keyspace.revision
            response.compact_revision = keyspace.compacted
            return LongWork(lambda: Copy(keyspace.snapshot()))

        async with self._hashing:  # writes continue beside a copy, but each copy takes memory
            saved: SavedKeyspace = await self._member.look(copy)
            last = revision if revision > 0 else response.header.revision
            response.hash = await asyncio.to_thread(checksum, saved, last)
        return response

    async def illness(self, *, ignores_space: bool, is_local: bool) -> str:
        """Why this member cannot serve; empty if it can. Unless `is_local`, a majority answers."""
        member = self._member
        if (member.summary.alarms or member.is_short_of_space) and not ignores_space:
            return "ALARM NOSPACE" if member.summary.alarms else FULL_DISK
        if member.is_quarantined.is_set() and not is_local:
            return QUARANTINED
        if not member.is_ready.is_set() or (member.leader is None and not is_local):
            return "RAFT NO LEADER"
        try:
            await member.replica.read(lambda _: None, stale=is_local)
        except ReplicaError as error:
            return f"RANGE ERROR:{error}"
        return ""
