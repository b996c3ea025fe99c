"""The report of a `check` without sizes: each scope once, the walks, and then one verdict."""

from dataclasses import dataclass, field

from rich.console import Console

from ionian.checks.result import CheckResult
from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.checking.thorough import ThoroughResult
from ionian.model_check.recovery.result import RecoveryResult
from ionian.model_check.shared.loading.conditions import nothing_found
from ionian.model_check.shared.words.wording import counted, listed
from ionian.report.model_checking.check import holds_in, naming_properties, print_result
from ionian.report.model_checking.recovery import print_alarm, print_passes, print_provisional_alarm
from ionian.report.model_checking.reservations import with_reservations
from ionian.report.model_checking.scope_rows import print_searches, print_walks
from ionian.report.shared.printing import (
    print_caveats,
    print_finding,
    print_verdict,
    print_verdict_and_caveats,
    put,
)


@dataclass
class Shown:
    """What a command has printed before its report."""

    notes: set[str] = field(default_factory=set)
    has_searches: bool = False
    open: str = ""
    """The obligation that the same screen shows as provisional."""
    has_stuck_run: bool = False
    """Whether that screen shows a provisional stuck run."""


def print_provisional(out: Console, label: str) -> None:
    """Print an open obligation. More effort or other lemmas may still finish the proof."""
    put(out, f"provisional: the obligation {label} is open", 0, style="yellow")


def print_stuck_run_once(out: Console, found: CheckResult, shown: Shown) -> None:
    """Print a provisional stuck run, unless the same screen has it already."""
    if found.first_stuck is not None and not shown.has_stuck_run:
        shown.has_stuck_run = True
        print_provisional_alarm(out, found.first_stuck)


def print_before_walks(out: Console, found: CheckResult, *, stats: bool, shown: Shown) -> None:
    """Print the result of the searches, because the walks may take a minute."""
    print_scopes_searched(out, found, stats=stats, shown=shown)
    print_stuck_run_once(out, found, shown)
    if found.open not in ("", shown.open):
        print_provisional(out, found.open)
    scopes = counted(len(found.passed), "scope")
    nothing = nothing_found(found.origin.protocol)
    text = f"{nothing} in {scopes}, but {_reason_for_walks(found)}; random walks follow"
    put(out, text, 0, style="yellow")


def _reason_for_walks(found: CheckResult) -> str:
    if found.proof is None:
        return "the spec has no proof"
    if found.proof.is_stopped:
        return "the clock has stopped the proof"
    if found.lost:
        has_second_attempt = found.request.spec.requires_proof and not found.proof.is_final
        return "the proof needs a longer attempt" if has_second_attempt else "the proof breaks"
    return f"the proof does not cover {listed(found.proof.unproved or found.proof.switched_off)}"


def print_default_check(
    out: Console,
    found: CheckResult,
    searched: DefaultCheckResult,
    *,
    full: bool,
    stats: bool,
    shown: Shown,
) -> None:
    """Print what was searched in each scope, and then one verdict."""
    print_scopes_searched(out, found, stats=stats, shown=shown)
    if found.trace is not None:
        print_violation(out, found, full=full, stats=stats, shown=shown)
        return
    print_walks(out, found.walked)
    print_stuck_run_once(out, found, shown)
    out.print()
    meaning = _meaning(found, searched) if found.passed else ""
    print_outcome(out, found, meaning, full=full, stats=stats)


def print_scopes_searched(out: Console, found: CheckResult, *, stats: bool, shown: Shown) -> None:
    """Print the searches that have found no run, unless that is done."""
    if shown.has_searches:
        return
    shown.has_searches = True
    has_rows = isinstance(found.searched, ThoroughResult) and not found.request.claims
    results = found.switched if has_rows else found.searches
    without_a_run = [each for each in results if each.trace is None]
    print_searches(out, without_a_run, stats=stats, shown=shown.notes)


def print_violation(
    out: Console, found: CheckResult, *, full: bool, stats: bool, shown: Shown
) -> None:
    """Print the report of the violated scope, and what the other parts of the check add to it."""
    if found.stuck is not None:
        _print_stuck(out, found, found.stuck, full=full)
        return
    assert found.violated is not None
    print_result(out, found.violated, full=full, stats=stats, shown=shown.notes)
    own = found.violated.caveats
    print_caveats(out, [each for each in found.caveats if each not in own])


def _print_stuck(out: Console, found: CheckResult, stuck: RecoveryResult, *, full: bool) -> None:
    """Print the alarm, and what is known about safety.

    The other findings come first, so that they cannot push the verdict off the screen.
    """
    print_walks(out, found.walked)
    for caveat in found.caveats:
        if not caveat.routine:
            print_finding(out, str(caveat))
    out.print()
    print_alarm(out, stuck, full=full)
    safety = f"safety holds in {counted(len(found.passed), 'scope')}"
    proof = ", but the proof breaks" if found.lost else ", and is proved" * found.is_proved
    put(out, safety + proof, 0, style="dim")


def print_outcome(
    out: Console, found: CheckResult, meaning: str, *, full: bool, stats: bool
) -> None:
    """Print a verdict without a run. The scopes are above it."""

    def what_holds() -> None:
        print_proved(out, found)
        print_passes(out, found.recovery)
        naming_properties(out, found.passed, full=full)()

    print_verdict_and_caveats(out, found, meaning, what_holds=what_holds, stats=stats, scopes=())


def print_proved(out: Console, found: CheckResult) -> None:
    """Print the second verdict, if the proof holds. It counts the properties if one is open."""
    proof = found.proof
    if proof is None or found.lost or not proof.properties:
        return
    some = f"{len(proof.properties)} of them, " if proof.unproved else ""
    print_verdict(out, "proved", f"{some}for {proof.sizes}")


def _meaning(found: CheckResult, searched: DefaultCheckResult) -> str:
    passed = found.passed
    rules = searched.scope_list.spec.ir.rules if searched.scope_list.speaks_of_rules else ()
    meaning = holds_in(passed, counted(len(passed), "scope") if passed[1:] else "this scope")
    if len(passed) > 1 and len(rules) > 1 and not searched.untested_rules:
        meaning += f"\ntogether, these scopes test all {len(rules)} rules"
    return with_reservations(meaning, found)
