"""Evaluates a variant's mapping functions at the nodes of Paxos and Multi-Paxos, in a run.

The spec sees a node only when a write ends, and `acceptors.py` then infers the shipped steps from
the disk and the messages. The steps that functions have chosen wait until then, in their order.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ionian.conformance.mappings.decorators import Kind
from ionian.conformance.mappings.evaluation import Effect, Step, Subject, evaluate
from ionian.conformance.mappings.in_runs import PLAIN, Chosen, RunMapping
from ionian.conformance.mappings.reading import MappingFunction
from ionian.conformance.mappings.variants import Variant
from ionian.conformance.oracles.former_fields import abstract
from ionian.conformance.paxos.translation import Translation
from ionian.impl.host import events
from ionian.impl.paxos import Ballot, Proposal
from ionian.model_check.shared.given_steps.run import Run
from ionian.spec import paxos
from ionian.spec.abstract.voting import Acceptor
from ionian.spec.language import SpecError


def in_spec(value: object, number: Callable[[Ballot], Any]) -> object:
    """A value as a function passes it on: a ballot is its number, and a vote the spec's record."""
    if type(value) is Proposal:
        command: Any = value.value
        return paxos.Proposal(number(value.ballot), command)
    return number(value) if type(value) is Ballot else value


def special_fields(n: int, machine: Any, function: MappingFunction) -> dict[str, object]:
    """The node's id, and the function's variable if the machine keeps it in its `state`."""
    name, state = function.variable, getattr(machine, "state", None)
    return {"id": n, name: getattr(state, name)} if hasattr(state, name) else {"id": n}


@dataclass
class _Waiting:
    """The chosen steps of one node that the spec has not taken yet."""

    in_memory: list[Chosen] = field(default_factory=list)
    in_the_write: list[Chosen] = field(default_factory=list)
    proposals: dict[Chosen, None] = field(default_factory=dict)
    """The steps that may replace `phase_2a`."""
    last: dict[str, list[Chosen]] = field(default_factory=dict)
    """What each function has chosen last. Without a message, the same choice is no new step."""


class MappedSteps(RunMapping):
    """The mapping functions of a variant of Paxos or Multi-Paxos, for one run."""

    def __init__(
        self, variant: Variant, run: Run, translation: Translation, hosts: Mapping[int, Any]
    ) -> None:
        super().__init__(variant, run, translation)
        self._names, self._hosts = translation, hosts
        self._explanations = sorted(variant.marked(Kind.EXPLAINS), key=lambda f: not f.is_early)
        self._waiting: dict[int, _Waiting] = defaultdict(_Waiting)

    def continue_in(self, run: Run) -> None:
        """Another run has taken the same steps, in a larger scope."""
        self._run = run

    def _node(self, n: int) -> Acceptor:
        if n in self._hosts:
            return self._names.acceptor(n)
        return Acceptor(max(n - 1, len(self._hosts)))  # it is outside the scope

    def _is_an_id(self, n: int) -> bool:
        return n > 0 or n in self._hosts

    def _id(self, node: Acceptor) -> int:
        return sorted(self._hosts)[node.number]

    def _convert(self, value: object) -> object:
        return in_spec(value, lambda ballot: int(self._names.ballot(ballot)))

    def _evaluate(
        self, function: MappingFunction, n: int, m: object = None
    ) -> tuple[Subject, list[Effect]]:
        node = self._hosts[n].node
        machine = getattr(node, function.machine.lower()) if function.machine else node

        def on(fields: object) -> tuple[Subject, list[Effect]]:
            special = special_fields(n, fields, function)
            subject = Subject(PLAIN, fields, m, special, read=self._read, convert=self._convert)
            return subject, evaluate(function, subject)

        try:
            return on(machine)
        except SpecError:  # a variant may name a field as the proof does, after a refactor
            return on(abstract(machine))

    def observe(self, event: events.Event) -> None:
        """Choose the steps for an event now, because the node may change again."""
        n, waiting = event.host, self._waiting[event.host]
        m = event.message if isinstance(event, events.Deliver) else None
        for function in self._explanations if self._hosts[n].node is not None else ():
            if not function.messages or type(m) in function.messages:
                steps = [*self._steps_of(function, n, m)]
                if function.proposes:
                    waiting.proposals |= dict.fromkeys(steps)
                elif function.messages or steps != waiting.last.get(function.name):
                    waiting.in_memory += steps
                    waiting.last[function.name] = steps
        if isinstance(event, events.Crash):
            waiting.last.clear()
        if isinstance(event, events.BeginWrite):
            waiting.in_the_write += waiting.in_memory
        if isinstance(event, events.BeginWrite | events.Crash):
            waiting.in_memory = []

    def _steps_of(self, function: MappingFunction, n: int, m: object) -> Iterator[Chosen]:
        subject, effects = self._evaluate(function, n, m)
        for step in effects:
            if isinstance(step, Step):
                value = function.variable and subject.converted(subject.field(function.variable))
                yield self._chosen(function, step, value)

    def written(self, event: events.Event) -> list[Chosen]:
        """The steps of the write that an event ends."""
        if isinstance(event, events.BeginWrite):
            return []
        waiting = self._waiting[event.host]
        found, waiting.in_the_write = waiting.in_the_write, []
        return found

    def is_on_disk(self, n: int, step: Chosen) -> bool:
        """Whether the disk has the change that a step explains."""
        storage = self._hosts[n].disk.storage
        state = getattr(storage, "acceptor", storage)
        if not hasattr(state, step.variable):
            return False
        type_ = self._spec.variable(step.variable).value_type
        stored = self._convert(getattr(state, step.variable))
        return stored == self._conversion.in_code(step.value, type_)

    def proposals(self, n: int) -> list[Chosen]:
        """The steps with which a node may have proposed, the latest first."""
        return [*reversed(self._waiting[n].proposals)]

    def arguments(self, a: Acceptor, step: Chosen) -> tuple[object, ...]:
        """All arguments of a node's step. That of a leader does not name the node."""
        count = len(self._spec.action(step.action).parameters)
        return step.arguments if len(step.arguments) == count else (a, *step.arguments)

    def false_clause(self, n: int) -> str:
        """The first clause that is false at a node, if the spec has seen all its events."""
        host, waiting = self._hosts[n], self._waiting[n]
        if not self._clauses or host.node is None or host.writing or host.node.has_ready():
            return ""
        for function in () if waiting.in_memory or waiting.in_the_write else self._clauses:
            if wrong := self._false_assertion(function, self._evaluate(function, n)[1]):
                return wrong
        return ""
