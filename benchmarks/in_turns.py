"""`python -m benchmarks.in_turns CHECKOUT`: the cores and `refine impl` against another release.

The two releases take turns, so a busy machine slows both alike. Cores and mutants are timed in
processor seconds. Commands use several processes, so they are timed from start to exit.
"""

from __future__ import annotations

import argparse
import math
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from importlib import import_module
from pathlib import Path
from statistics import median

from benchmarks.page import ROOT, BenchmarkError, call

_CORE = """
import sys
from benchmarks.cores import {core}, rate
for line in sys.stdin:
    print(rate({core}, *map(int, line.split())), flush=True)
"""
_PROPOSALS = {"one by one": "500 1 0", "batches of 64": "16000 64 0", "alone": "300 1 1"}
"""The arguments of `cores.rate` for one turn."""
_CORE_TURNS = 60
_FIRST_FAILURE = """
import gc, sys, time
from ionian.conformance.campaign import IMPLEMENTATIONS, MIX, SEEDS
import tests
tests.__path__ = [{tests!r}]  # both releases get the mutants of this checkout
from tests.conformance.mutants.catalogue import with_rare_ones
gc.set_threshold(100_000)
for line in sys.stdin:
    mutant, began = with_rare_ones()[int(line)], time.process_time()
    runs = IMPLEMENTATIONS.get(mutant.package, IMPLEMENTATIONS["raft"])
    with mutant.in_place():
        is_found = any(runs.run(seed, MIX[seed % len(MIX)]).failure for seed in range(SEEDS))
    print(time.process_time() - began if is_found else "inf", flush=True)
"""
_FILE, _SORT = "impl/raft/quorum.py", "held.sort(reverse=True)"
_BUGS = [
    (_FILE, "held[self.majority - 1]", "held[(len(held) - 1) // 2]"),
    (_FILE, "min(index, self._old", "max(index, self._old"),
    ("impl/raft/election.py", "node.voted_for in (None, m.sender)", "True"),
    ("impl/raft/log.py", "return (last_term, last_index) >= ", "return (last_term, 1e9) >= "),
    ("impl/raft/log.py", "if cut is not None:", "if False:"),
]
_COLD = _FILE, _SORT, "held = sorted(held, reverse=True)"
_WARM = _FILE, _SORT, "held = sorted(held)[::-1]"
"""Two correct changes: one for the empty cache, and one for the full cache."""
_RENAME = _FILE, "held", "values"


class Worker(subprocess.Popen[str]):
    """A program in a checkout that answers each line with a number."""

    def __init__(self, checkout: Path, program: str) -> None:
        command = [sys.executable, "-c", program]
        pipe = subprocess.PIPE
        super().__init__(command, cwd=checkout, stdin=pipe, stdout=pipe, text=True)
        self._checkout = checkout

    def ask(self, line: object) -> float:
        """Take one turn."""
        assert self.stdout is not None, "it was started with pipes"
        print(line, file=self.stdin, flush=True)
        answer = self.stdout.readline()
        if not answer:
            raise BenchmarkError(f"the program in {self._checkout} has failed")
        return float(answer)


def core(checkout: Path, quick: bool) -> Iterator[str]:
    """The median ratio of the rates, for each way to propose entries (`cores.py`)."""
    return _rates("the core", _CORE.format(core="RAFT"), checkout, quick)


def multi_paxos(checkout: Path, quick: bool) -> Iterator[str]:
    """The same for Multi-Paxos without leases. The target is 95 % of the rate of 195e72b9."""
    return _rates("Multi-Paxos", _CORE.format(core="MULTI_PAXOS"), checkout, quick)


def _rates(title: str, program: str, checkout: Path, quick: bool) -> Iterator[str]:
    turns = range(1 if quick else _CORE_TURNS)
    with Worker(ROOT, program) as ours, Worker(checkout, program) as theirs:
        for name, work in _PROPOSALS.items():
            ratios = [ours.ask(work) / theirs.ask(work) for _ in turns]
            yield f"{title}, {name}: {100 * median(ratios):.0f} % of the other rate"


def refinement(checkout: Path, quick: bool) -> Iterator[str]:
    """The default commands on all cores, from start to exit."""
    for name in ["raft"] if quick else ["raft", "multi-paxos"]:
        words = ["refine", "impl", name, *(["--seed", "3"] if quick else [])]  # it has one node
        new, old = (_seconds(words, folder, {"PYTHONPATH": ""}) for folder in (ROOT, checkout))
        yield f"refine impl {name}: {_compared(new.elapsed, old.elapsed)}"


def mutants(checkout: Path, quick: bool, only: str = "") -> Iterator[str]:
    """The processor time to the first failing run, for each mutant with `only` in its name."""
    program = _FIRST_FAILURE.format(tests=str(ROOT / "tests"))
    listed = import_module("tests.conformance.mutants.catalogue").with_rare_ones()
    chosen = [(number, mutant) for number, mutant in enumerate(listed) if only in mutant.name]
    with Worker(ROOT, program) as ours, Worker(checkout, program) as theirs:
        for number, mutant in chosen[:1] if quick else chosen:
            yield f"{mutant.name}: {_compared(ours.ask(number), theirs.ask(number))}"


def caches(checkout: Path, quick: bool) -> Iterator[str]:
    """`--against` in both releases, with an empty and with a full cache, from start to exit."""
    words = ["refine", "impl", "raft", "--against", "HEAD", *(["--nodes=1"] if quick else [])]
    with _repository(ROOT) as ours, _repository(checkout) as theirs:
        for title, edit in (("an empty cache", _COLD), ("a full cache", _WARM)):
            new = _seconds_after(words, ours, edit, 0)
            old = _seconds_after(words, theirs, edit, 0, checkout.resolve())
            yield f"--against with {title}: {_compared(new.elapsed, old.elapsed)}"


@contextmanager
def _repository(checkout: Path) -> Iterator[Path]:
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(checkout / "impl", Path(folder, "impl"))
        git = ["git", "-c", "user.name=benchmark", "-c", "user.email=benchmark@example.org"]
        for words in ("init", "add impl", "commit --message=before"):
            call([*git, *words.split()], folder=folder)
        yield Path(folder)


def against(checkout: Path, quick: bool) -> Iterator[str]:
    """`--against` for refactors and bugs, beside the other release's plain command."""
    plain = ["refine", "impl", "raft", *(["--seed", "3"] if quick else [])]
    with _repository(ROOT) as folder:
        old = _seconds(plain, checkout, {"PYTHONPATH": ""})
        check = partial(_seconds_after, [*plain, "--against", "HEAD"], folder)
        if not quick:
            cold = check(_COLD, status=0)
            yield _row("the first stage with an empty cache", cold.first_stage, old, 0.03)
            yield from _rows("a change with an empty cache", [cold], old, 1.5)
            check(_RENAME, status=0)  # so the cache knows the revision itself
        yield from _rows("a new local name", [check(_RENAME, status=0)], old, 0.03)
        if not quick:
            yield from _rows("a change with a full cache", [check(_WARM, status=0)], old, 0.25)
            bugs = [check(bug, status=1) for bug in _BUGS]
            yield from _rows("the median bug", bugs, old, 0.1)


def _rows(title: str, new: list[_Seconds], old: _Seconds, target: float) -> Iterator[str]:
    elapsed, processor = median(s.elapsed for s in new), median(s.processor for s in new)
    yield _row(f"{title}, from start to exit", elapsed, old, target)
    yield f"--against, {title}, processor time: {_compared(processor, old.processor)}"


def _row(title: str, seconds: float, old: _Seconds, target: float) -> str:
    verdict = "met" if seconds <= target * old.elapsed else "missed"
    return f"--against, {title} (target {target}, {verdict}): {_compared(seconds, old.elapsed)}"


def _seconds_after(
    words: list[str], folder: Path, edit: tuple[str, str, str], status: int, checkout: Path = ROOT
) -> _Seconds:
    file, old, new = edit
    source = (folder / file).read_text(encoding="utf-8")
    if old not in source:
        raise BenchmarkError(f"{file} has no `{old}`; choose another change")
    (folder / file).write_text(source.replace(old, new), encoding="utf-8")
    settings = {"PYTHONPATH": str(checkout), "IONIAN_CACHE_DIR": str(folder / "cache")}
    found = _seconds(words, folder, settings, status)
    (folder / file).write_text(source, encoding="utf-8")
    return found


def _compared(new: float, old: float) -> str:
    return f"{new:.1f} s beside {old:.1f} s, {new / old:.3f} times as long"


@dataclass(frozen=True)
class _Seconds:
    elapsed: float
    processor: float
    """This includes the workers."""
    first_stage: float


def _seconds(
    words: list[str], folder: Path, environment: dict[str, str], status: int = 0
) -> _Seconds:
    before = os.times()
    command, given = [sys.executable, "-m", "ionian", *words], os.environ | environment
    printed, first_stage = "", math.inf
    with subprocess.Popen(
        command, cwd=folder, env=given, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as process:
        for line in process.stdout or ():
            printed += line
            if " s  trees " in line:
                first_stage = os.times().elapsed - before.elapsed
    if process.returncode != status:
        raise BenchmarkError(f"{' '.join(words)} has ended with:\n{printed}")
    after = os.times()
    user = after.children_user - before.children_user
    system = after.children_system - before.children_system
    return _Seconds(after.elapsed - before.elapsed, user + system, first_stage)


ROWS = {row.__name__: row for row in (core, multi_paxos, refinement, mutants, caches, against)}


def main(arguments: Sequence[str] | None = None) -> int:
    """Measure, and print the ratios. Returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS))
    parser.add_argument("--quick", action="store_true", help="only check that it runs")
    parser.add_argument("--mutant", default="", metavar="TEXT", help="only names with this text")
    asked = parser.parse_args(arguments)
    if not (asked.checkout / "benchmarks" / "cores.py").is_file():
        fix = "try `git worktree add DIR b66f991`"
        parser.error(f"{asked.checkout} is not a checkout of Ionian; {fix}")
    try:
        for name in asked.rows:
            row = partial(mutants, only=asked.mutant) if name == "mutants" else ROWS[name]
            for line in row(asked.checkout, asked.quick):
                print(line, flush=True)
    except BenchmarkError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
