"""Selects the temporal properties to check. Every command imports this, so it avoids NumPy."""

from ionian.language import ir
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.shared.running.fairness import Fairness
from ionian.spec.language import IonianError, Protocol


def temporal(protocol: Protocol) -> tuple[ir.Property, ...]:
    """The temporal properties of a protocol."""
    return tuple(p for p in protocol.ir.properties if p.kind in ir.TEMPORAL)


def wanted(protocol: Protocol, options: Options) -> tuple[str, ...]:
    """The temporal properties to check.

    None if the search is reduced or bounded. Raises IonianError if one was asked for by name
    nevertheless.
    """
    names = tuple(
        p.name
        for p in temporal(protocol)
        if options.properties is None or p.name in options.properties
    )
    Fairness(protocol, options.unfair)  # raises its errors before a long search
    conflicts = {
        "--symmetry": options.symmetry,
        "--eager": options.eager,
        "--max-depth": options.max_depth is not None,
        "--constraint": bool(options.constraints),
        "--from": options.start is not None,
    }
    found = [option for option, used in conflicts.items() if used]
    is_named = bool(names) and options.properties is not None
    defaults = [name for name in sorted(protocol.default_reductions) if f"--{name}" in found]
    if defaults and names and (is_named or options.unfair):
        flags = " ".join(f"--no-{name}" for name in defaults)
        raise IonianError(
            f"`{names[0]}` is a liveness property, and the spec's default reductions could hide "
            f"a violation. Add {flags}."
        )
    if found and is_named:
        raise IonianError(
            f"`{names[0]}` is a liveness property, and {found[0]} could hide a violation. "
            f"Leave {found[0]} out."
        )
    if options.unfair and (found or not names):
        raise IonianError(
            "--unfair affects only liveness, which this search does not check. "
            f"Leave {found[0] if names else '--unfair'} out."
        )
    return () if found else names
