"""What a variant leaves out of its base class: actions, witnesses, refinements and switches.

A dropped part is not in the IR, so no engine and no proof sees it, and no scope can ask for it.
"""

import inspect
from collections.abc import Collection, Mapping
from dataclasses import replace

from ionian.language import ir
from ionian.language.declarations.optional_parts import not_taken_over, parts_of
from ionian.language.declarations.switches import rules_in, without_switches
from ionian.language.errors import nearest_or
from ionian.language.introspection.clashes import place_of_member
from ionian.language.introspection.functions import Definition
from ionian.language.introspection.marks import is_generated
from ionian.language.introspection.parse_record import reading_of
from ionian.language.source import ClassText, class_text
from ionian.type_hints import annotations_of


def dropped_actions(cls: type, methods: Mapping[str, Definition]) -> tuple[str, ...]:
    """The actions that a class leaves out. Raises SpecError for any other name."""
    return _dropped_methods(cls, methods, "dropped_actions", "action")


def dropped_refinements(cls: type, methods: Mapping[str, Definition]) -> tuple[str, ...]:
    """The refinement mappings that a class leaves out. Raises SpecError for any other name."""
    return _dropped_methods(cls, methods, "dropped_refinements", "refines")


def dropped_witnesses(cls: type, methods: Mapping[str, Definition]) -> tuple[str, ...]:
    """The witnesses that a class need not reach. Raises SpecError for any other name."""
    return _dropped_methods(cls, methods, "dropped_witnesses", "witness")


def _dropped_methods(
    cls: type, methods: Mapping[str, Definition], attribute: str, kind: str
) -> tuple[str, ...]:
    owner, names = _declared(cls, attribute)
    known = [name for name, method in methods.items() if method.kind == kind]
    for name in names:
        _check_known(owner, attribute, name, known)
        # A step that was written after the list would vanish, and no verdict would cover it.
        if issubclass(methods[name].owner or object, owner):
            problem = f"`{name}` is in `{attribute}` of {owner.__name__}, so it would never run"
            raise methods[name].place.error(f"{problem}; rename it, or remove it from that list")
    return names


def drop_switches(cls: type, protocol: ir.ProtocolIR) -> ir.ProtocolIR:
    """The IR without the switches that a class leaves off, and without their rules."""
    owner, names = _declared(cls, "dropped_switches")
    switches = [known for known, _ in protocol.switches]
    for name in names:
        _check_known(owner, "dropped_switches", name, switches)
    for name in parts_of(cls):
        if name not in switches:
            problem = f"a scope in `optional_parts` begins with `{name}`, which is not a switch"
            place = class_text(cls).place_of("optional_parts")
            raise place.error(f"{problem}; put the switch first")
    return without_parts(protocol, (*names, *not_taken_over(cls)))


def refuse_names_of_parts(cls: type) -> None:
    """Raise SpecError if a new class has a name of an optional part that it does not inherit.

    Python has one namespace for a class and its bases, so the base's `self.leases` would read the
    subclass's variable.
    """
    holders = [owner for owner in cls.__mro__ if _has_parts(owner)]
    if not holders or cls in holders:
        return
    others = [c for c in cls.__mro__ if not any(c in holder.__mro__ for holder in holders)]
    for holder in reversed(holders):
        whole = reading_of(holder).ir
        taken = _names_in(whole) - _names_in(without_parts(whole, parts_of(holder)))
        for owner in others:
            if names := sorted(taken & _own_names(owner)):
                found = f"an optional part of {holder.__name__} has `{'`, `'.join(names)}`"
                inherit = f"optional_parts = {holder.__name__}.optional_parts"
                fix = f"rename yours, or inherit that part with `{inherit}`"
                raise place_of_member(owner, names[0], cls).error(f"{found}; {fix}")


def _has_parts(owner: type) -> bool:
    is_spec = inspect.getattr_static(owner, "__reading__", None) is not None
    return is_spec and bool(vars(owner).get("optional_parts"))


def _own_names(owner: type) -> set[str]:
    written = {name for name, member in vars(owner).items() if not is_generated(member)}
    return written | set(annotations_of(owner))


def _names_in(protocol: ir.ProtocolIR) -> set[str]:
    nodes = ir.walk_once((protocol.init, *protocol.actions, *protocol.properties))
    return {
        *(name for name, _ in protocol.switches),
        *(variable.name for variable in protocol.variables),
        *(action.name for action in protocol.actions),
        *(claim.name for claim in protocol.properties),
        *(node.helper.name for node in nodes if isinstance(node, ir.Call)),
    }


def rules_left_behind(cls: type) -> dict[str, list[ClassText]]:
    """The rules of the optional parts that a class does not inherit, with the bases that do."""
    left: dict[str, list[ClassText]] = {}
    names = not_taken_over(cls)
    for base in cls.__mro__[1:] if names else ():
        if vars(base).get("optional_parts") and "__reading__" in vars(base):
            whole = reading_of(base).ir
            for rule in rules_in(whole) - rules_in(without_switches(whole, names)):
                left.setdefault(rule, []).append(class_text(base))
    return left


def without_parts(protocol: ir.ProtocolIR, names: Collection[str]) -> ir.ProtocolIR:
    """The IR without some switches, and without their rules."""
    if not names:
        return protocol
    rest = without_switches(protocol, names)
    gone = rules_in(protocol) - rules_in(rest)
    return replace(rest, rules=tuple(rule for rule in rest.rules if rule[0] not in gone))


def _declared(cls: type, attribute: str) -> tuple[type, tuple[str, ...]]:
    """The class that sets an attribute, and the names in it."""
    owner = next((base for base in cls.__mro__ if attribute in vars(base)), cls)
    names = getattr(cls, attribute, ())
    if names == ():
        return owner, ()
    place = class_text(owner).place_of(attribute)
    if not isinstance(names, tuple) or not all(isinstance(name, str) for name in names):
        raise place.error(f'`{attribute}` must be a tuple of names; write {attribute} = ("name",)')
    if not getattr(owner, "is_variant", False):
        instead = f"write `class {owner.__name__}(Base, variant=True)`"
        raise place.error(f"only a variant may have `{attribute}`; {instead}")
    return owner, names


def _check_known(owner: type, attribute: str, name: str, known: list[str]) -> None:
    if name not in known:
        kinds = attribute.removeprefix("dropped_")
        instead = nearest_or(name, known, "remove it")
        problem = f"`{attribute}` names `{name}`, which is not among the {kinds}"
        raise class_text(owner).place_of(attribute).error(f"{problem}; {instead}")
