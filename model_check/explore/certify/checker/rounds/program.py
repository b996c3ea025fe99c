"""Generates the code of a spec for the loops in `kernel/`: the steps of node 0, and renamings.

The loops call one function, `answer`, with a `Question`. A state is a *row* of words in their heap.
Its fixed words have all variables but the messages, which would follow in its *tail*. The rows of
questions have no tail, so that of a successor has just what the step sends.

The loops ask for the steps of one *group* of actions at a time. There are three kinds:

- The group `PLAIN` has all actions whose steps stay in their box.
- Each other action is an *exit action*, and has a group of its own.
- The first guards of an exit action form a further group. They read no shared variable, so the
  loops can rule out most members of a set once, instead of once for each shared value.
"""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.guards import only_first_guards
from ionian.model_check.explore.certify.checker.rounds.kernel import records
from ionian.model_check.explore.certify.checker.rounds.kernel.records import NO_MESSAGE, PLAIN
from ionian.model_check.explore.certify.checker.rounds.structure import (
    InvariantGroup,
    NodeAction,
    Structure,
    Unmet,
)
from ionian.model_check.explore.certify.checker.step_functions import (
    CHOICE,
    UncountedAction,
    begin_steps,
    taken_by,
)
from ionian.model_check.explore.common.round_certificate import Plan
from ionian.model_check.explore.native.compiling import kernel, orders, runtime
from ionian.model_check.explore.native.compiling.compiler import Compiled
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.generating.actions import BEFORE, define
from ionian.model_check.explore.native.generating.emitter import Row, Writer
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import Layout, Slot
from ionian.model_check.explore.native.generating.properties import (
    WELL_TYPED,
    write_property,
    write_type_invariant,
)
from ionian.model_check.explore.native.generating.symmetry import Orbit
from ionian.model_check.explore.native.records import array_of

CODE_MASK = (1 << TAG_SHIFT) - 1
"""The bits of a message's word below the tag of its set."""
_TAG_OF_NO_MESSAGE = NO_MESSAGE >> TAG_SHIFT

_ENTRY = """
NO_TAIL = 0


def answer(heap, question, row, first, second):
    memory = Memory(heap)
    notes = array_of(memory.notes.array, NOTES)
    if question == Question.STEPS:
        group = first
        message = second
        memory.notes.rows = memory.notes.words = memory.notes.position = 0
        successors = array_of(memory.successors, ROOM)
        offsets = array_of(memory.offsets, MAX_STEPS)
        origins = array_of(memory.origins, MAX_STEPS)
        unused = array_of(memory.unused, ROOM)  # for the hashes and the counts
        tail_hash = np.uint64(0)
        steps(
            group, heap, row, NO_TAIL, tail_hash, message,
            successors, offsets, unused, origins, notes, unused,
        )
        return memory.notes.rows
    if question == Question.INVARIANTS:
        group = first
        return invariants_hold(group, heap, row, NO_TAIL, notes)
    if question == Question.RENAME_MESSAGE:
        message = first
        renaming = second
        return renamed_message(message, part_of(heap, renaming, NODES))

    # RENAME_LOCAL and RENAME_ROW remain. Both add bits to an empty image.
    renaming = first
    image = array_of(memory.image, FIXED_WORDS)
    for word in range(FIXED_WORDS):
        image[word] = 0
    if question == Question.RENAME_LOCAL:
        renamed_local(heap, row, NO_TAIL, part_of(heap, renaming, NODES), image)
        return 0
    mask = second
    renamed_row(heap, row, NO_TAIL, renaming, image)
    for word in range(FIXED_WORDS):
        image[word] &= heap[mask + word]
    return 0
"""


@dataclass
class _Layout(Layout):
    """Keeps all messages in the tail, even if their set would fit into the fixed words."""

    messages: frozenset[str] = frozenset()

    def _slot(self, variable: ir.Variable) -> Slot:
        slot = super()._slot(variable)
        if variable.name not in self.messages:
            return slot
        if self.width(slot.member) > TAG_SHIFT:
            raise self._too_large(f"a member of `{variable.name}` needs too many bits")
        return Slot(variable, "tail")


@dataclass(frozen=True)
class _InGroup:
    """An action or its first guards, as a part of one group."""

    group: int
    position: int
    """That of the action in the spec."""
    action: NodeAction


class Program:
    """The compiled function `answer`. Raises Rejected."""

    def __init__(self, structure: Structure, plan: Plan) -> None:
        self.structure = structure.hiding(plan.hidden)
        self.plan = plan
        self.layout = _Layout(self.structure.protocol, messages=self.structure.messages)
        self._demand_only_messages_in_tail()

        exits = filter(self._is_exit, self.structure.actions)
        self.exit_actions: dict[int, NodeAction] = dict(enumerate(exits, PLAIN + 1))
        """Each exit action, by its group."""
        self.guard_groups: dict[int, int] = {}
        """For the group of an exit action: that of its first guards, if they can be separated."""

        self._writer = Writer(self.layout)
        self._write_steps()
        self._write_invariants()
        _Renamings(self._writer, [self.structure.node]).write_all(self.structure.local)
        self.code = Compiled(self._source())
        self.places = self._writer.places
        """The places of the expressions that may be undefined."""

    def _demand_only_messages_in_tail(self) -> None:
        for slot in self.layout.tagged:
            if slot.variable.name not in self.structure.messages:
                found = f"`{slot.variable.name}` is a large set, but not one of messages"
                raise Unmet(found, slot.variable.place, Fix.SMALL_SET)

    def _is_exit(self, each: NodeAction) -> bool:
        return bool(each.shared) or each.action.name in self.plan.local_exits

    def _source(self) -> str:
        header = [f"from {module.__name__} import *" for module in (runtime, orders, kernel)]
        header += [
            f"from {records.__name__} import MAX_STEPS, ROOM, Memory, Question",
            f"from {array_of.__module__} import array_of",
            "import numpy as np",
            f"FIXED_WORDS = {self.layout.fixed_words}",
            f"NODES = {self.structure.nodes}",
        ]
        for name, values in self._writer.tables.items():
            header.append(f"{name} = np.array({values}, np.int64)")
        return "\n".join([*header, *self._writer.lines, _ENTRY])

    def _write_steps(self) -> None:
        """Write `steps`. Its choice is the word of the received message, or NO_MESSAGE."""
        members = self._assign_groups()
        calls = []
        for number, member in enumerate(members):
            translator = _OfNodeZero(self._writer, member.position, member.action)
            action = _taken_by_node_zero(member.action)
            calls.append(translator.write_function(f"action_{number}", action))

        begin_steps(self._writer)
        for member, call in zip(members, calls, strict=True):
            fits_message = f"choice >> {TAG_SHIFT} == {self._tag_received_by(member.action)}"
            self._writer.when(f"{fits_message} and group == {member.group}", call)

    def _assign_groups(self) -> list[_InGroup]:
        """The members of all groups. This also fills `guard_groups`."""
        group_of = {each.action.name: group for group, each in self.exit_actions.items()}
        members = []
        for position, each in enumerate(self.structure.actions):
            group = group_of.get(each.action.name, PLAIN)
            members.append(_InGroup(group, position, each))
            if group == PLAIN:
                continue
            if guards := only_first_guards(each.action, self.structure.shared):
                unused_group = len(self.exit_actions) + group
                self.guard_groups[group] = unused_group
                members.append(_InGroup(unused_group, position, replace(each, action=guards)))
        return members

    def _tag_received_by(self, each: NodeAction) -> int:
        return self.layout.slots[each.receives].tag if each.receipt else _TAG_OF_NO_MESSAGE

    def _write_invariants(self) -> None:
        """Write `invariants_hold`, which evaluates one of the structure's groups of invariants."""
        writer = self._writer
        write_type_invariant(writer)
        tests = [self._write_invariant_group(group) for group in self.structure.groups]
        define(writer, f"invariants_hold(group, {BEFORE.parameters}, notes)")
        for number, test in enumerate(tests):
            writer.when(f"group == {number}", f"return {test}")
        writer.line("return False")

    def _write_invariant_group(self, group: InvariantGroup) -> str:
        """Returns the test of the group. One that sees whole values also tests their types."""
        calls = [write_property(self._writer, each) for each in group.invariants]
        if group.local == self.structure.local or group.shared == self.structure.shared:
            calls.insert(0, WELL_TYPED)
        return " and ".join(calls) or "True"


class _OfNodeZero(UncountedAction):
    """Gives the node and the message of an action one value each, instead of trying all."""

    def __init__(self, writer: Writer, position: int, each: NodeAction) -> None:
        super().__init__(writer, position)
        self.parameters = each.action.parameters
        self.given: dict[str, str] = {}
        """The code for the one value of some parameters."""
        if each.receipt:
            self.given[each.receipt.name] = f"{CHOICE} & {CODE_MASK}"
        if isinstance(each.owner, ir.Name):
            (owner,) = (binder for binder in self.parameters if binder.name == each.owner.name)
            # Node 0 need not be in a domain that is a set, so that keeps its loop.
            if isinstance(owner.domain, ir.SortDomain):
                self.given[owner.name] = "0"

    @contextmanager
    def each(
        self, binder: ir.Binder, loop: Callable[[str], AbstractContextManager[None]]
    ) -> Iterator[None]:
        """Write a loop over a binder's domain, or over its one given value."""
        # The variable of a quantifier may have the same name as a parameter.
        is_parameter = any(binder is parameter for parameter in self.parameters)
        if is_parameter and binder.name in self.given:
            # A guard that fails says `continue`, so even one value needs a loop.
            with loop(f"for {self.writer.fresh('once')} in range(1):"):
                self.names[binder.name] = self.writer.local(self.given[binder.name], "given")
                yield
        else:
            with super().each(binder, loop):
                yield


def _taken_by_node_zero(each: NodeAction) -> ir.Action:
    node_zero = ir.Const(type=each.owner.type, value=0)
    return taken_by(node_zero, each.action, each.owner)


class _Renamings(Orbit):
    """Writes the functions that rename nodes. `_arguments` is their array of new names."""

    def write_all(self, local: frozenset[str]) -> None:
        """Write `renamed_row`, `renamed_local` and `renamed_message`."""
        self.write_renamed_row()
        self._write_renamed_local(local)
        self._write_renamed_message()

    def _write_renamed_local(self, local: frozenset[str]) -> None:
        """Its image is node 0 of a row, after a renaming that keeps the name of that node."""
        source = Row("heap", "row", "tail")
        define(self.writer, f"renamed_local({source.parameters}, {self._arguments}, image)")
        for slot in self.slots:
            if slot.variable.name in local:
                self._add_entries_of_node_zero(source, slot)

    def _add_entries_of_node_zero(self, source: Row, slot: Slot) -> None:
        writer = self.writer
        translator = Translator(writer, source)
        further_sorts = slot.variable.keys[1:]  # the first key is the node
        keys: list[str] = []
        with ExitStack() as loops:
            for sort in further_sorts:
                key = writer.fresh("key")
                loops.enter_context(writer.block(f"for {key} in range({self.layout.size(sort)}):"))
                keys.append(key)
            writer.line(f"value = {translator.entry(source, slot, ['0', *keys])}")
            renamed_keys = self._renamed_keys(keys, further_sorts)
            word, shift = translator.place_of(["0", *renamed_keys], slot)
            renamed_value = self.permuted(slot.variable.value_type, "value")
            writer.line(f"image[{word}] |= {renamed_value} << {shift}")

    def _write_renamed_message(self) -> None:
        writer = self.writer
        define(writer, f"renamed_message(message, {self._arguments})")
        for slot in self.layout.tagged:
            renamed_code = self.permuted(slot.member, f"(message & {CODE_MASK})")
            is_of_set = f"message >> {TAG_SHIFT} == {slot.tag}"
            writer.when(is_of_set, f"return {slot.tag << TAG_SHIFT} | {renamed_code}")
        writer.line("return message")  # NO_MESSAGE belongs to no set
