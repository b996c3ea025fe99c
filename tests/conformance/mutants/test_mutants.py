"""Mutants of `impl/` are found. They are a suite of their own: `pytest -m mutants`.

A bug whose function a refactor has removed fails its test; inject it in the new place. One that
survives is a defect of the refinement tests, not of `impl/`.
"""

from unittest import SkipTest

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, MIX, SEEDS
from ionian.conformance.scenarios.limits import limits_restored
from tests.conformance.mutants.catalogue import (
    TABLE,
    NotApplicable,
    Replacement,
    catch,
    everyone,
    main,
    with_rare_ones,
)
from tests.conformance.mutants.injection import keeping, setting

pytestmark = pytest.mark.inside

QUICK = (
    "a candidate leads with one vote too few",
    "a learner takes a value with one vote as chosen",
    "Promise leaves before the promise is on disk",
)
"""These go through the whole command, and are also part of the default tests."""
MISFITS = ("NameError", "UnboundLocalError", "AttributeError", "TypeError")


def name_of(mutant):
    return f"{mutant.package}: {mutant.name}"


def first_failure(runs):
    """The first of the command's runs that fails, and its failure."""
    made = []

    def make(planned):
        made.append(planned)
        return runs.make(planned)

    for seed in range(SEEDS):
        for outcome in runs.outcomes(seed, MIX[seed % len(MIX)], make):
            if outcome.failure is not None:
                return made[-1], outcome.failure
    return pytest.fail("it survives")


@pytest.mark.long
@pytest.mark.mutants
@pytest.mark.parametrize("mutant", [m for m in everyone() if m.name not in QUICK], ids=name_of)
def test_a_mutant_is_found(mutant):
    """In place, since a copy of `impl`, a process and shrinking take longer than the runs."""
    runs = IMPLEMENTATIONS[mutant.package]
    with mutant.in_place():
        planned, failure = first_failure(runs)
    assert type(failure.error).__name__ not in MISFITS, "the mutant no longer fits the code"
    assert runs.make(planned).failure is None, "correct code fails that run too"


@pytest.mark.slow
@pytest.mark.mutants
@pytest.mark.parametrize("mutant", [m for m in everyone() if m.name in QUICK], ids=name_of)
def test_the_command_finds_a_mutant_and_shrinks_its_run(mutant):
    """Within a minute, shrinking included."""
    found = catch(mutant)
    assert found is not None, "it survives"
    raised = found.result["divergence"].get("error", "")
    assert not raised.startswith(MISFITS), "the mutant no longer fits the code"
    assert found.result["minimal"] or found.result["reproduction"].endswith("(c)"), (
        "only a scripted check is not shrunk"
    )
    with limits_restored():
        # The run shows the bug and nothing else: correct code passes it.
        exec(found.result["reproduction"], {})


def test_the_function_of_every_bug_exists():
    """So the second tier shows that it is gone, and not only the long ones."""
    outdated = []
    for mutant in with_rare_ones():
        try:
            assert callable(mutant.find())
        except NotApplicable as reason:
            outdated.append(str(reason))
    if outdated:
        pytest.fail("\n".join(outdated), pytrace=False)


def reads_it(node):
    return node._renamed


@pytest.mark.parametrize(
    "instead",
    [
        lambda _, node: [node._renamed() for _ in range(2)],
        keeping("state", "_renamed"),
        setting("_renamed", print),
        setting("state", lambda node: not reads_it(node)),
    ],
)
def test_a_bug_that_uses_a_former_private_name_is_not_injected(instead):
    mutant = Replacement("a bug", "proposer.Proposer.tick", instead, package="paxos")
    with (
        pytest.raises(NotApplicable, match=r"^_renamed is gone from impl/paxos"),
        mutant.in_place(),
    ):
        pass


@pytest.mark.parametrize("function", ["election.no_such_function", "no_such_module.stand"])
def test_a_bug_whose_function_is_gone_fails(function, monkeypatch, capsys):
    gone = Replacement("a bug", function, print)
    with pytest.raises(NotApplicable, match=f"{function} is gone") as raised:
        catch(gone)
    assert not isinstance(raised.value, SkipTest), "pytest would skip the test"
    monkeypatch.setattr("tests.conformance.mutants.catalogue.everyone", lambda: [gone])
    assert main([]) == 1
    assert 'update the mutant "a bug"' in capsys.readouterr().out


def test_the_table_has_every_bug_and_none_survives():
    rows = [
        line
        for line in TABLE.read_text(encoding="utf-8").splitlines()
        if line.startswith("| ") and "mutant | file" not in line
    ]
    assert [row.split(" | ")[0].removeprefix("| ") for row in rows] == [m.name for m in everyone()]
    assert all(row.split("|")[-2].strip().isdigit() for row in rows), "a survivor has no events"
