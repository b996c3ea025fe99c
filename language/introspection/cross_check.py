"""The parser's cross-check: compares an IR with the class that Python would run now.

It shows that the parser has read the right text, with the right value for each name. It does not
show that the IR means the same as this text: the engines' own cross-checks do.
"""

import builtins
import inspect
from types import BuiltinFunctionType, FunctionType

from ionian.language import ir
from ionian.language.errors import SpecError
from ionian.language.introspection.bytecode import is_compiled_from, refuse_stale_bytecode
from ionian.language.introspection.functions import ABSENT, Definition, place_of
from ionian.language.introspection.inherited_members import InheritedMembers
from ionian.language.introspection.inline_names import is_inline, is_second_name
from ionian.language.introspection.marks import (
    LIVENESS_KINDS,
    is_generated,
    mark_of,
    mark_within,
)
from ionian.language.introspection.parse_record import Reading
from ionian.language.introspection.value_classes import compare_types
from ionian.language.rewriting.conversions import written_code
from ionian.language.source import find_class_text

_HOOKS = ("__getattribute__", "__setattr__")
_BUILTINS = (
    "all",
    "any",
    "min",
    "max",
    "len",
    "sum",
    "int",
    "bool",
    "set",
    "range",
    "frozenset",
    "super",
)


def compare(cls: type, base: type, reading: Reading) -> None:
    """Raise SpecError, with the place and the fix, where a class differs from its IR."""
    check = _CrossCheck(cls, base, reading)
    check.marked_methods()
    check.methods()
    check.attributes()
    check.stray_functions()
    for definition in reading.definitions():
        if not is_generated(definition.function):
            refuse_stale_bytecode(definition.source.names)
            _compare_code(definition)
            check.names(definition)
    compare_types(reading.types, reading.ir.place)


def compare_instance(protocol: object, reading: Reading) -> None:
    """Raise SpecError if one object has its own method or number. States would not see it."""
    for name in vars(protocol).keys() & {*reading.numbers, *reading.methods} - {"_names", "_maps"}:
        found = f"`{name}` is set on one object, but the engines run the class"
        raise reading.ir.place.error(f"{found}; set {reading.ir.name}.{name}, or write a subclass")


class _CrossCheck:
    def __init__(self, cls: type, base: type, reading: Reading) -> None:
        self.cls, self.base, self.reading = cls, base, reading
        self.live: dict[str, list[object]] = {}
        """The members of each name in Python's order: the first one counts."""
        inherited = InheritedMembers(cls)
        for owner in cls.__mro__[:-1]:
            for name, member in inherited.of(owner):
                if is_second_name(name) or not is_inline(member):
                    self.live.setdefault(name, []).append(member)

    def error(self, name: str, message: str) -> SpecError:
        """An error at the member that Python finds under a name."""
        for owner in self.cls.__mro__:
            if name in vars(owner) and (text := find_class_text(owner)):
                return text.place_of(name).error(message)
        return self.reading.ir.place.error(message)

    def marked_methods(self) -> None:
        """Each name that some class marks is in the IR, with this kind."""
        kinds = dict.fromkeys(getattr(self.cls, "dropped_lemmas", ()), "lemma")
        kinds |= _kinds(self.reading.whole)
        kinds |= dict.fromkeys(getattr(self.cls, "dropped_actions", ()), "action")
        kinds |= dict.fromkeys(getattr(self.cls, "dropped_refinements", ()), "refines")
        kinds |= dict.fromkeys(getattr(self.cls, "dropped_witnesses", ()), "witness")
        helpers, methods = (*LIVENESS_KINDS, "inline"), self.reading.methods.values()
        kinds |= {m.called_as: m.kind for m in methods if m.kind in helpers}
        for name, members in self.live.items():
            mark = next(filter(None, map(mark_within, members)), None)
            if mark and mark.kind != "column" and name != "init" and kinds.get(name) != mark.kind:
                found = f"`{name}` is marked @{mark.kind}, but would not be checked as such"
                raise self.error(
                    name, f"{found}; write it in {self.cls.__name__}, with @{mark.kind}"
                )

    def methods(self) -> None:
        """Each method of the IR is the one that Python calls, also through `super()`."""
        protocol, methods = self.reading.ir, self.reading.methods
        parts: list[ir.Action | ir.Property | ir.Refinement] = [protocol.init, *protocol.actions]
        parts += [*protocol.properties, *protocol.refinements]
        places = {part.name: part.place for part in parts}
        for name, method in methods.items():
            read = [definition.function for definition in method.chain()]
            if (
                self.live.get(method.called_as, [])[: len(read)] != read
                or inspect.getattr_static(self.cls, method.called_as) is not method.function
                or places.get(name, method.place) != method.place
            ):
                found = f"Python does not run the `{name}` defined at line {method.place.line}"
                raise self.error(name, f"{found}; define it once, in the class")

    def attributes(self) -> None:
        """Nothing intercepts a method's access to variables, or an engine's call of a method."""
        for name in _HOOKS:
            if name in self.live:
                raise self.error(name, f"`{name}` changes how Python uses the variables; remove it")
        for name, own in vars(self.base).items():
            if (
                isinstance(own, FunctionType | classmethod | staticmethod)
                and not name.startswith("__")
                and self.live[name][0] is not own
            ):
                raise self.error(name, f"Ionian uses the name `{name}` itself; choose another name")
        for name in (variable.name for variable in self.reading.ir.variables):
            if name in self.live and inspect.isdatadescriptor(self.live[name][0]):
                raise self.error(
                    name, f"an attribute of the class hides the variable `{name}`; remove it"
                )
        for name, _ in (*self.reading.ir.constants, *self.reading.ir.switches):
            if not all(map(is_generated, self.live[name])):
                raise self.error(
                    name, f"the constant `{name}` has a value in a class; set it in `default_scope`"
                )
        for name, number in self.reading.numbers.items():
            if self.live.get(name, [ABSENT])[0] is not number:
                raise self.error(
                    name, f"`{name}` was {number} when the class was read; give it one value"
                )

    def names(self, definition: Definition) -> None:
        """Each name of the module has the value that the parser saw."""
        if definition.kind == "column":
            return
        for name, seen in definition.seen.items():
            live = definition.function.__globals__.get(name, ABSENT)
            if live is not seen:
                found = f"`{name}` has changed since `{definition.tree.name}` was read"
                raise definition.place.error(f"{found}; give it one value, above the class")
            if (name == "super" and live is not ABSENT) or (
                live is ABSENT and _is_replaced_builtin(name)
            ):
                raise definition.place.error(
                    f"`{name}` hides Python's built-in; give yours another name"
                )

    def stray_functions(self) -> None:
        """No marked function is outside all classes, as after a wrong indentation."""
        text = find_class_text(self.cls)
        names = text.source.names if text else {}
        for name, function in list(names.items()):
            mark = mark_of(function)
            if mark is None or getattr(function, "__globals__", None) is not names:
                continue
            classes = [self.cls, *(value for value in names.values() if isinstance(value, type))]
            used = [
                member
                for cls in classes
                for owner in cls.__mro__
                for member in vars(owner).values()
            ]
            used += [helper.function for helper in self.reading.functions]
            if not any(
                isinstance(member, FunctionType) and member.__code__ is function.__code__
                for member in used
            ):
                found = f"`{name}` is marked @{mark.kind}, but belongs to no class"
                raise place_of(function).error(f"{found}; indent it into {self.cls.__name__}")


def _kinds(protocol: ir.ProtocolIR) -> dict[str, str]:
    found = {action.name: "action" for action in protocol.actions}
    found |= {mapping.name: "refines" for mapping in protocol.refinements}
    return found | {p.name: "lemma" if p.topic else p.kind for p in protocol.properties}


def _compare_code(definition: Definition) -> None:
    code, name = written_code(definition.function), definition.tree.name
    if definition.kind == "column":
        return
    if code.co_flags & inspect.CO_GENERATOR:
        raise definition.place.error(
            f"`{name}` has a `yield`, so Python does not run it; remove the `yield`"
        )
    if not is_compiled_from(code, definition.tree, definition.text):
        found = f"the code that Python runs for `{name}` differs from this source"
        raise definition.place.error(
            f"{found}; define it once, and import the file again if it has changed"
        )


def _is_replaced_builtin(name: str) -> bool:
    if name not in _BUILTINS:
        return False
    found = getattr(builtins, name)
    return not isinstance(found, BuiltinFunctionType | type) or found.__name__ != name
