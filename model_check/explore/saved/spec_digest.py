"""A digest of what a spec means: its IR, without positions, comments and captions."""

import hashlib
import inspect
from collections.abc import Callable, Collection
from dataclasses import fields, is_dataclass, replace
from pathlib import Path

from ionian.folders import folder_of
from ionian.language import ir
from ionian.language.introspection.added_properties import added_to
from ionian.language.types import SortType
from ionian.model_check.explore.saved.former_specs import former_spec
from ionian.model_check.shared.running.derived import instance_like
from ionian.spec.language import Protocol

_SAVED_NAMES = {
    "PaxosLiveness": "PaxosProgress",
    "MultiPaxosLiveness": "MultiPaxosProgress",
    "RaftLiveness": "RaftProgress",
}


def as_saved(protocol: Protocol | type[Protocol]) -> ir.ProtocolIR:
    """The IR for saved searches, which know three shipped proofs by other names."""
    spec = protocol.ir
    is_a_proof = Path(spec.place.file).resolve().is_relative_to(folder_of("proofs").resolve())
    if is_a_proof and spec.name in _SAVED_NAMES:
        return replace(spec, name=_SAVED_NAMES[spec.name])
    return spec


def added_by_releases(protocol: Protocol | type[Protocol]) -> set[str]:
    """The properties that releases have added.

    An override of such a property in another file is the user's own, and does not count.
    """
    spec = protocol if isinstance(protocol, type) else type(protocol)
    return {
        claim.name
        for owner in filter(added_to, spec.__mro__)
        for claim in protocol.ir.properties
        if claim.name in added_to(owner)
        if Path(claim.place.file).resolve() == Path(inspect.getfile(owner)).resolve()
    }


def original_ir(protocol: Protocol | type[Protocol]) -> ir.ProtocolIR:
    """The IR without the properties that releases have added, and with the former witnesses."""
    if isinstance(protocol, type):
        return without_added(former_spec(protocol))
    return without_added(instance_like(protocol, former_spec(type(protocol))))


def without_added(protocol: Protocol | type[Protocol]) -> ir.ProtocolIR:
    """The IR without the properties that releases have added."""
    return without_properties(protocol.ir, added_by_releases(protocol))


def without_properties(spec: ir.ProtocolIR, names: Collection[str]) -> ir.ProtocolIR:
    """The IR as it would be if some properties had not been written."""
    if not names:
        return spec
    kept = tuple(claim for claim in spec.properties if claim.name not in names)
    gone = _places(*spec.properties) - _places(spec.init, *spec.actions, *kept)
    elements = tuple(each for each in spec.named_elements if each.place not in gone)
    return replace(spec, properties=kept, named_elements=elements)


def _places(*parts: ir.Action | ir.Property) -> set[ir.Place]:
    return {node.place for node in ir.walk_once(parts) if isinstance(node, ir.Expr)}


def spec_digest(
    *parts: object, abstract_ir: Callable[[type[Protocol]], ir.ProtocolIR] = original_ir
) -> str:
    """A hash of parts of the IR. It depends neither on the process nor on the spec's path.

    `abstract_ir` gives what is hashed of a spec to which a refinement mapping leads. No search
    reads the properties of that spec, so the digest stays if a release adds or corrects one.
    """
    known: dict[int, str] = {}

    def text_of(part: object) -> str:
        if isinstance(part, tuple):
            return f"({','.join(map(text_of, part))})"
        if isinstance(part, SortType):
            return f"{part.name}:{part.ordered}:{part.position}:{part.cls.beyond}"
        if isinstance(part, type):
            return text_of(abstract_ir(part)) if issubclass(part, Protocol) else part.__name__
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
