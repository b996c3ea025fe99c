"""The proof of the explored protocol:
the page of its lemmas, and which lemma a run breaks first.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property, lru_cache
from typing import Any

from ionian.report.why import where_false
from model_check.behaviour.evaluation import outcome
from model_check.behaviour.trace import Trace, spec_reference
from model_check.behaviour.wording import summary_of
from model_check.prove.needs import Needs
from model_check.prove.wrong_steps import truth
from proofs import SHIPPED, shipped_proof
from proofs.catalogue import Related, entry, topics
from spec.language import IonianError, Protocol, Scope, SpecError, State, Step

_KEPT_CLUSTERS, _KEPT_STEPS = 32, 4000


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


class Lemmas:
    """The lemmas of a protocol: its own, or those of the proof that is shipped for it."""

    def __init__(self, protocol: Protocol) -> None:
        self.protocol = protocol
        spec = type(protocol)
        self.shipped = spec_reference(spec) if spec_reference(spec) in SHIPPED else ""
        self.exist = bool(self.shipped) or any(prop.topic for prop in spec.ir.properties)
        self._cluster = lru_cache(_KEPT_CLUSTERS)(self._build)
        self._after = lru_cache(_KEPT_STEPS)(_step)
        self._false = lru_cache(_KEPT_STEPS)(_false_in)

    @cached_property
    def proof(self) -> type[Protocol]:
        """The class with the lemmas. Reading a shipped one takes a while, so it waits until now."""
        return shipped_proof(self.shipped) if self.shipped else type(self.protocol)

    @cached_property
    def needs(self) -> Needs:
        """What the proof's files say. Raises IonianError if one is damaged."""
        return Needs(self.proof)

    @cached_property
    def page(self) -> dict[str, Any]:
        """The contents of the template with all lemmas."""
        return {
            "topics": topics(self.needs),
            "reference": self.shipped or spec_reference(self.proof),
            "has_ledger": bool(self.needs.outcomes),
        }

    def below(self, name: str) -> dict[str, list[Related]]:
        """The lemmas that a property needs, and those that it only uses."""
        with suppress(IonianError):  # the page of lemmas reports a damaged file
            if name in self.needs.stated:
                relations = entry(self.needs, name).relations
                return {word: relations[word] for word in ("Needs", "Uses") if word in relations}
        return {}

    def first_false(self, protocol: Protocol, trace: Trace) -> FirstFalse | None:
        """Take the steps of a run again with the proof's history variables, until a lemma fails."""
        cluster = self._cluster(protocol)
        starts = cluster.initial_states()
        state = next(
            (s for s in starts if all(s[name] == value for name, value in trace.initial.items())),
            None,
        )
        for at in range(len(trace.steps) + 1):
            if state is None:
                break
            if false := self._false(cluster, state):
                return FirstFalse(at, false)
            if at < len(trace.steps):
                state = self._after(cluster, state, trace.steps[at][0])
        return None

    def _build(self, protocol: Protocol) -> Protocol:
        if not self.shipped:
            return protocol
        scope = Scope(**protocol.scope.sizes)
        return self.proof(scope, without=tuple(protocol.without), quorums=protocol.quorum_systems)


def _step(cluster: Protocol, state: State, step: Step) -> State | None:
    """The state after a step. Without a rule, a history variable may have no value there."""
    with suppress(SpecError):
        if isinstance(after := outcome(cluster, state, step), State):
            return after
    return None


def _false_in(cluster: Protocol, state: State) -> tuple[FalseLemma, ...]:
    """The false invariants, with those that only follow from others at the end."""
    false = [p for p in cluster.ir.of_kind("invariant") if truth(cluster, p, (state,)) is False]
    false.sort(key=lambda prop: (prop.name in cluster.theorems, not prop.topic))
    return tuple(
        FalseLemma(p.name, summary_of(p.doc), *where_false(cluster, p.name, (state,)))
        for p in false
    )
