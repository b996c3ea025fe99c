"""Each value of `raft_options` works, or is refused before anything is opened."""

import asyncio
from contextlib import suppress

import pytest

from ionian import NotApplied, Replica
from ionian.impl.options import options_of
from ionian.impl.raft import Config
from ionian.service.replica.member.settings import Settings
from ionian.service.replica.testing.virtual.objects.episodes import OF_OBJECTS
from ionian.service.replica.testing.virtual.run import KINDS, Plan, run
from tests.service.replica.worlds import in_virtual_time

HUGE = 2**70
NO_FORWARDING = {"forward_proposals": False}


class Counter:
    def __init__(self):
        self.total = 0

    def apply(self, amount):
        self.total += amount
        return self.total

    def snapshot(self):
        return self.total

    def restore(self, total):
        self.total = total


@pytest.mark.inside
@pytest.mark.needs("replicas")
def test_the_core_gets_the_options(tmp_path):
    async def main():
        options = {"max_inflight": 3, "pre_vote": False}
        async with Replica(Counter(), folder=tmp_path, raft_options=options) as replica:
            assert await replica.submit(2) == 2
            return replica._driver.node.config

    config = asyncio.run(main())
    assert (config.max_inflight, config.pre_vote, config.dynamic_members) == (3, False, True)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"election_ticks": 5}, "sets election_ticks itself; pass election_timeout"),
        ({"max_inflite": 5}, 'did you mean "max_inflight"'),
        ({"id": 2}, 'there is no option "id"'),
        ({"max_inflight": "5"}, "max_inflight must be a whole number"),
        ({"max_inflight": 0}, "must be at least 1"),
        (["pre_vote"], "raft_options must be like"),
    ],
)
def test_other_options_are_refused_before_anything_is_opened(options, message, tmp_path):
    with pytest.raises((TypeError, ValueError), match=message):
        Replica(Counter(), folder=tmp_path / "new", raft_options=options)
    assert not (tmp_path / "new").exists()


def is_accepted(options):
    try:
        return bool(Settings(1, None, "folder", raft_options=options))
    except ValueError:
        return False


def extremes():
    """From the declarations, so that a new option is tested too."""
    for name, option in options_of(Config).items():
        values = option.tested if option.least is None else (option.least, HUGE)
        for value in dict.fromkeys(values):
            if value != option.default and is_accepted({name: value}):
                yield {name: value}


EXTREMES = list(extremes())


def test_an_error_offers_only_the_options_that_work():
    with pytest.raises(ValueError, match="the options are") as error:
        Settings(1, None, "folder", raft_options={"x": 1})
    offered = str(error.value).partition("the options are ")[2].split(", ")
    assert set(offered) == {name for options in EXTREMES for name in options}


@pytest.mark.slow
@pytest.mark.parametrize("options", [each for each in EXTREMES if each != NO_FORWARDING], ids=str)
def test_each_node_serves_its_callers_during_faults(options):
    faults = tuple(kind for kind in KINDS if kind not in OF_OBJECTS)
    assert run(Plan(2, faults=faults, raft_options=options)).error == ""


@pytest.mark.slow
@pytest.mark.parametrize("options", EXTREMES, ids=str)
@in_virtual_time
async def test_a_client_is_served_and_a_follower_catches_up(virtual, options):
    await virtual.found(raft_options=options, snapshot_bytes=1 << 30)
    virtual.kill(3)
    for _ in range(3):  # more than a frame holds
        await virtual[1].submit(bytes(3 << 20))
    await virtual.start(3)
    clients = [virtual.client() for _ in range(6)]
    await asyncio.gather(*(client.submit("small", timeout=10) for client in clients))
    assert await virtual[3].read(lambda journal: len(journal.items), timeout=20) == 9
    assert (await virtual[3].compare_states(timeout=20)).answer == "equal"


@in_virtual_time
async def test_a_follower_that_must_not_forward_names_the_leader_at_once(virtual):
    await virtual.found(raft_options=NO_FORWARDING)
    began = virtual.now
    with pytest.raises(NotApplied, match="forward_proposals=False; submit at node 1"):
        await virtual[2].submit("refused")
    assert virtual.now - began < 0.1
    assert await virtual[1].submit("accepted") == 1


class Readable(Counter):
    def query(self, _):
        return self.total


@in_virtual_time
async def test_a_client_can_read_at_a_follower_that_must_not_forward(virtual):
    await virtual.found(machine=Readable, raft_options=NO_FORWARDING)
    await virtual[1].submit(4)
    client = virtual.client(2)
    with pytest.raises(NotApplied, match="submit at node 1"):
        await client.submit(1, timeout=2)
    assert await client.read(None) == 4


@in_virtual_time
async def test_a_busy_leader_without_room_serves_followers_and_operators(virtual):
    await virtual.found(machine=Counter, raft_options={"max_uncommitted_bytes": 1})

    async def keep_submitting(replica):
        with suppress(NotApplied):
            while not done.is_set():
                await asyncio.gather(replica.submit(1), later(replica))

    async def later(replica):
        await asyncio.sleep(0.0005)
        await replica.submit(1)

    done = asyncio.Event()
    load = [virtual[1].run(keep_submitting) for _ in range(3)]
    await asyncio.sleep(0.01)
    assert await virtual.timed(virtual[2].submit(1, timeout=1)) < 0.1
    await virtual[2].transfer_leadership(2, timeout=1)
    done.set()
    await asyncio.gather(*load)


@pytest.mark.inside
@pytest.mark.parametrize("reader", [1, 2])
@in_virtual_time
async def test_a_cut_off_leader_keeps_a_bounded_number_of_reads(virtual, reader):
    await virtual.found(size=5, raft_options={"check_quorum": False})
    virtual.kill(3, 4, 5)
    kept = []
    for _ in range(2):
        for _ in range(15):
            with pytest.raises(NotApplied):
                await virtual[reader].read(lambda _: None, timeout=0.2)
        kept.append(len(virtual.node(1).replica._driver.node.reads))
    assert 0 < kept[0] == kept[1] < 15
    await virtual.start(3)
    assert await virtual[reader].read(lambda _: "served", timeout=5) == "served"
