"""The current code beside an old version, which is the current one with an edit."""

from types import SimpleNamespace

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.refactor_check.differential.behaviour import Behaviour
from ionian.conformance.refactor_check.differential.fields import SharedFields
from ionian.conformance.refactor_check.differential.loading import Copy
from ionian.conformance.refactor_check.differential.outputs import OutputDiff, contrast
from ionian.conformance.refactor_check.differential.paired_hosts import OldCode
from ionian.conformance.refactor_check.source_diff.renames import renames_between
from ionian.conformance.refactor_check.source_diff.revision import read_working_tree
from ionian.conformance.refactor_check.source_diff.statements import Version
from ionian.conformance.scenarios.limits import limits_of, limits_restored
from ionian.conformance.scenarios.random_runs.quorums import Weighted
from ionian.impl.paxos import Accept, Accepted, Ballot
from ionian.impl.raft import Entries
from ionian.impl.raft.messages import AppendEntries
from tests.conformance.refactor_check.repositories import ROOT
from tests.conformance.single_runs import focused, random_events

pytestmark = pytest.mark.inside

FILES = {file: text for file, text in read_working_tree(ROOT).items() if file.startswith("impl/")}


def compared(name, *edits):
    """A comparison, and its runs. Each edit replaces a string in all files of the old version."""
    runs, files = IMPLEMENTATIONS[name], FILES
    for present, former in edits:
        edited = {f: text.replace(present.encode(), former.encode()) for f, text in files.items()}
        assert edited != files, f"the code has no {present!r} any more"
        files = edited
    package = runs.cluster.package()
    versions = Version(files, package, "old"), Version(FILES, package, "new")
    renames = renames_between(*versions)
    behaviour = Behaviour(OldCode(Copy(files), package, renames))
    behaviour.shared_fields = SharedFields(*versions, renames)
    return behaviour, behaviour.watching(runs)


def assert_same(behaviour):
    assert behaviour.examples == []
    assert not behaviour.obstacles


def kind_of(run):
    """Each scripted or model-based run is a kind of its own. A random run has that of its focus."""
    return run.args[0].actions[-1].kind if run.func.__name__ == "generated" else run


@pytest.mark.slow
@pytest.mark.parametrize("name", IMPLEMENTATIONS)
def test_the_same_code_never_differs(name):
    """This fails if a kind of run reaches a node by a path that bypasses the old hosts."""
    behaviour, runs = compared(name)
    for run in {kind_of(run): run for run in runs.plan(0, 3)}.values():
        assert runs.make(run).failure is None
    assert_same(behaviour)
    assert behaviour.differing_fields == {}


@pytest.mark.parametrize(
    ("edits", "differs"),
    [
        ([], True),
        ([("_refusals", "_rejections")], True),
        ([("self._wait = 0", "self._wait = 0; self._refusals: float = 0")], False),
    ],
    ids=["same name", "renamed", "another annotation"],
)
def test_a_field_of_the_same_type_differs_before_any_output(edits, differs):
    behaviour, runs = compared("paxos", ("self._refusals += 1", "self._refusals += 2"), *edits)
    c = runs.cluster(3)
    for proposer, acceptor in ((2, 3), (1, 3)):
        c.propose(proposer)
        c.tell(proposer, acceptor)
    assert behaviour.differing_fields == {}
    c.receive(3, 1)
    assert_same(behaviour)
    found = [(d.field, d.old, d.new) for d in behaviour.differing_fields.values()]
    assert found == [("Proposer._refusals", "2", "1")] * differs
    assert all(d.event.startswith("n1 receives Nack") for d in behaviour.differing_fields.values())


def test_paired_hosts_do_not_change_a_run():
    _, runs = compared("paxos", ("self._refusals += 1", "self._refusals += 2"))
    assert random_events(runs, 0, 3, 500) == random_events(IMPLEMENTATIONS["paxos"], 0, 3, 500)


def test_a_difference_is_shortened_and_can_be_repeated():
    behaviour, runs = compared(
        "paxos", ("message.sender, max_bal))", "message.sender, Ballot(99, 1)))")
    )
    assert random_events(runs, 0, 3, 500).failure is None
    assert behaviour.differing == 1
    behaviour.shorten_example(IMPLEMENTATIONS["paxos"])
    (example,) = behaviour.examples
    assert len(example.play.moves) <= 12 < example.length
    assert example.difference.contrast.old.startswith("sends Nack(promised=Ballot(round=99, ")
    assert behaviour.differing == 1
    names = {}
    exec(example.play.as_code(), names)
    assert type(names["c"].sent[-1]).__name__ == "Nack"


def test_generated_runs_are_compared():
    behaviour, runs = compared(
        "paxos", ("Proposal(m.ballot, m.value))", "Proposal(m.ballot, b''))")
    )
    focused(runs, "propose", 0, 0, 3)
    assert behaviour.examples[0].difference.contrast.old.endswith("value=b''))")


def test_the_old_code_has_its_own_quorums():
    behaviour, runs = compared("paxos", ("if n in present) > total", "if n in present) > 4"))
    cluster = runs.cluster(3, quorums=Weighted((1, 1, 1)))
    cluster.propose(1)
    cluster.talk([1, 2])
    assert behaviour.differing == 1


def elected(runs, **settings):
    cluster = runs.cluster(3, **settings)
    cluster.elect(1)
    cluster.calm(4)
    return cluster


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edit", "expected"),
    [
        (
            (
                "raise NotLeader(self.leader)\n        self.send",
                "raise NotLeader(None)\n        self.send",
            ),
            "raises NotLeader(leader=None)",
        ),
        (
            (
                "return self.log.last_index\n        if self.leader",
                "return 7\n        if self.leader",
            ),
            "returns the index 7",
        ),
        (
            ("SoftState(self.role, self.leader)", "SoftState(self.role, self.leader and 1 // 0)"),
            "raises ZeroDivisionError",
        ),
        (
            ("ReadState(context, read_index)", "ReadState(context, 0)"),
            "allows ReadState(read_index=0)",
        ),
    ],
)
def test_each_kind_of_output_is_compared(edit, expected):
    behaviour, runs = compared("raft", edit)
    cluster = elected(runs, forward_proposals=False)
    cluster.call([("propose", 2), ("propose", 1), ("read", 1), ("calm", 4)])
    assert behaviour.examples[0].difference.contrast.old == expected


@limits_restored()
def test_new_names_of_fields_settings_and_limits_are_no_difference():
    edits = (
        ("leader_commit", "committed_up_to"),
        ("max_inflight", "window_size"),
        ("MAX_BATCH_ENTRIES", "MAX_RUN"),
    )
    behaviour, runs = compared("raft", *edits)
    cluster = elected(runs, max_inflight=1)
    cluster.call([("limit", "MAX_BATCH_ENTRIES", 1), ("propose_batch", 1), ("calm", 4)])
    assert_same(behaviour)


@limits_restored()
def test_a_limit_that_only_the_new_code_has_is_not_blamed_on_the_change():
    behaviour, runs = compared("raft", ("MAX_BATCH_ENTRIES = 4096", "MAX_BATCH_ENTRIES = 1 << 40"))
    elected(runs).call([("limit", "MAX_BATCH_ENTRIES", 1), ("propose_batch", 1), ("calm", 4)])
    assert behaviour.differing == 0
    assert [*behaviour.obstacles] == ["the old code lacks the limit MAX_BATCH_ENTRIES"]


@limits_restored()
def test_a_limit_that_has_got_a_name_is_the_same_limit():
    edits = ("MAX_BATCH_ENTRIES = 4096", "pass"), ("MAX_BATCH_ENTRIES", "4096")
    behaviour, runs = compared("raft", *edits)
    elected(runs).call([("limit", "MAX_BATCH_ENTRIES", 1), ("propose_batch", 1), ("calm", 4)])
    assert_same(behaviour)


def test_limits_that_were_equal_before_make_no_difference():
    behaviour, runs = compared("raft", ("MAX_BATCH_ENTRIES = 4096", "MAX_BATCH_ENTRIES = 1024"))
    for name in limits_of("ionian.impl.raft"):
        with limits_restored():
            elected(runs).call([("limit", name, 1), ("propose_batch", 1), ("calm", 4)])
    assert behaviour.differing == 0


def test_a_setting_that_the_old_code_lacks_is_an_obstacle():
    behaviour, runs = compared("raft", ("    pre_vote: bool = True", "    pre_vote = True"))
    elected(runs, pre_vote=False)
    assert behaviour.differing == 0
    assert "unexpected keyword argument 'pre_vote'" in next(iter(behaviour.obstacles))


@pytest.mark.parametrize("old_host_resumes", [True, False])
def test_a_surviving_state_machine_is_compared_if_the_old_host_has_one(old_host_resumes):
    behaviour, runs = compared("raft")
    cluster = elected(runs)
    if not old_host_resumes:
        del type(cluster._pairs._old_hosts[2]).resume
    cluster.call([("keep_state", 2), ("propose", 1), ("calm", 4), ("reboot", 2), ("calm", 4)])
    assert behaviour.differing == 0
    lacking = [] if old_host_resumes else ["an event does not fit the old code: Resume"]
    assert [*behaviour.obstacles] == lacking


def test_the_old_code_gets_the_same_saved_state_and_short_reads():
    behaviour, runs = compared("raft")
    cluster = elected(runs, short_reads=1, extra_calls=1)
    cluster.call([("save_state", 2), ("propose_batch", 1), ("calm", 6), ("reboot", 2)])
    cluster.call([("tick", 1), ("calm", 6)])
    assert len(cluster.hosts[2].machine.commands) >= 3
    assert_same(behaviour)


@pytest.mark.parametrize("start", [{}, {"start_index": 2**62}])
def test_the_largest_log_and_lag_are_measured(start):
    behaviour, runs = compared("raft")
    cluster = elected(runs, **start)
    cluster.call([("propose_batch", 1, 40), ("calm", 3), ("propose_batch", 1, 7), ("calm", 3)])
    assert (behaviour.extent.log, behaviour.extent.lag) == (48, 40)


def test_messages_differ_by_their_kind_and_their_order():
    accept, accepted = (kind(Ballot(1, 1), 1, 2, b"x") for kind in (Accept, Accepted))
    assert contrast({"sends": [accept]}, {"sends": [accepted]}, str).new.startswith(
        "sends Accepted("
    )
    found = contrast({"sends": [accept, accepted]}, {"sends": [accepted, accept]}, str)
    assert found.old.startswith("first sends Accept(")
    assert contrast({}, {"applies": [b"x"]}, str) == OutputDiff("does not", "applies b'x'")


def test_a_message_that_one_side_lacks_is_shown_without_its_empty_fields():
    heartbeat = AppendEntries(2, 1, 3, 0, 0, Entries(1, [], []), 5, 0)
    found = contrast({"sends": [heartbeat]}, {"sends": []}, str)
    assert found == OutputDiff("sends AppendEntries(term=2, leader_commit=5) to n3", "does not")


@pytest.mark.parametrize("value", [None, 0, False, [], 7])
def test_a_field_that_one_side_lacks_differs_unless_it_is_none(value):
    def writes(**fields):
        return {"writes": [type("Ready", (SimpleNamespace,), {"__module__": "impl"})(**fields)]}

    without, having = writes(term=1), writes(term=1, lease=value)
    assert (contrast(without, having, str) is None) == (value is None)
    assert (contrast(having, without, str) is None) == (value is None)
    assert contrast(writes(term=2), having, str) is not None
