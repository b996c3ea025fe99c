"""Ctrl-C and SIGTERM end a run cleanly, whatever Python is doing at that moment; a second
Ctrl-C ends it at once.

Every signal goes to a process of its own. One that reached pytest a moment too late would end the
whole run of the tests.
"""

import itertools
import json
import os
import pkgutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from itertools import islice
from pathlib import Path
from typing import Any

import pytest

from ionian import check
from ionian.cli.main import run
from ionian.conformance.campaign import IMPLEMENTATIONS, Campaign
from ionian.impl.raft.state import State
from ionian.model_check.explore.search.breadth_first import explorer
from ionian.spec.abstract.consensus import Consensus
from tests.terminal import ROOT, all_gone

pytestmark = pytest.mark.inside

# The command line's work replaced: it interrupts itself where Python discards exceptions, once, and
# would then run to its end.
WORK = """
import gc, os, signal, weakref
from ionian import __main__ as ionian
from ionian.cli import main

pressed = False

def press(*_):
    global pressed
    if not pressed:
        pressed = True
        os.kill(os.getpid(), signal.SIGINT)

class Dies:
    __del__ = press

class DiesWithOthers:
    def __del__(self):
        for _ in range(100):
            Dies()

class Plain:
    pass

def generator():
    try:
        yield
    finally:
        press()

{work}

def run():
    for _ in range(1000):
        work()
    return 0

main.run = run
ionian.main()
"""
DISCARDED = {
    "destructor": "def work(): Dies()",
    "destructor of a local variable": "def work(): local = Dies()",
    "destructor in a destructor": "def work(): DiesWithOthers()",
    "garbage collector": (
        "def work():\n    d = Dies()\n    d.itself = d\n    del d\n    gc.collect()"
    ),
    "callback of a weak reference": (
        "def work():\n    o = Plain()\n    r = weakref.ref(o, press)\n    del o"
    ),
    "generator that is closed": "def work(): next(generator())",
}


def python(program: str, *arguments: str, **settings: object) -> subprocess.Popen[str]:
    """Run a program beside the packages, as the leader of a group of processes."""
    command = [sys.executable, "-c", MINDS_CTRL_C, program, *arguments]
    return subprocess.Popen(
        command,
        cwd=ROOT,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
        **settings,
    )


# What started the tests may ignore Ctrl-C, as a shell's `&` does, and its children with it.
MINDS_CTRL_C = """
import os, signal, sys
signal.signal(signal.SIGINT, signal.SIG_DFL)
os.execv(sys.executable, [sys.executable, "-c", *sys.argv[1:]])
"""


@pytest.mark.parametrize("place", DISCARDED)
def test_ctrl_c_is_not_lost_where_python_discards_exceptions(place: str) -> None:
    process = python(WORK.replace("{work}", DISCARDED[place]))
    out, err = process.communicate()
    assert (process.returncode, out, err) == (3, "", "\ninterrupted\n")


def test_other_exceptions_in_destructors_are_still_reported() -> None:
    process = python(
        WORK.replace(
            "{work}",
            "class Fails:\n    def __del__(self): 1 // 0\ndef work():\n    Fails()\n    Dies()",
        )
    )
    _, err = process.communicate()
    assert process.returncode == 3
    assert err.count("ZeroDivisionError") == 1


@pytest.mark.needs("signals")
def test_the_solver_s_destructors_lose_no_interrupt() -> None:
    """Z3's wrapper of a term is destroyed thousands of times in a check.

    The check then reports how far it came.
    """
    program = """
import os, signal, sys
import z3
from ionian import __main__ as ionian
from ionian.model_check.bounded import circuit

destroy, asked = z3.AstRef.__del__, 0

def pressed(self):
    global asked
    if asked == 3:
        asked += 1
        os.kill(os.getpid(), signal.SIGINT)
    destroy(self)

def check(self, *arguments, ask=circuit.Solver.check):
    global asked
    answer = ask(self, *arguments)
    asked += 1
    z3.Bool("a term")
    return answer

z3.AstRef.__del__, circuit.Solver.check = pressed, check
sys.argv = ["ionian", "bmc", "paxos", "--max-depth", "6"]
ionian.main()
"""
    process = python(program)
    out, err = process.communicate()
    assert (process.returncode, err) == (3, "")
    assert "INCONCLUSIVE  stopped: interrupted; no violation within 1 step\n" in out


@pytest.mark.needs("signals")
def test_the_solver_leaves_ctrl_c_to_python() -> None:
    """Z3's own way of ending a call loses an interrupt that comes as the call ends; the check would
    then run to its end.
    """
    program = """
import itertools, os, signal, threading
from ionian.model_check.bounded.circuit import Circuit, Solver

circuit, pigeons, holes = Circuit(), 13, 12
sits = [[circuit.variable() for _ in range(holes)] for _ in range(pigeons)]
solver = Solver(circuit)
for places in sits:
    solver.require(circuit.any_of(places))
for one, other in itertools.combinations(sits, 2):
    for a, b in zip(one, other):
        solver.require(circuit.any_of((-a, -b)))
try:
    threading.Timer(0.5, os.kill, (os.getpid(), signal.SIGINT)).start()
    solver.check()
except KeyboardInterrupt:
    print("interrupted")
"""
    assert python(program).communicate() == ("interrupted\n", "")


def test_an_interrupt_while_a_prover_starts_is_raised_after_the_start() -> None:
    """The system may give the signal to any thread, for example to that of a progress bar.

    `raise_signal` gives it to the thread that calls.
    """
    program = """
import signal
from concurrent.futures import ThreadPoolExecutor
from ionian.platforms.children import interrupts_held

stops = signal.SIGINT, signal.SIGTERM
signal.signal(signal.SIGTERM, signal.default_int_handler)
other = ThreadPoolExecutor(1)
other.submit(int).result()  # starts the thread while no signal is blocked
for send in signal.raise_signal, lambda number: other.submit(signal.raise_signal, number).result():
    for number in stops:
        try:
            with interrupts_held():
                send(number)
                print("started")
        except KeyboardInterrupt:
            print("interrupted")
        assert not signal.pthread_sigmask(signal.SIG_BLOCK, [])
        assert {signal.getsignal(n) for n in stops} == {signal.default_int_handler}
"""
    assert python(program).communicate() == ("started\ninterrupted\n" * 4, "")


# Where there is no terminal, a command says every 30 seconds how far it is; here sooner.
IN_A_BATCH = """
import sys
from ionian import __main__ as ionian
from ionian.platforms import progress

progress.BETWEEN = 0.5
ionian.main()
"""


@pytest.mark.needs("signals")
@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "begun", "covered"),
    [
        (
            ["check", "raft", "--nodes", "3", "--engine", "interpreter"],
            "distinct of",
            "distinct_states",
        ),
        (
            ["refine", "impl", "paxos", "--nodes", "2", "--seeds", "1000000"],
            "events checked",
            "runs",
        ),
        (
            ["bmc", "raft", "--nodes", "3", "--terms", "3", "--max-depth", "40"],
            "no violation within",
            "depth",
        ),
        (["prove", "raft", "--workers", "2"], "obligations", "obligations"),
    ],
    ids=["check", "refine impl", "bmc", "prove"],
)
def test_a_batch_system_s_stop_leaves_the_figures_so_far(
    command: list[str], begun: str, covered: str, tmp_path: Path
) -> None:
    """SIGTERM goes to the whole group of processes, twice, as `timeout` sends it."""
    file = tmp_path / "result.json"
    process = python(
        IN_A_BATCH,
        *command,
        "--json",
        str(file),
        env={**os.environ, "IONIAN_CACHE_DIR": str(tmp_path)},
    )
    assert process.stderr is not None
    # Two lines a second: output that never comes fails, and does not hang.
    assert any(begun in line for line in islice(process.stderr, 120))
    os.killpg(process.pid, signal.SIGTERM)
    os.killpg(process.pid, signal.SIGTERM)
    out, err = process.communicate()
    assert process.returncode == 3
    assert "INCONCLUSIVE" in out
    assert "interrupted" in out
    assert "Traceback" not in err
    found = json.loads(file.read_text())
    assert found["verdict"] == "inconclusive"
    assert found[covered]
    assert all_gone(process.pid, within=20)


# Ctrl-C is pressed when the search has ended and its result is not yet reported.
AFTER_THE_SEARCH = """
import os, signal, sys
from ionian import __main__ as ionian
from ionian.cli.shared import files

def pressed(*arguments, write=files.write_json):
    os.kill(os.getpid(), signal.SIGINT)
    write(*arguments)

files.write_json = pressed
ionian.main()
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "verdict"),
    [
        ("check paxos --ballots 1 --engine interpreter", "holds"),
        ("simulate paxos --runs 3 --engine interpreter", "no violation found"),
        ("refine paxos voting --ballots 1 --engine interpreter", "holds"),
        ("bmc paxos --max-depth 2", "holds"),
        ("induct voting --acceptors 2 --ballots 1", "holds"),
    ],
    ids=lambda text: text.split()[0],
)
def test_an_interrupt_after_the_search_does_not_lose_its_result(
    command: str, verdict: str, tmp_path: Path
) -> None:
    file = tmp_path / "result.json"
    process = python(AFTER_THE_SEARCH, *command.split(), "--json", str(file))
    out, err = process.communicate()
    assert (process.returncode, err) == (0, "")
    assert f"\n{verdict.upper()}  " in out
    assert json.loads(file.read_text())["verdict"] == verdict


@pytest.mark.needs("signals")
@pytest.mark.parametrize("afterwards", ["return 0", "raise OSError('the solver is gone')"])
def test_a_second_ctrl_c_ends_at_once(afterwards) -> None:
    """Here the first one ends nothing: what it interrupts waits for a solver in another process.

    The solver's death wakes the command. The slow `kill` lets it reach its own end first.
    """
    program = """
import multiprocessing, time
from ionian import __main__ as ionian
from ionian.cli import main

def run():
    solver = multiprocessing.get_context("spawn").Process(target=time.sleep, args=(600,))
    solver.start()
    kill = solver.kill
    solver.kill = lambda: (kill(), time.sleep(1))
    try:
        print("ready", flush=True)
        while True:  # Python 3.14 handles a signal that comes just before a sleep only after it
            time.sleep(0.1)
    except KeyboardInterrupt:
        print("waiting", flush=True)
        solver.join()
        {afterwards}

main.run = run
ionian.main()
"""
    process = python(program.replace("{afterwards}", afterwards))
    assert process.stdout is not None
    assert process.stdout.readline() == "ready\n"
    process.send_signal(signal.SIGINT)
    assert process.stdout.readline() == "waiting\n"
    time.sleep(1)  # one that comes sooner is taken for the same
    process.send_signal(signal.SIGINT)
    _, err = process.communicate(timeout=60)
    assert (process.returncode, err) == (3, "interrupted\n")
    assert all_gone(process.pid, within=20)


def test_what_the_parent_process_ignores_stays_ignored() -> None:
    """As for a command that `nohup` or a shell's `&` starts."""
    ignoring = (
        "import os, signal, sys\nsignal.signal(signal.SIGINT, signal.SIG_IGN)\n"
        "os.execv(sys.executable, [sys.executable, *sys.argv[1:]])"
    )
    process = python(ignoring, "-c", WORK.replace("{work}", "def work(): press()"))
    assert process.communicate() == ("", "")
    assert process.returncode == 0


# --- What a command has found before it is interrupted


def interrupted_at_call(number: int, function: Callable[..., object]) -> Callable[..., object]:
    """The same function, with Ctrl-C pressed in one of its calls."""
    calls = itertools.count(1)

    def called(*arguments: Any, **named: Any) -> object:
        if next(calls) == number:
            raise KeyboardInterrupt
        return function(*arguments, **named)

    return called


TRACE = str(ROOT / "tests" / "data" / "etcd" / "joint-1.ndjson.gz")


@pytest.mark.parametrize(
    ("command", "place"),
    [
        (
            ["trace", "validate", TRACE, TRACE, TRACE],
            "ionian.cli.implementations.trace.check_trace",
        ),
        (
            ["run", "raft", "--runs", "3", "--duration", "1"],
            "ionian.cli.implementations.run_simulated.Simulation.settle",
        ),
        (
            [
                "latency",
                "--topology",
                "three-zones",
                "--nodes",
                "3",
                "--nodes",
                "5",
                "--operations",
                "10",
            ],
            "ionian.cli.implementations.latency.run_study",
        ),
    ],
    ids=["trace validate", "run", "latency"],
)
def test_results_before_an_interrupt_are_written(
    command: list[str], place: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    file = tmp_path / "result.json"
    monkeypatch.setattr(place, interrupted_at_call(2, pkgutil.resolve_name(place)))
    assert run([*command, "--json", str(file)]) == 3
    found = json.loads(file.read_text())
    if command[0] == "latency":
        assert {figure["nodes"] for figure in found["figures"]} == {3}
    else:
        assert [result["verdict"] for result in found] in (["valid"], ["linearizable", "undecided"])


def test_a_failure_is_reported_though_its_run_is_not_yet_the_shortest(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(State, "send_after_write", State.send)
    monkeypatch.setattr("ionian.conformance.campaign.shorten", interrupted_at_call(1, print))
    campaign = Campaign(IMPLEMENTATIONS["raft"], 3)
    campaign.go(range(100))
    assert (campaign.verdict, campaign.stopped) == ("diverges", "interrupted")


def test_an_interrupted_compilation_leaves_nothing_in_the_cache(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path))
    monkeypatch.setattr(explorer.Explorer, "_compile", interrupted_at_call(1, print))
    found = check(Consensus(Consensus.default_scope))
    assert (found.verdict, found.stopped, found.distinct_states) == (
        "inconclusive",
        "interrupted",
        0,
    )
    assert list(tmp_path.iterdir()) == []


BETWEEN_SEARCHES = """
import signal
from ionian.__main__ import main
from ionian.model_check.explore.common.contract import NotCompilable
from ionian.model_check.explore.search.breadth_first.explorer import Explorer

def fail_and_stop(self, run=Explorer.run):
    run(self)
    signal.raise_signal(signal.SIGTERM)
    raise NotCompilable("the interpreter must search again")

Explorer.run = fail_and_stop
main()
"""


@pytest.mark.slow
def test_a_signal_between_two_searches_ends_the_second():
    words = ["check", "consensus", "--engine", "native", "--no-diagrams"]
    command = [sys.executable, "-c", BETWEEN_SEARCHES, *words]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 3, done.stdout + done.stderr
    assert "INCONCLUSIVE  stopped: interrupted" in done.stdout
