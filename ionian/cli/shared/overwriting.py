"""Keeps an output option from replacing a user's history, trace or spec.

In `ionian linearize --json *.ndjson`, the shell makes the first history the value of `--json`. That
history would be lost, and the check would pass without it. Yet a script must be able to write to
the same file on every run. So the file's contents decide, and earlier output is always replaced.
"""

import json
import os
from collections.abc import Sequence
from pathlib import Path

from ionian.model_check.shared.inputs.detection import detect
from ionian.model_check.shared.inputs.file import InputFile, read_text
from ionian.model_check.shared.inputs.input_lines import InputError, at_its_place
from ionian.platforms.files import is_special
from ionian.platforms.own_files import FileKind

MAY_BE_ARGUMENT = "may be one of the files to check"

_OWN_RECORDINGS = {
    "--itf": FileKind(beginning=rb'\{"#meta": \{"format": "ITF", .*?, found by Ionian"'),
    "--history": FileKind(
        beginning=rb'\{"client": \d+, "operation": "\w+", "key": "(k\d+|decree)", '
        rb'"arguments": \[.*\], "invoked": \d+, '
        rb'("returned": \d+, "result": .*, )?"outcome": "\w+"\}\n'
        # No client has begun an operation, so the history has only faults.
        rb'|(\{"fault": .*\n)+\Z'
    ),
    "--trace": FileKind(
        beginning=rb'\{"format":"ionian",.*,"writes":"logged"\}\n\{"event":"start","node":1,'
        # `--real` and `--virtual` merge the files of their nodes, which are in a temporary folder.
        rb'|\{"format": "ionian", .*\n\{"note": "[^"]*ionian-real-'
    ),
}
"""These options write what other commands read. The histories and traces of `ionian run` do not
name their author, so only their exact layout tells them from a user's."""

_PAGES_AND_PICTURES = FileKind(beginning=rb"<!doctype html>|<\?xml|<svg|<graphml|digraph|\x89PNG")
_BLANK = FileKind(beginning=rb"\s{0,100}(\{\s*\}|\[\s*\]|null)?\s{0,100}\Z")
_STAMP = {"version", "format_version"}
_KEYS_OF_RESULTS = (
    _STAMP,
    {"name", "edges"},  # a graph of states or lemmas
    # Up to 0.1.0, a result has no version.
    {"verdict", "file"},
    {"verdict", "spec"},
)
_SOURCES = {".py": "a Python file", ".tla": "a TLA+ spec", ".toml": "a TOML file"}
_SUFFIXES_OF_RECORDINGS = (".ndjson", ".jsonl", ".edn")


def reason_to_keep(path: Path, option: str, *, may_be_argument: bool) -> str | None:
    """Why an option must not replace a file, such as "is a Jepsen log". None if it may.

    `may_be_argument` says that the user may have meant the command to check this file. Even a
    damaged history is kept then, although nothing identifies it as one.
    """
    if not path.is_file() or is_special(path) or _BLANK.may_replace(path):
        return None
    # Earlier output comes first, because a report may quote the lines of a trace.
    if _is_earlier_output(path, option):
        return None
    # Through a link, the target is replaced, so its name counts too.
    suffixes = (path.suffix.lower(), path.resolve().suffix.lower())
    for suffix in suffixes:
        if suffix in _SOURCES:
            return f"is {_SOURCES[suffix]}"
    try:
        with at_its_place(path):
            recording = detect(InputFile(path))
    except InputError:  # such as an archive, which may hold a history
        return "has contents that Ionian cannot identify"
    if recording is not None:
        author = ", but no output of this option" if option in _OWN_RECORDINGS else ""
        return f"is {recording.value}{author}"
    if any(suffix in _SUFFIXES_OF_RECORDINGS for suffix in suffixes):
        return "may be a history or a trace"
    if may_be_argument and not _is_placeholder(path):
        return MAY_BE_ARGUMENT
    return None


def may_be_misplaced(path: Path, option: str, words: Sequence[str]) -> bool:
    """Whether a command line may have made one of the files to check the value of an option.

    No pattern of the shell gives `--json=FILE`. In `--json FILE`, the file is suspect if it has the
    suffix of another file on the line. It is also suspect if another file follows it, as in the
    expansion of `logs/*`, unless it is named after the option, like `result.json`.
    """
    if option not in words[:-1]:
        return False
    position = words.index(option) + 1
    following = words[position + 1 :]
    others = [Path(word) for word in (*words[:position], *following) if os.path.isfile(word)]
    if any(other.suffix == path.suffix for other in others):
        return True
    precedes_a_file = bool(following) and os.path.isfile(following[0])
    return precedes_a_file and path.suffix != f".{option.lstrip('-')}"


def _is_earlier_output(path: Path, option: str) -> bool:
    if option in _OWN_RECORDINGS and _OWN_RECORDINGS[option].includes(path):
        return True
    return _PAGES_AND_PICTURES.includes(path) or _is_json_result(_json_in(path))


def _json_in(path: Path) -> object:
    """The one value in a file, or None. A formatter or a shell may have changed its layout."""
    try:
        return json.loads(read_text(path))
    except InputError, ValueError, RecursionError:
        return None


def _is_json_result(document: object) -> bool:
    """Also true of a script's own object around a result."""
    results = document if isinstance(document, list) else [document]
    return all(map(_is_result, results)) or _wraps_a_result(document)


def _is_result(value: object) -> bool:
    return isinstance(value, dict) and any(keys <= value.keys() for keys in _KEYS_OF_RESULTS)


def _wraps_a_result(document: object) -> bool:
    unvisited: list[object] = [document] if isinstance(document, dict) else []
    while unvisited:
        value = unvisited.pop()
        if isinstance(value, dict):
            if {"verdict", *_STAMP} <= value.keys():
                return True
            unvisited += value.values()
        elif isinstance(value, list):
            unvisited += value
    return False


def _is_placeholder(path: Path) -> bool:
    """One flat object, such as `{"verdict": "pending"}`, has no room for a sequence of events.

    It could be a log of a single event, so its name or a key must also fit a result.
    """
    document = _json_in(path)
    if not isinstance(document, dict) or not (path.suffix == ".json" or "verdict" in document):
        return False
    return not any(isinstance(value, dict | list) and value for value in document.values())
