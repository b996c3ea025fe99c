"""A handler that does not return is stopped at its line."""

import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import psutil
import pytest

from ionian import assert_stage
from ionian.conformance.labs import grading, watchdog
from tests.conformance.labs.lab_files import report_on, write

pytestmark = [pytest.mark.slow, pytest.mark.inside]
IMPORTS = "import os, pdb, queue, select, threading; from time import sleep; from ionian"


def with_line_29(folder, statement):
    line = "self.promised = m.ballot  # promises"
    return write(folder, "paxos", {"from ionian": IMPORTS, line: f"{statement}\n{'':12}{line}"})


@pytest.mark.parametrize(
    ("statement", "words"),
    [
        ("while True: sleep(0.1)", "this line sleeps"),
        ("breakpoint()", "this line calls a debugger"),
        ("pdb.Pdb().set_trace()", "this line calls a debugger"),
        ("input()", "this line waits for input"),
        ("queue.Queue().get()", "this line waits"),
        ("os._exit(0)", "this line ends the process"),
        ("while True: m = m", ""),
    ],
)
def test_a_handler_is_stopped_without_signals(statement, words, tmp_path, monkeypatch):
    monkeypatch.setattr(grading, "_SECONDS", 0.5)
    with ThreadPoolExecutor() as pool:
        report = pool.submit(report_on, with_line_29(tmp_path, statement), "acceptor").result()
    assert f"my_paxos.py:29: {words}" in report


@pytest.mark.needs("unix shell")
@pytest.mark.parametrize(
    "statement", ["with (lock := threading.Lock()), lock: pass", "select.select([], [], [])"]
)
def test_a_system_call_is_interrupted(statement, tmp_path, monkeypatch):
    monkeypatch.setattr(watchdog, "_LOOKS", 10)
    report = report_on(with_line_29(tmp_path, statement), "acceptor")
    assert "my_paxos.py:29: this line does not end" in report


@pytest.mark.parametrize(
    "statement", ["sleep(1)", "(helper := threading.Thread(target=int)).start(); helper.join()"]
)
def test_a_handler_that_returns_may_pause_or_use_a_thread(statement, tmp_path, few_runs):
    assert_stage(with_line_29(tmp_path, statement), "acceptor")


def command_for(file):
    return [sys.executable, "-m", "ionian", "lab", "grade", str(file), "acceptor"]


def test_the_command_ends_although_timers_keep_running(tmp_path):
    command = command_for(with_line_29(tmp_path, "threading.Timer(3600, print).start()"))
    ended = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False)
    assert ended.returncode == 2
    assert "my_paxos.py:29: this line starts a thread" in " ".join(ended.stderr.split())


@pytest.mark.long
def test_the_command_ends_although_a_handler_catches_everything(tmp_path):
    loop = [
        "(lock := threading.Lock()).acquire()",
        "while 1:",
        " try: lock.acquire()",
        " except: 0",
    ]
    command = command_for(with_line_29(tmp_path, f"\n{'':12}".join(loop)))
    ended = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False)
    assert ended.returncode == 2
    assert "my_paxos.py:31:" in ended.stderr


@pytest.mark.long
@pytest.mark.needs("unix shell")
def test_a_handler_that_gets_no_processor_for_a_while_passes(tmp_path):
    stops_once = "if os.environ.pop('PATH', 0): __import__('psutil').Process().suspend()"
    with psutil.Popen(command_for(with_line_29(tmp_path, stops_once))) as process:
        while process.poll() is None and process.status() != psutil.STATUS_STOPPED:
            time.sleep(0.1)
        time.sleep(10)
        process.resume()
        assert process.wait() == 0
