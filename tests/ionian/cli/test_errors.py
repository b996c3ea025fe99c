"""Wrong usage and wrong files end with one message and exit status 2."""

import tempfile
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.ionian.cli.test_cli import TOGGLE, refused


def _why_no_folder_is_made(path):
    """Each system has its own words."""
    try:
        Path(path).mkdir()
    except FileNotFoundError as error:
        return error.strerror


TEMP = Path(tempfile.gettempdir())
NO_FOLDER = _why_no_folder_is_made("/no/such/folder")
REFUSALS = [
    (
        ["check", "nothing"],
        [
            "unknown spec `nothing`; the specs are raft, paxos, ",
            "for one of your own, write path/to/file.py",
        ],
    ),
    (["check", "quorums"], ["unknown spec `quorums`"]),
    (["check", "no/such/file.py"], ["there is no file no/such/file.py; check the path"]),
    (["check"], ["Missing argument 'SPEC'"]),
    (["ckeck", "paxos"], ["no such command: ckeck; did you mean `check`?"]),
    (["check", "Raft"], ["unknown spec `Raft`", "did you mean `raft`?"]),
    (["check", str(Path(__file__).parent)], ["is a folder; name a file in it", "my_protocol.py"]),
    (
        ["check", "paxos", "--nodes", "3"],
        ["unknown option --nodes; did you mean `--acceptors`?"],
    ),
    (["check", "raft", "--recovery"], ["--recovery; that is already the default"]),
    (["bmc", "raft", "--ballot", "3"], ["unknown option --ballot; did you mean `--terms`?"]),
    (["simulate", "multi-paxos", "--index", "3"], ["did you mean `--slots`?"]),
    (
        ["check", "paxos", "--entries", "3"],
        ["the scope of this spec has --acceptors, --ballots, --values (see `ionian check paxos"],
    ),
    (["why", "split brain"], ["no shipped proof has the name `split brain`; `ionian why` lists"]),
    (["why", "split brain", "--spec", "raft"], ["raft has no lemma or safety property"]),
    (["why", "split brain", "--liveness"], ["no shipped liveness proof has the name"]),
    (["refine", "impl", "paxos", "--acceptors", "3"], ["Did you mean", "--nodes"]),
    (["refine", "raft", "--quick"], ["unknown option --quick", "`ionian refine impl raft`"]),
    (["refine", "paxos", "voting", "--nodes", "3"], ["did you mean `--acceptors`?"]),
    (["prove", "paxos", "--nodes", "3"], ["the proof covers every size"]),
    (["why", "agreement", "--nodes", "3"], ["This command has no such size."]),
    (["help", "ckeck"], ["no such command: ckeck; did you mean `check`?"]),
    (
        ["check", "paxos", "--acceptor-count", "3"],
        ["unknown option --acceptor-count", "did you mean `--acceptors`?"],
    ),
    (
        ["check", "paxos", "--acceptors", "0"],
        ["the size of `acceptor` must be a whole number of at least 1, got 0"],
    ),
    (
        ["check", "paxos", "--acceptors", "-3"],
        ["the size of `acceptor` must be a whole number of at least 1, got -3"],
    ),
    (["check", "paxos", "--acceptors", "many"], ["'many' is not a valid integer"]),
    (["check", "raft", "--nodes", "three"], ["(see `ionian check raft --help`)"]),
    (
        ["break", "raft", "--rule", "vote", "once"],
        ["(once); a value follows its option, in quotes if it has spaces"],
    ),
    (
        ["prove", "raft", "--property"],
        ["'--property' requires an argument", "(see `ionian prove --help`)"],
    ),
    (["trace", "validate", "x", "--html"], ["(see `ionian trace validate --help`)"]),
    (["export", "tla", "paxos", "-o"], ["(see `ionian export tla --help`)"]),
    (["refine", "impl", "raft", "--seeds"], ["(see `ionian refine impl --help`)"]),
    (["check", "paxos", "raft"], ["(raft) (see `ionian check paxos --help`)"]),
    (
        ["check", "paxos", "--acceptors", "1000000"],
        ["--acceptors 1000000 is too large for any search; the greatest number is 12"],
    ),
    (["check", "raft", "--nods", "3"], ["unknown option --nods; did you mean `--nodes`?"]),
    (["trace", "run.ndjson"], ["`validate` is missing; write `ionian trace validate run.ndjson`"]),
    (["export", "paxos"], ["`tla` is missing; write `ionian export tla paxos -o DIR`"]),
    (["check", "paxos", "--without", "gravity"], ["no rule `gravity`", "keep-the-promise"]),
    (
        ["check", "raft", "--without", "c"],
        [
            "`c` could be any of these rules: candidates-log",
            "commit-needs-a-majority",
            "write more of the name",
        ],
    ),
    (
        ["check", "paxos", "--without", "keep promises"],
        ["no rule `keep promises`", "did you mean `keep-the-promise`?"],
    ),
    (["check", "paxos", "--property", "agrement"], ["did you mean `agreement`?"]),
    (
        ["break", "paxos", "--rule", "keep promises"],
        ["no rule `keep promises` to remove", "did you mean `keep-the-promise`?"],
    ),
    (
        ["check", "paxos", "--property", "beauty"],
        ["property `beauty` is unknown; there is type_invariant, ", " agreement, "],
    ),
    (["check", "paxos", "--constraint", "few"], ["constraint `few` is unknown"]),
    (["check", "paxos", "--engine", "steam"], ["'steam' is not one of"]),
    (["check", "paxos", "--workers", "0"], ["0 is not in the range 1<=x<=256"]),
    (["check", "paxos", "--workers", "100000"], ["100000 is not in the range 1<=x<=256"]),
    (
        ["check", "paxos", "--json", f"{TEMP}/one", "--itf", f"{TEMP}/../{TEMP.name}/one"],
        ["--itf", "another option writes the same file"],
    ),
    (["check", "paxos", "--max-depth", "-1"], ["-1 is not in the range x>=0"]),
    (
        ["check", "paxos", "--max-memory", "lots"],
        ["`lots` is not an amount of memory; write e.g. 500MB or 4GB"],
    ),
    (["check", "paxos", "--quorums", "feelings"], ["--quorums feelings: not a quorum system"]),
    (["check", "paxos", "--quorums", "weighted:1,x,1"], ["not a quorum system"]),
    (
        ["check", "paxos", "--quorums", "weighted:1,1"],
        ["got 2 weights for 3 members; give one for each member"],
    ),
    (
        ["check", "paxos", "--quorums", "explicit:1/9"],
        ["each quorum must name one or more of the members 1 to 3"],
    ),
    (
        ["check", "paxos", "--quorums", "value=majorities"],
        ["has no quorums of `value`, but of acceptor"],
    ),
    (["check", "consensus", "--quorums", "majorities"], ["has no quorums; leave the option out"]),
    (["check", "etcd-raft", "--quorums", "majorities"], ["has no quorums; leave the option out"]),
    (
        ["check", "paxos", "--json", "/no/such/folder/r.json"],
        ["--json", f"{Path('/no/such/folder/r.json')} cannot be written: {NO_FOLDER}"],
    ),
    (["check", "paxos", "--itf", "/"], ["cannot be written: it is a folder"]),
    (["replay", "no-such-file"], ["no-such-file: cannot be read: No such file or directory"]),
    (["replay", __file__], ["not a trace: line 1, column 3"]),
    (["simulate", "paxos", "--runs", "0"], ["0 is not in the range x>=1"]),
]


@pytest.mark.parametrize(("arguments", "parts"), REFUSALS, ids=lambda x: " ".join(x)[:60])
def test_wrong_usage_is_one_message(capsys, arguments, parts):
    refused(capsys, arguments, *parts)


SPEC_ERRORS = [
    ("x = (\n", ["'(' was never closed", ":1:"]),
    (
        "import no_such_module\n",
        [
            "this file cannot be imported: ModuleNotFoundError: No module named 'no_such_module'",
            ":1:",
        ],
    ),
    ("\n\nprint(1 / 0)\n", ["this file cannot be imported: ZeroDivisionError", ":3:"]),
    ("import sys\nsys.exit(0)\n", ["this file cannot be imported: SystemExit: 0", ":2:"]),
    ("\0", ["null bytes", "mine.py:1:1:"]),
    ("x = 1\n", ["has no protocol; write one: class MyProtocol(Protocol)"]),
    (
        TOGGLE.replace("True\n", "1\n"),
        [":19:", "`1` is a plain number; a value of type bool is needed here"],
    ),
    (
        TOGGLE + "\n\nclass Other(Toggle):\n    pass\n",
        ["has 2 protocols: Toggle, Other; name one: ", ":Toggle"],
    ),
]


@pytest.mark.parametrize(("text", "parts"), SPEC_ERRORS)
def test_a_spec_file_with_an_error_is_one_message_with_its_place(capsys, tmp_path, text, parts):
    path = tmp_path / "mine.py"
    path.write_text(text)
    refused(capsys, ["check", str(path), "--engine", "interpreter"], "mine.py", *parts)


def test_input_for_another_command_names_that_command(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    history, root = tmp_path / "history.ndjson", Path(__file__).parents[3]
    history.write_text('{"client": 1, "operation": "read"}\n')
    refused(capsys, ["trace", "validate", str(history)], "`ionian linearize`")
    refused(
        capsys,
        ["replay", str(root / "tests/data/correct-rafts/bootstrapped-disks.ndjson")],
        "`ionian trace validate`",
    )
    refused(capsys, ["check", str(root / "impl/raft")], "`ionian refine impl raft`")
    refused(capsys, ["validate"], "trace validate")


@pytest.mark.inside
def test_an_exception_in_an_edited_implementation_is_one_message(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.delattr("ionian.impl.raft.state.State.send_after_write")
    refused(capsys, ["latency"], "impl/raft/", "AttributeError")


@pytest.mark.inside
def test_a_terminal_gets_errors_wrapped_between_words(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    run(["break", "raft", "--rule", "x"])
    whole = capsys.readouterr().err
    monkeypatch.setenv("COLUMNS", "60")
    monkeypatch.setattr("sys.stderr.isatty", lambda: True)
    run(["break", "raft", "--rule", "x"])
    wrapped = capsys.readouterr().err
    assert wrapped.split() == whole.split()
    assert max(map(len, wrapped.splitlines())) <= 60 < len(whole)
