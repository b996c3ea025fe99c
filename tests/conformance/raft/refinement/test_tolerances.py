"""A correct node may send later, know less and say less than the spec.

Bugs that try to hide behind this are found all the same.
"""

from dataclasses import replace

import pytest

from ionian.conformance.counterexamples.reason import reason_of
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.raft import RaftCluster
from ionian.conformance.raft.scenarios import RUNS
from ionian.impl.raft import Entries, core
from ionian.impl.raft.messages import AppendEntries, AppendReply, VoteReply
from ionian.impl.raft.state import State
from ionian.report.implementations.conformance import text
from tests.conformance.mutants.injection import Replacement
from tests.conformance.single_runs import random_events

pytestmark = pytest.mark.inside

SEEDS = 12


def found(nodes: int = 3) -> str:
    """The report of the first run that diverges."""
    failures = (random_events(RUNS, seed, nodes).failure for seed in range(SEEDS))
    failure = next(f for f in failures if f is not None)
    assert isinstance(failure.error, RefinementViolation)
    return text(failure)


def alter(monkeypatch, name: str, change) -> None:
    """Let nodes send other messages than they do.

    `change(node, message)` gives the messages to send.
    """
    send = getattr(State, name)

    def altered(node, message):
        for m in change(node, message):
            send(node, m)

    monkeypatch.setattr(State, name, altered)


def test_a_reply_that_leaves_before_the_write_is_not_one_of_earlier(monkeypatch):
    def early(node, m):
        if type(m) is not AppendReply:
            return [m]
        node.send(m)
        return []

    alter(monkeypatch, "send_after_write", early)
    assert "sent AppendReply before its disk write had finished" in " ".join(found().split())


def test_a_node_may_acknowledge_less_but_not_more(monkeypatch):
    alter(
        monkeypatch,
        "send_after_write",
        lambda node, m: [
            replace(m, match_index=m.match_index + 1) if type(m) is AppendReply and m.success else m
        ],
    )
    assert "AppendReply has match_index" in found()


def test_entries_that_are_sent_again_are_those_of_the_log(monkeypatch):
    """The leader sends again what a follower holds, with another command."""

    def forged(node, m):
        if (
            type(m) is AppendEntries
            and m.prev_log_index > 1
            and m.prev_log_index <= node.progress[m.receiver].match_index
        ):
            entries = node.log.entries(m.prev_log_index, m.prev_log_index, 1 << 20)
            again = Entries(
                m.prev_log_index, entries.terms + m.entries.terms, [b"another", *m.entries.commands]
            )
            return [
                replace(
                    m,
                    prev_log_index=m.prev_log_index - 1,
                    prev_log_term=node.log.term(m.prev_log_index - 1) or 0,
                    entries=again,
                )
            ]
        return [m]

    def sends_forged(send_append, node, *arguments):
        send_append(node, *arguments)
        node.outbox += forged(node, node.outbox.pop())

    with Replacement("forges", "replication._send_append", sends_forged).in_place():
        assert "value=b'another'" in found()


def test_a_vote_that_comes_later_is_still_the_only_one(monkeypatch):
    """A node that denies its vote grants it with its next reply."""
    denied: dict[int, VoteReply] = {}

    def later(node, m):
        if type(m) is not VoteReply or m.pre_vote:
            return [m]
        before = denied.pop(node.id, None)
        if not m.vote_granted:
            denied[node.id] = m
        return [m] if before is None else [m, replace(before, vote_granted=True)]

    alter(monkeypatch, "send_after_write", later)
    c = RaftCluster(3, pre_vote=False)
    for candidate in (1, 2):
        c.campaign(candidate)
        c.tell(candidate, 3)
    c.redeliver(2, 3, 0)
    with pytest.raises(RefinementViolation) as refused:
        c.work(3)
    assert "but had already voted for" in reason_of(refused.value)


def handle_before(monkeypatch, kind: type, change) -> None:
    """Let nodes do something else before they handle a message of a kind."""
    check, refuse, handle = core._KINDS[kind]

    def changed(node, message):
        change(node, message)
        handle(node, message)

    monkeypatch.setitem(core._KINDS, kind, (check, refuse, changed))


def test_a_leader_that_knows_less_cannot_commit_more(monkeypatch):
    """The leader takes one acknowledgement for a majority."""

    def commit(node, m):
        if m.success and node.role.name == "LEADER" and m.term == node.current_term:
            node.commit_to(min(m.match_index, node.log.stable_index))

    handle_before(monkeypatch, AppendReply, commit)
    assert "before a majority was known to hold it" in found(5)


def test_a_commit_index_that_falls_is_no_knowledge_that_comes_later(monkeypatch):
    def forget(node, m):
        if m.term == node.current_term:
            node.commit_index = min(node.commit_index, m.leader_commit)

    handle_before(monkeypatch, AppendEntries, forget)
    assert "commit_index must not fall" in found()


def test_a_log_that_withholds_its_entries_does_not_stop_the_checker(monkeypatch):
    monkeypatch.setattr(
        "ionian.impl.raft.log.Log.entries", lambda _, first, *__: Entries(first, [], [])
    )
    assert "returns no entry 1" in found()
