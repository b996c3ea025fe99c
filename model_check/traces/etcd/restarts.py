"""Lists the possible restarts of an etcd/raft node after a crash.

Those that fit the node's next lines best come first.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces.etcd.cluster import TracedCluster
from ionian.model_check.traces.etcd.lines import Event
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.raft_family.etcd_raft.records import ConfigAt, Disk, KnownCommit, Node, Slot


@dataclass(frozen=True)
class Restart:
    """A possible restart.

    Attributes:
        done: How many writes of the node's queue were finished.
        vouched: A commit index that the application had applied but no write contains; None if
            there is none.
        action: The step, `restart` or `restart_torn`.
        arguments: The step's arguments after the node.
        shown: How many of the node's first lines fit the resulting state.
    """

    done: int
    vouched: Index | None
    action: str
    arguments: tuple[Any, ...]
    shown: int


def restarts(cluster: TracedCluster, run: Run, position: int, n: Node) -> list[Restart]:
    """All restarts with the log length that the first line shows.

    If there is none, one with another length, which gives the reason for the mismatch.
    """
    incarnation = _incarnation(cluster, position)
    found: list[tuple[tuple[int, ...], Restart]] = []
    for done, vouched, known, disk in _disks(cluster, run, incarnation, n):
        for c in _configs(cluster, run, incarnation[0].commit):
            shown = _shown(cluster, incarnation, disk, known.commit, c)
            later = _fits_later(cluster, incarnation, disk, known.commit, c)
            for action, arguments in _steps(cluster, run, incarnation[0], n, done, disk, known):
                rank = (
                    shown,
                    later,
                    action == "restart",
                    done,
                    int(known.commit),
                    -abs(int(c.index) - incarnation[0].commit),
                )
                found.append((rank, Restart(done, vouched, action, (*arguments, c), shown)))
    if not found:
        any_config = next(iter(run.peek("configs")))
        return [
            Restart(
                0,
                None,
                "restart",
                (KnownCommit(n, Slot(0), Index(0)), Index(incarnation[0].commit), any_config),
                0,
            )
        ]
    found.sort(key=lambda pair: pair[0], reverse=True)
    return [restart for _, restart in found]


def _disks(
    cluster: TracedCluster, run: Run, incarnation: list[Event], n: Node
) -> Iterator[tuple[int, Index | None, KnownCommit, Disk]]:
    """The possible contents of the disk.

    Each gives the finished writes, the commit index that the application vouches for, the known
    commit index, and the rest of the disk.
    """
    disks = [run.peek("disk", n), *(w.disk for w in cluster.writes(run, n))]
    known = [k for k in run.peek("known_commits") if k.node == n]
    for k in known:
        yield int(k.slot), None, KnownCommit(n, Slot(0), k.commit), disks[int(k.slot)]
    if len(incarnation) > 2 and incarnation[2].commit <= run.peek("handed_out", n):
        vouched = Index(incarnation[2].commit)
        for done, disk in enumerate(disks):
            if KnownCommit(n, Slot(done), vouched) not in known:
                yield done, vouched, KnownCommit(n, Slot(0), vouched), disk


def _configs(cluster: TracedCluster, run: Run, compacted: int) -> list[ConfigAt]:
    """The configurations that the application may have stored.

    Founding entries change nothing, and the application may skip those after its snapshot. So one
    position represents all positions among the founding entries: the first that a snapshot allows.
    """
    founding = len(cluster.peers)
    found: list[ConfigAt] = sorted(run.peek("configs"), key=lambda c: c.index)
    among = [c for c in found if 0 < c.index <= founding and c.config == run.peek("founders")]
    first = next((c for c in among if c.index >= min(compacted, founding)), None)
    return [c for c in found if c == first or c not in among]


def _steps(
    cluster: TracedCluster,
    run: Run,
    start: Event,
    n: Node,
    done: int,
    disk: Disk,
    known: KnownCommit,
) -> Iterator[tuple[str, tuple[Any, ...]]]:
    """The steps that lead from a disk to a log of the length in the line.

    The configuration argument is still missing.
    """
    if disk.log.last == start.log:
        yield "restart", (known, Index(start.commit))
    torn = next((w for w in cluster.writes(run, n) if w.slot == done + 1), None)
    if torn is not None and start.log <= torn.disk.log.last:
        yield (
            "restart_torn",
            (replace(torn, slot=Slot(1)), Index(start.log), known, Index(start.commit)),
        )


def _incarnation(cluster: TracedCluster, position: int) -> list[Event]:
    """The node's lines after a start that show what its disk held.

    They run from the start to its next change of configuration, or to its next start.
    """
    incarnation = [cluster.events[position]]
    for following in cluster.later(position, "InitState"):
        incarnation.append(following)
        if len(incarnation) > 3 and following.name in ("ApplyConfChange", "BecomeCandidate"):
            break
    return incarnation


def _shown(
    cluster: TracedCluster, incarnation: list[Event], disk: Disk, commit: Index, c: ConfigAt
) -> int:
    """How many of a node's first lines fit a disk and a configuration.

    The configuration is one that the application may have stored.
    """
    incoming, outgoing = cluster.shown(c.config.incoming), cluster.shown(c.config.outgoing)
    if (
        len(incarnation) < 2
        or incarnation[1].name != "ApplyConfChange"
        or incarnation[1].new_conf != incoming
    ):
        return 1
    if len(incarnation) < 3 or incarnation[2].name != "BecomeFollower":
        return 2
    vote = 0 if disk.vote is None else cluster.ids[disk.vote]
    seen = incarnation[2].term, incarnation[2].vote, incarnation[2].commit, incarnation[2].conf
    return 3 if seen == (int(disk.term), vote, int(commit), (incoming, outgoing)) else 2


def _fits_later(
    cluster: TracedCluster, incarnation: list[Event], disk: Disk, commit: Index, c: ConfigAt
) -> bool:
    """Whether the configuration fits the node's first applied change, or an election before it."""
    if len(incarnation) < 4 or incarnation[-1].name not in ("ApplyConfChange", "BecomeCandidate"):
        return True
    changes = (
        (i, e.change)
        for i, e in enumerate(disk.log.entries[int(c.index) :], int(c.index) + 1)
        if e.change is not None
    )
    first = next(changes, None)
    if incarnation[-1].name == "BecomeCandidate":
        # A node that starts an election has applied all changes that it knows to be committed.
        return first is None or first[0] > commit
    if first is None:
        return True
    following = (c.config.incoming | first[1].voters) - first[1].removed - first[1].learners
    return incarnation[-1].new_conf == cluster.shown(following)
