"""The timer of a time limit never interrupts `threading` where that would leave a thread stuck."""

import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from ionian.platforms import threads, time_limit


def in_a_pool(make):
    with make(1) as pool:
        pool.submit(int).result()


STARTS = {
    "a callback's thread": lambda: threading.Thread(target=int).start(),
    "a callback's pool": lambda: in_a_pool(ThreadPoolExecutor),
    "Ionian's thread": lambda: threads.start(threading.Thread(target=int)),
    "Ionian's pool": lambda: in_a_pool(threads.ThreadPool),
}


def expires_in(function, work, monkeypatch):
    """Let the limit expire as soon as some work enters a function of `threading`.

    Returns whether the interrupt came in that function, and whether a stopper ran by then.
    """
    limit, seen, stops = time_limit.TimeLimit(1_000), [], []
    monkeypatch.setattr(time_limit, "_LOOK_EVERY", 0.001)
    monkeypatch.setattr(time_limit, "_AGAIN_AFTER", 0.001)
    may_interrupt, asked = time_limit._may_interrupt, []

    def ask(thread):
        """A profile function is a frame of its own, which hides the one that it has stopped."""
        with monkeypatch.context() as patch:
            if stopped:
                patch.setattr(sys, "_current_frames", lambda: {thread: stopped[0]})
            asked.append(may_interrupt(thread))
        return asked[-1]

    stopped = []

    def stop_there(frame, event, _):
        if event == "call" and function(frame) and not seen:
            stopped.append(frame)
            limit._deadline = 0
            while not asked:
                time.sleep(0.001)
            seen.append((limit.has_interrupted, bool(stops)))
            stopped.clear()

    monkeypatch.setattr(time_limit, "_may_interrupt", ask)
    with pytest.raises(KeyboardInterrupt), limit.running():  # noqa: PT012  # any line may raise
        time_limit.stop_with(lambda: stops.append(None))
        sys.setprofile(stop_there)
        try:
            work()
        finally:
            sys.setprofile(None)
        for _ in range(60_000):
            time.sleep(0.001)
    return seen


@pytest.mark.parametrize("start", STARTS)
def test_the_interrupt_waits_until_a_new_thread_runs(start, monkeypatch):
    def waits_for_the_thread(frame):
        return frame.f_code.co_name == "wait" and frame.f_back.f_code.co_name == "start"

    assert expires_in(waits_for_the_thread, STARTS[start], monkeypatch) == [(False, False)]


def test_the_interrupt_waits_until_the_lock_of_a_future_is_free(monkeypatch):
    def leaves_the_lock(frame):
        return frame.f_code.co_name == "__exit__" and frame.f_back.f_code.co_name == "result"

    assert expires_in(leaves_the_lock, STARTS["Ionian's pool"], monkeypatch) == [(False, False)]


def test_a_thread_that_only_waits_is_interrupted(monkeypatch):
    monkeypatch.setattr(time_limit, "LEAST_PREPARATION", 0)
    with pytest.raises(KeyboardInterrupt), time_limit.TimeLimit(0).running():
        any(threading.Event().wait(0.02) for _ in range(3_000))


@pytest.mark.parametrize("module", ["ionian.model_check.bounded.bmc", "z3.z3", "llvmlite.binding"])
def test_only_a_users_code_is_interrupted_and_the_rest_polls(module, monkeypatch):
    monkeypatch.setattr(time_limit, "LEAST_PREPARATION", 0)
    monkeypatch.setattr(time_limit, "_FOR_POLLING", 0)
    limit, refused = time_limit.TimeLimit(0), threading.Event()
    is_in_users_code, entered = limit._is_in_users_code, threading.Event()

    def ask():
        if not entered.is_set():
            return False
        if not (answer := is_in_users_code()):
            refused.set()
        return answer

    monkeypatch.setattr(limit, "_is_in_users_code", ask)
    names = {"__name__": module, "entered": entered, "refused": refused}
    with limit.running():
        exec("entered.set(); refused.wait(60); entered.clear()", names)
        assert not limit.has_interrupted
        with pytest.raises(KeyboardInterrupt):
            time_limit.poll()
        assert limit.has_interrupted
