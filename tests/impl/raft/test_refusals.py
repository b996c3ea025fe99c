"""The mistakes of a caller or a storage that a node notices."""

from dataclasses import replace

import pytest

from ionian.impl.raft import (
    Config,
    Entries,
    HardState,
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


@pytest.mark.parametrize(
    ("message", "unwritten"),
    [
        (RequestVote(2, 2, 1, 2, 1, False, False), "hard_state"),
        (replace(COMMIT, term=3), "hard_state"),
        (APPEND, "entries"),
        (AppendEntries(2, 2, 1, 1, 1, Entries(2, [2], [b"x"]), 0, 0), "entries"),
        (InstallSnapshot(2, 2, 1, Snapshot(5, 2, b""), 0), "snapshot"),
    ],
)
def test_advance_is_refused_until_the_write_is_done(message, unwritten):
    node, storage = node_with_log([1, 1], current_term=1)
    node.step(RequestVote(2, 3, 1, 0, 0, False, False))  # a new term, but no vote
    finish(node, storage)
    node.step(message)
    ready = node.ready()
    persist(storage, replace(ready, **{unwritten: None}))
    with pytest.raises(UsageError, match="advance: the storage lacks"):
        node.advance()
    persist(storage, ready)
    node.advance()
    assert not node.has_ready()


@pytest.mark.parametrize("term", [0, 3])
def test_a_caller_that_keeps_the_hard_state_elsewhere_still_gets_a_leader(term):
    node, _ = node_with_log([], size=1, current_term=term)
    while not node.has_ready():
        node.tick()
    node.ready()
    node.advance()
    assert node.leader == 1


@pytest.mark.inside
@pytest.mark.parametrize("message", [APPEND, InstallSnapshot(2, 2, 1, Snapshot(5, 2, b""), 0)])
def test_a_storage_may_update_its_last_index_after_advance(message, monkeypatch):
    node, storage = node_with_log([1, 1])
    node.step(message)
    persist(storage, node.ready())
    with monkeypatch.context() as patch:
        patch.setattr(MemoryStorage, "last_index", lambda _: 2)
        node.advance()
    assert node.log.stable_index == storage.last_index() > 2


@pytest.mark.inside
def test_advance_does_not_blame_the_caller_for_a_failing_read(monkeypatch):
    def locked(*_):
        raise OSError("database is locked")

    node, storage = node_with_log([1, 1])
    node.step(APPEND)
    persist(storage, node.ready())
    with monkeypatch.context() as patch:
        patch.setattr(MemoryStorage, "term", locked)
        with pytest.raises(OSError, match="locked"):
            node.advance()
    node.advance()
    assert node.log.stable_index == 3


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
def test_a_storage_that_is_off_by_one_ends_the_node(message, shift, monkeypatch):
    node, storage = node_with_log([1, 1])
    entries = MemoryStorage.entries
    monkeypatch.setattr(MemoryStorage, "entries", lambda s, a, b: entries(s, a, b + shift))
    node.step(message)
    with pytest.raises(StorageError, match="include both `first` and `last`"):
        [finish(node, storage) for _ in range(2)]
    assert node.has_ready()
    with pytest.raises(NodeFailed, match="make a new one from its storage"):
        node.ready()


@pytest.mark.parametrize("stored", [HardState(1, "2"), HardState("1"), HardState(None)])
def test_a_hard_state_of_other_types_is_refused(stored):
    storage = MemoryStorage()
    storage.set_hard_state(stored)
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
