"""Generates the code of a spec for the loops in `kernel/`: the steps of node 0, and renamings."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.types import BOOL
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.guards import only_first_guards
from ionian.model_check.explore.certify.checker.rounds.kernel import records
from ionian.model_check.explore.certify.checker.rounds.structure import NodeAction, Structure, Unmet
from ionian.model_check.explore.common.round_certificate import Plan
from ionian.model_check.explore.native.compiling import kernel, orders, runtime
from ionian.model_check.explore.native.compiling.compiler import Compiled
from ionian.model_check.explore.native.generating.actions import ActionTranslator, define
from ionian.model_check.explore.native.generating.emitter import Writer
from ionian.model_check.explore.native.generating.layout import Layout, Slot
from ionian.model_check.explore.native.generating.properties import (
    write_property,
    write_type_invariant,
)
from ionian.model_check.explore.native.generating.symmetry import Orbit
from ionian.model_check.explore.native.records import array_of

CODE_MASK = (1 << runtime.TAG_SHIFT) - 1
"""The bits of a message's word below the tag of its set."""
_OF_ACTION = "(S, o, n, h, p, C, CO, TH, CM, notes, EV)"

_ENTRY = """
def answer(S, question, o, first, second):
    H = Memory(S)
    notes = array_of(H.notes.array, NOTES)
    if question == Question.STEPS:
        H.notes.rows = H.notes.words = H.notes.position = 0
        C = array_of(H.successors, ROOM)
        CO, CM = array_of(H.offsets, MAX_STEPS), array_of(H.origins, MAX_STEPS)
        unused = array_of(H.unused, ROOM)
        steps(first, S, o, 0, np.uint64(0), second, C, CO, unused, CM, notes, unused)
        return H.notes.rows
    if question == Question.INVARIANTS:
        return invariants_hold(first, S, o, 0, notes)
    if question == Question.RENAME_MESSAGE:
        return renamed_message(first, part_of(S, second, NODES))
    R = array_of(H.image, FIXED_WORDS)
    for j in range(FIXED_WORDS):
        R[j] = 0
    if question == Question.RENAME_LOCAL:
        renamed_local(S, o, 0, part_of(S, first, NODES), R)
        return 0
    renamed_row(S, o, 0, first, R)
    for j in range(FIXED_WORDS):
        R[j] &= S[second + j]
    return 0
"""


@dataclass
class _Layout(Layout):
    """Keeps all messages in the tail. That of a successor then has just what the step sends."""

    messages: frozenset[str] = frozenset()

    def _slot(self, variable: ir.Variable) -> Slot:
        slot = super()._slot(variable)
        if variable.name not in self.messages:
            return slot
        if self.width(slot.member) > runtime.TAG_SHIFT:
            raise self._too_large(f"a member of `{variable.name}` needs too many bits")
        return Slot(variable, "tail")


class Program:
    """The compiled function `answer`. Raises Rejected."""

    def __init__(self, structure: Structure, plan: Plan) -> None:
        structure = structure.hiding(plan.hidden)
        self.structure, self.plan = structure, plan
        self.layout = _Layout(structure.protocol, messages=structure.messages)
        for slot in self.layout.tagged:
            if slot.variable.name not in structure.messages:
                found = f"`{slot.variable.name}` is a large set, but not one of messages"
                raise Unmet(found, slot.variable.place, Fix.SMALL_SET)
        self.exit_actions = [
            x for x in structure.actions if x.shared or x.action.name in plan.local_exits
        ]
        """Each is a group of its own, from number 1 on. Group 0 has all other actions."""
        self.guarded: set[int] = set()
        """The groups whose first guards form another group, with the negative number."""
        self._writer = Writer(self.layout)
        self._write_steps()
        self._write_invariants()
        self._write_renamings()
        self.code = Compiled(self._source())
        self.places = self._writer.places
        """The places of the expressions that may be undefined."""

    def _source(self) -> str:
        writer = self._writer
        lines = [f"from {m.__name__} import *" for m in (runtime, orders, kernel)]
        lines += [f"from {records.__name__} import MAX_STEPS, ROOM, Memory, Question"]
        lines += [f"from {array_of.__module__} import array_of", "import numpy as np"]
        lines += [f"FIXED_WORDS = {self.layout.fixed_words}", f"NODES = {self.structure.nodes}"]
        lines += [f"{name} = np.array({v}, np.int64)" for name, v in writer.tables.items()]
        return "\n".join([*lines, *writer.lines, _ENTRY])

    def _write_steps(self) -> None:
        """`p` is the word of the message that is received, or 0."""
        tests: list[str] = []
        for number, each in enumerate(self.structure.actions):
            group = self.exit_actions.index(each) + 1 if each in self.exit_actions else 0
            tests.append(self._write_action(f"action_{len(tests)}", number, each, group))
            if group and (guards := only_first_guards(each.action, self.structure.shared)):
                first = replace(each, action=guards)
                tests.append(self._write_action(f"action_{len(tests)}", number, first, -group))
                self.guarded.add(group)
        define(self._writer, f"steps(group, {_OF_ACTION[1:]}")
        for number, test in enumerate(tests):
            self._writer.when(test, f"action_{number}{_OF_ACTION}")

    def _write_action(self, name: str, number: int, each: NodeAction, group: int) -> str:
        """Returns the condition under which `steps` must call the new function."""
        writer = self._writer
        define(writer, name + _OF_ACTION)
        writer.line("leaves = False")
        writer.leaves = False
        _OfNodeZero(writer, number, each).write(_taken_by_node_zero(each))
        tag = self.layout.slots[each.receives].tag if each.receipt else 0
        return f"p >> {runtime.TAG_SHIFT} == {tag} and group == {group}"

    def _write_invariants(self) -> None:
        writer, structure, tests = self._writer, self.structure, []
        write_type_invariant(writer)
        for group in structure.groups:
            calls = [write_property(writer, each) for each in group.invariants]
            reads_all = group.local == structure.local or group.shared == structure.shared
            tests.append(" and ".join(["well_typed(S, o, n)"] * reads_all + calls) or "True")
        define(writer, "invariants_hold(group, S, o, n, notes)")
        for number, test in enumerate(tests):
            writer.when(f"group == {number}", f"return {test}")
        writer.line("return False")

    def _write_renamings(self) -> None:
        writer, orbit = self._writer, _Renamings(self._writer, [self.structure.node])
        orbit.write_renamed_row()
        orbit.write_renamed_local(self.structure.local)
        define(writer, "renamed_message(word, p0)")
        for slot in self.layout.tagged:
            image = orbit.permuted(slot.member, f"(word & {CODE_MASK})")
            tag = slot.tag << runtime.TAG_SHIFT
            writer.when(f"word >> {runtime.TAG_SHIFT} == {slot.tag}", f"return {tag} | {image}")
        writer.line("return word")


class _OfNodeZero(ActionTranslator):
    """Gives two parameters one value each, where the usual code would try all."""

    def __init__(self, writer: Writer, number: int, action: NodeAction) -> None:
        super().__init__(writer, number, None)
        self.given = {action.receipt.name: f"p & {CODE_MASK}"} if action.receipt else {}
        if isinstance(action.owner, ir.Name):
            (owner,) = (p for p in action.action.parameters if p.name == action.owner.name)
            if isinstance(owner.domain, ir.SortDomain):
                self.given[owner.name] = "0"
        self.parameters = action.action.parameters

    def _count(self, act: ir.Action) -> None:
        """Nothing counts the arguments."""

    @contextmanager
    def each(
        self, binder: ir.Binder, loop: Callable[[str], AbstractContextManager[None]]
    ) -> Iterator[None]:
        """Write a loop over a binder's domain, or over its one given value."""
        if binder.name in self.given and any(binder is p for p in self.parameters):
            with loop(f"for {self.writer.fresh('once')} in range(1):"):
                self.names[binder.name] = self.writer.local(self.given[binder.name], "given")
                yield
        else:
            with super().each(binder, loop):
                yield


class _Renamings(Orbit):
    def write_renamed_local(self, local: frozenset[str]) -> None:
        """Write `renamed_local`: node 0 of a row after a renaming that keeps its name."""
        writer = self.writer
        define(writer, "renamed_local(C, c, m, p0, R)")
        for slot in (slot for slot in self.slots if slot.variable.name in local):
            types, keys = slot.variable.keys[1:], list[str]()
            with ExitStack() as loops:
                for sort in types:
                    keys.append(writer.fresh("k"))
                    size = self.layout.size(sort)
                    loops.enter_context(writer.block(f"for {keys[-1]} in range({size}):"))
                writer.line(f"v = {self.values.entry(self.values.now, slot, ['0', *keys])}")
                word, shift = self.values.place_of(["0", *self._renamed_keys(keys, types)], slot)
                value = self.permuted(slot.variable.value_type, "v")
                writer.line(f"R[{word}] |= {value} << {shift}")


def _taken_by_node_zero(each: NodeAction) -> ir.Action:
    zero = ir.Const(type=each.owner.type, value=0)
    is_zero = ir.Compare(type=BOOL, operator="==", left=each.owner, right=zero)
    return replace(each.action, body=(ir.Require(condition=is_zero), *each.action.body))
