"""`prove --suggest` with specs as users write them: odd names, switches, rich
messages, bugs.
"""

import re

import pytest

from ionian.cli.main import run
from ionian.language.execution import action_arguments
from ionian.model_check.infer_lemmas import inference
from ionian.model_check.infer_lemmas.inference import infer
from ionian.model_check.infer_lemmas.language.clauses import Clause, Literal, Variable
from ionian.model_check.infer_lemmas.language.predicates import Kind, predicates_of_types
from ionian.model_check.infer_lemmas.lemmas import draft_of
from ionian.model_check.infer_lemmas.refuting import refute
from ionian.model_check.infer_lemmas.scopes.sizes import first_scopes

PATIENT = 3_000  # seconds of the clock, on a busy machine

DESK = """
from ionian import *

class Node(Sort): ...

class Desk(Protocol):
    default_scope = Scope(node=2)
    asked: Set[Node]
    queued: Set[Node]
    served: Set[Node]

    def init(self) -> None:
        self.asked = Set()
        self.queued = Set()
        self.served = Set()

    @action
    def ask(self, n: Node) -> None:
        self.asked |= {n}

    @action
    def queue(self, n: Node) -> None:
        require(n in self.asked)
        self.queued |= {n}

    @action
    def serve(self, n: Node) -> None:
        require(n in self.queued)
        self.served |= {n}

    @invariant
    def only_on_request(self) -> bool:
        return self.served <= self.asked
"""
SWITCHED = DESK.replace("    asked:", "    fast: Switch\n    asked:")

CERTIFICATES = """
from ionian import *

class Node(Sort): ...
class Value(Sort): ...

@record
class Certificate:
    value: Value
    signers: Set[Node]

class Certificates(Protocol):
    default_scope = Scope(node=3, value=2)
    vote: Map[Node, Option[Value]]
    sent: Set[Certificate]
    decided: Set[Value]

    def init(self) -> None:
        self.vote = Map({n: None for n in Node})
        self.sent = Set()
        self.decided = Set()

    @action
    def cast(self, n: Node, v: Value) -> None:
        require(self.vote[n] is None)
        self.vote[n] = v

    @action
    def certify(self, v: Value, signers: Set[Node]) -> None:
        require(all(self.vote[n] == v for n in signers))
        self.sent |= {Certificate(v, signers)}

    @action
    def decide(self, c: Certificate) -> None:
        require(c in self.sent)
        require(is_quorum(c.signers, Node))
        self.decided |= {c.value}

    @invariant
    def agreement(self) -> bool:
        return all(a == b for a in self.decided for b in self.decided)
"""

FICKLE = """
from ionian import *

class Node(Sort): ...

class Once(Protocol):
    leaders: Set[Node]

    def init(self) -> None:
        self.leaders = Set()

    @action
    def lead(self, n: Node) -> None:
        require(self.leaders == Set())
        self.leaders |= {n}

class Fickle(Protocol):
    default_scope = Scope(node=3)
    choice: Map[Node, Option[Node]]
    got: Map[Node, Set[Node]]
    leaders: Set[Node]

    def init(self) -> None:
        self.choice = Map({n: None for n in Node})
        self.got = Map({n: Set() for n in Node})
        self.leaders = Set()

    @action
    def vote(self, n: Node, c: Node) -> None:
        self.choice[n] = c

    @action
    def count(self, c: Node, n: Node) -> None:
        require(self.choice[n] == c)
        self.got[c] |= {n}

    @action
    def lead(self, c: Node) -> None:
        require(is_quorum(self.got[c], Node))
        self.leaders |= {c}
"""
ONE_LEADER = """
    @invariant
    def one_leader(self) -> bool:
        return all(a == b for a in self.leaders for b in self.leaders)
"""
AS_ONCE = """
    @refines(Once)
    def one_leader(self) -> Once:
        return Once.state_of(leaders=self.leaders)
"""


def suggested(capsys, path, text):
    path.write_text(text)
    status = run(["prove", str(path), "--suggest", "--max-time", str(PATIENT)])
    captured = capsys.readouterr()
    return status, captured.out + captured.err


def proved_lemmas(capsys, path, text):
    """The lemmas that are printed for a spec. They must prove it when they are pasted."""
    status, report = suggested(capsys, path, text)
    assert status == 0, report
    lemmas = "".join(
        re.findall(r"^(?:    .*)?\n", report.partition("subclass:\n")[2], re.MULTILINE)
    )
    path.write_text(text + lemmas)
    assert run(["prove", str(path), "--workers", "1"]) == 0
    return lemmas


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_the_name_of_a_file_need_not_be_that_of_a_module(tmp_path, capsys):
    assert "@lemma" in proved_lemmas(capsys, tmp_path / "help-desk v1.2.py", DESK)


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_a_variable_may_serve_only_while_a_switch_is_off(tmp_path, capsys):
    text = SWITCHED.replace(
        "require(n in self.asked)", "require(not self.fast and n in self.asked)"
    )
    text = text.replace(
        "(n in self.queued)", "(n in self.asked if self.fast else n in self.queued)"
    )
    assert "self.queued" in proved_lemmas(capsys, tmp_path / "desk.py", text)


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_a_lemma_may_hold_for_one_setting_of_a_switch(tmp_path, capsys):
    text = SWITCHED.replace("require(n in self.asked)", "require(not self.fast or n in self.asked)")
    text = text.replace(
        "(n in self.queued)", "(n in self.queued and (self.fast or n in self.asked))"
    )
    assert "self.fast" in proved_lemmas(capsys, tmp_path / "desk.py", text)


def test_a_violation_with_a_switch_off_gets_its_run(tmp_path, capsys):
    text = SWITCHED.replace("require(n in self.asked)", "require(not self.fast or n in self.asked)")
    status, report = suggested(
        capsys, tmp_path / "desk.py", text.replace("node=2", "node=2, fast=1")
    )
    assert status == 1
    assert "VIOLATED  only_on_request after 2 steps" in report


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_a_lemma_may_speak_of_a_set_within_a_message(tmp_path, capsys):
    lemmas = proved_lemmas(capsys, tmp_path / "certificates.py", CERTIFICATES)
    assert "self.vote[n] == m.value for m in self.sent for n in m.signers" in " ".join(
        lemmas.split()
    )


@pytest.mark.slow
def test_the_report_names_what_the_file_lacks_or_uses_otherwise(tmp_path, capsys):
    (tmp_path / "desk_sorts.py").write_text("from ionian import Sort\n\nclass Node(Sort): ...\n")
    text = DESK.replace("Node", "Peer").replace(
        "class Peer(Sort): ...", "from desk_sorts import Node as Peer\nlemma = 1"
    )
    text = text.replace("queued: Set[Peer]", "queued: Map[Peer, bool]").replace(
        "n in self.queued", "self.queued[n]"
    )
    text = text.replace("queued = Set()", "queued = Map({n: False for n in Peer})").replace(
        "queued |= {n}", "queued[n] = True"
    )
    status, report = suggested(capsys, tmp_path / "desk.py", text)
    assert status == 0
    assert "The spec's file has another meaning for lemma" in report
    assert "It needs: from ionian import lemma\nAlso import Node, from desk_sorts.py\n" in report


@pytest.mark.slow
@pytest.mark.parametrize("claim", [ONE_LEADER, AS_ONCE], ids=["invariant", "mapping"])
def test_a_run_of_a_random_walk_loses_its_needless_steps(load_spec, claim):
    spec = load_spec(FICKLE + claim).Fickle
    trace = refute(spec, [spec()], seed=0).refutation.trace
    assert trace.violates == "one_leader"
    assert len(trace.steps) == 10  # for each leader: two votes, two counts and its step


@pytest.mark.slow
def test_a_wrong_step_is_found_before_the_slow_levels(load_spec):
    text = DESK.partition("    @invariant")[0] + (
        "    @action_property\n    def idle(self, after: 'Desk') -> bool:\n"
        "        return after.served == self.served\n"
    )
    shown = []
    found = infer(load_spec(text).Desk, max_seconds=PATIENT, progress=shown.append)
    assert found.verdict == "violated"
    assert max(map(int, re.findall(r"level (\d+)", " ".join(shown)))) == inference._LEVEL_OF_DOUBT


def test_the_scopes_have_an_optional_part_on_and_off(load_spec):
    part = "    optional_parts = (Scope(late=1),)\n    late: Switch\n    asked:"
    spec = load_spec(DESK.replace("    asked:", part)).Desk
    assert {protocol.scope.sizes.get("late", 0) for protocol in first_scopes(spec)} == {0, 1}


def test_a_witness_does_not_narrow_the_scopes(load_spec):
    text = DESK.replace("class Desk", "class Day(Ordered): ...\n\nclass Desk").replace(
        "node=2", "node=2, day=9"
    )
    text += (
        "    @witness\n    def late(self) -> bool:\n        return any(d == Day(8) for d in Day)\n"
    )
    assert first_scopes(load_spec(text).Desk)[0].scope.sizes == {"node": 3, "day": 3}


def test_a_reachable_expression_without_a_value_gets_its_place(tmp_path, capsys):
    text = DESK.replace("class Desk", "class Index(Position): ...\n\nclass Desk").replace(
        "node=2", "node=2, index=1"
    )
    text = text.replace("    asked:", "    line: Seq[Index, Node]\n    asked:")
    text = text.replace(
        "self.asked = Set()", "self.asked = Set()\n        self.line = Seq.empty(Index)"
    )
    path = tmp_path / "desk.py"
    path.write_text(text.replace("self.asked |= {n}", "self.asked |= {self.line[self.line.last]}"))
    assert run(["prove", str(path), "--suggest", "--max-time", "0.000001"]) == 2
    assert "no entry at position 0" in capsys.readouterr().err


def test_a_conclusion_does_not_repeat_a_premise(load_spec):
    text = DESK.replace("class Desk", "class Index(Position): ...\n\nclass Desk").replace(
        "node=2", "node=2, index=1"
    )
    text = text.replace(
        "    asked:", "    a: Seq[Index, Node]\n    b: Seq[Index, Node]\n    asked:"
    )
    spec = load_spec(
        text.replace(
            "self.asked = Set()",
            "self.asked = Set()\n        self.a = Seq.empty(Index)\n"
            "        self.b = Seq.empty(Index)",
        )
    ).Desk
    entries = [
        p for p in predicates_of_types(spec.ir) if p.kind == Kind.RELATION and len(p.sorts) == 2
    ]
    variables = tuple(Variable(sort, 0) for sort in entries[0].sorts)
    clause = Clause(
        (Literal(entries[0], variables, positive=False), Literal(entries[1], variables))
    )
    assert draft_of(spec, [clause]).body.count("Index(0) < i") == 1


@pytest.mark.slow
def test_a_scope_of_the_search_may_have_too_many_initial_states(load_spec, monkeypatch):
    # `init` has 512 choices with three nodes, and 65,536 with four.
    monkeypatch.setattr(action_arguments, "MAX_INITIAL_CHOICES", 1_000)
    text = DESK.replace("def init(self)", "def init(self, knows: Map[Node, Set[Node]])")
    assert infer(load_spec(text).Desk, max_seconds=PATIENT).verdict == "proved"
