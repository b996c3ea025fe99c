"""A check that reaches too little does not look like one that has tested the protocol."""

import json

import pytest

from ionian import assert_holds, check
from ionian.cli.main import run
from ionian.spec.raft_family.etcd_raft.protocol import EtcdRaft

pytestmark = pytest.mark.slow

VOTE = """
from ionian import *

class Node(Sort): pass

class Count(Ordered): pass

class Vote(Protocol):
    default_scope = Scope(node=1, count=2)
    thorough_scopes = (ThoroughScope(Scope(node=1)), ThoroughScope(Scope(node=2), by_default=True))
    votes: Count

    def init(self) -> None:
        self.votes = Count(0)

    @action
    def vote(self) -> None:
        require(not self.has_won())
        self.votes += 1

    @action
    def reset(self) -> None:
        self.votes = Count(0)

    def has_won(self) -> bool:
        return sum(1 for c in Count if c < self.votes) >= len(Node)

    @invariant
    def is_counted(self) -> bool:
        return self.votes >= 0

    @witness
    def somebody_wins(self) -> bool:
        return self.has_won()
"""
DEAD = VOTE.replace("require(not self.has_won())", "require(self.has_won())")
OTHER_WITNESS = "\n    @witness\n    def begins(self) -> bool:\n        return self.votes == 0\n"
NEVER_ADOPTS = """
from ionian.spec.paxos import *

class Vote(Paxos, variant=True):
    def safe_by_reports(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> bool:
        return not any(self.reports(m, b, q) for m in self.promises)
"""


@pytest.fixture
def ionian_check(load_spec, capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "1000")

    def checked(text, *options):
        status = run(["check", f"{load_spec(text).__file__}:Vote", *options])
        return status, capsys.readouterr().out

    return checked


@pytest.mark.parametrize(
    ("options", "status"),
    [
        ("", 3),
        ("--thorough --engine interpreter", 3),
        ("--engine interpreter", 3),
        ("--engine interpreter --invariant is_counted", 3),
        ("--engine interpreter --witness somebody_wins", 1),
        ("--engine interpreter --nodes 1", 3),
        ("--engine interpreter --max-depth 0", 0),
        ("--engine interpreter --max-depth 3", 3),
        ("--engine interpreter --nodes 1 --strict", 3),
    ],
)
def test_no_reached_witness_is_no_pass_unless_an_option_explains_it(options, status, ionian_check):
    found, report = ionian_check(DEAD, *options.split())
    assert found == status
    if status != 1:
        word = "INCONCLUSIVE " if status else "HOLDS  but"
        assert f"{word} 1 of 1 witness was not reached" in report
        assert report.count("somebody_wins") == 1


def test_json_and_python_agree_with_the_report(ionian_check, load_spec, tmp_path):
    ionian_check(DEAD, "--json", str(tmp_path / "result.json"))
    found = json.loads((tmp_path / "result.json").read_text())
    assert (found["verdict"], found["caveats"][0]["effect"]) == ("inconclusive", "not_green")
    spec = load_spec(DEAD).Vote
    assert check(spec, engine="interpreter").objection == found["objection"] != ""
    assert not check(spec(spec.default_scope), engine="interpreter")
    assert assert_holds(spec, unreached=["somebody_wins"])


def test_one_missed_witness_is_in_the_first_line_and_fails_only_strict(ionian_check):
    status, report = ionian_check(DEAD + OTHER_WITNESS)
    assert (status, report.count("somebody_wins")) == (0, 1)
    assert "\nHOLDS  but 1 of 2 witnesses was not reached\n" in report
    assert ionian_check(DEAD + OTHER_WITNESS, "--strict")[0] == 3


@pytest.mark.parametrize("options", [(), ("--thorough",)], ids=["plain", "thorough"])
def test_a_scope_that_reaches_less_names_the_exceeded_size(options, ionian_check):
    status, report = ionian_check(VOTE, *options)
    assert (status, "HOLDS  but 1 scope reaches too little\n" in report) == (0, True)
    assert "--nodes 2 reaches less than a smaller scope; never reached: somebody_wins" in report
    assert "(its steps exceeded a size: raise --counts)" in report
    assert ionian_check(VOTE, "--strict", *options)[0] == 3
    status, report = ionian_check(VOTE.replace("count=2", "count=3"), "--strict", *options)
    assert (status, "but" in report) == (0, False)


def test_no_larger_scope_is_advised_where_the_parent_reaches_the_witness(ionian_check):
    options = ("--engine", "interpreter", "--acceptors", "2", "--values", "1")
    report = ionian_check(NEVER_ADOPTS, *options, "--ballots", "2")[1]
    assert "a_vote_is_adopted (reachable in the original Paxos with these sizes)" in report
    assert "raise" not in report
    assert "(try" not in report
    assert report.count("no evidence that") == 1
    assert "a_vote_is_adopted (raise" in ionian_check(NEVER_ADOPTS, *options, "--ballots", "1")[1]


def test_no_larger_scope_is_advised_where_a_further_scope_is_large_enough(ionian_check):
    with_one_ballot = f"{NEVER_ADOPTS}    default_scope = Scope(acceptor=3, ballot=1, value=1)\n"
    status, report = ionian_check(with_one_ballot, "--no-proof")
    assert status == 3
    assert "a_vote_is_adopted (reachable in the original Paxos with these sizes)" in report
    assert "raise" not in report


def test_an_inconclusive_question_says_that_its_invariant_has_held(ionian_check):
    status, report = ionian_check(DEAD, "--engine", "interpreter", "--invariant", "is_counted")
    assert status == 3
    assert "\nthis is true in every reachable state of these 3 scopes\n" in report


TINY = ("--engine", "interpreter", "--acceptors", "2", "--values", "1", "--ballots", "2")
OWN_VARIANT = f"""{VOTE.replace("class Vote(", "class Parent(")}{OTHER_WITNESS}
class Vote(Parent, variant=True):
    @action
    def vote(self) -> None:
        require(self.has_won())
"""


@pytest.mark.parametrize(
    ("text", "options", "parent"),
    [(NEVER_ADOPTS, TINY, "the original Paxos"), (OWN_VARIANT, TINY[:2], "Parent")],
    ids=["shipped", "own"],
)
def test_a_lost_witness_is_no_pass_until_it_is_dropped(text, options, parent, ionian_check):
    status, report = ionian_check(text, *options)
    assert (status, f", but {parent} does with these sizes" in report) == (3, True)
    line = report.partition("if that is intended, write ")[2].partition("\n")[0]
    status, report = ionian_check(f"{text}\n    {line}\n", *options)
    assert (status, "never reached" in report, "dropped witnesses" in report) == (0, False, True)


@pytest.mark.parametrize("option", ["--max-depth 8", "--without keep", "--quorums weighted:2,1"])
def test_a_loss_that_an_option_explains_is_only_reported(option, ionian_check):
    text = NEVER_ADOPTS.replace("return not any(", "return b == 0 and not any(")
    status, report = ionian_check(text, *TINY, *option.split())
    assert (status, "never reached: a_vote_is_adopted" in report) == (0, True)


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_a_depth_that_no_run_has_reached_explains_no_loss(engine, ionian_check):
    options = (*TINY[2:], "--engine", engine, "--max-depth", "30")
    assert ionian_check(NEVER_ADOPTS, *options)[0] == 3


def test_a_failed_assertion_reports_no_pass(load_spec):
    with pytest.raises(AssertionError, match="never reached somebody_wins") as error:
        assert_holds(load_spec(DEAD + OTHER_WITNESS).Vote, engine="interpreter")
    assert ("INCONCLUSIVE" in str(error.value), "HOLDS" in str(error.value)) == (True, False)


def test_a_witness_that_the_parent_misses_too_is_not_lost(ionian_check):
    assert ionian_check(NEVER_ADOPTS, *TINY[:-1], "1")[0] == 0
    assert ionian_check(OWN_VARIANT, *TINY[:2], "--nodes", "2")[0] == 0


def test_break_and_python_agree_on_a_lost_witness(load_spec, capsys):
    module = load_spec(NEVER_ADOPTS + "    default_scope = Scope(acceptor=2, ballot=2, value=1)\n")
    assert check(module.Vote, engine="interpreter").verdict == "inconclusive"
    rule = "require(not self.has_won()"
    text = VOTE.replace(rule, f'{rule}, rule="stop"').replace(
        "self.votes >= 0", "sum(1 for c in Count if c < self.votes) <= len(Node)"
    )
    text = text.replace("count=2", "count=4").replace("return self.has_won()", "return False")
    assert run(["break", load_spec(text).__file__, "--engine", "interpreter"]) == 3
    assert "the protocol may do nothing" in " ".join(capsys.readouterr().out.split())


def test_one_node_is_no_evidence_for_etcds_raft():
    found = check(EtcdRaft, max_depth=2, engine="interpreter")
    assert found.objection.startswith("one node says nothing about elections")
    assert any("ionian simulate etcd-raft --nodes 3" in each.fix for each in found.caveats)
    assert check(EtcdRaft(), max_depth=2, engine="interpreter")
