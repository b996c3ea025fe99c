"""Decides whether to show the lemmas that a run breaks. Imports Z3 only if there are lemmas."""

from typing import TYPE_CHECKING

from rich.console import Console

from ionian.language.unedited import is_unedited
from ionian.model_check.recovery.result import STUCK
from ionian.model_check.shared.running.trace import Trace, shipped_name
from ionian.page_paths import with_paths
from ionian.proofs import SHIPPED
from ionian.report.shared.printing import put
from ionian.spec.language import IonianError, Protocol

if TYPE_CHECKING:
    from ionian.model_check.explain_proofs.broken_lemmas import BrokenLemmas


def print_lemmas_along(out: Console, trace: Trace | None, asked: bool | None = None) -> None:
    """Print the lemmas that a run breaks, if the user has `asked` or if they add information."""
    if trace is None or trace.origin.protocol is None or asked is False:
        return
    spec = type(trace.origin.protocol)
    is_about_safety = trace.loop is None and trace.violates != STUCK
    if not asked and (is_unedited(spec.ir.place.file) or not is_about_safety):
        return
    try:
        found = _along(spec, trace)
    except IonianError as error:  # the verdict remains valid, whatever is wrong with the proof
        if asked:
            put(out, f"cannot show the broken lemmas: {error}", 0, style="yellow")
        return
    from ionian.report.counterexamples import broken_lemmas as report  # noqa: PLC0415  # imports Z3

    if asked or any(breakage.lemma != trace.violates for breakage in found.broken):
        report.print_broken_lemmas(out, found)
        report.print_first_broken_lemma(out, found)


def _along(spec: type[Protocol], trace: Trace) -> BrokenLemmas:
    """Raises IonianError if there are no lemmas for this run."""
    may_inherit = any(shipped_name(base) in SHIPPED for base in spec.__mro__)
    if not may_inherit and not any(stated.topic for stated in spec.ir.properties):
        raise IonianError(
            f"{spec.ir.name} has no lemmas; "
            f"{with_paths('docs/how-to/prove-a-spec.md')} shows how to add some"
        )
    from ionian.shipped_proofs.inherited import broken_lemmas_along  # noqa: PLC0415  # imports Z3

    found = broken_lemmas_along(trace)
    if found is None:
        raise IonianError("the lemmas do not fit this run; `ionian prove` may say why")
    return found
