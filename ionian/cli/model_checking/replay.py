"""`ionian replay FILE`: show a saved trace. CPython checks each step again."""

import sys
from contextlib import redirect_stdout
from dataclasses import replace
from pathlib import Path

import click
from rich.console import Console
from rich.text import Text

from ionian.cli.shared.broken_lemmas import broken_lemmas_option, show_broken_lemmas
from ionian.cli.shared.files import html_option, write_counterexample
from ionian.cli.shared.option_groups import GroupedCommand
from ionian.cli.shared.output import after_counterexample, full_option
from ionian.cli.shared.questions import show_option
from ionian.model_check.explore.confirm.refinement import refused_images
from ionian.model_check.run_check import RunChecker, RunViolation
from ionian.model_check.shared.running.trace import Origin, Trace, first_invalid_step
from ionian.model_check.shared.verdicts.verdict import confirm
from ionian.model_check.shared.words.wording import counted
from ionian.protocols import read_trace
from ionian.report.assertions.as_test import as_test
from ionian.report.counterexamples.counterexample import (
    print_explanation,
    print_images,
    print_other_invariants,
    print_trace,
)
from ionian.report.counterexamples.questions import check_asked
from ionian.report.counterexamples.stuck_run import headline, print_why_stuck
from ionian.report.shared.printing import (
    console,
    print_next,
    print_origin,
    print_scope,
    print_verdict,
    put,
)
from ionian.spec.language import Protocol

_FORMER_UNFAIR = "if this run comes from `check --unfair` of 0.13.0 or earlier, save it again"
"""Such a file does not name that option, so it looks like the run of a bug that has been fixed."""


@click.command(cls=GroupedCommand)
@click.argument("file", type=click.Path())
@full_option
@show_option
@broken_lemmas_option
@html_option
@click.option(
    "--as-test", "prints_test", is_flag=True, help="Print only a test that plays the run."
)
def replay(
    file: str, full: bool, broken_lemmas: bool | None, html_file: Path | None, prints_test: bool
) -> int:
    """Check a saved counterexample step by step, and show it.

    FILE is a counterexample that `--itf` has written. For a trace of a Raft, use
    `ionian trace validate`.

    Exit status: 0 the spec allows the run, and the run violates the property that the file names;
    1 a step or the loop is not allowed, or the property is not violated; 2 usage error.
    """
    if prints_test:
        return _print_test(file)
    protocol, trace = read_trace(file)
    check_asked(type(protocol))
    out = console()
    if wrong := first_invalid_step(protocol, trace):
        return _refuse(out, f"{file}: {wrong}", html_file)
    checker = RunChecker(protocol)
    found = checker.violation(trace, trace.violates)
    problem = _why_no_counterexample(checker, trace) if found is None else ""
    if checker.why_no_loop(trace):
        trace = replace(trace, loop=None)
    print_origin(out, trace.origin)
    print_trace(out, trace, full=full)
    out.print()
    if trace.unfair:
        out.print(Text(f"not assumed fair, as the file says: {', '.join(trace.unfair)}"))
    if found is not None:
        _print_violation(out, protocol, found, len(trace.steps))
    elif problem:
        return _refuse(out, f"{file}: {problem}", html_file)
    show_broken_lemmas(trace, broken_lemmas)
    # A stuck run brings its finding along, which saves the page a second search.
    write_counterexample(None, html_file, protocol, found.run if found and found.stuck else trace)
    steps = f"{counted(len(trace.steps), 'step')} of {trace.origin.spec}"
    were = "was" if len(trace.steps) == 1 else "were"
    print_verdict(out, "valid", f"{steps} {were} checked again")
    print_scope(out, Origin.of(protocol))
    print_next(out, after_counterexample(html_file))
    return 0


def _print_test(file: str) -> int:
    """Standard output becomes a Python file, so nothing else goes there, not even from the spec."""
    with redirect_stdout(sys.stderr):
        protocol, trace = read_trace(file)
        check_asked(type(protocol))
        if wrong := first_invalid_step(protocol, trace):
            return _refuse(console(stderr=True), f"{file}: {wrong}", None)
        checker = RunChecker(protocol)
        found = checker.violation(trace, trace.violates)
        if found is None and (problem := _why_no_counterexample(checker, trace)):
            return _refuse(console(stderr=True), f"{file}: {problem}", None)
        source = as_test(protocol, trace, found)
    click.echo(f"{source}\n".encode(), nl=False)  # Python reads UTF-8, whatever the locale is
    return 0


def _why_no_counterexample(checker: RunChecker, trace: Trace) -> str:
    """What is wrong with a run of valid steps without a violation. Empty if it claims none."""
    if no_loop := checker.why_no_loop(trace):
        actions = tuple(action.name for action in checker.protocol.ir.actions)
        is_only_unfair = not checker.why_no_loop(replace(trace, unfair=actions))
        hint = f"; {_FORMER_UNFAIR}" if is_only_unfair and not trace.unfair else ""
        return f"each step is right, but {no_loop}{hint}"
    if trace.violates:
        return f"each step is right, but the run does not violate {trace.violates}"
    return ""


def _refuse(out: Console, message: str, html_file: Path | None) -> int:
    if html_file:
        put(console(stderr=True), f"no counterexample: {html_file} is not written", 0)
    out.print(Text(message, style="bold red"), soft_wrap=True)
    return 1


def _print_violation(out: Console, protocol: Protocol, found: RunViolation, steps: int) -> None:
    """Print why a run of so many steps violates its property or refinement mapping."""
    if not found.is_at(steps):
        out.print(Text(f"step {len(found.run.steps)} violates {found.property}:"))
    mapping = next((r for r in protocol.ir.refinements if r.name == found.property), None)
    if found.stuck is not None:
        print_why_stuck(out, found.stuck)
        put(out, headline(found.stuck), 0, style="bold")
    elif mapping is not None:
        images = refused_images(protocol, mapping.name, found.run)
        print_images(out, mapping.target.__name__, found.run, images)
    else:
        _, explanation = confirm(protocol, found.property, found.run)
        print_explanation(out, explanation)
        if found.is_at(steps):
            print_other_invariants(out, protocol, found.run)
    out.print()
