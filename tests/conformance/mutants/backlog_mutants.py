"""Mutants that are safe and live, until links have a capacity or reading has a cost."""

from typing import NamedTuple

from ionian.conformance.scenarios.execution import Scenario
from ionian.conformance.scenarios.recovery import disturbances as runs
from ionian.impl.raft.progress import PROBE
from tests.conformance.mutants.injection import Replacement


class Finder(NamedTuple):
    """The run that finds a mutant, and the promise that it breaks there."""

    disturbance: Scenario
    promise: str


def _repeats_all(_, leads, follower, out):
    for pending in leads._overdue(follower):
        leads._send(follower, pending.run, out)


def _reads_before_it_decides(send, node, p):
    if node.log.first_index() <= p.next_index <= node.log.last_index:
        node.log.entries(p.next_index, node.log.last_index, node.config.max_batch_bytes)
    return send(node, p)


def _loads_the_snapshot(send, node):
    node.log.stored_snapshot()
    send(node)


def _forgets_the_probe(send, node, p):
    if p.flow is PROBE:
        p.inflight.clear()
    return send(node, p)


def _reads_all(_, segments, first, last, max_bytes):
    return last


def _stays_short(entries, log, first, last, max_bytes):
    """Once the log has two segments, a batch has at most two entries."""
    return entries(
        log, first, min(last, first + 1) if log._segments._starts[1:] else last, max_bytes
    )


def _multi_paxos(*arguments):
    return Replacement(*arguments, package="multi_paxos")


WASTEFUL = {
    Replacement(
        "each batch reads the rest of the log", "segments.Segments.end_of_read", _reads_all
    ): Finder(runs.absence_under_load, "storage-reads"),
    Replacement("batches stay short after a large entry", "log.Log.entries", _stays_short): Finder(
        runs.slow_spell_under_load, "backlog-time"
    ),
    Replacement(
        "each probe reads a batch", "replication._send_entries", _reads_before_it_decides
    ): Finder(runs.failover_under_load, "storage-reads"),
    Replacement(
        "each heartbeat reads the snapshot", "replication.send_heartbeats", _loads_the_snapshot
    ): Finder(runs.compaction_under_load, "storage-reads"),
    Replacement(
        "each probe carries a batch", "replication._send_entries", _forgets_the_probe
    ): Finder(runs.failover_under_load, "no-resend-loop"),
    Replacement(
        "an old refusal causes another snapshot", "replication._outdate_refusals", lambda *_: None
    ): Finder(runs.compaction_under_load, "no-resend-loop"),
    _multi_paxos(
        "each heartbeat repeats all open runs", "leadership.Leadership._repeat", _repeats_all
    ): Finder(runs.burst_under_load, "backlog-time"),
    _multi_paxos(
        "each request of a follower gets a batch",
        "leadership.Leadership.behind",
        lambda _, leads, *request: leads._catch_up(*request),
    ): Finder(runs.absence_under_load, "no-resend-loop"),
    _multi_paxos(
        "a candidate that is far behind gets promises",
        "lagging.LaggingCandidates.ignores",
        lambda *_: False,
    ): Finder(runs.lagging_survivor_under_load, "no-resend-loop"),
}
