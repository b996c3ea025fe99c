"""The commands and the Python of the READMEs of the preview and 0.1.0 run."""

import shlex
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.needs import link_or_copy

SMALL = "--nodes 2 --terms 1 --index 1"
ETCD, CONSUL = "tests/data/etcd/crash-1.ndjson.gz", "tests/data/consul/stale-commit.ndjson.gz"
BREAK_PAXOS = (
    'check paxos --acceptors 3 --ballots 2 --without "keep the promise" --itf trace.itf.json'
)
VOTE_TWICE = 'check raft --nodes 3 --terms 1 --index 1 --without "vote once per term" --symmetry'
VIOLATING = {BREAK_PAXOS, VOTE_TWICE, f"trace validate {CONSUL}"}
READERS = {"trace.itf.json": "replay", "run.ndjson": "trace validate"}

# With the options that make a command quick. None: it runs in the long tests only.
COMMANDS = {
    # the preview
    "list": "",
    "check raft": SMALL,
    "check raft --help": "",
    VOTE_TWICE: "",
    BREAK_PAXOS: "",
    "break raft": None,
    "break paxos": None,
    "prove paxos": None,
    "prove raft": None,
    "refine paxos voting": "--ballots 1 --engine interpreter",
    "simulate raft --nodes 3 --seed 7 --walks 100000": "--walks 2 --engine interpreter",
    "graph paxos --acceptors 2 --ballots 1 -o paxos.graphml": "",
    "export tla paxos --refines voting -o out": "",
    "refine impl raft --seeds 5 --nodes 5": None,
    "refine impl paxos": None,
    "refine impl multi-paxos": None,
    "run raft --runs 3": "--seconds 1",
    "latency --topology three-zones --nodes 3 --no-jitter": "--operations 1 --crashes 1",
    "run raft --seed 7 --trace run.ndjson": "--seconds 1 --clients 1",
    f"trace validate {ETCD}": "",
    # 0.1.0, besides some of the above
    'break raft --rule "vote once per term"': None,
    'break raft --rule "commit only entries of the current term" --html run.html': None,
    "latency": "--operations 1 --crashes 1",
    "latency --nodes 5 --election-timeout 5000 --fsync 2": "--operations 1 --crashes 1",
    f"trace validate {CONSUL}": "",
    "refine impl raft": None,
    "check elections": None,
}
QUICK = [(command, more) for command, more in COMMANDS.items() if more is not None]
AS_SHOWN = [
    pytest.param(command, "", marks=pytest.mark.long)
    for command, more in COMMANDS.items()
    if more != ""
]


@pytest.mark.slow
@pytest.mark.parametrize(("command", "more"), QUICK + AS_SHOWN)
def test_a_command_ends_as_it_did(command, more, tmp_path, monkeypatch):
    link_or_copy(tmp_path / "tests", Path(__file__).parents[1])
    monkeypatch.chdir(tmp_path)
    assert run(shlex.split(f"{command} {more}")) == (command in VIOLATING)
    for file, reader in READERS.items():
        if file in command:
            assert run([*reader.split(), file]) == 0


def test_the_python_of_the_preview():
    from model_check import assert_holds, check
    from spec.language import Scope
    from spec.paxos import Paxos

    result = check(Paxos(Scope(acceptor=3, ballot=2, value=2), without=("keep the promise",)))
    assert (result.verdict, result.property) == ("violated", "agreement")
    assert len(result.trace.steps) == 12

    protocol = Paxos(Scope(acceptor=3, ballot=2, value=2))
    state = protocol.initial_states()[0]
    step = protocol.enabled(state)[0]
    assert state.diff(protocol.step(state, step))
    assert_holds(Paxos, Scope(acceptor=3, ballot=2, value=2), symmetry=True)


def test_the_python_of_0_1_0():
    from ionian import Scope, assert_holds
    from spec.paxos import Paxos

    assert_holds(Paxos, Scope(acceptor=3, ballot=2, value=2), symmetry=True)
