"""Progress: correct clusters serve their clients in every world, and stuck ones are found and
explained.
"""

import asyncio
from contextlib import nullcontext
from itertools import combinations, permutations
from random import Random
from types import SimpleNamespace

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.oracles.liveness import Clients, Stuck, World, draw_world
from ionian.conformance.paxos import PaxosCluster
from ionian.conformance.raft import RaftCluster
from ionian.conformance.scenarios.outcome import Failure
from ionian.conformance.scenarios.random_runs.single_events import RandomEvents
from ionian.impl.liveness_oracle.adapter import Leadership
from ionian.impl.liveness_oracle.oracle import LivenessOracle
from ionian.impl.multi_paxos import Node
from ionian.impl.multi_paxos import node as multi_paxos_node
from ionian.impl.paxos.acceptor import Acceptor
from ionian.impl.raft import Raft, core, election, replication
from ionian.impl.raft.messages import RequestVote, VoteReply
from ionian.report.implementations.conformance import text

pytestmark = pytest.mark.inside

WORLDS = [
    World(),
    World(down=(1,)),
    World(down=(1,), late=True, in_flight_lost=True),
    World(cut=(1, 2)),
    World(bad_link=(2, 1)),
    World(slow_disk=1),
    World(slow_clock=2),
]


@pytest.mark.parametrize(
    "cluster", [RaftCluster, PaxosCluster, MultiPaxosCluster], ids=lambda c: c.protocol
)
@pytest.mark.parametrize("world", WORLDS, ids=repr)
def test_a_correct_cluster_serves_its_clients(cluster, world):
    c = cluster(nodes=3)
    c.patience //= 5
    c.recover(world)
    assert all(host.node is not None and host.completed for host in c.hosts.values())


@pytest.mark.parametrize(
    "settings",
    [{"pre_vote": p, "check_quorum": q} for p in (True, False) for q in (True, False)],
    ids=str,
)
def test_raft_serves_its_clients_though_a_follower_does_not_hear_the_leader(settings):
    for seed in range(5):
        c = RaftCluster(nodes=3, seed=seed, **settings)
        c.elect(1)
        c.recover(World(cut=(1, 2)))


def disturbed(name: str, nodes: int, seed: int):
    """A cluster after a run in which anything happens. Its checker is off."""
    runs, random = IMPLEMENTATIONS[name], Random(f"progress {seed}")
    c = runs.cluster(nodes, seed, **runs.draw_settings(random))
    c.checker = lambda event: None
    chaos = RandomEvents(c, random)
    for _ in range(random.choice([10, 100, 1_000])):
        chaos.event()
    return c


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "nodes"),
    [
        ("raft", 1),
        ("raft", 2),
        ("raft", 3),
        ("raft", 5),
        ("paxos", 3),
        ("multi_paxos", 3),
        ("multi_paxos", 4),
    ],
)
def test_a_correct_cluster_recovers_from_every_run(name, nodes, budget):
    for seed in range(budget // 2):
        disturbed(name, nodes, seed).recover()


@pytest.mark.slow
def test_a_world_leaves_a_quorum_that_can_talk():
    for seed in range(200):
        c = RaftCluster(nodes=1 + seed % 5)
        world = draw_world(Random(seed), c)
        up = [n for n in c.hosts if n not in world.down]
        majorities = combinations(up, len(c.hosts) // 2 + 1)
        assert any(world.outage.cuts.isdisjoint(permutations(q, 2)) for q in majorities)


# --- Bugs that leave a cluster stuck


def own_write_commits_nothing(monkeypatch):
    monkeypatch.setattr(
        core,
        "replication",
        SimpleNamespace(**{**vars(replication), "count_own_write": lambda node: None}),
    )


def transfer_never_ends(monkeypatch):
    def patient(node):
        target = node.transfer_target
        if target is not None and node.progress[target].match_index == node.log.last_index:
            node.transfer_elapsed = 0

    monkeypatch.setattr(replication, "hand_over_when_ready", patient)


def pre_votes_of_other_terms_are_ignored(monkeypatch):
    def request(node, m):
        if not m.pre_vote:
            election.handle_request_vote(node, m)
        elif m.term >= node.current_term:
            granted = (
                node.log.is_up_to_date(m.last_log_index, m.last_log_term)
                and m.term > node.current_term
            )
            node.send_after_write(
                VoteReply(max(node.current_term, 1), node.id, m.sender, granted, True)
            )

    def reply(node, m):
        if not m.pre_vote:
            election.handle_vote_reply(node, m)
        elif node.role is election.PRE_CANDIDATE and m.term >= node.current_term:
            election.count_vote(node, m.sender, m.vote_granted)

    for kind, handler in ((RequestVote, request), (VoteReply, reply)):
        monkeypatch.setitem(core._KINDS, kind, (*core._KINDS[kind][:2], handler))


def only_the_first_batch_is_applied(monkeypatch):
    ready = Raft.ready

    def skipping(node):
        found = ready(node)
        node.handed_index = node.commit_index
        return found

    monkeypatch.setattr(Raft, "ready", skipping)


def a_promise_is_given_once(monkeypatch):
    promise = Acceptor._phase_1b
    monkeypatch.setattr(
        Acceptor,
        "_phase_1b",
        lambda self, m: None if m.ballot == self.state.max_bal else promise(self, m),
    )


def only_the_first_slots_are_applied(monkeypatch):
    to_apply = Node._to_apply

    def skipping(node):
        found = to_apply(node)
        node._handed_index = node.commit_index
        return found

    monkeypatch.setattr(Node, "_to_apply", skipping)
    monkeypatch.setattr(multi_paxos_node, "_MAX_COMMITTED", 2)


def lost_promises() -> PaxosCluster:
    """Node 1 has asked for promises, and all are lost."""
    c = PaxosCluster(3)
    c.propose(1, b"x")
    c.work(1)
    for a in c.hosts:
        c.deliver_all(1, a)
        c.work(a)
        c.cut(a, 1)
    return c


BUGS = {
    own_write_commits_nothing: (
        lambda: RaftCluster(3),
        World(down=(3,), slow_disk=1),
        r"n2 accepted a read 1,000 ticks ago, but has still not answered it",
    ),
    transfer_never_ends: (
        lambda: RaftCluster(3),
        World(down=(3,), late=True),
        r"n\d has refused every command for 1,000 ticks: leadership is being transferred to node 3",
    ),
    pre_votes_of_other_terms_are_ignored: (
        lambda: RaftCluster(3),
        World(down=(3,)),
        r"there has been no leader for 1,000 ticks",
    ),
    only_the_first_batch_is_applied: (
        lambda: RaftCluster(3, max_batch_bytes=1),
        World(),
        r"but n1, n2 and n3 have still not applied it",
    ),
    a_promise_is_given_once: (
        lost_promises,
        World(),
        r"n1 accepted a command 1,000 ticks ago, but it still does not know the chosen value",
    ),
    only_the_first_slots_are_applied: (
        lambda: MultiPaxosCluster(3),
        World(),
        r"but n1, n2 and n3 have still not applied it",
    ),
}


@pytest.mark.parametrize("bug", BUGS, ids=lambda m: m.__name__)
def test_a_bug_that_leaves_a_cluster_stuck_is_found(bug, monkeypatch):
    make, world, message = BUGS[bug]
    make().recover(world)
    bug(monkeypatch)
    c = make()
    c.checker = lambda event: None
    with pytest.raises(Stuck, match=message):
        c.recover(world)
    assert c.moves[-1] == ("recover", world)


# --- What a reader sees


def failure_of(c) -> Failure:
    """The failure of a cluster that is stuck."""
    with pytest.raises(Stuck) as caught:
        c.recover(World(in_flight_lost=True, slow_clock=3))
    return Failure(caught.value, c.play(), len(c.moves))


def test_the_report_names_the_event_after_which_the_cluster_could_not_recover(monkeypatch):
    a_promise_is_given_once(monkeypatch)
    failure = failure_of(lost_promises())
    short = shorten(failure, IMPLEMENTATIONS["paxos"])
    assert len(short.play.moves) < len(failure.play.moves)
    assert short.play.moves[-1] == ("recover", World())
    assert short.play.decisive() == len(short.play.moves) - 2
    report = text(short)
    assert "n1 has promised (1, n1)\n    leads (1, n1) (phase 1): promises from " in report
    assert "could recover until this event: Promise(ballot=(1, n1), highest_vote=None) " in report
    assert report.endswith(
        "n1 accepted a command 1,000 ticks ago, but it still does not know the chosen value.\n"
    )
    with pytest.raises(Stuck):
        exec(short.play.as_code(), {})


def test_the_report_names_what_happened_since_clients_were_served(monkeypatch):
    transfer_never_ends(monkeypatch)
    with RaftCluster.hurrying():  # the checker would object first
        c = RaftCluster(3)
    with pytest.raises(Stuck) as caught:
        c.recover(World(down=(3,), late=True))
    report = text(Failure(caught.value, c.play(), 1))
    assert (
        "clients are served until this happens:\n    n3 crashes\n"
        "    n1 is asked to transfer leadership to n3\n" in report
    )
    assert (
        "n1 leads term 1, transfers leadership to n3: log up to 2, committed 2, applied 2" in report
    )
    assert "sees n3: replicate, match_index 2, next_index 3, 0 of 256 in flight" in report


@pytest.mark.parametrize("make", [RaftCluster, MultiPaxosCluster, PaxosCluster])
@pytest.mark.parametrize(
    ("nodes", "world"),
    [(2, World(cut=(1, 2))), (3, World(down=(3,), cut=(1, 2))), (2, World(down=(1,)))],
    ids=str,
)
def test_no_progress_is_demanded_without_a_quorum(make, nodes: int, world: World) -> None:
    """Else a run that is shrunk to fewer nodes fails for this reason, and hides the real one."""
    make(nodes=nodes, seed=4).recover(world)


def test_a_node_may_lag_behind_but_not_apply_other_commands() -> None:
    c = RaftCluster(2)
    c.hosts[1].machine.commands += [b"a", b"a"]
    c.hosts[2].machine.commands += [b"a"]
    Clients(c)._compare()
    c.hosts[2].machine.commands += [b"b"]
    with pytest.raises(Stuck, match="from number 2 on"):
        Clients(c)._compare()


@pytest.mark.parametrize(
    ("deposed_at", "is_excused"), [({4}, True), ({5}, False), ({6}, False), ({4, 8}, False)]
)
def test_a_rival_may_depose_a_new_leader_only_in_the_next_tick(deposed_at, is_excused):
    """Each command takes three ticks, and the first leader is elected during the first command."""
    oracle = LivenessOracle(RaftCluster(3).subject())
    elections = {1, *deposed_at}
    oracle.adapter.leadership = lambda: Leadership(sum(t <= oracle._now for t in elections), 1)

    async def command():
        oracle._now += 3

    oracle.demand_commands = command
    with nullcontext() if is_excused else pytest.raises(Stuck, match="was deposed"):
        asyncio.run(oracle.demand_lasting_leader())
