"""Delivers copies of old messages much later: after elections, truncations and restarts."""

from collections.abc import Hashable
from functools import cache
from random import Random

from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.type_hints import field_types

_KINDS_AT_ONCE = 3


def deliver_stale(cluster: ScriptedCluster, n: int, random: Random) -> None:
    """A node receives old messages of a few kinds. Rare kinds are as likely as heartbeats.

    Every node that has ever sent it such a message repeats one, so that together they are a quorum.
    """
    old: dict[Hashable, dict[int, list[int]]] = {}
    for sender in cluster.hosts:
        for number, message in enumerate(cluster.history[sender, n]):
            old.setdefault(kind_of(message), {}).setdefault(sender, []).append(number)
    for kind in random.sample([*old], min(_KINDS_AT_ONCE, len(old))):
        for sender, numbers in old[kind].items():
            cluster.redeliver(sender, n, random.choice(numbers))


def kind_of(message: object) -> Hashable:
    """The class of a message and its flags. A refusal thus differs from a success."""
    kind: type = type(message)
    return kind, *[getattr(message, name) for name in _flags(kind)]


@cache
def _flags(kind: type) -> list[str]:
    return [name for name, declared in field_types(kind).items() if declared is bool]
