"""`ionian prove SPEC --suggest`: find the lemmas that a proof lacks."""

import time

from ionian.model_check.prove.solving.prover import Limits
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.platforms.progress import live_line
from ionian.proofs import find_proof
from ionian.report.shared.printing import console


def suggest_lemmas(
    spec: str, candidates: str | None, limits: Limits, max_time: float | None, stats: bool
) -> int:
    """Search, print the result, and return the exit status."""
    # A plain proof does not wait for these.
    from ionian.model_check.infer_lemmas.inference import MAX_SECONDS, infer  # noqa: PLC0415  # slow to load
    from ionian.report.proofs.inference import print_inference  # noqa: PLC0415  # slow to load

    end = time.monotonic() + (max_time or MAX_SECONDS)
    protocol = find_proof(spec)
    guesses = None if candidates is None else find_protocol(candidates)
    with live_line(console(stderr=True), "looking for lemmas") as show:
        seconds = end - time.monotonic()
        found = infer(protocol, guesses, limits=limits, max_seconds=seconds, progress=show)
    print_inference(console(), found, stats)
    return EXIT_STATUS[found.verdict]
