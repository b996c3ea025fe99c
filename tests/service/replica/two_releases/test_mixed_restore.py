"""A restore beside members of 0.12.0 repeats no fencing token."""

import pytest

from ionian import WrongFolder
from ionian.objects import Lock, Objects
from tests.service.replica.clusters import until, with_cluster
from tests.service.replica.two_releases.mixed_clusters import Mixed

pytestmark = pytest.mark.slow

NODE = """
import sys
from ionian import BlockingReplica
from ionian.objects import Lock, Objects

async def token(home):
    async with Lock(home, "job", seconds=1).hold() as found:
        return found

with BlockingReplica(Objects(), **eval(sys.argv[1])) as replica:
    for line in sys.stdin:
        print(repr(eval(line)), flush=True)
"""


async def token(replica):
    async with Lock(replica, "job", seconds=1).hold() as found:
        return found


async def restore(cluster, *released):
    """Returns the cluster, of which only the members of 0.12.0 run yet."""
    backup = str(cluster.root / "backup")
    await (await cluster.start(5, members=None, join=False, machine=Objects)).backup(backup)
    await cluster.kill(5)
    mixed = Mixed(cluster, NODE)
    cluster.options |= {"from_backup": backup, "election_timeout": 0.5}
    for n in released:
        await mixed.run_release(n)
    for n in released:
        assert await mixed.ask(n, "replica.status().snapshot_index") == 1
    return mixed


@with_cluster
async def test_a_minority_of_0_12_0_joins_with_the_raised_tokens(cluster):
    mixed = await restore(cluster, 3)
    try:
        await cluster.start(1, machine=Objects)
        await until(lambda: "runs Ionian 0.12.0" in cluster[1].status().unreachable[3])
        await cluster.kill(1)  # the folder remembers it
        await cluster.start(1, 2, machine=Objects)
        first = await token(cluster[1])
        assert first > 2**50
        assert await mixed.ask(3, "replica.run(token)") == first + 1
    finally:
        await mixed.stop(3)


@pytest.mark.long
@with_cluster
async def test_a_node_joins_no_majority_of_0_12_0_unless_that_release_has_restored_it(cluster):
    mixed = await restore(cluster, 1, 2)
    try:
        error = await cluster.failure(3, WrongFolder, machine=Objects)
        assert "0.12.0, whose restores repeat fencing tokens" in error
        await mixed.run_release(3)
        assert await mixed.ask(3, "replica.run(token)") == 1
        await mixed.stop(3)
        assert await token(await cluster.start(3, machine=Objects)) == 2
    finally:
        for n in (1, 2, 3):
            await mixed.stop(n)
