"""A group of Ray actors, on this machine or on the cluster that `RAY_ADDRESS` names."""

import os
import signal
import threading
import time
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import Options, Outcome, Stopped, WorkerLost
from ionian.model_check.explore.prepare.normal_form.steps import searched
from ionian.model_check.explore.saved.properties import with_saved_properties
from ionian.model_check.explore.search.distributed.boxes import BoxPart, explore_boxes
from ionian.model_check.explore.search.distributed.part import Part
from ionian.model_check.explore.search.distributed.search import LEAST_TIMEOUT, PartsSearch
from ionian.model_check.shared.loading.conditions import Claim, claims_of, with_claims
from ionian.model_check.shared.loading.specs import SHIPPED, find_protocol
from ionian.model_check.shared.running.trace import Origin
from ionian.platforms.extras import install_command
from ionian.platforms.progress import doing
from ionian.spec.language import IonianError, Protocol

os.environ.setdefault("RAY_USAGE_STATS_ENABLED", "0")
if not os.environ.get("RAY_ADDRESS"):
    # Despite its name, this holds on Linux too: a cluster on this machine alone uses the loopback
    # address.
    os.environ.setdefault("RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER", "0")

try:
    import ray
except ImportError:
    raise IonianError(f"--on ray needs Ray; install it with: {install_command('ray')}") from None

_TO_COMPILE = 600.0
"""The time in which a worker must compile its program, in seconds."""


class _Worker:
    """An actor with one part of the search."""

    def place(self) -> tuple[str, int]:
        """The machine and the process."""
        return ray.get_runtime_context().get_node_id(), os.getpid()

    def start(
        self,
        spec: str,
        settings: dict[str, Any],
        options: Options,
        number: int,
        size: int,
        neighbours: int,
        claims: tuple[Claim, ...] = (),
    ) -> None:
        """Rebuild the protocol, because a class from a user's file cannot be sent.

        The workers of a machine share its memory.
        """
        options = replace(
            options, max_memory=max(1, memory.limit_of(options.max_memory) // neighbours)
        )
        cls = with_claims(find_protocol(spec), claims)
        protocol = with_saved_properties(cls(**settings), options)
        self.part = (BoxPart if options.boxes else Part)(
            searched(protocol, options), options, number, size
        )

    def call(self, method: str, *arguments: Any) -> Any:
        """Call a method of the part."""
        return getattr(self.part, method)(*arguments)

    def scatter(self, method: str, *arguments: Any) -> Any:
        """Call a method that has an answer for each worker.

        Ray takes a list apart only if it expects more than one answer.
        """
        answers = self.call(method, *arguments)
        return answers if len(answers) > 1 else answers[0]


class RayWorkerGroup:
    """One actor for each processor of the cluster.

    Without a cluster, one with `processors` starts on this machine.
    """

    def __init__(self, protocol: Protocol, options: Options, processors: int) -> None:
        spec = Origin.of(protocol).spec
        spec = spec if spec.replace("_", "-") in SHIPPED else os.path.abspath(spec)
        settings = {
            "scope": protocol.scope,
            "without": tuple(protocol.without),
            "quorums": dict(protocol.quorum_systems),
        }
        claims = claims_of(type(protocol))
        self.workers: list[Any] = []
        try:
            with doing("starting workers on Ray"):
                _connect(processors)
                machines = self._gather()
                self.size = len(machines)
                calls = [
                    w.start.remote(
                        spec, settings, options, i, self.size, machines.count(machines[i]), claims
                    )
                    for i, w in enumerate(self.workers)
                ]
                _answers(calls, _TO_COMPILE)
        except BaseException:
            self.close()
            raise

    def _gather(self) -> list[str]:
        """Start the actors, and return the machine of each.

        Ray may still count a dead machine or a busy processor. These are skipped.
        """
        actor, end = ray.remote(num_cpus=1)(_Worker), time.monotonic() + LEAST_TIMEOUT
        self.workers = [actor.remote() for _ in range(_processors())]
        places = {worker.place.remote(): worker for worker in self.workers}
        ready: list[Any] = []
        while len(ready) < min(len(places), _processors()) and time.monotonic() < end:
            ready, _ = ray.wait(list(places), num_returns=len(places), timeout=1)
        for late in places.keys() - set(ready):
            ray.kill(places[late])
        if not ready:
            raise WorkerLost("Ray started no worker in time, and may have no free processor")
        self.workers = [places[place] for place in ready]
        return [machine for machine, _ in _answers(ready, LEAST_TIMEOUT)]

    def call(
        self, methods: Sequence[str], arguments: Sequence[tuple[Any, ...]], seconds: float
    ) -> list[Any]:
        """Call methods in turn. What one worker has for another goes there directly."""
        *others, last = methods
        for method in others:
            calls = [
                w.scatter.options(num_returns=self.size).remote(method, *a)
                for w, a in zip(self.workers, arguments, strict=True)
            ]
            arguments = list(zip(*calls, strict=True)) if self.size > 1 else [tuple(calls)]
        return _answers(
            [w.call.remote(last, *a) for w, a in zip(self.workers, arguments, strict=True)], seconds
        )

    def call_one(self, number: int, method: str, seconds: float, *arguments: object) -> Any:
        """Call a method of one worker."""
        return _answers([self.workers[number].call.remote(method, *arguments)], seconds)[0]

    def close(self) -> None:
        """Stop all workers that are left."""
        for worker in self.workers:
            ray.kill(worker)


def _processors() -> int:
    return int(ray.cluster_resources().get("CPU", 0))


def _answers(calls: list[Any], seconds: float) -> list[Any]:
    """Wait for some calls.

    Raises the errors of a search as they were raised there, and `WorkerLost` if a worker is gone or
    silent.
    """
    try:
        return list(ray.get(calls, timeout=seconds))
    except ray.exceptions.GetTimeoutError:
        raise WorkerLost(f"a worker did not answer within {seconds:.0f} s") from None
    except ray.exceptions.RayError as error:
        cause = error
        while isinstance(cause, ray.exceptions.RayTaskError):
            cause = cause.cause
        if isinstance(cause, IonianError | Stopped | MemoryError):
            raise cause from None
        if isinstance(cause, ray.exceptions.RayError) and not getattr(
            cause, "actor_init_failed", False
        ):
            raise WorkerLost("a worker was lost") from None
        reason = str(error).strip().splitlines()[-1]
        raise IonianError(
            f"a worker failed: {reason}; check that all machines have the same version of Ionian"
        ) from error


def _connect(processors: int) -> None:
    """Connect to the cluster that `RAY_ADDRESS` names, or to a new one on this machine."""
    if ray.is_initialized():
        return
    address, handler = os.environ.get("RAY_ADDRESS"), signal.getsignal(signal.SIGTERM)
    here = (
        {} if address else {"address": "local", "num_cpus": processors, "include_dashboard": False}
    )
    try:
        ray.init(log_to_driver=False, logging_level="ERROR", **here)
    except ray.exceptions.AuthenticationError:
        raise IonianError(
            f"Ray at {address or 'this machine'} needs its token; copy ~/.ray/auth_token from its "
            "first machine. If it was started with RAY_AUTH_MODE=disabled, set that here too"
        ) from None
    except (ConnectionError, RuntimeError, ValueError) as error:
        raise IonianError(
            f"cannot use Ray at {address or 'this machine'}; check RAY_ADDRESS. Ray says: "
            f"{' '.join(str(error).split())}"
        ) from None
    # Ray's own handler would end the process without a report.
    if threading.current_thread() is threading.main_thread():
        signal.signal(signal.SIGTERM, handler)


def explore_on_ray(protocol: Protocol, options: Options) -> Outcome:
    """The search of `explore`, with one part for each processor of the cluster.

    A caller's own connection to Ray is used, and stays open.
    """
    connected = ray.is_initialized()
    start = partial(RayWorkerGroup, protocol, processors=options.workers)
    try:
        if options.boxes:
            return explore_boxes(protocol, options, start)
        return PartsSearch(protocol, options, start).run()
    finally:
        if not connected:
            ray.shutdown()
