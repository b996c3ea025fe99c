"""The rules as Markdown. `python -m ionian.generate` writes the pages."""

from __future__ import annotations

import textwrap
from collections.abc import Iterator
from dataclasses import dataclass

from ionian.generate.lemma_homes import home_of
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.shared.explaining.columns import diagram
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.words.wording import counted
from ionian.proofs import HOMES, shipped_proof
from ionian.report.counterexamples.columns import arrow_of, omissions
from ionian.shipped_proofs.catalogue import anchor
from ionian.shipped_proofs.rules.card import ASSUMED, Card, card
from ionian.shipped_proofs.rules.excerpts import ROOT, Excerpt
from ionian.shipped_proofs.rules.runs import own_rules
from ionian.spec.language import Protocol


@dataclass(frozen=True)
class Page:
    """A page of rules. Each part has a heading, and the own rules of one spec."""

    title: str
    papers: str
    parts: dict[str, str]
    """The heading for the name of each spec."""


PAGES = {
    "raft": Page(
        "The rules of Raft",
        '"Raft" is [the extended paper](https://raft.github.io/raft.pdf) of Ongaro and Ousterhout '
        '(2014). "Dissertation" is Ongaro\'s "Consensus: Bridging Theory and Practice" (2014).',
        {
            "raft": "The rules of Figure 2",
            "deployed-raft": "The rules of membership changes, reads and leases",
            "durable-raft": "The rules of asynchronous disk writes",
        },
    ),
    "paxos": Page(
        "The rules of Paxos",
        'The paper is Lamport\'s "Paxos Made Simple" (2001). "Spanner" is the paper of Corbett '
        "et al. (2012).",
        {"paxos": "Single-Decree Paxos", "multi-paxos": "Multi-Paxos", "voting": "Voting"},
    ),
}


def file_of(name: str) -> str:
    """The name of a page's file in `proofs/`."""
    return f"{name}/rules.md"


def has_rules(spec: str) -> bool:
    """Whether the rules of a shipped spec are on a page."""
    specs = (find_protocol(part) for chosen in PAGES.values() for part in chosen.parts)
    return issubclass(find_protocol(spec), tuple(specs))


def link_to(protocol: type[Protocol], rule: str) -> str:
    """The address of a rule of a shipped proof, relative to its protocol's folder."""
    return next(
        f"rules.md#{anchor(_heading(name, spec, rule))}"
        for name, chosen in PAGES.items()
        for spec in chosen.parts
        if issubclass(protocol, find_protocol(spec)) and rule in own_rules(find_protocol(spec))
    )


def page(name: str) -> str:
    """The text of a page of `PAGES`."""
    chosen = PAGES[name]
    by_spec = {spec: _own_cards(spec) for spec in chosen.parts}
    introduction = (
        "Each rule is listed with its place in the paper, its lines in the spec and the code, "
        "the lemmas that depend on it, and a counterexample without it. "
        f'`ionian why "RULE" --spec {name} --full` shows the same in a terminal. '
        "`python -m ionian.generate` writes this page."
    )
    parts = [f"# {chosen.title}", _wrapped(introduction), _wrapped(chosen.papers)]
    parts.append("\n".join(_index(name, by_spec)))
    for spec, cards in by_spec.items():
        parts.append(f"## {chosen.parts[spec]}")
        for found in cards:
            parts += _section(found, _heading(name, spec, found.name), spec)
    return "\n\n".join(parts) + "\n"


def _own_cards(spec: str) -> list[Card]:
    needs = Needs(shipped_proof(spec))
    return [card(needs, rule) for rule in own_rules(find_protocol(spec))]


def _heading(name: str, spec: str, rule: str) -> str:
    """A rule's name. If the page's first spec has a rule of this name too, the spec's follows."""
    is_repeated = spec != name and rule in own_rules(find_protocol(name))
    return f"{rule} ({spec})" if is_repeated else rule


def _index(name: str, by_spec: dict[str, list[Card]]) -> Iterator[str]:
    yield "| rule | spec | paper |\n|---|---|---|"
    for spec, cards in by_spec.items():
        for found in cards:
            paper = found.record.paper if found.record else ""
            target = anchor(_heading(name, spec, found.name))
            yield f"| [{found.name}](#{target}) | `{spec}` | {paper or 'none'} |"


def _section(found: Card, heading: str, spec: str) -> Iterator[str]:
    record = found.record
    assert record is not None, "each rule of a shipped spec has a record"
    yield f"### {heading}"
    yield _wrapped(f"**{record.says}** " + (f"({record.paper})" if record.paper else ""))
    yield _wrapped(record.why)
    for excerpt in found.spec:
        yield from _excerpt("Spec", excerpt)
    if record.is_assumption:
        yield f"**Spec:** {ASSUMED}"
    for excerpt in found.code:
        yield from _excerpt("Code", excerpt)
    if record.not_in_code:
        yield _wrapped(f"**Code:** no line is needed. {record.not_in_code}")
    for action, lemmas in found.breaks.items():
        links = ", ".join(_link_to_lemma(spec, lemma) for lemma in lemmas)
        yield _wrapped(f"**Proof:** without the rule, a step of `{action}` breaks {links}.")
    assert found.run is not None, "a stored run is out of date; run python -m ionian.generate"
    steps = counted(len(found.run.steps), "step")
    yield f"**Run:** without the rule, {steps} violate `{found.run.violates}`."
    yield f"<details><summary>The run; <code>{found.command}</code> searches for one</summary>"
    yield "\n".join(_table(found.run))
    yield "</details>"


def _link_to_lemma(spec: str, lemma: str) -> str:
    lemmas_page = f"{HOMES[home_of(spec, lemma)]}/lemmas.md".partition("/")[2]
    return f"[`{lemma}`]({lemmas_page}#{lemma})"


def _excerpt(part: str, excerpt: Excerpt) -> Iterator[str]:
    file = excerpt.file.relative_to(ROOT).as_posix()
    yield f"**{part}:** `{excerpt.function}` in [{file}](../../{file}#L{excerpt.line})"
    yield f"```python\n{excerpt.text}\n```"


def _table(run: Trace) -> Iterator[str]:
    """One row for each step, with what has changed. A last line names what no row shows."""
    assert run.origin.protocol is not None, "CPython has replayed the run"
    table = diagram(run.origin.protocol, run)
    yield f"| step | {' | '.join(table.columns)} | what happens |"
    yield "|---" * (len(table.columns) + 2) + "|"
    before = ("",) * len(table.columns)
    for row in table.rows:
        changed = [new if new != old else "" for old, new in zip(before, row.cells, strict=True)]
        cells = " | ".join(f"`{cell.strip()}`" if cell.strip() else "" for cell in changed)
        caption = " ".join(row.title.replace("->", "→").split())
        caption = ": ".join(filter(None, (arrow_of(table, row), caption)))
        note = ". **This step breaks the rule.**" if row.note else ""
        changes = "".join(f" `{change}`" for change in row.changes)
        yield f"| {row.number} | {cells} | {caption}{note}{changes} |"
        before = row.cells
    if table.legend:
        yield f"\nKey: {table.legend}"
    if left_out := omissions(table):
        yield f"\n{left_out}"


def _wrapped(text: str) -> str:
    return textwrap.fill(text, 100, break_long_words=False, break_on_hyphens=False)
