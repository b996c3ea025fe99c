"""Heaps are committed as they are used, and a search copes with a system that refuses memory."""

import ctypes
import gc
import itertools
import subprocess
import sys
import threading

import pytest

from ionian import Scope, check
from ionian.model_check.explore.certify.checker import checking
from ionian.model_check.explore.certify.checker import worker as checker_worker
from ionian.model_check.explore.certify.checker.rounds import graph
from ionian.model_check.explore.common import memory
from ionian.model_check.explore.native.compiling import background, compiler, pages
from ionian.model_check.explore.native.compiling.compiler import Entry
from ionian.model_check.explore.native.compiling.lowering import lower
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.boxes import store, worker_pool
from ionian.model_check.explore.search.decision_diagrams import handover, task
from ionian.platforms import threads
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests.model_check.explore.native.test_compiler import either  # noqa: F401

PAXOS = Paxos(Scope(acceptor=3, ballot=2, value=2))
RAFT = Raft(Scope(node=3, term=1, index=1, value=1))
TWO_TERMS = Raft(Scope(node=3, term=2, index=1, value=1))
"""With one term, there is only one task at a time, and so no pool."""
REDUCED = {"symmetry": True, "eager": True, "cover": True}
BOXES = {**REDUCED, "boxes": True, "rounds": False}
SIZE = 1 << 23


@pytest.fixture(autouse=True)
def _searches_not_optimized_at_once(request, optimized, monkeypatch):
    """LLVM would take longer than the searches. The quick tests see optimized code."""
    if request.node.get_closest_marker("slow"):
        monkeypatch.delenv("IONIAN_PROGRAM")


class Tally(pages.GrowingHeap):
    after_calls: Word


def descend(H: Tally, depth: Word, end: Word) -> Word:
    if depth > 0:
        descend(H, depth - 1, end)
    else:
        H.words[H.commit(end - 1, end) - 1] = 7
    H.after_calls += 1
    return depth


def with_array(words: Array[Word], end: Word) -> None:
    H = Tally(words)
    for _ in range(2):
        descend(H, 3, end)


def enter(words: Array[Word], end: Word) -> Word:
    with_array(words, end)
    return 5


def with_another_array(words: Array[Word], others: Array[Word]) -> None:
    with_array(others, words.size)


@pytest.mark.usefixtures("either")
@pytest.mark.parametrize("end", [100, SIZE // 2, SIZE, SIZE + 1])
def test_machine_code_commits_and_raises_as_cpython_does(end):
    (words, heap), (same, plain) = pages.new_heap(Tally, SIZE), pages.new_heap(Tally, SIZE)
    result = Entry(enter)(words, end)
    if end <= SIZE:
        assert result == enter(same, end) == 5
        last = plain.commit(end - 1, end) - 1
        assert words[last] == same[last] == 7
    else:
        with pytest.raises(MemoryError):
            enter(same, end)
    assert heap.has_raised == (end > SIZE)
    assert heap.after_calls == plain.after_calls == (0 if end > SIZE else 8)


def test_an_exception_cannot_get_lost_in_another_heap():
    with pytest.raises(TypeError, match="its heap must be the first argument"):
        lower(with_another_array, (("int64", True), ("int64", True)))


def test_a_heap_lives_as_long_as_a_part_of_it():
    part = pages.new_heap(Tally, SIZE)[0][100:200]
    gc.collect()
    part[:] = 1
    assert part.sum() == 100


def test_a_further_worker_must_leave_room(monkeypatch):
    assert memory.as_many_as_fit(3, list) == [[], [], []]
    monkeypatch.setattr(memory, "HEADROOM", 1 << 60)
    assert memory.as_many_as_fit(3, list) == [[]]


def test_the_compiler_does_not_begin_without_memory(monkeypatch):
    background.finish()
    monkeypatch.setattr(background, "COMPILER_BYTES", 1 << 60)
    with pytest.raises(MemoryError):
        background.submit(lambda: pytest.fail("LLVM would end the process")).wait()


def facts(found):
    return found.verdict, found.distinct_states, found.not_certified, found.warnings


@pytest.mark.slow
@pytest.mark.parametrize(
    ("protocol", "options"),
    [
        (PAXOS, {"diagrams": True}),
        (PAXOS, {}),
        (RAFT, {**REDUCED, "boxes": False}),
        (TWO_TERMS, BOXES),
        (RAFT, {**BOXES, "rounds": True}),
    ],
)
@pytest.mark.usefixtures("brief_cross_check_of_rounds")
def test_a_pool_without_further_heaps_has_the_same_result(monkeypatch, protocol, options):
    expected = facts(check(protocol, workers=1, **options))
    monkeypatch.setattr(worker_pool, "FEW_ROWS", 0)
    monkeypatch.setattr(checking, "ENTRIES_PER_WORKER", 1)
    monkeypatch.setattr(memory, "HEADROOM", 1 << 60)
    assert facts(check(protocol, workers=4, **options)) == expected


@pytest.mark.slow
@pytest.mark.parametrize("failing", [0, 1, 5])
@pytest.mark.parametrize(
    ("protocol", "options", "owner", "method"),
    [
        (PAXOS, {"diagrams": True}, task.Heap, "do"),
        (TWO_TERMS, BOXES, worker_pool.BoxWorker, "_result"),
        (RAFT, BOXES, checking.Checker, "_take"),
    ],
)
def test_the_others_take_over_from_a_worker_without_memory(
    monkeypatch, protocol, options, owner, method, failing
):
    expected = facts(check(protocol, workers=1, **options))
    real, calls = getattr(owner, method), itertools.count()

    def fails_once(*arguments):
        result = real(*arguments)
        is_in_a_pool = threading.current_thread() is not threading.main_thread()
        if is_in_a_pool and next(calls) == failing:
            raise MemoryError
        return result

    monkeypatch.setattr(worker_pool, "FEW_ROWS", 0)
    monkeypatch.setattr(checking, "ENTRIES_PER_WORKER", 1)
    monkeypatch.setattr(owner, method, fails_once)
    assert facts(check(protocol, workers=3, **options)) == expected
    assert next(calls) > failing


@pytest.mark.slow
@pytest.mark.parametrize(
    ("module", "protocol", "options"),
    [
        (task, PAXOS, {"diagrams": True}),
        (store, RAFT, BOXES),
        (checker_worker, RAFT, BOXES),
        (checker_worker, Raft(Scope(node=2, term=2, index=1, value=1)), REDUCED),
        (graph, RAFT, {**BOXES, "rounds": True}),
    ],
)
@pytest.mark.usefixtures("brief_cross_check_of_rounds")
def test_a_heap_that_cannot_grow_gives_no_verdict(monkeypatch, module, protocol, options):
    """The refusal comes within machine code, at ever later allocations."""
    expected, ends = facts(check(protocol, workers=1, **options)), []
    refuse = ctypes.CFUNCTYPE(ctypes.c_int64)(lambda: 0 if sys.platform == "win32" else -1)
    heaps = []

    def new_heap(kind, most):
        words, heap = pages.new_heap(kind, most)
        heaps.append(heap)
        return words, heap

    def limited(version, *words):
        if heaps and heaps[-1].base_address in words:
            limit(heaps.pop())
        return run(version, *words)

    def limit(heap):
        heap.commit_function = ctypes.cast(refuse, ctypes.c_void_p).value
        if hasattr(heap, "checked"):
            heap.checked = min(heap.checked, heap.top + spare)
        else:
            heap.per_task.checked = min(heap.per_task.checked, heap.per_task.next + spare)

    run = compiler._Version.run
    monkeypatch.setattr(module, "new_heap", new_heap)
    monkeypatch.setattr(compiler._Version, "run", limited)
    for spare in (0, 40, 700, 3000):  # noqa: B007  # `limit` reads it
        found = check(protocol, workers=1, **options)
        ends.append(found.stopped)
        assert found.verdict == "inconclusive" or facts(found) == expected
    assert ends[0] == "out of memory"
    assert set(ends) <= {"out of memory", ""}


@pytest.mark.slow
@pytest.mark.parametrize("asked", [True, None])
def test_diagrams_that_get_no_heap_say_so(monkeypatch, asked):
    def refuse(*_):
        raise MemoryError

    monkeypatch.setattr(task, "new_heap", refuse)
    monkeypatch.setattr(handover._PausingExplorer, "_is_large", lambda _: True)
    found = check(PAXOS, diagrams=asked)
    assert (found.verdict, found.distinct_states, found.diagrams) == ("holds", 3921, False)
    [warning] = found.warnings
    assert "without decision diagrams" in warning
    assert "not enough memory" in warning


@pytest.mark.slow
@pytest.mark.needs("linux")
@pytest.mark.parametrize(
    ("command", "megabytes", "expected"),
    [
        ("paxos --diagrams --stats", 2500, "(in decision diagrams)"),
        ("raft --nodes 3 --terms 2", 2500, "certified"),
        ("paxos --eager --no-boxes --no-diagrams", 850, "certified"),
    ],
)
def test_many_workers_fit_a_small_commit_limit(command, megabytes, expected):
    """`ulimit -d` counts writable memory, touched or not, as the commit limit of Windows does."""
    limited = f'ulimit -d {megabytes}000; exec "$0" -m ionian check {command} --workers 16'
    words = ["sh", "-c", limited, sys.executable]
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert expected in " ".join(done.stdout.split())


@pytest.mark.slow
@pytest.mark.needs("linux")
def test_the_heaps_share_a_limit_on_addresses():
    limited = 'ulimit -v 2000000; exec "$0" -m ionian check raft --terms 1 --index 1 --workers 1'
    words = ["sh", "-c", limited, sys.executable]
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "certified" in done.stdout


@pytest.mark.slow
def test_a_search_without_addresses_names_the_limit(monkeypatch):
    def refuse(*_):
        raise OSError

    monkeypatch.setattr(pages, "_reserve", refuse)
    monkeypatch.setattr(threads, "address_limit", lambda: 4096 << 10)
    assert check(RAFT, **BOXES).stopped == "out of memory under `ulimit -v 4096`"
