"""The whole report of the command `check`. A failure ends with what the user needs first.

That is the verdict, the user's own code if it is involved, and the next step. The lemmas and the
caveats that follow a verdict may push it off the screen, and then it is repeated.
"""

from rich.console import Console
from rich.text import Text

from ionian.checks.result import CheckResult
from ionian.platforms.progress import display, shown_early, verdict_is_known
from ionian.report.counterexamples.lemma_lookup import Lemmas, lemmas_along
from ionian.report.counterexamples.shown_first import showing_first
from ionian.report.model_checking.any_check import print_check
from ionian.report.model_checking.own_code import own_code_in_obligation, own_code_in_run
from ionian.report.model_checking.several_scopes import Shown
from ionian.report.shared.printing import console, height_of, print_next, print_verdict, put
from ionian.shipped_proofs.of_a_spec import proof_in_file

_HEIGHT = 24
"""The lines of a screen, if the output goes to none."""
_SPARE_LINES = 4
"""For a note about skipped history, the options for a run, and the shell's prompt."""


def print_with_last_screen(
    out: Console,
    found: CheckResult,
    *,
    full: bool,
    stats: bool,
    shown: Shown,
    broken_lemmas: bool | None,
    next_step: str,
) -> None:
    """Print all but the next step, for which it leaves room."""
    lemmas = _lemmas_of(found, broken_lemmas)
    out.record = True
    with showing_first(lemmas.read_by_first):
        print_check(out, found, full=full, stats=stats, shown=shown)
    lemmas.print(out)
    lines = out.export_text().splitlines()
    out.record = False
    if found:
        return
    own_code = _own_code(found, lemmas)

    def print_rest(trial: Console) -> None:
        print_next(trial, "\n".join(filter(None, [own_code, next_step])))

    heading = f"{found.verdict.upper()}  "
    start = max((n for n, line in enumerate(lines) if line.startswith(heading)), default=0)
    needed = len(lines) - start + height_of(print_rest, out.width) + _SPARE_LINES
    if needed > (out.height if out.is_terminal else _HEIGHT):
        print_verdict(out, found.verdict, f"{_in_short(found)} (see above)")
    if own_code:
        put(out, own_code, 0)


def _lemmas_of(found: CheckResult, asked: bool | None) -> Lemmas:
    if found.trace is None:
        return Lemmas()
    line = Text("evaluating the lemmas along the run", style="dim")
    with display(console(stderr=True), lambda: line, with_verdict=not shown_early, continues=True):
        verdict_is_known(found.verdict, found.property)
        return lemmas_along(found.trace, asked)


def _own_code(found: CheckResult, lemmas: Lemmas) -> str:
    """The report of a stuck run names the user's guards by itself."""
    if found.violated is not None and (run := found.violated.trace) is not None:
        step = len(run.steps) if lemmas.first is None else lemmas.first.step
        return own_code_in_run(run, step, lemmas.read_by_first)
    if found.is_about_its_proof:
        return own_code_in_obligation(proof_in_file(found.request.spec), found.open)
    return ""


def _in_short(found: CheckResult) -> str:
    if found.stuck is not None:
        return found.objection or "the cluster can never recover"
    return found.property or found.objection or f"stopped: {found.stopped}"
