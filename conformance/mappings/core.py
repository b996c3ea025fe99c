"""What a core offers to its variants. Each core fills in this record in its `variants.py`."""

import sys
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from types import ModuleType
from typing import get_args

from ionian.conformance.mappings.limits import growing_sets, own_variables
from ionian.conformance.mappings.reading import Vocabulary
from ionian.language import ir
from ionian.spec.language import Protocol


@dataclass(frozen=True, eq=False, kw_only=True)
class Core:
    """The shipped specs of a core, and the names that a mapping function may use."""

    name: str
    tested: type[Protocol]
    """The shipped spec of the tests."""
    tested_name: str
    """Its name on the command line."""
    proved: type[Protocol]
    """The shipped spec of the proof."""
    proved_name: str
    rebases: bool = False
    """Whether a variant is applied to each of the two. Otherwise it is used as it is written."""
    nodes: type
    """The sort of the nodes that have variables of their own."""
    messages: object
    """The union of the code's classes of messages."""
    example: str
    """A variant file that an error can point to."""
    shipped_mapping: ModuleType | None = None
    """The module with the mapping functions that every variant gets."""
    inexact: Collection[str] = ()
    """The shipped variables that no clause may read, because the proof does not track them."""
    quorum_helpers: Mapping[str, str] = field(default_factory=dict)
    """For each of the `quorum_tests` that calls a helper of the spec: the helper's name."""
    check: Callable[[ir.ProtocolIR], object] = lambda _: None
    """Raises SpecError if the code cannot follow a spec for a reason of its own."""

    # `Vocabulary` explains the remaining fields.
    examples: Callable[[], Mapping[str, object]]
    reserved_actions: Collection[str] = ()
    refused: Mapping[type, str] = field(default_factory=dict)
    machines: Mapping[str, Collection[type]] = field(default_factory=dict)
    translated: Collection[type] = ()
    proposals: str = ""
    quorum_tests: Mapping[str, str] = field(default_factory=dict)

    def own_variables(self, spec: ir.ProtocolIR) -> set[str]:
        """The maps of which a clause may read the node's entries."""
        return own_variables(spec, self.nodes) - set(self.inexact)

    def vocabulary(self, spec: ir.ProtocolIR, examples: Mapping[str, object]) -> Vocabulary:
        """The names that the mapping functions of a variant with this spec may use."""
        return Vocabulary(
            spec=spec,
            reserved_actions=self.reserved_actions,
            own_variables=self.own_variables(spec),
            growing_sets=growing_sets(spec),
            messages=self._message_classes(),
            examples=examples,
            refused=self.refused,
            nodes=self.nodes,
            machines=self.machines,
            translated=self.translated,
            proposals=self.proposals,
            quorum_tests=self._valid_quorum_tests(spec),
        )

    def _message_classes(self) -> dict[str, type]:
        """Each class under all its names: after a refactor, the old one may remain as an alias."""
        classes = {cls.__name__: cls for cls in get_args(self.messages)}
        for cls in get_args(self.messages):
            for name, value in vars(sys.modules[cls.__module__]).items():
                if value is cls:
                    classes[name] = cls
        return classes

    def _valid_quorum_tests(self, spec: ir.ProtocolIR) -> dict[str, str]:
        """A test is read as a fixed formula, which is wrong if a variant has changed its helper."""
        tests = dict(self.quorum_tests)
        if spec is self.proved.ir:
            return tests
        for test, name in self.quorum_helpers.items():
            if _called_helper(spec, name) != _called_helper(self.proved.ir, name):
                del tests[test]
        return tests


def _called_helper(spec: ir.ProtocolIR, name: str) -> ir.Helper | None:
    """The helper that the actions call by a name. Its body includes the helpers that it calls."""
    for part in ir.walk_once(spec.actions):
        if isinstance(part, ir.Call) and part.helper.name == name:
            return part.helper
    return None
