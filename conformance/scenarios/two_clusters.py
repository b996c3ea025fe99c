"""Runs two differently configured clusters in one process, as a server with two groups does.

State that nodes share by accident, such as a cache of quorums, then reaches the wrong cluster.
"""

from contextlib import suppress
from typing import Any

from ionian.conformance.oracles.checks import (
    safety,
)
from ionian.conformance.oracles.liveness import leader_of
from ionian.conformance.oracles.violation import ContractViolation
from ionian.conformance.scenarios.cluster import ScriptedCluster, hurried
from ionian.conformance.scenarios.extras.calls import extra_calls
from ionian.conformance.scenarios.random_runs.quorums import Weighted
from ionian.impl.options import options_of
from ionian.impl.simulation.cluster import CONFIGS
from ionian.model_check.traces.reasons import Reason

_SMALL, _LARGE = 2, 1 << 20
_SEPARATE = safety(
    "separate-clusters",
    "Clusters in one process do not affect each other.",
    of=("raft", "multi-paxos", "paxos"),
)


def two_clusters(c: ScriptedCluster) -> None:
    """A second cluster in this process has the same node ids, but other settings.

    It starts and acts before each step of the checked cluster, so it is the first and the latest
    writer of any shared state. The checked cluster must send just what it sends alone.
    """
    nodes = len(c.hosts)
    for step, size in ((_elect, nodes), (_serve, nodes), (_fail_over, 1 if nodes > 1 else 3)):
        with hurried():
            other = type(c)(size, variant=c.variant, **_other_settings(c, size))
        # The other cluster has no checker, so an error in it could not be explained.
        with suppress(Exception):
            _elect(other)
            other.propose(other.ids[0])
            other.calm(3)
        with extra_calls(c):
            step(c)
    alone = _sent_alone(c)
    # Code with a random generator of its own differs from itself, too.
    if alone != repr(c.sent) and all(_sent_alone(c) == alone for _ in range(3)):
        wrong = "the same events cause other messages if the second cluster is absent"
        reason = Reason(wrong, _SEPARATE)
        raise ContractViolation(c.checker.events, "the run ends", reason=reason)


def _sent_alone(c: ScriptedCluster) -> str:
    with hurried():
        alone = c.play().cluster()
    alone.call(c.moves)
    return repr(alone.sent)


def _fail_over(c: ScriptedCluster) -> None:
    """The leader hears nobody, and its successor waits for its lease."""
    if leader := leader_of(c):
        c.pass_time([leader], 2 * c.hosts[leader].config.election_ticks + 1)
        c.submit(leader)
        c.deliver_all(leader, c.ids[(c.ids.index(leader) + 1) % len(c.ids)])
        c.isolate(leader)
        others = c.others(leader) or [leader]
        c.propose(c.elect_among(others))
        c.pass_time(others, 2 + c.hosts[leader].config.lease_ticks)
    _serve(c)


def _elect(c: ScriptedCluster) -> None:
    if c.has_roles:
        c.elect_among(c.ids, c.ids[0])


def _serve(c: ScriptedCluster) -> None:
    for n in c.ids[:2]:
        c.call([(name, n) for name in ("read", *["propose"] * 3, *c.optional_events())])
    c.pass_time(c.ids, 2)


def _other_settings(c: ScriptedCluster, nodes: int) -> dict[str, Any]:
    settings = c.play().settings.copy()
    for name, value in settings.items():
        if isinstance(value, bool):
            settings[name] = not value
        elif name in ("max_drift", "max_clock_error"):
            settings[name] = 0 if value else 0.5
        elif name == "lease_ticks":
            settings[name] = 7 if value > 7 else 20
        elif name.endswith("_ticks"):
            settings[name] = 3 * value
        elif isinstance(value, int) and name.startswith("max_"):
            settings[name] = _LARGE if value < 100 else _SMALL
    if c.protocol == "raft" and settings.pop("spares", None) is None:
        settings["spares"] = 0
    for name, option in options_of(CONFIGS[c.protocol]).items():
        if option.feature == "members":  # Config may refuse it if the members are fixed
            settings.pop(name, None)
    for name in ("phase_1_quorum", "phase_2_quorum", *(["ids"] if nodes != len(c.ids) else [])):
        settings.pop(name, None)
    if hasattr(c.hosts[c.ids[0]].config, "quorums") and "ids" not in settings:
        settings["quorums"] = Weighted((nodes, *[1] * (nodes - 1)))  # n1 alone is a quorum
    return settings
