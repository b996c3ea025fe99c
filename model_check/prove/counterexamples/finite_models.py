"""Searches small clusters for a counterexample to an open obligation.

A counterexample is a step from a state that satisfies all lemmas to one that does not.

Z3 is weak at satisfiable queries with quantifiers, and often finds no answer. The finite encoding
of the same action and lemmas, with two or three elements of each sort, answers within a second. A
step found there is also a step of the unbounded encoding, because a scope only removes steps.
"""

import time
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ionian.language import ir
from ionian.language.declarations.scope_sizes import kind_names
from ionian.language.types import SortType
from ionian.model_check.bounded.arbitrary_state import Arbitrary
from ionian.model_check.bounded.counterexample import DEFINED as EVERYTHING_DEFINED
from ionian.model_check.bounded.counterexample import (
    MASK_LIMIT,
    Counterexample,
    InductionSteps,
    explain_failure,
)
from ionian.model_check.bounded.steps import Encoder
from ionian.model_check.explore.interpreted.checks import RefinementMapping
from ionian.model_check.prove.counterexamples.cti_records import (
    Clusters,
    Confirmed,
    Question,
    first_state,
    initial_states_of,
    truth,
)
from ionian.model_check.prove.counterexamples.third_node import with_third_node
from ionian.model_check.prove.encoding.thresholds.sizes import allows, small_sizes
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    Obligation,
)
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.verdicts.quorum_notes import unmet
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.spec.language import Protocol, Scope, ScopeError, State

_SIZES = ((2, 2, 2), (3, 2, 2), (2, 2, 3), (3, 3, 2), (3, 3, 3), (1, 2, 2))
"""For each cluster, the number of elements: of each sort with quorums, of other unordered sorts,
and of ordered sorts. In the last cluster, one node is a quorum.
"""
SLOTS = 2
"""The maximum number of members of a set that is too large to enumerate."""
LARGER_SLOTS = 4
"""The same for an obligation that the solver has left open. It is the default of `induct`."""


def goal_of(lemma: str) -> str:
    """The name that `InductionSteps` has for the goal of an obligation."""
    return EVERYTHING_DEFINED if lemma == DEFINED else lemma


def sizes_of_clusters(
    protocol: type[Protocol], many_questions: bool = False, without: frozenset[str] = frozenset()
) -> list[dict[str, int]]:
    """The scopes in which to search for a counterexample to induction, in this order.

    `why` has thousands of questions, so for `many_questions` a cluster grows in at most one
    direction, and is first tried with all switches off. `prove` has only a few open obligations.
    It skips these narrow clusters for the wider ones, and has all switches on.
    """
    on = {name: 1 for name, _ in protocol.ir.switches}
    if many_questions:
        narrow = [_scope(protocol, without, *sizes) for sizes in _SIZES if sizes.count(3) <= 1]
        return _usable(protocol, without, (scope for off in narrow for scope in (off, off | on)))
    wide = (sizes for sizes in _SIZES if sizes.count(3) != 1)
    first, *others = (_scope(protocol, without, *sizes) | on for sizes in wide)
    # A lemma may confuse one kind of quorum with another. That shows only where their sizes differ.
    uneven = (first | {name: 1} for name in kind_names(protocol.ir))
    meeting = (each for each in uneven if not unmet(protocol(Scope(**each))))
    return _usable(protocol, without, (first, *meeting, *others))


def larger_clusters(protocol: type[Protocol], without: frozenset[str]) -> list[dict[str, int]]:
    """The scopes that are worth their time only for an obligation that the solver has left open.

    They are the default scope, the sizes for thresholds, and each sort with four and five elements.
    """
    on = {name: 1 for name, _ in protocol.ir.switches}
    base = _scope(protocol, without, 3, 2, 2) | on
    scopes = [dict(protocol.default_scope.sizes) | on] if protocol.default_scope else []
    scopes += [base | each.values for each in small_sizes(protocol.ir, without) if each.is_suspect]
    scopes += [base | {name: size} for size in (4, 5) for name in protocol.sort_names()]
    scopes += [base | each.values for each in small_sizes(protocol.ir, without)]
    known, found = sizes_of_clusters(protocol, without=without), []
    for sizes in _usable(protocol, without, scopes):
        with suppress(ScopeError):  # the spec names an element that the scope lacks
            if sizes not in known and not unmet(protocol(Scope(**sizes))):
                found.append(sizes)
    return found


def next_cluster(
    protocol: type[Protocol], without: frozenset[str], searched: Sequence[dict[str, int]]
) -> dict[str, int]:
    """A scope beyond the largest one of a search: each sort grows, if the assumptions allow it."""
    least = _scope(protocol, without, 2, 2, 2)
    sizes = dict(max(searched, key=lambda each: sum(each.values()), default=least))
    for name in protocol.sort_names():
        size = 1 + max(each.get(name, 0) for each in (least, *searched))
        if allows(protocol.ir, without, sizes | {name: size}):
            sizes[name] = size
    return {name: size for name, size in sizes.items() if name not in kind_names(protocol.ir)}


def bounded_sets(protocol: type[Protocol], scopes: Iterable[dict[str, int]]) -> list[str]:
    """The variables that have a set too large to enumerate, in any of these scopes."""
    encoders = (Encoder(protocol(Scope(**sizes)), MASK_LIMIT) for sizes in scopes)
    return sorted({name for each in encoders for name in Arbitrary(each, SLOTS).bounded})


def _usable(
    protocol: type[Protocol], without: frozenset[str], scopes: Iterable[dict[str, int]]
) -> list[dict[str, int]]:
    """Each scope once. A step at sizes that `init` forbids would be no counterexample."""
    distinct = {frozenset(sizes.items()): sizes for sizes in scopes}.values()
    return [sizes for sizes in distinct if allows(protocol.ir, without, sizes)]


def _scope(
    protocol: type[Protocol], without: frozenset[str], voters: int, unordered: int, ordered: int
) -> dict[str, int]:
    """A scope with these sizes for sorts with quorums, other unordered sorts, and ordered sorts.

    It also sets each constant, and has room for each element that the spec names, such as
    `Term(3)` in a witness. The spec would refuse it otherwise.
    """
    voting = ir.sorts_with_quorums(protocol.ir)
    sizes = {name: 1 for name, _ in protocol.ir.constants}
    for name, sort in protocol.sort_names().items():
        sizes[name] = ordered if sort.ordered else voters if sort.name in voting else unordered
    counted = small_sizes(protocol.ir, without)
    enough = [each for each in counted if min(each.sorts.values(), default=voters) >= voters]
    if voters == 1:
        enough.sort(key=lambda each: sum(each.sorts.values()))
    for each in (enough or counted)[:1]:
        sizes |= each.values
    options = {sort: name for name, sort in protocol.sort_names().items()}
    for element in protocol.ir.named_elements:
        assert isinstance(element.type, SortType)
        number = sizes[element.name] if isinstance(element, ir.Constant) else element.value or 0
        name = options[element.type]
        sizes[name] = max(sizes[name], number + 1 - element.type.cls.beyond)
    return sizes


@dataclass(frozen=True)
class SmallStep:
    """A counterexample to induction in a small cluster, as plain data.

    Classes from a user's file cannot be sent between processes.
    """

    sizes: dict[str, int]
    found: dict[str, Any]

    def counterexample(self, protocol: type[Protocol], without: frozenset[str]) -> Counterexample:
        """The counterexample in the protocol's terms.

        It ends with the reason why the goal is false.
        """
        return self.decoded(protocol(Scope(**self.sizes), without=tuple(without)))

    def decoded(self, cluster: Protocol) -> Counterexample:
        """The same, for a protocol that has these sizes."""
        states = tuple(itf.decode_state(cluster, state) for state in self.found["states"])
        steps = tuple(itf.decode_step(cluster, step) for step in self.found["steps"])
        goal = self.found["goal"]
        reason, images = explain_failure(cluster, goal, states), _images(cluster, goal, states)
        undefined = self.found.get("without_value", "")
        return Counterexample(goal, states, steps, reason, without_value=undefined, images=images)

    def to_json(self) -> dict[str, Any]:
        """The scope, the states and steps, and the reason why the goal fails, as JSON values."""
        return {"scope": self.sizes, **self.found}


class SmallClusters:
    """The small clusters of a protocol with lemmas. Some of its rules may be removed."""

    def __init__(
        self, protocol: type[Protocol], without: frozenset[str], slots: int = SLOTS
    ) -> None:
        self.protocol, self.without, self._slots = protocol, without, slots
        self._clusters = Clusters(protocol, without)
        self._steps: dict[Scope, InductionSteps] = {}
        self.searched: dict[Obligation, list[dict[str, int]]] = {}
        """For an obligation, the scopes that had no counterexample."""

    def find(
        self, obligation: Obligation, seconds: float, *, larger: bool = False
    ) -> SmallStep | None:
        """Find a step that violates the lemma, or that is not a step of the abstract protocol.

        None if there is none, or if the time is up.
        """
        ends = time.monotonic() + seconds
        searched = self.searched.setdefault(obligation, [])
        scopes = sizes_of_clusters(self.protocol, without=self.without)
        if larger:
            scopes = [*scopes, *larger_clusters(self.protocol, self.without)]
        for sizes in [each for each in scopes if each not in searched]:
            cluster = self._clusters.of(sizes, "")
            goal = next((p for p in cluster.ir.properties if p.name == obligation.lemma), None)
            if time.monotonic() > ends or _is_switched_off(cluster, obligation):
                return None
            if obligation.action == INITIATION:
                example = _initial(cluster, obligation.lemma, ends)
            elif obligation.action == IMPLICATION:
                example = _implied(cluster, goal, self._slots, ends)
            else:
                example = self._step(cluster, obligation, ends)
            if example is not None:
                wider = self._with_third_node(cluster, obligation, example)
                return wider or SmallStep(sizes, example.to_json())
            is_empty = obligation.action == INITIATION and first_state(cluster) is None
            if time.monotonic() <= ends and not is_empty:
                searched.append(sizes)
        return None

    def _step(
        self, cluster: Protocol, obligation: Obligation, ends: float
    ) -> Counterexample | None:
        """Find a step of the action that violates the goal, from a state with all lemmas true."""
        if cluster.scope not in self._steps:
            properties, mappings = cluster.ir.safety_properties, cluster.ir.refinements
            self._steps[cluster.scope] = InductionSteps(cluster, 1, properties, self._slots)
            # Build all goals at once. The numbers of the gates, and so the counterexample, must not
            # depend on the order of queries.
            for goal in (*(p.name for p in properties), DEFINED, *(m.name for m in mappings)):
                self._steps[cluster.scope].fails(goal_of(goal))
        steps, goal = self._steps[cluster.scope], goal_of(obligation.lemma)
        wanted = steps.encoder.circuit.both(steps.takes(obligation.action), steps.fails(goal))
        return steps.find(goal, wanted, ends)

    def _with_third_node(
        self, cluster: Protocol, obligation: Obligation, example: Counterexample
    ) -> SmallStep | None:
        """The same counterexample with three nodes, if it is about majorities of two."""
        if example.explanation is None or obligation.action == INITIATION:
            return None
        invariants = cluster.ir.of_kind("invariant")
        holding = [p.name for p in invariants if truth(cluster, p, example.states[:1])]
        small = Confirmed(Question(obligation), cluster, example.states, example.steps)
        wide = with_third_node(self._clusters, small, holding)
        if wide is small:
            return None
        reason = explain_failure(wide.cluster, example.goal, wide.states)
        shown = Counterexample(example.goal, wide.states, wide.steps, reason)
        return SmallStep(dict(wide.cluster.scope.sizes), shown.to_json())


def _is_switched_off(cluster: Protocol, obligation: Obligation) -> bool:
    """Whether the cluster lacks the obligation's action or lemma, although its class has it."""
    whole, left = (
        {a.name for a in p.actions} | {q.name for q in p.properties}
        for p in (type(cluster).ir, cluster.ir)
    )
    return bool({obligation.action, obligation.lemma} & (whole - left))


def _implied(
    cluster: Protocol, goal: ir.Property | None, slots: int, ends: float
) -> Counterexample | None:
    """Find a state that violates a theorem but satisfies all lemmas and the earlier theorems.

    Without a goal, find a state in which some property has no value.
    """
    invariants = cluster.ir.of_kind("invariant")
    if goal is not None:
        later = cluster.theorems[cluster.theorems.index(goal.name) :]
        assumed = [prop for prop in invariants if prop.name not in later]
        unrolling = InductionSteps(cluster, 0, assumed, slots)
        return unrolling.find(goal.name, unrolling.fails(goal.name), ends)
    unrolling = InductionSteps(cluster, 0, (), slots)
    for prop in invariants:
        holds, defined = unrolling.value(prop)
        unrolling.conditions.append(unrolling.encoder.circuit.any_of((holds, -defined)))
    return unrolling.find(EVERYTHING_DEFINED, unrolling.fails(EVERYTHING_DEFINED), ends)


def _initial(cluster: Protocol, name: str, ends: float) -> Counterexample | None:
    """Find an initial state that violates a lemma or a refinement mapping.

    It violates a mapping if its image is not an initial state of the abstract protocol.
    """
    goal = next((p for p in cluster.ir.properties if p.name == name), None)
    for state in initial_states_of(cluster):
        if time.monotonic() > ends:
            return None
        if goal is None:
            images = _images(cluster, name, (state,))
            if images and not RefinementMapping(cluster, name).allows_initially(state):
                return Counterexample(name, (state,), (), None, images=images)
            continue
        with guarded(cluster, f"property `{name}`", state):
            holds = cluster.holds(goal, state)
        if not holds:
            return Counterexample(name, (state,), (), explain_failure(cluster, name, [state]))
    return None


def _images(cluster: Protocol, name: str, states: Sequence[State]) -> tuple[State, ...]:
    """The abstract states of a refinement mapping; empty if `name` is not one.

    Raises EngineError if the mapping allows the step.
    """
    if name not in {mapping.name for mapping in cluster.ir.refinements}:
        return ()
    mapping = RefinementMapping(cluster, name)
    if len(states) == 2 and mapping.allows(*states):
        raise EngineError(
            f"internal error: CPython finds the step of a counterexample to `{name}` allowed; "
            "please report it"
        )
    return tuple(mapping.image(state) for state in states)
