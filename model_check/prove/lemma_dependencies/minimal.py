"""Minimizes supports: a counterexample shows that a lemma is needed, or Z3 succeeds without it.

If neither happens, the lemma stays in the support, and is only said to be used.
"""

import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from itertools import islice

import z3

from ionian.language import ir
from ionian.model_check.prove.counterexamples.cti_records import (
    Confirmed,
    Question,
    StoredCti,
    confirm,
    first_state,
)
from ionian.model_check.prove.counterexamples.cti_search import StepSearch, search_scopes
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    Obligation,
    Query,
    obligations_of,
    untouched,
)
from ionian.model_check.prove.solving.prover import Prover, Support
from ionian.spec.language import ScopeError, State

_SECONDS = 1.0
"""A smaller support must discharge its query within this time, in the solver's steps."""
_QUESTIONS = 6
"""The number of questions to try for a lemma's example."""


class Minimizer:
    """Improves what is known of a proof's needs. It starts no search once `is_late` says so."""

    def __init__(
        self, needs: Needs, prover: Prover, is_late: Callable[[], bool], seeds: int = 1
    ) -> None:
        self.needs, self.prover, self.is_late, self.seeds = needs, prover, is_late, seeds
        self.scopes = search_scopes(needs.protocol)
        self._searches: dict[tuple[frozenset[tuple[str, int]], str], StepSearch] = {}

    def decide(self, obligation: Obligation, lemma: str) -> None:
        """Find a counterexample that shows a lemma to be needed, or else leave the lemma out."""
        if not self.show(obligation, lemma, self.scopes[:1]) and not self.drop(obligation, lemma):
            self.show(obligation, lemma, self.scopes[1:])

    def show(self, obligation: Obligation, lemma: str, scopes: list[dict[str, int]]) -> bool:
        """Whether there is a counterexample without the lemma. Searches if none is known."""
        question = Question(obligation, (lemma,))
        if self.needs.step(question) is None and (
            found := self._find(question, scopes, plain=False)
        ):
            self.needs.add(self._shrunk(found))
        return self.needs.step(question) is not None

    def drop(self, obligation: Obligation, lemma: str) -> bool:
        """Leave a lemma out of a support, if Z3 discharges each path without it."""
        outcome = self.needs.outcomes[obligation]
        queries = self.prover.encoding.queries(obligation)
        if self.is_late() or len(queries) != len(outcome.support):
            return False
        rest = tuple(
            dict.fromkeys(name for path in outcome.support for name in path if name != lemma)
        )
        began, smaller = time.process_time(), []
        for query, path in zip(queries, outcome.support, strict=True):
            found = self._without(query, path, lemma, rest) if lemma in path else path
            if found is None:
                return False
            smaller.append(found)
        seconds = max(outcome.seconds, (time.process_time() - began) / self.seeds)
        self.needs.outcomes[obligation] = replace(outcome, support=tuple(smaller), seconds=seconds)
        return True

    def _without(self, query: Query, path: Support, lemma: str, rest: Support) -> Support | None:
        """The support of a path without a lemma. It may include what the other paths use."""
        fewer = tuple(name for name in path if name != lemma)
        if self._serves(query, fewer):
            return fewer
        return rest if set(rest) != set(fewer) and self._serves(query, rest) else None

    def _serves(self, query: Query, support: Support) -> bool:
        limits = self.prover.limits
        try:
            for offset in range(self.seeds):
                self.prover.limits = replace(limits, seed=limits.seed + offset)
                if self.prover.check(query, support, _SECONDS) != z3.unsat:
                    return False
            return True
        finally:
            self.prover.limits = limits

    def illustrate(self, name: str) -> None:
        """Find a plain step for the most informative question about a lemma that has an answer."""
        for question in islice(self.needs.questions(name), _QUESTIONS):
            known = self.needs.step(question)
            if known is not None:
                scopes = [dict(known.cluster.scope.sizes)]
            elif len(question.lost) > 1:
                scopes = self._scopes_of_last_link(question)
            else:
                continue
            if found := self._find(question, scopes, plain=True) or known:
                self.needs.add(found)
                return

    def _scopes_of_last_link(self, question: Question) -> list[dict[str, int]]:
        """A step without a chain of theorems is also a step without the last of them."""
        last = self.needs.step(replace(question, lost=question.lost[-1:]))
        return [] if last is None else [dict(last.cluster.scope.sizes)]

    def remove(self, rule: str) -> None:
        """Find the obligations that fail without a rule, in the first cluster where any does."""
        protocol = self.needs.protocol
        needless = untouched(protocol)
        asked = [o for o in obligations_of(protocol) if o not in needless and o.lemma != DEFINED]
        actions = [action.name for action in protocol.ir.actions if rule in rules_in(action)]
        broken: set[str] = set()
        for search in self._each_search(self.scopes, rule):
            for action in [name for name in actions if name not in broken]:
                for found in search.broken(rule, [o for o in asked if o.action == action]):
                    self.needs.add(self._shrunk(found))
                    broken.add(action)
            if broken:
                break
        self._searches = {key: search for key, search in self._searches.items() if key[1] != rule}

    def find_again(self, stale: StoredCti) -> None:
        """Replace a step that no longer answers its question. Its own cluster is tried first."""
        question, needs = stale.question, self.needs
        rules = ("", *dict(needs.protocol.ir.rules))
        is_asked = question.obligation in needs.outcomes and question.rule in rules
        if not is_asked or set(question.lost) - needs.stated.keys() or needs.step(question):
            return
        others = (sizes for sizes in self.scopes if sizes != stale.sizes)
        for search in self._each_search([dict(stale.sizes), *others], question.rule):
            if question.rule:
                found = next(search.broken(question.rule, [question.obligation]), None)
            else:
                found = search.find(question, needs.assumed(question), plain=True)
            if found:
                needs.add(self._shrunk(found))
                return

    def _find(
        self, question: Question, scopes: list[dict[str, int]], plain: bool
    ) -> Confirmed | None:
        for search in self._each_search(scopes, ""):
            if found := search.find(question, self.needs.assumed(question), plain):
                return found
        return None

    def _each_search(self, scopes: list[dict[str, int]], rule: str) -> Iterator[StepSearch]:
        for sizes in scopes:
            if self.is_late():
                return
            if search := self._search(sizes, rule):
                yield search

    def _search(self, sizes: Mapping[str, int], rule: str) -> StepSearch | None:
        """The search of a cluster. None if the spec does not allow these sizes."""
        key = (frozenset(sizes.items()), rule)
        if key not in self._searches:
            try:
                cluster = self.needs.clusters.of(sizes, rule)
            except ScopeError:
                return None
            if first_state(cluster) is None:
                return None
            self._searches[key] = StepSearch(cluster)
        return self._searches[key]

    def _shrunk(self, found: Confirmed) -> Confirmed:
        """The same step, with initial values in all variables that do not matter."""
        cluster, question = found.cluster, found.question
        assumed = self.needs.assumed(question)
        for name, initial in cluster.initial_states()[0].items():
            values = dict(found.states[0].items())
            if values[name] != initial:
                state = State(tuple(values), tuple((values | {name: initial}).values()))
                found = (
                    confirm(cluster, question, assumed, state, next(iter(found.steps), None))
                    or found
                )
        return found


def rules_in(action: ir.Action) -> set[str]:
    """The rules that an action obeys."""
    nodes = ir.walk_all((*action.parameters, *action.body))
    return {node.rule for node in nodes if isinstance(node, ir.Require | ir.InForce) and node.rule}
