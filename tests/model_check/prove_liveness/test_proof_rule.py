"""Each way in which a wrong proof could pass: the rule leaves a claim open, or refuses the text."""

import json
import re
import textwrap

import pytest

from ionian import SpecError
from ionian.model_check.prove_liveness.parsing import theorems_of
from ionian.model_check.prove_liveness.proof_hints import hints_file_of
from tests.language.errors.refusals import wrong_and_right
from tests.model_check.prove_liveness.fair_locks import first_open, proof_of

BASE = """
from ionian import *

class Node(Sort): pass
class Count(Ordered): pass

class Base(Protocol):
    default_scope = Scope(node=2, count=3)
    x: Count
    top: Count
    todo: Set[Node]
    owner: Option[Count]
    lamp: bool
    done: bool

    def init(self, top: Count) -> None:
        self.x = Count(0)
        self.top = top
        self.todo = Set({n for n in Node})
        self.owner = None
        self.lamp = False
        self.done = False

    @action
    def up(self) -> None:
        self.x += 1

    @action
    def work(self, n: Node) -> None:
        require(n in self.todo)
        self.todo -= {n}

    @action
    def finish(self) -> None:
        require(self.may_finish())
        self.done = True

    def may_finish(self) -> bool: return not self.lamp
    def value(self) -> Count: return self.x
    def bound(self) -> Count: return self.top
    def left(self) -> Set[Node]: return self.todo
    def lit(self) -> bool: return self.lamp
    def dark(self) -> bool: return not self.lamp

class Proof(Base):
"""


def method(decorator, name, result, parameters="", type_="bool"):
    return f"{decorator}\ndef {name}(self, {parameters}) -> {type_}: return {result}\n"


def step(name, *lines, parameters=""):
    return f"@action\ndef {name}(self, {parameters}) -> None:\n    " + "\n    ".join(lines) + "\n"


def theorem(assumed, goal, start="True", name="t", parameters=""):
    return method(
        f"@liveness({assumed})", name, f"{start}, {goal}", parameters, "tuple[bool, bool]"
    )


def proof(fair, goal, how, start="True", never="()"):
    stated = theorem(f"weakly_fair={fair}, never={never}", goal, start)
    return stated + method(f"@stage(t, {how})", "s", goal)


CLIMB = proof("Base.up", "self.top <= self.x", "by=Base.up, rank=rises(Base.value, to=Base.bound)")
WORK = proof("Base.work", "not self.todo", "by=Base.work, rank=Base.left")
FINISH = proof("Base.finish", "self.done", "by=Base.finish")
DARK = method('@lemma("lamp")', "stays_dark", "not self.lamp")
FLIP = step("flip", "self.lamp = not self.lamp")
DOWN = step("down", "require(self.x > 0)", "self.x -= 1")
STRONG = theorem("strongly_fair=(Base.up, Base.finish)", "self.done")
PART = FLIP + theorem("weakly_fair=Base.finish, never=flip", "self.done", "self.dark()", "part")
PART += method("@stage(part, by=Base.finish)", "s", "self.done")
WHOLE = "weakly_fair=Base.finish, through=part, never=flip"
CHAIN = PART + theorem(WHOLE, "self.done", "self.dark()")
ANYTHING = method("@meanwhile(t)", "anything", "True")

OPEN = {
    "down raises the rank of s": DOWN + CLIMB,
    "flee raises the rank of s": step("flee", "self.top += 1") + CLIMB,
    "swap raises the rank of s": step(
        "swap", "self.todo -= {n}", "self.todo |= {m}", parameters="n: Node, m: Node"
    )
    + WORK,
    "up raises the rank of s": DOWN + proof("down", "self.x == 0", "by=down, rank=Base.value"),
    "flip raises the rank of s": FLIP + WORK.replace("=Base.left", "=(Base.lit, Base.left)"),
    # Beyond its bound, a value may rise for ever.
    "up neither reaches s nor lowers its rank": CLIMB.replace("self.top <= self.x", "self.done"),
    "idle neither reaches s nor lowers its rank": step("idle", "self.lamp = not self.lamp")
    + 'weakly_fair = ("work or idle",)\n'
    + WORK.replace("weakly_fair=Base.work, ", ""),
    "finish should help s, but is not possible": FLIP + FINISH,
    "nothing should help s, but is not possible": method("@steps_of(Base.up)", "nothing", "False")
    + proof("nothing", "self.done", "by=nothing"),
    "no fair step helps s": FLIP + proof("Base.finish", "self.done", "by={Base.finish: Base.dark}"),
    "flip stops finish from helping s, at the same rank": FLIP
    + step("other", "require(self.lamp)", "self.done = True")
    + proof("(Base.finish, other)", "self.done", "by={Base.finish: Base.dark, other: Base.lit}"),
    "flip does not preserve s": FLIP
    + theorem("weakly_fair=flip", "self.done")
    + method("@stage(t, by=flip)", "s", "self.lamp"),
    "flip does not preserve the start": FLIP + FINISH.replace("return True", "return self.dark()"),
    "wish is false at the start": FINISH + method("@meanwhile(t)", "wish", "False"),
    # One constant for this maximum would make all nodes alike.
    "no fair step helps z": theorem("", "self.done", "self.x < self.top").replace(
        "@liveness()", "@liveness(never=Base.up)"
    )
    + method("", "own", "self.x if n in self.todo else self.top", "n: Node", "Count")
    + method("", "most", "max(self.own(m) for m in Node if m == n)", "n: Node", "Count")
    + method("@stage(t)", "z", "all(self.most(n) == self.most(m) for n in Node for m in Node)"),
    "there is no stage": theorem("", "self.done"),
    "the stages do not imply the goal": theorem("", "self.done") + method("@stage(t)", "s", "True"),
    "a fair step of up is forbidden by up": CLIMB.replace("never=()", "never=Base.up"),
    "the goal has no value": theorem("", "self.owner <= self.owner"),
    "less has no value": method("", "less", "self.x - 1", type_="Count")
    + CLIMB.replace("Base.value", "less"),
    "odd has no value": method("@steps_of(Base.work)", "odd", "self.owner > 0")
    + CLIMB.replace("never=()", "never=odd"),
    "up does not reach the goal": STRONG + method("@stage(t, unless=Base.up)", "s", "False"),
    "finish should help z, but is not possible": STRONG
    + method("@stage(t, unless=Base.finish)", "z", "False"),
    "no theorem of `through` starts": PART + theorem(WHOLE, "self.done"),
    "nothing follows on part": PART + theorem(WHOLE, "self.lamp", "self.dark()"),
    "flip can happen, which part forbids": CHAIN.replace("part, never=flip", "part") + ANYTHING,
}

REFUSED = {
    "reached for each Count": CLIMB
    + method("@stage(t, by=Base.up)", "z", "c < self.x", "c: Count"),
    "is not well-founded": method(
        "", "above", "Set({c for c in Count if self.x < c})", type_="Set[Count]"
    )
    + proof("Base.up", "self.done", "by=Base.up, rank=above"),
    "this needs a last Count": method("", "last", "max(c for c in Count)", type_="Count")
    + CLIMB.replace("Base.bound", "last"),
    "needs a last Count": method("", "last", "max({c for c in Count})", type_="Count")
    + CLIMB.replace("Base.bound", "last"),
    "a last Count": method("", "last", "previous_in_ring(Count(0))", type_="Count")
    + CLIMB.replace("Base.bound", "last"),
    "cannot use `x + 1`": method("", "more", "self.x + 1", type_="Count")
    + CLIMB.replace("Base.bound", "more"),
    "`value` cannot rise to `lit`": CLIMB.replace("Base.bound", "Base.lit"),
    "a test of a count that is no threshold": theorem("", "len(self.todo) % 2 == 1"),
    "this needs a last": theorem("", "len(Count) > 2"),
    "`n: Node` of `has` gets no value": method("", "has", "n in self.todo", "n: Node")
    + WORK.replace("Base.left", "has"),
    "`up` is not fair in `t`": proof("Base.work", "self.done", "by=Base.up"),
    "without quotes": proof("Base.up", "self.done", "by='up'"),
    "needs strong fairness": proof("Base.finish", "self.done", "unless=Base.finish"),
    "leave out `by`": STRONG + method("@stage(t, by=Base.up, unless=Base.finish)", "s", "False"),
    "`unless` needs one `c`": step("hit", "require(c == self.x)", parameters="c: Count")
    + 'strongly_fair = ("hit(c)",)\n'
    + theorem("", "self.done")
    + method("@stage(t, unless=hit)", "s", "False"),
    "needs fairness of `finish`": PART + theorem("through=part", "self.done"),
    "one type in `t`": theorem("", "True", name="part", parameters="p: Node")
    + theorem("through=part", "True", parameters="p: Count"),
    "of both the theorem and `work`": method("@steps_of(Base.work)", "w", "True", "n: Node")
    + theorem("never=w", "True", parameters="n: Node"),
    "`each` names `m`": method("@steps_of(Base.work, each=('m',))", "w", "True")
    + theorem("never=w", "True"),
    "quorums of Node": theorem("", "True", parameters="q: Quorum[Node]"),
    "which has no steps": theorem("never=Base.lit", "True"),
    "which is not a lemma": theorem("uses=('t',)", "True"),
    "`lit` is not a theorem": CLIMB + method("@stage(Base.lit)", "z", "True"),
    "`@stage` names no theorem": CLIMB + method("@stage", "z", "True"),
    "has no liveness theorem": DARK,
    "this guard depends on history": "seen: History[bool]\n"
    "def init(self, top: Count) -> None:\n    super().init(top)\n    self.seen = False\n"
    + step("peek", "require(self.seen)")
    + CLIMB,
}


@pytest.fixture
def written(load_spec):
    def load(body, below=""):
        text = BASE + textwrap.indent(body, "    ")
        if not below:
            return load_spec(text).Proof
        return load_spec(f"{text}\nclass Below(Proof):\n{textwrap.indent(below, '    ')}").Below

    return load


@pytest.mark.slow
@pytest.mark.parametrize("body", [CLIMB, WORK, DARK + FINISH, CHAIN], ids=range(4))
def test_the_proofs_pass_before_they_are_broken(body, written):
    assert proof_of(written(body)).verdict == "proved"


@pytest.mark.slow
@pytest.mark.parametrize("denies", OPEN)
def test_a_wrong_proof_has_an_open_claim_with_a_small_case(denies, written):
    spec = written(OPEN[denies])
    found = first_open(spec, theorems_of(spec)["t"])
    assert (found.denies, found.result) == (denies, "sat")
    assert found.case.step.found["states"]


@pytest.mark.parametrize("message", REFUSED)
def test_what_the_rule_does_not_cover_is_refused_with_its_place(message, written):
    with pytest.raises(SpecError, match=rf"\.py:\d+:\d+: .*{re.escape(message)}"):
        proof_of(written(REFUSED[message]))


LATE_GUARDS = {
    "write require(all(...)) above the `for`": (
        "«for n in Node: require(self.x >= 0)»require(all(self.x >= 0 for n in Node))»",
    ),
    "put the guards before the changes": (
        "«»require(self.x >= 0)»",
        "self.seen = {n: self.seen[n] + 1 for n in Node}",
        "«require(self.x >= 0)»»",
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("advice", LATE_GUARDS)
def test_a_guard_that_must_come_first_is_refused_with_advice_that_works(advice, written):
    text = "seen: dict[Node, Count]\ndef init(self, top: Count) -> None:\n"
    text += "    super().init(top)\n    self.seen = {n: 0 for n in Node}\n"
    text += step("end", *LATE_GUARDS[advice], "self.done = True")
    wrong, right = wrong_and_right(text + proof("end", "self.done", "by=end"))
    with pytest.raises(SpecError, match=re.escape(advice)):
        proof_of(written(wrong))
    assert proof_of(written(right)).verdict == "proved"


def test_a_theorem_cannot_rest_on_itself(written):
    with pytest.raises(SpecError, match="goes through itself"):
        proof_of(written(FINISH, theorem("weakly_fair=Base.finish, through=Proof.t", "self.done")))


def test_a_selected_theorem_needs_the_proofs_of_its_chain(written):
    found = proof_of(written(CHAIN.replace(", by=Base.finish", "")), theorems=["t"])
    assert (found.verdict, {each.theorem for each in found.open}) == ("not_proved", {"part"})


def test_a_lemma_that_a_stage_uses_must_be_proved(written):
    found = proof_of(written(FINISH + method('@lemma("no")', "absurd", "self.done")))
    assert not found.open
    assert found.verdict == "not_proved"


def test_the_actions_must_have_a_value_even_if_no_lemma_is_used(written):
    found = proof_of(written(WORK + step("rare", "require(self.lamp)", "self.x -= 1")))
    assert not found.open
    assert [each.obligation.lemma for each in found.lemmas.open] == ["defined"]
    assert not found


def test_a_hints_file_cannot_make_a_claim_assume_what_is_not_an_invariant(written):
    spec = written(FINISH + method("@action_property", "wish", "self.dark()", "after"))
    name = "t: finish should help s, but is not possible"
    hints_file_of(spec).write_text(json.dumps({name: [["wish"]]}))
    assert first_open(spec, theorems_of(spec)["t"]).name == name


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "below", "objection"),
    [
        (WORK.replace("return True", "return self.lamp"), "", "reached no state with the start"),
        (theorem("", "True"), "", "reached no state with the start"),
        (
            proof(
                "Base.up",
                "self.done",
                "by=Base.up",
                "all(c <= self.x for c in Count)",
                "Base.finish",
            ),
            "",
            "no fair run in a small scope reached the goal",
        ),
        (method("", "may_finish", "True") + FINISH, "", "whose members it replaces: may_finish"),
        (
            method("@eventually", "t", "not self.todo"),
            'weakly_fair = ("work",)\n'
            + method("@stage(Proof.t, by=Base.work, rank=Base.left)", "s", "not self.todo"),
            "Below changes the conditions or the fairness of: t",
        ),
        (
            method("", "end", "False") + WORK.replace("not self.todo", "self.end()"),
            method("", "end", "not self.todo"),
            "Below changes the conditions or the fairness of: t",
        ),
    ],
    ids=["unreachable", "trivial", "edge", "helper", "fairness", "goal"],
)
def test_an_empty_or_changed_theorem_is_not_proved(body, below, objection, written):
    found = proof_of(written(body, below))
    assert found.verdict == "inconclusive"
    assert objection in found.objection
