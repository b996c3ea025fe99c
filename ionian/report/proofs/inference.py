"""The report of `ionian prove --suggest`: lemmas to paste, and the prover's verdict on them."""

import inspect
import sys
from pathlib import Path

from rich.console import Console
from rich.text import Text

from ionian.model_check.cross_check import CrossCheck
from ionian.model_check.infer_lemmas.inference import Inference
from ionian.model_check.infer_lemmas.lemmas import Draft
from ionian.model_check.infer_lemmas.unfinished import UNPROVED
from ionian.model_check.prove.counterexamples.failing_sizes import in_words
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.solving.prover import Discharge
from ionian.model_check.shared.words.wording import counted, duration
from ionian.report.model_checking.cross_check import print_refutation, refuted
from ionian.report.proofs.proof import failure_of, lemmas_by_hand, print_proof
from ionian.report.shared.printing import print_verdict, put
from ionian.spec import language
from ionian.spec.language import Protocol


def print_inference(out: Console, found: Inference, stats: bool = False) -> None:
    """Print the lemmas that were found, and what they prove."""
    if found.cross_check is not None:
        print_violation(out, found.draft.spec, found.cross_check)
        return
    if found.tested:
        where = f"{counted(found.states, 'state')} of {counted(found.scopes, 'small scope')}"
        tested = f"{counted(found.tested, 'clause')} tested in {where}, {duration(found.seconds)}"
        put(out, tested, 0, style="dim")
    _print_draft(out, found)
    if found.proof is not None:
        print_proof(out, found.proof, stats)
        return
    put(out, f"the search gave up: {found.stopped}", 0, style="yellow")
    if found.attempt is not None and found.obligation is not None:
        put(out, f"open: {what_is_open(found.obligation, found.attempt.spec)}", 0, style="yellow")
    print_verdict(out, found.verdict, f"still open: {', '.join(found.open)}")
    put(
        out,
        "next: run it without --suggest to see a counterexample to induction",
        0,
        style="dim",
    )
    if advice := lemmas_by_hand(provable_part(lambda: found.draft.spec)):
        out.print(Text(advice, style="dim"), soft_wrap=True)


def print_violation(out: Console, spec: type[Protocol], found: CrossCheck) -> None:
    """Print the run that CPython has found."""
    assert found.refutation is not None
    run = found.refutation
    part = provable_part(lambda: spec)
    print_refutation(out, run)
    sizes = in_words(part, run.trace.origin.scope.sizes)
    print_verdict(out, "violated", refuted(run, "no lemma can prove it", sizes))


def what_is_open(found: Discharge, spec: type[Protocol]) -> str:
    """An open obligation as a sentence."""
    what = failure_of(provable_part(lambda: spec), found.obligation)
    return f"perhaps {what}: not decided" if found.result == "unknown" else what


def _print_draft(out: Console, found: Inference) -> None:
    draft, complete = found.attempt or found.draft, found.proof is not None
    _print_guesses(out, draft, complete)
    if complete and not draft.body and not draft.kept:
        put(out, "The proof needs no further lemma.", 0)
    if not draft.body:
        return
    what = "This completes the proof." if complete else "This is proved, but is not enough."
    if len(draft.lemmas) > len(found.draft.lemmas):
        put(
            out,
            f'The lemmas marked "{UNPROVED}" are true in all sampled states, but not proved.',
            0,
        )
        what = "Start from this."
    name = draft.spec.__name__
    where = (
        f"It adds history to {name}, so paste it into"
        if draft.history
        else f"Paste it into {name} or"
    )
    put(out, f"{what} {where} a subclass:", 0)
    out.print()
    out.print(Text(draft.body), soft_wrap=True)
    _print_imports(out, draft)
    out.print()


def _print_guesses(out: Console, draft: Draft, complete: bool) -> None:
    """Say which of the user's guesses stay in their class."""
    name = draft.spec.__name__
    if draft.kept:
        put(out, f"Keep these candidates in {name}: {', '.join(draft.kept)}", 0)
    if draft.dropped and complete:  # else a further lemma may still make them useful
        put(out, f"Remove these from {name}: {', '.join(sorted(draft.dropped))}", 0)


def _print_imports(out: Console, draft: Draft) -> None:
    """Name what the lemmas need, and the spec's file lacks or uses for something else."""
    module = vars(sys.modules[draft.spec.__module__])
    needed = {name: getattr(language, name) for name in draft.functions}
    needed |= {cls.__name__: cls for cls in (*draft.classes, *draft.order)}
    if taken := [name for name, value in needed.items() if module.get(name, value) is not value]:
        clash = f"The spec's file has another meaning for {', '.join(taken)}"
        put(out, f"{clash}: rename that, or put the subclass into a new file.", 0)
        module = {name: value for name, value in module.items() if name not in taken}
    if functions := [name for name in draft.functions if name not in module]:
        out.print(Text(f"It needs: from ionian import {', '.join(functions)}"), soft_wrap=True)
    for cls in dict.fromkeys((*draft.classes, *draft.order)):
        if cls.__name__ not in module:
            put(out, f"Also import {cls.__name__}, from {Path(inspect.getfile(cls)).name}", 0)
