"""Callbacks that run before a replica or a client closes. They withdraw its claims."""

import asyncio
from collections.abc import Callable

type CloseHook = Callable[[], asyncio.Future[None] | None]
"""Called before closing. It may return a future to wait for."""
_SECONDS = 1.0


class CloseHooks:
    """The close hooks of one replica or client."""

    def __init__(self) -> None:
        self.have_begun = False
        self.due: dict[CloseHook, None] = {}

    async def run(self) -> None:
        """Run all hooks, and wait briefly for them to finish."""
        self.have_begun = True
        due, self.due = self.due, {}
        if awaited := [future for hook in due if (future := hook()) is not None]:
            await asyncio.wait(awaited, timeout=_SECONDS)
