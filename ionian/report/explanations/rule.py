"""The report of `ionian why RULE`: the rule in the paper, spec, code and proof."""

import re
import textwrap
from collections.abc import Iterable

from rich.console import Console
from rich.text import Text

from ionian.model_check.explain_proofs.broken_lemmas import BrokenLemmas
from ionian.model_check.shared.words.wording import counted
from ionian.report.counterexamples.broken_lemmas import print_broken_lemmas
from ionian.report.counterexamples.columns import print_columns
from ionian.report.counterexamples.questions import diagram_with_answers
from ionian.report.shared.printing import print_next, put
from ionian.shipped_proofs.rules.card import ASSUMED, Card, place_of
from ionian.shipped_proofs.rules.excerpts import Excerpt

_STRING = re.compile(r'"[^"]*"')
_NO_BREAK = "\N{NO-BREAK SPACE}"


def print_card(out: Console, card: Card, broken: BrokenLemmas | None = None) -> None:
    """Print the run first and the rule last, so that the rule stays on the screen."""
    run, record = card.run, card.record
    if run is not None and run.origin.protocol is not None:
        steps = counted(len(run.steps), "step")
        put(out, f"Run: without the rule, {steps} violate {run.violates}.", 0, style="bold")
        print_columns(out, diagram_with_answers(run.origin.protocol, run))
        if broken is not None:
            print_broken_lemmas(out, broken)
        out.print()
    for excerpt in card.spec:
        _print_excerpt(out, "Spec", excerpt)
    if record is not None and record.is_assumption:
        put(out, f"Spec: {ASSUMED}", 0)
    for excerpt in card.code:
        _print_excerpt(out, "Code", excerpt)
    if record is not None and record.not_in_code:
        put(out, f"Code: no line is needed. {record.not_in_code}", 0)
    for action, lemmas in card.breaks.items():
        put(out, f"Proof: without the rule, a step of {action} breaks", 0, style="bold")
        put(out, ", ".join(lemmas), 0, first=2)
    out.print()
    _print_statement(out, card)
    print_next(out, f"next: {card.command}")


def print_card_briefly(out: Console, card: Card) -> None:
    """Print a rule, where it is written, and what fails without it."""
    _print_statement(out, card)
    out.print()
    for part, excerpts in (("Spec", card.spec), ("Code", card.code)):
        if excerpts:
            put(out, f"{part}: {', '.join(map(place_of, excerpts))}", 0)
    if card.run is not None:
        steps = counted(len(card.run.steps), "step")
        put(out, f"Run: without the rule, {steps} violate {card.run.violates}.", 0)
    print_next(out, f"next: {card.command}")
    put(out, "--full adds the source lines, and what fails without the rule", 0, style="dim")


def _print_statement(out: Console, card: Card) -> None:
    record = card.record
    needed = f" (for {', '.join(card.properties)})" if card.properties else ""
    put(out, f"Rule: {card.name}{needed}", 0, style="bold")
    if record is not None:
        put(out, record.cited, 0, first=2)
        put(out, record.why, 0, first=2)


def _print_excerpt(out: Console, part: str, excerpt: Excerpt) -> None:
    put(out, f"{part}: {excerpt.function} ({place_of(excerpt)})", 0, style="bold")
    print_source(out, excerpt.lines)


def print_source(out: Console, lines: Iterable[str]) -> None:
    """Print lines of Python, indented, and wrapped at the console's width."""
    for line in _with_comments_joined(lines):
        indent = "  " + " " * (len(line) - len(line.lstrip()))
        is_comment = line.lstrip().startswith("#")
        wrapped = textwrap.wrap(
            line.strip() if is_comment else _STRING.sub(_unbreakable, line.strip()),
            out.width,
            initial_indent=indent,
            subsequent_indent=indent + ("# " if is_comment else "    "),
            break_on_hyphens=False,
        )
        for piece in wrapped:
            shown = piece.replace(_NO_BREAK, " ")
            out.print(Text(shown, style="dim" if is_comment else ""), soft_wrap=True)


def _with_comments_joined(lines: Iterable[str]) -> list[str]:
    """A sentence of a comment that continues on the next line is wrapped as a whole."""
    joined: list[str] = []
    for line in lines:
        mark = re.match(r" *# (?=\w)", line)
        if mark and joined and joined[-1].startswith(mark[0]) and joined[-1][-1] not in ".:":
            joined[-1] += f" {line[mark.end() :]}"
        else:
            joined.append(line)
    return joined


def _unbreakable(string: re.Match[str]) -> str:
    return string[0].replace(" ", _NO_BREAK)
