"""etcd's errors. Clients recognize them by their text."""

from enum import Enum, IntEnum


class Code(IntEnum):
    """The status codes of gRPC that Ionian uses."""

    OK = 0
    CANCELLED = 1
    INVALID_ARGUMENT = 3
    DEADLINE_EXCEEDED = 4
    NOT_FOUND = 5
    PERMISSION_DENIED = 7
    RESOURCE_EXHAUSTED = 8
    FAILED_PRECONDITION = 9
    OUT_OF_RANGE = 11
    UNIMPLEMENTED = 12
    INTERNAL = 13
    UNAVAILABLE = 14


class Error(Enum):
    """A status code, a text, and who says it."""

    EMPTY_KEY = Code.INVALID_ARGUMENT, "key is not provided"
    KEY_NOT_FOUND = Code.INVALID_ARGUMENT, "key not found"
    VALUE_PROVIDED = Code.INVALID_ARGUMENT, "value is provided"
    LEASE_PROVIDED = Code.INVALID_ARGUMENT, "lease is provided"
    TOO_MANY_OPS = Code.INVALID_ARGUMENT, "too many operations in txn request"
    DUPLICATE_KEY = Code.INVALID_ARGUMENT, "duplicate key given in txn request"
    TOO_LARGE = Code.INVALID_ARGUMENT, "request is too large"
    COMPACTED = Code.OUT_OF_RANGE, "mvcc: required revision has been compacted"
    FUTURE_REVISION = Code.OUT_OF_RANGE, "mvcc: required revision is a future revision"
    NO_SPACE = Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"
    TOO_MANY_REQUESTS = Code.RESOURCE_EXHAUSTED, "too many requests"

    LEASE_NOT_FOUND = Code.NOT_FOUND, "requested lease not found"
    LEASE_EXISTS = Code.FAILED_PRECONDITION, "lease already exists"
    TTL_TOO_LARGE = Code.OUT_OF_RANGE, "too large lease TTL"

    BAD_URLS = Code.INVALID_ARGUMENT, "given member URLs are invalid"
    PEER_URL_EXISTS = Code.FAILED_PRECONDITION, "Peer URLs already exists"
    MEMBER_NOT_FOUND = Code.NOT_FOUND, "member not found"
    NOT_ENOUGH_STARTED = (
        Code.FAILED_PRECONDITION,
        "re-configuration failed due to not enough started members",
    )
    NOT_LEARNER = Code.FAILED_PRECONDITION, "can only promote a learner member"
    LEARNER_NOT_READY = (
        Code.FAILED_PRECONDITION,
        "can only promote a learner member which is in sync with leader",
    )
    NOT_LEADER = Code.FAILED_PRECONDITION, "not leader"
    BAD_TRANSFEREE = Code.FAILED_PRECONDITION, "bad leader transferee"

    AUTH_NOT_ENABLED = Code.FAILED_PRECONDITION, "authentication is not enabled"

    NO_LEADER = Code.UNAVAILABLE, "no leader"
    STOPPED = Code.UNAVAILABLE, "server stopped"
    TIMEOUT = Code.UNAVAILABLE, "request timed out"
    UNHEALTHY = Code.UNAVAILABLE, "unhealthy cluster"

    RESPONSE_TOO_LARGE = (
        Code.RESOURCE_EXHAUSTED,
        "the response would exceed 1 GiB, so nothing was done; ask for fewer keys at once",
        "ionian",
    )

    def __init__(self, code: Code, text: str, source: str = "etcdserver") -> None:
        self.code = code
        self.text = f"{source}: {text}"


class CallError(Exception):
    """Ends a call with a status."""

    def __init__(self, code: Code, text: str) -> None:
        super().__init__(text)
        self.code = code
        self.text = text


class EtcdError(CallError):
    """Ends a call as etcd would."""

    def __init__(self, error: Error) -> None:
        super().__init__(error.code, error.text)
        self.error = error


def invalid(problem: str) -> CallError:
    """The error for a bad request for which etcd has no error."""
    return CallError(Code.INVALID_ARGUMENT, f"ionian: {problem:.500}")


def unimplemented(what: str) -> CallError:
    """The error for a method or a field that Ionian lacks."""
    return CallError(Code.UNIMPLEMENTED, f"ionian: {what:.500} is not implemented")
