"""Nothing is lost between the proof of the code and that of its spec."""

import re
from dataclasses import fields, replace

import pytest

from ionian import prove_impl
from ionian.checks.code_proofs import prove_code, subject_of
from ionian.checks.refactors.proof import summary_of
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.verdicts.same_spec import difference
from ionian.proofs import SHIPPED, shipped_proof
from ionian.proofs.code.variant_checks import check_properties
from ionian.spec.language import SpecError
from tests.conformance.raft.refinement.variant_files import write_variant
from tests.tiers import long_except

pytestmark = [pytest.mark.inside, pytest.mark.slow]
HEAD = """
from ionian import *
from ionian.conformance.mappings import clause
from ionian.impl import paxos
from ionian.proofs.paxos.flexible.proof import FlexiblePaxosProof
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Prepare, Value
from ionian.spec.paxos_family.flexible_paxos import Choosing, Electing, FlexiblePaxos
"""


def variant(folder, body, base="Paxos"):
    (folder / "own.py").write_text(f"{HEAD}\nclass Own({base}, variant=True):\n    {body}\n")
    return str(folder / "own.py")


def first_start(file, nodes):
    return prove_code("paxos", nodes, Settings(calls=("first start",)), variant=file)


# --- The proof class

ACTION = """def send(self, b: Ballot) -> None:
        self.prepares |= {Prepare(b)}

    @action
    def ask(self, b: Ballot, c: Ballot, q: Electing) -> None:
        known = Prepare(b) in self.prepares
        self.send(b)
        if known:
            lower = min(b, c)
        else:
            lower = c
        require(all(any(m.ballot <= n.ballot for n in self.prepares) for m in self.prepares))
        self.send(lower)
"""
KNOWN, STEP = "known = Prepare(b) in self.prepares", "self.send(b)"


def with_proof(folder, body):
    proof = f"class Proof(Own, FlexiblePaxosProof, variant=True):\n    {body}"
    return subject_of("paxos", 3, variant=variant(folder, f"{ACTION}\n{proof}", "FlexiblePaxos"))


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("q: Electing", "q: Choosing"),
        ("Prepare(b) in", "Prepare(c) in"),
        ("send(b)", "send(c)"),
        ("min(b, c)", "max(b, c)"),
        ("m.ballot <= n.ballot", "n.ballot <= m.ballot"),
        (f"{KNOWN}\n        {STEP}", f"{STEP}\n        {KNOWN}"),
    ],
)
def test_a_proof_class_changes_no_part_of_an_action(old, new, tmp_path):
    with pytest.raises(SpecError, match="Proof changes the action `ask`"):
        with_proof(tmp_path, ACTION.replace(old, new))


def test_a_proof_class_may_rename_locals(tmp_path):
    assert not with_proof(tmp_path, ACTION.replace("known", "old")).is_unreadable


def test_a_proof_class_assumes_no_more_about_quorums(tmp_path):
    with pytest.raises(SpecError, match=r"own\.py.*Proof changes `meeting_quorums`"):
        with_proof(tmp_path, "meeting_quorums = ((Electing, Choosing), (Choosing, Choosing))")


def test_a_proof_class_keeps_the_lemmas_that_a_mapping_may_cite(tmp_path):
    lemma = '@lemma("mine")\n    def mine(self) -> bool: return {}\n'
    proof = f"class Proof(Own, FlexiblePaxosProof, variant=True):\n    {lemma.format(True)}"
    file = variant(tmp_path, f"{lemma.format(False)}\n{proof}", "FlexiblePaxos")
    with pytest.raises(SpecError, match="Proof changes the lemma `mine`"):
        subject_of("paxos", 3, variant=file)


def test_only_these_parts_of_the_ir_are_not_compared():
    spec = find_protocol("flexible-paxos").ir
    parts = [
        each.name for each in fields(spec) if each.name not in ("init", "actions", "properties")
    ]
    free = [n for n in parts if not difference(replace(spec, **{n: (spec.init,)}), spec)]
    for_reports = {"name", "doc", "place", "lane", "further_columns"}
    assert {*free} == {*for_reports, "refinements", "counting_facts", "named_elements"}


@pytest.mark.parametrize("name", long_except(["flexible-paxos", "raft"], SHIPPED))
def test_a_shipped_proof_is_about_its_spec(name):
    assert difference(find_protocol(name).ir, shipped_proof(name).ir) is None


# --- Assumptions


def test_the_code_has_only_quorums_of_nodes(tmp_path):
    action = "def f(self, q: Quorum[Value]) -> None: self.prepares |= {Prepare(Ballot(0))}"
    file = variant(tmp_path, f"@action\n    {action}")
    with pytest.raises(SpecError, match="the code has no quorums of Value"):
        subject_of("paxos", 3, variant=file)


def test_a_property_cannot_become_a_witness():
    spec = find_protocol("paxos").ir
    witnesses = tuple(replace(each, kind="witness") for each in spec.properties)
    with pytest.raises(SpecError, match="but the variant changes it"):
        check_properties(replace(spec, properties=witnesses), spec)


@pytest.mark.parametrize(
    ("guard", "nodes", "is_met"),
    [
        ("require(len(Acceptor) == 1)", ANY_SIZE, False),
        ("require(len(Acceptor) == 1)", 3, False),
        ("require(len(Acceptor) == 1)", 1, True),
        ("require(len(Acceptor) < 9)", ANY_SIZE, False),
        ("n = len(Acceptor); require(n > 0)", ANY_SIZE, True),
        ("require(len(Acceptor) == 3 and len(Value) == 1)", 3, False),
        ("require(all(a == b for a in Acceptor for b in Acceptor))", 3, False),
        ("if len(Acceptor) > 1: require(False)", 3, False),
        ("for a in Acceptor: require(all(a == b for b in Acceptor))", 3, False),
    ],
)
def test_each_guard_of_init_must_follow_from_the_size(guard, nodes, is_met, tmp_path):
    init = f"def init(self) -> None:\n        {guard}\n        super().init()"
    proof = first_start(variant(tmp_path, init), nodes)
    assert proof.verdict == ("partly_proved" if is_met else "inconclusive"), proof.doubts
    assert all(each.is_open_claim and "spec assumes" in each.reason for each in proof.doubts)


ALONE = """is_alone: Map[Acceptor, bool]
    default_scope = Scope(acceptor=1, ballot=2, value=2)

    def init(self) -> None:
        super().init()
        self.is_alone = Map({a: all(a == b for b in Acceptor) for a in Acceptor})

@clause
def alone(node: paxos.Acceptor, spec):
    assert spec.is_alone[node.id]
"""


@pytest.mark.parametrize(("nodes", "verdict"), [(1, "partly_proved"), (ANY_SIZE, "refuted")])
def test_the_initial_state_is_that_of_the_proved_size(nodes, verdict, tmp_path):
    assert first_start(variant(tmp_path, ALONE), nodes).verdict == verdict


def raft_with_init(folder, statement):
    file = write_variant(folder)
    with open(file) as opened:
        text = opened.read().replace("super().init()", f"super().init(); {statement}")
    (folder / "other.py").write_text(text)
    return str(folder / "other.py")


@pytest.mark.long
@pytest.mark.parametrize(("nodes", "verdict"), [(3, "partly_proved"), (ANY_SIZE, "inconclusive")])
def test_a_variant_of_raft_for_three_nodes(nodes, verdict, tmp_path):
    file = raft_with_init(tmp_path, "require(len(Node) == 3)")
    proof = prove_code("raft", nodes, Settings(calls=("new_storage",)), variant=file)
    assert proof.verdict == verdict


@pytest.mark.long
def test_a_variant_of_raft_keeps_the_initial_history(tmp_path):
    file = raft_with_init(tmp_path, "self.answered_stale = True")
    with pytest.raises(SpecError, match="initial value of `answered_stale`"):
        subject_of("raft", 3, variant=file)


def test_the_scope_of_the_code_covers_what_the_shipped_proofs_rest_on():
    """A further assumption needs a `Limit` in the core's `scope.py`."""
    disks, clocks = shipped_proof("durable-raft").rests_on
    assert "loses its disk" in disks
    assert "for leases, each clock's rate" in clocks
    assert not hasattr(shipped_proof("flexible-paxos"), "rests_on")


@pytest.mark.long
def test_the_verdict_repeats_what_nothing_discharges(tmp_path):
    found = prove_impl("paxos", nodes=1, variant=variant(tmp_path, "rests_on = ('disks work',)"))
    assert found.verdict == "proved"
    for where in (found, found.proof.to_json()["assumptions"], summary_of(found.proof).assumptions):
        assert re.search("each role has exactly 1 node.*disks work", str(where), re.DOTALL)
    assert "roles" not in found.proof.subject.covers
