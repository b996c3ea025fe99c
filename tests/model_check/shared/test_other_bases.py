"""`variant.py@durable-raft` applies a variant of `deployed-raft`, and its proof, to that spec."""

import pytest

from ionian.cli.main import run
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.trace import spec_reference
from ionian.proofs import find_proof
from ionian.spec.language import SpecError
from ionian.spec.raft_family.durable_raft import DurableRaft

pytestmark = pytest.mark.slow

VARIANT = """
from ionian import Scope, Sort, action, lemma, require
from ionian.spec.raft import Index, Node
from ionian.spec.raft_family.deployed_raft import DeployedRaft


class Colour(Sort):
    pass


class Own(DeployedRaft, variant=True):
    default_scope = DeployedRaft.default_scope.replace(colour=2)
    dropped_actions = ("abdicate",)

    @action
    def look(self, n: Node, i: Index, c: Colour) -> None:
        require(Index(0) < i <= self.log[n].last)
        self.rely_on_disk(n, i)
"""
PROOF = """
from ionian.proofs.raft.deployed.proof import DeployedRaftProof


class Proof(Own, DeployedRaftProof):
    theorems = (*DeployedRaftProof.theorems, "nothing_is_stored_in_advance")

    @lemma("own")
    def nothing_is_stored_in_advance(self) -> bool:
        return all(self.has_stored(n, self.current_term[n], Index(0)) for n in Node)
"""


@pytest.fixture
def file(tmp_path):
    (tmp_path / "own.py").write_text(VARIANT, encoding="utf-8")
    return tmp_path / "own.py"


def test_the_class_has_the_settings_of_both(file):
    spec = find_protocol(f"{file}@durable-raft")
    expected = {action.name for action in DurableRaft.ir.actions} - {"abdicate"} | {"look"}
    assert {action.name for action in spec.ir.actions} == expected
    assert spec.default_scope == DurableRaft.default_scope.replace(colour=2)
    assert spec.ir.switches == DurableRaft.ir.switches
    assert find_protocol(spec_reference(spec)) is spec
    assert find_protocol(f"{file}@deployed-raft") is find_protocol(str(file))


def test_prove_takes_the_proof_of_a_file_and_other_commands_the_variant(file):
    file.write_text(VARIANT + PROOF, encoding="utf-8")
    spec, proof = find_protocol(f"{file}@durable-raft"), find_proof(f"{file}@durable-raft")
    assert (spec.__name__, proof.__name__) == ("Own", "Proof")
    assert issubclass(proof, spec)
    assert {"nothing_is_stored_in_advance", "waits_outlast_leases"} <= set(proof.theorems)
    assert [a.name for a in proof.ir.actions] == [a.name for a in spec.ir.actions]
    assert find_protocol(spec_reference(proof)) is proof


@pytest.mark.parametrize(
    ("base", "message"),
    [
        ("durable", "unknown spec `durable` after the `@`; did you mean `durable-raft`?"),
        ("", "unknown spec `` after the `@`; write a shipped spec"),
        ("raft", "Own extends DeployedRaft, so it cannot be applied to raft"),
    ],
)
def test_a_base_that_does_not_fit_is_refused(file, base, message):
    with pytest.raises(SpecError) as refused:
        find_protocol(f"{file}@{base}")
    assert message in str(refused.value)


def test_a_variant_cannot_hide_a_step_of_the_other_base(file):
    replaced = "\n    @action\n    def restart(self, n: Node) -> None:\n        self.forget(n)\n"
    file.write_text(VARIANT + replaced, encoding="utf-8")
    with pytest.raises(SpecError, match="would hide the @action `restart` of DurableRaft"):
        find_protocol(f"{file}@durable-raft")


def test_a_saved_run_names_its_base(file, capsys):
    saved = str(file.with_name("run.json"))
    scope = ["--terms", "1", "--without", "leader needs a majority of votes"]
    words = ["check", f"{file}@durable-raft", *scope, "--no-broken-lemmas"]
    assert run([*words, "--workers", "1", "--itf", saved]) == 1
    capsys.readouterr()
    assert run(["replay", saved, "--no-broken-lemmas"]) == 0
    assert "own.py:Own@durable-raft" in capsys.readouterr().out.replace("\\\n", "").replace(
        "\n", ""
    )
