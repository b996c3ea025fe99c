"""The small clusters of a proof fit whatever the spec names."""

import pytest

from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.result import scope_of
from ionian.model_check.prove.solving.prover import Limits, Prover

SPEC = """
from ionian import *

class Term(Ordered): ...

class Rising(Protocol):
    default_scope = Scope(term=5, f=2)
    f: Constant
    term: Term

    def init(self) -> None:
        self.term = Term(0)

    @action
    def rise(self) -> None:
        self.term = self.term + 1

    @invariant
    def stays(self) -> bool:
        return self.term == Term(0)

    @witness
    def high(self) -> bool:
        return {high}
"""
FLAG = """
from ionian import *

class Flag(Protocol):
    up: bool

    def init(self) -> None:
        self.up = False

    @action
    def lift(self) -> None:
        self.up = True
"""


@pytest.mark.parametrize(
    "high", ["self.term == Term(4)", "self.term == Term(self.f)", "int(self.term) > self.f"]
)
def test_a_witness_does_not_hide_a_counterexample(load_spec, high):
    prover = Prover(load_spec(SPEC.format(high=high)).Rising, frozenset(), Limits())
    assert prover.discharge(Obligation("rise", "stays")).counterexample is not None


def test_a_spec_without_sorts_is_proved_for_its_states(load_spec):
    assert scope_of(load_spec(FLAG).Flag) == "all reachable states"
