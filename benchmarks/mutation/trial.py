"""The runs of `ionian refine impl raft` for one mutant. A run that fails is not shrunk."""

import gc
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

from benchmarks.page import ROOT, BenchmarkError

SURVIVES = "survives"
DIVERGES = "diverges"
NO_VERDICT = "no verdict"
"""The command ends with an error outside any run, or does not end."""

_SECONDS_FOR_A_SEED = 40
_MEMORY = 3 << 30


class Trial(NamedTuple):
    """The result for a mutant."""

    outcome: str
    seeds: int
    """How many seeds it has passed."""
    by: str = ""
    """The class of the error."""


def run(file: str, source: str, seeds: range) -> Trial:
    """Try a copy of `impl` in which one file of `impl/raft` has another text."""
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(ROOT / "impl", Path(folder, "impl"))
        Path(folder, "impl", "raft", file).write_text(source, encoding="utf-8")
        command = [sys.executable, "-m", __name__, str(seeds.start), str(seeds.stop)]
        environment = os.environ | {"PYTHONPATH": f"{folder}{os.pathsep}{ROOT}"}
        done = subprocess.run(
            command,
            cwd=folder,
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        )
    if done.returncode == -signal.SIGPROF:
        return Trial(NO_VERDICT, seeds.start, "does not end")
    if done.returncode:
        raise BenchmarkError(f"a trial ended with status {done.returncode}: {done.stderr[-300:]}")
    return Trial(*json.loads(done.stdout))


def _try_here(seeds: range) -> Trial:
    import resource  # noqa: PLC0415  # Windows has none, but may read the results

    gc.set_threshold(100_000)
    resource.setrlimit(resource.RLIMIT_DATA, (_MEMORY, _MEMORY))
    try:
        from ionian.conformance import campaign  # noqa: PLC0415  # a mutant may fail at its import

        for seed in seeds:
            signal.setitimer(signal.ITIMER_PROF, _SECONDS_FOR_A_SEED)
            nodes = campaign.MIX[seed % len(campaign.MIX)]
            failure = campaign.IMPLEMENTATIONS["raft"].run(seed, nodes).failure
            if failure is not None:
                outcome = NO_VERDICT if isinstance(failure.error, MemoryError) else DIVERGES
                return Trial(outcome, seed, type(failure.error).__name__)
    except Exception as error:
        return Trial(NO_VERDICT, seeds.start, type(error).__name__)
    return Trial(SURVIVES, seeds.stop)


if __name__ == "__main__":
    print(json.dumps(_try_here(range(*map(int, sys.argv[1:])))))
