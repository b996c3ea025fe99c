"""No output option replaces a user's history, trace or spec. Earlier output is replaced."""

import json
import shutil
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.cli.shared.overwriting import reason_to_keep
from tests.ionian.cli.shared.input_files import BROKEN, DATA, HISTORY, INPUTS, SIMULATED, WRITE


@pytest.fixture(autouse=True)
def _in_a_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize(
    "command",
    [
        "linearize --model register --json {} other",
        "trace validate --html {} other",
        "check consensus --json {}",
        "check consensus --itf={}",
        "replay other --html {}",
        "run raft --history {}",
        "run raft --trace {}",
        "lab grade-all . --csv {}",
        "latency --plot {}",
        "prove voting --graph {}",
    ],
)
def test_an_input_is_refused_and_kept(command, capsys):
    for name, contents in INPUTS.items():
        Path(name).write_bytes(contents)
        assert run(command.format(name).split()) == 2
        assert f"would overwrite {name}, which " in " ".join(capsys.readouterr().err.split())
        assert Path(name).read_bytes() == contents


def test_unknown_contents_are_kept_only_if_the_command_might_check_them():
    Path("good").write_text(HISTORY)
    Path("other").write_text("damaged")
    assert run(["linearize", "--model", "register", "--json", "other", "good"]) == 2
    assert Path("other").read_text() == "damaged"
    assert run(["check", "consensus", "--engine", "interpreter", "--json", "other"]) == 0
    assert json.loads(Path("other").read_text())["verdict"] == "holds"


@pytest.mark.parametrize(
    ("arguments", "name", "contents"),
    [
        ("--json=out.log good.log", "out.log", "pending"),
        ("good.log --json out", "out", "pending"),
        ("--json out.json good.log", "out.json", "pending"),
        ("--json out.log good.log", "out.log", '{"verdict": "pending", "errors": []}'),
        ("--json out.json good.json", "out.json", '{"status": "running"}'),
        ("--json out.jsonl good.log", "out.jsonl", "{ }\n"),
    ],
)
def test_a_placeholder_is_replaced(arguments, name, contents):
    Path("good.log").write_text(HISTORY)
    Path("good.json").write_text(HISTORY)
    Path(name).write_text(contents)
    assert run(f"linearize --model register {arguments}".split()) == 0
    assert json.loads(Path(name).read_text())[0]["verdict"] == "linearizable"


@pytest.mark.parametrize(
    ("arguments", "name", "contents"),
    [
        ("--json a.log good.log", "a.log", "damaged"),
        ("good.log --json a.log", "a.log", "damaged"),
        ("--json a.txt good.log", "a.txt", "damaged"),
        ("--json a.log good.log", "a.log", '{"events": [{"who": 1}]}'),
        ("--json a.log good.log", "a.log", '{"who": 1, "input": "put x 1"}'),
        ("--json=a.log good.log", "a.log", HISTORY),
    ],
)
def test_what_may_be_a_history_is_no_placeholder(arguments, name, contents, capsys):
    Path("good.log").write_text(HISTORY)
    Path(name).write_text(contents)
    assert run(f"linearize --model register {arguments}".split()) == 2
    assert f"would overwrite {name}" in capsys.readouterr().err
    assert Path(name).read_text() == contents


def test_a_result_that_a_script_has_wrapped_is_replaced_although_it_quotes_an_operation():
    Path("good.json").write_text(HISTORY)
    command = ["linearize", "--model", "register", "--json", "out.json", "good.json"]
    assert run(command) == 0
    result = json.loads(Path("out.json").read_text())
    Path("out.json").write_text(json.dumps({"build": 7, "results": result, "last": WRITE}))
    assert run(command) == 0
    assert isinstance(json.loads(Path("out.json").read_text()), list)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "status"),
    [
        ("linearize --model register history --json", 0),
        ("trace validate invalid --json", 1),
        ("trace validate invalid --html", 1),
        (f"check {BROKEN} --json", 1),
        (f"check {BROKEN} --itf", 1),
        (f"{SIMULATED} --history", 0),
        (f"{SIMULATED} --model kv --history", 0),
        (f"{SIMULATED.replace('raft', 'paxos')} --history", 0),
        (f"{SIMULATED.replace('raft', 'multi-paxos')} --history", 0),
        (f"{SIMULATED} --trace", 0),
        ("run raft --virtual --seed 1 --history own --trace", 0),
    ],
)
def test_an_empty_file_and_earlier_output_are_replaced(command, status):
    Path("history").write_text(HISTORY)
    shutil.copy(DATA / "etcd" / "bad-leader-minority-line108.ndjson.gz", "invalid")
    output = Path("output.ndjson")
    for _ in range(2):
        with output.open("a") as file:
            file.write("\t")
        assert run([*command.split(), output.name]) == status
        assert not output.read_bytes().endswith(b"\t")


@pytest.mark.parametrize(
    ("option", "name"),
    [("--history", "history.ndjson"), ("--trace", "trace.ndjson"), ("--itf", "paxos.itf.json")],
)
def test_only_its_own_option_replaces_a_recording_of_an_earlier_release(option, name):
    file = DATA / "stored" / "b66f991" / name
    options = ("--history", "--trace", "--itf", "--json", "--html")
    assert [o for o in options if not reason_to_keep(file, o, may_be_argument=False)] == [option]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_a_result_is_replaced_in_any_layout_although_it_quotes_an_operation(encoding):
    result = {"format_version": 1, "trace": [WRITE], "version": "0.10.0"}
    Path("result").write_text(json.dumps(result), encoding)
    assert reason_to_keep(Path("result"), "--json", may_be_argument=True) is None
