"""Loads a variant: a changed spec, and the functions that map the code to it.

The tests and the proof both get their spec and their mapping from here, with or without a variant.
The file is a user's, so it becomes a `Variant` only after these checks:

1. Its spec extends the shipped one, so it has the variables that the checkers compare.
2. Each step that it adds concerns one node (`limits.py`). The checkers look at one node at a time,
   and would miss a change to another.
3. The spec assumes no more about quorums than the code ensures (`Core.check`).
4. Each marked function stays within the core's vocabulary (`reading.py`). It can then choose steps
   and make assertions, which are both checked, but it cannot assume anything.

These checks do not show that the changed spec is safe: `ionian check` and `ionian prove` do that.
"""

import hashlib
import os
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, cached_property, lru_cache
from pathlib import Path
from types import FunctionType, ModuleType

from ionian.conformance.mappings.core import Core
from ionian.conformance.mappings.decorators import Kind, Marked
from ionian.conformance.mappings.limits import check_spec
from ionian.conformance.mappings.reading import (
    MappingFunction,
    read_function,
    refuse_repeated_names,
)
from ionian.language import ir
from ionian.language.declarations.optional_parts import not_taken_over
from ionian.language.declarations.switches import with_switches
from ionian.language.errors import short_path
from ionian.model_check.shared.loading.spec_modules import import_file, texts_of
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.page_paths import with_paths
from ionian.spec.language import IonianError, Protocol


@dataclass(frozen=True, eq=False)
class Variant:
    """A spec in both its forms, with its mapping. Without a file, it is the shipped one."""

    core: Core
    file: str
    """As the user has named it."""
    tested: type[Protocol]
    """The spec of the tests."""
    proved: type[Protocol]
    """The spec of the proof."""
    functions: Sequence[MappingFunction]
    """Those of the file come first, so its steps take precedence."""
    digest: str = ""
    """Covers the file, and the user's files that it imports."""

    @property
    def mapping_file(self) -> str:
        """Where to write a mapping function."""
        return self.file or short_path(self._shipped_file)

    @property
    def _shipped_file(self) -> str:
        return getattr(self.core.shipped_mapping, "__file__", "")

    @cached_property
    def own_functions(self) -> list[MappingFunction]:
        """The functions that the variant adds."""
        return [each for each in self.functions if each.place.file != self._shipped_file]

    @cached_property
    def new_variables(self) -> set[str]:
        """The variables that the variant adds."""
        shipped = {each.name for each in self.core.proved.ir.variables}
        return {each.name for each in self.proved.ir.variables} - shipped

    @property
    def reference(self) -> str:
        """How `ionian prove` names the spec of the proof."""
        if not self.file:
            return self.core.proved_name
        return _reference(self.core, self.file, self.core.proved_name)

    def marked(self, kind: Kind) -> list[MappingFunction]:
        """The functions with one decorator."""
        return [each for each in self.functions if each.kind is kind]


_last_read: dict[tuple[Core, str], Variant] = {}


def read_variant(core: Core, file: str | os.PathLike[str]) -> Variant:
    """Read a user's variant from the present text of its file. Raises IonianError."""
    name = _checked_path(core, file)
    find_protocol(name)  # it explains a file that cannot be imported
    variant = _from_module(core, name, import_file(Path(name)))
    _last_read[core, name] = variant
    return variant


def last_read(core: Core, file: str) -> Variant:
    """The variant as it was last read, or the shipped spec for "". Raises IonianError.

    So all runs of a command use one text, even if the user saves the file meanwhile.
    """
    if not file:
        return _shipped(core)
    return _last_read.get((core, file)) or read_variant(core, file)


def _checked_path(core: Core, file: str | os.PathLike[str]) -> str:
    name = os.fspath(file) if isinstance(file, str | os.PathLike) else ""
    if not name.endswith(".py"):
        if ".py@" in name:
            raise IonianError(f"each command chooses the base of {file}; omit the part from `@` on")
        example = with_paths(core.example)
        raise IonianError(f"a variant is a Python file, such as {example}; got {str(file)!r}")
    if not Path(name).is_file():
        raise IonianError(f"there is no file {name}; check the path of the variant")
    return name


@cache
def _shipped(core: Core) -> Variant:
    module = core.shipped_mapping
    functions = _functions_in(core, module, core.proved.ir, examples={}) if module else []
    return Variant(core, file="", tested=core.tested, proved=core.proved, functions=functions)


@lru_cache(maxsize=4)  # never stale: a file gets a new module when its text changes
def _from_module(core: Core, file: str, module: ModuleType) -> Variant:
    """Make the four checks that this module's docstring lists, in their order."""
    tested = find_protocol(_reference(core, file, core.tested_name))
    proved = find_protocol(_reference(core, file, core.proved_name))
    if not issubclass(tested, core.tested):
        problem = f"{tested.__name__} is no variant of {core.tested_name}"
        raise tested.ir.place.error(f"{problem}; derive it from {core.tested.__name__}")
    _check_limits(core, tested, shipped=core.tested.ir)
    _check_limits(core, proved, shipped=core.proved.ir)
    core.check(proved.ir)
    own_functions = _functions_in(core, module, proved.ir, core.examples())
    sources = repr(texts_of(Path(file)))
    return Variant(
        core,
        file=file,
        tested=tested,
        proved=proved,
        functions=[*own_functions, *_shipped(core).functions],
        digest=hashlib.sha256(sources.encode()).hexdigest(),
    )


def _reference(core: Core, file: str, base: str) -> str:
    """The name of the spec that a variant file puts in the place of a shipped one."""
    return f"{file}@{base}" if core.rebases else file


def _check_limits(core: Core, spec: type[Protocol], shipped: ir.ProtocolIR) -> None:
    if not_taken_over(spec):
        # A subclass has no optional part, such as leases, unless it asks for it. The runs then
        # leave that part off (`System.undrawn`), so its actions do not count as dropped.
        shipped = replace(with_switches(shipped, []), switches=())
    check_spec(spec.ir, shipped, core.nodes, has_leaders=bool(core.proposals))


def _functions_in(
    core: Core, module: ModuleType, spec: ir.ProtocolIR, examples: Mapping[str, object]
) -> list[MappingFunction]:
    vocabulary = core.vocabulary(spec, examples)
    return [read_function(marked, vocabulary) for marked in _marked_in(module)]


def _marked_in(module: ModuleType) -> Iterator[Marked]:
    """A repeated name or a second mark is refused, because a function would go unchecked."""
    file = module.__file__ or ""
    refuse_repeated_names(file)
    for name, found in vars(module).items():
        if not isinstance(found, Marked):
            continue
        if not isinstance(found.function, FunctionType):
            problem = f"`@{found.kind}` does not directly mark a function in `{name}`"
            fix = "give each `def` exactly one decorator"
            raise IonianError(f"{short_path(file)}: {problem}; {fix}")
        yield found
