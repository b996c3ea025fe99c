"""Sequences of writes for `StorageContract`: all short ones, and long ones from Hypothesis.

A storage can go wrong in what it keeps in memory, in what it reads back, or in what it gathers for
one sync. So each short sequence is tried three times: opened again after each write, opened again
only after the last one, and with one sync at its end. The third try also has early terms.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack
from dataclasses import dataclass, replace
from enum import Enum
from functools import partial
from pathlib import Path
from unittest import SkipTest

from ionian.conformance.raft.storage_tests.random_writes import (
    WritableStorage,
    Write,
    after_write,
    contents,
    fill,
    state,
)
from ionian.impl.raft import Entries, HardState, MemoryStorage, Snapshot, Storage

type Open = Callable[[Path], AbstractContextManager[WritableStorage]]

_START: Write = "set_hard_state", (HardState(1000),)
"""It comes before each sequence. So each write can have a new term, without another write."""
_MAX_STEPS = 60
_SIZES = (0, 1, 4, 40, 5000)
"""Sizes of commands and snapshots, in bytes. A new leader's first command is empty."""
_FAR = 1 << 40
"""An old cluster has indexes that need more than 32 bits."""
_AWKWARD = b"\xff\n\0"
"""Commands and snapshots are not text. These bytes are often read as terminators or padding."""


class Then(Enum):
    """What happens after a write. All but the first begin with a sync."""

    GATHER = "continue without a sync"
    GO_ON = "continue"
    CLOSE = "close the storage, and open it again"
    KILL = "kill the process, and open the storage again"


@dataclass(frozen=True)
class Step:
    """A write that fits any log, because it names a place and no index."""

    method: str
    place: int = -1
    """0 is the first entry that the log holds, -2 the last one, and -1 the place after it."""
    count: int = 1
    """The number of entries in an append."""
    size: int = 4
    """The bytes of each command, or of the snapshot."""
    then: Then = Then.GO_ON
    is_early: bool = False
    """Whether it continues with the term before its place. So it may replace a later term."""
    ahead: int = 2
    """By how many entries a snapshot after the log's end is ahead of that end."""

    def write(self, now: Storage, number: int) -> Write:
        """The write for a storage, as the step with this number. Each number has two new terms."""
        first, last = now.first_index(), now.last_index()
        places = range(first, last + 2)
        index = places[self.place % len(places)]
        term = 2 * number - 1
        before = now.term(index - 1)
        if self.is_early and before and (index > last or before < now.term(index)):
            term = before
        if self.method == "append":
            terms = [term] + [2 * number] * (self.count - 1)
            commands = [self._data(number + n) for n in range(self.count)]
            return "append", (Entries(index, terms, commands),)
        if self.method == "restore":
            end = index if index <= last else last + self.ahead
            return "restore", (Snapshot(end, term, self._data(number)),)
        if self.method == "compact" and first <= last:
            return "compact", (min(index, last), self._data(number))
        # An empty log has nothing to compact, so that step is a vote or a new term, too.
        old = now.hard_state()
        voted = HardState(old.current_term, 1 + number % 3)
        new = voted if old.voted_for is None else HardState(old.current_term + 1)
        return "set_hard_state", (new,)

    def _data(self, number: int) -> bytes:
        pattern = bytes([ord("a") + number % 26]) + _AWKWARD
        return (pattern * self.size)[: self.size]


ALPHABET = (
    Step("set_hard_state"),
    Step("append", count=5),
    Step("append", 0, count=2),  # replaces all entries
    Step("append", 1),  # replaces all but the first, and shortens the log
    Step("compact", 0),
    Step("compact", -2),
    Step("restore", 1),  # the entries after this snapshot must go, too
    Step("restore"),
)


def short_sequences(depth: int) -> Iterator[tuple[Step, ...]]:
    """Each sequence of up to `depth` steps of the alphabet, the shorter ones first."""
    start = after_write(MemoryStorage(), _START)
    level: list[tuple[tuple[Step, ...], MemoryStorage]] = [((), start)]
    for number in range(1, depth + 1):
        shorter, level = level, []
        for steps, now in shorter:
            for step in _distinct(now, number):
                level.append(((*steps, step), after_write(now, step.write(now, number))))
        yield from (steps for steps, _ in level)


def _distinct(now: Storage, number: int) -> Iterable[Step]:
    """The steps of the alphabet whose entry the log holds, each write only once."""
    held = now.last_index() - now.first_index() + 1
    possible = [step for step in ALPHABET if -held - 1 <= step.place < held]
    return {repr(step.write(now, number)): step for step in possible}.values()


def try_short_ones(open_storage: Open, folder: Path, depth: int) -> None:
    """Try each sequence of up to `depth` writes."""
    for steps in short_sequences(depth):
        play(open_storage, folder, [replace(step, then=Then.KILL) for step in steps])
        play(open_storage, folder, [*steps[:-1], replace(steps[-1], then=Then.CLOSE)])
        *first, last = [replace(step, then=Then.GATHER, is_early=True) for step in steps]
        play(open_storage, folder, [*first, replace(last, then=Then.KILL)])
    far = Step("restore", -1, ahead=_FAR), *ALPHABET
    play(open_storage, folder, [replace(step, then=Then.KILL) for step in far])


def try_long_ones(open_storage: Open, folder: Path, examples: int) -> None:
    """Let Hypothesis choose long sequences, and shrink one that fails."""
    try:
        import hypothesis.strategies  # noqa: PLC0415  # a user need not have it
    except ImportError:
        raise SkipTest("pip install hypothesis to try long sequences of writes") from None
    st = hypothesis.strategies
    steps = st.builds(
        Step,
        method=st.sampled_from(["append"] * 4 + ["compact", "restore", "set_hard_state"]),
        place=st.just(-1) | st.integers(-8, 8),
        count=st.integers(1, 5) | st.integers(1, 40),
        size=st.sampled_from(_SIZES),
        then=st.sampled_from([Then.GO_ON, *Then]),
        is_early=st.booleans(),
        ahead=st.sampled_from([2, 1, _FAR]),
    )

    @hypothesis.settings(
        max_examples=examples,
        derandomize=True,
        deadline=None,
        report_multiple_bugs=False,
        suppress_health_check=list(hypothesis.HealthCheck),
    )
    # Hypothesis prefers short lists. A list of lists is long, and can still shrink to one step.
    @hypothesis.given(st.lists(st.lists(steps, min_size=1), min_size=1), st.booleans())
    def holds_what_was_written(parts: list[list[Step]], stays_open: bool) -> None:
        *first, last = [step for part in parts for step in part][:_MAX_STEPS]
        if stays_open:  # by chance alone, a storage would rarely live for ten writes
            first = [s if s.then is Then.GATHER else replace(s, then=Then.GO_ON) for s in first]
        play(open_storage, folder, [*first, replace(last, then=Then.KILL)])

    holds_what_was_written()


def play(open_storage: Open, folder: Path, steps: Sequence[Step]) -> None:
    """Write to an empty storage, and compare it with one in memory. An error lists the writes."""
    fill(folder, {})
    expected = MemoryStorage()
    done: list[Callable[[], str]] = []

    def write(storage: WritableStorage, made: Write, is_synced: bool = True) -> None:
        method, arguments = made
        done.append(lambda: f"{method}({', '.join(map(repr, arguments))}){', sync()' * is_synced}")
        getattr(expected, method)(*arguments)
        getattr(storage, method)(*arguments)
        if is_synced:
            storage.sync()

    try:
        with ExitStack() as opened:
            storage = opened.enter_context(open_storage(folder))
            write(storage, _START)
            lent = copy = _all_entries(expected)
            for number, step in enumerate(steps, 1):
                write(storage, step.write(expected, number), step.then is not Then.GATHER)
                if step.then is Then.GATHER:
                    continue  # a storage need not show a write before its sync
                _compare(storage, expected)
                assert _listed(lent) == copy, f"entries() returned {copy}; a write made it {lent}"
                if step.then is not Then.GO_ON:
                    done.append(partial(str, step.then.value))
                    _end(opened, folder, step.then)
                    storage = opened.enter_context(open_storage(folder))
                    _compare(storage, expected)
                lent, copy = _all_entries(storage), _all_entries(expected)
    except Exception as error:
        error.add_note("\n  ".join(["after these steps:", *(line() for line in done)]))
        raise


def _end(opened: ExitStack, folder: Path, how: Then) -> None:
    synced = contents(folder) if how is Then.KILL else None
    opened.close()
    if synced is not None and contents(folder) != synced:
        fill(folder, synced)  # a killed process cannot tidy up


def _compare(storage: Storage, expected: Storage) -> None:
    found, wanted = state(storage), state(expected)
    assert found == wanted, f"the storage holds\n  {found}\nbut must hold\n  {wanted}"
    first, last = expected.first_index(), expected.last_index()
    for low, high in ((first, last), (first + 1, last - 1)):
        if low < high:  # `state` reads entries one by one
            run, right = storage.entries(low, high), expected.entries(low, high)
            assert _listed(run) == right, f"entries({low}, {high}) is {run}, not {right}"


def _all_entries(storage: Storage) -> Entries:
    first, last = storage.first_index(), storage.last_index()
    return storage.entries(first, last) if first <= last else Entries(first, [], [])


def _listed(run: Entries) -> Entries:
    """A storage may return its columns as other sequences than lists."""
    return Entries(run.first_index, list(run.terms), list(run.commands))
