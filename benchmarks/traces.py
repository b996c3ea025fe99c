"""Ratios of the processor time of `trace validate`: `python -m benchmarks.traces [CHECKOUT]`.

It compares a trace behind a snapshot at index 10**12 with the same trace at index 10, and traces
with one wrong line with the valid ones. With the folder of another release, it also compares the
two releases, in both formats.
"""

from __future__ import annotations

import gzip
import json
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

ROOT = Path(__file__).parents[1]
ETCD = ROOT / "tests/data/etcd/rejectconf+learner-9100273.ndjson.gz"
_TIMED = """
import pathlib, sys, time
from model_check.traces.validate import check_trace
for _ in range(4):
    began = time.process_time()
    assert check_trace(pathlib.Path(sys.argv[1])).verdict == sys.argv[2]
    print(time.process_time() - began)
"""


def python(checkout: Path, *arguments: object) -> str:
    """The output of Python in a checkout."""
    command = [sys.executable, *map(str, arguments)]
    return subprocess.run(command, cwd=checkout, check=True, capture_output=True, text=True).stdout


def seconds(checkout: Path, trace: Path, verdict: str = "valid") -> float:
    """The least processor time of a few checks."""
    return min(map(float, python(checkout, "-c", _TIMED, trace, verdict).split()))


def refusing(lines: list[str], event: str, falsify: Callable[[Any], object], folder: Path) -> float:
    """The time to refuse a trace over the time to accept it. The last line of an event is wrong."""
    found = [json.loads(line) for line in lines]
    valid, invalid = folder / "valid", folder / "invalid"
    valid.write_text("".join(f"{json.dumps(line, separators=(',', ':'))}\n" for line in found))
    falsify(next(new for new, old in zip(found[::-1], lines[::-1], strict=True) if event in old))
    invalid.write_text("".join(f"{json.dumps(line, separators=(',', ':'))}\n" for line in found))
    return seconds(ROOT, invalid, "invalid") / seconds(ROOT, valid)


def promote(line: Any) -> None:
    """Let a line propose a voter in place of a learner."""
    line["event"]["prop"]["cc"]["changes"][0]["action"] = "AddNewServer"


def add_learner(line: Any) -> None:
    """Let a line propose a second learner. Only a message to the first one shows the mistake."""
    line["event"]["prop"]["cc"]["changes"].append({"nid": "8", "action": "AddLearner"})


def print_refusals(own: Path) -> None:
    """Print how much longer it takes to refuse a trace, by the kind of the wrong field."""
    etcd = gzip.decompress(ETCD.read_bytes()).decode().splitlines()
    rows: dict[str, tuple[list[str], str, Callable[[Any], object]]] = {
        "Ionian's format, a wrong commit index": (
            own.read_text().splitlines(),
            '"receive"',
            lambda line: line.update(commit_index=line["last_log_index"] + 1),
        ),
        "etcd's format, a wrong commit index": (
            etcd,
            "SendAppendEntriesRequest",
            lambda line: line["event"]["state"].update(commit=line["event"]["state"]["commit"] + 1),
        ),
        "etcd's format, a wrong change of members": (
            etcd,
            "ApplyConfChange",
            lambda line: line["event"]["prop"]["cc"]["newconf"].pop(),
        ),
        "etcd's format, a wrong proposal of members": (etcd, "AddLearner", promote),
        "etcd's format, a proposal with one learner too many": (etcd, "AddLearner", add_learner),
    }
    for name, row in rows.items():
        print(f"{name}: refusing takes {refusing(*row, own.parent):.2f} times as long as accepting")


def ratio(first: tuple[Path, Path], second: tuple[Path, Path]) -> float:
    """The time of one checkout and trace over that of another.

    They take turns, to share any load.
    """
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

    lines = [
        json.loads(line, object_hook=moved) for line in trace.read_text().splitlines()[:10_000]
    ]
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
        print_refusals(trace)
        if other is not None:
            for name, path in (("Ionian's format", trace), ("etcd's format", ETCD)):
                print(f"{name}: {ratio((other, path), (ROOT, path)):.2f} times as fast")


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
