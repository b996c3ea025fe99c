"""An obligation that only lacks effort gets more, and the clock never breaks a proof."""

import time

import pytest
import z3

from ionian.cli.main import run
from ionian.model_check.checking.further_walks import FurtherWalks
from ionian.model_check.prove import for_a_check
from ionian.model_check.prove.solving import solver_calls
from ionian.model_check.prove.solving.prover import Discharge, Limits, Prover
from tests.ionian.checks.proved_locks import ACCEPTS, LOCK, WEAK_LEMMA, WRONG_FOR_THREE

pytestmark = [pytest.mark.slow, pytest.mark.needs("fork")]

HARD = "enter/exclusive"


@pytest.fixture
def needing(monkeypatch, tmp_path):
    """Let one obligation need some seconds. Returns a function for the efforts that it has got."""
    work_on = Prover.work_on
    log = tmp_path / "efforts"
    log.touch()
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))

    def arrange(seconds):
        def resisting(self, job, *others, **options):
            obligation = getattr(job, "obligation", job)
            if obligation.label == HARD:
                with log.open("a") as file:
                    file.write(f"{self.limits.timeout}\n")
                if self.limits.timeout < seconds:
                    return Discharge(obligation, "unknown")
            return work_on(self, job, *others, **options)

        monkeypatch.setattr(Prover, "work_on", resisting)
        return lambda: [*map(float, log.read_text().split())]

    return arrange


@pytest.mark.parametrize("options", ["--workers 1", "--workers 2", "--no-walks"])
def test_a_required_obligation_gets_the_effort_of_prove(options, needing, ionian_check):
    efforts = needing(Limits().timeout)
    status, report, found = ionian_check(LOCK, *options.split())
    assert (status, "PROVED" in report, found["walked_scopes"]) == (0, True, [])
    assert efforts() == [for_a_check.TIMEOUT, Limits().timeout]


def test_the_proof_ends_the_walks_beside_it(needing, ionian_check, monkeypatch):
    def endless(_, poll):
        for _ in range(6000):
            poll(0.0)
            time.sleep(0.01)
        pytest.fail("the walks were not ended")

    needing(Limits().timeout)
    monkeypatch.setattr(FurtherWalks, "run", endless)
    assert ionian_check(LOCK, "--workers", "2")[0] == 0


def test_a_proof_that_is_not_required_gets_no_more(needing, ionian_check):
    efforts = needing(Limits().timeout)
    assert (ionian_check(LOCK + ACCEPTS)[0], efforts()) == (0, [for_a_check.TIMEOUT])


def test_an_attempt_in_vain_is_not_repeated(needing, monkeypatch, load_spec):
    monkeypatch.delenv("IONIAN_OBLIGATION_CACHE")
    efforts = needing(1000)
    command = ["check", load_spec(LOCK).__file__, "--engine", "interpreter", "--no-walks"]
    assert [run(command), run(command)] == [3, 3]
    assert efforts().count(Limits().timeout) == 1


@pytest.fixture
def busy_machine(monkeypatch, tmp_path):
    """The clock ends each query at once. Returns a function that makes the machine idle again."""
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
    monkeypatch.delenv("IONIAN_OBLIGATION_CACHE")
    ask = Prover._ask

    def starved(self, solver, *others, **options):
        solver.check = lambda: (z3.Solver.check(solver), z3.unknown)[1]
        return ask(self, solver, *others, **options)

    with monkeypatch.context() as busy:
        busy.setattr(Prover, "_ask", starved)
        busy.setattr(solver_calls, "CLOCK_FACTOR", 1e-9)
        yield busy.undo


def test_the_clock_is_a_stop_and_is_not_cached(busy_machine, load_spec, tmp_path, capsys):
    file = load_spec(LOCK).__file__
    result = tmp_path / "result.json"
    command = ["check", file, "--engine", "interpreter", "--json", str(result)]
    assert run(command) == 3
    report = " ".join(capsys.readouterr().out.split())
    assert "INCONCLUSIVE stopped: Z3's limit by the clock" in report
    assert '"lost_proofs": []' in result.read_text()
    advice = report.partition("to finish the proof: ionian ")[2].replace("\\ ", "").split()
    assert run(advice) == 3
    assert "stopped by Z3's limit by the clock" in " ".join(capsys.readouterr().out.split())
    busy_machine()
    assert [run(command), run(advice)] == [0, 0]


@pytest.mark.usefixtures("busy_machine")
@pytest.mark.parametrize(
    ("text", "status"), [(WRONG_FOR_THREE, 1), (WEAK_LEMMA + ACCEPTS, 0)], ids=[1, 0]
)
def test_the_clock_does_not_end_the_other_stages(text, status, ionian_check):
    assert ionian_check(text)[0] == status


@pytest.mark.parametrize(("factor", "seconds", "expected"), [(1e-4, 20, True), (1e3, 0.01, False)])
def test_z3s_two_limits_are_told_apart(factor, seconds, expected, load_spec, monkeypatch):
    monkeypatch.setattr(solver_calls, "CLOCK_FACTOR", factor)
    asking = Prover(load_spec(LOCK).Lock, frozenset(), Limits())
    pigeons = [[z3.Bool(f"in_{pigeon}_{hole}") for hole in range(14)] for pigeon in range(15)]
    pairs = [(one, other) for n, one in enumerate(pigeons) for other in pigeons[:n]]
    apart = [z3.Not(z3.And(*both)) for pair in pairs for both in zip(*pair, strict=True)]
    solver = asking._solver(seconds, is_bare=True)
    assert asking._ask(solver, [*map(z3.Or, pigeons), *apart], seconds) == z3.unknown
    assert asking._has_met_the_clock == expected
