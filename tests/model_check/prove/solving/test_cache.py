"""The cache of obligations never changes an answer, whatever was proved before or is on disk."""

import random
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest
import z3

from ionian import prove
from ionian.cli.main import run
from ionian.model_check.prove import proof
from ionian.model_check.prove.proof_obligations.obligations import are_contradictory, obligations_of
from ionian.model_check.prove.solving import cache
from ionian.model_check.prove.solving.cache import ObligationCache
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from ionian.model_check.prove.solving.prover import Limits, Postponed, Prover
from tests.seeds import shifted

TEMPLATE = """
from enum import Enum
from ionian import *

class Node(Sort): pass

class Phase(Enum):
    IDLE = 1
    BUSY = 2
    {member}

class Lock(Protocol):
    default_scope = Scope(node=2)
    holders: Set[Node]
    is_free: bool
    phase: Phase

    def init(self) -> None:
        self.holders = Set()
        self.is_free = True
        self.phase = Phase.IDLE

    @action
    def acquire(self, n: Node) -> None:
        require({guard})
        self.is_free = False
        self.holders |= {{n}}

    @action
    def release(self, n: Node, p: Phase) -> None:
        require(n in self.holders)
        self.holders -= {{n}}
        self.phase = p
        {effect}

    @invariant
    def exclusion(self) -> bool:
        return all(a == b for a in self.holders for b in self.holders)

    @invariant
    def two_phases(self) -> bool:
        return self.phase == Phase.IDLE or self.phase == Phase.BUSY

    @lemma("lock")
    def {name}(self) -> bool:
        return {lemma}
"""
CHOICES = {
    "member": ["", "DONE = 3"],
    "guard": ["self.is_free", "n not in self.holders", "not self.holders"],
    "effect": ["self.is_free = True", "self.is_free = False", "self.is_free = not self.holders"],
    "name": ["needed", "other"],
    "lemma": ["not self.is_free or not self.holders", "self.is_free or not self.is_free"],
}
CORRECT = {name: choices[0] for name, choices in CHOICES.items()}


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.delenv("IONIAN_OBLIGATION_CACHE")
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
    return tmp_path / "cache" / "obligations"


@pytest.fixture
def lock(load_spec):
    return lambda **edits: load_spec(TEMPLATE.format(**CORRECT | edits)).Lock


def outcomes(spec, *, is_cached=True, seed=0):
    prover = Prover(spec, frozenset(), Limits(seed=seed))
    prover.small_step = lambda _: None  # Z3 finds these counterexamples sooner
    if not is_cached:
        return [prover.discharge(each) for each in obligations_of(spec)]
    kept = ObligationCache(prover.known, seed)
    begun = [prover.work_on(each, None, (), kept) for each in obligations_of(spec)]
    return [prover.work_on(x, None, (), kept) if isinstance(x, Postponed) else x for x in begun]


def reused(spec, **options):
    return sum(each.is_reused for each in outcomes(spec, **options))


def compare_edits(lock, seed, count):
    """Edit one part after the other. Returns how often each answer came from where."""
    chance, parts, seen = random.Random(seed), dict(CORRECT), Counter()
    for _ in range(count):
        spec = lock(**parts)
        for plain, cached in zip(outcomes(spec, is_cached=False), outcomes(spec), strict=True):
            assert cached.result == plain.result, (parts, cached.obligation)
            seen[cached.result, cached.is_reused] += 1
        name = chance.choice([*CHOICES])
        parts[name] = chance.choice([each for each in CHOICES[name] if each != parts[name]])
    return seen


@pytest.mark.slow
@pytest.mark.parametrize("count", [12, pytest.param(400, marks=pytest.mark.long)])
def test_cached_and_plain_answers_agree_along_random_edits(lock, count):
    seen = compare_edits(lock, shifted(0), count)
    assert {("unsat", True), ("unsat", False)} <= seen.keys()
    assert ("sat", True) not in seen


@pytest.mark.parametrize(
    ("edit", "lost"),
    [
        ({"member": "DONE = 3"}, "release/two_phases"),
        ({"lemma": CHOICES["lemma"][1]}, "acquire/exclusion"),
        ({"guard": CHOICES["guard"][1]}, "acquire/exclusion"),
    ],
)
def test_an_edit_repeats_what_it_affects(lock, edit, lost):
    assert all(each.discharged for each in outcomes(lock()))
    found = outcomes(lock(**edit))
    assert [each.obligation.label for each in found if not each.discharged] == [lost]
    assert any(each.is_reused for each in found)
    assert all(each.is_reused for each in outcomes(lock())), "undoing it needs no solver"


def test_formulas_that_differ_only_in_a_declaration_are_not_confused():
    kept = ObligationCache(None, 0)
    sorts = z3.BoolSort(), z3.DeclareSort("Many")
    two, many = (z3.Distinct(*z3.Consts("a b c", sort)) for sort in sorts)
    assert two.sexpr() == many.sexpr()
    assert kept._digest(two) != kept._digest(many)


def test_an_entry_needs_its_axioms_and_the_right_to_assume_its_lemmas():
    axiom, other, lemma = z3.Bools("axiom other lemma")
    kept = ObligationCache(lambda _: lemma, 0)
    kept.keep("key", [axiom], (("lemma",),))
    assert kept.find("key", [axiom, other], ["lemma"]) == (("lemma",),)
    assert kept.find("key", [other], ["lemma"]) is None
    assert kept.find("key", [axiom], []) is None


def test_cached_and_plain_answers_about_paths_agree(monkeypatch):
    chance, atoms = random.Random(shifted(0)), z3.Bools("a b")
    literals = [*atoms, *map(z3.Not, atoms)]
    paths = [chance.choices(literals, k=3) for _ in range(30)]
    plain = [*map(are_contradictory, paths)]
    assert {*plain} == {True, False}
    assert [*map(ObligationCache(None, 0).are_contradictory, paths)] == plain
    monkeypatch.delattr(cache, "are_contradictory")
    assert [*map(ObligationCache(None, 0).are_contradictory, paths)] == plain


def test_another_solver_or_seed_reuses_nothing(lock, monkeypatch):
    spec = lock()
    assert (reused(spec), reused(spec), reused(spec, seed=1)) == (0, 9, 0)
    monkeypatch.setattr(z3, "get_full_version", lambda: "another")
    assert reused(spec) == 0


def test_an_open_obligation_is_not_kept(lock, folder, monkeypatch):
    monkeypatch.setattr(Prover, "check", lambda *_: z3.unknown)
    for shortcut in ("_briefly", "_search", "confirms"):
        monkeypatch.setattr(Prover, shortcut, lambda *_: None)
    assert not any(each.discharged for each in outcomes(lock()))
    assert not folder.exists()


@pytest.mark.parametrize(
    "damage",
    [lambda _, __: b"", lambda own, _: own[:-9], lambda _, other: other, lambda own, _: own[::-1]],
)
def test_a_damaged_or_misplaced_entry_is_replaced(lock, folder, damage):
    spec = lock()
    outcomes(spec)
    files = sorted(folder.iterdir())
    contents = [file.read_bytes() for file in files]
    for at, file in enumerate(files):
        file.write_bytes(damage(contents[at], contents[at - 1]))
    assert (reused(spec), reused(spec)) == (0, 9)


def test_a_cache_that_cannot_be_written_is_ignored(lock, monkeypatch):
    monkeypatch.setenv("IONIAN_CACHE_DIR", f"{__file__}/not a folder")
    assert [(r.verdict, r.proof.reused) for r in map(prove, [lock()] * 2)] == [("proved", 0)] * 2


def test_concurrent_writers_leave_only_whole_entries():
    """Without formulas, so that threads can stand in for processes."""
    supports = [((),) * count for count in (1, 50, 5_000)]

    def write_and_read(pair):
        kept, support = pair
        found = []
        for _ in range(30):
            kept.keep("key", [], support)
            found.append(kept.find("key", [], []))
        return found

    writers = [(ObligationCache(None, 0), support) for support in supports]
    with ThreadPoolExecutor(3) as pool:
        found = {each for part in pool.map(write_and_read, writers) for each in part}
    assert {None, *supports} >= found != {None}


def test_the_cache_stays_within_its_size(lock, folder, monkeypatch):
    monkeypatch.setattr(cache, "_MAX_BYTES", 10_000)
    assert prove(lock())
    assert len([*folder.iterdir()]) == 2


def test_only_users_get_the_cache(lock, folder, monkeypatch):
    """The engine's other callers write hints, and the tests have mutants of the prover."""
    spec = lock()
    assert proof.prove(lambda: spec, jobs=IN_THIS_PROCESS)
    monkeypatch.setenv("IONIAN_OBLIGATION_CACHE", "off")
    assert prove(spec)
    assert not folder.exists()


def test_the_report_counts_what_was_reused(lock):
    spec = lock()
    first, second, fresh = prove(spec), prove(spec), prove(spec, fresh=True)
    assert [each.to_json()["reused"] for each in (first, second, fresh)] == [0, 9, 0]
    assert "9 from the cache" in second.report
    assert "cache" not in first.report + fresh.report


@pytest.mark.slow
def test_workers_share_the_cache_and_no_cache_repeats_all(tmp_path, capsys):
    file = tmp_path / "lock.py"
    file.write_text(TEMPLATE.format(**CORRECT))
    said = []
    for options in ([], [], ["--no-cache"]):
        assert run(["prove", f"{file}:Lock", "--workers", "1", *options]) == 0
        said.append("9 from the cache" in capsys.readouterr().out)
    assert said == [False, True, False]
