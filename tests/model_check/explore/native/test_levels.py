"""Code moves up through the levels of optimization in the background, and no result changes."""

import ctypes
import os
import subprocess
import sys
import threading

import numpy as np
import pytest

from ionian import Scope, check
from ionian.model_check.explore.native.compiling import background, compiler
from ionian.model_check.explore.native.compiling.compiler import NUMBER, Compiled, Entry, Level
from ionian.model_check.explore.native.compiling.identity import identity
from ionian.model_check.explore.native.compiling.lowering import lower
from ionian.model_check.explore.search.boxes import store
from ionian.spec.raft import Raft


def double(x):
    return 2 * x


@pytest.fixture(autouse=True)
def levels(monkeypatch, tmp_path):
    """The level of each compilation, with a cache that was empty."""
    found, real = [], compiler._machine_code
    monkeypatch.setenv("IONIAN_PROGRAM", "")
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
    background.finish()
    monkeypatch.setattr(
        compiler, "_machine_code", lambda text, level: found.append(level) or real(text, level)
    )
    yield found
    background.finish()


def test_a_function_that_keeps_running_reaches_each_level_once(levels):
    function = Entry(double)
    for _ in range(4):
        compiler.address_of(function, (NUMBER,), 100)
        background.finish()
        assert function(21) == 42
    assert levels == list(Level)
    assert Entry(double).version((NUMBER,)).code_after(0).level is Level.FULL
    assert levels == list(Level)


def test_callers_do_not_wait_for_better_code():
    function, gate = Entry(double), threading.Event()
    function(1)
    background.submit(gate.wait)
    try:
        compiler.address_of(function, (NUMBER,), 100)
        assert function(2) == 4
    finally:
        gate.set()


def test_a_failure_in_the_background_reaches_the_caller(monkeypatch):
    function = Entry(double)
    function(1)
    monkeypatch.setattr(compiler, "_machine_code", lambda *_: 1 // 0)
    with pytest.raises(ZeroDivisionError):  # noqa: PT012  # either call may be the first to see it
        compiler.address_of(function, (NUMBER,), 100)
        background.finish()
        function(1)


def test_no_needless_job_begins_at_the_exit():
    program = (
        "import threading\n"
        "from ionian.model_check.explore.native.compiling.background import submit\n"
        "submit(threading.main_thread().join)\n"
        "submit(lambda: print('needless'))\n"
    )
    assert subprocess.check_output([sys.executable, "-c", program], timeout=120) == b""


def test_nested_helpers_are_not_inlined_without_end():
    source = "def f0(x):\n    return x + 1\n"
    source += "".join(f"def f{i + 1}(x):\n    return f{i}(x) * f{i}(x + 1)\n" for i in range(30))
    text, _ = lower(Compiled(source).f30._function, (("int64", False),))
    assert 0 < text.count("alwaysinline") < 30
    assert compiler._machine_code(text, Level.CHEAP)


@pytest.mark.slow
def test_the_key_of_the_loops_is_the_same_in_each_process():
    program = (
        "from ionian.model_check.explore.native.compiling.identity import identity\n"
        "from ionian.model_check.explore.certify.checker.kernel.boxes import check_boxes\n"
        "from ionian.model_check.explore.search.boxes.kernel.commands import run\n"
        "print(identity(run), identity(check_boxes))\n"
    )
    command = [sys.executable, "-c", program]
    keys = {subprocess.check_output(command, env=os.environ | {"PYTHONHASHSEED": s}) for s in "12"}
    assert len(keys) == 1


def test_the_key_of_the_loops_stays_the_same_while_other_code_is_loaded():
    before = identity(store.commands.run)
    ctypes.CFUNCTYPE(ctypes.c_float, *[ctypes.c_int8] * 23)
    assert identity(store.commands.run) == before


@pytest.mark.slow
def test_a_search_gives_the_same_result_while_its_code_is_replaced(levels, monkeypatch):
    monkeypatch.setattr(compiler, "PATIENCE", 0)
    monkeypatch.setattr(store, "shared_loops", compiler.compiled)
    protocol = Raft(Scope(node=3, term=2, index=2, value=1))
    result = check(protocol, symmetry=True, boxes=True, workers=2)
    assert (result.distinct_states, result.certified) == (3498, True)
    assert Level.CHEAP in levels


def test_signed_and_unsigned_results_do_not_share_an_entry():
    code = Compiled(
        "import numpy as np\ndef f(x):\n    return x\ndef g(x):\n    return np.uint64(x)\n"
    )
    for function in (code.f, code.g):
        compiler.compile_ahead(function, (NUMBER,), Level.CHEAP)
    assert (code.f(-1), code.g(-1)) == (-1, np.uint64(2**64 - 1))


def test_a_failure_does_not_last(monkeypatch):
    function = Entry(double)
    with monkeypatch.context() as patch:
        patch.setattr(threading.Thread, "start", lambda _: 1 // 0)
        with pytest.raises(ZeroDivisionError):
            function(1)
    assert function(2) == 4
