"""The service Cluster. Raft says who is a member; the store has their names and client URLs.

A new member never votes before it runs: it is added as a learner, and promotes itself at its
start. So a mistyped URL cannot cost the cluster its majority.
"""

import asyncio
import secrets
import time
from collections.abc import Callable
from functools import partial

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import CallError, Code, Error, EtcdError, invalid, unimplemented
from ionian.service.etcd.services.member import Member, logger
from ionian.service.etcd.services.urls import Url
from ionian.service.etcd.store import commands
from ionian.service.etcd.store.store import Store
from ionian.service.replica.errors import ReplicaError, Stopped

_NO_REVISION = pb.ResponseHeader()
"""As in etcd, the responses of this service have a header without a revision."""


class ClusterService:
    """The calls for members. At a port for JSON alone, the client URLs are those of such ports."""

    def __init__(self, member: Member, has_peer_tls: bool, *, for_gateway: bool = False) -> None:
        self._member = member
        self._replica = member.replica
        self._has_peer_tls = has_peer_tls
        self._for_gateway = for_gateway

    async def list_members(self, request: pb.MemberListRequest) -> bytes:
        """MemberList."""
        members = await self._replica.read(self._members, stale=not request.linearizable)
        return pb.MembersResponse(header=_NO_REVISION, members=members).SerializeToString()

    async def add(self, request: pb.MemberAddRequest) -> bytes:
        """MemberAdd."""
        url = self._peer_url(request.peerURLs)
        members = await self._replica.read(self._members)
        if any(str(url) in member.peerURLs for member in members):
            raise EtcdError(Error.PEER_URL_EXISTS)
        # A new node takes the largest unused id with its address, so ids must grow.
        by_time = time.time_ns() // 1_000_000 << 20 | secrets.randbits(20)
        node = max(by_time, *(member.ID + 1 for member in members))
        if not request.isLearner:
            await self._member.submit(commands.WantVoter(node))
        try:
            await self._replica.add_member(node, url.address, learner=True)
        except ValueError as error:
            raise invalid(str(error).partition(";")[0]) from None
        added = pb.Member(ID=node, peerURLs=[str(url)], isLearner=request.isLearner)
        members = await self._member.look(self._members)
        response = pb.MemberAddResponse(header=_NO_REVISION, member=added, members=members)
        return response.SerializeToString()

    async def update(self, request: pb.MemberUpdateRequest) -> bytes:
        """MemberUpdate. It needs no majority, since the move may be what the cluster lacks."""
        url = self._peer_url(request.peerURLs)
        has_leader = self._member.leader is not None
        members = await self._replica.read(self._members, stale=not has_leader)
        others = [member for member in members if member.ID != request.ID]
        if len(others) == len(members):
            raise EtcdError(Error.MEMBER_NOT_FOUND)
        if any(str(url) in member.peerURLs for member in others):
            raise EtcdError(Error.PEER_URL_EXISTS)
        try:
            await self._replica.move_member(request.ID, url.address)
        except ValueError as error:
            raise invalid(str(error).partition(";")[0]) from None
        return await self._members_after_change()

    def _peer_url(self, urls: list[str]) -> Url:
        try:
            url, *others = map(Url.parse, urls)
        except ValueError:
            raise EtcdError(Error.BAD_URLS) from None
        if others:
            raise unimplemented("a second peer URL")
        if self._replica.status().members.get(self._member.id) == "":
            problem = "this member has no peer URL; start it with --listen-peer-urls"
            raise CallError(Code.FAILED_PRECONDITION, f"ionian: {problem}")
        if url.is_secure != self._has_peer_tls:
            raise invalid(f"all peers use {'https' if self._has_peer_tls else 'http'}; got {url}")
        return url

    async def remove(self, request: pb.MemberId) -> bytes:
        """MemberRemove. It is refused if no majority of the remaining voters can be reached."""
        await self._find(request.ID)
        status = self._replica.status()
        staying = set(status.voters) - {request.ID}
        if not staying:
            raise EtcdError(Error.NOT_ENOUGH_STARTED)
        if 2 * len(staying - status.unreachable.keys()) <= len(staying):
            raise EtcdError(Error.UNHEALTHY)
        try:
            await self._replica.remove_member(request.ID)
        except ValueError:  # another call has removed the other voters
            raise EtcdError(Error.NOT_ENOUGH_STARTED) from None
        return await self._members_after_change()

    async def promote(self, request: pb.MemberId) -> bytes:
        """MemberPromote. A learner gets its name when it has caught up."""
        learner = await self._find(request.ID)
        if not learner.isLearner:
            raise EtcdError(Error.NOT_LEARNER)
        if not learner.name or learner.ID in self._replica.status().unreachable:
            raise EtcdError(Error.LEARNER_NOT_READY)
        try:
            await self._replica.promote_member(learner.ID)
        except ValueError:
            raise EtcdError(Error.MEMBER_NOT_FOUND) from None
        return await self._members_after_change()

    async def _members_after_change(self) -> bytes:
        """The change is made, so a refused read must not make the call look refused."""
        members = await self._member.look(self._members)
        return pb.MembersResponse(header=_NO_REVISION, members=members).SerializeToString()

    async def _find(self, node: int) -> pb.Member:
        for member in await self._replica.read(self._members):
            if node == member.ID:
                return member
        raise EtcdError(Error.MEMBER_NOT_FOUND)

    def _members(self, store: Store) -> list[pb.Member]:
        status = self._replica.status()
        scheme = "https" if self._has_peer_tls else "http"
        members = []
        for node, address in sorted(status.members.items()):
            described = store.members.get(node, commands.Describe(node))
            urls = described.http_urls if self._for_gateway else described.client_urls
            member = pb.Member(ID=node, name=described.name, clientURLs=list(urls))
            member.isLearner = node in status.learners and node not in store.wanted_voters
            if address:
                member.peerURLs.append(f"{scheme}://{address}")
            members.append(member)
        return members


async def take_seat(member: Member, description: commands.Describe) -> None:
    """Tell the cluster this member's name and URLs, and begin to vote if it was added for that."""
    await member.insist(description)
    is_wanted = await member.look(partial(_is_wanted_voter, member.id))
    while is_wanted and member.id in member.replica.status().learners:
        try:
            await member.replica.promote_member(member.id)
        except Stopped:
            raise
        except (ReplicaError, ValueError) as error:
            logger.warning("this member does not vote yet: %s", error)
            await asyncio.sleep(member.limits.election_timeout)


def _is_wanted_voter(node: int, store: Store) -> bool:
    return node in store.wanted_voters


async def until_removed(member: Member, was_seated: Callable[[], bool]) -> None:
    """Return when the cluster has not needed this member for three election timeouts."""
    outside = 0
    while outside < 3:
        await asyncio.sleep(member.limits.election_timeout)
        status = member.replica.status()
        # After a restart, the core may not know that the node has ever joined. An outsider among
        # its own members has heard of a committed removal from a peer.
        is_committed = status.members_committed or member.id in status.members
        is_removed = was_seated() and status.role == "outsider" and is_committed
        outside = outside + 1 if status.may_stop or is_removed else 0
