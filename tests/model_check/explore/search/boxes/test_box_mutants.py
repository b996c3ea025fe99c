"""Bugs injected in the search over boxes.

The comparison with CPython finds each. The certificate of each that loses something is
rejected. The loops run under CPython here, so that nothing is compiled for a bug.
"""

import inspect
import textwrap

import pytest

from ionian.model_check.explore.prepare.reduction.locality import Locality
from ionian.model_check.explore.search.boxes import program, search, sweep
from ionian.model_check.explore.search.boxes.certificate import certificate_of_boxes
from ionian.model_check.explore.search.boxes.kernel import (
    closure,
    cover,
    joint,
    message_masks,
    properties,
    task,
)
from tests.model_check.explore.certify.test_checker import objection
from tests.model_check.explore.search.boxes.random_clusters import Truth, box_search, mismatch
from tests.model_check.explore.search.boxes.small_clusters import CASES

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:overflow")]

LOSING = {
    "messages are not compared": (
        "choice",
        cover.box_covers,
        "has_messages(H, kept, box.messages, order)",
        "True",
    ),
    "sets are not compared": ("two ways", cover.has_sets, "return False", "pass"),
    "a box covers itself": ("election", cover.keep, "= number + 1", "= number"),
    "a closure outlives its messages": ("echo", closure.still_fits, "difference == 0", "True"),
    "a memo ignores messages": ("echo", closure.closure_memo, "2 + 2 * H.width", "2"),
    "one pass saturates": ("echo", closure.advance, "changes != 0", "False"),
    "shared steps are left out": ("election", closure.spread, "range(2)", "range(1)"),
    "an answer is not awaited": (
        "echo",
        message_masks.fill_cover_mask,
        "propagate_live(H, box)",
        "False",
    ),
    "one node decides what is dead": (
        "election",
        message_masks.fill_cover_mask,
        "j] |= statuses",
        "j] = statuses",
    ),
    "an exit sends nothing": ("election", task.take_exit, "label[1:]", "label[2:]"),
    "rows with other sets count as sent": ("finish", task.send, "2 + H.nodes", "2"),
    "rows are not delivered": ("election", sweep.Sweep.round, "len(done.sent)", "False"),
    "steps of no node are left out": (
        "no owner",
        joint.list_joint_steps,
        "NULL) == 0",
        "NULL) >= 0",
    ),
    "joint steps lack wide tests": ("wide joint step", joint.add_joint_steps, "flags |= ", ""),
    "a test ignores the shared value": (
        "node and shared",
        properties.absent_flags,
        "test.reads_shared",
        "0",
    ),
    "a pair counts as one node": (
        "pair",
        Locality._conjuncts,
        'f"{binder.name} {id(binder)}"',
        '"n"',
    ),
    "any counts as all": ("all three", Locality._conjuncts, "operator == every", "True"),
    "every step test is narrow": ("wide step", Locality.reach, "<= 1", "<= 9"),
    "bystanders are not tested": (
        "bystander",
        program.BoxProgram._grouped,
        "nodes if shared else ",
        "",
    ),
}
ADDING = {
    "every send is eager": ("false witness", closure.end_exits, "H.roots", "H.zeros"),
    "other nodes keep all states": ("follow", joint.narrowed, "count_bits(mask) ==", "0 <"),
    "relaxed flags count": (
        "false witness",
        search.BoxSearch._round,
        "not sweep.relaxation.adds_states",
        "True",
    ),
}


def mutate(monkeypatch, function, right, wrong):
    text, names = textwrap.dedent(inspect.getsource(function)), {}
    assert right in text
    exec(text.replace(right, wrong), function.__globals__, names)
    monkeypatch.setattr(function, "__code__", names[function.__name__].__code__)


@pytest.fixture
def injected(load_spec, monkeypatch):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")

    def inject(case, function, right, wrong):
        mutate(monkeypatch, function, right, wrong)
        return load_spec(CASES[case]).Cluster()

    return inject


@pytest.mark.parametrize("name", LOSING)
def test_a_bug_that_loses_something(name, injected):
    protocol = injected(*LOSING[name])
    found = box_search(protocol, certify=True)
    assert mismatch(found, Truth(protocol, 1000))
    assert objection(protocol, certificate_of_boxes(found))


@pytest.mark.parametrize("name", ADDING)
def test_a_bug_that_adds_states(name, injected):
    protocol = injected(*ADDING[name])
    assert mismatch(box_search(protocol), Truth(protocol, 1000), ["asks"] * ("relaxed" in name))
