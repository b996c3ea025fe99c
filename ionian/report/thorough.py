"""The report of `check --thorough`, and what a plain check says from the ladder."""

from __future__ import annotations

import shlex
from collections.abc import Iterable

from rich.console import Console
from rich.text import Text

from ionian.report.check import print_result, print_verdict, put, reductions
from model_check.behaviour.trace import scope_option
from model_check.behaviour.wording import counted, duration, number
from model_check.explore.check import Result
from model_check.explore.ladder import Ladder
from model_check.explore.thorough import Climb
from spec.language import Rung


def print_rung(out: Console, climb: Climb, rung: Rung) -> None:
    """Print the row of the rung that has just ended. The first row comes with the headings."""
    names = dict.fromkeys(name for each in climb.ladder.rungs for name in each.scope.sizes)
    headings = {name: scope_option(name).removeprefix("--") for name in names}
    result = climb.results[-1]
    if len(climb.results) == 1:
        removed = [word for rule in climb.origin.without for word in ("--without", rule)]
        put(out, shlex.join([climb.origin.spec, "--thorough", *removed]), 0, style="bold")
        out.print(_row(headings.values(), "states", "time", "verdict"), style="dim", soft_wrap=True)
    sizes = (f"{rung.scope.sizes.get(name, 0):>{len(text)}}" for name, text in headings.items())
    tests = f", tests {counted(len(rung.shows), 'new rule')}" if rung.shows else ""
    verdict = f"holds{tests}" if result.verdict == "holds" else result.verdict
    seconds = duration(result.compile_seconds + result.seconds)
    out.print(_row(sizes, number(result.distinct_states), seconds, verdict), soft_wrap=True)


def _row(sizes: Iterable[str], states: str, seconds: str, verdict: str) -> Text:
    return Text("  ".join([*sizes, f"{states:>11}", f"{seconds:>7}", verdict]))


def print_climb(out: Console, climb: Climb, *, full: bool = False, stats: bool = False) -> None:
    """Print what follows the rows. A rung that is not green gets its whole report."""
    for rung, result in zip(climb.ladder.rungs, climb.results, strict=False):
        if stats or result.verdict != "holds":
            out.print()
            if stats and rung.shows:
                put(out, f"for the rules: {_written(climb.ladder, rung.shows)}", 0)
            print_result(out, result, full=full, stats=stats)
    if climb.trace is not None:
        return
    green = [result for result in climb.results if result.verdict == "holds"]
    used = dict.fromkeys(name for result in green for name in reductions(result))
    if used:
        put(out, ", ".join(used), 0, style="dim")
    if green and all(result.audited_states for result in green):
        put(out, "audit: CPython agrees on a sample of the states of each scope", 0, style="dim")
    for warning in dict.fromkeys(text for result in green for text in result.warnings):
        put(out, f"warning: {warning}", 0, style="yellow")
    out.print()
    print_verdict(out, climb.verdict, _meaning(climb, green))


def _meaning(climb: Climb, green: list[Result]) -> str:
    ladder = climb.ladder
    scopes = counted(len(ladder.rungs), "scope")
    if climb.verdict != "holds":
        stopped = f"stopped: {climb.stopped}; " if climb.stopped else ""
        return f"{stopped}no violation in {len(green)} of {scopes}; the rest is not decided"
    parts = [f"in every reachable state of {scopes}"]
    if wrong := [rule for rule in climb.origin.without if ladder.showing([rule])]:
        parts.append(f"but the ladder expects a violation without: {_written(ladder, wrong)}")
    if ladder.on_no_rung:
        parts.append(f"but no rung tests: {_written(ladder, ladder.on_no_rung)}")
    elif ladder.spec.ir.rules and not wrong:
        parts.append("the spec's ladder has one for each named rule")
    reached: dict[str, bool] = {}
    for result in green:
        for name, count in result.coverage.items():
            reached[name] = reached.get(name, False) or count.enabled > 0
        for name, depth in result.witnesses.items():
            reached[name] = reached.get(name, False) or depth is not None
    if never := [name for name in reached if not reached[name]]:
        parts.append(f"never reached: {', '.join(never)}")
    return "; ".join(parts)


def untested_rules(ladder: Ladder, result: Result) -> str:
    """A line with the rules that the scope of a search cannot test. Empty if there are none."""
    if not result.untested_rules:
        return ""
    # A ladder says nothing certain about the scopes between its rungs.
    earlier = ladder.rungs[: ladder.rungs.index(ladder.showing(result.untested_rules))]
    is_rung = any(rung.scope == result.origin.scope for rung in earlier)
    rules = "rule" if len(result.untested_rules) == 1 else "rules"
    names = _written(ladder, result.untested_rules)
    return f"this scope {'cannot' if is_rung else 'may not'} test the {rules} {names}"


def how_to_see_deadlocks(ladder: Ladder, result: Result) -> str:
    """The options of a search without `--eager` that is known to end, in brackets, or nothing."""
    own = result.origin.scope.sizes
    scope = ladder.unreduced_scope(result.origin.scope)
    if scope is None or result.origin.without:
        return ""
    sizes = dict.fromkeys(own, 0) | dict(scope.sizes)
    changed = [f"{scope_option(name)} {size}" for name, size in sizes.items() if own.get(name) != size]
    return f" (add {' '.join(['--no-eager', *changed])})"


def _written(ladder: Ladder, rules: Iterable[str]) -> str:
    names = dict(ladder.spec.ir.rules)
    return ", ".join(f'"{names[rule]}"' for rule in rules)
