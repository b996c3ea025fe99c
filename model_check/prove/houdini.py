"""Suggests lemmas for an incomplete proof, from predicates that a user offers and from simple templates.

A candidate must be true in every explored state of a small scope. Then every action must preserve it for any cluster size,
if the other candidates hold (Houdini: Flanagan and Leino, 2001, "Houdini, an Annotation Assistant for ESC/Java"). The remaining
candidates are the largest inductive subset. Those that the proof uses are suggested.
"""

from __future__ import annotations

import itertools
import random
import tempfile
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

import z3

from model_check.behaviour.caveats import Caveat, obstacle
from model_check.behaviour.deadline import check_deadline
from model_check.behaviour.evaluation import guarded, successors
from model_check.behaviour.gate import caveats_of
from model_check.behaviour.specs import find_protocol
from model_check.behaviour.verdict import Judged
from model_check.explore.cross_check import CrossCheck
from model_check.prove.definedness import DEFINED
from model_check.prove.finite_models import SmallStep
from model_check.prove.obligations import IMPLICATION, INITIATION, Obligation, Query, obligations_of
from model_check.prove.proof import check_provable, extent_of, grounds_of, search_small_scopes
from model_check.prove.prover import Discharge, Limits, Prover, Support
from model_check.prove.templates import Template, templates
from spec.language import Protocol, Scope, State, ir
from spec.language.protocol import refresh
from spec.language.types import EnumType, RecordType, SortType, closure

_modules = itertools.count()
_STATES = 2_000
"""The number of reachable states that are checked before the solver is used."""
_WALK = 60
_TEMPLATE_SPEEDUP = 6
"""The solver's time for a template is divided by this factor. Most templates fail, and would use all the time."""


@dataclass(frozen=True)
class Suggestion(Judged):
    """The result of a search for lemmas. `suggested` maps the names of lemmas to their text in the spec language."""

    open_before: tuple[Obligation, ...]
    offered: int
    scope: Scope
    states: int
    all_states: bool
    true_there: int
    inductive: int
    suggested: Mapping[str, str]
    open_after: tuple[str, ...]
    cross_check: CrossCheck = field(default_factory=CrossCheck)
    caveats: tuple[Caveat, ...] = ()

    @property
    def objection(self) -> str:
        """Why the discharged obligations are not a proof. Empty if the gate has no objection."""
        found = obstacle(self.caveats)
        return "" if found is None else found.statement

    @property
    def scope_text(self) -> str:
        """The scope in the form of command-line options."""
        return " ".join(f"{name}={size}" for name, size in self.scope.sizes.items())

    @property
    def complete(self) -> bool:
        """Whether the proof is complete with the suggested lemmas."""
        return self.verdict == "proved"

    @property
    def verdict(self) -> str:
        """The verdict on the proof with the suggested lemmas, as in `Proof`."""
        if self.cross_check.refutation is not None:
            return "violated"
        return "not_proved" if self.open_after else "inconclusive" if self.objection else "proved"


def suggest(protocol: type[Protocol], candidates: type[Protocol] | None = None, *, limits: Limits | None = None) -> Suggestion:
    """Search for lemmas that complete a protocol's proof.

    `candidates` is a class that extends the protocol with further invariants and lemmas. All candidates are first checked on reachable
    states of the default scope.

    Raises SpecError if `candidates` does not extend the protocol, or if a candidate has no value in a state.
    """
    refresh(protocol)
    limits = limits or Limits(timeout=30.0)
    check_provable(protocol)
    wanted = {o.lemma for o in obligations_of(protocol)}
    extended, generated = with_templates(_extension(protocol, candidates))
    before = Prover(protocol, frozenset(), replace(limits, timeout=limits.timeout / _TEMPLATE_SPEEDUP))
    still_open = [o for o in obligations_of(protocol) if o.lemma in wanted and not before.discharge(o).discharged]
    offered = [p for p in extended.ir.properties if p.kind == "invariant" and p.name not in wanted]
    small = extended()
    states, all_states = explore(small, _STATES)
    true_there = _true_on(small, offered, states, generated)
    search = Houdini(extended, wanted | {p.name for p in true_there}, frozenset(generated), limits)
    search.run()
    used = search.used_with_values(wanted)
    open_after = tuple(sorted((wanted | {DEFINED}) - search.alive))
    searched = CrossCheck() if open_after else search_small_scopes(protocol, wanted, (), limits.seed)
    grounds = grounds_of(protocol, search.discharged.values(), searched)
    texts = {p.name: generated[p.name].text if p.name in generated else p.doc.partition("\n")[0] for p in offered}
    return Suggestion(
        open_before=tuple(still_open),
        offered=len(offered),
        scope=small.scope,
        states=len(states),
        all_states=all_states,
        true_there=len(true_there),
        inductive=sum(p.name in search.alive for p in true_there),
        suggested={p.name: texts[p.name] for p in offered if p.name in used},
        open_after=open_after,
        cross_check=searched,
        caveats=()
        if open_after or searched.refutation
        else (*caveats_of(grounds), *extent_of(protocol)),
    )


def _extension(protocol: type[Protocol], candidates: type[Protocol] | None) -> type[Protocol]:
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
            message = f"{theirs.name} has no {kind} `{lacking[0]}`; write the candidates as lemmas of a class derived from {own.name}"
            raise theirs.place.error(message)
    if candidates.is_variant and not protocol.is_variant:
        raise theirs.place.error(f"{theirs.name} is a variant, so its proof says nothing about {own.name}; leave out `variant=True`")
    return candidates


def with_templates(protocol: type[Protocol]) -> tuple[type[Protocol], dict[str, Template]]:
    """The protocol with a lemma for each template, and the templates by the lemmas' names."""
    named = {f"candidate_{i}": template for i, template in enumerate(templates(protocol), 1)}
    # The methods use the sorts, enumerations and records of the protocol, which may come from any module.
    classes: dict[str, type] = {protocol.__name__: protocol, **{s.name: s.cls for s in protocol.ir.sorts}}
    classes |= {t.cls.__name__: t.cls for t in closure(v.type for v in protocol.ir.variables) if isinstance(t, (SortType, EnumType, RecordType))}
    imports = "".join(f"from {cls.__module__} import {name}\n" for name, cls in classes.items())
    methods = "".join(
        f'\n    @lemma("candidates")\n    def {name}(self) -> bool:\n        """A template."""\n        return {t.text}\n' for name, t in named.items()
    )
    text = f"from __future__ import annotations\n{imports}from spec.language import lemma\n\n\nclass WithTemplates({protocol.__name__}):\n"
    return _defined(f'{text}    """Candidates."""\n{methods}'), named


def _defined(text: str) -> type[Protocol]:
    """The class `WithTemplates` of a module with this text."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / f"templates_{next(_modules)}.py"
        path.write_text(text, encoding="utf-8")
        return find_protocol(f"{path}:WithTemplates")


# --- On a small scope


def explore(protocol: Protocol, limit: int) -> tuple[list[State], bool]:
    """Reachable states, and whether these are all. Half of them come from a breadth-first search, the rest from random walks, which reach greater depths."""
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


def _true_on(protocol: Protocol, offered: Sequence[ir.Property], states: Sequence[State], generated: Mapping[str, Template]) -> list[ir.Property]:
    """The candidates that are true in all states. Templates that follow from other remaining candidates are left out."""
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


# --- For any cluster size


class Houdini(Prover):
    """Drops candidates that are not preserved, until the rest is inductive."""

    def __init__(self, protocol: type[Protocol], names: set[str], generated: frozenset[str], limits: Limits) -> None:
        super().__init__(protocol, frozenset(), limits)
        self.alive, self.generated = set(names), generated
        self._limits = limits, replace(limits, timeout=limits.timeout / _TEMPLATE_SPEEDUP)
        self.discharged: dict[Obligation, Discharge] = {}

    def usable(self, obligation: Obligation) -> list[str]:
        """The remaining lemmas. Theorems follow from lemmas, so they cannot help before the set is final."""
        theorems = self.encoding.theorems
        return [n for n in super().usable(obligation) if n in self.alive and (obligation.action == IMPLICATION or n not in theorems)]

    def attempts(self, query: Query, obligation: Obligation, hint: Support | None) -> Iterator[Support]:
        """The sets of lemmas to try. Lemmas written by people come first; templates are added if those do not suffice."""
        said = tuple(n for n in self.usable(obligation) if n not in self.generated)
        yield said
        yield from super().attempts(query, obligation, hint)

    def at_once(self, query: Query, obligation: Obligation, hint: Support | None, seconds: float) -> Support | None:
        """None. This shortcut only serves to postpone the search in small clusters, which is not used here."""
        return None

    def small_step(self, obligation: Obligation) -> SmallStep | None:
        """None. A small cluster would assume all candidates, dropped ones included."""
        return None

    def run(self) -> None:
        """Find the largest inductive subset. An undecided candidate counts as not preserved."""
        waiting = deque(o for o in self.encoding.obligations if o.lemma in self.alive - {DEFINED})
        while waiting:
            obligation = waiting.popleft()
            if obligation.lemma not in self.alive:
                continue
            self.limits = self._limits[obligation.lemma in self.generated]
            found = self.discharge(obligation)
            if found.discharged:
                self.discharged[obligation] = found
                continue
            self.alive.discard(obligation.lemma)
            # Obligations that used the dropped lemma must be proved again.
            dependent = [o for o, d in self.discharged.items() if any(obligation.lemma in support for support in d.support)]
            for other in dependent:
                del self.discharged[other]
            waiting.extend(dependent)

    def used_with_values(self, wanted: set[str]) -> set[str]:
        """Like `used`, and show that the actions and these lemmas have a value. If so, `defined` is alive afterwards."""
        self.alive.add(DEFINED)
        self.limits = self._limits[False]
        needed = self.used(wanted | {DEFINED})
        obligations = [o for o in self.encoding.obligations if o.lemma == DEFINED]
        covered: frozenset[str] = frozenset()
        while obligations and needed != covered:
            covered = frozenset(needed)
            for obligation in obligations:
                found = self.discharge(replace(obligation, about=covered))
                if not found.discharged:
                    self.alive.discard(DEFINED)
                    return needed
                self.discharged.pop(obligation, None)
                self.discharged[found.obligation] = found
            needed = self.used(needed)
        return needed

    def used(self, wanted: set[str]) -> set[str]:
        """The candidates on which the wanted properties depend. They are left out one by one, templates first, as long as the proof succeeds."""
        needed = {n for n in wanted if n in self.alive}
        waiting = deque(sorted(needed))
        while waiting:
            name = waiting.popleft()
            for obligation in [o for o in self.discharged if o.lemma == name and o.action != INITIATION]:
                for number, query in enumerate(self.encoding.queries(obligation)):
                    if self.check(query, tuple(n for n in self.usable(obligation) if n in needed), 1.0) == z3.unsat:
                        continue
                    support = self.discharged[obligation].support[number]
                    ordered: Support = tuple(sorted(support, key=lambda n: (n in needed, n not in self.generated, n)))
                    for other in self.minimal(query, ordered, 1.0):
                        if other not in needed and other in self.alive:
                            needed.add(other)
                            waiting.append(other)
        return needed
