"""Writes the pages of properties, lemmas and rules, and the picture of Raft's lemmas.

A page of lemmas takes each lemma's sentence, reason and formula from the code, the lemmas that it
uses from the proof hints, and which of them it needs from the stored counterexamples to induction.
The picture shows Raft's lemmas as a graph; its boxes lead to the sections of the page.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from ionian.folders import folder_of
from ionian.generate import rule_pages
from ionian.generate.clone import require_clone
from ionian.model_check.explain_proofs.markdown import Section
from ionian.model_check.prove.hints.proof_hints import hints_file_of, read_hints
from ionian.model_check.prove.lemma_dependencies.graph import proof_graph, to_svg
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.solving.prover import Support
from ionian.proofs import HOMES, OF_THE_PAPERS, SHIPPED, shipped_proof
from ionian.shipped_proofs.catalogue import Entry, Related, anchor, topics
from ionian.shipped_proofs.properties import BY_SPEC
from ionian.shipped_proofs.property_cards import property_cards
from ionian.spec.language import IonianError, Protocol

FOLDER = folder_of("proofs")
PICTURE = FOLDER / "raft" / "lemmas.svg"
PROOFS: dict[str, type[Protocol]] = {name: shipped_proof(name) for name in OF_THE_PAPERS}


def supports(protocol: type[Protocol]) -> dict[Obligation, tuple[Support, ...]]:
    """What each obligation of a proof uses, by its hints. Raises IonianError if it has none."""
    found = read_hints(protocol)
    if not found:
        raise IonianError(
            f"{hints_file_of(protocol)}: no proof hints found; "
            "run `python -m ionian.generate.proof_hints`"
        )
    return {obligation: hint.support for obligation, hint in found.items()}


def page_of(name: str) -> Path:
    """The file with the lemmas of a shipped proof."""
    return FOLDER / HOMES[name] / "lemmas.md"


def page(name: str) -> str:
    """The text of a shipped proof's page."""
    needs = Needs(shipped_proof(name))
    by_topic = topics(needs)
    up = "../" * HOMES[name].count("/")
    parts = [
        f"# The lemmas of {needs.protocol.ir.name.removesuffix('Proof')}",
        "Written by `python -m ionian.generate`. "
        f"[How to read this page]({up}../README.md#how-to-read-a-lemma). "
        f"To see what fails without a lemma: `ionian why LEMMA --spec {name} --full`.",
        " · ".join(f"[{heading}](#{anchor(heading)})" for heading in by_topic),
    ]
    for topic, entries in by_topic.items():
        parts.append(f"## {topic[0].upper()}{topic[1:]}")
        for entry in entries:
            parts += _section(entry, needs, up)
    return "\n\n".join(filter(None, parts)) + "\n"


def _section(entry: Entry, needs: Needs, up: str) -> Iterator[str]:
    """The paragraphs of a lemma. Its formula is folded away. `up` leads to the rules' folder."""

    def linked(name: re.Match[str]) -> str:
        return f"[{name[0]}](#{name[1]})" if name[1] in needs.stated else name[0]

    lines = [f"- {word} {_listed(related)}." for word, related in entry.relations.items()]
    for rule in entry.rules:
        lines.append(
            f'- Depends on the rule ["{rule}"]({up}{rule_pages.link_to(needs.protocol, rule)}).'
        )
    yield f"### `{entry.name}`"
    yield f"**{entry.says}**" if entry.says else ""
    yield re.sub(r"`(\w+)`", linked, entry.reason)
    yield "\n".join(lines)
    yield f"<details><summary>Formula</summary>\n\n```python\n{entry.formula}\n```\n\n</details>"


def _listed(related: list[Related]) -> str:
    links = []
    for other in related:
        actions = f" (in {', '.join(other.actions)})" if other.actions else ""
        links.append(f"[`{other.name}`](#{other.name}){actions}")
    return ", ".join(links)


def guide_of(name: str) -> Path:
    """The file with the argument for Raft or Paxos."""
    return FOLDER / name / "README.md"


def guide(name: str) -> str:
    """The text of that file. The part between its marks comes from the records of properties."""
    text = guide_of(name).read_text(encoding="utf-8")
    link = partial(rule_pages.link_to, PROOFS[name])
    cards = property_cards(PROOFS[name]).values()
    sections = [Section(card, FOLDER.parent, link).text() for card in cards]
    begin, end = "<!-- written from properties/ -->", "<!-- end of properties/ -->"
    return text.partition(begin)[0] + "\n\n".join([begin, *sections, end]) + text.partition(end)[2]


def picture() -> str:
    """The graph of Raft's lemmas as SVG. A box leads to its section in the page."""
    protocol = PROOFS["raft"]
    graph = proof_graph(protocol, supports(protocol))
    names = Needs(protocol).stated
    return to_svg(graph, {name: f"{page_of('raft').name}#{name}" for name in names})


def main() -> None:
    """Write the pages and the picture."""
    require_clone()
    for name in SHIPPED:
        page_of(name).write_text(page(name), encoding="utf-8")
    for name in rule_pages.PAGES:
        (FOLDER / rule_pages.file_of(name)).write_text(rule_pages.page(name), encoding="utf-8")
    for name in BY_SPEC:
        guide_of(name).write_text(guide(name), encoding="utf-8")
    PICTURE.write_text(picture(), encoding="utf-8")


if __name__ == "__main__":
    main()
