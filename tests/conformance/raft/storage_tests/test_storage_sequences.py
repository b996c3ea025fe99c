"""The contract finds storages that go wrong only after a certain sequence of writes."""

import sys
from collections import Counter
from dataclasses import replace
from unittest import SkipTest

import pytest

from examples.file_storage import FileStorage, record
from ionian.conformance.raft.storage import StorageContract
from ionian.conformance.raft.storage_tests.write_sequences import ALPHABET, short_sequences
from ionian.impl.raft import Entries, MemoryStorage

pytestmark = pytest.mark.needs("replicas")


def contract(storage, **settings) -> StorageContract:
    return type("Contract", (StorageContract,), {"open": storage, **settings})()


class RevivesAfterACompaction(FileStorage):
    """A compaction keeps the records of all entries after it, also of those that were deleted."""

    def __init__(self, folder):
        self.appended = {}
        super().__init__(folder)

    def append(self, entries):
        super().append(entries)
        self.appended |= dict(enumerate(entries, entries.first_index))

    def restore(self, snapshot):
        super().restore(snapshot)
        self.appended = {}

    def compact(self, index, data):
        snapshot = super().compact(index, data)
        if index == self.last_index() and (old := self.appended.get(index + 1)):
            self.file.write(record("append", Entries(index + 1, [old.term], [old.command])))
        return snapshot


class KeepsEntriesAfterAShortSnapshot(FileStorage):
    """It takes a leader's snapshot within its log for a compaction."""

    def restore(self, snapshot):
        rest = self.entries(min(snapshot.last_index, self.last_index()) + 1, self.last_index())
        super().restore(snapshot)
        if rest.terms:
            self.file.write(record("append", rest))


class WritesOnlyNewTerms(FileStorage):
    """It loses a vote in the current term."""

    def set_hard_state(self, hard_state):
        is_new = hard_state.current_term > self.hard_state().current_term
        (FileStorage if is_new else MemoryStorage).set_hard_state(self, hard_state)


class TruncatesOnlyWhenClosed(FileStorage):
    """Its journal keeps the end of a log that was shrunk, until `close` tidies up."""

    def append(self, entries):
        end = self.last_index()
        rest = self.entries(min(entries.last_index, end) + 1, end)
        super().append(entries)
        if rest.terms:
            self.file.write(record("append", rest))

    def close(self):
        nothing = Entries(self.last_index() + 1, [], [])
        self.file.write(record("append", nothing))
        super().close()


class ForgetsWhatItHasRead(FileStorage):
    """A compaction drops the vote, unless it was cast since the storage was opened."""

    has_voted = False

    def set_hard_state(self, hard_state):
        self.has_voted = True
        super().set_hard_state(hard_state)

    def compact(self, index, data):
        if not self.has_voted:
            MemoryStorage.set_hard_state(self, type(self.hard_state())())
        return super().compact(index, data)


class ReadsOneTermForARun(FileStorage):
    def entries(self, first, last):
        run = super().entries(first, last)
        return Entries(first, run.terms[:1] * len(run.terms), run.commands)


class StoresOneTermForABatch(FileStorage):
    def append(self, entries):
        terms = entries.terms[-1:] * len(entries)
        super().append(Entries(entries.first_index, terms, entries.commands))


class LetsTheLaterTermWin(FileStorage):
    """A leader may replace an entry by one of an earlier term (Figure 8 of the paper)."""

    def append(self, entries):
        first = entries.first_index
        is_stale = first <= self.last_index() and entries.terms[0] < self.term(first)
        (MemoryStorage if is_stale else FileStorage).append(self, entries)


class SkipsASnapshotOfAnEarlierTerm(FileStorage):
    def restore(self, snapshot):
        is_stale = snapshot.last_term < self.term(self.last_index())
        (MemoryStorage if is_stale else FileStorage).restore(self, snapshot)


class TakesZerosForPadding(FileStorage):
    def append(self, entries):
        commands = [command.rstrip(b"\0") for command in entries.commands]
        super().append(Entries(entries.first_index, entries.terms, commands))


class KeepsOneLineOfASnapshot(FileStorage):
    def compact(self, index, data):
        return super().compact(index, data.partition(b"\n")[0])


class LendsItsOwnColumns(FileStorage):
    """A later write changes entries that the node has read, and may be about to send."""

    def entries(self, first, last):
        if (first, last) == (self.first_index(), self.last_index()):
            return Entries(first, self._terms, self._commands)
        return super().entries(first, last)


class WritesSnapshotsLast(FileStorage):
    """A snapshot within the log waits for the sync, and so deletes the entries of its Ready."""

    waiting = b""

    def restore(self, snapshot):
        if snapshot.last_index > self.last_index():
            return super().restore(snapshot)
        self.waiting = record("restore", snapshot)
        return MemoryStorage.restore(self, snapshot)

    def sync(self):
        self.file.write(self.waiting)
        self.waiting = b""
        super().sync()


class ReadsARunToTheEnd(FileStorage):
    def entries(self, first, last):
        return super().entries(first, self.last_index() if first < last else last)


@pytest.mark.parametrize(
    ("storage", "writes"),
    [
        (RevivesAfterACompaction, "append append compact"),
        (KeepsEntriesAfterAShortSnapshot, "append restore"),
        (WritesOnlyNewTerms, "set_hard_state"),
        (TruncatesOnlyWhenClosed, "append append"),
        (ForgetsWhatItHasRead, "append compact"),
        (ReadsOneTermForARun, "append"),
        (StoresOneTermForABatch, "append"),
        (LetsTheLaterTermWin, "append append"),
        (SkipsASnapshotOfAnEarlierTerm, "append restore"),
        (TakesZerosForPadding, "append"),
        (KeepsOneLineOfASnapshot, "append compact"),
        pytest.param(LendsItsOwnColumns, "append append", marks=pytest.mark.slow),  # private fields
        (WritesSnapshotsLast, "append restore append"),
        (ReadsARunToTheEnd, "append"),
    ],
)
def test_a_shortest_sequence_is_shown(storage, writes):
    with pytest.raises(AssertionError) as failed:
        contract(storage).test_every_short_sequence_of_writes()
    _, _, *steps = failed.value.__notes__[0].splitlines()
    assert [step.strip().partition("(")[0] for step in steps if "(" in step] == writes.split()


class HasIndexesOf32Bits(FileStorage):
    def restore(self, snapshot):
        super().restore(replace(snapshot, last_index=snapshot.last_index % 2**32))


def test_an_index_may_be_large():
    contract(FileStorage, depth=1).test_every_short_sequence_of_writes()
    with pytest.raises(AssertionError, match="but must hold"):
        contract(HasIndexesOf32Bits, depth=1).test_every_short_sequence_of_writes()


class FailsAtTheSeventhAppend(FileStorage):
    appends = 0

    def append(self, entries):
        self.appends += 1
        (MemoryStorage if self.appends == 7 else FileStorage).append(self, entries)


@pytest.mark.long
def test_hypothesis_goes_deeper():
    with pytest.raises(AssertionError, match="but must hold") as failed:
        contract(FailsAtTheSeventhAppend).test_long_sequences_of_writes()
    assert failed.value.__notes__[0].count("append(") == 7


@pytest.mark.inside
def test_without_hypothesis_the_long_sequences_are_skipped_by_name(monkeypatch):
    monkeypatch.setitem(sys.modules, "hypothesis", None)
    with pytest.raises(SkipTest, match="pip install hypothesis"):
        contract(FileStorage).test_long_sequences_of_writes()


def test_the_sequences_have_up_to_five_writes():
    sequences = list(short_sequences(StorageContract.depth))
    assert Counter(map(len, sequences)) == {1: 3, 2: 14, 3: 77, 4: 435, 5: 2456}
    assert {step for steps in sequences for step in steps} == {*ALPHABET}


@pytest.mark.long
def test_the_example_holds_every_sequence():
    contract(FileStorage).test_every_short_sequence_of_writes()
    contract(FileStorage).test_long_sequences_of_writes()
