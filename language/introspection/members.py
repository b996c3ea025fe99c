"""The methods and declarations of a protocol, as Python finds them in the class and its bases.

A base class that is not a protocol is a *mixin*. It may hold any Python. Only its marked methods
belong to the spec, with the helpers and variables that the spec uses.
"""

import ast
from collections.abc import Iterator, Sequence
from contextvars import ContextVar
from dataclasses import dataclass
from types import FunctionType

from ionian.language import ir
from ionian.language.errors import SpecError, is_shipped
from ionian.language.introspection.clashes import (
    refuse_hiding,
    refuse_names_of_added_properties,
    refuse_other_kind,
    shared_helpers,
)
from ionian.language.introspection.functions import (
    Definition,
    names_of,
    read_function,
    unwrapped,
)
from ionian.language.introspection.inherited_members import InheritedMembers, is_column
from ionian.language.introspection.inline_names import (
    add_second_names,
    is_inline,
    is_second_name,
    means_inline,
    second_name,
)
from ionian.language.introspection.marks import (
    KINDS,
    MARKED_HELPERS,
    Mark,
    is_generated,
    mark_of,
    mark_within,
)
from ionian.language.introspection.overrides import check_overrides
from ionian.language.source import ClassText, Source, class_text, find_class_text
from ionian.type_hints import annotations_of

SUBSTITUTES = ContextVar[dict[FunctionType, FunctionType]]("substitutes")
"""Functions to read in place of some methods, for a search that an earlier release has saved."""

_INSTANCE_NAMES = frozenset({"context", "deadlock", "quorum_systems", "scope", "without"})


@dataclass(frozen=True)
class Declaration:
    """A line `name: type` in the body of a class."""

    name: str
    owner: type
    source: Source
    line: ast.AnnAssign
    following: list[ast.stmt]


class Members:
    """What a protocol class consists of. Raises SpecError for what the language refuses."""

    def __init__(self, cls: type, base: type) -> None:
        self.cls, self.base = cls, base
        self.owners = owners_of(cls, base)
        self.methods: dict[str, Definition] = {}
        self.declarations: list[Declaration] = []
        self.unreadable: dict[str, SpecError] = {}
        """The functions that are an error only if the spec calls them."""
        refuse_names_of_added_properties(cls)
        inherited = InheritedMembers(cls)
        inherited.install()
        self._shared = add_second_names(self.owners)
        """The names of inline helpers that also belong to other members."""
        self._members = {owner: dict(inherited.of(owner)) for owner in self.owners}
        self.roots = {
            name
            for owner in self.owners
            for name in self._members[owner]
            if self._is_root(owner, name)
        }
        self._used = self._used_names()
        for owner in self.owners:
            if issubclass(owner, base):
                _check_body(class_text(owner))
            check_overrides(owner, self._members, base)
            self.declarations += self._declared_in(owner)
            for name, member in self._members[owner].items():
                if not is_generated(member) and not is_second_name(name):
                    self._enter(owner, name, member)
        self._check_names()
        self._check_clashes()

    def _is_root(self, owner: type, name: str) -> bool:
        """Whether a member belongs to the spec even if nothing calls it."""
        member = self._members[owner][name]
        if name == "init" or mark_within(member):
            return True
        if issubclass(owner, self.base):
            return _written(owner, name) is not None and not _is_wrapped(owner, name)
        return _written_mark(owner, name) is not None

    def _used_names(self) -> set[str]:
        """The names of all members that the spec may reach."""
        waiting, used = list(self.roots), set(self.roots)
        while waiting:
            name = waiting.pop()
            for member in (unwrapped(self._members[owner].get(name)) for owner in self.owners):
                if isinstance(member, FunctionType) and not is_column(member):
                    more = names_of(member.__code__) - used
                    used |= more
                    waiting += more
        return used

    def _declared_in(self, owner: type) -> Iterator[Declaration]:
        text = find_class_text(owner)
        if text is None:
            return
        for i, item in enumerate(text.tree.body):
            if not isinstance(item, ast.AnnAssign) or not isinstance(item.target, ast.Name):
                continue
            if ast.unparse(item.annotation).partition("[")[0].endswith(("ClassVar", "Final")):
                continue
            if item.value is not None and ast.unparse(item.annotation) == "int":
                continue  # a fixed number
            name = item.target.id
            if issubclass(owner, self.base) or (item.value is None and self._left_to_mixin(name)):
                yield Declaration(name, owner, text.source, item, text.tree.body[i + 1 : i + 2])

    def _left_to_mixin(self, name: str) -> bool:
        """Whether a mixin's annotation declares a variable.

        It may be meant for type checkers only.
        """
        for owner in self.owners:
            members = self._members[owner]
            if name in members and not is_generated(members[name]):
                return False
            if issubclass(owner, self.base) and name in annotations_of(owner):
                return False
        return name in self._used

    def _enter(self, owner: type, name: str, member: object) -> None:
        if name not in self._used:
            return
        for other in self.owners[: self.owners.index(owner)]:
            if issubclass(other, self.base) and name in vars(other) and _is_wrapped(other, name):
                found = f"`{name}` would replace a property or a static method"
                raise place_in(owner, name, self.cls).error(f"{found}; make both plain methods")
        key = second_name(name) if name in self._shared and is_inline(member) else name
        above = self.methods.get(key)
        mark = mark_within(member) or _written_mark(owner, name) or inherited_mark(above)
        if not isinstance(member, FunctionType):
            if mark or above or self._is_root(owner, name):
                raise place_in(owner, name, self.cls).error(
                    f"`{name}` must be a plain method, but Python finds {_described(member)}; "
                    "write it with `def`, and with no decorator but Ionian's"
                )
            return
        try:
            method = read_function(SUBSTITUTES.get({}).get(member, member), name)
        except SpecError as error:
            if mark or above or self._is_root(owner, name):
                raise
            self.unreadable[name] = error
            return
        method.owner, method.mark, method.above = owner, mark, above
        method.may_replace = above is not None and self._may_replace(owner, above)
        _check_replacement(method)
        self.methods[key] = method

    def inline_helper(self, name: str, classes: Sequence[type]) -> Definition | None:
        """The inline helper that a name means in a method whose class has these bases, if any."""
        if name in self._shared:
            return self.methods[second_name(name)] if means_inline(classes, name) else None
        method = self.methods.get(name)
        return method if method is not None and method.kind == "inline" else None

    def _protocol_of(self, owner: type | None) -> type:
        """A protocol itself; for a mixin, the first protocol that has it."""
        return next(c for c in self.owners if issubclass(c, self.base) and owner in c.__mro__)

    def _may_replace(self, owner: type, above: Definition) -> bool:
        """Only a variant, or a mixin of a variant, may change an action of another protocol."""
        protocol = self._protocol_of(owner)
        if all(self._protocol_of(method.owner) is protocol for method in above.chain()):
            return True
        return bool(getattr(protocol, "is_variant", False))

    def _may_hide(self, method: Definition, hidden: Definition) -> bool:
        """Whether a method's class extends that of another, or is a mixin of a variant of it."""
        owner, protocol = method.owner or object, self._protocol_of(method.owner)
        if issubclass(owner, hidden.owner or object):
            return True
        if method.kind == hidden.kind == "lemma" and is_shipped(hidden.source.file):
            return True  # a variant restates a lemma that `prove` adds to it
        varied = self._protocol_of(hidden.owner)
        is_variant = bool(getattr(protocol, "is_variant", False))
        return is_variant and protocol is not varied and issubclass(protocol, varied)

    def _check_clashes(self) -> None:
        for method in self.methods.values():
            refuse_hiding(method, self._may_hide)
        for name, winner, loser in shared_helpers(self.owners, self._used):
            # A subclass of both may have resolved the clash.
            if next(owner for owner in reversed(self.owners) if name in vars(owner)) is winner:
                first, second = winner.__name__, loser.__name__
                found = f"{first} and {second} each have their own `{name}`"
                fix = f"{second} would use that of {first}; rename one of the two"
                raise place_in(winner, name, self.cls).error(f"{found}, and {fix}")

    def adds(self, method: Definition, owner: type) -> bool:
        """Whether the variables of a class come with the same protocol as a method."""
        return self._protocol_of(method.owner) is self._protocol_of(owner)

    def _check_names(self) -> None:
        for name, method in self.methods.items():
            if name in _INSTANCE_NAMES or name in dir(self.base):
                raise method.place.error(
                    f"Ionian uses the name `{name}` itself; choose another name"
                )
        for declared in self.declarations:
            name, place = declared.name, declared.source.place(declared.line)
            if name in self.methods:
                raise self.methods[name].place.error(
                    f"`{name}` is defined twice; rename one of the two"
                )
            if name in _INSTANCE_NAMES or name.startswith("__"):
                raise place.error(f"Ionian uses the name `{name}` itself; choose another name")


def owners_of(cls: type, base: type) -> list[type]:
    """The classes that give a protocol its members. A later one wins."""
    return [owner for owner in reversed(cls.__mro__) if owner not in base.__mro__]


def inherited_mark(above: Definition | None) -> Mark | None:
    """A method without a decorator keeps the kind of the one that it replaces."""
    if above is None or above.mark is None:
        return None
    return Mark("action") if above.kind == "action" else above.mark


def place_in(owner: type, name: str, protocol: type) -> ir.Place:
    """The last line that sets a member of a class; else the line of the class."""
    text = find_class_text(owner) or class_text(protocol)
    return text.place_of(name)


def _described(member: object) -> str:
    return "None" if member is None else f"a `{type(getattr(member, 'content', member)).__name__}`"


def _written(owner: type, name: str) -> ast.FunctionDef | None:
    """The `def` of a name in the body of a class."""
    text = find_class_text(owner)
    return None if text is None else text.methods.get(name)


def _is_wrapped(owner: type, name: str) -> bool:
    """Whether a helper is read like a function outside the class, when something uses it."""
    tree = _written(owner, name)
    decorators = class_text(owner).source.decorators_of(tree) if tree else []
    return list(map(ast.unparse, decorators)) in (["property"], ["staticmethod"])


def _written_mark(owner: type, name: str) -> Mark | None:
    """The mark in the text of a class. It also holds for a function that was assigned later."""
    tree = _written(owner, name)
    for decorator in tree.decorator_list if tree else ():
        source = class_text(owner).source
        if kind := _kind_of(source, decorator):
            arguments = decorator.args if isinstance(decorator, ast.Call) else []
            return Mark(kind, source.value_of(arguments[0]) if arguments else None)
    return None


def _kind_of(source: Source, decorator: ast.expr) -> str:
    """Which of the language's decorators this is, under whatever name it was imported."""
    found = source.value_of(decorator.func if isinstance(decorator, ast.Call) else decorator)
    if isinstance(found, Mark):
        return found.kind
    ours = (
        isinstance(found, FunctionType)
        and found.__module__ == "ionian.language.declarations.decorators"
    )
    name = getattr(found, "__name__", "")
    return name if ours and name in KINDS else ""


def _check_replacement(method: Definition) -> None:
    name = method.tree.name
    refuse_other_kind(method)
    above = method.above
    # The parser checks that added statements change nothing. It cannot check that of a result.
    # A proof's own helpers are a part of its lemmas, which any subclass may restate.
    *_, first = method.chain()
    may_replace = method.may_replace or first.function.__module__.startswith("ionian.proofs.")
    if above and above.kind == "inline" and above.has_result and not may_replace:
        raise method.place.error(
            f"`{name}` would replace the method of the base class; "
            "choose another name, or declare a variant: `class Name(Base, variant=True)`"
        )
    cells = method.function.__closure__ or ()
    if cells and cells[0].cell_contents is not method.owner:
        raise method.place.error(
            f"`{name}` calls super(), but was copied into another class; "
            "write it again in that class"
        )


def _check_body(text: ClassText) -> None:
    """Refuse what the body of a protocol class cannot hold."""
    if text.tree.type_params:
        instead = "remove its type parameters, and declare a sort for each: `class Value(Sort)`"
        text.source.error(text.tree, f"`{text.tree.name}` is a generic class", instead)
    source, seen = text.source, set()
    for item in text.tree.body:
        match item:
            case ast.AnnAssign(target=ast.Name(id=name)):
                pass
            case ast.FunctionDef(name=name):
                _check_decorators(text, item)
            case ast.AsyncFunctionDef(name=name):
                source.error(
                    item,
                    f"`async def {name}` is not allowed in a spec",
                    f"an action is atomic: write `def {name}`",
                )
            case ast.TypeAlias(name=alias):
                found = f"the type alias `{alias.id}` is in the class body of a protocol"
                source.error(item, found, "move it to the top level of the file")
            case ast.Assign() | ast.Pass() | ast.Expr(value=ast.Constant()):
                continue
            case _:
                line = ast.unparse(item).splitlines()[0]
                found = f"`{line}` is not allowed in the class body of a protocol"
                source.error(item, found, "only variables (name: type) and methods are")
        if name in seen:
            source.error(item, f"`{name}` is defined twice", "rename one of the two")
        seen.add(name)


def _check_decorators(text: ClassText, tree: ast.FunctionDef) -> None:
    """Refuse decorators that are not the language's, and more than one."""
    decorators = text.source.decorators_of(tree)
    if not decorators or _is_wrapped(text.cls, tree.name):
        return
    last = decorators[-1]
    is_bare = isinstance(vars(text.cls).get(tree.name), Mark)
    if is_bare and (written := text.source.original_name(last)) in MARKED_HELPERS:
        needed = "action" if written == "steps_of" else "theorem"
        text.source.error(last, f"`@{written}` names no {needed}", f"write @{written}({needed})")
    known = (
        mark_of(vars(text.cls).get(tree.name)) or _kind_of(text.source, last) or tree.name == "init"
    )
    if len(decorators) > 1 or not known:
        foreign = (each for each in decorators if not _kind_of(text.source, each))
        refused = next(foreign, last)
        kinds = ", ".join(f"@{name}" for name in KINDS)
        found = f"`@{ast.unparse(refused)}` is not allowed on `{tree.name}`"
        text.source.error(refused, found, f"a method has at most one of {kinds}")
