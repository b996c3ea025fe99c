"""The folders and backups of every release open whole.

Each sample was written by the commit in its path. Never write one again. The archive of a cluster
has the folders `1`, `2` and `3`, and perhaps a `backup`.
"""

import shutil
from dataclasses import make_dataclass
from decimal import Decimal

import pytest

from benchmarks.archives import STORED, unpack
from ionian import BlockingReplica, Diverged, NotApplied, Outdated, WrongFolder, salvage
from ionian.objects import Dict, Lock, Objects, Queue
from ionian.service.replica.disk import records
from tests.service.replica.clusters import ANY_REPLAY, Journal, items, until, with_cluster
from tests.service.replica.machine.test_defaults import Hundred, Thousand
from tests.service.replica.member.test_changing_classes import Old, journal_of
from tests.service.replica.member.test_other_code import accepted_in
from tests.service.replica.member.test_withdrawn_releases import SECOND, jobs
from tests.service.replica.two_releases.bank_program import Bank, Deposit, Rights
from tests.service.replica.two_releases.mixed_clusters import assert_equal_states

pytestmark = pytest.mark.needs("replicas")

BANKS = {
    "0.3.0": "d62713c0",
    "0.4.0": "e79ec7dc",
    "0.5.0": "ca3ebfdc",
    "0.6.0": "178ef6a1",
    "0.7.0": "feb7b7e4",
    "0.8.0": "5bfc5f04",
    "0.9.0": "3d705152",
    "0.10.0": "3925216b",
    "0.11.0": "a765f0b5",
    "0.12.0": "020426a6",
}
each_bank = pytest.mark.parametrize("commit", BANKS.values(), ids=BANKS)
DEPOSITS = [Deposit("in the snapshot"), Deposit("in the log", Decimal(7), Rights.READ)]
COMMANDS = [f"command {number}" for number in range(60)]
Noted = make_dataclass("Deposit", [("note", str, "")], bases=(Deposit,), frozen=True)


class NotedBank(Bank):
    replicated_types = (Noted,)


class Odd(Journal):
    def apply(self, command):
        result = super().apply(command)
        return "odd" if command == "last" else result


async def assert_whole_bank(node, deposits=DEPOSITS):
    """The snapshot has the jobs a to c and the lock `held`. The log takes job a, then a lock."""
    assert await node.read(lambda bank: list(bank.deposits)) == deposits
    assert await Dict(node, "names").items() == {"first": 1, "second": (2, 3)}
    assert await Queue(node, "jobs", Deposit).size() == 2
    with pytest.raises(NotApplied, match="the lock 'held' is held"):
        await Lock(node, "held").acquire(timeout=0)
    assert await Lock(node, "held").renew(1)


@each_bank
@with_cluster
async def test_a_cluster_continues_while_a_member_is_still_down(cluster, commit):
    unpack(STORED / commit / "bank-cluster.tar.xz", cluster.root)
    node = await cluster.start(1, 2, machine=Bank)
    await assert_whole_bank(node)
    async with Lock(node, "expiring").hold() as token:
        assert token == 4
    await node.submit(Deposit("new"))
    await assert_whole_bank(await cluster.start(3, machine=Bank), [*DEPOSITS, Deposit("new")])
    await assert_equal_states(cluster)


@each_bank
@pytest.mark.parametrize("is_salvaged", [False, True], ids=["backup", "salvaged"])
@with_cluster
async def test_a_backup_opens(cluster, commit, is_salvaged):
    stored = cluster.folder("stored")
    unpack(STORED / commit / "bank-cluster.tar.xz", stored)
    backup = stored / ("salvaged" if is_salvaged else "backup")
    if is_salvaged:
        salvage(Bank(), stored / "1", backup)
    node = await cluster.start(1, machine=Bank, members=None, from_backup=backup)
    await assert_whole_bank(node)
    async with Queue(node, "jobs", Deposit).take(seconds=0.5) as item:
        assert item == Deposit("b")


@with_cluster
async def test_a_claim_that_was_refused_for_a_member_of_0_3_0_stays_refused(cluster):
    """Nodes 1 and 2 of the bank of 0.3.0 have run 0.12.0, while node 3 was down.

    So the log has a claim with an owner, which has failed, and then one without.
    """
    unpack(STORED / "020426a6" / "member-of-0.3.0.tar.xz", cluster.root)
    await cluster.start(1, 2, 3, machine=Bank)
    for node in cluster.values():
        await assert_whole_bank(node, [*DEPOSITS, Deposit("while node 3 is down")])
    claims = await cluster[3].read(lambda bank: bank.snapshot()[0][2]["lock", "second lock"])
    assert claims == {4: (b"", 3600, 0)}
    ask = cluster[3]._machine.query  # as a caller of 0.12.0 does that takes claims without owners
    assert ask(("item", "lock", "second lock", 4)) == b""
    assert ask(("chance", "lock", "second lock")) == [False, 4, pytest.approx(3600, abs=300), 4, 0]
    assert [ask(("is_free_or_newer", "lock", "second lock", n)) for n in (3, 4)] == [True, False]
    await assert_equal_states(cluster)


def replays_first_forms(node):
    driver = node._driver
    is_due = driver.snapshot_machine._demanded > driver.log.snapshot_index
    return is_due or driver.applier.sessions.reading.fragile_index


@with_cluster
async def test_the_classes_may_change_once_the_entries_of_0_3_0_are_compacted(cluster):
    """Their results are compared by position, so each node takes a snapshot by itself."""
    unpack(STORED / "d62713c0" / "bank-cluster.tar.xz", cluster.root)
    await cluster.start(1, 2, 3, machine=Bank)
    for node in cluster.values():
        await node.submit(Deposit("new"))
    await until(lambda: not any(map(replays_first_forms, cluster.values())))
    await cluster.kill(1, 2, 3)
    await cluster.start(1, 2, 3, machine=NotedBank, accept_replay=ANY_REPLAY)
    for node in cluster.values():
        assert (await node.submit(Noted("last", note="new")))[0].note == "new"


@with_cluster
async def test_nodes_of_0_2_0_compare_their_results_although_snapshots_lack_digests(cluster):
    unpack(STORED / "195e72b9" / "journal-cluster.tar.xz", cluster.root)
    await cluster.start(1, 2)
    await cluster.start(3, machine=Odd)
    assert await cluster.agreed() == COMMANDS
    await cluster[1].submit("last")
    with pytest.raises(Diverged, match="node 3 differs from the majority"):
        await cluster.pop(3).wait_stopped()


def test_a_backup_of_0_2_0_opens(tmp_path):
    unpack(STORED / "195e72b9" / "journal-cluster.tar.xz", tmp_path)
    options = {"folder": tmp_path / "new", "from_backup": tmp_path / "backup"}
    with BlockingReplica(Journal(), **options) as replica:
        assert replica.read(items) == COMMANDS


@with_cluster
async def test_a_field_that_is_added_after_0_4_0_keeps_its_first_default(cluster, caplog):
    unpack(STORED / "e79ec7dc" / "notes-cluster.tar.xz", cluster.root)
    await cluster.start(1, 2, 3, machine=journal_of(Hundred))
    await cluster[1].submit(Hundred(text="a"))
    await until(lambda: not cluster[1]._driver.applier.sessions.reading.defaults.unrecorded())
    await cluster.kill(1, 2, 3)
    await cluster.start(1, 2, 3, machine=journal_of(Thousand))
    for node in cluster.values():
        notes = [(note.text, note.limit) for note in await node.read(items)]
        assert notes == [("of the release", 100), ("a", 100)]
    assert "changed before" not in caplog.text


@with_cluster
async def test_a_default_that_changed_before_it_was_recorded_is_reported(cluster, caplog):
    """Release 0.4.0 has stored one note without `limit`, and then one with the default 100."""
    unpack(STORED / "e79ec7dc" / "added-field-cluster.tar.xz", cluster.root)
    await cluster.start(1, 2, 3, machine=journal_of(Thousand))
    await cluster[1].submit(Thousand(text="a"))
    assert "the default of Note.limit changed before Ionian recorded defaults" in caplog.text


def users(is_admin):
    return journal_of(make_dataclass("User", [("name", str), ("is_admin", bool, is_admin)]))()


def version_of(folder):
    return records.version_in((folder / "raft-log").read_bytes())


@pytest.mark.parametrize("source", ["folder", "backup"])
def test_the_record_of_a_withdrawn_release_is_reported(tmp_path, caplog, source):
    options = {"folder": tmp_path / "node"}
    if source == "folder":
        shutil.copytree(STORED / "ca3ebfdc" / "withdrawn-default", tmp_path / "node")
    else:
        options["from_backup"] = STORED / "ca3ebfdc" / "withdrawn-default.backup"
    with BlockingReplica(users(is_admin=False), **options) as replica:
        assert [user.is_admin for user in replica.read(items)] == [True, True]
    assert "User.is_admin is False here, but old data without that field gets True" in caplog.text


def test_a_folder_gets_version_3_only_once_a_default_has_changed(tmp_path):
    folder = shutil.copytree(STORED / "ca3ebfdc" / "withdrawn-default", tmp_path / "node")
    for is_admin, version in ((True, 2), (False, 3), (True, 3)):
        with BlockingReplica(users(is_admin), folder=folder) as replica:
            replica.submit(None)
        assert version_of(folder) == version


def test_a_cluster_that_a_retired_default_has_stopped_is_told_how_to_recover(tmp_path):
    folder = shutil.copytree(STORED / "ca3ebfdc" / "retired-default", tmp_path / "node")
    with pytest.raises(Outdated, match=r"default of Job\.status .*'DRAFT'.*put back"):
        salvage(SECOND(), folder, tmp_path / "backup")
    recovered = jobs("DRAFT OPEN", "OPEN")()
    salvage(recovered, folder, tmp_path / "backup")
    assert [job.status.name for job in recovered.items] == ["OPEN", "DRAFT"]


@pytest.mark.parametrize("source", ["folder", "backup"])
@pytest.mark.parametrize("commit", ["178ef6a1", "5bfc5f04"], ids=["0.6.0", "0.8.0"])
def test_the_notes_of_a_single_node_open(tmp_path, commit, source):
    if commit == "178ef6a1":
        shutil.copytree(STORED / commit / "notes", tmp_path / "notes")
        shutil.copy(STORED / commit / "notes.backup", tmp_path)
    else:
        unpack(STORED / commit / "notes.tar.xz", tmp_path)
    options = {"folder": tmp_path / "notes"}
    if source == "backup":
        options = {"folder": tmp_path / "new", "from_backup": tmp_path / "notes.backup"}
    with BlockingReplica(journal_of(Old)(), **options) as replica:
        assert replica.read(items) == [Old(text="in the snapshot"), Old(text="in the log", size=2)]


JOURNAL_OF_0_14 = ["in the snapshot", "last"]


def test_a_single_node_of_0_14_0_replays_only_if_that_is_accepted(tmp_path):
    def read(name, **options):
        with BlockingReplica(Journal(), folder=tmp_path / name, **options) as replica:
            return replica.read(items)

    unpack(STORED / "26ffad75" / "journals.tar.xz", tmp_path)
    assert read("closed") == JOURNAL_OF_0_14
    with pytest.raises(Diverged, match=r"previous code and Ionian 0\.14") as error:
        read("killed")
    assert read("killed", accept_replay=accepted_in(error.value)) == JOURNAL_OF_0_14


@with_cluster
async def test_killed_nodes_of_0_14_0_get_the_snapshot_of_a_peer(cluster):
    """Only the snapshot of node 1 has the last command."""
    unpack(STORED / "26ffad75" / "journals.tar.xz", cluster.root)
    await cluster.start(2, 3)
    assert all("waits for the snapshot" in node.status().error for node in cluster.values())
    await cluster.start(1)
    assert await cluster.agreed() == JOURNAL_OF_0_14


@with_cluster
async def test_a_folder_of_0_7_0_stays_quarantined_and_has_its_command(cluster):
    """It is node 3 of three, and has booked 99 for the command 100."""
    unpack(STORED / "feb7b7e4" / "quarantined-node.tar.xz", cluster.folder(3))
    await cluster.start(3)
    assert "stopped for its state" in cluster[3].status().error
    await cluster.pop(3).close()
    journal = Journal()
    with pytest.raises(Diverged, match="had another state than the majority"):
        salvage(journal, cluster.folder(3), cluster.root / "backup")
    assert journal.items == [100]


@with_cluster
async def test_a_folder_that_0_12_0_has_restored_keeps_its_tokens_and_its_command_line(cluster):
    """Its backup has the token 1, and it has issued the token 2 again. It has no checksums."""
    unpack(STORED / "020426a6" / "restored.tar.xz", cluster.root)
    options = {"folder": cluster.root / "objects", "members": None, "machine": Objects}
    for expected in (3, 4):
        node = await cluster.start(1, from_backup=cluster.root / "deleted", **options)
        async with Lock(node, "job", seconds=2).hold() as token:
            assert token == expected
        await cluster.kill(1)
    with pytest.raises(WrongFolder, match="is not that backup"):
        await cluster.start(1, from_backup=cluster.root / "saved.db", **options)
    await cluster.start(1, from_backup=cluster.root / "backup", **options)
