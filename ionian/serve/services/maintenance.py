"""The service Maintenance."""

from __future__ import annotations

from ionian import ReplicaError
from ionian.serve.api import messages as pb
from ionian.serve.api.checks import check_enum
from ionian.serve.api.errors import Error, EtcdError, unimplemented
from ionian.serve.services.member import Member
from ionian.serve.store import commands
from ionian.serve.store.store import Store


class Maintenance:
    """Status, leadership, and the alarm of the quota."""

    def __init__(self, member: Member) -> None:
        self._member = member

    async def status(self, _: pb.Empty) -> bytes:
        """Status. It asks nobody."""
        status = self._member.replica.status()
        summary = self._member.summary
        errors = [] if status.leader else [Error.NO_LEADER.text]
        errors += [f"memberID:{member} alarm:NOSPACE " for member in sorted(summary.alarms)]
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

    async def illness(self, *, ignores_space: bool, is_local: bool) -> str:
        """Why this member cannot serve; empty if it can. Unless `is_local`, a majority answers."""
        member = self._member
        if member.summary.alarms and not ignores_space:
            return "ALARM NOSPACE"
        if not member.is_ready.is_set() or (member.leader is None and not is_local):
            return "RAFT NO LEADER"
        try:
            await member.replica.read(lambda _: None, stale=is_local)
        except ReplicaError as error:
            return f"RANGE ERROR:{error}"
        return ""
