"""A peer whose handshake shows a release before 0.12.0 is refused.

`handshakes.json` has the first bytes that node 3 of each release has sent to node 1. Never write
them again.
"""

import asyncio
import json
from contextlib import asynccontextmanager, closing, suppress
from pathlib import Path

import pytest

from ionian import NotApplied, discover
from ionian.service.replica.network import frames, old_peers
from ionian.service.replica.roster import LEVEL_OF_0_12, Reader, Roster
from tests.ionian.cli.operations.test_inspect import inspect
from tests.service.replica.clusters import until, with_cluster

HANDSHAKES = json.loads(Path(__file__).with_name("handshakes.json").read_text())
REFUSAL = "node 3 runs a release of Ionian before 0.12.0; upgrade it to 0.12.0 first"
each_refused = pytest.mark.parametrize("release", ["0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0"])


async def greet(release, reader, writer):
    """Send the handshake, and wait until the other end closes the connection."""
    with closing(writer), suppress(ConnectionError):
        writer.write(bytes.fromhex(HANDSHAKES[release]))
        await reader.read()


@asynccontextmanager
async def listening_as_node_3(cluster, release):
    host, port = cluster.addresses[3].split(":")
    with closing(await asyncio.start_server(lambda *ends: greet(release, *ends), host, port)):
        yield


async def dial_node_1(cluster, release):
    await greet(release, *await asyncio.open_connection(*cluster.addresses[1].split(":")))


@each_refused
@with_cluster
async def test_a_peer_that_dials_is_refused(cluster, caplog, release):
    node = await cluster.start(1)
    await dial_node_1(cluster, release)
    await until(lambda: REFUSAL in caplog.text)
    assert "closed a connection" in caplog.text
    assert 3 not in node._driver.admission.roster.folders


@each_refused
@with_cluster
async def test_a_peer_that_is_dialed_is_refused_and_the_majority_works(cluster, caplog, release):
    async with listening_as_node_3(cluster, release):
        await cluster.start(1, 2)
        await until(lambda: cluster[1].status().unreachable.get(3) == REFUSAL)
        assert REFUSAL in caplog.text
        assert await cluster[1].submit("command") == 1
        assert 3 not in cluster[1]._driver.admission.roster.folders


@with_cluster
async def test_a_new_node_and_a_visitor_are_told_the_same(cluster, capsys):
    async with listening_as_node_3(cluster, "0.6.0"):
        members = {n: cluster.addresses[n] for n in (3, 4)}
        with pytest.raises(NotApplied, match=REFUSAL):
            await cluster.start(4, members=members, timeout=1)
        with pytest.raises(NotApplied, match=REFUSAL):
            await discover(cluster.addresses[3])
        status, text = await inspect(capsys, cluster.addresses[3])
        assert (status, REFUSAL in text) == (2, True)


@with_cluster
async def test_a_peer_of_0_12_0_is_admitted(cluster):
    node = await cluster.start(1)
    dialing = asyncio.create_task(dial_node_1(cluster, "0.12.0"))
    await until(lambda: 3 in node._driver.admission.met)
    await cluster.kill(1)
    await dialing


@pytest.mark.parametrize(
    "roster",
    [
        Roster("", (), "", 4, 0, {4: "folder"}, {}),
        Roster("", (1, 2), "", 2, 1, {}, {}, level=LEVEL_OF_0_12),
        Roster("", (1, 2), "", 2, 1, {}, {}, level=LEVEL_OF_0_12, readers={1: Reader(1, b"")}),
    ],
    ids=["joining", "no reader fits", "a reader from an old folder"],
)
def test_the_unusual_rosters_of_0_12_0_pass(roster):
    assert old_peers.refusal(frames.encode(frames.Handshake(roster, 1, has_log=False))) == ""
