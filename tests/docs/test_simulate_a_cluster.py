"""docs/how-to/simulate-a-cluster.md, done as a reader would do it."""

import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.impl.host.events import FinishWrite
from ionian.impl.simulation import faults, nemesis
from ionian.impl.simulation.workload import OBJECTS
from tests.docs.pages import assert_shown, section, transcripts

SECTION = "how-to/simulate-a-cluster.md", "Inject faults"
DOCUMENT = section(*SECTION)


@pytest.mark.slow
def test_the_commands(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "120")
    commands = transcripts(*SECTION)
    assert len(commands) == 1
    for command, shown in commands:
        assert run(command.split()) == 0
        assert_shown(shown, capsys.readouterr().out)


@pytest.mark.slow
def test_a_saved_history_has_all_operations(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    record = "run multi-paxos --nodes 5 --seed 7 --model kv --history history.ndjson"
    check = "linearize history.ndjson --model kv --format ionian"
    assert run(record.split()) == 0
    assert_shown(
        "LINEARIZABLE  1 run of multi-paxos: clients saw one consistent key-value store\n"
        "checked: 5 nodes, 6 injected faults; afterwards, clients were served\n"
        "3,737 client operations: 3,737 answered, 0 refused, 0 without an answer\n"
        f"not covered: other seeds\nnext: ionian {check}\n",
        capsys.readouterr().out,
    )
    assert run(check.split()) == 0
    assert_shown(
        "LINEARIZABLE  history.ndjson: clients saw one consistent key-value store\n"
        "checked: 3,737 operations in 0 s\n",
        capsys.readouterr().out,
    )


def test_the_example() -> None:
    (code,) = re.findall(r"```python\n(.*?)```", DOCUMENT, flags=re.DOTALL)
    names: dict[str, object] = {}
    exec(code, names)
    assert sum(type(event) is FinishWrite for event in names["events"]) > 100
    history = names["run"].history
    assert {operation.outcome for operation in history} >= {"ok"}
    assert names["run"].refused == []


def test_the_lists_name_what_there_is() -> None:
    kinds = {
        name
        for name, value in vars(faults).items()
        if isinstance(value, type) and issubclass(value, faults.Fault)
    }
    (row,) = re.findall(r"^The faults are .*$", DOCUMENT, flags=re.MULTILINE)
    assert set(re.findall(r"`([A-Z]\w+)`", row)) == kinds - {"Fault", "LastingFault"}
    (row,) = re.findall(r"^The clients of a `Workload` .*$", DOCUMENT, flags=re.MULTILINE)
    assert set(re.findall(r"`([a-z]+)`", row)) == set(OBJECTS)
    assert f"`{nemesis.draw_faults.__name__}` from `{nemesis.__name__}`" in DOCUMENT
