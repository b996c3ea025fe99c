"""Multi-Paxos with one slot, and with leases. `../test_paxos.py` has its counts and other rules."""

from collections.abc import Callable
from typing import Any

import pytest

from ionian import check
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.spec.language import Protocol, Scope
from ionian.spec.paxos import Paxos
from ionian.spec.paxos_family.multi_paxos import MultiPaxos

Explore = Callable[[Protocol], Any]


def test_with_one_slot_it_is_single_decree_paxos(explore: Explore) -> None:
    scope = Scope(acceptor=2, ballot=2, value=2)
    single, multi = explore(Paxos(scope)), explore(MultiPaxos(scope.replace(slot=1)))
    assert (len(multi.states), multi.generated, multi.depth) == (
        len(single.states),
        single.generated,
        single.depth,
    )


ONE_VOTER = Scope(acceptor=1, ballot=2, slot=1, value=1, leases=1)


def test_with_leases_a_successor_reads_locally(explore: Explore) -> None:
    protocol = MultiPaxos(ONE_VOTER)
    found = explore(protocol)
    assert (len(found.states), found.violated) == (374, "")
    for witness in protocol.ir.of_kind("witness"):
        assert any(protocol.holds(witness, state) for state in found.states), witness.name


@pytest.mark.slow
@pytest.mark.parametrize(
    "rule", sorted(dict(MultiPaxos.ir.rules).keys() - dict(MultiPaxos().ir.rules).keys())
)
def test_the_scope_with_leases_shows_each_of_their_rules(rule: str) -> None:
    entry = ScopeList.of(MultiPaxos).showing([rule])
    assert check(MultiPaxos(entry.scope, without=(rule,)), symmetry=True).verdict == "violated"
