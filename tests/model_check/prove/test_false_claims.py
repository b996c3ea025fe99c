"""Small specs that are wrong under CPython, in ways that a translation easily loses.

No solver may accept them.
"""

from collections.abc import Callable
from textwrap import indent
from types import ModuleType

import pytest
import z3

from ionian import check
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.bounded.induction import induct
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof_obligations.obligations import obligations_of
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.spec.language import Protocol, SpecError

Load = Callable[[str], ModuleType]
HEAD = """
from __future__ import annotations
from ionian.spec.language import *

class Node(Sort): pass
class Term(Ordered): pass
class Index(Position): pass
"""
SPEC = """
@record
class Message:
    entries: Window[Index, Term]

class P(Protocol):
    default_scope = Scope(node=2, term=3, index=1)
    order = (Term, Node, Index)
    bad: bool
    y: Term
    seen: Map[Node, Set[Node]]
    log: Seq[Index, Term]
    inbox: Map[Node, Option[Message]]

    def init(self) -> None:
        self.bad = False
        self.y = Term(0)
        self.seen = Map({n: Set() for n in Node})
        self.log = Seq.empty(Index)
        self.inbox = Map({n: None for n in Node})

    @invariant
    def good(self) -> bool:
        return not self.bad or EXCUSE

    @action
    def go(self, a: Node, b: Node, i: Index, t: Term) -> None:
"""
SEND = "Message(self.log.window(i, Index(0)))"
EXTENSION = """
Base = P
class Extended(Base):
    @action
    def go(self, a: Node, b: Node, i: Index, t: Term) -> None:
        earlier = t - 1
        super().go(a, b, i, t)
P = Extended
"""
REFINEMENT = """
class Abstract(Protocol):
    chosen: Map[Node, bool]

    def init(self, a: Node) -> None:
        require(GUARD)
        self.chosen = Map({n: False for n in Node})
        for p in Node:
            self.chosen[p] = CHOSEN

    @action
    def wait(self) -> None:
        pass

class P(Protocol):
    order = (Node,)
    chosen: Map[Node, bool]

    def init(self, a: Node) -> None:
        self.chosen = Map({p: CHOSEN for p in Node})

    @action
    def wait(self) -> None:
        pass

    @refines(Abstract)
    def image(self) -> Abstract:
        return Abstract.state_of(chosen=self.chosen)
"""


def spec(body: str, excuse: str = "False") -> str:
    return HEAD + SPEC.replace("EXCUSE", excuse) + indent(body, " " * 8) + "\n"


def unproved(protocol: type[Protocol]) -> set[str]:
    """The lemmas that the formulas alone leave open, without the help of small clusters."""
    check_provable(protocol)
    prover = Prover(protocol, frozenset(), Limits())
    return {
        o.lemma
        for o in obligations_of(protocol)
        for q in prover.encoding.queries(o)
        if prover.check(q, prover.everything(o), 0.2) != z3.unsat
    }


VIOLATED = {
    "a name like a renamed one": (
        "n_1 = a\nrequire(any(n == a for n in Node))\nself.bad = any(n != n_1 for n in Node)"
    ),
    "a key that reads its map": (
        "require(a != b and self.seen[a] == Set())\n"
        "self.seen[b if a in self.seen[a] else a] |= {a, b}\nself.bad = b in self.seen[a]"
    ),
    "a variable named y": (
        "later = (t if self.y == 0 else Term(0)) + 1\nself.bad = self.y == 0 and t > 0"
    ),
    "a window that is not made": f"self.inbox[a] = {SEND} if i == 0 else None\nself.bad = i > 0",
}
UNDEFINED = {
    "a window in a loop": spec(f"for n in Node:\n    self.inbox[n] = {SEND}"),
    "below 0, in a quantifier": spec(
        "self.bad = True", "all(x == 0 for x in Term) or any(self.y - 1 == x for x in Term)"
    ),
    "no entry, in a quantifier": spec(
        "self.bad = True",
        "all(x == 0 for x in Term) or any(max(self.log[self.log.last], "
        "Term(0)) == x for x in Term)",
    ),
    "before super()": spec("require(t > 0)") + EXTENSION,
}


@pytest.mark.parametrize("case", VIOLATED)
def test_a_false_invariant(load_spec: Load, case: str) -> None:
    protocol = load_spec(spec(VIOLATED[case])).P
    assert (
        check(protocol(), engine="interpreter").verdict == bmc(protocol(), 1).verdict == "violated"
    )
    assert unproved(protocol) == {"good"}


@pytest.mark.parametrize("case", UNDEFINED)
def test_an_expression_without_a_value(load_spec: Load, case: str) -> None:
    protocol = load_spec(UNDEFINED[case]).P
    with pytest.raises(SpecError, match="is undefined"):
        check(protocol(), engine="interpreter")
    with pytest.raises(SpecError, match="is undefined"):
        bmc(protocol(), 1)
    assert "defined" in unproved(protocol)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (
            spec("self.bad = True").replace("def go", "def implied"),
            "the name `implied` is reserved in proofs",
        ),
        (spec("self.bad = {self.log} != Set()"), "within a set; make it a field"),
        (spec("old = self.seen if a == b else self.seen"), "`self.seen` is a whole map"),
        (
            spec("self.old = self.seen") + "    old: Option[Map[Node, Set[Node]]]\n",
            "`self.seen` is a whole map",
        ),
    ],
    ids=["implied", "set of logs", "map in a branch", "map in an Option"],
)
def test_refused(load_spec: Load, text: str, message: str) -> None:
    with pytest.raises(SpecError, match=message):
        unproved(load_spec(text).P)


@pytest.mark.parametrize(
    ("guard", "chosen", "expected"),
    [("True", "p == a", set()), ("any(n != a for n in Node)", "True", {"image"})],
)
def test_the_choices_and_guards_of_an_abstract_init(
    load_spec: Load, guard: str, chosen: str, expected: set[str]
) -> None:
    assert (
        unproved(load_spec(HEAD + REFINEMENT.replace("GUARD", guard).replace("CHOSEN", chosen)).P)
        == expected
    )


def test_induction_does_not_rest_on_an_untested_action_property(load_spec: Load) -> None:
    never = "    @action_property\n    def never(self, after: P) -> bool:\n        return False\n"
    protocol = load_spec(spec("self.bad = self.y > 0\nself.y = t") + never).P()
    assert check(protocol, engine="interpreter", properties=("good",)).verdict == "violated"
    assert induct(protocol, k=2, properties=("good",)).verdict == "inconclusive"
