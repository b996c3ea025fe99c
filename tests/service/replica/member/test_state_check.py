"""The members compare their whole states: on request, after a start, and while they change."""

import asyncio
from contextlib import closing
from itertools import combinations

import pytest

from ionian import BlockingReplica, Copy, Diverged, Replica
from ionian.service.replica.disk import markers
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.member.divergence import slow_marker, state_check, state_hasher
from ionian.service.replica.member.divergence.state_comparison import CHANGING, OTHER_LAYOUT, SLOW
from ionian.service.replica.system.current import system
from ionian.service.replica.testing.virtual.process import _Worker
from tests.service.replica.clusters import ANY_REPLAY, Journal, items
from tests.service.replica.machine.test_constructed_defaults import bank, roll_out
from tests.service.replica.machine.test_defaults import ALL
from tests.service.replica.member.test_changing_classes import Tagged, restart
from tests.service.replica.worlds import in_virtual_time


class Quiet(Journal):
    """Its results show nothing. At node 3, it stores something else for the command "odd"."""

    def apply(self, command):
        if command == "clear":
            self.items = []
        else:
            self.items.append(command == "odd" and system().computer.name == "node-3")


def alarms(virtual):
    return [line for line in virtual.world.story if "states differ" in line]


async def keep_writing(virtual, n=1):
    while True:
        await virtual[n].submit("even")
        await asyncio.sleep(0.02)


@in_virtual_time
async def test_a_request_shows_the_sides_and_who_was_not_compared(virtual):
    await virtual.found(5, Quiet)
    assert (await virtual[2].compare_states()).groups == ((1, 2, 3, 4, 5),)
    await virtual[1].submit("odd")
    virtual.kill(5)
    found, other = await asyncio.gather(virtual[2].compare_states(), virtual[3].compare_states())
    assert found.groups == other.groups == ((1, 2, 4), (3,))
    assert "unreachable" in found.skipped[5]
    assert str(found) == f"the states differ at index {found.index}: nodes 1, 2 and 4 versus node 3"


@in_virtual_time
async def test_a_difference_is_reported_once_at_each_node_until_it_is_gone(virtual):
    await virtual.found(machine=Quiet, on_difference="report")
    await asyncio.sleep(2)
    for command in ("odd", "even"):
        await virtual[1].submit(command)
        await asyncio.sleep(11)
        for status in map(virtual.status, ALL):
            assert status.difference.groups == ((1, 2), (3,))
            assert status.error == (str(status.difference) if status.id == 3 else None)
    assert len(alarms(virtual)) == 3
    await virtual[3].submit("clear")
    await asyncio.sleep(11)
    assert [(s.error, s.difference) for s in map(virtual.status, ALL)] == 3 * [(None, None)]


@in_virtual_time
async def test_the_removal_of_the_node_ends_the_report(virtual):
    await virtual.found(machine=Quiet)
    await virtual[1].submit("odd")
    assert (await virtual[1].compare_states()).differs
    await virtual[1].remove_member(3)
    await asyncio.sleep(0.1)
    assert virtual.status(1).difference is None


@in_virtual_time
async def test_a_start_is_followed_by_one_comparison_and_an_idle_cluster_by_none(virtual):
    await virtual.found()
    await asyncio.sleep(2)
    index = virtual.status(1).last_index
    assert virtual.status(1).compared_index == index
    await asyncio.sleep(30)

    class Preloaded(Journal):
        def __init__(self):
            self.items = ["from a file"]

    await restart(virtual, Preloaded, 3)
    await asyncio.sleep(2)
    assert virtual.status(1).difference.index == index + 1


@pytest.mark.parametrize("size", [2, 3])
@in_virtual_time
async def test_only_a_node_outside_a_majority_stops(virtual, size):
    await virtual.found(size, on_difference="stop")
    virtual.node(2).excuse = (Diverged,)
    replica = virtual.node(2).replica
    virtual.node(2).store.items.append("stray")
    await asyncio.sleep(12)
    status = Replica.status(replica)
    assert status.difference.differs
    if size == 3:
        assert (status.role, "differs from the majority" in status.error) == ("stopped", True)
    else:
        assert (status.role, status.error) == ("follower", None)
    assert virtual.status(1).role == "leader"
    if size == 3:
        await restart(virtual, Journal, 2)
        await asyncio.sleep(2)
        assert [virtual.status(n).error for n in ALL] == 3 * [None]


@in_virtual_time
async def test_an_ignored_difference_shows_only_on_request(virtual):
    await virtual.found(machine=Quiet, on_difference="ignore")
    await virtual[1].submit("odd")
    index = virtual.status(1).last_index
    await asyncio.sleep(12)
    assert virtual.status(1).last_index == index
    assert (await virtual[1].compare_states()).differs
    assert (virtual.status(1).error, alarms(virtual)) == (None, [])
    with pytest.raises(ValueError, match='on_difference must be "quarantine", "report"'):
        Replica(Journal(), folder="unused", on_difference=True)


@pytest.mark.parametrize("snapshot_bytes", [200, 1 << 20])
@in_virtual_time
async def test_a_node_that_is_behind_raises_no_alarm(virtual, snapshot_bytes):
    await virtual.found(snapshot_bytes=snapshot_bytes)
    virtual.cut(3)
    for number in range(20):
        await virtual[1].submit(number)
    assert (await virtual[1].compare_states()).groups == ((1, 2),)
    await virtual[1].submit("later")
    virtual.network.cut.clear()
    await virtual[3].read(items)
    await asyncio.sleep(1)
    assert (await virtual[1].compare_states()).groups == (ALL,)
    assert not alarms(virtual)


@in_virtual_time
async def test_a_declared_upgrade_is_compared_as_far_as_possible(virtual):
    class Counting(bank(100)):
        apply_version = 2

        def snapshot(self):
            return {"items": self.items, "visits": 0}

    await virtual.found(machine=bank())
    await virtual[1].submit("a")
    await roll_out(virtual, bank(100), 3)
    assert (await virtual[1].compare_states()).answer == "equal"
    await virtual[3].read(lambda machine: object.__setattr__(machine.items[0], "limit", 5))
    assert (await virtual[1].compare_states()).skipped == {3: OTHER_LAYOUT}
    await roll_out(virtual, bank(100), 2, 1)
    await roll_out(virtual, Counting, 3)
    found = await virtual[1].compare_states()
    assert (found.answer, found.groups, found.skipped) == ("unknown", ((1, 2),), {3: OTHER_LAYOUT})
    assert str(found).startswith("unknown for node 3; nodes 1 and 2 have the same state")
    assert not alarms(virtual)
    for _ in range(10):
        await virtual[3].compare_states()
    assert virtual.status(3).compared_index is None
    assert virtual.status(3).not_compared.endswith("compare again after the upgrade")
    assert "node 3 is not compared" in "".join(virtual.world.story)


@in_virtual_time
async def test_a_longer_initial_list_is_a_difference(virtual):
    class Configured(Journal):
        def __init__(self):
            self.items = {"admins": ["root", "bob"][: 1 + (system().computer.name == "node-3")]}

    await virtual.found(machine=Configured)
    assert (await virtual[1].compare_states()).groups == ((1, 2), (3,))


@in_virtual_time
async def test_a_class_that_is_not_in_the_state_excuses_nothing(virtual):
    class WithCommand(Quiet):
        replicated_types = (Tagged,)

    await virtual.found(machine=Quiet)
    await restart(virtual, WithCommand, 3)
    await virtual[3].submit("odd")
    assert (await virtual[3].compare_states()).groups == ((1, 2), (3,))


@in_virtual_time
async def test_other_code_with_the_same_fields_excuses_nothing(virtual):
    class Negating(Journal):
        def apply(self, command):
            self.items.append(True)

    await virtual.found(machine=Quiet, accept_replay=ANY_REPLAY)
    await virtual[1].submit("even")
    await restart(virtual, Negating, 3)
    found = await virtual[3].compare_states()
    assert (found.groups, found.caveat) == (((1, 2), (3,)), "")


@in_virtual_time
async def test_local_data_is_no_error(virtual):
    class Local(Journal):
        def snapshot(self):
            return self.items, system().computer.name

    await virtual.found(machine=Local, on_difference="stop")
    await asyncio.sleep(2)
    for status in map(virtual.status, ALL):
        assert (status.difference.groups, status.error) == (((1,), (2,), (3,)), None)


@in_virtual_time
async def test_a_snapshot_that_fails_stops_nobody(virtual):
    await virtual.found(on_difference="stop")
    virtual.node(3).store.items.append(object())
    found = await virtual[3].compare_states()
    assert found.groups == ((1, 2),)
    assert "cannot replicate a value of type object" in found.skipped[3]


@pytest.fixture
def slow(monkeypatch):
    """An object whose `snapshot` keeps its thread for 2 s, and a list of when it has done so."""
    periods = []

    class Slow(Quiet):
        def snapshot(self):
            system().is_slow = True
            return self.items

    def timed_snapshot(sessions):
        sessions.snapshot_seconds = 2.0
        return sessions.machine.snapshot()

    def run(worker, really=_Worker._run):
        process = worker._process
        work, done = worker._jobs[0]

        def later(error):
            loop = process.world.loop
            if vars(process).pop("is_slow", False):
                periods.append((loop.now, loop.now + 2))
                loop.call_later(2, done, error, context=process.context)
            else:
                done(error)

        worker._jobs[0] = work, later
        really(worker)

    monkeypatch.setattr(_Worker, "_run", run)
    monkeypatch.setattr(Sessions, "timed_snapshot", timed_snapshot)
    return Slow, periods


@pytest.mark.slow
@in_virtual_time
async def test_slow_states_are_compared_in_turns_and_less_often(virtual, slow):
    machine, periods = slow
    await virtual.found(machine=machine)
    await virtual[1].submit("odd")
    for n in ALL:
        await virtual[n].snapshot()
    periods.clear()
    term = virtual.status(1).term
    assert (await virtual[1].compare_states()).groups == ((1, 2), (3,))
    writing = asyncio.create_task(keep_writing(virtual))
    assert [*(await virtual[2].compare_states()).skipped.values()].count(CHANGING) >= 2
    assert all(one[1] <= other[0] for one, other in combinations(periods, 2))
    assert (await virtual[2].compare_states(may_pause=True)).groups == ((1, 2), (3,))
    writing.cancel()
    periods.clear()
    await virtual[1].submit("even")
    await asyncio.sleep(30)
    assert (periods, virtual.status(1).term) == ([], term)


@pytest.mark.slow
@in_virtual_time
async def test_a_slow_snapshot_is_not_called_unasked_even_after_a_restart(virtual, slow):
    machine, periods = slow
    await virtual.found(machine=machine, accept_replay=ANY_REPLAY)
    await virtual[1].submit("even")
    for n in ALL:
        await virtual[n].snapshot()
    await virtual.nodes.close(virtual.node(3))  # at once, whereas the others will be killed
    calls = []

    class Counted(Quiet):
        def snapshot(self):
            calls.extend(self.items)  # the call at a start has none
            return self.items

    periods.clear()
    for n in (3, 2, 1):
        await restart(virtual, Counted, n)
        await virtual[n].submit("even")
        await asyncio.sleep(3)
        assert virtual.status(n).not_compared.startswith(f"{SLOW}; request a comparison")
    assert periods == calls == []
    assert (await virtual[1].compare_states()).answer == "equal"


def pausing(method, seconds):
    """At node 3, the next calls of the compared method seem to take these seconds."""

    def state(self):
        process = system()
        if process.computer.name == "node-3" and self.items and seconds:
            pause, clock = seconds.pop(0), process.monotonic

            def late_once():
                process.monotonic = clock
                return clock() + pause

            process.monotonic = late_once
        return self.items

    return type("Pausing", (Quiet,), {method: state})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("method", "then"),
    [("snapshot", "restart"), ("snapshot", "idle"), ("comparable_state", "write")],
)
@in_virtual_time
async def test_one_pause_does_not_end_the_comparisons(virtual, monkeypatch, method, then):
    monkeypatch.setattr(state_check, "_COST_FACTOR", 40)
    monkeypatch.setattr(state_hasher, "_RETRY_FACTOR", 20)
    machine = pausing(method, [0.6])
    await virtual.found(machine=machine)
    await virtual[1].submit("even")
    await (virtual[3].snapshot() if then == "idle" else virtual[1].compare_states())
    await asyncio.sleep(0.2)
    await virtual[1].submit("odd")
    if then == "restart":
        await restart(virtual, machine, 3)
    writing = asyncio.gather(*[keep_writing(virtual)] if then == "write" else [])
    await asyncio.sleep(11)
    assert virtual.status(1).difference is None
    await asyncio.sleep(27)
    writing.cancel()
    await asyncio.gather(writing, return_exceptions=True)
    assert virtual.status(1).difference.groups == ((1, 2), (3,))


@pytest.mark.slow
@in_virtual_time
async def test_a_retry_that_nearly_causes_an_election_is_the_last(virtual, monkeypatch):
    monkeypatch.setattr(state_check, "_COST_FACTOR", 1)
    monkeypatch.setattr(state_hasher, "_RETRY_FACTOR", 1)
    pauses = 3 * [0.6]
    await virtual.found(machine=pausing("snapshot", pauses))
    await virtual[1].submit("even")
    await virtual[3].snapshot()
    await asyncio.sleep(35)
    assert pauses == [0.6]


@pytest.mark.needs("replicas")
@pytest.mark.parametrize("is_alias", [False, True])
def test_a_start_calls_nothing_slow_for_the_comparison(tmp_path, is_alias):
    calls = []

    class Counted(Journal):
        def snapshot(self):
            calls.append("snapshot")  # this checks that the state can be stored
            return []

        comparable_state = snapshot if is_alias else lambda _: calls.append("comparable_state")

    with closing(Folder(tmp_path)) as folder:
        markers.write(folder, slow_marker.NAME, {"comparable_state": 2.5})
    with BlockingReplica(Counted(), folder=tmp_path):
        assert calls == ["snapshot"]


@in_virtual_time
async def test_a_fast_method_is_called_in_place_of_a_slow_snapshot(virtual, slow):
    class WithMethod(slow[0]):
        def comparable_state(self):
            return self.items

    await virtual.found(machine=WithMethod)
    for n in ALL:  # so each knows that it is too slow for an idle snapshot
        await virtual[n].snapshot()
    slow[1].clear()
    await virtual[1].submit("odd")
    await asyncio.sleep(11)
    assert (virtual.status(1).difference.groups, slow[1]) == (((1, 2), (3,)), [])


@pytest.mark.parametrize("is_copy", [False, True])
@in_virtual_time
async def test_a_state_that_takes_long_to_collect_is_given_up(virtual, monkeypatch, is_copy):
    class Large(Quiet):
        def snapshot(self):
            return Copy(self.items[:]) if is_copy else self.items

    await virtual.found(machine=Large)
    monkeypatch.setattr(state_hasher, "_timer", lambda seconds: lambda: seconds is not None)
    writing = asyncio.gather(*(keep_writing(virtual, n) for n in ALL))
    found = await virtual[1].compare_states()
    await virtual[1].compare_states()
    await asyncio.sleep(0.2)
    for n in () if is_copy else ALL:
        assert CHANGING in virtual.status(n).not_compared
        assert f"node {n} is not compared" in "".join(virtual.world.story)
    writing.cancel()
    assert found.compared == ALL if is_copy else CHANGING in found.skipped.values()
    await asyncio.gather(writing, asyncio.sleep(1), return_exceptions=True)
    assert (await virtual[1].compare_states()).compared == ALL
    assert virtual.status(1).not_compared is None


def test_only_a_thread_that_has_worked_runs_out_of_time(monkeypatch):
    times = {"monotonic": 0, "thread_time": 0}
    for name in ("monotonic", "thread_time"):
        monkeypatch.setattr(system(), name, lambda name=name: times[name])
    is_late = state_hasher._timer(1)
    for now, used, wanted in ((0.9, 0.9, False), (5, 0.1, False), (1.1, 0.3, True)):
        times.update(monotonic=now, thread_time=used)
        assert is_late() == wanted
