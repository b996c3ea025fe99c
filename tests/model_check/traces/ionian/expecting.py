"""What the tests of scripted traces expect of the validator."""

from pathlib import Path

from tests.model_check.traces.ionian.ionian_traces import (
    checked,
)

X = {"last_log_index": 1, "last_log_term": 1}
FOLLOWS = {"term": 1, "voted_for": "a"}
JSON_KEYS = {
    "file",
    "verdict",
    "events",
    "valid_events",
    "line",
    "reason",
    "rule",
    "action",
    "conjunct",
    "cut_off_line",
    "monitor",
    "seconds",
    "caveats",
    "version",
    "format_version",
}


def assert_explained(lines, tmp_path: Path) -> None:
    result = checked(lines, tmp_path)
    assert result.invalid_line is None, result.invalid_line
    assert (result.verdict, result.valid_events, result.events) == (
        "valid",
        len(lines) - 1,
        len(lines) - 1,
    )


def assert_refused(lines, tmp_path: Path, *, line: int, action: str, conjunct: str) -> str:
    """TraceMismatch there; the reason in words."""
    result = checked(lines, tmp_path)
    assert result.verdict == "invalid"
    assert result.invalid_line is not None
    assert (
        result.invalid_line.line,
        result.invalid_line.reason.action,
        result.invalid_line.reason.conjunct,
    ) == (line, action, conjunct)
    assert (result.valid_events, result.events) == (line - 2, len(lines) - 1)
    return result.invalid_line.reason.why
