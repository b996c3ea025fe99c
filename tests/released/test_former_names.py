"""The commands, options and names of the preview do their job, and help hides them."""

import importlib
import io
import json
import pkgutil
import tomllib
from dataclasses import dataclass
from pathlib import Path

import networkx as nx
import pytest
import z3

import ionian
from impl.simulation.cluster import Cluster
from impl.simulation.faults import LastingFault
from impl.simulation.latency import SECOND
from impl.simulation.network import Link
from impl.simulation.simulation import Simulation
from ionian.cli.main import run
from ionian.report.check import console
from spec.consensus import Consensus
from tests.released.surface import STORED, json_of

PROJECT = Path(__file__).parents[2] / "pyproject.toml"


@pytest.fixture
def in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize(
    ("command", "hidden"),
    [
        ("", "graph"),
        ("check", "--search"),
        ("latency", "--disk"),
        ("prove", "--resume"),
        ("prove", "--why"),
    ],
)
def test_help_hides_them(command, hidden, capsys):
    assert run([*command.split(), "--help"]) == 0
    assert hidden not in capsys.readouterr().out


def test_graph_writes_data(in_empty_folder, capsys):
    for name in ("g.graphml", "g.json", "g.dot"):
        assert run(["graph", "paxos", "--acceptors", "2", "--ballots", "1", "-o", name]) == 0
        assert capsys.readouterr().out == f"{name}: 13 states, 35 steps\n"
    assert nx.read_graphml("g.graphml").number_of_edges() == 35
    data = json.loads(Path("g.json").read_text())
    assert set(data["nodes"][12]) == {"id", "depth", "initial", "state"}
    assert data["edges"][0] == {
        "source": 0,
        "target": 1,
        "action": "phase_1a",
        "arguments": {"b": 0},
    }
    assert '0 -> 1 [label="phase_1a(b=0)"];' in Path("g.dot").read_text()
    assert run(["graph", "consensus", "-o", "g.png"]) == 2


def test_graph_draws(in_empty_folder):
    pytest.importorskip("matplotlib", reason="needs pip install -e '.[graph]'")
    assert run(["graph", "consensus", "-o", "g.svg"]) == 0
    assert "choose" in Path("g.svg").read_text()


@pytest.mark.slow
def test_prove_writes_queries_and_graphs(in_empty_folder, capsys):
    prove = ["prove", "voting", "--jobs", "1", "--action", "vote_for"]
    assert run([*prove, "--resume", "--smt", "out/smt", "--graph", "g.json"]) == 3
    assert "--resume has no effect" in capsys.readouterr().err
    queries = sorted(Path("out/smt").glob("vote_for.*.*.smt2"))
    assert len(queries) >= 5
    solver = z3.Solver(ctx=z3.Context())
    solver.from_file(str(queries[0]))
    assert solver.check() == z3.unsat
    edge = json.loads(Path("g.json").read_text())["edges"][0]
    assert run([*prove, "--graph", "g.dot"]) == 3
    assert '"{lemma}" -> "{needs}";'.format(**edge) in Path("g.dot").read_text()


@pytest.mark.slow
def test_a_lemma_is_found_by_its_former_name():
    proof = json_of("prove raft --jobs 1 --action init --lemma calls_are_slices")
    assert [one["lemma"] for one in proof["obligations"]] == ["append_entries_are_slices"]
    result = json_of("check raft --nodes 1 --engine interpreter --property office-matches-role")
    assert result["properties"] == ["state_matches_role"]


def test_depth_first_gets_the_verdict_and_a_warning(capsys):
    result = json_of("check consensus --engine interpreter --search depth-first")
    assert (result["verdict"], result["search"]) == ("holds", "breadth-first")
    assert "--search has no effect" in capsys.readouterr().err
    assert ionian.check(Consensus(), engine="interpreter", search="depth-first").verdict == "holds"


def test_disk_is_fsync():
    result = json_of("latency --topology local-cluster --operations 1 --crashes 1 --disk 2.5")
    assert result["disk_ms"] == result["fsync_ms"] == 2.5
    assert result["figures"][0]["bound_ms"] == result["figures"][0]["minimum_ms"] == 2.6


@pytest.mark.inside
def test_a_divergence_has_the_keys_of_both_releases():
    from tests.conformance.mutants.catalogue import named

    with named("a promise is not saved", "paxos").in_place():
        result = json_of("refine impl paxos")
    both = {"number", "event", "since", "changes", "steps", "refusals", "differences"}
    assert {"seed", "length", "minimal", "reproduction"} <= set(result)
    assert both | {"note", "false_helpers", "reason", "rule", "place"} <= set(result["divergence"])
    assert both | {"remark", "denials"} <= set(result["departure"])


def test_a_study_of_latency():
    from impl.latency import Settings, find_topology, print_heading, print_study, study, to_json

    topology, settings = find_topology("local-cluster").without_jitter(), Settings(500, 2, 7)
    found = study(topology, 3, settings)
    write = found.find("raft", "rack", "rack")
    assert write.bound == write.p50 == found.longest + 500
    assert to_json(topology, settings, [found])["disk_ms"] == 0.5
    text = io.StringIO()
    print_heading(console(text), topology, settings)
    print_study(console(text), found)
    assert "2 operations, seed 7" in text.getvalue()


def test_linearizability(tmp_path):
    from model_check.linearizability import MODELS, HistoryError, check_history, read_history

    model = MODELS["register"]
    result = check_history(read_history(STORED / "history.ndjson", "ionian", model), model)
    assert (result.verdict, result.departure) == ("linearizable", None)
    (tmp_path / "bad").write_text('{"client": 1, "operation": "read"}\n')
    with pytest.raises(HistoryError) as raised:
        read_history(tmp_path / "bad", "ionian", model)
    assert (raised.value.file, raised.value.line) == (str(tmp_path / "bad"), 1)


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

    simulation = Simulation(Cluster("raft"), faults=[Blackout(0, 2 * SECOND)])
    assert not simulation.serves_clients(SECOND)
    assert simulation.hosts[1].node is None
    assert simulation.serves_clients(5 * SECOND)
    assert simulation.hosts[1].node is not None


@pytest.mark.parametrize(
    ("module", "present"),
    [
        ("conformance.cluster", "ScriptedCluster"),
        ("conformance.raft", "RaftCluster"),
        ("conformance.paxos", "PaxosCluster"),
        ("conformance.multi_paxos", "MultiPaxosCluster"),
        ("conformance.own_raft", "OwnRaftCluster"),
        ("impl.simulation.cluster", "SimulatedCluster"),
    ],
)
def test_cluster_is_the_former_name_of_each_kind(module, present):
    former = pkgutil.resolve_name(f"{module}:Cluster")
    assert former is pkgutil.resolve_name(f"{module}:{present}")
    assert former.__name__ == present


@pytest.mark.parametrize("name", ["events", "host", "raft_host", "paxos_host", "multi_paxos_host"])
def test_the_simulator_has_the_names_of_the_hosts(name):
    former, present = (
        vars(importlib.import_module(f"impl.{p}.{name}")) for p in ("simulation", "host")
    )
    assert [
        key for key in present if key[0] != "_" and former.get(key, ...) is not present[key]
    ] == []


def test_the_version_is_that_of_the_package(capsys):
    version = tomllib.loads(PROJECT.read_text())["project"]["version"]
    assert run(["--version"]) == 0
    assert capsys.readouterr().out == f"ionian {version}\n"
    assert ionian.__version__ == version
