"""Lists what must be proved.

The initial states must satisfy each lemma, each action must preserve each lemma, and each step must
refine the abstract protocol.

An obligation is a pair of an action and a lemma. On every path through the action, these formulas
must be unsatisfiable together: the axioms, the lemmas before the step, the path, and the negated
lemma after it. Then the obligation is discharged.
"""

import functools
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

import z3

from ionian.language import ir
from ionian.language.scope_bounds.steps import history_checks
from ionian.model_check.prove.encoding.configurations import as_hypothesis
from ionian.model_check.prove.encoding.environment import Frame, Ground, State
from ionian.model_check.prove.encoding.formulas import Formulas
from ionian.model_check.prove.encoding.labels import Label, NameListener
from ionian.model_check.prove.encoding.offsets import declare_needed_offsets
from ionian.model_check.prove.encoding.relevant_axioms import Relevance
from ionian.model_check.prove.encoding.sort_bounds import body_of, in_scope
from ionian.model_check.prove.encoding.sort_order import order_of
from ionian.model_check.prove.encoding.sorts import FALSE, Universe, assert_all
from ionian.model_check.prove.encoding.steps import Path, Steps
from ionian.model_check.prove.encoding.thresholds.count_formulas import threshold_axioms
from ionian.model_check.prove.encoding.unsupported import refuse_unknown
from ionian.model_check.prove.encoding.values import Signature, Value
from ionian.model_check.prove.proof_obligations.arithmetic import arithmetic_of
from ionian.model_check.prove.proof_obligations.definedness import (
    DEFINED,
    Definedness,
    WatchedSteps,
)
from ionian.model_check.prove.proof_obligations.refinement import Abstraction
from ionian.platforms.z3_context import new_context
from ionian.spec.language import Protocol

INITIATION = "init"
"""The name for the initial states in the place of an action."""
IMPLICATION = "implied"
"""The name in the place of an action for a theorem that follows from the lemmas."""


@dataclass(frozen=True)
class Obligation:
    """One claim that a proof must discharge.

    An action preserves a lemma, the initial states satisfy a lemma, or the action's steps satisfy
    an action property.

    If `lemma` is a refinement mapping: the action's steps refine the abstract protocol. If `lemma`
    is `defined`: each expression of the action has a value. With the action `implied`, this
    concerns properties and mappings.
    """

    action: str
    lemma: str
    about: frozenset[str] | None = field(default=None, compare=False, repr=False)
    """For `defined`: the only properties and mappings whose expressions must have a value. None for
    all.
    """

    @property
    def label(self) -> str:
        """Such as `timeout/election_safety`."""
        return f"{self.action}/{self.lemma}"


LEMMAS_ARE_DEFINED = Obligation(IMPLICATION, DEFINED)
"""It is decided before all others, because an undefined lemma makes them meaningless."""


@dataclass(frozen=True)
class Query:
    """One path of an obligation, or one case of it.

    It has the facts that need no lemma, and the negated goal.
    """

    facts: tuple[z3.BoolRef, ...]
    goal: z3.BoolRef
    is_arithmetic: bool = False
    """Whether it reads no state, and so needs no axioms."""
    labels: Mapping[int, Label] = field(default_factory=dict, compare=False, kw_only=True)
    """Where each fact comes from, by its position."""

    @classmethod
    def of(cls, ground: Ground, goal: z3.BoolRef) -> Query:
        """The query with the facts that a path and its goal have collected."""
        return cls(tuple(ground.facts), goal, labels=ground.labels)


UNTOUCHED = Query((), FALSE)
"""The query of a path that cannot change the lemma's value. It needs no solver."""


def obligations_of(protocol: type[Protocol]) -> list[Obligation]:
    """All obligations of a proof: the initial states, then each action, then the theorems."""
    lemmas = [p.name for p in protocol.ir.of_kind("invariant") if p.name not in protocol.theorems]
    mappings = [r.name for r in protocol.ir.refinements]
    on_steps = protocol.ir.of_kind("action_property")
    found = [
        Obligation(INITIATION, name)
        for name in (*lemmas, *mappings, *_defined(*body_of(protocol.ir, protocol.ir.init)))
    ]
    for action in protocol.ir.actions:
        own = _defined(
            *action.parameters, *body_of(protocol.ir, action), *(p.body for p in on_steps)
        )
        found += [
            Obligation(action.name, name)
            for name in (*lemmas, *(p.name for p in on_steps), *mappings, *own)
        ]
    return found + [
        Obligation(IMPLICATION, name)
        for name in (
            *arithmetic_of(protocol),
            *protocol.theorems,
            *_defined(*_of_one_state(protocol.ir)),
        )
    ]


def untouched(protocol: type[Protocol]) -> frozenset[Obligation]:
    """The obligations that need no solver: the action writes nothing that the lemma reads."""
    writes = {action.name: ir.written(action) for action in protocol.ir.actions}
    found = set()
    for lemma, reads in _reads_of_lemmas(protocol.ir).items():
        found |= {Obligation(name, lemma) for name in writes if not reads & writes[name]}
    return frozenset(found)


def _reads_of_lemmas(protocol: ir.ProtocolIR) -> dict[str, set[str]]:
    lemmas = protocol.of_kind("invariant")
    return {p.name: ir.reads(p.body) for p in lemmas}


def _of_one_state(protocol: ir.ProtocolIR, about: frozenset[str] | None = None) -> list[ir.Expr]:
    """The expressions of invariants and refinement mappings: of all, or of the named ones."""
    found = [(p.name, p.body) for p in protocol.of_kind("invariant")]
    found += [(r.name, value) for r in protocol.refinements for _, value in r.assignments]
    return [expr for name, expr in found if about is None or name in about]


def _defined(*nodes: object) -> tuple[str, ...]:
    """The name of the obligation that IR nodes have a value, if any of them might have none."""
    statements = (node for node in nodes if isinstance(node, ir.Statement))
    return (DEFINED,) if ir.may_lack_value(*nodes) or history_checks(*statements) else ()


def are_contradictory(formulas: Sequence[z3.BoolRef]) -> bool:
    """Whether Z3 quickly refutes some formulas. The answer depends on nothing else."""
    solver = z3.SimpleSolver(ctx=new_context())
    # This limit counts the solver's steps, not seconds, so that the set of paths does not depend on
    # the machine's load.
    solver.set("rlimit", 2_000_000)
    solver.set("ctrl_c", False)
    assert_all(solver, formulas)
    return bool(solver.check() == z3.unsat)


class Encoding:
    """A protocol with its lemmas as first-order formulas, for any cluster size.

    Some of its rules may be removed.
    """

    signature_class: type[Signature] = Signature
    names = NameListener()

    def __init__(self, protocol: type[Protocol], without: frozenset[str] = frozenset()) -> None:
        refuse_unknown(protocol.ir)
        self.ir = protocol.ir
        self.obligations = obligations_of(protocol)
        self._reads = _reads_of_lemmas(self.ir)
        self._relevance = Relevance()
        self.are_contradictory: Callable[[Sequence[z3.BoolRef]], bool] = are_contradictory
        """Tests the conditions of a path. A cache may take its place."""
        self.universe = Universe(self.ir, order_of(protocol), without)
        self.universe.names = self.names
        self.universe.axioms.extend(threshold_axioms(self.universe))
        declare_needed_offsets(self.universe)
        self.signature = self.signature_class(self.universe)
        self.formulas = Formulas(self.universe, self.signature, without)
        self.steps = Steps(self.formulas)
        self.state: State = {v.name: self._variable(v) for v in self.ir.variables}
        self.lemmas = [
            p.name for p in self.ir.of_kind("invariant") if p.name not in protocol.theorems
        ]
        self.theorems = protocol.theorems
        self.impossible: dict[str, list[Path]] = {}
        """For each action so far: the paths whose conditions Z3 has found contradictory."""
        self.properties = {p.name: p for p in self.ir.safety_properties}
        self.arithmetic = arithmetic_of(protocol, without)
        self.facts = {fact.name: fact for fact in self.ir.counting_facts}
        self.abstractions = {r.name: Abstraction(self.formulas, r) for r in self.ir.refinements}
        for variable in self.ir.variables if self.universe.roomy else ():
            fits = in_scope(variable, self.universe.roomy)
            axiom = self.formulas.holds(fits, Frame({}, self.state), True, None)
            self.universe.assume(axiom, f"the values in {variable.name} are in bounds")
        # Declare everything before the first query, so that every query has the same axioms.
        for name in (*self.lemmas, *self.theorems):
            self.hypothesis(name)

    def _variable(self, variable: ir.Variable) -> Callable[[tuple[z3.ExprRef, ...]], Value]:
        heights = tuple(self.universe.height(k) for k in variable.keys)
        return lambda keys: self.signature.value(variable.name, variable.value_type, keys, heights)

    @property
    def axioms(self) -> list[z3.BoolRef]:
        """The axioms for orders, quorums and the types of variables."""
        return [*self.universe.axioms, *self.signature.axioms]

    def axioms_for(self, formulas: Sequence[z3.BoolRef]) -> list[z3.BoolRef]:
        """The axioms that concern some formulas."""
        return self._relevance.among(self.axioms, formulas)

    @property
    def totality(self) -> dict[str, z3.BoolRef]:
        """For each value that a relation represents: the formula that it exists.

        These formulas lead upwards in the order of sorts.
        """
        return self.signature.totality

    @functools.cache  # noqa: B019  # an encoding lives as long as the process that proves with it
    def hypothesis(self, lemma: str) -> z3.BoolRef:
        """A lemma as an assumption about the state before the step."""
        with self.universe.names_from(0):
            if lemma in self.facts:
                self.arithmetic[lemma]()  # refuses a fact that cannot be counted
                return as_hypothesis(self.formulas, self.facts[lemma])
            return self.formulas.holds(
                self.properties[lemma].body, Frame({}, self.state), True, None
            )

    @functools.cache  # noqa: B019  # as above
    def paths(self, action: str) -> tuple[list[Path], int]:
        """The paths to the states where a goal must hold, and the first free number for names.

        An action has no path that its own guards exclude. A theorem has one path, which changes
        nothing.
        """
        with self.universe.names_from(0) as names:
            if action == IMPLICATION:
                found = [Path(Frame({}, self.state), Ground())]
            elif action == INITIATION:
                found = self.steps.paths(self.ir.init, {})
            else:
                found = []
                self.impossible[action] = []
                for path in self.steps.paths(self.ir.action(action), self.state):
                    (found if self.is_possible(path) else self.impossible[action]).append(path)
            return found, next(names)

    def is_possible(self, path: Path) -> bool:
        """False if Z3 finds that the conditions of a path contradict each other."""
        return not self.are_contradictory([*self.axioms_for(path.facts), *path.facts])

    def queries(self, obligation: Obligation) -> list[Query]:
        """The queries of an obligation, the same ones at every call.

        There is one for each path; for a refinement, one for each case of a path.
        """
        if obligation.lemma in self.arithmetic:
            return [Query((), self.arithmetic[obligation.lemma](), is_arithmetic=True)]
        paths, free = self.paths(obligation.action)
        with self.universe.names_from(free):
            if obligation.lemma == DEFINED:
                return [
                    Query.of(ground, claim)
                    for ground, claim in self._undefined(obligation, paths)
                    if not z3.is_false(claim)
                ]
            return [query for path in paths for query in self.queries_on(path, obligation)]

    def queries_on(self, path: Path, obligation: Obligation) -> list[Query]:
        """The queries of a property or a mapping for one path."""
        if self._leaves_alone(obligation, path):
            return [UNTOUCHED]
        ground = path.ground.copy(goal=True)
        goals = self._negated_goals(obligation, path.frame.state, ground)
        return [Query.of(ground, goal) for goal in goals]

    def _leaves_alone(self, obligation: Obligation, path: Path) -> bool:
        """Whether a path of an action writes nothing that the lemma reads."""
        if obligation.action in (INITIATION, IMPLICATION) or obligation.lemma not in self._reads:
            return False
        return all(
            path.frame.state[name] is self.state[name] for name in self._reads[obligation.lemma]
        )

    def _negated_goals(
        self, obligation: Obligation, after: State, ground: Ground
    ) -> list[z3.BoolRef]:
        """The claim, by cases, that the state after a path violates a property or a refinement."""
        if abstraction := self.abstractions.get(obligation.lemma):
            if obligation.action == INITIATION:
                return [abstraction.unmatched_start(after, ground)]
            return abstraction.unmatched_step(self.state, after, ground)
        prop = self.properties[obligation.lemma]
        frame = Frame({}, self.state, after) if prop.on_step else Frame({}, after)
        return [self.formulas.holds(prop.body, frame, False, ground)]

    def _undefined(
        self, obligation: Obligation, paths: list[Path]
    ) -> Iterator[tuple[Ground, z3.BoolRef]]:
        """The claims that an evaluated expression has no value.

        They cover either an action and the action properties, or the other properties.
        """
        action, about = obligation.action, obligation.about
        if action == INITIATION:
            yield from WatchedSteps(self.formulas).claims(self.ir.init, {})
            return
        if action == IMPLICATION:
            expressions = _of_one_state(self.ir, about)
        else:
            yield from WatchedSteps(self.formulas).claims(self.ir.action(action), self.state)
            expressions = [
                p.body
                for p in self.ir.of_kind("action_property")
                if about is None or p.name in about
            ]
        for expr in expressions:
            for path in paths:
                ground = path.ground.copy(goal=True)
                yield (
                    ground,
                    Definedness(self.formulas).undefined(
                        expr, Frame({}, self.state, path.frame.state), ground
                    ),
                )
