"""Compares all engines with CPython on random specs.

    python tests/model_check/all_engines/compare_engines.py 0 10000 --log specs.ndjson

The log has a line for each seed. A second run skips those seeds, and prints the totals of the
range. The spec of each finding is kept beside the log. The exit status is 1 after a finding.

The searches, `refine`, `simulate` and the engines that use Z3 each get a share of the specs. Only
some specs are compiled to machine code. Seeds from 20000 add the constructs of `random_idioms.py`,
many of which `prove` refuses. No spec has an `any` or `all` over a set whose condition is undefined
for some members: both stop early, so the set's order would decide whether CPython meets the error.
"""

import argparse
import gc
import json
import multiprocessing
import random
import shutil
import signal
import sys
import tempfile
import time
import traceback
from collections import Counter, defaultdict
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from pathlib import Path

_TESTS = Path(__file__).resolve().parents[2]
sys.path[:0] = [
    str(_TESTS / part)
    for part in ("model_check", "model_check/prove/encoding", "model_check/explore/native")
]
sys.path.insert(0, str(_TESTS.parent))

from engine_runs import ENGINES, run  # noqa: E402  # needs the folders above
from random_cases import make_case  # noqa: E402  # as above

MACHINE_CODE = 0.08
"""The share of the specs whose programs LLVM compiles."""
_BATCH = 100
"""The seeds for one process. Classes and machine code are never freed."""
_SECONDS = 20
"""The processor time after which a seed counts as unfinished."""


@dataclass
class Report:
    """What one seed has shown."""

    seed: int
    answers: dict[str, str] = field(default_factory=dict)
    seconds: dict[str, float] = field(default_factory=dict)
    findings: dict[str, str] = field(default_factory=dict)
    machine_code: bool = False

    @contextmanager
    def part(self, name: str):
        """Time a part. Any exception is a finding."""
        began = time.process_time()
        try:
            yield
        except Exception:
            self.answers[name], self.findings[name] = "FINDING", traceback.format_exc(limit=-4)
        self.seconds[name] = round(time.process_time() - began, 3)


def compare(seed: int, folder: Path, engines=()) -> Report:
    """Run the named engines on the spec of a seed. Without names, each engine runs on its share."""
    dice = random.Random(f"shares {seed}")
    report = Report(seed, machine_code=dice.random() < MACHINE_CODE)
    with report.part("oracle"):
        case = make_case(seed, folder)
        is_false = case.refuted or case.deadlock or case.not_live or case.not_refined
        report.answers["oracle"] = (
            "undefined" if case.undefined else "violated" if is_false else "not refuted"
        )
    for name, engine in {} if report.findings else ENGINES.items():
        if name in engines if engines else dice.random() < engine.share:
            with report.part(name):
                if engine.fits(case):
                    report.answers[name] = run(name, case, report.machine_code)
    return report


def _append(log: Path, report: Report) -> None:
    with log.open("a") as lines:
        lines.write(json.dumps(asdict(report)) + "\n")


def _read(log: Path) -> dict[int, Report]:
    reports = (Report(**json.loads(line)) for line in log.read_text().splitlines())
    return {report.seed: report for report in reports}


def _batch(seeds, log, folder, engines) -> None:
    gc.freeze()
    gc.set_threshold(100_000)
    for seed in seeds:
        signal.setitimer(signal.ITIMER_PROF, _SECONDS)
        report = compare(seed, folder, engines)
        if report.findings and (folder / f"spec_{seed}.py").exists():
            shutil.copy(folder / f"spec_{seed}.py", log.parent)
            shutil.copy(folder / "shared_helper.py", log.parent)
        _append(log, report)


def campaign(seeds: range, log: Path, engines) -> list[Report]:
    """Run the seeds that the log lacks, in one process after another: machine code may crash."""
    log.touch()
    while left := sorted(set(seeds) - _read(log).keys())[:_BATCH]:
        with tempfile.TemporaryDirectory() as folder:
            process = multiprocessing.get_context("fork").Process(
                target=_batch, args=(left, log, Path(folder), engines)
            )
            process.start()
            process.join()
        for seed in sorted(set(left) - _read(log).keys())[:1]:
            if process.exitcode == -signal.SIGPROF:
                _append(log, Report(seed, {"oracle": "unfinished"}))
            else:
                _append(
                    log, Report(seed, findings={"process": f"ended with status {process.exitcode}"})
                )
    return [report for seed, report in _read(log).items() if seed in seeds]


def totals(reports: list[Report]) -> str:
    """A line for each finding, and one for each engine."""
    answers, seconds, lines = defaultdict(Counter), Counter(), []
    for report in reports:
        seconds.update(report.seconds)
        for name, answer in report.answers.items():
            answers[name][answer] += 1
        lines += [
            f"seed {report.seed}, {name}: {text.splitlines()[-1]}"
            for name, text in report.findings.items()
        ]
    for name in ("oracle", *ENGINES):
        counts = ", ".join(f"{count} {answer}" for answer, count in answers[name].most_common())
        lines.append(f"{name:12}{answers[name].total():6} specs{seconds[name]:7.1f} s  {counts}")
    compiled = sum(report.machine_code and "native" in report.answers for report in reports)
    return "\n".join(
        [*lines, f"native ran {compiled} specs as machine code, and the others as generated Python"]
    )


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("first", type=int, help="the first seed")
    parser.add_argument("end", type=int, help="the seed after the last")
    parser.add_argument("--log", type=Path, required=True)
    parser.add_argument(
        "--engines",
        nargs="+",
        choices=ENGINES,
        default=(),
        help="run these on every spec that fits",
    )
    asked = parser.parse_args()
    reports = campaign(range(asked.first, asked.end), asked.log, asked.engines)
    sys.stdout.write(totals(reports) + "\n")
    return int(any(report.findings for report in reports))


if __name__ == "__main__":
    sys.exit(main())
