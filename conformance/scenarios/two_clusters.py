"""Runs two differently configured clusters in one process, as a server with two groups does.

State that nodes share by mistake, such as a cache of quorums, then reaches the wrong cluster.
"""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from ionian.conformance.scenarios.cluster import ScriptedCluster, hurried
from ionian.conformance.scenarios.quorums import Weighted
from ionian.conformance.scenarios.situations import elect_among, pass_time, reboot, rest

_SMALL, _LARGE = 2, 1 << 20


def two_clusters(c: ScriptedCluster) -> None:
    """A second cluster in this process has the same node ids, but other settings.

    It acts before each step of the checked cluster, so it is the first and the latest writer of
    any shared state. In the second round it has another size, too.
    """
    nodes = len(c.hosts)
    for size in (nodes, 1 if nodes > 1 else 3):
        with hurried():
            other = type(c)(size, **_other_settings(c, size))
        for step in (_elect, _serve):
            # The other cluster has no checker, so an error in it could not be explained.
            with suppress(Exception):
                step(other)
            step(c)
        reboot(c, 1)


def _elect(c: ScriptedCluster) -> None:
    if c.has_roles:
        elect_among(c, rest(c), 1)


def _serve(c: ScriptedCluster) -> None:
    for n in rest(c)[:2]:
        c.propose(n)
        c.read(n)
    pass_time(c, rest(c), 2)


def _other_settings(c: ScriptedCluster, nodes: int) -> dict[str, Any]:
    settings = c.play().settings.copy()
    for name, value in settings.items():
        if isinstance(value, bool):
            settings[name] = not value
        elif name.endswith("_ticks"):
            settings[name] = 3 * value
        elif isinstance(value, int) and name.startswith("max_"):
            settings[name] = _LARGE if value < 100 else _SMALL
    if hasattr(c.hosts[1].config, "quorums"):
        settings["quorums"] = Weighted((nodes, *[1] * (nodes - 1)))  # n1 alone is a quorum
    return settings
