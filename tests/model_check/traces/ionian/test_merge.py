"""`trace merge` puts the files of several nodes into one trace, and `trace validate -` reads it
from standard input.
"""

import gzip
import io
import json
import linecache
from collections.abc import Callable
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.shared.inputs.input_lines import InputError
from ionian.model_check.traces.ionian.merge import merge
from ionian.model_check.traces.validate import check_trace
from tests.model_check.traces.ionian.ionian_traces import (
    HEADER,
    LEADS,
    LOGGED,
    MANY_CRASHES,
    REPLICATION,
    STARTS,
    Line,
    send,
    simulated,
    start,
    step,
    stored,
)

ROOT = Path(__file__).parents[4]
RECORDED = [
    *sorted((ROOT / "tests/data/wild").glob("*.gz")),
    *sorted((ROOT / "tests/data/consul").glob("*.gz")),
]


def split(lines: list[str], folder: Path, parts: int = 1) -> list[Path]:
    """A file for each node, or several: only the first of them has a header."""
    header, *events = lines
    files: dict[str, list[str]] = {}
    for line in events:
        files.setdefault(str(json.loads(line)["node"]), [header]).append(line)
    paths = []
    for node, own in sorted(files.items()):
        for part in range(parts):
            path = folder / f"{node}.{part}.ndjson"
            path.write_text(
                "".join(
                    f"{line}\n"
                    for line in own[len(own) * part // parts : len(own) * (part + 1) // parts]
                )
            )
            paths.append(path)
    return paths


def merged(paths: list[Path], folder: Path) -> Path:
    path = folder / "merged.ndjson"
    path.write_text("".join(f"{line}\n" for line in merge(paths)))
    return path


@pytest.mark.parametrize("seed", range(6))
def test_the_order_between_nodes_is_found_again(seed: int, tmp_path: Path) -> None:
    """Also after crashes that leave part of a write. Each node's log was split in three."""
    lines = simulated(seed, nodes=3 + seed % 3, milliseconds=500, kinds=MANY_CRASHES)
    path = merged(split(lines, tmp_path, parts=3), tmp_path)
    events = [json.loads(line) for line in path.read_text().splitlines()[1:]]
    places = [event.pop("note").rpartition(":") for event in events]
    assert events == [
        json.loads(linecache.getline(file, int(number))) for file, _, number in places
    ]
    assert len(set(places)) == len(events) == len(lines) - 1
    assert check_trace(path).verdict == "valid"


@pytest.mark.parametrize("path", RECORDED, ids=lambda path: path.name.partition(".ndjson")[0])
def test_a_bug_is_found_in_the_merged_trace(path: Path, tmp_path: Path) -> None:
    """The same one, though perhaps on another node that has it too."""
    found = check_trace(
        merged(split(gzip.decompress(path.read_bytes()).decode().splitlines(), tmp_path), tmp_path)
    ).invalid_line
    before = check_trace(path).invalid_line
    assert found is not None
    assert before is not None
    assert found.reason.rule == before.reason.rule


def test_a_message_that_no_file_sends_is_left_to_the_check(tmp_path: Path) -> None:
    """Nothing is waited for in vain, and no line is lost, though b has logged its reply
    too late.
    """
    lines = [
        *REPLICATION[:-2],
        REPLICATION[-1],
        step("b", term=1, voted_for="a", last_log_index=1, last_log_term=1),
        REPLICATION[-2],
    ]
    unsent = [line for line in lines if line != send(stored("b", 1))]
    for trace in (lines, unsent):
        path = merged(split([json.dumps(line) for line in (HEADER, *trace)], tmp_path), tmp_path)
        assert len(path.read_text().splitlines()) == len(trace) + 1
    found = check_trace(path).invalid_line
    assert found is not None
    assert found.reason.why.startswith("no matching send: b never sent this append_reply to a")


@pytest.mark.parametrize(
    ("second", "message"),
    [
        ([LOGGED, start("b")], "1: the header must be the same as in "),
        ([HEADER, start("d")], "2: node must be a node from the header"),
    ],
)
def test_files_that_do_not_belong_together(
    second: list[Line], message: str, tmp_path: Path
) -> None:
    paths = []
    for number, lines in enumerate(([HEADER, start("a")], second)):
        paths.append(tmp_path / f"{number}.ndjson")
        paths[-1].write_text("\n".join(map(json.dumps, lines)))
    with pytest.raises(InputError, match=f"1.ndjson:{message}"):
        merged(paths, tmp_path)


Feed = Callable[[bytes], None]


@pytest.fixture
def feed(monkeypatch: pytest.MonkeyPatch) -> Feed:
    """Gives the next command something to read."""
    return lambda data: monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(data)))


def test_merge_and_validate_in_one_line(
    tmp_path: Path, feed: Feed, capfd: pytest.CaptureFixture[str]
) -> None:
    invalid = [*STARTS, step("b", **LEADS)]
    for lines, status, verdict in (
        (REPLICATION, 0, "VALID  -: 13 events match the spec"),
        (invalid, 1, "INVALID  at line 5 of -, after 3 valid events"),
    ):
        paths = split([json.dumps(line) for line in (HEADER, *lines)], tmp_path)
        assert run(["trace", "merge", *map(str, paths)]) == 0
        text = capfd.readouterr().out.encode()
        for data in (text, gzip.compress(text)):
            feed(data)
            assert run(["trace", "validate", "-"]) == status
            assert verdict in capfd.readouterr().out


def test_an_error_on_standard_input_names_the_line(
    feed: Feed, capsys: pytest.CaptureFixture[str]
) -> None:
    feed(json.dumps(HEADER).encode() + b"\n{}\n")
    assert run(["trace", "validate", "-"]) == 2
    assert capsys.readouterr().err == "error: -:2: event is missing; it must be text\n"
