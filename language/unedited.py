"""Recognizes the text of a spec or a proof as Ionian ships it.

Ionian's tests know some things about these texts: that they are safe, that their listed scopes
finish, and which warnings they would get for a deliberate choice. None of that is known after an
edit. People edit `spec/raft.py` where it is, so only the text can decide, and never the path.
"""

import functools
import hashlib
import json
import re
from pathlib import Path

from ionian.folders import folder_of

RECORD = folder_of("proofs") / "_records" / "unedited.json"
"""The digest of each module. `python -m ionian.generate` writes it."""

_IMPORT = re.compile(r"^from (ionian\.[\w.]+) import (\([^)]*|.*)", re.MULTILINE)


def is_unedited(file: str) -> bool:
    """Whether a file has a shipped text, as have all the specs and proofs that it imports.

    For a whole spec, pass `spec.ir.place.file`. What the parser makes has no file, and is unedited.
    """
    if not file:
        return True
    text = _text_of(Path(file))
    return digest_of(text) in _recorded().values() and _has_unedited_imports(text)


def digest_of(text: str) -> str:
    """What the record keeps of a text."""
    return hashlib.sha256(text.encode()).hexdigest()[:16]


@functools.cache  # as Python imports a module only once
def _has_unedited_imports(text: str) -> bool:
    waiting = _imported_by(text)
    seen = set[str]()
    while waiting:
        module = waiting.pop()
        seen.add(module)
        imported = _text_of(_file_of(module))
        if digest_of(imported) != _recorded()[module]:
            return False
        waiting |= _imported_by(imported) - seen
    return True


def _imported_by(text: str) -> set[str]:
    """The recorded modules that a shipped text imports. An imported name may be a module, too."""
    modules = set()
    for package, names in _IMPORT.findall(text):
        modules.add(package)
        modules.update(f"{package}.{name}" for name in re.findall(r"\w+", names))
    return modules & _recorded().keys()


def _file_of(module: str) -> Path:
    _, folder, *rest = module.split(".")
    path = folder_of(folder).joinpath(*rest)
    file = path.with_suffix(".py")
    return file if file.exists() else path / "__init__.py"


def _text_of(file: Path) -> str:
    try:
        return file.read_text(encoding="utf-8", errors="replace")
    except OSError:  # such as the cell of a notebook
        return ""


@functools.cache
def _recorded() -> dict[str, str]:
    """Empty if the record has not been written yet."""
    digests: dict[str, str] = json.loads(_text_of(RECORD) or "{}")
    return digests
