"""Divides the roles of Single-Decree Paxos among the nodes of a run.

If each node has every role, the three lists of a Config are equal, and code that confuses them
works. A node's learner then also hides that its proposer never learns the value.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from random import Random
from typing import Any

from ionian.conformance.scenarios.cluster import ROLES
from ionian.conformance.scenarios.random_runs.quorums import Weighted, draw_sizes


def draw_roles(random: Random, ids: Sequence[int]) -> dict[str, tuple[int, ...]]:
    """The nodes of each role, in any order. Each node has a role, but there may be no learner."""
    nodes = random.sample(ids, len(ids))
    # Most bugs need two proposers that compete, and a quorum of several acceptors.
    proposers = nodes[: random.choice([1, 2, 2, 2, 2, 3])]
    others = nodes[len(proposers) :]
    if others and random.random() < 0.3:  # each node has one role
        count = max(1, len(others) - random.choice([0, 1, 1, 2]))
        acceptors = others[:count]
        learners = others[count:]
    else:
        acceptors = random.sample(nodes, max(1, len(nodes) - random.choice([0, 0, 1, 1, 2])))
        learners = [n for n in ids if random.random() < 0.4 or n not in proposers + acceptors]
    return dict(zip(ROLES, map(tuple, (proposers, acceptors, learners)), strict=True))


def with_roles(random: Random, settings: Mapping[str, Any], ids: Sequence[int]) -> dict[str, Any]:
    """The settings with random roles, and with quorums that fit their acceptors."""
    roles = draw_roles(random, ids)
    acceptors = roles["acceptors"]
    found = {**settings, **roles}
    if isinstance(system := found.get("quorums"), Weighted):
        weights = [system.weights[n - 1] if n in acceptors else 0 for n in ids]
        return found | {"quorums": replace(system, weights=tuple(weights))}
    if "quorums" in found:  # a user's own system may need each node
        return found | {"acceptors": tuple(ids)}
    found.pop("phase_1_quorum", None)
    found.pop("phase_2_quorum", None)
    return found | draw_sizes(random, len(acceptors))


def with_renamed_roles(
    settings: Mapping[str, Any], names: Mapping[int, int | None]
) -> dict[str, Any]:
    """The settings after the nodes have got other ids. A node without one is left out."""
    found = {**settings}
    for role in found.keys() & ROLES:
        found[role] = tuple(names[n] for n in found[role] if names[n] is not None)
    return found
