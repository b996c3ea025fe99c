"""Finds the method that a call of `super()` runs, as Python does.

An inherited helper becomes an ordinary helper of the IR. The body of an inherited action or
property is inlined (`parsing/statements/inherited.py`). So no engine knows about `super()`.
"""

from __future__ import annotations

import ast

from ionian.spec.language.introspection.functions import Definition
from ionian.spec.language.introspection.members import Members
from ionian.spec.language.source import Source

_WITH_OWN_SCOPE = (ast.GeneratorExp, ast.SetComp, ast.DictComp)


def inherited_method(
    members: Members, source: Source, caller: Definition | None, call: ast.Call
) -> Definition:
    """The method behind `super().name(...)`. Raises SpecError where Python would fail."""
    assert isinstance(call.func, ast.Attribute)
    assert isinstance(call.func.value, ast.Call)
    name, proxy = call.func.attr, call.func.value
    if caller is None or caller.owner is None or not caller.function.__closure__:
        source.error(call, "`super()` needs a class around it", "move this function into the class")
    long_form = f"super({caller.owner.__name__}, {caller.tree.args.args[0].arg})"
    if ast.unparse(proxy) not in ("super()", long_form):
        found = f"`{ast.unparse(proxy)}` names another class or state"
        source.error(call, found, f"write super() or {long_form}")
    if not proxy.args and _is_in_comprehension(caller, proxy):
        found = "a plain `super()` does not work within a comprehension"
        source.error(call, found, f"write {long_form}.{name}(...)")
    bases = members.owners[: members.owners.index(caller.owner)]
    for method in members.methods[name].chain() if name in members.methods else ():
        if method.owner in bases:
            return method
    if name in members.unreadable:
        raise members.unreadable[name]
    source.error(call, f"no base class has `{name}`", "remove this call")


def _is_in_comprehension(caller: Definition, proxy: ast.Call) -> bool:
    place = caller.source.place
    for node in ast.walk(caller.tree):
        if isinstance(node, _WITH_OWN_SCOPE):
            # Python evaluates the first iterable outside.
            inner = set(ast.walk(node)) - set(ast.walk(node.generators[0].iter))
            if any(isinstance(part, ast.Call) and place(part) == place(proxy) for part in inner):
                return True
    return False
