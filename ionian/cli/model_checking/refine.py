"""`ionian refine SPEC ABSTRACT`: check that a spec refines a simpler one.

`ionian refine impl NAME` is in `../implementations/refine_impl.py`.
"""

from pathlib import Path
from typing import Any

import click

from ionian.cli.shared.command_kinds import SpecCommand
from ionian.cli.shared.long_search import (
    long_search_options,
    naming_native_options,
    resume_command,
    save_of,
)
from ionian.cli.shared.next_commands import next_proof
from ionian.cli.shared.output import Output, output_options
from ionian.cli.shared.search_options import search_options, settings_of
from ionian.model_check.checking.refine import refine as run_refine
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.trace import shipped_name
from ionian.platforms.progress import live_line
from ionian.platforms.shell import quoted
from ionian.report.model_checking.check import print_refinement
from ionian.report.model_checking.search_progress import live_progress
from ionian.report.shared.printing import console
from ionian.spec.language import Protocol


class RefineCommand(SpecCommand):
    """The command for two specs.

    With `impl` in place of the first one, `ionian refine impl` runs instead.
    """

    def make_context(
        self,
        info_name: str | None,
        args: list[str],
        parent: click.Context | None = None,
        **extra: Any,
    ) -> click.Context:
        """Use the command `refine impl` if the first argument is `impl`."""
        if args[:1] == ["impl"]:
            with live_line(console(stderr=True), "starting"):
                from ionian.cli.implementations.refine_impl import refine_impl  # noqa: PLC0415  # it loads the implementations and their specs

            return refine_impl.make_context(f"{info_name} impl", args[1:], parent, **extra)
        return super().make_context(info_name, args, parent, **extra)

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse as usual.

        If ABSTRACT is missing, the error says what to write, also if SPEC is the name of an
        implementation.
        """
        spec = self._reference(ctx, args) or ""
        try:
            return super().parse_args(ctx, args)
        except click.MissingParameter as error:
            if error.param is None or error.param.name != "abstract":
                raise
            from ionian.conformance.campaign import IMPLEMENTATIONS  # noqa: PLC0415  # as above

            names = [shipped_name(one.target) for one in find_protocol(spec).ir.refinements]
            commands = [f"`ionian refine {quoted(spec)} {name}`" for name in names if name]
            if (name := spec.replace("-", "_")) in IMPLEMENTATIONS:
                commands.append(
                    f"`ionian refine impl {spec}` to check impl/{name} against its spec"
                )
            write = f"; write {', or '.join(commands)}" if commands else ""
            raise click.UsageError(
                f"missing ABSTRACT, the simpler protocol that {spec} refines{write}", ctx
            ) from None

    def _instead_of(self, unknown: str, ctx: click.Context) -> str:
        """If only `refine impl` has the option, the user has probably left out `impl`."""
        from ionian.cli.implementations.refine_impl import refine_impl  # noqa: PLC0415  # as above
        from ionian.conformance.campaign import IMPLEMENTATIONS  # noqa: PLC0415  # as above

        spec = "".join(ctx.meta["spec_named"])
        is_of_impl = any(unknown in each.opts for each in refine_impl.params)
        if is_of_impl and unknown != "--nodes" and spec.replace("-", "_") in IMPLEMENTATIONS:
            return f"; to test the code, write `ionian refine impl {spec}` with this option"
        return super()._instead_of(unknown, ctx)


@click.command(cls=RefineCommand)
@click.argument("abstract")
@search_options
@long_search_options
@output_options
def refine(
    *,
    protocol: Protocol,
    abstract: str,
    save: Path | None,
    resume: Path | None,
    output: Output,
    **asked: Any,
) -> int:
    """Check that a spec refines a more abstract one.

    SPEC defines a refinement mapping to ABSTRACT. Every step of SPEC must map to a step of ABSTRACT
    or to a stuttering step. Try: `ionian refine paxos voting`, `ionian refine raft replicated-log`.

    To check an implementation against its spec, see `ionian refine impl --help`.
    """
    saved = save_of(save, resume)
    with naming_native_options(), live_progress(console(stderr=True)) as progress:
        result = run_refine(
            protocol,
            find_protocol(abstract),
            save=saved,
            progress=progress,
            **settings_of(protocol, asked),
        )
    next_step = next_proof(result.origin) if result else ""
    if saved and result.stopped and result.trace is None:
        next_step = resume_command(saved)
    return output.finish(protocol, result, print_refinement, next_step)
