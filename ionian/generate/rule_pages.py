"""The rules as Markdown. `python -m ionian.generate` writes the pages."""

import posixpath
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
    """The page with the rules that a spec does not inherit."""

    title: str
    papers: str


_RAFT = (
    '"Raft" is [the extended paper](https://raft.github.io/raft.pdf) of Ongaro and Ousterhout '
    "(2014)."
)
_DISSERTATION = '"Dissertation" is Ongaro\'s "Consensus: Bridging Theory and Practice" (2014).'
_PAXOS = 'The paper is Lamport\'s "Paxos Made Simple" (2001).'
_SPANNER = '"Spanner" is the paper of Corbett et al. (2012).'

PAGES = {
    "raft": Page("The rules of Raft's Figure 2", _RAFT),
    "deployed-raft": Page(
        "The rules of membership changes, reads and leases", f"{_RAFT} {_DISSERTATION}"
    ),
    "durable-raft": Page("The rules of asynchronous disk writes", f"{_RAFT} {_DISSERTATION}"),
    "paxos": Page("The rules of Single-Decree Paxos", _PAXOS),
    "multi-paxos": Page("The rules of Multi-Paxos", f"{_PAXOS} {_SPANNER}"),
    "voting": Page("The rules of Voting", _PAXOS),
}
"""By the name of the spec. Each protocol's basic spec precedes its other ones."""


def file_of(name: str) -> str:
    """The name of a page's file in `proofs/`."""
    return f"{HOMES[name]}/rules.md"


def has_rules(spec: str) -> bool:
    """Whether the rules of a shipped spec are on a page."""
    return issubclass(find_protocol(spec), tuple(map(find_protocol, PAGES)))


def link_to(protocol: type[Protocol], rule: str) -> str:
    """The address of a rule of a shipped proof, relative to its protocol's folder."""
    return next(
        f"{file_of(spec).partition('/')[2]}#{anchor(rule)}"
        for spec in PAGES
        if issubclass(protocol, find_protocol(spec)) and rule in own_rules(find_protocol(spec))
    )


def page(name: str) -> str:
    """The text of a page of `PAGES`."""
    chosen = PAGES[name]
    needs = Needs(shipped_proof(name))
    cards = [card(needs, rule) for rule in own_rules(find_protocol(name))]
    introduction = (
        f"Each rule of the spec `{name}` is listed with its place in the paper, its lines in the "
        "spec and the code, the lemmas that depend on it, and a counterexample without it. "
        f'`ionian why "RULE" --spec {name} --full` shows the same in a terminal. '
        "`python -m ionian.generate` writes this page."
    )
    parts = [f"# {chosen.title}", _wrapped(introduction), _wrapped(chosen.papers)]
    parts += ["\n".join(_index(cards)), *_other_pages(name)]
    for found in cards:
        parts += _section(found, name)
    return "\n\n".join(parts) + "\n"


def _address(spec: str, file: str) -> str:
    """A file of the repository, relative to the page of a spec."""
    return posixpath.relpath(file, f"proofs/{HOMES[spec]}")


def _index(cards: list[Card]) -> Iterator[str]:
    yield "| rule | paper |\n|---|---|"
    for found in cards:
        paper = found.record.paper if found.record else ""
        yield f"| [{found.name}](#{anchor(found.name)}) | {paper or 'none'} |"


def _other_pages(name: str) -> Iterator[str]:
    family = HOMES[name].partition("/")[0]
    others = [spec for spec in PAGES if spec != name and HOMES[spec].partition("/")[0] == family]
    yield "Related specs have their own pages, and no page repeats an inherited rule:"
    yield "\n".join(
        f"- [{PAGES[spec].title}]({_address(name, f'proofs/{file_of(spec)}')})" for spec in others
    )


def _section(found: Card, spec: str) -> Iterator[str]:
    record = found.record
    assert record is not None, "each rule of a shipped spec has a record"
    yield f"## {found.name}"
    yield _wrapped(f"**{record.says}** " + (f"({record.paper})" if record.paper else ""))
    yield _wrapped(record.why)
    for excerpt in found.spec:
        yield from _excerpt("Spec", excerpt, spec)
    if record.is_assumption:
        yield f"**Spec:** {ASSUMED}"
    for excerpt in found.code:
        yield from _excerpt("Code", excerpt, spec)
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
    lemmas_page = _address(spec, f"proofs/{HOMES[home_of(spec, lemma)]}/lemmas.md")
    return f"[`{lemma}`]({lemmas_page}#{lemma})"


def _excerpt(part: str, excerpt: Excerpt, spec: str) -> Iterator[str]:
    file = excerpt.file.relative_to(ROOT).as_posix()
    yield f"**{part}:** `{excerpt.function}` in [{file}]({_address(spec, file)}#L{excerpt.line})"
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
