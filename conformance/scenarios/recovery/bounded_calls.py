"""Checks that no call of a node reads more than a few batches of its log.

A node sends no heartbeat during a call. A new leader that first reads a long log is therefore
deposed, and so is its successor. A bound on the total would allow that.

Raft reads its storage, which counts bytes. Multi-Paxos has its log in memory and copies no command,
so there the slots count.
"""

from collections import Counter
from typing import Any

from ionian.conformance.oracles.checks import promise
from ionian.conformance.oracles.describe import describe_event
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.recovery.storage_reads import CountingStorage, count_reads
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.host import events
from ionian.impl.multi_paxos import Log, Prepare, Vote

_BOUNDED_CALLS = promise("bounded-calls", "No call of a node reads more than a few batches.")
_LONG_PROMISES = promise(
    "bounded-calls", "A candidate gets all votes that it lacks, and few that it has."
)
_BATCHES_FOR_A_FOLLOWER = 4
_READ_FOR_A_BATCH = 2
"""A storage does not tell the sizes of its entries, so a node may read twice what it needs."""
_PAGE_SLOTS = 4096
_MAX_SLOTS = 2 * _PAGE_SLOTS
"""An acceptor first measures how far a candidate lags, and then reads a page of its promise."""
_SETTINGS = {"election_ticks": 4, "heartbeat_ticks": 1}
_BATCH_BYTES = 1000
_TICKS = 30
"""Enough for an election, and to send or apply the whole log."""


class ByteBound:
    """Observes the calls of Raft's nodes in `cluster`, and reports to `checked`.

    With `checks_starts`, each page that a start reads has the same bound. A node can keep that only
    if commands have one size, because it cannot know the size of the next one.
    """

    def __init__(
        self,
        cluster: ScriptedCluster,
        checked: ScriptedCluster,
        storages: dict[int, CountingStorage],
        *,
        checks_starts: bool = False,
    ) -> None:
        self._cluster = cluster
        self._checked = checked
        self._storages = storages
        self._checks_starts = checks_starts
        self._counted = Counter[int]()
        self._largest_command = 0

    def __call__(self, event: events.Event) -> None:
        """Check what the node has read in an event."""
        if type(event) is events.Propose:
            self._largest_command = max(self._largest_command, len(event.command))
        elif type(event) is events.ProposeBatch:
            self._largest_command = max(self._largest_command, *map(len, event.commands))
        storage = self._storages[event.host]
        read = storage.bytes_read - self._counted[event.host]
        if not read:
            return
        self._counted[event.host] = storage.bytes_read
        page, storage.largest_read = storage.largest_read, 0
        if isinstance(event, events.Restart):
            read = page if self._checks_starts else 0
        batch = max(self._cluster.hosts[event.host].config.max_batch_bytes, self._largest_command)
        followers = len(self._cluster.hosts) - 1
        most = _READ_FOR_A_BATCH * batch * (1 + _BATCHES_FOR_A_FOLLOWER * followers)
        if read > most:
            _report(self._checked, event, f"{read:,} bytes", most)


def _bound_slots(cluster: ScriptedCluster, checked: ScriptedCluster) -> None:
    """Restart the nodes of Multi-Paxos with logs that count the slots which they return."""
    read = Counter[str]()

    class CountingLog(Log):
        __slots__ = ()

        def commands(self, *arguments: Any, **options: Any) -> list[bytes]:
            found = super().commands(*arguments, **options)
            read["slots"] += len(found)
            return found

        def votes_from(self, *arguments: Any, **options: Any) -> list[Vote]:
            found = super().votes_from(*arguments, **options)
            read["slots"] += len(found)
            return found

        def copy(self) -> Log:
            found = super().copy()
            found.__class__ = CountingLog
            return found

    def observe(event: events.Event) -> None:
        slots = read.pop("slots", 0)
        if slots > _MAX_SLOTS and not isinstance(event, events.Restart):
            _report(checked, event, f"{slots:,} slots", _MAX_SLOTS)
        for m in getattr(event, "messages", ()):
            if type(m) is Prepare:
                known = cluster.hosts[event.host].node.commit_index + 1 - m.first_slot
                wrong = f"n{event.host} asks for the votes of {known:,} slots that it has committed"
                checked.demand(known <= _MAX_SLOTS, wrong, _LONG_PROMISES)

    for n, host in cluster.hosts.items():
        host.disk.storage.log = CountingLog()
        cluster.reboot(n)
    cluster.checker = observe


def _report(checked: ScriptedCluster, event: events.Event, amount: str, most: int) -> None:
    call = describe_event(event, short=True)
    wrong = f"n{event.host} reads {amount} at once ({call}); the bound is {most:,}"
    checked.demand(False, wrong, _BOUNDED_CALLS)


def long_log_cluster(c: ScriptedCluster) -> tuple[ScriptedCluster, list[bytes]]:
    """A cluster without a spec whose calls are checked, and commands that far exceed the bound."""
    if c.protocol == "raft":
        cluster = c.with_ids(c.ids, **_SETTINGS, max_batch_bytes=_BATCH_BYTES)
        cluster.checker = ByteBound(cluster, c, count_reads(cluster), checks_starts=True)
        return cluster, [bytes(_BATCH_BYTES // 2)] * 120
    cluster = c.with_ids(c.ids, **_SETTINGS)
    _bound_slots(cluster, c)
    return cluster, [b"x"] * (3 * _PAGE_SLOTS)


def use_a_long_log(cluster: ScriptedCluster, commands: list[bytes]) -> None:
    """A follower catches up with a long log. Then all nodes restart, and clients continue."""
    leader = cluster.elect_among(cluster.ids)
    absent, *others = cluster.others(leader)
    cluster.crash(absent)
    cluster.propose_together(leader, commands)
    cluster.pass_time([leader, *others], _TICKS)
    cluster.isolate(absent)
    cluster.restart(absent)
    cluster.pass_time(cluster.ids, _TICKS)
    for n in cluster.ids:
        cluster.reboot(n)
    leader = cluster.elect_among(cluster.ids)
    cluster.read(leader)
    cluster.propose(leader)
    cluster.pass_time(cluster.ids, _TICKS)


@with_settings(**_SETTINGS)
def long_log_is_read_in_batches(c: ScriptedCluster) -> None:
    """The scripted run."""
    use_a_long_log(*long_log_cluster(c))


def promise_a_long_log(cluster: ScriptedCluster, commands: list[bytes]) -> None:
    """Of three nodes of Multi-Paxos, the last two survive. Only one has voted for the commands.

    It wins with its own report, and its proposals are lost. Then the other one must win.
    """
    first, voter, lagging = cluster.ids
    cluster.elect_among((first, voter), first)
    cluster.propose_together(first, commands)
    cluster.tell(first, voter)
    cluster.crash(first)
    cluster.isolate(first)
    for candidate in (voter, lagging):
        for n in (voter, lagging):
            cluster.reboot(n)
        cluster.isolate(lagging)
        for _ in range(_TICKS):
            if cluster.role(candidate) != "leader":
                cluster.tick(candidate)
                cluster.talk((voter, lagging), 1)
    cluster.pass_time((voter, lagging), _TICKS)


@with_settings(**_SETTINGS)
def long_promise_is_read_in_pages(c: ScriptedCluster) -> None:
    """The scripted run. The cluster has no spec, so its end shows whether a vote was left out."""
    cluster, commands = long_log_cluster(c)
    promise_a_long_log(cluster, commands)
    for n in cluster.ids[1:]:
        applied = len(cluster.hosts[n].machine.commands)
        wrong = f"n{n} has applied {applied:,} of {len(commands):,} chosen commands"
        c.demand(applied == len(commands), wrong, _LONG_PROMISES)
