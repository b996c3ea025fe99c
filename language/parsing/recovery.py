"""Parses the `recovery_check` of a class and its bases. It is no part of the spec's IR."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from itertools import combinations
from types import FunctionType
from typing import Any

from ionian.language import ir
from ionian.language.declarations.recovery import Recovery
from ionian.language.declarations.scope_sizes import sort_option
from ionian.language.errors import SpecError, is_shipped, nearest_or
from ionian.language.introspection.inline_names import is_inline
from ionian.language.introspection.marks import HELPERS
from ionian.language.introspection.parse_record import parser_lock, reading_of
from ionian.language.parsing.down_nodes import possible_marks, read_mark
from ionian.language.parsing.parser import definitions_of
from ionian.language.parsing.property_parser import parse_property
from ionian.language.parsing.recovery_roles import (
    ATTRIBUTE,
    NodeOfAction,
    read_all,
    refuse_lost_roles,
    with_replacements,
)
from ionian.language.source import class_text, find_class_text
from ionian.language.types import BOOL, RecordType, SeqType, SetType, SortType, Type
from ionian.language.values.context import Scope

_SETS = ("messages", "remembered", "durable")
_LISTS = (*_SETS, "timers", "faults", "addressees", "actors", "dropped_roles")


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
    is_down: ir.Helper | None

    @property
    def addressees(self) -> tuple[NodeOfAction, ...]:
        """The entries of that list."""
        return read_all(self.declared.addressees)

    @property
    def actors(self) -> Mapping[str, NodeOfAction]:
        """The declared actor of some actions. A subclass's entry replaces its parent's."""
        return {entry.action: entry for entry in read_all(self.declared.actors)}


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
        for name in (own.goal, own.has_leader, own.down)
        if isinstance(name, str) and not is_inline(getattr(owner, name, None))
    }


def parse_recovery(cls: type, base: type, *, may_lose_roles: bool = False) -> ParsedRecovery:
    """The declaration of a class that has one and does not opt out.

    Raises SpecError for a mistake in it. Raises Outdated if it was right, until a variant or an
    edit of a shipped spec changed what it names.
    """
    try:
        parsed = _parse(cls, base)
        if not may_lose_roles:
            refuse_lost_roles(parsed.declared, cls)
        _refuse_outdated(parsed, cls)
    except SpecError as error:
        if is_shipped(error.file) and _is_only_shipped(cls):
            raise Outdated(error.message) from None
        raise
    return parsed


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

    def owner_of(field: str) -> type:
        return next(each for each in reversed(owners) if getattr(vars(each)[ATTRIBUTE], field))

    def condition(field: str) -> ir.Helper:
        return _condition(cls, base, owner_of(field), getattr(declared, field), SetType(nodes))

    down = declared.down
    return ParsedRecovery(
        declared=with_replacements(declared, cls),
        first_owner=_protocol_of(owners[0], cls),
        nodes=nodes,
        goal=condition("goal"),
        has_leader=condition("has_leader") if declared.has_leader else None,
        is_down=_is_down(cls, base, owner_of("down"), down, nodes) if down else None,
    )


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
    # A subclass may move a set from one of these lists to another.
    moved = {name: kind for kind in _SETS for name in getattr(own, kind)}
    for kind in _SETS:
        changes[kind] = tuple(name for name in changes[kind] if moved.get(name, kind) == kind)
    changes["actors"] = (*inherited.actors, *own.actors)
    return replace(inherited, **changes)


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
    for field in ("goal", "request", "has_leader", "down"):
        if not isinstance(getattr(own, field), str):
            raise error(field, "the name of a method", '"name"')
    for field in ("scope", "spare"):
        if not _is_a_scope(getattr(own, field) or Scope()):
            raise error(field, "a scope without negative sizes", "Scope(term=2)")
    further = own.further_scopes
    if not isinstance(further, tuple) or not all(map(_is_a_scope, further)):
        raise error(
            "further_scopes", "a tuple of scopes without negative sizes", "(Scope(term=2),)"
        )
    if own.max_down is not None and (type(own.max_down) is not int or own.max_down < 0):
        raise error("max_down", "a number of nodes", "0")
    addressees = map(NodeOfAction.read, own.addressees)
    if not all(entry and entry.parameter for entry in addressees):
        raise error("addressees", "actions with one parameter each", '("send(peer)",)')
    if not all(map(NodeOfAction.read, own.actors)):
        raise error("actors", "actions with one parameter each, or none", '("send(n)", "tick()")')
    for one, other in combinations(_SETS, 2):
        if both := set(getattr(own, one)) & set(getattr(own, other)):
            raise place.error(f"`{min(both)}` is in both `{one}` and `{other}`; choose one")


def _is_a_scope(scope: object) -> bool:
    return isinstance(scope, Scope) and min(scope.sizes.values(), default=0) >= 0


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
    demand("dropped_roles", own.dropped_roles, getattr(protocol, "dropped_actions", ()), "dropped")
    parameters = [str(entry) for entry in _parameters(spec)]
    without_actor = [str(NodeOfAction(name)) for name in actions]
    demand("actors", own.actors, [*parameters, *without_actor], "a parameter of an action")
    demand("addressees", own.addressees, parameters, "a parameter of an action")
    holders = [v.name for v in spec.variables if isinstance(v.value_type, SetType | SeqType)]
    demand("messages", own.messages, holders, "a set, a sequence, or a map of these")
    demand("durable", own.durable, holders, "a set, a sequence, or a map of these")
    sets = [v.name for v in spec.variables if isinstance(v.type, SetType)]
    demand("remembered", own.remembered, sets, "a set")
    sort_names = [sort_option(sort.name) for sort in sorts]
    demand("spare", list((own.spare or Scope()).sizes), sort_names, "a sort")
    sizes = [*sort_names, *(sort_option(kind.name) for kind in spec.quorum_kinds)]
    sizes += [name for name, _ in (*spec.constants, *spec.switches)]
    scopes = [("scope", own.scope or Scope()), *(("further_scopes", s) for s in own.further_scopes)]
    for field, scope in scopes:
        demand(field, list(scope.sizes), sizes, "a size of the scope")
        for name in (name for name in sort_names if scope.sizes.get(name) == 0):
            raise place.error(f"`{field}` of `{ATTRIBUTE}` has no `{name}`; write {name}=1 or more")


def _parameters(spec: ir.ProtocolIR) -> Iterator[NodeOfAction]:
    """The parameters of all actions, and their fields."""
    for action in spec.actions:
        for parameter in action.parameters:
            type_ = parameter.type
            names = ("", *(dict(type_.fields) if isinstance(type_, RecordType) else ()))
            yield from (NodeOfAction(action.name, parameter.name, name) for name in names)


def _is_down(cls: type, base: type, owner: type, text: str, nodes: SortType) -> ir.Helper:
    """The condition that `down` names."""
    spec = reading_of(cls).whole
    if mark := read_mark(text, spec, nodes):
        return mark.as_helper(nodes)
    methods = reading_of(cls).methods
    if text in methods:
        return _condition(cls, base, owner, text, nodes)
    known = [*map(str, possible_marks(spec, nodes)), *methods]
    instead = nearest_or(text, known, "name a set of nodes, a map to bool, or a helper")
    found = f"`down` of `{ATTRIBUTE}` names `{text}`, which is not a condition on a node"
    raise _place(owner, cls).error(f"{found}; {instead}")


def _condition(cls: type, base: type, owner: type, name: str, taken: Type) -> ir.Helper:
    """A witness or a helper, as the class that names it means it. `taken` is its parameter."""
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
        if types == [taken] or (not types and isinstance(taken, SetType)):
            return parsed
    parameter = "live" if isinstance(taken, SetType) else "n"
    instead = f"write `def {name}(self, {parameter}: {taken}) -> bool`"
    raise method.place.error(f"`{ATTRIBUTE}` needs a condition on one state; {instead}")


def _refuse_outdated(parsed: ParsedRecovery, cls: type) -> None:
    """Raise SpecError instead, if the class itself has written what does not fit."""
    actions = {action.name: action for action in reading_of(cls).ir.actions}
    request = parsed.declared.request
    if request and request not in actions:
        raise Outdated(f"`{ATTRIBUTE}` needs a `request` other than {request}, which is dropped")
    own = vars(cls).get(ATTRIBUTE)
    written = (*own.addressees, *own.actors) if isinstance(own, Recovery) else ()
    for role, entries in (("addressee", parsed.addressees), ("actor", parsed.actors.values())):
        for entry in (e for e in entries if e.parameter and e.action in actions):
            node = entry.value_in(actions[entry.action])
            if node is None or node.type != parsed.nodes:
                misfit = f"the {role} {entry} of `{ATTRIBUTE}` is not a node"
                if str(entry) in written:
                    raise _place(cls, cls).error(f"{misfit}; name a parameter of that sort")
                raise Outdated(misfit)
