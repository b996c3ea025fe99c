"""The pages for monitoring: `/health`, `/livez`, `/readyz`, `/version` and `/metrics`."""

from collections.abc import Awaitable, Callable, Mapping
from functools import partial

from prometheus_client import CONTENT_TYPE_LATEST, generate_latest
from starlette.requests import Request
from starlette.responses import JSONResponse, PlainTextResponse, Response
from starlette.routing import Route

from ionian.service.etcd.api.messages import API_VERSION
from ionian.service.etcd.ports.metrics import Metrics
from ionian.service.etcd.services.maintenance import Maintenance
from ionian.service.etcd.services.member import Member
from ionian.version import __version__

type _Checks = Mapping[str, Callable[[], Awaitable[str]]]
"""The health checks, by etcd's names. Each returns why it failed, or an empty string."""


def routes(member: Member, metrics: Metrics) -> list[Route]:
    """The monitoring routes, which every port has."""
    illness = Maintenance(member).illness
    read_here = partial(illness, ignores_space=True, is_local=True)
    read_with_majority = partial(illness, ignores_space=True, is_local=False)

    async def health(request: Request) -> Response:
        query = request.query_params
        reason = await illness(
            ignores_space="NOSPACE" in query.getlist("exclude"),
            is_local=query.get("serializable") == "true",
        )
        if reason:
            return JSONResponse({"health": "false", "reason": reason}, 503)
        return JSONResponse({"health": "true"})

    async def read_if_started() -> str:
        # A member that waits for its first majority is alive: a restart would not help it.
        return await read_here() if member.is_ready.is_set() else ""

    async def show_metrics(_: Request) -> Response:
        return Response(generate_latest(metrics.registry), media_type=CONTENT_TYPE_LATEST)

    readiness = {"serializable_read": read_here, "linearizable_read": read_with_majority}
    return [
        Route("/health", health),
        *_probes("/livez", {"serializable_read": read_if_started}),
        *_probes("/readyz", readiness),
        Route("/version", _version),
        Route("/metrics", show_metrics),
    ]


async def _version(_: Request) -> Response:
    cluster = f"{API_VERSION.rpartition('.')[0]}.0"
    etcd = {"etcdserver": API_VERSION, "etcdcluster": cluster}
    return JSONResponse(etcd | {"ionian": __version__})


def _probes(path: str, checks: _Checks) -> list[Route]:
    single = [Route(f"{path}/{name}", partial(_probe, {name: checks[name]})) for name in checks]
    return [Route(path, partial(_probe, checks)), *single]


async def _probe(checks: _Checks, request: Request) -> Response:
    excluded = request.query_params.getlist("exclude")
    reasons = {name: await check() for name, check in checks.items() if name not in excluded}
    report = "".join(
        f"[-]{name} failed: {reason}\n" if reason else f"[+]{name} ok\n"
        for name, reason in reasons.items()
    )
    if any(reasons.values()):
        return PlainTextResponse(report, 503)
    return PlainTextResponse(f"{report}ok\n" if "verbose" in request.query_params else "ok\n")
