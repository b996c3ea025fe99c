"""Liveness theorems in words, the runs that refute them, and the report of their check."""

from collections.abc import Mapping, Sequence
from functools import partial
from typing import TYPE_CHECKING

from rich.console import Console

from ionian.language import ir
from ionian.language.errors import shown_place
from ionian.model_check.prove_liveness.semantics import Lasso
from ionian.model_check.prove_liveness.theorems import Assumption, Theorem
from ionian.model_check.shared.running.trace import Origin
from ionian.model_check.shared.words.wording import counted, duration, number, summary_of
from ionian.platforms.shell import joined
from ionian.report.counterexamples.counterexample import print_trace
from ionian.report.shared.printing import print_origin, print_verdict_and_caveats, put
from ionian.report.shared.property_names import print_names
from ionian.shipped_proofs.catalogue import formula
from ionian.spec.language import Protocol

if TYPE_CHECKING:
    from ionian.model_check.prove_liveness.model_checking import Checked


def print_heading(out: Console, name: str, place: ir.Place) -> None:
    """Print the name of a method with its place, after an empty line."""
    out.print()
    put(out, f"{name}  ({shown_place(place.file, place.line)})", 0, style="bold")


def print_theorem(
    out: Console, spec: type[Protocol], theorem: Theorem, others: Sequence[Theorem] = ()
) -> None:
    """Print a theorem with its assumptions, unless one of the others has them all."""
    stated = theorem.stated
    print_heading(out, theorem.name, stated.place)
    put(out, summary_of(stated.doc) or " ".join(formula(spec, stated.name).split()), 2)
    for whole in others:
        if theorem in whole.through and theorem.never == whole.never:
            put(out, f"assumes no more than {whole.name}", 2, style="dim")
            return
    weak, strong = ([a for a in theorem.fair if a.strong == kind] for kind in (False, True))
    _print_assumptions(out, "assuming that this never happens before the goal:", theorem.never)
    _print_assumptions(out, "assuming weak fairness of:", weak)
    _print_assumptions(out, "assuming strong fairness of:", strong)
    if theorem.through:
        put(out, f"through: {', '.join(other.name for other in theorem.through)}", 2, style="dim")


def _print_assumptions(out: Console, lead: str, assumptions: Sequence[Assumption]) -> None:
    """Assumptions with the same words share a line."""
    lines: dict[str, list[str]] = {}
    for each in assumptions:
        lines.setdefault(each.words, []).append(each.actions)
    if lines:
        put(out, lead, 2, style="dim")
    for words, actions in lines.items():
        put(out, f"- {words} [{', '.join(actions)}]" if words else f"- {', '.join(actions)}", 4)


def values_of(given: Mapping[str, str]) -> str:
    """The parameters of a theorem or a claim: `c = c1, t = 2`."""
    return ", ".join(f"{name} = {value}" for name, value in given.items())


def print_lasso(out: Console, lasso: Lasso, full: bool = False) -> str:
    """Print a run that refutes a theorem. Returns the meaning of the verdict."""
    out.print()
    print_trace(out, lasso.trace, full=full)
    out.print()
    given = f" for {values_of(lasso.given)}" if lasso.given else ""
    put(out, f"The premise holds{given} at step {lasso.start}, but the goal is never reached.", 0)
    return f"{lasso.trace.violates}: this run meets all assumptions"


def print_checked(out: Console, result: Checked, full: bool = False) -> None:
    """Print the report of `ionian check --liveness`."""
    print_origin(out, Origin.of(result.protocol))
    states = f"{'' if result.is_complete else 'at least '}{counted(result.states, 'state')}"
    work = f"{states}, searched" if result.states else "fair runs, sampled"
    put(out, f"{work} by CPython in {duration(result.seconds)}", 0, style="dim")
    meaning = "the theorems are true in all fair runs of this scope"
    how = "start states always lead to" if result.is_complete else "sampled runs reach"
    for theorem, found in zip(result.theorems, result.found.values(), strict=False):
        if found.lasso is None:
            share = f"{number(found.reached)} of {number(found.started)}"
            put(out, f"{theorem.name}: {share} {how} the goal", 0)
        else:
            print_theorem(out, type(result.protocol), theorem)
            meaning = print_lasso(out, found.lasso, full)
    out.print()
    what_holds = partial(print_names, out, [theorem.name for theorem in result.theorems])
    scopes = [Origin.of(result.protocol)]
    print_verdict_and_caveats(out, result, meaning, what_holds=what_holds, scopes=scopes)


def command_for(lasso: Lasso) -> str:
    """The command that searches the scope of a random lasso for a short one."""
    arguments = [*lasso.trace.origin.arguments(), "--liveness", "--property", lasso.trace.violates]
    return f"ionian check {joined(arguments)}"
