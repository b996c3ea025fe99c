"""Reports how CPython has cross-checked a solver's result, and any violation that it found."""

from rich.console import Console

from ionian.model_check.cross_check import CrossCheck, Refutation, Searched
from ionian.model_check.shared.words.wording import counted
from ionian.report.counterexamples.counterexample import (
    print_counterexample,
    print_images,
    print_trace,
)
from ionian.report.shared.printing import print_origin, put

MISSED = "CPython found this run and the solver did not; please report it as a bug in Ionian"


def print_cross_check(out: Console, found: CrossCheck | None, stats: bool = False) -> None:
    """Print what CPython searched without a violation. `stats` adds a line for each scope."""
    if found is None or found.refutation is not None or not found.states:
        return
    scopes = [each for each in found.searched if each.states]
    where = f" of {len(scopes)} small scopes" if len(scopes) > 1 else ""
    put(out, f"cross-check: no violation in {_extent(scopes, where)}", 0, style="dim")
    if stats and len(found.searched) > 1:
        for each in found.searched:
            sizes = " ".join(f"{name}={size}" for name, size in each.scope.items())
            put(out, f"{sizes}: {_extent([each]) if each.states else 'no initial state'}", 2)


def _extent(scopes: list[Searched], where: str = "") -> str:
    states = sum(each.states for each in scopes)
    every = "all " if states > 1 and all(each.complete for each in scopes) else ""
    depth = counted(max(each.depth for each in scopes), "step")
    return f"{every}{counted(states, 'state')}{where}, up to {depth} deep"


def print_refutation(out: Console, found: Refutation) -> None:
    """Print the scope and the run that refute a proof."""
    out.print()
    print_origin(out, found.trace.origin)
    if found.explanation is not None:
        print_counterexample(out, found.trace, found.explanation)
        return
    print_trace(out, found.trace)
    out.print()
    print_images(out, "the abstract protocol", found.trace, found.images)


def refuted(found: Refutation, why: str = MISSED, sizes: str = "") -> str:
    """The meaning of the verdict VIOLATED."""
    when = f"after {counted(len(found.trace.steps), 'step')} {sizes}".rstrip()
    return f"{found.trace.violates} {when}; {why}"
