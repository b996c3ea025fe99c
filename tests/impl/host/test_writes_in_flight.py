"""What a node has acknowledged stays on its disk, whatever arrives while it writes."""

from contextlib import closing
from itertools import permutations

import pytest

from examples.file_storage import FileStorage
from ionian.impl import multi_paxos, paxos
from ionian.impl.host import MultiPaxosHost, PaxosHost, RaftHost
from ionian.impl.paxos import Ballot
from ionian.impl.raft import Config, Entries
from ionian.impl.raft.messages import AppendEntries
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.disk.log import NAME, Log
from tests.service.replica.disk.test_disk import LogStorage

IDS = (1, 2, 3)


@pytest.mark.needs("replicas")
def test_a_replicas_log_opens_after_two_replaced_writes_and_a_compaction(tmp_path):
    with closing(LogStorage(tmp_path, node=3)) as storage:
        host = RaftHost(Config(3, IDS), lambda _: 0, disk=storage.log)
        host.receive(AppendEntries(1, 1, 3, 0, 0, Entries(1, [1, 1], [b"", b"a"]), 1, 0))
        for term, leader in ((2, 2), (3, 1)):
            host.begin_write()
            host.receive(AppendEntries(term, leader, 3, 1, 1, Entries(2, [term], [b""]), 1, 0))
            host.finish_write()
        host.compact(1)
        host.begin_write()
        host.finish_write()
    with closing(Folder(tmp_path)) as folder:
        assert Log(folder).storage.entries(2, 2).terms == [3]


@pytest.mark.needs("replicas")
@pytest.mark.parametrize(("storage", "file"), [(LogStorage, NAME), (FileStorage, "journal")])
def test_the_shipped_storages_write_entries_all_or_nothing(storage, file, tmp_path):
    """So a node that wrote acknowledged entries again did not lose them on these."""
    commands = [b"a", b"b", b"c"]
    with closing(storage(tmp_path)) as opened:
        opened.append(Entries(1, [1, 1, 1], commands))
        opened.sync()
        start = len((tmp_path / file).read_bytes().rstrip(b"\0"))
        opened.append(Entries(1, [1, 1, 2], commands))
        opened.sync()
    data = (tmp_path / file).read_bytes().rstrip(b"\0")
    found = set()
    for end in range(start, len(data) + 1):
        (tmp_path / file).write_bytes(data[:end])
        with closing(storage(tmp_path)) as opened:
            found.add(tuple(opened.entries(1, opened.last_index()).terms))
    assert found == {(1, 1, 1), (1, 1, 2)}


def torn_after_a_busy_write(make_host, requests):
    """One request is being written while the others arrive. A crash tears the next write."""
    for first, *others in permutations(requests):
        for surviving in range(6):
            host = make_host()
            host.receive(first)
            host.begin_write()
            for request in others:
                host.receive(request)
            replies = host.finish_write()
            host.begin_write()
            host.crash(surviving)
            host.restart()
            yield host.disk.storage, replies


@pytest.mark.inside
def test_multi_paxos_keeps_each_acknowledged_vote_or_a_higher_one():
    requests = [
        multi_paxos.Accept(Ballot(1, 1), 1, 3, 1, [b"a", b"b", b"c"], 1),
        multi_paxos.Accept(Ballot(2, 2), 2, 3, 3, [b"d"], 2),
        multi_paxos.Accept(Ballot(3, 1), 1, 3, 2, [b"b", b"c"], 2),
    ]
    config = multi_paxos.Config(3, IDS)
    runs = torn_after_a_busy_write(lambda: MultiPaxosHost(config, lambda _: 0), requests)
    for storage, [reply] in runs:
        ballots = {vote.slot: vote.ballot for vote in storage.log.votes_from(1)}
        assert storage.max_bal >= reply.ballot
        for slot in range(reply.first_slot, reply.last_slot + 1):
            assert ballots[slot] >= reply.ballot


def test_paxos_keeps_each_promise_and_each_vote_or_a_higher_one():
    requests = [
        paxos.Accept(Ballot(1, 1), 1, 3, b"a"),
        paxos.Prepare(Ballot(2, 2), 2, 3),
        paxos.Accept(Ballot(3, 1), 1, 3, b"b"),
    ]
    config = paxos.Config(3, IDS, IDS, ())
    runs = torn_after_a_busy_write(lambda: PaxosHost(config, lambda _: 0), requests)
    for storage, [reply] in runs:
        assert storage.acceptor.max_bal >= reply.ballot
        if isinstance(reply, paxos.Accepted):
            assert storage.acceptor.max_vote.ballot >= reply.ballot
