"""Validates requests without looking at the store. The checks run in etcd's order."""

from collections.abc import Iterator, Sequence
from enum import IntEnum
from typing import Any

from google.protobuf.message import DecodeError
from google.protobuf.unknown_fields import UnknownFieldSet

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import Error, EtcdError, invalid, unimplemented
from ionian.service.etcd.api.schema import Message

_MAX_NESTING = 32
"""The nesting limit for transactions. A response must stay within protobuf's 100 levels."""


def parse[M: Message](kind: type[M], data: bytes) -> M:
    """Decode a request. A field of a later API is refused, since it would be ignored."""
    try:
        request = kind.FromString(data)
    except DecodeError:
        raise invalid(f"the request is not a valid {kind.__name__}") from None
    request.DiscardUnknownFields()
    is_as_sent = request.SerializeToString() == data  # not if the client has sent a zero
    if not is_as_sent and request.ByteSize() != kind.FromString(data).ByteSize():
        raise unimplemented(next(_unknown_fields(kind.FromString(data))))
    return request


def _unknown_fields(message: Any) -> Iterator[str]:
    if unknown := UnknownFieldSet(message):
        yield f"field {unknown[0].field_number} of {message.DESCRIPTOR.name}"
    for field, value in message.ListFields():
        if field.message_type is not None:
            for inner in [value] if hasattr(value, "ListFields") else value:
                yield from _unknown_fields(inner)


def check_enum(kind: type[IntEnum], value: int) -> None:
    """Refuse an unknown enum value."""
    if value and not 0 < value < len(kind):
        raise unimplemented(f"{kind.__name__} {value}")


def check_key(key: bytes) -> None:
    """Refuse an empty key."""
    if not key:
        raise EtcdError(Error.EMPTY_KEY)


def check_range(request: pb.RangeRequest) -> None:
    """Refuse a bad Range."""
    check_key(request.key)
    if request.sort_order or request.sort_target:
        check_enum(pb.SortOrder, request.sort_order)
        check_enum(pb.SortTarget, request.sort_target)


def check_put(request: pb.PutRequest) -> None:
    """Refuse a bad Put."""
    check_key(request.key)
    if request.ignore_value and request.value:
        raise EtcdError(Error.VALUE_PROVIDED)
    if request.ignore_lease and request.lease:
        raise EtcdError(Error.LEASE_PROVIDED)


def check_txn(request: pb.TxnRequest, max_ops: int) -> None:
    """Refuse a bad Txn."""
    _check_operations(request, max_ops, _MAX_NESTING)
    _check_overlaps(request.success)
    _check_overlaps(request.failure)


def _check_operations(request: pb.TxnRequest, max_ops: int, depth: int) -> None:
    count = max(len(request.compare), len(request.success), len(request.failure))
    if count > max_ops or depth == 0:
        raise EtcdError(Error.TOO_MANY_OPS)
    for compare in request.compare:
        check_key(compare.key)
        check_enum(pb.CompareResult, compare.result)
        check_enum(pb.CompareTarget, compare.target)
    for operation in (*request.success, *request.failure):
        match operation.WhichOneof("request"):
            case "request_range":
                check_range(operation.request_range)
            case "request_put":
                check_put(operation.request_put)
            case "request_delete_range":
                check_key(operation.request_delete_range.key)
            case "request_txn":
                _check_operations(operation.request_txn, max_ops - count, depth - 1)
            case _:
                raise EtcdError(Error.KEY_NOT_FOUND)


def _check_overlaps(
    operations: Sequence[pb.RequestOp],
) -> tuple[set[bytes], list[tuple[bytes, bytes]]]:
    """Refuse a key that is put twice, or put and deleted. Returns the puts and the deleted spans.

    As in etcd, a deletion without an upper end overlaps nothing, and neither does that of a later
    nested transaction with a put of an earlier one.
    """
    puts: set[bytes] = set()
    deletions = [o.request_delete_range for o in operations if o.HasField("request_delete_range")]
    spans = [(deletion.key, deletion.range_end or deletion.key + b"\0") for deletion in deletions]

    def add_put(key: bytes) -> None:
        if key in puts or any(start <= key < end for start, end in spans):
            raise EtcdError(Error.DUPLICATE_KEY)
        puts.add(key)

    for operation in operations:
        if operation.HasField("request_txn"):
            then_puts, then_spans = _check_overlaps(operation.request_txn.success)
            else_puts, else_spans = _check_overlaps(operation.request_txn.failure)
            for key in then_puts | else_puts:
                add_put(key)
            spans += then_spans + else_spans
    for operation in operations:
        if operation.HasField("request_put"):
            add_put(operation.request_put.key)
    return puts, spans


def leaves(request: pb.TxnRequest) -> Iterator[pb.RequestOp]:
    """The ranges, puts and deletions in all branches."""
    for operation in (*request.success, *request.failure):
        if operation.HasField("request_txn"):
            yield from leaves(operation.request_txn)
        else:
            yield operation


def may_return_records(operation: pb.RequestOp) -> bool:
    """Whether the size of an operation's response depends on the store."""
    kind = str(operation.WhichOneof("request"))
    return kind == "request_range" or getattr(operation, kind).prev_kv


def has_put(request: pb.TxnRequest) -> bool:
    """Whether some branch needs space."""
    return any(operation.HasField("request_put") for operation in leaves(request))
