"""Histories as timelines: the drawing keeps the order of events, shows the faults, and marks the
response that does not fit.
"""

import itertools
import json
from pathlib import Path
from typing import Any

import pytest

from ionian.cli.main import run
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.files import open_file
from ionian.explorer.history import history_view
from ionian.impl.simulation.faults import Partition
from ionian.impl.simulation.history import Operation, to_text
from ionian.model_check.histories.history import Fault
from ionian.spec.language import IonianError
from ionian.spec.raft import Raft
from tests.ionian.explorer.browser import look, upload


def opened(text: str) -> Any:
    return open_file(Behaviours(Raft()), "history", text.encode())


def test_pages_show_every_operation_and_bars_overlap_as_operations_do(tmp_path: Path) -> None:
    assert run(["run", "raft", "--duration", "1", "--history", str(tmp_path / "history")]) == 0
    result = opened((tmp_path / "history").read_text())
    assert result.history.faults
    operations, seen = {o.line: o for o in result.history.operations}, set()
    for _, line in history_view(result, "")["keys"]:
        while line:
            page = history_view(result, str(line))
            bars = [bar for _, timeline in page["timelines"] for bar in timeline if bar.line]
            for a, b in itertools.permutations(bars, 2):
                assert operations[a.line].outcome != "ok" or (a.right < b.left) == (
                    operations[a.line].returned < operations[b.line].invoked
                )
            seen |= {bar.line for bar in bars}
            line = page["later"]
    assert seen == set(operations)


def test_faults_are_on_the_clock_of_the_operations() -> None:
    write = Operation(
        1,
        "write",
        "k",
        (1,),
        invoked=100,
        invoked_event=3,
        returned=200,
        returned_event=9,
        outcome="ok",
    )
    assert opened(to_text([write], [(Partition(150, 250, (1,)), "cut")])).history.faults == [
        Fault("cut", 3.5, 9.5)
    ]
    events = [
        ":nemesis :info :start nil",
        ':nemesis :info :start "cut"',
        "0 :invoke :read nil",
        ":nemesis :info :stop nil",
        ":nemesis :info :kill nil",
    ]
    assert opened("\n".join(f"INFO jepsen.util - {event}" for event in events)).history.faults == [
        Fault("cut", 1, 4),
        Fault("kill", 5, None),
    ]
    for wrong, message in (
        ({"fault": "x"}, "missing field at"),
        ({"fault": 1, "at": 1}, "fault must"),
        ({"fault": "x", "at": 2, "until": 1}, "the fault ended"),
    ):
        with pytest.raises(IonianError, match=f"history:1: {message}"):
            opened(json.dumps(wrong))


@pytest.mark.slow
def test_a_stale_read_is_marked_in_the_browser(raft: str, page: Any, tmp_path: Path) -> None:
    writes = [(1, 1, 0, 2), (2, 2, 5, 8), (1, 3, 13, 16)]
    reads = [
        (2, 1, 1, 4),
        (3, 1, 3, 6),
        (1, 2, 9, 10),
        (3, 2, 11, 14),
        (2, 3, 17, 18),
        (3, 2, 19, 20),
        (1, 3, 21, 22),
    ]
    operations = [
        Operation(client, "write", "x", (value,), a, a, b, b, None, "ok")
        for client, value, a, b in writes
    ]
    operations += [
        Operation(client, "read", "x", (), a, a, b, b, value, "ok") for client, value, a, b in reads
    ]
    (tmp_path / "history.ndjson").write_text(
        to_text(operations, [(Partition(12, 21, (3,)), "n3 cut off from the other nodes")])
    )
    upload(page, raft, tmp_path / "history.ndjson")
    assert page.get_by_role("heading", name="NOT LINEARIZABLE").is_visible()
    assert page.locator(".misfit").get_attribute("title") == "read() → 2 (client 3, line 9)"
    fault, read = page.locator(".fault").bounding_box(), page.locator(".misfit").bounding_box()
    assert fault["x"] < read["x"] < read["x"] + read["width"] < fault["x"] + fault["width"]
    look(page, "history", 380)
