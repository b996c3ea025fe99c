"""`ionian lab`: copy a lab, and grade its stages."""

from __future__ import annotations

from pathlib import Path

import click

from ionian.cli.shared.help_with_pages import GroupedCommandWithPages
from ionian.conformance.labs.solution import Solution
from ionian.conformance.labs.stages import FIRST_STAGES, PAGES, SKELETONS, STAGES, stage_named
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.page_paths import with_paths
from ionian.platforms.shell import quoted
from ionian.report.labs.grade import Request, grade
from ionian.report.shared.printing import console, print_next
from ionian.spec.language.errors import IonianError


@click.group()
def lab() -> None:
    """Write Raft or Paxos yourself, and have it graded."""


@lab.command("copy", cls=GroupedCommandWithPages)
@click.argument("name", type=click.Choice([*FIRST_STAGES]), metavar="NAME")
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path), default=".")
def copy_lab(name: str, folder: Path) -> int:
    """Copy a lab's skeleton into a folder.

    NAME is raft or paxos. FOLDER is the current one by default. No file is overwritten.
    """
    file = folder / f"my_{name}.py"
    skeleton = Path(with_paths(SKELETONS[name])).read_bytes()
    try:
        folder.mkdir(parents=True, exist_ok=True)
        with file.open("xb") as copy:
            copy.write(skeleton)
    except FileExistsError as error:
        raise IonianError(f"{error.filename} exists, and is kept; name another folder") from None
    except OSError as error:
        raise IonianError(f"{file} cannot be written: {error.strerror}") from None
    click.echo(f"wrote {file}")
    click.echo(f"read: {with_paths(PAGES[name])}")
    print_next(console(), f"next: ionian lab grade {quoted(file)} {FIRST_STAGES[name].name}")
    return 0


@lab.command("grade", cls=GroupedCommandWithPages)
@click.argument("file", type=click.Path(path_type=Path))
@click.argument("stage")
@click.option(
    "--seed",
    type=click.IntRange(min=0),
    default=0,
    show_default=True,
    metavar="N",
    help="Random seed. Selects the runs.",
)
@click.option("--full", is_flag=True, help="Show more detail. Lists all messages and prints.")
def grade_stage(file: Path, stage: str, seed: int, full: bool) -> int:
    """Grade one stage of your solution.

    For Raft, STAGE is elections, replication, crashes or figure-8 (proofs/labs/raft.md). For Paxos,
    it is acceptor, proposer, learner or proof (proofs/labs/paxos.md).

    Exit status: 0 conforms or proved, 1 diverges or refuted, 2 the file is unfinished or cannot
    run, 3 interrupted or inconclusive.
    """
    names = [each.name for each in STAGES]
    if str(file) in names and stage not in names:
        raise IonianError(f"the file comes before the stage; swap {file} and {stage}")
    found = stage_named(stage)
    return EXIT_STATUS[grade(console(), Request(Solution(file), found, seed, full))]
