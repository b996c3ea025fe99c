"""The traffic and memory that only Raft has. See `conformance/scenarios/resource_use.py`."""

from ionian.conformance.oracles.checks import promise
from ionian.conformance.oracles.commands import commands_in
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.scenarios.contract import stabilized
from ionian.conformance.scenarios.resource_use import (
    BRISK,
    ELECTION_TICKS,
    demand_bounded_memory,
)
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.raft import Members

_HINTS = promise(
    "no-resend-loop", "After a refusal, a leader goes back by at most a term (Raft, section 5.3)."
)
_LEFT_ALONE = promise("removal-time", "A leader stops sending to a node that it has removed.")


@with_settings(**BRISK, pre_vote=False, check_quorum=False)
def followers_lack_the_last_entry(c: RaftCluster) -> None:
    """A leader is elected again, twice. Each time, it alone holds a command."""
    c.elect(1)
    c.propose(1, b"first")
    for _ in range(2):
        c.pass_time(c.ids, 3)
        c.submit(1)
        c.reboot(1)
        c.isolate(1)
        earlier = len(c.history[1, 2])
        c.elect(1)
    c.pass_time(c.ids, 3)
    is_resent = any(b"first" in commands_in(m) for m in c.history[1, 2][earlier:])
    c.demand(not is_resent, "n2 lacks one entry, but n1 sends it the whole log again", _HINTS)


@with_settings(**BRISK, spares=0)
def members_change_and_logs_are_compacted(c: RaftCluster) -> None:
    """A learner is added and removed, over and over."""
    leader, voter, other = stabilized(c)

    def change() -> None:
        for learners in ((other,), ()):
            c.change_members(leader, (leader, voter), learners)
            c.pass_time(c.ids, 3)
        c.compact(leader)
        c.pass_time(c.ids, 1)

    demand_bounded_memory(c, leader, change, Members, "compacted configurations")
    c.pass_time(c.ids, 3 * ELECTION_TICKS)
    c.cut(leader, other)
    c.pass_time((leader, voter), 2)
    is_removed = other not in c.hosts[leader].applied_members.nodes
    wrong = f"n{leader} removed n{other} three timeouts ago, but still sends to it"
    c.demand(not (is_removed and c.links[leader, other]), wrong, _LEFT_ALONE)


RESOURCE_USE = (
    followers_lack_the_last_entry,
    members_change_and_logs_are_compacted,
)
"""The runs, for three nodes."""
