"""The proof that a check runs: all safety properties, up to the first open obligation.

Unlike `proof.py`, it explains no failure, and lets CPython search nothing. The check's own
searches are the cross-check, and they show that the spec has initial states and takes steps.
"""

from collections.abc import Callable, Collection
from functools import partial

from ionian.model_check.checking.proof_outcome import ProofOutcome
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.prove.hints.related_lemmas import related_lemmas
from ionian.model_check.prove.preparation.optional_parts import provable_part, whole_of
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    LEMMAS_ARE_DEFINED,
    Obligation,
    obligations_of,
)
from ionian.model_check.prove.result import Origin, axioms_of, scope_of
from ionian.model_check.prove.solving.cache import Caching
from ionian.model_check.prove.solving.processes import Task, first_open
from ionian.model_check.prove.solving.prover import Limits
from ionian.model_check.shared.verdicts.same_spec import check_same_spec, replaced_lemmas
from ionian.platforms.workers import lacked_memory
from ionian.spec.language import Protocol

TIMEOUT = 2.0
"""The nominal seconds of each query. They suffice for every shipped proof."""


def prove_briefly(
    spec: type[Protocol],
    load: Callable[[], type[Protocol]],
    without: Collection[str],
    *,
    jobs: int,
    memory: int | None,
    poll: Callable[[int, int], None],
) -> ProofOutcome:
    """Prove a spec with the lemmas of the class that `load` returns.

    `poll` receives the numbers of discharged and of all obligations. Raises SpecError if that class
    is another spec or the prover cannot take it, and MemoryError if a solver runs out of memory.
    """
    load = partial(provable_part, load)
    proof = load()
    check_same_spec(spec.ir, whole_of(proof).ir)
    check_provable(proof)
    hints = read_hints(proof)
    mappings = {mapping.name for mapping in proof.ir.refinements}

    def rank(obligation: Obligation) -> tuple[bool, bool, float]:
        # An undefined lemma makes all else meaningless. New and cheap ones then fail soonest.
        seconds = hints[obligation].seconds if obligation in hints else 0.0
        return obligation != LEMMAS_ARE_DEFINED, obligation.lemma != DEFINED, seconds

    wanted = sorted(
        (each for each in obligations_of(proof) if each.lemma not in mappings), key=rank
    )
    removed = frozenset(rule for rule, _ in proof.ir.rules if rule in without)
    limits = Limits(TIMEOUT, memory=memory)
    caching = Caching.for_user(fresh=False)
    task = Task(load, removed, hints, limits, related_lemmas(proof, hints), caching)
    found = first_open(task, wanted, jobs, lambda discharged: poll(discharged, len(wanted)))
    if found is None:
        return _proved(spec, proof, removed, {each.lemma for each in wanted})
    if lacked_memory(found.reason):
        raise MemoryError(found.reason)
    return ProofOutcome(open=found.obligation.label)


def _proved(
    spec: type[Protocol], proof: type[Protocol], removed: frozenset[str], shown: Collection[str]
) -> ProofOutcome:
    replaced = replaced_lemmas(spec.ir, whole_of(proof).ir)
    same = (each for each in spec.ir.safety_properties if each not in replaced)
    # The sizes already name the guards of `init`, and the order of a sort is true in every scope.
    origins = (Origin.QUORUMS, Origin.RESTS_ON)
    switches = dict(proof.ir.switches)
    return ProofOutcome(
        properties=tuple(each.name for each in same if each.name in shown),
        sizes=scope_of(proof, removed),
        assumed=tuple(each.text for each in axioms_of(proof, removed) if each.origin in origins),
        switched_off=tuple(name for name, _ in spec.ir.switches if name not in switches),
    )
