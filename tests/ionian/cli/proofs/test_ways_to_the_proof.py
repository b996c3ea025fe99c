"""A command that lacks the shipped lemmas, or that a reader has guessed, leads to the right one."""

import re
import shlex
from contextlib import redirect_stderr, redirect_stdout

import pytest

from ionian.cli.main import run
from ionian.model_check.shared.loading.specs import file_of
from ionian.platforms import progress
from ionian.shipped_proofs.missing_lemmas import excluding_lemma
from ionian.spec.language import Map, State
from ionian.spec.raft import Node, Raft, Role


@pytest.fixture
def ionian(capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "500")

    def command(line, status):
        assert run(shlex.split(line)) == status
        printed = capsys.readouterr()
        return printed.err if status == 2 else printed.out

    return command


@pytest.mark.slow
def test_induct_names_a_lemma_and_the_proof(ionian):
    printed = ionian("induct paxos --acceptors 2 --ballots 2", 3)
    assert re.search(r"need lemmas.*\nThe lemma \w+ excludes state 0: ", printed)
    assert "next: ionian prove paxos, " in printed


@pytest.mark.slow
def test_a_lemma_is_named_only_if_it_is_false_without_the_history_of_the_proof():
    raft = Raft()
    (initial,) = raft.initial_states()
    assert excluding_lemma(raft, initial) is None
    values = dict(initial.items()) | {"role": Map(dict.fromkeys(Node, Role.LEADER))}
    assert excluding_lemma(raft, State(tuple(values), tuple(values.values()))).topic


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_the_file_of_a_spec_points_to_its_proof_first_and_last(ionian):
    file = shlex.quote(str(file_of("paxos")))
    lines = ionian(f"prove {file} --property agreement --workers 1", 3).splitlines()
    assert "need lemmas" in lines[0]
    assert lines[1].endswith("ionian prove paxos --property agreement")
    assert lines[-1] == lines[1]


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
@pytest.mark.parametrize("errors", ["screen", "log"])
@pytest.mark.parametrize(
    ("module", "words"),
    [
        ("proofs.prove", ["prove", str(file_of("voting")), "--workers", "1"]),
        ("model_checking.induct", ["induct", "voting", "--acceptors", "2", "--ballots", "2"]),
    ],
)
def test_each_file_gets_a_counterexample_once(module, words, errors, tmp_path, monkeypatch):
    def show_at_once(finding):
        with progress.drawing:
            progress.show_early(finding)
            progress._verdicts[-1].print_if_due(progress._consoles[-1])

    monkeypatch.setattr(progress, "BLINK", 0)
    monkeypatch.setattr(f"ionian.cli.{module}.show_early", show_at_once)
    with (
        (tmp_path / "screen").open("a", encoding="utf-8") as out,
        (tmp_path / errors).open("a", encoding="utf-8") as err,
        redirect_stdout(out),
        redirect_stderr(err),
    ):
        assert run(words) == 3
    for name in ("screen", errors):
        printed = (tmp_path / name).read_text("utf-8")
        assert printed.count("Counterexample to induction") == 1, printed
        assert ("is shown above" in printed) == (errors == "screen")


@pytest.mark.parametrize(
    ("command", "says"),
    [
        ("prove raft --nodes 3", "the proof covers every size"),
        ("prove --ballots=3 paxos", "the proof covers every size"),
        ("bmc paxos", "add --max-depth 6; for runs of any length, use `ionian prove paxos`"),
        ("bmc --ballots 2", "unknown option --ballots"),
        ("explain agreement", "did you mean `why`?"),
        ("verify raft", "did you mean `check` or `prove`?"),
        ("test raft", "did you mean `check` or `refine impl`?"),
        ("induct paxos --invariant agreement", "write --property NAME"),
        ("check Raft", "unknown spec `Raft`; did you mean `raft`?"),
        ("check", "For example: `ionian check raft "),
    ],
)
def test_a_guessed_command(ionian, command, says):
    assert says in ionian(command, 2)


@pytest.mark.slow
def test_why_knows_a_witness(ionian):
    printed = ionian("why a_conflicting_suffix_is_truncated", 0)
    assert "A follower replaces an entry" in printed
    assert "ionian check raft --witness a_conflicting_suffix_is_truncated" in printed
