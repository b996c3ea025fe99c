"""Finds the rank of a spec, and what a round may forget, by asking Z3 about candidates.

Nothing here is trusted: the checker establishes all conditions again for the plan that is chosen.
"""

import functools
import itertools
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from ionian.language import ir
from ionian.language.types import BOOL, RecordType, SeqType, SetType, Type, sorts_of
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.rounds.conditions import Conditions, has_order
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.messages import can_be_listed
from ionian.model_check.explore.certify.checker.rounds.structure import NodeAction, Structure, Unmet
from ionian.model_check.explore.common.round_certificate import DatedSet, Delivery, MessageSet, Plan
from ionian.model_check.explore.search.rounds.applicability import rank_candidates
from ionian.model_check.explore.search.rounds.data_flow import (
    decisions,
    has_unpaid_effect,
    is_counter,
)
from ionian.model_check.explore.search.rounds.hiding import variables_to_hide
from ionian.model_check.explore.search.rounds.ignored_fields import ignored_fields

_MAX_ORDERS = 27


@dataclass(frozen=True)
class ExplainedPlan(Plan):
    """A plan, and the first condition that made it approximate the spec."""

    cause: Unmet | None = field(default=None, compare=False)


class _Unranked(Exception):
    """Some sets of messages break the conditions, each for its reason."""

    def __init__(self, causes: dict[str, Unmet]) -> None:
        super().__init__()
        self.causes = causes


def plan_for(structure: Structure) -> Plan:
    """A plan that meets all conditions. Raises Rejected with the reason of the first candidate."""
    planner = functools.cache(lambda hidden: _Planner(structure.hiding(hidden)))
    ranks = rank_candidates(structure.protocol.ir, structure.node, structure.messages)

    def with_rank(rank: ir.Variable) -> Plan:
        # With enough hidden sets, nearly any map is a rank, but one that only gives false alarms.
        may_hide = rank is ranks[0] or is_counter(structure.protocol.ir, rank.name)
        return _plan_with(structure, planner, rank, may_hide)

    return _first(ranks, with_rank)


def explained(reason: Rejected, plan: Plan) -> Rejected:
    """A failure that may be due to an approximation, after the reason for that approximation."""
    cause = plan.cause if isinstance(plan, ExplainedPlan) else None
    if cause is None or not isinstance(reason, Unmet):
        return reason
    names = ", ".join(f"`{name}`" for name in sorted(plan.hidden)) or "what it reads there"
    return Unmet(
        f"{cause.found}; if {names} may be anything, {reason.found}", cause.place, cause.fix
    )


def _plan_with(
    structure: Structure,
    planner: Callable[[frozenset[str]], _Planner],
    rank: ir.Variable,
    may_hide: bool,
) -> Plan:
    """Hide the sets that break a condition. One must remain, or nothing would order the nodes."""
    sets, cause = structure.hidden, _obstacle_in_form(structure)
    while True:
        try:
            with_sets = structure.hiding(sets)
        except Unmet as reason:
            raise cause or reason from None
        choices = dict.fromkeys([sets | variables_to_hide(with_sets, rank.name), sets])
        plans = (ExplainedPlan(rank.name, hidden=hidden, cause=cause) for hidden in choices)
        try:
            return _first(plans, lambda plan: planner(plan.hidden).completed(plan, rank))
        except _Unranked as unranked:
            if not sets or cause is None:
                cause = next(iter(unranked.causes.values()))
            sets = sets.union(unranked.causes)
            if sets == structure.messages or not may_hide:
                raise cause from None


def _obstacle_in_form(structure: Structure) -> Unmet | None:
    """Why the form of a spec needs hidden sets, or free parameters."""
    try:
        structure.hiding(frozenset())
    except Unmet as reason:
        return reason
    for each in structure.actions:
        if each.original and len(each.action.parameters) > len(each.original.action.parameters):
            found = f"`{each.action.name}` reads another node"
            return Unmet(found, each.action.place, Fix.ASK_BY_MESSAGE)
    return None


class _Planner:
    def __init__(self, structure: Structure) -> None:
        self.structure, self.spec = structure, structure.protocol.ir
        self.conditions = Conditions(structure)

    def completed(self, plan: Plan, rank: ir.Variable) -> Plan:
        conditions = self.conditions
        with self._explaining(plan):
            conditions.rank_never_falls(plan)
        plan = self._with_deliveries(self._with_messages(plan, rank))
        conditions.approximations_keep_steps(plan)
        conditions.history_decides_nothing(plan)
        plan = _first(self._orders(plan), _tested(conditions.steps_can_be_sorted))
        with self._explaining(plan):
            plan = self._with_forgetting(plan, rank)
            conditions.steps_are_allowed(plan)
        plan = self._without_unpaid_debts(plan)
        sets = (replace(each, omitted=ignored_fields(conditions, each)) for each in plan.messages)
        return self._with_exits(replace(plan, messages=tuple(sets)))

    @contextmanager
    def _explaining(self, plan: Plan) -> Iterator[None]:
        try:
            yield
        except Unmet as reason:
            culprit = self._culprit(reason)
            raise explained(reason, plan) if culprit and culprit.original else reason from None

    def _culprit(self, reason: Unmet) -> NodeAction | None:
        return next((x for x in self.structure.actions if x.action.place == reason.place), None)

    def _with_messages(self, plan: Plan, rank: ir.Variable) -> Plan:
        sets, causes = [], {}
        for name in sorted(self.structure.messages - plan.hidden):
            try:
                sets.append(self._messages(plan, name, rank))
            except Unmet as cause:
                causes[name] = cause
        if causes:
            raise _Unranked(causes)
        return replace(plan, messages=tuple(sets), equally_long=tuple(self._equally_long(plan)))

    def _messages(self, plan: Plan, name: str, rank: ir.Variable) -> MessageSet:
        record, conditions = self.structure.record_of(name), self.conditions
        if not _fields(record, rank.value_type):
            lack = f"the messages of `{name}` have no field for `{rank.name}`"
            raise Unmet(lack, self.spec.variable(name).place, Fix.SEND_RANK)
        flag = next(iter(_fields(record, BOOL)), "")
        candidates = (MessageSet(name, x, flag=flag) for x in _fields(record, rank.value_type))
        found = _first(candidates, _tested(lambda x: conditions.messages_have_rank(plan, x)))
        senders = itertools.product((True, False), _fields(record, self.structure.node))
        named = (replace(found, sender=x, ignored_by_sender=ignored) for ignored, x in senders)
        return next((x for x in named if _passes(conditions.messages_name_sender, x)), found)

    def _equally_long(self, plan: Plan) -> Iterator[tuple[str, str]]:
        shared = sorted(self.structure.shared)
        sequences = [name for name in shared if isinstance(self.spec.variable(name).type, SeqType)]
        for pair in itertools.combinations(sequences, 2):
            if _passes(self.conditions.lengths_stay_equal, replace(plan, equally_long=(pair,))):
                yield pair

    def _with_deliveries(self, plan: Plan) -> Plan:
        """Assume the kinds that an old message can cause. Owe the others, where possible."""
        structure, is_inert = self.structure, self.conditions.old_messages_are_inert
        listed = [x for x in plan.messages if can_be_listed(structure, x)]
        for messages, flag in itertools.product(listed, (False, True)):
            plan = _delivered(plan, messages, flag, Delivery.ASSUMED)
        try:
            is_inert(plan)
        except Unmet as cause:
            if culprit := self._culprit(cause):
                raise _Unranked({culprit.receives: cause}) from None
            raise
        for messages, flag in itertools.product(listed, (False, True)):
            delivery = Delivery.OWED if messages.sender else Delivery.RELAXED
            stricter = _delivered(plan, messages, flag, delivery)
            plan = stricter if _passes(is_inert, stricter) else plan
        return plan

    def _without_unpaid_debts(self, plan: Plan) -> Plan:
        for messages, flag in itertools.product(plan.messages, (False, True)):
            is_owed = messages.delivery[flag] is Delivery.OWED
            if is_owed and has_unpaid_effect(self.structure, plan, messages.name):
                plan = _delivered(plan, messages, flag, Delivery.RELAXED)
        return plan

    def _with_exits(self, plan: Plan) -> Plan:
        owed = [each.name for each in plan.messages if Delivery.OWED in each.delivery]
        found = tuple(decisions(self.structure, plan.rank, owed))
        return replace(plan, splitting=frozenset(self._choosing_values()), decisions=found)

    def _orders(self, plan: Plan) -> Iterator[Plan]:
        """Each shared variable with an order is the same in the sorted run, lower, or higher."""
        names = [x for x in sorted(self.structure.shared) if has_order(self.spec.variable(x).type)]
        choices = itertools.product("=<>", repeat=len(names))
        for signs in itertools.islice(choices, _MAX_ORDERS):
            lower = frozenset(x for x, sign in zip(names, signs, strict=True) if sign == "<")
            higher = frozenset(x for x, sign in zip(names, signs, strict=True) if sign == ">")
            yield replace(plan, lower_is_worse=lower, higher_is_worse=higher)

    def _with_forgetting(self, plan: Plan, rank: ir.Variable) -> Plan:
        """Forget as much as possible. Most often, that is what is written along with the rank."""
        local = self.structure.local - {rank.name} - plan.hidden
        names = _written_with(rank.name, self.spec) & local
        dated = {each.name: each for each in self._dated_candidates(rank.value_type)}
        likely = replace(plan, forgotten=frozenset(names), dated=tuple(dated.values()))
        if _passes(self._may_forget, likely):
            return likely
        self._may_forget(plan)
        for name in sorted(local):
            more = replace(plan, forgotten=plan.forgotten | {name})
            plan = more if _passes(self._may_forget, more) else plan
        for each in dated.values():
            more = replace(plan, dated=(*plan.dated, each))
            plan = more if _passes(self._may_forget, more) else plan
        return plan

    def _may_forget(self, plan: Plan) -> None:
        self.conditions.forgetting_keeps_steps(plan)
        self.conditions.forgetting_hides_no_violation(plan)

    def _dated_candidates(self, sort: Type) -> Iterator[DatedSet]:
        """An invariant that relates a set to other variables would miss its old members."""
        for name in sorted(self.structure.shared):
            reads = (ir.reads(each.body) for each in self.structure.invariants)
            is_read_alone = all(names == {name} for names in reads if name in names)
            match self.spec.variable(name).type:
                case SetType(of=RecordType() as record) if is_read_alone:
                    yield from (DatedSet(name, x) for x in _fields(record, sort)[:1])

    def _choosing_values(self) -> Iterator[str]:
        """The actions that choose among interchangeable values.

        A box that had all their outcomes would let a node send one value, and keep another.
        """
        sizes, node = self.structure.protocol.context.sizes, self.structure.node
        for each in (each for each in self.structure.actions if ir.written(each.action)):
            free = (p for p in each.action.parameters if p is not each.receipt)
            sorts = {sort for parameter in free for sort in sorts_of(parameter.type)} - {node}
            if any(not sort.ordered and sizes[sort.cls] > 1 for sort in sorts):
                yield each.action.name


def _written_with(variable: str, spec: ir.ProtocolIR) -> set[str]:
    """The variables that are written in the same block as one variable."""
    blocks = [action.body for action in spec.actions]
    for item in ir.walk_once(spec.actions):
        if isinstance(item, ir.If):
            blocks += item.then, item.otherwise
        elif isinstance(item, ir.Perform):
            blocks.append(item.procedure.body)
    found: set[str] = set()
    for block in blocks:
        if any(isinstance(each, ir.Store) and each.variable == variable for each in block):
            found = found.union(*map(ir.written, block))
    return found


def _fields(record: RecordType, type_: Type) -> list[str]:
    return [name for name, each in record.fields if each == type_]


def _delivered(plan: Plan, messages: MessageSet, flag: bool, delivery: Delivery) -> Plan:
    """The plan with another delivery for one kind of message."""

    def changed(each: MessageSet) -> MessageSet:
        without, with_flag = each.delivery
        return replace(each, delivery=(without, delivery) if flag else (delivery, with_flag))

    sets = (changed(each) if each.name == messages.name else each for each in plan.messages)
    return replace(plan, messages=tuple(sets))


def _passes[T](condition: Callable[[T], None], candidate: T) -> bool:
    try:
        condition(candidate)
    except Rejected:
        return False
    return True


def _tested[T](condition: Callable[[T], None]) -> Callable[[T], T]:
    def tested(candidate: T) -> T:
        condition(candidate)
        return candidate

    return tested


def _first[T, R](candidates: Iterable[T], attempt: Callable[[T], R]) -> R:
    """The result of the first attempt that succeeds. Else raises the reason of the first one."""
    reasons = []
    for candidate in candidates:
        try:
            return attempt(candidate)
        except Rejected as reason:
            reasons.append(reason)
    raise reasons[0]
