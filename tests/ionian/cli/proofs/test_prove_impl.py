"""`ionian prove impl`, and the function `prove_impl`."""

import json
import multiprocessing
import os
import shutil
import signal
import subprocess
import sys
import threading
from pathlib import Path

import pytest

import ionian
import ionian.impl.paxos
from ionian.checks.code_proofs import prove_code, repeat, subject_of
from ionian.cli.main import run
from ionian.language.introspection.bytecode import refuse_stale_bytecode
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.proving.obligations import Settings
from ionian.model_check.prove_code.proving.results import CodeProof
from ionian.model_check.prove_code.proving.selection import selected
from ionian.report.assertions.code_proof_result import CodeProofResult
from ionian.report.implementations.code_proof import bars, count_of, line_ranges

pytestmark = pytest.mark.inside

ROOT = Path(__file__).parents[4]


@pytest.fixture(autouse=True)
def own_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))


def with_edit(folder, file, old, new):
    """The command, and the Python of its report, on a copy of `impl` with one change."""
    shutil.copytree(ROOT / "impl", folder / "impl", ignore=shutil.ignore_patterns("__pycache__"))
    path = folder / "impl" / "paxos" / file
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new))

    def python(*words):
        environment = os.environ | {"PYTHONPATH": f"{folder}{os.pathsep}{ROOT}"}
        return subprocess.run(
            [sys.executable, *words],
            cwd=folder,
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        )

    return python(
        "-m",
        "ionian",
        "prove",
        "impl",
        "paxos",
        "--nodes",
        "2",
        "--workers",
        "1",
        "--json",
        "result.json",
    ), python


@pytest.mark.slow
def test_the_verdict_names_its_scope_its_assumptions_and_the_unreached_lines(tmp_path, capsys):
    file = tmp_path / "result.json"
    assert (
        run(["prove", "impl", "paxos", "--nodes", "2", "--workers", "2", "--json", str(file)]) == 0
    )
    out, result = capsys.readouterr().out, json.loads(file.read_text())
    assert out.startswith("PROVED  impl/paxos follows flexible-paxos, for each of 2 nodes\n")
    assert all(assumption in out for assumption in result["assumptions"])
    assert len(out.splitlines()) < 24
    assert "CPython" not in out
    assert {(o["node"], o["status"], o["reused"]) for o in result["obligations"]} == {
        (0, "proved", False)
    }

    assert run(["prove", "impl", "paxos", "--nodes", "2", "--full", "--stats"]) == 0
    out = capsys.readouterr().out
    assert out.index("real runs were safe") < out.index("\nPROVED") < out.index("\nchecked: ")
    assert f"{len(result['obligations'])} from an earlier run" in out
    source = (ROOT / "impl/paxos/learner.py").read_text().splitlines()
    first, line = result["unreached_lines"]["impl/paxos/learner.py"]
    assert first == line - 1
    assert "a ballot has one value" in source[line - 1]
    assert f"impl/paxos/learner.py: {first}-{line}\n" in out

    found = ionian.prove_impl("paxos", nodes=2)
    assert (found.verdict, bool(found), repr(found)) == ("proved", True, "<impl/paxos: proved>")
    assert found.to_json()["unreached_lines"] == result["unreached_lines"]


@pytest.mark.slow
def test_a_failure_has_status_1_and_python_that_repeats_it(tmp_path):
    ended, python = with_edit(
        tmp_path, "acceptor.py", "message.ballot < max_bal", "message.ballot.round < max_bal.round"
    )
    assert ended.returncode == 1, ended.stderr
    code, _, story = ended.stdout.partition("\n")[2].partition("\n\n")
    assert [line.split()[0] for line in story.splitlines() if line[0] != " "][:3] == [
        "state",
        "call",
        "after",
    ]
    assert "it may be unreachable" in story
    assert "REFUTED  impl/paxos at node 1 of 2: acceptor, Prepare" in story
    assert json.loads((tmp_path / "result.json").read_text())["reproduction"] == code
    assert (
        "AssertionError: This claim fails: The spec's step `phase_1b` is possible"
        in python("-c", code).stderr
    )


@pytest.mark.slow
def test_python_without_a_model_has_status_3_with_its_line(tmp_path):
    ended, _ = with_edit(
        tmp_path,
        "acceptor.py",
        "        vote = self.state.max_vote\n",
        "        vote = self.state.max_vote\n        print(vote)\n",
    )
    line = (tmp_path / "impl/paxos/acceptor.py").read_text().splitlines().index(
        "        print(vote)"
    ) + 1
    assert ended.returncode == 3, ended.stderr
    assert f"impl/paxos/acceptor.py:{line}: `print` is not modelled" in ended.stdout
    assert "to do: log it with `logging.getLogger(__name__)`" in ended.stdout
    assert ended.stdout.endswith(
        "INCONCLUSIVE  impl/paxos: 1 of 23 obligations are open\n"
        "checked: 22 of 23 obligations, for 2 nodes\n"
        "not covered: safety, which only a complete proof establishes\n"
        "next: ionian refine impl paxos (looks for a failing run)\n"
    )


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["multi-paxos"], "run `ionian refine impl multi-paxos`"),
        (["raft2"], "'raft2' is not one of 'raft', 'paxos'"),
        ([], "Missing argument 'NAME'"),
        (["raft", "--nodes", "6"], "6 is not in the range 1<=x<=5"),
        (["raft", "--workers", "0"], "0 is not in the range"),
        (["raft", "--timeout", "nan"], "it must be a number above 0; got nan"),
        (["raft", "--json", "/no/such/folder/x.json"], "cannot be written"),
    ],
)
def test_bad_input_gets_one_message(words, message, capsys):
    assert run(["prove", "impl", *words]) == 2
    error = capsys.readouterr().err
    assert message in error
    assert error.endswith("(see `ionian prove impl --help`)\n")


@pytest.mark.parametrize(
    "options",
    [{"name": "Raft"}, {"nodes": 0}, {"nodes": 3.0}, {"nodes": True}, {"timeout": 0}, {"seed": -1}],
)
def test_the_function_refuses_a_wrong_argument(options):
    with pytest.raises(ionian.IonianError):
        ionian.prove_impl(**{"name": "paxos"} | options)


def test_a_state_outside_the_invariant_repeats_nothing():
    with pytest.raises(ionian.IonianError, match="no state that satisfies the invariant"):
        repeat("paxos", 3, 0, "acceptor, Prepare", {"has state.max_bal": 1})
    with pytest.raises(ionian.IonianError, match="has no call 'Prepare' at node 0 of 3"):
        repeat("paxos", 3, 0, "Prepare", {})


def test_the_bars_and_the_report_of_an_interrupted_proof():
    shown = []

    def note(proof):
        shown.append(bars(proof).plain.splitlines())
        if proof.outcomes:
            raise KeyboardInterrupt

    result = CodeProofResult(prove_code("paxos", 2, Settings(seed=7), note))
    assert shown[-1][0].startswith(f"[{'.' * 20}] 1 of 23; ")
    assert shown[-1][1] == "running: config"
    assert str(result).startswith(
        "INCONCLUSIVE  impl/paxos: interrupted; 22 of 23 obligations are open\n"
    )
    assert "next: ionian prove impl paxos --nodes 2 --seed 7 (" in str(result)
    assert result.to_json()["unfinished"][0] == {"call": "config", "node": 0}


def test_the_progress_names_the_obligation_of_each_worker():
    proof = CodeProof(
        subject_of("paxos", 2), settings=Settings(jobs=2, calls=("Prepare", "config"))
    )
    assert count_of(proof).plain == "0 of 2 obligations done\nrunning: config; acceptor, Prepare"


@pytest.mark.parametrize(
    ("name", "nodes", "calls", "obligations"),
    [
        ("paxos", 0, ["tick"], ["proposer, tick"]),
        ("paxos", 0, ["Accept", "acceptor,Accept"], ["acceptor, Accept"]),
        ("paxos", 2, ["restart, learner"], ["learner, restart"]),
        *[
            pytest.param("raft", *case, marks=pytest.mark.slow)
            for case in [
                (0, ["tick"], ["tick, not leading", "tick, leading"]),
                (0, ["Raft.tick", "start"], ["start", "tick, not leading", "tick, leading"]),
                (3, ["read, leading"], ["read, leading"]),
                (3, ["propose_batch"], ["propose, not leading", "propose, leading"]),
            ]
        ],
    ],
)
def test_a_call_selects_its_obligations(name, nodes, calls, obligations):
    assert [each.name for each in selected(subject_of(name, nodes), calls)] == obligations


@pytest.mark.parametrize("call", ["tik", "", "tick, acceptor"])
def test_a_call_that_selects_nothing_is_refused_with_the_names(call, capsys):
    assert run(["prove", "impl", "paxos", "--call", "tick", "--call", call]) == 2
    error = " ".join(capsys.readouterr().err.split())
    assert f"the proof of paxos has no call {call!r}" in error
    assert "; Prepare; Accept; " in error


@pytest.mark.slow
def test_some_calls_never_have_status_0_and_the_whole_proof_reuses_them(tmp_path, capsys):
    file = tmp_path / "result.json"
    command = ["prove", "impl", "paxos", "--nodes", "1", "--json", str(file)]
    assert run([*command, "--call", "tick"]) == 3
    assert capsys.readouterr().out.endswith(
        "PARTLY PROVED  impl/paxos: --call selects 1 of 23 obligations\n"
        "checked: 1 of 23 obligations, for 1 node\n"
        "not covered: safety, which only a complete proof establishes\n"
        "next: ionian prove impl paxos --nodes 1 (the whole proof)\n"
    )
    result = json.loads(file.read_text())
    assert (result["verdict"], result["calls"]) == ("partly_proved", ["tick"])
    assert [each["call"] for each in result["obligations"]] == ["proposer, tick"]

    assert run(command) == 0
    obligations = json.loads(file.read_text())["obligations"]
    assert [each["call"] for each in obligations if each["reused"]] == ["proposer, tick"]
    assert run([*command, *[f"--call={each['call']}" for each in obligations]]) == 3


@pytest.mark.slow
def test_a_worker_that_dies_leaves_its_obligation_open():
    others = set(multiprocessing.active_children())

    def kill_the_worker(proof):
        if len(proof.outcomes) == 1:
            (worker,) = set(multiprocessing.active_children()) - others
            os.kill(worker.pid, signal.SIGSTOP)  # so it gets the next obligation, and never answers
            threading.Timer(0.2, worker.kill).start()

    settings = Settings(jobs=1, calls=("config", "Prepare", "Accept"))
    proof = prove_code("paxos", 1, settings, kill_the_worker)
    assert (proof.verdict, len(proof.outcomes), len(proof.proved)) == ("inconclusive", 3, 2)
    assert "process ended (SIGKILL" in next(iter(proof.doubts)).reason


def test_options_come_after_impl(capsys):
    assert run(["prove", "--workers", "2", "impl", "raft"]) == 2
    assert "write `impl` first" in capsys.readouterr().err


def test_lines_are_listed_as_ranges():
    assert line_ranges([1, 3, 4, 5, 9, 10]) == "1, 3-5, 9-10"


def test_reading_a_spec_does_not_count_as_a_change_of_the_code(monkeypatch):
    monkeypatch.delattr(ionian.impl.paxos, "__compared__", raising=False)
    before = Program("ionian.impl.paxos").outline
    refuse_stale_bytecode(vars(ionian.impl.paxos))
    assert "__compared__" in vars(ionian.impl.paxos)
    assert Program("ionian.impl.paxos").outline == before
