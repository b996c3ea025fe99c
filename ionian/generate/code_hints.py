"""Regenerates the hints for the proofs of the code: `python -m ionian.generate.code_hints`."""

from functools import partial

import click

from ionian.checks.code_proofs import PROVABLE, subject_of
from ionian.generate.clone import require_clone
from ionian.language.errors import short_path
from ionian.model_check.prove_code.paths.hints import Hint
from ionian.model_check.prove_code.proving.hint_files import read_hints, shipped_file, text_of
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from ionian.model_check.prove_code.proving.runner import prove_all
from ionian.platforms.files import write_file

SIZES = (ANY_SIZE, 3)
"""The default, and the size at which a counterexample is sought first."""
_SETTINGS = Settings(fresh=True, jobs=1, timeout=1800)
"""A new worker knows no unsat core yet, and a single one proves in a fixed order."""


def used_hints(name: str, nodes: int) -> set[Hint]:
    """Prove a core. Returns the shipped hints that have applied, and the new ones."""
    proof = prove_all(partial(subject_of, name, nodes), _SETTINGS)
    if not proof:
        raise click.ClickException(f"{name} is not proved: {proof.objection}")
    return {hint for outcome in proof.outcomes for hint in outcome.hints}


def record(name: str) -> None:
    """Write the hints of a core."""
    file = shipped_file(name)
    old = set(read_hints(file))
    used = {nodes: used_hints(name, nodes) for nodes in SIZES}
    write_file(file, text_of(set().union(*used.values())))
    for nodes in SIZES:
        if not used[nodes] <= old:  # only another proof shows which of the new hints are of use
            used[nodes] = used_hints(name, nodes)
    hints = set[Hint]().union(*used.values())
    write_file(file, text_of(hints))
    click.echo(f"{short_path(str(file))}: {len(hints):,} hints, {len(hints - old):,} of them new")


@click.command()
@click.argument("names", nargs=-1, type=click.Choice(PROVABLE))
def main(names: tuple[str, ...]) -> None:
    """Write the hints for the proofs of these cores, or of all."""
    require_clone()
    for name in names or PROVABLE:
        record(name)


if __name__ == "__main__":
    main()
