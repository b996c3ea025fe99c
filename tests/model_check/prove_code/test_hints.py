"""Hints on a small program: they save queries, and no false one changes a finding."""

from functools import partial
from random import Random

import pytest

from ionian.model_check.prove_code.paths import fingerprints, solver
from ionian.model_check.prove_code.paths.hints import Fork, UnsatCore
from ionian.model_check.prove_code.proving import hint_files, prover
from ionian.model_check.prove_code.proving.hint_files import (
    cache_hints,
    cached_file,
    read_hints,
    text_of,
)
from ionian.model_check.prove_code.proving.obligations import Settings
from ionian.model_check.prove_code.proving.runner import prove_all
from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.run import now
from tests.model_check.prove_code import test_verdicts
from tests.model_check.prove_code.kinds_of_hints import hints_of, only_hints, verdict_with_any_hints
from tests.model_check.prove_code.test_verdicts import tally, target
from tests.seeds import shifted

pytestmark = pytest.mark.inside
HINTS = [UnsatCore("a", frozenset("bc")), Fork("d", "e")]


@pytest.fixture
def verdict(tmp_path):
    def verdict(load=target, **parts):
        with tally(tmp_path, add="if item > 1: return"), only_hints(()):
            stale = hints_of(prove_all(target, Settings()))
        with tally(tmp_path, **parts):
            return verdict_with_any_hints(partial(prove_all, load, Settings()), stale)

    return verdict


def _random_body(draw):
    lines = []
    for _ in range(2):
        for indent in ("", " "):
            value = draw.choice(["item", "self.count", "item + self.count"])
            lines.append(f"{indent}if {value} {draw.choice('<>')} {draw.randrange(3)}:")
        lines.append("  " + draw.choice(["return", "item += 1", "self.count += 1", "time.time()"]))
    return "\n".join(lines)


@pytest.mark.slow
def test_no_hint_changes_the_findings_about_a_random_program(verdict):
    verdicts = {verdict(add=_random_body(Random(seed))) for seed in shifted(range(16))}
    assert len(verdicts) > 1


def test_the_comparison_notices_a_hint_that_is_believed(verdict, monkeypatch):
    bug = "if item == 5: self.count += 1"
    assert verdict(add=bug) == "refuted"
    monkeypatch.setattr(solver.Refuter, "_is_unsat", lambda *_: True)
    with pytest.raises(AssertionError, match="damaged"):
        verdict(add=bug)


def test_no_hint_hides_a_contradiction_that_only_the_path_has(verdict):
    def contradict(tally):
        if now.is_symbolic:
            now.run.assume(tally.count < 0)

    assert verdict(partial(target, contradict)) == "inconclusive"


def test_false_forks_do_not_exhaust_a_limit(verdict, monkeypatch):
    monkeypatch.setattr(prover, "MAX_PATHS", 3)
    add = "\n".join(f"if self.count == -{n}: return" for n in range(1, 5))
    assert verdict(add=add) == "proved"


def test_an_impossible_first_path_skips_no_check_of_the_shapes(verdict, monkeypatch):
    prepare = test_verdicts._prepare

    def after_a_forced_condition(*given):
        body = prepare(*given)
        return lambda: (bool(terms.number("n", 1) < 0), body())

    monkeypatch.setattr(test_verdicts, "_prepare", after_a_forced_condition)
    assert verdict(init="self.count = None") == "inconclusive"


def test_equal_fingerprints_prove_nothing(verdict, monkeypatch):
    for module in ("hints", "search"):
        monkeypatch.setattr(f"{solver.__package__}.{module}.fingerprint", lambda _: "0")
    assert verdict(add="if item > 1: self.count += 1") == "refuted"


def test_a_fingerprint_ignores_only_the_order_of_commutative_operands():
    x, y = (terms.variable(terms.Int, name) for name in "xy")
    unsimplified = [x.z + y.z, y.z + x.z, x.z - y.z, y.z - x.z, x.z - 1, x.z - 2]
    keys = [terms.Int(each, False).key for each in unsimplified]
    first, *others = map(fingerprints.fingerprint, keys)
    assert first == others[0]
    assert len(set(others)) == len(others)


@pytest.mark.parametrize("fresh", [False, True])
def test_cached_hints_save_queries_after_an_edit(fresh, tmp_path, monkeypatch):
    large, remember = [], solver.Solver._remember
    with only_hints(()):
        with tally(tmp_path, add="if self.count < -3: return"):
            assert prove_all(target, Settings())
        solver._cores.clear()
        monkeypatch.setattr(solver.Solver, "_remember", lambda *x: large.append(remember(*x)))
        with tally(tmp_path, add="count = self.count\nif count < -3: return"):
            assert prove_all(target, Settings(fresh=fresh))
    assert bool(large) == fresh


def test_the_cache_keeps_the_latest_hints_that_are_not_shipped(monkeypatch):
    forks = [Fork("a", str(n)) for n in range(6)]
    monkeypatch.setattr(hint_files, "MAX_BYTES", len(text_of(forks[:3])) + 8)
    with only_hints([forks[5]]):
        for n in (0, 1, 2, 0, 3, 5):
            cache_hints("tally", {forks[n]})
        assert read_hints(cached_file("tally")) == [forks[3], forks[0], forks[2]]
        assert len(cached_file("tally").read_text()) <= hint_files.MAX_BYTES


def test_a_cache_that_cannot_be_used_is_ignored():
    with only_hints(()):
        cached_file("tally").mkdir(parents=True)
        cache_hints("tally", set(HINTS))
        assert read_hints(cached_file("tally")) == []


@pytest.mark.parametrize("start", [b"", b"\xef\xbb\xbf", b"<<<<<<< HEAD\n\xff\0\ncore\nfork a\n"])
@pytest.mark.parametrize("newline", ["\n", " \r\n"])
def test_a_damaged_line_costs_only_its_own_hint(start, newline, tmp_path):
    file = tmp_path / "hints.txt"
    file.write_bytes(start + text_of(reversed(HINTS)).replace("\n", newline).encode())
    assert read_hints(file) == HINTS
