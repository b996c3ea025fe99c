"""Chooses the methods, states and arguments to compare.

The states take turns, and in each turn every action tries arguments until it takes one step. So a
large spec is compared in many states, and a small one with all arguments. The work is counted and
the choices are seeded, so the result is the same on every machine.
"""

import random
from collections import deque
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.execution.action_arguments import values_in
from ionian.language.introspection.functions import Definition, names_of
from ionian.language.introspection.parse_record import Reading, reading_of
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.language.types import BoolType, EnumType, SortType
from ionian.language.values.context import activate
from ionian.model_check.as_written.comparison import HELPER, Comparison
from ionian.model_check.as_written.program import Program
from ionian.model_check.explore.common.cost import COSTLY, Costs
from ionian.model_check.shared.running.derived import instance_like
from ionian.model_check.shared.running.evaluation import abstraction
from ionian.spec.language import IonianError, Protocol, State, Step

EFFORT = 80_000
"""The work of one comparison, in iterations of a comprehension."""
_ATTEMPT = 8
_CALL = 15
_VARIABLE = 8
"""The work of a step in the interpreter, of a call as written, and of a variable after a step."""
_TRIES_OF_A_TURN = 12
_MAX_LISTED = 64
"""Beyond this many tuples of arguments, they are drawn at random."""
_MAX_COST = 20_000
"""If one call may evaluate more nodes of the IR than this, it is compared in a smaller scope."""
_MAX_COST_IN_SMALL_SCOPE = 5 * COSTLY
_NODES_PER_WORK = 8
_SMALL = 3


@dataclass(frozen=True)
class Sample:
    """Some states of a protocol. They may lack its history, and need not be reachable."""

    protocol: Protocol
    states: Sequence[State]


def compare_with_text(samples: Sequence[Sample], claimed: Collection[str]) -> None:
    """Raise WrongRewrite if a rewritten method differs from its text in or near some states.

    `claimed` names the properties and the refinement mappings of the verdict.
    """
    programs: dict[type[Protocol], Program] = {}
    for sample in samples:
        protocol = _with_history(sample.protocol)
        mappings = [each for each in protocol.ir.refinements if each.name in claimed]
        effort = EFFORT // len(samples) // (1 + len(mappings))
        if type(protocol) not in programs:
            programs[type(protocol)] = Program(type(protocol))
        _compare(protocol, programs[type(protocol)], sample.states, claimed, effort)
        for mapping in mappings:
            abstract, _ = abstraction(protocol, mapping.name)
            images = (_image(protocol, mapping, state) for state in sample.states)
            _compare(abstract, Program(type(abstract)), filter(None, images), (), effort)
        activate(sample.protocol.context)


def _compare(
    protocol: Protocol,
    program: Program,
    states: Iterable[State],
    claimed: Collection[str],
    effort: int,
) -> None:
    sampler = _Sampler(protocol, program, claimed, _MAX_COST)
    if sampler.too_costly & sampler.affected:
        effort //= 2
        _Sampler(_smaller(protocol), program, claimed, _MAX_COST_IN_SMALL_SCOPE).run((), effort)
    sampler.run(states, effort)


def _smaller(protocol: Protocol) -> Protocol:
    """The spec with each sort as small as it allows, down to `_SMALL`. It has the same rewrites."""
    spec = type(protocol)
    for name in spec.sort_names():
        for size in range(_SMALL, min(protocol.scope.sizes.get(name, 0), 3 * _SMALL)):
            with suppress(IonianError, *UNDEFINED):  # the spec may name or assume more elements
                smaller = spec(protocol.scope.replace(**{name: size}), without=(*protocol.without,))
                if smaller.initial_states(any_history=True):
                    protocol = smaller
                    break
    return protocol


def _image(protocol: Protocol, mapping: ir.Refinement, state: State) -> State | None:
    """The abstract state that the interpreter gives. None if it is undefined."""
    with suppress(*UNDEFINED):
        return protocol.mapped(mapping, state)
    return None


def _with_history(protocol: Protocol) -> Protocol:
    """A class without some history has methods that no text defines, so its base replaces it."""
    spec = type(protocol)
    if not hasattr(spec, "__copy_of__"):
        return protocol
    bases = (base for base in spec.__mro__ if issubclass(base, Protocol))
    return instance_like(protocol, next(b for b in bases if not hasattr(b, "__copy_of__")))


def _is_rewritten(definition: Definition) -> bool:
    return definition.function.__code__ is not definition.code


def _affected(reading: Reading) -> set[str]:
    """The names of the rewritten methods, and of all that may call one."""
    if any(map(_is_rewritten, reading.functions)):
        return set(reading.methods)  # a function or a property may have any name at its call
    found = {each.tree.name for each in reading.definitions() if _is_rewritten(each)}
    used = [(each.tree.name, names_of(each.code)) for each in reading.definitions()]
    while more := {name for name, names in used if names & found} - found:
        found |= more
    calls_back = any(each.tree.name in found for each in reading.functions)
    return set(reading.methods) if calls_back else found


def _helpers(reading: Reading) -> Iterator[ir.Property]:
    """The helpers that take only elements. Compared by themselves, they show the very line."""
    for name, helper in reading.helpers.items():
        method, parameters = reading.methods[name], helper.parameters
        written = method.code.co_varnames[1 : method.code.co_argcount]
        are_elements = all(isinstance(t, BoolType | EnumType | SortType) for _, t in parameters)
        is_callable = are_elements and tuple(dict(parameters)) == written
        # No method calls a stage or an assumption of a liveness proof.
        matters = method.kind or any(map(_is_rewritten, method.chain()))
        if is_callable and method.called_as == name and matters:
            binders = tuple(ir.Binder(each, of, ir.SortDomain(of)) for each, of in parameters)
            yield ir.Property(name, HELPER, False, helper.body, "", helper.place, "", binders)


class _Sampler:
    """The comparison of one protocol in one scope."""

    def __init__(
        self, protocol: Protocol, program: Program, claimed: Collection[str], max_cost: int
    ) -> None:
        self.protocol, self.program = protocol, program
        self.comparison = Comparison(protocol, program)
        self.affected = _affected(reading_of(type(protocol)))
        costs, formulas = Costs(protocol), list(self._formulas(claimed))
        actions = (protocol.ir.init, *protocol.ir.actions) if self.affected else ()
        self.costs = {action.name: costs.of_attempt(action) for action in actions}
        self.costs |= {f.name: costs.of_property(replace(f, parameters=())) for f in formulas}
        self.too_costly = {name for name, cost in self.costs.items() if cost > max_cost}
        self.formulas = [each for each in formulas if each.name not in self.too_costly]
        wanted = self.affected.intersection(claimed)
        self.mappings = [each for each in protocol.ir.refinements if each.name in wanted]
        self.chance = random.Random(0)
        self.domains: dict[ir.Domain, list[object]] = {}
        self.turns = deque[Iterator[bool]]()
        self.seen: set[State] = set()
        self.initial: State | None = None
        self.spent = 0

    def _formulas(self, claimed: Collection[str]) -> Iterator[ir.Property]:
        reading = reading_of(type(self.protocol))
        theorems = (theorem for theorem in reading.theorems if theorem.name in claimed)
        for stated in (*_helpers(reading), *self.protocol.ir.properties, *theorems):
            # A helper that nothing calls here may take a sort that has no size.
            sorts = (p.type.cls for p in stated.parameters if isinstance(p.type, SortType))
            if stated.name in self.affected and self.protocol.context.sizes.keys() >= set(sorts):
                yield stated

    def run(self, states: Iterable[State], effort: int) -> None:
        """Compare `init`, then the given states, and then those that their steps lead to."""
        if not self.affected:
            return
        end = effort + self._work()
        starts = self._steps(self.protocol.ir.init, None)
        while self.initial is None and self._work() < end - effort // 2 and next(starts, False):
            pass
        self.turns.append(starts)
        given = (self._visit(whole) for state in states if (whole := self._completed(state)))
        while turn := next(given, None) or (self.turns and self.turns.popleft()):
            if next(turn, False):
                self.turns.append(turn)
            if self._work() >= end:
                return

    def _work(self) -> int:
        return self.spent + next(self.program.iterations)

    def _completed(self, state: State) -> State | None:
        """A state in which each missing variable has an initial value. None if none is known."""
        names = tuple(variable.name for variable in self.protocol.ir.variables)
        if self.initial is None and not dict(state.items()).keys() >= set(names):
            self.initial = next(iter(self.protocol.initial_states(any_history=True)), None)
        known = dict([*(self.initial.items() if self.initial else ()), *state.items()])
        if not known.keys() >= set(names):
            return None
        return State(names, tuple(known[name] for name in names))

    def _visit(self, state: State) -> Iterator[bool]:
        """Compare all methods in a state. Yields at the end of each turn."""
        if state in self.seen or self.affected == {self.protocol.ir.init.name}:
            return
        self.seen.add(state)
        self.spent += _VARIABLE * len(self.protocol.ir.variables)
        for mapping in self.mappings:
            if image := _image(self.protocol, mapping, state):
                self.spent += _CALL * len(mapping.assignments)
                self.comparison.mapping(mapping, state, image)
        parts = [self._values(each, [state]) for each in self.formulas if not each.on_step]
        parts += [self._steps(action, state) for action in self.protocol.ir.actions]
        while parts := [part for part in parts if next(part, False)]:
            yield True

    def _values(self, stated: ir.Property, states: list[State]) -> Iterator[bool]:
        for call in self._calls(stated, states[0]):
            self.spent += _ATTEMPT + _CALL + self.costs[stated.name] // _NODES_PER_WORK
            self.comparison.formula(stated, call, states)
            yield True

    def _steps(self, action: ir.Action, state: State | None) -> Iterator[bool]:
        if action.name in self.too_costly:
            return
        for tries, step in enumerate(self._calls(action, state), 1):
            self.spent += _ATTEMPT + self.costs[action.name] // _NODES_PER_WORK
            outcome = self.comparison.outcome(state, step)
            if outcome is not None and action.name in self.affected:
                self.spent += _CALL
                self.comparison.step(state, step, outcome)
            if isinstance(outcome, State):
                self._arrive(state, outcome)
            if isinstance(outcome, State) or tries % _TRIES_OF_A_TURN == 0:
                yield True

    def _arrive(self, before: State | None, after: State) -> None:
        self.spent += 2 * _CALL + _VARIABLE * len(self.protocol.ir.variables)
        if before is None:
            self.initial = self.initial or after
        else:
            for stated in self.formulas:
                if stated.on_step:
                    next(self._values(stated, [before, after]), None)
        if type(after) is State:  # its history fits the scope
            self.turns.append(self._visit(after))

    def _calls(self, method: ir.Action | ir.Property, state: State | None) -> Iterator[Step]:
        """The calls of a method in a random order: all of them, or some if there are many."""
        activate(self.protocol.context)
        rows: list[dict[str, object]] = [{}]
        for parameter in method.parameters:
            share = max(1, _MAX_LISTED // max(1, len(rows)))
            rows = [
                row | {parameter.name: value}
                for row in rows
                for value in self._some(parameter.domain, state, row, share)
            ]
        self.spent += len(rows)
        self.chance.shuffle(rows)
        return (Step(method.name, tuple(row.items())) for row in rows)

    def _some(
        self, domain: ir.Domain, state: State | None, chosen: dict[str, object], most: int
    ) -> list[object]:
        if isinstance(domain, ir.SetDomain):
            values = values_in(domain, state, chosen)
            self.spent += _ATTEMPT * len(values)
        elif isinstance(domain, ir.SubsetDomain) and 2 ** len(domain.sort.cls) > _MAX_LISTED:
            members = values_in(ir.SortDomain(domain.sort), {}, {})
            sizes = self.chance.choices(range(len(members) + 1), k=most)
            values = [frozenset(self.chance.sample(members, size)) for size in sizes]
        else:
            if domain not in self.domains:
                self.domains[domain] = values_in(domain, {}, {})
            values = self.domains[domain]
        return values if len(values) <= most else self.chance.sample(values, most)
