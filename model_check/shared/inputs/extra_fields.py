"""Separates the fields in and around a record into those of its format and the others."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from ionian.model_check.shared.inputs.field_names import NOTE, known_fields
from ionian.model_check.shared.inputs.input_lines import BadLine, quoted
from ionian.model_check.shared.inputs.log_lines import Enclosed, Fields

ENCLOSING = "(enclosing field)"
"""A pseudo-field that holds the key under which a record is logged."""
_ASSIGNMENT = re.compile(r'(?<![^\s,\[({])([\w.]{1,60})=("[^"]*"|[^\s,\])}"]+)')
_DEEPEST = 8
WORD = "(word "
"""Begins the names of the words around a record: `(word 1)`, `(word 2)`."""
_OF_ANY_LOG = re.compile(
    r"\x1b\[[\d;]*m|(?<=\w)\[\d+\]"  # a colour, a process
    r"|\b(?:mon|tue|wed|thu|fri|sat|sun)\b"
    r"|\b(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec) +\d+\b"
    r"|(?<![\w/-])\d+(?:[-/:.,T+]\d+)+(?:Z|[nuµm]?s|\s[AP]M\b)?"  # a date, a time
    r"|\b(?:\d+[nuµm]?s|\d{9,}|[IWE]\d{4}\s[\d:.]+\s+\d+)\b"
    r"|\b(?:trace|debug|dbg|info|inf|notice|warn|warning|wrn|error|err|fatal|stdout|stderr)\b"
    r"|(?<![\w./-])[\w./-]+\.\w{1,5}:\d+"  # a place in the source
    r"|\b(?:main(?:thread)?|(?:pool|thread|worker|goroutine|client|process)[-_ #]?\d+)\b",
    re.IGNORECASE,
)
_WORD = re.compile(r"\[[-\s]*(\w[^\[\]]*)\]|/?\w[\w./-]*")
_LONGEST_TEXT = 500


@dataclass(frozen=True)
class Sorted:
    """The fields of a line. Inner ones among `others` have names such as `request.path`."""

    known: Fields
    others: Fields


def sorted_fields(
    line: int, record: Fields, known: frozenset[str], skipped: dict[str, None], wanted: str = ""
) -> Sorted:
    """The fields of a record, including those of its format that are logged outside it.

    The names of the others go to `skipped`, except the one that is `wanted`. Raises BadLine.
    """
    own = known_fields(line, record, known, skipped, harmless=frozenset([wanted.lower()]))
    others = []
    if len(own) < len(record):
        others = [(name, value) for name, value in record.items() if name.lower() not in known]
    if isinstance(record, Enclosed):
        for name, value in record.around:
            if name.lower() not in known - {NOTE}:
                others.append((name, value))
            elif own.setdefault(name.lower(), value) == value:
                skipped.pop(name, None)
            else:
                raise BadLine(
                    line, quoted(name), "appears both inside and outside the event; rename one"
                )
        others += fields_of_text(record.text).items()
        others += [(ENCLOSING, ".".join(record.path))] if record.path else []
    skipped.pop(wanted, None)
    return Sorted(own, dict(flattened(others)) if others else {})


def fields_of_text(text: str) -> Fields:
    """The fields in the text around a record: each `name=value`, and all distinctive words."""
    found: Fields = {name: value.strip('"') for name, value in _ASSIGNMENT.findall(text)}
    rest = _OF_ANY_LOG.sub(" ", _ASSIGNMENT.sub(" ", text)[:_LONGEST_TEXT])
    for number, word in enumerate(_WORD.finditer(rest), start=1):
        found[f"{WORD}{number})"] = f"[{word[1].strip()}]" if word[1] else word[0]
    return found


def flattened(fields: Iterable[tuple[str, object]], depth: int = 0) -> Iterator[tuple[str, object]]:
    """The fields, with those of inner objects in their place."""
    for name, value in fields:
        if isinstance(value, dict) and depth < _DEEPEST:
            yield from flattened(((f"{name}.{n}", v) for n, v in value.items()), depth + 1)
        else:
            yield name, value
