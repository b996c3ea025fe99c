"""Writes the key of a core, and the test whether the row S covers the row C."""

from __future__ import annotations

from model_check.explore.native.actions import define
from model_check.explore.native.emitter import Writer
from model_check.explore.native.layout import TAG_SHIFT, WORD_BITS, Slot
from model_check.explore.native.signatures import members_of
from model_check.explore.native.symmetry import Orbit, symmetric_sorts
from model_check.explore.reduction.messages import MessageReduction

_PAIR = "C, c, m, S, o, n"


class Comparison(Orbit):
    """Writes `key_of`, `unchanged`, `same_core`, `within` and `covered`."""

    def __init__(self, writer: Writer, symmetry: bool, reduction: MessageReduction) -> None:
        super().__init__(writer, symmetric_sorts(writer.layout) if symmetry else [])
        self.reduction = reduction
        self.core = [slot for slot in self.slots if slot.variable.name not in reduction.sent]
        self.messages = [slot for slot in self.slots if slot.variable.name in reduction.sent]
        self.core_has_tail = any(slot.form == "tail" for slot in self.core)

    def write_all(self) -> None:
        """Write all functions, also `print_of`."""
        self.write_prints(wide=False)
        self._key_of()
        self._equalities()
        self._within()
        if self.sorts:
            self._within_renamed()
        self._covered()

    def _key_of(self) -> None:
        """Write `key_of`: a hash of the core without names, the elements' order, and its ties."""
        line, size = self.writer.line, self.signatures.size
        self.signatures.write("sign_core", self.core)
        define(self.writer, "key_of(C, c, m)")
        line(f"G = np.empty({size}, np.uint64)")
        line("key = sign_core(C, c, m, G)")
        with self.writer.block(f"for e in range({size}):"):
            line("key += stir(G[e])")
        line("order, ties = sorted_by(G)")
        line("return mix(key), order, ties")

    def _difference(self, slots: list[Slot], row: str = "C[c + {}]") -> str:
        """Source of a word that is 0 if two rows agree in the fixed words of some variables."""
        masks = sorted(self.layout.cover({slot.variable.name for slot in slots}).items())
        words = [f"({row.format(word)} ^ S[o + {word}]) & {mask}" for word, mask in masks]
        return " | ".join(words) or "0"

    def _equalities(self) -> None:
        """Write `same_core`, and `unchanged` for a step from S to C, which loses no message."""
        tails = f" and only_sends({_PAIR})" if self.core_has_tail else ""
        define(self.writer, f"same_core({_PAIR})")
        self.writer.line(f"return {self._difference(self.core)} == 0{tails}")
        define(self.writer, f"unchanged({_PAIR})")
        self.writer.line("x = m ^ n")
        with self.writer.block("for j in range(FIXED_WORDS):"):
            self.writer.line("x |= C[c + j] ^ S[o + j]")
        self.writer.line(f"return x == 0{tails}")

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
            with self._other_sorts():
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
        for slot in self.messages:
            self._bits_within(slot, "C[c + {}]")
        self._tail_within(self.messages, renamed=False)
        self.writer.line("return True")

    def _within_renamed(self) -> None:
        """Write the whole test for one permutation. Messages differ most, so they come first."""
        line = self.writer.line
        define(self.writer, f"within_renamed({_PAIR}, notes, {self._arguments})")
        line("R = np.zeros(FIXED_WORDS, np.int64)")
        for slot in reversed(self.messages):
            self._image_of(slot)
            self._bits_within(slot, "R[{}]")
        self._tail_within(list(self.slots), renamed=True)
        for slot in self.core:
            self._image_of(slot)
            if slot.form == "tail":
                mine = f"tail_count(C, c + FIXED_WORDS, m, {slot.tag})"
                theirs = f"tail_count(S, o + FIXED_WORDS, n, {slot.tag})"
                self.writer.when(f"{mine} != {theirs}", "return False")
        line(f"return {self._difference(self.core, 'R[{}]')} == 0")

    def _bits_within(self, slot: Slot, row: str) -> None:
        for word, mask in self.layout.cover({slot.variable.name}).items():
            self.writer.line(f"x = ({row.format(word)} & ~S[o + {word}] & {mask}) >> {slot.shift}")
            with self.writer.block("while x != 0:"):
                rank = f"(lowest_bit(x) + {(word - slot.word) * WORD_BITS})"
                self._missing(slot, self.values.unrank(slot.member, rank))
                self.writer.line("x &= x - 1")

    def _tail_within(self, slots: list[Slot], renamed: bool) -> None:
        line = self.writer.line
        line("near = 0")
        for slot in (slot for slot in self.layout.tagged if slot in slots):
            with self.values.over(members_of(slot)):
                member = self.values.names["x"]
                line(f"y = {self._permuted(slot.member, member) if renamed else member}")
                word = f"{slot.tag << TAG_SHIFT} | y"
                line(f"there, near = tail_near(S, o + FIXED_WORDS, n, {word}, near)")
                with self.writer.block("if not there:"):
                    self._missing(slot, "y")

    def _missing(self, slot: Slot, member: str) -> None:
        """S lacks a member: the test fails, unless it is a dead message."""
        name = slot.variable.name
        if name in self.reduction.receipts:
            self.writer.when(f"not gone_{name}({member}, S, o, n, notes)", "return False")
        else:
            self.writer.line("return False")
