"""Counts how often the random runs of `refine impl` end each kind of pending work in each way.

    python -m benchmarks.pairs raft

A *pair* is something that is pending at a node just before an event, and a change that this event
makes at that node. It counts only if the node then wins an election without a further restart,
because most leftover state does no harm before that. Each cell has the number of runs that reach
the pair: first those of `pending_work.py`, then all other random runs.

The runs are made without the spec. Unlike the checkers, the count reads private fields.
"""

import argparse
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from types import SimpleNamespace
from typing import Any, NamedTuple

from ionian.conformance.campaign import IMPLEMENTATIONS, MIX, SEEDS
from ionian.impl.host import events
from ionian.impl.raft.progress import Flow


class Pair(NamedTuple):
    """Pending work, and the kind of event that ends it."""

    pending: str
    ending: str


class Facts(NamedTuple):
    """What shows the ending events of a node."""

    term: object
    role: str
    entries: Mapping[int, object]
    """The term or the ballot of each uncommitted entry."""
    snapshot: object = None
    is_member: bool = True


class Core(NamedTuple):
    """How to count the pairs of one core."""

    pending: Mapping[str, Callable[[Any], object]]
    endings: tuple[str, ...]
    facts: Callable[[Any], Facts]
    impossible: frozenset[Pair]

    def pairs(self) -> set[Pair]:
        """All pairs that can arise."""
        every = {Pair(work, ending) for work in self.pending for ending in self.endings}
        return every - self.impossible


def _raft_facts(node: Any) -> Facts:
    log = node.log
    terms = {i: log.term(i) for i in range(node.commit_index + 1, log.last_index + 1)}
    return Facts(node.current_term, node.role.value, terms, log.snapshot, node.is_member)


def _multi_paxos_facts(node: Any) -> Facts:
    ballots = {vote.slot: vote.ballot for vote in node._log.votes_from(node.commit_index + 1)}
    return Facts(node.max_bal, node.role.value, ballots)


_RAFT: dict[str, Callable[[Any], object]] = {
    "pre-votes": lambda n: n.role.value == "pre-candidate",
    "votes": lambda n: n.role.value == "candidate",
    "reads": lambda n: n.reads,
    "lease": lambda n: n.role.value == "leader" and n.read_lease and n.read_lease.end > 0,
    "transfer": lambda n: n.transfer_target,
    "entries in flight": lambda n: any(p.inflight for p in n.followers),
    "snapshot in flight": lambda n: any(p.flow is Flow.SNAPSHOT for p in n.followers),
    "uncommitted change": lambda n: n.log.configurations.index > n.commit_index,
    "unwritten entries": lambda n: n.log.stable_index < n.log.last_index,
    "unwritten snapshot": lambda n: n.log.snapshot,
    "unsent messages": lambda n: n.outbox or n.outbox_after_write,
}
_MULTI_PAXOS: dict[str, Callable[[Any], object]] = {
    "promises": lambda n: n._candidacy,
    "reads": lambda n: n._reads._pending,
    "lease": lambda n: n._leadership and n._leadership.lease and n._leadership.lease.end,
    "queued commands": lambda n: n._leadership and n._leadership.queue,
    "open slots": lambda n: n._leadership and n._leadership._pending,
    "catch-up": lambda n: n._leadership and any(p.batch for p in n._leadership._progress.values()),
    "unwritten votes": lambda n: n._out.votes or (n._handed_over and n._handed_over.votes),
    "unsent messages": lambda n: n._out.messages or n._out.messages_after_write,
}
_ENDINGS = ("timeout", "new term", "overwrite", "restart")
CORES = {
    "raft": Core(
        _RAFT,
        (*_ENDINGS, "snapshot", "removal"),
        _raft_facts,
        frozenset({Pair("pre-votes", "timeout")}),  # it keeps its role and its term
    ),
    "multi_paxos": Core(
        _MULTI_PAXOS,
        _ENDINGS,
        _multi_paxos_facts,
        frozenset({Pair("promises", "timeout")}),  # it keeps its ballot and its promises
    ),
}


class _Counter:
    """Takes the place of a cluster's checker."""

    def __init__(self, core: Core, hosts: Mapping[int, Any]) -> None:
        self.events = 0
        self.run = SimpleNamespace(actions=(), length=0)
        self.sampler = SimpleNamespace()
        self._core = core
        self._hosts = hosts
        self._facts = {n: core.facts(host.node) for n, host in hosts.items()}
        self._pending: defaultdict[int, list[str]] = defaultdict(list)
        self._ended: defaultdict[int, set[Pair]] = defaultdict(set)
        self._reached: set[Pair] = set()

    def __call__(self, event: events.Event) -> None:
        n = event.host
        node = self._hosts[n].node
        if node is None:
            return
        before = self._facts[n]
        after = self._facts[n] = self._core.facts(node)
        if isinstance(event, events.Restart):
            self._ended[n].clear()
        for ending in _endings(event, before, after, node):
            self._ended[n].update(Pair(work, ending) for work in self._pending[n])
        if after.role == "leader" and before.role != "leader":
            self._reached |= self._ended[n]
        self._pending[n] = [work for work, holds in self._core.pending.items() if holds(node)]

    def covered(self) -> set[Pair]:
        return self._reached


def _endings(event: events.Event, before: Facts, after: Facts, node: Any) -> Iterable[str]:
    if isinstance(event, events.Restart):
        yield "restart"
        return
    if type(event) is events.Tick and (after.term, after.role) != (before.term, before.role):
        yield "timeout"
    if after.term != before.term and after.role == "follower":
        yield "new term"
    if after.snapshot is not None and after.snapshot is not before.snapshot:
        yield "snapshot"
    elif type(event) is events.Deliver and _is_overwritten(before, node):
        yield "overwrite"
    if before.is_member and not after.is_member:
        yield "removal"


def _is_overwritten(before: Facts, node: Any) -> bool:
    """The same event may have committed the new entries, so the later facts need not have them."""
    if hasattr(node, "log"):
        return any(node.log.term(index) != term for index, term in before.entries.items())
    votes = node._log.votes_from(min(before.entries)) if before.entries else ()
    return any(before.entries.get(vote.slot, vote.ballot) != vote.ballot for vote in votes)


def count(name: str, *, of_pending_work: bool) -> Counter[Any]:
    """For each pair: the number of runs that reach it, with pending work or among the others."""
    runs = IMPLEMENTATIONS[name]
    counter = staticmethod(lambda hosts: _Counter(CORES[name], hosts))
    runs = replace(runs, cluster=type("Counted", (runs.cluster,), {"checker_class": counter}))
    others = (runs.generated, runs.routed, runs.after_one_way_losses, runs.with_any_ids)
    wanted = (runs.with_pending_work,) if of_pending_work else others
    found: Counter[Any] = Counter()
    for seed in range(SEEDS):
        for planned in runs.plan(seed, MIX[seed % len(MIX)]):
            if planned.func in wanted:
                outcome = planned()
                if outcome.failure is not None:
                    raise outcome.failure.error
                found.update([*outcome.covered, "runs"])
    return found


def main() -> None:
    """Print the table of one core."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("core", choices=CORES)
    name = parser.parse_args().core
    core = CORES[name]
    drawn = count(name, of_pending_work=True)
    others = count(name, of_pending_work=False)
    title = f"{drawn['runs']}+{others['runs']} runs"
    print(f"{title:18}", *(f"{ending:>9}" for ending in core.endings))
    for work in core.pending:
        row = [Pair(work, ending) for ending in core.endings]
        cells = ["-" if p in core.impossible else f"{drawn[p]}+{others[p]}" for p in row]
        print(f"{work:18}", *(f"{cell:>9}" for cell in cells))


if __name__ == "__main__":
    main()
