"""No name that a spec chooses hides an obligation, means something else to Z3, or changes the spec
unnoticed.
"""

import pytest

from ionian import SpecError, prove
from ionian.model_check.prove import proof
from ionian.model_check.shared.verdicts.redefined import redefinitions
from ionian.proofs import SHIPPED, shipped_proof

SPEC = """
import z3
from ionian.spec.language import *

class Node(Sort): pass
class Count(Ordered): pass
{before}
class {name}(Protocol):
    order = ({sorts}Node, Count)
    CAREFUL = False
    bad: bool
    {variable}

    def init(self) -> None:
        self.bad = False
        {start}

    @action
    def go(self, a: Node, c: Count, q: Quorum[Node], r: Quorum[Node]) -> None:
        require({guard})
        self.bad = True

    @invariant
    def good(self) -> bool:
        return {good}
{members}
"""


def text(guard="True", good="not self.bad", name="P", **parts):
    empty = dict.fromkeys(("before", "sorts", "variable", "start", "members"), "")
    return SPEC.format(guard=guard, good=good, name=name, **empty | parts)


ALWAYS = "def {}():\n    return z3.BoolVal(True)"
MAPPING = """
    side_conditions = (image,)

    @refines(Abstract)
    def image(self) -> Abstract:
        return Abstract.state_of(bad=self.bad)
"""
SHRINKING = """
    counting_facts = ("few_is_monotone",)

    def few(self, k: Voters, s: Set[Node]) -> bool:
        return len(s & k.voters) < 1

    def few_is_monotone(self, k: Voters) -> bool:
        return k.voters <= k.voters
"""
ABSTRACT = text("False", name="Abstract")
OPEN = {
    "a variable named like the order": (
        text(
            "not self.le_Count[c, c]",
            variable="le_Count: Map[tuple[Count, Count], bool]",
            start="self.le_Count = Map({(x, y): False for x in Count for y in Count})",
        ),
        "good",
    ),
    "a sort named like the quorums": (
        text(
            "q != r and all(u == v for u in Quorum_Node for v in Quorum_Node)",
            before="class Quorum_Node(Sort): pass",
            sorts="Quorum_Node, ",
            members="    default_scope = Scope(node=3, count=1, quorum_node=1)",
        ),
        "good",
    ),
    "a fact named like a monotonicity": (
        text(
            "self.few(self.k, Set()) and not self.few(self.k, Set({a}))",
            before="@configuration\nclass Voters:\n    voters: Set[Node]",
            variable="k: Voters",
            start="self.k = Voters(Set(Node))",
            members=SHRINKING,
        ),
        "few_is_monotone#2",
    ),
    "two side conditions of one name": (
        text(
            "False",
            members="    side_conditions = (lambda: z3.Real('x') > 0, lambda: z3.BoolVal(True))",
        ),
        "<lambda>",
    ),
    "a side condition named like a mapping": (
        ABSTRACT
        + text(good="True", before=ALWAYS.format("image"), members=MAPPING).partition(
            "Count(Ordered): pass"
        )[2],
        "image",
    ),
    "a side condition named `defined`": (
        text(
            "c - 1 >= 0",
            "True",
            before=ALWAYS.format("defined"),
            members="    side_conditions = (defined,)",
        ),
        "defined",
    ),
}
LEMMA = "\n    @lemma('any')\n    def {}(self) -> bool:\n        return True\n"
BASE = text(
    "self.may() and not self.CAREFUL",
    name="Base",
    members="\n    def may(self) -> bool:\n        return True",
)
CHANGES = {
    "good": "class P(Base):\n    def good(self) -> bool:\n        return True\n"
    + LEMMA.format("other"),
    "may": "class P(Base):\n    def may(self) -> bool:\n        return False\n"
    + LEMMA.format("other"),
    "CAREFUL": "class P(Base):\n    CAREFUL = True\n" + LEMMA.format("other"),
    "go": "class P(Base, variant=True):\n    @action\n    def go(self) -> None:\n        pass\n"
    + LEMMA.format("other"),
}


@pytest.fixture
def quickly(load_spec, monkeypatch):
    monkeypatch.setattr(proof, "EFFORT", 1_000)
    return lambda spec: prove(load_spec(spec).P, timeout=2)


@pytest.mark.slow
@pytest.mark.parametrize("case", OPEN)
def test_the_solver_leaves_a_false_claim_open(quickly, case):
    spec, lemma = OPEN[case]
    assert [found.lemma for found in quickly(spec).open] == [lemma]


@pytest.mark.parametrize("name", CHANGES)
def test_the_report_says_that_a_proof_changes_its_spec(quickly, name):
    result = quickly(BASE + CHANGES[name])
    assert result.verdict == ("proved" if name == "go" else "inconclusive")  # `go` is a variant's
    said = (
        "not a proof of Base: this class changes" if name == "go" else "whose members it replaces:"
    )
    assert f"{said} {name}" in " ".join(result.report.split())


@pytest.mark.slow
@pytest.mark.parametrize("name", SHIPPED)
def test_no_shipped_proof_changes_its_spec(name):
    assert redefinitions(shipped_proof(name)) is None


def test_all_subsets_are_refused_with_their_place(quickly):
    with pytest.raises(SpecError, match=r"\.py:\d+:\d+: `prove` cannot translate `subsets` for"):
        quickly(text("any(a in s for s in subsets(Node))"))
    abstract = ABSTRACT.replace("a: Node", "a: Set[Node]")
    lower = text(before=ALWAYS.format("image"), members=MAPPING).partition("Count(Ordered): pass")[
        2
    ]
    with pytest.raises(
        SpecError, match=r"\.py:\d+:\d+: `prove` cannot translate the refinement of .* that chooses"
    ):
        quickly(abstract + lower)
