"""Reports a spec that is nested too deeply for a translation."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from ionian.spec.language import ir

_SURELY_FITS = 60
"""A stack overflow on a spec that is no deeper than this is a bug in Ionian."""


@contextmanager
def blaming_nesting(protocol: ir.ProtocolIR) -> Iterator[None]:
    """On a stack overflow, raise SpecError at the most deeply nested action or property."""
    try:
        yield
    except RecursionError:
        parts: list[ir.Action | ir.Property]
        parts = [protocol.init, *protocol.actions, *protocol.properties]
        deepest = max(parts, key=_depth)
        if _depth(deepest) <= _SURELY_FITS:
            raise
        raise deepest.place.error(
            f"`{deepest.name}` and its helpers are nested {_depth(deepest)} deep, "
            "probably too deep for this command; "
            "shorten the longest chain of `elif`, or use `ionian check`"
        ) from None


def _depth(node: object) -> int:
    depth, level = 0, [node]
    while level:
        below = [part for each in level for part in ir.children(each)]
        below += [each.helper.body for each in level if isinstance(each, ir.Call)]
        below += [s for each in level if isinstance(each, ir.Perform) for s in each.procedure.body]
        depth, level = depth + 1, [*{id(part): part for part in below}.values()]
    return depth
