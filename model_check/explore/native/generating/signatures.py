"""Writes the signatures of the elements of the largest symmetric sort.

A signature is a hash that does not depend on names. It has an element's own entries of maps, and
the values that mention the element. In the generated code, `F[e]` hashes the own entries of e,
`G[e]` is its signature, and `w` identifies the position of a value.
"""

import hashlib
from collections.abc import Callable, Sequence

from ionian.language import ir
from ionian.language.types import OptionType, RecordType, SetType, SortType, Type, sorts_of
from ionian.model_check.explore.native.generating.actions import NEXT, define
from ionian.model_check.explore.native.generating.emitter import Writer, bits
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import WORD_BITS, Slot


def members_of(slot: Slot) -> tuple[ir.Binder]:
    """The binder `x` over the members of a set variable."""
    whole = ir.Read(type=slot.variable.type, variable=slot.variable.name)
    return (ir.Binder("x", slot.member, ir.SetDomain(set=whole)),)


def held_type(slot: Slot) -> Type:
    """The type of the codes in a slot: of its entries, or of the members of a large set."""
    return slot.variable.value_type if slot.form == "fields" else slot.member


class Signatures:
    """Writes signatures for `sorts[0]`. `permuter` names the function that renames a type."""

    def __init__(
        self, writer: Writer, sorts: Sequence[SortType], permuter: Callable[[Type], str]
    ) -> None:
        self.writer, self.layout = writer, writer.layout
        self.sorts, self.permuter = sorts, permuter
        self.main = sorts[0] if sorts else None
        self.size = self.layout.size(sorts[0]) if sorts else 1
        self.values = Translator(writer, NEXT)
        self.mentions: dict[Type, str] = {}
        self.factors = 0

    def write(self, name: str, slots: Sequence[Slot]) -> None:
        """Write `name(C, c, m, G)`.

        It fills G by some variables, and returns a hash of the rest.
        """
        line = self.writer.line
        mentioning = [slot for slot in slots if self._mention(held_type(slot))]
        own = [s for s in slots if s.variable.keys == (self.main,) and s not in mentioning]
        pairs = [s for s in slots if s.variable.keys == (self.main,) * 2 and s not in mentioning]
        define(self.writer, f"{name}(C, c, m, G)")
        line(f"F = np.empty({self.size}, np.uint64)")
        with self.writer.block(f"for e in range({self.size}):"):
            self._joined(own, ["e"])
            line("F[e] = G[e] = stir(g + np.uint64(1)) | 1")
        if pairs:
            self._pairs(pairs)
        line("rest = np.uint64(0)")
        for slot in slots:
            if slot.form != "fields":
                with self.values.over(members_of(slot)):
                    line(f"w = {self.factor()}")
                    line(f"rest += stir({self._hashed(slot.member, self.values.names['x'])} + w)")
            elif slot not in own and slot not in pairs:
                self._entries(slot)
        line("return rest")

    def _joined(self, slots: Sequence[Slot], keys: list[str]) -> None:
        """Assign to `g` the entries of some maps, side by side as long as they fit."""
        self.writer.line("g = np.uint64(0)")
        used = 0
        for slot in slots:
            if used + slot.width > WORD_BITS:
                self.writer.line("g = mix(g)")
                used = 0
            entry = self._nameless(held_type(slot), self.values.entry(NEXT, slot, keys))
            self.writer.line(f"g ^= {entry} << {used}")
            used += slot.width

    def _pairs(self, slots: Sequence[Slot]) -> None:
        """Add the entries of maps over two elements to the signatures of both."""
        line = self.writer.line
        # Written out, so that the places of all entries are constants.
        for e in range(self.size):
            line(f"w, t = stir(F[{e}]) | 1, np.uint64(0)")
            with self.writer.block(f"for f in range({self.size}):"):
                self._joined(slots, [str(e), "f"])
                line("G[f] += g * w")
                line("t += g * F[f]")
            line(f"G[{e}] += stir(t)")

    def factor(self) -> str:
        """A new odd number. Saved fingerprints depend on these numbers."""
        self.factors += 1
        digest = hashlib.sha256(str(self.factors).encode()).hexdigest()
        return f"np.uint64({int(digest[:16], 16) >> 1 | 1})"

    def _nameless(self, type_: Type, code: str) -> str:
        """Source of a code in which all permuted elements are the first one."""
        if rename := self.permuter(type_):
            first = self.writer.table("ALL_FIRST", [0] * self.size)
            code = f"{rename}({code}{f', {first}' * len(self.sorts)})"
        return f"np.uint64({code})"

    def _hashed(self, type_: Type, code: str) -> str:
        mention = self._mention(type_)
        return f"{mention}({code}, w, F, G)" if mention else self._nameless(type_, code)

    def _mention(self, type_: Type) -> str:
        """The function that adds w to the signatures of the elements in a code, if there is one.

        It returns a hash of the code that does not depend on names.
        """
        if type_ in self.mentions or self.main not in sorts_of(type_):
            return self.mentions.get(type_, "")
        match type_:
            case SortType():
                body = ["G[x] += w", "return F[x]"]
            case OptionType(of=of) if inner := self._mention(of):
                body = [f"return np.uint64(0) if x == 0 else {inner}(x - 1, w, F, G)"]
            case SetType(of=of) if inner := self._mention(of):
                body = [
                    "t = np.uint64(0)",
                    "while x != 0:",
                    f"    t += {inner}({self.values.unrank(of, 'lowest_bit(x)')}, w, F, G)",
                    "    x &= x - 1",
                    "return t",
                ]
            case RecordType():
                body = self._mention_fields(type_)
            case _:
                return ""
        self.mentions[type_] = name = f"mention_{len(self.mentions)}"
        define(self.writer, f"{name}(x, w, F, G)")
        for line in body:
            self.writer.line(line)
        return name

    def _mention_fields(self, type_: RecordType) -> list[str]:
        body = [f"w = t = stir(w + {self._nameless(type_, 'x')})"]
        for shift, part in self.layout.parts(type_):
            if inner := self._mention(part):
                field = bits("x", shift, self.layout.width(part))
                hashed = f"{inner}({field}, w * {self.factor()}, F, G)"
                body.append(f"t = (t ^ {hashed}) * {self.factor()}")
        return [*body, "return t"]

    def _entries(self, slot: Slot) -> None:
        """Add each entry of a variable to the signatures of its keys, or else to the rest."""
        line = self.writer.line
        owners, weights = [], [self.factor()]
        with self.writer.over_keys(slot) as keys:
            for key, sort in zip(keys, slot.variable.keys, strict=True):
                if sort == self.main:
                    owners.append(key)
                    weights.append(f"F[{key}]")
                elif sort not in self.sorts:
                    weights.append(f"(mix(np.uint64({key}) + {self.factor()}) | 1)")
            line(f"w = {' * '.join(weights)}")
            entry = self.values.entry(NEXT, slot, keys)
            line(f"g = w * {self._hashed(held_type(slot), entry)}")
            for key in owners:
                line(f"G[{key}] += g * {self.factor()}")
            if not owners:
                line("rest += stir(g)")
