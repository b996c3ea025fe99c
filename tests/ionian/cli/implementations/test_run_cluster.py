"""`ionian run`: verdicts, files, and what a reader sees of a bug in the implementation."""

import json
import re

import pytest

from ionian.cli.main import run
from ionian.impl.raft import Raft, membership, reads
from ionian.impl.raft.log import Log
from ionian.impl.simulation.clients import Clients
from ionian.impl.simulation.simulation import Simulation

pytestmark = pytest.mark.inside


@pytest.fixture(autouse=True)
def _wide(monkeypatch):
    monkeypatch.setenv("COLUMNS", "400")


@pytest.mark.parametrize(
    "command", [["raft", "--nodes", "5"], ["multi-paxos", "--model", "kv"], ["paxos"]]
)
def test_a_correct_cluster(command, capsys):
    assert run(["run", *command, "--duration", "2", "--runs", "2"]) == 0
    verdict, covered, *more, operations, beyond, following = capsys.readouterr().out.splitlines()
    assert beyond == "not covered: other seeds"
    features = r"  [1-9]\d* membership changes?; 1 run with leases and drifting clocks"
    expected = {"raft": features, "multi-paxos": "  1 run with leases and clock errors"}
    assert re.fullmatch(expected.get(command[0], ""), "".join(more))
    thing = "key-value store" if "kv" in command else "register"
    assert verdict == f"LINEARIZABLE  2 runs of {command[0]}: clients saw one consistent {thing}"
    assert re.fullmatch(
        r"checked: \d nodes, [\d,]+ injected faults; afterwards, clients were served", covered
    )
    total, *ended = (int(n.replace(",", "")) for n in re.findall(r"[\d,]*\d", operations))
    assert re.fullmatch(
        r"[\d,]+ client operations: [\d,]+ answered, [\d,]+ refused, [\d,]+ without an answer",
        operations,
    )
    assert total == sum(ended) > ended[0] // 2 > 0
    more = re.fullmatch(
        r"next: ionian (run .* --duration 2 .*--seed 2 --runs 20)",
        following,
    )[1]
    assert run(more.replace("--runs 20", "--runs 1").split()) == 0


@pytest.mark.slow
@pytest.mark.parametrize("name", ["multi-paxos", "multi_paxos"])
@pytest.mark.parametrize(
    "command", ["refine impl --seed 2 --nodes 1", "run --duration 1"], ids=["refine", "run"]
)
def test_a_name_may_be_that_of_the_module(command, name):
    assert run([*command.split(), name]) == 0


def test_the_files_are_the_same_each_time(tmp_path):
    written = []
    for name in ("a", "b"):
        history, verdicts = tmp_path / f"{name}.ndjson", tmp_path / f"{name}.json"
        assert (
            run(
                [
                    "run",
                    "raft",
                    "--seed",
                    "7",
                    "--duration",
                    "2",
                    "--history",
                    str(history),
                    "--json",
                    str(verdicts),
                ]
            )
            == 0
        )
        (verdict,) = json.loads(verdicts.read_text())
        written.append((history.read_bytes(), verdict["events"]))
        assert (verdict["seed"], verdict["verdict"], verdict["refused"]) == (7, "linearizable", 0)
        assert run(["linearize", str(history), "--model", "register", "--format", "ionian"]) == 0
    assert written[0] == written[1]


def test_an_interrupt_says_how_far_the_runs_got(monkeypatch, capsys):
    simulate = Simulation.run

    def interrupted_at_the_third(self, until):
        if self.seed == 2:
            raise KeyboardInterrupt
        simulate(self, until)

    monkeypatch.setattr(Simulation, "run", interrupted_at_the_third)
    assert run(["run", "raft", "--duration", "1", "--runs", "5"]) == 3
    assert capsys.readouterr().out.splitlines() == [
        "UNDECIDED  interrupted after 2 runs; no violation found in these",
        "next: ionian run raft --duration 1 --seed 2 --runs 3 (the rest)",
    ]


@pytest.mark.slow
def test_a_bug_that_clients_see(monkeypatch, capsys):
    def unconfirmed(node, requester, context):
        reads._answer(node, requester, context, node.commit_index)

    monkeypatch.setattr(reads, "_begin", unconfirmed)
    assert run(["run", "raft", "--runs", "20"]) == 1
    out = capsys.readouterr().out
    assert re.search(
        r"^The violation is at [\d.]+ s. The last faults before it:\n  [\d.]+ (to [\d.]+ )?s: ",
        out,
        re.MULTILINE,
    )
    assert re.search(
        r"^read\(\) -> null \(client \d, line \d+\) does not fit: the value was 87\.$",
        out,
        re.MULTILINE,
    )
    verdict, again = out.splitlines()[-2:]
    assert re.match(r"NOT LINEARIZABLE  raft, 3 nodes, seed \d+: ", verdict)
    command = re.fullmatch(
        r"next: ionian (run raft --seed \d+ --full) \(the run again, with all faults\)", again
    )[1]
    assert run(command.split()) == 1
    shown = capsys.readouterr().out
    assert shown.startswith("SimulatedCluster(protocol='raft', nodes=3, ")
    assert verdict.partition(" (")[0] in shown


@pytest.mark.slow
def test_a_bug_that_nodes_see(monkeypatch, capsys, tmp_path):
    monkeypatch.setattr(Log, "is_up_to_date", lambda log, last_index, last_term: True)
    assert run(["run", "raft", "--runs", "20", "--json", str(tmp_path / "verdicts.json")]) == 1
    out = capsys.readouterr().out
    assert re.search(
        r"A node rejected a message as invalid; \d+ more followed:\n"
        r"At \d+ µs n\d rejected AppendEntries\.\w+: .*\.\n",
        out,
    )
    assert re.search(
        r"^DIVERGES  impl/raft: a node rejected a message \(seed \d+\)$", out, re.MULTILINE
    )
    found = json.loads((tmp_path / "verdicts.json").read_text())[-1]
    assert found["refused"] > 0
    assert (found["verdict"], found["caveats"]) == ("diverges", [])


@pytest.mark.parametrize(
    ("options", "first"),
    [("--duration=1", "other seeds"), pytest.param("--virtual", "TLS", marks=pytest.mark.slow)],
)
def test_json_lists_what_is_not_covered(options, first, capsys, tmp_path):
    assert run(["run", "raft", options, "--json", str(tmp_path / "verdicts.json")]) == 0
    (found,) = json.loads((tmp_path / "verdicts.json").read_text())
    *others, beyond = found["caveats"]
    shown = capsys.readouterr().out
    assert beyond["names"][0] == first
    assert f"\nnot covered: {', '.join(beyond['names'])}" in shown
    assert all(caveat["what"] in shown for caveat in others)


def test_a_node_that_fails(monkeypatch, capsys, tmp_path):
    def broken(log, index, term):
        return {}[term]

    monkeypatch.setattr(Log, "last_match_candidate", broken)
    assert run(["run", "raft", "--runs", "20", "--json", str(tmp_path / "verdicts.json")]) == 1
    out = capsys.readouterr().out
    assert re.search(
        r"test_run_cluster.py:\d+, in broken: return {}\[term\]\n"
        r"  at \d+ µs \(event \d+, seed \d+\), while n\d handled Append",
        out,
    )
    assert re.search(
        r"^KeyError: \d+\n\nDIVERGES  impl/raft: a node failed with KeyError \(seed \d+\)$",
        out,
        re.MULTILINE,
    )
    assert json.loads((tmp_path / "verdicts.json").read_text())[-1]["verdict"] == "diverges"


def test_a_cluster_that_serves_nobody(monkeypatch, capsys, tmp_path):
    """Its history is linearizable: nothing is ever answered."""
    monkeypatch.setattr(Raft, "step", lambda node, message: None)
    assert run(["run", "raft", "--duration", "1", "--json", str(tmp_path / "verdicts.json")]) == 1
    out = capsys.readouterr().out
    assert re.search(
        r"^The nodes at the end:\n"
        r"  n1 is a candidate in term \d+, with votes from n1: log up to 0, committed 0, "
        r"applied 0\n",
        out,
    )
    assert re.search(
        r"^In the 10 s after the last fault, 0 of \d+ writes and 0 of \d+ reads were answered\.$",
        out,
        re.MULTILINE,
    )
    assert "\nDIVERGES  impl/raft does not serve its clients (seed 0)\nnext: " in out
    (verdict,) = json.loads((tmp_path / "verdicts.json").read_text())
    assert (verdict["verdict"], verdict["error"], verdict["operations"]["answered"]) == (
        "diverges",
        "clients are not served",
        0,
    )


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["zab"], "'zab' is not one of 'raft', 'multi-paxos', 'paxos'"),
        (
            ["raft", "--faults", "crash,earthquake"],
            "unknown kind of fault `earthquake`; write all, none, or some of crash, torn-write, ",
        ),
        (["paxos", "--model", "kv"], "--model kv: paxos decides a single value"),
        (["paxos", "--leases"], "--leases: paxos has no leases"),
        (["multi-paxos", "--faults", "members"], "multi-paxos has fixed members"),
        (["raft", "--drift", "5", "--no-leases"], "leave --no-leases out"),
    ],
)
def test_a_usage_error_is_one_message(arguments, message, capsys):
    assert run(["run", *arguments]) == 2
    err = capsys.readouterr().err
    assert err.startswith("error: ")
    assert message in err


def test_leases_are_safe_within_their_bound_on_drift_only(capsys):
    command = ["run", "raft", "--duration", "2", "--seed", "7"]
    assert run([*command, "--leases"]) == 0
    assert run([*command, "--drift", "90"]) == 1
    out = capsys.readouterr().out
    assert "Clocks drift by up to 90%, but the leases allow for 5% (max_drift)." in out
    assert "\nNOT LINEARIZABLE" in out


@pytest.mark.slow
def test_a_change_may_wait_for_a_voter_that_the_clients_outrun(capsys):
    """One voter commits alone, faster than messages of one entry carry them to the new ones."""
    assert run(["run", "raft", "--seed", "14"]) == 0
    assert capsys.readouterr().out.startswith("LINEARIZABLE")


def test_a_change_that_waits_for_idle_clients_without_need(monkeypatch, capsys):
    def have_caught_up(node):
        return clients_have_stopped and caught_up(node)

    def stop(clients, stop=Clients.stop):
        clients_have_stopped.append(True)
        stop(clients)

    clients_have_stopped, caught_up = [], membership.have_caught_up
    monkeypatch.setattr(membership, "have_caught_up", have_caught_up)
    monkeypatch.setattr(Clients, "stop", stop)
    assert run(["run", "raft", "--duration", "1", "--clients", "1", "--faults", "members"]) == 1
    assert "DIVERGES  impl/raft does not complete a membership change" in capsys.readouterr().out


def test_a_change_of_members_that_never_ends(monkeypatch, capsys):
    monkeypatch.setattr(membership, "proceed", lambda node: None)
    assert run(["run", "raft", "--duration", "1", "--clients", "1", "--faults", "members"]) == 1
    assert "DIVERGES  impl/raft does not complete a membership change" in capsys.readouterr().out


def test_the_trace_of_joint_changes_is_valid(tmp_path):
    trace = tmp_path / "run.ndjson"
    assert run(["run", "raft", "--duration", "1", "--clients", "1", "--trace", str(trace)]) == 0
    assert '"old_voters"' in trace.read_text()
    assert run(["trace", "validate", str(trace)]) == 0
