"""`python -m benchmarks.code_proofs [CHECKOUT]`: the proofs of the code.

CHECKOUT is a folder with ca3ebfdc, as `git worktree add` makes one. Each proof of Raft is compared
with the same proof there, in processor time. `benchmarks.in_turns` compares the speed of the core.
"""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import psutil

from benchmarks.page import (
    PERFORMANCE,
    ROOT,
    BenchmarkError,
    Figures,
    Row,
    print_targets,
    publish,
    table,
    target,
)

_PAGE = """\
## Proofs of the code

`python -m benchmarks.code_proofs`. {machine}

Times run from start to exit, on all cores. Memory is that of all processes together.
A row that names a function repeats the first proof after an edit of that function.

{rows}
"""
_WHOLE = "`ionian prove impl raft`"
_CHANGED = {
    "handle_request_vote": "election.py",
    "advance": "core.py",
    "handle_append_entries": "follower.py",
}
"""Functions that few, some and many paths reach, with their files."""


@dataclass(frozen=True)
class Run:
    """The figures of one command."""

    seconds: float
    processor_seconds: float
    memory: int


def run_command(words: str, code: Path, cache: Path, checkout: Path = ROOT, status: int = 0) -> Run:
    """A command on the package `impl` in the folder `code`. It must end with this status."""
    environment = {"PYTHONPATH": f"{code}{os.pathsep}{checkout}", "IONIAN_CACHE_DIR": str(cache)}
    command = [sys.executable, "-m", "ionian", *words.split(), "--json", str(cache / "result.json")]
    before, began, memory = os.times(), time.perf_counter(), 0
    quiet = subprocess.DEVNULL
    child = psutil.Popen(command, cwd=code, env=os.environ | environment, stdout=quiet)
    while child.poll() is None:
        with suppress(psutil.Error):  # a worker may end meanwhile
            memory = max(memory, sum(p.memory_info().rss for p in [child, *child.children()]))
        with suppress(psutil.TimeoutExpired):
            child.wait(0.1)
    if child.returncode != status:
        raise BenchmarkError(f"ionian {words} ended with status {child.returncode}")
    after = os.times()
    used = after.children_user - before.children_user
    used += after.children_system - before.children_system
    return Run(time.perf_counter() - began, used, memory)


def after_a_change(
    function: str, module: str, cache: Path, options: str, checkout: Path, status: int = 0
) -> Run:
    """`prove impl raft` after a function in a file of `impl/raft` has begun to call a helper."""
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(checkout / "impl", Path(folder, "impl"))
        file = Path(folder, "impl", "raft", module)
        lines = file.read_text(encoding="utf-8").splitlines()
        head = next(i for i, line in enumerate(lines) if f"def {function}(" in line)
        end = next(i for i in range(head + 1, len(lines)) if lines[i].endswith('"""'))
        lines.insert(end + 1, lines[head].partition("def")[0] + "    _helper()")
        lines.append("def _helper(): pass")
        file.write_text("\n".join(lines), encoding="utf-8")
        run = run_command(f"prove impl raft{options}", Path(folder), cache, checkout, status)
    result = json.loads((cache / "result.json").read_text(encoding="utf-8"))
    if all(obligation["reused"] for obligation in result["obligations"]):
        raise BenchmarkError(f"the change to {function} has reached no obligation")
    return run


def _proofs_of_raft(checkout: Path, nodes: str) -> dict[str, Run]:
    """Without a cache, and then after each change."""
    with tempfile.TemporaryDirectory() as name:
        runs = {_WHOLE: run_command(f"prove impl raft{nodes}", checkout, Path(name), checkout)}
        for function, module in _CHANGED.items():
            runs[f"`{function}`"] = after_a_change(function, module, Path(name), nodes, checkout)
    return runs


def ratio_of(aim: str, most: float, ours: Run, other: Run) -> list[Row]:
    """The row for a target on the ratio of two runs' processor times."""
    ratio = ours.processor_seconds / other.processor_seconds
    return target(f"{aim}: at most {most:g}", [("", f"{ratio:.2f}", ratio <= most)])


def measure(checkout: Path, quick: bool) -> tuple[str, bool]:
    """The section of the page, and whether something failed."""
    nodes = " --nodes 1" if quick else ""
    fixed = "prove impl raft --no-cache" + (nodes or " --nodes 3")
    runs = _proofs_of_raft(ROOT, nodes)
    memory = runs[_WHOLE].memory
    targets = target("Raft: under 2 GB", [("", f"{memory / 1e6:.0f} MB", memory < 2e9)])
    if checkout != ROOT:
        for work, before in _proofs_of_raft(checkout, nodes).items():
            targets += ratio_of(
                f"{work}, beside ca3ebfdc", 1.3 if work == _WHOLE else 1.2, runs[work], before
            )
    print_targets(targets)
    with tempfile.TemporaryDirectory() as name:
        runs["`ionian prove impl raft --nodes 3`"] = run_command(fixed, ROOT, Path(name))
        runs["`ionian prove impl paxos`"] = run_command(
            f"prove impl paxos{nodes}", ROOT, Path(name)
        )
    rows = [
        (work, f"{run.seconds:.0f}", f"{run.processor_seconds:.0f}", f"{run.memory / 1e6:.0f} MB")
        for work, run in runs.items()
    ]
    return Figures().page(
        _PAGE, {}, rows=table(["work", "s", "processor s", "memory"], rows)
    ), False


def main(arguments: Sequence[str] | None = None) -> int:
    """Read the command line. `--quick` and `--write` are as for the other benchmarks."""
    parser = argparse.ArgumentParser(description=__doc__, epilog="Also: --quick, or --write.")
    parser.add_argument("checkout", type=Path, nargs="?", default=ROOT, metavar="CHECKOUT")
    asked, others = parser.parse_known_args(arguments)
    checkout = asked.checkout.resolve()
    if not (checkout / "ionian" / "__main__.py").is_file():
        parser.error(f"{checkout} is not a checkout of Ionian; try `git worktree add DIR ca3ebfdc`")
    return publish(PERFORMANCE, lambda quick: measure(checkout, quick), others)


if __name__ == "__main__":
    sys.exit(main())
