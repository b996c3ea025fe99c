"""Cut points: ends a path in the middle of a method, where a new call would behave the same.

Suppose that the invariant holds after an `if`, and that a new call from this state gets to the same
place without a change. If the method has no local name but `self`, both continue alike. The proof
covers the new call, so the first one may end. The paths before and after that place then add up,
and do not multiply. Only a call that has changed something ends this way, and the new call has not.

That last condition keeps the argument from being circular. For example, Raft's `ready` may first
append the next entry of a membership change. A second call would skip that part. `Restart` does not
assume so: it makes the second call, and stops it before any change.
"""

import sys
from collections.abc import Callable
from types import CodeType, FrameType, FunctionType, MethodType
from typing import NoReturn

from ionian.model_check.prove_code.code.loops import Frame
from ionian.model_check.prove_code.code.rewriting import TEMPORARY
from ionian.model_check.prove_code.code.sources import codes_in
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import PathEnd, Signal


class _Arrives(Signal):
    """The new call is at the place."""


class _Strays(Signal):
    """The new call is about to change something, or has passed the place."""


def _stray(*_: object) -> NoReturn:
    raise _Strays


class _NoLoop(Frame):
    """Stops the new call at an unbounded loop, which would make the state arbitrary."""

    def check(self) -> None:
        raise _Strays


class Restart:
    """For `Path.after_if`, in a call of a method without arguments.

    Args:
        method: The method that the obligation calls.
        has_changed: It may be true only if the call has changed a field.
        finish: Claims all that the obligation assumes at its start.
    """

    def __init__(
        self, method: MethodType, has_changed: Callable[[], bool], finish: Callable[[], None]
    ) -> None:
        self._method = method
        self._has_changed = has_changed
        self._finish = finish
        self._place: CodeType | None = None

    def __call__(self, statement: CodeType) -> None:
        """An `if` has ended."""
        if now.path.is_merging or not self._has_only_self(statement):
            return
        if self._place is statement:
            raise _Arrives
        if self._place is not None:
            if any(inner is self._place for inner in codes_in(statement)):
                raise _Strays
        elif self._has_changed() and self._is_reached_again(statement):
            self._finish()
            raise PathEnd

    def _has_only_self(self, statement: CodeType) -> bool:
        """Whether the `if` is in the method itself, which holds no local value but `self`."""
        code = self._method.__func__.__code__
        own = {id(inner) for inner in codes_in(code)}
        if id(statement) not in own:
            return False
        frames = []
        frame: FrameType | None = sys._getframe()
        while frame is not None and frame.f_code is not Restart._is_reached_again.__code__:
            frames += [frame] if id(frame.f_code) in own else []
            frame = frame.f_back
        # Each `if` is a function with a temporary name. A loop has another temporary value.
        return sum(not f.f_code.co_name.startswith(TEMPORARY) for f in frames) == 1 and all(
            type(value) is FunctionType
            if name.startswith(TEMPORARY)
            else name == code.co_varnames[0] and value is self._method.__self__
            for f in frames
            for name, value in f.f_locals.items()
        )

    def _is_reached_again(self, statement: CodeType) -> bool:
        """Call the method again. Returns whether it gets to this `if`'s end without a change."""
        path = now.path
        writes = now.path.writes
        writes.leave_joins()
        before = path.search.joins, path.frame, writes.fence, writes.past_fence
        path.search.joins = False
        path.frame = _NoLoop()
        self._place = statement
        writes.raise_fence(_stray)
        try:
            self._method()
        except _Arrives:
            return True
        except _Strays, Exception:
            return False
        finally:
            path.search.joins, path.frame, writes.fence, writes.past_fence = before
            self._place = None
        return False
