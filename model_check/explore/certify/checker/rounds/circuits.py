"""Arbitrary states and steps of a spec at its scope, as circuits for `conditions.py`.

These states have no messages. A step may receive any message at all, and lists what it sends.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from ionian.language import ir
from ionian.model_check.bounded.algebra import Algebra
from ionian.model_check.bounded.arbitrary_state import Arbitrary
from ionian.model_check.bounded.circuit import FALSE, TRUE, Literal
from ionian.model_check.bounded.steps import Encoder, Executor
from ionian.model_check.bounded.values import Element, Record, Slots, Table, Value, Variables
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.structure import NodeAction, Structure, Unmet
from ionian.spec.language import SpecError

_MAX_MEMBERS = 1024


@dataclass(frozen=True)
class Message:
    """A message that a step sends or receives, if a condition holds."""

    condition: Literal
    variable: str
    value: Value


@dataclass(frozen=True)
class Option:
    """An action with arbitrary arguments, and the condition that it is the one taken."""

    action: NodeAction
    is_chosen: Literal
    arguments: dict[str, Value]


@dataclass(frozen=True)
class Choice:
    """One of some actions of one node. It can be tried in several states."""

    node: int
    options: list[Option]

    @property
    def received(self) -> list[Message]:
        """The message of each action that has one."""
        return [
            Message(each.is_chosen, each.action.receives, each.arguments[each.action.receipt.name])
            for each in self.options
            if each.action.receipt
        ]


@dataclass(frozen=True)
class Step:
    """The result of a choice in a state. `after` and `sent` count only if it `is_taken`."""

    is_taken: Literal
    is_undefined: Literal
    after: Variables
    sent: list[Message]


class _Sender(Executor):
    def __init__(self, algebra: Algebra, now: Variables, messages: frozenset[str]) -> None:
        super().__init__(algebra, now)
        self.messages = messages
        self.sent: list[Message] = []

    def _Insert(self, s: ir.Insert | ir.Remove) -> None:
        if s.variable in self.messages:
            value = self.value(s.element)
            self.sent.append(Message(self.circuit.all_of(self.path), s.variable, value))
        if s.variable in self.now:
            super()._Insert(s)


class Circuits:
    """Builds states and steps. `arbitrary.valid` collects what their free variables must meet."""

    def __init__(self, structure: Structure) -> None:
        self.structure = structure
        try:
            self.encoder = Encoder(structure.protocol, _MAX_MEMBERS)
        except SpecError:
            found = "the spec has an expression that cannot be translated for Z3"
            raise Unmet(found, structure.protocol.ir.place, Fix.NONE) from None
        self.circuit, self.algebra = self.encoder.circuit, self.encoder.algebra
        self.arbitrary = Arbitrary(self.encoder, slots=0)
        self._known: dict[tuple[object, ...], Literal] = {}
        for name in self.arbitrary.bounded:
            if name not in structure.messages:
                place = structure.protocol.ir.variable(name).place
                raise Unmet(
                    f"`{name}` is a large set, but not one of messages", place, Fix.SMALL_SET
                )

    def any_values(self, names: Iterable[str]) -> Variables:
        """Arbitrary values of some variables."""
        spec = self.structure.protocol.ir
        return {name: self.arbitrary.value(spec.variable(name).type) for name in sorted(names)}

    def choice(self, node: int, actions: Sequence[NodeAction]) -> Choice:
        """Any one of some actions, with any arguments."""
        literals, conditions = self.encoder.one_of(len(actions))
        self.arbitrary.valid += conditions
        options = []
        for each, literal in zip(actions, literals, strict=True):
            arguments = {p.name: self.arbitrary.value(p.type) for p in each.action.parameters}
            if isinstance(each.owner, ir.Name):  # a constant makes the circuit far smaller
                arguments[each.owner.name] = self.node(node)
            options.append(Option(each, literal, arguments))
        return Choice(node, options)

    def step(self, state: Variables, choice: Choice) -> Step:
        """Try a choice in a state."""
        circuit, taken, undefined, sent = self.circuit, [], [], []
        afters: list[tuple[Literal, Variables]] = []
        for option in choice.options:
            run = self._sender(state, option.arguments)
            is_own = self.algebra.equal(run.value(option.action.owner), self.node(choice.node))
            run.path = option.is_chosen, is_own
            step = self._take(run, option.action.action)
            undefined.append(step.is_undefined)
            taken.append(step.is_taken)
            afters.append((option.is_chosen, step.after))
            sent += step.sent
        after = {name: self._one_of(state, name, afters) for name in state}
        return Step(circuit.any_of(taken), circuit.any_of(undefined), after, sent)

    def with_original(self, state: Variables, each: NodeAction) -> tuple[Step, Step]:
        """Any step of an original action, of any node, and one of its approximation.

        The approximation gets the same arguments, and those that its annotated original assigns.
        """
        assert each.original
        real = each.original.action
        arguments = {p.name: self.arbitrary.value(p.type) for p in real.parameters}
        others = (x for x in (*real.parameters, *real.body) if not self._is_receipt(x))
        sets = ir.reads(*others) & self.structure.messages
        if large := sets.intersection(self.arbitrary.bounded):
            found = f"`{real.name}` does more than receive one message from `{min(large)}`"
            raise Unmet(found, real.place, Fix.ONE_MESSAGE)
        state = state | self.any_values(sets)
        annotated, approximate = self._sender(state, arguments), self._sender(state, arguments)
        annotated.take(each.original.annotated)
        for parameter in (p for p in each.action.parameters if p.name not in arguments):
            # This gives a member of the domain, whatever has been assigned.
            value, *members = (x for _, x in approximate.domain(parameter.domain))
            for member in members:
                is_wanted = self.algebra.equal(member, annotated.names.get(parameter.name, value))
                value = self.algebra.mux(is_wanted, member, value)
            approximate.names[parameter.name] = value
        return self._take(self._sender(state, arguments), real), self._take(
            approximate, each.action
        )

    def _sender(self, state: Variables, arguments: dict[str, Value]) -> _Sender:
        run = _Sender(self.algebra, state, self.structure.messages)
        run.names = dict(arguments)
        return run

    def _take(self, run: _Sender, action: ir.Action) -> Step:
        circuit = self.circuit
        for parameter in (p for p in action.parameters if not self._is_receipt(p)):
            given, members = run.names[parameter.name], list(run.domain(parameter.domain))
            tests = (circuit.both(is_in, self.algebra.equal(x, given)) for is_in, x in members)
            run.path = (*run.path, circuit.any_of(tests))
        run.take(action)
        fails = circuit.any_of(run.undefined)
        return Step(circuit.all_of((*run.path, -fails)), fails, run.now, run.sent)

    def _is_receipt(self, part: object) -> bool:
        match part:
            case ir.Binder(domain=ir.SetDomain(ir.Read(variable=name))):
                return name in self.structure.messages
        return False

    def _one_of(
        self, before: Variables, name: str, afters: list[tuple[Literal, Variables]]
    ) -> Value:
        changed = [(chosen, x[name]) for chosen, x in afters if x[name] is not before[name]]
        old, otherwise = before[name], -self.circuit.any_of(chosen for chosen, _ in changed)
        if not changed:
            return old
        if not isinstance(old, Table):
            return self.algebra.choose([*changed, (otherwise, old)])
        entries = []
        for i, (key, value) in enumerate(old.entries):
            cases = [(chosen, of_kind(Table, new).entries[i][1]) for chosen, new in changed]
            is_kept = all(new is value for _, new in cases)
            entries.append(
                (key, value if is_kept else self.algebra.choose([*cases, (otherwise, value)]))
            )
        return Table(tuple(entries))

    def node(self, number: int) -> Element:
        """A node as a constant."""
        return self.encoder.domains.element(self.structure.node, number)

    def field(self, variable: str, member: Value, name: str) -> Value:
        """A field of a member of a set."""
        names = [field for field, _ in self.structure.record_of(variable).fields]
        return of_kind(Record, member).fields[names.index(name)]

    def hold(
        self, claims: Iterable[ir.Property], state: Variables, after: Variables | None = None
    ) -> Literal:
        """Whether some properties are all defined and true."""
        return self.circuit.all_of(self._holds(claim, state, after) for claim in claims)

    def _holds(self, claim: ir.Property, state: Variables, after: Variables | None) -> Literal:
        names = sorted(ir.reads(claim.body))
        key = claim.name, *(each[name] for each in (state, after or state) for name in names)
        if key not in self._known:
            value, error = self.encoder.holds(claim, state, after)
            self._known[key] = self.circuit.both(value, -error)
        return self._known[key]

    def with_node(self, state: Variables, node: int, source: Variables, when: Literal) -> Variables:
        """A state in which a node has the values of some variables of another state."""
        changed = dict(state)
        for name in self.structure.local & source.keys():
            old, new = of_kind(Table, state[name]), of_kind(Table, source[name])
            entries = (
                (key, self.algebra.mux(when if key[0] == node else FALSE, other, own))
                for (key, own), (_, other) in zip(old.entries, new.entries, strict=True)
            )
            changed[name] = Table(tuple(entries))
        return changed

    def agree_on(self, node: int, one: Variables, other: Variables) -> Literal:
        """Whether a node has the same local state in two states."""
        local = {name: one[name] for name in self.structure.local}
        return self.encoder.same(local, self.with_node(one, node, other, TRUE))

    def send_alike(self, one: Step, other: Step) -> Literal:
        """Whether two steps send the same messages."""

        def members(step: Step, name: str) -> Slots:
            return Slots(tuple((m.condition, m.value) for m in step.sent if m.variable == name))

        names = sorted(self.structure.messages - self.structure.hidden)
        return self.circuit.all_of(
            self.algebra.equal(members(one, name), members(other, name)) for name in names
        )


def of_kind[V: Value](kind: type[V], value: Value | None) -> V:
    """A value whose type in the spec says which kind of circuit it is."""
    assert isinstance(value, kind)
    return value
