"""A proof needs no `order`: the default is the one that the shipped proofs chose."""

import pytest

from ionian.model_check.prove.encoding.sort_order import default_order
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof_obligations.obligations import obligations_of
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.proofs import shipped_proof

LOGS = """
from ionian import Map, Position, Protocol, Scope, Seq, Sort, action, invariant

class Index(Position): ...
class Shard(Sort): ...
class Value(Sort): ...

class Logs(Protocol):
    default_scope = Scope(index=2, shard=2, value=2)
    log: Map[Shard, Seq[Index, Value]]
    known: Map[Shard, Index]

    def init(self) -> None:
        self.log = Map({s: Seq.empty(Index) for s in Shard})
        self.known = Map({s: Index(0) for s in Shard})

    @action
    def add(self, s: Shard, v: Value) -> None:
        self.known[s] = self.log[s].last
        self.log[s] = self.log[s].append(v)

    @invariant
    def within(self) -> bool:
        return all(self.known[s] <= self.log[s].last for s in Shard)
"""


@pytest.mark.parametrize("name", ["voting", "paxos", "raft"])
def test_the_default_is_the_order_of_the_shipped_proof(name):
    proof = shipped_proof(name)
    assert tuple(sort.cls for sort in default_order(proof.ir)) == proof.order


def test_a_spec_without_an_order_is_proved(load_spec):
    logs = load_spec(LOGS).Logs
    check_provable(logs)
    assert [sort.name for sort in default_order(logs.ir)] == ["Shard", "Index", "Value"]
    prover = Prover(logs, frozenset(), Limits())
    assert {prover.discharge(o).result for o in obligations_of(logs)} == {"unsat"}
