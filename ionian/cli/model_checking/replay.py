"""`ionian replay FILE`: show a saved trace. CPython checks each step again."""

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
from ionian.model_check.shared.running.trace import Origin, Trace, first_invalid_step
from ionian.model_check.shared.verdicts.verdict import violation
from ionian.model_check.shared.words.wording import counted
from ionian.protocols import read_trace
from ionian.report.counterexamples.counterexample import (
    print_explanation,
    print_images,
    print_other_invariants,
    print_trace,
)
from ionian.report.counterexamples.questions import check_asked
from ionian.report.shared.printing import (
    console,
    print_next,
    print_origin,
    print_scope,
    print_verdict,
)
from ionian.spec.language import Protocol


@click.command(cls=GroupedCommand)
@click.argument("file", type=click.Path())
@full_option
@show_option
@broken_lemmas_option
@html_option
def replay(file: str, full: bool, broken_lemmas: bool | None, html_file: Path | None) -> int:
    """Check a saved counterexample step by step, and show it.

    FILE is a counterexample that `--itf` has written. For a trace of a Raft, use
    `ionian trace validate`.

    Exit status: 0 the spec allows each step, and the end violates the property that the file names;
    1 a step is not allowed, or the property is not violated; 2 usage error.
    """
    protocol, trace = read_trace(file)
    check_asked(type(protocol))
    wrong = first_invalid_step(protocol, trace)
    out = console()
    if wrong:
        out.print(Text(f"{file}: {wrong}", style="bold red"), soft_wrap=True)
        return 1
    print_origin(out, trace.origin)
    print_trace(out, trace, full=full)
    out.print()
    if trace.violates and not _shown(out, protocol, trace):
        out.print(
            Text(
                f"{file}: each step is right, but the last state does not violate {trace.violates}",
                style="bold red",
            ),
            soft_wrap=True,
        )
        return 1
    show_broken_lemmas(trace, broken_lemmas)
    write_counterexample(None, html_file, protocol, trace)
    steps = f"{counted(len(trace.steps), 'step')} of {trace.origin.spec}"
    were = "was" if len(trace.steps) == 1 else "were"
    print_verdict(out, "valid", f"{steps} {were} checked again")
    print_scope(out, Origin.of(protocol))
    print_next(out, after_counterexample(html_file))
    return 0


def _shown(out: Console, protocol: Protocol, trace: Trace) -> bool:
    """Print why the end of a trace violates its property or refinement mapping.

    Returns False, and prints nothing, if it does not.
    """
    mapping = next((r for r in protocol.ir.refinements if r.name == trace.violates), None)
    if mapping is not None:
        images = refused_images(protocol, mapping.name, trace)
        if images:
            print_images(out, mapping.target.__name__, trace, images)
            out.print()
        return bool(images)
    if explanation := violation(protocol, trace.violates, trace):
        print_explanation(out, explanation)
        print_other_invariants(out, protocol, trace)
        out.print()
    return explanation is not None
