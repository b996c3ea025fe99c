"""What 0.7.0 added, and the records do not show. Each test also passes in that release."""

import json
import shutil
from pathlib import Path

import pytest

from ionian import BlockingReplica
from ionian.cli.main import run

STORED = Path(__file__).parents[1] / "data" / "stored" / "feb7b7e4"
ONE_SEED = ["--seed", "1", "--nodes", "3", "--workers", "1"]
VARIANT = """
from ionian import Map, Volatile, action, require
from ionian.conformance.mappings import carries, clause
from ionian.impl.raft import messages
from ionian.spec.raft import Node, Role
from ionian.spec.raft_family.deployed_raft import DeployedRaft

class Careful(DeployedRaft, variant=True):
    @action
    def become_leader(self, n: Node) -> None:
        require(self.voted_for[n] == n)
        super().become_leader(n)

@carries
def vote_is_not_from_the_future(m: messages.RequestVote, spec):
    assert m.last_log_term <= m.term

@clause
def leader_knows_itself(node, spec):
    if node.role is Role.LEADER:
        assert node.leader == node.id
"""


def result_of(words, status, folder):
    assert run([*words, "--json", str(folder / "result.json")]) == status
    return json.loads((folder / "result.json").read_text(encoding="utf-8"))


@pytest.mark.slow
def test_the_stored_variant_is_a_spec(tmp_path, capsys):
    file = shutil.copy(STORED / "follower_commit.py.txt", tmp_path / "follower_commit.py")
    assert run(["list", f"{file}:Proof"]) == 0
    printed = capsys.readouterr().out
    assert "follower_commit" in printed
    assert "notices_are_true" in printed


@pytest.mark.slow
@pytest.mark.parametrize(
    ("guard", "status"), [pytest.param("==", 0, marks=pytest.mark.long), ("!=", 1)]
)
def test_the_code_is_compared_with_a_variant(guard, status, tmp_path):
    file = tmp_path / f"careful_{status}.py"
    file.write_text(VARIANT.replace("[n] == n", f"[n] {guard} n"), encoding="utf-8")
    assert run(["refine", "impl", "raft", "--variant", str(file), *ONE_SEED]) == status


@pytest.mark.slow
def test_refine_impl_takes_a_waiver_and_an_option(tmp_path, capsys):
    words = ["refine", "impl", "paxos", "--waive", "outbids", "--set", "retry_ticks=7"]
    assert result_of([*words, *ONE_SEED], 0, tmp_path)["verdict"] == "conforms"
    assert "outbids" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        "run raft --seconds 1 --seed 1",
        "latency --topology local-cluster --nodes 3 --operations 1 --crashes 1",
    ],
)
def test_a_simulation_takes_an_option(command):
    assert run([*command.split(), "--set", "max_inflight=2"]) == 0


@pytest.mark.inside
def test_one_call_can_be_proved(tmp_path):
    words = ["prove", "impl", "paxos", "--call", "Prepare", "--workers", "1"]
    assert result_of(words, 3, tmp_path)["verdict"] == "partly_proved"


class Cached:
    def __init__(self):
        self.total, self.comparisons = 0, 0

    def apply(self, amount):
        self.total += amount

    def snapshot(self):
        return self.total

    def restore(self, total):
        self.total = total

    def comparable_state(self):
        self.comparisons += 1
        return self.total


@pytest.mark.needs("replicas")
def test_a_replica_takes_raft_options_and_compares_what_its_object_declares(tmp_path):
    machine = Cached()
    options = {"max_batch_bytes": 16 << 20, "forward_proposals": False, "check_quorum": False}
    with BlockingReplica(machine, folder=tmp_path, raft_options=options) as replica:
        replica.submit(3)
        before = machine.comparisons
        assert replica.compare_states(timeout=60).answer == "equal"
    assert machine.comparisons > before
