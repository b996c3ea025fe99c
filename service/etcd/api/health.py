"""The messages of gRPC's standard health service."""

from enum import IntEnum

from ionian.service.etcd.api.schema import Message, compiled, tag

PACKAGE = "grpc.health.v1"


class ServingStatus(IntEnum):
    """Only Watch reports an unknown service in this way."""

    UNKNOWN = 0
    SERVING = 1
    NOT_SERVING = 2
    SERVICE_UNKNOWN = 3


class HealthCheckRequest(Message):
    """An empty name means the whole server."""

    service: str = tag(1)


class HealthCheckResponse(Message):
    """The answer to Check, and each answer to Watch."""

    status: ServingStatus = tag(1)


globals().update(compiled(PACKAGE, globals()))
