"""Paxos, Multi-Paxos and what they refine: state counts, properties, rules that matter, and the
refinement on every step.
"""

from collections.abc import Callable
from typing import Any

import pytest

from ionian import check
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.abstract.consensus_log import ConsensusLog
from ionian.spec.abstract.voting import Voting
from ionian.spec.language import Protocol, Scope
from ionian.spec.paxos import Paxos
from ionian.spec.paxos_family.flexible_paxos import FlexiblePaxos
from ionian.spec.paxos_family.multi_paxos import MultiPaxos
from ionian.spec.quorums import explicit, weighted

SMALL = Scope(acceptor=3, ballot=2, value=2)
TINY = Scope(acceptor=2, ballot=2, value=2)
ONE_SLOT = Scope(acceptor=3, ballot=2, slot=1, value=2)
TWO_SLOTS = Scope(acceptor=2, ballot=2, slot=2, value=1)

Explore = Callable[[Protocol], Any]


@pytest.mark.parametrize(
    ("protocol", "distinct", "generated", "depth"),
    [
        (Consensus(Scope(value=3)), 4, 3, 1),
        pytest.param(Voting(SMALL), 599, 2_835, 10, marks=pytest.mark.slow),
        # TLC finds as many distinct states of Lamport's Paxos.tla.
        pytest.param(Paxos(SMALL), 3_921, 23_466, 16, marks=pytest.mark.slow),
        (ConsensusLog(Scope(slot=2, value=2)), 9, 12, 2),
        (MultiPaxos(TWO_SLOTS), 841, 4_950, 18),
    ],
    ids=["Consensus", "Voting", "Paxos", "ConsensusLog", "MultiPaxos"],
)
def test_counts(
    explore: Explore, protocol: Protocol, distinct: int, generated: int, depth: int
) -> None:
    found = explore(protocol)
    assert (len(found.states), found.generated, found.depth, found.violated) == (
        distinct,
        generated,
        depth,
        "",
    )


@pytest.mark.slow
def test_flexible_paxos_with_two_of_three_in_both_phases_has_the_counts_of_paxos() -> None:
    found = check(FlexiblePaxos(SMALL))
    assert (found.distinct_states, found.generated_states, found.depth) == (3_921, 23_466, 16)
    assert found.verdict == "holds"


SHARED_RULES = "report the highest vote", "adopt the value of the highest vote", "keep the promise"
REMOVALS = [
    (Consensus, Scope(value=2), "choose only once", "agreement", 2),
    (Voting, SMALL, "keep the promise", "agreement", 6),
    (Voting, SMALL, "one value per ballot", "one_value_per_ballot", 4),
    (Voting, SMALL, "vote only where it is safe", "agreement", 4),
    (Paxos, SMALL, "promises from a quorum", "agreement", 6),
    (ConsensusLog, Scope(slot=1, value=2), "choose only once in a slot", "stability", 2),
    (MultiPaxos, ONE_SLOT, "one value per ballot and slot", "agreement", 9),
    (MultiPaxos, ONE_SLOT, "promises from a quorum", "agreement", 6),
]
DEEP_REMOVALS = [
    # `ionian break paxos` finds those of Paxos as well.
    (Paxos, SMALL, "one value per ballot", "agreement", 9),
    *((Paxos, SMALL, rule, "agreement", 12) for rule in SHARED_RULES),
    *((MultiPaxos, ONE_SLOT, rule, "agreement", 12) for rule in SHARED_RULES),
]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("protocol", "scope", "rule", "violated", "length"),
    [*REMOVALS, *(pytest.param(*case, marks=pytest.mark.long) for case in DEEP_REMOVALS)],
)
def test_without_a_rule_a_property_fails(
    explore: Explore, protocol: type[Protocol], scope: Scope, rule: str, violated: str, length: int
) -> None:
    found = explore(protocol(scope, without=(rule,)))
    assert (found.violated, found.depth) == (violated, length)


@pytest.mark.parametrize("protocol", [Consensus, Voting, Paxos, ConsensusLog, MultiPaxos])
def test_every_rule_is_tested(protocol: type[Protocol]) -> None:
    tested = {rule for spec, _, rule, *_ in (*REMOVALS, *DEEP_REMOVALS) if spec is protocol}
    assert tested == {name for _, name in protocol().ir.rules}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("protocol", "scope", "abstract_states"),
    [(Voting, SMALL, 3), (Paxos, TINY, 57), (MultiPaxos, TWO_SLOTS, 4)],
)
def test_every_step_refines_a_step_or_nothing(
    explore: Explore, protocol: type[Protocol], scope: Scope, abstract_states: int
) -> None:
    lower = protocol(scope)
    (refinement,) = lower.ir.refinements
    target: Any = refinement.target
    upper: Protocol = target(Scope(**{name: scope.sizes[name] for name in target.sort_names()}))
    abstract = {state: lower.mapped(refinement, state) for state in explore(lower).states}
    assert {abstract[state] for state in lower.initial_states()} <= set(upper.initial_states())
    allowed = {
        before: {before} | {after for _, after in upper.successors(before)}
        for before in set(abstract.values())
    }
    assert len(allowed) == abstract_states
    for state, before in abstract.items():
        for _, after in lower.successors(state):
            assert abstract[after] in allowed[before]


@pytest.mark.parametrize(
    "protocol",
    [
        Consensus(Scope(value=2)),
        Voting(TINY),
        Paxos(TINY),
        ConsensusLog(Scope(slot=2, value=1)),
        MultiPaxos(TWO_SLOTS),
    ],
    ids=lambda protocol: type(protocol).__name__,
)
def test_every_witness_is_reached(explore: Explore, protocol: Protocol) -> None:
    states = explore(protocol).states
    assert protocol.ir.of_kind("witness")
    for witness in protocol.ir.of_kind("witness"):
        assert any(protocol.holds(witness, state) for state in states), witness.name


def test_two_quorums_without_a_common_member_choose_two_values(explore: Explore) -> None:
    found = explore(Paxos(TINY, quorums={"acceptor": explicit([1], [2])}))
    assert (found.violated, found.depth) == ("agreement", 8)


def test_weighted_quorums_agree(explore: Explore) -> None:
    assert explore(Paxos(TINY, quorums={"acceptor": weighted([2, 1])})).violated == ""
