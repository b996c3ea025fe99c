"""Random protocols: what the prover claims for clusters of any size must hold in every state of a
small one.

CPython looks for evidence: an action that meets an expression without a value, or leads from a
state that satisfies all invariants to one that does not. The obligation that says otherwise must
stay open.
"""

import random
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import z3
from agreement import UNDEFINED, agree_folded, steps, value_of
from differential import random_state
from random_protocols import Generator
from random_updates import Updates
from structure_agreement import Agreement

from ionian.model_check.bounded.values import MASK_LIMIT
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    Obligation,
)
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.spec.language import Protocol, Scope, SpecError, State
from tests.spec_files import load

SECONDS = 0.5
"""The time for each query. Without an answer, the prover claims nothing."""
REACHED, DRAWN = 10, 20
"""The numbers of states: reached in a random walk, and drawn at random."""

Claims = frozenset[Obligation]
"""Obligations of which at least one must be open."""


def claims_in(protocol: Protocol, action: str, state: State) -> Iterator[Claims]:
    """What a state after an action, or an initial state, shows to be false."""
    invariants = protocol.ir.of_kind("invariant")
    for prop in invariants:
        value = value_of(protocol, prop, state, None)
        if value is False:
            yield frozenset({Obligation(action, prop.name)})
        elif value == UNDEFINED:
            # In logic, every property has some value. So the prover may also say that an invariant
            # fails.
            yield frozenset(
                {
                    Obligation(IMPLICATION, DEFINED),
                    *(Obligation(action, p.name) for p in invariants),
                }
            )


def false_claims(protocol: Protocol, chance: random.Random) -> set[Claims]:
    """All that some reachable and some random states show to be false."""
    found = {
        claims
        for state in protocol.initial_states()
        for claims in claims_in(protocol, INITIATION, state)
    }
    state = protocol.initial_states()[0]
    for number in range(REACHED + DRAWN):
        after = steps(protocol, state)
        if all(
            value_of(protocol, p, state, None) is True for p in protocol.ir.of_kind("invariant")
        ):
            for step, reached in after.items():
                if not isinstance(reached, State):
                    found.add(frozenset({Obligation(step.action, DEFINED)}))
                    continue
                found |= {*claims_in(protocol, step.action, reached)}
                for prop in protocol.ir.of_kind("action_property"):
                    if (value := value_of(protocol, prop, state, reached)) is not True:
                        found.add(
                            frozenset(
                                {
                                    Obligation(
                                        step.action, DEFINED if value == UNDEFINED else prop.name
                                    )
                                }
                            )
                        )
        ways = [
            reached for reached in after.values() if isinstance(reached, State) and reached != state
        ]
        state = chance.choice(ways) if ways and number < REACHED else random_state(protocol, chance)
    return found


def is_proved(prover: Prover, obligation: Obligation) -> bool:
    """Whether the solver refutes each query of an obligation with all lemmas."""
    support = prover.everything(obligation)
    return all(
        prover.check(query, support, SECONDS) == z3.unsat
        for query in prover.encoding.queries(obligation)
    )


def compare(chance: random.Random, folder: Path, seen: Counter[str]) -> None:
    """Compare the prover with CPython on a random protocol.

    `seen` counts the evidence. AssertionError if the prover claims what is false.
    """
    try:
        cls: type[Protocol] = load(Generator(chance, loose=True).protocol(), folder).P
        # The positions of a sequence must come last.
        cls.order = tuple(
            sorted((sort.cls for sort in cls.ir.sorts), key=lambda c: c.__name__ == "Index")
        )
        prover = Prover(cls, frozenset(), Limits())
    except SpecError:
        return  # the language, or the logic, has no form for the protocol
    for claims in sorted(
        false_claims(cls(Scope(**dict.fromkeys(cls.sort_names(), 2))), chance), key=str
    ):
        try:
            assert not all(is_proved(prover, obligation) for obligation in claims), (
                f"the prover claims {claims}, and CPython finds it false"
            )
        except SpecError:
            continue  # as above
        seen[
            "undefined" if any(obligation.lemma == DEFINED for obligation in claims) else "violated"
        ] += 1


def compare_steps(chance: random.Random, folder: Path) -> bool:
    """Compare each successor in formulas, in circuits and under CPython.

    A random invariant seldom notices a wrong one. False if the protocol is refused.
    """
    text = Updates(chance).protocol()
    try:
        protocol = load(text, folder).P(Scope(node=2))
        agreement = Agreement(type(protocol))
    except SpecError:
        return False
    assert not agreement.first_states(protocol, chance), text
    for state in (random_state(protocol, chance) for _ in range(4)):
        assert not agreement.steps(protocol, state, chance), text
        agree_folded(protocol, state, MASK_LIMIT)
    return True
