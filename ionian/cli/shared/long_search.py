"""The options of `check` and `refine` for long searches: a folder, a cluster and a time limit."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import click

from ionian.cli.shared.files import together
from ionian.cli.shared.seconds import Seconds
from ionian.model_check.explore.common.contract import BACKENDS, NotCompilable, Save
from ionian.platforms.shell import joined
from ionian.spec.language import IonianError

_ONLY_NATIVE = ("--save", "--resume", "--on", "--print-code")
_FOLDER = click.Path(path_type=Path, file_okay=False)
long_search_options = together(
    click.option(
        "--save",
        type=_FOLDER,
        metavar="DIR",
        help="Save the search to a new folder, so that it can be resumed.",
    ),
    click.option("--resume", type=_FOLDER, metavar="DIR", help="Resume a saved search."),
    click.option(
        "--on",
        type=click.Choice(BACKENDS),
        help="Search on the Ray cluster at RAY_ADDRESS, or on a local one.",
    ),
    click.option(
        "--max-time",
        type=Seconds(),
        metavar="SECONDS",
        help="Stop after this time. Includes compilation.",
    ),
)


def save_of(save: Path | None, resume: Path | None) -> Save | None:
    """The folder of the search, if there is one."""
    if save and resume:
        raise IonianError(
            "--save starts a search and --resume continues one; leave one of them out"
        )
    folder = resume or save
    return Save(folder, resume=resume is not None) if folder else None


@contextmanager
def naming_native_options() -> Iterator[None]:
    """Complete the advice to use the interpreter, which does not support some options."""
    try:
        yield
    except NotCompilable as error:
        asked = click.get_current_context().params
        given = [name for name in _ONLY_NATIVE if asked.get(name[2:].replace("-", "_"))]
        if given:
            error.advice = f", and leave out {' and '.join(given)}{error.advice}"
        raise


def former_defaults(resume: Path | None) -> dict[str, object]:
    """The scope and the reductions of a search that an earlier release saved.

    That release may have had other defaults.
    """
    if resume is None:
        return {}
    from ionian.model_check.explore.saved.upgrade import asked_formerly  # noqa: PLC0415  # only native runs need LLVM

    asked = asked_formerly(Save(resume))
    sizes = {f"scope_{name}": size for name, size in asked.get("scope", {}).items()}
    return sizes | {name: asked.get(name) for name in ("symmetry", "eager")}


def resume_command(saved: Save) -> str:
    """The command that resumes this search.

    If it ended before it had written anything, that is the same command.
    """
    context = click.get_current_context()
    words = [
        word
        for word in context.meta["words"]
        if word != "--estimate" and not word.startswith(("--save=", "--resume="))
    ]
    for option in ("--save", "--resume"):
        if option in words:
            del words[words.index(option) : words.index(option) + 2]
    return "next: " + joined(
        [
            "ionian",
            str(context.command.name),
            *words,
            "--resume" if saved.about.exists() else "--save",
            str(saved.folder),
        ]
    )
