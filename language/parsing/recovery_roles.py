"""Passes the roles that a `Recovery` gives to dropped actions on to the actions that replace them.

A role that vanished without a word could give a false pass: a renamed timer would fire at any time,
and a new election would then repair a leader that is stuck.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.declarations.recovery import Recovery
from ionian.language.introspection.parse_record import reading_of
from ionian.language.introspection.replacements import (
    ActionCall,
    dropping_class,
    is_dropped,
    possible_successors,
    replacements,
)
from ionian.language.source import class_text
from ionian.language.types import RecordType

ATTRIBUTE = "recovery_check"
_NODE_OF_ACTION = re.compile(r"(\w+)\((?:(\w+)(?:\.(\w+))?)?\)")


@dataclass(frozen=True)
class NodeOfAction:
    """An entry of `actors` or `addressees`: `send(peer)`, `receive(m.to)` or `tick()`."""

    action: str
    parameter: str = ""
    field: str = ""

    @classmethod
    def read(cls, text: str) -> NodeOfAction | None:
        """None if the text has another form."""
        match = _NODE_OF_ACTION.fullmatch(text)
        return match and cls(*match.groups(""))

    def __str__(self) -> str:
        return f"{self.action}({self.parameter}{'.' if self.field else ''}{self.field})"

    def value_in(self, action: ir.Action) -> ir.Expr | None:
        """The parameter or its field. None if the action has no such thing."""
        name = next((p.as_name for p in action.parameters if p.name == self.parameter), None)
        if name is None or not self.field:
            return name
        type_ = name.type.field_type(self.field) if isinstance(name.type, RecordType) else None
        return None if type_ is None else ir.Field(type=type_, record=name, name=self.field)


def read_all(texts: Sequence[str]) -> tuple[NodeOfAction, ...]:
    """The entries of a list whose form is checked."""
    return tuple(filter(None, map(NodeOfAction.read, texts)))


def declaring(cls: type, setting: str) -> str:
    """Advice that gives the one line with which a class adds a setting, such as `max_down=0`."""
    if isinstance(vars(cls).get(ATTRIBUTE), Recovery):
        return f"add to the class's Recovery(...): {setting}"
    return f"add to the class: {ATTRIBUTE} = Recovery({setting})"


def listing(field: str, names: Sequence[object]) -> str:
    """A setting such as `faults=("crash",)`."""
    quoted = ", ".join(f'"{name}"' for name in names)
    return f"{field}=({quoted}{'' if names[1:] else ','})"


def with_replacements(declared: Recovery, cls: type) -> Recovery:
    """The declaration with the roles passed on."""
    roles = _Roles(declared, cls)
    requests = roles.heirs(declared.request)
    inherited_actors = roles.of_heirs(declared.actors)
    return replace(
        declared,
        request=requests[0].caller if len(requests) == 1 else declared.request,
        timers=(*declared.timers, *(name for t in declared.timers for name in roles.timers(t))),
        faults=(*declared.faults, *(h.caller for f in declared.faults for h in roles.heirs(f))),
        addressees=(*declared.addressees, *roles.of_heirs(declared.addressees)),
        actors=(*inherited_actors, *declared.actors),  # the last entry for an action counts
    )


class _Roles:
    def __init__(self, declared: Recovery, cls: type) -> None:
        self.declared = declared
        self.cls = cls

    def heirs(self, action: str) -> list[ActionCall]:
        return [] if action in self.declared.dropped_roles else replacements(self.cls, action)

    def timers(self, timer: str) -> list[str]:
        """Beside a timer, an action that takes a message is no timer, as in a leader's handover."""
        names = [heir.caller for heir in self.heirs(timer)]
        actions = (action for action in reading_of(self.cls).ir.actions if action.name in names)
        return [action.name for action in actions if not _takes_a_message(action)] or names

    def of_heirs(self, texts: Sequence[str]) -> Iterator[str]:
        for entry in read_all(texts):
            for heir in self.heirs(entry.action):
                if not entry.parameter or entry.parameter in heir.passed:
                    parameter = heir.passed.get(entry.parameter, "")
                    yield str(replace(entry, action=heir.caller, parameter=parameter))


def _takes_a_message(action: ir.Action) -> bool:
    return any(isinstance(parameter.type, RecordType) for parameter in action.parameters)


def refuse_lost_roles(declared: Recovery, cls: type) -> None:
    """Raise SpecError for a role without an heir, if some action may do the dropped one's work."""
    holders = {
        "request": (declared.request,),
        "timers": declared.timers,
        "faults": declared.faults,
        "addressees": tuple(entry.action for entry in read_all(declared.addressees)),
    }
    for field, names in holders.items():
        for dropped in names:
            if not is_dropped(cls, dropped) or dropped in declared.dropped_roles:
                continue
            successors = possible_successors(cls, dropped)
            heirs = (heir.caller for heir in replacements(cls, dropped))
            if not successors or not {*successors, *heirs}.isdisjoint(names):
                continue
            found = f"`{dropped}` is dropped, but `{ATTRIBUTE}` has it in `{field}`"
            takes = declaring(cls, _taking(field, reading_of(cls).ir.action(successors[0])))
            ends = listing("dropped_roles", [dropped])
            among = f" (or {', '.join(successors[1:])})" if successors[1:] else ""
            fix = f"if {successors[0]}{among} takes that role, {takes}; if none does, write {ends}"
            place = class_text(dropping_class(cls, dropped)).place_of("dropped_actions")
            raise place.error(f"{found}; {fix} there")


def _taking(field: str, action: ir.Action) -> str:
    """The setting that gives an action a role."""
    if field == "request":
        return f'request="{action.name}"'
    return listing(field, [f"{action.name}(PARAMETER)" if field == "addressees" else action.name])
