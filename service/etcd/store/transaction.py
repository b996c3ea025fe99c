"""Put, DeleteRange and Txn. Each is checked before it changes anything, and takes one revision."""

import math
import operator
from collections.abc import Callable
from typing import Any

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import Error, EtcdError
from ionian.service.etcd.api.long_responses import Listed
from ionian.service.etcd.api.schema import Message
from ionian.service.etcd.store import ranges
from ionian.service.etcd.store.incremental import BYTES_PER_LOOK, SHORT_EFFORT, copying_effort
from ionian.service.etcd.store.keyspace import Keyspace
from ionian.service.etcd.store.leases import Leases

_COMPARED_FIELDS = ("version", "create_revision", "mod_revision", "value", "lease")
"""By `CompareTarget`."""
_RELATIONS: tuple[Callable[[Any, Any], bool], ...]
_RELATIONS = (operator.eq, operator.gt, operator.lt, operator.ne)
"""By `CompareResult`."""


type Request = pb.PutRequest | pb.DeleteRangeRequest | pb.TxnRequest


def effort(keyspace: Keyspace, request: Request) -> int:
    """The effort of a request, at most. It is not counted further once the request is long."""
    if type(request) is pb.PutRequest:
        return _effort_in(keyspace, request.key, b"")
    if type(request) is pb.DeleteRangeRequest:
        return _effort_in(keyspace, request.key, request.range_end)
    assert type(request) is pb.TxnRequest
    total = 0
    for compare in request.compare:
        total += _effort_in(keyspace, compare.key, compare.range_end)
        if total > SHORT_EFFORT:
            return total
    for operation in (*request.success, *request.failure):
        inner = getattr(operation, str(operation.WhichOneof("request")))
        if type(inner) is not pb.RangeRequest:
            total += 1 + effort(keyspace, inner)
        elif inner.range_end or inner.revision:
            total += 1 + ranges.effort(keyspace, inner, is_copied=True)
        else:
            total += _effort_in(keyspace, inner.key, b"")
        if total > SHORT_EFFORT:
            break
    return total


def _effort_in(keyspace: Keyspace, start: bytes, end: bytes) -> int:
    if not end:
        return 1 + len(keyspace.live.get(start, b"")) // BYTES_PER_LOOK
    return copying_effort(keyspace.count(start, end), keyspace.records(start, end))


class Transaction:
    """The changes of one request, which is refused if its records have more bytes than `limit`."""

    def __init__(
        self, keyspace: Keyspace, leases: Leases, limit: float = math.inf, is_answered: bool = True
    ) -> None:
        self._keyspace = keyspace
        self._leases = leases
        self._limit = limit
        self._is_answered = is_answered
        self._revision = keyspace.revision + 1
        self.lists: list[Listed] = []
        """The records that the response lacks. They are kept only if the request is answered."""
        self.size = 0
        """The bytes of those records, whether they are kept or not."""

    def run(self, request: Request) -> Message:
        """Execute the request. Returns its response without the records."""
        response: Message
        if isinstance(request, pb.PutRequest):
            self._check_lease(request)
            self._check_exists(request)
            self._put(request, response := pb.PutResponse())
        elif isinstance(request, pb.TxnRequest):
            self._txn(request, response := pb.TxnResponse())
        else:
            self._delete_range(request, response := pb.DeleteRangeResponse())
        return response

    def _return(self, listed: Listed) -> None:
        """A range sees the earlier changes of its transaction, so its size is known only now."""
        self.size += sum(map(len, listed.items))
        if self.size > self._limit:
            self._undo()
            raise EtcdError(Error.RESPONSE_TOO_LARGE)
        if self._is_answered and listed.items:
            self.lists.append(listed)

    def _undo(self) -> None:
        history = self._keyspace.history
        for position in reversed(range(history.position(self._revision), len(history))):
            self._detach(pb.KeyValue.FromString(history.records[position]))
            earlier = pb.KeyValue.FromString(history.earlier[position])
            if earlier.lease:
                self._leases.by_id[earlier.lease].keys.add(earlier.key)
        self._keyspace.undo(self._revision)

    def _delete_range(
        self, request: pb.DeleteRangeRequest, response: pb.DeleteRangeResponse
    ) -> None:
        keyspace = self._keyspace
        keys = list(keyspace.keys(request.key, request.range_end))
        if request.prev_kv:
            self._return(Listed(response, "prev_kvs", [keyspace.live[key] for key in keys]))
        for key in keys:
            self.delete(key)
        response.deleted = len(keys)
        response.header.revision = keyspace.revision

    def delete(self, key: bytes) -> None:
        """Delete a key that exists."""
        if self._leases.by_id:
            self._detach(pb.KeyValue.FromString(self._keyspace.live[key]))
        self._keyspace.write(self._revision, key, b"")

    def _txn(self, request: pb.TxnRequest, response: pb.TxnResponse) -> None:
        """All comparisons, including nested ones, see the state before it."""
        steps: list[tuple[pb.RequestOp, pb.ResponseOp]] = []
        self._choose(request, response, steps)
        for operation, _ in steps:
            self._check_exists(operation.request_put)
            self._check_lease(operation.request_put)
        for operation, _ in steps:
            if operation.request_range.revision:
                ranges.check_revision(self._keyspace, operation.request_range.revision)
        for operation, result in steps:
            if operation.HasField("request_range"):
                asked = operation.request_range
                self._return(ranges.select(self._keyspace, asked, result.response_range))
            elif operation.HasField("request_put"):
                self._put(operation.request_put, result.response_put)
            else:
                self._delete_range(operation.request_delete_range, result.response_delete_range)
        response.header.revision = self._keyspace.revision

    def _choose(
        self,
        request: pb.TxnRequest,
        response: pb.TxnResponse,
        steps: list[tuple[pb.RequestOp, pb.ResponseOp]],
    ) -> None:
        """Append the chosen operations to `steps`, each with the place for its result."""
        response.header.SetInParent()
        response.succeeded = all(map(self._holds, request.compare))
        for operation in request.success if response.succeeded else request.failure:
            response.responses.append(pb.ResponseOp())
            result = response.responses[-1]
            if operation.HasField("request_txn"):
                self._choose(operation.request_txn, result.response_txn, steps)
            else:
                steps.append((operation, result))

    def _holds(self, compare: pb.Compare) -> bool:
        records = list(self._keyspace.records(compare.key, compare.range_end))
        if not records and compare.target == pb.CompareTarget.VALUE:
            return False
        field = operator.attrgetter(_COMPARED_FIELDS[compare.target])
        relation = _RELATIONS[compare.result]
        operand = field(compare)
        found = map(pb.KeyValue.FromString, records or [b""])
        return all(relation(field(kv), operand) for kv in found)

    def _check_lease(self, request: pb.PutRequest) -> None:
        if request.lease:
            self._leases.find(request.lease)

    def _check_exists(self, request: pb.PutRequest) -> None:
        keeps_something = request.ignore_value or request.ignore_lease
        if keeps_something and request.key not in self._keyspace.live:
            raise EtcdError(Error.KEY_NOT_FOUND)

    def _put(self, request: pb.PutRequest, response: pb.PutResponse) -> None:
        key = request.key
        revision = self._revision
        record = self._keyspace.live.get(key, b"")
        kv = pb.KeyValue.FromString(record)  # to change a message is faster than to make one
        if record:
            if request.prev_kv:
                self._return(Listed(response, "kvs", [record]))
            self._detach(kv)
        else:
            kv.key = key
            kv.create_revision = revision
        kv.mod_revision = revision
        kv.version += 1
        kv.value = request.value
        lease = kv.lease = request.lease
        if request.ignore_value or request.ignore_lease:
            # The key was there at the start, but this transaction may have deleted it since.
            record = record or self._keyspace.record_at(revision - 1, key)
            kept = pb.KeyValue.FromString(record)
            kv.value = kept.value if request.ignore_value else kv.value
            lease = kv.lease = kept.lease if request.ignore_lease else lease
        if lease:
            self._leases.by_id[lease].keys.add(key)
        self._keyspace.write(revision, key, kv.SerializeToString())
        response.header.revision = revision

    def _detach(self, kv: pb.KeyValue) -> None:
        if kv.lease:
            self._leases.by_id[kv.lease].keys.remove(kv.key)
