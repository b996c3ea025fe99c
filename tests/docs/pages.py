"""Reads the parts of a page, and compares its transcripts with what is printed."""

import re
from pathlib import Path

from filelock import FileLock

from tests.docs import excerpts

DOCS = Path(__file__).parents[2] / "docs"
_TRANSCRIPT = re.compile(r"^\$ ionian (.*?)\n(.*?)(?=^\$ |^```)", re.DOTALL | re.MULTILINE)

is_renewing = False
"""Whether a stale transcript is rewritten. `tests/renewal.py` sets this."""


class Shown(str):
    """The output in a transcript, which knows its place."""

    page: Path
    number: int

    def rewrite(self, output):
        # Another worker may be renewing another transcript of this page.
        with FileLock(DOCS.parent / "build" / "transcripts.lock"):
            text = self.page.read_text(encoding="utf-8")
            start, end = list(_TRANSCRIPT.finditer(text))[self.number].span(2)
            self.page.write_text(text[:start] + output + text[end:], "utf-8", newline="\n")


def text_of(*pages):
    """The pages, one after the other."""
    return "".join((DOCS / page).read_text(encoding="utf-8") for page in pages)


def section(page, heading):
    """The text below `## heading`, up to the next such heading."""
    _, rest = (DOCS / page).read_text(encoding="utf-8").split(f"\n## {heading}\n")
    return rest.partition("\n## ")[0]


def outside(page, *headings):
    """The page without these sections."""
    text = text_of(page)
    for heading in headings:
        text = text.replace(section(page, heading), "")
    return text


def transcripts(page, heading=None):
    """Each `$ ionian` command of the page, or of one section, with the output shown below it."""
    text = text_of(page)
    part = section(page, heading) if heading else text
    start = text.index(part)
    found = []
    for number, match in enumerate(_TRANSCRIPT.finditer(text)):
        if start <= match.start() < start + len(part):
            shown = Shown(match[2])
            shown.page, shown.number = DOCS / page, number
            found.append((match[1], shown))
    return found


def assert_shown(shown, printed, varying=None):
    """The transcript is the output, but for seconds and line breaks. `...` matches any lines.

    `varying` is a pattern for further text that may differ.
    """
    if excerpts.matches(*(re.sub(varying, "N", x) if varying else x for x in (shown, printed))):
        return
    assert isinstance(shown, Shown), printed
    assert is_renewing, f"{shown.page} is stale; run: python -m ionian.generate\n{printed}"
    shown.rewrite(excerpts.renewed(shown, printed))
