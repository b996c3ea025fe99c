"""Runs `ionian` with the given arguments, and then prints its longest chain of work, in seconds.

That is the processor time of all that must happen in sequence: what the command does outside its
jobs, and the longest job. A scope is followed by the evidence of all scopes. The proof waits for
the slowest obligation of each round, and for the start of a solver. As in the command's own time,
only the main thread of each job counts. A release without jobs is one chain.

`edit_loop.py` runs this file as a script beside either release. It needs `os.fork`.
"""

import functools
import importlib.util
import os
import pkgutil
import tempfile
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import IO, Any

from ionian.__main__ import main

_JOBS = {
    "scope": "ionian.checks.scope_search:ScopeSearch.__call__",
    "evidence": "ionian.checks.scope_search:ScopeResult.with_evidence",
    "recovery": "ionian.checks.recovery:check_starts",
    "proof": "ionian.checks.proof:_Work.__call__",
}
_SOLVING = {
    "solver": "ionian.model_check.prove.solving.processes:_begin",
    "obligation": "ionian.model_check.prove.solving.processes:_work_on",
    "round": "ionian.model_check.prove.solving.processes:first_open",
}


@dataclass(frozen=True)
class Call:
    """A timed call, in any process."""

    kind: str
    process: int
    seconds: float


def longest_chain(own_seconds: float, calls: Sequence[Call], command: int) -> float:
    """`own_seconds` is the time of the main thread of the process `command`."""
    seconds = {kind: [each.seconds for each in calls if each.kind == kind] for kind in _JOBS}
    within = sum(each.seconds for each in calls if each.kind in _JOBS and each.process == command)
    proof = sum(seconds["proof"])
    slowest = dict.fromkeys(("solver", "obligation"), 0.0)
    for call in calls:
        if call.kind in slowest:
            slowest[call.kind] = max(slowest[call.kind], call.seconds)
        elif call.kind == "round":
            proof += sum(slowest.values())
            slowest = dict.fromkeys(slowest, 0.0)
    scope = max(seconds["scope"], default=0.0) + sum(seconds["evidence"])
    return own_seconds - within + max(scope, proof, sum(seconds["recovery"]))


def _time_calls(kind: str, target: str, log: IO[str], then: Callable[[], None]) -> None:
    module, _, path = target.partition(":")
    owner_name, _, name = path.rpartition(".")
    owner = pkgutil.resolve_name(f"{module}:{owner_name}")
    function = getattr(owner, name)

    @functools.wraps(function)
    def timed(*arguments: Any, **keywords: Any) -> Any:
        began = time.thread_time()
        then()
        try:
            return function(*arguments, **keywords)
        finally:
            print(kind, os.getpid(), time.thread_time() - began, file=log, flush=True)

    setattr(owner, name, timed)


def _measure() -> float:
    with tempfile.TemporaryFile("a+", encoding="utf-8") as log:

        def time_the_solvers() -> None:  # only now, because the proof pays for importing Z3
            for kind, target in _SOLVING.items():
                _time_calls(kind, target, log, lambda: None)

        if importlib.util.find_spec("ionian.checks.jobs"):
            for kind, target in _JOBS.items():
                _time_calls(
                    kind, target, log, time_the_solvers if kind == "proof" else lambda: None
                )
        try:
            main()
        except SystemExit as end:
            if end.code:
                raise
        log.seek(0)
        calls = [Call(kind, int(who), float(took)) for kind, who, took in map(str.split, log)]
    return longest_chain(time.thread_time(), calls, os.getpid())


if __name__ == "__main__":
    print(_measure())
