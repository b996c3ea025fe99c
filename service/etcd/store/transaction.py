"""Put, DeleteRange and Txn. Each is checked before it changes anything, and takes one revision."""

import operator
from collections.abc import Callable
from typing import Any

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import Error, EtcdError
from ionian.service.etcd.store import ranges
from ionian.service.etcd.store.keyspace import Keyspace
from ionian.service.etcd.store.leases import Leases

_COMPARED_FIELDS = ("version", "create_revision", "mod_revision", "value", "lease")
"""By `CompareTarget`."""
_RELATIONS: tuple[Callable[[Any, Any], bool], ...]
_RELATIONS = (operator.eq, operator.gt, operator.lt, operator.ne)
"""By `CompareResult`."""


def effort(keyspace: Keyspace, request: pb.TxnRequest) -> int:
    """About how many records a transaction makes the store look at, at most."""
    total = sum(keyspace.count(compare.key, compare.range_end) for compare in request.compare)
    for operation in (*request.success, *request.failure):
        total += 1
        match operation.WhichOneof("request"):
            case "request_range":
                total += ranges.effort(keyspace, operation.request_range)
            case "request_delete_range":
                deletion = operation.request_delete_range
                total += keyspace.count(deletion.key, deletion.range_end)
            case "request_txn":
                total += effort(keyspace, operation.request_txn)
    return total


class Transaction:
    """The changes of one request. Each method fills an empty response."""

    def __init__(self, keyspace: Keyspace, leases: Leases) -> None:
        self._keyspace = keyspace
        self._leases = leases
        self._revision = keyspace.revision + 1
        self.returned = 0
        """The number of records in the lists of the response."""

    def put(self, request: pb.PutRequest, response: pb.PutResponse) -> None:
        """A Put of its own."""
        self._check_lease(request)
        self._check_exists(request)
        self._put(request, response)

    def delete_range(
        self, request: pb.DeleteRangeRequest, response: pb.DeleteRangeResponse
    ) -> None:
        """A DeleteRange."""
        keyspace = self._keyspace
        keys = list(keyspace.keys(request.key, request.range_end))
        for key in keys:
            if request.prev_kv:
                response.prev_kvs.append(pb.KeyValue.FromString(keyspace.live[key]))
            self.delete(key)
        self.returned += len(response.prev_kvs)
        response.deleted = len(keys)
        response.header.revision = keyspace.revision

    def delete(self, key: bytes) -> None:
        """Delete a key that exists."""
        if self._leases.by_id:
            self._detach(pb.KeyValue.FromString(self._keyspace.live[key]))
        self._keyspace.write(self._revision, key, b"")

    def txn(self, request: pb.TxnRequest, response: pb.TxnResponse) -> None:
        """A Txn. All comparisons, including nested ones, see the state before it."""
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
                for part in ranges.answer(self._keyspace, operation.request_range):
                    result.response_range.MergeFromString(part)
                self.returned += len(result.response_range.kvs)
            elif operation.HasField("request_put"):
                self._put(operation.request_put, result.response_put)
            else:
                self.delete_range(operation.request_delete_range, result.response_delete_range)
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
            self._detach(kv)
            if request.prev_kv:
                response.prev_kv.CopyFrom(kv)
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
