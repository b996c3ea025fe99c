"""Finds where a class with lemmas differs from the spec that it extends.

Python lets a subclass replace a helper, a fixed value or a property, also by a mere clash of names.
The proof is then about another protocol, and the report must say so.
"""

from __future__ import annotations

from dataclasses import dataclass

from spec.language import Protocol, ir
from spec.language.live.reading import reading_of


@dataclass(frozen=True)
class Redefinitions:
    """A base class without lemmas, and its parts that have another meaning in the proof."""

    spec: type[Protocol]
    names: tuple[str, ...]


def redefinitions(proof: type[Protocol]) -> Redefinitions | None:
    """What a proof changes. None if it only adds lemmas, history and steps, or extends no spec."""
    classes = [cls for cls in proof.__mro__ if issubclass(cls, Protocol) and cls is not Protocol]
    specs = [cls for cls in classes if not any(p.topic for p in cls.ir.properties)]
    added = [cls for cls in proof.__mro__ if not any(cls in spec.__mro__ for spec in specs)]
    for spec in specs:
        names = [name for cls in added for name in _replaced(spec, cls)]
        if names:
            return Redefinitions(spec, tuple(dict.fromkeys(names)))
    return None


def _replaced(spec: type[Protocol], cls: type) -> list[str]:
    """The members of a class that give a part of the spec another meaning."""
    parts = _helpers_and_claims(spec.ir)
    # Unless the class is a variant, the parser has checked that its actions change nothing.
    if vars(cls).get("is_variant"):
        parts |= {"init", *(action.name for action in spec.ir.actions)}
    others = [name for name, value in vars(cls).items() if getattr(spec, name, value) != value]
    return [name for name in others if name in parts or _is_fixed_value(spec, name)]


def _helpers_and_claims(spec: ir.ProtocolIR) -> set[str]:
    """The safety properties and mappings of a spec, and the helpers that they and its steps call."""
    claims = {part.name for part in spec.safety_properties} | {r.name for r in spec.refinements}
    mapped = (value for mapping in spec.refinements for _, value in mapping.assignments)
    nodes = ir.walk_all((spec.init, *spec.actions, *(p.body for p in spec.safety_properties), *mapped))
    helpers = {node.helper.name for node in nodes if isinstance(node, ir.Call)}
    procedures = {node.procedure.name for node in nodes if isinstance(node, ir.Perform)}
    return claims | helpers | procedures


def _is_fixed_value(spec: type[Protocol], name: str) -> bool:
    """Whether a name stands for a value such as `CAREFUL = True`."""
    is_setting = name.startswith("__") or hasattr(Protocol, name)
    value = getattr(spec, name)
    return not is_setting and (isinstance(value, int) or name in reading_of(spec).numbers)
