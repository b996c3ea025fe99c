"""Compares every variable of a Raft cluster with the spec.

The checker itself compares only what an event can have changed.
"""

from ionian.conformance.oracles.violation import NO_MESSAGE, Difference
from ionian.conformance.raft import RaftCluster
from ionian.conformance.raft.refinement.mapping import NodeState
from ionian.model_check.shared.given_steps.run import Run
from ionian.spec.raft import Role


def all_differences(cluster: RaftCluster) -> list[Difference]:
    """What differs in any variable of any node, and in the messages."""
    comparison, run, checker = cluster.checker.comparison, cluster.checker.run, cluster.checker
    found: list[Difference] = []
    for s in checker.nodes.values():
        comparison.note(s, 1)
        found += comparison.of_node(s) + _without_role(
            run, s, [t.node for t in checker.nodes.values()]
        )
    if len(checker.nodes) > 1:
        under_way = [m for waiting in cluster.links.values() for m in waiting]
        found += [
            Difference(v, "", NO_MESSAGE, m)
            for v, m in checker.translation.translate_all(under_way)
            if m not in run.peek(v)
        ]
    return found


def _without_role(run: Run, s: NodeState, nodes: list[object]) -> list[Difference]:
    """The variables of candidates and leaders must have their default at all other nodes."""
    n, found = s.node, []
    if s.view.role is not Role.CANDIDATE and run.peek("votes_granted", n):
        found.append(
            Difference("votes_granted", repr(n), run.value("votes_granted", n), frozenset())
        )
    if s.view.role is not Role.LEADER:
        keys = [(name, p) for name in ("next_index", "match_index") for p in nodes]
        found += [
            Difference(name, f"{n!r}, {p!r}", run.peek(name, n, p), 0)
            for name, p in keys
            if run.peek(name, n, p) != 0
        ]
    return found
