"""`ionian prove SPEC --suggest`: repair an inherited proof, or find the lemmas of a new one.

A plain proof does not wait for this module, which is slow to load.
"""

import time

from ionian.model_check.infer_lemmas.candidates.filtering import class_of_candidates
from ionian.model_check.infer_lemmas.inference import MAX_SECONDS, infer
from ionian.model_check.infer_lemmas.limits import is_too_large
from ionian.model_check.infer_lemmas.repairing import Repair, repair
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.solving.cache import Caching
from ionian.model_check.prove.solving.prover import Limits
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.model_check.shared.words.wording import abridged, listed
from ionian.platforms.progress import announce, live_line
from ionian.proofs import find_proof
from ionian.report.proofs.inference import print_inference
from ionian.report.proofs.repair import print_repair
from ionian.report.shared.printing import console
from ionian.shipped_proofs.of_a_spec import has_lemmas
from ionian.shipped_proofs.repairs import inherited_by
from ionian.spec.language import Protocol


def suggest_lemmas(
    spec: str,
    candidates: str | None,
    limits: Limits,
    *,
    max_time: float | None,
    caching: Caching,
    stats: bool,
) -> int:
    """Search, print the result, and return the exit status."""
    end = time.monotonic() + (max_time or MAX_SECONDS)
    protocol = find_proof(spec)
    guesses = None if candidates is None else find_protocol(candidates)
    repaired: Repair | None = None
    found = None
    with live_line(console(stderr=True), "looking for lemmas") as show:
        if inherited := inherited_by(spec, guesses):
            class_of_candidates(protocol, guesses)  # raises if they are for another spec
            repaired = repair(
                find_protocol(spec),
                inherited,
                limits=limits,
                max_seconds=end - time.monotonic(),
                caching=caching,
                progress=show,
            )
        if repaired is None or _may_start_again(repaired, protocol, guesses):
            if repaired is not None:
                announce(_before_starting_again(repaired))
            seconds = end - time.monotonic()
            found = infer(protocol, guesses, limits=limits, max_seconds=seconds, progress=show)
    if repaired is not None and (found is None or found.verdict not in ("proved", "violated")):
        print_repair(console(), repaired, spec, stats)
        return EXIT_STATUS[repaired.verdict]
    assert found is not None
    print_inference(console(), found, stats)
    return EXIT_STATUS[found.verdict]


def _before_starting_again(found: Repair) -> str:
    """That search may take minutes, so the user first learns what the repair has left."""
    left = [*found.unproved, *(each.obligation.label for each in found.left)]
    return f"not repaired: {listed(abridged(left, 2))}; trying a whole new proof, which Ctrl-C ends"


def _may_start_again(found: Repair, spec: type[Protocol], guesses: type[Protocol] | None) -> bool:
    """Whether the search for a whole new proof may succeed where the repair has not."""
    invariants = {each.name for each in spec.ir.safety_properties}
    if found.cross_check is not None or found.is_cut_short:
        return False
    if any(each.topic and each.name in found.refuted for each in spec.ir.safety_properties):
        return False  # that search only adds lemmas
    if found.proof is not None and invariants.isdisjoint(found.unproved):
        return False
    return bool(guesses) or has_lemmas(spec) or not is_too_large(provable_part(lambda: spec))
