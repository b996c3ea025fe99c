"""Extracts the trace lines of etcd's library from a log, and normalizes their fields."""

import re
from typing import Any

from ionian.model_check.shared.inputs.detection import field_pattern, names_pattern
from ionian.model_check.shared.inputs.field_names import as_flag, as_integer, as_word, known_fields
from ionian.model_check.shared.inputs.input_lines import BadLine
from ionian.model_check.shared.inputs.log_lines import Fields, Records

_PARTS = {
    "event": frozenset(("name", "nid", "state", "role", "log", "conf", "msg", "prop")),
    "state": frozenset(("term", "vote", "commit")),
    "msg": frozenset(
        (
            "type",
            "term",
            "from",
            "to",
            "entries",
            "logTerm",
            "index",
            "commit",
            "vote",
            "reject",
            "rejectHint",
        )
    ),
    "prop": frozenset(("cc", "match", "next")),
    "cc": frozenset(("changes", "newconf")),
    "changes": frozenset(("action", "nid")),
}
"""The fields of each object in a line."""
_OUTER = frozenset(("tag", "event"))
_NODES = frozenset(("nid", "vote", "from", "to", "conf", "newconf"))


def _is_record(found: Fields) -> bool:
    if found.get("tag") == "trace":
        return True
    inner = [
        {*map(str.lower, value)} for value in (found, *found.values()) if isinstance(value, dict)
    ]
    return any({"nid", "state", "conf"} <= names for names in inner)


_PIECES = (
    f"{field_pattern('tag', 'trace')}|{field_pattern('nid|conf|rejectHint|newconf')}"
    f"|{names_pattern('nid', 'state', 'conf')}"
)
RECORDS = Records(_is_record, re.compile(_PIECES, re.IGNORECASE), frozenset())


def outer_fields(line: int, found: Fields, skipped: dict[str, None]) -> Fields:
    """A line without the fields of its logger. Raises BadLine if its tag is wrong."""
    outer = known_fields(line, found, _OUTER, skipped)
    if as_word(outer.get("tag"), ["trace"]) != "trace":
        raise BadLine(line, 'the line has an event, so it must have "tag": "trace"')
    return outer


def may_have_other_fields(event: Fields) -> bool:
    """Whether an event, or an object in it, may have a field that the library does not write."""
    for name, part in (
        ("event", event),
        *((name, event.get(name)) for name in ("state", "msg", "prop")),
    ):
        if type(part) is dict and (not _PARTS[name].issuperset(part) or "cc" in part):
            return True
    return False


def plain(
    line: int, path: str, value: Any, words: tuple[str, ...], skipped: dict[str, None]
) -> Any:
    """The value of a field, such as `event.state`. Errors are left for the decoder."""
    name = path.rpartition(".")[2]
    if isinstance(value, dict) and name in _PARTS:
        kept = known_fields(line, value, _PARTS[name], skipped, where=f"{path}.")
        return {
            key: plain(line, f"{path}.{key}", inner, words, skipped) for key, inner in kept.items()
        }
    if isinstance(value, list) and name in ("conf", "newconf", "changes"):
        inner_path = {"conf": "newconf", "newconf": "nid"}.get(name, path)
        return [
            v
            if name == "changes" and isinstance(v, list)
            else plain(line, inner_path, v, words, skipped)
            for v in value
        ]
    if name in _NODES:
        return str(as_integer(value)) if type(as_integer(value)) is int else value
    return as_word(as_flag(as_integer(value)), words)
