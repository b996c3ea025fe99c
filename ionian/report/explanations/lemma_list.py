"""The report of `ionian why` without a name: what can be explained."""

from collections.abc import Mapping

from rich.console import Console

from ionian.report.shared.printing import print_next_why, put
from ionian.spec.language import Protocol

_PROPERTIES = "safety properties"


def lemmas_by_topic(proof: type[Protocol]) -> dict[str, list[str]]:
    """The names of a proof's safety properties, and those of its lemmas under their topics."""
    found: dict[str, list[str]] = {}
    for stated in proof.ir.safety_properties:
        found.setdefault(stated.topic or _PROPERTIES, []).append(stated.name)
    for mapping in proof.ir.refinements:
        found.setdefault(_PROPERTIES, []).append(mapping.name)
    return found


def print_lemmas(
    out: Console,
    spec: str,
    topics: dict[str, list[str]],
    rules: list[str],
    others: Mapping[str, list[str]] | None = None,
) -> None:
    """Print a paragraph for each topic, the rules and each other kind, then a command to try."""
    if not topics:
        put(out, f"{spec} has no lemma and no safety property", 0)
        return
    for topic, names in topics.items():
        put(out, f"{topic}: {', '.join(names)}", 0)
    if rules:
        put(out, f"rules: {'; '.join(rules)}", 0)
    for kind, names in (others or {}).items():
        put(out, f"{kind}: {', '.join(names)}", 0)
    first = next(iter(topics.values()))[0]
    print_next_why(out, spec, first)


def print_properties(
    out: Console,
    spec: str,
    topics: dict[str, list[str]],
    rules: list[str],
    others: Mapping[str, list[str]] | None = None,
) -> None:
    """Print the list without the lemmas, unless the proof has nothing else."""
    if _PROPERTIES in topics and len(topics) > 1:
        print_lemmas(out, spec, {_PROPERTIES: topics[_PROPERTIES]}, rules, others)
        put(
            out,
            "--full adds the lemmas and the terms; --spec chooses another proof",
            0,
            style="dim",
        )
    else:
        print_lemmas(out, spec, topics, rules, others)
