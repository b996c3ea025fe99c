"""Reads the parts of a page that has several topics."""

from pathlib import Path

DOCS = Path(__file__).parents[2] / "docs"


def section(page, heading):
    """The text below `## heading`, up to the next such heading."""
    _, rest = (DOCS / page).read_text(encoding="utf-8").split(f"\n## {heading}\n")
    return rest.partition("\n## ")[0]


def outside(page, heading):
    """The page without that section."""
    return (DOCS / page).read_text(encoding="utf-8").replace(section(page, heading), "")
