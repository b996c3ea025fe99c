"""A spec may use the lazy imports of Python 3.15."""

import os
import subprocess
import sys

import pytest

from ionian import SpecError
from ionian.cli.main import run
from ionian.model_check.explore.saved.spec_digest import spec_digest

pytestmark = pytest.mark.skipif(sys.version_info < (3, 15), reason="needs Python 3.15")

TYPES = """
lazy from ionian import Set, Sort, is_quorum, record
class Node(Sort): pass
type Voters = Set[Node]
LEAST = 1
@record
class Ask:
    sender: Node
def is_enough(some: Voters) -> bool: return is_quorum(some, Node)
"""
SPEC = """
lazy import copy
lazy import no_such_module
lazy from typing import assert_never
lazy from ionian import Protocol, Quorum, Scope, action, invariant, require
lazy from HOME import LEAST, Ask, Node, Voters, is_enough

class P(Protocol):
    default_scope = Scope(node=3)
    votes: Voters

    def init(self) -> None:
        self.votes = set()

    @action
    def vote(self, n: Node, q: "Quorum[Node]") -> None:
        require(len(q) > LEAST)
        match copy.replace(Ask(n), sender=n):
            case Ask(sender): self.votes = q | {sender}
            case other: assert_never(other)

    @invariant
    def fine(self) -> bool:
        return not self.votes or is_enough(self.votes)
"""


def test_the_spec_is_the_same_as_with_plain_imports(load_spec):
    lazy = load_spec(SPEC.replace("HOME", load_spec(TYPES).__name__)).P()
    text = SPEC.replace("HOME", load_spec(TYPES.replace("lazy ", "")).__name__)
    plain = load_spec(text.replace("lazy import no_such_module", "").replace("lazy ", "")).P()
    assert spec_digest(lazy.ir) == spec_digest(plain.ir)
    assert len(lazy.enabled(lazy.initial_states()[0])) == 9


def test_an_import_that_fails_is_an_error_where_it_is_used(load_spec):
    text = SPEC.replace("HOME", load_spec(TYPES).__name__).replace("> LEAST", "> no_such_module.A")
    with pytest.raises(SpecError, match="the lazy import of `no_such_module` fails"):
        load_spec(text)


LOCK = """
from ionian import *
lazy import tabnanny
lazy import limits as bounds
lazy from limits import MOST
lazy from broken import OTHER

class Node(Sort): pass

class Lock(Protocol):
    default_scope = Scope(node=2)
    holders: Set[Node]

    def init(self) -> None:
        self.holders = set()

    @action
    def toggle(self, n: Node) -> None:
        self.holders = self.holders - {n} if n in self.holders else self.holders | {n}
"""


def test_a_question_may_be_the_first_to_use_an_import(tmp_path, capsys):
    def ask(bound):
        question = ["--invariant", f"len(self.holders) <= {bound}", "--engine", "interpreter"]
        return run(["check", str(tmp_path / "lock.py"), *question, "--nodes", "2"])

    (tmp_path / "lock.py").write_text(LOCK)
    (tmp_path / "limits.py").write_text("lazy from deeper import MOST\ndef two() -> int: return 2")
    (tmp_path / "broken.py").write_text("OTHER = 1 // 0")
    for most, status in ((2, 0), (1, 1)):
        (tmp_path / "deeper.py").write_text(f"MOST = {most}")
        assert ask("MOST") == status
    assert ask("bounds.two()") == 0
    assert "tabnanny" not in sys.modules
    assert ask("OTHER") == 2
    assert "fails: ZeroDivisionError" in " ".join(capsys.readouterr().err.split())


@pytest.mark.slow
def test_all_imports_may_be_lazy():
    command = [
        sys.executable,
        "-m",
        "ionian",
        "check",
        "paxos",
        "--ballots",
        "2",
        "--engine",
        "native",
    ]
    settings = os.environ | {"PYTHON_LAZY_IMPORTS": "all"}
    done = subprocess.run(command, env=settings, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
