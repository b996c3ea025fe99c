"""`ionian check --witness` and `--invariant`: reads the question, and reports the answer."""

from collections.abc import Sequence

import click

from ionian.checks.questions import Answer
from ionian.cli.shared.broken_lemmas import show_broken_lemmas
from ionian.cli.shared.conditions import asking_prove
from ionian.cli.shared.files import write_json
from ionian.cli.shared.next_commands import prover_takes, spec_for_prove
from ionian.cli.shared.output import Output, after_counterexample
from ionian.model_check.shared.loading.conditions import (
    Claim,
    Condition,
    claims_for,
)
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.platforms.files import write_file
from ionian.report.model_checking.answer import print_answer, reason_for_page
from ionian.report.model_checking.several_scopes import Shown
from ionian.report.shared.printing import console, print_next
from ionian.shipped_proofs.proof_names import with_names_for
from ionian.spec.language import Protocol, SpecError


def claims_asked(
    spec: type[Protocol],
    witnesses: Sequence[str],
    invariants: Sequence[str],
    properties: Sequence[str],
) -> tuple[Claim, ...]:
    """The claims for the options. Raises UsageError if one search cannot answer them all."""
    if witnesses and (witnesses[1:] or invariants or properties):
        found = "a search ends at its first run, so --witness must be its only question"
        raise click.UsageError(f"{found}; ask each in a command of its own")
    for stated in spec.ir.of_kind("witness"):
        if stated.name in (name.replace("-", "_") for name in properties):
            raise SpecError(f"`{stated.name}` is a witness; write --witness instead of --property")
    if invariants and properties:
        found = "--invariant also takes the name of a safety property"
        raise click.UsageError(f"{found}; write it instead of --property, or use two commands")
    conditions = _conditions(witnesses, invariants)
    return claims_for(spec, conditions) if conditions else ()


def protocol_to_ask(
    protocol: Protocol, witnesses: Sequence[str], invariants: Sequence[str]
) -> Protocol:
    """The protocol, or its proof if the question uses one of the proof's names."""
    conditions = _conditions(witnesses, invariants)
    return with_names_for(protocol, conditions) if conditions else protocol


def _conditions(witnesses: Sequence[str], invariants: Sequence[str]) -> list[Condition]:
    return [
        *(Condition("witness", text) for text in witnesses),
        *(Condition("invariant", text) for text in invariants),
    ]


def finish_answer(output: Output, answer: Answer, if_stopped: str, shown: Shown) -> int:
    """Write the files, print the report, and return the exit status.

    `if_stopped` is the next search to try, if this one has found no run.
    """
    _write_run(output, answer)
    write_json(output.json_file, answer.to_json())
    print_answer(console(), answer, full=output.full, stats=output.stats, shown=shown)
    if answer.trace is None:
        print_next(console(), _next_proof(answer) if answer.checked else "")
        print_next(console(), if_stopped)
    else:
        # Unless the run violates a property of the spec, there is no bug to explain.
        if answer.trace.violates or output.broken_lemmas:
            show_broken_lemmas(answer.trace, output.broken_lemmas)
        print_next(console(), after_counterexample(output.html_file))
    return EXIT_STATUS[answer.verdict]


def _write_run(output: Output, answer: Answer) -> None:
    run = answer.trace
    if run is None:
        for path in filter(None, (output.itf_file, output.html_file)):
            click.echo(f"no run: {path} is not written", err=True)
        return
    if output.itf_file is not None:
        write_file(output.itf_file, itf.write(run))
    if output.html_file is not None:
        from ionian.report.counterexamples.page import write_page  # noqa: PLC0415  # imported only if a page was requested

        assert run.origin.protocol is not None
        page = write_page(run.origin.protocol, run, reason=reason_for_page(answer))
        write_file(output.html_file, page)


def _next_proof(answer: Answer) -> str:
    origin = answer.origin
    if answer.is_proved or not (origin.protocol and prover_takes(type(origin.protocol))):
        return ""
    goal = "that it never happens" if answer.witness else "it for any size"
    arguments = asking_prove(spec_for_prove(origin), origin.without, answer.claims)
    return f"next, to try to prove {goal}: ionian prove {arguments}"
