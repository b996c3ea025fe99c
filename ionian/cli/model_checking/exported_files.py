"""Writes the files of `export tla` into a folder, and keeps what the user has edited there.

People use TLC by editing the configuration. An edited file stays if the export has nothing new for
it. Otherwise the command stops, because TLC would silently check an outdated scope or spec.

A file from 0.14.0 or earlier has no checksum, so it may or may not be edited. It is replaced, and a
copy is kept.
"""

import itertools
import os
import shutil
from collections.abc import Mapping
from enum import Enum, auto
from pathlib import Path

import click

from ionian.cli.shared.overwriting import insists, say_kept
from ionian.errors import IonianError
from ionian.model_check.tla.checksum import is_unedited, stated_checksum, without_checksum
from ionian.platforms.files import check_writable, write_file
from ionian.platforms.overwriting import OutputKind, has_contents
from ionian.platforms.own_files import FileKind
from ionian.platforms.shell import quoted

_FORMER_MARK = "\\* Ionian's next export to this folder replaces this file."
"""Releases 0.10.0 to 0.14.0 have this line in the place of the checksum."""
# Releases up to 0.9.0 have another comment in the module, and none in the configuration.
_OLDEST_MODULE = FileKind(beginning=rb"(?s).*Written by `ionian export tla`")
_OLDEST_CONFIGURATION = FileKind(
    beginning=(
        rb"SPECIFICATION (Fair)?Spec\n(CHECK_DEADLOCK FALSE\n)?\n"
        rb"(CONSTANTS\n(    .*\n)*\n)?"
        rb"INVARIANT TypeOK\n"
    ),
)


class _Plan(Enum):
    WRITE = auto()
    COPY_AND_WRITE = auto()
    KEEP = auto()


def write_export(folder: Path, contents: Mapping[str, str]) -> list[Path]:
    """Write texts by their files' names, and return the written files.

    Raises IonianError before it writes any, if one of them must stay.
    """
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise IonianError(f"cannot create the folder {folder}: {error.strerror}") from None
    texts = {folder / name: text for name, text in contents.items()}
    plans = {file: _plan_for(file, text) for file, text in texts.items()}
    for file, plan in plans.items():
        if plan is _Plan.KEEP:
            say_kept(file, "you have edited it, and the export has nothing new for it")
            continue
        if plan is _Plan.COPY_AND_WRITE:
            click.echo(f"the previous {file}, with any edits, is now {_copy(file)}", err=True)
        write_file(file, texts[file])
    return [file for file, plan in plans.items() if plan is not _Plan.KEEP]


def _plan_for(file: Path, new: str) -> _Plan:
    check_writable(file)
    kind = OutputKind("an export", _is_export)
    kind.check(file, "the export", "move that file, or name another folder with -o")
    if not has_contents(file):
        return _Plan.WRITE
    old = _text_of(file)
    is_the_same = old.replace(_FORMER_MARK, "").rstrip() == without_checksum(new).rstrip()
    if is_unedited(old) or is_the_same:
        return _Plan.WRITE
    if stated_checksum(old) is None or insists("--output", file.parent):
        return _Plan.COPY_AND_WRITE
    if stated_checksum(old) == stated_checksum(new):
        return _Plan.KEEP
    problem = f"the export would overwrite {file}, which you have edited"
    fix = f"name another folder with -o, or write {quoted(f'--output={file.parent}')}"
    raise IonianError(f"{problem}; {fix} to replace this file and keep a copy of it")


def _is_export(file: Path) -> bool:
    if _has_mark(file):
        return True
    module = file.with_suffix(".tla")
    is_oldest = _OLDEST_MODULE.includes(module) and not _has_mark(module)
    return is_oldest and (file == module or _OLDEST_CONFIGURATION.includes(file))


def _has_mark(file: Path) -> bool:
    text = _text_of(file)
    return _FORMER_MARK in text or stated_checksum(text) is not None


def _text_of(file: Path) -> str:
    """Other line ends and a byte order mark are no edits: Git or an editor may have added them."""
    try:
        return file.read_text(encoding="utf-8-sig", errors="replace")
    except OSError as error:
        raise IonianError(f"{file} cannot be read: {error.strerror}") from None


def _copy(file: Path) -> Path:
    """Copy a file to a free name beside it, such as `Paxos.cfg.old`."""
    endings = itertools.chain([".old"], (f".old-{number}" for number in itertools.count(2)))
    names = (file.with_name(file.name + ending) for ending in endings)
    copy = next(name for name in names if not os.path.lexists(name))
    try:
        shutil.copy(file, copy)
    except OSError as error:
        raise IonianError(f"{copy} cannot be written: {error.strerror}") from None
    return copy
