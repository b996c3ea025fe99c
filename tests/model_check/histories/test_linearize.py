"""The command: its report, its JSON, and the exit status of the worst file."""

import json
import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.histories.search import Search


def line(
    client: int, operation: str, arguments: list[object], invoked: int, result: object = None
) -> str:
    fields = {
        "client": client,
        "operation": operation,
        "arguments": arguments,
        "invoked": invoked,
        "returned": invoked + 1,
        "result": result,
        "outcome": "ok",
    }
    return json.dumps(fields) + "\n"


WRITES = line(1, "write", [1], 1) + line(1, "write", [2], 3)
CONCURRENT = "".join(line(i, "write", [i], 0) for i in range(40)) + line(
    40, "cas", [0, 1], 0, False
)


@pytest.fixture
def files(tmp_path: Path) -> dict[str, str]:
    texts = {
        "good": WRITES + line(2, "read", [], 5, 2),
        "stale": WRITES + line(2, "read", [], 5, 1),
        "broken": WRITES + "{\n",
        "hard": CONCURRENT + line(50, "read", [], 5, -1),
    }
    for name, text in texts.items():
        (tmp_path / name).write_text(text)
    return {name: str(tmp_path / name) for name in texts}


def linearize(*files: str, model: str = "register", options: tuple[str, ...] = ()) -> int:
    return run(["linearize", *files, "--model", model, "--format", "ionian", *options])


def test_the_verdicts_as_text_and_json(files, tmp_path, capsys) -> None:
    out = tmp_path / "verdicts.json"
    assert linearize(files["good"], files["stale"], options=("--json", str(out))) == 1
    shown = capsys.readouterr().out
    assert f"LINEARIZABLE  {files['good']}: clients saw one consistent register\n" in shown
    assert "read() -> 1 (client 2, line 3) does not fit: the value was 2.\n" in shown
    assert f"NOT LINEARIZABLE  {files['stale']}: 3 operations" in shown
    first, second = json.loads(out.read_text())
    assert (first["file"], first["verdict"], first["operations"]) == (
        files["good"],
        "linearizable",
        3,
    )
    assert (second["file"], second["verdict"], second["operations"]) == (
        files["stale"],
        "not_linearizable",
        3,
    )
    own = {"file", "verdict", "operations", "seconds", "first_values", "caveats"}
    assert set(first) == own | {"version", "format_version"}
    assert isinstance(first["seconds"], float)


def test_the_exit_status_is_that_of_the_worst_file(files) -> None:
    assert linearize(files["good"]) == 0
    assert linearize(files["good"], files["stale"], files["good"]) == 1
    assert linearize(files["hard"], options=("--max-time", "0.1")) == 3


@pytest.mark.parametrize("broken", ["broken", "missing"])
def test_a_file_that_is_no_history_hides_no_other_verdict(broken, files, tmp_path, capsys) -> None:
    out, path = tmp_path / "verdicts.json", str(tmp_path / broken)
    assert linearize(files["stale"], path, files["good"], options=("--json", str(out))) == 2
    shown, error = capsys.readouterr()
    assert f"NOT LINEARIZABLE  {files['stale']}" in shown
    assert f"\nLINEARIZABLE  {files['good']}" in shown
    said = {"broken": ":3: the line is not a JSON object", "missing": ": cannot be read"}
    assert error.startswith(f"error: {path}{said[broken]}")
    assert error.count("\n") == 1
    assert [r["verdict"] for r in json.loads(out.read_text())] == [
        "not_linearizable",
        "linearizable",
    ]


@pytest.mark.parametrize(
    "options",
    [
        (),
        ("--model", "stack"),
        ("--model", "kv", "--format", "csv"),
        ("--model", "kv", "--format", "kv", "--max-time", "0"),
    ],
)
def test_wrong_options(files, capsys, options) -> None:
    assert run(["linearize", files["good"], *options]) == 2
    assert capsys.readouterr().err.startswith("error: ")


def test_an_interrupt_ends_the_rest_as_inconclusive(files, tmp_path, monkeypatch) -> None:
    search = Search.run
    begun = []

    def interrupted_at_the_second(self, deadline):
        begun.append(self)
        if len(begun) == 2:
            raise KeyboardInterrupt
        return search(self, deadline)

    monkeypatch.setattr(Search, "run", interrupted_at_the_second)
    out = tmp_path / "verdicts.json"
    assert (
        linearize(files["good"], files["good"], files["stale"], options=("--json", str(out))) == 3
    )
    assert [r["verdict"] for r in json.loads(out.read_text())] == [
        "linearizable",
        "undecided",
        "undecided",
    ]
    assert len(begun) == 2


def test_a_good_verdict_says_what_it_covers(tmp_path, capsys) -> None:
    path = tmp_path / "history"
    path.write_text(WRITES + line(2, "write", [3], 5).replace('"ok"', '"unknown"'))
    assert linearize(str(path)) == 0
    assert re.search(
        r"checked: 3 operations in \d+\.\d\d s\n"
        "1 had no reply, so both cases were allowed: effect or no effect\n",
        capsys.readouterr().out,
    )


def test_a_key_with_data_from_before_the_history(tmp_path, capsys) -> None:
    path = tmp_path / "running"
    read = line(1, "read", [], 1, "old")
    path.write_text("".join(read.replace('"client"', f'"key": "{key}", "client"') for key in "ab"))
    assert linearize(str(path)) == 3
    assert linearize(str(path), options=("--initial-values", "unknown")) == 0
    shown = " ".join(capsys.readouterr().out.split())
    assert shown.endswith(
        'assumed: key "a" held "old" before the history began (client 1, line 1), '
        "and 1 other key had a value, too"
    )
    assert linearize(str(path), options=("--initial-values", "empty")) == 1
    shown = " ".join(capsys.readouterr().out.split())
    assert shown.endswith(
        "next: if the key had a value before the history began, add --initial-values unknown"
    )


def test_the_initial_values_of_jepsens_tests_must_be_declared_too(tmp_path, capsys) -> None:
    path = tmp_path / "test"
    path.write_text("INFO  jepsen.util - 0 :invoke :read nil\nINFO  jepsen.util - 0 :ok :read 3\n")
    command = ["linearize", str(path), "--model", "register", "--format", "jepsen"]
    assert run(command) == 3
    assert run([*command, "--initial-values", "empty"]) == 1
    assert run([*command, "--initial-values", "unknown"]) == 0


def test_an_unknown_first_value_is_explained(tmp_path, capsys) -> None:
    path = tmp_path / "lock"
    path.write_text(line(1, "cas", ["a", "b"], 1, False) + line(1, "cas", ["a", "c"], 3, True))
    assert linearize(str(path)) == 1
    shown = " ".join(capsys.readouterr().out.split())
    assert (
        'but the value was "(first value)". "(first value)" means whatever the key held before '
        "the history began." in shown
    )


def test_an_operation_with_another_name_is_translated(tmp_path, capsys) -> None:
    path = tmp_path / "lock"
    path.write_text(line(1, "acquire", ["me"], 1, True))
    assert linearize(str(path)) == 2
    assert (
        'unknown operation "acquire"; the register model has read, write, cas. '
        "Record it as cas(null, owner) (docs/how-to/test-another-system.md)"
        in capsys.readouterr().err
    )


def test_what_a_long_report_leaves_out(tmp_path, capsys) -> None:
    """Many states and pending operations: the first are shown, the rest counted; hostile strings
    are printed as ASCII.
    """
    unknown = "".join(
        line(i, "write", [f"\u001b[31m{i}"], 1).replace('"ok"', '"unknown"') for i in range(20)
    )
    tests = "".join(line(50 + i, "cas", [f"\u001b[31m{i}", "x"], 2, False) for i in range(20))
    path = tmp_path / "long"
    path.write_text(unknown + tests + line(99, "read", [], 8, "never"))
    assert linearize(str(path), options=("--max-time", "20", "--initial-values", "empty")) == 1
    shown = capsys.readouterr().out
    assert "\u001b" not in shown
    assert len(shown.splitlines()) < 24
    assert "Other orders lead to the value" in shown
    assert re.search(r"\d+ more\.", shown)
