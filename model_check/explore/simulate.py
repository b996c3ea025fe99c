"""Random walks with a seed, for scopes that are too large to explore. They find violations, but never show that there are none."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from model_check.behaviour.trace import Origin, replay_path
from model_check.behaviour.verdict import EngineResult, Verdict, check_names, confirm, resolve_names
from model_check.explore.check import ENGINES
from model_check.explore.contract import Progress, interruptible, with_some_engine
from model_check.explore.random_walks import Task, Walked
from model_check.explore.random_walks import walk as walk_by_interpreter
from spec.language import IonianError, Protocol
from spec.language.protocol import refresh


@dataclass(kw_only=True, repr=False)
class Simulation(EngineResult, Walked):
    """The result of random walks. They never show that a property holds, so the best verdict is 'no violation found'."""

    engine: str
    seed: int

    @property
    def verdict(self) -> Verdict:
        """The verdict on these walks."""
        return "no violation found" if super().verdict == "holds" else super().verdict

    def to_json(self) -> dict[str, Any]:
        """The whole result as JSON values."""
        figures = ("walks", "steps", "distinct_states", "seconds", "compile_seconds")
        found = ("explanation", "trace", "coverage", "witnesses")
        return self.select("engine", "seed", "verdict", "stopped", *figures, *found, property=self.property or None)


def simulate(
    protocol: Protocol,
    *,
    engine: str = "native",
    seed: int = 0,
    walks: int = 100,
    steps: int = 100,
    properties: tuple[str, ...] | None = None,
    progress: Callable[[Progress], None] | None = None,
) -> Simulation:
    """Walk at random from the initial states, and check every property on every step. A seed gives the same walks in both engines.

    Raises IonianError for arguments that do not fit the protocol, and SpecError if an expression of the spec has no value.
    """
    refresh(protocol)
    check_names("engine", (engine,), ENGINES)
    if walks < 1 or steps < 1:
        raise IonianError(f"walks ({walks}) and steps ({steps}) must be at least 1")
    chosen = None if properties is None else resolve_names(protocol, "property", properties)
    return with_some_engine(engine, lambda able: _simulate(protocol, able, Task(seed, walks, steps, chosen, progress)))


def _simulate(protocol: Protocol, engine: str, task: Task) -> Simulation:
    met = interruptible(lambda: _walk(engine)(protocol, task), Walked())
    result = Simulation(**vars(met), origin=Origin.of(protocol), engine=engine, seed=task.seed)
    if met.violation is not None:
        result.trace, result.explanation = confirm(protocol, met.violation.property, replay_path(protocol, met.violation.path))
    return result


def _walk(engine: str) -> Callable[[Protocol, Task], Walked]:
    if engine == "interpreter":
        return walk_by_interpreter
    from model_check.explore.native import walk  # noqa: PLC0415  # only native runs need LLVM

    return walk
