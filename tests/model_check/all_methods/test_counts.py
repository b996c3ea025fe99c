"""What `prove` shows about counts is true in every search of one to seven nodes.

The solver is asked directly, so that the cross-check cannot hide a false proof.
"""

import itertools
from collections import Counter

import pytest
import z3

from ionian import Scope
from ionian.language.scope_bounds.conditions import TRUE
from ionian.model_check.prove import result
from ionian.model_check.prove.encoding.thresholds import count_formulas, facts
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.prove.encoding.thresholds.recognizer import Threshold
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof_obligations import obligations
from ionian.model_check.prove.solving.prover import Limits, Prover
from tests.model_check.all_methods.counting_specs import counting_spec
from tests.seeds import shifted

pytestmark = pytest.mark.slow

NODES, FAULTS = range(1, 8), range(3)
SECONDS = 0.1
FIXED_SEEDS = (0, 2, 100)
FALSE_CLAIMS = {}
"""By the seed and the system of quorums. The mutants do not change them."""


def only_everyone(size):
    """A system of quorums other than majorities."""
    return (frozenset(range(size)),)


def up_to_renaming(state, nodes):
    rows = (
        (
            n in state["faulty"],
            *sorted((str(m.value), m.again) for m in state["votes"] if m.node == n),
        )
        for n in nodes
    )
    return frozenset(Counter(rows).items()), state["decided"]


def reachable(protocol, node):
    """One state of each class of states that differ only in the names of nodes."""
    waiting, seen = protocol.initial_states(), set()
    nodes = list(node)  # in the scope that has just become active
    while waiting:
        state = waiting.pop()
        if (key := up_to_renaming(state, nodes)) not in seen:
            seen.add(key)
            yield state
            waiting += [after for _, after in protocol.successors(state) if after != state]


def false_claims(module, system):
    """The claims and lemmas that fail in some search, each with the first scope."""
    found, options = {}, {"quorums": {"node": system}} if system else {}
    for nodes, f in itertools.product(NODES, FAULTS):
        protocol = module.Voting(Scope(node=nodes, value=2, f=f), **options)
        for state in reachable(protocol, module.Node):
            for claim in protocol.ir.safety_properties:
                if claim.name not in found and not protocol.holds(claim, state):
                    found[claim.name] = protocol.scope
    return found


def proved_claims(spec):
    """The lemmas if they are inductive, and the claims that follow from them."""
    check_provable(spec)
    prover = Prover(spec, frozenset(), Limits())
    encoding, lemmas = prover.encoding, [p.name for p in spec.ir.properties if p.topic]

    def is_proved(obligation, seconds):
        support = () if obligation.action == obligations.INITIATION else tuple(lemmas)
        queries = encoding.queries(obligation)
        return all(prover.check(query, support, seconds) == z3.unsat for query in queries)

    def is_inductive(name):
        return all(is_proved(o, 10 * SECONDS) for o in encoding.obligations if o.lemma == name)

    assert all(map(is_inductive, encoding.arithmetic))
    # Nothing is known about a count of messages once a sender has two. That lemma is the last.
    while lemmas and not all(map(is_inductive, reversed(lemmas))):
        lemmas.pop()
    claims = (p.name for p in spec.ir.properties if not p.topic)
    implied = (obligations.Obligation(obligations.IMPLICATION, name) for name in claims)
    return {*lemmas, *(each.lemma for each in implied if is_proved(each, SECONDS))}


def compare(seed, load_spec):
    """The false claims that are proved, the true ones that are, and all true ones."""
    written = counting_spec(seed)
    module = load_spec(written.text)
    spec = provable_part(lambda: module.Voting)
    proved, false = proved_claims(spec), {}
    is_for_any_quorums = "any two quorums of Node intersect" in result.assumptions(spec)
    for system in (None, only_everyone) if is_for_any_quorums else (None,):
        if (seed, system) not in FALSE_CLAIMS:
            FALSE_CLAIMS[seed, system] = false_claims(module, system)
        false |= FALSE_CLAIMS[seed, system]
    wrong = [f"seed {seed}: {name} is false in {false[name]}" for name in proved & false.keys()]
    true = written.claims.keys() - false.keys()
    return wrong, len(proved & true), len(true)


def assert_agree(seeds, load_spec):
    wrong, proved, true = zip(*(compare(seed, load_spec) for seed in seeds), strict=True)
    assert not any(wrong), wrong
    # A claim may also hold only up to seven nodes, or need a further lemma.
    assert sum(proved) > 0.8 * sum(true) > 0


def test_the_fixed_seeds(load_spec):
    assert_agree(FIXED_SEEDS, load_spec)


@pytest.mark.long
@pytest.mark.parametrize("batch", range(2))
def test_new_seeds(batch, load_spec):
    first = shifted(1000 + 20 * batch)
    assert_agree(range(first, first + 20), load_spec)


def some_set_always_passes(patch):
    patch.setattr(Threshold, "is_passable", TRUE)


def every_set_has_a_member(patch):
    def axioms(universe):
        singles = (t for t in inventory_of(universe.protocol).thresholds if not t.counts[1:])
        members = (facts.Fact(t.sort, (t,), (facts.Has(((0,),)),)) for t in singles)
        return [*count_formulas.threshold_axioms(universe), *(f.axiom(universe) for f in members)]

    patch.setattr(obligations, "threshold_axioms", axioms)


def messages_count_as_their_senders(patch):
    patch.setattr(count_formulas.CountFormulas, "_unknown", lambda *_: z3.BoolVal(False))


def the_rule_for_messages_is_an_equivalence(patch):
    patch.setattr(count_formulas.CountFormulas, "_unknown", lambda *_: z3.BoolVal(True))


def the_verdict_hides_that_quorums_are_majorities(patch):
    stated = result.quorum_axioms
    patch.setattr(result, "quorum_axioms", lambda spec, called, _: stated(spec, called))


MUTANTS = {
    some_set_always_passes: 100,
    every_set_has_a_member: 2,
    messages_count_as_their_senders: 100,
    the_rule_for_messages_is_an_equivalence: 100,
    the_verdict_hides_that_quorums_are_majorities: 0,
}
"""Each with a seed that catches it."""


@pytest.mark.parametrize("mutant", MUTANTS)
def test_the_comparison_catches_each_trap(mutant, load_spec, monkeypatch):
    assert MUTANTS[mutant] in FIXED_SEEDS
    mutant(monkeypatch)
    wrong, _, _ = compare(MUTANTS[mutant], load_spec)
    assert wrong
