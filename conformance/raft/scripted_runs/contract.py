"""Scripted runs for what the Raft paper and `Config` guarantee beyond safety.

See `conformance/scenarios/contract.py`.
"""

from contextlib import suppress
from functools import partial

from ionian.conformance.oracles.checks import (
    Check,
    liveness,
    promise,
    safety,
    time_bound,
)
from ionian.conformance.oracles.commands import commands_in
from ionian.conformance.oracles.liveness import World, leadership
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.refinement.rules.peer_state import OWN_COPY
from ionian.conformance.raft.scripted_runs.failing_calls import storage_or_clock_fails
from ionian.conformance.scenarios.contract import CONTRACT_RUNS as OF_LOGS
from ionian.conformance.scenarios.contract import (
    LONG,
    demand_any_commands,
    demand_backpressure,
    demand_deaf_leader_is_replaced,
    demand_no_hidden_work,
    demand_recovery,
    demand_single_answers,
    elected,
    stabilized,
)
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.conformance.scenarios.worst_case_caller import LaxStorage
from ionian.impl.raft import (
    Entries,
    Members,
    MemoryStorage,
    Raft,
    RaftError,
    Snapshot,
    Storage,
    StorageError,
)
from ionian.impl.raft.messages import InstallSnapshot
from ionian.spec.raft import Node

_LEASE = 16

MATCH_IS_HIGHEST = time_bound(
    "commit-time",
    (
        "A leader's matchIndex is the highest entry known to be on the follower, "
        "and never falls (Raft, Figure 2)."
    ),
)
_OWN_COPY_COUNTS = time_bound(
    "commit-time",
    "A leader's own copy counts as soon as its write ends (dissertation, section 10.2.1).",
)
_STEPS_DOWN = promise(
    "check-quorum", "With check_quorum, such a leader steps down (dissertation, section 6.2)."
)
_GIVES_UP = time_bound(
    "transfer-ends",
    "A leader gives up a transfer after an election timeout (dissertation, section 3.10).",
)
_FULL_WINDOW = promise("max-inflight", "A leader waits while its window is full.")
_FREED_WINDOW = promise("max-inflight", "An acknowledgement frees all batches that it covers.")
_REPAIRS = time_bound(
    "first-attempt", "A leader sends heartbeats and repeats lost entries, also under load."
)
_APPLIED_ONCE = safety(
    "applied-once", "Each entry is applied once (requirement 3 of the caller's contract)."
)
_ANY_IDS = liveness("any-ids", "Members have any ids that Config accepts.")
_NEEDS_SNAPSHOT = safety(
    "applied-once", "A node starts from a compacted log only with its snapshot."
)
_ANY_STATE = safety("any-commands", "The state in a snapshot is any bytes.")
_RENEWS = promise("lease-reads", "Reads renew a lease, with a few entries for each lease.")
_NAMES_LEADER = promise("only-leaders-accept", "A follower refuses a transfer with NotLeader.")


def _commit_index(c: RaftCluster) -> int:
    node = c.hosts[1].node
    return 0 if node is None else node.commit_index


def demand_commit(c: RaftCluster, rule: Check) -> None:
    """Node 1, the leader, must commit what a majority has acknowledged.

    It has time until the end of its next tick.
    """
    c.tick(1)
    c.talk([1])
    held = [
        c.hosts[1].disk.storage.last_index(),
        *(c.checker.run.peek("match_index", Node(0), Node(n - 1)) for n in c.others(1)),
    ]
    index, found = sorted(held)[len(held) // 2], _commit_index(c)
    c.demand_by_now(
        lambda: _commit_index(c) >= index,
        f"n1 has commit_index {found}, but a majority has acknowledged the entries up to {index}",
        rule,
        partial(c.pass_time, c.ids, 1),
    )


def old_acknowledgement(c: RaftCluster) -> None:
    """A follower's acknowledgements arrive in the wrong order. The older one has no effect.

    Then the batches do so too, and the follower's host holds the early ones.
    """
    c.elect(1)
    for _ in range(2):
        c.submit(1)
        c.receive(1, 2, count=1)
    c.deliver(2, 1, 1)
    c.deliver(2, 1)
    c.round_trip(1, 3)
    demand_commit(c, MATCH_IS_HIGHEST)
    c.calm(3)
    c.hold_early_batches()
    for _ in range(3):
        c.submit(1)
    for position in reversed(range(len(c.links[1, 2]))):
        c.deliver(1, 2, position)
    c.answer(1, 2)
    demand_commit(c, MATCH_IS_HIGHEST)


def refusal_after_an_acknowledgement(c: RaftCluster) -> None:
    """What a follower has acknowledged still counts after it refuses a later entry.

    It refuses because the entry between the two was lost.
    """
    c.elect(1)
    c.propose(1)
    c.round_trip(1, 2)
    c.submit(1)
    c.lose(1, 2)
    c.propose(1)
    c.round_trip(1, 2)
    c.work(1)
    c.receive(1, 3, count=1)
    c.deliver_all(3, 1)
    demand_commit(c, MATCH_IS_HIGHEST)


def own_copy_is_not_written(c: RaftCluster) -> None:
    """A follower has acknowledged an entry that the leader is still writing."""
    c.elect(1)
    c.propose(1)
    c.begin(1)
    c.receive(1, 2, count=1)
    c.deliver(2, 1)
    found, written = _commit_index(c), c.hosts[1].disk.storage.last_index()
    c.demand(
        found <= written,
        f"n1 has commit_index {found}, but a majority has on its disks only the entries up "
        f"to {written}",
        OWN_COPY,
    )
    demand_commit(c, _OWN_COPY_COUNTS)


@with_settings()
def leader_without_a_majority(c: RaftCluster) -> None:
    """The leader hears from one node too few."""
    leader, *followers = stabilized(c)
    c.pass_time([leader, *followers[: len(followers) // 2 - 1]], LONG)
    c.demand(
        c.role(leader) != "leader",
        f"n{leader} has heard from no majority for {LONG} ticks, but is still the leader",
        _STEPS_DOWN,
    )


@with_settings()
def slow_transfer(c: RaftCluster) -> None:
    """The successor's snapshot is in flight for a long time."""
    leader, *followers, other = stabilized(c)
    c.propose(leader)
    c.pass_time([leader, *followers], 2)
    c.compact(leader)
    c.cut(leader, other)
    c.transfer(leader, other)
    for _ in range(LONG // 2):
        c.tick(leader)
        c.talk(c.ids, waiting=[InstallSnapshot])

    def tick() -> None:
        c.call([("tick", n) for n in c.ids])
        c.talk(c.ids, waiting=[InstallSnapshot])

    c.demand_by_now(lambda: c.propose(leader), f"n{leader} still refuses commands", _GIVES_UP, tick)


@with_settings(max_uncommitted_bytes=40, max_inflight=2)
def silent_followers(c: RaftCluster) -> None:
    """The leader limits what it accepts, and what it sends.

    Acknowledgements are lost; after later ones, it has as much room as before.
    """
    sent = []
    for _ in range(2):
        n = demand_backpressure(c, "max_uncommitted_bytes")
        links = [{tuple(commands_in(m)) for m in waiting} - {()} for waiting in c.links.values()]
        sent.append(max(map(len, links)))
        c.demand(
            sent[-1] <= 2,
            f"n{n} has sent a follower {sent[-1]} unanswered batches; max_inflight is 2",
            _FULL_WINDOW,
        )
        for follower in c.others(n):
            c.tell(n, follower)
        c.isolate(n)
        c.pass_time(c.ids, 4)
    c.demand(
        sent[0] <= sent[1],
        f"n{n}'s window has shrunk from {sent[0]} batches to {sent[1]}",
        _FREED_WINDOW,
    )


@with_settings(heartbeat_ticks=2, max_inflight=1)
def losses_under_load(c: RaftCluster) -> None:
    """A command arrives before each tick. The first AppendEntries are lost, and no others."""
    leader, *_ = stabilized(c)
    before = leadership(c)
    c.propose(leader, b"first")
    c.work(leader)
    c.isolate(leader)

    def tick() -> None:
        c.propose(leader)
        c.pass_time(c.ids, 1)

    def has_ended() -> bool:
        return leadership(c) != before or b"first" in c.hosts[leader].machine.commands

    for _ in range(LONG // 2):
        tick()
    late = f"n{leader} did not repair the loss while it was busy"
    c.demand_by_now(has_ended, late, _REPAIRS, tick)
    c.demand(leadership(c) == before, late, _REPAIRS)


@with_settings(lease_ticks=_LEASE)
def only_reads(c: RaftCluster) -> None:
    """A read arrives in each tick, for longer than a lease. A last one comes much later."""
    leader, *_ = stabilized(c)
    host, waits = c.hosts[leader], []
    first = host.disk.storage.last_index()
    for _ in range(2 * _LEASE):
        answered = len(host.answered)
        c.submit_read(leader)
        waits.append(len(host.answered) == answered)
        c.pass_time(c.ids, 1)
    late = sum(waits[_LEASE // 2 :])
    c.demand(not late, f"n{leader} hears all nodes, but had no lease for {late} reads", _RENEWS)
    c.pass_time(c.ids, _LEASE // 2)
    c.read(leader)
    c.pass_time(c.ids, _LEASE)
    entries = host.disk.storage.last_index() - first
    c.demand(entries <= 12, f"n{leader} has appended {entries} entries in under 4 leases", _RENEWS)
    demand_single_answers(c)


@with_settings(pre_vote=False, check_quorum=False)
def leader_that_cannot_receive(c: RaftCluster) -> None:
    """One follower still hears the leader. The other one does not, and asks it for a vote."""
    demand_deaf_leader_is_replaced(c)


@with_settings(election_ticks=3, pre_vote=False, check_quorum=False)
def candidate_is_refused(c: RaftCluster) -> None:
    """If the node gives up, only its role changes. Its caller must hear of that, too."""
    c.elect(1)
    c.replicate(1, (1, 2))
    c.isolate(3)
    c.campaign(3)
    c.round_trip(3, 1, 2)
    demand_no_hidden_work(c, 3)


@with_settings()
def transfer_at_a_follower(c: RaftCluster) -> None:
    """An operator asks the wrong node for a transfer, and must learn the right one."""
    leader, follower, target = stabilized(c)
    node, named = c.hosts[follower].node, None
    assert node is not None, "no node has crashed"
    try:
        node.transfer_leadership(target)
    except RaftError as error:
        named = getattr(error, "leader", None)
    c.demand(named == leader, f"n{follower} does not refer its caller to n{leader}", _NAMES_LEADER)


class _SnapshotAhead(LaxStorage):
    """A storage that has written a snapshot, and not yet deleted the entries in it."""

    def __init__(self, storage: Storage, snapshot: Snapshot) -> None:
        super().__init__(storage)
        self._snapshot = snapshot

    def snapshot(self) -> Snapshot:
        return self._snapshot


@with_settings()
def snapshot_ahead_of_compaction(c: RaftCluster) -> None:
    """A node starts from a storage that still holds the entries which its snapshot covers."""
    host = c.hosts[stabilized(c)[0]]
    storage, index = host.disk.storage, host.applied_index
    ahead = _SnapshotAhead(storage, Snapshot(index, storage.term(index), b""))
    found = Raft(host.config, ahead, lambda _: 0, clock=float).commit_index
    c.demand(
        found == index,
        f"n{host.id} starts with commit_index {found}, but its snapshot ends at {index}",
        _APPLIED_ONCE,
    )


@with_settings()
def snapshot_is_missing_at_a_start(c: RaftCluster) -> None:
    """A node starts from a compacted storage that cannot provide its snapshot at the moment."""
    host = c.hosts[stabilized(c)[0]]
    c.compact(host.id)
    storage = LaxStorage(host.disk.storage)
    storage.calls_until_lack = 0
    with suppress(StorageError):
        found = Raft(host.config, storage, lambda _: 0, clock=float).commit_index
        wrong = f"n{host.id} starts with commit_index {found}, before the start of its log"
        c.demand(found >= storage.first_index() - 1, wrong, _NEEDS_SNAPSHOT)


@with_settings()
def state_that_looks_like_members(c: RaftCluster) -> None:
    """A state machine's snapshot begins like a configuration. Its next one does not."""
    host, storage = c.hosts[stabilized(c)[0]], MemoryStorage()
    assert host.node is not None, "it leads"
    storage.append(Entries(1, [1, 1], [b"", b""]))
    for index, state in enumerate([Members((7, 8)).encode() + b"state", b"state"], 1):
        found = storage.compact(index, host.node.snapshot_data(host.applied_index, state)).state
        c.demand(found == state, f"the snapshot of {state!r} has the state {found!r}", _ANY_STATE)


@with_settings()
def values_of_a_replica(c: RaftCluster) -> None:
    """A second cluster has large ids and changing members. Its commands are binary, and repeat.

    All other runs count their members from 1, and give each command a number of its own.
    """
    ids = (70, 2**63 - 1, 9, 300)
    other = c.with_ids(ids, spares=1)
    leader = elected(c, other)
    other.change_members(leader, ids[:-1], ids[-1:])
    other.pass_time(ids, 6)
    for n in (leader, ids[-1]):
        demand_any_commands(c, other, n)
    demand_recovery(c, other, World(brief=True), _ANY_IDS)


CONTRACT_RUNS = {
    3: (
        own_copy_is_not_written,
        leader_without_a_majority,
        silent_followers,
        *OF_LOGS,
        values_of_a_replica,
        only_reads,
        transfer_at_a_follower,
        leader_that_cannot_receive,
        snapshot_is_missing_at_a_start,
        state_that_looks_like_members,
        candidate_is_refused,
        storage_or_clock_fails,
    ),
    5: (
        old_acknowledgement,
        refusal_after_an_acknowledgement,
        leader_without_a_majority,
        losses_under_load,
        snapshot_ahead_of_compaction,
        slow_transfer,
    ),
}
"""The runs, by the number of nodes."""
