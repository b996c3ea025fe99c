"""Files in any form for `replay` and `latency`; limits; output that cannot take everything."""

import json
import math
import os
import subprocess
import sys
import time
from pathlib import Path

import pytest

from ionian import IonianError, Scope, assert_holds, check, simulate
from ionian.cli.main import run
from ionian.impl.latency.topology import parse
from ionian.model_check.bounded.circuit import z3_limit
from ionian.model_check.explore.search import interpreter
from ionian.platforms import time_limit
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.paxos import Paxos
from tests.model_check.shared.inputs.samples import STORED

ROOT = Path(__file__).parents[3]
SPEC = r'''
from ionian import Ordered, Protocol, Scope, Set, action, invariant, record
class Version(Ordered): ...
@record
class Write:
    tag: Version
class Tagged(Protocol):
    default_scope = Scope(version=2)
    sent: Set[Write]
    def init(self) -> None:
        self.sent = Set()
    @action("\x1b[2J writes {v}")
    def write(self, v: Version) -> None:
        self.sent |= {Write(v)}
    @invariant
    def one_write(self) -> bool:
        """\x1b]0;title\x9b"""
        return all(a == b for a in self.sent for b in self.sent)
'''
TOPOLOGY = 'regions = ["a", "b"]\nround_trip_ms = [[0.5123, 9.51], [9.48, 0.5]]\n'


def test_a_saved_run_opens_in_any_form_and_from_any_folder(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    Path("tagged.py").write_text(SPEC)
    assert run(["check", "tagged.py", "--engine", "interpreter", "--itf", "run"]) == 1
    text = json.dumps(json.loads(Path("run").read_text()), indent=1)
    monkeypatch.chdir(ROOT)
    for store in STORED.values():
        (tmp_path / "run").write_bytes(store(text))
        assert run(["replay", str(tmp_path / "run")]) == 0
    assert (
        run(
            [
                "check",
                str(tmp_path / "tagged.py"),
                "--engine",
                "interpreter",
                "--from",
                str(tmp_path / "run"),
            ]
        )
        == 1
    )
    shown = capsys.readouterr().out
    assert r"\x1b[2J writes 1" in shown
    assert not {"\x1b", "\x9b"} & {*shown}


@pytest.mark.parametrize("form", ["byte order mark", "UTF-16 in gzip"])
def test_a_measured_topology(form, tmp_path):
    assert parse(TOPOLOGY, "t").round_trip == ((512, 9495), (9495, 500))
    (path := tmp_path / "topology").write_bytes(STORED[form](TOPOLOGY))
    assert run(["latency", "--topology", str(path), "--operations", "1", "--crashes", "1"]) == 0


def test_the_time_limit_ends_a_preparation(monkeypatch):
    def prepare_for_long(*_):
        for _ in range(3000):
            time.sleep(0.01)
        pytest.fail("not interrupted")

    monkeypatch.setattr(time_limit, "LEAST_PREPARATION", 0)
    monkeypatch.setattr(interpreter, "explore", prepare_for_long)
    result = check(Consensus, engine="interpreter", max_time=0.05)
    assert (result.verdict, result.stopped) == ("inconclusive", "time limit of 0.05 s")


@pytest.mark.parametrize("destructors", [1, 3])
def test_the_time_limit_outlasts_destructors_that_discard_it(destructors, monkeypatch):
    def wait():
        for _ in range(1000):
            time.sleep(0.01)

    class Slow:
        def __del__(self):
            wait()

    class Fails:
        def __del__(self):
            raise ValueError

    def prepare_for_long(*_):
        for _ in range(destructors):
            Slow()
        try:
            wait()
        finally:
            Fails()
        pytest.fail("not interrupted")

    def report(discarded):
        reported.append(discarded.exc_type)

    reported = []
    monkeypatch.setattr(sys, "unraisablehook", report)
    monkeypatch.setattr(time_limit, "LEAST_PREPARATION", 0)
    monkeypatch.setattr(interpreter, "explore", prepare_for_long)
    result = check(Consensus, engine="interpreter", max_time=0.3)
    assert (result.verdict, result.stopped) == ("inconclusive", "time limit of 0.3 s")
    assert reported == [ValueError]
    assert sys.unraisablehook is report


def test_a_class_is_checked_at_its_default_scope():
    result = check(Consensus, engine="interpreter", max_time=math.inf)
    assert (result.verdict, result.origin.scope) == ("holds", Consensus.default_scope)


@pytest.mark.parametrize("function", [assert_holds, check, simulate])
def test_a_huge_scope_is_refused(function):
    with pytest.raises(IonianError, match=r"Scope\(acceptor=1000\) is too large"):
        function(Paxos(Scope(acceptor=1000, ballot=2, value=2)))


def test_a_huge_cluster_is_refused():
    assert run(["run", "raft", "--nodes", "1000"]) == 2


def test_a_long_limit_of_the_solver_does_not_wrap():
    assert [*map(z3_limit, (0.1, 2**32 - 1, 2**32 + 5, math.inf))] == [1, 2**32 - 1, 0, 0]
    assert run(["bmc", "consensus", "--max-depth", "1", "--max-time", "inf"]) == 0


def test_a_long_chain_of_elif(tmp_path):
    branches = "".join(
        f"        elif v == {i}:\n            self.sent |= {{Write(v)}}\n" for i in range(120)
    )
    text = SPEC.replace(
        "        self.sent |= {Write(v)}\n",
        f"        if v == 120:\n            self.sent = Set()\n{branches}",
    )
    (path := tmp_path / "long.py").write_text(text)
    assert run(["check", str(path), "--workers", "1"]) == 1


def _replay(**options):
    command = [sys.executable, "-m", "ionian", "replay", "docs/figure-8.itf.json"]
    return subprocess.run(command, cwd=ROOT, check=False, timeout=200, **options)


def test_the_output_is_utf8_despite_the_encoding_of_windows():
    done = _replay(capture_output=True, env=os.environ | {"PYTHONIOENCODING": "cp1252"})
    assert done.returncode == 0
    assert "│" in done.stdout.decode("utf-8")


@pytest.mark.needs("linux")
def test_a_full_disk_is_no_internal_error():
    with Path("/dev/full").open("wb") as full:
        assert _replay(stdout=full).returncode == 2
