"""`python -m benchmarks.against_tlc [--quick | --write]`: Ionian and TLC on the same specs.

It needs `java`, and `TLA2TOOLS_JAR=/path/to/tla2tools.jar`. Both tools must count the same states.
Their depths are not compared, because TLC's can be too high with several workers.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from benchmarks.explorers import Space
from benchmarks.page import PERFORMANCE, ROOT, BenchmarkError, Figures, Row, call, publish, table

JAR = "TLA2TOOLS_JAR"
_WORKERS = "2"

_PAGE = """\
## Beside TLC

`python -m benchmarks.against_tlc`, with `TLA2TOOLS_JAR` set to TLC's jar. {machine}

TLC checks the module that `export tla` writes, with the same properties. Neither tool uses a
reduction or decision diagrams, and both must count the same states. Each runs once with two
workers, from start to exit. So Ionian's time includes compiling with an empty cache, and TLC's
includes starting Java. Memory is the peak resident size, with Java's default heap, which grows with
the machine. A module written by hand for TLC may be faster than an exported one.

{rows}
"""
_HEADER = ("spec and scope", "states", "tool", "s", "processor s", "memory")
SPACES = (
    Space("paxos", {"acceptor": 3, "ballot": 3, "value": 2}),
    Space("raft", {"node": 3, "term": 1, "index": 1, "value": 1}),
)
QUICK = Space("paxos", {"acceptor": 3, "ballot": 2, "value": 2})


@dataclass(frozen=True)
class Cost:
    """What one command took. `memory` is in bytes."""

    seconds: float
    processor_seconds: float
    memory: int


@dataclass(frozen=True)
class Check:
    """One tool on one space."""

    tool: str
    states: int
    cost: Cost


def tlc_missing() -> str:
    """Why TLC cannot run; empty if it can."""
    jar = os.environ.get(JAR)
    if not jar:
        return f"{JAR} is not set to the path of tla2tools.jar"
    if not Path(jar).is_file():
        return f"{JAR} is {jar}, which is not a file"
    return "" if shutil.which("java") else "there is no java on the PATH"


def _run(command: list[str], folder: str, **environment: str) -> tuple[str, Cost]:
    """The output and the cost of a command, which must end with status 0."""
    began = time.perf_counter()
    with subprocess.Popen(
        command,
        cwd=folder,
        env=os.environ | environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as child:
        assert child.stdout is not None, "it is a pipe"
        output = child.stdout.read()
        _, status, used = os.wait4(child.pid, 0)
    if status:
        raise BenchmarkError(f"{Path(command[0]).name} has failed: {output[-200:]}")
    processor_seconds = used.ru_utime + used.ru_stime
    return output, Cost(time.perf_counter() - began, processor_seconds, used.ru_maxrss * 1024)


def _tlc_command() -> list[str]:
    return ["java", "-XX:+UseParallelGC", "-cp", str(Path(os.environ[JAR]).resolve()), "tlc2.TLC"]


def with_ionian(space: Space) -> Check:
    """Check a space state by state, with an empty cache."""
    command = [sys.executable, "-m", "ionian", "check", space.spec, *space.scope]
    command += ["--no-symmetry", "--no-eager", "--no-diagrams", "--workers", _WORKERS]
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "report.json")
        environment = {"PYTHONPATH": str(ROOT), "IONIAN_CACHE_DIR": folder}
        _, cost = _run([*command, "--json", str(report)], folder, **environment)
        result = json.loads(report.read_text(encoding="utf-8"))
    return Check("Ionian", result["distinct_states"], cost)


def with_tlc(space: Space) -> Check:
    """Export a space and check it. The export is not timed."""
    with tempfile.TemporaryDirectory() as folder:
        export = ["export", "tla", space.spec, *space.scope, "-o", folder]
        call([sys.executable, "-m", "ionian", *export], PYTHONPATH=str(ROOT))
        (file,) = Path(folder).glob("*.cfg")
        options = ["-workers", _WORKERS, "-config", file.name, file.stem]
        output, cost = _run([*_tlc_command(), *options], folder)
    states = re.findall(r"([\d,]+) distinct states found, 0 states left", output)
    if not states:
        raise BenchmarkError(f"TLC's output has no counts: {output[-200:]}")
    return Check("TLC", int(states[-1].replace(",", "")), cost)


def rows_of(space: Space, ours: Check, theirs: Check) -> list[Row]:
    """The rows of one space. Raises BenchmarkError if the tools did different work."""
    if ours.states != theirs.states:
        counts = f"Ionian counts {ours.states:,} states, and TLC {theirs.states:,}"
        raise BenchmarkError(f"{space.name}: {counts}")
    return [
        (space.name, f"{ours.states:,}", ours.tool, *_cells(ours.cost)),
        ("", "", theirs.tool, *_cells(theirs.cost)),
    ]


def _cells(cost: Cost) -> Row:
    return f"{cost.seconds:.1f}", f"{cost.processor_seconds:.1f}", f"{cost.memory / 1e6:,.0f} MB"


def _tlc_version() -> str:
    done = subprocess.run(_tlc_command(), capture_output=True, text=True, check=False)
    found = re.search(r"Version (\S+).*?(\(rev: \w+\))", done.stdout)
    return " ".join(found.groups()) if found else "of an unknown version"


def measure(quick: bool) -> tuple[str, bool]:
    """The section of the page. Without TLC there is none, so that the last one stays."""
    if missing := tlc_missing():
        raise BenchmarkError(missing)
    spaces = (QUICK,) if quick else SPACES
    rows = [row for s in spaces for row in rows_of(s, with_ionian(s), with_tlc(s))]
    return Figures().page(_PAGE, {"TLC": _tlc_version()}, rows=table(_HEADER, rows)), False


if __name__ == "__main__":
    sys.exit(publish(PERFORMANCE, measure))
