"""The names that `ionian.impl.latency` exported, with their former parameters."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ionian.former.json_keys import with_former_keys
from ionian.impl.latency import study
from ionian.impl.latency.errors import LatencyError
from ionian.impl.latency.study import Figure, Study
from ionian.impl.latency.topology import Topology, find_topology, microseconds, parse, shipped
from ionian.report.implementations.latency import print_heading, print_study

__all__ = [
    "Figure",
    "LatencyError",
    "Settings",
    "Study",
    "Topology",
    "find_topology",
    "microseconds",
    "parse",
    "print_heading",
    "print_study",
    "shipped",
    "study",
    "to_json",
]


@dataclass(frozen=True)
class Settings:
    """The former form of the study's `Settings`. `disk` is its `fsync`, in microseconds."""

    disk: int = 0
    operations: int = 300
    seed: int = 1

    def __getattr__(self, name: str) -> object:
        present = study.Settings(self.disk, operations=self.operations, seed=self.seed, crashes=1)
        return getattr(present, name)


def to_json(topology: Topology, settings: study.Settings, studies: list[Study]) -> dict[str, Any]:
    """All figures, as one document."""
    return with_former_keys(study.to_json(topology, settings, studies))
