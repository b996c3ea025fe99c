"""While the solver works, the user learns what it is doing, and what is already known."""

from types import SimpleNamespace

import pytest
import z3

from ionian import prove
from ionian.cli.main import run
from ionian.cli.proofs import prove as command
from ionian.model_check.explore.common import memory
from ionian.model_check.prove import proof
from ionian.model_check.prove.counterexamples import false_lemmas
from ionian.model_check.prove.counterexamples.false_lemmas import LemmaSearch
from ionian.model_check.prove.solving.prover import Prover
from tests.model_check.prove.test_false_lemmas import LOCK, NEEDED, assert_is_false, lemmas

pytestmark = pytest.mark.slow


@pytest.fixture
def attempts(monkeypatch):
    """Nothing before the solver finds a run, and the solver cannot decide `acquire/late`."""
    seconds_given, ask, queries = [], Prover._ask, {}

    def undecided(prover, solver, formulas, seconds, tracked=()):
        if prover.encoding not in queries:
            hard = proof.Obligation("acquire", "late")
            queries[prover.encoding] = prover.encoding.queries(hard)
        if not any(one.eq(each.goal) for each in queries[prover.encoding] for one in formulas):
            return ask(prover, solver, formulas, seconds, tracked)
        seconds_given.append(seconds)
        prover._spent, prover._reason = seconds, "timeout"
        return z3.unknown

    monkeypatch.setattr(proof, "_search_first", lambda *_: proof._FirstSearch())
    monkeypatch.setattr(Prover, "small_step", lambda *_: None)
    monkeypatch.setattr(Prover, "confirms", lambda *_: False)
    monkeypatch.setattr(Prover, "_ask", undecided)
    return seconds_given


def test_a_false_lemma_is_found_before_the_solver_has_had_its_time(load_spec, attempts):
    result = prove(load_spec(LOCK + lemmas(needed=NEEDED, late="not self.holders")).Lock)
    assert_is_false(result, "late")
    assert sum(attempts) < 5


def test_a_removed_rule_gets_that_search_too(load_spec, attempts):
    spec = load_spec(LOCK + lemmas(late=NEEDED)).Lock
    result = prove(spec, without="wait", lemmas="late")
    assert result.verdict == "violated"
    assert result.proof.cross_check.refutation.trace.origin.without == ("wait",)


def test_the_search_also_runs_in_a_large_process(load_spec, attempts, monkeypatch):
    large = SimpleNamespace(memory_info=lambda: SimpleNamespace(rss=2 * false_lemmas._MAX_MEMORY))
    monkeypatch.setattr(memory, "_process", lambda _: large)
    spec = load_spec(LOCK + lemmas(late=NEEDED)).Lock
    assert prove(spec, without="wait", lemmas="late").verdict == "violated"


def test_a_true_lemma_is_searched_once_and_gets_all_the_time(load_spec, attempts, monkeypatch):
    searched, search = [], LemmaSearch._search
    monkeypatch.setattr(LemmaSearch, "_search", lambda *a: searched.append(a[2]) or search(*a))
    result = prove(load_spec(LOCK + lemmas(late=NEEDED)).Lock, lemmas="late")
    assert (result.verdict, result.proof.false_lemma) == ("inconclusive", None)
    assert searched == ["late"]
    assert sum(attempts) >= 20


def test_the_first_counterexample_and_the_running_obligation_are_shown(tmp_path, monkeypatch):
    file, shown = tmp_path / "lock.py", []
    file.write_text(LOCK)
    make_line = command._ProgressLine
    monkeypatch.setattr(command, "show_early", shown.append)
    monkeypatch.setattr(command, "_ProgressLine", lambda _, *rest: make_line(shown.append, *rest))
    assert run(["prove", f"{file}:Lock", "--workers", "1"]) == 3
    (at,) = [at for at, text in enumerate(shown) if "Counterexample to induction" in text]
    assert shown[at].startswith("open: acquire does not preserve exclusion")
    assert shown[at - 2 : at] == [
        "1 of 3 obligations proved; running acquire/exclusion",
        "1 of 3 obligations proved, 1 open; running release/exclusion",
    ]
