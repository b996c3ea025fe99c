"""Evaluates the mapping functions of `conformance/` on a path: shipped ones, and a variant's.

A *mapping function* says how the code relates to the spec. The refinement tests evaluate it on
plain values, and this file on symbolic ones. `docs/reference/variant-files.md` has the three kinds:

- `@explains` chooses the spec's steps for a change of the node: see `chosen_steps`.
- `@carries` says which of the spec's records a message represents: see `Carried`.
- `@clause` adds a statement to the node's invariant: see `Clauses`.

A function only chooses steps, and states facts. Each step is the spec's own action, whose guards
are claims. Each fact that a path assumes is claimed by another: a clause at the end of each call,
and what a message carries in the call that sends it. So a wrong function fails correct code, but
passes no wrong code.
"""

import ast
import itertools
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, NoReturn, Protocol, cast
from weakref import WeakKeyDictionary

from ionian.conformance.mappings.advice import advice_on_unmapped_actions
from ionian.conformance.mappings.decorators import Kind
from ionian.conformance.mappings.evaluation import (
    Effect,
    Holds,
    Logic,
    Member,
    Step,
    Subject,
    evaluate,
)
from ionian.conformance.mappings.reading import MappingFunction
from ionian.conformance.mappings.variants import Variant
from ionian.conformance.proof_sources import sources_of
from ionian.language import ir, types
from ionian.language.errors import shown_place
from ionian.language.values.records import record_of
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.model_check.prove_code.proving.obligations import Invariant, ProofTarget
from ionian.model_check.prove_code.spec.state import State
from ionian.model_check.prove_code.spec.values import either, equal
from ionian.model_check.prove_code.values.choices import (
    cases_of,
    choice,
    mapped,
    same,
    scalar,
    truth,
    type_of,
)
from ionian.model_check.prove_code.values.lists import length
from ionian.model_check.prove_code.values.outboxes import Outbox
from ionian.model_check.prove_code.values.run import Fact, now
from ionian.model_check.prove_code.values.signals import Claim, Unanswered, Violation
from ionian.model_check.prove_code.values.terms import all_of, any_of, implies, not_
from ionian.model_check.prove_code.views.confinement import without_effects
from ionian.proofs.code.node_sets import Count, SymbolicSets


class Formulas(Logic):
    """The operations of a mapping function, none of which splits the path.

    `node.leader` and `node.role` are choices, for which Python's own `is` would always say no. A
    clause with `is` would then be assumed in other states than those in which it is claimed.
    """

    all_of = staticmethod(all_of)
    not_ = staticmethod(not_)
    truth = staticmethod(truth)
    same = staticmethod(same)
    either = staticmethod(either)
    length = staticmethod(length)

    def attribute(self, thing: object, name: str) -> object:
        """Read a field or a property, and refuse a property with an effect.

        A property that fills a cache would repair each pre-state, but no real node.
        """

        def refuse(_changed: object, _field: str) -> NoReturn:
            reason = f"the variant reads the property `{name}`, which has an effect"
            raise Unanswered(reason, "read the fields behind that property")

        with without_effects(refuse) if now.is_symbolic else nullcontext():
            return getattr(thing, name)

    def apply(self, function: Callable[..., object], *values: object) -> object:
        """The result for each combination of cases."""
        results = []
        for cases in itertools.product(*map(cases_of, values)):
            conditions, options = zip(*cases, strict=True)
            results.append((all_of(*conditions), super().apply(function, *options)))
        return choice(results)

    def sets(self) -> SymbolicSets:
        """The operations on the code's sets."""
        return SymbolicSets(self)


FORMULAS = Formulas()


class World(Protocol):
    """The state that a call is proved on."""

    @property
    def spec(self) -> State:
        """The spec's state."""

    @property
    def me(self) -> int:
        """The node's id."""

    def subject(self, function: MappingFunction, m: object = None) -> Subject:
        """The node and a message, as a function sees them."""


def _claim_of(function: MappingFunction, place: ir.Place) -> Claim:
    return Claim(function.sentence, function.rule, shown_place(place.file, place.line))


def _effects_of(
    function: MappingFunction, w: World, subject: Subject, sets: SymbolicSets | None = None
) -> list[Effect]:
    """The steps and assertions of a function, with values of the types that the spec needs."""
    spec = w.spec.spec
    effects = list[Effect]()
    for effect in evaluate(function, subject, sets):
        if isinstance(effect, Step):
            parameters = spec.actions[effect.action].parameters[::-1]
            typed = map(_typed, effect.arguments[::-1], [each.type for each in parameters])
            effects.append(effect._replace(arguments=tuple(typed)[::-1]))
        elif isinstance(effect, Member):
            of = cast("types.SetType", spec.variables[effect.variable].type).of
            effects.append(effect._replace(record=_typed(effect.record, of)))
        else:
            effects.append(effect)
    return effects


def _typed(value: Any, type_: types.Type) -> object:
    """A value that may be None gets a stand-in where the spec needs one, such as a ballot.

    The function's own condition usually excludes None. Otherwise the stand-in is the same in a
    claim and in an assumption, and no step takes a negative number.
    """
    match type_:
        case types.RecordType(cls=cls, fields=fields):
            return record_of(
                cls,
                [
                    _typed(mapped(value, partial(FORMULAS.attribute, name=name)), of)
                    for name, of in fields
                ],
            )
        case types.SortType(ordered=True):
            return scalar(value, -1)
        case types.SortType() if any(type_of(x) is bytes for _, x in cases_of(value)):
            return scalar(value, b"")
    return value


@dataclass
class _Given(Fact):
    """An assertion whose claim may take something for granted. An assumption needs no such help."""

    under: Callable[[bool], bool | Fact]
    given: bool

    def assume(self) -> None:
        now.run.define(self.under(True))

    def claim(self, claim: Claim) -> None:
        now.run.claim(claim, self.under(self.given))


def _facts(
    w: World, function: MappingFunction, effects: Iterable[Effect], when: bool = True
) -> Iterator[tuple[Claim, bool | Fact]]:
    def fact(effect: Member | Holds, given: bool) -> bool | Fact:
        if isinstance(effect, Holds):
            return implies(all_of(when, given), effect.formula)
        return w.spec.contains(effect.variable, effect.record, all_of(when, given, effect.when))

    for each in effects:
        if not isinstance(each, Step):
            stated = (
                fact(each, True) if each.given is True else _Given(partial(fact, each), each.given)
            )
            yield _claim_of(function, each.place), stated


def may_omit_messages(variant: Variant, *boxes: object) -> bool:
    """Whether a variant may lack the steps for unseen receivers, as after `outbox += [...]`."""
    return bool(variant.file) and any(type(box) is Outbox and not box.has_order for box in boxes)


class Carried:
    """What one message carries, for its sender and for its receiver.

    `handle_append_reply` trusts `read_round`, which no message of Figure 2 has. The receiver may
    assume the spec's record for it, because the sender has claimed the same record. Without that
    claim, a follower that echoes a round which it never got would be proved, although its leader
    could then answer a stale read.
    """

    def __init__(self, variant: Variant, w: World, m: object) -> None:
        self._w = w
        self._m = m
        functions = [each for each in variant.marked(Kind.CARRIES) if type(m) in each.messages]
        self._effects = [(each, _effects_of(each, w, w.subject(each, m))) for each in functions]

    def records(self, variable: str) -> list[Any]:
        """The records for one of the spec's sets."""
        members = [e for _, effects in self._effects for e in effects if isinstance(e, Member)]
        return [each.record for each in members if each.variable == variable]

    def take_steps(self) -> None:
        """At the sender: take the steps that make the records."""
        for function, effects in self._effects:
            for step in effects:
                if isinstance(step, Step):
                    with self._blaming(function):
                        self._w.spec.take(step.action, self._w.me, *step.arguments, when=step.when)

    @contextmanager
    def _blaming(self, function: MappingFunction) -> Iterator[None]:
        """A call may send many messages, and a report shows only the first ones."""
        try:
            yield
        except Violation:
            now.run.show("wrong", lambda: f"{self._m!r}, for {function}")
            raise

    def needed_steps(self) -> Iterator[tuple[Step, bool]]:
        """Each step, with the condition that it is chosen, and that a record may be missing."""
        read = self._w.spec.read
        for _, effects in self._effects:
            members = [each for each in effects if isinstance(each, Member)]
            lacks = [all_of(e.when, not_(read(e.variable).has(e.record))) for e in members]
            for step in effects:
                if isinstance(step, Step):
                    yield step, all_of(step.when, any_of(not members, *lacks))

    def facts(self, when: bool = True) -> Iterator[tuple[Claim, bool | Fact]]:
        """The assertions, if a condition holds."""
        for function, effects in self._effects:
            yield from _facts(self._w, function, effects, when)

    def claim(self) -> None:
        """At the sender: claim the assertions."""
        for function, effects in self._effects:
            with self._blaming(function):
                for claim, fact in _facts(self._w, function, effects):
                    now.run.claim(claim, fact)

    def assume(self) -> None:
        """At the receiver: assume the assertions, and then the lemmas about them."""
        for _, fact in self.facts():
            now.run.assume(fact)
        if lemmas := [name for function, _ in self._effects for name in function.uses]:
            self._w.spec.use(*lemmas)


@dataclass(frozen=True)
class Chosen:
    """A step that a function has chosen, with the variable whose change it explains.

    A function sees only the state after a call, so it chooses its step whether or not the core has
    changed the field, as `advance_commit` may change `commit_index`. The spec needs the step only
    if the two differ. This class cannot prove anything wrongly: each step's guards are claims, and
    a missing step leaves a clause false.
    """

    step: Step
    variable: str
    value: object

    def is_due(self, w: World) -> bool:
        """Whether the function takes the step, and the variable differs from the node's field."""
        if not self.variable:
            return self.step.when
        return all_of(self.step.when, not_(equal(self.value, w.spec.read(self.variable, (w.me,)))))


def chosen_steps(variant: Variant, w: World, m: object, *, early: bool = False) -> list[Chosen]:
    """The steps that the functions choose for the node as it is, after a peer's message or none.

    The `early` ones come before the shipped steps of a call, and the others after its handler.
    """
    chosen = []
    for function in variant.marked(Kind.EXPLAINS):
        if function.is_early == early and (not function.messages or type(m) in function.messages):
            subject = w.subject(function, m)
            name = function.variable
            for step in _effects_of(function, w, subject):
                if isinstance(step, Step) and step.when is not False:
                    chosen.append(
                        Chosen(step, name, name and subject.converted(subject.field(name)))
                    )
    return chosen


class Clauses(Invariant[World]):
    """A variant's part of the invariant.

    A changed core has fields that `invariant.py` does not know, such as `leader_stable` in
    `examples/follower_commit`. A call assumes the variant's clauses about them, and claims them
    again. Without the claim, a `take_role` that keeps the last leader's value would be proved.

    Besides its clauses, each `@explains("x")` without a message gives one: while the function
    chooses a step, the node's `x` is the spec's. Without it, each call would begin with unrelated
    values, and take that step for no reason.
    """

    def __init__(self, variant: Variant) -> None:
        super().__init__()
        self._functions: dict[object, MappingFunction] = {}
        self._first_counts = WeakKeyDictionary[State, dict[ir.Place, list[Count]]]()
        """For each path: the sizes of the sets that each function has taken before the call."""
        for function in variant.own_functions:
            if function.kind is Kind.CLAUSE or (function.variable and not function.messages):
                key = partial(self._statements, function)
                self.clauses[key] = _claim_of(function, function.place)
                self._functions[key] = function

    def facts(self, world: World, only: Iterable[Any] = ()) -> Iterator[tuple[Claim, bool | Fact]]:
        """What the clauses say of a world. Each assertion is a claim with its own line."""
        for key in only or self.clauses:
            yield from self._stated(self._functions[key], world)

    def assume_with_lemmas(self, world: World) -> None:
        """Assume the clauses before a call, and then the lemmas that they name."""
        self.assume(world)
        if lemmas := [name for function in self._functions.values() for name in function.uses]:
            world.spec.use(*lemmas)

    def _statements(self, function: MappingFunction, w: World) -> list[bool | Fact]:
        return [fact for _, fact in self._stated(function, w)]

    def _stated(self, function: MappingFunction, w: World) -> Iterator[tuple[Claim, bool | Fact]]:
        name = function.variable
        subject = w.subject(function)
        first = self._first_counts.setdefault(w.spec, {})
        sets = SymbolicSets(FORMULAS, w.spec.universe.ids, first.get(function.place, ()))
        effects = _effects_of(function, w, subject, sets)
        first.setdefault(function.place, sets.counts)
        yield from _facts(w, function, effects)
        for step in effects:
            if isinstance(step, Step):
                is_equal = equal(subject.converted(subject.field(name)), w.spec.read(name, (w.me,)))
                claim = Claim(
                    f"While `{function.name}` chooses a step, `{name}` is the spec's.",
                    place=shown_place(function.place.file, function.place.line),
                )
                yield claim, implies(step.when, is_equal)


def _digest_of(variant: Variant, proof: ir.ProtocolIR) -> str:
    """A digest of a variant for the cache: of its text, and of what was parsed from it.

    One text may have several meanings, as when it reads a file of settings.
    """
    functions = [_meaning_of(each) for each in variant.functions]
    return spec_digest(variant.digest, variant.proved.ir, proof, *functions)


def _meaning_of(function: MappingFunction) -> tuple[object, ...]:
    """All its fields, so that a new one cannot be left out, in a form that each process shares."""
    parts = vars(function) | {
        "body": tuple(map(ast.dump, function.body)),
        "constants": tuple(function.constants.values()),
        "place": None,
        "set_syntax": None,  # it follows from the others
    }
    return tuple(sorted(part) if isinstance(part, frozenset) else part for part in parts.values())


def with_variant(
    target: ProofTarget, variant: Variant, proof: Callable[[], ir.ProtocolIR]
) -> ProofTarget:
    """A proof that names its spec. For a variant, its advice points to that file."""
    advice = f"say what is known of it in {variant.file}, with `@clause` or `@carries`"
    return replace(
        target,
        spec=variant.reference,
        rules=[name for _, name in variant.proved.ir.rules],
        advice=advice if variant.file else target.advice,
        invariant=variant.file or target.invariant,
        variant=variant.file,
        digest=target.digest + (_digest_of(variant, proof()) if variant.file else ""),
        new_actions=advice_on_unmapped_actions(variant),
        sources=sources_of(variant.core.name, variant.file),
    )
