"""A digest of what a spec means: its IR, without positions, comments and captions."""

from __future__ import annotations

import hashlib
from dataclasses import fields, is_dataclass, replace
from pathlib import Path

from ionian.folders import folder_of
from ionian.spec.language import Protocol, ir
from ionian.spec.language.types import SortType

_SAVED_NAMES = {
    "PaxosLiveness": "PaxosProgress",
    "MultiPaxosLiveness": "MultiPaxosProgress",
    "RaftLiveness": "RaftProgress",
}


def as_saved(protocol: Protocol | type[Protocol]) -> ir.ProtocolIR:
    """The IR for saved searches and JSON. A renamed shipped spec keeps its released name."""
    spec = protocol.ir
    is_shipped = Path(spec.place.file).resolve().is_relative_to(folder_of("proofs").resolve())
    if is_shipped and spec.name in _SAVED_NAMES:
        return replace(spec, name=_SAVED_NAMES[spec.name])
    return spec


def spec_digest(*parts: object) -> str:
    """A hash of parts of the IR. It depends neither on the process nor on the spec's path."""
    known: dict[int, str] = {}

    def text_of(part: object) -> str:
        if isinstance(part, tuple):
            return f"({','.join(map(text_of, part))})"
        if isinstance(part, SortType):
            return f"{part.name}:{part.ordered}:{part.position}:{part.cls.beyond}"
        if isinstance(part, type):
            return text_of(part.ir) if issubclass(part, Protocol) else part.__name__
        if not is_dataclass(part):
            return repr(part)
        # Each call of a helper has the helper's whole body, so hash every node only once.
        if id(part) not in known:
            used = (f for f in fields(part) if f.metadata != ir.OPTIONAL or getattr(part, f.name))
            meant = (f.name for f in used if f.compare and f.name != "doc")
            inner = ",".join(text_of(getattr(part, name)) for name in meant)
            known[id(part)] = _hashed(f"{type(part).__name__}({inner})")
        return known[id(part)]

    return _hashed(text_of(parts))


def _hashed(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:24]
