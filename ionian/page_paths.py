"""Turns the name of a page or an example into a path that the user can open.

A message names such a file as the repository does. A wheel has these files inside the package, and
even the user of a clone often works in another folder.
"""

import os
import re
from contextlib import suppress
from pathlib import Path

from ionian.folders import FOLDERS, PACKAGE

NAME = re.compile(r"(?<![\w/.-])(?:(?:docs|examples)/[\w/-]+\.\w+|proofs/[\w/-]+\.md)")
_SOURCE = re.compile(rf"(?<![\w/\\.-])(?:{'|'.join(FOLDERS)})/[\w/]+\.py\b")
_PLACE = re.compile(rf"{_SOURCE.pattern}(?=:\d)")
IS_FROM_A_WHEEL = (PACKAGE / "docs").is_dir()


def with_source_paths(text: str) -> str:
    """After an installation from a wheel, the text with a path for each of Ionian's source files.

    Results keep the short name, such as `spec/raft.py:522`, because it is the same everywhere. So
    only what is printed gets the path. A user's own file of that name is left alone.
    """

    def path(found: re.Match[str]) -> str:
        return path_to(found[0]) if _is_only_installed(found[0]) else found[0]

    return _SOURCE.sub(path, text) if IS_FROM_A_WHEEL else text


def with_installed_files(error: str) -> str:
    """After an installation from a wheel, an error that says where Ionian's files are.

    Only a place with a line is known to be Ionian's. The user may have typed any other name, as in
    "there is no file spec/raft.py". So that name stays, and a further line has the path.
    """
    if not IS_FROM_A_WHEEL:
        return error
    error = relative = _PLACE.sub(lambda place: with_source_paths(place[0]), error)
    with suppress(OSError):  # the current folder may have been deleted
        relative = error.replace(f" {Path.cwd()}{os.sep}", " ")
    relative = relative.replace(os.sep, "/").replace(" ./", " ")
    names = dict.fromkeys([*_SOURCE.findall(relative), *NAME.findall(relative)])
    installed = filter(_is_only_installed, names)
    return "\n".join([error, *(f"Ionian's own {name} is at {path_to(name)}" for name in installed)])


def _is_only_installed(name: str) -> bool:
    with suppress(OSError):  # the name may be too long
        return (PACKAGE / name).is_file() and not Path(name).exists()
    return False


def with_paths(message: str) -> str:
    """The message, with a path from the current folder for each page and example that it names."""
    return NAME.sub(lambda name: path_to(name[0]), message)


def names_a_page(message: str) -> bool:
    """Whether a message has the path of a page, which wrapping must leave in one piece."""
    return ".md" in message


def path_to(name: str) -> str:
    """The path from the current folder to the file that has this name in the repository."""
    root = PACKAGE if IS_FROM_A_WHEEL else PACKAGE.parent
    file = root / name
    with suppress(OSError):  # the current folder may have been deleted
        if Path(name).is_file() and Path(name).samefile(file):
            return name
        if file.is_relative_to(Path.cwd()):
            return file.relative_to(Path.cwd()).as_posix()
    return file.as_posix()
