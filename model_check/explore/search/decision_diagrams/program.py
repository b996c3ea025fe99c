"""Writes the program that evaluates a spec for a task, and emits queries (`Question`)."""

import enum
from dataclasses import dataclass, replace

import numpy as np

from ionian.language import ir
from ionian.language.scope_bounds.steps import explicit
from ionian.model_check.explore.native.compiling import runtime
from ionian.model_check.explore.native.compiling.kernel import NOTES, Notes
from ionian.model_check.explore.native.generating.actions import NEXT, define
from ionian.model_check.explore.native.generating.emitter import SWITCHES, Writer
from ionian.model_check.explore.native.generating.properties import write_type_invariant
from ionian.model_check.explore.native.generating.ranges import check_ranges
from ionian.model_check.explore.native.records import Heap
from ionian.model_check.explore.search.decision_diagrams.formulas import UNDECIDED, Formulas
from ionian.model_check.explore.search.decision_diagrams.kernel import cases, records
from ionian.model_check.explore.search.decision_diagrams.split import Split
from ionian.model_check.shared.running.evaluation import DEADLOCK
from ionian.model_check.shared.running.scope_bounds import guard_follows_store
from ionian.spec.language import Protocol

NODE_STEPS, THE_REST = range(2)
"""The parts of `evaluate`. Only the first can lead to new local states."""
_POSSIBLY_UNDEFINED = "an expression may be undefined, or history may exceed the scope"
_POSSIBLE_DEADLOCK = "only CPython can tell whether some states at the scope's bounds are deadlocks"


class Kind(enum.Enum):
    """What the states of a query have in common."""

    UNDECIDED = enum.auto()
    STEP = enum.auto()
    LEAVING = enum.auto()
    VIOLATION = enum.auto()
    WITNESS = enum.auto()
    SCOPE_END = enum.auto()


@dataclass(frozen=True)
class Topic:
    """The meaning of a query. With `on_step`, it is about a step from its states.

    For the kind UNDECIDED, the name is the reason to give up.
    """

    kind: Kind
    name: str = ""
    on_step: bool = False


class DiagramProgram:
    """The program of a protocol at a scope. Rules and properties are chosen as it runs."""

    def __init__(self, protocol: Protocol) -> None:
        self.protocol, self.split = protocol, Split(protocol)
        self.layout, spec = self.split.layout, protocol.ir
        self.writer = Writer(self.layout)
        self.topics = [Topic(Kind.UNDECIDED, _POSSIBLY_UNDEFINED)]
        checked = [p for k in ("invariant", "action_property", "witness") for p in spec.of_kind(k)]
        check_ranges(self.layout, [*checked, *spec.of_kind("may_end")])
        write_type_invariant(self.writer)
        steps: dict[int, list[str]] = {NODE_STEPS: [], THE_REST: []}
        for action in spec.actions:
            part = NODE_STEPS if ir.written(action) & self.split.local else THE_REST
            steps[part].append(self._action(action))
        tests = [*map(self._property, checked), self._ends()]
        define(self.writer, "evaluate(S, notes, part)")
        self.writer.when(f"part == {NODE_STEPS}", *steps[NODE_STEPS], "return")
        for call in steps[THE_REST]:
            self.writer.line(call)
        for topic in tests:
            self.writer.when(f"notes[{NOTES + topic}] != 0", f"test_{topic}(S, notes)")
        self.source = self._text()

    def new_notes(self) -> Notes:
        """The removed rules, then a word for each topic that says whether it is wanted."""
        size = NOTES + len(self.topics)
        notes = Notes(Heap(np.zeros(size, np.int64)), 0)
        notes.size = size
        for number, (rule, _) in enumerate(self.protocol.ir.rules[:SWITCHES]):
            notes.masks[0] |= (rule in self.protocol.without) << number
        return notes

    def _topic(self, kind: Kind, name: str = "", on_step: bool = False) -> int:
        self.topics.append(Topic(kind, name, on_step))
        return len(self.topics) - 1

    def _define(self, head: str) -> None:
        define(self.writer, head)
        self.writer.line("H = Memory(S)")
        self.writer.line("o, n, m = H.view.address, 0, 0")

    def _action(self, action: ir.Action) -> str:
        taken, leaving = (self._topic(kind, action.name) for kind in (Kind.STEP, Kind.LEAVING))
        self._define(call := f"act_{action.name}(S, notes)")
        self.writer.line("C, c = part_of(S, 0, H.by_level.address), H.draft.address")
        Effects(self.writer, self.split, taken, leaving).write(action)
        return call

    def _property(self, prop: ir.Property) -> int:
        is_witness, formulas = prop.kind == "witness", Formulas(self.writer, self.split)
        topic = self._topic(Kind.WITNESS if is_witness else Kind.VIOLATION, prop.name, prop.on_step)
        of_step = f"step_{topic}(S, notes, C, c, guard)"
        self._define(of_step if prop.on_step else f"test_{topic}(S, notes)")
        with formulas.assuming(*["guard"] * prop.on_step):
            formulas.ask_where(prop.body, is_witness, topic)
        if prop.on_step:
            self._for_each_effect(prop, topic)
        return topic

    def _for_each_effect(self, prop: ir.Property, topic: int) -> None:
        """An effect on nothing that a property reads is a stutter for it, which is tried once."""
        writer = self.writer
        read = writer.table("READ", self.layout.mask_of(ir.reads(prop.body)))
        self._define(f"test_{topic}(S, notes)")
        writer.line("before = H.question_count")
        writer.line(f"step_{topic}(S, notes, S, o, FULL)")
        writer.line("minds_stutter = H.question_count != before")
        writer.line("H.question_count = before")
        with writer.block("for effect in effects_of(H):"):
            test = f"step_{topic}(S, notes, S, effect.address, effect.guard)"
            writer.when(f"minds_stutter or touches(H, effect, {read})", test)

    def _ends(self) -> int:
        """Classify the terminal states: allowed by `@may_end`, due to the scope, or deadlocked."""
        writer, formulas = self.writer, Formulas(self.writer, self.split)
        deadlock, scope_end = self._topic(Kind.VIOLATION, DEADLOCK), self._topic(Kind.SCOPE_END)
        self._define(f"test_{deadlock}(S, notes)")
        writer.line("ends = without_steps(H)")
        for meant in self.protocol.ir.of_kind("may_end"):
            with formulas.within("ends"):
                writer.line(f"ends = minus(H, ends, {formulas.diagram(meant.body)})")
        writer.line("stuck = ends")
        spec, undecided = self.protocol.ir, self._topic(Kind.UNDECIDED, _POSSIBLE_DEADLOCK)
        doubtful = [action for action in spec.actions if guard_follows_store(spec, action)]
        for action in sorted(spec.actions, key=doubtful.__contains__):
            leaving = self.topics.index(Topic(Kind.LEAVING, action.name))
            writer.line(f"before, stuck = stuck, outside_topic(H, stuck, {leaving})")
            if action in doubtful:
                writer.line(f"ask(H, {undecided}, minus(H, before, stuck), 0)")
        writer.line(f"ask(H, {deadlock}, stuck, 0)")
        writer.line(f"ask(H, {scope_end}, minus(H, ends, stuck), 0)")
        return deadlock

    def _text(self) -> str:
        tables = self.writer.tables.items()
        lines = [
            f'"""{self.protocol.ir.name}({self.protocol.scope!r}), compiled for diagrams."""',
            "import numpy as np",
            "from ionian.model_check.explore.native.compiling.kernel import STOPPED, UNDEFINED",
            *(f"from {module.__name__} import *" for module in (runtime, records, cases)),
            f"WORDS = {self.layout.fixed_words}",
            *(f"{name} = np.array({values}, np.int64)" for name, values in tables),
            *self.writer.lines,
        ]
        return "\n".join(lines) + "\n"


class Effects(Formulas):
    """Writes one action. `taken` is the topic of its steps, `leaving` of those out of the scope."""

    def __init__(self, writer: Writer, split: Split, taken: int, leaving: int) -> None:
        super().__init__(writer, split)
        self.taken, self.leaving = taken, leaving

    def write(self, act: ir.Action) -> None:
        """Write the body of the action's function."""
        act = replace(act, body=explicit(self.layout.protocol.ir, act).body)
        check_ranges(self.layout, [act])
        self.writer.line("leaves = False")
        with self.bound(act.parameters), self.cases(states=self.states()):
            self.given = self.given[-1:]
            self._run_to_end(list(act.body))
            self._copy()
            with self.writer.block("if not well_typed(C, c, m):"):
                self.ask(UNDECIDED)
                self.writer.line("continue")
            self.writer.line(f"add_step(H, {self.taken}, {self.states()})")

    def _targets(self, word: str) -> list[str]:
        """A bit that a step writes is known afterwards, so both rows of the view get it."""
        return [*super()._targets(word), *super()._targets(f"WORDS + {word}")]

    def _Within(self, s: ir.Within) -> None:
        if s.of_history:
            super()._Within(s)
            return
        with self.writer.block(f"if not {self.value(s.condition)}:"):
            self.ask(self.leaving)
            self.writer.leave()

    def _copy(self) -> None:
        if not self.copied:
            self.copied, self.now = True, NEXT
            self.writer.line("copy_words(C, c, S, o, 2 * WORDS)")

    def _Require(self, s: ir.Require) -> None:
        if not self.varies(s):
            super()._Require(s)
            return
        guard = self.writer.local(self.diagram(s.condition), "d")
        applies = f"{self.in_force(s.rule)} and " if s.rule else ""
        with self.writer.block(f"if {applies}not narrow(H, {self.trail}, {guard}):"):
            self.writer.leave()

    def _Store(self, s: ir.Store) -> None:
        slot = self.layout.slots[s.variable]
        old = ir.Read(type=s.value.type, variable=s.variable, keys=s.keys)
        match s.value if slot.form == "fields" else None:
            case ir.SetOperation(operator="|" | "-" as sign, left=left, right=right) if left == old:
                # The members that stay are not read, so they make no cases.
                members, keys = self._named(right), [self.atom(key) for key in s.keys]
                self._copy()
                word, shift = self.place_of(keys, slot)
                self._change_bits(word, f"{members} << {shift}", adds=sign == "|")
            case _:
                super()._Store(s)
