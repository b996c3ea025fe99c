"""`cluster_runs` finds a user's bug, and shrinks its run."""

import re
from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import Phase, find, given, settings

from examples.file_storage import FileStorage
from ionian.impl.host.host import CommandLog
from ionian.spec.language import IonianError
from ionian.strategies import cluster_runs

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
        ({"machine": SilentlyKeepsOldState}, "ends with the state"),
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
