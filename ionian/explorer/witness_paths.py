"""Paths from a state to the spec's witnesses, such as "a leader is elected".

Such states are too deep for a graph of all nearer ones. The search is breadth-first, but continues
only from states that hold something new: a value of a variable, or a member of a set. If that finds
nothing, a new pair of these is enough.
"""

from collections.abc import Hashable, Iterator
from dataclasses import dataclass
from functools import lru_cache
from itertools import combinations

from ionian.language import ir
from ionian.model_check.shared.running.evaluation import guarded, successors
from ionian.spec.language import Map, Protocol, State, Step

_WANTED, _MAX_TRIED, _MAX_STEPS = 2, 6000, 20
"""The search ends with this many witnesses, or when it has tried this many steps.
A longer path is not drawn.
"""

type Steps = tuple[tuple[Step, State], ...]


@dataclass(frozen=True)
class WitnessPath:
    """A witness, and the steps after which it is true."""

    witness: str
    steps: Steps


@lru_cache(maxsize=32)
def witness_paths(protocol: Protocol, start: State) -> tuple[WitnessPath, ...]:
    """Paths to the nearest witnesses that are not true yet, as far as a short search finds them."""
    return _search(protocol, start, 1) or _search(protocol, start, 2)


def _search(protocol: Protocol, start: State, width: int) -> tuple[WitnessPath, ...]:
    """A state counts as new if some `width` of its parts were never seen together."""
    witnesses = protocol.ir.of_kind("witness")
    left = [w for w in witnesses if not w.on_step and not _holds(protocol, w, start)]
    found: list[WitnessPath] = []
    seen, tried = _together(start, width), 0
    queue: list[tuple[State, Steps]] = [(start, ())]
    for state, path in queue:
        if not left or len(found) >= _WANTED or tried >= _MAX_TRIED or len(path) >= _MAX_STEPS:
            break
        for step, after in successors(protocol, state):
            tried += 1
            if after == state or seen >= (parts := _together(after, width)):
                continue
            seen |= parts
            further = (*path, (step, after))
            queue.append((after, further))
            # Witnesses that one step reaches together share a path, named after the first.
            if reached := [w for w in left if _holds(protocol, w, after)]:
                left = [w for w in left if w not in reached]
                found.append(WitnessPath(reached[0].name, further))
    return tuple(found)


def _holds(protocol: Protocol, witness: ir.Property, state: State) -> bool:
    with guarded(protocol, f"property `{witness.name}`", state):
        return protocol.holds(witness, state)


def _together(state: State, width: int) -> set[tuple[int, ...]]:
    # A collision of hashes can only hide a path.
    return set(combinations(sorted(map(hash, _parts(state))), width))


def _parts(state: State) -> Iterator[Hashable]:
    """What a state holds: each entry of a map, each member of a set, each other value."""
    for name, value in state.items():
        if isinstance(value, Map):
            yield from ((name, key, entry) for key, entry in value.items())
        elif isinstance(value, frozenset):
            yield from ((name, member) for member in value)
        else:
            yield name, value
