"""One lock, so that only one thread at a time runs a check, a proof or a simulated cluster.

The engines share what belongs to the whole process: Z3's main context, the settings of the garbage
collector, `sys.path`, and even the code of `impl/`, which a proof rewrites and a refinement test
gives small limits. Each public entry of an engine is therefore `@exclusive`.

A plain lock would deadlock in four cases:

- An entry calls another one. The thread that has the turn passes at once.
- Ionian's own threads work for the holder. `in_this_turn` lets them pass, too.
- A `progress` callback waits for a thread that calls an entry. See `may_wait`.
- A forked child inherits the lock without its holder. It keeps only its own thread's turns.

Nothing that runs while a module is imported may take this lock, because its holder may be waiting
for that import. So the parser of specs has a lock of its own.

Nor may a special method such as `__str__` take it, because Python calls those under other locks.
`logging` formats a message under its handler's lock, and the holder of this one may want to log.
"""

import functools
import inspect
import math
import os
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import cast

BLOCKED_AFTER = 1.0
"""A callback that has run for this many seconds may be waiting for another thread."""
_LOOK_EVERY = 0.1
"""A waiting thread wakes this often, to notice such a callback, and Ctrl-C on Windows."""


@dataclass(eq=False)
class _Turn:
    """One use of the lock."""

    owner: int = field(default_factory=threading.get_ident)
    in_callback_since: float = math.inf


class _Thread(threading.local):
    turn: _Turn | None = None


class _Lock:
    """The last of `turns` may run. Each earlier one is in a callback, or waits to leave it."""

    def __init__(self) -> None:
        self.turns: list[_Turn] = []
        self._queue: list[_Turn] = []
        """In order of arrival, so that a thread that checks in a loop cannot starve the others."""
        self._guard = threading.RLock()
        self._changed = threading.Condition(self._guard)

    def take(self, turn: _Turn) -> None:
        # Not `with self._changed`: an interrupt in its Python code could leave it locked.
        with self._guard:
            self._queue.append(turn)
            while not self._may_begin(turn):
                self._changed.wait(_LOOK_EVERY)
            self._queue.remove(turn)
            self.turns.append(turn)

    def give_back(self, turn: _Turn) -> None:
        with self._guard:
            self.turns = [other for other in self.turns if other is not turn]
            self._queue = [other for other in self._queue if other is not turn]
            self._changed.notify_all()

    def leave_callback(self, turn: _Turn) -> None:
        """Wait until no other turn runs. An interrupt must wait too, or two engines would run."""
        interrupt, is_back = None, False
        while not is_back:
            try:
                with self._guard:
                    turn.in_callback_since = math.inf
                    while self.turns[-1] is not turn and not self._is_blocked():
                        self._changed.wait(_LOOK_EVERY)
                    self.turns = [*(other for other in self.turns if other is not turn), turn]
                    is_back = True
            except KeyboardInterrupt as error:
                interrupt = error
        if interrupt is not None:
            raise interrupt

    def after_fork(self) -> None:
        own = threading.get_ident()
        self.turns = [turn for turn in self.turns if turn is _thread.turn or turn.owner == own]
        self._queue, self._guard = [], threading.RLock()
        self._changed = threading.Condition(self._guard)

    def _may_begin(self, turn: _Turn) -> bool:
        if self.turns and self.turns[-1].owner == turn.owner:  # a callback calls an entry
            return True
        return self._queue[0] is turn and (not self.turns or self._is_blocked())

    def _is_blocked(self) -> bool:
        return time.monotonic() - self.turns[-1].in_callback_since >= BLOCKED_AFTER


_thread, _lock = _Thread(), _Lock()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_lock.after_fork)


def is_held() -> bool:
    """Whether this thread has the lock, or works for the thread that has it."""
    return _thread.turn in _lock.turns


@contextmanager
def held() -> Iterator[None]:
    """Wait for the lock, and hold it in the body. A generator must not yield there."""
    if is_held():
        yield
        return
    turn = _thread.turn = _Turn()
    try:
        _lock.take(turn)
        yield
    finally:
        _lock.give_back(turn)


def exclusive[F: Callable[..., object]](entry: F) -> F:
    """Let a function hold the lock. Its time limit begins once it has the lock."""
    assert not inspect.isgeneratorfunction(entry), "its body would run after the call"

    @functools.wraps(entry)
    def with_lock(*arguments: object, **keywords: object) -> object:
        __tracebackhide__ = True
        if _thread.turn in _lock.turns:  # `is_held`, inlined: clusters get here for each event
            return entry(*arguments, **keywords)
        with held():
            return entry(*arguments, **keywords)

    return cast(F, with_lock)


def exclusive_methods[C: type](cls: C) -> C:
    """Make the constructor and the public methods that a class defines `@exclusive`."""
    for name, member in list(vars(cls).items()):
        if inspect.isfunction(member) and (name == "__init__" or not name.startswith("_")):
            setattr(cls, name, exclusive(member))
    return cls


def in_this_turn[**P, R](work: Callable[P, R]) -> Callable[P, R]:
    """The same function for a thread of Ionian's own, which then shares the caller's turn."""
    turn = _thread.turn

    def shared(*arguments: P.args, **keywords: P.kwargs) -> R:
        _thread.turn = turn
        return work(*arguments, **keywords)

    return shared


def may_wait[**P](callback: Callable[P, None]) -> Callable[P, None]:
    """The same callback of a user, which may now wait for a thread that needs the lock.

    Once it seems blocked, another thread gets a turn, as if the callback itself had made that
    call. To release the lock at each call would let every long check overtake a short one.
    """

    def waiting(*arguments: P.args, **keywords: P.kwargs) -> None:
        turn = _thread.turn
        if turn is None or turn not in _lock.turns or turn.owner != threading.get_ident():
            return callback(*arguments, **keywords)
        try:
            turn.in_callback_since = time.monotonic()
            _thread.turn = None  # an entry that the callback calls takes a turn of its own
            return callback(*arguments, **keywords)
        finally:
            _thread.turn = turn
            _lock.leave_callback(turn)

    return waiting
