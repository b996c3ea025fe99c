"""The checks of `StorageContract` for damage, failing disks and wrong folders, and its settings."""

import os
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from functools import partial
from itertools import pairwise
from multiprocessing.connection import Connection
from pathlib import Path
from unittest import SkipTest

from ionian.conformance.raft.storage_tests.random_writes import (
    RUNS,
    Run,
    WritableStorage,
    contents,
    new_run,
    state,
)
from ionian.impl.raft import Entries, HardState
from ionian.platforms.children import Child, StartMethod

_FLIPS = 40
"""The number of bit flips in each file of each run."""


class FaultChecks(ABC):
    """Only `open` is needed. The other settings say which checks apply to the storage."""

    locks = False
    """A second process cannot open the folder."""
    shrinks = False
    """Compaction frees space."""
    notices_wipes = False
    """`open_as` refuses an empty folder unless the node is new."""
    uses_database = False
    """A database such as SQLite writes and syncs the files, where Python cannot see or disturb it.

    The checks that damage files or fail syncs are skipped, and nothing checks that `sync` reaches
    the disk.
    """

    @abstractmethod
    def open(self, folder: Path) -> WritableStorage:
        """Open the storage in a folder, which is empty at first.

        If it has `close`, that is called.
        """

    def open_as(self, folder: Path, cluster: str, node: int, new: bool) -> WritableStorage:
        """Open the storage for one node of one cluster. `new` is true at the node's first start."""
        raise SkipTest("write open_as to check that a folder knows its owner")

    def write_later_version(self, folder: Path) -> None:
        """Make the folder look as if a later format had written it."""
        raise SkipTest("write write_later_version to check the format's version")

    def test_recovery_equals_the_model(self) -> None:
        """Appends, overwrites, compactions, snapshots and reopening, in any order."""
        for seed in range(RUNS):
            with self._new_run(seed) as run:
                for _ in range(20):
                    with self._opened(run.folder) as storage:
                        assert state(storage) == state(run.expected[-1]), f"after {run.writes}"
                        for _ in range(run.random.randrange(5)):
                            run.write(storage)
                        storage.sync()

    def test_a_copy_of_the_folder_is_a_backup(self) -> None:
        """The files after a sync hold everything, also in another place."""
        for run in self._runs(lambda _: True):
            copy = run.crashed({name: content for name, (_, content) in run.files[-1].items()})
            assert self._recovered(copy) == state(run.expected[-1]), f"after {run.writes}"

    def test_zeros_at_the_end_are_cut(self) -> None:
        """After a power loss, a file may have grown without its new bytes."""
        self._needs_own_files()
        for run in self._runs(lambda _: True):
            for number, (before, after) in enumerate(pairwise(run.files)):
                files = {name: content for name, (_, content) in before.items()}
                for name in sorted(before.keys() & after.keys()):
                    old, new = files[name], after[name][1]
                    if new != old and new.startswith(old.rstrip(b"\0")):
                        files[name] += bytes(run.random.choice((1, 8, 512, 4096)))
                folder = run.crashed(files)
                with self._opened(folder) as storage:
                    assert state(storage) == state(run.expected[number]), "zeros changed the state"
                    _append(storage, b"after the zeros")
                    expected = state(storage)
                assert self._recovered(folder) == expected, "a write after zeros was lost"

    def test_a_flipped_bit_is_refused(self) -> None:
        """The storage raises an error and changes no file, or loses at most its last write."""
        self._needs_own_files()
        for run in self._runs(lambda _: True):
            with self._opened(run.folder) as storage:
                _append(storage, b"last")
                allowed = [state(run.expected[-1]), state(storage)]
            files = contents(run.folder)
            for name, content in files.items():
                bits = 8 * len(content.rstrip(b"\0"))
                for bit in run.random.sample(range(bits), min(bits, _FLIPS)):
                    flipped = bytearray(content)
                    flipped[bit // 8] ^= 1 << bit % 8
                    damaged = files | {name: bytes(flipped)}
                    folder = run.crashed(damaged)
                    what = f"after a flipped bit in byte {bit // 8} of {name}"
                    try:
                        found = self._recovered(folder)
                    except Exception:
                        assert contents(folder) == damaged, f"{what}, the files were changed"
                    else:
                        assert found in allowed, f"{what}, the storage holds {found}"

    def test_a_failed_sync_is_final(self) -> None:
        """A second sync may succeed although the system has dropped the data."""
        self._needs_own_files()
        with self._new_run(0) as run, self._opened(run.folder) as storage:
            run.write_all(storage, lambda _: True)
            run.sync_fails = True
            assert _raises(partial(_append, storage, b"lost")), "a failed sync raised no error"
            run.sync_fails = False
            assert _raises(storage.sync), "sync succeeded after a failed one"

    def test_a_short_write_is_final(self) -> None:
        """The disk gets full within a write. What was synced before is still there."""
        self._needs_own_files()
        with self._new_run(0) as run:
            with self._opened(run.folder) as storage:
                run.write_all(storage, lambda _: True)
                room = max(map(len, contents(run.folder).values()), default=0) + 100
                with _files_of_at_most(room):
                    noticed = _raises(partial(_append, storage, run.random.randbytes(2 * room)))
                assert noticed, "a short write raised no error"
                assert _raises(storage.sync), "sync succeeded after a short write"
                left = contents(run.folder)
            assert self._recovered(run.crashed(left)) == state(run.expected[-1]), "data were lost"

    def test_the_folder_is_locked(self) -> None:
        """A second process gets an error, and does not wait."""
        self._needs("locks")
        if not hasattr(os, "fork"):
            raise SkipTest("this Python cannot fork a second process")
        with self._new_run(0) as run:

            def open_again(pipe: Connection) -> None:
                pipe.recv()
                pipe.send(_raises(partial(self.open, run.folder)))

            # It starts first, so it inherits neither the storage's files nor its threads' locks.
            child = Child(open_again, StartMethod.FORK)
            try:
                with self._opened(run.folder):
                    child.pipe.send("opened")
                    is_refused = child.pipe.poll(60) and child.pipe.recv()
            finally:
                child.stop()
            assert is_refused, "a second process was not refused"

    def test_compaction_frees_space(self) -> None:
        """The folder does not grow with the entries that are gone."""
        self._needs("shrinks")
        with self._new_run(0) as run, self._opened(run.folder) as storage:
            sizes = []
            for _ in range(20):
                _append(storage, run.random.randbytes(100_000))
                storage.compact(storage.last_index(), b"state")
                storage.sync()
                sizes.append(sum(map(len, contents(run.folder).values())))
            assert sizes[-1] < 2 * max(sizes[:5]), f"the folder keeps growing: {sizes}"

    def test_another_owner_is_refused(self) -> None:
        """A folder belongs to one node of one cluster."""
        with self._new_run(0) as run:
            with _closed(self.open_as(run.folder, "a", 1, True)) as storage:
                run.write_all(storage, lambda _: True)
            _check_refusal(run, partial(self.open_as, run.folder, "b", 1, False), "another cluster")
            _check_refusal(run, partial(self.open_as, run.folder, "a", 2, False), "another node")
            with _closed(self.open_as(run.folder, "a", 1, False)) as storage:
                assert state(storage) == state(run.expected[-1])

    def test_a_wiped_folder_is_refused(self) -> None:
        """A node that has forgotten its vote must not come back."""
        self._needs("notices_wipes")
        with self._new_run(0) as run:
            assert _raises(partial(self.open_as, run.folder, "a", 1, False)), (
                "a wiped folder opened"
            )

    def test_a_later_format_is_refused(self) -> None:
        """An old release must not treat a new format as a torn write."""
        with self._new_run(0) as run:
            with self._opened(run.folder) as storage:
                run.write_all(storage, lambda _: True)
            self.write_later_version(run.folder)
            _check_refusal(run, partial(self.open, run.folder), "a later format")

    def _needs(self, setting: str) -> None:
        if not getattr(self, setting):
            raise SkipTest(f"set {setting} = True to check this")

    def _needs_own_files(self) -> None:
        if self.uses_database:
            raise SkipTest("uses_database = True leaves faults of the disk to the database")

    @contextmanager
    def _new_run(self, seed: int) -> Iterator[Run]:
        with new_run(seed) as run:
            run.sees_syncs = not self.uses_database
            yield run

    def _opened(self, folder: Path) -> AbstractContextManager[WritableStorage]:
        return _closed(self.open(folder))

    def _recovered(self, folder: Path) -> object:
        with self._opened(folder) as storage:
            return state(storage)

    def _runs(self, synced: Callable[[int], bool]) -> Iterator[Run]:
        for seed in range(RUNS):
            with self._new_run(seed) as run:
                with self._opened(run.folder) as storage:
                    run.write_all(storage, synced)
                    written = contents(run.folder)
                run.crashed(written, run.folder)  # nothing may depend on a clean end
                yield run


@contextmanager
def _closed(storage: WritableStorage) -> Iterator[WritableStorage]:
    try:
        yield storage
    finally:
        if hasattr(storage, "close"):
            _raises(storage.close)  # it may repeat an earlier failure


@contextmanager
def _files_of_at_most(size: int) -> Iterator[None]:
    try:
        import resource  # noqa: PLC0415  # Windows has none
    except ImportError:
        raise SkipTest("this Python has no `resource` to simulate a full disk") from None
    before = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (size, before[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, before)


def _append(storage: WritableStorage, command: bytes) -> None:
    if storage.hard_state().current_term == 0:
        storage.set_hard_state(HardState(1))
    storage.append(
        Entries(storage.last_index() + 1, [storage.hard_state().current_term], [command])
    )
    storage.sync()


def _raises(call: Callable[[], object]) -> bool:
    try:
        call()
    except SkipTest:
        raise
    except Exception:
        return True
    return False


def _check_refusal(run: Run, call: Callable[[], object], what: str) -> None:
    before = contents(run.folder)
    assert _raises(call), f"{what} was not refused"
    assert contents(run.folder) == before, f"{what} was refused, but the files were changed"
