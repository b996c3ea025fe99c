"""Decides whether to show the lemmas that a run breaks. Imports Z3 only if there are lemmas."""

from dataclasses import dataclass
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
    from ionian.model_check.explain_proofs.broken_lemmas import BrokenLemma, BrokenLemmas


@dataclass(frozen=True)
class Lemmas:
    """What a report says about the lemmas along its run. By default, nothing."""

    found: BrokenLemmas | None = None
    obstacle: str = ""
    """Why they cannot be shown, although the user has asked for them."""

    @property
    def first(self) -> BrokenLemma | None:
        """The lemma that breaks first."""
        return self.found.first() if self.found and self.found.broken else None

    @property
    def read_by_first(self) -> set[str]:
        """The variables that this lemma reads."""
        return self.found.read_by_first() if self.found and self.found.broken else set()

    def print(self, out: Console) -> None:
        """Print the order in which they break, and then the first one."""
        if self.obstacle:
            put(out, f"cannot show the broken lemmas: {self.obstacle}", 0, style="yellow")
        if self.found is not None:
            from ionian.report.counterexamples import broken_lemmas as report  # noqa: PLC0415  # imports Z3

            report.print_broken_lemmas(out, self.found)
            report.print_first_broken_lemma(out, self.found)


def print_lemmas_along(out: Console, trace: Trace | None, asked: bool | None = None) -> None:
    """Print the lemmas that a run breaks, if the user has `asked` or if they add information."""
    lemmas_along(trace, asked).print(out)


def lemmas_along(trace: Trace | None, asked: bool | None) -> Lemmas:
    """What `print_lemmas_along` prints."""
    if trace is None or trace.origin.protocol is None or asked is False:
        return Lemmas()
    spec = type(trace.origin.protocol)
    is_about_safety = trace.loop is None and trace.violates != STUCK
    if not asked and (is_unedited(spec.ir.place.file) or not is_about_safety):
        return Lemmas()
    try:
        found = _along(spec, trace)
    except IonianError as error:  # the verdict remains valid, whatever is wrong with the proof
        return Lemmas(obstacle=str(error) if asked else "")
    adds_information = any(breakage.lemma != trace.violates for breakage in found.broken)
    return Lemmas(found) if asked or adds_information else Lemmas()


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
