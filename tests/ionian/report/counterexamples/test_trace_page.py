"""A trace of an implementation as a page: the steps before the invalid line, with the names of the
trace.
"""

import gzip
import json
import re
from pathlib import Path

import pytest

from ionian.cli.main import run


@pytest.fixture
def lines(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> list[str]:
    """A run of two nodes, as the shipped Raft logs it."""
    assert (
        run(
            [
                "run",
                "raft",
                "--nodes",
                "3",
                "--duration",
                "1",
                "--trace",
                str(tmp_path / "run.ndjson"),
            ]
        )
        == 0
    )
    capsys.readouterr()
    return (tmp_path / "run.ndjson").read_text(encoding="utf-8").splitlines()


def shown(file: Path) -> dict[str, object]:
    """What a page was given."""
    found = re.search(
        r'<script[^>]*type="application/json"[^>]*>(.*?)</script>',
        file.read_text(encoding="utf-8"),
        re.DOTALL,
    )
    assert found is not None
    data: dict[str, object] = json.loads(found[1])
    return data


def columns(file: Path) -> list[str]:
    """The names of the columns that a page draws."""
    return re.findall(r'<th scope="col">(.*?)</th>', file.read_text(encoding="utf-8"))[1:-1]


def test_an_invalid_line_ends_the_page(
    tmp_path: Path, lines: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    broken, page = tmp_path / "broken.ndjson", tmp_path / "run.html"
    nodes = json.loads(lines[0])["nodes"]
    number = next(i for i in range(60, len(lines)) if "term" in json.loads(lines[i]))
    last = json.loads(lines[number])
    last["term"] = last["term"] + 7
    broken.write_text("\n".join([*lines[:number], json.dumps(last), ""]), encoding="utf-8")
    assert run(["trace", "validate", str(broken), "--html", str(page)]) == 1
    data = shown(page)
    assert columns(page) == [str(name) for name in nodes]
    reason = data["reason"]
    assert isinstance(reason, dict)
    assert (reason["verdict"], reason["name"]) == ("INVALID", f"at line {number + 1}")
    assert reason["doc"] in " ".join(capsys.readouterr().out.split())


def test_a_valid_trace_has_no_reason(tmp_path: Path, lines: list[str]) -> None:
    page = tmp_path / "run.html"
    assert run(["trace", "validate", str(tmp_path / "run.ndjson"), "--html", str(page)]) == 0
    data = shown(page)
    assert data["reason"] is None
    rows = data["rows"]
    assert isinstance(rows, list)
    assert 100 < len(rows) <= 501


@pytest.mark.parametrize(
    "trace", sorted(Path("tests/data/correct-rafts").glob("*.ndjson")), ids=lambda path: path.stem
)
def test_every_habit_of_correct_rafts_has_a_page(trace: Path, tmp_path: Path) -> None:
    assert run(["trace", "validate", str(trace), "--html", str(tmp_path / "run.html")]) == 0


def test_with_continue_the_page_still_ends_at_the_first_invalid_line(tmp_path: Path) -> None:
    for page, options in (("first.html", []), ("all.html", ["--continue"])):
        assert (
            run(
                [
                    "trace",
                    "validate",
                    "tests/data/wild/pysyncobj.ndjson.gz",
                    "--html",
                    str(tmp_path / page),
                    *options,
                ]
            )
            == 1
        )
    assert shown(tmp_path / "all.html") == shown(tmp_path / "first.html")


def test_one_page_shows_one_trace(
    tmp_path: Path, lines: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    file = str(tmp_path / "run.ndjson")
    assert run(["trace", "validate", file, file, "--html", str(tmp_path / "run.html")]) == 2
    assert "--html shows one trace, got 2 files" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("file", "status", "name"),
    [
        ("crash-1", 0, None),
        (
            "bad-ack-plus-one-line289",
            1,
            'at line 289; skipped: the fields "level", "ts", "caller" and "msg"',
        ),
    ],
)
def test_a_trace_of_etcd_has_a_page(
    tmp_path: Path, file: str, status: int, name: str | None
) -> None:
    """The steps up to the farthest line that some explanation reaches."""
    page = tmp_path / "run.html"
    assert (
        run(["trace", "validate", f"tests/data/etcd/{file}.ndjson.gz", "--html", str(page)])
        == status
    )
    data = shown(page)
    reason, rows = data["reason"], data["rows"]
    assert columns(page) == ["1", "2", "3"]
    assert (reason["name"] if isinstance(reason, dict) else reason) == name
    assert isinstance(rows, list)
    assert len(rows) > 100


def test_an_invalid_line_is_shown_in_its_own_script(tmp_path, capsys):
    trace = gzip.decompress(Path("tests/data/consul/stale-commit.ndjson.gz").read_bytes())
    file = tmp_path / "trace.ndjson"
    file.write_bytes(trace.replace(b'"a"', '"Узел"'.encode()))
    assert run(["trace", "validate", str(file)]) == 1
    assert '"to": "Узел"' in " ".join(capsys.readouterr().out.split())
