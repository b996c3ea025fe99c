"""A proof without counting facts leaves out the parts of its spec that it could never prove."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from model_check.prove.counting import monotonicity
from spec.language import Protocol
from spec.language.protocol import refresh
from spec.language.switches import with_switches


def provable_part(load: Callable[[], type[Protocol]]) -> type[Protocol]:
    """The protocol, with all switches off if they bring quorums about which it states no fact."""
    spec = load()
    refresh(spec)
    if not spec.ir.switches or spec.ir.counting_facts or not monotonicity(spec.ir):
        return spec
    names = [name for name, _ in spec.ir.switches]
    off = replace(with_switches(spec.ir, ()), switches=())
    if monotonicity(off):
        return spec
    left_out = f"{', '.join(names)} (switched off: the proof has no counting_facts)"
    attributes = {
        "__module__": spec.__module__,
        "ir": off,
        "leaves_out": ", ".join(filter(None, [spec.leaves_out, left_out])),
    }
    return type(spec.__name__, (spec,), attributes | dict.fromkeys(names, False))
