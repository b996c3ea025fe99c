"""The scripted runs on time, traffic and memory leave room for ordinary optimizations."""

from collections import Counter
from contextlib import ExitStack
from dataclasses import replace

import pytest

from ionian.conformance.raft.scenarios import RUNS
from ionian.conformance.raft.scripted_runs.first_attempt import FIRST_ATTEMPTS
from ionian.conformance.raft.scripted_runs.resource_use import RESOURCE_USE
from ionian.conformance.scenarios.recovery.disturbances import reordering_under_load
from ionian.impl.raft import replication
from tests.conformance.mutants.injection import Replacement
from tests.tiers import long_except

pytestmark = pytest.mark.inside


def commit_rides(stream, node, p):
    p.sent_commit = node.commit_index
    stream(node, p)


def one_batch(stream, node, p):
    config, node.config = node.config, replace(node.config, max_inflight=1)
    stream(node, p)
    node.config = config


def quorum_first(stream, node, p):
    fastest = sorted(node.followers, key=lambda other: -other.match_index)[: node.quorum - 1]
    if p.append_due or p in fastest:
        stream(node, p)


def spares_the_silent(send_snapshot, node, p):
    if p.active:
        send_snapshot(node, p)
    else:
        log = node.log
        replication._send_append(node, p, log.last_index, log.last_term, replication.NO_ENTRIES)


def restarts_the_heartbeat(send_append, node, p, *arguments):
    SILENT_TICKS[p] = 0
    send_append(node, p, *arguments)


def heartbeats_only_after_silence(leader_tick, node):
    leader_tick(node)
    for p in node.followers:
        SILENT_TICKS[p] += 1
        if SILENT_TICKS[p] >= node.config.heartbeat_ticks:
            node.to_replicate, p.append_due, p.awaiting = True, True, False
            p.snapshot_failed = False


def one_round_of_reads(begin, node, requester, context):
    is_under_way = node.reads and not node.read_round_open
    due = [(p, p.append_due, p.awaiting) for p in node.followers]
    begin(node, requester, context)
    for p, *before in due if is_under_way else ():
        p.append_due, p.awaiting = before


SILENT_TICKS = Counter()
OPTIMIZATIONS = {
    "one round of reads is in flight": [("reads._begin", one_round_of_reads)],
    "no heartbeat follows entries": [
        ("replication._send_append", restarts_the_heartbeat),
        ("replication.send_heartbeats", lambda send_heartbeats, node: None),
        ("core.Raft._leader_tick", heartbeats_only_after_silence),
    ],
    "a commit rides with the next message": [("replication._stream", commit_rides)],
    "one batch is in flight": [("replication._stream", one_batch)],
    "a quorum gets entries first": [("replication._stream", quorum_first)],
    "a silent follower gets no snapshot": [("replication._send_snapshot", spares_the_silent)],
}
OPTIMIZATIONS["all at once"] = [part for parts in OPTIMIZATIONS.values() for part in parts]
# With a single batch in flight, a link that keeps reordering cannot carry the steady load.
DISTURBANCES = [run for run in RUNS.disturbances if run is not reordering_under_load]


@pytest.mark.slow
@pytest.mark.parametrize("name", long_except(["all at once"], OPTIMIZATIONS))
def test_an_optimization_passes(name):
    with ExitStack() as stack:
        for function, instead in OPTIMIZATIONS[name]:
            stack.enter_context(Replacement(name, function, instead).in_place())
        scripts = (*FIRST_ATTEMPTS, *RESOURCE_USE, *DISTURBANCES)
        failures = [RUNS.scenario(script, 3).failure for script in scripts]
    assert [failure.error for failure in failures if failure] == []
