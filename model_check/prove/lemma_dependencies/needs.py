"""Which lemma needs which others.

An obligation *uses* the lemmas of its support. It *needs* one of them if there is a counterexample
to induction without it: the rest of the support holds before the step, and the obligation fails.
CPython confirms that step. A support is minimal if the obligation needs all of it. Another minimal
support may exist.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from ionian.language import ir
from ionian.model_check.prove.counterexamples.cti_records import (
    Clusters,
    Confirmed,
    Question,
    StoredCti,
    inherited_steps,
    own_steps,
)
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, Obligation
from ionian.model_check.prove.solving.prover import Discharge
from ionian.spec.language import Protocol


@dataclass(frozen=True)
class Link:
    """An obligation uses a lemma. It is `needed` if a counterexample without it is known."""

    obligation: Obligation
    lemma: str
    needed: bool


class Needs:
    """The supports of a proof, and the steps that show what they need."""

    def __init__(self, protocol: type[Protocol]) -> None:
        """Read both from the proof's files, as far as it has any."""
        self.protocol = protocol
        self.clusters = Clusters(protocol)
        self.outcomes: dict[Obligation, Discharge] = read_hints(protocol)
        parts: list[ir.Property | ir.Refinement]
        parts = [*protocol.ir.safety_properties, *protocol.ir.refinements]
        self.stated: Mapping[str, ir.Property | ir.Refinement] = {part.name: part for part in parts}
        self.invariants = [prop.name for prop in protocol.ir.of_kind("invariant")]
        own = own_steps(protocol)
        self.is_recorded = own is not None
        self._recorded: dict[Question, list[StoredCti]] = defaultdict(list)
        for step in (*(own or ()), *inherited_steps(protocol)):
            self._recorded[step.question].append(step)
        self._confirmed: dict[Question, Confirmed] = {}

    def support(self, obligation: Obligation) -> list[str]:
        """The invariants that some path of an obligation assumes."""
        paths = self.outcomes[obligation].support if obligation in self.outcomes else ()
        named = {name for path in paths for name in path}
        return [name for name in self.invariants if name in named]

    def used_by(self, obligation: Obligation) -> list[str]:
        """The support without the obligation's own lemma."""
        return [name for name in self.support(obligation) if name != obligation.lemma]

    def users(self, lemma: str) -> list[Obligation]:
        """The obligations of other lemmas that use this one."""
        known = [o for o in self.outcomes if o.lemma in self.stated or o.lemma == DEFINED]
        named = [o for o in known if any(lemma in path for path in self.outcomes[o].support)]
        return [obligation for obligation in named if obligation.lemma != lemma]

    def assumed(self, question: Question) -> list[str]:
        """The lemmas that must hold before a step that answers the question."""
        if question.rule:
            return self.invariants
        named = set(self.support(question.obligation))
        for theorem in question.lost[1:]:
            named.update(self.support(Obligation(IMPLICATION, theorem)))
        if question.obligation.action != IMPLICATION:
            named.add(question.obligation.lemma)
        return [name for name in self.invariants if name in named and name not in question.lost]

    def step(self, question: Question) -> Confirmed | None:
        """The step that answers a question, if one is recorded and CPython confirms it."""
        if question not in self._confirmed:
            for recorded in self._recorded.get(question, ()):
                if found := self.clusters.confirm(recorded, self.assumed(question)):
                    self.add(found)
                    break
        return self._confirmed.get(question)

    def add(self, found: Confirmed) -> None:
        """Keep a step, in place of an earlier one for the same question."""
        self._confirmed[found.question] = found

    def link(self, obligation: Obligation, lemma: str) -> Link:
        """What is known about one lemma in a support."""
        return Link(obligation, lemma, self.step(Question(obligation, (lemma,))) is not None)

    def links_from(self, name: str) -> list[Link]:
        """What the obligations of a lemma, property or mapping use."""
        own = [obligation for obligation in self.outcomes if obligation.lemma == name]
        return [self.link(o, lemma) for o in own for lemma in self.used_by(o)]

    def links_to(self, name: str) -> list[Link]:
        """Where other obligations use a lemma."""
        return [self.link(obligation, name) for obligation in self.users(name)]

    def without_rules(self, name: str | None = None, rule: str | None = None) -> list[Confirmed]:
        """The known steps that break a lemma (or any) if a rule (or any) is removed."""
        asked = [q for q in dict.fromkeys((*self._recorded, *self._confirmed)) if q.rule]
        asked = [question for question in asked if rule in (None, question.rule)]
        steps = (self.step(q) for q in asked if name in (None, q.obligation.lemma))
        return [step for step in steps if step is not None]

    def questions(self, name: str) -> Iterator[Question]:
        """The questions whose answers show why a lemma is there, the most informative first.

        These are steps without it, then steps without the theorems that follow from it, then
        states. If nothing uses the lemma, the steps that break it without another one remain.
        """
        level: list[tuple[str, ...]] = [(name,)]
        seen = {name}
        while level:
            further: list[tuple[str, ...]] = []
            for lost in level:
                for user in self._by_interest(lost[-1], self.users(lost[-1])):
                    if user.action != IMPLICATION and user.lemma not in (name, DEFINED):
                        yield Question(user, lost)
                    elif user.lemma not in (*seen, DEFINED):
                        seen.add(user.lemma)
                        further.append((*lost, user.lemma))
            level = further
        for user in self._by_interest(name, self.users(name)):
            if user.action == IMPLICATION or user.lemma == DEFINED:
                yield Question(user, (name,))
        for obligation in [o for o in self.outcomes if o.lemma == name]:
            # Later lemmas of a proof say more than earlier ones.
            yield from (Question(obligation, (lemma,)) for lemma in self.used_by(obligation)[::-1])

    def _by_interest(self, lemma: str, users: Iterable[Obligation]) -> list[Obligation]:
        """Obligations that the lemma's docstring names come first, then those with few lemmas."""
        named = set(re.findall(r"\w+", self.stated[lemma].doc))

        def rank(user: Obligation) -> tuple[bool, bool, int]:
            return user.lemma not in named, user.action not in named, len(self.support(user))

        return sorted(users, key=rank)

    def example(self, name: str) -> Confirmed | None:
        """The most informative known step for a lemma."""
        steps = filter(None, map(self.step, self.questions(name)))
        return next(steps, None) or next(iter(self.without_rules(name)), None)
