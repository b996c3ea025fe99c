"""The fingerprint of a state up to permutation of its interchangeable sorts.

States that are permutations of each other get the same fingerprint: the least one over all
permutations. To try only a few of them, each element of the largest sort gets a signature that does
not depend on names (`signatures.py`). The elements are sorted by their signatures, and only ties
are permuted. This choice is the same for every state of an orbit. If swapping two elements leaves
the state unchanged, only one of their orders is tried.
"""

import itertools
import math
from collections.abc import Sequence
from contextlib import ExitStack

from ionian.language.types import (
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    sorts_of,
)
from ionian.model_check.explore.common.contract import MAX_PERMUTATIONS
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.generating.actions import NEXT, define
from ionian.model_check.explore.native.generating.emitter import Row, Writer, bits
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import WORD_BITS, Layout, Slot
from ionian.model_check.explore.native.generating.separable import owner_shift, separable
from ionian.model_check.explore.native.generating.signatures import (
    Signatures,
    held_type,
    members_of,
)
from ionian.spec.language import ScopeError
from ionian.spec.quorums import symmetric


def symmetric_sorts(layout: Layout) -> list[SortType]:
    """The unordered sorts with more than one element, largest first.

    Raises ScopeError if a quorum system tells elements apart.
    """
    sorts = [s for s in layout.protocol.ir.sorts if not s.ordered and layout.size(s) > 1]
    total = math.prod(math.factorial(layout.size(s)) for s in sorts)
    if total > MAX_PERMUTATIONS:
        raise ScopeError(
            f"{total} permutations of {', '.join(map(str, sorts))} are too many; use --no-symmetry"
        )
    for sort in sorts:
        if not symmetric(layout.protocol.context.quorums[sort.cls], layout.size(sort)):
            raise ScopeError(
                f"symmetry is unsound here: the quorum system of {sort} is not symmetric; "
                "use --no-symmetry"
            )
    return sorted(sorts, key=lambda s: -layout.size(s))


def fingerprint_function(writer: Writer, symmetry: bool, wide: bool) -> None:
    """Write `fingerprint_of(C, c, m, th)` and `extra_of(C, c, m)`.

    The first gives the fingerprint of a row or, with symmetry, of its orbit. The second gives the
    fingerprint's extra bits.
    """
    Orbit(writer, symmetric_sorts(writer.layout) if symmetry else []).write_fingerprints(wide)


class Orbit:
    """Writes the fingerprint of an orbit for one layout."""

    def __init__(self, writer: Writer, sorts: list[SortType]) -> None:
        self.writer, self.layout, self.sorts = writer, writer.layout, sorts
        self.values = Translator(writer, Row("C", "c", "m"))
        self.slots = self.layout.slots.values()
        self.permuters: dict[Type, str] = {}
        self.ranks: dict[Type, str] = {}
        self.signatures = Signatures(writer, sorts, self._permuter)

    def write_fingerprints(self, wide: bool) -> None:
        """Write `fingerprint_of` and `extra_of`, and what they call."""
        writer, fixed = self.writer, self.layout.fixed_words
        if self.sorts:
            self.write()

        def hashed(tail_hash: str, salt: str) -> str:
            if self.sorts:
                return f"orbit_hash(C, c, m, {tail_hash}, {salt})"
            return f"fingerprint(C, c, {fixed}, {tail_hash})"

        define(writer, "fingerprint_of(C, c, m, th)")
        writer.line(f"return {hashed('th', 'np.uint64(0)')}")
        define(writer, "extra_of(C, c, m)")
        salted = hashed(f"salted_hash_of(C, c + {fixed}, m)", "SALT")
        writer.line(f"return {salted} >> np.uint64(32)" if wide else "return np.uint64(0)")

    def write(self) -> None:
        """Write `image_hash`, the signatures, and `orbit_hash`.

        `image_hash` is the fingerprint under one permutation of each sort.
        """
        self.write_permuters()
        if separable(self.layout, self.sorts[0]):
            write_separable_hash(self)
            return
        self._image_hash()
        # With three elements, trying all ties is cheaper than hashing all messages.
        many = self.signatures.size > 3
        self.signatures.write(
            "sign", [slot for slot in self.slots if many or self.sorts[0] in slot.variable.keys]
        )
        self._fingerprint_of()

    def write_permuters(self) -> None:
        """Write the functions that rename the values of all variables."""
        for slot in self.slots:
            if isinstance(slot.variable.type, SetType):
                self._permuter(slot.member)
            for type_ in (held_type(slot), *slot.variable.keys):
                self._permuter(type_)
            if slot.form == "bits" and self._moves(slot.member):
                self._renamed_rank(slot.member, "r")

    def write_renamed_row(self) -> None:
        """Write `renamed_row`, which fills the zeros of R and returns the length of its tail.

        The permutations of the sorts follow each other from `C[at]` on.
        """
        line, offset = self.writer.line, 0
        self.write_permuters()
        define(self.writer, "renamed_row(C, c, m, at, R)")
        for i, size in enumerate(map(self.layout.size, self.sorts)):
            line(f"p{i} = part_of(C, at + {offset}, {size})")
            offset += size
        for slot in self.slots:
            self._image_of(slot)
        line("tail, th = 0, np.uint64(0)")
        for slot in self.layout.tagged:
            with self.values.over(members_of(slot)):
                word = self.values.tagged(slot, self.permuted(slot.member, self.values.names["x"]))
                line(f"tail, th = tail_insert(R, {self.layout.fixed_words}, tail, {word}, th)")
        line("return tail")

    def write_key_of(self, slots: list[Slot]) -> None:
        """Write `key_of`: a hash of some variables without names, the elements' order, its ties."""
        line, size = self.writer.line, self.signatures.size
        self.signatures.write("sign_core", slots)
        define(self.writer, "key_of(C, c, m)")
        line(f"G = np.empty({size}, np.uint64)")
        line("key = sign_core(C, c, m, G)")
        with self.writer.block(f"for e in range({size}):"):
            line("key += stir(G[e])")
        line("order, ties = sorted_by(G)")
        line("return mix(key), order, ties")

    def _moves(self, type_: Type) -> bool:
        return any(s in self.sorts for s in sorts_of(type_))

    @property
    def _arguments(self) -> str:
        return ", ".join(f"p{i}" for i in range(len(self.sorts)))

    def permuted(self, type_: Type, code: str) -> str:
        """Source of a code under the permutations p0, p1, ..."""
        return f"{self._permuter(type_)}({code}, {self._arguments})" if self._moves(type_) else code

    def _permuter(self, type_: Type) -> str:
        """The function that renames the elements within a code.

        It is written once for each type.
        """
        if type_ in self.permuters or not self._moves(type_):
            return self.permuters.get(type_, "")
        body = self._rename(type_)
        self.permuters[type_] = name = f"rename_{len(self.permuters)}"
        define(self.writer, f"{name}(x, {self._arguments})")
        for line in body:
            self.writer.line(line)
        return name

    def _rename(self, type_: Type) -> list[str]:
        match type_:
            case SortType():
                return [f"return p{self.sorts.index(type_)}[x]"]
            case OptionType(of=of):
                return [f"return 0 if x == 0 else 1 + {self.permuted(of, '(x - 1)')}"]
            case RecordType():
                parts = [
                    f"({self.permuted(t, bits('x', shift, self.layout.width(t)))} << {shift})"
                    for shift, t in self.layout.parts(type_)
                ]
                return [f"return {' | '.join(parts)}"]
            case MapType():
                return self._rename_map(type_)
            case SetType(of=of):
                return [
                    "y = 0",
                    "while x != 0:",
                    "    r = lowest_bit(x)",
                    "    x &= x - 1",
                    f"    y |= 1 << {self._renamed_rank(of, 'r')}",
                    "return y",
                ]
            case SeqType(of=of) | WindowType(of=of):
                capacity, width = self.layout.capacity(type_), self.layout.width(of)
                return [
                    f"y = (x >> {capacity * width}) << {capacity * width}",
                    f"for i in range({self.values.first_before('x', type_)} + 1, "
                    f"{self.values.last('x', type_)} + 1):",
                    f"    s = ({capacity} - i) * {width}",
                    f"    y |= {self.permuted(of, bits('x', 's', width))} << s",
                    "return y",
                ]
            case _:
                raise AssertionError(type_)

    def _rename_map(self, type_: MapType) -> list[str]:
        keys = [f"k{i}" for i in range(len(type_.keys))]
        moved = self._renamed_keys(keys, type_.keys)
        last, width = self.layout.entries(type_) - 1, self.layout.width(type_.value)
        old, new = (
            f"(({last} - {self.values.index(names, type_.keys)}) * {width})"
            for names in (keys, moved)
        )
        loops = [
            f"{'    ' * i}for {k} in range({self.layout.size(t)}):"
            for i, (k, t) in enumerate(zip(keys, type_.keys, strict=True))
        ]
        entry = self.permuted(type_.value, bits("x", old, width))
        return ["y = 0", *loops, f"{'    ' * len(keys)}y |= {entry} << {new}", "return y"]

    def _renamed_rank(self, of: Type, rank: str) -> str:
        """Source of the rank of a renamed member, given its old rank."""
        ranks = self.values
        if not isinstance(of, RecordType):
            return ranks.rank(of, self.permuted(of, ranks.unrank(of, rank)))
        key = SetType(of)
        if key not in self.ranks:
            terms, stride = ["r"], 1
            for shift, t in reversed(self.layout.parts(of)):
                if self._moves(t):
                    field = bits("y", shift, self.layout.width(t))
                    renamed = ranks.rank(t, self.permuted(t, field))
                    terms.append(f"({renamed} - {ranks.rank(t, field)}) * {stride}")
                stride *= self.layout.values(t)
            # Choose the number only now: renaming the parts may have written further functions of
            # this kind.
            self.ranks[key] = name = f"renamed_rank_{len(self.ranks)}"
            define(self.writer, f"{name}(r, {self._arguments})")
            self.writer.line(f"y = {ranks.unrank(of, 'r')}")
            self.writer.line(f"return {' + '.join(terms)}")
        return f"{self.ranks[key]}({rank}, {self._arguments})"

    def _image_hash(self) -> None:
        line, fixed = self.writer.line, self.layout.fixed_words
        define(self.writer, f"image_hash(C, c, m, th, salt, {self._arguments}, R)")
        with self.writer.block(f"for j in range({fixed}):"):
            line("R[j] = 0")
        for slot in self.slots:
            self._image_of(slot)
        if any(self._moves(s.member) for s in self.layout.tagged):
            self._image_of_tail(fixed)
        line(f"return fingerprint(R, 0, {fixed}, th)")

    def _image_of(self, slot: Slot) -> None:
        """Add the renamed fixed words of a variable to R."""
        if slot.form == "fields":
            self._image_of_fields(slot)
        elif slot.form == "bits":
            self._image_of_bits(slot)

    def _image_of_fields(self, slot: Slot) -> None:
        """Write R[renamed keys] = renamed value, for every entry."""
        with self.writer.over_keys(slot) as keys:
            self.writer.line(f"v = {self.values.entry(self.values.now, slot, keys)}")
            word, shift = self.values.place_of(self._renamed_keys(keys, slot.variable.keys), slot)
            value = self.permuted(slot.variable.value_type, "v")
            self.writer.line(f"R[{word}] |= {value} << {shift}")

    def _renamed_keys(self, keys: list[str], types: Sequence[Type]) -> list[str]:
        pairs = zip(keys, types, strict=True)
        return [f"p{self.sorts.index(t)}[{key}]" if t in self.sorts else key for key, t in pairs]

    def _image_of_bits(self, slot: Slot) -> None:
        of, line = slot.member, self.writer.line
        for word in range(slot.words):
            if not self._moves(of):
                line(f"R[{slot.word + word}] = C[c + {slot.word + word}]")
                continue
            line(f"x = C[c + {slot.word + word}]")
            with self.writer.block("while x != 0:"):
                line(f"r = lowest_bit(x) + {word * WORD_BITS}")
                line("x &= x - 1")
                line(f"r = {self._renamed_rank(of, 'r')}")
                line(f"R[{slot.word} + r // {WORD_BITS}] |= 1 << (r % {WORD_BITS})")

    def _image_of_tail(self, fixed: int) -> None:
        line, mask = self.writer.line, (1 << TAG_SHIFT) - 1
        line("th = salt")
        with self.writer.block(f"for j in range({fixed}, {fixed} + m):"):
            line("w = C[c + j]")
            line(f"tag = w >> {TAG_SHIFT}")
            line(f"code = w & {mask}")
            for slot in self.layout.tagged:
                if self._moves(slot.member):
                    with self.writer.block(f"if tag == {slot.tag}:"):
                        line(f"w = {self.values.tagged(slot, self.permuted(slot.member, 'code'))}")
            line("th += mix(np.uint64(w) ^ salt)")

    # --- choosing permutations

    def _fingerprint_of(self) -> None:
        line, size = self.writer.line, self.layout.size(self.sorts[0])
        define(self.writer, "orbit_hash(C, c, m, th, salt)")
        line(f"R = np.empty({self.layout.fixed_words}, np.int64)")
        line(f"G = np.empty({size}, np.uint64)")
        line(f"p0 = np.empty({size}, np.int64)")
        line("sign(C, c, m, G)")
        line("order, ties = sorted_by(G)")
        if size > 2:
            self._drop_symmetric_ties(size)
        line("least = np.uint64(0xFFFFFFFFFFFFFFFF)")
        with self.writer.block("while order != NO_ORDER:"):
            line("matching(order, IN_ORDER, p0)")
            with self.other_sorts():
                line(f"least = min(least, image_hash(C, c, m, th, salt, {self._arguments}, R))")
            line("order = next_order(order, ties)")
        # The least of several fingerprints is near 0, and places in the table rise with the
        # fingerprint. So hash it once more.
        line("least = mix(least)")
        line("return least if least != np.uint64(0) else np.uint64(1)")

    def _drop_symmetric_ties(self, size: int) -> None:
        """If three elements tie, drop the ties of groups whose swaps leave the state unchanged."""
        line, block = self.writer.line, self.writer.block
        others = "".join(f"PERMS_{i}[0], " for i in range(1, len(self.sorts)))
        image = f"image_hash(C, c, m, th, salt, p0, {others}R)"
        with block("if ties & (ties >> 1) != 0:"):
            line("matching(order, IN_ORDER, p0)")
            line(f"plain = {image}")
            line("apart = 0")
            with block(f"for i in range({size - 1}):"), block("if (ties & ~apart) >> i & 1:"):
                line("matching(exchanged(order, i, i + 1), IN_ORDER, p0)")
                self.writer.when(f"{image} != plain", "apart |= group_of(ties, i)")
            line("ties = apart")

    def other_sorts(self) -> ExitStack:
        """Loops over all permutations of the sorts after the first."""
        loops = ExitStack()
        for i, sort in enumerate(self.sorts[1:], 1):
            orders = [list(p) for p in itertools.permutations(range(self.layout.size(sort)))]
            self.writer.tables[f"PERMS_{i}"] = orders
            loops.enter_context(self.writer.block(f"for i{i} in range({len(orders)}):"))
            self.writer.line(f"p{i} = PERMS_{i}[i{i}]")
        return loops


def write_separable_hash(orbit: Orbit) -> None:
    """Write `orbit_hash`. `G[e]` adds up the parts of e, and `G[size]` those without an owner."""
    writer, size = orbit.writer, orbit.layout.size(orbit.sorts[0])
    define(writer, "orbit_hash(C, c, m, th, salt)")
    writer.line(f"p0 = {writer.table('ALL_FIRST', [0] * size)}")
    writer.line("least = np.uint64(0xFFFFFFFFFFFFFFFF)")
    with orbit.other_sorts():
        writer.line(f"G = np.zeros({size + 1}, np.uint64)")
        for slot in orbit.slots:
            _add_parts(orbit, slot)
        with writer.block(f"for e in range({size}):"):
            writer.line(f"G[{size}] += mix(G[e] ^ salt)")
        writer.line(f"least = min(least, G[{size}])")
    writer.line("return max(mix(least), 1)")


def _add_parts(orbit: Orbit, slot: Slot) -> None:
    writer, layout, main = orbit.writer, orbit.layout, orbit.sorts[0]
    owner, place = str(layout.size(main)), f"({orbit.signatures.factor()} ^ salt)"
    shift = owner_shift(layout, slot, main)
    with ExitStack() as loops:
        if shift is not None or slot.form != "fields":
            loops.enter_context(orbit.values.over(members_of(slot)))
            code = orbit.permuted(slot.member, orbit.values.names["x"])
            if shift is not None:
                owner = bits(orbit.values.names["x"], shift, layout.width(main))
        else:
            keys = loops.enter_context(writer.over_keys(slot))
            for key, sort in zip(keys, slot.variable.keys, strict=True):
                if sort == main:
                    owner = key
                else:
                    place = f"mix({place} + np.uint64({orbit.permuted(sort, key)}))"
            code = orbit.permuted(held_type(slot), orbit.values.entry(NEXT, slot, keys))
        writer.line(f"G[{owner}] += mix({place} ^ np.uint64({code}))")
