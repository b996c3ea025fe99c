"""Prints the order in which a run breaks the lemmas."""

from rich.console import Console

from ionian.model_check.explain_proofs.broken_lemmas import BrokenLemmas
from ionian.model_check.shared.explaining.changes import changes_of
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.words.wording import abridged, summary_of
from ionian.report.shared.printing import put

_MAX_ASIDE = 2
_MAX_CHANGES = 2


def print_broken_lemmas(out: Console, found: BrokenLemmas) -> None:
    """Print each step that breaks lemmas. Those that lead to the violation come first."""
    if found.broken:
        put(out, "The lemmas become false in this order:", 0, style="bold")
    elif found.is_whole:
        put(out, "No lemma becomes false in this run.", 0)
    chain = found.chain()
    for step, names in found.by_step().items():
        leading = [name for name in names if name in chain] if chain[1:] else names
        aside = ", ".join(abridged([name for name in names if name not in leading], _MAX_ASIDE))
        text = "; ".join(filter(None, (", ".join(leading), aside and f"also {aside}")))
        put(out, f"step {step:>2}  {text}", 9, first=2)
    if not found.is_whole:
        step = len(found.run.steps) + 1
        put(out, f"Lemmas are not checked from step {step} on: the proof's spec cannot take it.", 0)


def print_first_broken_lemma(out: Console, found: BrokenLemmas) -> None:
    """Print the first step that breaks a lemma, and what that lemma says."""
    if not found.broken:
        return
    first = found.first()
    where = "The first lemma breaks in the initial state"
    if first.step:
        run = found.run
        step, after = run.steps[first.step - 1]
        caption = Columns(found.proof).caption(step, run.states[first.step - 1], after, run.initial)
        action = "" if caption.startswith(step.action) else f" ({step.action})"
        where = f"The first lemma breaks in step {first.step}, {' '.join(caption.split())}{action}"
    put(out, where, 0, style="bold")
    says = next(summary_of(p.doc) for p in found.proof.ir.properties if p.name == first.lemma)
    put(out, f"It breaks {first.lemma}{f': {says}' if says else '.'}", 0, first=2)
    if first.step:
        history = {each.name for each in found.proof.ir.variables if each.kind == "history"}
        before, after = found.run.states[first.step - 1 : first.step + 1]
        if changes := changes_of(found.read_by_first() - history, before, after):
            shown = "; ".join(abridged(changes, _MAX_CHANGES))
            put(out, f"Of what that lemma reads, the step changes {shown}", 0, first=2)
