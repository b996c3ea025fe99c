"""The history of a run: each client operation, with its times and its result.

It is written in the format `ionian` of `ionian linearize`.
"""

import json
from bisect import bisect_left
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Literal

from ionian.impl.simulation.faults import Fault, LastingFault
from ionian.impl.simulation.machines import Value


@dataclass(slots=True)
class Operation:
    """One operation of a client."""

    client: int
    operation: str
    key: str
    arguments: tuple[Value, ...]
    invoked: int
    """Virtual time, in microseconds."""
    invoked_event: int
    """The number of the event in which it was invoked. Unlike times, these numbers are unique."""
    returned: int | None = None
    returned_event: int | None = None
    result: Value = None
    outcome: Literal["ok", "fail", "unknown"] = "unknown"
    """`ok`; `fail` if every host that was asked has rejected it; `unknown` if it may take effect at
    any time, or never.
    """

    def to_json(self) -> dict[str, Any]:
        """The fields of the format. Its times are the numbers of events."""
        line: dict[str, Any] = {
            "client": self.client,
            "operation": self.operation,
            "key": self.key,
            "arguments": list(self.arguments),
        }
        line["invoked"] = self.invoked_event
        if self.outcome == "ok":
            line |= {"returned": self.returned_event, "result": self.result}
        return line | {"outcome": self.outcome}


def to_text(operations: Sequence[Operation], faults: Sequence[tuple[Fault, str]] = ()) -> str:
    """A history as the text of a file.

    Each operation is one line of JSON. Then each fault has a line, with its description.
    """
    moments = [(o.invoked, o.invoked_event) for o in operations] + [
        (o.returned or 0, o.returned_event or 0) for o in operations
    ]
    moments.sort()

    def position(time: int) -> float:
        """The place of a time among the numbers of events.

        It lies just after the last invocation or response before that time.
        """
        earlier = bisect_left(moments, (time, 0))
        return moments[earlier - 1][1] + 0.5 if earlier else 0

    lines = [operation.to_json() for operation in operations]
    lines += [
        {
            "fault": text,
            "at": position(f.at),
            "until": position(f.until if isinstance(f, LastingFault) else f.at),
        }
        for f, text in faults
    ]
    return "".join(json.dumps(line) + "\n" for line in lines)
