"""The engines' lock lets one thread run, and never waits for a thread that waits for it."""

import os
import signal
import time
from concurrent.futures import Future
from threading import Barrier, Event, Thread

import pytest

from ionian import Scope, check, refine, simulate, state_graph
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.bounded.induction import induct
from ionian.model_check.explore.search import interpreter
from ionian.platforms import engine_lock, threads
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.abstract.voting import Voting
from tests.threads.gate import Count, Gate

DEADLOCK = 60
"""Only a test that fails waits for this many seconds."""


def in_thread(work):
    """A daemon, so that a deadlock fails one test and does not keep pytest from ending."""
    done = Future()

    def run():
        try:
            done.set_result(work())
        except BaseException as error:
            done.set_exception(error)

    Thread(target=run, daemon=True).start()
    return done


def broken():
    spec = Gate(Scope(count=9), without=("skip only early",))
    return check(spec, engine="interpreter", deadlock=False).verdict


def until_queued(count):
    while len(engine_lock._lock._queue) < count:
        time.sleep(0.001)


@pytest.fixture
def impatient(monkeypatch):
    monkeypatch.setattr(engine_lock, "BLOCKED_AFTER", 0.01)
    monkeypatch.setattr(engine_lock, "_LOOK_EVERY", 0.01)
    monkeypatch.setattr(interpreter, "_PROGRESS_EVERY", 0)


def test_calls_get_their_turns_in_order():
    order, waiting = [], []
    with engine_lock.held():
        for number in range(4):
            waiting.append(in_thread(engine_lock.exclusive(lambda n=number: order.append(n))))
            until_queued(number + 1)
        assert order == []
    with engine_lock.held():
        assert order == [0, 1, 2, 3]


def test_an_error_gives_the_lock_back():
    with pytest.raises(ZeroDivisionError):
        engine_lock.exclusive(lambda: 1 / 0)()
    assert in_thread(broken).result(DEADLOCK) == "violated"


def test_a_generator_that_is_left_unfinished_holds_nothing():
    spec = Gate(Scope(count=5))
    steps = spec.successors(spec.initial_states()[0])
    next(steps)
    assert in_thread(broken).result(DEADLOCK) == "violated"
    assert list(steps) == []


def test_a_pool_works_with_the_turn_and_the_scope_of_its_caller():
    with engine_lock.held(), threads.ThreadPool(1) as pool:
        assert pool.submit(broken).result(DEADLOCK) == "violated"
        Gate(Scope(count=5)).initial_states()
        in_thread(Gate(Scope(count=7)).initial_states).result(DEADLOCK)
        assert pool.submit(len, Count).result(DEADLOCK) == 5


def test_a_new_thread_can_compute_with_the_values_of_another():
    (state,) = Gate(Scope(count=5)).initial_states()
    assert in_thread(lambda: (state.x + 1, len(Count))).result(DEADLOCK) == (1, 5)


SAFE = Gate(Scope(count=6))
WITH_CALLBACK = {
    "check": lambda f: check(SAFE, engine="interpreter", deadlock=False, progress=f).verdict,
    "refine": lambda f: (
        refine(
            Voting(Scope(acceptor=1, ballot=1, value=1)),
            Consensus,
            engine="interpreter",
            progress=f,
        ).verdict
    ),
    "state_graph": lambda f: len(state_graph(SAFE, 100, progress=f)),
    "simulate": lambda f: simulate(SAFE, walks=3, engine="interpreter", progress=f).verdict,
    "bmc": lambda f: bmc(SAFE, 4, progress=f).verdict,
    "induct": lambda f: induct(SAFE, progress=f).verdict,
}


@pytest.mark.usefixtures("impatient")
@pytest.mark.parametrize("entry", WITH_CALLBACK)
@pytest.mark.parametrize("call", [broken, lambda: in_thread(broken).result(DEADLOCK)])
def test_a_callback_may_check_or_wait_for_a_check(entry, call):
    inner = []
    alone = WITH_CALLBACK[entry](lambda *_: None)
    assert WITH_CALLBACK[entry](lambda *_: inner or inner.append(call())) == alone
    assert inner == ["violated"]


@pytest.mark.usefixtures("impatient")
def test_two_callbacks_may_wait_for_each_other_but_never_run_on_together():
    meeting, running = Barrier(2, timeout=DEADLOCK), []

    @engine_lock.exclusive
    def engine():
        for _ in range(3):
            running.append(None)
            time.sleep(0.03)
            assert running.pop() is None
            assert running == []
            engine_lock.may_wait(meeting.wait)()

    for done in [in_thread(engine), in_thread(engine)]:
        done.result(DEADLOCK)


def test_a_quick_callback_lets_nobody_overtake(monkeypatch):
    monkeypatch.setattr(engine_lock, "BLOCKED_AFTER", DEADLOCK)
    monkeypatch.setattr(engine_lock, "_LOOK_EVERY", 0.001)
    with engine_lock.held():
        other = in_thread(engine_lock.exclusive(int))
        until_queued(1)
        engine_lock.may_wait(time.sleep)(0.05)
        assert not other.done()
    other.result(DEADLOCK)


@pytest.mark.needs("fork")
@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_forked_child_does_not_wait_for_a_thread_of_its_parent():
    has_lock, forked = Event(), Event()
    holder = in_thread(engine_lock.exclusive(lambda: (has_lock.set(), forked.wait(DEADLOCK))))
    has_lock.wait(DEADLOCK)
    child = os.fork()
    if child == 0:
        try:
            signal.alarm(DEADLOCK)
            os._exit(broken() != "violated")
        finally:
            os._exit(2)
    forked.set()
    holder.result(DEADLOCK)
    assert os.waitpid(child, 0)[1] == 0
