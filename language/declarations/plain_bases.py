"""Base classes without their optional parts, for a subclass that uses a part's names itself.

Such a subclass may be older than the part. Python has one namespace for a class and its bases, so
the base's `self.leases` would read the subclass's variable. Hence the subclass gets other bases:
copies that lack the part's members, and the statements that mention them. A copy is parsed like any
class, so the engines still check what CPython runs. It must mean what its original means while the
part is off.
"""

import ast
import inspect
from collections.abc import Callable, Iterator
from dataclasses import replace
from types import CellType, CodeType, FunctionType

from ionian.language import ir
from ionian.language.declarations.omissions import without_parts
from ionian.language.declarations.optional_parts import parts_of
from ionian.language.errors import SpecError
from ionian.language.introspection.functions import names_of, read_function
from ionian.language.introspection.marks import is_generated
from ionian.language.introspection.parse_record import reading_of
from ionian.language.rewriting.origins import copy_node
from ionian.language.source import class_text
from ionian.type_hints import annotations_of


def avoid_clashes(cls: type, read: Callable[..., None]) -> None:
    """Replace the bases of a new class, if it has the name of a part that it does not inherit."""
    holders = _holders(cls)
    if not holders or cls in holders:
        return
    others = [c for c in cls.__mro__ if not any(c in holder.__mro__ for holder in holders)]
    own = {name for owner in others for name in _members(owner)}
    clashes = sorted(name for holder in holders for name in own & _names_of_parts(holder))
    # With several bases, one may extend a copy already. The others must share it.
    if not clashes and not any("__original__" in vars(owner) for owner in others):
        return
    try:
        cls.__bases__ = tuple(_plain(base, read) for base in cls.__bases__)
    except SpecError as error:
        if not clashes:
            raise
        found = f"`{clashes[0]}` belongs to an optional part of a base class"
        raise class_text(cls).place_of(clashes[0]).error(f"{found}; choose another name") from error


def _holders(cls: type) -> list[type]:
    owners = (owner for owner in cls.__mro__ if vars(owner).get("optional_parts"))
    return [owner for owner in owners if inspect.getattr_static(owner, "__reading__", None)]


def _members(cls: type) -> set[str]:
    written = {name for name, member in vars(cls).items() if not is_generated(member)}
    return written | set(annotations_of(cls))


def _while_off(cls: type) -> ir.ProtocolIR:
    return without_parts(reading_of(cls).ir, parts_of(cls))


def _names_of_parts(cls: type) -> set[str]:
    return _names_in(reading_of(cls).ir) - _names_in(_while_off(cls))


def _names_in(protocol: ir.ProtocolIR) -> set[str]:
    nodes = ir.walk_once((protocol.init, *protocol.actions, *protocol.properties))
    return {
        *(name for name, _ in protocol.switches),
        *(variable.name for variable in protocol.variables),
        *(action.name for action in protocol.actions),
        *(claim.name for claim in protocol.properties),
        *(node.helper.name for node in nodes if isinstance(node, ir.Call)),
    }


def _plain(cls: type, read: Callable[..., None]) -> type:
    """A class without optional parts: itself, or its one copy."""
    if not _holders(cls):
        return cls
    if "__plain__" not in vars(cls):
        made = _copy(cls, tuple(_plain(base, read) for base in cls.__bases__))
        read(made)
        if _meaning(reading_of(made).ir) != _meaning(_while_off(cls)):
            raise SpecError(f"{cls.__name__} cannot be separated from its optional parts")
        type.__setattr__(cls, "__plain__", made)
    found: type = vars(cls)["__plain__"]
    return found


def _meaning(protocol: ir.ProtocolIR) -> object:
    steps = protocol.init, protocol.actions
    return protocol.variables, steps, protocol.properties, protocol.refinements


def _copy(cls: type, bases: tuple[type, ...]) -> type:
    gone = _names_of_parts(cls)
    annotations = {name: kind for name, kind in annotations_of(cls).items() if name not in gone}
    notes: dict[str, object] = {"__module__": cls.__module__, "__doc__": cls.__doc__}
    # With an IR, a new class is not parsed yet.
    notes |= {"__annotations__": annotations, "__original__": cls, "ir": reading_of(cls).ir}
    made = type(cls.__name__, bases, notes)
    for name, member in vars(cls).items():
        if name in gone or name == "optional_parts" or is_generated(member):
            continue
        if isinstance(member, FunctionType):
            setattr(made, name, _method(member, gone, made))
        elif name == "theorems":
            setattr(made, name, tuple(theorem for theorem in member if theorem not in gone))
        elif name == "thorough_scopes":
            setattr(made, name, tuple(r for r in member if not any(map(r.scope.sizes.get, gone))))
        elif not name.startswith("__"):
            setattr(made, name, member)
    text = class_text(cls)
    tree = copy_node(text.tree)
    # A `pass` keeps the description of a lost variable from the variable before it.
    tree.body = [ast.Pass() if _name_of(item) in gone else item for item in tree.body]
    type.__setattr__(made, "__text__", replace(text, cls=made, tree=tree))
    return made


def _name_of(item: ast.stmt) -> str:
    match item:
        case ast.FunctionDef(name=name) | ast.AnnAssign(target=ast.Name(id=name)):
            return name
    return ""


def _method(function: FunctionType, gone: set[str], owner: type) -> FunctionType:
    """A method for the copy of its class. Its remaining lines keep their numbers."""
    if not function.__closure__ and gone.isdisjoint(names_of(function.__code__)):
        return function
    method = read_function(function, function.__name__)
    lines = method.text.split("\n")
    for statement in method.tree.body:
        if any(isinstance(n, ast.Attribute) and n.attr in gone for n in ast.walk(statement)):
            first, end = statement.lineno - 1, statement.end_lineno or statement.lineno
            before = lines[first][: statement.col_offset]
            lines[first:end] = [f"{before}pass", *[""] * (end - first - 1)]
    text, file = "\n".join(lines), method.source.file
    codes = _codes_in(compile(text, file, "exec", dont_inherit=True))
    # The code of the annotations begins in the same line.
    on_line = (code for code in codes if code.co_firstlineno == method.code.co_firstlineno)
    code = next(code for code in on_line if code.co_name != "__annotate__")
    cells = tuple(CellType(owner) for _ in code.co_freevars)  # for `super()`
    made = FunctionType(code, function.__globals__, None, function.__defaults__, cells)
    vars(made).update(vars(function), __texts__={file: text})
    return made


def _codes_in(code: CodeType) -> Iterator[CodeType]:
    for part in code.co_consts:
        if isinstance(part, CodeType):
            yield part
            yield from _codes_in(part)
