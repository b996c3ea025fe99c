"""The messages of etcd's API v3 that Ionian serves.

Only the names and numbers of fields reach a client. So messages of one shape share a class.
"""

from enum import IntEnum

from ionian.service.etcd.api.schema import Message, Unsigned, Unsigned32, compiled, tag

API_VERSION = "3.4.31"
"""The reported etcd version. Clients choose their calls by it.

From this version on, Kubernetes trusts progress notifications.
"""


# --- All services


class ResponseHeader(Message):
    cluster_id: Unsigned = tag(1)
    member_id: Unsigned = tag(2)
    revision: int = tag(3)
    raft_term: Unsigned = tag(4)


class HeaderOnly(Message):
    header: ResponseHeader = tag(1)


class Empty(Message):
    pass


class KeyValue(Message):
    key: bytes = tag(1)
    create_revision: int = tag(2)
    mod_revision: int = tag(3)
    version: int = tag(4)
    value: bytes = tag(5)
    lease: int = tag(6)


# --- KV


class SortOrder(IntEnum):
    NONE = 0
    ASCEND = 1
    DESCEND = 2


class SortTarget(IntEnum):
    KEY = 0
    VERSION = 1
    CREATE = 2
    MOD = 3
    VALUE = 4


class RangeRequest(Message):
    key: bytes = tag(1)
    range_end: bytes = tag(2)
    limit: int = tag(3)
    revision: int = tag(4)
    sort_order: SortOrder = tag(5)
    sort_target: SortTarget = tag(6)
    serializable: bool = tag(7)
    keys_only: bool = tag(8)
    count_only: bool = tag(9)
    min_mod_revision: int = tag(10)
    max_mod_revision: int = tag(11)
    min_create_revision: int = tag(12)
    max_create_revision: int = tag(13)


class RangeResponse(Message):
    header: ResponseHeader = tag(1)
    kvs: list[KeyValue] = tag(2)
    more: bool = tag(3)
    count: int = tag(4)


class Records(Message):
    """The fields of any response that take records or keys, for those that are encoded already."""

    header: ResponseHeader = tag(1)
    kvs: list[bytes] = tag(2)
    """Also the `prev_kv` of a Put."""
    prev_kvs: list[bytes] = tag(3)
    count: int = tag(4)
    keys: list[bytes] = tag(5)


class PutRequest(Message):
    key: bytes = tag(1)
    value: bytes = tag(2)
    lease: int = tag(3)
    prev_kv: bool = tag(4)
    ignore_value: bool = tag(5)
    ignore_lease: bool = tag(6)


class PutResponse(Message):
    header: ResponseHeader = tag(1)
    prev_kv: KeyValue = tag(2)


class DeleteRangeRequest(Message):
    key: bytes = tag(1)
    range_end: bytes = tag(2)
    prev_kv: bool = tag(3)


class DeleteRangeResponse(Message):
    header: ResponseHeader = tag(1)
    deleted: int = tag(2)
    prev_kvs: list[KeyValue] = tag(3)


class RequestOp(Message):
    request_range: RangeRequest = tag(1, "request")
    request_put: PutRequest = tag(2, "request")
    request_delete_range: DeleteRangeRequest = tag(3, "request")
    request_txn: TxnRequest = tag(4, "request")


class ResponseOp(Message):
    response_range: RangeResponse = tag(1, "response")
    response_put: PutResponse = tag(2, "response")
    response_delete_range: DeleteRangeResponse = tag(3, "response")
    response_txn: TxnResponse = tag(4, "response")


class CompareResult(IntEnum):
    EQUAL = 0
    GREATER = 1
    LESS = 2
    NOT_EQUAL = 3


class CompareTarget(IntEnum):
    VERSION = 0
    CREATE = 1
    MOD = 2
    VALUE = 3
    LEASE = 4


class Compare(Message):
    result: CompareResult = tag(1)
    target: CompareTarget = tag(2)
    key: bytes = tag(3)
    version: int = tag(4, "operand")
    create_revision: int = tag(5, "operand")
    mod_revision: int = tag(6, "operand")
    value: bytes = tag(7, "operand")
    lease: int = tag(8, "operand")
    range_end: bytes = tag(64)


class TxnRequest(Message):
    compare: list[Compare] = tag(1)
    success: list[RequestOp] = tag(2)
    failure: list[RequestOp] = tag(3)


class TxnResponse(Message):
    header: ResponseHeader = tag(1)
    succeeded: bool = tag(2)
    responses: list[ResponseOp] = tag(3)


class CompactionRequest(Message):
    revision: int = tag(1)
    physical: bool = tag(2)


# --- Watch


class EventType(IntEnum):
    PUT = 0
    DELETE = 1


class Filter(IntEnum):
    NOPUT = 0
    NODELETE = 1


class Event(Message):
    type: EventType = tag(1)
    kv: KeyValue = tag(2)
    prev_kv: KeyValue = tag(3)


class WatchCreateRequest(Message):
    key: bytes = tag(1)
    range_end: bytes = tag(2)
    start_revision: int = tag(3)
    progress_notify: bool = tag(4)
    filters: list[Filter] = tag(5)
    prev_kv: bool = tag(6)
    watch_id: int = tag(7)
    fragment: bool = tag(8)


class WatchCancelRequest(Message):
    watch_id: int = tag(1)


class WatchRequest(Message):
    create_request: WatchCreateRequest = tag(1, "request")
    cancel_request: WatchCancelRequest = tag(2, "request")
    progress_request: Empty = tag(3, "request")


class WatchResponse(Message):
    header: ResponseHeader = tag(1)
    watch_id: int = tag(2)
    created: bool = tag(3)
    canceled: bool = tag(4)
    compact_revision: int = tag(5)
    cancel_reason: str = tag(6)
    fragment: bool = tag(7)
    events: list[Event] = tag(11)


# --- Lease


class LeaseGrantRequest(Message):
    TTL: int = tag(1)
    ID: int = tag(2)


class LeaseId(Message):
    ID: int = tag(1)


class LeaseResponse(Message):
    header: ResponseHeader = tag(1)
    ID: int = tag(2)
    TTL: int = tag(3)


class LeaseTimeToLiveRequest(Message):
    ID: int = tag(1)
    keys: bool = tag(2)


class LeaseTimeToLiveResponse(Message):
    header: ResponseHeader = tag(1)
    ID: int = tag(2)
    TTL: int = tag(3)
    grantedTTL: int = tag(4)
    keys: list[bytes] = tag(5)


class LeaseLeasesResponse(Message):
    header: ResponseHeader = tag(1)
    leases: list[LeaseId] = tag(2)


# --- Cluster


class Member(Message):
    ID: Unsigned = tag(1)
    name: str = tag(2)
    peerURLs: list[str] = tag(3)
    clientURLs: list[str] = tag(4)
    isLearner: bool = tag(5)


class MemberId(Message):
    ID: Unsigned = tag(1)


class MemberListRequest(Message):
    linearizable: bool = tag(1)


class MembersResponse(Message):
    header: ResponseHeader = tag(1)
    members: list[Member] = tag(2)


class MemberAddRequest(Message):
    peerURLs: list[str] = tag(1)
    isLearner: bool = tag(2)


class MemberAddResponse(Message):
    header: ResponseHeader = tag(1)
    member: Member = tag(2)
    members: list[Member] = tag(3)


class MemberUpdateRequest(Message):
    ID: Unsigned = tag(1)
    peerURLs: list[str] = tag(2)


# --- Maintenance


class AlarmAction(IntEnum):
    GET = 0
    ACTIVATE = 1
    DEACTIVATE = 2


class AlarmType(IntEnum):
    NONE = 0
    NOSPACE = 1
    CORRUPT = 2


class AlarmRequest(Message):
    action: AlarmAction = tag(1)
    memberID: Unsigned = tag(2)
    alarm: AlarmType = tag(3)


class AlarmMember(Message):
    memberID: Unsigned = tag(1)
    alarm: AlarmType = tag(2)


class AlarmResponse(Message):
    header: ResponseHeader = tag(1)
    alarms: list[AlarmMember] = tag(2)


class StatusResponse(Message):
    header: ResponseHeader = tag(1)
    version: str = tag(2)
    dbSize: int = tag(3)
    leader: Unsigned = tag(4)
    raftIndex: Unsigned = tag(5)
    raftTerm: Unsigned = tag(6)
    raftAppliedIndex: Unsigned = tag(7)
    errors: list[str] = tag(8)
    dbSizeInUse: int = tag(9)
    isLearner: bool = tag(10)


class MoveLeaderRequest(Message):
    targetID: Unsigned = tag(1)


class HashResponse(Message):
    header: ResponseHeader = tag(1)
    hash: Unsigned32 = tag(2)


class HashKVRequest(Message):
    revision: int = tag(1)


class HashKVResponse(Message):
    header: ResponseHeader = tag(1)
    hash: Unsigned32 = tag(2)
    compact_revision: int = tag(3)


class SnapshotResponse(Message):
    header: ResponseHeader = tag(1)
    remaining_bytes: Unsigned = tag(2)
    blob: bytes = tag(3)


# --- Auth


class AuthenticateRequest(Message):
    name: str = tag(1)
    password: str = tag(2)


globals().update(compiled("etcdserverpb", globals()))
