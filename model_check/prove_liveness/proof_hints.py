"""The hints of a liveness proof: for each claim, the lemmas that each of its queries used.

Like the hints of a safety proof, they only say what to try first.
"""

import json
from pathlib import Path

import msgspec

from ionian.model_check.prove.hints.hint_text import damage_warning, text_of
from ionian.model_check.prove.record_files import renamed_record_of
from ionian.model_check.prove.solving.prover import Support
from ionian.platforms.progress import announce
from ionian.spec.language import Protocol

FORMER_ENDING = ".progress.json"

type Hints = dict[str, tuple[Support, ...]]


def hints_file_of(spec: type[Protocol]) -> Path:
    """The path of the hints: `lock.liveness-hints.json` for `lock.py`."""
    return renamed_record_of(spec, ".liveness-hints.json", FORMER_ENDING)


def read_liveness_hints(spec: type[Protocol]) -> Hints:
    """The hints of a class and its bases. A damaged file only gets a warning."""
    found: Hints = {}
    for cls in reversed(spec.__mro__):
        if issubclass(cls, Protocol) and cls is not Protocol and hints_file_of(cls).is_file():
            try:
                found |= msgspec.json.decode(text_of(hints_file_of(cls)), type=Hints)
            except (OSError, msgspec.DecodeError) as error:
                announce(damage_warning(hints_file_of(cls), error))
    return found


def hints_text(hints: Hints) -> str:
    """The content of a hints file, with one line for each claim that needs a lemma."""
    lines = [f"{json.dumps(name)}: {json.dumps(used)}" for name, used in hints.items() if any(used)]
    return "{\n" + ",\n".join(lines) + "\n}\n"
