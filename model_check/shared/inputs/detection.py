"""Detects the format of a file from its contents. The first recognizable line decides."""

import re
from collections.abc import Collection
from enum import Enum

from ionian.model_check.shared.inputs.file import InputFile


class Format(Enum):
    """The formats of traces and histories, and ITF."""

    TRACE = "a trace in Ionian's format"
    ETCD = "a trace of etcd's library"
    HISTORY = "a history in Ionian's format"
    JEPSEN_LOG = "a Jepsen log"
    EDN = "a history in EDN"
    JEPSEN_JSON = "a Jepsen history in JSON"
    ITF = "a run of a spec"

    @property
    def is_history(self) -> bool:
        """Whether `linearize` reads it."""
        return self in (Format.HISTORY, Format.JEPSEN_LOG, Format.EDN, Format.JEPSEN_JSON)

    @property
    def advice(self) -> str:
        """What to say to someone who gives such a file to another command."""
        if self.is_history:
            return "a history of clients, not a trace of nodes; check it with `ionian linearize`"
        command = "replay" if self is Format.ITF else "trace validate"
        return f"{self.value}; check it with `ionian {command}`"


def field_pattern(names: str, values: str = "") -> str:
    """A pattern for a field of JSON, also within a quoted text. Both arguments are patterns."""
    quote = r"""\\{0,7}["']"""
    value = rf"\s*{quote}(?:{values}){quote}" if values else ""
    return rf"""["'](?:{names}){quote}\s*:{value}"""


def names_pattern(*names: str) -> str:
    """A pattern for a string with all these fields, in any quotes or none.

    Each name is a pattern.
    """
    return "^" + "".join(rf"(?=.*\b(?:{name})(?:&quot;|[^\w\s]){{0,4}}:)" for name in names)


_SIGNS = {
    Format.TRACE: (
        f"{field_pattern('format', 'ionian')}|^(?=.*{field_pattern('event')}"
        f").*{field_pattern('voted_for')}"
    ),
    Format.ETCD: field_pattern("tag", "trace"),
    Format.HISTORY: (
        f"^.{field_pattern('fault')}|^(?=.*{field_pattern('operation')}"
        f").*{field_pattern('client|invoked|arguments')}"
    ),
    Format.JEPSEN_JSON: (
        f"^(?=.*{field_pattern('process')}).*{field_pattern('type', ':?(?:invoke|ok|fail|info)')}"
    ),
    Format.EDN: r"^(?=.*:process\s).*:type\s+:(invoke|ok|fail|info)\b",
    Format.JEPSEN_LOG: r"(\d|:nemesis)\s+:(invoke|ok|fail|info)\s+:",
}
_HEAD = 1 << 16


def detect(file: InputFile, among: Collection[Format] = tuple(Format)) -> Format | None:
    """The format of a file; None if no line shows one.

    Of the formats in a log, only `among` count.
    """
    head = file.head(_HEAD)  # a document may be one very long line
    if re.match(r'\s*\{\s*"(#meta|vars|states)"', head):
        return Format.ITF
    if re.match(r"(?>(\s|;.*\n)*)[\[(]?(?>(\s|;.*\n)*)(#[\w./]+\s*)?\{\s*:", head):
        return Format.EDN
    signs = {
        form: re.compile(sign, re.IGNORECASE) for form, sign in _SIGNS.items() if form in among
    }
    for _, text in file:
        for form, sign in signs.items():
            if sign.search(text):
                return form
    return None
