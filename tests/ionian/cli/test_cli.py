"""The commands as a user types them, with their reports and files."""

import json
import os
import re
import shlex
import stat
import subprocess
import sys
from pathlib import Path

import pytest

from ionian.cli.main import COMMANDS, run
from ionian.language.introspection.added_properties import added_properties
from ionian.model_check.shared.loading.specs import SHIPPED, find_protocol
from ionian.model_check.shared.running.trace import spec_reference
from ionian.platforms.cache_folder import cache_root
from ionian.spec.paxos import Paxos
from tests.terminal import interrupted

BROKEN = [
    "paxos",
    "--acceptors",
    "3",
    "--ballots",
    "2",
    "--values",
    "2",
    "--without",
    "adopt",
    "--engine",
    "interpreter",
    "--symmetry",
]
WALKS = ["simulate", *BROKEN[:-1], "--seed", "1", "--runs", "300", "--max-depth", "60"]
SMALL = ["paxos", "--acceptors", "2", "--ballots", "1", "--values", "1", "--engine", "interpreter"]

TOGGLE = '''
from ionian.spec.language import Protocol, Scope, Sort, Map, action, invariant, constraint

class Switch(Sort):
    """A switch."""

class Toggle(Protocol):
    """Switches go on."""

    on: Map[Switch, bool]

    def init(self) -> None:
        """All off."""
        self.on = Map({s: False for s in Switch})

    @action
    def flip(self, s: Switch) -> None:
        """Turn one on."""
        self.on[s] = True

    @constraint
    def one(self) -> bool:
        """Only the first two alike."""
        return all(not self.on[s] for s in Switch)

    @invariant
    def not_all(self) -> bool:
        """Some switch stays off."""
        return any(not self.on[s] for s in Switch)
'''


@pytest.fixture
def toggle(tmp_path):
    path = tmp_path / "toggle.py"
    path.write_text(TOGGLE)
    return path


@pytest.fixture(scope="module")
def trace_file(tmp_path_factory):
    path = tmp_path_factory.mktemp("traces") / "broken.itf.json"
    assert run(["check", *BROKEN, "--itf", str(path)]) == 1
    return path


def refused(capsys, arguments, *parts):
    """Exit status 2, nothing on stdout, one message on stderr."""
    assert run(arguments) == 2
    out, err = capsys.readouterr()
    assert out == ""
    assert err.startswith("error: ")
    assert err.count("\n") == 1
    assert "Traceback" not in err
    for part in parts:
        assert part in err


def test_list_shows_the_specs_and_what_is_in_one(capsys):
    assert run(["list"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert len(lines) < 24
    assert max(map(len, lines)) <= 80
    assert lines[:3] == [
        "Start here",
        "  raft           Raft, as in Figure 2       --nodes 3 --terms 2 --index 2",
        "  paxos          Single-Decree Paxos        --acceptors 3 --ballots 3 --values 2",
    ]
    named = [line.split()[0] for line in lines if line.startswith("  ") and line[2] != " "]
    assert sorted(named) == sorted(SHIPPED)
    assert run(["list", "paxos"]) == 0
    out = capsys.readouterr().out
    for part in (
        "  phase_2b: Acceptor a votes for the proposal",
        "  type_invariant: ",
        "  agreement: At most one",
        "  stability: ",
        "\n  keep the promise\n",
    ):
        assert part in out
    assert out.endswith(
        "Default scope: --acceptors 3 --ballots 3 --values 2\n"
        "Next: ionian check paxos          check it\n"
        "      ionian break paxos          see what each rule prevents\n"
        "      ionian refine paxos voting  check that it refines Voting\n"
        "      ionian prove paxos          prove it for clusters of any size\n"
    )


def test_check_holds(capsys, tmp_path):
    assert run(["check", *SMALL, "--json", str(tmp_path / "r.json")]) == 0
    out = capsys.readouterr().out
    data = json.loads((tmp_path / "r.json").read_text())
    assert "HOLDS" in out
    assert f"\n{data['distinct_states']} states, up to {data['depth']} steps from the start" in out
    assert len(out.splitlines()) <= 14 + len(added_properties(Paxos))
    assert data["verdict"] == "holds"
    assert data["scope"] == {"acceptor": 2, "ballot": 1, "value": 1}
    assert [p.name for p in tmp_path.iterdir()] == ["r.json"]
    assert stat.S_IMODE((tmp_path / "r.json").stat().st_mode) & 0o400


def test_scope_options_come_in_singular_plural_and_anywhere(capsys):
    for arguments in (
        [
            "check",
            "--acceptor",
            "2",
            "--ballot=1",
            "paxos",
            "--values",
            "1",
            "--engine",
            "interpreter",
        ],
        [
            "check",
            "--engine",
            "interpreter",
            "--symmetry",
            "paxos",
            "--acceptors",
            "2",
            "--ballots",
            "1",
            "--value",
            "1",
        ],
    ):
        assert run(arguments) == 0
        assert "paxos --acceptors 2 --ballots 1 --values 1\n" in capsys.readouterr().out


def test_help_describes_every_command(capsys):
    assert run(["--help"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert max(map(len, lines)) < 80
    commands = re.findall(r"^\w* +(\w+(?: impl)?)  +[A-Z]", "\n".join(lines), flags=re.MULTILINE)
    assert commands == [name for names in COMMANDS.values() for name in names]


def test_help_of_a_spec_shows_its_scope(capsys):
    assert run(["check", "raft", "--help"]) == 0
    out = capsys.readouterr().out
    for part in (
        "  --nodes N",
        "  --index N",
        "  --terms N",
        "Number of log entries (default 2)",
        "--without",
        "--symmetry",
    ):
        assert part in out


@pytest.mark.slow
def test_violation_trace_replay_and_the_way_there(capsys, trace_file, tmp_path):
    assert run(["replay", str(trace_file)]) == 0
    out = capsys.readouterr().out
    assert re.search(r"\n  12 .* a3 votes for v1 in ballot 0\n", out)
    assert "At most one value is chosen" in out
    assert "VALID  12 steps of paxos were checked again\n" in out
    assert run(["replay", str(trace_file), "--full"]) == 0
    assert "  12  phase_2b(a=a3, m=Accept(ballot=0, value=v1))" in capsys.readouterr().out
    assert run(["check", *BROKEN, "--itf", str(tmp_path / "t.json")]) == 1
    assert (tmp_path / "t.json").read_text() == trace_file.read_text()


@pytest.mark.slow
@pytest.mark.parametrize("command", [["check", *BROKEN], WALKS], ids=["check", "simulate"])
def test_a_report_begins_with_what_repeats_the_check(capsys, monkeypatch, command):
    """A log of a failed run says how to see it again."""
    monkeypatch.chdir(Path(__file__).parents[3])
    shallow = [word.replace("adopt", "promises from a quorum") for word in command]
    assert run(shallow) == 1
    first = re.match(r"(.*\\\n)*.*", capsys.readouterr().out)[0]
    assert run(["check", *shlex.split(first.replace("\\\n", "")), "--engine", "interpreter"]) == 1
    assert capsys.readouterr().out.startswith(first)


def test_a_changed_trace_is_found_out(capsys, trace_file, tmp_path):
    data = json.loads(trace_file.read_text())
    data["states"][3]["promises"] = {"#set": []}
    changed = tmp_path / "changed.json"
    changed.write_text(json.dumps(data))
    assert run(["replay", str(changed)]) == 1
    assert "step 3 is not a step of the protocol" in capsys.readouterr().out
    data = json.loads(trace_file.read_text())
    del data["states"][-1]
    changed.write_text(json.dumps(data))
    assert run(["replay", str(changed)]) == 1
    assert "the run does not violate agreement" in capsys.readouterr().out
    data["#meta"]["ionian"]["property"] = "no_such"
    changed.write_text(json.dumps(data))
    assert run(["replay", str(changed)]) == 1


def test_a_search_goes_on_from_a_step_of_a_trace(capsys, trace_file):
    assert run(["check", *BROKEN, "--from", str(trace_file), "--at", "10"]) == 1
    out = capsys.readouterr().out
    assert f"from the state after step 10 of {trace_file}" in " ".join(out.split())
    assert (
        "VIOLATED agreement after 2 steps, the fewest from the state after step 10 of "
        f"{trace_file}" in " ".join(out.split())
    )
    assert run(["check", *BROKEN, "--from", str(trace_file), "--at", "0", "--max-depth", "3"]) == 0


def test_without_a_rule_of_the_trace_its_steps_are_not_steps(capsys, trace_file):
    whole = [a for a in BROKEN if a not in ("--without", "adopt")]
    refused(
        capsys, ["check", *whole, "--from", str(trace_file)], "step 9 is not a step of the protocol"
    )
    refused(
        capsys,
        ["check", *whole, "--ballots", "3", "--from", str(trace_file)],
        "is a run of paxos at Scope(acceptor=3, ballot=2, value=2)",
    )
    refused(
        capsys,
        ["check", *BROKEN, "--from", str(trace_file), "--at", "99"],
        "step 99 is not in the trace: it has steps 1 to 12",
    )
    refused(capsys, ["check", *BROKEN, "--at", "3"], "--from FILE")


def test_quorums_that_do_not_intersect_break_agreement(capsys, tmp_path):
    path = tmp_path / "q.json"
    scope = [
        "paxos",
        "--acceptors",
        "2",
        "--ballots",
        "2",
        "--values",
        "2",
        "--engine",
        "interpreter",
    ]
    assert run(["check", *scope, "--quorums", "explicit:1/2", "--itf", str(path)]) == 1
    assert "--quorums acceptor=explicit:1/2\n" in capsys.readouterr().out
    assert run(["replay", str(path)]) == 0
    assert run(["check", *scope, "--quorums", "acceptor=weighted:2,1"]) == 0


def test_a_spec_in_a_file(capsys, toggle):
    assert run(["check", str(toggle), "--switches", "2", "--engine", "interpreter"]) == 1
    out = capsys.readouterr().out
    assert "false: any(not self.on[s] for s in Switch)" in out
    assert "self.on = {s1: True, s2: True}" in out
    assert "toggle.py:29)" in "".join(out.split())
    assert (
        run(
            [
                "check",
                f"{toggle}:Toggle",
                "--switch",
                "2",
                "--engine",
                "interpreter",
                "--constraint",
                "one",
            ]
        )
        == 0
    )
    assert "only through states that satisfy one" in " ".join(capsys.readouterr().out.split())
    refused(
        capsys,
        ["check", str(toggle), "--engine", "interpreter"],
        "Toggle has no default size for switch; give --switch 2",
    )


def test_a_search_goes_on_from_a_trace_of_a_spec_in_a_file(capsys, toggle, tmp_path):
    """The trace's protocol and the one to check are one class: a copy's elements would be other
    ones.
    """
    trace = tmp_path / "trace.itf.json"
    here = ["check", str(toggle), "--engine", "interpreter", "--switch", "2"]
    assert run([*here, "--itf", str(trace)]) == 1
    assert run([*here, "--from", str(trace), "--at", "1"]) == 1
    assert "the state after step 1 of" in capsys.readouterr().out


def test_a_spec_file_is_read_again_once_it_has_changed(capsys, toggle):
    here = ["check", str(toggle), "--engine", "interpreter", "--switch", "2"]
    assert run(here) == 1
    toggle.write_text(TOGGLE.replace("any(not", "any(True or not"))
    assert run(here) == 0


def test_an_old_trace_is_left_alone_and_said_to_be(capsys, tmp_path):
    path = tmp_path / "old.itf.json"
    path.write_text("old")
    assert run(["check", *SMALL, f"--itf={path}"]) == 0
    assert f"no counterexample: {path} is not written" in capsys.readouterr().err
    assert path.read_text() == "old"


@pytest.mark.slow
def test_a_shipped_name_is_not_a_folder_beside_it_and_another_one_is(capsys, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "paxos").mkdir()
    (tmp_path / "specs").mkdir()
    assert run(["list", "paxos"]) == 0
    assert "phase_1a" in capsys.readouterr().out
    refused(capsys, ["list", "specs"], "specs is a folder; name a file in it: specs/my_protocol.py")


@pytest.mark.parametrize("words", [[], ["export"], ["trace"]])
def test_no_arguments_show_the_help(capsys, words):
    assert run(words) == 2
    assert capsys.readouterr().err.startswith("Usage: ionian")


def test_limits_are_inconclusive(capsys):
    assert run(["check", "paxos", "--engine", "interpreter", "--max-memory", "200KB"]) == 3
    out = capsys.readouterr().out
    assert "INCONCLUSIVE" in out
    assert "memory limit" in out


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        ["check", "paxos", "--engine", "interpreter", "--ballots", "3"],
        ["simulate", "paxos", "--runs", "1000000000"],
        ["simulate", "paxos", "--runs", "1000000000", "--engine", "interpreter"],
    ],
    ids=["interpreter", "walks", "walks of the interpreter"],
)
def test_an_interrupt_ends_with_the_figures_so_far(command):
    status, shown = interrupted(command, cache_root(), lambda shown: "busiest action" in shown)
    assert status == 3
    assert "stopped: interrupted" in shown
    assert re.search(r"\d states?,", shown)
    assert "Traceback" not in shown


def test_simulate_repeats_itself_and_finds_a_violation(capsys, tmp_path):
    command = ["simulate", *BROKEN[:-3], "--seed", "1", "--runs", "300", "--max-depth", "60"]
    results = []
    for name in ("a.json", "b.json"):
        assert (
            run([*command, "--json", str(tmp_path / name), "--itf", str(tmp_path / "t.json")]) == 1
        )
        results.append(json.loads((tmp_path / name).read_text()))
        del results[-1]["seconds"], results[-1]["compile_seconds"]
    assert results[0] == results[1]
    assert "\na shorter run may exist" in capsys.readouterr().out
    assert run(["replay", str(tmp_path / "t.json")]) == 0
    for engine in ("native", "interpreter"):
        assert (
            run(["simulate", "paxos", "--runs", "3", "--max-depth", "5", "--engine", engine]) == 0
        )
        out = capsys.readouterr().out
        assert re.search(r"\n3 runs, 15 steps, \d+ states, seed 0, ", out)
        assert "NO VIOLATION FOUND" in out


def test_output_to_a_device_leaves_the_device_alone(tmp_path):
    assert run(["check", *SMALL, "--json", os.devnull]) == 0
    assert stat.S_ISCHR(Path(os.devnull).stat().st_mode)


@pytest.mark.slow
def test_a_file_is_replaced_whole_or_not_at_all(tmp_path, monkeypatch, capsys):
    path = tmp_path / "r.json"
    path.write_text("old")

    def fail(file, text, **settings):
        file.write_bytes(text[:10].encode())
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(Path, "write_text", fail)
    assert run(["check", *SMALL, f"--json={path}"]) == 2
    assert "No space left" in " ".join(capsys.readouterr().err.split())
    assert path.read_text() == "old"
    assert [p.name for p in tmp_path.iterdir()] == ["r.json"]


def test_a_reader_that_leaves_early_is_no_error():
    command = [sys.executable, "-m", "ionian", "check", *SMALL]
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    with subprocess.Popen(command, env={**os.environ, "PYTHONPATH": "."}, **pipes) as process:
        assert process.stdout.readline().startswith(b"paxos")
        process.stdout.close()
        assert b"Traceback" not in process.stderr.read()
    assert process.returncode in (0, 3)


def test_reports_and_files_name_a_shipped_spec_as_the_command_line_does() -> None:
    assert tuple(spec_reference(find_protocol(name)) for name in SHIPPED) == SHIPPED
