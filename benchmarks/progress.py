"""`python -m benchmarks.progress [--write]`: time `prove raft --progress` beside `prove raft`."""

from __future__ import annotations

import sys
import tempfile
from pathlib import Path

from benchmarks.code_proofs import run_command
from benchmarks.page import PERFORMANCE, ROOT, conditions, print_targets, publish, table, target

_PAGE = """\
## Proofs of progress

`python -m benchmarks.progress`. {machine}

Each command has two solver processes. The memory is that of all its processes together.

{runs}
"""


def _page(quick: bool) -> tuple[str, bool]:
    spec = "paxos" if quick else "raft"
    with tempfile.TemporaryDirectory() as folder:
        commands = (f"prove {spec}", f"prove {spec} --progress")
        runs = {words: run_command(f"{words} --jobs 2", ROOT, Path(folder)) for words in commands}
    safety, progress = runs.values()
    ratios = {
        "by the clock": progress.seconds / safety.seconds,
        "in processor time": progress.processor_seconds / safety.processor_seconds,
    }
    times = [(how, f"{ratio:.2f} times", ratio <= 3) for how, ratio in ratios.items()]
    memory = [("", f"{progress.memory / 1e6:.0f} MB", progress.memory < 1e9)]
    print_targets([*target("at most 3 times safety", times), *target("under 1 GB", memory)])
    rows = [
        (f"`ionian {words}`", f"{run.processor_seconds:.0f}", f"{run.memory / 1e6:.0f} MB")
        for words, run in runs.items()
    ]
    shown = table(["command", "processor s", "memory"], rows)
    return _PAGE.format(machine=conditions(), runs=shown), False


if __name__ == "__main__":
    sys.exit(publish(PERFORMANCE, _page))
