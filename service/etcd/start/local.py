"""`--local N`: a cluster to try, with one process for each member."""

import logging
import multiprocessing
import os
import signal
import time
from collections.abc import Callable
from dataclasses import dataclass, fields, replace
from multiprocessing.connection import Connection, wait
from multiprocessing.process import BaseProcess
from pathlib import Path

from ionian.service.etcd.ports.listening import StartError
from ionian.service.etcd.start import identity, process
from ionian.service.etcd.start.flags import CLIENT_URL, Config, Flags, configure, flag

RESTART_SECONDS = 5
_PORT_STEP = 10
_SHARED_FLAGS = {
    "data_dir",
    "listen_client_urls",
    "election_timeout",
    "quota_backend_bytes",
    "max_request_bytes",
    "max_txn_ops",
    "record",
    "auto_compaction_mode",
    "auto_compaction_retention",
    "restore",
    "skip",
    "on_difference",
}


def configure_all(flags: Flags, count: int) -> list[Config]:
    """Members m1, m2 and so on. Each has three ports in a row: gRPC, peers and HTTP."""
    for name in (field.name for field in fields(Flags) if field.name not in _SHARED_FLAGS):
        if getattr(flags, name) != getattr(Flags, name):
            raise StartError(f"--local sets {flag(name)} itself; leave one of the two out")
    first, *others = configure(replace(flags, restore=None)).client_urls
    if others or first.port + _PORT_STEP * count > 65536:
        raise StartError(f"--local needs one URL in --listen-client-urls, like {CLIENT_URL}")

    def url(number: int, offset: int) -> str:
        return str(replace(first, port=first.port + _PORT_STEP * number + offset))

    cluster = ",".join(f"m{number + 1}={url(number, 1)}" for number in range(count))
    configs = []
    for number in range(count):
        name = f"m{number + 1}"
        own = replace(
            flags,
            name=name,
            data_dir=(flags.data_dir or Path("local.ionian")) / name,
            listen_client_urls=url(number, 0),
            listen_client_http_urls=url(number, 2),
            initial_cluster=cluster,
        )
        configs.append(configure(own))
    stored = identity.stored(configs[0])
    if stored and set(stored.members.values()) != set(configs[0].peers.cluster.values()):
        problem = f"{configs[0].data_dir.parent} holds a cluster of another size or at other ports"
        raise StartError(f"{problem}; choose another --data-dir")
    return configs


@dataclass
class _Child:
    config: Config
    process: BaseProcess
    pipe: Connection
    """Delivers an empty string when the member is ready, or else an error."""


def run(configs: list[Config], say: Callable[[str], object]) -> None:
    """Run the members until Ctrl-C or SIGTERM. One that is killed starts again after a while."""
    children: list[_Child] = []
    try:
        children.extend(map(_start, configs))
        starting = list(children)
        while starting:
            ready = wait([child.pipe for child in starting])
            for child in [child for child in starting if child.pipe in ready]:
                _check(child)
                starting.remove(child)
        for child in children:
            say(_described(child))
        endpoints = ",".join(config.client_urls[0].address for config in configs)
        say(f"ready: etcdctl --endpoints {endpoints} (Ctrl-C ends it)")
        _supervise(children, say)
    except KeyboardInterrupt:
        pass
    finally:
        for child in children:
            child.process.terminate()
        for child in children:
            child.process.join()


def _supervise(children: list[_Child], say: Callable[[str], object]) -> None:
    restarts: list[tuple[float, Config]] = []
    while children or restarts:
        timeout = restarts[0][0] - time.monotonic() if restarts else None
        ready = wait([child.pipe for child in children], timeout)
        for child in [child for child in children if child.pipe in ready]:
            if _check(child):
                say(_described(child))
                continue
            child.process.join()
            children.remove(child)
            say(f"{child.config.name} has ended; it starts again in {RESTART_SECONDS} s")
            restarts.append((time.monotonic() + RESTART_SECONDS, child.config))
        while restarts and restarts[0][0] <= time.monotonic():
            children.append(_start(restarts.pop(0)[1]))


def _check(child: _Child) -> bool:
    """Read a child's message. Returns False if the child has ended."""
    try:
        error = child.pipe.recv()
    except EOFError:
        return False
    if error:
        raise StartError(f"{child.config.name}: {error}")
    return True


def _described(child: _Child) -> str:
    config = child.config
    ports = f"gRPC at {config.client_urls[0].address}, HTTP at {config.http_urls[0].address}"
    return f"{config.name}: {ports}, process {child.process.pid}"


def _start(config: Config) -> _Child:
    context = multiprocessing.get_context("spawn")
    ours, theirs = context.Pipe()
    child = context.Process(target=_be_member, args=(config, theirs))
    child.start()
    theirs.close()
    return _Child(config, child, ours)


def _be_member(config: Config, pipe: Connection) -> None:
    os.setpgid(0, 0)  # Ctrl-C is for the parent
    signal.signal(signal.SIGTTOU, signal.SIG_IGN)
    try:
        # The parent writes nothing, so the pipe can be read only when the parent has died.
        process.run(config, lambda: pipe.send(""), logging.WARNING, lifeline=pipe.fileno())
    except StartError as error:
        pipe.send(str(error))
