"""Reports a spec that is nested too deeply for a translation."""

import traceback
from collections.abc import Iterator
from contextlib import contextmanager

from ionian.language import ir
from ionian.language.introspection.deep_syntax import SURELY_FITS
from ionian.spec.language import Protocol, SpecError


@contextmanager
def blaming_nesting(protocol: ir.ProtocolIR) -> Iterator[None]:
    """On a stack overflow, raise SpecError at the most deeply nested action or property."""
    try:
        yield
    except RecursionError:
        if (error := _blame(protocol, ", or use `ionian check`")) is None:
            raise
        raise error from None


def nesting_behind(overflow: RecursionError) -> SpecError | None:
    """The same error for any command, if a deeply nested spec was on the stack."""
    for frame, _ in traceback.walk_tb(overflow.__traceback__):
        for value in frame.f_locals.values():
            spec = value.ir if isinstance(value, Protocol) else value
            if isinstance(spec, ir.ProtocolIR):
                return _blame(spec, "")
    return None


def _blame(protocol: ir.ProtocolIR, other_fix: str) -> SpecError | None:
    parts: list[ir.Action | ir.Property] = [protocol.init, *protocol.actions, *protocol.properties]
    deepest = max(parts, key=_depth)
    if _depth(deepest) <= SURELY_FITS:
        return None
    return deepest.place.error(
        f"`{deepest.name}` and its helpers are nested {_depth(deepest)} deep, "
        "probably too deep for this command; "
        f"shorten the longest expression or chain of `elif`{other_fix}"
    )


def _depth(node: object) -> int:
    depth, level = 0, [node]
    while level:
        below = [part for each in level for part in ir.children(each)]
        below += [each.helper.body for each in level if isinstance(each, ir.Call)]
        below += [s for each in level if isinstance(each, ir.Perform) for s in each.procedure.body]
        depth, level = depth + 1, [*{id(part): part for part in below}.values()]
    return depth
