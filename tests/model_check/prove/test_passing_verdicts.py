"""A passing verdict of `prove`, `bmc` or `induct` is true.

The translation and CPython each see to it alone.
"""

import dataclasses
import io
import json
from textwrap import indent

import pytest
import z3

from ionian import check
from ionian.language import ir
from ionian.model_check.bounded import induction
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.bounded.circuit import FALSE, TRUE
from ionian.model_check.bounded.induction import induct
from ionian.model_check.bounded.steps import Encoder
from ionian.model_check.cross_check import Claim, CrossCheck, cross_check
from ionian.model_check.infer_lemmas.candidates.filtering import filter_candidates
from ionian.model_check.infer_lemmas.inference import infer
from ionian.model_check.prove import proof
from ionian.model_check.prove.encoding import formulas
from ionian.model_check.prove.encoding.environment import Naming
from ionian.model_check.prove.encoding.sorts import le, lt
from ionian.model_check.prove.proof_obligations.obligations import Encoding
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.model_check.shared.running.trace import first_invalid_step
from ionian.model_check.tla.module import Module
from ionian.report.model_checking.bounded import print_bmc, print_induction
from ionian.report.proofs.inference import print_inference
from ionian.report.proofs.proof import print_proof
from ionian.report.shared.printing import console
from ionian.spec.language import Scope, SpecError

HEAD = """
from __future__ import annotations
from ionian.spec.language import *

class Node(Sort): pass
class Count(Ordered): pass
class Index(Position): pass
"""
SPEC = """
class {name}(Protocol):
    default_scope = Scope(node=3, count=3)
    order = (Node, Count)
    x: Count
    moved: bool
    up: Set[Node]
    at: Map[Node, Count]

    def init(self) -> None:
        require({start})
        self.x = Count(0)
        self.moved = False
        self.up = Set()
        self.at = Map({{n: Count(0) for n in Node}})

    @action
    def go(self, a: Node) -> None:
{body}
        self.moved = True

    {kind}
    def good(self) -> bool:
        return {good}
"""
MORE = "any(c > self.x for c in Count)"
WRAP = f"self.x = self.x + 1 if {MORE} else Count(0)"
AWAY = "not self.moved or self.x > 0"
HELPER = f"""
    def following(self) -> Count:
        if {MORE}:
            return self.x + 1
        return Count(0)
"""
MAPPING = """
    @refines(Abstract)
    def image(self) -> Abstract:
        return Abstract.state_of(x=self.x, moved=self.moved, up=self.up, at=self.at)
"""
LIVE = """
    @eventually
    def never(self) -> bool:
        return False
"""


def spec(body, good=AWAY, *, start="True", kind="@invariant", name="P"):
    return SPEC.format(body=indent(body, " " * 8), good=good, start=start, kind=kind, name=name)


def refining(body, abstract):
    return (
        spec(abstract, "True", name="Abstract").replace(", a: Node", "")
        + spec(body, "True")
        + MAPPING
    )


FALSE_CLAIMS = {
    "a branch": spec(WRAP),
    "a helper": spec("self.x = self.following()") + HELPER,
    "or": spec(f"require(not {MORE} or self.x + 1 == 0)", "not self.moved"),
    "a loop": spec(
        f"for n in Node:\n    if {MORE}:\n        self.at[n] = self.x + 1",
        "not self.moved or all(self.at[n] > 0 for n in Node)",
    ),
    "an abstract sum": refining(
        f"if {MORE}:\n    self.x += 1\nelse:\n    self.x = Count(0)",
        "self.x += 1",
    ),
    "an abstract sum at the end": refining(f"if {MORE}:\n    self.x += 1", "self.x += 1"),
    "quorums": spec("self.up |= {a}", "not self.moved or self.up in {q for q in quorums(Node)}"),
}
TRUE_CLAIMS = {
    "a sum": spec("self.x += 1"),
    "a branch": spec("self.x = self.x + 1 if self.x == 0 else self.x"),
    "a sum, less one": spec("self.x = self.x + 1 - 1", "self.x == 0"),
    "a loop": spec(
        "for n in Node:\n    if n == a:\n        self.at[n] = self.x + 1",
        "not self.moved or any(self.at[n] > 0 for n in Node)",
    ),
    "an abstract sum": refining("self.x += 1", "self.x += 1"),
    "quorums": spec("pass", "self.up not in {q for q in quorums(Node)}"),
}


@pytest.fixture
def load(load_spec):
    return lambda text: load_spec(HEAD + text).P


@pytest.fixture
def prove(monkeypatch):
    """`prove` within this process, where a test can inject a bug."""

    def discharge_all(task, obligations, jobs, note, postpone):
        prover = Prover(task.load(), frozenset(), Limits(timeout=2))
        for obligation in obligations:
            note(prover.discharge(obligation))

    monkeypatch.setattr(proof, "discharge_all", discharge_all)
    monkeypatch.setattr(proof, "EFFORT", 3_000)
    return lambda protocol, *lemmas: proof.prove(lambda: protocol, selection=Selection(lemmas))


@pytest.fixture
def wrong_translation(monkeypatch):
    """Every sum that is written down exists, and comprehensions forget quorums."""

    def after(self, x):
        y = z3.Const("y!", x.sort())

        def follows(t):
            return z3.And(lt(x, t), z3.ForAll([y], z3.Or(le(y, x), le(t, y))))

        return self._name("next", x, x.sort(), follows)

    monkeypatch.setattr(Naming, "after", after)
    monkeypatch.setattr(formulas, "_only_filters", lambda made, binder: True)


def shown(printer, result, **options):
    text = io.StringIO()
    printer(console(text), result, **options)
    return " ".join(text.getvalue().split())


@pytest.mark.parametrize("case", FALSE_CLAIMS)
def test_the_solver_alone_does_not_prove_a_false_claim(load, prove, case):
    found = prove(load(FALSE_CLAIMS[case]))
    assert [each.result for each in found.open] == ["sat"]
    assert found.verdict == ("not_proved" if "abstract" in case else "violated")


@pytest.mark.parametrize("case", FALSE_CLAIMS)
def test_cpython_alone_refutes_a_false_claim(load, prove, wrong_translation, case):
    found = prove(load(FALSE_CLAIMS[case]))
    assert (found.verdict, found.open) == ("violated", [])
    trace = found.cross_check.refutation.trace
    assert first_invalid_step(trace.origin.protocol, trace) == ""
    assert f"VIOLATED {trace.violates} after" in shown(print_proof, found)
    violation = json.loads(json.dumps(found.to_json()))["cross_check"]["violation"]
    assert len(violation["trace"]) == len(trace.states)


@pytest.mark.parametrize("case", TRUE_CLAIMS)
def test_a_true_claim_is_proved_and_says_what_cpython_searched(load, prove, case):
    found = prove(load(TRUE_CLAIMS[case]))
    assert found.verdict == "proved"
    searched = found.to_json()["cross_check"]["searched"]
    assert {each["scope"]["node"] for each in searched} == {1, 2, 3, 4, 5}
    report = shown(print_proof, found, stats=True)
    assert f"{found.cross_check.states} states of 6 small scopes" in report


def test_cpython_also_refutes_one_lemma_and_a_suggestion(load, prove, wrong_translation):
    protocol = load(spec(WRAP))
    assert prove(protocol, "good").verdict == "violated"
    assert infer(protocol, protocol).verdict == "violated"
    assert "VIOLATED good after 3 steps" in shown(print_inference, infer(protocol, protocol))


def test_an_abstract_step_without_a_value_matches_nothing(load):
    encoded = Prover(load(refining("pass", "lower = self.x - 1")), frozenset(), Limits())
    (step,) = (o for o in encoded.encoding.obligations if (o.action, o.lemma) == ("go", "image"))
    assert z3.sat in [encoded.check(query, (), 1) for query in encoded.encoding.queries(step)]


@pytest.mark.parametrize(
    "text", [spec("self.x -= 1", "True"), spec("pass", "not self.moved or self.x - 1 >= 0")]
)
def test_one_lemma_needs_values(load, prove, monkeypatch, text):
    protocol = load(text)
    assert [each.obligation.lemma for each in prove(protocol, "good").open] == ["defined"]
    monkeypatch.setattr(proof, "definedness_of", lambda *_: [])
    with pytest.raises(SpecError, match="is undefined"):
        prove(protocol, "good")
    healthy = cross_check([load(spec("pass"))()], Claim(()))
    monkeypatch.setattr(proof, "search_small_scopes", lambda *_: healthy)
    assert prove(protocol, "good").objection == "assumed without proof: defined"


def test_one_lemma_does_not_need_the_values_of_others(load, prove):
    other = "\n    @invariant\n    def other(self) -> bool:\n        return self.x - 1 >= 0\n"
    assert prove(load(spec("self.x += 1") + other), "good").verdict == "proved"


def test_a_suggestion_needs_values_and_the_refinement(load):
    alone = "if all(n == a for n in Node):\n    self.x -= 1"
    assert filter_candidates(load(spec(alone, "True")), None, Limits()).open == ("defined",)
    assert filter_candidates(load(refining("self.up |= {a}", "pass")), None, Limits()).open == (
        "image",
    )


def test_no_initial_state(load, prove):
    protocol = load(spec("pass", "True", start="any(n != n for n in Node)"))
    for found in (prove(protocol), prove(protocol, "good")):
        assert (found.verdict, found.objection) == ("inconclusive", "no initial state was found")
    assert infer(protocol).verdict == "not_proved"
    for engine in (induct, lambda each: bmc(each, 2)):
        with pytest.raises(SpecError, match="no initial state"):
            engine(protocol())


@pytest.mark.parametrize("kind", ["@eventually", "@witness"])
def test_no_safety_property(load, prove, kind):
    protocol = load(spec("require(self.x > 0)\nself.x -= 1", kind=kind))
    for found in (
        prove(protocol),
        infer(protocol).proof,
        bmc(protocol(), 2),
        induct(protocol()),
    ):
        assert (found.verdict, found.objection) == ("inconclusive", "no property was checked")


def test_no_step_checks_no_action_property(load):
    text = spec("pass", "False", kind="@action_property").replace(
        "good(self", "good(self, after: P"
    )
    found = bmc(load(text)(), 0)
    assert (found.verdict, found.not_checked) == ("inconclusive", ("good",))


def test_the_verdict_names_temporal_properties(load, prove):
    protocol = load(spec("self.x += 1") + LIVE)
    results = {
        print_proof: prove(protocol),
        print_bmc: bmc(protocol(), 2),
        print_induction: induct(protocol()),
    }
    for printer, found in results.items():
        more = ", or add --liveness" if printer is print_proof else ""
        assert f" not checked: never (use `ionian check`{more})" in shown(printer, found)
        assert found.to_json()["not_checked"] == ["never"]


def test_induction_of_named_properties_needs_values(load):
    found = induct(load(spec("require(self.moved)\nself.x -= 1", "True"))(), properties=("good",))
    assert found.counterexample.goal == induction.DEFINED


def test_cpython_alone_refutes_wrong_circuits(load, monkeypatch):
    protocol = load(spec(WRAP))()
    monkeypatch.setattr(Encoder, "holds", lambda *_: (TRUE, FALSE))
    assert bmc(protocol, 2).verdict == "holds"
    assert "VIOLATED good after 3 steps; CPython found" in shown(print_bmc, bmc(protocol, 3))
    found = induct(protocol)
    assert "VIOLATED good after 3 steps; CPython found" in shown(print_induction, found)
    later = bmc(protocol, 1, start=found.trace.until(2))
    assert (later.depth, later.trace) == (1, found.trace)


def test_walks_go_deeper_than_the_breadth_first_part(load):
    protocol = load(spec(f"self.at[a] = self.x\n{WRAP}"))(Scope(node=5, count=60))
    found = cross_check([protocol], Claim(("good",)), effort=2_000)
    assert (len(found.refutation.trace.steps), found.searched[0].walks) == (60, 1)
    assert found == cross_check([protocol], Claim(("good",)), effort=2_000)


def test_millions_of_arguments_are_sampled(load):
    text = spec("self.x = b", "True").replace("a: Node", "a: Count, b: Count, c: Count, d: Count")
    found = cross_check([load(text)(Scope(node=1, count=90))], Claim(("good",)), effort=2_000)
    assert found.states > 1
    assert not found.searched[0].complete


MESSAGES = """
@record
class Message:
    log: Seq[Index, Node]
    sender: Node

class P(Protocol):
    default_scope = Scope(node=3, index=6)
    sent: Set[Message]
    bad: bool

    def init(self) -> None:
        self.sent = Set({{Message(Seq.empty(Index), n) for n in Node if {full}}})
        self.bad = False

    @action
    def send(self, n: Node) -> None:
        self.bad = len(self.sent) > 2
        self.sent {change}

    @invariant
    def good(self) -> bool:
        return not self.bad
"""
ONE = "Set({Message(Seq.empty(Index), n)})"


@pytest.mark.parametrize("k", [1, 2])
def test_sets_that_stay_within_their_slots(load, k):
    found = induct(load(MESSAGES.format(full=False, change=f"= {ONE}"))(), slots=2, k=k)
    assert (found.verdict, found.bounded) == ("holds", ("sent",))


@pytest.mark.parametrize(("full", "change"), [(False, f"|= {ONE}"), (True, f"= {ONE}")])
def test_sets_that_outgrow_their_slots(load, monkeypatch, full, change):
    protocol = load(MESSAGES.format(full=full, change=change))()
    assert induct(protocol, slots=2).verdict == "violated"
    monkeypatch.setattr(induction, "cross_check", lambda *_: CrossCheck())
    verdict = "INCONCLUSIVE assumed without proof: sent has at most 2 members; raise --max-set-size"
    assert verdict in shown(print_induction, induct(protocol, slots=2))


@pytest.mark.parametrize(
    ("good", "steps"),
    [
        ("len(self.up) in (0, max(int(c) for c in Count))", 1),
        ("self.x in (Count(0), max(len(self.up) for n in Node))", 2),
    ],
)
def test_a_number_among_numbers(load, good, steps):
    protocol = load(spec("self.up |= {a}\nself.x += 1", good))()
    for found in (bmc(protocol, 3), check(protocol), check(protocol, engine="interpreter")):
        assert len(found.trace.steps) == steps


def test_first_of_a_set_of_a_large_sort(load):
    body = "low = first(c for c in {self.x + 1, self.x})\nrequire(low == self.x)"
    found = bmc(load(spec(body, "not self.moved"))(Scope(node=1, count=130)), 1)
    assert (found.verdict, found.cross_check) == ("violated", None)


class NewExpression(ir.Not):
    pass


class NewStatement(ir.Statement):
    pass


class NewDomain(ir.SortDomain):
    pass


@pytest.mark.parametrize("translate", [Encoding, lambda p: Encoder(p()), lambda p: Module(p())])
@pytest.mark.parametrize("kind", [NewExpression, NewStatement, NewDomain])
def test_every_translation_refuses_an_unknown_kind(load, translate, kind):
    protocol = load(spec("pass"))
    (go,) = protocol.ir.actions
    (store,), (node,) = go.body, go.parameters
    body = {
        NewExpression: ir.Require(
            condition=NewExpression(type=store.value.type, operand=store.value)
        ),
        NewStatement: NewStatement(),
        NewDomain: ir.ForEach(binder=ir.Binder("n", node.type, NewDomain(node.type)), body=()),
    }
    changed = dataclasses.replace(go, body=(body[kind],))
    protocol.ir = dataclasses.replace(protocol.ir, actions=(changed,))
    with pytest.raises(SpecError, match=rf"\.py:\d+:\d+: `{kind.__name__}` has no translation"):
        translate(protocol)
