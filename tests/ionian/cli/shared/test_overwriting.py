"""An output replaces only earlier output of its kind, unless the user insists."""

import json
import shutil
from itertools import product
from pathlib import Path
from unittest.mock import Mock

import click
import pytest

from ionian.cli.implementations import latency
from ionian.cli.main import ionian, run
from ionian.cli.shared import files
from ionian.cli.shared.option_groups import GroupedCommand
from ionian.errors import IonianError
from ionian.generate.lemma_pages import PICTURE
from ionian.platforms.overwriting import OutputKind
from ionian.report.shared import output_kinds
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


USERS_FILES = {
    "README.md": "# Mine\n",
    "package.json": '{"name": "mine", "version": "1.0.0"}',
    "graph.json": '{"name": "mine", "edges": [[1, 2]]}',
    "lock.hints.json": '{"protocol": "Lock", "obligations": []}',
    "index.html": '<!doctype html>\n<html lang="en">\n<title>Mine</title>\n<style>',
    "logo.svg": '<?xml version="1.0"?>\n<svg xmlns="http://www.w3.org/2000/svg"/>',
    "marks.csv": "submission,acceptor,stages passed,first failure\ngroup-1,conforms,4,\n",
}


def options_with_outputs(command, path=()):
    """The words of each command, with each of its output options."""
    if isinstance(command, click.Group):
        context = click.Context(command)
        for name in command.list_commands(context):
            yield from options_with_outputs(command.get_command(context, name), (*path, name))
    for param in command.params:
        if getattr(param.callback, "func", None) is files._writable:
            yield path, command, param


@pytest.mark.slow
def test_every_output_option_keeps_a_users_file_unless_the_user_insists():
    found = list(options_with_outputs(ionian))
    assert len(found) > 30
    for name, contents in USERS_FILES.items():
        Path(name).write_text(contents)
    for (path, command, param), name in product(found, USERS_FILES):
        assert isinstance(command, GroupedCommand), path  # it keeps the words
        option = param.opts[0]
        with click.Context(command) as context:
            context.meta["words"] = [option, name]
            with pytest.raises(IonianError, match=f"or write {option}={name} to replace"):
                param.callback(context, param, Path(name))
            context.meta["words"] = [f"{option}={name}"]
            assert param.callback(context, param, Path(name)) == Path(name)


def test_a_users_file_is_replaced_only_on_request():
    Path("good").write_text(HISTORY)
    Path("package.json").write_text(USERS_FILES["package.json"])
    command = ["linearize", "--model", "register", "good"]
    assert run([*command, "--json", "package.json"]) == 2
    assert Path("package.json").read_text() == USERS_FILES["package.json"]
    assert run([*command, "--json=./package.json"]) == 0
    assert json.loads(Path("package.json").read_text())[0]["verdict"] == "linearizable"


@pytest.mark.parametrize(
    ("arguments", "name", "contents"),
    [
        ("--json=out.log good.log", "out.log", "pending"),
        ("--json out.log good.log", "out.log", '{"verdict": "pending", "errors": []}'),
        ("--json=out.json good.json", "out.json", '{"status": "running"}'),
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
        (f"check {BROKEN} --html", 1),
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


def kinds_that_replace(file):
    kinds = vars(output_kinds).items()
    return [name for name, kind in kinds if isinstance(kind, OutputKind) and kind.may_replace(file)]


@pytest.mark.parametrize(
    ("kind", "name"),
    [
        ("HISTORY", "b66f991/history.ndjson"),
        ("TRACE", "b66f991/trace.ndjson"),
        ("RUN", "b66f991/paxos.itf.json"),
        ("GRADES_AS_CSV", "26ffad75/grades.csv"),
        ("GRADES_AS_JSON", "26ffad75/grades.json"),
        ("PLOT", "26ffad75/beginning-of-plot.png"),
    ],
)
def test_only_its_own_kind_replaces_a_file_of_an_earlier_release(kind, name):
    assert kinds_that_replace(DATA / "stored" / name) == [kind]


def test_pictures_are_told_apart():
    assert kinds_that_replace(PICTURE) == ["GRAPH"]
    assert kinds_that_replace(DATA.parents[1] / "docs/pictures/figure-8.png") == []


LATENCY = ["latency", "--nodes", "3", "--operations", "2", "--crashes", "1"]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["plot.svg", "plot.png"])
def test_a_plot_is_recognized(name):
    pytest.importorskip("matplotlib")
    assert run([*LATENCY, "--plot", name]) == 0
    assert kinds_that_replace(Path(name)) == ["PLOT"]


@pytest.mark.slow
def test_an_interrupted_study_keeps_the_earlier_figures(monkeypatch, capsys):
    command = [*LATENCY, "--json", "figures.json"]
    assert run(command) == 0
    whole = Path("figures.json").read_text()
    monkeypatch.setattr(latency, "run_study", Mock(side_effect=KeyboardInterrupt))
    assert run(command) == 3
    assert Path("figures.json").read_text() == whole
    assert "figures.json is kept" in capsys.readouterr().err


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_a_result_is_replaced_in_any_layout_although_it_quotes_an_operation(encoding):
    result = {"format_version": 1, "trace": [WRITE], "version": "0.10.0"}
    Path("result").write_text(json.dumps(result), encoding)
    assert kinds_that_replace(Path("result")) == ["RESULT"]


@pytest.mark.slow
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_a_run_is_replaced_in_any_layout(encoding):
    rule = ["--without", "keep the promise", "--engine", "interpreter", "--ballots", "2"]
    assert run(["check", "paxos", *rule, "--itf", "run", "--html", "page"]) == 1
    saved = json.loads(Path("run").read_text("utf-8"))
    Path("run").write_text(json.dumps(saved, indent=2, sort_keys=True), encoding)
    assert kinds_that_replace(Path("run")) == ["RUN"]
    Path("page").write_text(Path("page").read_text("utf-8"), "utf-8-sig")
    assert kinds_that_replace(Path("page")) == ["PAGE"]
