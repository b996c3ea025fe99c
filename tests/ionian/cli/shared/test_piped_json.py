"""`--json -` prints the JSON and nothing else."""

import json
import subprocess
import sys

import pytest

from ionian.cli.main import run
from ionian.cli.shared.piped_json import pipes_json, with_json_target

CHECK = "check consensus --engine interpreter"


@pytest.fixture(autouse=True)
def in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("option", ["--json -", "--json=-", "--json", "--json --full"])
def test_the_json_is_printed_and_the_report_goes_to_standard_error(option, capfd, tmp_path):
    assert run(f"{CHECK} {option}".split()) == 0
    out, err = capfd.readouterr()
    assert json.loads(out)["verdict"] == "holds"
    assert "HOLDS" in err
    assert not list(tmp_path.iterdir())


def test_a_file_can_still_be_called_dash(capfd, tmp_path):
    assert run(f"{CHECK} --json ./-".split()) == 0
    assert "HOLDS" in capfd.readouterr().out
    assert json.loads((tmp_path / "-").read_text())["verdict"] == "holds"


@pytest.mark.parametrize("command", ["check nothing --json", "list --json"])
def test_an_error_leaves_standard_output_empty(command, capfd):
    assert run(command.split()) == 2
    out, err = capfd.readouterr()
    assert not out
    assert err.startswith("error: ")


@pytest.mark.parametrize("words", ["--json --watch", "-- --json", "--json - --json file"])
def test_standard_output_is_left_alone(words):
    assert not pipes_json(with_json_target(words.split()))


NOISY = """
import io, os, subprocess, sys
from ionian.spec.abstract.consensus import Consensus

sys.stdout = io.TextIOWrapper(sys.stdout.buffer, encoding="utf-8")
print("noise")
print("noise", file=sys.__stdout__)
os.write(1, b"noise")
subprocess.run([sys.executable, "-c", "print('noise')"])

class Noisy(Consensus): ...
"""


@pytest.mark.slow
def test_what_a_spec_prints_stays_out_of_the_json(tmp_path):
    (tmp_path / "noisy.py").write_text(NOISY)
    command = [sys.executable, "-m", "ionian", *CHECK.replace("consensus", "noisy.py").split()]
    done = subprocess.run([*command, "--json"], capture_output=True, check=True)
    assert json.loads(done.stdout)["verdict"] == "holds"
    assert done.stderr.count(b"noise") == 4


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        "simulate consensus --engine interpreter --runs 2",
        "bmc consensus --max-depth 1",
        "induct consensus",
        "why --spec paxos",
        "run paxos --duration 1",
        "latency --operations 1 --crashes 1",
    ],
)
def test_other_commands_print_their_json(command, capfd):
    run([*command.split(), "--json"])
    printed = json.loads(capfd.readouterr().out)
    result = printed[0] if isinstance(printed, list) else printed
    assert result["format_version"] == 1
