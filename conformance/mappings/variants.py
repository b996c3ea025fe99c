"""Loads a variant: a changed spec, and the functions that map the code to it.

The tests and the proof both get their spec and their mapping from here, with or without a variant.
"""

from __future__ import annotations

import hashlib
import os
import sys
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, cached_property, lru_cache
from pathlib import Path
from types import FunctionType, ModuleType
from typing import get_args

from ionian.conformance.mappings.decorators import Kind, Marked
from ionian.conformance.mappings.limits import check_spec, growing_sets, is_of_a_node, own_variables
from ionian.conformance.mappings.reading import (
    MappingFunction,
    Vocabulary,
    can_be_explained,
    read_function,
    refuse_repeated_names,
)
from ionian.conformance.oracles.violation import NOT_SENT, RefinementViolation
from ionian.model_check.shared.loading.spec_modules import import_file, texts_of
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.page_paths import with_paths
from ionian.spec.language import IonianError, Protocol, ir
from ionian.spec.language.declarations.optional_parts import not_taken_over
from ionian.spec.language.declarations.switches import with_switches
from ionian.spec.language.errors import short_path


@dataclass(frozen=True, eq=False)
class Core:
    """What a core offers to its variants."""

    name: str
    tested: type[Protocol]
    """The shipped spec of the tests."""
    proved: type[Protocol]
    """The shipped spec of the proof."""
    bases: tuple[str, str]
    """The names of these two specs."""
    nodes: type
    """The sort of the nodes that have variables of their own."""
    messages: object
    """The union of the code's classes of messages."""
    examples: Callable[[], Mapping[str, object]]
    """As in `Vocabulary`."""
    example: str
    """A file that an error can point to."""
    rebases: bool = False
    """Whether a variant is applied to each of the bases. Otherwise it is used as it is written."""
    shipped_mapping: ModuleType | None = None
    reserved_actions: Collection[str] = ()
    """As in `Vocabulary`."""
    inexact: Collection[str] = ()
    """The shipped variables that no clause may read, because the proof does not track them."""
    refused: Mapping[type, str] = field(default_factory=dict)
    """As in `Vocabulary`, like the next four."""
    machines: Mapping[str, Collection[type]] = field(default_factory=dict)
    translated: Collection[type] = ()
    proposals: str = ""
    quorum_tests: Mapping[str, str] = field(default_factory=dict)
    check: Callable[[ir.ProtocolIR], object] = lambda _: None
    """Raises SpecError if the code cannot follow a spec for a reason of its own."""

    def own_variables(self, spec: ir.ProtocolIR) -> set[str]:
        """The maps of which a clause may read the node's entries."""
        return own_variables(spec, self.nodes) - {*self.inexact}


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
        _, base = self.core.bases
        return f"{self.file}@{base}" if self.file and self.core.rebases else self.file or base

    def marked(self, kind: Kind) -> list[MappingFunction]:
        """The functions with one decorator."""
        return [each for each in self.functions if each.kind is kind]

    def advice_on_new_actions(
        self, spec: ir.ProtocolIR, variables: Sequence[str]
    ) -> dict[str, str]:
        """For each new action that changes one of these variables: how the code may take it."""
        found = {}
        shipped = {a.name for each in (self.core.tested, self.core.proved) for a in each.ir.actions}
        for action in spec.actions:
            changed = [name for name in variables if name in ir.written(action)]
            if action.name not in shipped and changed:
                found[action.name] = self._advice(spec, action, spec.variable(changed[0]))
        return found

    def name_new_actions(self, found: RefinementViolation, spec: ir.ProtocolIR) -> None:
        """The usual reasons know only the shipped actions, so they may blame correct code."""
        variables = [d.variable for d in found.differences if d.implementation != NOT_SENT]
        found.new_actions = self.advice_on_new_actions(spec, variables)
        for refusal in found.refusals:
            if refusal.step.action in found.new_actions:
                found.mapped_refusal, found.reason, found.new_actions = refusal, None, {}
        taken = {step.partition("(")[0] for step in found.steps}
        found.new_actions = {a: text for a, text in found.new_actions.items() if a not in taken}

    def advice_on_unmapped_actions(self) -> dict[str, str]:
        """The same for each new action that no function takes, whatever it changes."""
        spec, mapped = self.proved.ir, {name for each in self.functions for name in each.actions}
        variables = [each.name for each in spec.variables if each.kind != "history"]
        found = self.advice_on_new_actions(spec, variables)
        return {name: advice for name, advice in found.items() if name not in mapped}

    def _advice(self, spec: ir.ProtocolIR, action: ir.Action, variable: ir.Variable) -> str:
        head = f"The new action `{action.name}` changes {variable.name}"
        if users := [str(each) for each in self.functions if action.name in each.actions]:
            return f"{head}. If the code has taken it, {' or '.join(users)} must choose that step."
        core, names = self.core, [each.name for each in action.parameters]
        acceptor, proposer, *_ = [f"node: paxos.{name}" for name in core.machines] or ["node"] * 2
        decorator, given, actor = "explains", f"{acceptor}, m: messages.KIND", "node.id"
        if variable.name in core.own_variables(spec) and can_be_explained(variable):
            decorator, given = f'explains("{variable.name}")', acceptor
        elif core.proposals in ir.written(action):
            decorator, given = f'explains("{core.proposals}")', proposer
        elif not variable.keys:
            decorator, given, actor = "carries", "m: messages.KIND", "m.sender"
        names[:1] = [actor] if is_of_a_node(action, core.nodes) else names[:1]
        return (
            f"{head}, but no mapping chooses it. If the code takes it, add to {self.mapping_file}:"
            f"\n@{decorator}\ndef {action.name}({given}, spec):"
            f"\n    if ...: spec.{action.name}({', '.join(names)})"
        )


_loaded: dict[tuple[Core, str], Variant] = {}


def read_variant(core: Core, file: str | os.PathLike[str]) -> Variant:
    """Read a user's variant from the present text of its file. Raises IonianError."""
    if not isinstance(file, str | os.PathLike) or not (name := os.fspath(file)).endswith(".py"):
        if ".py@" in str(file):
            raise IonianError(f"each command chooses the base of {file}; omit the part from `@` on")
        example = with_paths(core.example)
        raise IonianError(f"a variant is a Python file, such as {example}; got {str(file)!r}")
    if not Path(name).is_file():
        raise IonianError(f"there is no file {name}; check the path of the variant")
    find_protocol(name)  # it explains a file that cannot be imported
    _loaded[core, name] = _from_module(core, name, import_file(Path(name)))
    return _loaded[core, name]


def last_read(core: Core, file: str) -> Variant:
    """The variant as it was last read, or the shipped spec for "". Raises IonianError.

    So all runs of a command use one text, even if the user saves the file meanwhile.
    """
    if not file:
        return _shipped(core)
    return _loaded.get((core, file)) or read_variant(core, file)


@cache
def _shipped(core: Core) -> Variant:
    module = core.shipped_mapping
    functions = _functions_in(core, module, core.proved.ir, {}) if module else []
    return Variant(core, "", core.tested, core.proved, functions)


@lru_cache(maxsize=4)  # a file gets a new module when its text changes
def _from_module(core: Core, file: str, module: ModuleType) -> Variant:
    references = [f"{file}@{base}" for base in core.bases] if core.rebases else [file, file]
    tested, proved = map(find_protocol, references)
    if not issubclass(tested, core.tested):
        problem = f"{tested.__name__} is no variant of {core.bases[0]}"
        raise tested.ir.place.error(f"{problem}; derive it from {core.tested.__name__}")
    for spec, shipped in ((tested, core.tested), (proved, core.proved)):
        # A subclass has no optional part, such as leases, unless it asks for it.
        kept = shipped.ir
        if not_taken_over(spec):
            kept = replace(with_switches(kept, []), switches=())
        check_spec(spec.ir, kept, core.nodes, has_leaders=bool(core.proposals))
    core.check(proved.ir)
    functions = _functions_in(core, module, proved.ir, core.examples())
    digest = hashlib.sha256(repr(texts_of(Path(file))).encode()).hexdigest()
    return Variant(core, file, tested, proved, [*functions, *_shipped(core).functions], digest)


def _functions_in(
    core: Core, module: ModuleType, spec: ir.ProtocolIR, examples: Mapping[str, object]
) -> list[MappingFunction]:
    kinds = {kind.__name__: kind for kind in get_args(core.messages)}
    for kind in get_args(core.messages):  # a renamed class may keep its old name as an alias
        kinds |= {name: kind for name, x in vars(sys.modules[kind.__module__]).items() if x is kind}
    words = Vocabulary(
        spec,
        core.reserved_actions,
        core.own_variables(spec),
        growing_sets(spec),
        kinds,
        examples,
        core.refused,
        core.nodes,
        core.machines,
        core.translated,
        core.proposals,
        {test: text for test, text in core.quorum_tests.items() if _is_kept(test, spec, core)},
    )
    return [read_function(marked, words) for marked in _marked_in(module)]


def _is_kept(test: str, spec: ir.ProtocolIR, core: Core) -> bool:
    """A changed helper, such as `has_quorum`, no longer means what the core says."""

    def helpers(of: ir.ProtocolIR) -> list[ir.Helper]:
        calls = [each for each in ir.walk_once(of.actions) if isinstance(each, ir.Call)]
        return [each.helper for each in calls if test.startswith(f"spec.{each.helper.name}(")][:1]

    return spec is core.proved.ir or helpers(spec) == helpers(core.proved.ir)


def _marked_in(module: ModuleType) -> Iterator[Marked]:
    refuse_repeated_names(module.__file__ or "")
    for name, found in vars(module).items():
        if isinstance(found, Marked):
            if not isinstance(found.function, FunctionType):
                place = short_path(module.__file__ or "")
                problem = f"`@{found.kind}` does not directly mark a function in `{name}`"
                raise IonianError(f"{place}: {problem}; give each `def` exactly one decorator")
            yield found
