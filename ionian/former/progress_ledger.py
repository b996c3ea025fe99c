"""`python -m ionian.generate.progress_ledger`: like `liveness_hints`, with former file names."""

from __future__ import annotations

from copy import copy
from functools import partial
from pathlib import Path

from ionian.former import ledger
from ionian.generate import liveness_hints
from ionian.model_check.prove.record_files import record_of
from ionian.model_check.prove_liveness.proof_hints import FORMER_ENDING, hints_file_of
from ionian.spec.language import Protocol


def ledger_of(spec: type[Protocol]) -> Path:
    """The file that the prover reads, if it exists. Otherwise the former name."""
    file = hints_file_of(spec)
    return file if file.exists() else record_of(spec, FORMER_ENDING)


record_claims = partial(liveness_hints.record_claims, file_of=ledger_of)
record_lemmas = partial(liveness_hints.record_lemmas, file_of=ledger.ledger_of)

main = copy(liveness_hints.main)
assert main.callback is not None
main.callback = partial(main.callback, claims_file_of=ledger_of, lemmas_file_of=ledger.ledger_of)

if __name__ == "__main__":
    main()
