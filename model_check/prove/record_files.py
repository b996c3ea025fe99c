"""Where the ledger and the other records of a proof lie."""

from __future__ import annotations

from pathlib import Path

from ionian.folders import folder_of
from ionian.spec.language import Protocol
from ionian.spec.language.introspection.lazy_parsing import is_unread
from ionian.spec.language.source import class_text

RECORDS = folder_of("proofs").resolve() / "_records"
"""The ledgers of the shipped proofs lie here, out of the reader's way."""


def record_of(protocol: type[Protocol], ending: str) -> Path:
    """A file that belongs to a proof. A user's lies beside it: `lock.ledger.json` for `lock.py`."""
    file = Path(class_text(protocol).source.file if is_unread(protocol) else protocol.ir.place.file)
    if not file.resolve().is_relative_to(RECORDS.parent):
        return file.with_suffix(ending)
    parts = file.resolve().relative_to(RECORDS.parent).with_suffix("").parts
    if parts[0] not in ("raft", "paxos"):
        return file.with_suffix(ending)
    return RECORDS / ("-".join(parts).removesuffix("-proof") + ending)
