"""Fills the lazy caches of a Config before a node gets it, so that it can count as a constant.

    def _acceptor_set(self):
        if self._voters is None:
            object.__setattr__(self, "_voters", frozenset(self.acceptors))
        return self._voters

The machines of a node share its Config. If one could change it, another's proof would miss that
state. But no code can tell whether a cache of this form is filled:

- Only this method reads the field, and neither `==` nor `repr` does.
- The method has no parameter, and a Config is frozen. So the value is the same whoever asks first.
- Computing the value changes nothing else, which `fill_caches` checks.

Any other change of a Config leaves the proof open, at the line that makes it.
"""

import ast
import inspect
import textwrap
from contextlib import nullcontext
from functools import cache
from pathlib import Path
from typing import Any

from ionian.model_check.prove_code.code.allowed_classes import is_own
from ionian.model_check.prove_code.proving.obligations import call
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.type_hints import signature_of


def fill_caches[T](config: T) -> T:
    """Call each method of the form above. A cache whose method raises stays empty for good."""
    cls: type = type(config)
    caches = caches_of(cls)

    def check_change(thing: object, name: str) -> None:
        if thing is not config or name not in caches.values():
            raise Undecided("filling a cache has a further effect", "move the effect out")

    for method in caches:
        with now.run.writes.fenced(check_change) if now.is_symbolic else nullcontext():
            call(_function_of(vars(cls)[method]), config, may_raise=(Exception,), quietly=True)
    return config


@cache
def caches_of(cls: Any) -> dict[str, str]:
    """The lazy caches of a class: each method of the form above, with the field that it fills."""
    caches = {}
    for name, member in vars(cls).items():
        method = _function_of(member)
        if is_own(method) and (field := _filled_by(method)) and _is_hidden(cls, field):
            caches[name] = field
    return caches


def _function_of(member: object) -> Any:
    return member.fget if isinstance(member, property) else member


def _filled_by(method: Any) -> str:
    """The field that a method caches. Empty unless the method has exactly the form above."""
    if [*signature_of(method).parameters] != ["self"]:
        return ""
    match ast.parse(textwrap.dedent(inspect.getsource(method.__code__))).body:
        case [ast.FunctionDef(body=body) as function]:
            match body[1:] if ast.get_docstring(function) else body:
                case [ast.If(test, [ast.Expr(ast.Call() as sets)], []), ast.Return(value)]:
                    field = getattr(value, "attr", "")
                    wanted = f"self.{field} is None", f"self.{field}"
                    if value and (ast.unparse(test), ast.unparse(value)) == wanted:
                        return field if _sets(sets, field) else ""
    return ""


def _sets(node: ast.AST, field: str) -> bool:
    match node:
        case ast.Call(called, [ast.Name("self"), ast.Constant(name), _]):
            return name == field and ast.unparse(called) == "object.__setattr__"
    return False


def _is_hidden(cls: Any, field: str) -> bool:
    """Whether the package reads a field only in the test and the `return` of its method."""
    declared = cls.__dataclass_fields__.get(field)
    if declared and (declared.init or declared.compare or declared.repr or declared.hash):
        return False
    files = Path(inspect.getfile(cls)).parent.rglob("*.py")
    nodes = [node for file in files for node in ast.walk(ast.parse(file.read_bytes()))]
    reads = sum(field in (getattr(x, "attr", ""), *getattr(x, "kwd_attrs", ())) for x in nodes)
    strings = sum(isinstance(x, ast.Constant) and x.value == field for x in nodes)
    return reads == 2 and strings == sum(_sets(node, field) for node in nodes)
