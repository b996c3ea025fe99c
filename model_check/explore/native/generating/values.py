"""Translates IR expressions without binders to Python source over codes.

This covers values, records, sequences, state variables and sets.

`value` returns the source of an expression. Before that, it writes the statements that the
expression needs, such as definedness checks. They are placed in the branches in which CPython
would evaluate the expression.
"""

from collections.abc import Callable, Iterable

from ionian.language import ir
from ionian.language.errors import short_path
from ionian.language.scope_bounds.conditions import in_numbers
from ionian.language.types import (
    BOOL,
    IntType,
    KeyType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    Type,
    WindowType,
)
from ionian.model_check.explore.common.contract import NotCompilable
from ionian.model_check.explore.common.ir_copies import ReadBefore
from ionian.model_check.explore.native.compiling.kernel import REMOVED_RULES, UNDEFINED
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.generating.emitter import (
    Row,
    Writer,
    bits,
    identifier,
    switch,
)
from ionian.model_check.explore.native.generating.layout import SMALLER, WORD_BITS, Slot
from ionian.model_check.explore.native.generating.rewrites import has_member

_FOR_A_SET = "iterate over the set's members with `any`, `all` or `sum`"


class Values:
    """Translates expressions without binders, given the states' rows and the names of locals."""

    def __init__(self, writer: Writer, now: Row, after: Row | None = None) -> None:
        self.writer, self.layout = writer, writer.layout
        self.before, self.now, self.after = now, now, after
        self.names: dict[str, str] = {}

    # --- values

    def value(self, e: ir.Expr) -> str:
        """Source of an expression's value. Truth values are Python bools, all others are codes."""
        method: Callable[[ir.Expr], str] = getattr(self, f"_{type(e).__name__}")
        try:
            return method(e)
        except NotCompilable as error:
            error.blame(e.place, _FOR_A_SET if isinstance(e.type, SetType) else SMALLER)
            raise

    def atom(self, e: ir.Expr) -> str:
        """A new name for the value (or a constant), so that it is evaluated only once."""
        source = self.value(e)
        return source if source.isidentifier() or source.isdigit() else self.writer.local(source)

    def _named(self, e: ir.Expr) -> str:
        """A new local with the code of a value.

        It may be assigned to, and it keeps its value when the row changes.
        """
        return self.writer.local(self.code(e))

    def code(self, e: ir.Expr) -> str:
        """The value as an integer code."""
        source = self.value(e)
        return f"int({source})" if e.type == BOOL else source

    def _pure(self, e: ir.Expr) -> tuple[str, list[str]]:
        """Source of an expression, and the statements that it needs.

        These are not yet written, and are indented one level deeper.
        """
        mark = len(self.writer.lines)
        self.writer.depth += 1
        source = self.value(e)
        self.writer.depth -= 1
        lines = self.writer.lines[mark:]
        del self.writer.lines[mark:]
        return source, lines

    def _Const(self, e: ir.Const) -> str:
        if e.value is None:
            return "0"
        if isinstance(e.type, IntType):
            return f"({e.value})" if e.value < 0 else str(e.value)
        return str(e.value) if e.type == BOOL else str(int(e.value))

    def _Name(self, e: ir.Name) -> str:
        return self.names[e.name]

    def _InForce(self, e: ir.InForce) -> str:
        return self.in_force(e.rule)

    def in_force(self, rule: str) -> str:
        """Source of the test that a rule has not been removed: a bit of the mask in the notes."""
        number = [name for name, _ in self.layout.protocol.ir.rules].index(rule)
        return f"(not {switch(REMOVED_RULES, number, rule in self.layout.protocol.without)})"

    def _Some(self, e: ir.Some) -> str:
        return f"(1 + {self.code(e.value)})"

    def _Unwrap(self, e: ir.Unwrap) -> str:
        if isinstance(e.option, ir.Some):
            return self.value(e.option.value)
        name = self._named(e.option)
        self._undefined_if(f"{name} == 0", e.place, f"{name} = 1")
        return f"({name} != 1)" if e.type == BOOL else f"({name} - 1)"

    def _undefined_if(self, condition: str, place: ir.Place, instead: str) -> None:
        """Record an undefined expression, and substitute a value that keeps the code in bounds."""
        with self.writer.block(f"if {condition}:"):
            noted = f"notes[{UNDEFINED}]"
            self.writer.line(f"{noted} = {noted} if {noted} else {self.writer.number(place)}")
            self.writer.line(instead)

    def _IsNone(self, e: ir.IsNone) -> str:
        return f"({self.value(e.option)} == 0)"

    def _Not(self, e: ir.Not) -> str:
        return f"(not {self.value(e.operand)})"

    def _Compare(self, e: ir.Compare) -> str:
        if (test := ir.emptiness(e)) and self._is_wide(test.size.of):
            filled = self.value(has_member(test.size.of, self.writer.fresh("_member")))
            return f"(not {filled})" if test.if_empty else filled
        if self._big_slot(e.left) or self._big_slot(e.right):
            smaller, larger = e.ascending.left, e.ascending.right
            if e.operator in ("<=", ">="):
                return self._subset(smaller, larger)
            are_equal = f"{self._subset(smaller, larger)} and {self._subset(larger, smaller)}"
            return f"(({are_equal}) {e.operator} True)"
        left, right = self.value(e.left), self.value(e.right)
        if e.operator in ("<=", ">=") and isinstance(e.left.type, SetType):
            part, whole = (left, right) if e.operator == "<=" else (right, left)
            return f"(({part}) & ~({whole}) == 0)"
        return f"({left} {e.operator} {right})"

    def _is_wide(self, members: ir.Expr) -> bool:
        """Whether a set is computed, and too large for a word. Its members can only be visited."""
        if not isinstance(members.type, SetType) or isinstance(members, ir.Read):
            return False
        # A search for one member ends early, but CPython would have computed the whole set.
        is_total = not ir.may_lack_value(members) and not ir.may_leave_scope(members)
        return is_total and not 0 < self.layout.values(members.type.of) <= WORD_BITS

    def _subset(self, left: ir.Expr, right: ir.Expr) -> str:
        """Whether a large set is a subset of another one."""
        assert isinstance(left.type, SetType)
        if isinstance(left, ir.SetExpr) and not left.elements:
            return "True"
        member = ir.Name(type=left.type.of, name=self.writer.fresh("_member"))
        binder = ir.Binder(member.name, member.type, ir.SetDomain(left))
        body = ir.Member(type=BOOL, element=member, set=right)
        return self.value(ir.Quantifier(type=BOOL, operator="all", binders=(binder,), body=body))

    def _Junction(self, e: ir.Junction) -> str:
        result = self.value(e.operands[0])
        for operand in e.operands[1:]:
            source, lines = self._pure(operand)
            if not lines:
                result = f"({result} {e.operator} {source})"
                continue
            name = self.writer.local(result, "b")
            self.writer.line(f"if {name}:" if e.operator == "and" else f"if not {name}:")
            self.writer.lines += lines
            self.writer.line(f"    {name} = {source}")
            result = name
        return result

    def _Conditional(self, e: ir.Conditional) -> str:
        condition = self.value(e.condition)
        then, then_lines = self._pure(e.then)
        otherwise, otherwise_lines = self._pure(e.otherwise)
        if not then_lines and not otherwise_lines:
            return f"({then} if {condition} else {otherwise})"
        name = self.writer.fresh()
        self.writer.line(f"if {condition}:")
        self.writer.lines += then_lines
        self.writer.line(f"    {name} = {then}")
        self.writer.line("else:")
        self.writer.lines += otherwise_lines
        self.writer.line(f"    {name} = {otherwise}")
        return name

    def _LetIn(self, e: ir.LetIn) -> str:
        self.let(e.name, e.value)
        return self.value(e.body)

    def let(self, name: str, value: ir.Expr) -> None:
        """Evaluate a value into a local."""
        self.names[name] = self.writer.local(self.value(value), f"{name}_")

    # --- records and sequences

    def _RecordExpr(self, e: ir.RecordExpr) -> str:
        assert isinstance(e.type, RecordType)
        parts = zip(e.fields, self.layout.parts(e.type), strict=True)
        codes = [(self.code(part), shift) for part, (shift, _) in parts]
        return _joined_by("|", (f"({code} << {shift})" if shift else code for code, shift in codes))

    def _Entry(self, e: ir.Entry) -> str:
        assert isinstance(e.map.type, MapType)
        source, width = self.atom(e.map), self.layout.width(e.type)
        index = self.index([self.value(k) for k in e.keys], e.map.type.keys)
        shift = f"(({self.layout.entries(e.map.type) - 1} - {index}) * {width})"
        return _value_of(bits(source, shift, width), e.type)

    def _Field(self, e: ir.Field) -> str:
        assert isinstance(e.record.type, RecordType)
        shift, type_ = self.layout.field_shift(e.record.type, e.name)
        return _value_of(bits(self.value(e.record), shift, self.layout.width(type_)), type_)

    def _sequence(self, type_: Type) -> tuple[int, int, int]:
        """Longest length, bits of an entry, bits of a position."""
        assert isinstance(type_, (SeqType, WindowType))
        layout = self.layout
        return layout.capacity(type_), layout.width(type_.of), layout.width(type_.index)

    def _EmptySeq(self, e: ir.Expr) -> str:
        return "0"

    def last(self, source: str, type_: Type) -> str:
        """The last position of a sequence's or window's code."""
        capacity, width, index = self._sequence(type_)
        return bits(source, capacity * width, index)

    def first_before(self, source: str, type_: Type) -> str:
        """The position before the first entry."""
        capacity, width, index = self._sequence(type_)
        return "0" if isinstance(type_, SeqType) else bits(source, capacity * width + index, index)

    def _Bound(self, e: ir.Bound) -> str:
        bound = self.last if e.which == "last" else self.first_before
        return bound(self.value(e.sequence), e.sequence.type)

    def _At(self, e: ir.At) -> str:
        capacity, width, _ = self._sequence(e.sequence.type)
        sequence, position = self.atom(e.sequence), self._named(e.position)
        before = self.first_before(sequence, e.sequence.type)
        outside = f"{position} <= {before} or {position} > {self.last(sequence, e.sequence.type)}"
        self._undefined_if(outside, e.place, f"{position} = 1")
        return _value_of(bits(sequence, f"(({capacity} - {position}) * {width})", width), e.type)

    def _Append(self, e: ir.Append) -> str:
        capacity, width, _ = self._sequence(e.type)
        sequence, entry = self.atom(e.sequence), self.code(e.entry)
        last = self.writer.local(self.last(sequence, e.type))
        added = f"{1 << capacity * width} + ({entry} << (({capacity} - 1 - {last}) * {width}))"
        return f"({sequence} + {added} if {last} < {capacity} else {sequence})"

    def _entries(self, above: str, through: str, capacity: int, width: int) -> str:
        """Mask of the entries at positions above+1..through."""
        return (
            f"((1 << ({capacity} - {above}) * {width}) - (1 << ({capacity} - {through}) * {width}))"
        )

    def _Slice(self, e: ir.Slice) -> str:
        capacity, width, index = self._sequence(e.type)
        sequence, after, last = self.atom(e.sequence), self._named(e.after), self._named(e.last)
        outside = f"{after} > {last} or {last} > {self.last(sequence, e.sequence.type)}"
        self._undefined_if(outside, e.place, f"{after} = {last} = 0")
        head = f"(({after} << {index} | {last}) << {capacity * width})"
        return f"({head} | ({sequence} & {self._entries(after, last, capacity, width)}))"

    def _Splice(self, e: ir.Splice) -> str:
        capacity, width, _ = self._sequence(e.type)
        sequence, at, window = self.atom(e.sequence), self._named(e.at), self.atom(e.window)
        last = self.writer.local(self.last(window, e.window.type))
        before, end = self.first_before(window, e.window.type), self.last(sequence, e.type)
        outside = f"{at} <= {before} or {at} > {last} or {at} > {end} + 1"
        self._undefined_if(outside, e.place, f"{at} = {last} = 1")
        return self._joined(sequence, f"({at} - 1)", window, last, capacity, width)

    def _joined(
        self, sequence: str, keep: str, window: str, last: str, capacity: int, width: int
    ) -> str:
        """Entries 1..keep of a sequence, then the window's entries up to last."""
        kept = f"({sequence} & {self._entries('0', keep, capacity, width)})"
        added = f"({window} & {self._entries(keep, last, capacity, width)})"
        return f"(({last} << {capacity * width}) | {kept} | {added})"

    def _Extend(self, e: ir.Extend) -> str:
        capacity, width, _ = self._sequence(e.type)
        sequence, window = self.atom(e.sequence), self.atom(e.window)
        keep = self.writer.local(self.last(sequence, e.type))
        last = self.writer.local(f"max({keep}, {self.last(window, e.window.type)})")
        has_gap = f"{self.first_before(window, e.window.type)} > {keep}"
        self._undefined_if(has_gap, e.place, f"{last} = {keep}")
        return self._joined(sequence, keep, window, last, capacity, width)

    def _Part(self, e: ir.Part) -> str:
        capacity, width, _ = self._sequence(e.type)
        sequence, first, last = self.atom(e.sequence), self._named(e.first), self._named(e.last)
        outside = f"{first} == 0 or {first} > {last} + 1 or {last} > {self.last(sequence, e.type)}"
        self._undefined_if(outside, e.place, f"{first}, {last} = 1, 0")
        entries = f"({sequence} & {self._entries(f'({first} - 1)', last, capacity, width)})"
        head = f"(({last} - {first} + 1) << {capacity * width})"
        return f"({head} | ({entries} << ({first} - 1) * {width}))"

    def _Concat(self, e: ir.Concat) -> str:
        capacity, width, _ = self._sequence(e.type)
        left, right = self.atom(e.left), self._named(e.right)
        length = self.writer.local(self.last(left, e.type))
        self.writer.when(f"{length} + {self.last(right, e.type)} > {capacity}", f"{right} = 0")
        # The lengths occupy the bits above the entries, so they add up.
        entries = f"({right} & {(1 << capacity * width) - 1})"
        head = f"(({right} >> {capacity * width}) << {capacity * width})"
        return f"({left} + {head} + ({entries} >> {length} * {width}))"

    def _Neighbour(self, e: ir.Neighbour) -> str:
        name = self._named(e.of)
        if e.by == 1:
            return f"min({name} + 1, {self.layout.greatest(e.type)})"
        self._undefined_if(f"{name} == 0", e.place, f"{name} = 1")
        return f"({name} - 1)"

    def _Shift(self, e: ir.Shift) -> str:
        name = self.writer.local(f"{self.value(e.of)} {e.operator} {self.value(e.by)}")
        if ir.may_pass_end(e, "+"):
            self.writer.line(f"{name} = min({name}, {self.layout.greatest(e.type)})")
        if ir.may_pass_end(e, "-"):
            self._undefined_if(f"{name} < 0", e.place, f"{name} = 0")
        return name

    def _Fits(self, e: ir.Fits) -> str:
        return self.value(in_numbers(e))

    def _Ordinal(self, e: ir.Ordinal) -> str:
        return self.value(e.of)

    def _Arithmetic(self, e: ir.Arithmetic) -> str:
        return f"({self.value(e.left)} {e.operator} {self.value(e.right)})"

    def _Constant(self, e: ir.Constant) -> str:
        return str(self.layout.protocol.context.constants[e.name])

    def _SortSize(self, e: ir.SortSize) -> str:
        return str(self.layout.size(e.of))

    def _Size(self, e: ir.Size) -> str:
        if not isinstance(e.of.type, SetType):
            source = self.atom(e.of)
            return f"({self.last(source, e.of.type)} - {self.first_before(source, e.of.type)})"
        match e.of:
            case ir.SetComprehension(
                element=ir.Name(name=name), binders=(ir.Binder(domain=ir.SetDomain()) as binder,)
            ) if name == binder.name:
                # Count the members that pass, because their set may be too large for a word.
                return self.value(
                    ir.Total(type=e.type, binders=(binder,), body=ir.Const(type=e.type, value=1))
                )
        big = self._big_slot(e.of)
        if big is None:
            return f"count_bits({self.value(e.of)})"
        slot, row = big
        if slot.form == "tail":
            return f"tail_count({self._tail(row)}, {slot.tag})"
        words = range(slot.word, slot.word + slot.words)
        return _joined_by("+", (f"count_bits({row.word(word)})" for word in words))

    def _tail(self, row: Row) -> str:
        """The arguments that give the tail of a row to a function of `runtime.py`."""
        return f"{row.array}, {row.offset} + {self.layout.fixed_words}, {row.tail}"

    def _Extremum(self, e: ir.Extremum) -> str:
        return f"{e.operator}({self.value(e.left)}, {self.value(e.right)})"

    # --- state variables

    def _Read(self, e: ir.Read) -> str:
        slot, row = self.layout.slots[e.variable], self.row(e)
        if slot.form != "fields":
            raise NotCompilable(
                f"{short_path(str(e.place))}: `{e.variable}` has too many possible members for the "
                "native engine to use it as a value"
            )
        if slot.variable.keys and not e.keys:
            return self._whole_map(row, slot)
        return _value_of(self.entry(row, slot, [self.value(k) for k in e.keys]), e.type)

    _ReadBefore = _Read

    def _whole_map(self, row: Row, slot: Slot) -> str:
        """The code of a map variable as one value.

        Raises NotCompilable if it does not fit in a word.
        """
        assert isinstance(slot.variable.type, MapType)
        self.layout.width(slot.variable.type)
        entries = []
        for number, (target, _) in enumerate(self.layout.parts(slot.variable.type)):
            word, shift = self.layout.position(slot, number)
            entries.append(f"({bits(row.word(word), shift, slot.width)} << {target})")
        return _joined_by("|", entries)

    def row(self, e: ir.Read) -> Row:
        """The row that a read refers to."""
        if e.primed:
            assert self.after is not None
            return self.after
        return self.before if isinstance(e, ReadBefore) else self.now

    def entry(self, row: Row, slot: Slot, keys: list[str]) -> str:
        """Source of the code in an entry of a map variable, or in a plain variable."""
        word, shift = self.place_of(keys, slot)
        return bits(row.word(word), shift, slot.width)

    def place_of(self, keys: list[str], slot: Slot) -> tuple[str, str | int]:
        """The source of the word and the lowest bit of a map's entry, or of a plain variable."""
        index = self.index(keys, slot.variable.keys)
        if not slot.per_word:
            shift = slot.shift if index == "0" else f"({slot.shift} + {index} * {slot.width})"
            return str(slot.word), shift
        name = self.writer.local(index)
        word = f"{slot.word} + {name} // {slot.per_word}"
        return word, f"({name} % {slot.per_word} * {slot.width})"

    def index(self, keys: list[str], types: tuple[KeyType, ...]) -> str:
        """Source of the number of a map's entry, counted from 0."""
        index = "0"
        for key, type_ in zip(keys, types, strict=True):
            index = key if index == "0" else f"({index} * {self.layout.size(type_)} + {key})"
        return index

    # --- sets

    def _big_slot(self, e: ir.Expr) -> tuple[Slot, Row] | None:
        """The slot and the row of a set variable that needs more than one word, or else None."""
        if isinstance(e, ir.Read) and not e.keys and self.layout.slots[e.variable].form != "fields":
            return self.layout.slots[e.variable], self.row(e)
        return None

    def rank(self, type_: Type, code: str) -> str:
        """Source of the rank of a code."""
        match type_:
            case OptionType(of=of):
                if self.layout.values(of) == self.layout.greatest(of) + 1:
                    return code
                return f"(0 if {code} == 0 else 1 + {self.rank(of, f'({code} - 1)')})"
            case RecordType() | MapType():
                rank = "0"
                for shift, t in self.layout.parts(type_):
                    digit = self.rank(t, bits(code, shift, self.layout.width(t)))
                    rank = f"({rank} * {self.layout.values(t)} + {digit})"
                return rank
            case _:
                return code

    def unrank(self, type_: Type, rank: str) -> str:
        """Source of the code with a rank."""
        layout, is_compound = self.layout, isinstance(type_, (OptionType, RecordType, MapType))
        if not is_compound or layout.greatest(type_) + 1 == layout.values(type_):
            return rank
        codes = [layout.unrank(type_, r) for r in range(layout.values(type_))]
        table = self.writer.table(f"CODES_{identifier(type_)}", codes)
        return f"{table}[{rank}]"

    def _Member(self, e: ir.Member) -> str:
        return self.contains(e.set, self._named(e.element))

    def contains(self, members: ir.Expr, element: str) -> str:
        """Source of the test whether a set has the element with this code."""
        assert isinstance(members.type, SetType)
        if isinstance(members, ir.SetExpr) and not members.elements:
            return "False"
        if isinstance(members, ir.SetOperation) and self._over_big(members):
            junction = {"|": "or", "&": "and", "-": "and not"}[members.operator]
            sides = (self.contains(side, element) for side in (members.left, members.right))
            return _joined_by(junction, sides)
        big = self._big_slot(members)
        if big is None:
            return f"(({self.value(members)} >> {self.rank(members.type.of, element)}) & 1 != 0)"
        slot, row = big
        if slot.form == "tail":
            return f"tail_has({self._tail(row)}, {self.tagged(slot, element)})"
        rank = self.writer.local(self.rank(slot.member, element))
        word = row.word(f"{slot.word} + {rank} // {WORD_BITS}")
        return f"(({word} >> ({rank} % {WORD_BITS})) & 1 != 0)"

    def _over_big(self, e: ir.SetOperation) -> bool:
        return any(
            self._big_slot(x) is not None or (isinstance(x, ir.SetOperation) and self._over_big(x))
            for x in (e.left, e.right)
        )

    @staticmethod
    def tagged(slot: Slot, code: str) -> str:
        """The word of the tail for a member's code."""
        return f"({slot.tag << TAG_SHIFT} | {code})"

    def _SetExpr(self, e: ir.SetExpr) -> str:
        assert isinstance(e.type, SetType)
        if not e.elements:
            return "0"
        self.layout.width(e.type)
        masks = [f"(1 << {self.rank(e.type.of, self._named(x))})" for x in e.elements]
        return _joined_by("|", masks)

    def _SetOperation(self, e: ir.SetOperation) -> str:
        left, right = self.value(e.left), self.value(e.right)
        return f"({left} & ~{right})" if e.operator == "-" else f"({left} {e.operator} {right})"

    def _IsQuorum(self, e: ir.IsQuorum) -> str:
        masks = self.quorum_masks(e.quorums)
        wins = [int(any(q & ~m == 0 for q in masks)) for m in range(1 << self.layout.size(e.sort))]
        table = self.writer.table(f"WINS_{e.quorums.cls.__name__}", wins)
        return f"({table}[{self.value(e.members)}] != 0)"

    def _IsMajority(self, e: ir.IsMajority) -> str:
        members, of = self.atom(e.members), self.atom(e.of)
        return f"(2 * count_bits({members} & {of}) > count_bits({of}))"

    def quorum_masks(self, quorums: ir.QuorumDomain) -> list[int]:
        """Some minimal quorums as masks."""
        system = self.layout.protocol.context.quorums[quorums.cls]
        return [sum(1 << i for i in q) for q in system(self.layout.size(quorums.sort))]


def _joined_by(operator: str, operands: Iterable[str]) -> str:
    return "(" + f" {operator} ".join(operands) + ")"


def _value_of(code: str, type_: Type) -> str:
    """Source of a code as `Values.value` gives it: a truth value becomes a bool."""
    return f"({code} != 0)" if type_ == BOOL else code
