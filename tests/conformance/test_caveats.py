"""The result of `refine impl` says the same in Python, in JSON and in the terminal."""

import json
from collections import Counter

import pytest

from ionian.cli.main import run
from ionian.conformance.campaign import IMPLEMENTATIONS, Campaign
from ionian.conformance.oracles.invariant_sampling import FAILED
from ionian.conformance.scenarios.families import UNDECIDED
from ionian.conformance.scenarios.outcome import Failure


def campaign(**found) -> Campaign:
    return Campaign(IMPLEMENTATIONS["paxos"], **{"sizes": Counter({3: 2}), "events": 9, **found})


@pytest.mark.parametrize(
    ("found", "obstacles"),
    [
        ({}, []),
        ({"covered": Counter({f"{FAILED}a promise": 1})}, []),
        ({"stopped": "interrupted"}, ["interrupted"]),
        ({"events": 0}, ["no run was checked"]),
        ({"covered": Counter({UNDECIDED: 1})}, ["1 run got no verdict"]),
    ],
)
def test_runs_are_true_only_without_an_obstacle(found, obstacles):
    result = campaign(**found)
    assert [str(caveat) for caveat in result.caveats if caveat.effect == "not_green"] == obstacles
    assert bool(result) == (result.verdict == "conforms") == (not obstacles)


def test_runs_that_diverge_are_false():
    result = campaign(failure=Failure(KeyError(), None, 0))
    assert (bool(result), result.caveats) == (False, ())


@pytest.mark.slow
def test_the_report_shows_every_caveat(tmp_path, capsys):
    file = tmp_path / "result.json"
    assert run(["refine", "impl", "paxos", "--seed", "3", "--json", str(file)]) == 0
    shown = " ".join(capsys.readouterr().out.split())
    caveats = json.loads(file.read_text())["caveats"]
    assert all(caveat["what"] in shown for caveat in caveats)
    beyond = [name for c in caveats if c["what"] == "not covered" for name in c["names"]]
    assert "2, 3, 4, 5, 6, 7 nodes" in beyond
    assert f"not covered: {'; '.join(beyond)} next:" in shown
