"""The code under proof: the functions and constants that a package has in this process, now.

So a proof is about what would run. It also sees a function that was replaced after the import.

`Program` walks all objects that the package's modules can reach, for three purposes:

- It finds an *obstacle*: a class or a global without a model, which rules out any proof.
- It computes digests for the cache. Each function has its own, so an edit repeats only the
  obligations that depend on it. All else goes into one *outline*, whose change repeats them all.
- During a proof, it replaces each function's `__code__` by the rewritten one. So each reference to
  that function, wherever it is stored, runs the rewritten body.
"""

import collections.abc
import hashlib
import importlib
import logging
import numbers
import operator
import pkgutil
import re
import sys
from abc import ABCMeta
from collections import defaultdict, deque
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, nullcontext, suppress
from functools import cached_property
from types import (
    BuiltinFunctionType,
    CodeType,
    FunctionType,
    MethodType,
    ModuleType,
    SimpleNamespace,
)
from typing import Any, TypeAliasType, TypeGuard, get_args, get_origin

from ionian.folders import path_of
from ionian.language.errors import short_path
from ionian.model_check.prove_code.code import allowed_classes, hooks
from ionian.model_check.prove_code.code.allowed_classes import is_own, is_python, is_special
from ionian.model_check.prove_code.code.alternatives import instead_of
from ionian.model_check.prove_code.code.annotations import type_hints
from ionian.model_check.prove_code.code.assignments import (
    assignments_to,
    declared_type,
    place_of_field,
    place_of_name,
    type_of_parameter,
)
from ionian.model_check.prove_code.code.blocks import Marked
from ionian.model_check.prove_code.code.cached_properties import as_properties
from ionian.model_check.prove_code.code.identity import watching_identities
from ionian.model_check.prove_code.code.imports import read_from_outside
from ionian.model_check.prove_code.code.log_levels import any_levels, stored_levels
from ionian.model_check.prove_code.code.sources import Rewritten, Source, codes_in, digest_of
from ionian.model_check.prove_code.code.top_level import digest_of_top_level
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.type_hints import annotation_texts

_NOT_BEHAVIOUR = {
    "__annotations__", "__builtins__", "__cached__", "__dataclass_fields__", "__dataclass_params__",
    "__doc__", "__file__", "__firstlineno__", "__loader__", "__path__", "__spec__", "__slotnames__",
    "__static_attributes__", "__annotate_func__", "__annotations_cache__", "__warningregistry__",
    "__annotate__", "__classdictcell__", "__conditional_annotations__",
    "__compared__",  # reading a spec marks the modules that it imports
}  # fmt: skip
"""`_declarations_of` covers the annotations and the fields among these."""
_ADDRESS = re.compile(r" at 0x[0-9a-fA-F]+")
_NAMES = ("__module__", "__name__", "__qualname__")
_SCALARS = (bool, int, float, str, bytes, range, type(None))
_REWRITTEN: dict[tuple[CodeType, str, str], Rewritten] = {}
"""All proofs in a process share them."""
EVERYTHING = "*"
"""An outcome that depends on this is repeated after any change."""


def _names_in(function: FunctionType) -> set[str]:
    return {name for code in codes_in(function.__code__) for name in code.co_names}


def _defaults_of(function: FunctionType) -> list[object]:
    return [*(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values()]


def _is_of_python(thing: Any) -> bool:
    """Whether this is a module of Python, or a function or a class that such a module has."""
    if type(thing) is ModuleType:
        return is_python(thing.__name__)
    if not isinstance(thing, FunctionType | BuiltinFunctionType | type):
        return False
    home = sys.modules.get(thing.__module__ or "")
    return is_python(thing.__module__) and getattr(home, thing.__name__, None) is thing


def _held_by(thing: Any) -> Iterable[object] | None:
    """The parts of one of Python's usual objects; None for any other."""
    kind = type(thing)
    if kind is property:
        return thing.fget, thing.fset, thing.fdel
    if kind is cached_property:
        return [thing.func]
    if kind in (staticmethod, classmethod):
        return [thing.__func__]
    if kind is dict:
        return [part for pair in thing.items() for part in pair]
    if kind in (set, frozenset):
        return sorted(thing, key=repr)
    if kind in (list, tuple):
        return list(thing)
    if kind in (BuiltinFunctionType, MethodType):
        return thing.__self__, getattr(thing, "__func__", None)
    if kind is TypeAliasType:
        with suppress(NameError):
            return [thing.__value__]
        return []  # only type checkers know its value, so the code cannot depend on that
    origin = get_origin(thing)  # of a type such as `A | B`
    return (origin, *get_args(thing)) if origin else None


def _visible_in(thing: object) -> list[object]:
    """What code can read of any other object of Python's, such as a `partial` or a `NewType`.

    The hooks refuse to call it or its methods, and to read a special attribute.
    """
    values = {name: getattr(thing, name, None) for name in dir(thing) if not is_special(name)}
    parts = [pair for pair in values.items() if getattr(pair[1], "__self__", None) is not thing]
    return [*parts] or [_ADDRESS.sub("", repr(thing))]


def _declarations_of(cls: type, may_import: bool) -> str:
    """The types and the dataclass options of a class. Shapes, claims and models read them."""
    written = annotation_texts(cls)
    meant: list[object] = []
    if may_import:  # a type may need a module that only type checkers import
        meant = [declared_type(cls, name) for name in written]  # an alias may change
        with suppress(Exception):  # then no shape can read them either
            meant.append(type_hints(cls))  # the aliases in a named tuple, or within quotes
    options = [vars(cls).get(name) for name in ("__dataclass_fields__", "__dataclass_params__")]
    return _ADDRESS.sub("", repr((written, meant, options)))


def _overrides_in(cls: type) -> str:
    """Who defines each name that several bases have. A new one may hide what a proof has run."""
    owners = defaultdict(list)
    for base in cls.__mro__:
        for name in vars(base):
            if not is_special(name):  # the outline has each special member
                owners[name].append(base.__qualname__)
    return repr(sorted((name, bases) for name, bases in owners.items() if len(bases) > 1))


def _place_of(name: str) -> str:
    """Where a constant is defined, given its full name. Its class may come from another module."""
    owner, _, member = name.rpartition(".")
    with suppress(ImportError, AttributeError, ValueError):
        found = pkgutil.resolve_name(name if ":" in member else owner)
        if isinstance(found, ModuleType):
            return place_of_name(found.__name__, member)
        return place_of_name(found.__module__, f"{found.__qualname__}.{member}")
    return owner and _place_of(owner)


def _virtual_bases(own: Iterable[type]) -> str:
    """`Base.register(cls)` changes `isinstance`, but no member of either class."""
    named = [*own, *vars(collections.abc).values(), *vars(numbers).values()]
    bases = [b for b in named if isinstance(b, ABCMeta) and not getattr(b, "_is_protocol", False)]
    classes = [*own, *_SCALARS, tuple, list, deque, set, frozenset, dict]
    return repr(sorted(repr((cls, b)) for b in bases for cls in classes if issubclass(cls, b)))


class Program(hooks.Program):
    """The modules of a package, and all that their globals hold."""

    def __init__(self, package: str, only: Iterable[str] = ()) -> None:
        """With `only`, it reads these modules, and imports no other."""
        super().__init__()
        self.package = package
        self._may_import = not only
        self.digests: dict[str, str] = {}
        """The digest of each function, by name. `.name` covers all functions with that name."""
        self.obstacle: Undecided | None = None
        """Why nothing can be proved about this code."""
        self._names: dict[FunctionType, str] = {}
        self._mentions: dict[str, set[str]] = defaultdict(set)
        self._seen: dict[int, tuple[object, int]] = {}
        self._outline = hashlib.sha256()
        self._notes: list[tuple[str, object]] = []
        """What the outline has of each constant, after its name."""
        self._files: set[str] = set()
        self._modules: list[str] = []
        self._sources: dict[str, Source] = {}
        self._rewritten: dict[FunctionType, Rewritten] = {}
        self._rewritten_codes: set[int] = set()
        self._classes: set[type] = set()
        self._plain: dict[FunctionType, CodeType] = {}
        root = importlib.import_module(package)
        found = pkgutil.walk_packages(getattr(root, "__path__", []), f"{package}.")
        names = only or [package, *sorted(module.name for module in found)]
        for name, module in [(name, importlib.import_module(name)) for name in names]:
            self._visit(module, name)  # after all imports, since each adds a name to its package
        for name, value in vars(root).items():
            if isinstance(value, type) and hooks.would_catch_the_proof(value):
                reason = f"the error `{name}` is Python's own {value.__name__}"
                self._refuse(reason, "define a class for it", place_of_name(package, name))
        self._levels = [
            (module, name)
            for module, _ in self._seen.values()
            if type(module) is ModuleType and not is_python(module.__name__)
            for name in stored_levels(vars(module).get("__file__") or "", self._modules)
        ]
        folder = path_of(package).partition("/")[0]
        levels = [name for _, name in self._levels]
        if used := read_from_outside(self._modules, folder, frozenset(levels)):
            reason = f"the import uses `{used.name}`, so a constant may differ in another process"
            advice = "make that value an option of `Config`, or compute it where it is used"
            self._refuse(reason, advice, f"{short_path(used.file)}:{used.line}")
        self._imported_classes = list(self._classes)
        self._outline.update(_virtual_bases(self._classes).encode())
        self.constants = self._outline.hexdigest() + repr(self.digests)
        """Digests of the objects and functions. The user may edit their files during a proof."""
        self._outline.update(repr([*map(digest_of_top_level, self._modules)]).encode())
        self.outline = self._outline.hexdigest()
        """A digest of everything but the functions."""

    def dependencies(self, executed: set[str]) -> set[str]:
        """These functions, and the names by which they are called or may call others."""
        return executed | {f".{name}" for each in executed for name in self._mentions.get(each, ())}

    def digest(self, name: str) -> str:
        """The digest of a dependency. `=field` means what the code assigns to a field."""
        if name == EVERYTHING:
            types = [*map(annotation_texts, self._names)]
            return hashlib.sha256(repr((self.digests, types)).encode()).hexdigest()
        if name.startswith("="):
            declared = [
                (repr(cls), read(cls, name[1:]))
                for cls in self._imported_classes
                for read in (declared_type, type_of_parameter)
            ]
            known = sorted(f"{cls}: {type_!r}" for cls, type_ in declared if type_)
            return repr((assignments_to(name[1:], self.package), known))
        # A function without a digest was made during the proof, by one that has a digest.
        return self.digests.get(name, "")

    # --- Collecting the code

    def _visit(self, thing: object, name: str) -> None:
        """Add an object, and all that it holds, to the outline."""

        def note(*facts: object) -> None:
            self._outline.update(repr(facts).encode())
            self._notes.append((name, facts))

        if self._is_simple(thing):
            return note(name, self._name_of(thing))
        if type(thing) in (*_SCALARS, re.Pattern):
            return note(name, getattr(thing, "pattern", thing), getattr(thing, "flags", 0))
        if id(thing) in self._seen:
            return note(name, self._seen[id(thing)][1])
        self._seen[id(thing)] = thing, len(self._seen)
        note(name, type(thing).__name__, *[getattr(thing, n, None) for n in _NAMES])
        for part, value in self._parts(thing, name):
            self._visit(value, part)
        return note("the end of", name)  # otherwise `[[1], 2]` would look like `[[1, 2]]`

    def _refuse(self, reason: str, advice: str, place: str) -> None:
        self.obstacle = self.obstacle or Undecided(reason, advice, place)

    def _parts(self, thing: Any, name: str) -> list[tuple[str, object]]:
        """What an object holds, each with a name. Notes an obstacle if it has no model."""
        kind = type(thing)
        if kind is ModuleType:
            return [] if is_python(thing.__name__) else self._globals(thing)
        if kind is FunctionType:
            return self._function(thing)
        if issubclass(kind, type):
            return [] if is_python(thing.__module__) else self._class(thing, name)
        if kind in (operator.itemgetter, operator.attrgetter):
            return [(name, part) for part in thing.__reduce__()[1]]
        if kind is SimpleNamespace or not is_python(kind.__module__):
            items = [(name, item) for item in thing] if issubclass(kind, tuple) else []
            fields = [(f"{name}.{k}", v) for k, v in fields_of(thing).items()]
            return [(name, kind), *items, *fields]
        parts = _held_by(thing)
        if parts is not None:
            return [(name, part) for part in parts]
        if isinstance(thing, Iterator):
            self._refuse(f"the global `{name}` is an iterator", "make it a tuple", _place_of(name))
        if not allowed_classes.may_be_constant(thing):
            reason = f"`{name}` holds a {kind.__name__}, which is not modelled"
            self._refuse(reason, instead_of(thing), _place_of(name))
            return []
        if kind.__name__ in allowed_classes.WITHOUT_CONTENT:
            return [(name, thing.name if kind is logging.Logger else None)]
        return [(name, part) for part in _visible_in(thing)]

    def _class(self, cls: type, name: str) -> list[tuple[str, object]]:
        self._classes.add(cls)
        if fault := allowed_classes.first_fault(cls):
            place = place_of_name(cls.__module__, f"{cls.__qualname__}.{fault.member}")
            self._refuse(f"{fault.what} of {cls.__name__} is not modelled", fault.advice, place)
        others = [(name, part) for part in (*cls.__bases__, *allowed_classes.factories_of(cls))]
        declared = _declarations_of(cls, self._may_import)
        others += [(name, declared), (name, _overrides_in(cls))]
        return [*self._members(name, cls), *others]

    def _members(self, owner: str, holder: type | ModuleType) -> list[tuple[str, object]]:
        """The members of a class or a module that belong in the outline.

        Functions and imports stay out of the outline. A new one repeats only what uses it.
        """
        found: list[tuple[str, object]] = []
        place = self._seen[id(holder)][1]  # a class and its bases may have the same `owner`
        for name, value in sorted(vars(holder).items()):
            if self._is_simple(value) and not is_special(name):
                function = self._name_of(value)
                self._mentions[function].add(name)
                self.digests[f".{name}"] = f"{self.digest(f'.{name}')}{place}={function} "
            elif _is_of_python(value) and not is_special(name):
                imported = getattr(value, "__module__", ""), getattr(value, "__name__", "")
                self.digests[f".{name}"] = f"{self.digest(f'.{name}')}{place}={imported} "
            elif name not in _NOT_BEHAVIOUR:
                found.append((f"{owner}.{name}", value))
        return found

    def _is_simple(self, thing: Any) -> TypeGuard[FunctionType]:
        """Whether this is a function of the package that holds no object."""
        if not is_own(thing) or thing.__closure__ or vars(thing):
            return False
        return self._is_at_home(thing) and all(type(v) in _SCALARS for v in _defaults_of(thing))

    def _is_at_home(self, function: FunctionType) -> bool:
        return f"{function.__globals__.get('__name__')}.".startswith(f"{self.package}.")

    def _name_of(self, function: FunctionType) -> str:
        """A unique name for a function. The first call also records its digest."""
        if function in self._names:
            return self._names[function]
        name = f"{function.__module__}:{function.__qualname__}"
        while name in self.digests:
            name += "'"
        self._names[function] = name
        code = function.__code__
        used = _names_in(function)
        defaults = (function.__defaults__, function.__kwdefaults__)
        self.digests[name] = digest_of(code) + (repr(defaults) if self._is_simple(function) else "")
        self._mentions[name] |= used
        for module in map(function.__globals__.get, sorted(used)):
            if type(module) is ModuleType and is_python(module.__name__):
                for part in sorted(n for n in used if allowed_classes.varies(module, n)):
                    place = f"{short_path(code.co_filename)}:{code.co_firstlineno}"
                    advice = "make that value an option of `Config`"
                    self._refuse(f"`{module.__name__}.{part}` is not modelled", advice, place)
        return name

    def _globals(self, module: ModuleType) -> list[tuple[str, object]]:
        file = getattr(module, "__file__", None) or ".py"
        if not file.endswith(".py"):
            advice = "prove the source that it was compiled from"
            self.obstacle = Undecided(f"{short_path(file)} is compiled", advice)
        self._modules.append(file)
        return self._members(module.__name__, module)

    def _function(self, function: FunctionType) -> list[tuple[str, object]]:
        name = f"{function.__module__}:{function.__qualname__}"
        parts: list[object] = [function.__defaults__, function.__kwdefaults__]
        if not is_own(function):
            return [(name, part) for part in [*parts, digest_of(function.__code__)]]
        name = self._name_of(function)
        home = function.__globals__
        parts += [vars(function), *[cell.cell_contents for cell in function.__closure__ or ()]]
        if not self._is_at_home(function):
            parts += [home[used] for used in sorted(_names_in(function) & home.keys())]
        return [(name, part) for part in parts]

    def sources(self) -> list[Marked]:
        """Each function, with its blocks. Raises Undecided."""
        with nullcontext() if hooks.program is self else self.rewritten():
            return [self._rewritten[function].source for function in self._names]

    def place_of_field(self, label: str) -> str:
        """The first line that sets a field, such as `Log._cache`. Empty if there is none."""
        owner, _, name = label.partition(".")
        classes = [each for each in self._classes if each.__name__ == owner]
        return min((place_of_field(each, name) for each in classes), default="")

    def place_of_a_difference(self, other: Program) -> str:
        """The line of the first constant that has another content there. Empty if none has."""
        pairs = zip(self._notes, other._notes, strict=False)
        return next((_place_of(mine[0]) for mine, theirs in pairs if mine != theirs), "")

    def owns(self, file: str) -> bool:
        """Whether a file has a function that was rewritten."""
        return file in self._files

    # --- Rewriting

    @contextmanager
    def rewritten(self) -> Iterator[None]:
        """Temporarily give all functions their rewritten bodies. Raises Undecided."""
        if self.obstacle is not None:
            raise self.obstacle
        before = hooks.program
        hooks.program = self
        try:
            for function in [*self._names, *self._rewritten]:
                self._swap(function)
            with (
                watching_identities(self._classes),
                any_levels(self._levels),
                as_properties(self._classes, hooks.callee),
            ):
                yield
        finally:
            hooks.program = before
            self._restore()

    @contextmanager
    def plain(self) -> Iterator[None]:
        """Within `rewritten`: temporarily restore the original bodies."""
        swapped = list(self._plain)
        self._restore()
        try:
            yield
        finally:
            for function in swapped:
                self._swap(function)

    def _restore(self) -> None:
        for function, code in self._plain.items():
            function.__code__ = code
        self._plain.clear()

    def _swap(self, function: FunctionType) -> None:
        if function in self._plain:
            return
        code = function.__code__
        if function not in self._rewritten:
            # A function without a name here was made after the import. Its maker has a name.
            name = self._names.get(function, f"{function.__module__}:{function.__qualname__}")
            found = self._rewritten[function] = self._rewrite(code, name)
            self._rewritten_codes.update(map(id, codes_in(found.code)))
        self._plain[function] = code
        function.__code__ = self._rewritten[function].code

    def _rewrite(self, code: CodeType, name: str) -> Rewritten:
        file = code.co_filename
        self._files.add(file)
        if (code, file, name) not in _REWRITTEN:
            if file not in self._sources:
                self._sources[file] = Source(file)
            _REWRITTEN[code, file, name] = self._sources[file].rewritten(code, name)
        return _REWRITTEN[code, file, name]

    def prepare(self, function: FunctionType) -> None:
        """Rewrite a function, unless that is done."""
        if function in self._names:  # a generator may be called, and never entered
            self.executed.add(self._names[function])
        if id(function.__code__) in self._rewritten_codes:
            return
        if is_python(function.__globals__.get("__name__")):
            reason = f"`{function.__module__}.{function.__qualname__}` is not modelled"
            raise Undecided(reason, instead_of(function))
        if is_own(function):
            self._swap(function)

    def has_class(self, cls: type) -> bool:
        """Whether a class is part of the code."""
        return cls in self._classes

    def is_imported(self, thing: object) -> bool:
        """Whether an object exists since the import, so that the code can name it."""
        return id(thing) in self._seen or (type(thing) is FunctionType and thing in self._names)

    def prepare_class(self, cls: type) -> None:
        """Check that a class is part of the code. Its methods are rewritten then."""
        if cls not in self._classes:
            reason = f"`{cls.__module__}.{cls.__qualname__}` is not modelled"
            raise Undecided(reason, instead_of(cls))
