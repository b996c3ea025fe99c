"""Breaks long source into lines, as a formatter would."""

import itertools
import re

_WIDTH = 79
_INDENT = " " * 4
_COMPARISON = r" (?=(not in|(?<!not )in|[<>=!]=|[<>]) )"
_BREAKS = (r" (?=(for|if) )", r"(?<=,) ", r" (?=or )", r" (?=and )", _COMPARISON)
"""The spaces at which a line may end, the best ones first."""


def statement(text: str, depth: int) -> str:
    """The lines of a statement that is indented by some levels."""
    indent = _INDENT * depth
    if len(indent + text) <= _WIDTH:
        return f"{indent}{text}\n"
    value = text.removeprefix("return ")
    if value != text and _spaces(value, " "):
        text = f"return ({value})"
    return "".join(f"{line}\n" for line in _opened(text, indent))


def _wrapped(text: str, indent: str) -> list[str]:
    """The lines of source within brackets."""
    if len(indent + text) <= _WIDTH:
        return [indent + text]
    for pattern in _BREAKS[:1] if text.startswith("for ") else _BREAKS:
        if places := _spaces(text, pattern):
            parts = [text[a:b].strip() for a, b in itertools.pairwise([0, *places, len(text)])]
            return [line for part in parts for line in _wrapped(part, indent)]
    return _opened(text, indent)


def _opened(text: str, indent: str) -> list[str]:
    """The lines of source whose last brackets get lines of their own."""
    if text.rstrip(",")[-1] not in ")}":
        return [indent + text]
    end = len(text.rstrip(",")) - 1
    outside = [i for i, depth in enumerate(_depths(text[:end])) if depth == 0]
    start = max(outside, default=-1) + 2
    inside = _wrapped(text[start:end], indent + _INDENT)
    return [indent + text[:start], *inside, indent + text[end:]]


def _spaces(text: str, pattern: str) -> list[int]:
    """The matches of a pattern outside all brackets."""
    depths = _depths(text)
    return [match.start() for match in re.finditer(pattern, text) if depths[match.start()] == 0]


def _depths(text: str) -> list[int]:
    return list(itertools.accumulate((c in "([{") - (c in ")]}") for c in text))
