"""Writes the functions that evaluate properties."""

from ionian.language import ir
from ionian.language.types import SetType
from ionian.model_check.explore.native.generating.actions import BEFORE, NEXT, define
from ionian.model_check.explore.native.generating.emitter import Writer
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.ranges import check_ranges


def write_property(writer: Writer, p: ir.Property) -> str:
    """Write the function of a property of states or of steps. Returns its call."""
    check_ranges(writer.layout, [p])
    define(writer, call_of(p))
    writer.line(f"return {Translator(writer, BEFORE, NEXT).value(p.body)}")
    return call_of(p)


def write_type_invariant(writer: Writer) -> None:
    """Check that every code is within its type's range.

    The bits of a code can hold larger numbers.
    """
    define(writer, "well_typed(S, o, n)")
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


def call_of(p: ir.Property) -> str:
    """The call of a property's function, which is also its head."""
    return f"{p.kind}_{p.name}(S, o, n, {'C, c, m, ' * p.on_step}notes)"
