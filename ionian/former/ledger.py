"""`python -m ionian.generate.ledger`: like `proof_hints`, but a new file is `X.ledger.json`."""

from __future__ import annotations

from copy import copy
from functools import partial
from pathlib import Path

from ionian.generate import proof_hints
from ionian.model_check.prove.hints.proof_hints import FORMER_ENDING, hints_file_of
from ionian.model_check.prove.record_files import record_of
from ionian.spec.language import Protocol


def ledger_of(protocol: type[Protocol]) -> Path:
    """The file that the prover reads, if it exists. Otherwise the former name."""
    file = hints_file_of(protocol)
    return file if file.exists() else record_of(protocol, FORMER_ENDING)


main = copy(proof_hints.main)
assert main.callback is not None
main.callback = partial(main.callback, file_of=ledger_of)

if __name__ == "__main__":
    main()
