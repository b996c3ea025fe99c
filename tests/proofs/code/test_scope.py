"""The scope is closed, the manual states it, and real clusters lie inside it."""

import asyncio
import dataclasses
import multiprocessing
import os
import socket
from contextlib import ExitStack
from fnmatch import fnmatchcase
from functools import partial

import pytest

import ionian.impl.raft
from ionian import Replica
from ionian.cli.main import run
from ionian.generate.proof_scopes import PAGE, PAXOS, RAFT, TRUSTED_BASE, renewed
from ionian.impl.paxos import Acceptor, AcceptorState, Nack
from ionian.impl.raft import Config, Raft, Ready
from ionian.impl.raft.messages import TimeoutNow
from ionian.model_check.prove_code.proving.scope import interface_of
from ionian.proofs.code.paxos.obligations import proof_target
from ionian.proofs.code.raft.scope import FIXED_MEMBERS, is_covered, is_excluded
from tests.proofs.code.editing import Edit, edited, prove_calls

pytestmark = pytest.mark.inside


@pytest.mark.parametrize(("file", "table"), [(PAGE, "assumption"), (TRUSTED_BASE, "not covered")])
def test_the_manual_has_the_scopes(file, table):
    page = file.read_text(encoding="utf-8")
    assert f"\n| for | {table} | note |\n|---|---|---|\n" in page
    assert renewed(page) == page, "run `python -m ionian.generate`"


@pytest.mark.parametrize("scope", [RAFT, FIXED_MEMBERS, PAXOS], ids=["raft", "fixed", "paxos"])
def test_a_scope_names_exactly_the_interface(scope):
    assert scope.unknown_parts() == {}
    parts = [part for part, _ in interface_of(scope.package)]
    patterns = [name for name in scope.names if name not in parts]
    assert [name for name in patterns if not any(fnmatchcase(p, name) for p in parts)] == []


def _new(self, force=False):
    pass


def _wider(self, target: int | None, key: _KEY, rest: int | str | None = None):
    pass


_KEY = bytes | str
_PASSED = dataclasses.make_dataclass("Config", [("solo", dataclasses.InitVar[bool], False)])
_LARGER = dataclasses.make_dataclass("Ready", [("discard", int, 0)], bases=(Ready,))


@pytest.mark.parametrize(
    ("owner", "name", "value", "part"),
    [
        (Raft, "step_down", _new, "Raft.step_down"),
        (Raft, "tick", _new, "Raft.tick(force)"),
        (Raft, "members", property(_new, _new), "Raft.members="),
        (Ready, "__bool__", _new, "Ready.__bool__"),
        (ionian.impl.raft, "reset", _new, "reset"),
        (ionian.impl.raft, "reset", partial(_new), "reset"),
        (Raft, "read", _wider, "Raft.read(target:int|None)"),
        (Raft, "read", _wider, "Raft.read(key:_KEY)"),
        (Raft, "read", _wider, "Raft.read(rest:int|str|None)"),
        (ionian.impl.raft, "Config", _PASSED, "Config.solo"),
        (ionian.impl.raft, "Ready", _LARGER, "Ready.discard"),
    ],
)
def test_a_new_part_of_the_interface_is_unknown(owner, name, value, part, monkeypatch):
    monkeypatch.setattr(owner, name, value, raising=False)
    assert part in RAFT.unknown_parts()


@pytest.mark.parametrize("is_a_message", [False, True])
def test_a_new_record_passes_unless_it_is_a_message(is_a_message, monkeypatch):
    record = dataclasses.make_dataclass("Final", ["ballot"])
    monkeypatch.setattr(ionian.impl.paxos, "Final", record, raising=False)
    if is_a_message:
        monkeypatch.setattr(ionian.impl.paxos, "Message", ionian.impl.paxos.Message | record)
    assert PAXOS._is_a_new_record(PAXOS.unknown_parts()["Final.ballot"]) != is_a_message
    assert not RAFT._is_a_new_record(Ready)


@pytest.mark.slow
def test_raft_may_export_a_message_only_if_that_has_an_obligation(monkeypatch):
    other = dataclasses.make_dataclass("Final", ["term"])
    monkeypatch.setattr(ionian.impl.raft, "Message", ionian.impl.raft.Message | other)
    monkeypatch.setattr(ionian.impl.raft, "TimeoutNow", TimeoutNow, raising=False)
    assert prove_calls("raft", "interface")
    monkeypatch.setattr(ionian.impl.raft, "Final", other, raising=False)
    (doubt,) = prove_calls("raft", "interface").doubts
    assert "`Final.term` is public" in doubt.reason


def test_an_unknown_part_leaves_the_proof_open():
    with edited(Edit("paxos.proposer", "def tick(self)", "def tick(self, *more)")):
        (doubt,) = prove_calls("paxos", "interface").doubts
    assert doubt.reason == "`Proposer.tick(more)` is public, but neither proved nor excluded"
    assert "proofs/code/paxos/scope.py" in doubt.advice


@pytest.mark.long
def test_a_new_value_of_an_option_leaves_the_proof_open():
    with edited(Edit("raft.config", "getattr(self, name) < 1", "getattr(self, name) < 0")):
        (doubt,) = prove_calls("raft", "config").doubts
    assert doubt.reason == "a Config may have values that are neither proved nor excluded"


@pytest.mark.slow
@pytest.mark.parametrize(("name", "value"), [("id", "min(self.voters)"), ("lease_ticks", "50")])
def test_a_config_must_not_leave_the_scope_by_itself(name, value):
    last = "if not 0 <= self.max_drift"
    sets = f"object.__setattr__(self, {name!r}, {value})\n        {last}"
    with edited(Edit("raft.config", last, sets)):
        claim = prove_calls("raft", "config").refuted.counterexample.claim
    assert claim.sentence == f"A Config keeps its `{name}`."


@pytest.mark.slow
def test_a_new_type_of_an_option_leaves_the_proof_open(monkeypatch):
    monkeypatch.setitem(Config.__annotations__, "pre_vote", bool | None)
    (doubt,) = prove_calls("raft", "config").doubts
    assert doubt.reason == "the type of the option `pre_vote` has no shape"


@pytest.mark.slow
def test_a_message_of_a_class_that_no_obligation_receives_is_refuted(monkeypatch):
    monkeypatch.setattr("ionian.impl.paxos.acceptor.Nack", type("Final", (Nack,), {}))
    proof = prove_calls("paxos", "acceptor, Prepare", nodes=1)
    assert "declared classes" in proof.refuted.counterexample.claim.sentence


def _forgets(self):
    self.state = AcceptorState()
    return "an acceptor"


@pytest.mark.slow
def test_to_print_a_node_is_a_call(monkeypatch):
    monkeypatch.setattr(Acceptor, "__str__", _forgets)
    assert prove_calls("paxos", "acceptor, a message for another role", nodes=1).refuted


@pytest.mark.slow
def test_two_ballots_must_not_share_their_set_of_voters(monkeypatch):
    monkeypatch.setattr("ionian.impl.paxos.learner.NOBODY", set(), raising=False)
    with edited(Edit("paxos.learner", "(value, voters | {message.sender})", "(value, NOBODY)")):
        (doubt,) = prove_calls("paxos", "learner, Accepted", nodes=2).doubts
    assert doubt.reason == "Learner._votes holds a container that belongs to others"


def test_a_config_is_covered_or_excluded():
    leased, large = Config(1, (1,), lease_ticks=5), Config(2**63, (1,), dynamic_members=True)
    assert (is_covered(leased), is_excluded(leased)) == (True, False)
    assert (is_covered(large), is_excluded(large)) == (False, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mark", "body", "is_proved"),
    [("@property", "self.reads.pop()", False), ("", "SoftState(self.role, None)", True)],
)
def test_a_new_member_passes_unless_it_has_an_effect(mark, body, is_proved, tmp_path, monkeypatch):
    file = tmp_path / "core.py"
    file.write_text(f"class Raft:\n    {mark}\n    def news(self):\n        return {body}\n")
    made = {}
    exec(
        compile(file.read_text(), file, "exec", dont_inherit=True),
        vars(ionian.impl.raft.core),
        made,
    )
    monkeypatch.setattr(Raft, "news", made["Raft"].news, raising=False)
    assert bool(prove_calls("raft", "interface")) == is_proved


class Nothing:
    def apply(self, command):
        pass

    def snapshot(self):
        return 0

    def restore(self, state):
        pass


def _replica(folder, client, *peers):
    members = dict(zip((1, 3, 2), peers, strict=True))
    asyncio.run(Replica(Nothing(), folder=folder, members=members).start())


def _serve(folder, client, *peers):
    cluster = ",".join(f"m{n}=http://{peer}" for n, peer in enumerate(peers))
    urls = f"--listen-client-urls http://{client} --listen-peer-urls http://{peers[0]}"
    run(f"serve --name m0 --data-dir {folder} --initial-cluster {cluster} {urls}".split())


def _report_the_node(start, folder, addresses, pipe):
    """In a process of its own, which ends before it has a node."""

    def report(self, config, storage, random, tracer=None, clock=None, *, applied=0):
        pipe.send((config, tracer is None))
        os._exit(0)

    Raft.__init__ = report
    start(folder, *addresses)


@pytest.mark.slow
@pytest.mark.parametrize("start", [_replica, _serve])
def test_the_nodes_that_users_run_are_covered(start, tmp_path):
    spawn = multiprocessing.get_context("spawn")
    ours, theirs = spawn.Pipe(duplex=False)
    with ExitStack() as stack:
        ports = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(4)]
        addresses = [f"127.0.0.1:{port.getsockname()[1]}" for port in ports]
        for own in ports[:2]:
            own.close()
        arguments = start, tmp_path / "data", addresses, theirs
        process = spawn.Process(target=_report_the_node, args=arguments)
        process.start()
        stack.callback(process.join)
        stack.callback(process.kill)
        theirs.close()
        assert ours.poll(120)
        config, has_no_tracer = ours.recv()
    assert len(config.voters) == 3
    assert is_covered(config)
    assert config.dynamic_members
    assert config.voters == tuple(sorted(config.voters))
    assert has_no_tracer


def test_a_wildcard_covers_no_method_of_a_message(monkeypatch):
    assert not any("new names" in each for each in proof_target(1).assumptions)
    monkeypatch.setattr(Nack, "deliver_to", lambda self, machine: None, raising=False)
    assert proof_target(1).assumptions[-1].endswith("these new names: Nack.deliver_to")


@dataclasses.dataclass
class Reset:
    machine: object

    def __post_init__(self):
        self.machine.state = None


def test_a_new_record_may_not_change_a_node(monkeypatch):
    monkeypatch.setattr(ionian.impl.paxos, "Reset", Reset, raising=False)
    assert "`Reset.machine` is public" in str(prove_calls("paxos", "interface").doubts)
