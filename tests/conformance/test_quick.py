"""The short test has the recorded runs, and the full test only makes them earlier."""

import json

import pytest

from ionian.cli.main import run
from ionian.conformance.campaign import IMPLEMENTATIONS, SEEDS, Campaign
from ionian.conformance.scenarios.outcome import Outcome
from ionian.conformance.scenarios.runs import Runs

pytestmark = pytest.mark.slow


def name_of(planned):
    return f"{planned.func.__name__}{planned.args}"


@pytest.fixture
def made(monkeypatch):
    """The names of the runs, which are not executed. Each random one reaches a state."""
    names, make = [], Runs.make

    def pretend(runs, planned):
        names.append(name_of(planned))
        schedules = planned.args if planned.func == runs.generated else ()
        return make(runs, lambda: Outcome(1, 1, states={s.seed % 9: s for s in schedules}))

    monkeypatch.setattr(Runs, "make", pretend)
    return names


@pytest.mark.parametrize("core", IMPLEMENTATIONS)
@pytest.mark.parametrize(("seeds", "nodes"), [(range(6), None), ([0], None), (range(8, 14), 2)])
def test_the_full_test_begins_with_the_short_one_and_keeps_all_runs(core, seeds, nodes, made):
    runs = IMPLEMENTATIONS[core]
    Campaign(runs, nodes, quick=True).go(seeds)
    short, made[:] = made[:], []
    (campaign := Campaign(runs, nodes)).go(seeds)
    full, made[:] = made[:], []
    for seed in seeds:
        runs.run(seed, campaign.nodes_of(seed))
    assert 0 < len(short) < len(full) == campaign.runs
    assert full[: len(short)] == short
    assert sorted(full) == sorted(made)


def test_workers_pass_the_states_of_the_short_test_on():
    campaign = Campaign(IMPLEMENTATIONS["paxos"], workers=2)
    campaign.go([13, 14])
    plain = campaign.system.run(13, 1) + campaign.system.run(14, 4)
    assert (campaign.events, campaign.covered) == (plain.events, plain.covered)


@pytest.mark.inside
@pytest.mark.needs("fork")
@pytest.mark.parametrize("core", ["raft", "multi_paxos"])
def test_it_has_the_scripts_and_the_run_of_each_recorded_mutant(core, made, monkeypatch):
    from benchmarks.mutation.exhaustive import finder_of, mutants_of
    from benchmarks.mutation.places import named_runs

    runs = IMPLEMENTATIONS[core]
    named = named_runs(runs)
    # A mutant of the log is an edit of the log, for which the short test has more runs.
    of_the_log, others = set(), {name for name in named if "/" in name}
    for mutant in filter(finder_of, mutants_of(runs)):
        (of_the_log if mutant.function.file.name == "log.py" else others).add(finder_of(mutant))
    assert len(of_the_log | others) > 80

    def missing(wanted):
        Campaign(runs, quick=True).go(range(SEEDS))
        return [name for name in wanted if name_of(named[name]) not in made]

    assert missing(others) == []
    monkeypatch.setattr("ionian.conformance.scenarios.runs.has_edited_log", lambda _: True)
    assert missing(of_the_log) == []


def test_its_verdict_names_the_full_test(capsys, tmp_path):
    file = tmp_path / "result.json"
    assert run(["refine", "impl", "paxos", "--quick", "--nodes", "1", "--json", str(file)]) == 0
    first, *_, last = capsys.readouterr().out.splitlines()
    result = json.loads(file.read_text())
    assert first == f"CONFORMS  {result['runs']} runs match the spec in the short test"
    assert last == "next: ionian refine impl paxos --nodes 1 (the full test)"
    assert result["quick"]
    assert "the other runs of the full test" in str(result["caveats"])
