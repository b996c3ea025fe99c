"""Declares the present clauses as trusted: `python -m ionian.generate.trusted_clauses`."""

from ionian.generate.clone import require_clone
from ionian.platforms.files import write_file
from ionian.proofs.code.trusted_clauses import RECORD, definitions

if __name__ == "__main__":
    require_clone()
    write_file(RECORD, "".join(f"{line}\n" for line in definitions()))
