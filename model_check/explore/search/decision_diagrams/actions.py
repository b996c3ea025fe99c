"""Writes an action as code that lists its effects, each with the states that take it."""

from __future__ import annotations

from dataclasses import replace

from ionian.model_check.explore.native.generating.actions import NEXT
from ionian.model_check.explore.native.generating.emitter import Writer
from ionian.model_check.explore.native.generating.ranges import check_ranges
from ionian.model_check.explore.search.decision_diagrams.formulas import UNDECIDED, Formulas
from ionian.model_check.explore.search.decision_diagrams.split import Split
from ionian.spec.language import ir
from ionian.spec.language.scope_bounds.steps import explicit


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
