"""Scripted runs for elections: whom a node ignores, and when its own promise counts."""

from ionian.conformance.multi_paxos.cluster import MultiPaxosCluster
from ionian.conformance.oracles.checks import promise
from ionian.conformance.scenarios.contract import (
    LONG,
    READ_ENDS,
    demand_deaf_leader_is_replaced,
    stabilized,
)
from ionian.conformance.scenarios.duel import demand_end_of_duel
from ionian.conformance.scenarios.random_runs.quorums import Weighted
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.multi_paxos.messages import Accept, VotedUpTo

_BRISK = {"election_ticks": 3, "heartbeat_ticks": 1}
_YIELDS = promise(
    "ignore-candidates", "A node ignores a candidate only for a leader, and only if its clock runs."
)


def _stand(c: MultiPaxosCluster, n: int) -> None:
    """Only this node's clock ticks, until it has sent a Prepare."""
    c.tick_until(n, lambda: c.role(n) == "candidate")
    c.work(n)


def _demand_win(c: MultiPaxosCluster, n: int, voter: int, requests: int = 1) -> None:
    """Only this node's clock ticks, and it asks one voter this many times. Then all hear of it."""
    _stand(c, n)
    c.talk((n, voter))
    for _ in range(requests - 1):
        c.tick_until(n, lambda: c.role(n) == "leader" or c.hosts[n].has_work())
        c.talk((n, voter))
    c.demand(c.role(n) == "leader", f"n{voter} ignores candidate n{n}", _YIELDS)
    c.calm(3)


@with_settings(**_BRISK)
def only_candidates_tick(c: MultiPaxosCluster) -> None:
    """A caller elects one node after the other, by ticking only that node."""
    _stand(c, 1)
    c.tick(1)
    c.isolate(1)
    for n, voter in ((2, 3), (3, 1), (1, 3), (2, 1)):
        _demand_win(c, n, voter)


@with_settings(**_BRISK)
def clocks_stop_after_an_election(c: MultiPaxosCluster) -> None:
    """All clocks run until the first election. Then only that of the next candidate does."""
    for n in c.ids:
        c.tick(n)
    _demand_win(c, 1, 2)
    _demand_win(c, 3, 2, requests=2)


@with_settings(**_BRISK)
def candidate_votes_for_a_leader(c: MultiPaxosCluster) -> None:
    """A candidate first hears of a higher ballot by an Accept. Then its late promise arrives."""
    _stand(c, 1)
    c.tell(1, 2)
    c.lead(3, 2)
    c.cut(3, 1)
    c.propose(3)
    c.tell(3, 1)
    c.tell(2, 1)
    c.submit(1)


@with_settings(**_BRISK)
def candidate_right_after_an_election(c: MultiPaxosCluster) -> None:
    """A follower has had a tick only under an earlier ballot. It must still keep its leader."""
    c.lead(1, 2)
    c.calm(2)
    c.tick(2)
    c.tick(1)
    c.calm(2)
    c.reboot(1)
    c.lead(1, 2)
    c.calm(2)
    _stand(c, 3)
    c.tell(3, 2)


@with_settings(**_BRISK, check_quorum=False)
def leader_that_cannot_receive(c: MultiPaxosCluster) -> None:
    """One follower still hears the leader. The other one does not, and asks it for a promise."""
    demand_deaf_leader_is_replaced(c)


@with_settings(**_BRISK)
def busy_leader_hears_only_votes(c: MultiPaxosCluster) -> None:
    """The answers to a leader's roll calls are slow. It must stay, because the votes arrive."""
    leader, *_ = stabilized(c)
    for _ in range(4 * _BRISK["election_ticks"]):
        c.call([("propose", leader), ("tick", leader)])
        c.talk(c.ids, waiting=[VotedUpTo])


@with_settings(**_BRISK, check_quorum=False)
def far_lower_ballot(c: MultiPaxosCluster) -> None:
    """A candidate must learn from a refusal how high its next ballot has to be."""
    for _ in range(40):
        c.reboot(2)
        _stand(c, 2)
    c.isolate(2)
    c.lead(1, 2)


@with_settings(**_BRISK, quorums=Weighted((3, 1, 1)))
def candidate_is_a_quorum(c: MultiPaxosCluster) -> None:
    """A node that needs no other promise starts an election during an earlier write."""
    c.read(1)
    c.begin(1)
    c.tick_until(1, lambda: c.role(1) == "candidate")
    c.finish(1)
    c.submit(1)


@with_settings(**_BRISK, check_quorum=False, lax=True)
def elected_without_its_own_promise(c: MultiPaxosCluster) -> None:
    """A candidate wins before `advance`, and alone has a vote in the last slot. Then it reads.

    A lax caller delays only some calls of `advance`.
    """
    for _ in range(6):
        c.lead(1, 2)
        c.calm(4)
        c.propose(1)
        c.begin(1)
        c.receive(1, 3)
        c.reboot(1)
        c.isolate(1)
        _stand(c, 3)
        c.answer(3, 1, 2)
        answered = len(c.hosts[3].answered)
        c.read(3)
        c.pass_time(c.ids, 4)
        _demand_answer(c, 3, answered)


def _demand_answer(c: MultiPaxosCluster, n: int, earlier: int) -> None:
    def is_done() -> bool:
        return len(c.hosts[n].answered) > earlier

    def tick() -> None:
        c.read(n)
        c.pass_time(c.ids, 1)

    for _ in range(LONG):
        if not is_done():
            tick()
    c.demand_by_now(is_done, f"n{n} has answered no read for {LONG} ticks", READ_ENDS, tick)


@with_settings(check_quorum=False)
def leaders_duel(c: MultiPaxosCluster) -> None:
    """Each of two leaders proposes just before the other one hears of its refusal."""
    for n in (1, 2):
        c.lead(n, 3)
    demand_end_of_duel(c, Accept, lambda: any(host.machine.commands for host in c.hosts.values()))


@with_settings(**_BRISK)
def candidate_after_a_slow_election(c: MultiPaxosCluster) -> None:
    """A leader has waited for a whole timeout for its promise. It must still ignore a candidate."""
    for _ in range(4):  # in some of these elections, its timer has not restarted meanwhile
        c.reboot(1)
        _stand(c, 1)
        c.pass_time([1], _BRISK["election_ticks"])
        c.ask(1, 2)
        c.tick(1)
        c.tell(1, 3)
        _stand(c, 3)
        c.tell(3, 1)


@with_settings(**_BRISK, max_batch_bytes=1)
def lagging_candidate_is_needed(c: MultiPaxosCluster) -> None:
    """A candidate lacks many batches. Its voter is up to date, but never starts an election."""
    c.lead(1, 2)
    for _ in range(4):
        c.choose(1, 2)
    c.tell(1, 2)
    c.reboot(2)
    c.tick(2)
    c.lead(3, 2)


@with_settings(**_BRISK, max_batch_bytes=1)
def only_a_lagging_candidate_ticks(c: MultiPaxosCluster) -> None:
    """Its voter is up to date, but has never had a tick, and so will start no election."""
    c.lead(1, 2)
    for _ in range(4):
        c.choose(1, 2)
    c.isolate(3)
    _demand_win(c, 3, 2)


@with_settings(**_BRISK, check_quorum=False)
def candidate_asks_again_after_a_vote(c: MultiPaxosCluster) -> None:
    """Between its promises to n3, n2 replaces a vote: first as a leader, and then as a follower."""
    c.lead(1, 2)
    c.choose(1, 2)
    c.isolate(1)
    c.lead(3, 2)
    c.crash(3)
    c.lead(2, 1)
    c.work(2)
    c.isolate(3)
    c.restart(3)
    c.lead(3, 2)
    c.tell(3, 2)
    c.reboot(3)
    c.lead(3, 2)


ELECTION_SCENARIOS = (
    only_candidates_tick,
    clocks_stop_after_an_election,
    candidate_right_after_an_election,
    candidate_votes_for_a_leader,
    leader_that_cannot_receive,
    busy_leader_hears_only_votes,
    far_lower_ballot,
    candidate_is_a_quorum,
    elected_without_its_own_promise,
    leaders_duel,
    candidate_after_a_slow_election,
    lagging_candidate_is_needed,
    only_a_lagging_candidate_ticks,
    candidate_asks_again_after_a_vote,
)
"""The runs, for three nodes."""
