"""The tables of a property as Markdown: its rules, and the runs that break it."""

import textwrap
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from ionian.language import ir
from ionian.model_check.explain_proofs.property_summary import PropertyCard, ScenarioRun


@dataclass(frozen=True)
class Section:
    """The tables of one property. The page is two folders below `root`."""

    card: PropertyCard
    root: Path
    address_of_rule: Callable[[str], str]
    page_of_lemmas: str = "lemmas.md"

    def text(self) -> str:
        """The rules, and each run under its heading."""
        parts = [self.rules()]
        for run in self.card.runs():
            parts += [f"{run.heading}:", table(self.rows(run)), _wrapped(run.scenario.comment)]
        return "\n\n".join(filter(None, parts))

    def rules(self) -> str:
        """The lines of the spec and the code that enforce each rule."""
        record = self.card.record
        if record.in_code is not None:
            near = self._lines(self.card.places_of(record.in_code.near).code)
            return _wrapped(f"**In the code:** {record.in_code.says} ({near}).")
        rows = [["the rule", "in the spec", "in the code"]]
        for rule in record.rules:
            places = self.card.places_of(rule)
            link = f'["{rule}"]({self.address_of_rule(rule)})'
            rows.append([link, self._lines(places.spec) or "assumed", self._lines(places.code)])
        return table(rows)

    def rows(self, run: ScenarioRun) -> list[list[str]]:
        """A row of headings, and one row for each phase of a run."""
        rows = [["step", *run.columns, "what happens", "what becomes false"]]
        for end in run.phase_ends:
            links = (f"[`{name}`]({self.page_of_lemmas}#{name})" for name in end.false_lemmas)
            rows.append([str(end.step), *as_code(end.cells), end.says, ", ".join(links)])
        return rows

    def _lines(self, places: Iterable[ir.Place]) -> str:
        links, last = [], None
        for place in places:
            file = Path(place.file).relative_to(self.root)
            text = place.line if file == last else f"{file.name}:{place.line}"
            links.append(f"[{text}](../../{file.as_posix()}#L{place.line})")
            last = file
        return ", ".join(links)


def table(rows: Sequence[Sequence[str]]) -> str:
    """A table whose first row has the headings."""
    head, *body = (f"| {' | '.join(row)} |" for row in rows)
    return "\n".join([head, "|---" * len(rows[0]) + "|", *body])


def as_code(cells: Iterable[str]) -> list[str]:
    """The cells in backticks, except for empty ones."""
    return [f"`{cell}`" if cell else "" for cell in cells]


def _wrapped(text: str) -> str:
    return textwrap.fill(text, 100, break_long_words=False, break_on_hyphens=False)
