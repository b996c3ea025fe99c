"""What the report of `prove` says beside its verdict, and what it finds out after a failure."""

import re
from pathlib import Path

import pytest

from ionian import SpecError, prove
from ionian.cli.main import run
from ionian.model_check.infer_lemmas.inference import infer
from ionian.model_check.infer_lemmas.scopes.instance import Instance
from ionian.model_check.prove.counterexamples import failing_sizes
from ionian.model_check.prove.result import assumptions
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from ionian.model_check.prove_liveness.proof import prove_liveness
from ionian.platforms.deadline import TimeIsUpError, deadline
from ionian.report.proofs.proof import lemmas_by_hand
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft

pytestmark = pytest.mark.slow

VOTE = """
from ionian import *

class Node(Sort): pass
class Value(Sort): pass

class Vote(Protocol):
    default_scope = Scope(node=4, value=2, f=1)
    f: Constant
    faulty: Set[Node]
    vote: Map[Node, Option[Value]]
    decided: Set[Value]

    def init(self, faulty: Set[Node]) -> None:
        require(len(Node) > 3 * self.f)
        require(len(faulty) <= self.f)
        self.faulty, self.decided = faulty, set()
        self.vote = {n: None for n in Node}

    def has_enough(self, v: Value) -> bool:
        return sum(n in self.faulty or self.vote[n] == v for n in Node) >= len(Node) - self.f

    @action
    def cast(self, n: Node, v: Value) -> None:
        require(n not in self.faulty and self.vote[n] is None)
        self.vote[n] = v

    @action
    def decide(self, v: Value) -> None:
        require(self.has_enough(v))
        self.decided.add(v)

    @invariant
    def agreement(self) -> bool:
        return len(self.decided) <= 1

    @lemma("votes")
    def few_are_faulty(self) -> bool:
        return len(self.faulty) <= self.f

    @lemma("votes")
    def decisions_have_votes(self) -> bool:
        return all(self.has_enough(v) for v in self.decided)

    @witness
    def something_is_decided(self) -> bool:
        return len(self.decided) > 0
"""
MARKS = """
from ionian import *

class Epoch(Ordered): pass

class Marks(Protocol):
    default_scope = Scope(epoch=2)
    safe: bool

    def init(self) -> None:
        self.safe = True

    @action
    def skip(self, {parameters}) -> None:
        require({chain})
        self.safe = False

    @invariant
    def stays_safe(self) -> bool:
        return self.safe
"""


def words(result):
    return " ".join(result.report.split())


def test_a_proof_states_its_assumptions_about_sizes(load_spec):
    result = prove(load_spec(VOTE).Vote)
    conditions = "if len(Node) > 3 * f and the guards of `init` hold"
    assert f"PROVED the properties hold for any number of nodes and values, {conditions}" in words(
        result
    )
    stated = ["len(Node) > 3 * f", "`init` requires len(faulty) <= self.f"]
    assert result.to_json()["assumed"] == stated
    assert "B_B_contain_A" in [each["lemma"] for each in result.to_json()["obligations"]]
    assert "never" not in result.report


@pytest.mark.parametrize(
    ("guard", "stated"),
    [
        ("require(self.f > 0 and len(faulty) <= 1)", "self.f > 0 and len(faulty) <= 1"),
        ("few = len(faulty) <= 1; require(few)", "len(faulty) <= 1"),
        ("if self.byzantine: require(len(Node) > 5)", "len(Node) > 5, if self.byzantine"),
        ("if not self.byzantine: require(len(Node) > 5)", "len(Node) > 5, if not self.byzantine"),
        ("if len(Node) > 5: require(not faulty)", "not faulty, if len(Node) > 5"),
        ("if faulty: pass\n        else: require(self.f == 0)", "self.f == 0, unless faulty"),
        ("require(self.f > 0 and len(Node) > 4)", None),
    ],
)
def test_each_guard_about_sizes_is_stated_with_its_condition(load_spec, guard, stated):
    text = VOTE.replace("require(len(faulty) <= self.f)", guard)
    text = text.replace("f: Constant", "f: Constant\n    byzantine: Switch")
    guards = [each for each in assumptions(load_spec(text).Vote) if "requires" in each]
    assert guards == ([f"`init` requires {stated}"] if stated else [])


MESSAGES = """
from ionian import *

class Node(Sort): pass

@record
class Message:
    a: Node; b: Node; c: Node; d: Node; e: Node; f: Node; g: Node
    h: bool; i: bool; j: bool; k: bool

class Messages(Protocol):
    default_scope = Scope(node=2)
    sent: Set[Message]
    safe: bool

    def init(self) -> None:
        self.sent, self.safe = set(), True

    @action
    def start(self) -> None:
        require(len({m.a for m in self.sent}) >= NEEDED)
        self.safe = False

    @invariant
    def stays_safe(self) -> bool:
        return self.safe
"""


def test_a_counterexample_to_induction_may_need_three_large_messages(load_spec):
    report = words(prove(load_spec(MESSAGES.replace("NEEDED", "3")).Messages))
    assert "a state that satisfies all lemmas (node=3)" in report
    assert '"Write the lemmas"' in report
    assert "--suggest" not in report


def test_a_search_in_vain_states_its_limit_on_sets(load_spec):
    result = prove(load_spec(MESSAGES.replace("NEEDED", "5")).Messages)
    assert ", and at most 4 members in sent" in words(result)
    assert result.to_json()["obligations"][1]["bounded"] == {"sent": 4}


def test_a_spec_with_logs_is_referred_to_the_manual():
    section = "Logs and membership changes"
    assert f'"{section}"' in lemmas_by_hand(Raft)
    assert f"## {section}\n" in Path("docs/how-to/prove-a-spec.md").read_text("utf-8")
    assert lemmas_by_hand(Paxos) == ""


def test_the_deadline_of_suggest_also_holds_while_a_scope_is_built():
    with deadline(-1), pytest.raises(TimeIsUpError):
        Instance(Paxos(), [])


def test_a_proof_names_what_its_cross_check_never_saw(load_spec):
    text = VOTE.replace("require(self.has_enough(v))", "require(v in self.decided)")
    result = prove(load_spec(text.replace("len(Node) - self.f", "len(Node) + 1")).Vote)
    assert result.verdict == "proved"
    assert "never reached in the cross-check: something_is_decided" in words(result)
    assert "never taken in the cross-check: decide (" in words(result).partition("PROVED")[2]


def test_that_is_a_short_note_once_a_witness_is_reached(load_spec):
    witness = "    @witness\n    def over_{0}(self) -> bool: return len(self.decided) > {0}\n"
    result = prove(load_spec(VOTE + "".join(map(witness.format, range(1, 5)))).Vote)
    assert "never reached in the cross-check: over_1, over_2, 2 more " in words(result)
    assert all(caveat.routine for caveat in result.caveats if caveat.kind == "never_reached")
    assert any("over_4" in caveat["names"] for caveat in result.to_json()["caveats"])


@pytest.mark.parametrize(
    ("threshold", "sizes"),
    [
        ("2 * self.f + 1", "5 nodes and f = 1"),
        pytest.param("len(Node) if self.f > 0 else 1", "2 nodes and f = 0", marks=pytest.mark.long),
    ],
)
def test_a_wrong_threshold_gets_its_smallest_size(threshold, sizes, load_spec):
    text = VOTE.replace(">= len(Node) - self.f", f">= ({threshold})")
    result = prove(load_spec(text).Vote, timeout=1)
    assert re.search(rf"VIOLATED agreement after \d+ steps with {sizes};", words(result))


LARGE = {
    "a literal": ("True", "4", "8 nodes"),
    "an assumption": ("len(Node) >= 14", "len(Node) // 2", "14 nodes"),
}
TWO_SETS = """
from ionian import *

class Node(Sort): pass

class TwoSets(Protocol):
    default_scope = Scope(node=3)
    yes: Set[Node]
    no: Set[Node]

    def init(self) -> None:
        require({assumed})
        self.yes, self.no = set(), set()

    @action
    def vote(self, n: Node, agrees: bool) -> None:
        require(n not in self.yes and n not in self.no)
        if agrees:
            self.yes.add(n)
        else:
            self.no.add(n)

    @lemma("votes")
    def votes_once(self) -> bool:
        return not self.yes & self.no

    @invariant
    def one_outcome(self) -> bool:
        return len(self.yes) < {needed} or len(self.no) < {needed}
"""


@pytest.mark.parametrize("cause", LARGE)
def test_a_threshold_that_fails_only_in_a_large_cluster_gets_a_run(cause, load_spec):
    assumed, needed, size = LARGE[cause]
    result = prove(load_spec(TWO_SETS.format(assumed=assumed, needed=needed)).TwoSets)
    assert re.search(rf"VIOLATED one_outcome after \d+ steps with {size};", words(result))


@pytest.mark.parametrize(
    "options", [[], pytest.param(["--suggest", "--max-time", "3000"], marks=pytest.mark.long)]
)
def test_a_large_cluster_gets_a_run_although_steps_undo_each_other(
    options, tmp_path, monkeypatch, capsys
):
    monkeypatch.setattr(failing_sizes, "compiled_search", lambda *_: None)
    text = TWO_SETS.format(assumed="True", needed="min(len(Node) // 2 + 1, 5)")
    text += "    @action\n    def restart(self) -> None: self.yes, self.no = set(), set()\n"
    (tmp_path / "sets.py").write_text(text)
    assert run(["prove", str(tmp_path / "sets.py"), "--workers", "1", *options]) == 1
    assert "VIOLATED  one_outcome after 10 steps with 10 nodes;" in capsys.readouterr().out


def test_assumptions_may_rule_out_all_small_clusters(load_spec):
    text = TWO_SETS.format(assumed="len(Node) >= 9", needed="len(Node) // 2 + 1")
    assert prove(load_spec(text).TwoSets).verdict == "proved"


def marks(count):
    names = [f"e{i}" for i in range(count)]
    return MARKS.format(parameters=", ".join(f"{e}: Epoch" for e in names), chain=" < ".join(names))


def test_a_counterexample_to_induction_may_need_four_elements(load_spec):
    text = (
        marks(4)
        .replace("require(", "require(self.on and ")
        .replace("safe: bool", "safe: bool; on: bool")
    )
    result = prove(load_spec(text.replace("= True", "= True; self.on = False")).Marks)
    assert "a state that satisfies all lemmas (epoch=4)" in words(result)


def test_an_open_obligation_without_one_names_the_sizes_and_a_command(load_spec):
    result = prove(load_spec(marks(6)).Marks)
    assert "perhaps skip does not preserve stays_safe" in words(result)
    assert "no counterexample to skip/stays_safe with epoch = 2, 3, 4, 5" in words(result)
    assert re.search(r"to try larger sizes: ionian induct \S+ --epoch 6\n", result.report)
    (entry,) = [each for each in result.to_json()["obligations"] if "searched_scopes" in each]
    assert entry["searched_scopes"][-1] == {"epoch": 5}


def test_a_false_lemma_has_its_counterexample_to_induction(load_spec):
    text = VOTE.replace("return len(self.faulty) <= self.f", "return not self.decided")
    result = prove(load_spec(text).Vote, timeout=1)
    assert "this lemma is false: few_are_faulty" in words(result)
    (entry,) = [e for e in result.to_json()["obligations"] if "counterexample_to_induction" in e]
    assert (entry["action"], entry["lemma"], entry["result"]) == ("decide", "few_are_faulty", "sat")
    example = entry["counterexample_to_induction"]
    assert (len(example["states"]), len(example["steps"])) == (2, 1)


REFUSED = """
from ionian import *

class Node(Sort): pass
class Term(Ordered): pass
class Index(Position): pass

class Many(Protocol):
    default_scope = Scope(node=2, term=3, index=2)
    votes: Set[Node]
    count: Term
    log: Seq[Index, Term]

    def init(self, a: Map[Node, Term], b: Map[Node, Term]) -> None:
        require(a != b)
        self.votes, self.count, self.log = set(), 0, []

    @action
    def act(self, t: Term) -> None:
        require(first(i for i in self.log.indices() if self.log[i] == t) is None)
        require(len([n for n in self.votes]) % 2 == 0)
        require(self.count > len(Node) // 2)
        self.count += t

    @invariant
    def short(self) -> bool:
        return self.log + self.log != []
"""
BY_TRIAL = {15: "a != b", 20: "first("}
BY_NAME = {21: "% 2 == 0", 22: "self.count > len(Node) // 2", 23: "self.count", 27: "self.log + "}


@pytest.mark.parametrize("expected", [BY_TRIAL | BY_NAME, BY_TRIAL], ids=["all", "by trial"])
def test_one_error_lists_every_refused_place(expected, load_spec):
    lines = REFUSED.splitlines()
    for number in BY_NAME.keys() - expected.keys():
        lines[number - 1] = "        return True" if "return" in lines[number - 1] else ""
    with pytest.raises(SpecError) as caught:
        prove(load_spec("\n".join(lines) + "\n").Many)
    places = re.findall(r"\.py:(\d+):\d+: `prove` cannot .*: `(.*)`; \w", str(caught.value))
    assert [int(line) for line, _ in places] == list(expected)
    assert all(expected[int(line)] in text for line, text in places)


MAPPED = """
from ionian import *

class Node(Sort): pass
class Term(Ordered): pass

class Upper(Protocol):
    default_scope = Scope(node=2, term=2)
    own: Map[Node, Term]
    top: Term

    def init(self) -> None:
        self.own, self.top = {n: 0 for n in Node}, 0

    @action
    def add(self, n: Node, t: Term) -> None:
        self.own[n] += t
        self.top += t

class Lower(Protocol):
    default_scope = Scope(node=2, term=2)
    a: Map[Node, Term]
    b: Map[Node, Term]
    is_first: bool

    def init(self) -> None:
        self.a, self.b, self.is_first = {n: 0 for n in Node}, {n: 0 for n in Node}, True

    @action
    def set_both(self, n: Node, t: Term) -> None:
        self.a[n], self.b[n] = t, t

    @refines(Upper)
    def upper(self) -> Upper:
        return Upper.state_of(
            own=self.a if self.is_first else self.b,
            top=max(self.a[n] for n in Node),
        )
"""


@pytest.mark.parametrize("search", [prove, infer])
def test_that_includes_a_mapping_and_its_abstract_steps(search, load_spec):
    with pytest.raises(SpecError) as caught:
        search(load_spec(MAPPED).Lower)
    lines = re.findall(r"\.py:(\d+):\d+: `prove` cannot", str(caught.value))
    assert list(dict.fromkeys(lines)) == ["17", "18", "36", "37"], caught.value


COLLECT = """
from ionian import *

class Node(Sort): pass

class Collect(Protocol):
    default_scope = Scope(node=3)
    weakly_fair = ("answer(n)", "finish")
    answered: Set[Node]
    done: bool

    def init(self) -> None:
        require(len(Node) > 1)
        self.answered, self.done = set(), False

    @action
    def answer(self, n: Node) -> None:
        self.answered.add(n)

    @action
    def finish(self) -> None:
        require(len(self.answered) >= len(Node) - 1 and is_quorum(self.answered, Node))
        self.done = True

    @eventually
    def ends(self) -> bool:
        return self.done

    @stage(ends, by=answer)
    def has_answered(self, n: Node) -> bool:
        return n in self.answered

    @stage(ends, by=finish)
    def is_done(self) -> bool:
        return self.done
"""


def test_a_proof_of_liveness_states_the_same_assumptions(load_spec):
    spec = load_spec(COLLECT).Collect
    found = prove_liveness(lambda: spec, jobs=IN_THIS_PROCESS)
    assert found.verdict == "proved"
    stated = "assumed: len(Node) > 1; the quorums of Node are its majorities"
    assert any(caveat.what.startswith(stated) for caveat in found.caveats)
