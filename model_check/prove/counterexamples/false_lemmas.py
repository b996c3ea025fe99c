"""Looks for a reachable state in which a lemma is false, before the solver wastes time on it.

Z3 may take minutes to give up on a false lemma, and its counterexample to induction cannot say
whether the lemma is false or only needs another one. A run from an initial state settles that.

The cross-check of a proof finds short runs. But a new way to commit in `durable-raft` is enabled
only after some twenty steps. So this is a width search (`shared/running/width_search.py`).

The work is counted, so every machine finds the same run. Finding none shows nothing.

An obligation that resists the solver tells which lemma to suspect. That one lemma is then worth
compiling: `LemmaSearch` gives it to the exhaustive search of `check`, for a limited time.
"""

import itertools
from collections.abc import Collection, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.execution.action_arguments import initial_choices
from ionian.language.unedited import is_unedited
from ionian.model_check.cross_check import Refutation, is_cheap, small_scopes, work_of
from ionian.model_check.explore.common.memory import held
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.shortening import shortened
from ionian.model_check.explore.prepare.reduction.messages import is_eager_by_default
from ionian.model_check.prove.proof_obligations.obligations import Obligation, obligations_of
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.running.trace import Trace, Visit
from ionian.model_check.shared.running.width_search import WidthSearch
from ionian.model_check.shared.verdicts.quorum_notes import unmet
from ionian.model_check.shared.verdicts.verdict import confirm
from ionian.platforms.progress import aside
from ionian.spec.language import IonianError, Protocol, Scope, ScopeError, SpecError, State

type _Definition = ir.Action | ir.Property
_EFFORT_PER_OBLIGATION = 120
"""In attempted steps. So the search stays a small part of the proof, whatever its size."""
_MAX_EFFORT = 300_000
_ALL_LEMMAS_EVERY = 8
"""After a shipped action, shipped lemmas are evaluated only in one of this many expanded states.

They can fail there only if a lemma that they need has failed before, or was dropped.
"""
_ORDERED_SIZES = {2: (1, 2), 3: (1,)}
"""The scopes beside the default one: for each size of unordered sorts, those of ordered ones."""
_MAX_SECONDS = 20.0
_MAX_MEMORY = 1_500_000_000
"""The bytes that `LemmaSearch` may add to its process, unless the user has set a limit."""


@dataclass(frozen=True)
class Novelty:
    """The actions and the lemmas that no shipped proof has proved as they are."""

    actions: frozenset[str]
    lemmas: frozenset[str]

    def __bool__(self) -> bool:
        return bool(self.actions or self.lemmas)

    @classmethod
    def of(cls, spec: type[Protocol], hints: Collection[Obligation]) -> Novelty:
        """What a user's file has written or changed, and what has no proof hint at all."""
        may_be_changed = not is_unedited(spec.ir.place.file)

        def new(definitions: Iterable[_Definition], hinted: set[str]) -> frozenset[str]:
            return frozenset(
                each.name
                for each in definitions
                if each.name not in hinted or (may_be_changed and _is_a_users(each))
            )

        actions = new(spec.ir.actions, {each.action for each in hints})
        return cls(actions, new(spec.ir.safety_properties, {each.lemma for each in hints}))


def _is_a_users(definition: _Definition) -> bool:
    parts = (part for part in ir.walk_once((definition,)) if isinstance(part, ir.Expr))
    files = {definition.place.file, *(part.place.file for part in parts)}
    return not all(map(is_unedited, files))


def find_deep_run(spec: type[Protocol], names: Collection[str], novelty: Novelty) -> Trace | None:
    """A run after which one of these lemmas or properties is false. Raises SpecError."""
    effort = min(_EFFORT_PER_OBLIGATION * len(obligations_of(spec)), _MAX_EFFORT)
    searches = [_LemmaSearch(protocol, names, novelty) for protocol in _scopes(spec)]
    while sum(each.spent for each in searches) < effort:
        unfinished = [each for each in searches if each.waiting]
        if not unfinished:
            break
        if found := min(unfinished, key=lambda each: each.spent).expand_next():
            return found
    return None


def as_short_refutation(run: Trace, names: Collection[str]) -> Refutation:
    """A short run to the first state in which one of these is false, and the reason.

    If one of the spec's own properties is false on that run, the result names the property.
    """
    protocol = run.origin.protocol
    assert protocol is not None, "a search has made the run"
    own = [each.name for each in protocol.ir.safety_properties if not each.topic]
    for wanted in (names, own):
        with suppress(SpecError):  # another lemma may be undefined on the way
            checks = Checks(protocol, tuple(wanted), ())
            run = shortened(checks, run.initial, [step for step, _ in run.steps]) or run
    return Refutation(*confirm(protocol, run.violates, run))


def has_a_false_lemma(run: Trace) -> bool:
    """Whether a lemma is false at the end of a run, and not only a property of the spec."""
    protocol = run.origin.protocol
    assert protocol is not None, "a search has made the run"
    lemmas = tuple(each.name for each in protocol.ir.safety_properties if each.topic)
    with suppress(SpecError):
        return run.violates in lemmas or bool(Checks(protocol, lemmas, ()).state(run.states[-1]))
    return False


@dataclass(frozen=True)
class FalseLemma:
    """A run after which a lemma or a property is false, as plain data for another process."""

    name: str
    sizes: dict[str, int]
    itf_text: str

    def run_of(self, spec: type[Protocol], without: Collection[str]) -> Trace:
        """The run in the protocol's terms."""
        protocol = spec(Scope(**self.sizes), without=tuple(without))
        return replace(itf.read(itf.parse(self.itf_text), protocol), violates=self.name)


class LemmaSearch:
    """The exhaustive search for single lemmas. Each gets `seconds`, beside its compilation."""

    def __init__(
        self, spec: type[Protocol], without: Collection[str], seconds: float, memory: int | None
    ) -> None:
        self._spec, self._without = spec, without
        self._seconds, self._memory = min(seconds, _MAX_SECONDS), memory
        self._found: dict[tuple[str, Scope], FalseLemma | None] = {}

    def find(self, obligation: Obligation) -> FalseLemma | None:
        """A run that makes the obligation's lemma false, in a scope that has its action."""
        protocol = self._scope_for(obligation)
        if protocol is None:
            return None
        question = obligation.lemma, protocol.scope
        if question not in self._found:
            self._found[question] = None
            with suppress(IonianError), aside(f"searching for a run against {obligation.lemma}"):
                self._found[question] = self._search(protocol, obligation.lemma)
        return self._found[question]

    def _scope_for(self, obligation: Obligation) -> Protocol | None:
        """The default scope, with room for a majority that lacks a node, and for two of each."""
        spec = self._spec
        given = dict(spec.default_scope.sizes) if spec.default_scope else {}
        voters = ir.sorts_with_quorums(spec.ir)
        sizes = spec.scope_names() | given
        for name, sort in spec.sort_names().items():
            least = 3 if sort.name in voters else 2 if sort.ordered or name not in given else 1
            sizes[name] = max(given.get(name, 0), least)
        switches = [name for name, _ in spec.ir.switches]
        needs_action = any(action.name == obligation.action for action in spec.ir.actions)
        for on in ([], *[[name] for name in switches], switches):
            with suppress(ScopeError):  # the spec names an element that the scope lacks
                protocol = spec(Scope(**sizes | dict.fromkeys(on, 1)), without=tuple(self._without))
                has_lemma = any(p.name == obligation.lemma for p in protocol.ir.safety_properties)
                has_action = any(a.name == obligation.action for a in protocol.ir.actions)
                if has_lemma and has_action == needs_action and not unmet(protocol):
                    return protocol
        return None

    def _search(self, protocol: Protocol, lemma: str) -> FalseLemma | None:
        from ionian.model_check.checking.check import check  # noqa: PLC0415  # few proofs need LLVM

        is_symmetric = "symmetry" in protocol.default_reductions and not protocol.quorum_systems
        run = check(
            protocol,
            properties=(lemma,),
            symmetry=is_symmetric,
            boxes=is_eager_by_default(protocol),
            certify=False,
            max_time=self._seconds,
            max_memory=self._memory or held() + _MAX_MEMORY,
            times_preparation=False,
            rule_evidence=False,
            needs_witnesses=False,
        ).trace
        return (
            None if run is None else FalseLemma(lemma, dict(protocol.scope.sizes), itf.write(run))
        )


def _scopes(spec: type[Protocol]) -> list[Protocol]:
    """The default scope and some small ones. One of those also has each switch on, and all."""
    sorts, switches = spec.sort_names(), [name for name, _ in spec.ir.switches]
    ordered, off = [name for name in sorts if sorts[name].ordered], dict.fromkeys(switches, 0)
    scopes = [spec.default_scope] if spec.default_scope else []
    for scope in (each.scope for each in small_scopes(spec) if each.scope != spec.default_scope):
        nodes = max((scope.sizes[name] for name in sorts if name not in ordered), default=2)
        for size in _ORDERED_SIZES.get(nodes, ()):
            all_on = scope.replace(**dict.fromkeys(ordered, size))
            scopes.append(all_on.replace(**off))
            if size > 1:
                scopes += [all_on, *[all_on.replace(**off | {name: 1}) for name in switches]]
    found: list[Protocol] = []
    for scope in scopes:
        with suppress(ScopeError):  # the spec names an element that the scope lacks
            protocol = spec(scope)
            initial_choices(protocol.ir.init, protocol.context)  # raises if they are too many
            is_new = all(protocol.scope != other.scope for other in found)
            if is_new and not unmet(protocol) and is_cheap(protocol):
                found.append(protocol)
    return found


class _LemmaSearch(WidthSearch):
    """The search of one scope."""

    def __init__(self, protocol: Protocol, names: Collection[str], novelty: Novelty) -> None:
        super().__init__(protocol)
        self._novelty = novelty
        self._checks = Checks(protocol, tuple(names), ())
        self._lemmas = [*self._checks.invariants, *self._checks.action_properties]
        self._reads = {each.name: ir.reads(each) for each in self._lemmas}
        self._work = {each.name: work_of(protocol, [each]) for each in self._lemmas}
        self._expansions = itertools.count()

    def expand_next(self) -> Trace | None:
        """Check the successors of the best waiting state, and let the new ones wait."""
        visit = self.best()
        if next(self._expansions) % _ALL_LEMMAS_EVERY == 0 and (
            found := self._check(visit, self._lemmas)
        ):
            return found
        for after in self.expand(visit):
            lemmas = () if after.state in self.seen else self._lemmas_at_risk(visit, after)
            if found := self._check(after, lemmas):
                return found
        return None

    def _lemmas_at_risk(self, before: Visit, after: Visit) -> list[ir.Property]:
        """The lemmas that read what a step has changed, unless a shipped proof covers that step."""
        changed = _changed_variables(before.state, after.state)
        is_new = after.step is not None and after.step.action in self._novelty.actions
        return [
            each
            for each in self._lemmas
            if (is_new or each.name in self._novelty.lemmas) and changed & self._reads[each.name]
        ]

    def _check(self, visit: Visit, lemmas: Iterable[ir.Property]) -> Trace | None:
        for lemma in lemmas:
            self.spent += self._work[lemma.name]
            if not lemma.on_step:
                holds = self._checks.holds(lemma, visit.state)
            else:
                before = visit.before
                holds = before is None or self._checks.holds(lemma, before.state, visit.state)
            if not holds:
                return replace(visit.run(self.protocol), violates=lemma.name)
        return None


def _changed_variables(before: State, after: State) -> frozenset[str]:
    pairs = zip(before.items(), after.items(), strict=True)
    return frozenset(name for (name, old), (_, new) in pairs if old is not new and old != new)
