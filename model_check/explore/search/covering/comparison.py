"""Writes the key of a core, and the test whether the row S covers the row C."""

from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.generating.actions import define
from ionian.model_check.explore.native.generating.emitter import Writer
from ionian.model_check.explore.native.generating.layout import WORD_BITS, Slot
from ionian.model_check.explore.native.generating.signatures import members_of
from ionian.model_check.explore.native.generating.symmetry import Orbit, symmetric_sorts
from ionian.model_check.explore.search.covering.message_masks import CoverMasks

_PAIR = "C, c, m, S, o, n"


class Comparison(Orbit):
    """Writes `key_of`, `core_hash`, `same_core`, `within` and `covered`."""

    def __init__(self, writer: Writer, symmetry: bool, cover_masks: CoverMasks) -> None:
        super().__init__(writer, symmetric_sorts(writer.layout) if symmetry else [])
        self.cover_masks = cover_masks
        self.reduction = reduction = cover_masks.reduction
        self.core = [slot for slot in self.slots if slot.variable.name not in reduction.sent]
        self.messages = [slot for slot in self.slots if slot.variable.name in reduction.sent]
        self.core_has_tail = any(slot.form == "tail" for slot in self.core)

    def write_all(self) -> None:
        """Write all functions, also `fingerprint_of`."""
        self.write_fingerprints(wide=False)
        self.write_key_of(self.core)
        self._equalities()
        self._within()
        if self.sorts:
            self._within_renamed()
        self._covered()

    def _difference(self, slots: list[Slot], row: str = "C[c + {}]") -> str:
        """Source of a word that is 0 if two rows agree in the fixed words of some variables."""
        masks = sorted(self.layout.cover({slot.variable.name for slot in slots}).items())
        words = [f"({row.format(word)} ^ S[o + {word}]) & {mask}" for word, mask in masks]
        return " | ".join(words) or "0"

    def _equalities(self) -> None:
        """Write `same_core`, and `core_hash`, a quick hash that depends on names."""
        tails = f" and only_sends({_PAIR})" if self.core_has_tail else ""
        define(self.writer, f"same_core({_PAIR})")
        self.writer.line(f"return {self._difference(self.core)} == 0{tails}")
        define(self.writer, "core_hash(C, c)")
        self.writer.line("x = np.uint64(0)")
        for word, mask in sorted(self.layout.cover({s.variable.name for s in self.core}).items()):
            self.writer.line(f"x = stir(x + np.uint64(C[c + {word}] & {mask}))")
        self.writer.line("return x")

    def _covered(self) -> None:
        """Write `covered`: whether S, which has the order `other`, covers a permutation of C."""
        line = self.writer.line
        define(self.writer, f"covered({_PAIR}, notes, order, ties, other)")
        plain = f"same_core({_PAIR}) and within({_PAIR}, notes)"
        if not self.sorts:
            line(f"return {plain}")
            return
        line(f"p0 = np.empty({self.signatures.size}, np.int64)")
        with self.writer.block("while order != NO_ORDER:"):
            with self.other_sorts():
                others = "".join(f" and i{i} == 0" for i in range(1, len(self.sorts)))
                with self.writer.block(f"if order == other{others}:"):
                    self.writer.when(plain, "return True")
                with self.writer.block("else:"):
                    line("matching(order, other, p0)")
                    renamed = f"within_renamed({_PAIR}, notes, {self._arguments})"
                    self.writer.when(renamed, "return True")
            line("order = next_order(order, ties)")
        line("return False")

    def _within(self) -> None:
        """Write the test that each message of C is in S, or is dead there."""
        define(self.writer, f"within({_PAIR}, notes)")
        masks = sorted(self.layout.cover(set(self.cover_masks.exact)).items())
        cover_mask = self.cover_masks.cover_mask
        missing = [f"C[c + {word}] & ~{cover_mask(word)} & {mask}" for word, mask in masks]
        self.writer.when(f"{' | '.join(missing) or 0} != 0", "return False")
        for slot in self.messages:
            if slot.variable.name not in self.cover_masks.exact:
                self._bits_within(slot, renamed=False)
        self._tail_within(self.messages, renamed=False)
        self.writer.line("return True")

    def _within_renamed(self) -> None:
        """Write the whole test for one permutation. Messages differ most, so they come first."""
        line = self.writer.line
        define(self.writer, f"within_renamed({_PAIR}, notes, {self._arguments})")
        for slot in reversed(self.messages):
            self._bits_within(slot, renamed=True)
        self._tail_within(list(self.slots), renamed=True)
        line("R = np.zeros(FIXED_WORDS, np.int64)")
        for slot in self.core:
            self._image_of(slot)
            if slot.form == "tail":
                mine = f"tail_count(C, c + FIXED_WORDS, m, {slot.tag})"
                theirs = f"tail_count(S, o + FIXED_WORDS, n, {slot.tag})"
                self.writer.when(f"{mine} != {theirs}", "return False")
        line(f"return {self._difference(self.core, 'R[{}]')} == 0")

    def _bits_within(self, slot: Slot, renamed: bool) -> None:
        line = self.writer.line
        for word, mask in self.layout.cover({slot.variable.name}).items():
            line(f"x = (C[c + {word}] & {mask}) >> {slot.shift}")
            with self.writer.block("while x != 0:"):
                line(f"r = lowest_bit(x) + {(word - slot.word) * WORD_BITS}")
                line("x &= x - 1")
                if renamed and self._moves(slot.member):
                    line(f"r = {self._renamed_rank(slot.member, 'r')}")
                with self.writer.block(f"if {self.cover_masks.test(slot, 'r')} == 0:"):
                    self._missing(slot, self.values.unrank(slot.member, "r"))

    def _tail_within(self, slots: list[Slot], renamed: bool) -> None:
        line = self.writer.line
        line("near = 0")
        for slot in (slot for slot in self.layout.tagged if slot in slots):
            with self.values.over(members_of(slot)):
                member = self.values.names["x"]
                line(f"y = {self.permuted(slot.member, member) if renamed else member}")
                word = f"{slot.tag << TAG_SHIFT} | y"
                line(f"there, near = tail_near(S, o + FIXED_WORDS, n, {word}, near)")
                with self.writer.block("if not there:"):
                    self._missing(slot, "y")

    def _missing(self, slot: Slot, member: str) -> None:
        """S lacks a member: the test fails, unless it is a dead message."""
        name = slot.variable.name
        if name in self.reduction.receipts and name not in self.cover_masks.exact:
            self.writer.when(f"not gone_{name}({member}, S, o, n, notes)", "return False")
        else:
            self.writer.line("return False")
