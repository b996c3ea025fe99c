"""The layout of a state in memory.

Each value is a packed code, and each variable is a bit field in a few 63-bit words.

A *code* is a non-negative integer. Its width depends only on the type. Codes of one type are in the
order of `sort_key`.

- An element of a sort, an enumeration member, a bool: its number.
- Option[T]: 0 for None, else 1 + code.
- A record: the codes of its fields, the first field highest.
- A map inside another value: the codes of its entries, that of the first key highest.
- A sequence: (last, entry 1, ..., entry N). A window: (after, last, entry 1, ..., entry N). Empty
  slots are 0.
- A set with at most 63 possible members: a bit mask by *rank*. Ranks number the values of a type
  without gaps.

A state is a row of int64 words. First comes the fixed part: the bit fields. They use at most 63
bits of a word, so no word is negative. Then comes the *tail*: the members of all sets that have too
many possible members for a mask. Each member is a word with the number of its variable on top.
These words are in ascending order.
"""

import itertools
import math
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field, replace
from typing import Any, cast

from ionian.language import ir
from ionian.language.errors import short_path
from ionian.language.ir import Variable
from ionian.language.scope_bounds.flow import sort_of_sum
from ionian.language.scope_bounds.headroom import sizes_with_room, too_much_room
from ionian.language.scope_bounds.steps import explicit
from ionian.language.types import (
    BoolType,
    EnumType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    elements_of,
    number_of_elements,
    number_of_keys,
)
from ionian.language.values import Map, sort_key
from ionian.language.values.records import record_of
from ionian.model_check.explore.common.contract import NotCompilable
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.spec.language import Protocol, ScopeError, Seq, State, Window

SMALLER = "use fewer fields or several variables; or lower the scope"
WORD_BITS = 63
MASK_LIMIT = 63
BITSET_LIMIT = 504


@dataclass(frozen=True)
class Slot:
    """The place of a variable in a row.

    `form` is one of:

    - "fields": one bit field for each entry. Each has `width` bits, with `per_word` entries in a
      word from `word` on, or all of them in one word from bit `shift` on.
    - "bits": one bit for each possible member, `per_word` in a word.
    - "tail": the members are the words of the tail with tag `tag`.
    """

    variable: Variable
    form: str
    word: int = 0
    shift: int = 0
    width: int = 0
    per_word: int = 0
    count: int = 1
    tag: int = 0

    @property
    def words(self) -> int:
        """Number of words that the slot spans."""
        return -(-self.count // self.per_word) if self.per_word else 1

    @property
    def member(self) -> Type:
        """The type of a set variable's members."""
        assert isinstance(self.variable.type, SetType)
        return self.variable.type.of


@dataclass
class Layout:
    """The layout of a protocol at a scope. Raises ScopeError if a value needs more than 63 bits."""

    protocol: Protocol
    slots: dict[str, Slot] = field(default_factory=dict)
    fixed_words: int = 0
    coded: dict[type, int] = field(default_factory=dict)
    """The sizes of the sorts, including their headroom (`language/scope_bounds`)."""
    most_bits: int = 0
    """A set with this many possible members is a mask, even beyond `BITSET_LIMIT`."""

    def __post_init__(self) -> None:
        self._decoded: dict[tuple[Type, int], Any] = {}
        spec, context = self.protocol.ir, self.protocol.context
        if place := too_much_room(spec, context):
            raise self._too_large(f"the value at {short_path(str(place))} may far exceed the scope")
        given, needed = self.coded, sizes_with_room(spec, context)
        try:
            self._place_with_room_for([a for a in spec.actions if _uses_room(spec, a)], given)
        except NotCompilable:
            self._place_with_room_for([], given)
        self.tight = {cls for cls, size in needed.items() if self.coded[cls] < size}
        """The sorts without headroom. If a step does need it, the interpreter takes over."""

    def _place_with_room_for(self, actions: list[ir.Action], given: dict[type, int]) -> None:
        part = replace(self.protocol.ir, actions=tuple(actions))
        self.coded = sizes_with_room(part, self.protocol.context) | given
        self.slots, self.fixed_words = {}, 0
        # By `id`, since hashing a type is as slow as measuring it. An entry keeps its type alive.
        self._known_parts: dict[int, tuple[Type, list[tuple[int, Type]]]] = {}
        self._place()

    def _too_large(self, reason: str) -> ScopeError:
        return NotCompilable(
            f"{self.protocol.ir.name} at {self.protocol.scope} is too large for the native engine: "
            f"{reason}"
        )

    # --- sizes of types

    def size(self, type_: Type) -> int:
        """Number of elements of a sort, an enumeration or bool."""
        return number_of_elements(type_, self.protocol.context.sizes)

    def capacity(self, type_: SeqType | WindowType) -> int:
        """Length of the longest sequence that has a code."""
        return self.coded[type_.index.cls]

    def entries(self, type_: MapType) -> int:
        """The number of a map's entries."""
        return number_of_keys(type_, self.protocol.context.sizes)

    def parts(self, type_: RecordType | MapType) -> list[tuple[int, Type]]:
        """The lowest bit and the type of each field of a record, or of each entry of a map.

        The first one occupies the highest bits.
        """
        if id(type_) not in self._known_parts:
            self._known_parts[id(type_)] = type_, self._parts(type_)
        return self._known_parts[id(type_)][1]

    def _parts(self, type_: RecordType | MapType) -> list[tuple[int, Type]]:
        if isinstance(type_, RecordType):
            types = [t for _, t in type_.fields]
        else:
            types = [type_.value] * self.entries(type_)
        widths = list(map(self.width, types))
        return [(sum(widths[i + 1 :]), t) for i, t in enumerate(types)]

    def greatest(self, type_: Type) -> int:
        """The greatest code of a type."""
        match type_:
            case OptionType(of=of):
                return 1 + self.greatest(of)
            case RecordType() | MapType():
                return sum(self.greatest(t) << shift for shift, t in self.parts(type_))
            case SetType(of=of):
                if not 0 < self.values(of) <= MASK_LIMIT:
                    raise self._too_large(
                        f"a value of type {type_} has too many possible members for a word"
                    )
                return (1 << self.values(of)) - 1
            case SeqType() | WindowType():
                return (1 << self.width(type_)) - 1
            case _:
                return self.values(type_) - 1

    def width(self, type_: Type) -> int:
        """The number of bits of a code.

        Raises ScopeError above 63, because a value must fit in a word.
        """
        match type_:
            case RecordType(fields=fields):
                bits = sum(self.width(t) for _, t in fields)
            case MapType(value=of):
                bits = self.entries(type_) * self.width(of)
            case SeqType(index=index, of=of):
                bits = self.width(index) + self.capacity(type_) * self.width(of)
            case WindowType(index=index, of=of):
                bits = 2 * self.width(index) + self.capacity(type_) * self.width(of)
            case _:
                bits = self.greatest(type_).bit_length()
        if bits > WORD_BITS:
            raise self._too_large(
                f"a value of type {type_} needs {bits} bits, a word has {WORD_BITS}"
            )
        return bits

    def values(self, type_: Type) -> int:
        """The number of values of a type, or 0 if they have no ranks.

        They have none if the type contains a sequence or a large set.
        """
        match type_:
            case SortType() | EnumType() | BoolType():
                return number_of_elements(type_, self.coded)
            case OptionType(of=of) if self.values(of):
                return self.values(of) + 1
            case RecordType() | MapType():
                return math.prod(self.values(t) for _, t in self.parts(type_))
            case SetType(of=of) if 0 < self.values(of) <= 16:
                return 1 << self.values(of)
            case _:
                return 0

    def rank(self, type_: Type, code: int) -> int:
        """The rank of a code. Ranks have no gaps and are in the order of the codes."""
        match type_:
            case OptionType(of=of):
                return 0 if code == 0 else 1 + self.rank(of, code - 1)
            case RecordType() | MapType():
                total = 0
                for t, part in self._split(type_, code):
                    total = total * self.values(t) + self.rank(t, part)
                return total
            case _:
                return code

    def unrank(self, type_: Type, rank: int) -> int:
        """The code with a rank."""
        match type_:
            case OptionType(of=of):
                return 0 if rank == 0 else 1 + self.unrank(of, rank - 1)
            case RecordType() | MapType():
                code = 0
                for shift, t in reversed(self.parts(type_)):
                    rank, part = divmod(rank, self.values(t))
                    code |= self.unrank(t, part) << shift
                return code
            case _:
                return rank

    def field_shift(self, type_: RecordType, name: str) -> tuple[int, Type]:
        """Lowest bit of a field within its record's code, and its type."""
        return self.parts(type_)[[field for field, _ in type_.fields].index(name)]

    def _split(self, type_: RecordType | MapType, code: int) -> list[tuple[Type, int]]:
        """The type and the code of each part."""
        return [(t, code >> shift & (1 << self.width(t)) - 1) for shift, t in self.parts(type_)]

    # --- placing variables

    def _place(self) -> None:
        shared: list[Slot] = []
        for variable in self.protocol.ir.variables:
            try:
                slot = self._slot(variable)
            except NotCompilable as error:
                error.blame(variable.place, SMALLER)
                raise
            if slot.form == "tail":
                if len(self.tagged) == WORD_BITS - 1:
                    raise self._too_large(f"it has more than {WORD_BITS - 1} large sets")
                # Tags begin at 1: the hash of a tail is a sum, so the word 0 would not change it.
                self.slots[variable.name] = replace(slot, tag=len(self.tagged) + 1)
            elif slot.width * slot.count > WORD_BITS:
                slot = replace(slot, word=self.fixed_words, per_word=WORD_BITS // slot.width)
                self.slots[variable.name] = slot
                self.fixed_words += slot.words
            else:
                shared.append(slot)
        self._share(shared)

    def _share(self, shared: list[Slot]) -> None:
        """Pack the one-word variables into as few words as possible, the widest first."""
        used: list[int] = []
        for slot in sorted(shared, key=lambda s: -s.width * s.count):
            bits = slot.width * slot.count
            index = next((i for i, u in enumerate(used) if u + bits <= WORD_BITS), len(used))
            if index == len(used):
                used.append(0)
            self.slots[slot.variable.name] = replace(
                slot, word=self.fixed_words + index, shift=used[index]
            )
            used[index] += bits
        self.fixed_words += len(used)

    def _slot(self, variable: Variable) -> Slot:
        """The form and the size of a variable's slot, without its place."""
        match variable.type:
            case SetType(of=of) if not 0 < self.values(of) <= max(BITSET_LIMIT, self.most_bits):
                if self.width(of) > TAG_SHIFT:
                    raise self._too_large(
                        f"a member of `{variable.name}` needs more than {TAG_SHIFT} bits"
                    )
                return Slot(variable, "tail")
            case SetType(of=of) if self.values(of) > MASK_LIMIT:
                return Slot(variable, "bits", width=1, count=self.values(of))
        width, count = self.width(variable.value_type), math.prod(map(self.size, variable.keys))
        return Slot(variable, "fields", width=max(1, width), count=count)

    @property
    def tagged(self) -> list[Slot]:
        """The slots whose members are in the tail, by tag."""
        return sorted((s for s in self.slots.values() if s.form == "tail"), key=lambda s: s.tag)

    # --- values to codes and back

    def encode(self, type_: Type, value: Any) -> int:
        """The code of a CPython value."""
        match type_:
            case OptionType(of=of):
                return 0 if value is None else 1 + self.encode(of, value)
            case RecordType() | MapType():
                if isinstance(type_, RecordType):
                    held = [getattr(value, name) for name, _ in type_.fields]
                else:
                    held = [entry for _, entry in value.items()]
                parts = zip(self.parts(type_), held, strict=True)
                return sum(self.encode(t, part) << shift for (shift, t), part in parts)
            case SetType(of=of):
                return sum(1 << self.rank(of, self.encode(of, member)) for member in value)
            case SeqType(index=index, of=of) | WindowType(index=index, of=of):
                width, capacity = self.width(of), self.capacity(type_)
                code = int(value.last)
                if isinstance(type_, WindowType):
                    code |= int(value.after) << self.width(index)
                code <<= capacity * width
                for position in value.indices():
                    code |= self.encode(of, value[position]) << (capacity - int(position)) * width
                return code
            case _:
                return int(sort_key(value))

    def decode(self, type_: Type, code: int) -> Any:
        """The CPython value of a code. States share most of their values, so each is made once."""
        try:
            return self._decoded[type_, code]
        except KeyError:
            return self._decoded.setdefault((type_, code), self._decode(type_, code))

    def _decode(self, type_: Type, code: int) -> Any:
        match type_:
            case OptionType(of=of):
                return None if code == 0 else self.decode(of, code - 1)
            case RecordType(cls=cls):
                return record_of(
                    cls, (self.decode(t, part) for t, part in self._split(type_, code))
                )
            case MapType():
                return self._map_of(type_, [part for _, part in self._split(type_, code)])
            case SetType(of=of):
                ranks = (rank for rank in range(code.bit_length()) if code >> rank & 1)
                return frozenset(self.decode(of, self.unrank(of, rank)) for rank in ranks)
            case SeqType() | WindowType():
                return self._decode_sequence(type_, code)
            case _:
                return elements_of(type_, self.coded)[code]

    def _decode_sequence(self, type_: SeqType | WindowType, code: int) -> Any:
        width, capacity = self.width(type_.of), self.capacity(type_)
        after, last = divmod(code >> capacity * width, 1 << self.width(type_.index))
        mask = (1 << width) - 1
        entries = tuple(
            self.decode(type_.of, code >> (capacity - i) * width & mask)
            for i in range(after + 1, last + 1)
        )
        if isinstance(type_, WindowType):
            return Window(type_.index.cls, after, entries)
        return Seq(type_.index.cls, 0, entries)

    def pack(self, state: State) -> list[int]:
        """The row of a state."""
        row = [0] * self.fixed_words
        tail: list[int] = []
        for name, value in state.items():
            slot, codes = self.slots[name], dict[int, int]()
            if slot.form == "tail":
                tail += [slot.tag << TAG_SHIFT | self.encode(slot.member, m) for m in value]
            elif slot.form == "bits":
                codes = {self.rank(slot.member, self.encode(slot.member, m)): 1 for m in value}
            else:
                entries = [v for _, v in value.items()] if slot.variable.keys else [value]
                codes = {i: self.encode(slot.variable.value_type, v) for i, v in enumerate(entries)}
            for i, code in codes.items():
                word, shift = self.position(slot, i)
                row[word] |= code << shift
        return row + sorted(tail)

    @staticmethod
    def position(slot: Slot, entry: int) -> tuple[int, int]:
        """Word and lowest bit of an entry, or of the bit for a member."""
        if slot.per_word:
            return slot.word + entry // slot.per_word, entry % slot.per_word * slot.width
        return slot.word, slot.shift + entry * slot.width

    def cover(self, names: AbstractSet[str]) -> dict[int, int]:
        """The bits of the fixed words that hold some variables, as a mask for each word."""
        masks: dict[int, int] = {}
        for slot in (self.slots[name] for name in names):
            if slot.per_word:
                words = range(slot.word, slot.word + slot.words)
                masks |= dict.fromkeys(words, (1 << WORD_BITS) - 1)
            elif slot.form == "fields":
                mask = (1 << slot.width * slot.count) - 1 << slot.shift
                masks[slot.word] = masks.get(slot.word, 0) | mask
        return masks

    def mask_of(self, names: AbstractSet[str]) -> list[int]:
        """For each fixed word: the bits of some variables."""
        masks = self.cover(names)
        return [masks.get(word, 0) for word in range(self.fixed_words)]

    def mask_of_key(self, names: AbstractSet[str], key: int) -> list[int]:
        """For each fixed word: the bits of some maps' entries with a given first key."""
        masks = [0] * self.fixed_words
        for slot in (self.slots[name] for name in names):
            each = slot.count // self.size(slot.variable.keys[0])
            for entry in range(key * each, (key + 1) * each):
                word, shift = self.position(slot, entry)
                masks[word] |= (1 << slot.width) - 1 << shift
        return masks

    def unpack_state(self, row: list[int]) -> State:
        """The state of a row."""
        values = {name: self.unpack(slot, row) for name, slot in self.slots.items()}
        # The protocol's class makes its states. Type checkers expect the abstract protocol here,
        # because a mapping returns one.
        return cast(State, type(self.protocol).state_of(**values))

    def unpack(self, slot: Slot, row: list[int]) -> Any:
        """The value of one variable in a row."""
        if slot.form == "tail":
            return frozenset(
                self.decode(slot.member, w & (1 << TAG_SHIFT) - 1)
                for w in row[self.fixed_words :]
                if w >> TAG_SHIFT == slot.tag
            )
        type_, places = slot.variable.type, (self.position(slot, i) for i in range(slot.count))
        codes = [row[word] >> shift & (1 << slot.width) - 1 for word, shift in places]
        if slot.form == "bits":
            return self.decode(type_, sum(bit << rank for rank, bit in enumerate(codes)))
        if isinstance(type_, MapType):
            return self._map_of(type_, codes)
        return self.decode(type_, codes[0])

    def _map_of(self, type_: MapType, codes: list[int]) -> Any:
        """The map with entries of these codes."""
        sorts = [elements_of(key, self.protocol.context.sizes) for key in type_.keys]
        keys = itertools.product(*sorts) if len(sorts) > 1 else sorts[0]
        return Map({key: self.decode(type_.value, c) for key, c in zip(keys, codes, strict=True)})


def _uses_room(spec: ir.ProtocolIR, action: ir.Action) -> bool:
    """Whether an action is likely to need headroom, which makes every row longer.

    A sum of positions seldom does, because their sort has a position after the longest sequence.
    """
    roomy = explicit(spec, action).roomy
    sums = (e for e in ir.leaving_scope(action) if sort_of_sum(e) in roomy) if roomy else ()
    return not all(isinstance(e.type, SortType) and e.type.position for e in sums)
