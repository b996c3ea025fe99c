"""Recognizes the files that the output options and `play` write, from any release."""

import json
import mmap
from contextlib import suppress
from pathlib import Path

from ionian.model_check.shared.inputs.file import read_text
from ionian.model_check.shared.inputs.input_lines import InputError
from ionian.platforms.overwriting import OutputKind
from ionian.platforms.own_files import FileKind

_STAMP = {"version", "format_version"}
_KEYS_OF_RESULTS = (
    _STAMP,
    # Up to 0.1.0, a result has no version.
    {"verdict", "file"},
    {"verdict", "spec"},
    {"topology", "figures"},
)

_BYTE_ORDER_MARK = rb"(?:\xef\xbb\xbf)?"
_RUN_AS_WRITTEN = FileKind(beginning=rb'\{"#meta": \{"format": "ITF", .*?, found by Ionian"')
_SVG_OF_MATPLOTLIB = FileKind(beginning=rb"<\?xml")
_TITLE_OF_PLOT = b": simulated latency in milliseconds; bars to p50"
_PNG_OF_PLOT = FileKind(
    beginning=rb"(?s)\x89PNG.{0,100}tEXtSoftware\0Ionian"
    # Up to 0.14.0, a plot has no such text. It is 700 pixels high, and has 100 of them per inch.
    rb"|\x89PNG.{8,20}\0\0\x02\xbc\x08\x06\0\0\0.{7,8}pHYs\0\0\x0f\x61"
)


def json_in(path: Path) -> object:
    """The one value in a file, or None. A formatter or a shell may have changed its layout."""
    try:
        return json.loads(read_text(path))
    except InputError, ValueError, RecursionError:
        return None


def _has_result(path: Path) -> bool:
    """An outdated verdict must not survive, even if a script has put its own object around it."""
    document = json_in(path)
    results = document if isinstance(document, list) else [document]
    return all(map(_is_result, results)) or _is_placeholder(document) or _wraps_a_result(document)


def _is_result(value: object) -> bool:
    if not isinstance(value, dict) or _are_grades(value):
        return False
    return any(keys <= value.keys() for keys in _KEYS_OF_RESULTS)


def _is_placeholder(document: object) -> bool:
    """A verdict without any data, such as `{"verdict": "pending"}`."""
    if not isinstance(document, dict) or "verdict" not in document:
        return False
    return not any(isinstance(value, dict | list) and value for value in document.values())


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


def _has_run(path: Path) -> bool:
    if _RUN_AS_WRITTEN.includes(path):  # even if it breaks off
        return True
    match json_in(path):
        case {"#meta": {"format": "ITF", "description": str(description)}}:
            return description.endswith(", found by Ionian")
    return False


def _are_grades(document: object) -> bool:
    match document:
        case {"lab": _, "seed": _, "submissions": list()}:
            return True
    return False


def _has_plot(path: Path) -> bool:
    if not _SVG_OF_MATPLOTLIB.includes(path):
        return _PNG_OF_PLOT.includes(path)
    # The title is drawn after the panels, far from the beginning of the file.
    with (
        suppress(OSError),
        path.open("rb") as file,
        mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as contents,
    ):
        return contents.find(_TITLE_OF_PLOT) >= 0
    return False


def _beginning_with(name: str, pattern: bytes) -> OutputKind:
    return OutputKind(name, FileKind(beginning=rb"%b(?:%b)" % (_BYTE_ORDER_MARK, pattern)).includes)


RESULT = OutputKind("a result", _has_result)
PLOT = OutputKind("a plot", _has_plot)
RUN = OutputKind("a saved run", _has_run)
PAGE = _beginning_with("a page", rb"<!doctype html>\n(.*\n){0,20}<title>Ionian</title>\n<style>")
GRAPH = _beginning_with("a graph", rb"<svg (.*\n){1,20}.*: each lemma, and the lemmas that it ")

GRADES_AS_JSON = OutputKind("a list of grades", lambda path: _are_grades(json_in(path)))
GRADES_AS_CSV = _beginning_with(
    "a table of grades",
    # A spreadsheet that saves the table drops these quotes, so a teacher's edits are kept.
    rb'"submission",("[\w-]+",)+"stages passed","first failure"\n',
)

# Histories and traces do not name their author, so only their exact layout tells them from those
# of a user's system.
HISTORY = _beginning_with(
    "a history",
    rb'\{"client": \d+, "operation": "\w+", "key": "(k\d+|decree)", '
    rb'"arguments": \[.*\], "invoked": \d+, '
    rb'("returned": \d+, "result": .*, )?"outcome": "\w+"\}\n'
    # No client has begun an operation, so the history has only faults.
    rb'|(\{"fault": .*\n)+\Z',
)
TRACE = _beginning_with(
    "a trace",
    rb'\{"format":"ionian",.*,"writes":"logged"\}\n\{"event":"start","node":1,'
    # `--real` and `--virtual` merge the files of their nodes, which are in a temporary folder.
    rb'|\{"format": "ionian", .*\n\{"note": "[^"]*ionian-real-',
)
