"""No hint changes the findings about a generated refactor, or about its bug."""

import shutil
import subprocess
import sys
from functools import partial
from pathlib import Path

import pytest

from ionian.checks.code_proofs import prove_code
from ionian.model_check.prove_code.proving.hint_files import read_hints, shipped_file
from ionian.model_check.prove_code.proving.obligations import Settings
from ionian.spec.language import IonianError
from tests.conformance.refactor_check.repositories import ROOT, Repository
from tests.model_check.prove_code.kinds_of_hints import verdict_with_any_hints
from tests.proofs.code.generated.design_rewrites import cache_a_value
from tests.proofs.code.generated.edited_code import VARIANT
from tests.proofs.code.generated.rewrites import drawn, first_case, versions_of
from tests.seeds import shifted

pytestmark = [pytest.mark.inside, pytest.mark.slow]
PASSED = "partly_proved"


def _verdicts(case, folder, *calls):
    """Those of the correct twin and of its mutant. Each needs a process that imports its code."""
    twin, *_, mutant = versions_of(case)
    for name, version in {"twin": twin, "mutant": mutant}.items():
        copy = Repository(folder / f"{name}-{case.seed}")
        if any(file.startswith("proofs/") for file in version.files):
            shutil.copytree(ROOT / "proofs", copy.folder / "proofs")
        for file, text in version.files.items():
            (copy.folder / file).write_text(text)
        command = [sys.executable, "-m", "tests.proofs.code.generated.test_with_hints", *calls]
        printed = subprocess.check_output(command, cwd=copy.folder, env=copy.environment, text=True)
        yield printed.strip()


@pytest.mark.long
def test_one_call_of_one_refactor(tmp_path):
    case = first_case("the cached value", cache_a_value)
    assert [*_verdicts(case, tmp_path, "learner, Accepted")] == [PASSED, "refuted"]


@pytest.mark.long
@pytest.mark.parametrize("seed", range(10))
def test_all_calls_of_further_refactors(seed, tmp_path):
    """Each seed takes eight proofs, so another follows only until both kinds of verdict occur."""
    verdicts = set()
    for case in map(drawn, shifted(range(seed, 40, 10))):
        verdicts.update(_verdicts(case, tmp_path, "acceptor", "proposer", "learner"))
        if verdicts > {PASSED}:
            break
    assert verdicts > {PASSED}


if __name__ == "__main__":
    variant = VARIANT if Path(VARIANT).exists() else None
    settings = Settings(calls=tuple(sys.argv[1:]))
    prove = partial(prove_code, "paxos", settings=settings, variant=variant)
    try:
        sys.stdout.write(verdict_with_any_hints(prove, stale=read_hints(shipped_file("paxos"))))
    except IonianError:
        sys.stdout.write("refused")
