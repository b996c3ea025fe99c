"""docs/how-to/test-another-system.md and the trace format, followed as a reader would."""

import contextlib
import io
import json
import random
import re
import runpy
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ionian.cli.main import run
from ionian.model_check.traces.ionian.lines import EVENTS, MESSAGES, ROLES, STATE_FIELDS
from ionian.model_check.traces.validate import check_trace
from tests.docs.pages import assert_shown, section, transcripts

ROOT = Path(__file__).parents[2]
DOCUMENT = section("how-to/test-another-system.md", "Validate traces")
FORMAT = section("reference/file-formats.md", "Traces")
TOY = (ROOT / "examples" / "tracers" / "python" / "toy_raft.py").read_text(encoding="utf-8")
GOOD, BAD, _ = (
    shown for _, shown in transcripts("how-to/test-another-system.md", "Validate traces")
)


def _without_times(text: str) -> str:
    """A report, whatever the width of the terminal and the seconds."""
    return re.sub(r"[\d.]+ s\b", "- s", " ".join(text.split()))


def _run_toy(text: str, folder: Path) -> None:
    (folder / "toy_raft.py").write_text(text)
    runpy.run_path(str(folder / "toy_raft.py"), run_name="__main__")


def test_the_trace_shown_is_valid(tmp_path: Path) -> None:
    (lines,) = re.findall(r"```json\n(.*?)```", FORMAT, flags=re.DOTALL)
    path = tmp_path / "shown.ndjson"
    path.write_text(lines)
    assert (check_trace(path).verdict, check_trace(path).events) == (
        "valid",
        len(lines.splitlines()) - 1,
    )


def test_the_example_with_and_without_its_bug(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    _run_toy(TOY, tmp_path)
    assert run(["trace", "validate", "toy.ndjson"]) == 0
    assert_shown(GOOD, capsys.readouterr().out)
    assert (
        max(
            json.loads(line).get("commit_index", 0)
            for line in Path("toy.ndjson").read_text().splitlines()
        )
        > 50
    )
    _run_toy(TOY.replace(" and complete\n", "\n"), tmp_path)
    assert run(["trace", "validate", "toy.ndjson"]) == 1
    assert_shown(BAD, capsys.readouterr().out)


def test_one_file_for_each_node(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    _run_toy(TOY, tmp_path)
    header, *lines = Path("toy.ndjson").read_text().splitlines(keepends=True)
    for node in "abc":
        Path(f"{node}.ndjson").write_text(
            "".join([header, *(line for line in lines if json.loads(line)["node"] == node)])
        )
    ((merge, validate, shown),) = re.findall(
        r"^\$ ionian (trace merge [^|\n]*) \| ionian ([^\n]*)\n(.*?)```",
        DOCUMENT,
        flags=re.DOTALL | re.MULTILINE,
    )
    assert run(merge.split()) == 0
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(capfd.readouterr().out.encode())))
    assert run(validate.split()) == 0
    assert _without_times(capfd.readouterr().out).startswith(_without_times(shown))


@pytest.mark.parametrize(
    ("text", "instead", "action"),
    [
        (
            "    def start(self):\n",
            "    def start(self):\n        self.voted_for = None\n",
            "restart",
        ),
        (" and self.term_at(agreed) == self.term", "", "advance_commit"),
        (
            '"match_index": prev + len(entries)}',
            '"match_index": len(self.log)}',
            "handle_append_entries",
        ),
        (" and self.voted_for in (None, m['from'])".replace("'", '"'), "", "handle_request_vote"),
    ],
    ids=[
        "a forgotten vote",
        "an earlier term's entry committed",
        "too much acknowledged",
        "two votes in a term",
    ],
)
def test_other_ways_to_break_it_are_found_too(
    text: str, instead: str, action: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    assert text in TOY
    for seed in range(1, 6):
        # A leader with a wrong match index may read past the end of its log.
        with contextlib.suppress(IndexError):
            _run_toy(TOY.replace(text, instead).replace("seed=1", f"seed={seed}"), tmp_path)
        invalid_line = check_trace(Path("toy.ndjson")).invalid_line
        if invalid_line is not None:
            break
    assert invalid_line is not None
    assert invalid_line.reason.action == action


class Crash(Exception):
    """A node of the toy Raft has crashed."""


@pytest.mark.parametrize("seed", range(4))
def test_crashes_between_the_write_and_the_line_are_valid(
    seed: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The toy's nodes crash after a handler has written its state and before it logs a line, except
    when a leader appends entries.
    """
    monkeypatch.chdir(tmp_path)
    names: dict[str, Any] = {"__name__": "toy"}
    exec(TOY, names)
    node, chance, crashed = names["Node"], random.Random(seed), []
    log = node.trace

    def trace(self: Any, event: str, message: Any = None, entries: Any = None) -> None:
        if event != "start" and not entries and chance.random() < 0.05:
            raise Crash
        log(self, event, message, entries)

    def restarting(method: Callable[..., None]) -> Callable[..., None]:
        def call(self: Any, *arguments: Any) -> None:
            try:
                method(self, *arguments)
            except Crash:
                crashed.append(self.name)
                self.start()

        return call

    node.trace, node.receive, node.timeout = (
        trace,
        restarting(node.receive),
        restarting(node.timeout),
    )
    names["main"](seed)
    assert check_trace(Path("toy.ndjson")).invalid_line is None
    assert len(crashed) > 3


def test_the_tables_name_what_there_is() -> None:
    tables = re.findall(r"((?:^\|.*\n)+)", FORMAT, flags=re.MULTILINE)
    events, state, messages = (
        [re.findall(r"`(\w+)`", row.split("|")[1]) for row in table.splitlines()[2:]]
        for table in tables[:3]
    )
    assert {name for row in events for name in row} == set(EVENTS)
    assert {name for row in state for name in row} == {*STATE_FIELDS, "entries"}
    assert [name for row in messages for name in row] == list(MESSAGES)
    for row, fields in zip(tables[2].splitlines()[2:], MESSAGES.values(), strict=True):
        assert re.findall(r"`(\w+)`", row.split("|")[2]) == list(fields)
    assert all(f"`{role}`" in tables[1] for role in ROLES)
