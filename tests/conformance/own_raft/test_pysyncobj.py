"""The known bugs of PySyncObj are found.

`pip install --target FOLDER pysyncobj==0.3.14`, and put the folder on PYTHONPATH.
"""

from importlib.metadata import version
from pathlib import Path

import pytest

from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.own_raft.runs import runs_of
from tests.conformance.single_runs import random_events

pytest.importorskip("pysyncobj", reason="needs pip install pysyncobj")
ADAPTER = Path(__file__).parents[3] / "examples" / "pysyncobj_node.py"
FORGETS, EARLIER_TERMS = "Term, vote and log are on the disk", "A leader counts replicas only"
DELETES, FALLS = "A follower deletes entries only where they conflict", "commitIndex never falls"
KNOWN = {
    "0.3.11": {FORGETS, EARLIER_TERMS, FALLS},
    "0.3.14": {FORGETS, DELETES},
    "0.3.17": {DELETES, FALLS},
}


def test_the_known_bugs_of_this_version_are_found() -> None:
    runs, missing = runs_of(f"{ADAPTER}:Node"), set(KNOWN[version("pysyncobj")])
    for seed in range(40):
        failure = random_events(runs, seed, 3).failure
        if (
            failure is not None
            and isinstance(failure.error, RefinementViolation)
            and failure.error.reason is not None
        ):
            missing -= {rule for rule in missing if failure.error.reason.rule.startswith(rule)}
        if not missing:
            return
    raise AssertionError(missing)
