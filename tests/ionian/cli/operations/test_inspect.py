"""`ionian inspect` shows a folder or a running node, and changes nothing."""

import asyncio
import json
from functools import partial

import pytest
import trustme

from ionian.cli.main import run
from tests.service.replica.clusters import PATIENCE, files_in, until, with_cluster
from tests.service.replica.network.test_network import certified


async def inspect(capsys, *words):
    status = await asyncio.to_thread(run, ["inspect", *map(str, words)])
    printed = capsys.readouterr()
    return status, " ".join((printed.out + printed.err).split())


@with_cluster
async def test_a_folder_of_a_running_or_damaged_node(cluster, capsys):
    replica = await cluster.start(1, members={1: cluster.addresses[1]}, cluster="blue\x1b")
    await replica.submit(1)
    await replica.snapshot()
    await replica.add_member(4, cluster.addresses[4], learner=True)
    folder = cluster.folder(1)
    status, text = await inspect(capsys, folder, "--json", cluster.root / "found.json")
    members = f"voter 1: {cluster.addresses[1]} learner 4: {cluster.addresses[4]}"
    assert text == (
        f"node 1 of the cluster 'blue\\x1b': term 1, voted for node 1 {members} snapshot: "
        "up to index 2 log: indexes 3 to 3 damage: none"
    )
    assert (
        status,
        json.loads((cluster.root / "found.json").read_text())["stored"]["learners"],
    ) == (0, [4])

    await cluster.kill(1)
    (snapshot,) = folder.glob("snapshot-*")
    log = folder / "raft-log"
    for file, content, expected, finding in [
        (log, log.read_bytes()[:-5], 0, "unfinished write"),
        (snapshot, snapshot.read_bytes()[:-1], 1, "is damaged"),
        (log, b"?" + log.read_bytes(), 1, "raft-log is damaged"),
    ]:
        file.write_bytes(content)
        before = files_in(folder)
        status, text = await inspect(capsys, folder)
        assert (status, finding in text, files_in(folder)) == (expected, True, before)
    log.unlink()
    assert "is missing" in (await inspect(capsys, folder))[1]


@with_cluster
async def test_the_folder_of_a_quarantined_node(cluster, capsys):
    replica = await cluster.start(1, members=None)
    await replica.submit(1)
    replica._driver.quarantine.impose(2, is_releasable=True)
    await cluster.kill(1)
    status, text = await inspect(capsys, cluster.folder(1))
    assert status == 1
    assert "quarantined: its state differed from the majority's at index 2 next: " in text


@pytest.mark.parametrize("with_tls", [False, True])
@with_cluster
async def test_a_running_node(cluster, capsys, with_tls):
    authority = trustme.CA()
    tls = certified(cluster.folder("tls"), authority, authority)
    flags = [
        "--cert-file",
        tls.certificate,
        "--key-file",
        tls.key,
        "--trusted-ca-file",
        tls.authority,
    ] * with_tls
    await cluster.start(1, 2, tls=tls if with_tls else None)
    await cluster[2].submit(1)
    await until(lambda: 1 not in cluster[2].status().unreachable)
    status, text = await inspect(
        capsys, cluster.addresses[2], *flags, "--json", cluster.root / "found.json"
    )
    assert (status, json.loads((cluster.root / "found.json").read_text())["id"]) == (1, 2)
    for fact in (
        f"{cluster.addresses[1]}, answered",
        f"{cluster.addresses[3]}, unreachable",
        "snapshot: none",
        "last sync: ",
    ):
        assert fact in text
    await cluster[2].remove_member(3)
    assert (await inspect(capsys, cluster.addresses[2], *flags))[0] == 0


@with_cluster
async def test_a_removed_node_says_that_it_may_stop(cluster, capsys):
    await cluster.start(1, 2, 3)
    await cluster[1].submit("first")
    _, report = await inspect(capsys, cluster.addresses[3])
    assert "may stop" not in report
    await cluster[1].remove_member(3)
    await until(lambda: cluster[3].status().may_stop)
    _, report = await inspect(capsys, cluster.addresses[3])
    assert report.endswith("problem: the node is no longer a member removed; this node may stop")


@with_cluster
async def test_bad_input(cluster, capsys):
    for words, message in [
        ([cluster.root], "has no file raft-log"),
        ([cluster.root / "missing"], "neither a folder nor an address"),
        ([cluster.addresses[1]], "name a running node"),
        (["node.invalid:1"], "--trusted-ca-file, or --insecure"),
        ([cluster.addresses[1], "--key-file", __file__], "all three"),
        (
            [
                cluster.addresses[1],
                "--key-file",
                __file__,
                "--cert-file",
                __file__,
                "--trusted-ca-file",
                __file__,
            ],
            "cannot load",
        ),
    ]:
        status, text = await inspect(capsys, *words)
        assert (status, message in text) == (2, True), text
    assert not list(cluster.root.iterdir())


@with_cluster
async def test_a_comparison_of_the_states(cluster, capsys):
    await cluster.start(1, 2, election_timeout=1)
    await cluster[1].submit("a")
    await until(lambda: all(node.status().unreachable.keys() == {3} for node in cluster.values()))
    attempt = partial(inspect, capsys, cluster.addresses[1], "--compare", "--max-time", PATIENCE)

    async def compare(*words):
        while (found := await attempt(*words))[0] == 3:
            pass  # a busy machine has made node 2 unreachable
        return found

    status, text = await compare("--may-pause")
    assert (status, "unknown for node 3; nodes 1 and 2 have the same state" in text) == (0, True)
    assert "not compared: node 3, since it is unreachable" in text
    assert "start it or repair its connection" in text
    await cluster[2].read(lambda journal: journal.items.append("stray"))
    status, text = await compare("--may-pause", "--json", cluster.root / "found.json")
    assert (status, "node 1 versus node 2" in text) == (1, True)
    found = json.loads((cluster.root / "found.json").read_text())
    assert (found["groups"], found["answer"]) == ([[1], [2]], "different")
    await cluster[2].read(lambda journal: journal.items.append(object()))
    assert (await attempt())[0] == 3
    for words in ((cluster.folder(1), "--compare"), (cluster.addresses[1], "--may-pause")):
        assert (await inspect(capsys, *words))[0] == 2
