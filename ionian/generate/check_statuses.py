"""Writes the table that gives a check its status into the reference."""

from pathlib import Path

from ionian.checks.stages import TABLE, Row, Stage

PAGE = Path(__file__).parents[2] / "docs" / "reference" / "checks.md"
_HEAD = "| stage | finding | status | with `--strict` |\n|---|---|--:|--:|\n"


def renewed(page: str) -> str:
    """The page with the present rows."""
    before, rest = page.split(_HEAD)
    return "".join([before, _HEAD, *map(_line, TABLE), "\n", rest.partition("\n\n")[2]])


def _line(row: Row) -> str:
    stages = "any" if len(row.stages) == len(Stage) else ", ".join(row.stages)
    return f"| {stages} | {row.words} | {row.status} | {row.strict_status} |\n"


def main() -> None:
    """Write the page."""
    PAGE.write_text(renewed(PAGE.read_text(encoding="utf-8")), encoding="utf-8")
