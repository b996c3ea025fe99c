"""Scripted runs in which a caller does what its contract allows, but no shipped host does.

A refactor may come to rely on a habit of the hosts, such as read contexts that are unique in the
whole cluster. `worst_case_caller.py` breaks such habits in random runs. These runs break the rest.
`tests/conformance/test_freedoms.py` lists each freedom, and counts the runs that use it.
"""

from collections.abc import Sequence
from functools import partial

from ionian.conformance.oracles.liveness import World
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.contract import READ_ENDS, demand_single_answers, stabilized
from ionian.conformance.scenarios.scenario_settings import with_settings


def _read_together(c: ScriptedCluster, readers: Sequence[int], context: bytes) -> None:
    """Each node must answer its read. A command follows, so that this answer becomes stale."""
    accepted = [n for n in readers if c.read(n, context)]
    c.pass_time(c.ids, 4)
    for n in accepted:
        answered = c.hosts[n].answered
        late = f"n{n} has not answered {context!r}, which other nodes use for their own reads"
        tick = partial(c.pass_time, c.ids, 1)
        c.demand_by_now(partial(answered.__contains__, context), late, READ_ENDS, tick)
    c.propose(readers[0])
    c.pass_time(c.ids, 2)


@with_settings()
def nodes_share_contexts(c: ScriptedCluster) -> None:
    """Each node numbers its own reads, so several have the same context. One is even empty."""
    leader, *followers = stabilized(c)
    _read_together(c, followers, b"1")
    _read_together(c, [leader, *followers], b"2")
    _read_together(c, [*followers, leader], b"")
    for n in (*followers, leader):
        _read_together(c, [n], b"3")
    demand_single_answers(c)


@with_settings()
def limits_differ_between_nodes(c: ScriptedCluster) -> None:
    """One node after the other restarts with a smaller `max_batch_bytes`."""
    for n, limit in zip(stabilized(c), (1, 24), strict=False):
        c.restart_with(n, "max_batch_bytes", limit)
        c.propose_batch(c.elect_among(c.ids, first=c.others(n)[0]), 4)
        c.pass_time(c.ids, 4)
    c.recover(World(brief=True))


FREEDOMS_OF_LOGS = (nodes_share_contexts, limits_differ_between_nodes)
"""The runs for Raft and Multi-Paxos, with three nodes."""
