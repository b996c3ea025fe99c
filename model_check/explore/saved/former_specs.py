"""Reads a spec as earlier releases did, so that their saved searches resume.

A folder's digests and reductions depend on the spec's IR, so the search continues with the former
one. That differs in two ways:

- Up to 0.10.0, some witnesses had other bodies (`former_witnesses.py`). A variant may call one
  through `super()`, so the whole class is parsed again.
- In 0.10.0, the entries of most lists *tied* in `next`, `min` and `max`, like the members of a set.
  To continue so is sound: tied entries must agree, so any of them equals the first.
"""

import functools
import zlib
from types import FunctionType

from ionian.language.introspection.functions import Definition, find_tree
from ionian.language.introspection.members import SUBSTITUTES
from ionian.language.introspection.parse_record import (
    Reading,
    parser_lock,
    reading_of,
    until_read_again,
)
from ionian.language.parsing.orders import TIES_IN_LISTS
from ionian.language.parsing.parser import read_protocol
from ionian.model_check.explore.saved.former_witnesses import CORRECTIONS
from ionian.model_check.shared.running.history import class_without_history
from ionian.spec.language import Protocol, SpecError


def former_spec(spec: type[Protocol], *, with_ties: bool = False) -> type[Protocol]:
    """The class as an earlier release has read it. It is the same class if nothing differs."""
    written: type[Protocol] = next(base for base in spec.__mro__ if "__reading__" in vars(base))
    former = _former_class(written, with_ties)  # type: ignore[arg-type]  # classes are hashable
    if former is written:
        return spec
    # The target of a refinement mapping lacks its optional parts.
    return former if spec.ir.switches == written.ir.switches else former._without_parts()


def former_functions(spec: type[Protocol]) -> dict[FunctionType, FunctionType]:
    """The former function for each corrected witness of a class and its bases."""
    found = {}
    for method in reading_of(spec).definitions():
        present = method.function
        correction = CORRECTIONS.get(present.__qualname__)
        if correction and _checksum(method) in (correction.checksum, *correction.earlier_checksums):
            found[present] = FunctionType(correction.former.__code__, present.__globals__)
    return found


def _checksum(method: Definition) -> int:
    """Of the lines of the method's last statement, which is all that these witnesses have."""
    last = (find_tree(method.code, method.text) or method.tree).body[-1]
    lines = method.text.splitlines()[last.lineno - 1 : last.end_lineno]
    return zlib.crc32("".join(lines).encode())


@until_read_again
@functools.lru_cache(maxsize=16)
def _former_class(spec: type[Protocol], with_ties: bool) -> type[Protocol]:
    is_corrected = bool(former_functions(spec))
    if not is_corrected and not with_ties:
        return spec
    try:
        reading = _read(spec, with_ties)
    except SpecError:
        return spec  # no earlier release has accepted it, so none has saved a search
    members = {"__module__": spec.__module__, "ir": reading.ir}
    if not is_corrected:
        return spec if reading.ir == spec.ir else type(spec.__name__, (spec,), members)
    notes = type(spec.__name__, (), {"__reading__": reading, "__copy_of__": spec})
    parsed = type(spec.__name__, (notes, spec), members)
    # This compiles the methods of that reading, so that CPython audits the search with them.
    return class_without_history(parsed, reading.ir, ())


def _read(spec: type[Protocol], with_ties: bool) -> Reading:
    ties = TIES_IN_LISTS.set(with_ties)
    substitutes = SUBSTITUTES.set(former_functions(spec))
    try:
        with parser_lock:
            return read_protocol(spec, Protocol)
    finally:
        SUBSTITUTES.reset(substitutes)
        TIES_IN_LISTS.reset(ties)
