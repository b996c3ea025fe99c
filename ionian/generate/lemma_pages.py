"""Writes the pages of lemmas and rules, and the picture of Raft's lemmas.

A page of lemmas takes each lemma's sentence, reason and formula from the code, the lemmas that it
uses from the proof hints, and which of them it needs from the stored counterexamples to induction.
The picture shows Raft's lemmas as a graph; its boxes lead to the sections of the page.
"""

import posixpath
import re
from collections.abc import Iterator
from pathlib import Path

from ionian.folders import folder_of
from ionian.generate import chapters, rule_pages
from ionian.generate.clone import require_clone
from ionian.generate.lemma_homes import extended_by, home_of
from ionian.generate.source_links import link_to_line
from ionian.language import ir
from ionian.language.introspection.functions import names_of
from ionian.language.introspection.parse_record import reading_of
from ionian.model_check.explain_proofs.definitions import defined
from ionian.model_check.prove.hints.proof_hints import hints_file_of, read_hints
from ionian.model_check.prove.lemma_dependencies.graph import proof_graph, to_svg
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.solving.prover import Support
from ionian.model_check.shared.words.wording import listed
from ionian.proofs import HOMES, OF_THE_PAPERS, SHIPPED, shipped_proof
from ionian.shipped_proofs.catalogue import Entry, Related, anchor, topics
from ionian.shipped_proofs.properties import BY_SPEC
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
    """The text of a shipped proof's page: its definitions, then its lemmas from the bottom up."""
    needs = Needs(shipped_proof(name))
    up = "../" * HOMES[name].count("/")
    by_topic = {
        topic: own
        for topic, entries in reversed(topics(needs).items())
        if (own := [entry for entry in entries if home_of(name, entry.name) == name])
    }
    definitions = [each for each in _terms(needs) if home_of(name, each) == name]
    headings = ["definitions"] * bool(definitions) + list(by_topic)
    parts = [
        f"# The lemmas of {needs.protocol.ir.name.removesuffix('Proof')}",
        "Written by `python -m ionian.generate`. "
        f"[How to read this page]({up}../README.md#how-to-read-a-lemma). "
        f"To see what fails without a lemma: `ionian why LEMMA --spec {name} --full`.",
        *_about_the_base(name, needs, differs=bool(headings)),
        " · ".join(f"[{heading}](#{anchor(heading)})" for heading in headings),
        "## Definitions" if definitions else "",
        *_definitions(needs.protocol, definitions),
    ]
    for topic, entries in by_topic.items():
        parts.append(f"## {topic[0].upper()}{topic[1:]}")
        for entry in entries:
            parts += _section(entry, name, needs, up)
    return "\n\n".join(filter(None, parts)) + "\n"


def _about_the_base(spec: str, needs: Needs, *, differs: bool) -> Iterator[str]:
    if (base := extended_by(spec)) is None:
        return
    yield f"This proof extends [that of `{base}`]({_address(spec, base)}). " + (
        "The page lists only the lemmas and definitions that are new, or that have changed."
        if differs
        else "It adds no lemma and changes none: the same lemmas hold for this spec's actions."
    )
    inherited = Needs(shipped_proof(base)).stated
    if dropped := [f"`{name}`" for name in inherited if name not in needs.stated]:
        yield f"The proof does without {listed(dropped)}."


def _terms(needs: Needs) -> list[str]:
    """The variables and helpers that the formulas use, also through other helpers."""
    stated = needs.stated.values()
    read = ir.reads(*stated)
    calls = (node for each in stated for node in ir.walk(each) if isinstance(node, ir.Call))
    called = {call.helper.name for call in calls}
    called |= _inlined_in(needs.protocol, {*needs.stated, *called})
    variables = [variable.name for variable in needs.protocol.ir.variables if variable.name in read]
    return [*variables, *(name for name in reading_of(needs.protocol).methods if name in called)]


def _inlined_in(protocol: type[Protocol], names: set[str]) -> set[str]:
    """The `@inline` helpers that some methods call, also indirectly. The IR has no such calls."""
    methods = reading_of(protocol).methods
    named = {used for name in names & methods.keys() for used in names_of(methods[name].code)}
    found = {name for name in named & methods.keys() if methods[name].kind == "inline"} - names
    return found | _inlined_in(protocol, names | found) if found else found


def _definitions(protocol: type[Protocol], names: list[str]) -> Iterator[str]:
    """A list of the variables, and then each helper with its source."""
    helpers = [name for name in names if name in reading_of(protocol).methods]
    lines = []
    for variable in (defined(protocol, name) for name in names if name not in helpers):
        kind = " (history)" if variable.is_history else ""
        lines.append(f"- **`{variable.name}`**{kind}: {' '.join(variable.texts[0].doc.split())}")
    yield "\n".join(lines)
    for name in helpers:
        for text in defined(protocol, name).texts:
            yield f"**`{name}`**: {text.doc}"
            yield f"```python\n{text.source}\n```"


def _section(entry: Entry, spec: str, needs: Needs, up: str) -> Iterator[str]:
    """The paragraphs of a lemma. `up` leads to the rules' folder."""

    def linked(name: re.Match[str]) -> str:
        return _link(spec, name[1]) if name[1] in needs.stated else name[0]

    lines = [f"- {word} {_listed(spec, related)}." for word, related in entry.relations.items()]
    for rule in entry.rules:
        if rule_pages.has_rules(spec):
            address = up + rule_pages.link_to(needs.protocol, rule)
            lines.append(f'- Depends on the rule ["{rule}"]({address}).')
        else:
            lines.append(f'- Depends on the rule "{rule}".')
    address = link_to_line(page_of(spec).parent, entry.place)
    lines.append(f"- Source: [{Path(entry.place.file).name}]({address}).")
    yield f"### `{entry.name}`"
    yield f"**{entry.says}**" if entry.says else ""
    yield f"```python\n{entry.formula}\n```"
    yield re.sub(r"`(\w+)`", linked, entry.reason)
    yield "\n".join(lines)


def _listed(spec: str, related: list[Related]) -> str:
    links = []
    for other in related:
        actions = f" (in {', '.join(other.actions)})" if other.actions else ""
        links.append(f"{_link(spec, other.name)}{actions}")
    return ", ".join(links)


def _link(spec: str, name: str) -> str:
    return f"[`{name}`]({_address(spec, home_of(spec, name))}#{name})"


def _address(spec: str, other: str) -> str:
    """The page of another proof, relative to that of a spec."""
    return "" if other == spec else posixpath.relpath(f"{HOMES[other]}/lemmas.md", HOMES[spec])


def guide_of(name: str) -> Path:
    """The page that leads to the arguments for Raft or Paxos."""
    return FOLDER / name / "README.md"


def guide(name: str) -> str:
    """The text of that page, with the present source in its includes."""
    return chapters.filled(guide_of(name))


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
