"""Clients that use a third of each link, and the bounds on a recovery under that load."""

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import cycle
from math import ceil
from random import Random
from typing import cast

from ionian.conformance.oracles.checks import promise, safety
from ionian.conformance.oracles.liveness_adapter import leadership
from ionian.conformance.oracles.steady_load.requests import Request
from ionian.conformance.oracles.timed_network import TimedNetwork
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.extras.calls import extra_calls
from ionian.conformance.scenarios.recovery.bounded_calls import ByteBound
from ionian.conformance.scenarios.recovery.storage_reads import CountingStorage, count_reads
from ionian.impl.host import LogHost
from ionian.impl.liveness_oracle.adapter import Leadership
from ionian.impl.liveness_oracle.guarantee import Link
from ionian.model_check.shared.words.wording import counted

BATCH_BYTES = 1000
ELECTION_TICKS = 10
_SMALL_BYTES = 12
_MAX_FACTOR = 3
"""A recovery may take this many times the least possible time and traffic."""
_MAX_READ_FACTOR = 4
"""A storage does not tell the sizes of its entries, so a node reads some to find a batch's end."""
_MAX_LAG = 5
"""In syncs. A large command has a Ready of its own, and the commands before it need one too."""
_ELECTIONS = 10 * ELECTION_TICKS
"""Further ticks for a recovery. Candidates may split the vote several times."""
_MAX_MESSAGES = 5000
"""For each node. A run that floods its links ends early, because each tick gets more expensive."""
_READS_AT_A_START = 2
"""Both the node and its host read the snapshot."""

_BACKLOG_GOES = promise(
    "backlog-time", "Under a third of the load that its links carry, a cluster clears a backlog."
)
_FEW_COPIES = promise(
    "no-resend-loop", "A node is sent only a few copies of a command, and no needless snapshot."
)
_READS_ARE_USED = promise(
    "storage-reads", "A node reads little more than it sends or applies.", of=["raft"]
)
_APPLIES_IN_TIME = promise(
    "backlog-time", "A node with a slow disk applies each command soon after its commit."
)
_SAME_COMMANDS = safety("same-commands", "All nodes apply the same commands in the same order.")


class Load:
    """A second cluster under a steady load. It has the nodes, seed and settings of `checked`."""

    def __init__(self, checked: ScriptedCluster, disturbance: str) -> None:
        play = checked.play()
        self._is_first_seed = play.seed == 0
        random = self.random = Random(f"{disturbance} of {play.seed}")
        settings = {"heartbeat_ticks": self.draw(1, 2)} | play.settings
        settings.pop("ids", None)
        self.cluster = checked.with_ids(checked.ids, seed=play.seed, **settings)
        self._checked = checked
        self._storages = count_reads(self.cluster)
        if self._storages:
            self.cluster.checker = ByteBound(self.cluster, checked, self._storages)
        self.leader = self.cluster.elect_among(checked.ids)
        """The latest one."""
        self._capacity = self.draw(250, 500, 1000)
        self.links = TimedNetwork(self.cluster, random, self._capacity, self.draw(1, 0.5), steps=2)
        self._commands_in_a_tick = self.draw(2, 1)
        self._command_bytes = self._capacity // (3 * self._commands_in_a_tick)
        self._sizes: Iterator[list[int]] | None = None
        """Within `mixed_sizes`: those of the commands in each further step."""
        self._read_rate = self.draw(0.5, 0.1)
        self._accepted_at: dict[bytes, float] = {}
        self._leaderships: set[Leadership] = set()
        self._restarts: Counter[int] = Counter()
        self._forgotten: Counter[int] = Counter()
        """The bytes that each node has applied before its restarts."""
        self.run(3)
        if "extra_calls" in settings:
            self._take_extra_calls()

    def _take_extra_calls(self) -> None:
        """They come before the disturbance, and the snapshots that they cause do not count.

        The bounds are for all nodes, so the members stay. The links end only their own writes.
        """
        with extra_calls(self.cluster, without=("reconfigure", "begin_idle")):
            self.run(ELECTION_TICKS)
        self._restarts.update(move[1] for move in self.cluster.moves if move[0] == "crash")
        self.run(3 * ELECTION_TICKS)  # a campaign or a transfer ends
        self.links.snapshots_sent.clear()
        self.links.snapshots_lost.clear()
        for storage in self._storages.values():
            storage.snapshots_read = 0

    def restart(self, n: int) -> None:
        """A node starts again from its disk, whether it was up or down."""
        self._restarts[n] += 1
        self._forgotten[n] += self._applied_bytes(n)
        self.cluster.reboot(n)

    def draw[T](self, hardest: T, *others: T) -> T:
        """One of some values. The short test has only seed 0, so that gets the hardest."""
        return hardest if self._is_first_seed else self.random.choice([hardest, *others])

    # --- Clients

    def run(self, ticks: int) -> None:
        """Let time pass. Clients send their commands and reads to the leader, if there is one."""
        for _ in range(ticks):
            if self._is_flooded():
                return
            if leads := leadership(self.cluster):
                self.leader = leads.node
                self._leaderships.add(leads)
            for step in range(self.links.steps):
                for size in self._sizes_in(step) if leads else ():
                    self._propose(size)
                if leads and self.random.random() < self._read_rate:
                    self.cluster.read(self.leader)
                self.links.step()

    def _sizes_in(self, step: int) -> list[int]:
        if self._sizes is not None:
            return next(self._sizes)
        return [self._command_bytes] if step < self._commands_in_a_tick else []

    @contextmanager
    def mixed_sizes(self) -> Iterator[None]:
        """For a while, clients send many small commands, and some that exceed a batch."""
        small = [_SMALL_BYTES] * self.draw(6, 3, 1)
        large = round(BATCH_BYTES * self.draw(1.1, 0.6, 2))
        period = self.links.steps * self.draw(5, 8)
        self._sizes = cycle([[*small, large], *[small] * (period - 1)])
        self.links.capacity = 3 * self.links.steps * (sum(small) + large / period)
        yield
        self._sizes = None
        self.links.capacity = self._capacity

    def burst(self) -> None:
        """The leader accepts as much at once as a link carries in 2 to 4 election timeouts."""
        total = self._capacity * ELECTION_TICKS * self.draw(4, 3, 2)
        size = BATCH_BYTES // self.draw(1, 2, 4)
        for _ in range(total // size):
            self._propose(size)

    def _propose(self, size: int) -> None:
        command = (b"command %d" % self.cluster.requests).ljust(size)
        if self.cluster.propose(self.leader, command):
            self._accepted_at[command] = self.links.now

    # --- Bounds

    def demand_recovery(self) -> None:
        """The disturbance is over, and the load continues until the backlog has gone."""
        began = self.links.now
        backlog = self._accepted_bytes() - min(map(self._applied_bytes, self._up()))
        # A node may wait for the answer to each batch before it sends the next one.
        least = backlog / self._capacity + backlog / BATCH_BYTES * self._round_trip()
        bound = round(_MAX_FACTOR * least) + _ELECTIONS
        late = self._up()
        while late and self.links.now < began + bound and not self._is_flooded():
            self.run(1)
            late = [n for n in self._up() if self._lags(n, began)]
        if late:
            wrong = (
                f"n{late[0]} still lags {self.links.now - began:.0f} ticks after a backlog of "
                f"{backlog:,} bytes, on links that carry {self._capacity:,} bytes in a tick"
            )
            self._checked.demand(False, wrong, _BACKLOG_GOES)
        self._demand_same_commands()
        for link in self.links.bytes_sent:
            self._demand_few_copies(link)
        for n, storage in self._storages.items():
            self._demand_few_reads(n, storage)

    def demand_prompt_applying(self, ticks: int) -> None:
        """The load continues. What a node has committed, it must apply within a few syncs."""
        most = ceil(_MAX_LAG * self.links.sync)
        hosts = {n: self.cluster.hosts[n] for n in self._up()}
        committed: list[dict[int, int]] = []
        for tick in range(ticks):
            committed.append({n: host.node.commit_index for n, host in hosts.items()})
            self.run(1)
            for n, index in committed[tick - most].items() if tick >= most else ():
                wrong = f"n{n} has not applied entry {index}, {most + 1} ticks after its commit"
                is_applied = cast("LogHost", hosts[n]).applied_index >= index
                self._checked.demand(is_applied, wrong, _APPLIES_IN_TIME)

    def _is_flooded(self) -> bool:
        return len(self.cluster.sent) > _MAX_MESSAGES * len(self.cluster.ids)

    def _lags(self, n: int, since: float) -> bool:
        """Whether a node has yet to apply a later command as quickly as in a stable cluster."""
        applied = self._applied(n)
        heartbeat: int = self.cluster.hosts[n].config.heartbeat_ticks
        recently = self.links.now - Request.round_trips * (self._round_trip() + heartbeat)
        return not applied or self._accepted_at.get(applied[-1], 0) <= max(since, recently)

    def _demand_same_commands(self) -> None:
        ahead = max(self._up(), key=self._applied_bytes)
        for n in self._up():
            agrees = self._applied(n) == self._applied(ahead)[: len(self._applied(n))]
            wrong = f"n{n} and n{ahead} have applied different commands"
            self._checked.demand(agrees, wrong, _SAME_COMMANDS)

    def _demand_few_copies(self, link: Link) -> None:
        sender, receiver = link
        sent = self.links.bytes_sent[link]
        needed = self._accepted_bytes()
        wrong = f"n{sender} has sent n{receiver} {sent:,} bytes, for commands of {needed:,} bytes"
        self._checked.demand(sent <= _MAX_FACTOR * needed, wrong, _FEW_COPIES)
        # Each leader may lose one snapshot, by which it learns that the follower is down.
        lost = self.links.snapshots_lost[link]
        delivered = self.links.snapshots_sent[link] - lost
        wrong = f"n{sender} has sent n{receiver} the same snapshot {lost + delivered} times"
        self._checked.demand(max(lost, delivered) <= self._terms_led(sender), wrong, _FEW_COPIES)

    def _demand_few_reads(self, n: int, storage: CountingStorage) -> None:
        used = _sent_by(n, self.links.bytes_sent) + self._applied_bytes(n) + self._forgotten[n]
        most = _MAX_READ_FACTOR * used + self._restarts[n] * self._accepted_bytes()
        wrong = f"n{n} has read {storage.bytes_read:,} bytes, to send and apply {used:,}"
        self._checked.demand(storage.bytes_read <= most, wrong, _READS_ARE_USED)
        sent = _sent_by(n, self.links.snapshots_sent)
        most = _MAX_FACTOR * sent + (self._restarts[n] + self._terms_led(n)) * _READS_AT_A_START
        wrong = f"n{n} has read {counted(storage.snapshots_read, 'snapshot')}, to send {sent}"
        self._checked.demand(storage.snapshots_read <= most, wrong, _READS_ARE_USED)

    # --- Counts

    def _up(self) -> list[int]:
        return [n for n, host in self.cluster.hosts.items() if host.node is not None]

    def _round_trip(self) -> float:
        return 2 * (max(self.links.delays.values()) + self.links.jitter + self.links.sync)

    def _terms_led(self, n: int) -> int:
        return sum(leads.node == n for leads in self._leaderships)

    def _applied(self, n: int) -> list[bytes]:
        commands: list[bytes] = self.cluster.hosts[n].machine.commands
        return commands

    def _applied_bytes(self, n: int) -> int:
        return sum(map(len, self._applied(n)))

    def _accepted_bytes(self) -> int:
        return sum(map(len, self._accepted_at))


def _sent_by(n: int, counts: Counter[Link]) -> int:
    return sum(count for (sender, _), count in counts.items() if sender == n)
