"""`ionian prove SPEC --why RULE`: a rule in the paper, the spec, the code and the proof."""

from __future__ import annotations

from pathlib import Path

from ionian.cli.files import write_json
from ionian.report.check import console
from ionian.report.rule import print_card
from model_check.prove.needs import Needs
from proofs.rules.card import card, rule_names
from spec.language import Protocol, SpecError
from spec.language.errors import nearest_or
from spec.language.values import rule_id


def rule_called(proof: type[Protocol], name: str) -> str | None:
    """The rule that `--why` names, in words or with hyphens. None if it names a lemma.

    Raises SpecError for other words: the name of a lemma has neither spaces nor hyphens.
    """
    lemmas = {found.name for found in proof.ir.properties}
    if name in lemmas | {mapping.name for mapping in proof.ir.refinements}:
        return None
    rules = {rule_id(rule): rule for rule in rule_names(proof)}
    if rule_id(name) in rules:
        return rules[rule_id(name)]
    if rules and not name.isidentifier():
        known = list(rules.values())
        instead = nearest_or(name, known, f"write one of: {'; '.join(known)}")
        raise SpecError(f"{proof.ir.name} has no rule `{name}`; {instead}")
    return None


def explain_rule(proof: type[Protocol], rule: str, json_file: Path | None) -> int:
    """Print the rule's card. Returns the exit status."""
    found = card(Needs(proof), rule)
    write_json(json_file, {"spec": proof.ir.name, **found.to_json()})
    print_card(console(), found)
    return 0
