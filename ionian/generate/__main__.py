"""`python -m ionian.generate` regenerates the stale records, pages and transcripts of a clone."""

import subprocess
import sys
from importlib.util import find_spec

import click

from ionian.generate import (
    chapters,
    check_statuses,
    commands,
    core_pages,
    lemma_pages,
    parts,
    proof_scopes,
    scope_runs,
    stale_hints,
    unedited,
    weaker_hints,
)
from ionian.generate.clone import require_clone
from ionian.shipped_proofs.rules import runs


def _renew_transcripts() -> None:
    """Only the test of a transcript knows the files that its command needs."""
    if not find_spec("syrupy"):
        click.echo("skipped, because this needs the tests' tools: pip install -e '.[test]'")
        return
    # Two workers must not write one file of snapshots.
    options = ["-q", "-m", "transcript and not long", "--snapshot-update", "--dist", "loadfile"]
    if subprocess.call([sys.executable, "-m", "pytest", *options], cwd=parts.ROOT):
        raise click.ClickException("the tests above fail for more than their wording")


STAGES = {
    "hints": (stale_hints.main, weaker_hints.main, unedited.renew_if_safe),
    "runs": (runs.renew, scope_runs.main),
    "pages": (
        commands.main,
        core_pages.main,
        lemma_pages.main,
        chapters.main,
        proof_scopes.main,
        check_statuses.main,
        parts.main,
    ),
    "transcripts": (_renew_transcripts,),
}
"""Each stage reads what those before it have written."""


@click.command()
@click.argument("stages", nargs=-1, type=click.Choice(list(STAGES)))
def main(stages: tuple[str, ...]) -> None:
    """Renew whatever is stale, or only that of some stages."""
    require_clone()
    for name, programs in STAGES.items():
        if name in (stages or STAGES):
            click.echo(f"looking for stale {name}")
            for program in programs:
                program()


if __name__ == "__main__":
    main()
