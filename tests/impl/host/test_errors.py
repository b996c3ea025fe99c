"""An error that leaves anything half done takes a host down. A refusal does not."""

import pytest

from ionian.impl import multi_paxos, paxos, raft
from ionian.impl.host import CommandLog, HostDown, MultiPaxosHost, PaxosHost, RaftHost
from ionian.impl.raft.messages import InstallSnapshot

HOSTS = {
    "raft": lambda: RaftHost(raft.Config(1, (1,)), lambda _: 0),
    "multi-paxos": lambda: MultiPaxosHost(multi_paxos.Config(1, (1,)), lambda _: 0),
    "paxos": lambda: PaxosHost(paxos.Config(1, (1,), (1,), (1,)), lambda _: 0),
}


def fail(*_):
    raise OSError("no space left")


def work(host):
    while host.has_work():
        for message in host.begin_write() + host.finish_write():
            host.receive(message)


def settled(host):
    for _ in range(40):
        host.tick()
        work(host)
    return host


def goes_down(host, action, error=OSError):
    with pytest.raises(error):
        action()
    with pytest.raises(HostDown):
        host.tick()


@pytest.mark.parametrize("error", [OSError, KeyboardInterrupt])
@pytest.mark.parametrize(
    ("name", "start"), [("raft", "restart"), ("multi-paxos", "restart"), ("multi-paxos", "resume")]
)
def test_half_a_batch_is_not_applied_again(name, start, error):
    host = settled(HOSTS[name]())

    def apply(command):
        CommandLog.apply(host.machine, command)
        if command == b"b":
            raise error

    host.machine.apply = apply
    host.propose_batch([b"a", b"b", b"c"])
    goes_down(host, lambda: work(host), error)
    getattr(host, start)()
    assert settled(host).machine.commands == [b"a", b"b", b"c"]


@pytest.mark.parametrize("name", HOSTS)
@pytest.mark.parametrize("failing", ["machine.apply", "disk.write", "disk.sync"])
def test_an_error_on_the_way_of_a_command(name, failing):
    host = settled(HOSTS[name]())
    part, method = failing.split(".")
    setattr(getattr(host, part), method, fail)
    host.propose(b"a")
    goes_down(host, lambda: work(host))


@pytest.mark.inside
@pytest.mark.parametrize("failing", [(CommandLog, "snapshot"), (raft.MemoryStorage, "compact")])
def test_an_error_in_a_compaction(failing, monkeypatch):
    host = settled(HOSTS["raft"]())
    monkeypatch.setattr(*failing, fail)
    goes_down(host, lambda: host.compact(host.applied_index))


def test_an_error_in_the_restoring_of_a_snapshot():
    host = RaftHost(raft.Config(1, (1, 2)), lambda _: 0)
    host.machine.restore = fail
    host.receive(InstallSnapshot(1, 2, 1, raft.Snapshot(3, 1, b"a"), 0))
    goes_down(host, lambda: work(host))
    host.restart()
    assert host.machine.commands == [b"a"]


@pytest.mark.inside
def test_a_node_whose_storage_fails_does_not_become_half_a_leader(monkeypatch):
    host = settled(HOSTS["raft"]())
    host.crash()
    host.restart()
    monkeypatch.setattr(raft.MemoryStorage, "entries", fail)
    goes_down(host, lambda: settled(host))


@pytest.mark.parametrize("name", HOSTS)
def test_a_refusal_has_no_effect(name):
    host = settled(HOSTS[name]())
    with pytest.raises((raft.MessageError, paxos.MessageError)):
        host.receive("no message")
    with pytest.raises((raft.UsageError, paxos.UsageError)):
        host.propose("no bytes")
    host.propose(b"a")
    assert set(settled(host).machine.commands) == {b"a"}


def test_a_second_write_of_paxos_keeps_the_messages_of_the_first():
    host = HOSTS["paxos"]()
    host.propose(b"a")
    host.begin_write()
    host.begin_write()
    assert host.finish_write()


def test_a_disk_that_drops_a_write_takes_a_raft_host_down():
    host = settled(HOSTS["raft"]())
    host.disk.write = lambda _: None
    host.propose(b"lost")
    goes_down(host, lambda: work(host), raft.UsageError)
    assert host.machine.commands == []
