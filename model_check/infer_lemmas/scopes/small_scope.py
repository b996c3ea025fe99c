"""One small scope with all that the search needs of it."""

from collections.abc import Sequence
from functools import cached_property

from ionian.model_check.infer_lemmas.language.predicates import Predicate
from ionian.model_check.infer_lemmas.scopes.induction import Induction
from ionian.model_check.infer_lemmas.scopes.instance import Instance
from ionian.model_check.infer_lemmas.scopes.samples import blocks_of
from ionian.model_check.infer_lemmas.scopes.walks import Walker
from ionian.spec.language import Protocol

_WALKS, _ROUNDS, _MAX_STATES = 4096, 32, 60_000


class SmallScope:
    """A scope's circuit, its solver, and a sample of its reachable states."""

    def __init__(self, protocol: Protocol, predicates: Sequence[Predicate], seed: int) -> None:
        self.instance = Instance(protocol, predicates)
        self.walker = Walker(self.instance, seed)
        states = self.instance.initial_states()
        if len(states):
            states = self.walker.walk(states, _WALKS, _ROUNDS)[:_MAX_STATES]
        self.states = len(states)
        self.blocks = list(blocks_of(self.instance, states))
        self.is_violated = any(block.violates_an_invariant for block in self.blocks)

    @cached_property
    def induction(self) -> Induction:
        """The solver for counterexamples to induction."""
        return Induction(self.instance)
