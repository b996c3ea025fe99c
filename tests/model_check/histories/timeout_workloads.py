"""Histories in which one update in 20 times out and never takes effect.

One client writes distinct values, and another reads them.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from ionian.model_check.histories import MODELS, Operation
from ionian.model_check.histories.history import Value


@dataclass(frozen=True)
class Workload:
    """A kind of history."""

    model: str
    timed_out: str
    """The function of the updates that time out."""
    has_mismatches: bool = False
    """Whether every tenth read is a cas that did not swap. Any earlier write might explain it."""
    ends_with_stale_read: bool = False

    def __str__(self) -> str:
        mismatches = ", with mismatches" * self.has_mismatches
        return f"{self.timed_out}{mismatches}{', violated' * self.ends_with_stale_read}"


WORKLOADS = (
    Workload("register", "write"),
    Workload("register", "write", ends_with_stale_read=True),
    Workload("register", "write", has_mismatches=True),
    Workload("register", "write", has_mismatches=True, ends_with_stale_read=True),
    Workload("register", "cas", has_mismatches=True),
    Workload("kv", "put"),
    Workload("kv", "append"),
)


def operations(workload: Workload, count: int) -> Iterator[Operation]:
    """`count` operations that finish, and the timeouts between them."""
    model, rounds = MODELS[workload.model], count // 2

    def call(at: int, function: str, *arguments: Value, result: Value = None) -> Operation:
        client = "reader" if function in (model.read, "cas") else "writer"
        return Operation(client, function, None, arguments, "ok", result, at, at + 1, at)

    for i in range(rounds):
        now, value = 10 * i, f"<{i}>"
        yield call(now, model.write, value)
        if i % 10 == 0:
            expected = [value] if workload.timed_out == "cas" else []
            lost = call(now + 2, workload.timed_out, *expected, f"<lost {i}>")
            yield replace(lost, client=str(i), outcome="unknown", returned=None)
        is_stale = workload.ends_with_stale_read and i == rounds - 1
        if workload.has_mismatches and i % 10 == 5:
            yield call(now + 4, "cas", f"<{i - 1}>", f"<refused {i}>", result=False)
        else:
            yield call(now + 4, model.read, result=f"<{i - 1}>" if is_stale else value)
