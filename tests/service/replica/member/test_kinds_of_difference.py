"""Every difference is reported, and only a real one stops a node."""

import asyncio
import base64
import json
import pickle
import zlib

import pytest

from ionian import BlockingReplica, Copy, Diverged, Replica
from ionian.objects import Objects
from ionian.service.replica.machine.compared_state import method_of
from ionian.service.replica.member.divergence.state_comparison import LETS_PASS
from ionian.service.replica.system.current import system
from tests.service.replica.clusters import Journal, items
from tests.service.replica.member.test_changing_classes import restart
from tests.service.replica.worlds import in_virtual_time


def showing(*states, first=(None, None, None)):
    """After its first command, node n has the nth of the states."""

    class Showing:
        def __init__(self):
            self.number = int(system().computer.name[-1]) - 1
            self.state = first[self.number]

        def apply(self, _):
            self.state = states[self.number]

        def snapshot(self):
            return self.state

        def restore(self, state):
            self.state = state

    return Showing


async def outcome(virtual, machine):
    """The comparison, and the nodes that it has stopped."""
    await virtual.found(machine=machine, on_difference="stop")
    virtual.node(3).excuse = (Diverged,)
    replicas = [node.replica for node in virtual.nodes.members]
    await virtual[1].submit(None)
    found = await virtual[1].compare_states()
    await asyncio.sleep(0.2)
    statuses = list(map(Replica.status, replicas))
    assert all(bool(status.difference) == found.differs for status in statuses)
    assert all(bool(status.error) == (status.role == "stopped") for status in statuses)
    return found, [status.id for status in statuses if status.error]


WORD = 30 * "x"
SHARED, COPIED = pickle.dumps([WORD, WORD]), pickle.dumps([WORD, WORD[:-1] + "x"])
HARMLESS = {
    "the order of a list": (["ann", "bob"], ["bob", "ann"]),
    "a joined set": ({"tags": "ann,bob"}, {"tags": "bob,ann"}),
    "a numbered set": ({"ann": 0, "bob": 1}, {"ann": 1, "bob": 0}),
    "a tuple for a list": ([(1, 2), [3, 4]], [(1, 2), (3, 4)]),
    "a tuple in another place": ([(1, 2), [1, 2]], [[1, 2], (1, 2)]),
    "a set as numbered lines": (["0:ann", "1:bob"], ["0:bob", "1:ann"]),
    "a pickle": (SHARED, COPIED),
    "a pickle with its checksum": ((zlib.crc32(SHARED), SHARED), (zlib.crc32(COPIED), COPIED)),
    "a pickle as text": ([base64.b64encode(SHARED).decode()], [base64.b64encode(COPIED).decode()]),
    "a new key": ([{"job": "a"}], [{"job": "a", "level": 0}]),
    "a new key in JSON": ([json.dumps({"job": 1})], [json.dumps({"job": 1, "level": 0})]),
    "a new column": ([("a", 1)], [("a", 1, 0)]),
    "a new column in a list": ([["a", 1]], [["a", 1, 0]]),
    "a new column in text": ("a,1", "a,1,0"),
}
REAL = {
    "a number": ({"tea": 2}, {"tea": 200}),
    "a transfer": ({"ann": 10, "bob": 10}, {"ann": 5, "bob": 15}),
    "a float for an int": ([1], [1.0]),
    "a name": ({"winner": "ad"}, {"winner": "bc"}),
    "an empty name": ({"names": ["a"]}, {"names": ["a", ""]}),
    "an item": ({"jobs": [{"job": "a"}]}, {"jobs": [{"job": "a"}, {"job": "b"}]}),
    "an item of the whole state": ([1], [1, "stray"]),
    "an item of a set": ({"ann"}, {"ann", "bob"}),
    "a numbered row": ({1: "a"}, {1: "a", 2: "b"}),
    "a key of a large dict": tuple(dict.fromkeys(map(str, range(n))) for n in (300, 301)),
    "a number beside a pickle": ((1, SHARED), (2, SHARED)),
}


@pytest.mark.parametrize("kind", [*HARMLESS, *REAL])
@in_virtual_time
async def test_only_a_real_difference_stops_a_node(virtual, kind):
    usual, other = (HARMLESS | REAL)[kind]
    found, stopped = await outcome(virtual, showing(usual, usual, other))
    assert (found.answer, found.groups) == ("different", ((1, 2), (3,)))
    assert stopped == ([3] if kind in REAL else [])
    assert ("may be harmless" in found.caveat) == (kind in HARMLESS)


@pytest.mark.parametrize("kind", ["the order of a list", "a tuple for a list", "a pickle"])
@in_virtual_time
async def test_each_difference_in_the_declared_state_is_real(virtual, kind):
    usual, other = HARMLESS[kind]

    class Exact(showing(usual, usual, other)):
        def comparable_state(self):
            return self.state

    found, stopped = await outcome(virtual, Exact)
    assert (found.caveat, stopped) == ("", [3])


@in_virtual_time
async def test_the_order_of_sets_and_dicts_does_not_count(virtual):
    states = {"a": {0, 8}, "b": 1}, {"b": 1, "a": {8, 0}}, {"b": 1, "a": frozenset({8, 0})}
    assert (await outcome(virtual, showing(*states)))[0].answer == "equal"


@in_virtual_time
async def test_a_harmless_difference_hides_no_real_one(virtual):
    found, stopped = await outcome(virtual, showing([1, 2], [2, 1], [1, 3]))
    assert (found.groups, found.caveat, stopped) == (((1,), (2,), (3,)), "", [3])


@in_virtual_time
async def test_a_release_may_lengthen_the_list_that_is_its_snapshot(virtual):
    old, new = [["a"]], [["a"], 0]
    found, stopped = await outcome(virtual, showing(old, old, new, first=([[]], [[]], [[], 0])))
    assert (found.differs, stopped) == (True, [])


RELEASE = """
import logging
NODE, UNITS = {node}, dict(time=lambda seconds: {unit})

def encoded(seconds): return {helper}
def scaled(seconds): return {default}

class Number:
    def __init__(self, seconds): self.seconds = seconds
    def __int__(self): return {special}

def seconds(): return {namesake}

class Base:
    def stored(self): return {inherited}

class Timer(Base):
    def __init__(self): self.seconds = {initial}
    def apply(self, _): self.seconds += {step}
    def restore(self, state): self.seconds = state[0]
    def time(self): return {quoted}
    def __repr__(self): return {text}
    @property
    def shown(self): return {getter}
    def snapshot(self, *, scale=scaled):
        logging.debug("node %s", NODE)
        further = [UNITS["time"](self.seconds), scale(self.seconds), int(Number(self.seconds))]
        return [{snapshot}, encoded(self.stored()), self.shown, further]
"""
USUAL = dict.fromkeys(("unit", "helper", "default"), "seconds") | {"initial": 0, "step": 1}
USUAL |= dict.fromkeys(("inherited", "getter", "snapshot"), "self.seconds")
UNNAMED = dict.fromkeys(("special", "namesake", "quoted", "text"), "self.seconds")


def release(node, **changes):
    names = {"__name__": "timers"}
    exec(RELEASE.format(node=node, **USUAL | UNNAMED | changes), names)
    return names["Timer"]


def releases(third):
    """Node 3 runs another release. The global data differs at all nodes."""
    classes = [release(1), release(2), release(3, **third)]

    def machine():
        return classes[int(system().computer.name[-1]) - 1]()

    return machine


OTHER_FORMS = [{part: f"1000 * {text}"} for part, text in USUAL.items() if type(text) is str]
OTHER_FORMS += [{"helper": text} for text in ("-seconds", "f'{seconds}'", "seconds + seconds")]


@pytest.mark.parametrize("change", OTHER_FORMS, ids=str)
@in_virtual_time
async def test_a_release_that_writes_its_state_in_another_form_is_not_stopped(virtual, change):
    found, stopped = await outcome(virtual, releases(change))
    assert (found.answer, found.groups, stopped) == ("different", ((1, 2), (3,)), [])
    assert "a change of snapshot()" in found.caveat


@pytest.mark.parametrize("change", [{"step": "round(2.0)"}, {"initial": "round(2.0)"}])
@in_virtual_time
async def test_a_release_with_another_state_is_stopped(virtual, change):
    found, stopped = await outcome(virtual, releases(change))
    assert (found.caveat, stopped) == ("", [3])


@pytest.mark.parametrize("part", UNNAMED)
@in_virtual_time
async def test_an_edit_of_code_that_snapshot_does_not_name_excuses_nothing(virtual, part):
    found, stopped = await outcome(virtual, releases({part: "self.seconds + 0", "step": 2}))
    assert (found.caveat, stopped) == ("", [3])


@pytest.mark.parametrize(
    ("policy", "method", "count"), [("stop", None, 1), ("stop", items, 0), ("report", None, 0)]
)
@in_virtual_time
async def test_stop_says_once_which_differences_it_lets_pass(virtual, policy, method, count):
    machine = type("Machine", (Journal,), {"comparable_state": method})
    await virtual.found(size=1, machine=machine, on_difference=policy)
    await virtual[1].compare_states()
    assert sum(LETS_PASS in line for line in virtual.world.story) == count


@in_virtual_time
async def test_the_state_of_a_subclass_is_compared(virtual):
    class Base(showing(1, 1, 2)):
        def snapshot(self):
            return 0

        comparable_state = snapshot

    class Extended(Base):
        def snapshot(self):
            return super().snapshot(), self.state

    found, stopped = await outcome(virtual, type("Inheriting", (Extended,), {}))
    assert (found.groups, stopped) == (((1, 2), (3,)), [3])


def test_an_alias_hides_no_override_that_its_class_does_not_know():
    class Adding:
        def snapshot(self):
            return super().snapshot(), "more"

    class Mixin:
        comparable_state = Journal.snapshot

    class Decorated(Journal):
        def snapshot(self):
            return self.items

        comparable_state = snapshot

    Decorated.snapshot = lambda self: list(Decorated.comparable_state(self))
    for bases in [(Adding, Mixin, Journal), (Mixin, Adding, Journal), (Adding, Decorated)]:
        assert method_of(type("More", bases, {})()) == "snapshot"
    for bases in [(Mixin, Journal), (Decorated,)]:
        assert method_of(type("Same", bases, {})()) == "comparable_state"


def test_a_subclass_may_choose_the_snapshot_of_its_base():
    chosen = {"snapshot": pickle.dumps, "comparable_state": Journal.snapshot}
    assert method_of(type("Local", (Journal,), chosen)()) == "comparable_state"


@in_virtual_time
async def test_a_method_that_returns_nothing_makes_no_states_equal(virtual):
    class Forgetful(showing(1, 1, 2)):
        def comparable_state(self):
            pass

    found, stopped = await outcome(virtual, Forgetful)
    assert (found.answer, found.groups, stopped) == ("unknown", (), [])
    assert "returned None" in found.skipped[3]


@in_virtual_time
async def test_a_changed_snapshot_with_the_same_result_is_equal(virtual):
    found, _ = await outcome(virtual, releases({"snapshot": "round(self.seconds)"}))
    assert found.answer == "equal"


@in_virtual_time
async def test_the_method_is_the_remedy_for_a_pickle(virtual):
    pickling = showing(SHARED, SHARED, COPIED)

    class Declaring(pickling):
        def comparable_state(self):
            return Copy(self.state and pickle.loads(self.state))

    await outcome(virtual, pickling)
    for n, answer in ((3, "unknown"), (2, "unknown"), (1, "equal")):
        await restart(virtual, Declaring, n)
        await asyncio.sleep(1)
        assert (await virtual[n].compare_states()).answer == answer
    await asyncio.sleep(0.2)
    assert [virtual.status(n).difference for n in (1, 2, 3)] == 3 * [None]


@in_virtual_time
async def test_a_method_that_fails_stops_nobody(virtual):
    class Failing(showing(1, 1, 0)):
        def comparable_state(self):
            return self.state is None or 1 / self.state

    found, stopped = await outcome(virtual, Failing)
    assert (found.answer, stopped) == ("unknown", [])
    assert "in comparable_state(): ZeroDivisionError" in found.skipped[3]


@pytest.mark.needs("replicas")
@pytest.mark.parametrize(
    ("method", "message"),
    [(lambda _: object(), r"\(\): cannot replicate"), (property(lambda _: 1), " must be a func")],
)
def test_a_wrong_method_is_refused_at_the_start(tmp_path, method, message):
    machine = type("Wrong", (Objects,), {"comparable_state": method})()
    with (
        pytest.raises(TypeError, match=rf"Wrong\.comparable_state{message}"),
        BlockingReplica(machine, folder=tmp_path),
    ):
        pass


def test_a_subclass_of_the_built_in_objects_speaks_for_its_own_snapshot():
    assert method_of(type("Same", (Objects,), {})()) == "comparable_state"
    assert method_of(type("More", (Objects,), {"snapshot": pickle.dumps})()) == "snapshot"
