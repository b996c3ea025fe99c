"""Limits in the code become small for one run, and only for this run."""

from __future__ import annotations

from conformance.making.limits import limits_of, limits_restored
from conformance.raft.cluster import Cluster
from impl.raft import log


def test_a_limit_holds_until_the_end_of_the_run():
    before = log.MAX_BATCH_ENTRIES
    with limits_restored():
        c = Cluster(1)
        c.limit("MAX_BATCH_ENTRIES", 2)
        assert log.MAX_BATCH_ENTRIES == 2
        assert c.moves == [("limit", "MAX_BATCH_ENTRIES", 2)]
    assert before == log.MAX_BATCH_ENTRIES


def test_a_limit_that_a_refactor_has_removed_is_skipped():
    with limits_restored():
        Cluster(1).limit("MAX_OF_SOMETHING_ELSE", 2)
    assert "MAX_OF_SOMETHING_ELSE" not in limits_of("impl.raft")


def test_limits_are_found_by_their_names():
    assert "MAX_BATCH_ENTRIES" in limits_of("impl.raft")
    assert "LIMIT" not in limits_of("impl.raft")  # the largest term is no limit that a run reaches
