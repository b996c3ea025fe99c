"""The error for a construct that has no first-order form."""

from collections.abc import Sequence

from ionian.language import ir
from ionian.language.source import text_at
from ionian.spec.language import SpecError


def refusal(place: ir.Place, what: str, instead: str) -> SpecError:
    """The error with the source text at a place, and what to write instead."""
    text = f": `{found}`" if (found := text_at(place)) else ""
    return place.error(f"`prove` cannot translate {what} for clusters of any size{text}; {instead}")


def raise_together(refusals: Sequence[SpecError]) -> None:
    """Raise one SpecError that lists some refusals, if there are any."""
    if refusals:
        # The inventory keeps its errors, and `SpecError.of` would change the first.
        error = SpecError.of(SpecError(e.message, e.file, e.line, e.column) for e in refusals)
        error.args = (f"{error}\n`ionian bmc` and `ionian check` support this in a fixed scope",)
        raise error
