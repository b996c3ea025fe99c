"""The search finds mistakes without the other runs, and its steps are those of real nodes."""

import pytest

from ionian import assert_stage
from ionian.cli.main import run
from ionian.conformance.labs import runs
from ionian.conformance.labs.raft_reasons import State
from ionian.conformance.labs.search.frontier import ProposedRun
from ionian.conformance.labs.stages import stage_named
from tests.conformance.labs.lab_edits import SEARCHED_MISTAKES, then
from tests.conformance.labs.lab_files import SOLUTIONS, report_on, write

pytestmark = [pytest.mark.slow, pytest.mark.inside]
CLUTTER = {
    "import random": "import collections, random, threading, time",
    **then(
        "self.outbox = []",
        "self.lock, self.counts = threading.Lock(), collections.defaultdict(lambda: 0)",
    ),
    **then("self.see(m.term)", "self.counts['messages'] += 1; self.heard_at = time.time()"),
    "  # yields": "; self.leader_id = sender",
}


@pytest.fixture(autouse=True)
def only_the_search(monkeypatch, unshortened):
    monkeypatch.setattr(runs.LabRuns, "_sampled", lambda *_: ())


@pytest.mark.parametrize("name", SEARCHED_MISTAKES)
def test_a_mistake_fails_under_its_rule(name, tmp_path):
    stage, rule, edits = SEARCHED_MISTAKES[name]
    assert f"Rule: {rule}" in report_on(write(tmp_path, stage_named(stage).lab, edits), stage)


@pytest.mark.long
@pytest.mark.parametrize("name", [n for n, m in SEARCHED_MISTAKES.items() if m.stage != "proposer"])
def test_neither_restarts_nor_counters_clocks_and_locks_hide_a_mistake(name, tmp_path):
    _, rule, edits = SEARCHED_MISTAKES[name]
    assert f"Rule: {rule}" in report_on(write(tmp_path, "raft", edits | CLUTTER), "figure-8")


@pytest.mark.parametrize("handlers", [*SOLUTIONS["raft"], *SOLUTIONS["paxos"]])
def test_new_nodes_reach_the_states_that_the_search_has_cached(handlers, tmp_path, monkeypatch):
    lab, follow, compared = handlers.partition("_")[0], runs.LabCluster.follow, []

    def follow_and_compare(cluster, proposed):
        follow(cluster, ProposedRun(proposed.steps))
        assert len(cluster.sent) == sum(len(step.sent) for step in proposed.steps)
        for n, view in {step.node: step.after.view for step in proposed.steps}.items():
            if lab == "raft":
                assert State.of(cluster.hosts[n].own) == view.state
            else:
                assert cluster.hosts[n].node.acceptor.state.max_vote == view.acceptor.vote
        compared.append(proposed)

    monkeypatch.setattr(runs.LabCluster, "follow", follow_and_compare)
    monkeypatch.setitem(runs._EFFORT, lab, 20_000)
    file = write(tmp_path, lab, CLUTTER if handlers == "raft" else {}, handlers)
    assert_stage(file, "figure-8" if lab == "raft" else "learner")
    assert len(compared) > 20


def test_a_node_that_cannot_be_copied_passes_with_a_caveat(tmp_path, monkeypatch, capsys):
    monkeypatch.undo()
    monkeypatch.setattr(runs, "_EVENTS", dict.fromkeys(runs.SIZES, 0))
    file = write(tmp_path, "raft", then("self.outbox = []", "self.view = memoryview(b'')"))
    assert run(["lab", "grade", str(file), "elections"]) == 0
    assert "the search, because pickle cannot copy" in " ".join(capsys.readouterr().out.split())
