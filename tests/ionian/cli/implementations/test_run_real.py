"""`ionian run raft --real` passes the runtime, and each of its checks can fail."""

import json
import sys
import tempfile

import psutil
import pytest

from ionian.cli.main import run
from ionian.service.replica.testing import processes

pytestmark = pytest.mark.needs("replicas")


@pytest.fixture
def real(tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))

    def real(*options):
        before = set(psutil.Process().children())
        status = run(
            [
                "run",
                "raft",
                "--duration",
                "1",
                *options,
                "--real",
                "--json",
                str(tmp_path / "run.json"),
            ]
        )
        assert set(psutil.Process().children()) <= before
        assert len(list(tmp_path.glob("ionian-real-*"))) == (status != 0)
        return status, json.loads((tmp_path / "run.json").read_text())[0]

    return real


@pytest.mark.slow
def test_a_short_run_with_every_fault(real, tmp_path, capsys):
    status, found = real("--history", str(tmp_path / "history"))
    assert (status, found["history"], found["trace"]) == (0, "linearizable", "valid")
    assert set(found["faults"]) == {"crash", "outage", "pause", "partition", "members"}
    assert found["kills"] >= 5
    assert max(map(len, capsys.readouterr().out.splitlines())) <= 80
    assert run(["linearize", str(tmp_path / "history"), "--model", "register"]) == 0


BUGS = {
    "applied it 2 times": (
        "apply = Store.apply; Store.apply = lambda s, c: (apply(s, c), apply(s, c))[0]"
    ),
    "NOT LINEARIZABLE": (
        "right = Store.evaluate; Store.evaluate = lambda *a: "
        "(right(*a)[0], -1 if a[1] == 'read' else right(*a)[1])"
    ),
    "INVALID": "from ionian.service.replica.disk import log; right = log._change; "
    "log._change = lambda w: right(log.HardState(w.current_term) if type(w) is "
    "log.HardState else w)",
    "ended by itself": "Store.apply = lambda *_: bytes(1 << 60)",
}


@pytest.mark.slow
@pytest.mark.parametrize("finding", BUGS)
def test_a_bug_is_found(real, monkeypatch, capsys, finding):
    module = "ionian.service.replica.testing.node_process"
    program = f"from {module} import *; {BUGS[finding]}; asyncio.run(main())"
    monkeypatch.setattr(processes, "PROGRAM", (sys.executable, "-c", program))
    status, _ = real("--nodes", "1", "--faults", "crash")
    assert status == 1
    assert finding in capsys.readouterr().out


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("paxos --real", "only raft"),
        ("raft --kills 3", "add --real"),
        ("raft --real --leases", "for simulated runs"),
        ("raft --faults torn-write --real", "some of crash, outage, pause"),
        ("raft --real --faults pause --kills 1", "needs crash or outage"),
        ("raft --real --nodes 15", "at most 14"),
    ],
)
def test_wrong_options(capsys, words, message):
    assert run(["run", *words.split()]) == 2
    assert message in " ".join(capsys.readouterr().err.split())
