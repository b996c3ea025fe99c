"""A call that has taken effect never ends with NotApplied, whatever fails afterwards."""

import asyncio
from dataclasses import dataclass, field, make_dataclass

import pytest

from ionian import NotApplied, OutcomeUnknown, Overloaded, ResultLost
from ionian.objects import Lock, Objects, Queue
from ionian.service.replica.member.client_requests.commands import Commands
from ionian.service.replica.member.operations import backups
from ionian.service.replica.objects.access import Access
from tests.service.replica.clusters import Journal, items
from tests.service.replica.worlds import in_virtual_time


@dataclass
class Unfinished:
    reference: str = field(init=False)


@dataclass(frozen=True)
class Key:
    number: int


def nested(depth):
    return [nested(depth - 1)] if depth else []


RESULTS = {
    "a field is unset": Unfinished,
    "undeclared": object,
    "too deep": lambda: nested(300),
    "too large": lambda: bytes(9 << 20),
    "no UTF-8": lambda: "\ud800",
    "unhashable at the client": lambda: {Key(1)},
}


class Awkward(Journal):
    replicated_types = (Unfinished, Key)

    def apply(self, command):
        super().apply(command)
        return RESULTS[command]()


@pytest.mark.parametrize("command", RESULTS)
@in_virtual_time
async def test_a_result_that_does_not_reach_the_client_is_lost(virtual, command):
    await virtual.found(1, machine=Awkward)
    client = virtual.client(types=[Unfinished, make_dataclass("Key", ["number"])])
    with pytest.raises(ResultLost, match="the command was applied, but"):
        await client.submit(command)
    assert await virtual[1].read(items) == [command]


@in_virtual_time
async def test_an_unlisted_error_after_a_proposal_makes_the_client_ask_again(virtual, monkeypatch):
    def fail(commands, number, _):
        monkeypatch.undo()
        for call in commands._forget(number):
            call.result.set_exception(ValueError("a bug"))

    await virtual.found(1)
    client = virtual.client()
    await client.submit("first")
    monkeypatch.setattr(Commands, "_deliver", fail)
    assert await client.submit("once") == 2
    assert await virtual[1].read(items) == ["first", "once"]


async def refuse(*_, **__):
    raise Overloaded("too many reads")


@in_virtual_time
async def test_a_renewal_whose_later_check_fails(virtual, monkeypatch):
    async def use(home):
        lock = Lock(home, "name", seconds=1)
        token = await lock.acquire()
        await asyncio.sleep(2)
        monkeypatch.setattr(Access, "ask", refuse)
        with pytest.raises(OutcomeUnknown, match="was renewed"):
            await lock.renew(token)

    await virtual.found(1, machine=Objects)
    await virtual[1].run(use)


@in_virtual_time
async def test_an_item_that_was_not_taken_keeps_its_place(virtual, monkeypatch):
    async def use(home):
        queue = Queue(home, "name")
        await queue.put("first")
        await queue.put("second")
        monkeypatch.setattr(Queue, "_value", refuse)
        with pytest.raises(NotApplied):
            async with queue.take():
                pass
        monkeypatch.undo()
        async with queue.take() as item:
            assert item == "first"

    await virtual.found(1, machine=Objects)
    await virtual[1].run(use)


@in_virtual_time
async def test_a_backup_that_ends_while_its_node_stops(virtual, monkeypatch):
    def stop_and_finish(draft, finish=backups.Draft.finish):
        driver = virtual.node(1).replica._driver
        for task in list(driver.tasks._running):
            task.cancel()
        driver.stop()
        finish(draft)

    await virtual.found(1)
    monkeypatch.setattr(backups.Draft, "finish", stop_and_finish)
    with pytest.raises(OutcomeUnknown, match="may be written"):
        await virtual[1].backup("/backups/backup")
    assert "backup" in virtual.node(1).computer.disk.names
