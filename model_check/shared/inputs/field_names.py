"""Normalizes the field names and values of a logged object to those of its format."""

import functools
import re
from collections.abc import Collection, Iterable
from difflib import SequenceMatcher
from typing import Any

from ionian.model_check.shared.inputs.input_lines import BadLine, quoted
from ionian.model_check.shared.inputs.log_lines import Fields

NOTE = "note"
"""A field for the user's own data."""
_OF_LOGGERS = frozenset(("@version", "error", "retries", "commit"))
"""Usual fields of logs that resemble a field of some format by chance."""
_LIKE_A_MISSING, _LIKE_A_PRESENT = 0.66, 0.85
_INTEGER = re.compile(r"-?[0-9]{1,20}")


def known_fields(
    line: int,
    found: Fields,
    known: frozenset[str],
    skipped: dict[str, None],
    *,
    where: str = "",
    harmless: frozenset[str] = frozenset(),
) -> Fields:
    """The known fields of an object, in the format's letter case. The others go to `skipped`.

    Raises BadLine if another field looks like a misspelt known one, and is not `harmless`.
    """
    try:
        kept, others = _sorted_out(tuple(found), known, where, harmless)
    except BadLine as bad:
        raise BadLine(line, str(bad)) from None
    skipped.update(others)
    return {name: found[written] for name, written in kept.items()}


@functools.lru_cache(maxsize=512)
def _sorted_out(
    names: tuple[str, ...], known: frozenset[str], where: str, harmless: frozenset[str]
) -> tuple[dict[str, str], dict[str, None]]:
    right = {name.lower(): name for name in known}
    kept: dict[str, str] = {}
    others = []
    for name in names:
        if name.lower() not in right:
            others.append(name)
        elif kept.setdefault(right[name.lower()], name) != name:
            raise BadLine(
                0, quoted(where + name), "appears twice in one object, in different letter case"
            )
    for name in others:
        if name.lower() in harmless or name in _OF_LOGGERS:
            continue
        meant = near_miss(name, known - {NOTE, *kept}, _LIKE_A_MISSING)
        if meant := meant or near_miss(name, known - {NOTE}, _LIKE_A_PRESENT):
            raise BadLine(0, f"unknown field {quoted(where + name)}; did you mean `{meant}`?")
    return kept, dict.fromkeys(where + name for name in others)


def near_miss(word: str, known: Iterable[str], least: float = 0.75) -> str | None:
    """The known word that is most like this one, if the share of equal letters is enough."""
    ratios = [(_likeness(word[:80], other), other) for other in known]
    ratio, nearest = max(ratios, default=(0.0, ""))
    return nearest if ratio >= least else None


@functools.lru_cache(maxsize=4096)
def _likeness(word: str, other: str) -> float:
    return SequenceMatcher(None, _letters(word), _letters(other)).ratio()


def _letters(word: str) -> str:
    return word.lower().replace("_", "").replace("-", "").replace(" ", "")


def as_word(value: Any, words: Collection[str]) -> Any:
    """The word of a format for `Follower` or `RequestVote`. Any other value stays as it is."""
    if not isinstance(value, str) or value in words:
        return value
    return next((word for word in words if _letters(word) == _letters(value)), value)


def as_integer(value: Any) -> Any:
    """The integer for `"3"` or `3.0`. Any other value stays as it is."""
    if type(value) is str and _INTEGER.fullmatch(value):
        return int(value)
    return (
        int(value)
        if type(value) is float and value.is_integer() and abs(value) < 1 << 53
        else value
    )


def as_flag(value: Any) -> Any:
    """The truth value for `"true"` or `"False"`. Any other value stays as it is."""
    return (
        {"true": True, "false": False}.get(value.lower(), value)
        if isinstance(value, str)
        else value
    )
