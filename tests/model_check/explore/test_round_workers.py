"""The workers of a search by rounds, and of its checker."""

import multiprocessing
import os
import random
import signal
import time
from collections import Counter
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from unittest.mock import patch

import numpy as np
import psutil
import pytest

from ionian.model_check.explore.certify import round_workers, stage
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.rounds import checking, processes
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants, PartialState
from ionian.model_check.explore.certify.checker.rounds.processes import Processes
from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import Options, Stopped
from ionian.model_check.explore.common.round_certificate import LABEL_BITS
from ionian.model_check.explore.prepare.normal_form.steps import searched
from ionian.model_check.explore.search.rounds import shared_sweep
from ionian.model_check.explore.search.rounds.kernel import explore
from ionian.model_check.explore.search.rounds.route import Routes
from ionian.model_check.explore.search.rounds.search import RoundSearch
from ionian.model_check.explore.search.rounds.shared_sweep import SharedSweep
from ionian.spec.language import Scope
from ionian.spec.raft import Raft
from tests.model_check.explore.search.rounds.elections import by_rounds, election
from tests.model_check.explore.search.rounds.small_jobs import workers_at_once

pytestmark = pytest.mark.slow
forks = pytest.mark.needs("fork", "signals")


@pytest.fixture(autouse=True)
def no_process_is_left():
    before = set(multiprocessing.active_children())
    yield
    assert set(multiprocessing.active_children()) <= before


@pytest.fixture
def jobs():
    with workers_at_once() as done:
        yield done


@pytest.fixture(scope="module")
def checker():
    options = Options(workers=1)
    search = RoundSearch(searched(Raft(Scope(node=3, term=3, index=1, value=1)), options), options)
    search.run()
    return checking.RoundChecker(search._sweep.graph.structure.claim, search.certificate())


def terms(checker, workers, **options):
    protocol = checker.program.structure.protocol
    return round_workers.processes_for(protocol, Options(workers=workers, **options))


def swept(checker, workers):
    boxes = Boxes(Graph(checker.program, explore))
    sweep = SharedSweep(terms(checker, workers), Invariants(boxes), ("become_leader",))
    assert not list(sweep.violations(lambda: None))
    return sweep


def contents(sweep):
    """The boxes without their addresses, and without the names of their nodes."""
    graph = sweep.graph

    def labels(address):
        return sorted(map(graph.items, graph.items(address)))

    def member(word):
        local, sent = divmod(word, 1 << LABEL_BITS)
        return graph.number(local), labels(sent), labels(graph.words.item(local - 2))

    def sets(box):
        return sorted(sorted(map(member, graph.items(each.members))) for each in box.sets)

    return sorted((visit.rank, sets(visit.box)) for visit in sweep.visits)


def test_the_parts_have_each_item_once_whatever_the_cuts():
    chance = random.Random(0)
    for _ in range(300):
        items = range(chance.randrange(200))
        cuts = [chance.randrange(-20, 250) for _ in range(chance.randrange(20))]
        parts = Processes(chance.randint(2, 9)).parts(items, cuts, chance.randint(1, 60))
        assert [item for part in parts for item in part] == list(items)


def test_workers_find_the_same_boxes_and_routes_lead_to_them(checker, jobs, monkeypatch):
    monkeypatch.setattr(shared_sweep, "FIRST_BOXES", 0)
    alone, shared, again = (swept(checker, workers) for workers in (1, 3, 3))
    assert len(jobs) > 4
    assert contents(shared) == contents(alone)
    assert shared.rounds == again.rounds
    assert shared.graph.memory.edges_on.count < alone.graph.memory.edges_on.count / 2

    def with_route(sweep):
        routes, chance = Routes(sweep.boxes), random.Random(0)
        visits = (visit for visit in sweep.visits if visit.rank == 2)
        return sum(bool(routes.route(visit, PartialState(0, {}), chance)) for visit in visits)

    assert with_route(shared) == with_route(alone) > 0


def test_a_round_is_searched_again_if_heaps_disagree_on_debts(checker, jobs, monkeypatch):
    adopt = SharedSweep._adopt

    def with_more_debts(self, found):
        adopt(self, found)
        labels = found.sets.labels
        with_all = labels | {0: list(set().union(*labels.values()))}
        sets = replace(found.sets, labels=with_all, owes=np.full_like(found.sets.owes, len(labels)))
        self._round.expanded = {
            x: y._replace(successors=[]) for x, y in self._round.expanded.items()
        }
        adopt(self, replace(found, sets=sets))

    expected = swept(checker, 1).count
    monkeypatch.setattr(SharedSweep, "_adopt", with_more_debts)
    assert swept(checker, 2).count == expected
    assert jobs


def test_each_box_and_each_condition_is_checked_once(checker, jobs):
    checker.run(terms(checker, 5))
    conditions, beginnings, *parts = jobs
    rounds = checker.certificate.rounds
    assert (conditions, beginnings) == (checking._SideConditions(), checking._Beginnings(rounds))
    assert len(parts) > len(rounds)
    listed = Counter((number, box) for number, each in enumerate(rounds) for box in each.boxes)
    assert Counter((part.round, box) for part in parts for box in part.boxes) == listed


@pytest.mark.parametrize("workers", [1, 3])
def test_a_local_state_with_two_debts_is_rejected(checker, jobs, workers):
    """Two workers could each believe another one."""
    certificate, fixed = checker.certificate, checker.program.layout.fixed_words
    data, last = certificate.data, certificate.rounds[-1]
    members = last.boxes[0].sets[0].members
    words = data[members : members + data[members - 1]]
    states = words >> LABEL_BITS
    other_debt = next(x for x in data[states - 2] if x != data[states[0] - 2])
    copy = [other_debt, fixed, *data[states[0] : states[0] + fixed]]
    member = len(data) + 2 << LABEL_BITS | words[0] % (1 << LABEL_BITS)
    longer = np.concatenate([data, copy, [len(words), member], words[1:]])
    first, *others = last.boxes[0].sets
    box = last.boxes[0]._replace(sets=(first._replace(members=len(longer) - len(words)), *others))
    boxes, exits = [*last.boxes, box], [*last.exits, last.exits[0]]
    last = replace(last, boxes=boxes, exits=exits, order=list(range(len(boxes))))
    forged = replace(certificate, data=longer, rounds=[*certificate.rounds[:-1], last])
    with pytest.raises(Rejected, match="malformed"):
        checking.RoundChecker(checker.program.structure.claim, forged).run(terms(checker, workers))


def die(*_):
    os.kill(os.getpid(), signal.SIGKILL)


def interrupt(_data, _program, job):
    if job == checking._SideConditions():
        os.kill(os.getppid(), signal.SIGINT)
    time.sleep(600)


@forks
@pytest.mark.parametrize(("fault", "reason"), [(die, "has died"), (interrupt, "interrupted")])
def test_a_lost_job_certifies_nothing(fault, reason, jobs, load_spec, monkeypatch):
    monkeypatch.setattr(checking, "_do_in_empty_heap", fault)
    monkeypatch.setattr(stage, "_cross_check_rounds", lambda *_: None)
    usual = signal.signal(signal.SIGINT, signal.default_int_handler)  # it may be ignored
    try:
        result = by_rounds(load_spec(election()).Election(), workers=2)
    finally:
        signal.signal(signal.SIGINT, usual)
    assert (result.verdict, result.certified) == ("inconclusive", False)
    assert reason in result.stopped


@forks
def test_a_sweep_stops_if_a_worker_dies(checker, jobs, monkeypatch):
    monkeypatch.setattr(shared_sweep, "_do", die)
    with pytest.raises(Stopped, match="has died"):
        swept(checker, 2)


@forks
def test_a_limit_ends_the_wait_for_a_worker_that_hangs(checker, jobs, monkeypatch):
    def hang_in_the_last_job(_data, _program, job):
        if getattr(job, "round", None) == 0:
            time.sleep(600)

    polls, all_others = [], 1 + len(list(checker._parts(Processes(2))))

    def poll():
        polls.append(len(jobs))
        if polls.count(all_others) == 3:
            raise Stopped("time limit")

    monkeypatch.setattr(checking, "_do_in_empty_heap", hang_in_the_last_job)
    with pytest.raises(Stopped):
        checker.run(2, poll)


def lack_memory(*_):
    raise MemoryError


def hold_memory(*_):
    held = np.ones(200 << 20, np.uint8)
    time.sleep(30)
    return held.size


@forks
@pytest.mark.parametrize("fault", [lack_memory, hold_memory])
def test_without_memory_for_workers_one_process_checks_all(fault, checker, jobs, monkeypatch):
    checked = []
    monkeypatch.setattr(checking, "_do_in_empty_heap", fault)
    monkeypatch.setattr(checking._Heap, "_check_box", lambda _, box, links: checked.append(box))
    monkeypatch.setattr(memory, "held", lambda: 0)
    workers = terms(checker, 2, max_memory=memory.held_with([]) + (300 << 20))
    checker.run(workers)
    assert len(checked) == sum(len(each.boxes) for each in checker.certificate.rounds)
    assert workers.peak_memory > 0
    assert not jobs


def test_spawned_workers_search_and_check(checker, jobs, monkeypatch):
    monkeypatch.setenv("IONIAN_NO_FORK", "1")
    assert contents(swept(checker, 2)) == contents(swept(checker, 1))
    assert jobs
    checker.run(terms(checker, 2))
    assert jobs[-1].round == 0


def test_a_spawned_worker_refuses_a_spec_that_has_been_edited(jobs, load_spec):
    module = load_spec(election("len(self.wins) < 9"))
    protocol = searched(module.Election(), Options())
    load = round_workers.processes_for(protocol, Options()).load
    description = processes._Description(RoundSearch(protocol, Options()).program(), load)
    assert description.program() is not None
    file = Path(module.__file__)
    file.write_text(file.read_text("utf-8").replace("wins) < 9", "wins) < 8"), "utf-8")
    assert description.program() is None


def test_a_users_script_spawns_no_workers(checker, monkeypatch):
    monkeypatch.setenv("IONIAN_NO_FORK", "1")
    assert not terms(checker, 8).are_repaid(10**9, 0, 0)


def test_a_small_check_starts_no_workers(load_spec, monkeypatch):
    monkeypatch.setattr(Processes, "results", lambda *_: pytest.fail("workers have started"))
    assert by_rounds(load_spec(election(rounds=1)).Election(), workers=8).certified


def violations_of(checker, workers, boxes_to_violation=None):
    """A sweep that joins all exits is too coarse for Raft."""
    boxes = Boxes(Graph(checker.program, explore))
    joined = ("become_leader", "advance_commit")
    sweep = SharedSweep(terms(checker, workers), Invariants(boxes), joined, (), boxes_to_violation)
    return sweep, sweep.violations(lambda: None)


@pytest.mark.parametrize("first_boxes", [0, 3, 1000])
def test_workers_change_no_violation(first_boxes, checker, jobs, monkeypatch):
    monkeypatch.setattr(shared_sweep, "FIRST_BOXES", first_boxes)
    monkeypatch.setattr(shared_sweep, "BRANCHES_PER_JOB", 1)
    (alone, expected), (shared, found) = violations_of(checker, 1), violations_of(checker, 2)
    depths = [(each.visit.rank, each.visit.depth) for each in expected]
    assert [(each.visit.rank, each.visit.depth) for each in found] == depths != []
    assert contents(shared) == contents(alone)


def test_an_early_violation_waits_for_no_worker_and_its_repetition_starts_none(checker, jobs):
    boxes_to_violation, ranks, results = {}, [], Processes.results

    def noted(self, program, work, given, *hooks):
        ranks.append(given[0].rank)
        return results(self, program, work, given, *hooks)

    with (
        patch.multiple(shared_sweep, FIRST_BOXES=1000, _AFTER_VIOLATION=4, BRANCHES_PER_JOB=1),
        patch.object(Processes, "results", noted),
    ):
        (rank,) = {
            next(violations_of(checker, 2, boxes_to_violation)[1]).visit.rank for _ in range(2)
        }
    assert ranks.count(rank) == 1
    assert rank not in {job.rank for job in jobs}


def doubled(_program, job):
    return 2 * job


@forks
def test_fewer_workers_continue_if_all_do_not_fit(checker, monkeypatch):
    found, counts = [], []

    def held_with(workers):
        counts.append(len(workers))
        return len(workers) << 30 if found else 0

    monkeypatch.setattr(memory, "held", lambda: 0)
    monkeypatch.setattr(memory, "held_with", held_with)
    monkeypatch.setattr(processes, "_SELDOM", 0)
    for result in Processes(4, 2 << 30).results(
        checker.program, doubled, range(2000), lambda: None
    ):
        found.append(result)
    assert found == list(range(0, 4000, 2))
    assert list(dict.fromkeys(counts)) == [4, 2]


@forks
def test_memory_is_measured_during_the_other_work_of_the_parent(checker, monkeypatch):
    steps = []

    def meanwhile(watch):
        with suppress(Exception):
            steps.append("begun")
            watch()
            steps.append("ended")

    monkeypatch.setattr(memory, "held_with", lambda _: 1 << 60)
    workers = Processes(2, meanwhile=meanwhile)
    with pytest.raises(processes.NoWorkers):
        list(workers.results(checker.program, doubled, range(4), lambda: None))
    assert steps == ["begun"]


def test_memory_is_measured_on_a_linux_without_smaps(monkeypatch):
    monkeypatch.setattr(psutil.Process, "memory_full_info", psutil.Process.memory_info)
    assert memory.held_with([]) == pytest.approx(memory.held(), rel=0.1)


def test_workers_still_help_if_the_first_boxes_lower_a_debt(checker, jobs, monkeypatch):
    search_first = SharedSweep._search_first

    def lowering(self, count, joined, look):
        if count:
            self.graph.memory.has_lowered_debts = True
        search_first(self, count, joined, look)

    monkeypatch.setattr(SharedSweep, "_search_first", lowering)
    assert contents(swept(checker, 2)) == contents(swept(checker, 1))
    assert len(jobs) > 4


def test_a_workers_violation_keeps_the_results_before_it(checker, jobs, monkeypatch):
    monkeypatch.setattr(shared_sweep, "FIRST_BOXES", 0)
    monkeypatch.setattr(shared_sweep, "BRANCHES_PER_JOB", 1)
    adopt, adopted = SharedSweep._adopt, []

    def noted(self, found):
        adopt(self, found)
        adopted.append((found.has_violation, self._round))

    monkeypatch.setattr(SharedSweep, "_adopt", noted)
    sweep, violations = violations_of(checker, 2)
    next(violations)
    has_violation, begun = adopted[-1]
    assert has_violation
    assert sweep._round is begun
