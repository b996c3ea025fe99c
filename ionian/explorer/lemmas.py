"""Shows the lemmas of the explored protocol, and the order in which a run breaks them."""

from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache
from typing import Any

from ionian.model_check.explain_proofs.broken_lemmas import (
    ProofHints,
    find_broken_lemmas,
    first_false,
)
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.shared.running.trace import Origin, Trace, spec_reference
from ionian.model_check.shared.words.wording import summary_of
from ionian.platforms.shell import quoted
from ionian.proofs import SHIPPED
from ionian.report.explanations.lemma import where_false
from ionian.shipped_proofs.catalogue import PROVED, Related, entry, topics
from ionian.shipped_proofs.inherited import shipped_base, with_all_lemmas
from ionian.shipped_proofs.property_cards import property_cards
from ionian.spec.language import IonianError, Protocol, State, Step

_KEPT_RUNS = 64


@dataclass(frozen=True)
class FalseLemma:
    """A lemma, the part of it that is false, and the values of its variables."""

    name: str
    says: str
    condition: str
    values: str


@dataclass(frozen=True)
class FirstFalse:
    """The first step of a run after which lemmas are false; 0 for the initial state."""

    at: int
    lemmas: tuple[FalseLemma, ...]
    later: dict[int, list[str]]
    """The names that become false in each later step."""


class Lemmas:
    """The lemmas of a protocol: its own, or those of the proof that is shipped for its base."""

    def __init__(self, protocol: Protocol) -> None:
        self.protocol = protocol
        spec = type(protocol)
        self.shipped = spec_reference(spec) if spec_reference(spec) in SHIPPED else ""
        has_own = any(prop.topic for prop in spec.ir.properties)
        self.exist = bool(self.shipped or has_own or shipped_base(spec))
        self._broken = lru_cache(_KEPT_RUNS)(self._find_broken)

    @cached_property
    def proof(self) -> type[Protocol]:
        """The class with the lemmas. Reading a shipped one takes a while, so it waits until now."""
        return with_all_lemmas(type(self.protocol))

    @cached_property
    def needs(self) -> Needs:
        """What the proof's files say. Raises IonianError if one is damaged."""
        return Needs(self.proof)

    @cached_property
    def page(self) -> dict[str, Any]:
        """The contents of the template with all properties and lemmas."""
        by_topic, cards = topics(self.needs), property_cards(self.proof)
        return {
            "cards": cards,
            "runs": {name: list(card.runs()) for name, card in cards.items()},
            "base": next((card.spec for card in cards.values() if card.spec != self.shipped), ""),
            "entries": {found.name: found for each in by_topic.values() for found in each},
            "others": [found for found in by_topic.get(PROVED, ()) if found.name not in cards],
            "topics": {topic: each for topic, each in by_topic.items() if topic != PROVED},
            "reference": self.shipped or quoted(spec_reference(self.proof)),
            "has_hints": bool(self.needs.outcomes),
        }

    def below(self, name: str) -> dict[str, list[Related]]:
        """The lemmas that a property needs, and those that it only uses."""
        with suppress(IonianError):  # the page of lemmas reports a damaged file
            if name in self.needs.stated:
                relations = entry(self.needs, name).relations
                return {word: relations[word] for word in ("Needs", "Uses") if word in relations}
        return {}

    def first_false(self, protocol: Protocol, trace: Trace, broken: str = "") -> FirstFalse | None:
        """Which lemmas a run breaks first, and which follow until the property `broken` does."""
        run = replace(trace, origin=Origin.of(protocol))
        end = first_false(run, broken)
        return self._broken(protocol, trace.initial, trace.steps[:end], broken)

    def _find_broken(
        self, protocol: Protocol, initial: State, steps: tuple[tuple[Step, State], ...], broken: str
    ) -> FirstFalse | None:
        hints: ProofHints = {}
        with suppress(IonianError):  # the page of lemmas reports a damaged file
            hints = self.needs.outcomes
        found = find_broken_lemmas(
            self.proof, Trace(Origin.of(protocol), initial, steps, broken), hints
        )
        if found is None or not found.broken:
            return None
        at = found.broken[0].step
        docs = {stated.name: summary_of(stated.doc) for stated in self.proof.ir.properties}
        names = [breakage.lemma for breakage in found.broken if breakage.step == at]
        states = found.run.states[: at + 1]
        false = (FalseLemma(n, docs[n], *where_false(found.proof, n, states)) for n in names)
        later = {step: lemmas for step, lemmas in found.by_step().items() if step > at}
        return FirstFalse(at, tuple(false), later)
