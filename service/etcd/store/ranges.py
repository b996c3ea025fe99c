"""Range: the records of some keys at some revision, filtered, sorted and cut."""

from collections.abc import Iterable, Iterator
from itertools import islice
from operator import attrgetter

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import Error, EtcdError
from ionian.service.etcd.api.long_responses import (
    RUN_BYTES,
    Listed,
    Response,
    checked_size,
    completed,
)
from ionian.service.etcd.store.incremental import SHORT_EFFORT, copying_effort, sorted_in_runs
from ionian.service.etcd.store.keyspace import Keyspace

_SORT_FIELDS = ("key", "version", "create_revision", "mod_revision", "value")
"""By `SortTarget`."""


def check_revision(keyspace: Keyspace, revision: int) -> None:
    """Refuse a revision that the keyspace does not have."""
    if revision > keyspace.revision:
        raise EtcdError(Error.FUTURE_REVISION)
    if revision < keyspace.compacted:
        raise EtcdError(Error.COMPACTED)


def effort(keyspace: Keyspace, request: pb.RangeRequest, *, is_copied: bool = False) -> int:
    """The effort of a request. Unless `is_copied`, its response shares records with the store."""
    count = 0 if request.count_only else keyspace.count(request.key, request.range_end)
    count = min(count, _needed(request) or count)
    if 0 < request.revision < keyspace.revision:
        count += keyspace.effort_at(request.revision, request.key, request.range_end)
    is_read = is_copied or request.keys_only or _is_sorted(request) or _has_filter(request)
    if count > SHORT_EFFORT or not is_read or 0 < request.revision < keyspace.compacted:
        return count
    return copying_effort(count, _candidates(keyspace, request))


def is_simple(request: pb.RangeRequest) -> bool:
    """Whether it asks for the current record of one key, as most do."""
    is_cut = request.keys_only or request.count_only
    return not (request.range_end or request.revision or is_cut or _has_filter(request))


def answer_simply(keyspace: Keyspace, key: bytes) -> bytes:
    """The encoded response to such a request."""
    response = pb.Records()
    response.header.revision = keyspace.revision
    if record := keyspace.live.get(key):
        response.kvs.append(record)
        response.count = 1
    return response.SerializeToString()


def answer(keyspace: Keyspace, request: pb.RangeRequest) -> Response:
    """The response to a Range of its own."""
    response = pb.RangeResponse()
    listed = select(keyspace, request, response)
    size = checked_size(listed)
    if size > RUN_BYTES:
        return completed(response, [listed], size)
    # The same without decoding the records, and in the order of the fields, as etcd sends them.
    head = pb.Records(header=response.header, kvs=listed.items).SerializeToString()
    response.ClearField("header")
    return head + response.SerializeToString()


def select(keyspace: Keyspace, request: pb.RangeRequest, response: pb.RangeResponse) -> Listed:
    """Fill an empty response, except for its records."""
    if request.revision > 0:
        check_revision(keyspace, request.revision)
    if 0 < request.revision < keyspace.revision:
        response.count = keyspace.count_at(request.revision, request.key, request.range_end)
    else:
        response.count = keyspace.count(request.key, request.range_end)
    chosen = _chosen(request, _candidates(keyspace, request))
    if 0 < request.limit < len(chosen):
        response.more = True
        del chosen[request.limit :]
    response.header.revision = keyspace.revision
    return Listed(response, "kvs", chosen)


def _candidates(keyspace: Keyspace, request: pb.RangeRequest) -> Iterator[bytes]:
    """The records that decide the answer."""
    if request.count_only:
        return iter(())
    if 0 < request.revision < keyspace.revision:
        records = keyspace.records_at(request.revision, request.key, request.range_end)
    else:
        records = keyspace.records(request.key, request.range_end)
    return islice(records, _needed(request))


def _chosen(request: pb.RangeRequest, records: Iterable[bytes]) -> list[bytes]:
    """The records that pass the filters, in the order and in the form that was asked for."""
    parse = pb.KeyValue.FromString
    if _has_filter(request):
        records = (record for record in records if _passes(request, parse(record)))
    if _is_sorted(request):
        field = attrgetter(_SORT_FIELDS[request.sort_target])
        descends = request.sort_order == pb.SortOrder.DESCEND
        records = sorted_in_runs(records, lambda record: field(parse(record)), descends)
    if request.keys_only:
        records = map(_without_value, records)
    return [record for record in records]  # noqa: C416  # `list` would hold the GIL throughout


def _without_value(record: bytes) -> bytes:
    kv = pb.KeyValue.FromString(record)
    kv.value = b""
    return kv.SerializeToString()


def _needed(request: pb.RangeRequest) -> int | None:
    """How many of the first records decide the answer; None if all do.

    Given a `sort_target` without a `sort_order`, etcd also sorts only these.
    """
    is_in_order = not request.sort_order or (
        request.sort_order == pb.SortOrder.ASCEND and not request.sort_target
    )
    if 0 < request.limit < 2**62 and is_in_order and not _has_filter(request):
        return request.limit + 1
    return None


def _is_sorted(request: pb.RangeRequest) -> bool:
    return bool(request.sort_order or request.sort_target)


def _has_filter(request: pb.RangeRequest) -> bool:
    by_mod = request.min_mod_revision or request.max_mod_revision
    return bool(by_mod or request.min_create_revision or request.max_create_revision)


def _passes(request: pb.RangeRequest, kv: pb.KeyValue) -> bool:
    def within(least: int, revision: int, most: int) -> bool:
        return least <= revision <= (most or revision)

    return within(request.min_mod_revision, kv.mod_revision, request.max_mod_revision) and within(
        request.min_create_revision, kv.create_revision, request.max_create_revision
    )
