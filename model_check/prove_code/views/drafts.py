"""Writes the lines that a view lacks. The user copies them, so they need no trust.

The lines are complete if fields have moved into a record or out of one, or if the code computes a
new field by one expression. Any other function has `...` as its body.

For example, if `term` and `vote` have become the fields of one record `state`, the report offers a
reader for each, and a builder for `state`. Old and new fields are paired by their types and names.
"""

import ast
import builtins
import copy
import re
import sys
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import chain, count
from types import NoneType
from typing import Any, NamedTuple, get_args, get_origin

from ionian.model_check.prove_code.code.annotations import type_hints
from ionian.model_check.prove_code.code.assignments import statements_that_set
from ionian.model_check.prove_code.values.records import field_names
from ionian.model_check.prove_code.views.abstract import Use
from ionian.model_check.prove_code.views.file import MARKS, Mark
from ionian.model_check.prove_code.views.likeness import fits, kind_of, returned_path, word_of
from ionian.model_check.prove_code.views.placement import Placement

_SCALARS = (int, bool, bytes, float)
_IF_FORGOTTEN = """
    # or from `before` and `m`; if these do not suffice, no view is possible"""


@dataclass(frozen=True)
class Draft:
    """A function of a view, an entry of `MOVED`, or an expression."""

    text: str
    """For a function: all that follows its name."""
    imports: tuple[tuple[str, str], ...] = ()
    """The module and the name of each thing that it needs."""
    is_complete: bool = True
    function: str = ""
    """The name that a function gets, unless that is taken."""
    decorator: str = ""


def as_python(drafts: Iterable[Draft], view: str = "") -> str:
    """The lines to append to the text of a view. They define and import no function twice.

    Classes that inherit a field get equal drafts, which become one function with two decorators.
    """
    decorators: dict[Draft, list[str]] = {}
    for each in drafts:
        decorators.setdefault(replace(each, decorator=""), []).append(each.decorator)
    taken = _names_in(view)
    needed = {pair for each in decorators for pair in each.imports}
    parts = [_imports({(module, name) for module, name in needed if name not in taken})]
    if moves := [f"    {each.text}" for each in decorators if not each.function]:
        parts.append("\n".join(["MOVED = {", *moves, "}"]))
    for each in [each for each in decorators if each.function]:
        numbered = (f"{each.function}_{number}" for number in count(2))
        name = next(name for name in chain([each.function], numbered) if name not in taken)
        taken.add(name)
        parts.append("\n".join([*decorators[each], f"def {name}{each.text}"]))
    return "\n\n".join(filter(None, parts))


def _names_in(view: str) -> set[str]:
    names = set()
    for statement in ast.parse(view).body:
        if isinstance(statement, ast.FunctionDef):
            names.add(statement.name)
        elif isinstance(statement, ast.ImportFrom):
            names.update(alias.asname or alias.name for alias in statement.names)
    return names


def _imports(pairs: Iterable[tuple[str, str]]) -> str:
    names: dict[str, list[str]] = {}
    for module, name in sorted(pairs):
        names.setdefault(module, []).append(name)
    return "\n".join(f"from {module} import {', '.join(names[module])}" for module in names)


class _Record(NamedTuple):
    """A record's class, and the type of each part by the text that reads it: `.term` or `[0]`."""

    cls: type
    parts: dict[str, Any]

    @classmethod
    def of(cls, type_: Any) -> _Record | None:
        if get_origin(type_) is tuple and ... not in get_args(type_):
            return cls(tuple, {f"[{i}]": part for i, part in enumerate(get_args(type_))})
        names = field_names(type_) if isinstance(type_, type) else None
        with suppress(NameError):  # only a type checker can read the annotations
            if names:
                return cls(type_, {f".{n}": type_hints(type_).get(n) for n in names})
        return None

    def made_of(self, values: Iterable[str]) -> str:
        return f"{self.cls.__name__ * (self.cls is not tuple)}({', '.join(values)})"

    @property
    def imports(self) -> tuple[tuple[str, str], ...]:
        return () if self.cls is tuple else ((self.cls.__module__, self.cls.__name__),)


class Drafter:
    """The drafts for one class.

    Args:
        gone: The abstract fields that the code no longer stores. Some may be properties.
        new: The type of each real field that nothing explains.
        is_shared: Whether other classes need drafts too. Their parameters then have one name.
    """

    def __init__(
        self,
        placement: Placement,
        gone: list[str],
        new: Mapping[str, object],
        is_shared: bool = False,
    ) -> None:
        self._placement = placement
        self._own = "node" if is_shared else placement.name.lower()
        self._gone = {name: placement.fields[name].type for name in gone}
        self._new = dict(new)

    def all(self) -> list[Draft]:
        """All that the view needs for these fields."""
        found = [draft for path in [*self._new] for draft in self._packed(path)]
        found += [draft for name in [*self._gone] for draft in self._unpacked(name)]
        for name, type_ in self._gone.items():
            hint = f"...  # the {name_of_type(type_)}, from the real {self._own}"
            found += self._reader(name, hint + _IF_FORGOTTEN)
        return [*found, *map(self.builder, self._new)]

    def _function(
        self,
        mark: Mark,
        name: str,
        body: str,
        result: str = "Any",
        imports: Iterable[tuple[str, str]] = (),
    ) -> Draft:
        verb = "read" if mark is Mark.READS else "build"
        is_complete = not body.startswith("...")
        memory = ", before: Any, m: Any" if mark is Mark.READS and not is_complete else ""
        body = f"return {body}" if is_complete else body
        return Draft(
            f"({self._own}: Any{memory}) -> {result}:\n    {body}",
            (("typing", "Any"), (MARKS, mark.value), *imports),
            is_complete,
            function=f"{verb}_{word_of(name)}",
            decorator=f'@{mark.value}("{self._placement.name}.{name}")',
        )

    def _reader(self, name: str, body: str, imports: Iterable[tuple[str, str]] = ()) -> list[Draft]:
        use = self._placement.fields[name].use
        if use is Use.STORED:
            text = f'"{self._placement.name}.{name}": "...",  # its new path'
            return [Draft(text, is_complete=False)]
        is_needless = name in self._placement.properties or use is not Use.READ
        return [] if is_needless else [self._function(Mark.READS, name, body, imports=imports)]

    # --- Records

    def _packed(self, path: str) -> list[Draft]:
        """Some fields have become a record, an optional one, or a list of them."""
        type_ = self._new[path]
        real = f"{self._own}.{path}"
        is_a_list = get_origin(type_) is list
        is_optional = get_args(type_)[1:] == (NoneType,) and get_origin(type_) is not tuple
        record = _Record.of(get_args(type_)[0] if is_a_list or is_optional else type_)
        if record is None:
            return []

        def may_be(part: str, name: str) -> bool:
            own = path.rpartition(".")[2]
            if (alias := returned_path(self._placement.getter_of(name))).startswith(own):
                return alias == own + part
            kind = kind_of(record.parts[part])
            is_free = self._placement.fields[name].use is not Use.STORED
            wanted = kind_of(self._gone[name])
            return is_free and fits(frozenset({(list, kind)}) if is_a_list else kind, wanted)

        names = _paired(record.parts, self._gone, may_be)
        switches = [name for name in names.values() if NoneType in kind_of(self._gone[name])]
        rest = [each for part, each in record.parts.items() if part not in names]
        is_hard = any(is_a_list or each not in _SCALARS for each in rest)
        if not names or is_hard or (is_optional and not switches):
            return []
        drafts = []
        values = []
        for part, of_the_part in record.parts.items():
            body = f"[each{part} for each in {real}]" if is_a_list else real + part
            if is_optional:
                empty = None if names.get(part) in switches else _empty(of_the_part)
                body = f"{empty!r} if {real} is None else {body}"
            name = names.get(part, f"{word_of(path)}_{part.strip('.[]_')}")
            private = [self._function(Mark.READS, name, body, name_of_type(of_the_part))]
            drafts += self._reader(name, body) if self._gone.pop(name, None) else private
            values.append(f"{self._own}.{name}")
        made = record.made_of(values)
        if is_a_list:
            made = _zipped(record, values)
        elif is_optional:
            made = f"None if {self._own}.{switches[0]} is None else {made}"
        del self._new[path]
        return [*drafts, self._function(Mark.BUILDS, path, made, imports=record.imports)]

    def _unpacked(self, name: str) -> list[Draft]:
        """A record has become a field for each part."""
        if (record := _Record.of(self._gone[name])) is None:
            return []

        def may_be(part: str, path: str) -> bool:
            return fits(kind_of(self._new[path]), kind_of(record.parts[part]))

        paths = _paired(record.parts, self._new, may_be)
        if len(paths) < len(record.parts):
            return []
        made = record.made_of(f"{self._own}.{paths[part]}" for part in record.parts)
        drafts = self._reader(name, made, record.imports)
        del self._gone[name]
        for part, path in paths.items():
            del self._new[path]
            drafts.append(self._function(Mark.BUILDS, path, f"{self._own}.{name}{part}"))
        return drafts

    # --- Fields that the code computes

    def builder(self, path: str) -> Draft:
        """A builder for a new field.

        Its body is the code's own expression, if there is only one, and if a builder can evaluate
        it.
        """
        holder, _, name = path.rpartition(".")
        package = sys.modules[self._placement.abstraction.real.__module__].__package__ or ""
        statements = statements_that_set(name, package)
        owner = f"{self._own}.{holder}".rstrip(".")
        values = [self._translated(each, module, name, owner) for module, each in statements]
        filled = {each for each in values if each != Draft("None")}
        mark = Mark.CACHES if Draft("None") in values else Mark.BUILDS
        if len(filled) != 1 or (value := filled.pop()) is None:
            hint = f"the {name_of_type(self._new[path])}, if the abstract {self._own} determines it"
            return self._function(mark, path, f"...  # {hint}")
        return self._function(mark, path, value.text, imports=value.imports)

    def _translated(self, statement: ast.stmt, module: str, field: str, owner: str) -> Draft | None:
        """What a statement assigns to a field, as an expression of a builder."""
        if (found := _assigned(statement, field)) is None:
            return None
        thing = found[0]
        value = copy.deepcopy(found[1])
        names = [each for each in ast.walk(value) if isinstance(each, ast.Name)]
        local = {each.id for each in names if isinstance(each.ctx, ast.Store)}
        known = vars(sys.modules[module])
        imports = []
        for each in names:
            if each.id == thing:
                each.id = owner
            elif each.id in known:
                home = getattr(known[each.id], "__module__", "")
                imports.append((home if callable(known[each.id]) else module, each.id))
            elif each.id not in local and not hasattr(builtins, each.id):
                return None
        text = ast.unparse(value)
        fields = [f"{name}." for name in self._placement.fields]
        paths = re.findall(rf"\b{self._own}\.([\w.]+)", text)
        is_abstract = all(f"{path}.".startswith(tuple(fields)) for path in paths)
        is_a_beginning = not paths and text != "None"  # such as `set()`
        return Draft(text, tuple(imports)) if is_abstract and not is_a_beginning else None


def _assigned(statement: ast.stmt, field: str) -> tuple[str, ast.expr] | None:
    """`x` and the value, for `x.field = value`."""
    if not isinstance(statement, ast.Assign | ast.AnnAssign) or statement.value is None:
        return None
    targets = statement.targets if isinstance(statement, ast.Assign) else [statement.target]
    pairs = [(target, statement.value) for target in targets]
    for target, value in pairs:
        match target, value:
            case ast.Tuple(left), ast.Tuple(right):
                pairs += zip(left, right, strict=False)
            case ast.Attribute(ast.Name(thing), name), _ if name == field:
                return thing, value
    return None


def _paired(
    parts: Iterable[str], names: Iterable[str], may_be: Callable[[str, str], bool]
) -> dict[str, str]:
    """A name for each part that has one: by equal words, then by similar ones, then by order."""
    name_of: dict[str, str] = {}
    for is_like in (str.__eq__, lambda a, b: a in b or b in a, lambda *_: True):
        for part in [part for part in parts if part not in name_of]:
            free = [name for name in names if name not in name_of.values() and may_be(part, name)]
            for name in [name for name in free if is_like(word_of(part), word_of(name))][:1]:
                name_of[part] = name
    return name_of


def _zipped(record: _Record, lists: list[str]) -> str:
    if record.cls is tuple:
        return f"list(zip({', '.join(lists)}))"
    return f"list(map({record.cls.__name__}, {', '.join(lists)}))"


def _empty(type_: Any) -> object:
    origin = get_origin(type_) or type_
    return origin() if origin in (*_SCALARS, list, set, dict) else None


def name_of_type(type_: object) -> str:
    """A type as the code writes it, without the names of modules."""
    return type_.__name__ if isinstance(type_, type) else re.sub(r"\b(\w+\.)+", "", str(type_))
