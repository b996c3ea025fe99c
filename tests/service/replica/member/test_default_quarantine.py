"""By default, a node that knows that the majority has another state stops serving its own."""

import asyncio

import pytest

from ionian import Diverged, NotApplied, OutcomeUnknown
from ionian.service.replica.system.current import system
from tests.service.replica.clusters import Journal, items
from tests.service.replica.member.test_changing_classes import restart
from tests.service.replica.member.test_kinds_of_difference import HARMLESS, showing
from tests.service.replica.member.test_quarantine import Right, Wrong
from tests.service.replica.worlds import in_virtual_time

RELEASE = 'restart it with on_difference="report"'


def quarantined(virtual):
    return [node.id for node in virtual.nodes.running() if virtual.status(node.id).quarantined]


async def compare(virtual, at):
    await virtual[at].compare_states()
    await asyncio.sleep(1)


async def differ(virtual, *wrong, leader=3, **options):
    """Node 3 is the minority."""
    await virtual.found(machine=Right, **options)
    await restart(virtual, Wrong, *wrong)
    await virtual[leader].transfer_leadership(leader)
    await virtual[1].submit(2)
    await compare(virtual, 1)
    assert quarantined(virtual) == [3]


async def replace(virtual, old, at):
    new = virtual.nodes.new()
    virtual.nodes.members.append(new)
    virtual.nodes._make = lambda _: Right()
    await virtual.start(new.id)
    await virtual[at].replace_member(old, new.id, new.members[new.id])
    virtual.kill(old)


@pytest.mark.parametrize("restarts", [False, True])
@in_virtual_time
async def test_it_answers_only_stale_reads_and_keeps_voting(virtual, restarts):
    seen = []
    await differ(virtual, 3, on_apply=lambda _: seen.append(system().computer.name))
    assert virtual.status(3).leader != 3
    if restarts:
        virtual.kill(3, power=True)
        await virtual.start(3)
    seen.clear()
    node = virtual[3]
    calls = [
        node.read(items, timeout=3),
        node.wait_for(items, timeout=3),
        node.submit("refused", timeout=3),
        node.snapshot(timeout=3),
        node.backup("/backup", timeout=3),
        node.backup("/backup", timeout=3, stale=True),
    ]
    for error in await asyncio.gather(*calls, return_exceptions=True):
        assert isinstance(error, NotApplied)
        assert RELEASE in str(error)
    with pytest.raises(NotApplied):
        await virtual.client(3).submit("refused", timeout=3)
    assert RELEASE in virtual.status(3).error
    assert virtual.status(1).unreachable == {3: "it is quarantined"}
    virtual.kill(2)
    await virtual[1].submit(1)
    await asyncio.sleep(0.5)
    assert await node.read(items, stale=True) == [200, 1]
    assert "node-3" not in seen


@in_virtual_time
async def test_pending_calls_get_nothing_from_the_wrong_state(virtual):
    await virtual.found(machine=Right)
    await restart(virtual, Wrong, 3)
    await virtual[3].submit(2)
    waiting = virtual[3].wait_for(lambda machine: "wake" in machine.items and items(machine))
    driver = virtual[3].target._driver
    confirms = driver.comparison.confirms_snapshot
    driver.comparison.confirms_snapshot = lambda _: False  # as if the peers were slow
    driver.comparison.doubted_index = lambda: driver.applier.applied_index
    backup = virtual[3].backup("/backup", stale=True)
    command = virtual[3].submit(1, timeout=3)
    await compare(virtual, 1)
    driver.comparison.confirms_snapshot = confirms
    await virtual[1].submit("wake")
    with pytest.raises(OutcomeUnknown, match=RELEASE):
        await command
    assert not waiting.done()
    assert not backup.done()
    for command in ("clear", "wake"):
        await virtual[1].submit(command)
    assert await waiting == ["wake"]
    await backup
    assert b"wake" in virtual.node(3).computer.disk.names["backup"].data


@in_virtual_time
async def test_it_seeds_no_member_even_if_the_transfer_has_begun(virtual):
    await virtual.found(machine=Right)
    await restart(virtual, Wrong, 3)
    await virtual[3].transfer_leadership(3)
    await asyncio.sleep(2)
    await virtual[3].submit(2)
    await virtual[3].snapshot()
    transfers = virtual[3].target._driver._transfers
    stream = transfers._stream

    async def slowly(*arguments):
        await asyncio.sleep(4)
        await stream(*arguments)

    transfers._stream = slowly
    virtual.nodes.members.append(virtual.nodes.new())
    virtual.nodes._make = lambda _: Right()
    await virtual.start(4)
    await virtual[1].add_member(4, "node-4:7000", learner=True)
    await asyncio.sleep(0.5)
    assert 4 in transfers._sending
    await virtual[1].compare_states(timeout=0.5)
    await asyncio.sleep(1.5)
    assert transfers._sending[4].cancelled()
    assert await virtual[4].read(items) == [2]


@pytest.mark.parametrize("repair", ["command", "code", "fetch"])
@in_virtual_time
async def test_it_serves_again_once_the_states_agree_and_can_differ_again(virtual, repair):
    await differ(virtual, 3)
    if repair == "command":
        await virtual[1].submit("clear")
    elif repair == "code":
        await restart(virtual, Right, 3)
    else:
        assert (await virtual[3].fetch_snapshot()).answer == "equal"
    assert await virtual[3].read(items, timeout=15) == await virtual[1].read(items)
    assert virtual.status(3).error is None
    assert not [name for name in virtual.node(3).computer.disk.names if "quarantined" in name]
    virtual.node(3).store.items.append(7)
    await compare(virtual, 1)
    assert quarantined(virtual) == [3]


@in_virtual_time
async def test_a_right_minority_is_released_and_gives_its_state_to_all(virtual):
    await differ(virtual, 1, 2)
    virtual.nodes._options["on_difference"] = "report"
    await restart(virtual, Right, 3)
    del virtual.nodes._options["on_difference"]
    await virtual[3].transfer_leadership(3)
    await virtual[3].snapshot()
    for old in (1, 2):
        await replace(virtual, old, at=3)
        await asyncio.sleep(12)
    for n in (3, 4, 5):
        assert await virtual[n].read(items, timeout=15) == [2]
        assert virtual.status(n).error is None


@in_virtual_time
async def test_only_a_start_that_asks_for_it_releases_the_node(virtual):
    await differ(virtual, 3)
    for policy in ("stop", "quarantine", "report"):
        virtual.kill(1, 2)  # so no comparison decides
        virtual.nodes._options["on_difference"] = policy
        await restart(virtual, Wrong, 3)
        assert virtual.status(3).quarantined == (policy != "report")
    await restart(virtual, Right, 1, 2)
    await compare(virtual, 1)
    assert await virtual[3].read(items) == [200]
    assert "states differ" in virtual.status(3).error


@pytest.mark.parametrize(
    "states",
    [(1, 2), (1, 2, 3), *((usual, usual, other) for usual, other in [*HARMLESS.values()][::4])],
)
@in_virtual_time
async def test_a_tie_or_a_difference_that_may_be_harmless_is_only_reported(virtual, states):
    await virtual.found(len(states), machine=showing(*states))
    await virtual[1].submit(None)
    await compare(virtual, 1)
    assert virtual.status(1).difference.differs
    assert quarantined(virtual) == []


def strict(*states):
    """Each new object stores the next of these values with a command."""
    values = iter(states)

    class Strict(Journal):
        def __init__(self):
            super().__init__()
            self.value = next(values)

        def apply(self, _):
            self.items.append(self.value)

        comparable_state = Journal.snapshot

    return Strict


@pytest.mark.parametrize(
    ("states", "out"), [("ab", [2]), ("abc", [2, 3]), ("abbc", [1, 4]), ("abcbc", [1, 3, 5])]
)
@in_virtual_time
async def test_without_a_majority_one_comparable_state_is_kept(virtual, states, out):
    await virtual.found(len(states), machine=strict(*states))
    await virtual[1].transfer_leadership(len(states))
    await virtual[1].submit(None)
    await asyncio.sleep(2)  # the idle snapshots keep the wrong states
    await compare(virtual, 1)
    assert quarantined(virtual) == out
    ids = range(1, len(states) + 1)
    kept = states[min(set(ids) - set(out)) - 1]
    for n in out:
        assert (await virtual[n].fetch_snapshot()).groups[0].count(n) == 1
    assert [await virtual[n].read(items, timeout=15) for n in ids] == [[kept]] * len(states)
    virtual.kill(*out, power=True)
    virtual.nodes._make = lambda _: strict(kept)()
    await virtual.start(*out)
    await compare(virtual, 1)
    assert quarantined(virtual) == []
    with pytest.raises(ValueError, match="not quarantined"):
        await virtual[1].fetch_snapshot()


@in_virtual_time
async def test_a_voter_that_is_down_may_still_decide_a_tie(virtual):
    await virtual.found(machine=strict(*"abbb"))
    virtual.kill(3)
    await virtual[1].submit(None)
    await compare(virtual, 1)
    assert quarantined(virtual) == []
    virtual.cut(1)  # so node 3 gets no snapshot of node 1
    await virtual.start(3)
    await virtual[3].read(items)
    virtual.network.heal()
    await asyncio.sleep(3)
    await compare(virtual, 2)
    assert quarantined(virtual) == [1]


@in_virtual_time
async def test_a_release_with_other_code_does_not_replace_the_state_that_it_keeps(virtual):
    await differ(virtual, 1, 2)
    await virtual[1].submit(3)
    await asyncio.sleep(3)
    virtual.nodes._options["on_difference"] = "report"
    virtual.node(3).excuse = (Diverged,)
    await restart(virtual, Wrong, 3)
    assert virtual.node(3).replica is None
    await restart(virtual, Right, 3)
    assert await virtual[3].read(items) == [2, 3]


VERSIONED = """
class Table(Journal):
    RELEASE = __version__
    def apply(self, row): self.items.append(row + BUG)
    def snapshot(self): return {{"written_by": {}, "rows": self.items}}
    def restore(self, saved): self.items = saved["rows"]
"""


@pytest.mark.parametrize("bug", [0, 1])
@pytest.mark.parametrize("written", ["__version__", "self.RELEASE", "f'app {__version__}'"])
@in_virtual_time
async def test_a_version_string_quarantines_nobody_and_excuses_no_bug(virtual, written, bug):
    def table(version, bug):
        names = {"__name__": "app", "Journal": Journal, "__version__": version, "BUG": bug}
        exec(VERSIONED.format(written), names)
        return names["Table"]

    await virtual.found(machine=table("1.9.0", 0))
    await restart(virtual, table("1.10.0", bug), 3)
    await virtual[1].submit(7)
    await compare(virtual, 1)
    assert quarantined(virtual) == ([3] if bug else [])
