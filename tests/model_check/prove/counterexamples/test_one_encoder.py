"""`prove`, `why` and lemma inference agree on what violates an obligation."""

import pytest

from ionian import Scope
from ionian.model_check.infer_lemmas.scopes.induction import Counterexample, Induction
from ionian.model_check.infer_lemmas.scopes.instance import Instance
from ionian.model_check.prove.counterexamples.cti_records import Question
from ionian.model_check.prove.counterexamples.cti_search import StepSearch, search_scopes
from ionian.model_check.prove.counterexamples.finite_models import SmallClusters
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import Obligation

SPEC = """
from ionian import *

class Term(Ordered): ...

class Falling(Protocol):
    default_scope = Scope(term=5, f=2)
    f: Constant
    term: Term
    count: History[Term]

    def init(self) -> None:
        self.term = Term(0)
        self.count = Term(0)

    @action
    def fall(self) -> None:
        {effect}

    @action_property
    def falls(self, after: "Falling") -> bool:
        return {claim}

    @witness
    def high(self) -> bool:
        return self.term == Term(4)
"""
RESET, FALL = "self.term = Term(0)", "self.term = self.term - 1"
TRUE, PARTIAL = "after.term <= self.term", "self.term - 1 < self.term"


def violated(spec):
    """The goals that each of the three searches finds a step against."""
    cluster = spec(Scope(**search_scopes(spec)[0]))
    clusters, search = SmallClusters(spec, frozenset()), StepSearch(cluster)
    induction = Induction(Instance(cluster, []))
    searches = (
        lambda goal: clusters.find(Obligation("fall", goal), 600),
        lambda goal: search.find(Question(Obligation("fall", goal)), [], plain=False),
        lambda goal: isinstance(induction.check(goal, []), Counterexample),
    )
    return [list(filter(finds, ["falls", DEFINED])) for finds in searches]


@pytest.mark.parametrize(
    ("effect", "claim", "goals"),
    [
        (RESET, TRUE, []),
        (RESET, "after.term < self.term", ["falls"]),
        (FALL, TRUE, [DEFINED]),
        (RESET, PARTIAL, [DEFINED]),
    ],
)
def test_a_goal_is_false_or_has_no_value(load_spec, effect, claim, goals):
    assert violated(load_spec(SPEC.format(effect=effect, claim=claim)).Falling) == [goals] * 3


def test_history_beyond_the_scope_only_explains_an_open_obligation(load_spec):
    spec = load_spec(SPEC.format(effect="self.count += 1", claim=TRUE)).Falling
    assert violated(spec) == [[DEFINED], [], []]
