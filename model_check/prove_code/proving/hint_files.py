"""Reads and writes the hints of a proof (`paths/hints.py`), one on each line.

`python -m ionian.generate.code_hints` writes the shipped file. The user's cache has what their own
proofs have needed besides. Neither is trusted, so a line that is no hint is skipped.

A *hint* is what an earlier proof has found out, such as the few facts that a claim needed. It lets
the next proof ask Z3 a small question in place of a large one. A wrong hint costs only time.
"""

from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from ionian.folders import folder_of
from ionian.model_check.prove_code.paths.hints import Example, Fork, Hint, Hints, UnsatCore
from ionian.platforms.cache_folder import cache_root
from ionian.platforms.files import write_file
from ionian.platforms.own_files import FileKind
from ionian.spec.language import IonianError

_CACHED = FileKind(beginning=rb"(core|fork)( [0-9a-f]+)+\n|example [0-9a-f]+( \S+=\S+)*\n")
MAX_BYTES = 2_000_000
"""The limit on a file. The cache drops the hints that have been unused for longest."""


def shipped_file(name: str) -> Path:
    """The hints that come with the proof of a core."""
    return folder_of("proofs") / "_records" / f"{name}.code-hints.txt"


def cached_file(name: str) -> Path:
    """The user's further hints for the proof of a core."""
    return cache_root() / "code-hints" / f"{name}.txt"


def hints_for(name: str, with_cache: bool) -> Hints:
    """The hints with which a proof starts."""
    cached = read_hints(cached_file(name)) if with_cache else []
    return Hints([*cached, *read_hints(shipped_file(name))])


def read_hints(file: Path) -> list[Hint]:
    """The hints of a file, in its order. A file that cannot be read has none."""
    try:
        with file.open(encoding="utf-8-sig", errors="replace") as opened:
            lines = opened.read(MAX_BYTES).splitlines()
    except OSError:
        return []
    return [hint for hint in map(_parsed, lines) if hint is not None]


def text_of(hints: Iterable[Hint]) -> str:
    """The text of a file. It does not depend on the order of the hints."""
    return "".join(sorted(map(_line, hints)))


def cache_hints(name: str, used: set[Hint]) -> None:
    """Put the hints of a proof first in the cache, unless they are shipped."""
    own = used and used.difference(read_hints(shipped_file(name)))
    if not own:
        return
    file = cached_file(name)
    older = [_line(hint) for hint in read_hints(file) if hint not in own]
    text = text_of(own) + "".join(older)
    end_of_last_line = text.rfind("\n", 0, MAX_BYTES) + 1
    with suppress(OSError, IonianError):
        file.parent.mkdir(parents=True, exist_ok=True)
        if _CACHED.may_replace(file):
            write_file(file, text[:end_of_last_line])


def _line(hint: Hint) -> str:
    match hint:
        case UnsatCore():
            words = ["core", hint.formula, *sorted(hint.facts)]
        case Fork():
            words = ["fork", hint.obligation, hint.condition]
        case Example():
            values = [f"{name}={value}" for name, value in sorted(hint.values)]
            words = ["example", hint.cross_check, *values]
    return " ".join(words) + "\n"


def _parsed(line: str) -> Hint | None:
    match line.split():
        case ["core", formula, *facts]:
            return UnsatCore(formula, frozenset(facts))
        case ["fork", obligation, condition]:
            return Fork(obligation, condition)
        case ["example", cross_check, *words]:
            pairs = [word.split("=") for word in words]
            with suppress(ValueError):
                return Example(cross_check, frozenset((name, int(value)) for name, value in pairs))
    return None
