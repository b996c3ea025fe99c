"""`--witness` and `--invariant` answer as their subclasses do, with any other option."""

import json
import pickle
import re
import shlex
from pathlib import Path

import pytest

import ionian
from ionian.checks.questions import claiming
from ionian.cli.main import run
from ionian.model_check.explore.certify.round_workers import _Loader
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.shared.loading.conditions import Condition, claims_for
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.report.model_checking.search_progress import SearchLine
from ionian.spec.abstract.one_page_raft import OnePageRaft
from ionian.spec.paxos import Paxos

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("brief_cross_check")]

DOOR = '''
from ionian import *

class Node(Sort):
    """A node."""

class Door(Protocol):
    default_scope = Scope(node=2)
    thorough_scopes = (
        ThoroughScope(Scope(node=2), shows=("wait",)),
        ThoroughScope(Scope(node=3), by_default=True),
    )
    owner: Option[Node]
    inside: Map[Node, bool]
    seen: Set[Node]

    def init(self) -> None:
        self.owner = None
        self.inside = Map({n: False for n in Node})
        self.seen = Set()

    @action
    def enter(self, n: Node) -> None:
        require(self.owner is None, rule="wait")
        self.owner = n
        self.inside[n] = True
        self.seen |= {n}

    @action
    def leave(self, n: Node) -> None:
        require(self.inside[n])
        self.owner = None
        self.inside[n] = False

    @lemma("owners")
    def only_the_owner(self) -> bool:
        return all(self.owner == n for n in Node if self.inside[n])

    @witness
    def somebody_returns(self, after: "Door") -> bool:
        """A node enters for the second time."""
        for n in self.seen:
            if after.inside[n] and not self.inside[n]:
                return True
        return False

    @witness
    def two_are_inside(self) -> bool:
        return any(self.inside[n] and self.inside[p] for n in Node for p in Node if n != p)
'''
ALL_SEEN = "all(n in self.seen for n in Node)"
ALONE = "all(n == p for n in Node for p in Node if self.inside[n] and self.inside[p])"
OWNER_SEEN = "self.owner is None or self.owner in self.seen"
GROWS = "all(n in after.seen for n in self.seen)"
LEAVES = "self.owner is not None and after.owner is None"
PLAIN = "--engine interpreter"


@pytest.fixture
def ask(tmp_path, monkeypatch, capsys):
    """Run a command beside door.py, check its status, and return all that it prints."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "500")
    Path("door.py").write_text(DOOR, "utf-8")

    def command(line, *more, status=0):
        words = [*shlex.split(line), *more]
        found = run(words + ["--workers", "1"] * (words[0] in ("check", "prove")))
        printed = "".join(capsys.readouterr())
        assert found == status, printed
        return printed

    return command


def result_of(ask, line, *more, status):
    ask(line, *more, "--json", "result.json", status=status)
    return json.loads(Path("result.json").read_text("utf-8"))


def write_subclass(name, body, settings=""):
    mark, after = ("action_property", ", after") if "after" in body else ("invariant", "")
    method = f"    @{mark}\n    def {name}(self{after}) -> bool:\n        return {body}\n"
    Path("mine.py").write_text(f"{DOOR}\nclass Mine(Door):\n    {settings}\n{method}", "utf-8")


def next_command(printed):
    return re.search(r"^next.*?: ionian (.*)", printed, re.MULTILINE)[1]


@pytest.mark.parametrize("engine", ["interpreter", "native"])
@pytest.mark.parametrize(
    ("kind", "text", "body", "verdict"),
    [
        ("witness", ALL_SEEN, f"not {ALL_SEEN}", "reached"),
        ("witness", LEAVES, f"not ({LEAVES})", "reached"),
        ("witness", "somebody-returns", "not super().somebody_returns(after)", "reached"),
        ("witness", "two_are_inside", "not super().two_are_inside()", "not_reached"),
        ("witness", "not only_the_owner", "super().only_the_owner()", "not_reached"),
        ("invariant", GROWS, GROWS, "holds"),
        ("invariant", "len(self.seen) < 2", "len(self.seen) < 2", "violated"),
    ],
)
def test_a_check_equals_that_of_the_subclass(ask, engine, kind, text, body, verdict):
    status = int(verdict in ("not_reached", "violated"))
    short = result_of(ask, f"check door.py --engine {engine} --{kind}", text, status=status)
    write_subclass(f"your_{kind}", body)
    line = f"check mine.py:Mine --engine {engine} --property your_{kind}"
    long = result_of(ask, line, status=int(verdict in ("reached", "violated")))
    assert short["verdict"] == verdict
    assert short["conditions"] == [{"kind": kind, "text": text, "property": f"your_{kind}"}]
    for key in ("trace", "distinct_states", "properties", "scope", "witnesses", "audited_states"):
        assert short[key] == long[key], key


@pytest.mark.parametrize(
    ("text", "settings", "status"),
    [
        (ALONE, 'theorems = ("your_invariant",)', 0),
        (OWNER_SEEN, "", 0),
        (GROWS, "", 0),
        (f"not {ALL_SEEN}", "", 1),
    ],
)
def test_a_proof_equals_that_of_the_subclass(ask, text, settings, status):
    def essence(result):
        obligations = [(o["action"], o["lemma"], o["result"]) for o in result["obligations"]]
        return result["verdict"], obligations, result["assumed"], result["caveats"]

    short = result_of(ask, "prove door.py --invariant", text, status=status)
    write_subclass("your_invariant", text, settings)
    long = result_of(ask, "prove mine.py:Mine --property your_invariant", status=status)
    assert essence(short) == essence(long)


def test_what_is_not_proved_is_not_called_false_and_a_second_invariant_proves_it(ask):
    text = "self.owner is None or self.owner in after.seen"
    printed = ask("prove door.py --invariant", text, status=3)
    assert "NOT PROVED" in printed
    assert "VIOLATED" not in printed
    assert "ionian induct" not in printed
    assert f"your_invariant: {text}" in ask(f"{next_command(printed)} {PLAIN}")
    ask("prove door.py --invariant", text, "--invariant", OWNER_SEEN)


def test_a_consequence_of_a_lemma_is_not_proved_without_that_lemma_or_its_rule(ask):
    for removed in ("wait", "only_the_owner"):
        assert "NOT PROVED" in ask(
            f"prove door.py --without {removed} --invariant", ALONE, status=3
        )


CHOOSABLE = (
    "any(self.choosable(t, i, q) for t in Term for i in self.leader_log[t].indices() "
    "for q in quorums(Node))"
)


def test_a_question_may_use_the_names_of_the_proof(ask):
    command = f"check one-page-raft {PLAIN} --terms 1 --itf run.itf.json --witness"
    assert "REACHED  yes, this can happen after 2 steps" in ask(command, CHOOSABLE)
    assert "2 steps of one-page-raft" in ask("replay run.itf.json")
    assert len(ionian.reach(OnePageRaft, CHOOSABLE, engine="interpreter").trace.steps) == 2
    plain = ionian.reach(OnePageRaft, "a_leader_follows_a_commit", engine="interpreter")
    assert plain.origin.spec == "one-page-raft"


def test_a_lemma_is_checked_by_its_name_also_in_a_variant_and_without_a_rule(ask):
    Path("mine.py").write_text("from ionian.spec.paxos import Paxos\nclass Mine(Paxos): pass\n")
    command = f"check mine.py {PLAIN} --acceptors 2 --ballots 2 --invariant"
    assert "HOLDS  yes" in ask(command, "proposals are safe")
    removed = f"{command} proposals_are_safe --without"
    assert "VIOLATED  proposals_are_safe" in ask(removed, "promises from a quorum", status=1)


@pytest.mark.parametrize(
    ("text", "meant"),
    [("proposal_are_safe", "proposals_are_safe"), ("len(self.acepts) > 0", "accepts")],
)
def test_a_misspelled_name_gets_the_nearest_one_of_the_spec_or_the_proof(text, meant, capsys):
    assert run(["check", "paxos", "--invariant", text]) == 2
    assert f"did you mean `{meant}`?" in " ".join(capsys.readouterr().err.split())


def test_a_mistake_beside_a_name_of_the_proof_is_reported_as_such(capsys):
    assert run(["check", "one-page-raft", "--witness", "any(self.choosable(t) for t in Term)"]) == 2
    assert "`choosable` takes 3 arguments" in capsys.readouterr().err


def test_a_variant_has_the_names_and_the_lemmas_of_its_base(ask):
    variant = "from ionian.spec.paxos import Paxos\nclass Mine(Paxos, variant=True):\n    pass\n"
    Path("mine.py").write_text(variant, "utf-8")
    text = "not any(self.below(self.max_bal[m.acceptor], Ballot(0)) for m in self.promises)"
    printed = ask("prove mine.py --invariant votes_bind --invariant", text)
    assert "checked: votes_bind, your_invariant, and " in printed


@pytest.mark.parametrize("text", ["two_are_inside", f"not {ALONE}", "not only_the_owner"])
def test_no_run_leads_to_the_proof_that_there_is_none(ask, text):
    printed = ask(f"check door.py {PLAIN} --html run.html --witness", text, status=1)
    assert "NOT REACHED  not in this scope" in printed
    assert not Path("run.html").exists()
    assert "\nPROVED" in ask(next_command(printed))


def test_a_run_comes_with_the_values_that_make_the_witness_true(ask):
    printed = ask(f"check door.py {PLAIN} --witness somebody_returns")
    assert "REACHED  yes, this can happen after 3 steps, the fewest possible" in printed
    assert "A node enters for the second time." in printed
    assert "n = n1" in printed
    assert "VIOLATED" not in printed


def test_the_files_keep_the_text_as_text_and_a_later_question_continues_the_run(ask):
    text = "any(0<len(self.seen)>1 for b in Node)  # </script><b>"
    ask(f"check door.py {PLAIN} --html run.html --itf run.itf.json --witness", text)
    page = Path("run.html").read_text("utf-8")
    assert '"verdict":"REACHED"' in page
    assert r"0 \u003c len(self.seen) > 1" in page
    assert "</script><b>" not in page
    assert "VALID  3 steps" in ask("replay run.itf.json")
    assert "after 1 step" in ask(f"check door.py {PLAIN} --from run.itf.json --witness", LEAVES)


@pytest.mark.parametrize(
    ("options", "status", "says"),
    [
        ("--witness 'len(self.seen) == 3'", 0, "scope: 3 nodes"),
        ("--witness two_are_inside", 1, "not in this scope, nor in 1 further one"),
        (f"{PLAIN} --witness 'len(self.seen) == 3' --nodes 2", 1, "not in this scope:"),
        (f"{PLAIN} --witness 'len(self.seen) == 3' --thorough", 0, "scope: 3 nodes"),
        (f"{PLAIN} --invariant 'len(self.seen) < 3' --thorough", 1, "is false after 5 steps"),
        (f"{PLAIN} --invariant only_the_owner --thorough", 0, "of these 2 scopes"),
        (f"{PLAIN} --witness somebody_returns --without wait", 0, "REACHED"),
        (f"{PLAIN} --invariant only_the_owner --without wait", 1, "only_the_owner is false"),
        (f"{PLAIN} --witness somebody_returns --max-depth 1", 1, "within the bounds above"),
        (f"{PLAIN} --witness True --show seen", 0, "after 0 steps"),
        (f"{PLAIN} --invariant True --invariant 'self.owner is None'", 1, "your_invariant_2 is"),
        (f"{PLAIN} --invariant 'self.owner is None\n or True'", 0, "is None or True"),
        (f"{PLAIN} --nodes 30 --witness False --max-time 0.01", 3, "--nodes 3 --witness False"),
        ("--witness True --witness False", 2, "must be its only question"),
        ("--witness True --invariant False", 2, "must be its only question"),
        ("--witness True --property deadlock", 2, "must be its only question"),
        ("--invariant False --property deadlock", 2, "instead of --property"),
        ("--liveness --invariant False", 2, "unknown option --invariant"),
        ("--witness somebody_returned", 2, "did you mean `somebody_returns`?"),
    ],
)
def test_with_other_options(ask, options, status, says):
    assert says in ask(f"check door.py {options}", status=status)


@pytest.mark.parametrize("option", ["--liveness", "--suggest"])
def test_a_proof_refuses_what_would_skip_the_question(ask, option):
    assert "leave out --invariant" in ask(f"prove door.py --invariant False {option}", status=2)


def test_a_saved_search_resumes_only_with_its_question(ask):
    ask("check door.py --save saved --invariant", ALONE)
    ask("check door.py --resume saved --invariant", "len(self.seen) < 2", status=2)
    ask("check door.py --resume saved", status=2)
    assert "HOLDS" in ask("check door.py --resume saved --invariant", ALONE)


def test_a_spawned_worker_builds_the_same_claim(ask):
    spec = find_protocol("door.py")
    protocol = claiming(spec(), claims_for(spec, [Condition("witness", ALL_SEEN)]))
    load = pickle.loads(pickle.dumps(_Loader(protocol, Options())))
    assert "your_witness" in [each.name for each in load().ir.safety_properties]


@pytest.mark.parametrize(
    "command", [f"check door.py {PLAIN} --witness", "prove door.py --invariant"]
)
@pytest.mark.parametrize(
    ("text", "marked", "says"),
    [
        ("any(self.insde[n] for n in Node)", "self.insde", "did you mean `inside`?"),
        ("any(self.inside[é] for é in Nod)", "Nod)", "did you mean `Node`?"),
        ("any(inside[n] for n in Node)", "inside", "did you mean `self.inside`?"),
        ("is_qorum(self.seen, Node)", "is_qorum", "did you mean `is_quorum`?"),
        ("aftr.owner is None", "aftr", "did you mean `after`?"),
        (f"{ALONE} and self.sen and {ALONE}", "self.sen", "did you mean `seen`?"),
        ("self.owner = None", "= None", "write one expression"),
        ("True) or (False", ") or", "write one expression"),
        ("", "", "the condition is empty; write one expression"),
        ("self.owner == n1", "n1", "write any(... for n in Node)"),
        ("self.owner == node12", "node12", "write any(... for node in Node)"),
        ("self.owner == s1", "s1", "use a parameter"),
        pytest.param("(" * 200 + "True" + ")" * 200, "(", "nested", id="deep"),
        pytest.param("not " * 850 + "True", "not", "nested", id="long"),
        pytest.param("1 + " * 850 + "1 > 0 # sum", "1 +", "nested", id="long with a comment"),
        ("(yield)", "yield", "write one expression"),
        ("open('made', 'w')", "open", "open"),
    ],
)
def test_an_error_marks_its_place_in_the_text(ask, command, text, marked, says):
    message, excerpt, marker = ask(command, text, status=2).splitlines()
    assert says in message
    assert f"column {text.index(marked) + 1}:" in message
    assert excerpt[marker.index("^") :].startswith(marked)
    assert len(excerpt) < 80
    assert not Path("made").exists()


@pytest.mark.parametrize("form", ["{}", "{}()", "self.{}", "self.{}()"])
@pytest.mark.parametrize("name", ["only_the_owner", "somebody_returns"])
def test_the_advice_for_a_property_within_an_expression_works(ask, form, name):
    line = f"check door.py {PLAIN} --witness"
    message = ask(line, f"{form.format(name)} and {ALL_SEEN}", status=2).splitlines()[0]
    call = message.rpartition("write ")[2]
    assert call.startswith(f"super().{name}(")
    assert "REACHED  yes" in ask(line, f"{call} and {ALL_SEEN}")


def test_super_is_not_suggested_for_a_property_of_the_same_class(ask):
    Path("mine.py").write_text(DOOR.replace("return False", "return self.two_are_inside"), "utf-8")
    assert "move the shared part" in ask("check mine.py", status=2)


@pytest.mark.parametrize(
    ("question", "status", "shown"),
    [("--witness False", 1, "scope 2 of 2"), ("--invariant True", 0, "scope 2 of 2 (1 holds)")],
)
def test_the_progress_never_says_that_a_witness_holds(ask, monkeypatch, question, status, shown):
    line = SearchLine()
    monkeypatch.setattr("ionian.cli.model_checking.check_progress.SearchLine", lambda: line)
    ask(f"check door.py {PLAIN} --thorough {question}", status=status)
    assert line.text().plain.startswith(f"{shown}  ")


def test_an_undefined_expression_is_an_error(ask):
    text = "max(m.ballot for m in self.prepares) == 0"
    printed = ask(f"check paxos {PLAIN} --witness", text, status=2)
    assert printed.startswith("error: the witness, column 1: ")
    assert "is undefined" in printed
    assert "def " not in printed


@pytest.mark.parametrize("sort", ["Witness", "Invariant"])
def test_a_sort_keeps_its_option(ask, sort):
    name = sort.lower()
    text = DOOR.replace("Node", sort).replace("node=", f"{name}=")
    Path("sized.py").write_text(text, "utf-8")
    sized = result_of(ask, f"check sized.py {PLAIN} --{name} 1", status=0)
    assert (sized["scope"], sized["verdict"]) == ({name: 1}, "holds")
    assert f"write --scope-{name} N" in ask(f"check sized.py --{name} False", status=2)
    both = result_of(ask, f"check sized.py {PLAIN} --scope-{name} 1 --{name} False", status=1)
    assert both["scope"] == {name: 1}


def test_a_member_with_the_name_of_the_claim_is_kept(ask):
    write_subclass("your_invariant", "False")
    line = f"check mine.py:Mine {PLAIN} --invariant True"
    assert "your_invariant_2: True" in ask(line)
    ask(f"{line} --invariant your_invariant", status=1)


def test_from_python_each_run_is_as_long_as_the_depth_of_its_witness():
    paxos = Paxos(ionian.Scope(acceptor=1, ballot=2, value=1))
    depths = ionian.check(paxos, engine="interpreter", rule_evidence=False).witnesses
    for witness in paxos.ir.of_kind("witness"):
        answer = ionian.reach(paxos, witness.name, engine="interpreter")
        assert answer
        assert len(answer.trace.steps) == depths[witness.name]
        assert paxos.holds(witness, *answer.trace.states[-1 - witness.on_step :])
        assert "REACHED  yes" in str(answer)
    never = ionian.reach(paxos, "len(self.accepts) > 2", engine="interpreter")
    assert (bool(never), never.verdict, never.trace) == (False, "not_reached", None)
    with pytest.raises(ionian.IonianError, match="only its witness"):
        ionian.reach(paxos, "True", properties=("agreement",))
