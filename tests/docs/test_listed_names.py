"""The manual lists all helpers of the proofs, and all methods that a scripted run needs."""

import inspect
import re

import pytest

from ionian.cli.main import run
from ionian.conformance.raft import RaftCluster
from ionian.language.introspection.parse_record import reading_of
from ionian.proofs import shipped_proof
from tests.docs.pages import section
from tests.docs.test_references import table

HELPERS = section("reference/proof-language.md", "Helpers of the shipped proofs")
FOR_THE_PROVER = {"has_reason", "point_is_older", "quorums_intersect", "neighbours_meet"}
"""They are always true."""
FOR_THE_RANDOM_RUNS = {
    *("arrived", "ask_in_vain", "begin_idle", "begin_without_snapshot", "call", "compact_late"),
    *("demand", "demand_by_now", "demand_election", "disturb_clock", "events_for", "hurrying"),
    *("limit", "longest_timeout", "message_of", "offer_any", "optional_events", "overwrites"),
    *("package", "play", "reconfigure", "report_late", "report_losses", "stage", "subject"),
    *("hold_early_batches", "next_context", "propose_together", "transfer_to_next", "with_ids"),
    "command_of",
}
LEARNS = """
from ionian import *
from ionian.proofs.raft.deployed.proof import DeployedRaftProof
from ionian.spec.raft import Index, Node, Role, Term
from ionian.spec.raft_family.deployed_raft import DeployedRaft

@record
class Committed:
    term: Term
    node: Node
    index: Index

class Learning(DeployedRaft, variant=True):
    reports: Set[Committed]

    def init(self) -> None:
        super().init()
        self.reports = Set()

    @action
    def report_commit(self, n: Node, i: Index) -> None:
        require(i <= self.commit_index[n])
        self.reports |= {Committed(self.current_term[n], n, i)}

    @action
    def learn_commit(self, n: Node, m: Committed) -> None:
        require(m in self.reports)
        require(self.role[n] == Role.LEADER and m.term == self.current_term[n])
        require(self.commit_index[n] < m.index <= self.log[n].last)
        self.commit_index[n] = m.index

class Proof(Learning, DeployedRaftProof):
"""


def listed_helpers():
    found, proof = {}, None
    for owner, names, _ in table(HELPERS, "proof"):
        proof = owner[0] if owner else proof
        found.setdefault(proof, set()).update(names)
    return found | {"DeployedRaftProof": found["RaftProof"] | found["DeployedRaftProof"]}


@pytest.mark.slow
@pytest.mark.parametrize("name", ["raft", "deployed-raft", "paxos", "multi-paxos"])
def test_the_helpers_and_the_history_of_a_proof_are_listed(name):
    proof = shipped_proof(name)
    spec = next(cls for cls in proof.__mro__ if cls.__module__.startswith("ionian.spec."))
    helpers = reading_of(proof).helpers
    calls = {
        f"{name}({', '.join(parameter for parameter, _ in helpers[name].parameters)})"
        for name in helpers.keys() - reading_of(spec).helpers.keys() - FOR_THE_PROVER
    }
    history = {(v.name, len(v.keys)) for v in proof.ir.variables if v not in spec.ir.variables}
    listed = listed_helpers()[proof.__name__]
    assert {each for each in listed if "(" in each} == calls
    words = [re.findall(r"\w+", each) for each in listed - calls]
    assert {(variable, len(keys)) for variable, *keys in words} == history


@pytest.mark.long
@pytest.mark.parametrize(
    "part",
    ["--action report_commit --action learn_commit", "--property reports_know_commit_points"],
)
def test_the_lemma_is_enough_for_a_node_that_learns_of_a_commit(part, tmp_path, capsys):
    """All other obligations are those of the shipped proof."""
    (lemma,) = re.findall(r"```python\n(.*?)```", HELPERS, flags=re.DOTALL)
    (tmp_path / "learning.py").write_text(LEARNS + lemma, encoding="utf-8")
    run(["prove", str(tmp_path / "learning.py"), *part.split()])
    assert re.search(r"^(PARTLY )?PROVED ", capsys.readouterr().out, flags=re.MULTILINE)


def test_the_methods_of_a_scripted_run_are_listed():
    rows = table(section("reference/python-api.md", "Scripted runs"), "methods of `RaftCluster`")
    listed = {name: rest for row in rows for c in row[0] for name, *rest in [re.findall(r"\w+", c)]}
    public = {n for n, _ in inspect.getmembers(RaftCluster, inspect.isroutine) if n[0] != "_"}
    assert listed.keys() == public - FOR_THE_RANDOM_RUNS
    for name, shown in listed.items():
        _, *parameters = inspect.signature(getattr(RaftCluster, name)).parameters.values()
        assert shown == [each.name for each in parameters[: len(shown)]], name
        assert all(each.default is not each.empty for each in parameters[len(shown) :]), name
