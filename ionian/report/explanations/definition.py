"""The reports of `ionian why` for a definition, and for words with several meanings."""

from collections.abc import Sequence

from rich.console import Console

from ionian.language import ir
from ionian.language.declarations.switches import switches_until
from ionian.language.values import rule_id
from ionian.model_check.explain_proofs.definitions import Defined, Text
from ionian.model_check.explain_proofs.names import Meaning
from ionian.model_check.shared.running.trace import spec_reference, switch_option
from ionian.platforms.shell import joined
from ionian.report.explanations.rule import print_source
from ionian.report.shared.printing import print_next, print_next_why, put
from ionian.spec.language import Protocol, Scope


def print_definition(out: Console, found: Defined) -> None:
    """Print a definition in words and in Python, then its rules and its users."""
    for text in sorted(found.texts, key=lambda text: text.only_records):
        _print_text(out, "The proof also records" if text.only_records else found.name, text)
    if found.is_history:
        put(out, "This is a history variable: it records what happened, and no guard reads it.", 0)
    if found.rules:
        put(out, f"rules: {'; '.join(found.rules)}", 0)
    if found.used_by:
        put(out, f"used by: {', '.join(found.used_by)}", 0)


def _print_text(out: Console, title: str, text: Text) -> None:
    put(out, f"{title}  ({text.place})", 0, style="bold")
    for paragraph in filter(None, text.doc.split("\n\n")):
        put(out, " ".join(paragraph.split()), 0, first=2)
    out.print()
    print_source(out, text.source.splitlines())
    out.print()


def print_next_after_definition(
    out: Console, spec: str, found: Defined, names: Sequence[Meaning]
) -> None:
    """Point to the first of the names that is a rule in the definition, or that uses it."""
    related = {*found.rules, *found.used_by}
    claims = [m for m in names if m.name in related and m.kind in ("property", "rule")]
    for meaning in (claims or [m for m in names if m.name in related])[:1]:
        _print_next(out, spec, meaning)


def print_next_run(out: Console, spec: type[Protocol], witness: str) -> None:
    """Print the command that looks for a run to a witness, with the switches that it needs."""

    def has_witness(switched: ir.ProtocolIR) -> bool:
        return any(stated.name == witness for stated in switched.properties)

    words = [spec_reference(spec), "--witness", witness]
    for name, value in switches_until(spec.ir, spec.default_scope or Scope(), has_witness).items():
        words += [switch_option(name), str(value)]
    print_next(out, f"next, for a run: ionian check {joined(words)}")


def print_meanings(out: Console, spec: str, text: str, meanings: Sequence[Meaning]) -> None:
    """Print the names that a query matches, each with its summary."""
    put(out, f"`{text}` matches {len(meanings)} names:", 0, style="bold")
    for meaning in meanings:
        name = f'"{meaning.name}"' if " " in meaning.name else meaning.name
        put(out, f"{name} ({meaning.kind}){': ' if meaning.says else ''}{meaning.says}", 0)
    _print_next(out, spec, meanings[0])


def _print_next(out: Console, spec: str, meaning: Meaning) -> None:
    print_next_why(out, spec, rule_id(meaning.name) if meaning.kind == "rule" else meaning.name)
