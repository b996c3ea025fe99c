"""The reports on a first draft: elements that can be told apart, warnings, and the right line."""

import sys
from types import ModuleType

import pytest

from ionian import SpecError, check
from ionian.language.element_names import distinct_names
from ionian.model_check.checking.stored_runs import replay

SPEC = """
from ionian import *

class Reader(Sort): pass
class Replica(Sort): pass
class Index(Position): pass

class P(Protocol):
    default_scope = Scope(reader=1, replica=1, index=2)
    asked: Map[Replica, Seq[Index, Reader]]

    def init(self) -> None:
        self.asked = {r: [] for r in Replica}

    @action
    def ask(self, r: Replica, c: Reader) -> None:
        del self.asked[r][1:]
        self.asked[r].append(c)

    @invariant
    def quiet(self) -> bool:
        return not any(self.asked[r] for r in Replica)
"""
PROOF = """
from ionian import *

class Proof(P):
    seen: History[bool]

    def init(self) -> None:
        super().init()
        self.seen = False

    def is_idle(self, r: Replica) -> bool:
        return not self.asked[r]

    @lemma("requests")
    def all_idle(self) -> bool:
        return all(self.is_idle(r) for r in Replica)
"""


@pytest.fixture
def draft(tmp_path):
    file = tmp_path / "readers.py"
    file.write_text(SPEC)
    return file


def test_a_command_tells_two_sorts_with_one_initial_apart(ionian, draft):
    status, text = ionian(f"check {draft} --show asked[replica1]")
    assert status == 1
    assert "ask(r=replica1, c=reader1)" in text
    status, text = ionian(f"check {draft} --show asked[r1]")
    assert status == 2
    assert "write replica1 or reader1" in text


def test_files_and_programs_keep_the_initials(ionian, draft, tmp_path, load_spec):
    for option in ("--json", "--itf"):
        file = tmp_path / f"run{option}.json"
        ionian(f"check {draft} {option} {file}")
        assert '"r1"' in file.read_text()
        assert "replica1" not in file.read_text()
    assert "ask(r=replica1, c=reader1)" in ionian(f"replay {file}")[1]
    protocol = load_spec(SPEC).P()
    ((step, _),) = check(protocol).trace.steps
    assert str(step) == "ask(r=r1, c=r1)"
    with distinct_names():
        assert replay(protocol, ["ask(r=r1, c=r1)"]).steps


def test_a_violation_comes_with_the_warning_that_may_explain_it(ionian, draft):
    status, text = ionian(f"check {draft}")
    assert (status, text.count("begins after position")) == (1, 1)


@pytest.mark.parametrize("name", ["all_idle", "is_idle", "seen"])
def test_a_name_of_the_shipped_proof_is_refused_at_the_edit(name, tmp_path, monkeypatch):
    def load(module_name, text, **names):
        file = tmp_path / f"{module_name}.py"
        file.write_text(text)
        module = ModuleType(module_name)
        vars(module).update(names, __file__=str(file))
        monkeypatch.setitem(sys.modules, module_name, module)
        exec(compile(text, file, "exec"), vars(module))
        return module

    spec = load("ionian.spec.edited", SPEC.replace("quiet", name))
    with pytest.raises(SpecError, match=f"the proof has its own `{name}`") as caught:
        load("ionian.proofs.edited", PROOF, P=spec.P, Replica=spec.Replica)
    assert (caught.value.file, caught.value.line) == (spec.__file__, SPEC.count("\n") - 1)
