"""The service KV."""

from collections.abc import Awaitable

from ionian.service.etcd.api import checks
from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import Error, EtcdError
from ionian.service.etcd.api.long_responses import Response
from ionian.service.etcd.api.schema import Message
from ionian.service.etcd.services.member import Member
from ionian.service.etcd.store import commands


class KV:
    """Writes are commands. Reads are confirmed by a majority, unless they are `serializable`."""

    def __init__(self, member: Member) -> None:
        self._member = member

    def range(self, request: pb.RangeRequest) -> Awaitable[Response]:
        """Range."""
        checks.check_range(request)
        read = self._member.replica.read
        return read(lambda store: store.range(request), stale=request.serializable)

    async def put(self, request: pb.PutRequest) -> Response:
        """Put."""
        checks.check_put(request)
        encoded = self._encoded(request)
        await self._member.check_space(len(encoded))
        return await self._write(commands.Put(encoded), request.prev_kv)

    async def delete_range(self, request: pb.DeleteRangeRequest) -> Response:
        """DeleteRange."""
        checks.check_key(request.key)
        return await self._write(commands.DeleteRange(self._encoded(request)), request.prev_kv)

    async def txn(self, request: pb.TxnRequest) -> Response:
        """Txn. One without a put or a deletion is a read."""
        member = self._member
        checks.check_txn(request, member.limits.txn_ops)
        operations = list(checks.leaves(request))
        if all(operation.HasField("request_range") for operation in operations):
            # With comparisons alone, no range says that a stale answer will do.
            flags = [operation.request_range.serializable for operation in operations]
            stale = bool(flags) and all(flags)
            return await member.replica.read(lambda store: store.read_txn(request), stale=stale)
        encoded = self._encoded(request)
        if checks.has_put(request):
            await member.check_space(len(encoded))
        may_return_records = any(map(checks.may_return_records, operations))
        return await self._write(commands.Txn(encoded), may_return_records)

    async def compact(self, request: pb.CompactionRequest) -> bytes:
        """Compact. The memory is free before the answer, as `physical` asks."""
        return await self._member.submit(commands.Compact(request.revision))

    def _write(self, write: commands.Write, may_return_records: bool) -> Awaitable[Response]:
        member = self._member
        return member.submit_bounded(write) if may_return_records else member.submit(write)

    def _encoded(self, request: Message) -> bytes:
        encoded = request.SerializeToString()
        if len(encoded) > self._member.limits.request_bytes:
            raise EtcdError(Error.TOO_LARGE)
        return encoded
