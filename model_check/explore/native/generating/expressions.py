"""Translates IR expressions to Python source over codes.

`values.py` has those without binders; here binders become loops.
"""

import copy
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager

from ionian.language import ir
from ionian.language.types import BOOL, BoolType, RecordType, SetType, Type
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.generating.emitter import bits, identifier
from ionian.model_check.explore.native.generating.layout import WORD_BITS
from ionian.model_check.explore.native.generating.ranges import beyond_scope
from ionian.model_check.explore.native.generating.rewrites import (
    ByField,
    as_quorum_test,
    by_field,
    negation,
)
from ionian.model_check.explore.native.generating.values import Values

_MAX_VOTERS = 8
"""With more voters, a table of all their subsets takes too long to build."""
type _Loop = Callable[[str], AbstractContextManager[None]]
"""Opens a loop with a head: `Writer.loop` within an action's body, `Writer.block` for its
parameters.
"""


class Translator(Values):
    """Translates all expressions."""

    def _Call(self, e: ir.Call) -> str:
        arguments = [self.atom(a) for a in e.arguments]
        inner = copy.copy(self)
        inner.now = self.after if e.primed and self.after else self.now
        inner.names = {p: a for (p, _), a in zip(e.helper.parameters, arguments, strict=True)}
        return inner.value(e.helper.body)

    def _SetComprehension(self, e: ir.SetComprehension) -> str:
        assert isinstance(e.type, SetType)
        self.layout.width(e.type)
        name = self.writer.local("0", "set")
        with self.over(e.binders):
            self.writer.line(f"{name} |= 1 << {self.rank(e.type.of, self._named(e.element))}")
        return name

    def _MapComprehension(self, e: ir.MapComprehension) -> str:
        name = self.writer.local("0", "map")
        # The binders iterate over the keys in order. The first entry gets the highest bits.
        with self.over(e.binders):
            self.writer.line(
                f"{name} = {name} << {self.layout.width(e.value.type)} | {self.code(e.value)}"
            )
        return name

    # --- quantifiers

    def _Quantifier(self, e: ir.Quantifier) -> str:
        if (test := as_quorum_test(e)) and self.layout.size(test.sort) <= _MAX_VOTERS:
            return self.value(test)
        if e.operator == "all":
            # As "not any not": so there is only one form to translate and to make fast.
            negated = ir.Quantifier(
                type=BOOL, operator="any", binders=e.binders, body=negation(e.body), place=e.place
            )
            return f"(not {self._Quantifier(negated)})"
        is_simple = len(e.binders) == 1 and self._in_masks(e.binders[0].domain)
        tests = by_field(e.binders[0], e.body) if is_simple else None
        # The tables have no row for an element beyond the scope.
        if tests and not any(beyond_scope(self.layout, wanted) for _, wanted in tests.given):
            return self._any_by_field(tests)
        name = self.writer.local("False", "b")
        with self.over(e.binders, name):
            self.writer.when(self.value(e.body), f"{name} = True", "break")
        return name

    def _in_masks(self, domain: ir.Domain) -> bool:
        """Whether a domain is a set variable that is stored as bit masks."""
        return (
            isinstance(domain, ir.SetDomain)
            and isinstance(domain.set, ir.Read)
            and self.layout.slots[domain.set.variable].form != "tail"
        )

    def _any_by_field(self, tests: ByField) -> str:
        """Translate `any` over a set of records, some of whose fields are given.

        Masks select the members with these fields.
        """
        binder = tests.binder
        assert (
            isinstance(binder.domain, ir.SetDomain)
            and isinstance(binder.domain.set, ir.Read)
            and isinstance(binder.type, RecordType)
        )
        slot, row = self.layout.slots[binder.domain.set.variable], self.row(binder.domain.set)
        words = slot.words if slot.form == "bits" else 1
        picks = []
        for name, wanted in tests.given:
            _, field_type = self.layout.field_shift(binder.type, name)
            rank = self.writer.local(self.rank(field_type, self._named(wanted)))
            picks.append((self._field_masks(binder.type, name, words), rank))
        masks = []
        for word in range(words):
            is_large = slot.form == "bits"
            source = row.word(slot.word + word) if is_large else self.value(binder.domain.set)
            selected = (f"{table}[{rank} * {words} + {word}]" for table, rank in picks)
            masks.append(" & ".join([source, *selected]))
        if not tests.rest:
            return "(" + " or ".join(f"({mask}) != 0" for mask in masks) + ")"
        return self._any_of_masks(binder, masks, tests.rest)

    def _any_of_masks(self, binder: ir.Binder, masks: list[str], rest: tuple[ir.Expr, ...]) -> str:
        """Whether a member in the masks passes the remaining tests."""
        passes = self.writer.local("False", "b")
        local = self.names[binder.name] = self.writer.fresh(f"{binder.name}_")
        test = ir.Junction(type=BOOL, operator="and", operands=rest) if rest[1:] else rest[0]
        for word, source in enumerate(masks):
            mask = self.writer.local(f"0 if {passes} else {source}" if word else source, "mask")
            with self.writer.loop(f"while {mask} != 0:"):
                self._next_member(binder.type, local, mask, word * WORD_BITS)
                self.writer.when(self.value(test), f"{passes} = True", "break")
        return passes

    def _next_member(self, of: Type, local: str, mask: str, offset: int | str) -> None:
        """Remove the lowest member from a mask, and assign it to a local."""
        self.writer.line(f"{local} = lowest_bit({mask}){f' + {offset}' if offset else ''}")
        self.writer.line(f"{mask} &= {mask} - 1")
        if self.unrank(of, local) != local:
            self.writer.line(f"{local} = {self.unrank(of, local)}")

    def _field_masks(self, type_: RecordType, field: str, words: int) -> str:
        """The table whose row r holds the masks of all records with rank r in a field."""
        shift, field_type = self.layout.field_shift(type_, field)
        count, members = self.layout.values(field_type), self.layout.values(type_)
        name = f"WITH_{identifier(type_)}_{field}"
        if (type_, field) not in self.writer.field_masks:
            rows = [0] * (count * words)
            for member in range(members):
                code = self.layout.unrank(type_, member) >> shift
                rank = self.layout.rank(field_type, code & (1 << self.layout.width(field_type)) - 1)
                rows[rank * words + member // WORD_BITS] |= 1 << member % WORD_BITS
            self.writer.field_masks[type_, field] = self.writer.table(name, rows)
        return self.writer.field_masks[type_, field]

    def _First(self, e: ir.First) -> str:
        name = self.writer.local("0", "first")
        with self.over((e.binder,)):
            self.writer.line(f"{name} = 1 + {self.names[e.binder.name]}")
            self.writer.line("break")
        return name

    def _Total(self, e: ir.Total) -> str:
        name = self.writer.local("0", "total")
        with self.over(e.binders):
            self.writer.line(f"{name} += {self.value(e.body)}")
        return name

    def _ExtremumOver(self, e: ir.ExtremumOver) -> str:
        name, there = self.writer.local("0", "best"), self.writer.local("False", "b")
        with self.over(e.binders):
            value = self.atom(e.body)
            self.writer.line(f"{name} = {e.operator}({name}, {value}) if {there} else {value}")
            self.writer.line(f"{there} = True")
        self._undefined_if(f"not {there}", e.place, "pass")
        return name

    @contextmanager
    def over(self, binders: tuple[ir.Binder, ...], stop: str = "") -> Iterator[None]:
        """Write loops over binders around the body.

        The outer loops end as soon as `stop` is true.
        """
        if not binders:
            yield
            return
        with self.each(binders[0], self.writer.loop):
            for test in binders[0].filters:
                self.writer.when(f"not {self.value(test)}", "continue")
            with self.over(binders[1:], stop):
                yield
            if stop and binders[1:]:
                self.writer.when(stop, "break")

    @contextmanager
    def each(self, binder: ir.Binder, loop: _Loop) -> Iterator[None]:
        """Write a loop over a binder's domain around the body, in which its name is bound."""
        local = self.writer.fresh(f"{binder.name}_")
        self.names[binder.name] = f"({local} != 0)" if isinstance(binder.type, BoolType) else local
        if isinstance(binder.domain, ir.SetDomain):
            yield from self._each_member(local, binder.type, binder.domain.set, loop)
            return
        with loop(f"for {local} in range({self.range_of(binder.domain)}):"):
            if self.writer.may_stop:
                self.writer.when("volatile_read(notes, UNDEFINED) == STOPPED", "break")
            if isinstance(binder.domain, ir.QuorumDomain):
                table = self.writer.table(
                    f"QUORUMS_{binder.domain.cls.__name__}", self.quorum_masks(binder.domain)
                )
                self.writer.line(f"{local} = {table}[{local}]")
            yield

    def range_of(self, domain: ir.Domain) -> int | str:
        """The number of a domain's elements.

        For positions, it is the source of both ends of their range.
        """
        match domain:
            case ir.SortDomain(type=type_):
                return self.layout.size(type_)
            case ir.QuorumDomain():
                return len(self.quorum_masks(domain))
            case ir.SubsetDomain(sort=sort):
                return 1 << self.layout.size(sort)
            case ir.IndexDomain(sequence=sequence):
                source = self.atom(sequence)
                before = self.first_before(source, sequence.type)
                return f"{before} + 1, {self.last(source, sequence.type)} + 1"
            case _:
                raise AssertionError(domain)

    def _each_member(self, local: str, of: Type, members: ir.Expr, loop: _Loop) -> Iterator[None]:
        """The part of `each` for a set: in one word, in the tail, or in several words."""
        big = self._big_slot(members)
        if big is None:
            mask = self.writer.local(self.value(members), "mask")
            with loop(f"while {mask} != 0:"):
                self._next_member(of, local, mask, 0)
                yield
            return
        (slot, row), fixed = big, self.layout.fixed_words
        if slot.form == "tail":
            with loop(f"for {local} in range({fixed}, {fixed} + {row.tail}):"):
                word = row.word(local)
                if len(self.layout.tagged) > 1:
                    self.writer.when(f"{word} >> {TAG_SHIFT} != {slot.tag}", "continue")
                self.writer.line(f"{local} = {bits(word, 0, TAG_SHIFT)}")
                yield
            return
        word, mask = self.writer.local("0", "w"), self.writer.local(row.word(slot.word), "mask")
        with loop("while True:"):
            with self.writer.block(f"while {mask} == 0 and {word} < {slot.words - 1}:"):
                self.writer.line(f"{word} += 1")
                self.writer.line(f"{mask} = {row.array}[{row.offset} + {slot.word} + {word}]")
            self.writer.when(f"{mask} == 0", "break")
            self._next_member(of, local, mask, f"{word} * {WORD_BITS}")
            yield
