"""Parses the `recovery_check` of a class and its bases. It is no part of the spec's IR."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, fields, replace
from types import FunctionType
from typing import Any

from ionian.language import ir
from ionian.language.declarations.recovery import Recovery
from ionian.language.declarations.scope_sizes import sort_option
from ionian.language.errors import SpecError, is_shipped, nearest_or
from ionian.language.introspection.inline_names import is_inline
from ionian.language.introspection.marks import HELPERS
from ionian.language.introspection.parse_record import parser_lock, reading_of
from ionian.language.parsing.parser import definitions_of
from ionian.language.parsing.property_parser import parse_property
from ionian.language.source import class_text, find_class_text
from ionian.language.types import BOOL, SeqType, SetType, SortType
from ionian.language.values.context import Scope

ATTRIBUTE = "recovery_check"
_LISTS = ("messages", "remembered", "timers", "faults", "addressees")
_ADDRESSEE = re.compile(r"(\w+)\((\w+)\)")


class Outdated(Exception):
    """An inherited or shipped declaration names something that the spec no longer has."""


@dataclass(frozen=True)
class ParsedRecovery:
    """The declarations of a class and its bases as one, with the IR of what they name."""

    declared: Recovery
    first_owner: type
    """The protocol that has declared it first."""
    nodes: SortType
    goal: ir.Helper
    has_leader: ir.Helper | None
    addressees: tuple[tuple[str, str], ...]
    """Pairs of an action and its parameter."""


def opts_out(cls: type) -> bool:
    """Whether the nearest `recovery_check` of a class is None."""
    owners = _owners(cls)
    return bool(owners) and vars(owners[0])[ATTRIBUTE] is None


def checks_recovery(cls: type) -> bool:
    """Whether a class has or inherits a `recovery_check`, and does not opt out."""
    return bool(_owners(cls)) and not opts_out(cls)


def declared_helpers(cls: type) -> set[str]:
    """The plain methods that the declarations of a class name. Nothing else may call them."""
    declarations = ((owner, vars(owner)[ATTRIBUTE]) for owner in _owners(cls))
    return {
        name
        for owner, own in declarations
        if isinstance(own, Recovery)
        for name in (own.goal, own.has_leader)
        if isinstance(name, str) and not is_inline(getattr(owner, name, None))
    }


def parse_recovery(cls: type, base: type) -> ParsedRecovery:
    """The declaration of a class that has one and does not opt out.

    Raises SpecError for a mistake in it. Raises Outdated if it was right, until a variant or an
    edit of a shipped spec changed what it names.
    """
    try:
        return _parse(cls, base)
    except SpecError as error:
        if is_shipped(error.file) and _is_only_shipped(cls):
            raise Outdated(error.message) from None
        raise


def _is_only_shipped(cls: type) -> bool:
    return all(is_shipped(_place(owner, cls).file) for owner in _owners(cls))


def _parse(cls: type, base: type) -> ParsedRecovery:
    owners: list[type] = []
    for owner in _owners(cls):
        own = vars(owner)[ATTRIBUTE]
        if own is None:
            break
        _check_form(own, _place(owner, cls))
        owners.insert(0, owner)
        if own.nodes is not None:
            break
    declared = Recovery()
    for owner in owners:
        own = vars(owner)[ATTRIBUTE]
        # Names are checked where they were written, since a variant may drop what they name.
        _check_names(own, _protocol_of(owner, cls), _place(owner, cls))
        declared = _merged(declared, own)
    if declared.nodes is None or not declared.goal:
        instead = 'write Recovery(nodes=Node, goal="a_helper", messages=("sent",))'
        raise _place(owners[0], cls).error(f"`{ATTRIBUTE}` needs `nodes` and `goal`; {instead}")

    nodes = SortType(declared.nodes)

    def condition(field: str) -> ir.Helper:
        owner = next(each for each in reversed(owners) if getattr(vars(each)[ATTRIBUTE], field))
        return _condition(cls, base, owner, getattr(declared, field), nodes)

    has_leader = condition("has_leader") if declared.has_leader else None
    matches = filter(None, map(_ADDRESSEE.fullmatch, declared.addressees))
    addressees = tuple((match[1], match[2]) for match in matches)
    first = _protocol_of(owners[0], cls)
    parsed = ParsedRecovery(declared, first, nodes, condition("goal"), has_leader, addressees)
    try:
        _refuse_outdated(parsed, reading_of(cls).ir)
    except Outdated as misfit:
        own = vars(cls).get(ATTRIBUTE)
        if isinstance(own, Recovery) and own.addressees:
            raise _place(cls, cls).error(f"{misfit}; name a parameter of that sort") from None
        raise
    return parsed


def _owners(cls: type) -> list[type]:
    """The classes that set the attribute, the nearest first. A method of that name is not it."""
    owners = (owner for owner in cls.__mro__ if ATTRIBUTE in vars(owner))
    return [owner for owner in owners if not isinstance(vars(owner)[ATTRIBUTE], FunctionType)]


def _place(owner: type, cls: type) -> ir.Place:
    return (find_class_text(owner) or class_text(cls)).place_of(ATTRIBUTE)


def _protocol_of(owner: type, cls: type) -> type:
    """A protocol itself. For a mixin, the first protocol that has it."""
    read = (each for each in reversed(cls.__mro__) if "__reading__" in vars(each))
    return next(each for each in read if issubclass(each, owner))


def _merged(inherited: Recovery, own: Recovery) -> Recovery:
    changes: dict[str, Any] = {}
    for field in fields(Recovery):
        old = getattr(inherited, field.name)
        new = getattr(own, field.name)
        if isinstance(new, tuple):
            changes[field.name] = tuple(dict.fromkeys((*old, *new)))
        elif isinstance(new, Scope) and old is not None:
            changes[field.name] = old.replace(**new.sizes)
        elif new != field.default:
            changes[field.name] = new
    merged = replace(inherited, **changes)
    # A subclass may move a set from one of these two lists to the other.
    return replace(
        merged,
        messages=tuple(name for name in merged.messages if name not in own.remembered),
        remembered=tuple(name for name in merged.remembered if name not in own.messages),
    )


def _check_form(own: object, place: ir.Place) -> None:
    if not isinstance(own, Recovery):
        raise place.error(f"`{ATTRIBUTE}` must be a Recovery(...), or None to opt out")

    def error(field: str, expected: str, example: str) -> SpecError:
        found = f"`{field}` of `{ATTRIBUTE}` must be {expected}"
        return place.error(f"{found}; write {field}={example}")

    for field in _LISTS:
        names = getattr(own, field)
        if not isinstance(names, tuple) or not all(isinstance(name, str) for name in names):
            raise error(field, "a tuple of names", '("name",)')
    for field in ("goal", "request", "has_leader"):
        if not isinstance(getattr(own, field), str):
            raise error(field, "the name of a method", '"name"')
    for field in ("scope", "spare"):
        scope = getattr(own, field) or Scope()
        if not isinstance(scope, Scope) or min(scope.sizes.values(), default=0) < 0:
            raise error(field, "a scope without negative sizes", "Scope(term=2)")
    if own.max_down is not None and (type(own.max_down) is not int or own.max_down < 0):
        raise error("max_down", "a number of nodes", "0")
    if not all(map(_ADDRESSEE.fullmatch, own.addressees)):
        raise error("addressees", "actions with one parameter each", '("send(peer)",)')
    if both := set(own.messages) & set(own.remembered):
        raise place.error(f"`{min(both)}` is in both `messages` and `remembered`; choose one")


def _check_names(own: Recovery, protocol: type, place: ir.Place) -> None:
    spec = reading_of(protocol).whole
    sorts = reading_of(protocol).ir.sorts

    def demand(field: str, names: Sequence[str], known: Sequence[str], what: str) -> None:
        for name in names:
            if name not in known:
                instead = nearest_or(name, known, f"choose among {', '.join(known) or 'none'}")
                found = f"`{field}` of `{ATTRIBUTE}` names `{name}`, which is not {what}"
                raise place.error(f"{found}; {instead}")

    if own.nodes is not None and own.nodes not in [sort.cls for sort in sorts]:
        instead = f"choose among {', '.join(sort.name for sort in sorts) or 'none'}, without quotes"
        raise place.error(f"`nodes` of `{ATTRIBUTE}` is not a sort of the spec; {instead}")
    actions = [action.name for action in spec.actions]
    demand("request", [own.request] if own.request else [], actions, "an action")
    demand("timers", own.timers, actions, "an action")
    demand("faults", own.faults, actions, "an action")
    parameters = [f"{action}({name})" for action, name in _parameters(spec)]
    demand("addressees", own.addressees, parameters, "a parameter of an action")
    holders = [v.name for v in spec.variables if isinstance(v.value_type, SetType | SeqType)]
    demand("messages", own.messages, holders, "a set, a sequence, or a map of these")
    sets = [v.name for v in spec.variables if isinstance(v.type, SetType)]
    demand("remembered", own.remembered, sets, "a set")
    sort_names = [sort_option(sort.name) for sort in sorts]
    demand("spare", list((own.spare or Scope()).sizes), sort_names, "a sort")
    sizes = [*sort_names, *(sort_option(kind.name) for kind in spec.quorum_kinds)]
    sizes += [name for name, _ in (*spec.constants, *spec.switches)]
    given = (own.scope or Scope()).sizes
    demand("scope", list(given), sizes, "a size of the scope")
    for name in sort_names:
        if given.get(name) == 0:
            raise place.error(f"`scope` of `{ATTRIBUTE}` has no `{name}`; write {name}=1 or more")


def _parameters(spec: ir.ProtocolIR) -> Mapping[tuple[str, str], ir.Binder]:
    return {(action.name, p.name): p for action in spec.actions for p in action.parameters}


def _condition(cls: type, base: type, owner: type, name: str, nodes: SortType) -> ir.Helper:
    """A witness or a helper, as the class that names it means it."""
    place = _place(owner, cls)
    with parser_lock:
        definitions = definitions_of(cls, base)
        methods = definitions.methods
        method = definitions.members.inline_helper(name, owner.__mro__) or methods.get(name)
        if method is None or method.kind not in ("witness", *HELPERS):
            conditions = [
                key for key, each in methods.items() if each.kind in ("witness", *HELPERS)
            ]
            instead = nearest_or(name, conditions, "name a witness or a helper")
            raise place.error(f"`{ATTRIBUTE}` names `{name}`, which is not a condition; {instead}")
        parsed: ir.Helper | ir.Procedure | None = None
        if method.kind != "witness":
            key = next(key for key, each in methods.items() if each is method)
            parsed = definitions.method(method.source, method.tree, key)
        elif not (witness := parse_property(definitions, method)).on_step:
            parsed = ir.Helper(name, (), witness.body, witness.doc, witness.place)
    if isinstance(parsed, ir.Helper) and parsed.body.type == BOOL:
        types = [type_ for _, type_ in parsed.parameters]
        if types in ([], [SetType(nodes)]):
            return parsed
    instead = f"write `def {name}(self, live: Set[{nodes}]) -> bool`"
    raise method.place.error(f"`{ATTRIBUTE}` needs a condition on one state; {instead}")


def _refuse_outdated(parsed: ParsedRecovery, spec: ir.ProtocolIR) -> None:
    actions = [action.name for action in spec.actions]
    request = parsed.declared.request
    if request and request not in actions:
        raise Outdated(f"`{ATTRIBUTE}` needs a `request` other than {request}, which is dropped")
    parameters = _parameters(spec)
    for action, name in parsed.addressees:
        parameter = parameters.get((action, name))
        if action in actions and (parameter is None or parameter.type != parsed.nodes):
            raise Outdated(f"the addressee {action}({name}) of `{ATTRIBUTE}` is not a node")
