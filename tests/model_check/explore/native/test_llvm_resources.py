"""The compiler frees its memory, and says so if the system forbids machine code."""

import subprocess
import sys

import pytest

from ionian.model_check.explore.native.compiling import compiler

RESTRICTED = """
import ctypes, sys
from ionian.__main__ import main

PR_SET_MDWE, REFUSE_EXEC_GAIN = 65, 1
if ctypes.CDLL(None).prctl(PR_SET_MDWE, *map(ctypes.c_ulong, (REFUSE_EXEC_GAIN, 0, 0, 0))):
    sys.exit(77)
main()
"""


@pytest.mark.slow
@pytest.mark.needs("linux")
def test_without_executable_memory_the_error_names_an_option_that_works(monkeypatch):
    monkeypatch.delenv("IONIAN_PROGRAM", raising=False)
    command = [sys.executable, "-c", RESTRICTED, "check", "paxos", "--ballots", "2"]
    refused = subprocess.run(command, capture_output=True, text=True, check=False)
    if refused.returncode == 77:
        pytest.skip("the restriction needs Linux 6.3")
    assert refused.returncode == 2
    assert "no executable memory" in refused.stderr
    assert "use --engine interpreter" in refused.stderr
    assert "HOLDS" in subprocess.check_output([*command, "--engine", "interpreter"], text=True)


@pytest.mark.parametrize("level", compiler.Level)
def test_each_pass_manager_is_freed_once(monkeypatch, level):
    freed, dispose = [], compiler.NewPassManager._dispose
    monkeypatch.setattr(
        compiler.NewPassManager, "_dispose", lambda passes: freed.append(1) or dispose(passes)
    )
    assert compiler._machine_code("define i64 @f(i64 %x) {\n  ret i64 %x\n}\n", level)
    assert len(freed) == 1
