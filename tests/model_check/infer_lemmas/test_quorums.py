"""The stage of `prove --suggest` for protocols with quorums."""

import re

import pytest

from ionian.cli.main import run
from ionian.model_check.infer_lemmas import confirming, inference, stages
from ionian.model_check.infer_lemmas.inference import infer
from ionian.model_check.infer_lemmas.language import quorum_predicates
from ionian.model_check.infer_lemmas.language.history import histories_for
from ionian.model_check.infer_lemmas.language.predicates import Kind, Role
from ionian.model_check.infer_lemmas.language.quorum_predicates import (
    one_message_each,
    predicates_of_quorums,
)
from ionian.model_check.infer_lemmas.language.quorum_tests import quorum_tests
from ionian.model_check.infer_lemmas.language.unparsing import Writer
from ionian.model_check.infer_lemmas.scopes.sizes import first_scopes, quorum_scopes
from ionian.model_check.prove.solving.prover import Discharge
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.paxos import Paxos
from tests.model_check.infer_lemmas.test_inference import FOLDER, PATIENT, pasted, suggested

SPECS = sorted((FOLDER / "quorums").glob("*.py"))
SIGNED = FOLDER / "quorums" / "signed_votes.py"
REGISTER = FOLDER / "quorums" / "reads_and_writes.py"

VOTES = """
from ionian import *

class Node(Sort): ...
class Value(Sort): ...
class Round(Ordered): ...
class Fast(Quorum[Node]): ...

@record
class Vote:
    node: Node
    round: Round
    yes: bool

class Votes(Protocol):
    default_scope = Scope(node=3, value=2, round=2, f=1)
    f: Constant
    votes: Set[Vote]
    acks: Map[Node, Set[Node]]
    now: Map[Node, Round]
    choice: Map[Node, Option[Value]]
    done: bool

    def init(self) -> None:
        self.votes = set()
        self.acks = {n: set() for n in Node}
        self.now = {n: 0 for n in Node}
        self.choice = {n: None for n in Node}
        self.done = False

    def voters(self, r: Round) -> Set[Node]:
        return {m.node for m in self.votes if m.round == r and m.yes}

    @action
    def receive(self, n: Node, m: Vote) -> None:
        require(m in self.votes and m.yes and m.round == self.now[n])
        self.acks[n].add(m.node)

    @action
    def decide(self, c: Node, r: Round, v: Value, q: Quorum[Node]) -> None:
        require(GUARD)
        self.done = True
"""
VOTED = "is_quorum({n for n in Node if Vote(n, r, True) in self.votes}, Node)"


def texts(spec, predicates):
    found = []
    for predicate in predicates:
        writer = Writer(spec)
        for number, sort in enumerate(predicate.sorts):
            writer = writer.binding(f"${number}", sort)
        found.append(writer.write(predicate.body))
    return found


def passed(load_spec, guard):
    spec = load_spec(VOTES.replace("GUARD", guard)).Votes
    return texts(spec, [test.predicate(Kind.QUORUM) for test in quorum_tests(spec.ir)])


@pytest.mark.parametrize(
    "guard",
    [
        "all(Vote(n, r, True) in self.votes for n in q)",
        "all(any(m.node == n and m.yes and r == m.round for m in self.votes) for n in q)",
        "q <= self.voters(r)",
        "is_quorum(self.voters(r), Node)",
        "any(self.voters(r) >= p for p in quorums(Node))",
        "is_quorum({m.node for m in {x for x in self.votes if x.yes} if m.round == r}, Node)",
    ],
)
def test_all_spellings_of_a_test_give_one_predicate(load_spec, guard):
    assert passed(load_spec, guard) == [VOTED]


def test_a_test_keeps_its_kind_of_quorum(load_spec):
    assert passed(load_spec, "is_quorum(self.voters(r), Fast)") == [VOTED[:-5] + "Fast)"]


@pytest.mark.parametrize(
    ("guard", "threshold"),
    [
        ("len(self.voters(r)) > len(Node) // 2", "COUNT > len(Node) // 2"),
        ("len(Node) < 2 * len(self.voters(r))", "len(Node) < 2 * COUNT"),
        ("not len(self.voters(r)) <= self.f", "COUNT > self.f"),
        ("len(self.voters(r)) == len(Node)", "COUNT >= len(Node)"),
        ("len([m for m in self.votes if m.round == r and m.yes]) > self.f", "COUNT > self.f"),
        ("sum(Vote(n, r, True) in self.votes for n in Node) > self.f", "COUNT > self.f"),
    ],
)
def test_a_count_is_a_test_with_its_threshold(load_spec, guard, threshold):
    count = "len({n for n in Node if Vote(n, r, True) in self.votes})"
    assert passed(load_spec, guard) == [threshold.replace("COUNT", count)]


def test_a_loop_that_counts_is_written_as_a_length(load_spec):
    loop = "count = 0\n        for n in self.voters(r): count += 1\n        require(count > self.f)"
    spec = load_spec(VOTES.replace("require(GUARD)", loop)).Votes
    (text,) = texts(spec, [test.predicate(Kind.QUORUM) for test in quorum_tests(spec.ir)])
    assert text == "len({n for n in Node if Vote(n, r, True) in self.votes}) > self.f"


def test_a_limit_of_one_is_no_quorum(load_spec):
    assert passed(load_spec, "len(self.voters(r)) <= 1") == []


def test_a_count_of_messages_needs_one_for_each_voter(load_spec):
    guard = "len([m for m in self.votes if m.round == r]) > self.f"
    spec = load_spec(VOTES.replace("GUARD", guard)).Votes
    assert texts(spec, one_message_each(quorum_tests(spec.ir))) == [
        "all(m == m2 for m in self.votes for m2 in self.votes "
        "if m2.node == m.node and m2.round == m.round)"
    ]


def test_the_scopes_only_just_pass_the_guards_of_init():
    scopes = [protocol.scope.sizes for protocol in quorum_scopes(find_protocol(str(SIGNED)))]
    found = [(sizes["node"], sizes["f"]) for sizes in scopes]
    assert found[0] == (4, 1)
    assert set(found) == {(4, 1), (5, 1), (7, 2), (2, 0), (1, 0)}


def test_the_scopes_have_thresholds_that_no_set_and_every_set_passes():
    scopes = [protocol.scope.sizes for protocol in first_scopes(find_protocol(str(REGISTER)))]
    for constant in ("r", "w"):
        assert any(sizes[constant] == 0 for sizes in scopes)
        assert any(sizes[constant] > sizes["replica"] for sizes in scopes)


def test_a_voter_that_stores_a_version_gives_predicates_about_it():
    spec = find_protocol(str(REGISTER))
    found = texts(spec, predicates_of_quorums(spec.ir, quorum_tests(spec.ir)))
    assert "len({r for r in Replica if self.stored[r] >= v}) >= self.w" in found
    assert "len({r for r in Replica if r in self.replies or self.stored[r] < v}) >= self.r" in found


@pytest.mark.long
def test_the_general_stage_takes_thresholds_as_quorums(monkeypatch):
    monkeypatch.setattr(inference, "quorum_plans", lambda *_: [])
    assert infer(find_protocol(str(REGISTER)), max_seconds=PATIENT).verdict == "proved"


def test_a_wrong_threshold_gets_its_run(tmp_path, capsys):
    text = SIGNED.read_text(encoding="utf-8").replace("len(Node) - self.f", "2 * self.f + 1")
    (tmp_path / "signed.py").write_text(text.replace("and len(faulty)", "> 0 and len(faulty)"))
    status, report = suggested(capsys, tmp_path / "signed.py", "--max-time", str(PATIENT))
    assert status == 1
    assert "VIOLATED  agreement after 8 steps with 5 nodes and f = 1;" in report


def test_collected_replies_lead_to_their_messages(load_spec):
    found = passed(load_spec, "is_quorum(self.acks[c] | {c}, Node)")
    assert VOTED in found
    assert "is_quorum(self.acks[n], Node)" in found


def test_a_test_can_still_be_passed_only_as_a_premise():
    predicates = predicates_of_quorums(Paxos.ir, quorum_tests(Paxos.ir))
    possible = (
        "is_quorum({a for a in Acceptor if Accepted(a, b, v) in self.accepteds "
        "or self.max_bal[a] is None or self.max_bal[a] <= b}, Acceptor)"
    )
    assert predicates[texts(Paxos, predicates).index(possible)].role == Role.PREMISE


@pytest.mark.parametrize(
    ("guard", "names"),
    [("all(self.now[n] == r for n in q)", ["ever_now"]), ("q <= self.voters(r)", [])],
)
def test_only_a_vote_that_is_overwritten_gets_history(load_spec, guard, names):
    text = VOTES.replace("GUARD", guard).replace("self.done = True", "self.now[c] = r")
    spec = load_spec(text).Votes
    assert [each.name for each in histories_for(spec, quorum_tests(spec.ir))] == names


def test_the_scopes_have_five_rounds_and_uneven_quorums():
    spec = find_protocol(str(FOLDER / "quorums" / "flexible_paxos.py"))
    scopes = [protocol.scope.sizes for protocol in quorum_scopes(spec)]
    assert (scopes[-1]["ballot"], scopes[-1]["node"]) == (5, 3)
    assert any(sizes.get("electing") == 3 for sizes in scopes)
    assert any(sizes.get("choosing") == 3 for sizes in scopes)


@pytest.fixture
def only_quorums(monkeypatch):
    monkeypatch.setattr(inference, "LEVELS", [])


@pytest.mark.slow
@pytest.mark.parametrize(
    "path",
    [pytest.param(p, id=p.stem, marks=[] if p == SIGNED else pytest.mark.long) for p in SPECS],
)
@pytest.mark.usefixtures("brief_cross_check")
def test_the_printed_text_is_a_proof(path, only_quorums, tmp_path, capsys):
    assert "History" not in checked_report(path, tmp_path, capsys)


@pytest.mark.long
def test_history_replaces_what_the_voters_state_cannot_tell(
    only_quorums, tmp_path, capsys, monkeypatch
):
    monkeypatch.setattr(quorum_predicates, "_with_versions", lambda *_: [])
    path = FOLDER / "quorums" / "election_that_forgets.py"
    assert "History" in checked_report(path, tmp_path, capsys)


def checked_report(path, tmp_path, capsys):
    status, report = suggested(capsys, path, "--max-time", str(PATIENT))
    assert status == 0, report
    assert not re.search(r"def \w+_\d+\(", report), "a number does not tell lemmas apart"
    assert max(map(len, pasted(report).splitlines())) <= 79
    imports = "".join(re.findall(r"It needs: (.*\n)", report))
    subclass = f"{imports}class Proof({find_protocol(str(path)).__name__}):\n{pasted(report)}"
    (tmp_path / "proof.py").write_text(path.read_text(encoding="utf-8") + subclass)
    assert run(["prove", f"{tmp_path / 'proof.py'}:Proof", "--workers", "1"]) == 0
    return report


def undecided_about(monkeypatch, is_hard):
    """Let the prover be undecided about the found lemmas whose names pass a test."""
    real, asked = confirming._Prover.discharge, []

    def discharge(prover, obligation, hint=None):
        stated = prover.encoding.properties.get(obligation.lemma)
        if stated and stated.topic and obligation.action != "init" and is_hard(obligation.lemma):
            asked.append(obligation)
            return Discharge(obligation, "unknown")
        return real(prover, obligation, hint)

    monkeypatch.setattr(confirming._Prover, "discharge", discharge)
    return asked


TWO_WAYS = """
from ionian import *

class Node(Sort): ...

class TwoWays(Protocol):
    default_scope = Scope(node=3)
    voted: Set[Node]
    signed: Set[Node]
    ready: bool
    done: bool

    def init(self) -> None:
        self.voted = set()
        self.signed = set()
        self.ready = False
        self.done = False

    @action
    def vote(self, n: Node) -> None:
        self.voted.add(n)
        self.signed.add(n)

    @action
    def prepare(self) -> None:
        require(is_quorum(self.voted, Node) and is_quorum(self.signed, Node))
        self.ready = True

    @action
    def finish(self) -> None:
        require(self.ready)
        self.done = True

    @invariant
    def someone_agrees(self) -> bool:
        return not self.done or self.voted != set() or self.signed != set()
"""


@pytest.mark.slow
def test_an_undecided_lemma_is_replaced(load_spec, monkeypatch, only_quorums):
    def is_the_first(name):
        return name == (asked[0].lemma if asked else name)

    asked = undecided_about(monkeypatch, is_the_first)
    found = infer(load_spec(TWO_WAYS).TwoWays, max_seconds=PATIENT)
    assert found.verdict == "proved"
    assert asked[0].lemma not in found.draft.body


@pytest.mark.slow
@pytest.mark.parametrize("limit", ["_MAX_TICKS", "_MAX_FRUITLESS"])
def test_the_stage_leaves_time_for_the_general_one(limit, load_spec, monkeypatch):
    monkeypatch.setattr(stages, limit, 1)
    shown = []
    found = infer(load_spec(TWO_WAYS).TwoWays, max_seconds=PATIENT, progress=shown.append)
    assert found.verdict == "proved"
    searches = dict.fromkeys(line.partition(":")[0] for line in shown if "level" in line)
    assert list(searches)[:2] == [
        "looking for lemmas about quorums, level 1",
        "looking for lemmas, level 1",
    ]


@pytest.mark.slow
def test_a_failed_search_prints_its_lemmas(tmp_path, monkeypatch, only_quorums, capsys):
    asked = undecided_about(monkeypatch, lambda _: True)
    monkeypatch.setattr("ionian.model_check.infer_lemmas.unfinished.proved_names", lambda *_: ())
    (tmp_path / "two_ways.py").write_text(TWO_WAYS)
    status, report = suggested(capsys, tmp_path / "two_ways.py", "--max-time", str(PATIENT))
    assert status == 3
    assert f'    @lemma("unproved")\n    def {asked[0].lemma}(' in report
    assert f"open: perhaps vote does not preserve {asked[0].lemma}: not" in " ".join(report.split())
