"""Finds the solution in what a student has uploaded: a file or a folder. It runs no code."""

import ast
import os
import re
import warnings
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from ionian.conformance.labs.stages import FIRST_STAGES, SKELETONS
from ionian.errors import IonianError
from ionian.model_check.shared.words.wording import listed
from ionian.page_paths import with_paths

_ARCHIVES = (".zip", ".tar", ".gz", ".tgz", ".bz2", ".xz", ".zst", ".7z", ".rar")
_NOT_BY_STUDENTS = {
    *("__MACOSX", "__pycache__", "__init__.py", "Thumbs.db", "desktop.ini"),
    "site-packages",  # a virtual environment with Ionian has the lab's classes too
}
_MAX_BYTES = 1 << 20
"""How much of a file is searched. An upload may include a video."""


@dataclass(frozen=True)
class Choice:
    """The file to grade, and a sentence about other files that could have been meant."""

    file: Path
    note: str = ""


def is_visible(name: str) -> bool:
    """False for the files and folders that systems and tools create."""
    return not name.startswith(".") and name not in _NOT_BY_STUDENTS


def is_document(upload: Path, lab: str) -> bool:
    """Whether it is a file without code for the lab, such as a PDF or the teacher's notes."""
    may_have_code = upload.is_dir() or _is_python(upload) or _is_archive(upload)
    return not (may_have_code or _has_class(upload, lab) or _is_misnamed_program(upload))


def _is_misnamed_program(file: Path) -> bool:
    """Such as `ann.py.txt`. A page that only quotes some code has the suffix of a document."""
    is_plain = file.suffix.lower() in ("", ".txt")
    return is_plain and bool(re.search(r"^\s+def \w+\(self\b", _text_of(file), re.MULTILINE))


def solution_in(upload: Path, lab: str) -> Choice:
    """Raises IonianError, which says why nothing can be graded."""
    is_folder = upload.is_dir()
    folder = upload if is_folder else upload.parent
    files = sorted(_files_below(upload)) if is_folder else [upload]

    def names(some: Sequence[Path]) -> str:
        return listed([file.relative_to(folder).as_posix() for file in some])

    owner = FIRST_STAGES[lab].owner
    archives = [file for file in files if _is_archive(file)]
    candidates = [file for file in files if file not in archives and _has_class(file, lab)]
    match _preferred(candidates, lab):
        case [file] if not is_folder:
            return Choice(file, _note_on_imports(file))
        case [file] if not (archives and _is_skeleton(file, lab)):
            others = [other for other in (*candidates, *archives) if other != file]
            return Choice(
                file, f"graded {names([file])}, but not {names(others)}" if others else ""
            )
        case [_, _, *_] as tied:
            raise IonianError(f"{names(tied)} each have the class {owner}; keep only one of them")
    if archives:
        raise IonianError(f"{names(archives[:1])} is an archive; unpack it")
    programs = [file for file in files if _is_python(file)]
    if len(programs) == 1:  # loading it gives a more exact error
        return Choice(programs[0], "" if is_folder else _note_on_imports(upload))
    found = "no file in this folder defines" if is_folder else "this file does not define"
    raise IonianError(f"{found} the class {owner}; ask for the student's my_{lab}.py")


def _note_on_imports(file: Path) -> str:
    """A file outside any subfolder is graded alone, because its neighbours may be others' work."""
    modules = re.findall(r"^\s*(?:from|import)\s+(\w+)", _text_of(file), re.MULTILINE)
    neighbours = {file.with_name(f"{module}.py") for module in modules} - {file}
    used = sorted(each.name for each in neighbours if os.path.isfile(each))
    fix = "if that is the same student's work, move the files into a subfolder"
    return f"cannot import {listed(used)}; {fix}" if used else ""


def _files_below(folder: Path) -> Iterator[Path]:
    for parent, subfolders, names in os.walk(folder):
        subfolders[:] = filter(is_visible, subfolders)
        yield from (Path(parent, name) for name in names if is_visible(name))


def _has_class(file: Path, lab: str) -> bool:
    """Search the text, because a solution with a syntax error must be found too."""
    owner = FIRST_STAGES[lab].owner
    if file.name == f"my_{lab}.py":
        # It may import the class, or misspell it. An older attempt must not be graded instead.
        return bool(_text_of(file).strip())
    return bool(re.search(rf"^class\s+{owner}\b", _text_of(file), re.MULTILINE))


def _preferred(candidates: list[Path], lab: str) -> list[Path]:
    """Apply each preference in turn, unless it would leave no file."""
    code = [file for file in candidates if _is_python(file) or _parses(file)] or candidates
    edited = [file for file in code if not _is_skeleton(file, lab)] or code
    programs = [file for file in edited if _is_python(file)] or edited
    return [file for file in programs if file.name == f"my_{lab}.py"] or programs


def _is_skeleton(file: Path, lab: str) -> bool:
    return _text_of(file) == _text_of(Path(with_paths(SKELETONS[lab])))


def _parses(file: Path) -> bool:
    """False for a README that only quotes the class."""
    try:
        with warnings.catch_warnings(action="ignore"):
            ast.parse(_text_of(file))
    except SyntaxError, RecursionError, MemoryError:
        return False
    return True


def _is_archive(file: Path) -> bool:
    return file.suffix.lower() in _ARCHIVES


def _is_python(file: Path) -> bool:
    return file.suffix.lower() == ".py"


def _text_of(file: Path) -> str:
    """Only the ASCII characters, so that the encoding does not matter. Empty if unreadable."""
    try:
        if not file.is_file():  # reading a pipe would block
            return ""
        with file.open(encoding="ascii", errors="ignore") as text:
            return text.read(_MAX_BYTES).replace("\0", "")
    except OSError:
        return ""
