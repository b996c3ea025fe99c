"""Writes the actions of a search with covering, and the saturation of a state.

Most steps of a saturated state change nothing. These are counted and leave no row. An action that
does not need the tail of its row copies it only if the step turns out to matter.
"""

from __future__ import annotations

from spec.language import ir

from model_check.explore.native.actions import NEXT, SLACK, ActionTranslator, define
from model_check.explore.native.emitter import Writer
from model_check.explore.reduction.monotone import reads


class CoveringAction(ActionTranslator):
    """Writes one action. EV counts its enabled steps after what `kernel.py` has there."""

    late_tail = False

    def write(self, act: ir.Action) -> None:
        """Write the body of the action's function."""
        used = reads(*act.body) | ir.written(act)
        self.late_tail = all(slot.variable.name not in used for slot in self.layout.tagged)
        super().write(act)

    def _copy(self) -> None:
        if self.copied:
            return
        self.copied, self.now = True, NEXT
        line, fixed = self.writer.line, self.layout.fixed_words
        line("k, c, m, th = notes[ROWS], notes[WORDS], n, h")
        full = f"k + 2 >= CO.size or c + {fixed + SLACK} + n >= C.size"
        self.writer.when(full, "notes[FULL] = 1", "return")
        line(f"copy_words(C, c, S, o, {fixed})")
        if not self.late_tail:
            line(f"copy_words(C, c + {fixed}, S, o + {fixed}, n)")

    def _emit(self) -> None:
        self._copy()
        line, fixed = self.writer.line, self.layout.fixed_words
        pair = "C, c, 0, S, o, 0" if self.late_tail else "C, c, m, S, o, n"
        line(f"EV[{2 * len(self.layout.protocol.ir.actions) + 2 + self.number}] += 1")
        self.writer.when(f"unchanged({pair})", f"notes[IDLE] = {self._origin()}")
        with self.writer.block(f"elif notes[SENDING] == 0 or same_core({pair}):"):
            if self.late_tail:
                line(f"copy_words(C, c + {fixed}, S, o + {fixed}, n)")
            line(f"CO[k + 1] = notes[WORDS] = c + {fixed} + m")
            line(f"CM[k] = {self._origin()}")
            line("notes[ROWS] = k + 1")
        line("notes[POSITION] += 1")


def write_saturation(writer: Writer, sent: frozenset[str]) -> None:
    """Write `saturate`: it takes all steps that only send, and returns the length of the tail."""
    line = writer.line
    define(writer, "saturate(S, o, n, C, CO, TH, CM, notes, EV, sends, seen)")
    line("most, again = n + GROWTH, 1")
    with writer.block("while again != 0:"):
        line("again = 0")
        received: set[str] = set()
        for number, act in enumerate(writer.layout.protocol.ir.actions):
            sends = ir.written(act) & sent
            if not sends:
                continue
            received |= reads(act)
            line("notes[POSITION] = 0")
            line(f"act_{number}_{act.name}(S, o, n, np.uint64(0), 0, C, CO, TH, CM, notes, EV)")
            with writer.block("if notes[ROWS] != 0:"):
                line("n, added = add_sent(S, o, n, most, C, CO, notes, seen)")
                line(f"sends[{number}] += added")
                # Later actions see the new messages in this pass.
                if sends & received:
                    line("again += added")
    line("return n")
