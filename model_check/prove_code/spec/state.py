"""A state of a spec, as far as one node knows it, and the steps from there.

An obligation makes a `State`, in which each variable is arbitrary, and assumes lemmas with `use`.
After the code has run, it calls `take` for each action that the code should have performed. That
runs the action's statements, and claims each guard. It then reads the variables, and claims that
the node agrees with them.

`take` only adds claims, so a wrong choice of actions fails the proof. But `suppose` assumes an
action's guards, and `write` sets a variable without any action. Their callers must justify them.
"""

import copy
import linecache
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from typing import Any, Self

from ionian.language import ir, types
from ionian.language.errors import short_path
from ionian.model_check.prove_code.spec.evaluation import (
    Evaluation,
    Names,
    Side,
    any_other,
    in_force,
)
from ionian.model_check.prove_code.spec.quorums import Support
from ionian.model_check.prove_code.spec.values import (
    Entries,
    Group,
    Members,
    Universe,
    either,
    equal,
)
from ionian.model_check.prove_code.values.choices import Case, cases_of, type_of
from ionian.model_check.prove_code.values.clusters import Cluster, is_member
from ionian.model_check.prove_code.values.run import Fact, now
from ionian.model_check.prove_code.values.signals import Claim, Undecided
from ionian.model_check.prove_code.values.terms import all_of, implies, not_

type Key = tuple[str, tuple[int, ...]]
type Guard = Callable[[Claim, bool], None]


class Spec:
    """A spec, and the statements that its proof shows."""

    def __init__(self, protocol: ir.ProtocolIR, proof: ir.ProtocolIR) -> None:
        self.variables = {variable.name: variable for variable in protocol.variables}
        self.init = protocol.init
        self.actions = {action.name: action for action in protocol.actions}
        self.rules = [name for _, name in protocol.rules]
        self._rule_names = dict(protocol.rules)
        self.lemmas = {found.name: found for found in proof.of_kind("invariant")}
        calls = ir.walk_all((*protocol.actions, *protocol.properties))
        self.helpers = {c.helper.name: c.helper for c in calls if isinstance(c, ir.Call)}
        self._claims: dict[tuple[str, ir.Place], Claim] = {}

    def claim_for(self, action: str, place: ir.Place, rule: str = "") -> Claim:
        """That a guard of a step holds."""
        if (action, place) not in self._claims:
            line = linecache.getline(place.file, place.line).strip().partition(", rule=")[0]
            is_whole = line.startswith("require(") and line != "require("
            guard = f": {line.removeprefix('require(')}" if is_whole else ""
            guard = guard[:-1] if guard.count(")") > guard.count("(") else guard
            sentence = f"The spec's step `{action}` is possible{guard}."
            where = f"{short_path(place.file)}:{place.line}"
            self._claims[action, place] = Claim(sentence, self._rule_names.get(rule, rule), where)
        return self._claims[action, place]


def lost_in_an_induction(variables: Collection[ir.Variable]) -> frozenset[str]:
    """The variables that `demand_unchanged` must check: all but history variables and sets.

    No guard reads a history variable, and `let_grow` handles a set.
    """
    return frozenset(
        each.name
        for each in variables
        if each.kind != "history" and not isinstance(each.type, types.SetType)
    )


class State:
    """The variables of a spec. One that is read before it is set has an arbitrary value."""

    def __init__(self, spec: Spec, universe: Universe) -> None:
        self.spec = spec
        self.universe = universe
        self._first: dict[Key, Any] = {}
        self._values: dict[Key, Any] = {}
        self._steps: tuple[str, ...] = ()
        self._evaluation = Evaluation(universe, self.read)

    def copy(self) -> Self:
        """The same state, for steps that this one does not take."""
        other = copy.copy(self)
        other._values = dict(self._values)
        other._evaluation = Evaluation(self.universe, other.read)
        return other

    def go_back_to(self, earlier: State) -> None:
        """Undo all steps since a copy was made."""
        self._values = dict(earlier._values)

    def demand_unchanged(self, earlier: State, variables: Collection[str], steps: str) -> None:
        """Raise Undecided if one of some variables may differ from its value in a copy.

        An induction takes one arbitrary step in place of many. The state after it is right only
        for the variables that the induction sets itself, and for those that no step changes.
        """
        for (name, places), value in self._values.items() if variables else ():
            keys = tuple(self.universe.ids[place] for place in places) if name in variables else ()
            if name not in variables or value is (old := earlier.read(name, keys)):
                continue
            if type(value) is Entries or now.run.may_be(not_(equal(value, old))):
                now.run.settle()  # a claim that has failed says more than this limit
                advice = "change that variable in a step of its own, with `@explains`"
                raise Undecided(f"a change of `{name}` in {steps} is not modelled", advice)

    def begin(self, *variables: str) -> None:
        """Give these variables the values that `init` gives them. Its guards are not claimed.

        It runs on this path's nodes, because it may give other values in a cluster of another size.
        """
        step = _Init(self, "init", now.run.claim, Side.STRONGER, variables)
        step.run(self.spec.init.body, {}, True)
        for (name, _), value in self._values.items():
            if name in variables and isinstance(value, Members) and value.known:
                raise Undecided(f"a `{name}` that does not begin empty is not modelled")

    def read(self, variable: str, keys: tuple[int, ...] = ()) -> Any:
        """The value of a variable, or of an entry of a map."""
        keys = self.universe.places(keys)
        key = variable, keys
        if key in self._values:
            return self._values[key]
        if key not in self._first:
            name = f"spec.{variable}" + "".join(f"[{key}]" for key in keys)
            self._first[key] = self.universe.any(self.spec.variables[variable].value_type, name)
        return self._first[key]

    def write(self, variable: str, keys: tuple[int, ...], value: object) -> None:
        """Set a variable. Only constructing a state, or an induction over steps, may do so."""
        assert len(keys) == len(self.spec.variables[variable].keys), f"the keys of {variable}"
        self._values[variable, self.universe.places(keys)] = value

    def let_grow(self, sets: Collection[str]) -> None:
        """Steps that a path omits may add to these sets, so forget what holds for all members."""
        for name in sorted(sets):
            # A set of nodes has a flag for each, which a count takes as exact.
            more = self.universe.any(self.spec.variables[name].type, f"added to {name}")
            self.write(name, (), Members.open(*self.read(name).known, *more.known))

    def switch(self, name: str, is_on: bool) -> None:
        """Set a switch of the spec. Its value may be symbolic."""
        self._values[name, ()] = is_on

    # --- Facts

    def use(self, *lemmas: str) -> None:
        """Assume invariants that the spec's proof shows, for this state."""
        now.run.settle()
        evaluation = self.copy()._evaluation  # other members of sets are met after later steps
        evaluation.is_for_lemmas = True
        for name in lemmas:
            now.run.cite(name)
            evaluation.assume(self.spec.lemmas[name].body, {}, True)

    def holds(self, helper: str, *arguments: object) -> bool:
        """A formula that implies a helper of the spec."""
        found = self.spec.helpers[helper]
        names = {name: given for (name, _), given in zip(found.parameters, arguments, strict=True)}
        return self._evaluation.call(found, names, Side.STRONGER)  # type: ignore[no-any-return]  # a formula

    def value_of(self, helper: str, *arguments: object) -> Any:
        """The value of a helper of the spec."""
        found = self.spec.helpers[helper]
        names = {name: given for (name, _), given in zip(found.parameters, arguments, strict=True)}
        return self._evaluation.value(found.body, names)

    def contains(self, variable: str, member: object, when: bool = True) -> Fact:
        """That a set has a member, if a condition holds."""
        return _Membership(self.read(variable), member, when)

    def each(self, variable: str, holds: Callable[[Any], bool]) -> Fact:
        """That all members of a set have a property, including the unknown ones."""
        type_ = self.spec.variables[variable].type
        assert isinstance(type_, types.SetType), f"{variable} is a set"
        return _OfEach(self.universe, self.read(variable), type_.of, variable, holds)

    # --- Steps

    @contextmanager
    def with_quorum(
        self, first: bool = False, when: bool = True, shows: bool = True
    ) -> Iterator[None]:
        """Offer some steps the last majority that the code has counted, or the first.

        For the first, majorities that have reached a number go before all others.
        """
        ids = self.universe.ids
        if isinstance(ids, Cluster) and not now.path.loops.is_in_a_round:
            tallies = now.path.tallies
            if first:
                tallies = ([each for each in tallies if each.has_reached] or tallies)[::-1]
            self._evaluation.support = Support(ids, tallies, when, shows)
        try:
            yield
        finally:
            self._evaluation.support = None

    def take(self, action: str, *arguments: object, when: bool = True) -> None:
        """Take a step if a condition holds, and claim its guards."""
        self._step(action, arguments, when, now.run.claim, Side.STRONGER)

    def suppose(self, action: str, *arguments: object) -> None:
        """Take a step that is known to have happened, and so assume its guards."""
        self._step(action, arguments, True, lambda _, goal: now.run.assume(goal), Side.WEAKER)

    def _step(
        self, name: str, arguments: tuple[Any, ...], when: bool, guard: Guard, side: Side
    ) -> None:
        if when is False:
            return
        self._steps += (name,)
        now.run.note_steps(self._steps)
        action = self.spec.actions[name]
        step = _Step(self, name, guard, side)
        names: dict[str, Any] = {}
        for binder, argument in zip(action.parameters, arguments, strict=True):
            names[binder.name] = argument
            step.require(action.place, "", when, step.in_domain(binder, argument, names))
        step.run(action.body, names, when)


@dataclass
class _Step:
    """Runs the statements of an action. Both branches of an `if` run, each under its condition."""

    state: State
    action: str
    guard: Guard
    side: Side

    def require(self, place: ir.Place, rule: str, when: bool, condition: bool) -> None:
        if condition is not True:
            self.guard(
                self.state.spec.claim_for(self.action, place, rule), implies(when, condition)
            )

    def in_domain(self, binder: ir.Binder, argument: Any, names: Names) -> bool:
        """Whether an argument is among the values over which the action's parameter ranges."""
        evaluation = self.state._evaluation
        sort = binder.type
        filters = all_of(*[evaluation.value(test, names, self.side) for test in binder.filters])
        if isinstance(sort, types.SortType) and sort.name not in self.state.universe.finite:
            if not sort.ordered:
                return all_of(filters, _is_a(bytes, argument))
            return all_of(filters, argument >= 0, _is_a(int, argument + 0))
        if isinstance(sort, types.BoolType):
            return all_of(filters, _is_a(bool, argument))
        if isinstance(binder.domain, ir.SubsetDomain):
            ids = self.state.universe.elements(binder.domain.sort)
            nodes = argument.known if type(argument) is Group else argument.whole()
            return all_of(filters, *[implies(c, is_member(ids, n)) for c, n in nodes])
        if isinstance(binder.domain, ir.QuorumDomain):
            everyone = self.state.universe.ids
            size = self.state.universe.quorum_size(binder.domain.kind)
            are_nodes = [implies(when, is_member(everyone, n)) for when, n in argument.known]
            return all_of(filters, argument.size == size, *are_nodes)
        domain = evaluation.domain(binder, names)
        is_exact = domain.rest is None or domain.has(argument) is True
        assert is_exact or self.side is Side.STRONGER, "only known members are claimed"
        return all_of(filters, domain.has(argument))

    def run(self, body: tuple[ir.Statement, ...], names: dict[str, Any], when: bool) -> None:
        evaluation = self.state._evaluation
        for statement in body if when is not False else ():
            match statement:
                case ir.Require(condition=condition, rule=rule):
                    if in_force(rule):
                        goal = evaluation.guard(condition, names, self.side)
                        self.require(statement.place, rule, when, goal)
                case ir.Let(name=name, value=value):
                    names[name] = evaluation.value(value, names)
                case ir.Store(variable=variable, keys=keys, value=value):
                    self._store(
                        variable, evaluation.keys(keys, names), when, evaluation.value(value, names)
                    )
                case ir.Insert(variable=variable, keys=keys, element=element):
                    place = evaluation.keys(keys, names)
                    old = self.state.read(variable, place)
                    known = [*old.known, (when, evaluation.value(element, names))]
                    rest = old.rest if type(old) is Members else []  # a quorum has unseen nodes
                    self.state.write(variable, place, Members(known, rest))
                case ir.If(condition=condition):
                    test = evaluation.value(condition, names)
                    self.run(statement.then, names, all_of(when, test))
                    self.run(statement.otherwise, names, all_of(when, not_(test)))
                case ir.ForEach(binder=binder):
                    cases = self._rounds_of(statement, names)
                    for passes, inner in evaluation.passing(binder, cases, names, Side.EXACT):
                        self.run(statement.body, dict(inner), all_of(when, passes))
                case ir.Perform(procedure=procedure, arguments=arguments):
                    self.run(
                        procedure.body, dict(evaluation.bound(procedure, arguments, names)), when
                    )
                case _:
                    raise Undecided(
                        f"{statement.place}: {type(statement).__name__} is not modelled"
                    )

    def _rounds_of(self, loop: ir.ForEach, names: Names) -> list[Case[Any]]:
        """The known members for which a loop of the spec runs.

        The iteration of an unknown member may change only entries for that member.
        """
        domain = self.state._evaluation.domain(loop.binder, names)
        if domain.rest is not None and not _stays_at(loop.binder.name, loop.body):
            raise Undecided(f"{loop.place}: this loop in a spec is not modelled")
        return domain.known

    def _store(self, variable: str, keys: tuple[int, ...], when: bool, value: object) -> None:
        if when is not True:
            value = either(when, value, self.state.read(variable, keys))
        self.state.write(variable, keys, value)


@dataclass
class _Init(_Step):
    """Runs `init` for some variables. Any other, and a map with other keys than nodes, is free."""

    variables: Collection[str]

    def run(self, body: tuple[ir.Statement, ...], names: dict[str, Any], when: bool) -> None:
        for statement in body:
            if isinstance(statement, ir.Let):
                with suppress(Undecided, KeyError):  # perhaps only a guard reads it
                    super().run((statement,), names, when)
            elif any(map(self._is_wanted, ir.written(statement))):
                super().run((_entry_by_entry(statement),), names, when)

    def _is_wanted(self, name: str) -> bool:
        keys = self.state.spec.variables[name].keys
        finite = self.state.universe.finite
        return name in self.variables and all(str(key) in finite for key in keys)


def _is_a(kind: type, value: object) -> bool:
    """Whether an argument has exactly this class.

    A mapping may pass anything. As a flag, 2 or None would be neither True nor False.
    """
    return all_of(*[not_(when) for when, case in cases_of(value) if type_of(case) is not kind])


def _entry_by_entry(statement: ir.Statement) -> ir.Statement:
    """`self.v = Map({n: x for n in Node})` as a loop. Any other statement stays."""
    if not (isinstance(statement, ir.Store) and isinstance(statement.value, ir.MapComprehension)):
        return statement
    binders = statement.value.binders
    keys = (*statement.keys, *[each.as_name for each in binders])
    found: ir.Statement = replace(statement, keys=keys, value=statement.value.value)
    for binder in reversed(binders):
        found = ir.ForEach(binder=binder, body=(found,), place=statement.place)
    return found


def _stays_at(name: str, body: tuple[ir.Statement, ...]) -> bool:
    """Whether some statements only store into entries that have this variable as a key."""

    def stays(statement: ir.Statement) -> bool:
        if isinstance(statement, ir.If):
            return _stays_at(name, (*statement.then, *statement.otherwise))
        if isinstance(statement, ir.ForEach):
            return _stays_at(name, statement.body)
        keys = statement.keys if isinstance(statement, ir.Store) else ()
        return any(isinstance(key, ir.Name) and key.name == name for key in keys)

    return all(map(stays, body))


@dataclass
class _Membership(Fact):
    """The fact that a set has a member. Assuming it adds that member to the known ones."""

    members: Members[Any]
    member: object
    when: bool

    def assume(self) -> None:
        self.members.known.append((self.when, self.member))

    def claim(self, claim: Claim) -> None:
        now.run.claim(claim, implies(self.when, self.members.has(self.member)))


@dataclass
class _OfEach(Fact):
    """The fact that all members of a set have a property. A claim includes an unknown member."""

    universe: Universe
    members: Members[Any]
    type: types.Type
    name: str
    holds: Callable[[Any], bool]

    def assume(self) -> None:
        def assume_of(present: bool, member: object) -> None:
            now.run.define(implies(present, self.holds(member)))

        for case in self.members.known:
            assume_of(*case)
        if self.members.rest is not None:
            self.members.rest.append(assume_of)

    def claim(self, claim: Claim) -> None:
        cases = list(self.members.known)
        if self.members.rest is not None:
            cases.append(any_other(self.universe, self.members, self.type, f"one of {self.name}"))
        now.run.claim(claim, all_of(*[implies(when, self.holds(member)) for when, member in cases]))


class OfNode:
    """The entries of one node in the maps of a state, as attributes. A subclass types them."""

    def __init__(self, state: State, node: int) -> None:
        vars(self).update(_state=state, _keys=(node,))

    def __getattr__(self, name: str) -> Any:
        return self._state.read(name, self._keys)

    def __setattr__(self, name: str, value: object) -> None:
        self._state.write(name, self._keys, value)
