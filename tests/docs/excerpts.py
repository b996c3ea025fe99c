"""Compares an excerpt with a command's output, and cuts the same excerpt from a changed output.

In an excerpt, a line `...` means any lines. The text between two of them is a *passage*.
"""

import re
from collections import Counter
from dataclasses import dataclass

GAP = "...\n"
MIN_SIMILARITY = 0.4
"""Lines that share fewer words with a passage are about something else."""
_VERDICT = re.compile(r"^[A-Z]{3,}(?: [A-Z]+)*(?=  )", re.MULTILINE)


class NotRenewableError(AssertionError):
    """The output has changed so much that the prose around its excerpt may be wrong."""


@dataclass(frozen=True, order=True)
class _Span:
    start: int
    stop: int


def matches(excerpt, printed):
    """Whether the excerpt is from the output, apart from seconds and line breaks."""
    pattern = ".*".join(re.escape(_plain(passage)) for passage in _passages(excerpt))
    return re.fullmatch(pattern, _plain(printed)) is not None


def renewed(excerpt, printed):
    """The excerpt, with the most similar lines of the output in place of each stale passage."""
    for verdict in _VERDICT.findall(excerpt):
        if verdict not in _VERDICT.findall(printed):
            raise NotRenewableError(f"the verdict is no longer {verdict}:\n{printed}")
    lines = [f"{line.rstrip()}\n" for line in printed.splitlines()]
    spans, unchanged = [], {}
    for passage in filter(str.strip, _passages(excerpt)):
        position = spans[-1].stop if spans else 0
        if span := _exact(passage, lines, position) or _exact(passage, lines, 0):
            unchanged[span] = passage
        spans.append(span or _most_similar(passage, lines))
    spans = _merged(spans)
    if not excerpt.startswith(GAP):
        spans[0] = _Span(0, spans[0].stop)
    if _passages(excerpt)[-1]:
        spans[-1] = _Span(spans[-1].start, len(lines))
    # A line that differs only in its seconds stays out of the diff.
    old = {_timeless(line): line for line in excerpt.splitlines(keepends=True)}
    lines = [old.get(_timeless(line), line) for line in lines]
    text = GAP.join(unchanged.get(s) or "".join(lines[s.start : s.stop]) for s in spans)
    text = GAP * excerpt.startswith(GAP) + text + GAP * (not _passages(excerpt)[-1])
    if matches(text, printed):
        return text
    # The first or the last passage is unchanged, but its line has grown.
    whole = GAP.join("".join(lines[s.start : s.stop]) for s in spans)
    return GAP * (spans[0].start > 0) + whole + GAP * (spans[-1].stop < len(lines))


def _passages(excerpt):
    return re.split(r"^\.\.\.\n", excerpt, flags=re.MULTILINE)


def _timeless(text):
    return re.sub(r"[\d.]+ s\b", "- s", text)


def _plain(text):
    return _timeless(" ".join(text.split()))


def _exact(passage, lines, position):
    """The first lines from a position on that contain the passage."""

    def contain(start, stop):
        return _plain(passage) in _plain("".join(lines[start:stop]))

    for stop in range(position, len(lines) + 1):
        if contain(position, stop):
            return _Span(max(i for i in range(position, stop) if contain(i, stop)), stop)
    return None


def _most_similar(passage, lines):
    """The consecutive lines with the highest Dice coefficient of their words."""
    wanted, verdicts = _words(passage), set(_VERDICT.findall(passage))
    best, highest = None, 0 if verdicts else MIN_SIMILARITY
    for start in (i for i, line in enumerate(lines) if line.strip()):
        words, missing = Counter(), set(verdicts)
        for stop, line in enumerate(lines[start:], start + 1):
            words += _words(line)
            missing -= set(_VERDICT.findall(line))
            similarity = 2 * (words & wanted).total() / (words.total() + wanted.total() or 1)
            if similarity > highest and not missing:
                best, highest = _Span(start, stop), similarity
    if best is None:
        raise NotRenewableError(f"nothing like this is printed:\n{passage}\n{''.join(lines)}")
    return best


def _words(text):
    return Counter(re.findall(r"\w+", _timeless(text)))


def _merged(spans):
    merged = []
    for span in sorted(spans):
        if merged and span.start < merged[-1].stop:
            merged[-1] = _Span(merged[-1].start, max(span.stop, merged[-1].stop))
        else:
            merged.append(span)
    return merged
