"""Generates the code of a claim: its steps, its properties and its renamings.

Actions or properties with the same footprint form a *group*, which is evaluated as one.
"""

from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.kernel import records
from ionian.model_check.explore.certify.checker.locality import Footprint, Locality, conjuncts
from ionian.model_check.explore.certify.checker.step_functions import (
    CHOICE,
    STATE,
    UncountedAction,
    begin_steps,
    taken_by,
)
from ionian.model_check.explore.common.certificate import Certificate
from ionian.model_check.explore.native.compiling import kernel, orders, runtime
from ionian.model_check.explore.native.generating.actions import BEFORE, NEXT, define
from ionian.model_check.explore.native.generating.emitter import Writer
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.native.generating.properties import (
    WELL_TYPED,
    write_property,
    write_type_invariant,
)
from ionian.model_check.explore.native.generating.refinement import write_refinement
from ionian.model_check.explore.native.generating.symmetry import Orbit
from ionian.model_check.explore.native.records import array_of
from ionian.model_check.shared.running.evaluation import abstraction

_MOVER = "moving node"
_OF_PROPERTY = f"{BEFORE.parameters}, {NEXT.parameters}, notes"
"""The parameters of a property of steps: the states before and after, and the notes."""
_ALLOWED_BY_MAPPING = f"allowed_by_mapping({_OF_PROPERTY})"

_ENTRY = """
def answer(heap, question, row, first, second):
    memory = Memory(heap)
    notes = array_of(memory.notes.array, NOTES)
    tail = Row(memory, row).count - FIXED_WORDS
    if question == Question.RENAME:
        renaming = first
        return renamed_row(heap, row, tail, renaming, array_of(memory.renamed, ROOM))
    if question == Question.SIGNATURE:
        return signature(heap, row, tail)
    if question == Question.STATE:
        group = first
        return state_holds(group, heap, row, tail, heap, row, tail, notes)
    if question == Question.STEP:
        successor = first
        length = second
        return step_holds(heap, row, tail, heap, successor, length - FIXED_WORDS, notes)

    # SUCCESSORS remains.
    group = first
    mover = second
    memory.notes.rows = memory.notes.words = memory.notes.position = 0
    successors = array_of(memory.successors, ROOM)
    offsets = array_of(memory.offsets, MAX_STEPS)
    unused = array_of(memory.unused, ROOM)  # for the origins and the counts
    hashes = np.empty(MAX_STEPS, np.uint64)
    tail_hash = np.uint64(0)
    steps(
        group, heap, row, tail, tail_hash, mover,
        successors, offsets, hashes, unused, notes, unused,
    )
    return memory.notes.rows
"""


@dataclass(frozen=True)
class Group:
    """What some actions have in common. `movers` are the nodes that take their steps."""

    footprint: Footprint
    movers: range


class Program:
    """The source of `answer`, which `kernel/rows.py` calls. Raises Rejected."""

    def __init__(self, claim: Claim, certificate: Certificate) -> None:
        self.claim = claim
        self.layout = Layout(claim.protocol)
        self.writer = Writer(self.layout)
        self.locality: Locality | None = None
        if node := certificate.node:
            self.locality = Locality(claim, certificate.message_sets, node, self.layout.size(node))
            if claim.constraints:
                raise Rejected("boxes cannot be checked under a constraint")
        self.actions = self._write_actions()
        self.properties = self._write_properties()
        self._write_renaming(certificate)

    @property
    def source(self) -> str:
        """The text of the program."""
        lines = [f"from {module.__name__} import *" for module in (runtime, orders, kernel)]
        lines += [f"from {records.__name__} import MAX_STEPS, ROOM, Memory, Question, Row"]
        lines += [f"from {array_of.__module__} import array_of"]
        lines += ["import numpy as np", f"FIXED_WORDS = {self.layout.fixed_words}"]
        lines += [f"{name} = np.array({v}, np.int64)" for name, v in self.writer.tables.items()]
        return "\n".join([*lines, *self.writer.lines, _ENTRY])

    def _write_actions(self) -> list[Group]:
        groups: dict[Group, list[str]] = {}
        for number, action in enumerate(self.claim.protocol.ir.actions):
            footprint, movers = Footprint(), range(1)
            if self.locality:
                owner = self.locality.owner(action)
                footprint = self.locality.of_action(action, owner)
                if owner:
                    action = taken_by(ir.Name(type=owner.type, name=_MOVER), action, owner)
                    movers = range(self.locality.nodes)
            translator = UncountedAction(self.writer, number)
            translator.names[_MOVER] = CHOICE
            call = translator.write_function(f"action_{number}", action)
            groups.setdefault(Group(footprint, movers), []).append(call)
        constraints = [write_property(self.writer, each, STATE) for each in self.claim.constraints]
        begin_steps(self.writer)
        self.writer.when(f"not ({_conjunction(constraints)})", "return")
        for number, calls in enumerate(groups.values()):
            self.writer.when(f"group == {number}", *calls)
        return list(groups)

    def _write_properties(self) -> list[Footprint]:
        calls = {write_property(self.writer, p): p for p in self.claim.properties}
        on_steps = [call for call, p in calls.items() if p.on_step]
        if self.claim.refinement:
            abstract, mapping = abstraction(self.claim.protocol, self.claim.refinement.name)
            write_refinement(self.writer, Layout(abstract, coded=self.layout.coded), mapping)
            on_steps.append(_ALLOWED_BY_MAPPING)
        define(self.writer, f"step_holds({_OF_PROPERTY})")
        self.writer.line(f"return {_conjunction(on_steps)}")
        groups = self._grouped(calls)
        write_type_invariant(self.writer)
        define(self.writer, f"state_holds(group, {_OF_PROPERTY})")
        for number, tests in enumerate(groups.values()):
            self.writer.when(f"group == {number}", f"return {_conjunction(tests)}")
        self.writer.line("return False")
        return list(groups)

    def _grouped(self, calls: dict[str, ir.Property]) -> dict[Footprint, list[str]]:
        """The tests of states. In a box, an action property is tested with a stutter."""
        if not (locality := self.locality):
            return {Footprint(): [WELL_TYPED, *(c for c, p in calls.items() if not p.on_step)]}
        shared, local = Footprint(shared=True), Footprint(1, locality.local)
        tests = {shared: [WELL_TYPED], local: [WELL_TYPED]}
        parts = {call: conjuncts(p.body, {}) for call, p in calls.items()}
        if self.claim.refinement:
            parts[_ALLOWED_BY_MAPPING] = [locality.mapping]
        for call, reads in parts.items():
            footprint = locality.of_conjuncts(reads)
            if footprint.nodes == 1 and not footprint.shared:
                footprint = replace(footprint, view=locality.local)
            tests.setdefault(footprint, []).append(call)
        return tests

    def _write_renaming(self, certificate: Certificate) -> None:
        """Write `renamed_row`, and the `signature` that only `kernel/states.py` uses."""
        orbit = Orbit(self.writer, list(certificate.sorts))
        orbit.write_renamed_row()
        slots = [s for s in orbit.slots if s.variable.name not in certificate.message_sets]
        orbit.write_key_of([] if self.locality else slots)
        define(self.writer, "signature(heap, row, tail)")
        self.writer.line("key, order, Memory(heap).ties = key_of(heap, row, tail)")
        self.writer.line("return np.int64(key >> 33) << 32 | order")


def _conjunction(calls: list[str]) -> str:
    return " and ".join(calls) or "True"
