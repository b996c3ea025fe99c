"""Finds the tasks to which asyncio passes a task's cancellation on.

`gather` and `TaskGroup` run their work in further tasks. They may cancel those only once, and they
have no public way to list them.
"""

import asyncio
from collections.abc import Iterable, Iterator
from types import CoroutineType

_END_OF_GROUP = asyncio.TaskGroup.__aexit__.__code__


def with_awaited(tasks: Iterable[asyncio.Task[object]]) -> list[asyncio.Task[object]]:
    """The running tasks among these, and among all that they await without a shield."""
    found: dict[object, None] = {}
    due: list[object] = list(tasks)
    while due:
        waiter = due.pop()
        if isinstance(waiter, asyncio.Future) and not waiter.done() and waiter not in found:
            found[waiter] = None
            due += _parts(waiter)
    return [waiter for waiter in found if isinstance(waiter, asyncio.Task)]


def _parts(waiter: object) -> Iterator[object]:
    if not isinstance(waiter, asyncio.Task):
        yield from getattr(waiter, "_children", ())  # the future of `gather` has them
        return
    yield getattr(waiter, "_fut_waiter", None)
    call: object = waiter.get_coro()
    while isinstance(call, CoroutineType) and (frame := call.cr_frame):
        if frame.f_code is _END_OF_GROUP:
            yield from getattr(frame.f_locals.get("self"), "_tasks", ())
        call = call.cr_await
