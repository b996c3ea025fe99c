"""Tasks that end together."""

from __future__ import annotations

import asyncio
from collections.abc import Coroutine


async def race(*works: Coroutine[object, None, object]) -> None:
    """Run all until the first ends, and raise its error if it has one. No task is left behind."""
    tasks = [asyncio.create_task(work) for work in works]
    try:
        await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
    finally:
        for task in tasks:
            task.cancel()
        outcomes = await asyncio.gather(*tasks, return_exceptions=True)
    for outcome in outcomes:
        if isinstance(outcome, Exception):
            raise outcome


async def forever() -> None:
    """Leave the end of a race to the others."""
    await asyncio.Event().wait()
