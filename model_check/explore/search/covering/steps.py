"""Writes the actions of a search with covering, and the saturation of a state.

Most steps of a saturated state change nothing. These are counted and leave no row, and the next
step uses the same copy of the state. A message that the cover mask has is not sent again.
"""

from ionian.language import ir
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.generating.actions import (
    NEXT,
    SLACK,
    ActionTranslator,
    define,
)
from ionian.model_check.explore.native.generating.emitter import Writer
from ionian.model_check.explore.native.generating.layout import WORD_BITS
from ionian.model_check.explore.search.covering.message_masks import CoverMasks
from ionian.model_check.shared.running.fairness import Declaration

_SAME_CORE = "same_core(C, c, m, S, o, n)"
_CHANGED = f"used | m ^ n != 0 or not {_SAME_CORE}"


class CoveringAction(ActionTranslator):
    """Writes one action. EV counts its enabled steps after what `kernel.py` has there."""

    def __init__(
        self, cover_masks: CoverMasks, writer: Writer, number: int, fair: Declaration | None
    ) -> None:
        super().__init__(writer, number, fair)
        self.cover_masks = cover_masks

    def write(self, act: ir.Action) -> None:
        """Write the body. `used` is 1 if the row C is taken, or has new bits for messages."""
        self.writer.line("k, c, m, th, used = 0, 0, n, h, 1")
        super().write(act)

    def _copy(self) -> None:
        if self.copied:
            return
        self.copied, self.now = True, NEXT
        line = self.writer.line
        with self.writer.block(f"if {_CHANGED}:"):
            line("k, c, m, used = notes[ROWS], notes[WORDS], n, 0")
            full = f"k + 2 >= CO.size or c + FIXED_WORDS + {SLACK} + n >= C.size"
            self.writer.when(full, "notes[FULL] = 1", "return")
            line("copy_words(C, c, S, o, FIXED_WORDS + n)")

    def _Insert(self, s: ir.Insert | ir.Remove) -> None:
        slot = self.layout.slots[s.variable]
        if s.variable not in self.cover_masks.reduction.sent:
            super()._Insert(s)
            return
        message = self._named(s.element)
        number = sorted(self.cover_masks.reduction.sent).index(s.variable) + 1
        self.writer.when("SENT", f"note_sent(notes, {number << TAG_SHIFT} | {message})")
        self._copy()
        if slot.form == "tail":
            self._change(slot, self.tagged(slot, message), adds=True)
            return
        rank = self.writer.local(self.rank(slot.member, message))
        with self.writer.block(f"if {self.cover_masks.test(slot, rank)} == 0:"):
            word, bit = f"{slot.word} + {rank} // {WORD_BITS}", f"{rank} % {WORD_BITS}"
            self.writer.line(f"C[c + {word}] |= 1 << ({slot.shift} + {bit})")
            self.writer.line("used = 1")

    def _emit(self) -> None:
        self._copy()
        line = self.writer.line
        line(f"EV[{2 * len(self.layout.protocol.ir.actions) + 2 + self.number}] += 1")
        self.writer.when(f"not ({_CHANGED})", f"notes[IDLE] = {self._origin()}")
        with self.writer.block(f"elif notes[SENDING] == 0 or {_SAME_CORE}:"):
            line("CO[k + 1] = notes[WORDS] = c + FIXED_WORDS + m")
            line(f"CM[k] = {self._origin()}")
            line("notes[ROWS], used = k + 1, 1")
        line("notes[POSITION] += 1")


def write_saturation(writer: Writer, sent: frozenset[str]) -> None:
    """Write `saturate`: it takes all steps that only send, and returns the length of the tail."""
    line = writer.line
    define(writer, "saturate(worker: Coverer, S: Array[Word], o: Word, n: Word) -> Word")
    line("C = array_of(worker.steps.words, worker.steps.word_room)")
    line("CO = array_of(worker.steps.starts, worker.steps.row_room)")
    line("CM = array_of(worker.steps.origins, worker.steps.row_room)")
    line("notes = array_of(worker.notes.array, worker.notes.size)")
    line("EV = array_of(worker.evaluated, worker.evaluated.count)")
    line("max_tail, again = n + GROWTH, 1")
    with writer.block("while again != 0:"):
        line("again = 0")
        received: set[str] = set()
        for number, act in enumerate(writer.layout.protocol.ir.actions):
            sends = ir.written(act) & sent
            if not sends:
                continue
            received |= ir.reads(act)
            line("notes[POSITION] = 0")
            # These actions write no hashes, so any array can take the place of TH.
            line(f"act_{number}_{act.name}(S, o, n, np.uint64(0), 0, C, CO, CM, CM, notes, EV)")
            with writer.block("if notes[ROWS] != 0:"):
                line("n, added = add_sent(worker, S, o, n, max_tail)")
                line(f"worker.sends[{number}] += added")
                # Later actions see the new messages in this pass.
                if sends & received:
                    line("again += added")
    line("return n")
