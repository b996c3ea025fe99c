"""How etcd 3.5 differs from 3.4.23, which `ionian serve` follows.

With 3.4, the comparisons stay exact. With a later release, they leave out only what is named here.
"""

import subprocess
from functools import cache

from benchmarks.serve.clusters import environment

_NEWER_STATUS = {412: 400, 405: 501}
"""Debian builds 3.5 with a newer gateway, which also has other fields in its errors."""


@cache
def is_later_than_3_4():
    shown = subprocess.check_output(["etcd", "--version"], text=True, env=environment())
    return not shown.startswith("etcd Version: 3.4.")


def in_any_release(status, bodies):
    """A response over HTTP, as far as the installed etcd and Ionian must agree on it."""
    if not is_later_than_3_4():
        return status, bodies
    status = _NEWER_STATUS.get(status, status)
    return status, [] if status == 501 else [_common_fields(body) for body in bodies]


def _common_fields(body):
    match body:
        case {"error": {"message": message} as error}:  # it ends a stream
            return {"code": error.get("grpc_code", error.get("code")), "message": message}
        case {"code": code, "message": message}:
            return {"code": code, "message": message}
        case {"health": health}:
            return {"health": health}
    return body
