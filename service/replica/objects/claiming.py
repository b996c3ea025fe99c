"""Takes a claim on a lock or on an item, and keeps it while a block runs.

The caller chooses a random owner before it sends anything. So it can withdraw a claim whose answer
it never got, and no cluster from a backup can mistake another claim for this one.

A call that is cancelled or times out withdraws its claim, and an item that no block has seen
returns to the front of its queue. The call waits up to a second for that, and the withdrawal then
continues in the background. `close()` gives it another second, and also withdraws waiting calls.

A waiter that does not use its turn is skipped after about 1.5 s, plus 0.05 s for each further one.

After a restore, a new holder waits until the cluster is `seconds` old, so that earlier holders have
ended. A member that restarts or joins in that time derives the cluster's age from the time of day.
"""

import asyncio
import math
from collections.abc import AsyncIterator, Awaitable
from contextlib import asynccontextmanager, suppress
from typing import Any

from ionian.service.replica.checks import check_seconds
from ionian.service.replica.errors import (
    ClaimLost,
    CommandFailed,
    NotApplied,
    OutcomeUnknown,
    Stopped,
)
from ionian.service.replica.objects.access import Access
from ionian.service.replica.objects.claim_guard import OWN_SHARE, Guard
from ionian.service.replica.objects.store import LOCK, Ending
from ionian.service.replica.objects.wait_queues import NOBODY, Turn
from ionian.service.replica.system.current import system

_RENEWALS = 4
"""The number of renewals in each period of a claim."""
_PAUSE = 0.05
_GRACE = 1.0
"""Seconds that a call to the cluster may last beyond the caller's timeout, which may be 0."""
_SECOND_LOOK = 0.5
"""Seconds before a waiter skips others. After an outage, this lets them take their turn first."""


def check_period(seconds: float) -> float:
    """Raise ValueError unless the duration is finite and positive."""
    if math.isinf(check_seconds("seconds", seconds)):
        raise ValueError("seconds must be finite, since a claim of a dead process must expire")
    return float(seconds)


class Claim:
    """One caller's claim, including its wait. It expires `seconds` after its last renewal."""

    def __init__(self, access: Access, kind: str, name: str, seconds: float) -> None:
        self.owner = system().random.randbytes(16)
        self.token = 0
        self.item = b""
        self.failure: Ending = "failed"
        """How an exception ends it. An unused item keeps its place at the front of the queue."""
        self._access = access
        self._place = (kind, name)
        self._seconds = check_period(seconds)
        self._deadline = math.inf
        self.sent_at = 0.0
        """When its last command was sent. No member started its timer earlier."""
        self._number = 0
        """Its number in the wait queue, once it has waited."""
        self._is_sent = False
        self._is_taking = True
        self._holder: asyncio.Task[Any] | None = None
        """The task, while it is in the block."""
        self._ended: asyncio.Future[None] = asyncio.get_running_loop().create_future()

    # --- Taking

    async def take(self, timeout: float) -> None:
        """Wait for a free or expired lock or item. With a timeout of 0, try once."""
        if timeout != 0:
            check_seconds("timeout", timeout)
        self._deadline = system().monotonic() + timeout
        try:
            while not await self._try():
                if self._left() <= 0:
                    raise self._timed_out()
            self._check_open()
        except (Exception, asyncio.CancelledError) as error:
            if self._is_sent:
                await self._end("unused", min(_GRACE, self._left() + _GRACE))
            if isinstance(error, OutcomeUnknown):
                # No block runs, so a retry is safe, and programs expect NotApplied from a wait.
                unused = "the claim got no answer; if it was granted, it is withdrawn or expires"
                raise NotApplied(f"{unused} ({error})") from error
            raise
        self._is_taking = False
        self._access.close_hooks.due.pop(self._on_close, None)

    def _check_open(self) -> None:
        if self._access.close_hooks.have_begun:
            raise Stopped("the replica or the client is closed")

    def _prepare_sending(self) -> None:
        self._check_open()
        self._access.close_hooks.due[self._on_close] = None
        self._is_sent = True
        self.sent_at = system().uptime()

    def _left(self) -> float:
        return self._deadline - system().monotonic()

    def _patience(self) -> float:
        return max(self._left() + _GRACE, _PAUSE)

    async def _ask(self, question: str, *arguments: object) -> Any:
        return await self._access.ask(question, *self._place, *arguments, timeout=self._patience())

    async def _wait_for(self, question: str, argument: object, seconds: float) -> Any:
        """The first true answer; None after the seconds, or at the deadline."""
        seconds = min(seconds, self._left())
        if seconds <= 0:
            return None
        try:
            return await self._access.wait_for(question, *self._place, argument, timeout=seconds)
        except Stopped:
            raise
        except NotApplied:
            await asyncio.sleep(min(self._left(), _PAUSE))
            return None

    async def _try(self) -> bool:
        try:
            self.token = await self._try_in_line()
        except OutcomeUnknown:  # as after a restore; the owner makes it safe to repeat
            if self._left() <= 0:
                raise
            self._number = 0
            return False
        return bool(self.token) and await self._prepare()

    async def _try_in_line(self) -> int:
        if self._number:
            turn = await self._wait_for("turn_in_line", self.owner, max(self._seconds, _GRACE))
            if turn is not None and Turn(*turn).absent != NOBODY:
                await self._ask("turn", self.owner)
                await asyncio.sleep(min(_SECOND_LOOK, self._left()))
                turn = await self._ask("turn_in_line", self.owner)
        else:
            turn = await self._ask("turn", self.owner)
        if turn is None and (self._number or self._left() <= 0):
            return 0
        command = ("take", *self._place, self.owner, self._seconds, self._number, *(turn or ()))
        self._prepare_sending()
        answer = await self._access.do_newer(*command, timeout=self._patience())
        if isinstance(answer, int):
            return answer
        (self._number,) = answer
        return 0

    async def _prepare(self) -> bool:
        """Get ready for the block. False if the claim has expired meanwhile."""
        while (delay := await self._read_start()) is not None and delay > 0:
            if self._left() <= 0:
                raise self._too_early(delay)
            await asyncio.sleep(min(delay, self._left(), self._seconds / _RENEWALS))
            await self._renew(self._patience())
        if delay is None:
            return False
        # If an answer was slow, as across an election, too little of the time is left.
        while system().uptime() - self.sent_at > self._seconds / 2:
            if self._left() + _GRACE < 0:
                raise NotApplied(f"the answers came too late for a claim of {self._seconds:g} s")
            expiry = self.sent_at + OWN_SHARE * self._seconds
            if not await self._renew(self._patience()):
                return False
            # Another holder may have taken over, and a restore may have undone that.
            if system().uptime() > expiry and (await self._read_start() or 0) > 0:
                return False
        return True

    async def _read_start(self) -> float | None:
        """The seconds until the block may begin; None if the claim has ended.

        The item is read, too: as a command's result, a large one would not survive a failover.
        """
        item, delay = await self._ask("start", self.owner) or (None, 0)
        if item is None:
            return None
        self.item = item
        return float(delay)

    # --- Holding

    async def _renew(self, timeout: float) -> bool:
        self.sent_at = system().uptime()
        return bool(await self._access.do("renew", *self._place, self.owner, timeout=timeout))

    @asynccontextmanager
    async def kept(self) -> AsyncIterator[None]:
        """Renew the claim while the block runs, and end it afterwards.

        Raises:
            ClaimLost: It was not renewed in time. The block was cancelled, or has run too long.
        """
        guard = Guard(self._seconds, self.sent_at, self._lost())
        self._holder = asyncio.current_task()
        self._access.close_hooks.due[self._on_close] = None
        try:
            with guard:
                renewing = asyncio.create_task(self._keep_renewing(guard))
                try:
                    yield
                finally:
                    renewing.cancel()
        except GeneratorExit:  # the event loop may be gone
            with suppress(RuntimeError):
                asyncio.get_running_loop()
                await self._end("failed", 0)
            raise
        except BaseException:
            await self._end(self.failure, 0 if guard.is_lost else self._seconds)
            raise
        is_overdue = guard.is_overdue
        was_held = await self._end("done", self._seconds)
        if was_held is False or (was_held is None and is_overdue):
            raise self._lost()

    async def _keep_renewing(self, guard: Guard) -> None:
        while True:
            await asyncio.sleep(self.sent_at + self._seconds / _RENEWALS - system().uptime())
            while (is_held := await _or_none(self._renew(self._seconds))) is None:
                await asyncio.sleep(_PAUSE)
            if not is_held:
                guard.lose()
                return
            guard.extend(self.sent_at)

    # --- Ending

    async def _end(self, ending: Ending, seconds: float) -> bool | None:
        """End the claim. Returns whether it was still held, or None on a timeout."""
        self._is_taking, self._holder = False, None
        ended = self._access.in_background(self._insist_on(ending))
        ended.add_done_callback(self._forget)
        return ended.result() if await _is_done_within(ended, seconds) else None

    def _forget(self, _: object) -> None:
        self._access.close_hooks.due.pop(self._on_close, None)
        self._ended.set_result(None)

    def _on_close(self) -> asyncio.Future[None] | None:
        """The close hook. A block that is still running keeps its claim until it expires."""
        if self._is_taking:  # this also wakes a waiter
            self._access.in_background(self._insist_on("unused"))
        return self._ended if self._holder is None or self._holder.cancelling() else None

    async def _insist_on(self, ending: Ending) -> bool | None:
        """Withdraw the claim. No abandoned command is applied after this one."""
        command = ("leave", *self._place, self.owner, ending)
        if_gone: bool | None = False
        while True:
            try:
                return await self._access.do_newer(*command, timeout=math.inf) or if_gone
            except Stopped, CommandFailed:  # it expires
                return None
            except OutcomeUnknown:
                if_gone = None
            except NotApplied:
                await asyncio.sleep(_PAUSE)

    def _timed_out(self) -> NotApplied:
        kind, name = self._place
        state = "is held" if kind == LOCK else "is empty"
        return NotApplied(f"timed out: the {kind} {name!r} {state}")

    def _too_early(self, delay: float) -> NotApplied:
        kind, name = self._place
        earlier = f"a holder of the {kind} {name!r} from before the restore may still run"
        return NotApplied(f"timed out: {earlier}; try again in {math.ceil(delay)} s")

    def _lost(self) -> ClaimLost:
        kind, name = self._place
        late = f"the claim on the {kind} {name!r} was not renewed within {self._seconds:g} s"
        return ClaimLost(f"{late}, or has ended, so another process may have taken over")


async def _or_none(call: Awaitable[Any]) -> Any:
    with suppress(NotApplied, OutcomeUnknown):
        return await call
    return None


async def _is_done_within(task: asyncio.Task[Any], seconds: float) -> bool:
    if seconds > 0:
        await asyncio.wait([task], timeout=None if math.isinf(seconds) else seconds)
    return task.done()
