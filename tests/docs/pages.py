"""Reads the parts of a page, and compares its transcripts with what is printed."""

import re
from pathlib import Path

DOCS = Path(__file__).parents[2] / "docs"


def text_of(*pages):
    """The pages, one after the other."""
    return "".join((DOCS / page).read_text(encoding="utf-8") for page in pages)


def section(page, heading):
    """The text below `## heading`, up to the next such heading."""
    _, rest = (DOCS / page).read_text(encoding="utf-8").split(f"\n## {heading}\n")
    return rest.partition("\n## ")[0]


def outside(page, heading):
    """The page without that section."""
    return (DOCS / page).read_text(encoding="utf-8").replace(section(page, heading), "")


def transcripts(page):
    """Each `$ ionian` command of the page, with the output shown below it."""
    text = (DOCS / page).read_text(encoding="utf-8")
    return re.findall(r"^\$ ionian (.*?)\n(.*?)(?=^\$ |^```)", text, flags=re.DOTALL | re.MULTILINE)


def assert_shown(shown, printed):
    """The transcript is the output, but for seconds and line breaks. `...` matches any lines."""

    def plain(text):
        return re.sub(r"[\d.]+ s\b", "- s", " ".join(text.split()))

    parts = re.split(r"^\.\.\.\n", shown, flags=re.MULTILINE)
    assert re.fullmatch(".*".join(re.escape(plain(part)) for part in parts), plain(printed)), (
        printed
    )
