"""What a page of lemmas says, for the Markdown pages in `proofs/` and for the browser."""

import ast
import linecache
import re
import textwrap
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.introspection.parse_record import reading_of
from ionian.model_check.prove.lemma_dependencies.needs import Link, Needs
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION
from ionian.spec.language import Protocol

PROVED = "what is proved"
"""The topic of the spec's own properties and mappings."""


@dataclass(frozen=True)
class Related:
    """Another lemma, and the actions whose obligations connect it. A theorem has no actions."""

    name: str
    actions: tuple[str, ...]


@dataclass(frozen=True)
class Entry:
    """A lemma, property or refinement mapping.

    Attributes:
        relations: The lemmas under "Needs", "Uses", "Needed by" and "Used by", if there are any.
        rules: The rules without which a step is known to break it, as they are written.
    """

    name: str
    says: str
    reason: str
    formula: str
    relations: dict[str, list[Related]]
    rules: tuple[str, ...]
    place: ir.Place


def topics(needs: Needs) -> dict[str, list[Entry]]:
    """All entries by topic, from the top down: a proof is written from the bottom up."""
    found: dict[str, list[Entry]] = {}
    for name, stated in needs.stated.items():
        topic = stated.topic if isinstance(stated, ir.Property) else ""
        found.setdefault(topic or PROVED, []).append(entry(needs, name))
    order = [PROVED, *(topic for topic in reversed(found) if topic != PROVED)]
    return {topic: found[topic] for topic in order if topic in found}


def entry(needs: Needs, name: str) -> Entry:
    """The entry of one name."""
    says, _, reason = (" ".join(part.split()) for part in needs.stated[name].doc.partition("\n\n"))
    below = needs.links_from(name)
    above = [link for link in needs.links_to(name) if link.obligation.lemma != DEFINED]
    relations = {
        **_split(below, lambda link: link.lemma, "Needs", "Uses"),
        **_split(above, lambda link: link.obligation.lemma, "Needed by", "Used by"),
    }
    written = dict(needs.protocol.ir.rules)
    removed = dict.fromkeys(written[step.question.rule] for step in needs.without_rules(name))
    text = formula(needs.protocol, name)
    return Entry(
        name, says, reason, text, relations, tuple(removed), source_of(needs.protocol, name)
    )


def _split(
    links: list[Link], other: Callable[[Link], str], strong: str, weak: str
) -> dict[str, list[Related]]:
    """The lemmas that some step shows to be needed, and the others."""
    needed = _related((other(link), link.obligation.action) for link in links if link.needed)
    shown = {related.name for related in needed}
    used = _related(
        (other(link), link.obligation.action) for link in links if other(link) not in shown
    )
    return {word: found for word, found in ((strong, needed), (weak, used)) if found}


def _related(pairs: Iterable[tuple[str, str]]) -> list[Related]:
    actions: dict[str, list[str]] = {}
    for name, action in pairs:
        actions.setdefault(name, []).extend([] if action == IMPLICATION else [action])
    return [Related(name, tuple(found)) for name, found in actions.items()]


def anchor(heading: str) -> str:
    """The anchor that GitHub gives a heading."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def source_of(protocol: type[Protocol], name: str) -> ir.Place:
    """The line of a method's `def`."""
    method = reading_of(protocol).methods[name]
    return method.source.place(method.tree)


def formula(protocol: type[Protocol], name: str) -> str:
    """The body of a method as written in the source, without its docstring."""
    method = reading_of(protocol).methods[name]
    body = method.tree.body[ast.get_docstring(method.tree) is not None :]
    lines = linecache.getlines(method.source.file)[body[0].lineno - 1 : body[-1].end_lineno]
    return textwrap.dedent("".join(lines)).rstrip()
