"""Ratios of the processor time of `trace validate`: `python -m benchmarks.traces [CHECKOUT]`.

It compares a trace behind a snapshot at index 10**12 with the same trace at index 10. With the
folder of another release, it also compares the two releases, in both formats.
"""

from __future__ import annotations

import json
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

ROOT = Path(__file__).parents[1]
ETCD = ROOT / "tests/data/etcd/rejectconf+learner-9100273.ndjson.gz"
_TIMED = """
import pathlib, sys, time
from model_check.traces.validate import check_trace
for _ in range(4):
    began = time.process_time()
    assert check_trace(pathlib.Path(sys.argv[1])).verdict == "valid"
    print(time.process_time() - began)
"""


def python(checkout: Path, *arguments: object) -> str:
    """The output of Python in a checkout."""
    command = [sys.executable, *map(str, arguments)]
    return subprocess.run(command, cwd=checkout, check=True, capture_output=True, text=True).stdout


def seconds(checkout: Path, trace: Path) -> float:
    """The least processor time of a few checks."""
    return min(map(float, python(checkout, "-c", _TIMED, trace).split()))


def ratio(first: tuple[Path, Path], second: tuple[Path, Path]) -> float:
    """The time of one checkout and trace over that of another. They take turns, to share any load."""
    turns = [(seconds(*first), seconds(*second)) for _ in range(3)]
    return min(one for one, _ in turns) / min(other for _, other in turns)


def behind_snapshot(trace: Path, first: int) -> Path:
    """The beginning of a trace, one term later and after so many entries."""

    def moved(fields: dict[str, Any]) -> dict[str, Any]:
        for name, value in fields.items():
            if name.endswith(("index", "commit")):
                fields[name] += first
            elif name.endswith("term"):
                fields[name] += 1
            elif name == "entries":
                fields[name] = [e + 1 if isinstance(e, int) else [e[0] + 1, e[1]] for e in value]
        return fields

    lines = [json.loads(line, object_hook=moved) for line in trace.read_text().splitlines()[:10_000]]
    path = trace.with_suffix(f".{first}")
    path.write_text("".join(f"{json.dumps(line)}\n" for line in lines))
    return path


def main(other: Path | None = None) -> None:
    """Measure, and print the ratios."""
    with tempfile.TemporaryDirectory() as folder:
        trace = Path(folder, "trace")
        python(other or ROOT, "-m", "ionian", "run", "raft", "--seconds", 3, "--trace", trace)
        near, far = ((ROOT, behind_snapshot(trace, first)) for first in (10, 10**12))
        print(f"index 10**12 takes {ratio(far, near):.2f} times as long as index 10")
        if other is not None:
            for name, path in (("Ionian's format", trace), ("etcd's format", ETCD)):
                print(f"{name}: {ratio((other, path), (ROOT, path)):.2f} times as fast")


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
