"""Calls are grouped, keep their order, and never wait for a call that is stuck."""

import asyncio

from ionian.serve.services.gathering import Gathering
from tests.ionian.serve.test_watches import in_loop


@in_loop
async def test_calls_behind_a_stuck_one_go_on_in_their_order():
    gathering = Gathering()
    passed = []

    async def call(number):
        async with gathering:
            passed.append(number)

    async with asyncio.timeout(120), gathering:
        calls = [asyncio.create_task(call(number)) for number in range(40)]
        await asyncio.sleep(0)
        assert not passed
        calls.pop(35).cancel()
        await asyncio.gather(*calls)
    assert passed == [number for number in range(40) if number != 35]
