"""A proof says when its history could stop a step of the spec."""

import pytest

from model_check.prove.proof import assumptions

SPEC = """
from ionian import History, Ordered, Protocol, Set, action

class Client(Ordered): pass

class Lock(Protocol):
    served: Set[Client]

    def init(self) -> None:
        self.served = Set()

    @action
    def grant(self, c: Client) -> None:
        self.served |= {c}

class Proof(Lock):
    seen: History[Client]

    def init(self) -> None:
        super().init()
        self.seen = Client(0)

    @action
    def grant(self, c: Client) -> None:
        super().grant(c)
        self.seen = VALUE

class Further(Proof): pass
"""


@pytest.mark.parametrize(("value", "is_named"), [("c + 1", True), ("c", False)])
def test_a_sort_in_which_only_history_counts_is_assumed_to_be_endless(load_spec, value, is_named):
    module = load_spec(SPEC.replace("VALUE", value))
    for proof in (module.Proof, module.Further):
        assert ("Client has no greatest element" in "; ".join(assumptions(proof))) == is_named
