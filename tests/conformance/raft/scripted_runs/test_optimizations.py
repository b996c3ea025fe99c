"""The scripted runs on time, traffic and memory leave room for ordinary optimizations."""

from contextlib import ExitStack
from dataclasses import replace

import pytest

from ionian.conformance.raft.scenarios import RUNS
from ionian.conformance.raft.scripted_runs.first_attempt import FIRST_ATTEMPTS
from ionian.conformance.raft.scripted_runs.resource_use import RESOURCE_USE
from ionian.impl.raft import replication
from tests.conformance.mutants.injection import Replacement
from tests.tiers import long_except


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


OPTIMIZATIONS = {
    "a commit rides with the next message": [("replication._stream", commit_rides)],
    "one batch is in flight": [("replication._stream", one_batch)],
    "a quorum gets entries first": [("replication._stream", quorum_first)],
    "a silent follower gets no snapshot": [("replication._send_snapshot", spares_the_silent)],
}
OPTIMIZATIONS["all at once"] = [part for parts in OPTIMIZATIONS.values() for part in parts]


@pytest.mark.slow
@pytest.mark.parametrize("name", long_except(["all at once"], OPTIMIZATIONS))
def test_an_optimization_passes(name):
    with ExitStack() as stack:
        for function, instead in OPTIMIZATIONS[name]:
            stack.enter_context(Replacement(name, function, instead).in_place())
        failures = [RUNS.scenario(script, 3).failure for script in (*FIRST_ATTEMPTS, *RESOURCE_USE)]
    assert [failure.error for failure in failures if failure] == []
