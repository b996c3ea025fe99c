"""Chooses the terms on which a search by rounds, or its checker, may start workers."""

import sys
from dataclasses import dataclass

from ionian.model_check.explore.certify.checker.rounds.processes import Processes
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.prepare.normal_form.steps import searched
from ionian.model_check.shared.loading.conditions import claims_of, with_claims
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.trace import spec_reference
from ionian.spec.language import Protocol
from ionian.spec.quorums import majorities

_COMMAND = "ionian.__main__"


def processes_for(protocol: Protocol, options: Options) -> Processes:
    """Only the command `ionian` spawns workers.

    A spawned process imports the main script and the spec's file again. A user's script that calls
    `check` need not have a `__main__` guard, and would then run once more in each worker.
    """
    load = _Loader(protocol, options) if _is_command() else None
    return Processes(options.workers, options.max_memory, load)


def _is_command() -> bool:
    script = vars(sys.modules["__main__"])
    is_module = getattr(script.get("__spec__"), "name", "") == _COMMAND
    return is_module or getattr(script.get("main"), "__module__", "") == _COMMAND


@dataclass(frozen=True)
class _Listed:
    """A quorum system at one size. Unlike a closure, it can be sent."""

    quorums: tuple[frozenset[int], ...]

    def __call__(self, _size: int) -> tuple[frozenset[int], ...]:
        return self.quorums


class _Loader:
    """Builds the protocol of a search again, in another process."""

    def __init__(self, protocol: Protocol, options: Options) -> None:
        self.spec, self.scope = spec_reference(type(protocol)), protocol.scope
        self.claims = claims_of(type(protocol))
        self.without = tuple(protocol.without)
        self.quorums = {
            sort: system if system is majorities else _Listed(tuple(system(self.scope.sizes[sort])))
            for sort, system in protocol.quorum_systems.items()
        }
        self.form = Options(
            ignored=options.ignored, cover=options.cover, with_counts=options.with_counts
        )

    def __call__(self) -> Protocol:
        spec = with_claims(find_protocol(self.spec), self.claims)
        protocol = spec(self.scope, without=self.without, quorums=self.quorums)
        return searched(protocol, self.form)
