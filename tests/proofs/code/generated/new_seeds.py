"""Tries generated refactors of Paxos, each with a bug, until the time is over."""
# ruff: noqa: T201

import argparse
import itertools
import sys
import time
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.proofs.code.generated.rewrites import drawn
from tests.proofs.code.generated.trial import Trial

MIN_PROVED = 0.8
"""A proof that refused all code would pass no bug either."""

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--seed", type=int, default=0, help="the first seed")
parser.add_argument("--minutes", type=float, default=0, help="with 0, one seed runs")
options = parser.parse_args()
end, proved, failures = time.monotonic() + 60 * options.minutes, [], 0
for seed in itertools.count(options.seed):
    with TemporaryDirectory() as folder:
        trial = Trial(drawn(seed), Path(folder))
        wrong = [*trial.wrong_verdicts()]
    proved.append(trial.is_twin_proved)
    failures += len(wrong)
    facts = f"twin proved: {trial.is_twin_proved}; unsafe: {bool(trial.unsafe_sizes)}"
    print(f"seed {seed}: {trial}; {facts}; wrong: {', '.join(wrong) or 'none'}", flush=True)
    if time.monotonic() > end:
        break
print(f"{sum(proved)} of {len(proved)} correct twins are proved; {failures} wrong verdicts")
sys.exit(failures > 0 or sum(proved) < MIN_PROVED * len(proved))
