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

Both engines call these functions, so those after `new_guide` use only what
`native/compiling/lowering.py` can compile. The guide's whole state is one array of numbers.
"""

from __future__ import annotations

from array import array
from collections.abc import MutableSequence

from ionian.model_check.explore.common.numbers import Numbers
from ionian.spec.language import ir
from ionian.spec.language.types import SetType

Guide = MutableSequence[int]

_SPREAD = 2
"""The shares of actions in a mix differ by this many powers of 2, or twice as many."""
_MAX_VARIABLES = 48
_MAX_SITUATIONS = 512
"""The situations that are kept of one aspect."""
_SLOTS = 1021
"""The size of an aspect's hash table."""
_LONGEST = 77
"""The maximum length of a stored path."""
_MAX_TRIES = 8
_CANDIDATES = 32
"""A walk returns to the rarest of up to this many random situations."""

# The array has five fields, a record for each action, and a record for each aspect.
_RANDOM, _ACTIONS, _ASPECTS, _GOAL, _TRIES, _HEAD = range(6)
_DRAWN, _SHARE, _ACTION_SIZE = range(3)
# An aspect has the number of its situations, the hash table, and a record for each situation.
_KNOWN, _TABLE = range(2)
_MARK, _VISITS, _LENGTH, _PATH = range(4)
_SITUATION_SIZE = _PATH + _LONGEST
_ASPECT_SIZE = _TABLE + _SLOTS + _MAX_SITUATIONS * _SITUATION_SIZE

_PRIME, _ROOT = 2**31 - 1, 48271
"""The guide's own random numbers are the powers of this root."""


def watched(protocol: ir.ProtocolIR) -> list[str]:
    """The variables that are aspects. Sets are not: nearly every set of messages is rare."""
    names = [v.name for v in protocol.variables if not isinstance(v.type, SetType)]
    return names[:_MAX_VARIABLES]


def new_guide(protocol: ir.ProtocolIR, seed: int) -> Guide:
    """A guide that has seen nothing."""
    actions, aspects = len(protocol.actions), len(watched(protocol)) + 1
    guide = array("q", [0]) * (_HEAD + actions * _ACTION_SIZE + aspects * _ASPECT_SIZE)
    guide[_RANDOM] = 1 + seed % (_PRIME - 1)
    guide[_ACTIONS] = actions
    guide[_ASPECTS] = aspects
    return guide


def _below(guide: Numbers, count: int) -> int:
    guide[_RANDOM] = guide[_RANDOM] * _ROOT % _PRIME
    return guide[_RANDOM] * count // _PRIME


def _action(number: int) -> int:
    return _HEAD + number * _ACTION_SIZE


def _aspect(guide: Numbers, number: int) -> int:
    return _action(guide[_ACTIONS]) + number * _ASPECT_SIZE


def _situation(aspect: int, number: int) -> int:
    return aspect + _TABLE + _SLOTS + number * _SITUATION_SIZE


def plan_walk(guide: Numbers) -> None:
    """Choose the next walk's mix of actions. Three walks of four also get a goal."""
    for action in range(guide[_ACTIONS]):
        guide[_action(action) + _SHARE] = 1 << _SPREAD * _below(guide, 3)
    goal = 0
    if guide[_aspect(guide, 0) + _KNOWN] > 0 and _below(guide, 4) > 0:
        for _ in range(1 + _below(guide, _CANDIDATES)):
            aspect = _aspect(guide, _below(guide, guide[_ASPECTS]))
            candidate = _situation(aspect, _below(guide, guide[aspect + _KNOWN]))
            if goal == 0 or guide[candidate + _VISITS] < guide[goal + _VISITS]:
                goal = candidate
    guide[_GOAL] = goal
    guide[_TRIES] = 1 + _below(guide, _MAX_TRIES)


def tries(guide: Numbers) -> int:
    """How many steps the walk draws in a state. It takes the one with the least `visit_score`."""
    return guide[_TRIES]


def planned(guide: Numbers, steps: int) -> int:
    """Element `steps` of the path to the walk's goal, or -1 beyond the end of that path."""
    goal = guide[_GOAL]
    if goal == 0 or steps >= guide[goal + _LENGTH]:
        guide[_GOAL] = 0
        return -1
    return guide[goal + _PATH + steps]


def note_actions(guide: Numbers, moving: Numbers, path: Numbers, length: int) -> None:
    """`note_value` for the last aspect.

    `moving` counts each action's steps that change the state.
    """
    mark = 1
    for action in range(guide[_ACTIONS]):
        mark = (mark + min(1, moving[action])) * _ROOT % _PRIME
    note_value(guide, guide[_ASPECTS] - 1, mark, path, length)


def _slot(guide: Numbers, aspect: int, mark: int) -> int:
    """Where an aspect's hash table has the situation with a mark, or room for it."""
    table = aspect + _TABLE
    slot = mark % _SLOTS
    while guide[table + slot] != 0 and guide[guide[table + slot] + _MARK] != mark:
        slot = (slot + 1) % _SLOTS
    return table + slot


def visit_score(guide: Numbers, number: int, mark: int) -> int:
    """The logarithm of the visits to a situation.

    The score of a state is the sum over its variables.
    """
    situation = guide[_slot(guide, _aspect(guide, number), mark)]
    bits = 0
    while situation != 0 and guide[situation + _VISITS] >> bits > 0:
        bits += 1
    return bits


def note_value(guide: Numbers, number: int, mark: int, path: Numbers, length: int) -> None:
    """Count a visit to a situation of an aspect, after the first `length` numbers of a path."""
    aspect = _aspect(guide, number)
    slot = _slot(guide, aspect, mark)
    situation = guide[slot]
    if situation == 0:
        if length > _LONGEST or guide[aspect + _KNOWN] == _MAX_SITUATIONS:
            return
        situation = _situation(aspect, guide[aspect + _KNOWN])
        guide[aspect + _KNOWN] += 1
        guide[slot] = situation
        guide[situation + _MARK] = mark
        guide[situation + _LENGTH] = length
    guide[situation + _VISITS] += 1
    if length <= guide[situation + _LENGTH]:
        guide[situation + _LENGTH] = length
        for i in range(length):
            guide[situation + _PATH + i] = path[i]


def weighted_action(guide: Numbers, moving: Numbers) -> int:
    """Choose one of the actions that have a step in `moving`. There must be one."""
    least = 1 << 62
    for action in range(guide[_ACTIONS]):
        if moving[action] > 0:
            least = min(least, guide[_action(action) + _DRAWN])
    total = 0
    chosen = 0
    for action in range(guide[_ACTIONS]):
        if moving[action] > 0:
            rarity = 1 + 64 * (1 + least) // (1 + guide[_action(action) + _DRAWN])
            weight = rarity * guide[_action(action) + _SHARE]
            total += weight
            if _below(guide, total) < weight:
                chosen = action
    guide[_action(chosen) + _DRAWN] += 1
    return chosen
