"""The methods that Ionian serves, and what happens before and after each call."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass, field
from typing import Any

from ionian.service.etcd.api import checks, health
from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import CallError, Code, Error, EtcdError
from ionian.service.etcd.api.long_responses import Response
from ionian.service.etcd.api.schema import Message
from ionian.service.etcd.services.backups import Backups
from ionian.service.etcd.services.cluster import ClusterService
from ionian.service.etcd.services.health import Health
from ionian.service.etcd.services.kv import KV
from ionian.service.etcd.services.leases import Leases
from ionian.service.etcd.services.maintenance import Maintenance
from ionian.service.etcd.services.member import QUARANTINED, Member, logger, translated
from ionian.service.etcd.services.task_helpers import race
from ionian.service.etcd.services.watch_stream import WatchStream
from ionian.service.etcd.services.watchers import Watchers
from ionian.service.replica.errors import ReplicaError

type Send = Callable[[Response], Awaitable[None]]


@dataclass(frozen=True)
class Method:
    """A method of etcd's API."""

    service: str
    name: str
    path: str
    """In the JSON gateway, after `/v3/`. Empty if only gRPC has the method."""
    request: type[Message]
    response: type[Message]
    package: str = field(default="etcdserverpb", kw_only=True)

    @property
    def rpc_path(self) -> str:
        """Its path in gRPC, without the first slash, which some clients leave out."""
        return f"{self.package}.{self.service}/{self.name}"


@dataclass(frozen=True)
class Unary(Method):
    """One request, one response."""

    answer: Callable[[Any], Awaitable[Response]]


@dataclass(frozen=True)
class Streaming(Method):
    """A stream of responses."""

    serve: Callable[[AsyncIterator[Any], Send], Awaitable[None]]
    kind: str = "bidi_stream"
    """The kind of stream, as the metrics name it."""


def methods(
    member: Member, watchers: Watchers, backups: Backups, cluster: ClusterService
) -> list[Unary | Streaming]:
    """All methods. Any other one is answered with Unimplemented."""
    kv = KV(member)
    leases = Leases(member)
    maintenance = Maintenance(member)
    probes = Health(member)

    async def watch(requests: AsyncIterator[pb.WatchRequest], send: Send) -> None:
        await WatchStream(member, watchers).serve(requests, send)

    # fmt: off
    return [
        Unary("KV", "Range", "kv/range", pb.RangeRequest, pb.RangeResponse, kv.range),
        Unary("KV", "Put", "kv/put", pb.PutRequest, pb.PutResponse, kv.put),
        Unary("KV", "DeleteRange", "kv/deleterange",
              pb.DeleteRangeRequest, pb.DeleteRangeResponse, kv.delete_range),
        Unary("KV", "Txn", "kv/txn", pb.TxnRequest, pb.TxnResponse, kv.txn),
        Unary("KV", "Compact", "kv/compaction", pb.CompactionRequest, pb.HeaderOnly, kv.compact),
        Streaming("Watch", "Watch", "watch", pb.WatchRequest, pb.WatchResponse, watch),
        Unary("Lease", "LeaseGrant", "lease/grant",
              pb.LeaseGrantRequest, pb.LeaseResponse, leases.grant),
        Unary("Lease", "LeaseRevoke", "lease/revoke", pb.LeaseId, pb.HeaderOnly, leases.revoke),
        Streaming("Lease", "LeaseKeepAlive", "lease/keepalive",
                  pb.LeaseId, pb.LeaseResponse, leases.keep_alive),
        Unary("Lease", "LeaseTimeToLive", "lease/timetolive",
              pb.LeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse, leases.time_to_live),
        Unary("Lease", "LeaseLeases", "lease/leases",
              pb.Empty, pb.LeaseLeasesResponse, leases.list),
        Unary("Cluster", "MemberList", "cluster/member/list",
              pb.MemberListRequest, pb.MembersResponse, cluster.list_members),
        Unary("Cluster", "MemberAdd", "cluster/member/add",
              pb.MemberAddRequest, pb.MemberAddResponse, cluster.add),
        Unary("Cluster", "MemberRemove", "cluster/member/remove",
              pb.MemberId, pb.MembersResponse, cluster.remove),
        Unary("Cluster", "MemberUpdate", "cluster/member/update",
              pb.MemberUpdateRequest, pb.MembersResponse, cluster.update),
        Unary("Cluster", "MemberPromote", "cluster/member/promote",
              pb.MemberId, pb.MembersResponse, cluster.promote),
        Unary("Maintenance", "Status", "maintenance/status",
              pb.Empty, pb.StatusResponse, maintenance.status),
        Unary("Maintenance", "MoveLeader", "maintenance/transfer-leadership",
              pb.MoveLeaderRequest, pb.HeaderOnly, maintenance.move_leader),
        Unary("Maintenance", "Alarm", "maintenance/alarm",
              pb.AlarmRequest, pb.AlarmResponse, maintenance.alarm),
        Unary("Maintenance", "Defragment", "maintenance/defragment",
              pb.Empty, pb.HeaderOnly, maintenance.defragment),
        Unary("Maintenance", "Hash", "maintenance/hash",
              pb.Empty, pb.HashResponse, maintenance.hash),
        Unary("Maintenance", "HashKV", "maintenance/hashkv",
              pb.HashKVRequest, pb.HashKVResponse, maintenance.hash_kv),
        Streaming("Maintenance", "Snapshot", "maintenance/snapshot",
                  pb.Empty, pb.SnapshotResponse, backups.send, "server_stream"),
        Unary("Auth", "Authenticate", "auth/authenticate",
              pb.AuthenticateRequest, pb.HeaderOnly, _authenticate),
        Unary("Health", "Check", "", health.HealthCheckRequest, health.HealthCheckResponse,
              probes.check, package=health.PACKAGE),
        Streaming("Health", "Watch", "", health.HealthCheckRequest, health.HealthCheckResponse,
                  probes.watch, "server_stream", package=health.PACKAGE),
    ]
    # fmt: on


async def _authenticate(_: pb.AuthenticateRequest) -> bytes:
    """A client that has credentials continues without them, but only after this very error."""
    raise EtcdError(Error.AUTH_NOT_ENABLED)


async def call(member: Member, method: Unary, data: bytes, needs_leader: bool) -> Response:
    """Answer an encoded request, or raise CallError. A client can ask to fail without a leader."""
    try:
        if member.is_quarantined.is_set():
            if not _is_local(method, data):
                raise _quarantined()  # at once, so that the client tries another member
        elif member.leader is None or not member.is_ready.is_set():
            await _admit(member, method, needs_leader)
        response = await method.answer(checks.parse(method.request, data))
        return member.signature.sign(response)
    except CallError:
        raise
    except Exception as error:
        raise _call_error(method, error) from error


async def stream(
    member: Member, method: Streaming, data: AsyncIterator[bytes], send: Send, needs_leader: bool
) -> None:
    """Serve a stream of encoded requests, or raise CallError."""

    async def send_signed(response: Response) -> None:
        await send(member.signature.sign(response))

    async def serve() -> None:
        await _admit(member, method, needs_leader)
        requests = (checks.parse(method.request, request) async for request in data)
        await method.serve(requests, send_signed)

    async def fail_at(event: asyncio.Event, error: Error) -> None:
        await event.wait()
        raise EtcdError(error)

    async def fail_in_quarantine() -> None:
        await member.is_quarantined.wait()
        raise _quarantined()

    # In quarantine, a watcher would read a wrong history, or miss its events.
    needs_state = method.service != "Health"
    if needs_state and member.is_quarantined.is_set():
        raise _quarantined()
    ends = [fail_at(member.is_cut_off, Error.NO_LEADER)] if needs_leader else []
    ends += [fail_in_quarantine()] if needs_state else []
    try:
        await race(serve(), fail_at(member.is_stopping, Error.STOPPED), *ends)
    except CallError:
        raise
    except Exception as error:
        raise _call_error(method, error) from error


async def _admit(member: Member, method: Method, needs_leader: bool) -> None:
    """Until it has caught up once, the store may be older than what it has shown before."""
    if needs_leader and member.leader is None:
        raise EtcdError(Error.NO_LEADER)
    if method.name != "Status" and method.service != "Health":
        try:
            async with asyncio.timeout(member.limits.timeout):
                await member.is_ready.wait()
        except TimeoutError:
            raise EtcdError(Error.NO_LEADER) from None


def _is_local(method: Unary, data: bytes) -> bool:
    """Whether a call asks for this member's own view, which may be wrong."""
    if method.name == "Range":
        return checks.parse(pb.RangeRequest, data).serializable
    return method.name in ("Status", "Hash", "HashKV", "Check")


def _quarantined() -> CallError:
    return CallError(Code.UNAVAILABLE, f"ionian: {QUARANTINED}")


def _call_error(method: Method, error: Exception) -> CallError:
    known = translated(error) if isinstance(error, ReplicaError) else error
    if isinstance(known, CallError):
        return known
    logger.error("%s has failed", method.name, exc_info=error)
    return CallError(Code.INTERNAL, f"ionian: {method.name} has failed; see the member's log")
