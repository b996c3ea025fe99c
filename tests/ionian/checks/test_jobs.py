"""It never matters where the parts of a check run, or which of them ends first."""

import json
import multiprocessing
import os
import random
import re
import time
from dataclasses import replace

import psutil
import pytest

from ionian.checks import jobs, scope_search
from ionian.checks.check_spec import check_spec
from ionian.checks.request import CheckRequest
from ionian.checks.spec_pickling import SpecPickling
from ionian.cli.main import run
from ionian.cli.model_checking.check_progress import CheckProgress
from ionian.model_check.explore.search.walks import on_their_own
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.platforms.progress import announce
from tests.ionian.checks.proved_locks import LOCK, WEAK_LEMMA, WRONG_FOR_THREE
from tests.ordinary_edits.answers import read
from tests.seeds import shifted

pytestmark = [pytest.mark.slow, pytest.mark.needs("fork")]

LISTED = """
    thorough_scopes = (
        ThoroughScope(Scope(node=3), by_default=True),
        ThoroughScope(Scope(node=4), by_default=True),
        ThoroughScope(Scope(node=5), walk=True, seconds=0.01),
    )

    @witness
    def is_entered(self) -> bool:
        return len(self.inside) > 0

    recovery_check = Recovery(nodes=Node, goal="is_entered", max_down=0)
"""


def with_a_rule(text):
    return text.replace("require(self.is_free(n))", 'require(self.is_free(n), rule="wait")')


def stuck(text):
    """Whoever leaves keeps the lock."""
    return text.replace("self.holder = None\n        self.inside -=", "self.inside -=")


PASSING = with_a_rule(LOCK) + LISTED
STUCK_RUN = "provisional: stuck after 2 steps"
OPEN = "provisional: the obligation enter/exclusive is open"
CASES = {
    "passing": (0, PASSING),
    "unsafe in two further scopes, and stuck": (1, stuck(WRONG_FOR_THREE) + LISTED),
    "stuck": (1, stuck(LOCK) + LISTED),
    "unproved": (3, WEAK_LEMMA + LISTED),
    "unproved and stuck": (1, stuck(WEAK_LEMMA) + LISTED),
}


@pytest.fixture
def checked(tmp_path, monkeypatch, capsys):
    """The status, the report, the JSON and the provisional lines of a check, without its costs."""
    monkeypatch.chdir(tmp_path)

    def outputs(text, options):
        (tmp_path / "mine.py").write_text(text)
        status = run(["check", "mine.py", "--json", "result.json", *options.split()])
        report, errors = capsys.readouterr()
        found = json.loads((tmp_path / "result.json").read_text(), object_hook=without_costs)
        return status, re.sub(r"[\d.]+ s\b", "", report), found, errors

    return outputs


def without_costs(values):
    return {key: value for key, value in values.items() if not re.search("seconds|memory", key)}


@pytest.fixture
def done_here(monkeypatch):
    """The jobs that this process does, with whether each is repeated, and has no process beside."""
    done = []
    do_here = jobs.Jobs._do_here

    def noting(self, job):
        done.append((job.needs_to_be_alone, not multiprocessing.active_children()))
        do_here(self, job)

    monkeypatch.setattr(jobs.Jobs, "_do_here", noting)
    return done


def shuffle_the_endings(monkeypatch, seed):
    """The check hears of one running job at a time, which is chosen at random."""
    chance = random.Random(seed)

    def look(self, seconds):
        self._give_jobs()
        if seconds and (busy := [each for each, job in self._processes.items() if job]):
            chosen = chance.choice(busy)
            while self._processes.get(chosen):
                self._take(chosen, chosen.receive())

    monkeypatch.setattr(jobs.Jobs, "_look", look)


@pytest.mark.parametrize("name", CASES)
def test_the_order_of_the_endings_changes_nothing(name, checked, done_here, monkeypatch):
    status, text = CASES[name]
    *alone, _ = checked(text, "--workers 1")
    assert alone[0] == status
    # A violation does not wait for the proof, so it must not report one that has ended by chance.
    assert (alone[2]["proof"] is None) == name.startswith("unsafe")
    for seed, workers in zip(shifted(range(2)), (2, 6), strict=True):
        with monkeypatch.context() as patch:
            shuffle_the_endings(patch, seed)
            assert [*checked(text, f"--workers {workers}")[:3]] == alone
    assert not any(is_repeated for is_repeated, _ in done_here)


@pytest.mark.parametrize(
    "name",
    ["paxos_exact_promise", "paxos_one_empty_report", "paxos_votes_once", "paxos_added_invariant"],
)
def test_a_variant_of_paxos_gets_the_same_report(name, checked, done_here, monkeypatch):
    text = read(f"regressions/{name}").source
    alone = checked(text, "--no-walks --workers 1")[:3]
    shuffle_the_endings(monkeypatch, shifted(0))
    assert checked(text, "--no-walks --workers 4")[:3] == alone
    assert not any(is_repeated for is_repeated, _ in done_here)


def test_the_page_of_a_stuck_run_is_the_same(checked, tmp_path):
    pages = []
    for workers in (1, 2):
        checked(stuck(LOCK) + LISTED, f"--workers {workers} --html {workers}.html")
        pages.append((tmp_path / f"{workers}.html").read_text())
    assert pages[0] == pages[1]
    assert "can never happen again" in pages[0]


def test_spawned_processes_give_the_same_report(checked, done_here, monkeypatch):
    text = stuck(with_a_rule(WEAK_LEMMA)) + LISTED
    alone = checked(text, "--no-walks --workers 1")[:3]
    monkeypatch.setenv("IONIAN_NO_FORK", "1")
    monkeypatch.setattr(jobs.Jobs, "_is_sooner_here", lambda self, _: self._room < 2)
    done_here.clear()
    assert checked(text, "--no-walks --workers 2")[:3] == alone
    assert done_here == [(False, True)]  # only the first scope


def test_a_spawned_process_refuses_a_spec_that_was_edited_meanwhile(tmp_path):
    (tmp_path / "mine.py").write_text(PASSING)
    source = SpecPickling(find_protocol(str(tmp_path / "mine.py"))).source
    assert source.load().source == source
    (tmp_path / "mine.py").write_text(PASSING.replace("max_down=0", "max_down=1"))
    with pytest.raises(Exception, match="has changed"):
        source.load()


@pytest.mark.parametrize("name", ["raft", "multi-paxos", "deployed-raft"])
def test_a_run_arrives_as_it_was(name):
    protocol = find_protocol(name)()
    chance = random.Random(shifted(0))
    state = initial = protocol.initial_states()[0]
    steps = []
    for _ in range(20):
        steps.append(chance.choice(list(protocol.successors(state))))
        state = steps[-1][1]
    trace = Trace(Origin.of(protocol), initial, tuple(steps))
    pickling = SpecPickling(type(protocol))
    arrived = pickling.loads(pickling.dumps(trace))
    assert (arrived, repr(arrived.states)) == (trace, repr(trace.states))
    assert [*arrived.origin.protocol.successors(arrived.states[-1])] == [
        *protocol.successors(state)
    ]


@pytest.mark.parametrize("no_fork", ["", "1"], ids=["fork", "spawn"])
def test_a_spec_without_a_file(no_fork, load_spec, done_here, monkeypatch):
    module = load_spec(stuck(WRONG_FOR_THREE).partition("    @lemma")[0] + LISTED)
    os.remove(module.__file__)
    spec = vars(module).pop("Lock")  # nor can `pickle` find it by its name
    monkeypatch.setenv("IONIAN_NO_FORK", no_fork)
    monkeypatch.setattr(jobs.Jobs, "_is_sooner_here", lambda self, _: self._room < 2)
    settings = {"engine": "interpreter", "workers": 3}
    found = check_spec(CheckRequest(spec=spec, protocol=spec(), has_sizes=False, settings=settings))
    assert (found.property, found.origin.scope.sizes) == ("exclusive", {"node": 3})
    assert type(found.origin.protocol) is spec
    assert (len(done_here) > 1) == bool(no_fork)


def in_scope(nodes, change, monkeypatch):
    """Change the result of a scope. The function learns whether it runs in the command."""
    search = scope_search.check
    command = os.getpid()

    def changed(protocol, **settings):
        result = search(protocol, **settings)
        is_meant = protocol.scope.sizes["node"] == nodes
        return change(result, os.getpid() == command, settings) if is_meant else result

    monkeypatch.setattr(scope_search, "check", changed)


def stops_beside_others(result, is_here, _):
    is_alone = is_here and not multiprocessing.active_children()
    return result if is_alone else replace(result, stopped="time limit of 9 s")


def dies_elsewhere(result, is_here, _):
    return result if is_here else os._exit(1)


@pytest.mark.parametrize(
    ("nodes", "change"), [(2, stops_beside_others), (3, stops_beside_others), (3, dies_elsewhere)]
)
def test_a_job_that_meets_a_limit_is_repeated_alone(nodes, change, checked, done_here, monkeypatch):
    alone = checked(PASSING, "--workers 1")[:3]
    in_scope(nodes, change, monkeypatch)
    assert checked(PASSING, "--workers 3")[:3] == alone
    assert [each for each in done_here if each[0]] == [(True, True)]


def test_a_limit_that_is_also_met_alone_stops_the_check(checked, monkeypatch):
    in_scope(3, lambda result, *_: replace(result, stopped="time limit of 9 s"), monkeypatch)
    status, _, found, _ = checked(PASSING, "--workers 3")
    assert (status, found["stopped"]) == (3, "time limit of 9 s")


def test_jobs_that_exceed_the_memory_together_take_turns(checked, monkeypatch):
    alone = checked(PASSING, "--workers 1")[:3]
    limit = 2 * psutil.Process().memory_info().rss + 4 * jobs.SOLVER_BYTES
    monkeypatch.setattr(jobs, "_SHARE_OF_MEMORY", 0.01)
    in_scope(4, lambda result, is_here, _: result if is_here else time.sleep(600), monkeypatch)
    assert checked(PASSING, f"--workers 4 --max-memory {limit // 10**6}MB")[:3] == alone


def test_under_a_tight_limit_of_memory_the_scopes_come_first(checked, monkeypatch):
    monkeypatch.setattr(jobs, "SOLVER_BYTES", 10**11)
    status, _, _, errors = checked(stuck(WRONG_FOR_THREE) + LISTED, "--workers 2")
    assert (status, "provisional" in errors) == (1, False)


@pytest.mark.parametrize("workers", [2, 3, 8])
def test_the_jobs_never_have_more_cores_than_workers(workers, checked, monkeypatch):
    granted = []
    share = jobs.Jobs._share_cores

    def counting(self):
        share(self)
        elsewhere = (process.cores.value for process, job in self._processes.items() if job)
        granted.append(self._cores_here + sum(elsewhere))

    monkeypatch.setattr(jobs.Jobs, "_share_cores", counting)
    checked(WEAK_LEMMA + LISTED, f"--workers {workers}")
    assert set(granted) - {0} == {workers}


def test_the_warnings_of_a_scope_wait_for_its_turn(checked, monkeypatch):
    search = scope_search.check

    def warning(protocol, **settings):
        announce(f"about {protocol.scope.sizes['node']} nodes")
        return search(protocol, **settings)

    monkeypatch.setattr(scope_search, "check", warning)
    shuffle_the_endings(monkeypatch, shifted(0))
    errors = checked(WRONG_FOR_THREE + LISTED, "--workers 6 --no-proof")[3]
    assert re.findall(r"warning: about (\d)", errors) == ["2", "3"]


def interrupt(*_, **__):
    raise KeyboardInterrupt


@pytest.mark.parametrize(("workers", "nodes"), [(1, 3), (3, 2)])
def test_findings_are_shown_during_the_scopes_and_after_ctrl_c(
    workers, nodes, checked, monkeypatch
):
    heard = []
    for name in ("run_is_stuck", "obligation_stays_open"):
        show = getattr(CheckProgress, name)
        monkeypatch.setattr(CheckProgress, name, lambda *a, show=show: heard.append(show(*a)))

    def interrupted_once_both_are_shown(result, _, settings):
        for _ in range(6000):
            if len(heard) == 2:
                return replace(result, stopped="interrupted")
            settings["progress"]("searching")
            time.sleep(0.01)
        pytest.fail("nothing was shown")

    in_scope(nodes, interrupted_once_both_are_shown, monkeypatch)
    text = stuck(WEAK_LEMMA) + LISTED
    status, report, found, errors = checked(text, f"--workers {workers}")
    assert (STUCK_RUN in errors, OPEN in errors) == (True, True)
    assert (status, found["stopped"], found["trace"]) == (3, "interrupted", None)
    run_part, _, verdict = report.partition("INCONCLUSIVE")
    assert STUCK_RUN in run_part
    assert "provisional: the cluster may be unable to recover after 2 steps" in verdict
    assert "not proved so far: the obligation enter/exclusive is open" in verdict
    assert not multiprocessing.active_children()


def test_a_stuck_run_is_shown_before_the_walks_and_only_once(checked, monkeypatch):
    monkeypatch.setattr(on_their_own, "walk", interrupt)
    status, report, _, _ = checked(stuck(WEAK_LEMMA) + LISTED, "--workers 2")
    before, _, after = report.partition("random walks follow")
    assert (status, before.count(STUCK_RUN), after.count(STUCK_RUN)) == (3, 1, 0)
    assert "provisional: the cluster may be unable to recover" in after
