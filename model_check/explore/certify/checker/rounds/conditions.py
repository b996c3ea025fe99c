"""Establishes the side conditions of `__init__.py` with Z3, for one spec at one scope.

Each query asks for a state, reachable or not, that satisfies the invariants and breaks a
condition. The spec is symmetric, so it is enough to look at the steps of nodes 0 and 1.
"""

from collections.abc import Iterator, Sequence

from ionian.language.types import BOOL, SeqType, SortType, Type
from ionian.model_check.bounded.circuit import TRUE, Literal, QuerySolver
from ionian.model_check.bounded.expressions import Evaluator
from ionian.model_check.bounded.refinement import Abstraction
from ionian.model_check.bounded.values import Element, Entries, Mask, Table, Truth, Value, Variables
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.rounds.circuits import (
    Choice,
    Circuits,
    Message,
    Option,
    of_kind,
)
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.structure import Structure, Unmet
from ionian.model_check.explore.common.round_certificate import Delivery, MessageSet, Plan
from ionian.model_check.shared.running.evaluation import abstraction

SECONDS_PER_QUERY = 30.0
_STEPS_PER_SECOND = 6_000_000
"""The seconds are nominal: Z3 counts its own steps, so a slow machine gets the same answers."""


class Conditions(Circuits):
    """Each public method raises Rejected unless Z3 proves its condition."""

    def __init__(self, structure: Structure) -> None:
        super().__init__(structure)
        self.solver = QuerySolver(self.circuit, SECONDS_PER_QUERY * _STEPS_PER_SECOND)
        self.state = self.any_values(structure.local | structure.shared)
        self.solver.require(self.hold(structure.invariants, self.state))
        self.any = self.choice(0, structure.actions)
        self.taken = self.step(self.state, self.any)
        self.sharing = [action for action in structure.actions if action.shared]

    def demand_all(self, plan: Plan) -> None:
        """All conditions. Some may assume others, so only this method establishes anything."""
        sets = self.structure.messages - self.structure.hidden
        if sorted(each.name for each in plan.messages) != sorted(sets):
            raise Rejected("its plan does not describe the sets of messages")
        named = {plan.rank, *plan.lower_is_worse, *plan.higher_is_worse}
        named = named.union(*plan.equally_long, (each.name for each in plan.dated))
        if not named <= self.state.keys():
            raise Rejected("its plan names a variable that the spec lacks")
        self.rank_never_falls(plan)
        self.lengths_stay_equal(plan)
        self.approximations_keep_steps(plan)
        for messages in plan.messages:
            self.messages_have_rank(plan, messages)
            self.messages_name_sender(messages)
        self.old_messages_are_inert(plan)
        self.history_decides_nothing(plan)
        self.steps_can_be_sorted(plan)
        self.forgetting_keeps_steps(plan)
        self.forgetting_hides_no_violation(plan)
        self.steps_are_allowed(plan)

    def approximations_keep_steps(self, plan: Plan) -> None:
        """Condition 0."""
        circuit, given = self.circuit, self._lengths_agree(plan, self.state)
        seen = sorted(self.state.keys() - self.structure.hidden)
        for each in (each for each in self.structure.actions if each.original):
            real, step = self.with_original(self.state, each)
            is_same = self.encoder.same({name: real.after[name] for name in seen}, step.after)
            is_alike = circuit.all_of((step.is_taken, is_same, self.send_alike(real, step)))
            choice = Choice(0, [Option(each, TRUE, {})])
            found = "may be undefined, depending on another node or on an earlier round"
            self._refute(found, Fix.GUARD, choice, given, real.is_undefined, -step.is_undefined)
            found = "has a step that its approximation lacks"
            self._refute(found, Fix.ASK_BY_MESSAGE, choice, given, real.is_taken, -is_alike)

    # --- Sorting

    def rank_never_falls(self, plan: Plan) -> None:
        """Condition 1."""
        variable = self.structure.protocol.ir.variable(plan.rank)
        sort = variable.value_type
        if variable.keys != (self.structure.node,) or not _is_ordered(sort):
            raise Rejected(f"`{plan.rank}` does not map nodes to an ordered sort")
        falls = self.algebra.less(self._rank(plan, self.taken.after), self._rank(plan, self.state))
        self._refute(
            f"may lower `{plan.rank}`", Fix.RANK_RISES, self.any, self.taken.is_taken, falls
        )

    def messages_have_rank(self, plan: Plan, messages: MessageSet) -> None:
        """Condition 2, for one set."""
        self._demand_field(messages.name, messages.rank, self._rank_sort(plan))
        rank, name = self._rank(plan, self.taken.after), messages.name
        others = (
            self.circuit.both(m.condition, -self.algebra.equal(self._field(m, messages.rank), rank))
            for m in self.taken.sent
            if m.variable == name
        )
        found = f"may add a message to `{name}` that does not carry its `{plan.rank}`"
        self._refute(
            found, Fix.SEND_RANK, self.any, self.taken.is_taken, self.circuit.any_of(others)
        )
        early = (
            self.circuit.both(m.condition, self.algebra.less(rank, self._field(m, messages.rank)))
            for m in self.any.received
            if m.variable == name
        )
        found = (
            f"may receive a message from `{name}` without catching up with its `{messages.rank}`"
        )
        self._refute(found, Fix.CATCH_UP, self.any, self.taken.is_taken, self.circuit.any_of(early))

    def history_decides_nothing(self, plan: Plan) -> None:
        """Condition 3."""
        if not self.sharing:
            return
        choice, circuit = self.choice(0, self.sharing), self.circuit
        elsewhere = self.with_node(self.any_values(self.state), 0, self.state, TRUE)
        one, other = self.step(self.state, choice), self.step(elsewhere, choice)
        has_same_effect = circuit.both(
            self.agree_on(0, one.after, other.after), self.send_alike(one, other)
        )
        differences = (
            circuit.both(one.is_taken, -circuit.both(other.is_taken, has_same_effect)),
            circuit.both(one.is_undefined, -other.is_undefined),
        )
        given = self._lengths_agree(plan, self.state), self._is_safe(plan, elsewhere)
        self._refute(
            "may depend on shared variables",
            Fix.ONLY_RECORD,
            choice,
            *given,
            circuit.any_of(differences),
        )

    def steps_can_be_sorted(self, plan: Plan) -> None:
        """Condition 4."""
        self._demand_orders(plan)
        if not self.sharing:
            return
        state, given = self.state, self._lengths_agree(plan, self.state)
        high, low = self.choice(0, self.sharing), self.choice(1, self.sharing)
        high_first, low_first = self.step(state, high), self.step(state, low)
        unsorted, in_order = self.step(high_first.after, low), self.step(low_first.after, high)
        self._refute(
            "may record something else if a step of an earlier round comes late",
            Fix.RECORD_IN_ANY_ORDER,
            low,
            given,
            *(step.is_taken for step in (high_first, low_first, unsorted, in_order)),
            *(self._is_safe(plan, step.after) for step in (high_first, low_first, in_order)),
            self.algebra.less(
                self._rank(plan, low_first.after, 1), self._rank(plan, high_first.after)
            ),
            -self._is_no_better(plan, in_order.after, unsorted.after),
        )
        better = state | self.any_values(plan.lower_is_worse | plan.higher_is_worse)
        is_better, is_safe = self._is_no_better(plan, state, better), self._is_safe(plan, better)
        found = "may hide a violation if its steps are sorted"
        self._refute(found, Fix.RECORD_IN_ANY_ORDER, high, given, is_better, -is_safe)
        from_better = self.step(better, high)
        is_still_better = self._is_no_better(plan, high_first.after, from_better.after)
        are_taken = high_first.is_taken, from_better.is_taken
        self._refute(
            found, Fix.RECORD_IN_ANY_ORDER, high, given, is_better, *are_taken, -is_still_better
        )

    # --- Forgetting

    def old_messages_are_inert(self, plan: Plan) -> None:
        """Condition 5."""
        circuit, step = self.circuit, self.taken
        effects = [-self.encoder.same(self.state, step.after)]
        effects += [circuit.both(m.condition, -self._is_assumed(plan, m)) for m in step.sent]
        is_old = self._receives_below(plan, self._rank(plan, step.after))
        found = "may act on a message of an earlier round"
        self._refute(
            found, Fix.IGNORE_OLD, self.any, step.is_taken, is_old, circuit.any_of(effects)
        )
        is_old = self._receives_below(plan, self._rank(plan, self.state))
        found = "may be undefined for a message of an earlier round"
        self._refute(
            found,
            Fix.GUARD,
            self.any,
            self._lengths_agree(plan, self.state),
            step.is_undefined,
            is_old,
        )

    def forgetting_keeps_steps(self, plan: Plan) -> None:
        """Condition 6."""
        circuit, algebra, real = self.circuit, self.algebra, self.taken
        now = of_kind(Element, self.arbitrary.value(self._rank_sort(plan)))
        step = self.step(self._forgotten(plan, self.state, now, [0]), self.any)
        expected = self._forgotten(plan, real.after, now, [])
        is_alike = circuit.all_of(
            (step.is_taken, self.encoder.same(expected, step.after), self.send_alike(real, step))
        )
        found = "may depend on what an earlier round has forgotten"
        given = self._lengths_agree(plan, self.state)
        is_now = algebra.equal(self._rank(plan, real.after), now)
        self._refute(found, Fix.ANY_LAG, self.any, given, real.is_taken, is_now, -is_alike)
        # An undefined step has no rank. It belongs to the round of its node or of its message.
        rounds = [algebra.equal(self._rank(plan, self.state), now)]
        rounds += [
            circuit.both(m.condition, algebra.equal(self._rank_of(plan, m), now))
            for m in self.any.received
        ]
        is_now = circuit.any_of(rounds)
        self._refute(
            found, Fix.GUARD, self.any, given, real.is_undefined, is_now, -step.is_undefined
        )

    def forgetting_hides_no_violation(self, plan: Plan) -> None:
        """Condition 7."""
        after, nodes = self.taken.after, range(self.structure.nodes)
        now = self._rank(plan, after)
        visible = self._forgotten(plan, after, now, nodes)
        given = (
            self.taken.is_taken,
            self._lengths_agree(plan, self.state),
            *(-self.algebra.less(now, self._rank(plan, after, node)) for node in nodes),
            self.hold(self.structure.invariants, visible),
        )
        for each in self.structure.invariants:
            found = f"may violate `{each.name}` through what an earlier round has forgotten"
            self._refute(found, Fix.CHECK_APART, self.any, *given, -self.hold([each], after))

    # --- The other claims of a plan, and the properties of steps

    def lengths_stay_equal(self, plan: Plan) -> None:
        """The pairs in `plan.equally_long` are an inductive invariant."""
        structure = self.structure
        for pair in plan.equally_long:
            types = [structure.protocol.ir.variable(name).type for name in pair]
            indexes = {each.index if isinstance(each, SeqType) else None for each in types}
            if not set(pair) <= structure.shared or len(indexes) > 1 or None in indexes:
                raise Rejected("its plan compares the lengths of other values than sequences")
            if len({structure.initial[name].last for name in pair}) > 1:
                raise Rejected("its plan compares the lengths of sequences that differ at first")
        before, after = (self._lengths_agree(plan, x) for x in (self.state, self.taken.after))
        found = "may give two sequences different lengths"
        self._refute(found, Fix.NONE, self.any, before, self.taken.is_taken, -after)

    def messages_name_sender(self, messages: MessageSet) -> None:
        """The claims of `messages` about their senders."""
        name, own = messages.name, self.node(0)
        if not messages.sender:
            if messages.ignored_by_sender or Delivery.OWED in messages.delivery:
                raise Rejected(f"its plan names no sender for `{name}`")
            return
        self._demand_field(name, messages.sender, self.structure.node)

        def names_own(m: Message) -> Literal:
            return self.algebra.equal(self._field(m, messages.sender), own)

        sent = [m for m in self.taken.sent if m.variable == name]
        is_forged = self.circuit.any_of(self.circuit.both(m.condition, -names_own(m)) for m in sent)
        found = f"may add a message to `{name}` with another node as its `{messages.sender}`"
        self._refute(found, Fix.NONE, self.any, self.taken.is_taken, is_forged)
        if messages.ignored_by_sender:
            received = [m for m in self.any.received if m.variable == name]
            is_own = self.circuit.any_of(
                self.circuit.both(m.condition, names_own(m)) for m in received
            )
            acts = self.circuit.any_of((self.taken.is_taken, self.taken.is_undefined))
            self._refute(
                f"may receive its own message from `{name}`", Fix.NONE, self.any, is_own, acts
            )

    def steps_are_allowed(self, plan: Plan) -> None:
        """Condition 8."""
        structure, before, after = self.structure, self.state, self.taken.after
        given = self.taken.is_taken, self._lengths_agree(plan, before), self._is_safe(plan, after)
        for each in structure.on_steps:
            found = f"may violate `{each.name}`, as far as the invariants show"
            self._refute(found, Fix.STRENGTHEN, self.any, *given, -self.hold([each], before, after))
        if structure.refinement:
            abstract, mapping = abstraction(structure.protocol, structure.refinement.name)
            faults = [Abstraction(self.encoder, abstract, mapping).unmatched(before, after)]
            for state in (before, after):
                image = Evaluator(self.algebra, state)
                for _, value in mapping.assignments:
                    image.value(value)
                faults += image.undefined
            found = f"may violate `{mapping.name}`, as far as the invariants show"
            self._refute(found, Fix.STRENGTHEN, self.any, *given, self.circuit.any_of(faults))

    # --- Parts of the queries

    def _refute(self, found: str, fix: Fix, choice: Choice, *conditions: Literal) -> None:
        """Return only if the conditions contradict each other. `found` is about the action."""
        self.solver.require(*self.arbitrary.valid)
        self.arbitrary.valid.clear()
        is_chosen = self.circuit.any_of(option.is_chosen for option in choice.options)
        answer = self.solver.check(self.circuit.all_of((is_chosen, *conditions)))
        if answer.verdict == "sat":
            action = next(x.action.action for x in choice.options if answer.value(x.is_chosen))
            raise Unmet(f"`{action.name}` {found}", action.place, fix)
        if answer.verdict != "unsat":
            place = self.structure.protocol.ir.place
            raise Unmet(f"Z3 has not decided whether an action {found}", place, Fix.NONE)

    def _demand_field(self, variable: str, field: str, type_: Type) -> None:
        if self.structure.record_of(variable).field_type(field) != type_:
            raise Rejected(f"the members of `{variable}` have no field `{field}` of type {type_}")

    def _demand_orders(self, plan: Plan) -> None:
        for name in plan.lower_is_worse | plan.higher_is_worse:
            type_ = self.structure.protocol.ir.variable(name).type
            if name not in self.structure.shared or not has_order(type_):
                raise Rejected(f"its plan orders the values of `{name}`, which have no order")

    def _rank_sort(self, plan: Plan) -> Type:
        return self.structure.protocol.ir.variable(plan.rank).value_type

    def _rank(self, plan: Plan, state: Variables, node: int = 0) -> Element:
        return of_kind(Element, of_kind(Table, state[plan.rank]).entries[node][1])

    def _field(self, message: Message, name: str) -> Element:
        return of_kind(Element, self.field(message.variable, message.value, name))

    def _rank_of(self, plan: Plan, message: Message) -> Element:
        return self._field(message, _set_of(plan, message).rank)

    def _receives_below(self, plan: Plan, rank: Element) -> Literal:
        return self.circuit.any_of(
            self.circuit.both(m.condition, self.algebra.less(self._rank_of(plan, m), rank))
            for m in self.any.received
        )

    def _is_assumed(self, plan: Plan, message: Message) -> Literal:
        messages, flag = _set_of(plan, message), -TRUE
        if messages.flag:
            self._demand_field(messages.name, messages.flag, BOOL)
            flag = of_kind(Truth, self.field(messages.name, message.value, messages.flag)).literal
        kinds = zip((-flag, flag), messages.delivery, strict=True)
        return self.circuit.any_of(test for test, delivery in kinds if delivery is Delivery.ASSUMED)

    def _lengths_agree(self, plan: Plan, state: Variables) -> Literal:
        return self.circuit.all_of(
            self.algebra.equal(of_kind(Entries, state[a]).last, of_kind(Entries, state[b]).last)
            for a, b in plan.equally_long
        )

    def _is_safe(self, plan: Plan, state: Variables) -> Literal:
        holds = self.hold(self.structure.invariants, state)
        return self.circuit.both(holds, self._lengths_agree(plan, state))

    def _is_no_better(self, plan: Plan, one: Variables, other: Variables) -> Literal:
        """Whether the shared values of one state are at least as bad as those of another."""
        tests: list[Literal] = []
        for name in sorted(self.structure.shared):
            if name in plan.lower_is_worse:
                tests += self._is_at_most(one[name], other[name])
            elif name in plan.higher_is_worse:
                tests += self._is_at_most(other[name], one[name])
            else:
                tests.append(self.algebra.equal(one[name], other[name]))
        return self.circuit.all_of(tests)

    def _is_at_most(self, low: Value | None, high: Value | None) -> Iterator[Literal]:
        if not isinstance(low, Entries):
            yield -self.algebra.less(of_kind(Element, high), of_kind(Element, low))
            return
        high = of_kind(Entries, high)
        yield self.algebra.equal(low.last, high.last)
        for position, (x, y) in enumerate(zip(low.entries, high.entries, strict=True), 1):
            is_empty = -self.algebra.occupied(low, position)
            if x is not None and y is not None:  # otherwise one of them is never this long
                yield self.circuit.any_of((is_empty, *self._is_at_most(x, y)))

    def _forgotten(
        self, plan: Plan, state: Variables, now: Element, nodes: Sequence[int]
    ) -> Variables:
        """What a round sees of some nodes and of the shared variables."""
        structure, domains = self.structure, self.encoder.domains
        if not plan.forgotten <= structure.local - {plan.rank}:
            raise Rejected("its plan forgets the rank, or a variable that belongs to no node")
        blank = {
            name: domains.constant(
                structure.protocol.ir.variable(name).type, structure.initial[name]
            )
            for name in plan.forgotten
        }
        previous = Element((*now.literals[1:], -TRUE))
        blank[plan.rank] = Table(tuple(((node,), previous) for node in range(structure.nodes)))
        seen = dict(state)
        for node in nodes:
            is_behind = self.algebra.less(self._rank(plan, state, node), now)
            seen = self.with_node(seen, node, blank, is_behind)
        for dated in plan.dated:
            self._demand_field(dated.name, dated.rank, self._rank_sort(plan))
            if dated.name not in structure.shared or structure.initial[dated.name]:
                raise Rejected(f"`{dated.name}` is not a shared set that is empty at first")
            members, kept = of_kind(Mask, seen[dated.name]), []
            for i, is_in in members.bits:
                rank = self.field(dated.name, domains.member(members.of, i), dated.rank)
                is_old = self.algebra.less(of_kind(Element, rank), now)
                kept.append((i, self.circuit.both(is_in, -is_old)))
            seen[dated.name] = Mask(members.of, tuple(kept))
        return seen


def has_order(type_: Type) -> bool:
    """Whether values of a type can be compared, as a whole or entry by entry."""
    return _is_ordered(type_.of if isinstance(type_, SeqType) else type_)


def _is_ordered(type_: Type) -> bool:
    return isinstance(type_, SortType) and type_.ordered


def _set_of(plan: Plan, message: Message) -> MessageSet:
    return next(each for each in plan.messages if each.name == message.variable)
