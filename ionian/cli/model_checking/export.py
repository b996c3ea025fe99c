"""`ionian export tla SPEC -o DIR`: a spec, at a scope, as a TLA+ module."""

from pathlib import Path

import click

from ionian.cli.model_checking.exported_files import write_export
from ionian.cli.shared.command_kinds import SpecCommand, UsualCommand
from ionian.model_check import tla
from ionian.model_check.checking.refine import mapping_to
from ionian.model_check.shared.loading.nesting import blaming_nesting
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.evaluation import abstraction
from ionian.platforms.shell import in_folder
from ionian.spec.language import IonianError, Protocol


@click.group(cls=UsualCommand)
def export() -> None:
    """Write a spec in TLA+, for the model checker TLC."""


@export.command("tla", cls=SpecCommand)
@click.option(
    "--symmetry/--no-symmetry",
    default=False,
    help="Let TLC use symmetry reduction.",
)
@click.option(
    "--refines", metavar="ABSTRACT", help="Let TLC also check that SPEC refines this spec."
)
@click.option(
    "-o",
    "--output",
    type=click.Path(path_type=Path, file_okay=False),
    required=True,
    metavar="DIR",
    help="Folder for the files.",
)
def export_tla(*, protocol: Protocol, symmetry: bool, refines: str | None, output: Path) -> None:
    """Write SPEC as a TLA+ module and a configuration for TLC.

    Example: ionian export tla paxos -o out
    """
    mapping = None if refines is None else mapping_to(type(protocol), find_protocol(refines))
    name = protocol.ir.name
    with blaming_nesting(protocol.ir):
        module, configuration = tla.export(protocol, symmetry, mapping)
    contents = {f"{name}.tla": module, f"{name}.cfg": configuration}
    if mapping is not None:
        abstract, _ = abstraction(protocol, mapping.name)
        if abstract.ir.name == name:
            raise IonianError(
                f"both specs are called {name}, and TLA+ needs two names; rename one of the classes"
            )
        contents[f"{abstract.ir.name}.tla"] = tla.abstract_module(abstract)
    if written := write_export(output, contents):
        click.echo(f"Wrote {', '.join(map(str, written))}")
    click.echo(f"To check {name} with TLC:")
    tlc = f"java -cp /path/to/tla2tools.jar tlc2.TLC -config {name}.cfg {name}"
    for line in in_folder(output, tlc):
        click.echo(f"  {line}")
