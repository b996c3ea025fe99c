"""All that is known about one rule of a proved spec."""

from dataclasses import dataclass
from typing import Any

from ionian.language import ir
from ionian.language.errors import shown_place
from ionian.language.values import rule_id
from ionian.model_check.explain_proofs.broken_lemmas import BrokenLemmas, find_broken_lemmas
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.shared.running.trace import Trace, spec_reference
from ionian.platforms.shell import joined
from ionian.proofs import SHIPPED, module_of, shipped_proof
from ionian.shipped_proofs.properties import records_of
from ionian.shipped_proofs.rules.excerpts import Excerpt, guards, marks
from ionian.shipped_proofs.rules.runs import counterexample, of_scenarios
from ionian.spec.language import Protocol
from ionian.spec.rules import Rule, is_shipped, rules_of

ASSUMED = "The spec has no guard for this rule. It assumes it of its quorum system."

PACKAGES = {
    "Raft": ("raft", "host"),
    "Paxos": ("paxos",),
    "MultiPaxos": ("multi_paxos",),
}
"""The folders of `impl/` that implement a spec, or the specs that extend it."""


@dataclass(frozen=True)
class Card:
    """A rule in the paper, the spec, the code and the proof, and a run without it."""

    name: str
    record: Rule | None
    """None for a rule of a user's spec. The comments in `spec` then explain it."""
    spec: list[Excerpt]
    code: list[Excerpt]
    breaks: dict[str, list[str]]
    """For an action: the lemmas that its step can break without the rule, if all held before."""
    run: Trace | None
    """A violation without the rule, which CPython has replayed. None if no run is stored."""
    command: str
    """The command that searches for such a run."""
    properties: tuple[str, ...] = ()
    """The properties whose arguments name the rule."""

    def to_json(self) -> dict[str, Any]:
        """The card as JSON values."""
        record, run = self.record, self.run
        return {
            "rule": self.name,
            "says": record and record.says,
            "paper": record and record.paper,
            "why": record and record.why,
            "spec_lines": [_lines(excerpt) for excerpt in self.spec],
            "code_lines": [_lines(excerpt) for excerpt in self.code],
            "breaks": self.breaks,
            "violates": run and run.violates,
            "steps": run and [str(step) for step, _ in run.steps],
            "properties": list(self.properties),
            "command": self.command,
        }


def place_of(excerpt: Excerpt | ir.Place) -> str:
    """The file and the first line of an excerpt, as reports show them."""
    return shown_place(str(excerpt.file), excerpt.line)


def _lines(excerpt: Excerpt) -> dict[str, str]:
    return {"place": place_of(excerpt), "function": excerpt.function, "text": excerpt.text}


def card(needs: Needs, name: str) -> Card:
    """The card of a rule of a proof's spec. `name` is written as in the spec."""
    protocol = needs.protocol
    stored = counterexample(protocol, name)
    shown = next((run for run in of_scenarios(protocol) if run.rule == name), stored)
    run = shown.replay() if shown else None
    breaks = _broken_without(needs, name)
    if not breaks and stored and run:
        lemmas = [lemma for lemma in stored.broken_lemmas if lemma in needs.stated]
        breaks = {stored.breaking_action: lemmas} if lemmas else {}
    spec = stored.spec if stored else _reference(protocol)
    return Card(
        name,
        rules_of(protocol).get(name),
        guards(protocol, rule_id(name)),
        code_of(protocol, name),
        breaks,
        run,
        joined(["ionian", "break", spec, "--rule", rule_id(name)]),
        tuple(record.name for record in records_of(protocol) if name in record.rules),
    )


def _reference(protocol: type[Protocol]) -> str:
    """What a command calls the class. A shipped proof goes by the name of its spec."""
    names = (name for name in SHIPPED if module_of(name) == protocol.__module__)
    return next(names, None) or spec_reference(protocol)


def _broken_without(needs: Needs, name: str) -> dict[str, list[str]]:
    """What the proof's recorded steps break without a rule."""
    broken: dict[str, list[str]] = {}
    for step in needs.without_rules(rule=rule_id(name)):
        obligation = step.question.obligation
        broken.setdefault(obligation.action, []).append(obligation.lemma)
    return broken


def broken_lemmas_of(needs: Needs, found: Card) -> BrokenLemmas | None:
    """The lemmas that a card's run breaks, in the proof of the spec that has the rule."""
    if found.run is None:
        return None
    proof = shipped_proof(found.run.origin.spec)
    hints = needs.outcomes if proof is needs.protocol else read_hints(proof)
    return find_broken_lemmas(proof, found.run, hints)


def cards(needs: Needs) -> list[Card]:
    """The cards of all rules."""
    return [card(needs, name) for name in rule_names(needs.protocol)]


def rule_names(protocol: type[Protocol]) -> list[str]:
    """The rules that have records, in their order, and then the others."""
    return list(dict.fromkeys((*rules_of(protocol), *(name for _, name in protocol.ir.rules))))


def code_of(protocol: type[Protocol], name: str) -> list[Excerpt]:
    """The marked lines of a rule in the code that implements a spec."""
    specs = [ancestor.__name__ for ancestor in filter(is_shipped, protocol.__mro__)]
    packages = [package for spec in specs for package in PACKAGES.get(spec, ())]
    return [mark.excerpt for package in packages for mark in marks(package, name)]
