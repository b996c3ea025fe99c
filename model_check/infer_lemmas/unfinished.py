"""What a search has to show when it gives up: its best lemmas, and where they fail."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from ionian.model_check.infer_lemmas.confirming import proved_names
from ionian.model_check.infer_lemmas.language.clauses import Clause
from ionian.model_check.infer_lemmas.lemmas import Draft, draft_of
from ionian.model_check.infer_lemmas.scopes.induction import Counterexample
from ionian.model_check.infer_lemmas.search.partial_proof import Argument
from ionian.model_check.infer_lemmas.search.simplifying import inductive_part
from ionian.model_check.infer_lemmas.search.strengthening import Strengthening
from ionian.model_check.infer_lemmas.stages import Stage
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, Obligation
from ionian.model_check.prove.solving.prover import Discharge, Limits

UNPROVED = "unproved"
_MAX_CANDIDATES = 10
"""If no goal has a support yet, this many of the simplest candidates are shown."""


@dataclass(frozen=True)
class Unfinished:
    """Lemmas that are true in all samples, and an obligation that stays open with them."""

    draft: Draft
    obligation: Discharge | None
    hopeful: frozenset[str] = frozenset()
    """The lemmas and properties that are inductive in the small scopes without the others."""
    proved: frozenset[str] = frozenset()
    """Those of them that the prover has confirmed."""

    @property
    def proved_part(self) -> Draft:
        """The draft with only the proved lemmas."""
        proved = (lemma for lemma in self.draft.lemmas if lemma.name in self.proved)
        return replace(self.draft, lemmas=tuple(replace(lemma, uses=()) for lemma in proved))

    @property
    def marked(self) -> Draft:
        """The whole draft, in which the topic of a lemma says if it is not proved."""
        lemmas = (
            x if x.name in self.proved else replace(x, topic=UNPROVED) for x in self.draft.lemmas
        )
        return replace(self.draft, lemmas=tuple(lemmas))

    def confirmed(self, limits: Limits) -> Unfinished:
        """The same, after the prover has tried the hopeful ones."""
        return replace(self, proved=frozenset(proved_names(self.draft, set(self.hopeful), limits)))


def first_of(stages: Sequence[Stage]) -> Unfinished | None:
    """The first lemmas that fit all scopes. Without any, those of the first stage."""
    if best := next((attempt for stage in stages for attempt in stage.fitting), None):
        still_open = best.proof.open[0]
        names = {outcome.obligation.lemma for outcome in best.proof.outcomes}
        hopeful = frozenset(names - {still_open.obligation.lemma, DEFINED})
        return Unfinished(best.draft, still_open, hopeful)
    searched = (stage for stage in stages if stage.searches)
    return next((_of_a_search(stage, stage.searches[-1], [], set()) for stage in searched), None)


def best_of(stages: Sequence[Stage]) -> Unfinished | None:
    """The lemmas of the search that shows the most goals. None if `first_of` is as good."""
    searches = [(stage, search) for stage in stages for search in stage.searches[-2:]]
    if not searches or any(stage.fitting for stage in stages):
        return None
    parts = {search: inductive_part(search.argument) for _, search in searches}
    stage, search = max(searches, key=lambda each: len(_names(parts[each[1]])))
    return _of_a_search(stage, search, parts[search].lemmas(), _names(parts[search]))


def _of_a_search(
    stage: Stage, search: Strengthening, inductive: Sequence[Clause], shown: set[str]
) -> Unfinished:
    """Some inductive lemmas, and those with which the search first got stuck."""
    argument = (search.stuck or search.argument).copy()
    simplest = sorted(argument.candidates, key=lambda each: each.cost)[:_MAX_CANDIDATES]
    argument.goals += [*inductive, *(argument.lemmas() or simplest)]
    others = [clause for clause in argument.lemmas() if clause not in inductive]
    draft = draft_of(stage.job.spec, argument.lemmas(), {}, stage.plan.histories, others)
    hopeful = {lemma.name for lemma in draft.lemmas if lemma.clauses[0] in inductive}
    return Unfinished(draft, _first_failure(argument, draft), frozenset(hopeful | shown))


def _names(argument: Argument) -> set[str]:
    return {goal for goal in argument.goals if isinstance(goal, str)} - {DEFINED}


def _first_failure(argument: Argument, draft: Draft) -> Discharge | None:
    """An obligation that has a counterexample to induction in a small scope."""
    names = {clause: lemma.name for lemma in draft.lemmas for clause in lemma.clauses}
    lemmas = argument.lemmas()
    for scope in argument.scopes:
        for goal in argument.needed():
            found = scope.induction.check(goal, [*argument.assumed(goal, ()), *lemmas])
            if isinstance(found, Counterexample):
                name = names[goal] if isinstance(goal, Clause) else goal
                action = IMPLICATION if name in argument.theorems else found.action
                return Discharge(Obligation(action, name), "sat")
    return None
