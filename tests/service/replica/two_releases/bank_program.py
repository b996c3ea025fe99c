"""A member or a client that uses objects and typed commands, with 0.12.0 or with this tree.

So it imports only documented names. The samples in `tests/data/stored` hold its classes.
It prints a line of JSON for each acknowledgement, and ends when its standard input does.
"""

import asyncio
import enum
import inspect
import json
import os
import sys
import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from uuid import uuid4

from ionian import Client, NotApplied, OutcomeUnknown, Replica
from ionian.objects import ClaimLost, Lock, Objects, Queue

SECONDS = 2


class Rights(enum.Flag):
    READ = enum.auto()
    WRITE = enum.auto()


@dataclass(frozen=True)
class Deposit:
    id: str
    amount: Decimal = Decimal("2.50")
    rights: Rights = Rights.READ | Rights.WRITE
    due: datetime = datetime(2026, 1, 1, tzinfo=timezone(timedelta(hours=1), "CET"))


class Bank(Objects):
    replicated_types = (Deposit,)

    def __init__(self):
        super().__init__()
        self.deposits = []

    def apply(self, command):
        if isinstance(command, tuple):
            return super().apply(command)
        self.deposits.append(command)
        return [command, len(self.deposits)]

    def snapshot(self):
        return super().snapshot().state, self.deposits

    comparable_state = snapshot

    def restore(self, state):
        objects, self.deposits = state
        super().restore(objects)


def tell(kind, value):
    os.write(1, f"{json.dumps([kind, value])}\n".encode())


async def deposit(home):
    sent = Deposit(uuid4().hex)
    assert (await home.submit(sent))[0] == sent
    tell("deposited", sent.id)


async def put(home):
    item = Deposit(uuid4().hex)
    await Queue(home, "jobs", Deposit).put(item)
    tell("put", item.id)


async def take(home):
    async with Queue(home, "jobs", Deposit).take(seconds=SECONDS) as item:
        assert item == Deposit(item.id)
        tell("taken", item.id)


async def hold(home):
    async with Lock(home, "lock", seconds=SECONDS).hold() as token:
        began = time.monotonic()
        await asyncio.sleep(0.01)
        ended = time.monotonic()
    tell("held", [token, began, ended])


async def repeat(work, home):
    while True:
        with suppress(NotApplied, OutcomeUnknown, ClaimLost):
            await work(home)
        await asyncio.sleep(0.3)


async def main(options):
    if "members" in options:
        home = Replica(Bank(), **options | {"members": dict(options["members"])})
        await home.start()
        ends = [home.wait_stopped()]
    else:
        home, ends = Client(**options, types=[Deposit]), []
    await asyncio.gather(*ends, *(repeat(work, home) for work in (deposit, put, take, hold)))


if __name__ == "__main__":
    assert inspect.getfile(Replica).startswith(sys.argv[2]), "this is the wrong release"
    threading.Thread(target=lambda: os._exit(len(os.read(0, 1))), daemon=True).start()
    asyncio.run(main(json.loads(sys.argv[1])))
