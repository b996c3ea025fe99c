"""A cluster survives a power loss at each disk call, and its client follows the spec."""

import logging
import re
from collections import Counter
from random import Random

import pytest

from ionian import Client
from ionian.service.replica.client import client
from ionian.service.replica.disk.files import File
from ionian.service.replica.disk.log import Log
from ionian.service.replica.machine import clients
from ionian.service.replica.member.client_requests.commands import Commands
from tests.docs.pages import text_of
from tests.service.replica.crashes.cluster_runs import ClusterRun, Crash
from tests.service.replica.testing.test_mutants import inject

pytestmark = pytest.mark.slow

SHARES = 4
"""The crashes of one scope are split, so that several cores can take part."""
one_or_all = pytest.mark.parametrize("hits_all", [False, True], ids=["one", "all"])


@pytest.fixture(autouse=True)
def _tell_the_whole_story(caplog):
    caplog.set_level(logging.INFO, "ionian.replica")


def crashes(hits_all, seed=0):
    """One for each disk call."""
    healthy = ClusterRun(Crash(seed=seed)).check()
    return [Crash(call, hits_all, seed) for call in range(healthy.calls.total())]


def steps_in(some):
    """Check the runs, and count their steps."""
    runs = (ClusterRun(crash).check() for crash in some)
    return Counter(step.decision or step.action for run in runs for step in run.trace.steps)


def test_the_script_without_a_crash():
    run = ClusterRun(Crash()).check()
    assert run.calls.total() > 200
    assert sum("wrote snapshot" in line for line in run.world.story) == 3
    assert any("sent node 4 a snapshot" in line for line in run.world.story)
    assert len(run.trace.validate()) == 7


@pytest.mark.parametrize(
    ("action", "wrong", "objection"),
    [
        ("commit", {"action": "refuse"}, "the spec forbids .*'refuse'"),
        ("commit", {"decision": "answers"}, "the spec applies the request"),
        ("hear_result", {"action": "hear_refusal"}, "the spec forbids .*'hear_refusal'"),
    ],
)
def test_the_spec_rejects_a_wrong_step(action, wrong, objection):
    trace = ClusterRun(Crash()).check().trace
    position = [step.action for step in trace.steps].index(action)
    trace.steps[position] = trace.steps[position]._replace(**wrong)
    with pytest.raises(AssertionError, match=objection):
        trace.validate()


@pytest.mark.parametrize("share", range(SHARES))
@one_or_all
def test_a_power_loss_at_each_call(hits_all, share):
    steps = steps_in(crashes(hits_all)[share::SHARES])
    assert steps.keys() >= {"hear_refusal", "report_not_applied", "report_unknown"}


@pytest.mark.long
@pytest.mark.parametrize("seed", [1, 2, 3])
@one_or_all
def test_a_power_loss_at_each_call_with_other_timings(hits_all, seed):
    assert steps_in(crashes(hits_all, seed))["report_unknown"]


@pytest.mark.parametrize(
    ("hits_all", "stride"),
    [
        (True, 25),
        pytest.param(False, 1, marks=pytest.mark.long),
        pytest.param(True, 1, marks=pytest.mark.long),
    ],
)
def test_a_power_loss_while_sessions_are_evicted(monkeypatch, hits_all, stride):
    monkeypatch.setattr(clients, "MAX_RECORDS", 2)
    assert steps_in(crashes(hits_all)[::stride]).keys() >= {"evict", "expires"}


MUTANTS = {
    "no sync after an append": (Log._append, "file.sync()", "pass", "lost|once had|stopped"),
    "no sync before a rename": (File.publish, "self.sync()", "pass", "damaged"),
    "no sync of the folder": (File.publish, "self._folder.sync()", "pass", "lost|once had|stopped"),
    "a session forgets results": (
        clients.Clients.answer,
        "if ticket.number in session.kept",
        "if False",
        "repeated",
    ),
    "a snapshot lacks the results": (
        clients.Clients.snapshot,
        "dict(s.kept)",
        "{}",
        "repeated|once had",
    ),
    "a lost connection ends the doubt": (
        Client._insist,
        "if answer is None:",
        "if answer is None:\n            call.is_in_doubt = False",
        "NotApplied|report_not_applied",
    ),
    "a timeout is NotApplied": (
        client._in_view_of,
        "if call.is_in_doubt:",
        "if False:",
        "NotApplied|report_not_applied",
    ),
    "a member refuses a proposed command": (
        Commands.expire,
        "end(call, OutcomeUnknown, sent)",
        "end(call, NotApplied, sent)",
        "NotApplied|refuse",
    ),
}
RARE = ("a snapshot lacks the results", "a lost connection ends the doubt")


@pytest.mark.mutants
@pytest.mark.parametrize(
    "mutant",
    [pytest.param(name, marks=pytest.mark.long if name in RARE else ()) for name in MUTANTS],
)
def test_a_mutant_is_found(monkeypatch, mutant):
    function, right, wrong, finding = MUTANTS[mutant]
    inject(monkeypatch, function, right, wrong)
    every = [*crashes(hits_all=True), *crashes(hits_all=False)]
    Random(0).shuffle(every)  # neighbours are alike, so this finds a bug sooner
    with pytest.raises(AssertionError) as found:
        steps_in(every)
    assert re.search(finding, str(found.value))  # `match` would also search the nodes' logs


def test_the_page_counts_the_mutants():
    link = f"[{len(MUTANTS)} mutants](service/replica/crashes/test_cluster.py)"
    assert link in text_of("../tests/README.md")
