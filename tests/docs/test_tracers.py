"""examples/tracers: each tracer writes traces that Ionian can check, and the real libraries in the
examples follow the spec, or do not.
"""

import os
import runpy
import shutil
import subprocess
import sys
import threading
from pathlib import Path
from typing import Any

import pytest

from ionian.model_check.traces.raft_rules import SNAPSHOT_REPLACES
from ionian.model_check.traces.validate import check_trace
from ionian.model_check.traces.verdict import Result

TRACERS = Path(__file__).parents[2] / "examples" / "tracers"
SOURCES = Path(os.environ.get("GOPATH", "/usr/share/gocode"))  # where Debian puts Go libraries


def _state(
    term: int = 0, voted_for: str | None = None, role: str = "follower", last: int = 0
) -> dict[str, Any]:
    return {
        "term": term,
        "voted_for": voted_for,
        "role": role,
        "last_log_index": last,
        "last_log_term": term if last else 0,
        "commit_index": 0,
    }


def test_python_writes_a_valid_trace(tmp_path: Path) -> None:
    tracer = runpy.run_path(str(TRACERS / "python" / "ionian_tracer.py"))["Tracer"](
        tmp_path / "run.ndjson", "abc"
    )
    for node in "ab":
        tracer.start(node, _state())
    tracer.step("a", _state(1, "a", "candidate"))
    tracer.step("a", _state(1, "a", "candidate"))
    request = {
        "kind": "request_vote",
        "from": "a",
        "to": "b",
        "term": 1,
        "last_log_index": 0,
        "last_log_term": 0,
    }
    tracer.send(request)
    tracer.receive("b", _state(1, "a"), request)
    tracer.receive_elsewhere("b", request)
    reply = {"kind": "vote_reply", "from": "b", "to": "a", "term": 1, "vote_granted": True}
    tracer.send(reply)
    tracer.receive("a", _state(1, "a", "leader", 1), reply, [[1, "x"]])
    result = check_trace(tmp_path / "run.ndjson")
    assert (result.verdict, result.events) == ("valid", 8)


def test_python_repeats_the_owners_last_state_while_it_changes(tmp_path: Path) -> None:
    tracer = runpy.run_path(str(TRACERS / "python" / "ionian_tracer.py"))["Tracer"](
        tmp_path / "run.ndjson", "abc"
    )
    tracer.start("a", _state())
    owner = threading.Thread(
        target=lambda: [tracer.step("a", _state(term)) for term in range(1, 2000)]
    )
    owner.start()
    while owner.is_alive():
        tracer.receive_elsewhere("a", {"kind": "vote_reply"})
    terms = [
        int(line.split('"term": ')[1].split(",")[0])
        for line in (tmp_path / "run.ndjson").read_text().splitlines()[1:]
    ]
    assert terms == sorted(terms)


JAVA = """
public class Alone {
    public static void main(String[] arguments) {
        var tracer = new IonianTracer(new java.io.PrintWriter(System.out), java.util.List.of("a"));
        tracer.start("a", new IonianTracer.State(0, null, "follower", 0, 0, 0, 0));
        tracer.step("a", new IonianTracer.State(1, "a", "leader", 1, 1, 0, 0), \
new IonianTracer.Entry(1, "a quote: " + '"'));
    }
}
"""


def _checked_output(command: list[str], folder: Path) -> Result:
    (folder / "run.ndjson").write_bytes(
        subprocess.run(command, capture_output=True, check=True).stdout
    )
    return check_trace(folder / "run.ndjson")


@pytest.mark.slow
@pytest.mark.skipif(
    shutil.which("javac") is None, reason="needs apt-get install default-jdk-headless"
)
def test_java_writes_a_valid_trace(tmp_path: Path) -> None:
    (tmp_path / "Alone.java").write_text(JAVA)
    subprocess.run(
        ["javac", "-d", tmp_path, tmp_path / "Alone.java", TRACERS / "java" / "IonianTracer.java"],
        check=True,
    )
    result = _checked_output(["java", "-cp", str(tmp_path), "Alone"], tmp_path)
    assert (result.verdict, result.events) == ("valid", 2)


@pytest.mark.long
@pytest.mark.skipif(
    "MICRORAFT" not in os.environ,
    reason="set MICRORAFT to a class path with MicroRaft 0.8 and slf4j-api",
)
def test_microraft_follows_the_spec_but_for_one_rule(tmp_path: Path) -> None:
    classes = f"{tmp_path}{os.pathsep}{os.environ['MICRORAFT']}"
    subprocess.run(
        ["javac", "-cp", classes, "-d", tmp_path, *(TRACERS / "java").glob("*.java")], check=True
    )
    results = [
        _checked_output(["java", "-cp", classes, "MicroRaftCluster", seed, nodes], tmp_path)
        for seed in "1234"
        for nodes in "345"
    ]
    assert [result.invalid_line.reason.rule for result in results if result.invalid_line] == [
        SNAPSHOT_REPLACES
    ] * 4
    assert min(result.events for result in results) > 1000


@pytest.mark.long
@pytest.mark.skipif(
    shutil.which("go") is None or not (SOURCES / "src" / "go.etcd.io").exists(),
    reason="apt-get install golang-go golang-etcd-server-dev",
)
def test_etcds_raft_follows_the_spec(tmp_path: Path) -> None:
    environment = {
        **os.environ,
        "GO111MODULE": "off",
        "GOPATH": str(SOURCES),
        "GOCACHE": str(tmp_path / "cache"),
    }
    subprocess.run(
        ["go", "build", "-o", str(tmp_path / "cluster"), "."],
        cwd=TRACERS / "go",
        env=environment,
        check=True,
    )
    for seed in range(1, 6):
        result = _checked_output([str(tmp_path / "cluster"), str(seed)], tmp_path)
        assert result.verdict == "valid"
        assert result.events > 500


@pytest.mark.long
def test_pysyncobj_follows_the_spec_with_small_commands_only(tmp_path: Path) -> None:
    subprocess.run(
        [
            sys.executable,
            "-m",
            "pip",
            "install",
            "--quiet",
            "--target",
            str(tmp_path),
            "pysyncobj==0.3.17",
        ],
        check=True,
    )
    environment = {**os.environ, "PYTHONPATH": str(tmp_path)}
    for size, verdict in (("0", "valid"), ("20000", "invalid")):
        command = [sys.executable, "pysyncobj_cluster.py", "1", str(tmp_path / "run.ndjson"), size]
        subprocess.run(command, cwd=TRACERS / "python", env=environment, check=True)
        result = check_trace(tmp_path / "run.ndjson")
        assert result.verdict == verdict
    assert result.invalid_line is not None
    assert "must not delete entries" in result.invalid_line.reason.why
