"""Locates the generated files of a proof: its hints and its stored counterexamples."""

from pathlib import Path

from ionian.folders import folder_of
from ionian.language.introspection.lazy_parsing import is_unread
from ionian.language.source import class_text
from ionian.model_check.shared.running.trace import base_suffix
from ionian.spec.language import Protocol

RECORDS = folder_of("proofs").resolve() / "_records"
"""The folder with the generated files of the shipped proofs."""


def record_of(protocol: type[Protocol], ending: str) -> Path:
    """A file of a proof. A user's is next to the source: `lock.hints.json` for `lock.py`."""
    file = Path(class_text(protocol).source.file if is_unread(protocol) else protocol.ir.place.file)
    if not file.resolve().is_relative_to(RECORDS.parent):
        return file.with_name(f"{file.stem}{base_suffix(protocol)}{ending}")
    parts = file.resolve().relative_to(RECORDS.parent).with_suffix("").parts
    if parts[0] not in ("raft", "paxos"):
        return file.with_suffix(ending)
    return RECORDS / ("-".join(parts).removesuffix("-proof") + ending)


def renamed_record_of(protocol: type[Protocol], ending: str, former_ending: str) -> Path:
    """Like `record_of`, but a file of an earlier release stays in use if it is the only one."""
    file, former = record_of(protocol, ending), record_of(protocol, former_ending)
    return former if former.exists() and not file.exists() else file


def bases_of(protocol: type[Protocol]) -> list[type[Protocol]]:
    """The classes whose files a proof may inherit, the nearest first.

    The prover derives classes from a user's class, as when it adds inherited lemmas. These have
    the name and the files of that class, so it does not count as their base.
    """
    own = protocol.__module__, protocol.__name__
    bases = (base for base in protocol.__mro__ if (base.__module__, base.__name__) != own)
    return [base for base in bases if issubclass(base, Protocol) and base is not Protocol]
