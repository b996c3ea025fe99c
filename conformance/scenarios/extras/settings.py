"""Draws the settings that a family of runs leaves open."""

from collections.abc import Mapping
from enum import Enum, auto
from random import Random
from typing import Any

from ionian.conformance.scenarios.cluster import ROLES
from ionian.conformance.scenarios.run_data.first_state import STARTS
from ionian.impl.options import draw_tested
from ionian.impl.simulation.cluster import CONFIGS

_UNSHARED = (2**16, 2**32, 2**62)
"""CPython has only one object for each small number, which hides an `is` in place of `==`."""
NAMING_NODES = frozenset({"ids", "quorums", "phase_1_quorum", *ROLES})
"""These settings depend on each other."""
_UNDER_LOAD = {
    "max_inflight": (32, 256),
    "max_inflight_bytes": (4_000, 16_000),
    "max_uncommitted_bytes": (100_000,),
    "max_open_slots": (1_000,),
}
"""The limits with which a cluster must still keep the bounds of `recovery/`."""


class Bounds(Enum):
    """What the checks of a run need of its settings."""

    ANY = auto()
    """Nothing. So extras sometimes replace even the options that the family has chosen."""
    REQUESTS = auto()
    """The family's timers, with which requests complete under load or permanent faults."""
    BACKLOG = auto()
    """Also limits with room for the load of `recovery/`."""


def draw_options(random: Random, protocol: str, usual: Mapping[str, Any]) -> dict[str, Any]:
    """Some of the usual settings of a random run, and the options that those lack."""
    some = {name: value for name, value in usual.items() if random.random() < 0.3}
    return some | draw_tested(random, CONFIGS[protocol], "operators")


def for_load(random: Random, drawn: Mapping[str, Any]) -> dict[str, Any]:
    """Drawn options, with room for a steady load. Any other number keeps its default."""
    kept = {name: value for name, value in drawn.items() if type(value) not in (int, float)}
    return kept | {name: random.choice(_UNDER_LOAD[name]) for name in drawn if name in _UNDER_LOAD}


def draw_storage(random: Random, protocol: str) -> dict[str, Any]:
    """Only Raft reads its storage in parts."""
    is_short = protocol == "raft" and random.random() < 0.4
    return {"short_reads": random.choice([1, 2, 3])} if is_short else {}


def draw_ids(random: Random, nodes: int) -> dict[str, Any]:
    """Half of the runs have ids that are equal without being the same object."""
    lowest = random.choice(_UNSHARED)
    return {"ids": tuple(range(lowest, lowest + nodes))} if random.random() < 0.5 else {}


def large_terms(protocol: str, term: int = _UNSHARED[0]) -> dict[str, Any]:
    """The same for terms or rounds."""
    return {STARTS[protocol][0]: term}


def draw_terms(random: Random, protocol: str) -> dict[str, Any]:
    """Half of the runs have such terms."""
    return large_terms(protocol, random.choice(_UNSHARED)) if random.random() < 0.5 else {}
