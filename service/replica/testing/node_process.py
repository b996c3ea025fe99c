"""One process of a real run: a replica that takes calls as lines on its standard input.

It ends with that input, so it does not outlive its parent.
"""

import asyncio
import sys
from typing import Any, Literal

from msgspec import Struct, json

from ionian.impl.simulation.machines import KEY_VALUE, REGISTER, Value
from ionian.service.replica.errors import NotApplied, OutcomeUnknown
from ionian.service.replica.member.replica import Replica


class Call(Struct):
    """An operation on a key, or one of `counts`, `leader` and `replace`."""

    number: int
    name: str
    key: str
    arguments: tuple[Any, ...]
    timeout: float


class Answer(Struct):
    """The end of a call. Number 0 says that the replica has started."""

    number: int
    outcome: Literal["ok", "fail", "unknown"]
    result: Any = None


class Store:
    """Values by key. It has no sessions of its own, and counts how often each call was applied."""

    def __init__(self) -> None:
        self.values: dict[str, Value] = {}
        self.counts: dict[int, int] = {}

    def evaluate(self, name: str, key: str, arguments: tuple[Value, ...]) -> tuple[Value, Value]:
        """The key's next value, and the result."""
        model = REGISTER if name in REGISTER.operations else KEY_VALUE
        return model.operations[name](self.values.get(key, model.initial), *arguments)

    def apply(self, command: tuple[int, str, str, tuple[Value, ...]]) -> Value:
        """Execute an update."""
        number, name, key, arguments = command
        self.counts[number] = self.counts.get(number, 0) + 1
        self.values[key], result = self.evaluate(name, key, arguments)
        return result

    def snapshot(self) -> object:
        """The values and the counts."""
        return self.values, self.counts

    def restore(self, state: tuple[dict[str, Value], dict[int, int]]) -> None:
        """Restore the values and the counts."""
        self.values, self.counts = state


async def _execute(replica: Replica[Store], call: Call) -> object:
    operation = (call.name, call.key, call.arguments)
    timeout = call.timeout
    if call.name in ("read", "get"):
        return await replica.read(lambda store: store.evaluate(*operation)[1], timeout=timeout)
    if call.name == "counts":
        return await replica.read(lambda store: list(store.counts.items()), timeout=timeout)
    if call.name == "leader":
        return replica.status().leader
    if call.name == "replace":
        await replica.replace_member(*call.arguments, timeout=timeout)
        return None
    return await replica.submit((call.number, *operation), timeout=timeout)


async def _answer(replica: Replica[Store], call: Call) -> None:
    try:
        _say(Answer(call.number, "ok", await _execute(replica, call)))
    except NotApplied as error:
        _say(Answer(call.number, "fail", str(error)))
    except OutcomeUnknown as error:
        _say(Answer(call.number, "unknown", str(error)))


def _say(answer: Answer) -> None:
    sys.stdout.buffer.write(json.encode(answer) + b"\n")
    sys.stdout.buffer.flush()


async def main() -> None:
    """Serve, with the replica's keywords as JSON in the last argument."""
    options = json.decode(sys.argv[-1])
    options["members"] = {int(node): address for node, address in options["members"].items()}
    lines = asyncio.StreamReader()
    loop = asyncio.get_running_loop()
    await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    try:
        async with Replica(Store(), **options) as replica, asyncio.TaskGroup() as tasks:
            tasks.create_task(replica.wait_stopped())
            _say(Answer(0, "ok"))
            async for line in lines:
                tasks.create_task(_answer(replica, json.decode(line, type=Call)))
            await replica.close()
    except ExceptionGroup as group:
        raise group.exceptions[0] from None


if __name__ == "__main__":
    asyncio.run(main())
