"""Says which lines share a collection, change it and read it, and what to write instead."""

import linecache

from ionian.language import ir
from ionian.language.errors import SpecError, SpecWarning, shown_place
from ionian.language.parsing.sharing.heap import Conflict


def error_for(conflict: Conflict) -> SpecError:
    """The refusal of a change in place. It ends with the lines concerned."""
    change, read, shared = conflict.missed.change, conflict.read_as, conflict.sharing.place
    place = read.place if read else change.place
    changed_in = _line(change.place, place)
    instead = f"write `{change.instead}` in {changed_in}"
    if read and read.is_iterated:
        found = f"{changed_in} may change `{read.name}` in place while this `for` iterates over it"
        instead = f"iterate over `list({read.name})`"
    elif read:
        found = (
            f"`{read.name}` may share a collection with `{change.target}`, "
            f"and is read after {changed_in} has changed that in place"
        )
        instead = f"to keep the old value, {_copy(conflict, place)}, or {instead}"
        again = f"compute `{read.name}` again after {changed_in}"
        if _text(conflict.binding.place).endswith(f"= {change.target}"):
            again = f"read `{change.target}` again"
        instead += f"; for the new value, {again}"
    else:
        found = f"in Python, this change of `{change.target}` may also change {_other(conflict)}"
        if change.of_name:
            instead = "change the variable itself"
        instead = f"{_copy(conflict, place)}, or {instead}"
    lines = dict.fromkeys((p.file, p.line) for p in (shared, change.place, place) if p.line)
    shown = (f"\n  {shown_place(*at)}: {linecache.getline(*at).strip()}" for at in lines)
    return place.error(f"{found}; {instead}{''.join(shown)}")


def warning_for(conflict: Conflict) -> SpecWarning:
    """The warning where the language keeps two values apart that Python's collections share."""
    change, read = conflict.missed.change, conflict.read_as
    if conflict.is_later:
        place = conflict.sharing.place
        found = (
            f"`{change.target}` and {_other(conflict)} get separate values here, but in Python "
            f"they may share one, and {_line(change.place, place)} would change both"
        )
        return SpecWarning(found, _copy(conflict, place), place.file, place.line)
    place, other = change.place, _other(conflict)
    if read and not change.operator:
        found = (
            f"if `{change.target}` is `{read.name}`, Python cannot continue the `for` in "
            f"{_line(read.place, place)}"
        )
        return SpecWarning(found, f"iterate over `list({read.name})`", place.file, place.line)
    if read:
        other = f"`{read.name}` in {_line(read.place, place)}"
    found = (
        f"`{change.operator}` makes a new value, so {other} keeps the old one, "
        "whereas Python changes a set or a list in place"
    )
    return SpecWarning(found, f"write `{change.instead}`", place.file, place.line)


def _other(conflict: Conflict) -> str:
    is_same = conflict.missed.change.target.partition("[")[0] == conflict.keeper
    if not conflict.keeper:
        return "another value"
    return f"another part of `{conflict.keeper}`" if is_same else f"`{conflict.keeper}`"


def _copy(conflict: Conflict, seen_from: ir.Place) -> str:
    """Where and how to make the copy that separates the two holders."""
    text, line = _text(conflict.sharing.place), _line(conflict.sharing.place, seen_from)
    if "fromkeys" in text:
        return f"write a comprehension in {line}"
    if text.startswith("for ") and (".items()" in text or ".values()" in text):
        return f"iterate over the keys in {line}, and name a .copy() of each entry"
    if not conflict.sharing.is_nested:
        return f"call .copy() in {line}"
    if conflict.missed.through == conflict.binding:  # a deep copy keeps the sharing within a value
        return f"call .copy() on each collection that {line} puts into the new value"
    return f"call copy.deepcopy(...) in {line}"


def _text(place: ir.Place) -> str:
    return linecache.getline(place.file, place.line).partition("#")[0].strip()


def _line(place: ir.Place, seen_from: ir.Place) -> str:
    is_near = place.file == seen_from.file
    return f"line {place.line}" if is_near else shown_place(place.file, place.line)
