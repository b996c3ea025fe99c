"""The walk-through of a liveness proof, done as a reader would do it."""

import re
import shlex
import subprocess
import sys

import pytest

from ionian import assert_liveness
from ionian.cli.main import run
from tests.docs.pages import DOCS, assert_shown, section, transcripts
from tests.docs.test_example_protocols import example

PAGE = section("how-to/prove-a-spec.md", "Prove liveness")
SPEC = (DOCS / "lock_service.py").read_text(encoding="utf-8")
THEOREM, STAGES, LEMMAS, RANK = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)
TRANSCRIPTS = transcripts("how-to/prove-a-spec.md", "Prove liveness")
WITH_LEMMAS = f"{STAGES}\n{LEMMAS}"
WHOLE = re.sub(r"    @stage.*\n", RANK, WITH_LEMMAS, count=1)
STEPS = [("", 0), (STAGES, 3), (WITH_LEMMAS, 3), (WHOLE, 0)]


@pytest.mark.slow
@pytest.mark.parametrize("number", range(len(TRANSCRIPTS)))
def test_a_command_prints_what_is_shown(number, tmp_path):
    (command, shown), (proof, status) = TRANSCRIPTS[number], STEPS[number]
    (tmp_path / "lock_service.py").write_text(SPEC)
    (tmp_path / "lock_proof.py").write_text(proof)
    words = [sys.executable, "-m", "ionian", *shlex.split(command)]
    done = subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == status, done.stdout + done.stderr
    assert_shown(shown, done.stdout)


def test_the_theorem_is_that_of_the_spec():
    for passage in THEOREM.split("\n\n"):
        assert passage in SPEC


@pytest.mark.slow
def test_the_command_of_the_reference_checks_theorems(capsys):
    text = section("reference/proof-language.md", "Theorems with assumptions")
    (command,) = re.findall(r"`ionian (.*?)`", text)
    assert run(command.split()) == 0
    assert (
        "\nHOLDS  the theorems are true in all fair runs of this scope" in capsys.readouterr().out
    )


def test_every_operation_of_the_register_ends():
    assert_liveness(example("register_proof.py"))
