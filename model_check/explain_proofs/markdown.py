"""The summaries of properties as Markdown, for a page next to those of lemmas and rules."""

from __future__ import annotations

import textwrap
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from ionian.model_check.explain_proofs.property_summary import PropertyCard, ScenarioRun
from ionian.model_check.shared.words.wording import listed
from ionian.spec.language import ir


@dataclass(frozen=True)
class Section:
    """The section of one property. The page is two folders below `root`."""

    card: PropertyCard
    root: Path
    address_of_rule: Callable[[str], str]

    def text(self) -> str:
        """The heading, the argument, the rules and the runs."""
        record = self.card.record
        parts = [
            f"## {record.title}",
            _wrapped(f"**{record.says}** ({record.paper}; {self._lemma(record.name)})"),
            _wrapped(record.idea),
            "\n".join(self._argument()),
            *self._rules(),
            *(part for run in self.card.runs() for part in self._run(run)),
        ]
        return "\n\n".join(filter(None, parts))

    def _argument(self) -> Iterator[str]:
        for number, claim in enumerate(self.card.record.argument, start=1):
            words = filter(None, (claim.says, claim.detail, f"(Paper: {claim.paper}.)"))
            yield _wrapped(f"{number}. {' '.join(words)}", indent=3)
            if lemmas := (*claim.lemmas, *claim.helped_by):
                yield f"   - {', '.join(map(self._lemma, lemmas))}"

    def _rules(self) -> Iterator[str]:
        record = self.card.record
        rows = []
        for rule in record.rules:
            places = self.card.places_of(rule)
            claims = ", ".join(map(str, record.claims_with(rule)))
            link = f'["{rule}"]({self.address_of_rule(rule)})'
            spec = self._lines(places.spec) or "assumed"
            rows.append([claims, link, spec, self._lines(places.code)])
        if rows:
            yield _table(["for claim", "the rule", "spec", "code"], rows)
        if record.builds_on:
            links = (f"[{n.replace('_', ' ')}](#{n.replace('_', '-')})" for n in record.builds_on)
            yield _wrapped(f"The argument also uses the rules of {listed(links)}.")
        if record.in_code is not None:
            near = self._lines(self.card.places_of(record.in_code.near).code)
            yield _wrapped(f"**Code:** {record.in_code.says} ({near}).")

    def _run(self, run: ScenarioRun) -> Iterator[str]:
        yield f"### {run.heading}"
        rows = []
        for phase_end in run.phase_ends:
            cells = (f"`{cell}`" if cell else "" for cell in phase_end.cells)
            rows.append([str(phase_end.step), *cells, phase_end.says, phase_end.turns_false])
        yield _table(["step", *run.columns, "what happens", "what turns false"], rows)
        yield _wrapped(run.scenario.comment)

    def _lemma(self, name: str) -> str:
        return f"[`{name}`](lemmas.md#{name})"

    def _lines(self, places: Iterable[ir.Place]) -> str:
        links, last = [], None
        for place in places:
            file = Path(place.file).relative_to(self.root)
            text = place.line if file == last else f"{file.name}:{place.line}"
            links.append(f"[{text}](../../{file.as_posix()}#L{place.line})")
            last = file
        return ", ".join(links)


def _table(heads: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    head, *body = (f"| {' | '.join(row)} |" for row in (heads, *rows))
    return "\n".join([head, "|---" * len(heads) + "|", *body])


def _wrapped(text: str, indent: int = 0) -> str:
    return textwrap.fill(
        text, 100, subsequent_indent=" " * indent, break_long_words=False, break_on_hyphens=False
    )
