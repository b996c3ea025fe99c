"""The mistakes of a caller or a storage that a node notices."""

from dataclasses import replace

import pytest

from ionian.impl.raft import (
    Config,
    Entries,
    HardState,
    Members,
    MemoryStorage,
    MessageError,
    NodeFailed,
    Raft,
    Snapshot,
    StorageError,
    UsageError,
)
from ionian.impl.raft.messages import AppendEntries, InstallSnapshot, RequestVote
from tests.impl.raft.cluster import finish, node_with_log, persist

COMMIT = AppendEntries(2, 2, 1, 2, 1, Entries(3, [], []), 2, 0)
APPEND = AppendEntries(2, 2, 1, 2, 1, Entries(3, [2], [b"x"]), 3, 0)
REPLACE = AppendEntries(2, 2, 1, 1, 1, Entries(2, [2], [b"x"]), 0, 0)
INSTALL = InstallSnapshot(2, 2, 1, Snapshot(5, 2, b""), 0)


def confirmed_without(unwritten, message):
    """A node whose caller has called `advance`, although a part of the write has failed."""
    node, storage = node_with_log([1, 1], current_term=1)
    node.step(RequestVote(2, 3, 1, 0, 0, False, False))  # a new term, but no vote
    finish(node, storage)
    node.step(message)
    ready = node.ready()
    persist(storage, replace(ready, **{unwritten: None}))
    node.advance()
    return node, storage, ready


@pytest.mark.parametrize("confirms_again", [False, True])
@pytest.mark.parametrize(
    ("message", "unwritten"),
    [
        (RequestVote(2, 2, 1, 2, 1, False, False), "hard_state"),
        (replace(COMMIT, term=3), "hard_state"),
        (APPEND, "entries"),
        (REPLACE, "entries"),
        (INSTALL, "snapshot"),
    ],
)
def test_the_next_ready_is_refused_until_the_write_is_done(message, unwritten, confirms_again):
    node, storage, ready = confirmed_without(unwritten, message)
    for _ in range(2):
        with pytest.raises(UsageError, match="ready: the storage lacks"):
            node.ready()
    persist(storage, ready)
    if confirms_again:
        node.advance()
    assert finish(node, storage).entries is None
    with pytest.raises(UsageError, match="no Ready to confirm"):
        node.advance()


def test_an_unwritten_entry_is_acknowledged_only_after_its_write():
    node, storage, ready = confirmed_without("entries", APPEND)
    node.step(AppendEntries(2, 2, 1, 3, 2, Entries(4, [], []), 3, 0))
    with pytest.raises(UsageError, match="lacks entry 3"):
        node.ready()
    persist(storage, ready)
    assert [m.match_index for m in node.ready().messages_after_write] == [3]


def test_a_duplicate_before_the_late_write_gets_an_error_that_names_the_entry():
    two = replace(APPEND, entries=Entries(3, [2, 2], [b"x", b"y"]))
    node, storage, ready = confirmed_without("entries", two)
    with pytest.raises(StorageError, match="entry 3 is not stored; entries end at 2; write each"):
        node.step(two)
    persist(storage, ready)
    node.step(two)
    assert [m.match_index for m in node.ready().messages_after_write] == [4]


def test_a_reply_that_rests_on_an_entry_that_was_to_be_deleted_never_leaves():
    two = replace(REPLACE, entries=Entries(2, [2, 2], [b"x", b"y"]))
    node, storage, ready = confirmed_without("entries", two)
    node.step(AppendEntries(3, 3, 1, 2, 1, Entries(3, [], []), 0, 0))  # the old entry 2 matches
    with pytest.raises(UsageError, match="lacks entry 3"):
        node.ready()
    persist(storage, ready)
    with pytest.raises(NodeFailed):
        node.ready()


def test_nor_does_one_that_rests_on_a_log_that_a_snapshot_was_to_replace():
    node, storage, ready = confirmed_without("snapshot", INSTALL)
    node.step(AppendEntries(2, 2, 1, 5, 2, Entries(6, [], []), 5, 0))
    with pytest.raises(UsageError, match="lacks entry 5"):
        node.ready()
    persist(storage, ready)
    with pytest.raises(NodeFailed):
        node.ready()


@pytest.mark.parametrize("term", [0, 3])
def test_a_caller_that_keeps_the_hard_state_elsewhere_still_gets_a_leader(term):
    node, _ = node_with_log([], size=1, current_term=term)
    while not node.has_ready():
        node.tick()
    node.ready()
    node.advance()
    assert node.leader == 1
    assert node.ready().entries.terms == [term + 1]


@pytest.mark.parametrize("message", [APPEND, REPLACE, INSTALL])
def test_a_storage_may_show_a_write_just_after_advance(message):
    node, storage = node_with_log([1, 1], current_term=1)
    for m in (RequestVote(2, 3, 1, 0, 0, False, False), replace(message, term=3)):
        node.step(m)
        ready = node.ready()
        node.advance()
        persist(storage, ready)
    assert node.ready().hard_state is None


def test_the_caller_may_compact_all_that_it_has_just_written():
    node, storage = node_with_log([1, 1])
    node.step(APPEND)
    finish(node, storage)
    storage.compact(3, node.snapshot_data(3, b"state"))
    assert node.ready().entries is None


def fails_once(monkeypatch, method):
    def locked(*_):
        monkeypatch.undo()
        raise OSError("database is locked")

    monkeypatch.setattr(MemoryStorage, method, locked)
    return pytest.raises(OSError, match="locked")


@pytest.mark.inside
@pytest.mark.parametrize("method", ["term", "hard_state", "entries"])
def test_a_leader_survives_a_failed_read_at_the_start_of_ready(method, monkeypatch):
    node, storage = node_with_log([1], size=1)
    while node.leader is None:
        node.tick()
        finish(node, storage)
    if method != "hard_state":
        finish(node, storage)
    with fails_once(monkeypatch, method):
        node.ready()
    applied = [finish(node, storage).committed for _ in range(2)]
    assert [run.commands for run in applied if run] == [[b"1", b""]]


@pytest.mark.inside
@pytest.mark.parametrize("message", [REPLACE, InstallSnapshot(2, 2, 1, Snapshot(1, 1, b""), 0)])
def test_a_follower_survives_a_failed_read_for_its_leader(message, monkeypatch):
    node, storage = node_with_log([1, 1])
    node.step(replace(COMMIT, leader_commit=0))
    finish(node, storage)
    node.tick()
    with fails_once(monkeypatch, "term"):
        node.step(message)
    assert (node.has_ready(), node.election_elapsed) == (False, 1)
    node.step(message)
    assert [m.success for m in node.ready().messages_after_write] == [True]


@pytest.mark.inside
def test_a_failed_read_after_a_new_term_of_the_same_leader_ends_the_node(monkeypatch):
    node, storage = node_with_log([1, 1])
    node.step(replace(COMMIT, leader_commit=0))
    finish(node, storage)
    with fails_once(monkeypatch, "term"):
        node.step(replace(REPLACE, term=3))
    with pytest.raises(NodeFailed):
        node.ready()


def test_a_failed_campaign_ends_the_node():
    draws = [0]
    node = Raft(Config(1, (1, 2, 3), pre_vote=False), MemoryStorage(), lambda _: draws.pop())
    with pytest.raises(IndexError):
        node.campaign()
    with pytest.raises(NodeFailed):
        node.campaign()


def test_the_members_of_a_snapshot_come_with_an_empty_run():
    members = Members((1, 2, 3), learners=(4,))
    node, _ = node_with_log([], dynamic_members=True)
    node.step(InstallSnapshot(2, 2, 1, Snapshot(5, 2, members.encode()), 0))
    ready = node.ready()
    assert (ready.members, ready.committed.last_index, len(ready.committed)) == (members, 5, 0)


def test_a_snapshot_needs_an_entry_that_a_ready_has_returned():
    node, storage = node_with_log([1, 1])
    node.step(COMMIT)
    with pytest.raises(UsageError, match="index: 2 is not applied"):
        node.snapshot_data(node.commit_index, b"state")
    finish(node, storage)
    assert node.snapshot_data(node.commit_index, b"state") == b"state"


@pytest.mark.inside
@pytest.mark.parametrize(
    ("message", "shift"), [(COMMIT, -1), (APPEND, -1), (replace(COMMIT, leader_commit=1), 1)]
)
def test_a_storage_that_is_off_by_one_gets_no_further(message, shift, monkeypatch):
    node, storage = node_with_log([1, 1])
    entries = MemoryStorage.entries
    monkeypatch.setattr(MemoryStorage, "entries", lambda s, a, b: entries(s, a, b + shift))
    node.step(message)
    with pytest.raises(StorageError, match="include both `first` and `last`"):
        [finish(node, storage) for _ in range(3)]
    assert node.has_ready()
    with pytest.raises(StorageError, match="include both `first` and `last`"):
        node.ready()


@pytest.mark.inside
def test_a_failed_read_after_a_change_ends_the_node(monkeypatch):
    node, _ = node_with_log([1, 1], current_term=1)
    with fails_once(monkeypatch, "term"):
        node.step(REPLACE)  # it has a later term
    assert node.has_ready()
    with pytest.raises(NodeFailed, match="make a new one from its storage"):
        node.ready()


@pytest.mark.parametrize("stored", [(1, "2"), ("1",), (None,)])
def test_a_hard_state_of_other_types_is_refused(stored):
    storage = MemoryStorage()
    storage.set_hard_state(HardState(*stored))
    with pytest.raises(StorageError, match="return integers"):
        Raft(Config(1, (1, 2, 3)), storage, lambda _: 0)


@pytest.mark.parametrize("index", [1, 2])
def test_a_snapshot_that_contradicts_a_committed_entry_is_refused(index):
    node, storage = node_with_log([1, 1])
    node.step(COMMIT)
    finish(node, storage)
    with pytest.raises(MessageError, match=f"differs at {index}, which is committed"):
        node.step(InstallSnapshot(3, 3, 1, Snapshot(index, 2, b""), 0))
    assert not node.has_ready()
