"""Programs that follow the manual, and rely on more than its record of names can show."""

import json
import tomllib
from dataclasses import dataclass
from pathlib import Path

import pytest

import ionian
from ionian import BlockingReplica
from ionian.cli.main import run
from ionian.impl.simulation.cluster import SimulatedCluster
from ionian.impl.simulation.faults import LastingFault
from ionian.impl.simulation.latency import SECOND
from ionian.impl.simulation.network import Link
from ionian.impl.simulation.simulation import Simulation
from ionian.objects import Objects
from ionian.spec.abstract.consensus import Consensus
from ionian.strategies import ClusterRun

TWO_SCOPES = """
from ionian.spec.language import *

class Node(Sort): pass

class Lamps(Protocol):
    default_scope = Scope(node=1)
    thorough_scopes = (
        ThoroughScope(Scope(node=1)),
        ThoroughScope(Scope(node=2), shows=("one at a time",), by_default=True),
        ThoroughScope(Scope(node=3), shows=("not the third",)),
    )
    on: Set[Node]

    def init(self) -> None:
        self.on = Set()

    @action
    def switch_on(self, n: Node) -> None:
        require(len(self.on) != 1, rule="one at a time")
        self.on |= {n}

    @action
    def switch_off(self) -> None:
        require(len(Node) < 3, rule="not the third")
        self.on = Set()

    @invariant
    def at_most_one(self) -> bool:
        return len(self.on) <= 1
"""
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
PROJECT = Path(__file__).parents[2] / "pyproject.toml"
PRINTED_RUN = ClusterRun.of(
    "raft",
    nodes=3,
    seed=913,
    settings={
        "election_ticks": 10,
        "heartbeat_ticks": 1,
        "pre_vote": True,
        "check_quorum": False,
        "max_inflight": 2,
        "max_batch_bytes": 24,
        "max_uncommitted_bytes": 50,
        "forward_proposals": False,
    },
    actions=[("heartbeat", 2, (1, 2, 3), 2, 1, 4156669319)],
    commands=[b"1"],
)


class Total:
    def __init__(self):
        self.total = 0

    def apply(self, command):
        self.total += int(command)

    def snapshot(self):
        return b"%d" % self.total

    def restore(self, data):
        self.total = int(data)


@pytest.mark.slow
def test_the_json_of_a_check_has_its_further_scopes(tmp_path):
    spec, written = tmp_path / "lamps.py", tmp_path / "result.json"
    spec.write_text(TWO_SCOPES, encoding="utf-8")
    assert run(["check", str(spec), "--json", str(written)]) == 0
    result = json.loads(written.read_text(encoding="utf-8"))
    (further,) = result["further_scopes"]
    assert (result["distinct_states"], further["distinct_states"]) == (2, 3)
    assert further["verdict"] == "holds"
    assert result["untested_in_all_scopes"] == ["not-the-third"]


@pytest.mark.parametrize("words", [[], ["check"], ["trace", "validate"]])
def test_help_is_also_a_command(words, capsys):
    assert run([*words, "--help"]) == 0
    expected = capsys.readouterr().out
    assert run(["help", *words]) == 0
    assert capsys.readouterr().out == expected


@pytest.mark.needs("replicas")
@pytest.mark.parametrize("choice", ["report", "stop", "ignore"])
def test_a_replica_takes_on_difference(choice, tmp_path):
    with BlockingReplica(Objects(), folder=tmp_path, on_difference=choice) as replica:
        found = replica.compare_states(timeout=60)
        assert (found.differs, found.groups, found.skipped) == (False, ((1,),), {})
        assert replica.status().difference is None


def test_a_printed_run_is_checked_through_a_view():
    seen = []
    machines = PRINTED_RUN.check(Total, view=lambda machine: seen.append(machine) or machine.total)
    assert len({machine.total for machine in machines}) == 1
    assert seen
    assert eval(repr(PRINTED_RUN)) == PRINTED_RUN


def result_of(words, status, folder):
    assert run([*words, "--json", str(folder / "result.json")]) == status
    return json.loads((folder / "result.json").read_text(encoding="utf-8"))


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
        "run raft --duration 1 --seed 1",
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


def test_state_graph_reports_progress():
    counts = []
    assert len(ionian.state_graph(Consensus(), progress=counts.append)) == counts[-1] == 4


def test_a_fault_of_ones_own_takes_effect():
    @dataclass(frozen=True)
    class Blackout(LastingFault):
        def begin(self, stage):
            stage.crash(1)

        def end(self, stage):
            stage.restart(1)

        def link(self, way, link):
            return Link(cut=True)

    simulation = Simulation(SimulatedCluster("raft"), faults=[Blackout(0, 2 * SECOND)])
    assert not simulation.serves_clients(SECOND)
    assert simulation.hosts[1].node is None
    assert simulation.serves_clients(5 * SECOND)
    assert simulation.hosts[1].node is not None


def test_the_version_is_that_of_the_package(capsys):
    version = tomllib.loads(PROJECT.read_text())["project"]["version"]
    assert run(["--version"]) == 0
    assert capsys.readouterr().out == f"ionian {version}\n"
    assert ionian.__version__ == version
