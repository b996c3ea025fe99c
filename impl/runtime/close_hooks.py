"""The last calls of a replica or a client before it closes: claims are withdrawn."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import TypeAlias

CloseHook: TypeAlias = Callable[[], "asyncio.Future[None] | None"]
"""Is told of the closing. It returns what is worth waiting for."""
_SECONDS = 1.0


class CloseHooks:
    """Those of one replica or client."""

    def __init__(self) -> None:
        self.have_begun = False
        self.due: dict[CloseHook, None] = {}

    async def say(self) -> None:
        """Tell all, and give them a moment."""
        self.have_begun = True
        due, self.due = self.due, {}
        if awaited := [future for farewell in due if (future := farewell()) is not None]:
            await asyncio.wait(awaited, timeout=_SECONDS)
