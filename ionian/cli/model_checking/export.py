"""`ionian export tla SPEC -o DIR`: a spec, at a scope, as a TLA+ module."""

import re
from pathlib import Path

import click

from ionian.cli.shared.command_kinds import SpecCommand, UsualCommand
from ionian.model_check import tla
from ionian.model_check.checking.refine import mapping_to
from ionian.model_check.shared.loading.nesting import blaming_nesting
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.evaluation import abstraction
from ionian.model_check.tla.export import MARK
from ionian.platforms.files import check_replaceable, check_writable, write_file
from ionian.platforms.own_files import FileKind
from ionian.platforms.shell import in_folder
from ionian.spec.language import IonianError, Protocol

_MARKED = FileKind(beginning=rb"(?s).*" + re.escape(MARK.encode()))
# Releases up to 0.9.0 have another comment in the module, and none in the configuration.
_OLD_MODULE = FileKind(beginning=rb"(?s).*Written by `ionian export tla`")
_OLD_CONFIGURATION = FileKind(
    beginning=(
        rb"SPECIFICATION (Fair)?Spec\n(CHECK_DEADLOCK FALSE\n)?\n"
        rb"(CONSTANTS\n(    .*\n)*\n)?"
        rb"INVARIANT TypeOK\n"
    ),
)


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
    try:
        output.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise IonianError(f"cannot create the folder {output}: {error.strerror}") from None
    for file in contents:
        _check_output(output / file)
    for file, text in contents.items():
        write_file(output / file, text)
    click.echo(f"Wrote {', '.join(str(output / file) for file in contents)}")
    click.echo(f"To check {name} with TLC:")
    tlc = f"java -cp /path/to/tla2tools.jar tlc2.TLC -config {name}.cfg {name}"
    for line in in_folder(output, tlc):
        click.echo(f"  {line}")


def _check_output(file: Path) -> None:
    """The folder may have a `Paxos.tla` or a `Paxos.cfg` of the user's."""
    check_writable(file)
    module = file.with_suffix(".tla")
    is_old_export = _OLD_MODULE.includes(module) and not _MARKED.includes(module)
    if is_old_export and (file == module or _OLD_CONFIGURATION.includes(file)):
        return
    check_replaceable(file, _MARKED, "-o")
