"""The report of `ionian why PROPERTY`: the argument, its rules, and a run without one."""

import textwrap
from collections.abc import Mapping, Sequence
from itertools import zip_longest
from pathlib import PurePath

from rich.console import Console
from rich.text import Text

from ionian.language import ir
from ionian.language.errors import short_path, shown_place
from ionian.language.values import rule_id
from ionian.model_check.explain_proofs.property_summary import PropertyCard, ScenarioRun
from ionian.model_check.shared.words.wording import listed
from ionian.page_paths import with_paths
from ionian.report.counterexamples.questions import answers_in
from ionian.report.explanations.rule import print_source
from ionian.report.shared.printing import print_next_why, put

_NARROWEST = 16
"""The minimum width of the text in a table."""


def print_property_briefly(out: Console, card: PropertyCard) -> None:
    """Print a property and its argument, with the lemmas of each claim."""
    _print_statement(out, card)
    for number, claim in enumerate(card.record.argument, start=1):
        lemmas = f" [{', '.join(claim.lemmas)}]" if claim.lemmas else ""
        put(out, f"{number}. {claim.says}{lemmas}", 1, first=0)
    print_chapter(out, card.record.chapter)
    more = "--full adds the reasons, the formula, the rules with their code, and a run"
    put(out, more, 0, style="dim")


def print_chapter(out: Console, chapter: str, kind: str = "chapter") -> None:
    """Name the page that explains the answer at length, if there is one."""
    if chapter:
        out.print(Text(f"{kind}: {with_paths(chapter)}"), soft_wrap=True)


def _print_statement(out: Console, card: PropertyCard) -> None:
    record = card.record
    place = shown_place(card.place.file, card.place.line)
    put(out, f"{record.title} ({record.paper}; {place})", 0, style="bold")
    put(out, record.says, 0, first=2)
    out.print()
    print_paragraph(out, record.idea)
    out.print()


def print_property(
    out: Console,
    card: PropertyCard,
    *,
    details: bool = False,
    formulas: Mapping[str, str] | None = None,
) -> None:
    """Print a property's record, with the `formulas` that are given for it and its claims.

    `details` adds the further lemmas and runs.
    """
    record, formulas = card.record, formulas or {}
    _print_statement(out, card)
    print_formula(out, record.name, formulas.get(record.name, ""))
    for number, claim in enumerate(record.argument, start=1):
        put(out, f"{number}. {claim.says} {claim.detail}".rstrip(), 1, first=0)
        lemmas = (*claim.lemmas, *claim.helped_by) if details else claim.lemmas
        put(out, f"paper: {claim.paper}; lemmas: {', '.join(lemmas) or 'none'}", 3, style="dim")
        out.print()
        for name in claim.formulas:
            if name != record.name:
                print_formula(out, name, formulas.get(name, ""))
    _print_rules(out, card)
    for scenario in record.scenarios if details else record.scenarios[:1]:
        if run := card.run(scenario):
            out.print()
            print_scenario(out, run)
    out.print()
    print_chapter(out, record.chapter)
    _print_next(out, card)


def print_paragraph(out: Console, text: str) -> None:
    """Print a paragraph whose lines all begin at the margin."""
    put(out, text, -2, first=0)


def print_formula(out: Console, name: str, source: str) -> None:
    """Print the source of a formula under its name, unless it is empty."""
    if source:
        put(out, f"{name}, as a formula:", 0)
        print_source(out, source.splitlines())
        out.print()


def _print_rules(out: Console, card: PropertyCard) -> None:
    record = card.record
    places = {rule: card.places_of(rule) for rule in record.rules}
    folders = {PurePath(short_path(p.file)).parent for each in places.values() for p in each.code}
    folder = f"{folders.pop().as_posix()}/" if len(folders) == 1 else ""
    rows = [["for", "the rule", "spec line", f"code {folder}"]]
    for rule, found in places.items():
        numbers = [str(place.line) for place in found.spec]
        lines = ",\n".join(",".join(numbers[at : at + 2]) for at in range(0, len(numbers), 2))
        claims = ",".join(map(str, record.claims_with(rule)))
        code = "\n".join(place.removeprefix(folder) for place in _by_file(found.code))
        rows.append([claims, f'"{rule}"', lines or "assumed", code])
    if places:
        _print_table(out, rows, wrapped=1)
    if record.builds_on:
        put(out, f"The argument also uses the rules of {listed(record.builds_on)}.", 0)
    if record.in_code is not None:
        near = ", ".join(_by_file(card.places_of(record.in_code.near).code))
        put(out, f"Code: {record.in_code.says}{f' ({near})' if near else ''}.", 0)


def _by_file(places: Sequence[ir.Place]) -> list[str]:
    lines: dict[str, list[str]] = {}
    for place in places:
        lines.setdefault(PurePath(short_path(place.file)).as_posix(), []).append(str(place.line))
    return [f"{file}:{','.join(numbers)}" for file, numbers in lines.items()]


def print_scenario(out: Console, run: ScenarioRun, *, with_claims: bool = True) -> None:
    """Print one row for each phase of a run. `with_claims` refers to the argument above it."""
    put(out, f"{run.heading}:", 0, style="bold")
    answers = answers_in(run.broken_lemmas.run)
    columns = [*run.columns, *(each.expression for each in answers)]
    rows = [["step", *columns, "what happens", "what becomes false"]]
    for phase in run.phase_ends:
        false = phase.turns_false.replace(", ", ",\n")
        cells = [*phase.cells, *(each.cells[phase.step] for each in answers)]
        rows.append([f"{phase.step:>4}", *cells, phase.says, false])
    _print_table(out, [row if with_claims else row[:-1] for row in rows], len(columns) + 1)
    put(out, f"key: {run.legend}", 0, style="dim")
    for legend in filter(None, (each.legend for each in answers)):
        put(out, legend, 0, style="dim")
    if run.scenario.comment:
        print_paragraph(out, run.scenario.comment)


def _print_next(out: Console, card: PropertyCard) -> None:
    record = card.record
    removed = record.scenarios[0].without
    names = [claim.lemmas[0] for claim in record.argument if removed in claim.rules]
    names += [scenario.title or rule_id(scenario.without) for scenario in record.scenarios[1:]]
    others = [name for name in names if name != record.name] or [rule_id(removed)]
    for name in filter(None, others):
        print_next_why(out, card.spec, name)


def _print_table(out: Console, rows: Sequence[Sequence[str]], wrapped: int) -> None:
    """Print rows under their heading. The column `wrapped` gets the room that the others leave."""
    widths = [max(map(len, "\n".join(column).split("\n"))) for column in zip(*rows, strict=True)]
    room = out.width - sum(widths) + widths[wrapped] - 2 * (len(widths) - 1)
    widths[wrapped] = min(widths[wrapped], max(room, _NARROWEST))
    for row in rows:
        cells = [cell.split("\n") for cell in row]
        cells[wrapped] = textwrap.wrap(row[wrapped], widths[wrapped], break_on_hyphens=False)
        for parts in zip_longest(*cells, fillvalue=""):
            line = "  ".join(map(str.ljust, parts, widths)).rstrip()
            out.print(Text(line, style="bold" if row is rows[0] else ""), soft_wrap=True)
