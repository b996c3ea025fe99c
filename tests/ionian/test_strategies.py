"""`cluster_runs` finds a user's bug, and shrinks its run."""

import json
import pickle
import re
import sqlite3
import threading
from array import array
from collections import OrderedDict
from dataclasses import replace
from decimal import Decimal
from pathlib import Path

import pytest
from hypothesis import Phase, example, find, given, seed, settings
from hypothesis import strategies as st

from examples.file_storage import FileStorage
from ionian.conformance.scenarios.random_runs.actions import Action
from ionian.impl.host.host import CommandLog
from ionian.impl.raft import HardState, MemoryStorage
from ionian.spec.language import IonianError
from ionian.strategies import ClusterRun, cluster_runs

FEW = settings(max_examples=8, deadline=None, database=None, derandomize=True)


class KeepsOldState(CommandLog):
    def restore(self, data):
        self.commands += data.split()


class SilentlyKeepsOldState(KeepsOldState):
    def apply(self, command):
        super().apply(command)


class ForgetsItsVote(FileStorage):
    def set_hard_state(self, hard_state):
        super().set_hard_state(type(hard_state)(hard_state.current_term, None))
        self._hard_state = hard_state


def failure_of(run, **given):
    try:
        run.check(**given)
    except AssertionError as error:
        return str(error)
    return ""


@pytest.mark.needs("replicas")
@pytest.mark.slow
def test_the_example_of_the_manual_passes():
    page = (Path(__file__).parents[2] / "docs" / "how-to" / "embed-the-raft-core.md").read_text(
        encoding="utf-8"
    )
    (code,) = [c for c in re.findall(r"(?s)```python\n(.*?)```", page) if "cluster_runs" in c]
    names = {"MyMachine": CommandLog, "MyStorage": FileStorage}
    code = re.sub("from my_package.*", "", code).replace("deadline", "max_examples=8, deadline")
    exec(
        code.replace("machine.balance >= 0", "{*machine.commands} <= {b'add 5', b'take 3'}"), names
    )
    names["test_on_a_faulty_cluster"]()


@FEW
@given(cluster_runs(protocol="multi-paxos"))
def test_each_node_has_applied_the_drawn_commands(run):
    assert [{*machine.commands} for machine in run.check(CommandLog)] == [{b"command"}] * 3


@pytest.mark.slow
@pytest.mark.parametrize(
    ("wrong", "said"),
    [
        ({"machine": KeepsOldState}, "after restoring the snapshot"),
        ({"machine": SilentlyKeepsOldState}, "has a wrong state"),
        ({"storage": ForgetsItsVote}, "the storage had synced"),
    ],
)
def test_a_bug_is_found_and_shrunk(wrong, said):
    search = settings(FEW, max_examples=100, phases=(Phase.generate, Phase.shrink))
    run = find(cluster_runs(max_actions=5), lambda run: failure_of(run, **wrong), settings=search)
    assert said in failure_of(run, **wrong)
    actions = run.schedule.actions
    for k in range(len(actions)):
        shorter = replace(run.schedule, actions=actions[:k] + actions[k + 1 :])
        assert not failure_of(replace(run, schedule=shorter), **wrong)


@pytest.mark.parametrize("wrong", [{"protocol": "zab"}, {"nodes": 0}])
def test_a_wrong_argument_is_named(wrong):
    with pytest.raises(IonianError, match=f"^{next(iter(wrong))}: "):
        cluster_runs(**wrong)


class InMemory(MemoryStorage):
    def sync(self):
        pass

    def keeping_the_tail(self, index, write, argument):
        first = max(index + 1, self.first_index())
        tail = self.entries(first, self.last_index()) if first <= self.last_index() else None
        write(argument)
        if tail is not None:
            super().append(tail)


class AppendKeepsTheTail(InMemory):
    def append(self, entries):
        self.keeping_the_tail(entries.last_index, super().append, entries)


class RestoreKeepsTheTail(InMemory):
    def restore(self, snapshot):
        self.keeping_the_tail(snapshot.last_index, super().restore, snapshot)


class SkipsAVoteInAKnownTerm(InMemory):
    def set_hard_state(self, hard_state):
        if hard_state.current_term > self.hard_state().current_term:
            super().set_hard_state(hard_state)


class KeepsAVoteInANewTerm(InMemory):
    def set_hard_state(self, hard_state):
        vote = hard_state.voted_for or self.hard_state().voted_for
        super().set_hard_state(HardState(hard_state.current_term, vote))


class CompactsEverything(InMemory):
    def compact(self, index, data):
        self.restore(super().compact(index, data))


class ReturnsTooMuch(InMemory):
    def entries(self, first, last):
        return super().entries(first, self.last_index())


class Store:
    def __init__(self):
        self.values = {}

    def apply(self, command):
        verb, key = command.decode().split()
        if verb == "put":
            self.values[key] = len(self.values)
        return self.values.pop(key, KeyError(key)) if verb == "del" else None

    def snapshot(self):
        return json.dumps(self.values).encode()

    def restore(self, data):
        self.values = json.loads(data)


class Merges(Store):
    def restore(self, data):
        self.values.update(json.loads(data))


class CountsCalls(Store):
    calls = 0

    def apply(self, command):
        self.calls += 1
        return super().apply(command)


class InSqlite:
    def __init__(self):
        self.database = sqlite3.connect(":memory:", isolation_level=None)
        self.database.execute("create table keys(key primary key)")

    def apply(self, command):
        verb, key = command.decode().split()
        change = "replace into keys values(?)" if verb == "put" else "delete from keys where key=?"
        self.database.execute(change, (key,))

    def snapshot(self):
        return self.database.serialize()

    def restore(self, data):
        self.database.deserialize(data)


class SqliteIgnoresSnapshots(InSqlite):
    def restore(self, data):
        pass


class PicklesBesideALock(Store):
    """Pickle shows which strings are the same object, and a restore changes that."""

    def __init__(self):
        self.lock, self.values = threading.Lock(), []

    def apply(self, command):
        self.values.append("a string")

    def snapshot(self):
        return pickle.dumps(self.values)

    def restore(self, data):
        self.values = pickle.loads(data)


class RepliesWithEqualDecimals(Store):
    zero = Decimal(0)

    def apply(self, command):
        return self.zero

    def restore(self, data):
        self.zero = Decimal("0.00")


COMMANDS = st.sampled_from([b"put a", b"put b", b"del a"])
QUIET = ClusterRun.of(
    "raft", nodes=3, seed=0, settings={}, actions=[], commands=[b"put a", b"put b", b"del a"]
)


def first_error(number, phases=(Phase.generate,), **parts):
    @seed(number)
    @settings(deadline=None, database=None, phases=phases, report_multiple_bugs=False)
    @given(cluster_runs(COMMANDS))
    def test(run):
        run.check(**parts)

    with pytest.raises(AssertionError) as raised:
        test()
    return raised.value


def opening(kind):
    folders = {}
    return lambda folder: folders.setdefault(folder, kind())


SEEDS = [0, *(pytest.param(number, marks=pytest.mark.long) for number in range(1, 6))]


@pytest.mark.slow
@pytest.mark.parametrize("number", SEEDS)
@pytest.mark.parametrize(
    ("kind", "said"),
    [
        (AppendKeepsTheTail, r"after append\(Entries\(first_index=.*last_index\(\) returns"),
        (RestoreKeepsTheTail, r"after restore\(Snapshot\(last_index=.*last_index\(\) returns"),
        (SkipsAVoteInAKnownTerm, r"after set_hard_state\(.*returns HardState\(.*=None\), but"),
        (KeepsAVoteInANewTerm, r"after set_hard_state\(HardState\(.*=None\)\), hard_state"),
        (CompactsEverything, r"after compact\(\d+, b'"),
        (ReturnsTooMuch, r"entries\(\d+, \d+\) returns Entries"),
    ],
)
def test_the_default_examples_blame_a_wrong_storage(kind, said, number):
    message = str(first_error(number, storage=opening(kind)))
    assert re.match(f"the storage {kind.__name__} of n. is wrong: .*{said}", message)
    assert len(message) < 500


@pytest.mark.parametrize("nodes", [3, 4, 5])
@pytest.mark.parametrize("check_quorum", [False, True])
@pytest.mark.parametrize("pre_vote", [False, True])
@pytest.mark.parametrize(
    ("situation", "kind"),
    [
        ("entries_replace_a_longer_log", AppendKeepsTheTail),
        ("snapshot_replaces_a_longer_log", RestoreKeepsTheTail),
        ("vote_in_a_known_term", SkipsAVoteInAKnownTerm),
    ],
)
def test_each_situation_can_cause_its_write(situation, kind, pre_vote, check_quorum, nodes):
    action = Action(situation, node=0, peers=tuple(range(1, nodes + 1)), reach=0, hops=0)
    options = {"pre_vote": pre_vote, "check_quorum": check_quorum}
    # By chance, a second candidate may spoil the situation's election. So there are three runs.
    runs = [
        ClusterRun.of(
            "raft", nodes=nodes, seed=number, settings=options, actions=[action], commands=[b"a"]
        )
        for number in range(3)
    ]
    assert not any(failure_of(run, storage=opening(InMemory)) for run in runs)
    failures = [failure_of(run, storage=opening(kind)) for run in runs]
    assert any(failure.startswith(f"the storage {kind.__name__} of") for failure in failures)


@pytest.mark.parametrize("number", SEEDS)
def test_the_default_examples_find_a_restore_that_merges(number):
    assert "the attribute `values` is" in str(first_error(number, machine=Merges))


@pytest.mark.parametrize(
    "machine", [Store, CountsCalls, InSqlite, PicklesBesideALock, RepliesWithEqualDecimals]
)
def test_a_correct_machine_needs_no_view(machine):
    assert len(QUIET.check(machine)) == 3


@pytest.mark.parametrize(
    "reply", [range, KeyError, lambda n: array("i", [n]), lambda n: [{n: n}.items()]]
)
def test_a_reply_of_a_standard_type_is_compared(reply):
    class ShowsItsCalls(CountsCalls):
        def apply(self, command):
            super().apply(command)
            return reply(self.calls)

    assert "the reply is" in failure_of(QUIET, machine=ShowsItsCalls)


def test_a_database_is_compared_beside_other_attributes():
    class Named(SqliteIgnoresSnapshots):
        name = "keys"

    assert "the snapshot is" in failure_of(QUIET, machine=Named)


def test_a_database_is_compared_within_other_objects():
    class Nested:
        __slots__ = ("parts",)

        def __init__(self):
            self.parts = {"keys": [InSqlite()]}

        def apply(self, command):
            self.parts["keys"][0].apply(command)

        def snapshot(self):
            return self.parts["keys"][0].snapshot()

        def restore(self, data):
            pass

    assert "the snapshot is" in failure_of(QUIET, machine=Nested)


def test_the_order_of_an_ordered_dict_is_state():
    class Reverses(Store):
        def __init__(self):
            self.values = OrderedDict()

        def restore(self, data):
            self.values = OrderedDict(reversed(json.loads(data).items()))

    assert "the snapshot is" in failure_of(QUIET, machine=Reverses)


def test_a_view_says_what_is_state():
    assert "the view is" in failure_of(QUIET, machine=CountsCalls, view=lambda m: m.calls)
    assert not failure_of(QUIET, machine=CountsCalls, view=lambda m: m.values)
    with pytest.raises(IonianError, match=r"^view: "):
        QUIET.check(view=vars)


def test_a_large_snapshot_gives_a_short_message():
    assert 0 < len(failure_of(QUIET, machine=SqliteIgnoresSnapshots)) < 500


@pytest.mark.slow
def test_a_shrunk_example_has_its_run_in_words_and_can_be_pasted():
    storage = opening(RestoreKeepsTheTail)
    error = first_error(0, (Phase.generate, Phase.shrink), storage=storage)
    notes = "\n".join(error.__notes__)
    assert re.search(r"snapshot replaces a longer log\n(.*\n)* +n. receives InstallSnapshot", notes)
    pasted = eval(re.search(r"run=(.*),", notes)[1], {"ClusterRun": ClusterRun})

    @settings(phases=[Phase.explicit])
    @example(pasted)
    @given(cluster_runs(COMMANDS))
    def test(run):
        run.check(storage=storage)

    with pytest.raises(AssertionError) as raised:
        test()
    assert str(raised.value) == str(error)


@settings(FEW, max_examples=30)
@given(st.sampled_from(["raft", "multi-paxos"]).flatmap(lambda p: cluster_runs(protocol=p)))
def test_the_repr_of_a_run_gives_the_run(run):
    assert eval(repr(run), {"ClusterRun": ClusterRun}) == run
