"""The report of `ionian prove --suggest`: lemmas to paste, and the prover's verdict on them."""

from __future__ import annotations

import sys

from rich.console import Console
from rich.text import Text

from ionian.report.check import print_verdict, put
from ionian.report.cross_check import print_refutation, refuted
from ionian.report.proof import print_proof
from model_check.behaviour.wording import counted, duration
from model_check.infer.inference import Inference
from model_check.infer.lemmas import Draft


def print_inference(out: Console, found: Inference, stats: bool = False) -> None:
    """Print the lemmas that were found, and what they prove."""
    if found.cross_check is not None and found.cross_check.refutation is not None:
        print_refutation(out, found.cross_check.refutation)
        why = "no lemma can prove it"
        print_verdict(out, found.verdict, refuted(found.cross_check.refutation, why))
        return
    if found.tested:
        where = f"{counted(found.states, 'state')} of {counted(found.scopes, 'small scope')}"
        tested = f"{counted(found.tested, 'clause')} tested in {where}, {duration(found.seconds)}"
        put(out, tested, 0, style="dim")
    _print_draft(out, found.draft, complete=found.proof is not None)
    if found.proof is not None:
        print_proof(out, found.proof, stats)
        return
    put(out, f"the search gave up: {found.stopped}", 0, style="yellow")
    print_verdict(out, found.verdict, f"still open: {', '.join(found.open)}")
    put(out, "next, see what is missing: leave out --suggest", 0, style="dim")


def _print_draft(out: Console, draft: Draft, complete: bool) -> None:
    if not draft.body:
        if complete:
            put(out, "The proof needs no further lemma.", 0)
        return
    what = "completes the proof" if complete else "is proved, but is not enough"
    put(out, f"This {what}. Paste it into {draft.spec.__name__} or a subclass:", 0)
    out.print()
    out.print(Text(draft.body), soft_wrap=True)
    module = vars(sys.modules[draft.spec.__module__])
    if functions := [name for name in draft.functions if name not in module]:
        out.print(Text(f"It needs: from ionian import {', '.join(functions)}"), soft_wrap=True)
    if classes := [cls.__name__ for cls in draft.classes if cls.__name__ not in module]:
        put(out, f"Also import {', '.join(classes)}.", 0)
    out.print()
