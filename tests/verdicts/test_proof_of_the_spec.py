"""PROVED is about the spec that was checked, and never about a subclass that differs from it."""

import json
import shutil
import subprocess
import sys
from textwrap import dedent, indent

import pytest

from ionian import SpecError, assert_holds
from ionian.cli.main import run
from ionian.folders import folder_of
from ionian.model_check.checking import further_walks
from ionian.model_check.shared.verdicts.same_spec import (
    check_fits_shipped_proof,
    difference,
    is_proof_of,
)
from ionian.proofs import find_proof
from ionian.shipped_proofs.inherited import with_inherited, with_lemmas_beside
from ionian.shipped_proofs.of_a_spec import proof_in_file

DRAFT = '''
from ionian import *

class Node(Sort): pass
class Tick(Ordered): pass

class Lock(Protocol):
    default_scope = Scope(node=2, tick=2)
    holder: Option[Node]
    inside: Set[Node]
    now: Tick

    def init(self) -> None:
        self.holder = None
        self.inside = Set()
        self.now = Tick(0)

    def is_free(self, n: Node) -> bool:
        return self.holder is None

    @action
    def enter(self, n: Node) -> None:
        require(self.is_free(n))
        self.holder = n
        self.inside |= {n}

    @action
    def leave(self, n: Node) -> None:
        require(self.holder == n)
        self.holder = None
        self.inside -= {n}

    @invariant
    def exclusive(self) -> bool:
        return all(a == b for a in self.inside for b in self.inside)

class Draft(Lock, variant=True):
    """With three nodes, two can be inside."""

    HASTY = True

    def is_crowded(self, n: Node) -> bool:
        return any(p != n and q != n and p != q for p in Node for q in Node)

    def is_free(self, n: Node) -> bool:
        return self.holder is None or (self.HASTY and self.is_crowded(n))

    @action
    def enter(self, n: Node) -> None:
        require(n not in self.inside)
        super().enter(n)

    @action
    def idle(self, n: Node) -> None:
        if self.now > 0:
            before = self.now - 1
        self.now = Tick(0)

    @invariant
    def alone(self) -> bool:
        return all(a == b for a in self.inside for b in self.inside)

    @lemma("locks")
    def holder_is_inside(self) -> bool:
        return all(n in self.inside for n in Node if self.holder == n)
'''
LEMMA = """
@lemma("locks")
def inside_holds(self) -> bool:
    return all(self.holder == n for n in self.inside)
"""
CHANGES = {
    "a new helper": (
        "def is_crowded(self, n: Node) -> bool: return False",
        "the action `enter`",
    ),
    "a replaced helper": (
        "def is_free(self, n: Node) -> bool: return self.holder is None",
        "the action `enter`",
    ),
    "a fixed value": ("HASTY = False", "the action `enter`"),
    "a further guard": (
        """
        @action
        def enter(self, n: Node) -> None:
            require(self.holder is None)
            super().enter(n)
        """,
        "the action `enter`",
    ),
    "a dropped action": ('dropped_actions = ("enter",)', "the action `enter`"),
    "a further action": (
        """
        @action
        def reset(self) -> None: self.holder = None
        """,
        "the action `reset`",
    ),
    "fewer initial states": (
        """
        def init(self) -> None:
            require(len(Node) == 2)
            super().init()
        """,
        "the action `init`",
    ),
    "a weaker property": (
        """
        @invariant
        def alone(self) -> bool: return True
        """,
        "the property `alone`",
    ),
    "a lost value that may be undefined": (
        """
        @action
        def idle(self, n: Node) -> None: self.now = Tick(0)
        """,
        "the action `idle`",
    ),
    "that value in another branch": (
        """
        @action
        def idle(self, n: Node) -> None:
            if self.now > 1:
                before = self.now - 1
            self.now = Tick(0)
        """,
        "the action `idle`",
    ),
    "a counter that ends runs": (
        """
        entered: Tick
        def init(self) -> None:
            super().init()
            self.entered = Tick(0)
        @action
        def enter(self, n: Node) -> None:
            super().enter(n)
            self.entered += 1
        """,
        "the steps at the last Tick, because `entered` is not History[...]",
    ),
}
HISTORY = """
visitors: History[Set[Node]]

def init(self) -> None:
    super().init()
    self.visitors = Set()

@action
def enter(self, n: Node) -> None:
    super().enter(n)
    self.visitors |= {n}
"""
SAME_IN_OTHER_WORDS = """
def is_crowded(self, node: Node) -> bool:
    "Two others exist."
    return any(x != node and y != node and x != y for x in Node for y in Node)
"""


def subclass(body, header="Fixed(Draft, variant=True)"):
    return f"\nclass {header}:\n{indent(dedent(body) + LEMMA, '    ')}"


@pytest.mark.parametrize("change", CHANGES)
def test_a_subclass_that_changes_the_spec_is_not_its_proof(change, load_spec):
    body, part = CHANGES[change]
    module = load_spec(DRAFT + subclass(body))
    assert difference(module.Draft.ir, module.Fixed.ir).part == part
    assert proof_in_file(module.Draft) is module.Draft


@pytest.mark.parametrize("body", ["", HISTORY, SAME_IN_OTHER_WORDS])
def test_a_subclass_with_the_same_steps_is_the_proof_beside_a_correction(body, load_spec):
    module = load_spec(DRAFT + subclass("HASTY = False") + subclass(body, "Proof(Draft)"))
    assert proof_in_file(module.Draft) is module.Proof


def test_a_helper_that_is_replaced_later_is_noticed(load_spec):
    module = load_spec(
        DRAFT
        + subclass("", "Proof(Draft)")
        + "\ndef no(self, n: Node) -> bool:\n    return False\n"
    )
    assert is_proof_of(module.Draft, module.Proof)
    module.Proof.is_crowded = module.no
    assert not is_proof_of(module.Draft, module.Proof)


@pytest.mark.slow
@pytest.mark.parametrize("change", ["a new helper", "a fixed value", "a further guard"])
def test_a_draft_is_refuted_although_its_correction_is_proved(
    change, load_spec, tmp_path, monkeypatch, brief_cross_check
):
    monkeypatch.setattr(further_walks, "_UNLISTED_EFFORT", (0.05, 0.05))
    module = load_spec(DRAFT + subclass(CHANGES[change][0]))
    result = tmp_path / "result.json"

    def checked(name):
        options = ["--engine", "interpreter", "--workers", "1", "--json", str(result)]
        status = run(["check", f"{module.__file__}:{name}", *options])
        return status, json.loads(result.read_text())["proof"]["verdict"]

    assert checked("Fixed") == (0, "proved")
    assert checked("Draft") == (1, "not_proved")
    with pytest.raises(AssertionError, match="violated"):
        assert_holds(module.Draft, engine="interpreter")


RESTATED = """
@lemma("locks")
def holder_is_inside(self) -> bool: return True
"""


@pytest.mark.slow
@pytest.mark.parametrize("body", [RESTATED, 'dropped_lemmas = ("holder_is_inside",)'])
def test_a_lemma_that_the_proof_replaces_is_not_proved(body, load_spec, tmp_path):
    safe = DRAFT.replace("HASTY = True", "HASTY = False")
    module = load_spec(safe + subclass(body, "Proof(Draft)"))
    result = tmp_path / "result.json"
    options = ["--engine", "interpreter", "--workers", "1", "--json", str(result)]
    assert run(["check", f"{module.__file__}:Draft", *options]) == 0
    assert json.loads(result.read_text())["proof"]["properties"] == ["exclusive", "alone"]
    with pytest.raises(SpecError, match="the proof has its own `holder_is_inside`"):
        check_fits_shipped_proof(module.Draft, module.Proof)


# --- Variants of shipped specs

VARIANT = """
from ionian import *
from ionian.proofs.paxos.proof import PaxosProof
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Prepare, Value

class Draft(Paxos, variant=True):
    def may_ignore_reports(self, b: Ballot) -> bool:
        return b >= 3

    def safe_by_reports(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> bool:
        return self.may_ignore_reports(b) or super().safe_by_reports(b, v, q)

    @lemma("mine")
    def promises_answer_prepares(self) -> bool:
        return all(Prepare(m.ballot) in self.prepares for m in self.promises)

class Proof(Draft, PaxosProof):
    def may_ignore_reports(self, b: Ballot) -> bool:
        return False
"""
REFUSAL = "Proof changes the action `phase_2a`, by replacing `may_ignore_reports`"


def test_no_command_takes_the_proof_beside_a_variant_if_it_changes_that(load_spec):
    module = load_spec(VARIANT)
    with pytest.raises(SpecError, match=REFUSAL):
        find_proof(module.__file__)
    assert find_proof(f"{module.__file__}:Proof").__name__ == "Proof"
    assert is_proof_of(module.Draft, with_lemmas_beside(module.Draft))


@pytest.mark.slow
def test_a_check_says_what_the_proof_beside_a_variant_changes(load_spec, tmp_path):
    result = tmp_path / "result.json"
    run(["check", load_spec(VARIANT).__file__, "--no-walks", "--json", str(result)])
    assert REFUSAL in json.loads(result.read_text())["proof"]["refusal"]


def test_inherited_lemmas_are_about_the_variant(load_spec, monkeypatch):
    """The names of the two classes do not clash, so only the comparison can notice this proof."""
    module = load_spec(VARIANT)
    monkeypatch.setattr("ionian.shipped_proofs.inherited.joined_class", lambda *_: module.Proof)
    with pytest.raises(SpecError, match="the proof has its own `may_ignore_reports`"):
        with_inherited(lambda: module.Draft)


@pytest.mark.slow
@pytest.mark.parametrize("options", [[], ["--liveness"]])
def test_a_shipped_proof_does_not_replace_a_value_of_an_edited_spec(options, tmp_path):
    for name in ("spec", "proofs"):
        shutil.copytree(folder_of(name), tmp_path / name)

    def insert(file, before, text):
        old = (tmp_path / file).read_text(encoding="utf-8")
        assert before in old
        (tmp_path / file).write_text(old.replace(before, text + before, 1), encoding="utf-8")

    insert("spec/paxos.py", "    def init(", "    CAREFUL = False\n\n")
    insert("spec/paxos.py", "self.safe_by_reports(", "not self.CAREFUL or ")
    for file in ("proof", "liveness"):
        insert(f"proofs/paxos/{file}.py", "    @", "    CAREFUL = True\n\n")
    command = [sys.executable, "-m", "ionian", "prove", "paxos", *options]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 2
    assert "the shipped proof changes the action `phase_2a`" in " ".join(done.stderr.split())
