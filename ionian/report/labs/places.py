"""Finds the student's lines behind an event, by repeating the run with a line trace."""

import linecache
from collections.abc import Collection
from contextlib import suppress
from typing import cast

from ionian.conformance.counterexamples.line_trace import Execution, LineTrace
from ionian.conformance.labs.runs import LabCluster
from ionian.conformance.scenarios.replay import Play
from ionian.language.errors import short_path


def traced(play: Play, call: int, files: Collection[str], n: int, field: str) -> Execution:
    """What the student's files do in one call, counted from 1, and to one field of a node."""
    cluster = cast("LabCluster", play.cluster())
    with suppress(Exception):  # the nodes may act differently now
        cluster.call(play.moves[: call - 1])
    recording = LineTrace(files).recording(lambda: getattr(cluster.object_of(n), field))
    with recording as execution, suppress(Exception):  # the expected failure
        cluster.call(play.moves[call - 1 : call])
    return execution


def conditions_in(execution: Execution) -> list[str]:
    """The lines with a condition that ran. The bug is more often there than in an assignment."""
    numbers: dict[str, set[int]] = {}
    for line in execution.lines:
        if (
            linecache.getline(line.file, line.number)
            .lstrip()
            .startswith(("if ", "elif ", "while "))
        ):
            numbers.setdefault(line.file, set()).add(line.number)
    return [
        f"conditions tested at {short_path(file)}:{', '.join(map(str, sorted(found)))}"
        for file, found in numbers.items()
    ]
