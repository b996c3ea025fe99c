"""Steers random walks towards rare actions and values, in any spec.

- **Rare actions weigh more**: those that the walks so far have seldom drawn.
- **Each walk has its own action weights**, as in swarm testing. With equal weights, crashes
  and timeouts would end nearly every long exchange.
- **A walk draws a few steps**, and takes the one after which the variables have the rarest values.
- **Most walks return to a rare situation** by the shortest known path, and continue from there.

A *situation* is one value of an *aspect* of states. Each watched variable is an aspect, and so is
the set of actions that can change the state. An engine identifies values by *marks*: non-negative
numbers of its own choice. A *path* is the number of an initial state, then the position of
each step among the successors.

Both engines run the functions after `new_guide`, so these use only what
`native/compiling/lowering.py` can compile. The interpreter gives them the classes below, and does
not wait for NumPy. In `simulation/walk_kernel.py`, they get records with the same fields.
"""

from collections import defaultdict
from dataclasses import dataclass, field
from typing import Any

from ionian.language import ir
from ionian.language.types import SetType

type Numbers = list[int]

SHARE_SPREAD = 2
"""The shares of actions in a mix differ by this many powers of 2, or twice as many."""
MAX_VARIABLES = 48
MAX_SITUATIONS = 512
"""The situations that are kept of one aspect."""
TABLE_SLOTS = 1021
MAX_PATH = 77
MAX_TRIES = 8
GOAL_CANDIDATES = 32
"""A walk returns to the rarest of up to this many random situations."""
PRIME, ROOT = 2**31 - 1, 48271
"""The guide's own random numbers are the powers of this root."""
NO_SITUATION: Any = 0


@dataclass
class Situation:
    """A value of an aspect. The first `length` numbers of `path` are the shortest path to it."""

    mark: int = 0
    visits: int = 0
    length: int = 0
    path: Numbers = field(default_factory=lambda: [0] * MAX_PATH)


@dataclass
class Aspect:
    """The `known` situations of an aspect: in a hash table, and in the order of discovery."""

    known: int = 0
    table: list[Situation] = field(default_factory=lambda: [NO_SITUATION] * TABLE_SLOTS)
    situations: dict[int, Situation] = field(default_factory=lambda: defaultdict(Situation))


@dataclass
class Guide:
    """What the walks of a batch have met, and the plan of the current walk."""

    random: int
    action_count: int
    aspect_count: int
    drawn: Numbers
    """How often each action has been drawn."""
    shares: Numbers
    """The current walk's mix of actions."""
    aspects: list[Aspect]
    goal: Situation = NO_SITUATION
    tries: int = 0
    """How many steps the walk draws in a state. It takes the one with the least `visit_score`."""


def watched(protocol: ir.ProtocolIR) -> list[str]:
    """The variables that are aspects. Sets are not: nearly every set of messages is rare."""
    names = [v.name for v in protocol.variables if not isinstance(v.type, SetType)]
    return names[:MAX_VARIABLES]


def new_guide(protocol: ir.ProtocolIR, seed: int) -> Guide:
    """A guide that has seen nothing."""
    count, aspects = len(protocol.actions), [Aspect() for _ in range(len(watched(protocol)) + 1)]
    return Guide(1 + seed % (PRIME - 1), count, len(aspects), [0] * count, [0] * count, aspects)


def _below(guide: Guide, count: int) -> int:
    guide.random = guide.random * ROOT % PRIME
    return guide.random * count // PRIME


def plan_walk(guide: Guide) -> None:
    """Choose the next walk's mix of actions. Three walks of four also get a goal."""
    for action in range(guide.action_count):
        guide.shares[action] = 1 << SHARE_SPREAD * _below(guide, 3)
    guide.goal = NO_SITUATION
    if guide.aspects[0].known > 0 and _below(guide, 4) > 0:
        for _ in range(1 + _below(guide, GOAL_CANDIDATES)):
            aspect = guide.aspects[_below(guide, guide.aspect_count)]
            candidate = aspect.situations[_below(guide, aspect.known)]
            if not guide.goal or candidate.visits < guide.goal.visits:
                guide.goal = candidate
    guide.tries = 1 + _below(guide, MAX_TRIES)


def planned(guide: Guide, steps: int) -> int:
    """Element `steps` of the path to the walk's goal, or -1 beyond the end of that path."""
    if not guide.goal or steps >= guide.goal.length:
        guide.goal = NO_SITUATION
        return -1
    return guide.goal.path[steps]


def note_actions(guide: Guide, moving: Numbers, path: Numbers, length: int) -> None:
    """`note_value` for the last aspect.

    `moving` counts each action's steps that change the state.
    """
    mark = 1
    for action in range(guide.action_count):
        mark = (mark + min(1, moving[action])) * ROOT % PRIME
    note_value(guide, guide.aspect_count - 1, mark, path, length)


def _slot(aspect: Aspect, mark: int) -> int:
    """Where an aspect's hash table has the situation with a mark, or room for it."""
    slot = mark % TABLE_SLOTS
    while aspect.table[slot] and aspect.table[slot].mark != mark:
        slot = (slot + 1) % TABLE_SLOTS
    return slot


def visit_score(guide: Guide, number: int, mark: int) -> int:
    """The logarithm of the visits to a situation.

    The score of a state is the sum over its variables.
    """
    aspect = guide.aspects[number]
    situation = aspect.table[_slot(aspect, mark)]
    bits = 0
    while situation and situation.visits >> bits > 0:
        bits += 1
    return bits


def note_value(guide: Guide, number: int, mark: int, path: Numbers, length: int) -> None:
    """Count a visit to a situation of an aspect, after the first `length` numbers of a path."""
    aspect = guide.aspects[number]
    slot = _slot(aspect, mark)
    situation = aspect.table[slot]
    if not situation:
        if length > MAX_PATH or aspect.known == MAX_SITUATIONS:
            return
        situation = aspect.table[slot] = aspect.situations[aspect.known]
        situation.mark, situation.length = mark, length
        aspect.known += 1
    situation.visits += 1
    if length <= situation.length:
        situation.length = length
        for i in range(length):
            situation.path[i] = path[i]


def weighted_action(guide: Guide, moving: Numbers) -> int:
    """Choose one of the actions that have a step in `moving`. There must be one."""
    least = 1 << 62
    for action in range(guide.action_count):
        if moving[action] > 0:
            least = min(least, guide.drawn[action])
    total = chosen = 0
    for action in range(guide.action_count):
        if moving[action] > 0:
            rarity = 1 + 64 * (1 + least) // (1 + guide.drawn[action])
            weight = rarity * guide.shares[action]
            total += weight
            if _below(guide, total) < weight:
                chosen = action
    guide.drawn[chosen] += 1
    return chosen
