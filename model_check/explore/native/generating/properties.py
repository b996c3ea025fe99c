"""Writes the functions that evaluate properties."""

from ionian.language import ir
from ionian.language.types import SetType
from ionian.model_check.explore.native.generating.actions import BEFORE, NEXT, define
from ionian.model_check.explore.native.generating.emitter import Row, Writer
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.ranges import check_ranges

WELL_TYPED = f"well_typed({BEFORE.parameters})"
"""The call of the function that `write_type_invariant` writes."""


def write_property(writer: Writer, p: ir.Property, state: Row = BEFORE) -> str:
    """Write the function of a property of states or of steps. Returns its call on `state`."""
    check_ranges(writer.layout, [p])
    define(writer, call_of(p))
    writer.line(f"return {Translator(writer, BEFORE, NEXT).value(p.body)}")
    return call_of(p, state)


def write_type_invariant(writer: Writer) -> None:
    """Check that every code is within its type's range.

    The bits of a code can hold larger numbers.
    """
    define(writer, WELL_TYPED)
    for slot in writer.layout.slots.values():
        if slot.form != "fields" or isinstance(slot.variable.value_type, SetType):
            continue
        greatest = writer.layout.greatest(slot.variable.value_type)
        if greatest == (1 << slot.width) - 1:
            continue
        for i in range(slot.count):
            word, shift = writer.layout.position(slot, i)
            writer.when(
                f"(S[o + {word}] >> {shift}) & {(1 << slot.width) - 1} > {greatest}",
                "return False",
            )
    writer.line("return True")


def call_of(p: ir.Property, state: Row = BEFORE) -> str:
    """The call of a property's function. That on `BEFORE` is also its head."""
    return f"{p.kind}_{p.name}({state.parameters}, {'C, c, m, ' * p.on_step}notes)"
