"""Finds the candidates that are true, inductive, and needed for a proof."""

import random
from collections import deque
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.model_check.infer_lemmas.candidates.houdini import Houdini
from ionian.model_check.infer_lemmas.candidates.templates import Template, templates
from ionian.model_check.infer_lemmas.lemmas import Draft, Lemma, draft_of_lemmas, draft_of_source
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import obligations_of
from ionian.model_check.prove.solving.prover import Discharge, Limits
from ionian.model_check.shared.running.evaluation import guarded, successors
from ionian.platforms.deadline import check_deadline
from ionian.spec.language import Protocol, Scope, State

_STATES = 2_000
"""The number of reachable states that are checked before the solver is used."""
_WALK = 60


@dataclass(frozen=True, kw_only=True)
class Filtered:
    """What remains of the candidates.

    Attributes:
        draft: The needed candidates, in the form that the user sees.
        offered: The number of guesses and templates.
        states: The number of reachable states of `scope` in which they were tested.
        true_there: The number of candidates that are true in these states.
        inductive: The number of those that every step preserves.
        needed: The inductive candidates that the proved properties need.
        templates: The templates, by the names of their candidates.
        open: The properties and mappings that are not proved with the candidates.
    """

    draft: Draft
    offered: int
    scope: Scope
    states: int
    all_states: bool
    true_there: int
    inductive: int
    needed: tuple[ir.Property, ...]
    templates: Mapping[str, Template]
    open: tuple[str, ...]
    discharged: tuple[Discharge, ...]


def filter_candidates(
    spec: type[Protocol], guesses: type[Protocol] | None, limits: Limits
) -> Filtered:
    """Try the templates, and the further invariants and lemmas of `guesses`, a subclass.

    Raises SpecError if `guesses` does not extend the spec, or if a guess has no value in a state.
    """
    wanted = {o.lemma for o in obligations_of(provable_part(lambda: spec))}
    whole, generated = with_templates(class_of_candidates(spec, guesses))
    extended = provable_part(lambda: whole)
    offered = [p for p in extended.ir.of_kind("invariant") if p.name not in wanted]
    small = extended()
    states, all_states = explore(small, _STATES)
    true_there = _true_on(small, offered, states, generated)
    search = Houdini(extended, wanted | {p.name for p in true_there}, frozenset(generated), limits)
    search.run()
    used = search.used_with_values(wanted)
    needed = tuple(p for p in offered if p.name in used)
    return Filtered(
        draft=_draft(spec, guesses, needed, generated),
        offered=len(offered),
        scope=small.scope,
        states=len(states),
        all_states=all_states,
        true_there=len(true_there),
        inductive=sum(p.name in search.alive for p in true_there),
        needed=needed,
        templates=generated,
        open=tuple(sorted((wanted | {DEFINED}) - search.alive)),
        discharged=tuple(search.discharged.values()),
    )


def _draft(
    spec: type[Protocol],
    guesses: type[Protocol] | None,
    needed: Sequence[ir.Property],
    generated: Mapping[str, Template],
) -> Draft:
    """Templates become text. A guess stays in its class, where it has its helpers and imports."""
    texts = {generated[p.name].text: p.body for p in needed if p.name in generated}
    if guesses is None:
        return draft_of_source(spec, texts)
    kept = tuple(p.name for p in needed if p.name not in generated)
    dropped = _claims(guesses) - _claims(spec) - set(kept)
    return replace(draft_of_source(guesses, texts), kept=kept, dropped=dropped)


def _claims(spec: type[Protocol]) -> frozenset[str]:
    """What the prover would have to prove. A witness among the guesses does no harm."""
    safety = (*spec.ir.of_kind("invariant"), *spec.ir.of_kind("action_property"))
    return frozenset([p.name for p in safety] + [r.name for r in spec.ir.refinements])


def class_of_candidates(
    protocol: type[Protocol], candidates: type[Protocol] | None
) -> type[Protocol]:
    """The class of the candidates. It must have everything that the protocol has."""
    if candidates is None:
        return protocol
    own, theirs = protocol.ir, candidates.ir
    for kind, names, others in (
        ("variable", own.variables, theirs.variables),
        ("action", own.actions, theirs.actions),
        ("property", own.properties, theirs.properties),
    ):
        known = {n.name for n in others}
        lacking = [n.name for n in names if n.name not in known]
        if lacking:
            fix = f"write the candidates as lemmas of a class derived from {own.name}"
            raise theirs.place.error(f"{theirs.name} has no {kind} `{lacking[0]}`; {fix}")
    if candidates.is_variant and not protocol.is_variant:
        found = f"{theirs.name} is a variant, so its proof says nothing about {own.name}"
        raise theirs.place.error(f"{found}; leave out `variant=True`")
    return candidates


def with_templates(protocol: type[Protocol]) -> tuple[type[Protocol], dict[str, Template]]:
    """The protocol with a lemma for each template, and the templates by the lemmas' names."""
    made = templates(provable_part(lambda: protocol))
    named = {f"candidate_{number}": template for number, template in enumerate(made, 1)}
    lemmas = [Lemma(name, template.text) for name, template in named.items()]
    return draft_of_lemmas(protocol, lemmas).load(), named


def explore(protocol: Protocol, limit: int) -> tuple[list[State], bool]:
    """Reachable states, and whether these are all.

    Half of them come from a breadth-first search, the rest from random walks, which go deeper.
    """
    starts = protocol.initial_states()
    found, waiting = dict.fromkeys(starts), deque(starts)
    while waiting and len(found) < limit // 2:
        check_deadline()
        for _, after in successors(protocol, waiting.popleft()):
            if after not in found:
                found[after] = None
                waiting.append(after)
    if not waiting:
        return list(found), True
    dice = random.Random(0)
    for _ in range(limit):
        state = dice.choice(starts)
        for _ in range(_WALK):
            check_deadline()
            steps = [after for _, after in successors(protocol, state) if after != state]
            if not steps or len(found) >= limit:
                break
            state = dice.choice(steps)
            found[state] = None
    return list(found), False


def _true_on(
    protocol: Protocol,
    offered: Sequence[ir.Property],
    states: Sequence[State],
    generated: Mapping[str, Template],
) -> list[ir.Property]:
    """The candidates that are true in all states, without templates that follow from others."""
    left = list(offered)
    for state in states:
        check_deadline()
        kept = []
        for candidate in left:
            with guarded(protocol, f"the candidate `{candidate.name}`", state):
                if protocol.holds(candidate, state):
                    kept.append(candidate)
        left = kept
    true = [generated[p.name] for p in left if p.name in generated]
    texts, clauses = {t.text for t in true}, {t.facts for t in true if t.facts}
    implied = {t.text for t in true if t.implied_by & texts or any(c < t.facts for c in clauses)}
    return [p for p in left if p.name not in generated or generated[p.name].text not in implied]
