"""Makes sure that a command checks the present checkout.

It could otherwise check an installed copy of the specs and implementations.
"""

from __future__ import annotations

import importlib.util
from collections.abc import Iterator, Sequence
from pathlib import Path

from ionian.spec.language import IonianError

_MARKS = {"spec": "language", "impl": "raft"}
"""The packages that users edit. Each has a folder that distinguishes it from other packages of the
same name.
"""
_WITHOUT_SPEC = ("linearize", "serve", "inspect")
_ONLY_SHOWING = ("list", "explore", "play", "export")


def check_sources() -> None:
    """Raise IonianError if the current folder is in another checkout.

    The user would expect its files to be checked, and they would not be.
    """
    here = Path.cwd()
    checked = {package: _installed(package) for package in _MARKS}
    for folder in (here, *here.parents):
        for package in _copies(folder):
            if not (folder / package).samefile(checked[package]):
                raise IonianError(
                    f"this `ionian` checks the files in {checked[package].parent}, "
                    f"not the {package}/ of {folder};"
                    " install the latter with "
                    f"`pip install -e {'.' if folder == here else folder}`, "
                    "or run `python -m ionian` there"
                )


def elsewhere(command: Sequence[str]) -> str:
    """The folder that a command has checked, such as `spec/ in FOLDER`.

    Empty for the current folder, and for a spec that is named by its path.
    """
    # Histories and servers need no spec, and a command that shows a spec checks nothing.
    own = not command or command[0] in _WITHOUT_SPEC
    own = own or command[0] in _ONLY_SHOWING or any(word.startswith("--why") for word in command)
    own = own or any(".py" in word or word in ("-h", "--help", "--version") for word in command)
    if own or any(_copies(Path.cwd())):
        return ""
    packages = (
        ["impl"]
        if command[0] in ("run", "latency")
        else ["spec", "impl"]
        if command[:2] == ["refine", "impl"]
        else ["spec"]
    )
    return (
        f"{' and '.join(f'{package}/' for package in packages)} in {_installed(packages[0]).parent}"
    )


def _copies(folder: Path) -> Iterator[str]:
    """The packages of Ionian in a folder."""
    return (
        package
        for package, mark in _MARKS.items()
        if (folder / package / mark / "__init__.py").is_file()
    )


def _installed(package: str) -> Path:
    """The folder from which Python imports a package."""
    found = importlib.util.find_spec(package)
    assert found is not None and found.origin is not None
    return Path(found.origin).parent
