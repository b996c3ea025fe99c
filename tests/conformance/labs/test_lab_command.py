"""`ionian lab` as a student meets it, and the labs' pages."""

import io
import re
import sys
from pathlib import Path
from types import ModuleType
from unittest.mock import Mock

import pytest

import ionian
from ionian.cli.main import run
from ionian.conformance.labs import grading
from ionian.impl import paxos
from ionian.report.labs import proof
from ionian.report.shared.printing import console
from tests.conformance.labs.lab_edits import MISTAKES, PAXOS_STYLES, PICKS, VOTES, then
from tests.conformance.labs.lab_files import report_on, write
from tests.docs.pages import assert_shown, text_of, transcripts

pytestmark = [pytest.mark.slow, pytest.mark.inside]
CAMPAIGNS = "self.current_term += 1"
PROMISES = "self.promised = m.ballot  # promises"
FIRST = {"raft": "elections", "paxos": "acceptor"}


@pytest.fixture
def grade(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "80")

    def graded(lab, edits, *words):
        status = run(["lab", "grade", write(tmp_path, lab, edits).name, *(words or [FIRST[lab]])])
        out, err = capsys.readouterr()
        return status, out or err

    return graded


def shown_in(lab):
    return transcripts(f"../proofs/labs/{lab}.md")


@pytest.mark.parametrize("lab", FIRST)
def test_the_page_begins_as_shown_and_a_second_copy_keeps_the_work(lab, grade, capsys):
    for (command, shown), status in zip(shown_in(lab), (0, 2), strict=False):
        assert run(command.split()) == status
        assert_shown(shown, "".join(capsys.readouterr()))
    (file,) = Path().iterdir()
    file.write_text("my work")
    assert run(["lab", "copy", lab]) == run(["lab", "copy", lab, f"{file}/below"]) == 2
    assert f"{file} exists, and is kept" in capsys.readouterr().err
    assert file.read_text() == "my work"


def test_a_report_has_the_run_the_rule_and_the_chapter(grade):
    status, report = grade("raft", MISTAKES["counts old votes"].edits)
    assert status == 1
    assert_shown(shown_in("raft")[2][1], report)
    assert "in on_vote_reply" in report
    assert "Rules of leader election" in Path(re.search("Read: (.*)", report)[1]).read_text("utf-8")


def test_the_test_of_a_teacher_grades_the_file(grade):
    (program,) = re.findall(
        r"```python\n(.*?)```", text_of("../proofs/labs/teachers.md"), re.DOTALL
    )
    exec(program, names := {})
    write(Path(), "raft", MISTAKES["does not vote for itself"].edits)
    with pytest.raises(AssertionError, match="stage crashes, seed 7"):
        names["test_raft"]("crashes")
    with pytest.raises(ionian.IonianError, match="no stage '1'; raft has elections"):
        names["test_raft"]("1")


@pytest.mark.parametrize(
    ("lab", "edits", "status", "words"),
    [
        ("raft", {CAMPAIGNS: "self.current_term +="}, 2, r"my_raft.py:\d+: invalid syntax"),
        ("raft", {"import random": "import rnadom"}, 2, "my_raft.py:9: ModuleNotFoundError"),
        ("raft", {CAMPAIGNS: "raise SystemExit"}, 2, r"my_raft.py:\d+: this line ends the process"),
        ("raft", {CAMPAIGNS: "yield"}, 2, "on_election_timeout never runs"),
        ("raft", {"self.votes = set()": "1 / 0"}, 1, "in __init__: 1 / 0 ZeroDivisionError"),
        ("raft", {CAMPAIGNS: "self.term += 1"}, 1, "in on_election_timeout: .* AttributeError"),
        ("raft", {'role = "candidate"': 'role = "Candidate"'}, 1, "self.role is 'Candidate', but"),
        ("raft", {"self.term_at(last)))": "None))"}, 1, "RequestVote.last_log_term is None"),
        ("raft", {"in self.peers:": "in self.nodes:"}, 1, "must be one of self.peers"),
        ("raft", {"self.send(sender, VoteReply": "return (VoteReply"}, 1, "pass it to self.send"),
        ("raft", {CAMPAIGNS: "self.disk['term']"}, 1, "KeyError: 'term'"),
        ("raft", {CAMPAIGNS: "raise GeneratorExit"}, 2, r"my_raft.py:\d+: GeneratorExit"),
        ("raft", {"import random": "\0"}, 2, "my_raft.py"),
        ("paxos", {PROMISES: "self.promised = m.ballot.round"}, 1, "self.promised is 1, but must"),
        ("paxos", {PROMISES: "self.promise = m.ballot"}, 1, "did you mean `promised`"),
        ("paxos", {"self.promised is None or ": ""}, 1, "in on_prepare: .* TypeError"),
        ("paxos", {"= Proposal(": "= ("}, 1, "must be None or a Proposal"),
    ],
)
def test_a_slip_gets_a_clear_report(lab, edits, status, words, grade):
    found, report = grade(lab, edits)
    assert found == status, report
    assert re.search(words, " ".join(report.split())), report


def test_a_report_names_the_lines_of_the_wrong_step_and_added_fields(grade):
    hint = {"vote_granted: bool": "vote_granted: bool\n    hint: int = 7"}
    _, report = grade("raft", MISTAKES["votes twice"].edits | hint)
    lines = Path("my_raft.py").read_text(encoding="utf-8").splitlines()
    named = re.findall(r"my_raft.py:(\d+), in Node.on_request_vote, (.*)", report)
    assert {fact: lines[int(number) - 1].strip() for number, fact in named} == {
        "set voted_for": "self.voted_for = sender",
        "sent the message": "self.send(sender, VoteReply(self.current_term, granted))",
    }
    assert "vote_granted=True, hint=7" in report
    tested = re.search(r"conditions tested at my_raft.py:(.*)", report)[1].split(", ")
    assert "if granted:" in [lines[int(number) - 1].strip() for number in tested]


def test_a_report_names_the_write_that_a_restart_has_lost(grade):
    _, report = grade("raft", MISTAKES["does not save its vote"].edits, "crashes")
    (number,) = re.findall(r"py:(\d+), in \S+ set \w+, which the restart", " ".join(report.split()))
    lines = Path("my_raft.py").read_text(encoding="utf-8").splitlines()
    assert lines[int(number) - 1].strip() == "self.voted_for = sender"


@pytest.mark.long
def test_the_proof_says_which_votes_a_learner_may_read(grade, few_runs):
    skips = "if any(b > m.ballot for b in self.votes): return\n        voters.add("
    status, report = grade("paxos", {"voters.add(": skips}, "proof")
    assert status == 3
    assert "use only the entry of `votes` for `m.ballot`" in report


@pytest.mark.parametrize(
    ("edits", "shared"),
    [
        ({"self.log = []": "pass", "class Node:": "class Node:\n    log = []"}, "`Node.log`"),
        ({"self.log = []": "self.log = log", "disk):": "disk, log=[]):"}, "a default argument"),
    ],
)
def test_state_that_nodes_share_is_named(edits, shared, grade):
    status, report = grade("raft", edits, "replication")
    assert status in (1, 2)
    assert f"nodes share {shared}" in " ".join(report.split())


def test_each_solution_gets_the_module_beside_it(grade, monkeypatch, few_runs):
    monkeypatch.setitem(sys.modules, "util", teachers := ModuleType("util"))
    edits = {
        "from ionian": "import util\nfrom ionian",
        "m.ballot >= self.promised": "util.f(m, self)",
    }
    for body, words in (("m.ballot >= a.promised", "CONFORMS"), ("1 / 0", "util.py:1, in f")):
        Path("util.py").write_text(f"def f(m, a): return {body}")
        assert words in grade("paxos", edits)[1]
    assert sys.modules["util"] is teachers


def test_the_proof_names_the_line_that_it_cannot_take(grade, few_runs):
    status, report = grade("paxos", {"  # promises": "; __import__('random').random()"}, "proof")
    assert status == 3
    assert report.startswith("my_paxos.py:29: ")
    assert "Trying" not in report


def test_an_impossible_value_of_an_added_field_refutes_nothing(tmp_path, few_runs):
    report = report_on(write(tmp_path, "paxos", handlers="paxos_best_vote"), "proof")
    assert re.search(r"py:\d+: .* compute self.best .* INCONCLUSIVE", report), report


def test_mixed_up_arguments_are_named(grade, capsys):
    status, report = grade("paxos", {}, "crashes")
    assert status == 2
    assert "is for the paxos lab" in report
    assert run(["lab", "grade", "acceptor", "my_paxos.py"]) == 2
    assert "the file comes before the stage" in capsys.readouterr().err


def test_an_interrupted_fallback_has_named_the_remedy_and_the_proved_sizes(monkeypatch):
    doubt = Mock(place="my_paxos.py:70", reason="a loop")
    undecided = Mock(refuted=None, outcomes=[Mock(doubts=[doubt])])
    results = [undecided, Mock(), Mock(), KeyboardInterrupt]
    monkeypatch.setattr(proof, "_prove", Mock(side_effect=results))
    text = io.StringIO()
    with pytest.raises(KeyboardInterrupt):
        proof._prove_and_report(console(text, width=80), Mock(), 0)
    before, after = text.getvalue().split("Trying")
    assert all(line in before for line in proof.PICKS_A_VALUE)
    assert "proved: 1, 2. " in after


@pytest.mark.needs("unix shell")
@pytest.mark.parametrize(
    ("lab", "line"), [("raft", "import random"), ("raft", CAMPAIGNS), ("paxos", PROMISES)]
)
def test_an_endless_loop_is_stopped(lab, line, grade, monkeypatch):
    monkeypatch.setattr(grading, "_SECONDS", 0.2)
    status, report = grade(lab, {line: "while True: print('again')"})
    assert status == 2
    assert re.fullmatch(rf"error: my_{lab}.py:\d+: .* let this loop end\n", report)


def test_prints_appear_at_their_events_and_the_report_fits_a_screen(grade):
    prints = then("self.promises[m.sender] = m", r"print('[b]heard\n' * 30, end='')")
    _, report = grade("paxos", MISTAKES["adopts the last vote"].edits | prints, "proposer")
    assert "    prints: [b]heard\n    sends Accept" in report
    assert len(report.splitlines()) < 24
    assert "heard" not in grade("paxos", prints, "proposer")[1]


@pytest.mark.long
def test_the_proof_is_about_the_students_code_and_leaves_ionians_alone(grade):
    classes = {*paxos.Acceptor.__mro__, paxos.Proposer, paxos.Learner}
    before = [{k: v for k, v in vars(cls).items() if callable(v)} for cls in classes]
    advised = dict(zip((VOTES, PICKS), proof.PICKS_A_VALUE, strict=True))
    # A ballot has one value, so an acceptor need not store a repeated vote.
    is_new = "self.accepted is None or self.accepted.ballot < m.ballot"
    writes_once = {"self.accepted = Proposal": f"if {is_new}: self.accepted = Proposal"}
    advised |= writes_once
    status, report = grade("paxos", advised, "proof")
    assert status == 0
    assert_shown(shown_in("paxos")[2][1], report)
    assert re.search(r"compared with [1-9]\d* real runs", report)
    # No run finds this bug, and the cache has the proof of the code without it.
    rare = {"m.ballot >= self.promised": "m.ballot >= self.promised or m.ballot.round == 9999"}
    status, report = grade("paxos", advised | rare, "proof")
    assert status == 1
    assert "Rule: keep the promise" in report
    assert "REFUTED" in report
    assert "promised=" in report
    assert before == [{k: v for k, v in vars(cls).items() if callable(v)} for cls in classes]


@pytest.mark.long
@pytest.mark.parametrize(
    ("style", "status", "words"),
    [
        ("repeats its answers", 0, "for any number of nodes"),
        ("counts its ballots", 0, "for any number of nodes"),
        ("sorts", 0, "for any number of nodes"),
        ("tallies only the senders", 0, "for any number of nodes"),
        ("sorts in place, and tallies by proposals", 0, "for any number of nodes"),
        ("loops", 0, "cannot take this code.* for 1 to 5 nodes"),
        ("keeps the best vote", 3, r"my_paxos.py:\d+: .* fields that you have\s+added"),
    ],
)
def test_the_proof_of_another_style(style, status, words, grade):
    found, report = grade("paxos", PAXOS_STYLES[style], "proof")
    assert found == status, report
    assert re.search(words, report, re.DOTALL)


@pytest.mark.long
@pytest.mark.parametrize(
    ("rarely", "status", "words"),
    [
        ("self.chosen = Proposal(m.ballot, value)", 1, "A quorum has voted"),
        ("voters |= self.votes[Ballot(1, 1)]", 3, "only the entry for `m`"),
    ],
)
def test_a_rare_bug_in_a_tally_of_senders_is_not_proved(rarely, status, words, grade):
    bug = {"voters.add(": f"if m.ballot.round == 9999: {rarely}\n        voters.add("}
    found, report = grade("paxos", PAXOS_STYLES["tallies only the senders"] | bug, "proof")
    assert found == status, report
    assert words in " ".join(report.split())


@pytest.mark.long
def test_ionians_own_paxos_is_proved_after_a_students(grade):
    assert grade("paxos", PAXOS_STYLES["counts its ballots"], "proof")[0] == 0
    assert ionian.prove_impl("paxos")
