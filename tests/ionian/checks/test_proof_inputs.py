"""A cached proof answers only for the same inputs, and damaged hints cost only time."""

import sys
from types import ModuleType

import pytest
import z3

from ionian.checks.proof_inputs import digest_of_inputs
from ionian.cli.main import run
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.shipped_proofs import of_a_spec
from ionian.spec.paxos import Paxos
from tests.ionian.checks.proved_locks import LOCK

pytestmark = pytest.mark.slow

CHECK = ["check", "lock.py", "--engine", "interpreter", "--workers", "1", "--no-walks"]
FACT = """
    counting_facts = ("is_small",)

    def is_small(self, some: Set[Node]) -> bool:
        return len(some) <= len(Node) + VALUE
"""


def margin(factor, sort=z3.Real):
    def covers_drift():
        lease = sort("lease")
        return z3.Implies(lease > 0, factor * lease >= 11)

    return (covers_drift,)


@pytest.fixture
def imported(tmp_path, monkeypatch):
    """A module from which `lock.py` can take a value, so that its own text stays the same."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
    monkeypatch.setitem(sys.modules, "imported", ModuleType("imported"))
    return sys.modules["imported"]


@pytest.mark.parametrize(
    ("lines", "one", "other"),
    [
        ("    side_conditions = VALUE\n", margin(11), margin(10)),
        ("    side_conditions = VALUE\n", margin(11, z3.Int), margin(11, z3.Real)),
        ("    rests_on = VALUE\n", ("clocks drift",), ("clocks agree",)),
        ("    theorems = VALUE\n", (), ("exclusive",)),
        (FACT, 1, 2),
    ],
    ids=["side_conditions", "their-sorts", "rests_on", "theorems", "counting_facts"],
)
def test_the_key_has_each_imported_value(lines, one, other, imported, load_spec):
    def digest(value):
        imported.VALUE = value
        spec = load_spec(f"from imported import VALUE\n{LOCK}{lines}").Lock
        return digest_of_inputs(spec, spec)

    assert digest(one) == digest(one) != digest(other)


def test_a_false_side_condition_is_not_proved_from_the_cache(imported, load_spec, monkeypatch):
    monkeypatch.delenv("IONIAN_OBLIGATION_CACHE")
    factor = [11]

    def covers_drift():
        return margin(factor[0], z3.Int)[0]()

    imported.VALUE = (covers_drift,)
    file = load_spec(f"import imported\n{LOCK}    side_conditions = imported.VALUE\n").__file__
    command = ["check", file, *CHECK[2:]]
    assert run(command) == 0
    factor[0] = 10
    assert run(command) == 3


@pytest.fixture
def hints(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "lock.py").write_text(LOCK)
    assert run(["prove", "lock.py", "--save-hints", "--workers", "1"]) == 0
    capsys.readouterr()
    return tmp_path / "lock.hints.json"


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_hints_are_read_in_any_encoding(encoding, hints):
    plain = read_hints(find_protocol("lock.py"))
    hints.write_text(hints.read_text(), encoding=encoding)
    assert read_hints(find_protocol("lock.py")) == plain != {}


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("[\n", "[\n<<<<<<< HEAD\n"),
        ('"seconds": 0.0', '"seconds": NaN'),
        ('"support": [', '"support": [[1], '),
        ('"action": "enter"', '"action": ["enter"]'),
    ],
    ids=["conflict", "nan", "number", "list"],
)
def test_damaged_hints_are_ignored_and_replaced(old, new, hints, capsys):
    intact = hints.read_text()
    hints.write_text(intact.replace(old, new))
    assert run(CHECK) == 0
    report, errors = capsys.readouterr()
    assert ("PROVED" in report, errors.count("is not a file of proof hints")) == (True, 1)
    assert run(["prove", "lock.py", "--save-hints", "--workers", "1"]) == 0
    assert hints.read_text() == intact


def test_damaged_hints_of_a_shipped_proof_excuse_no_property(monkeypatch, tmp_path):
    monkeypatch.setattr(of_a_spec, "folder_of", lambda _: tmp_path)
    assert of_a_spec.proved_as_shipped(Paxos) == {"agreement", "validity", "stability"}
