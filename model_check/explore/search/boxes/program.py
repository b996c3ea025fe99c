"""The generated program of a search over boxes. It only evaluates the spec on single rows."""

import itertools
from collections.abc import Iterator
from dataclasses import dataclass, field

from ionian.language import ir
from ionian.language.types import RecordType, SortType
from ionian.model_check.explore.native.generating.actions import (
    STEP_SIGNATURE,
    ActionTranslator,
    define,
)
from ionian.model_check.explore.native.generating.emitter import Writer
from ionian.model_check.explore.native.generating.properties import call_of
from ionian.model_check.explore.native.generating.ranges import check_ranges
from ionian.model_check.explore.native.generating.symmetry import Orbit, symmetric_sorts
from ionian.model_check.explore.prepare.reduction.locality import Owned, Reach, Term
from ionian.model_check.explore.search.boxes.applicability import locality_of
from ionian.model_check.explore.search.boxes.kernel import answers
from ionian.model_check.explore.search.boxes.kernel.records import UNDECIDED, VIOLATION
from ionian.model_check.explore.search.boxes.message_classes import (
    kinds_of,
    status_tables,
    write_kinds,
    write_statuses,
)
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.shared.running.fairness import Fairness


@dataclass(frozen=True)
class Probed:
    """A property. It raises its flag if the source `condition` is true."""

    condition: str
    flag: int
    on_step: bool
    reach: Reach


@dataclass
class TestGroup:
    """Properties that are evaluated together (`kernel/records.py`, `Test`)."""

    nodes: int
    reads_shared: bool
    on_step: bool
    members: list[Probed] = field(default_factory=list)

    @property
    def flags(self) -> int:
        """The flags that it looks for."""
        return sum({member.flag for member in self.members})

    @property
    def reads_messages(self) -> bool:
        """Whether it needs the messages of the box."""
        return any(member.reach.reads_messages for member in self.members)

    @property
    def view(self) -> frozenset[str]:
        """The local variables that it reads."""
        return frozenset().union(*(member.reach.local for member in self.members))


class BoxProgram(Program):
    """A program with the functions that `kernel/answers.py` calls."""

    loops = (answers,)

    @property
    def statuses(self) -> list[int]:
        """The tables of dead messages."""
        return status_tables(self.layout, self.reduction.receipts)

    def _actions(self, fairness: Fairness | None) -> None:
        actions = self.protocol.ir.actions
        self.locality = locality_of(self.protocol, self.options)
        self.nodes = self.layout.size(self.locality.node)
        flags = (UNDECIDED << i for i in itertools.count(1))
        self.witness_flags = {witness.name: next(flags) for witness in self.witnesses}
        self.action_flags = {action.name: next(flags) for action in actions}
        self.leaving_flags = {a.name: next(flags) for a in actions if ir.may_leave_scope(a)}
        self.writer.lines.append(f"FIRST_ACTION = {self.action_flags[actions[0].name]}")
        check_ranges(self.layout, actions)
        calls = [c for i, owned in enumerate(self.locality.actions) for c in self._action(i, owned)]
        define(self.writer, f"own_steps(group, {STEP_SIGNATURE[1:]}")
        for condition, call in calls:
            self.writer.when(condition, call)
        define(self.writer, "left_scope(EV)")
        self.writer.line("flags = 0")
        for at, action in enumerate(actions, len(actions)):
            if flag := self.leaving_flags.get(action.name):
                self.writer.when(f"EV[{at}] != 0", f"EV[{at}] = 0", f"flags |= {flag}")
        self.writer.line("return flags")

    @property
    def counted_kinds(self) -> int:
        """As bits: the kinds of messages of which a step may need several."""
        read = ir.reads(*(owned.action for owned in self.locality.actions if owned.needs_several))
        return kinds_of(read & self.locality.sent, self.kinds)

    def joint_group(self, permit: int) -> int:
        """The group that has a joint action with all its guards."""
        return 2 * (len(self.locality.joint) + 1 + permit)

    def _action(self, number: int, owned: Owned) -> Iterator[tuple[str, str]]:
        """Write the functions of an action. Yields the condition of each, and its call.

        A *group* is twice a permit, plus 1 for steps that touch shared variables. Receipts follow
        the last permit. They also belong to permit 0, because their guard may be a removed rule.
        The last group has the steps that may need several messages.
        """
        joint, touches_shared = self.locality.joint, self.locality.touches_shared
        if owned.foreign:
            permit = joint.index(owned) + 1
            forms = [("act", owned.action, [self.joint_group(permit)])]
            if relaxed := owned.relaxed:
                forms.append(("relaxed", relaxed, [2 * permit + touches_shared(relaxed)]))
        elif owned.needs_several:
            forms = [("act", owned.action, [self.joint_group(len(joint) + 1)])]
        else:
            permits = [0, len(joint) + 1] if owned.receives else [0]
            forms = [("act", owned.action, [2 * p + touches_shared(owned.action) for p in permits])]
        for form, action, groups in forms:
            call = f"{form}_{number}_{action.name}{STEP_SIGNATURE}"
            define(self.writer, call)
            self.writer.line("leaves = False")
            self.writer.leaves = False
            _OwnedAction(self.writer, number, owned.owner).write(action)
            yield " or ".join(f"group == {group}" for group in groups), call

    def _reductions(self, symmetry: bool) -> None:
        self._write_renaming(symmetric_sorts(self.layout) if symmetry else [])
        write_statuses(self.writer, self.locality, self.reduction.receipts)
        self.kinds = write_kinds(self.writer, self.locality.sent)
        probed = list(self._probed())
        self.tests = self._grouped(probed)
        self._write_tests()
        define(self.writer, "step_flags(S, o, n, C, c, m, notes)")
        self.writer.line(f"flags = 0 if well_typed(C, c, m) else {UNDECIDED}")
        for p in probed:
            if p.on_step and p.reach.is_narrow:
                self.writer.when(p.condition, f"flags |= {p.flag}")
        self.writer.line("return flags")

    def _write_renaming(self, sorts: list[SortType]) -> None:
        """An order has the nodes' new names, then those of each symmetric sort."""
        node = self.locality.node
        Orbit(self.writer, sorts).write_renamed_row()
        self.sorts = sorts
        self.orders: list[tuple[tuple[int, ...], ...]] = []
        permutations = (itertools.permutations(range(self.layout.size(sort))) for sort in sorts)
        for parts in itertools.product(*permutations):
            nodes = parts[sorts.index(node)] if node in sorts else tuple(range(self.nodes))
            self.orders.append((nodes, *parts))

    def _probed(self) -> Iterator[Probed]:
        chosen, locality = self.options.properties, self.locality
        for p in self.protocol.ir.safety_properties:
            if chosen is None or p.name in chosen:
                reach = locality.reach(p.body, negated=False)
                yield Probed(f"not {call_of(p)}", VIOLATION, p.on_step, reach)
        for p in self.witnesses:
            reach = locality.reach(p.body, negated=True)
            yield Probed(call_of(p), self.witness_flags[p.name], p.on_step, reach)
        for mapping in self.protocol.ir.refinements:
            if mapping.name == self.options.refinement:
                refused = "not allowed_by_mapping(S, o, n, C, c, m, notes)"
                yield Probed(refused, VIOLATION, True, locality.reach_of_mapping(mapping))

    def _grouped(self, probed: list[Probed]) -> list[TestGroup]:
        """Each property has a test of states; for an action property, that tests a stutter.

        A narrow one is also tested with each step of a node alone. A *wide* one needs the others.
        """
        groups: dict[object, TestGroup] = {}
        for p in probed:
            nodes = self.nodes if p.reach.nodes is None else min(p.reach.nodes, self.nodes)
            shared = p.reach.reads_shared
            # For several nodes, a common view would multiply the combinations.
            key = (nodes, shared, p.reach.local if nodes > 1 else None, p.reach.reads_messages)
            groups.setdefault(key, TestGroup(nodes, shared, False)).members.append(p)
            if p.on_step and not p.reach.is_narrow:
                # A conjunct without the moving node sees a stutter, unless it reads what is shared.
                others = min(nodes if shared else nodes - 1, self.nodes - 1)
                groups[p] = TestGroup(others, shared, True, [p])
        return list(groups.values())

    def _write_tests(self) -> None:
        writer = self.writer
        define(writer, "test_flags(test, wanted, S, o, n, C, c, m, notes)")
        writer.line("flags = 0")
        for number, test in enumerate(self.tests):
            with writer.block(f"if test == {number}:"):
                for p in test.members:
                    flag = p.flag if p.on_step == test.on_step else UNDECIDED
                    writer.when(f"wanted & {p.flag} != 0 and {p.condition}", f"flags |= {flag}")
        writer.line("return flags")


class _OwnedAction(ActionTranslator):
    """Writes the steps of an action that node p owns. Node 0 takes those that have no owner."""

    def __init__(self, writer: Writer, number: int, owner: Term | None) -> None:
        super().__init__(writer, number, None)
        self.owner = owner

    def _count(self, act: ir.Action) -> None:
        """Nothing is counted, since each step is taken once for many states."""

    def _level(
        self,
        act: ir.Action,
        guards: list[list[ir.Statement]],
        effects: list[ir.Statement],
        level: int,
    ) -> None:
        if self.owner is None and level == 0:
            self.writer.when("p != 0", "continue")
        if self.owner and level and (bound := act.parameters[level - 1]).name == self.owner[0]:
            node: ir.Expr = ir.Name(type=bound.type, name=bound.name)
            for name in self.owner[1:]:
                assert isinstance(node.type, RecordType)
                node = ir.Field(type=dict(node.type.fields)[name], record=node, name=name)
            self.writer.when(f"{self.code(node)} != p", "continue")
        super()._level(act, guards, effects, level)
