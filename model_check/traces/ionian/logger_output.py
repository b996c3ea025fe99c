"""Reads a trace in Ionian's format as a logger has written it. `lines.py` knows the plain form."""

import re
from collections.abc import Iterator
from dataclasses import replace
from operator import itemgetter
from typing import Any

from ionian.model_check.shared.inputs.detection import field_pattern, names_pattern
from ionian.model_check.shared.inputs.field_names import (
    as_flag,
    as_integer,
    as_word,
    known_fields,
    near_miss,
)
from ionian.model_check.shared.inputs.file import InputFile
from ionian.model_check.shared.inputs.input_lines import BadLine
from ionian.model_check.shared.inputs.log_lines import Fields, Records
from ionian.model_check.traces.ionian import lines
from ionian.model_check.traces.ionian.lines import (
    EVENTS,
    MESSAGES,
    ROLES,
    STATE_FIELDS,
    Decoder,
    Header,
    Line,
)

_OF_EVENTS = frozenset[str]().union(*lines.FIELDS.values())
_OF_MESSAGES = frozenset[str]().union(*lines.MESSAGE_FIELDS.values())
_OPTIONS = ("logged", "at once", "later", "partial", "whole", lines.NAME)
_MAX_CONTEXT = 4
"""A logger may add this many fields of a node's state to any line."""


def _is_header(found: Fields) -> bool:
    names = {name.lower() for name in found}
    has_name = any(as_word(value, [lines.NAME]) == lines.NAME for value in found.values())
    return "event" not in names and has_name + len(names & {"format", "nodes"}) >= 2


def _is_record(found: Fields) -> bool:
    if found.get("event") in EVENTS:
        return True
    lower = {name.lower(): value for name, value in found.items()}
    message = lower.get("message")
    if (
        isinstance(message, dict)
        and len(_OF_MESSAGES.intersection(map(str.lower, message)) - {lines.NOTE}) > _MAX_CONTEXT
    ):
        return True
    if len(lower.keys() & STATE_FIELDS) > _MAX_CONTEXT or _is_header(found):
        return True
    events = [value for name, value in lower.items() if near_miss(name, ["event"])]
    return "node" in lower and any(near_miss(str(event), EVENTS, 0.8) for event in events)


_PIECES = (
    field_pattern(
        "event|node|voted_for|vote_granted|leader_commit|(last|prev|commit|match|snapshot)_\\w{0,9}(index|term)"
    ),
    field_pattern("format", lines.NAME),
    names_pattern("event", "node", "voted_for"),
    names_pattern("event", "node", "kind", "from", "term"),
    r'^\{$|\{"\w*"?$|\bevent=(start|receive|step|send)\b.*\b(voted_for|kind)\b',
)
RECORDS = Records(
    _is_record, re.compile("|".join(_PIECES), re.IGNORECASE), _OF_EVENTS - {"message", lines.NOTE}
)


class LoggedTrace:
    """The header and the events of a file. One that continues another file needs no header."""

    def __init__(self, file: InputFile, continues: LoggedTrace | None = None) -> None:
        self.file = file
        self.header_fields: Fields
        self._origin: str
        if continues is None:
            number, found = next(RECORDS.of_file(file), (1, {}))
            if not _is_header(found):
                raise BadLine(number, lines.NO_HEADER)
            self.header_fields, self._origin = self._plain_header(number, found), f"line {number}"
            self.header: Header = lines.decode_header(number, self.header_fields)
        else:
            self.header, self.header_fields = continues.header, continues.header_fields
            self._origin = str(continues.file.path)
        self._decoder = Decoder(self.header)
        self._is_plain = True
        self._names = {as_integer(name): name for name in self.header.nodes}

    def add_nodes_of(self, file: InputFile) -> None:
        """Widen the header for the files that continue this one.

        A node cannot know who joins later.
        """
        number, found = next(RECORDS.of_file(file), (1, {}))
        if "event" in found or not _is_header(found):
            return
        other = lines.decode_header(number, self._plain_header(number, found))
        if other.voters and other.voters == self.header.voters:
            nodes = list(dict.fromkeys(self.header.nodes + other.nodes))
            self.header_fields = self.header_fields | {"nodes": nodes}
            self.header = lines.decode_header(number, self.header_fields)

    def _covers(self, other: Header) -> bool:
        if other.voters and set(other.nodes) <= set(self.header.nodes):
            other = replace(other, nodes=self.header.nodes)
        return other == self.header

    def __iter__(self) -> Iterator[Line]:
        return map(itemgetter(0), self.with_fields())

    def with_fields(self) -> Iterator[tuple[Line, Fields]]:
        """Each event, with its fields in the plain form. Raises BadLine."""
        position = 0
        for number, decoded in RECORDS.decoded(self.file, self._decode):
            if decoded is not None:
                position += 1
                line, fields = decoded
                yield Line._make((number, position, *line[2:])), fields

    def _decode(self, number: int, found: Fields) -> tuple[Line, Fields] | None:
        """An event without its position; None for a header."""
        if "event" not in found and _is_header(found):
            if not self._covers(lines.decode_header(number, self._plain_header(number, found))):
                raise BadLine(number, f"the header must be the same as in {self._origin}")
            return None
        if self._is_plain:
            try:
                return self._decoder.event(number, 0, found), found
            except BadLine:
                self._is_plain = False
        plain = self.plain_event(number, found)
        return self._decoder.event(number, 0, plain), plain

    def _plain_header(self, number: int, found: Fields) -> Fields:
        known = known_fields(
            number, found, lines.HEADER_FIELDS, self.file.skipped_fields, harmless=_OF_EVENTS
        )
        return {name: as_integer(as_word(value, _OPTIONS)) for name, value in known.items()}

    def plain_event(self, number: int, found: Fields) -> Fields:
        """An event without a logger's additions. Errors are left for the decoder."""
        lower = {name.lower(): value for name, value in found.items()}
        event = as_word(lower.get("event"), EVENTS)
        known = lines.FIELDS[event] if event in EVENTS else _OF_EVENTS
        if len(lower.keys() & STATE_FIELDS) > _MAX_CONTEXT or "entries" in lower:
            known |= lines.FIELDS["step"]
        if isinstance(lower.get("message"), dict):
            known |= {"message"}
        for name, value in found.items():
            if isinstance(value, dict) and "message" not in known and near_miss(name, ["message"]):
                known |= {name}
        kept = known_fields(number, found, known, self.file.skipped_fields, harmless=_OF_EVENTS)
        return {name: self._plain(number, name, value) for name, value in kept.items()}

    def _plain(self, number: int, name: str, value: Any) -> Any:
        match name, value:
            case "event" | "role" | "kind", _:
                return as_word(value, (*EVENTS, *ROLES, *MESSAGES))
            case "node" | "voted_for" | "from" | "to", str() | int() | float():
                is_plain = value in self._decoder.place and not isinstance(value, float)
                return (
                    value
                    if is_plain or isinstance(value, bool)
                    else self._names.get(as_integer(value), value)
                )
            case "vote_granted" | "success", _:
                return as_flag(value)
            case "entries", list():
                return [_plain_entry(entry) for entry in value]
            case "message", dict():
                own = frozenset(key for key in map(str.lower, value) if key in _OF_MESSAGES)
                kind = as_word(
                    next((v for k, v in value.items() if k.lower() == "kind"), None), MESSAGES
                )
                known = lines.MESSAGE_FIELDS.get(str(kind), _OF_MESSAGES) | own
                kept = known_fields(
                    number, value, known, self.file.skipped_fields, where="message."
                )
                return {key: self._plain(number, key, inner) for key, inner in kept.items()}
        return value if name == lines.NOTE else as_integer(value)


def _plain_entry(entry: Any) -> Any:
    return (
        [as_integer(entry[0]), *entry[1:]]
        if isinstance(entry, list) and entry
        else as_integer(entry)
    )
