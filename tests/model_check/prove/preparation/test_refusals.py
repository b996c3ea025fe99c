"""What the prover cannot translate is refused with its place, and never proved."""

import re
from collections.abc import Callable
from types import ModuleType

import pytest
import z3

from ionian import check
from ionian.model_check.prove.lemma_dependencies.why import why
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof_obligations.arithmetic import arithmetic_of
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.spec.language import SpecError
from tests.language.errors.refusals import DECLARATIONS, wrong_and_right
from tests.tiers import ROOT

# Copying with `+ 1` gives each node a value of its own: if one name denoted them all, `wrong`
# would be proved.
SPEC = '''
from __future__ import annotations

from ionian.spec.language import Map, Ordered, Protocol, Scope, Sort, action, invariant, require


class Node(Sort):
    """A node."""


class Term(Ordered):
    """A number."""


class Copies(Protocol):
    """Two counters for each node; a copy of one is wrongly said to differ from the other \
somewhere."""

    default_scope = Scope(node=2, term=4)
    order = (Term, Node)
    x: Map[Node, Term]
    y: Map[Node, Term]
    z: Map[Node, Term]
    copied: bool

    def init(self) -> None:
        """All at 0."""
        self.x = Map({n: Term(0) for n in Node})
        self.y = Map({n: Term(0) for n in Node})
        self.z = Map({n: Term(0) for n in Node})
        self.copied = False

    @action
    def count_y(self, n: Node) -> None:
        """One more."""
        self.y[n] = self.y[n] + 1
        self.copied = False

    @action
    def count_z(self, n: Node) -> None:
        """One more."""
        self.z[n] = self.z[n] + 1
        self.copied = False

    @action
    def copy(self) -> None:
        """All at once."""
        require(any(self.z[n] != self.z[m] for n in Node for m in Node))
        self.x = Map({n: self.y[n] + 1 for n in Node})
        self.copied = True

    @invariant
    def wrong(self) -> bool:
        """False where y is one behind z at every node."""
        return not self.copied or any(self.x[m] != self.z[m] for m in Node)
'''


def test_each_entry_of_a_map_gets_its_own_name(load_spec: Callable[[str], ModuleType]) -> None:
    copies = load_spec(SPEC).Copies
    assert check(copies(), engine="interpreter").verdict == "violated"
    prover = Prover(copies, frozenset(), Limits())
    obligation = Obligation("copy", "wrong")
    queries, support = prover.encoding.queries(obligation), prover.everything(obligation)
    assert any(prover.check(query, support, 0.3) != z3.unsat for query in queries)


ADVISED = """class P(Protocol):
    s: set[Node]
    {variable}
    def init(self) -> None: self.s = set(); {start}
    @action
    def act(self, n: Node, {parameter}) -> None: {line}
    @invariant
    def fine(self) -> bool: return True
"""


def advised(line="pass", variable="", start="", parameter=""):
    parts = {"line": line, "variable": variable, "start": start, "parameter": parameter}
    return DECLARATIONS + ADVISED.format(**parts)


KINDS = "class A(Quorum[Node]): pass\nclass B(Quorum[Node]): pass\n"
MEETING = "meeting_quorums = ((A, B),)"
LEMMA = "@lemma('a', uses=('«{}»fine»',))\n    def more(self) -> bool: return True"
FACT = "counting_facts = ('fact',)\n    def fact(self, q: set[Node]{}) -> bool: return {}"


def with_kinds(text, more=""):
    return text.replace("class P(", f"{KINDS}{more}class P(")


ADVICE = {
    "list all its groups": with_kinds(
        advised(
            variable=f"«»{MEETING}»\n    @refines(Q)\n"
            "    def q(self) -> Q: return Q.state_of(s=self.s)"
        ),
        advised(variable=MEETING).removeprefix(DECLARATIONS).replace("class P", "class Q"),
    ),
    "reserved in this proof; rename": advised(variable="side_conditions = (fine,)")
    .replace("def fine", "def «fine»good»")
    .replace("class P(", "import z3\ndef fine(): return z3.BoolVal(True)\nclass P("),
    "name every sort": advised(variable="order = (Node, «»Term»)", parameter="t: Term"),
    "leave `order` out": advised(variable="«order = (Node,)»»", parameter="t: Term"),
    "reserved in proofs; rename": advised().replace("def fine", f"def «{DEFINED}»fine»"),
    "a lemma; did you mean `fine`": advised(variable=LEMMA.format("fin")),
    "name an invariant or a lemma": advised(variable=LEMMA.format("x")),
    "write one of fine": advised(variable="theorems = ('«x»fine»',)"),
    "make it a field of a record": advised(
        "require({«self.log»R(self.log)»} != set())", "log: Seq[Index, bool]", "self.log = []"
    ).replace("class P(", "@record\nclass R: log: Seq[Index, bool]\nclass P("),
    "must name Index after": advised(
        "require(self.x[n])",
        variable="x: dict[Node, Seq[Index, bool]]; order = («Index, Node»Node, Index»)",
        start="self.x = {k: [] for k in Node}",
    ),
    "positions of its own": advised(
        "require(self.x[Index(0)] == [])",
        variable="x: dict[Index, Seq[«Index»Place», bool]]",
        start="self.x = {k: [] for k in Index}",
    ).replace("class P(", "class Place(Position): pass\nclass P("),
    "use only its parameters": advised(variable=FACT.format("", "«all(k in q for k in q)»q <= q»")),
    "sets of one sort": advised(variable=FACT.format("«, n: Node»»", "q <= q")),
    "compare the count with a term": advised("require(len(self.s) «% 2 == 0»>= len(Node) // 2»)"),
    "keep a set and test its `len`": advised(
        "require(«self.t»len(self.s)» > len(Node) // 2)", "t: Term", "self.t = 0"
    ),
    "let `init` take a map": advised(
        "require(«t % len(Node) == 0»self.owner[t] == n»)",
        "«»owner: dict[Term, Node]»",
        "«»self.owner = owner»",
        "t: Term",
    ).replace("init(self)", "init(self«», owner: dict[Term, Node]»)"),
    "count a set of these": advised("require(sum(«2»1» for k in self.s) > len(Node))"),
    "compare it directly": advised("require(«2 * »»max(len(self.s - {k}) for k in Node) > 2)"),
    "at most two sets of one sort": advised(
        "require(«len(self.s) + len(self.s - {n})»2 * len(self.s)» > len(self.s | {n}))"
    ),
    "count the elements of a sort": advised(
        "require(len({«k in self.s»k» for k in Node if k != n}) > len(Node) // 2)"
    ),
    "take that element as a parameter": advised(
        "require(t < «Term(7)»self.most»)", "«»most: Term»", "«»self.most = most»", "t: Term"
    )
    .replace("init(self)", "init(self«», most: Term»)")
    .replace("t < ", "self.s and t == "),
    "correct the guards of `init`": advised(start="require(len(Node) «< 1»> 1»)"),
    "keep the messages in a set": advised(
        "self.net.«send(n, n)»add(n)»",
        "net: «Channels[Node, Node]»set[Node]»",
        "«»self.net = set()»",
    ),
    "take the set as a parameter": advised(
        "require(«any(n in some for some in subsets(Node))»n in some»)",
        parameter="«»some: set[Node]»",
    ),
    "a map with several keys": advised(
        variable="x: dict[«Node, dict[Node, bool]»tuple[Node, Node], bool»]",
        start="self.x = {«a: {b: True for b in Node}»(b, a): True for b in Node» for a in Node}",
    ),
    "a variable for each member": advised(
        variable="«x: dict[Role, bool]»idle: bool; busy: bool»",
        start="«self.x = {r: True for r in Role}»self.idle, self.busy = True, True»",
    ),
}


def encode(protocol):
    check_provable(protocol)
    list(Prover(protocol, frozenset(), Limits()).encoding.queries(Obligation("act", "fine")))
    for refutation in arithmetic_of(protocol).values():
        refutation()


@pytest.mark.parametrize("advice", ADVICE)
def test_the_advice_works(advice, load_spec):
    wrong, right = wrong_and_right(ADVICE[advice])
    with pytest.raises(SpecError, match=re.escape(advice)):
        encode(load_spec(wrong).P)
    encode(load_spec(right).P)


def test_channels_are_refused_once_and_not_at_each_use(load_spec):
    text = (ROOT / "examples/protocols/alternating_bit.py").read_text(encoding="utf-8")
    with pytest.raises(SpecError) as refused:
        check_provable(load_spec(text).AlternatingBit)
    place, _other_commands = str(refused.value).splitlines()
    assert "cannot translate `Channels`" in place


@pytest.mark.parametrize(
    ("wrong", "advice", "right"),
    [
        (Selection(("fin",)), "did you mean `fine`", Selection(("fine",))),
        (Selection((), ("ac",)), "did you mean `act`", Selection((), ("act",))),
        (Selection(("fine",), ("implied",)), "with one of init", Selection(("fine",), ("init",))),
        (Selection(("fine",), ("implied",)), "or leave it out", Selection(("fine",))),
        (Selection(("follows",), ("act",)), "leave out --action", Selection(("follows",))),
    ],
)
def test_the_advice_for_a_selection_works(wrong, advice, right, load_spec):
    claims = """    theorems = ("follows",)
    @invariant
    def follows(self) -> bool: return True
    @invariant
    def empty(self) -> bool: return not self.s
"""
    protocol = load_spec(advised("self.s.add(n)") + claims).P
    with pytest.raises(SpecError, match=advice):
        wrong.of(protocol)
    assert right.of(protocol)


@pytest.mark.slow
def test_the_advice_for_the_name_of_a_lemma_works(load_spec):
    protocol = load_spec(advised()).P
    with pytest.raises(SpecError, match="did you mean `fine`"):
        why(lambda: protocol, "fin")
    why(lambda: protocol, "fine")
