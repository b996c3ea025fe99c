"""Finds the actions with which a variant has replaced one of its `dropped_actions`.

An action replaces a dropped one if it calls that one through `super()`, and no other inherited
action. The IR has only the inlined statements, so this module reads the methods' syntax.
"""

import ast
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.introspection.functions import Definition, name_after_super
from ionian.language.introspection.parse_record import reading_of


@dataclass(frozen=True)
class ActionCall:
    """A call of an inherited action by an action of another name."""

    caller: str
    callee: str
    passed: Mapping[str, str]
    """For each parameter of the callee that gets one of the caller's: the name of that one."""


def replacements(cls: type, dropped: str) -> list[ActionCall]:
    """The actions of a class that replace an action. Empty unless that one is dropped."""
    if not is_dropped(cls, dropped):
        return []
    found = []
    for action in _later_actions(cls, dropped):
        calls = list(_calls_of(cls, action))
        if {call.callee for call in calls} != {dropped}:
            continue
        first = calls[0].passed.items()
        agreed = {old: new for old, new in first if all(c.passed.get(old) == new for c in calls)}
        if not is_dropped(cls, action):
            found.append(ActionCall(action, dropped, agreed))
        for later in replacements(cls, action):
            passed = {old: later.passed[new] for old, new in agreed.items() if new in later.passed}
            found.append(ActionCall(later.caller, dropped, passed))
    return found


def possible_successors(cls: type, dropped: str) -> list[str]:
    """The actions that may do the work of a dropped one.

    These are its callers, and those new actions of the class that drops it that change one of its
    variables.
    """
    dropper = dropping_class(cls, dropped)
    bases = [base for base in dropper.__bases__ if hasattr(base, "__reading__")]
    changed = _written_by(dropped_action(cls, dropped))
    later = _later_actions(cls, dropped)

    def may_succeed(action: ir.Action) -> bool:
        name = action.name
        if name in later and any(call.callee == dropped for call in _calls_of(cls, name)):
            return True
        is_new = hasattr(dropper, name) and not any(hasattr(base, name) for base in bases)
        return is_new and not changed.isdisjoint(_written_by(action))

    return [action.name for action in reading_of(cls).ir.actions if may_succeed(action)]


def is_dropped(cls: type, action: str) -> bool:
    """Whether an action is among the `dropped_actions` of a class."""
    return action in getattr(cls, "dropped_actions", ())


def dropping_class(cls: type, dropped: str) -> type:
    """The class, or the earliest of its bases, that drops an action."""
    return next(owner for owner in reversed(cls.__mro__) if is_dropped(owner, dropped))


def dropped_action(cls: type, dropped: str) -> ir.Action:
    """A dropped action, as the nearest base class that still has it defines it."""
    specs = (reading_of(base).whole for base in cls.__mro__ if "__reading__" in vars(base))
    unknown = ir.Action(dropped, (), (), "", ir.NOWHERE)  # only a mixin has defined it
    return next((a for spec in specs for a in spec.actions if a.name == dropped), unknown)


def _written_by(action: ir.Action) -> set[str]:
    return {name for statement in action.body for name in ir.written(statement)}


def _later_actions(cls: type, action: str) -> list[str]:
    """The actions, also dropped ones, that the class which has introduced an action lacks."""
    methods = reading_of(cls).methods
    *_, original = methods[action].chain()
    actions = (name for name, method in methods.items() if method.kind == "action")
    return [name for name in actions if not hasattr(original.owner, name)]


def _calls_of(cls: type, action: str) -> Iterator[ActionCall]:
    method = reading_of(cls).methods[action]
    return _calls_in(cls, action, method, {name: name for name in _parameters(method)})


def _calls_in(
    cls: type, action: str, method: Definition, given: Mapping[str, str]
) -> Iterator[ActionCall]:
    """The calls in one method that an action runs. `given` is like `ActionCall.passed`."""
    nodes = list(ast.walk(method.tree))
    assigned = {n.id for n in nodes if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Store)}
    for call in (node for node in nodes if isinstance(node, ast.Call)):
        callee = _callee(cls, method, call)
        if callee is None:
            continue
        passed = {
            name: given[argument.id]
            for name, argument in zip(_parameters(callee), call.args, strict=False)
            if isinstance(argument, ast.Name) and argument.id in given.keys() - assigned
        }
        if callee.kind == "action" and callee.tree.name != action:
            yield ActionCall(action, callee.tree.name, passed)
        elif callee.kind in ("action", "inline"):
            yield from _calls_in(cls, action, callee, passed)


def _callee(cls: type, caller: Definition, call: ast.Call) -> Definition | None:
    """The method behind `self.name(...)` or `super().name(...)`."""
    methods = reading_of(cls).methods
    if not isinstance(call.func, ast.Attribute) or call.func.attr not in methods:
        return None
    nearest = methods[call.func.attr]
    if not name_after_super(call):
        is_own = ast.unparse(call.func.value) == caller.tree.args.args[0].arg
        return nearest if is_own else None
    bases = cls.__mro__[cls.__mro__.index(caller.owner or object) + 1 :]
    return next((method for method in nearest.chain() if method.owner in bases), None)


def _parameters(method: Definition) -> list[str]:
    return [argument.arg for argument in method.tree.args.args[1:]]
