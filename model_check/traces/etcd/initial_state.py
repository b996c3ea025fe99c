"""The state with which each node of an etcd/raft trace begins.

The node's first lines show whether its disk is empty or prepared.
"""

from itertools import dropwhile, islice
from typing import Any

from ionian.model_check.traces.etcd.cluster import TracedCluster
from ionian.model_check.traces.etcd.lines import Event
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Map, Seq, Set, State, Window
from ionian.spec.raft_family.etcd_raft.protocol import EtcdRaft
from ionian.spec.raft_family.etcd_raft.records import (
    Change,
    Config,
    ConfigAt,
    Disk,
    Entry,
    KnownCommit,
    Slot,
    nobody,
)

type Preset = tuple[Disk, Index, Config]
"""A disk, a commit index, and the configuration stored on the disk."""

_EMPTY: Preset = (Disk(Term(0), None, Window(Index, 0, ()), Index(0)), Index(0), nobody())


def initial_state(cluster: TracedCluster) -> State:
    """The state of all nodes, as their first lines show it."""
    base = dict(cluster.protocol.initial_state(Set(cluster.nodes.values()), Set(), False).items())
    presets = {
        number: _preset(cluster, number)
        for number in dict.fromkeys(event.node for event in cluster.events)
    }
    shared = _config_of_all(cluster, presets)
    per_node: dict[str, dict[Any, Any]] = {
        name: {}
        for name in (
            "term",
            "vote",
            "log",
            "compacted",
            "commit",
            "config",
            "applied",
            "handed_out",
            "disk",
        )
    }
    configs, known_commits = {ConfigAt(Index(0), nobody())}, set()
    for number, node in cluster.nodes.items():
        disk, commit, config = presets.get(number, _EMPTY)
        config = shared if config.incoming else nobody()
        configs.add(ConfigAt(disk.compacted, config))
        known_commits.add(KnownCommit(node, Slot(0), commit))
        log = Seq(Index, 0, disk.log.entries)
        values = (
            disk.term,
            disk.vote,
            log,
            disk.compacted,
            commit,
            config,
            disk.compacted,
            disk.compacted,
            disk,
        )
        for name, value in zip(per_node, values, strict=True):
            per_node[name][node] = value
    base.update({name: Map(values) for name, values in per_node.items()})
    founding = tuple(
        Entry(Term(1), Change(Set({cluster.nodes[p]}), Set(), Set(), False, False))
        for p in cluster.peers
    )
    base.update(
        founding=Seq(Index, 0, founding),
        founders=Config(cluster.members(cluster.peers), Set(), Set(), Set())
        if cluster.peers
        else shared,
    )
    base.update(configs=Set(configs), known_commits=Set(known_commits))
    return EtcdRaft.state_of(**base)  # type: ignore[return-value]  # a state of any protocol to the type checker


def _preset(cluster: TracedCluster, node: int) -> Preset:
    """What was on a node's disk before its first start.

    This includes a commit index, and the configuration with its voters.
    """
    incarnation = list(
        islice(dropwhile(lambda event: event.name != "InitState", cluster.lines_of(node, -1)), 3)
    )
    if not incarnation:
        return _EMPTY
    start = incarnation[0]
    restored = (
        incarnation[1]
        if len(incarnation) > 1 and incarnation[1].name == "ApplyConfChange"
        else None
    )
    begun = (
        incarnation[2]
        if restored and len(incarnation) > 2 and incarnation[2].name == "BecomeFollower"
        else None
    )
    incoming, outgoing = restored.new_conf if restored else (), begun.conf[1] if begun else ()
    if not incoming and start.log == 0 and (begun is None or begun.term == 0):
        return _EMPTY
    config = Config(cluster.members(incoming), cluster.members(outgoing), Set(), Set())
    term = begun.term if begun else 0
    entry = Entry(Term(_term_of_presets(cluster.events, start.log, term)), None)
    vote = cluster.nodes.get(begun.vote) if begun else None
    commit = max(begun.commit if begun else 0, start.commit)
    log = Window(Index, 0, (entry,) * start.log)
    return (
        Disk(Term(term), vote, log, Index(min(start.commit, start.log))),
        Index(min(commit, start.log)),
        config,
    )


def _term_of_presets(events: list[Event], last: int, term: int) -> int:
    """The term of the prepared entries. The first message that refers to one of them shows it."""
    if last == 0:
        return 0
    for event in events:
        m = event.message
        if m is None or not event.name.startswith("Send"):
            continue
        if (m.index == last and m.type in ("MsgApp", "MsgVote")) or (
            m.reject and m.hint == last and m.type == "MsgAppResp"
        ):
            return m.log_term
    return min(term, 1)


def _config_of_all(cluster: TracedCluster, presets: dict[int, Preset]) -> Config:
    """The configuration on the prepared disks.

    Its learners start with it, but are not among its voters.
    """
    for _, _, config in presets.values():
        if config.incoming:
            holders = [
                number
                for number, (_, _, other) in presets.items()
                if other.incoming == config.incoming and _is_contacted_early(cluster.events, number)
            ]
            return Config(
                config.incoming,
                config.outgoing,
                cluster.members(holders) - config.incoming - config.outgoing,
                Set(),
            )
    return nobody()


def _is_contacted_early(events: list[Event], number: int) -> bool:
    """Whether a node receives a message before any line shows that it became a member."""
    for event in events:
        if number in (changed for _, changed in event.changes):
            return False
        if event.name == "SendAppendEntriesRequest" and event.wire.target == number:
            return True
    return False
