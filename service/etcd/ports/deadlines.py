"""The header `grpc-timeout`, which calls by gRPC and by JSON may have."""

import re

from ionian.service.etcd.api.errors import CallError, Code

_TIMEOUT = re.compile(rb"(\d{1,19})([HMSmun])")
_UNITS = {b"H": 3600, b"M": 60, b"S": 1, b"m": 1e-3, b"u": 1e-6, b"n": 1e-9}


class DeadlineExceeded(CallError):
    """Ends a call when its deadline has passed."""

    def __init__(self) -> None:
        super().__init__(Code.DEADLINE_EXCEEDED, "context deadline exceeded")


def seconds_of(header: bytes) -> float | None:
    """The timeout in seconds; None if the header is malformed."""
    found = _TIMEOUT.fullmatch(header)
    return None if found is None else int(found[1]) * _UNITS[found[2]]
