"""What the benchmarks share.

They run programs, describe the machine, and write their sections of docs/reference/performance.md
and benchmarks/README.md.
"""

import argparse
import datetime
import json
import os
import platform
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import psutil

from benchmarks.machines import with_named_machines
from ionian.platforms.resources import usable_cores

ROOT = Path(__file__).parents[1]
PERFORMANCE = ROOT / "docs" / "reference" / "performance.md"
UNDER_STRESS = ROOT / "benchmarks" / "README.md"
LOAD = os.getloadavg()[0] if hasattr(os, "getloadavg") else None
"""The average number of runnable programs in the minute before the first measurement.

Windows has no such figure.
"""
_QUIET_LOAD = 0.5

type Row = Sequence[str]


class BenchmarkError(Exception):
    """A figure could not be measured, or cannot be trusted."""


def call(
    command: Sequence[str],
    name: str = "",
    *,
    folder: Path | str = ROOT,
    limit: float | None = None,
    ends: tuple[int, ...] = (0,),
    **environment: str,
) -> str:
    """The output of a program, which errors call `name`.

    Raises BenchmarkError if it ends with another status than `ends`, or not within the limit of
    seconds.
    """
    name = name or command[0]
    try:
        done = subprocess.run(
            command,
            cwd=folder,
            env=os.environ | environment,
            capture_output=True,
            text=True,
            check=False,
            timeout=limit,
        )
    except subprocess.TimeoutExpired:
        raise BenchmarkError(f"{name} did not end within {limit:g} s") from None
    if done.returncode not in ends:
        last = next(
            (line for line in reversed((done.stdout + done.stderr).splitlines()) if line.strip()),
            "it said nothing",
        )
        raise BenchmarkError(f"{name} ended with status {done.returncode}: {last}")
    return done.stdout


def timed(function: Callable[..., Any], *arguments: Any) -> tuple[Any, float]:
    """The result of a call, and its seconds of processor time."""
    began = time.process_time()
    return function(*arguments), processor_seconds_since(began)


def processor_seconds_since(began: float) -> float:
    """Never 0, so that a rate can be computed. The clock of Windows ticks 64 times a second."""
    return time.process_time() - began or 1 / 64


def ionian(
    *arguments: str, limit: float | None = None, **environment: str
) -> tuple[float, dict[str, Any]]:
    """Run a command of `ionian`. Returns the seconds from start to exit, and its result as JSON."""
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "report.json")
        began = time.perf_counter()
        command = [sys.executable, "-m", "ionian", *arguments, "--json", str(report)]
        call(
            command,
            f"ionian {' '.join(arguments)}",
            limit=limit,
            ends=(0, 1, 3),
            **{"PYTHONPATH": str(ROOT)} | environment,
        )
        return time.perf_counter() - began, json.loads(report.read_text(encoding="utf-8"))


@dataclass
class Figures:
    """The measured figures of a page. `skipped` says what was not measured, and why."""

    skipped: list[str] = field(default_factory=list)
    failed: bool = False
    """Whether something was skipped that should have worked here."""

    def attempt(self, name: str, measure: Callable[[], object], missing: str = "") -> None:
        """Measure, or record why not. `missing` names what this machine lacks."""
        if not missing:
            try:
                measure()
            except BenchmarkError as error:
                missing, self.failed = f"{name}: {error}", True
        if missing and missing not in self.skipped:
            self.skipped.append(missing)
        print(f"skipped: {missing}" if missing else f"{name}: done", flush=True)

    def page(self, template: str, versions: dict[str, str], **parts: object) -> str:
        """A template with its parts and the machine. The end says what was not measured."""
        skipped = (
            "\nNot measured:\n\n" + "".join(f"- {reason}\n" for reason in self.skipped)
            if self.skipped
            else ""
        )
        return template.format(machine=conditions(**versions), **parts) + skipped


def machine(**versions: str) -> dict[str, str]:
    """A description of this machine, with the versions of Python and of other programs.

    It names the processor, the cores that this process may use, the memory and the operating
    system.
    """
    memory = psutil.virtual_memory().total
    information = Path("/proc/cpuinfo")
    lines = information.read_text(encoding="utf-8").splitlines() if information.is_file() else []
    processor = next(
        (line.split(":", 1)[1].strip() for line in lines if line.startswith("model name")),
        platform.processor() or "unknown",
    )
    cores = usable_cores()
    system = f"{platform.system()} {platform.machine()}"
    return {
        "processor": processor.replace(",", ""),  # a comma separates the parts
        "cores": str(cores),
        "memory": f"{memory / 1e9:.1f} GB",
        "system": system,
        "Python": ".".join(platform.python_version_tuple()[:2]),
        **versions,
    }


def conditions(**versions: str) -> str:
    """The date and the machine, as a sentence."""
    described = ", ".join(f"{name} {value}" for name, value in machine(**versions).items())
    return f"Measured on {today()}: {described}."


def table(header: Row, rows: Iterable[Row]) -> str:
    """A table in Markdown."""
    first, *others = (f"| {' | '.join(line)} |" for line in (header, *rows))
    return "\n".join([first, "|---" * len(header) + "|", *others])


def target(aim: str, measured: Iterable[tuple[str, str, bool]]) -> list[Row]:
    """The rows of a target.

    `measured` has what was measured (empty if the aim says it), the figure, and whether it meets
    the target.
    """
    rows = [
        (f"{aim}: {what}" if what else aim, figure, "met" if met else "**not met**")
        for what, figure, met in measured
    ]
    return [*rows] or [(aim, "not measured", "not measured")]


def print_targets(rows: Iterable[Row]) -> None:
    """Show the targets to whoever measures. They are not part of the manual."""
    print(table(["target", "figure", ""], rows), end="\n\n")


def with_section(page: str, section: str) -> str:
    """The page with `section` in place of the one with the same `## heading`.

    A section with a new heading goes to the end.
    """
    parts = re.split(r"^(?=## )", page, flags=re.MULTILINE)
    by_heading = {part.partition("\n")[0]: part.strip() for part in (*parts, section) if part}
    return with_named_machines("\n\n".join(by_heading.values()) + "\n")


def today() -> str:
    """The date of a measurement."""
    return datetime.datetime.now(tz=datetime.UTC).date().isoformat()


def publish(
    file: Path, measure: Callable[[bool], tuple[str, bool]], arguments: Sequence[str] | None = None
) -> int:
    """The command line of a benchmark: print its section and, with `--write`, put it into the file.

    `measure` returns the section, which begins with its `## heading`, and whether something failed.
    It is called with whether a quick try is enough. Returns the exit status.
    """
    parser = argparse.ArgumentParser(description=f"Measure the figures of {file.name}.")
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument(
        "--quick", action="store_true", help="whether the benchmark works, not how fast anything is"
    )
    choice.add_argument("--write", action="store_true", help=f"replace this section of {file.name}")
    asked = parser.parse_args(arguments)
    if LOAD is not None and LOAD > _QUIET_LOAD:
        print(f"the machine is busy (load {LOAD:.2f}): figures will be too low", flush=True)
    try:
        page, failed = measure(asked.quick)
    except BenchmarkError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    if asked.write:
        file.write_text(with_section(file.read_text(encoding="utf-8"), page), encoding="utf-8")
    print(page)
    return int(failed)
