"""Draws states from the boxes, and compares what CPython and the checker say about them."""

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from ionian.language import ir
from ionian.language.types import OptionType, RecordType, Type, elements_of
from ionian.language.values.records import record_of
from ionian.model_check.explore.certify.cross_check.answers import (
    Answers,
    Evaluation,
    KnownExit,
    Members,
)
from ionian.model_check.explore.certify.cross_check.contents import number_of, part_of
from ionian.model_check.explore.certify.cross_check.steps import Move, Round, Steps
from ionian.model_check.explore.common.contract import AuditError
from ionian.model_check.explore.common.round_certificate import Box, Delivery, MessageSet
from ionian.model_check.explore.interpreted.permutations import Permutation, permute
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.spec.language import Sort, State

_MESSAGES = 3
"""A drawn state has up to this many messages of each set that is listed, and of each outbox."""
_ATTEMPTS = 24
_WORK_PER_ANSWER = 150
"""The work of one answer of the checker, for each node."""


@dataclass(frozen=True)
class _Drawn:
    """A state of a box. `renamings` turn the members into the local states of their nodes."""

    now: Round
    members: Members
    renamings: Sequence[Permutation]
    state: State


class Draws:
    """Tests states of random boxes. `demand_safe` evaluates the requested `invariants`."""

    def __init__(
        self,
        steps: Steps,
        rounds: Sequence[Round],
        answers: Answers,
        invariants: Collection[str],
        demand_safe: Callable[[State], None],
    ) -> None:
        self.steps, self.contents, self.chance = steps, steps.contents, steps.chance
        self.rounds, self.answers = rounds, answers
        self.invariants, self._demand_safe = invariants, demand_safe
        local_exits, shared = self.contents.certificate.plan.local_exits, self.contents.shared
        self._exit_actions = [
            action
            for action in steps.protocol.ir.actions
            if action.name in local_exits or not ir.written(action).isdisjoint(shared)
        ]
        self.tested: set[Members] = set()
        self.exits = 0
        """How many of CPython's exits the checker has known."""

    def take_one(self) -> None:
        """Draw a state, and test it. Raises AuditError or Exhausted."""
        drawn = self._drawn()
        self._demand_safe(drawn.state)
        self._compare_invariants(drawn)
        for action in self._exit_actions:
            for step in self.steps.choices(drawn.state, action)[:_ATTEMPTS]:
                move = self.steps.move(drawn.now, drawn.state, step)
                if move and (move.node is not None or move.changes_shared):
                    self._compare_exit(drawn, move)
        self.tested.add(drawn.members)

    # --- Drawing

    def _drawn(self) -> _Drawn:
        contents, chance = self.contents, self.chance
        rounds = contents.certificate.rounds
        # The late rounds have most boxes, and the first has next to nothing.
        (now,) = chance.choices(self.rounds, [len(each.boxes) ** 0.5 for each in rounds])
        box = chance.choice(rounds[now.number].boxes)
        rows = tuple(contents.any_row_in(each.members, chance) for each in box.sets)
        renamings = [self._renaming_to(node) for node in contents.nodes]
        values = contents.joined(zip(map(contents.local_at, rows), renamings, strict=True))
        values |= contents.part_at(box.shared, contents.shared).items()
        values |= self._messages(now, box) | contents.hidden
        state: Any = type(self.steps.protocol).state_of(**values)
        return _Drawn(now, Members(now.number, box, rows), renamings, state)

    def _renaming_to(self, node: Sort) -> Permutation:
        """A random renaming that gives node 0 the name of a node."""
        nodes = self.contents.nodes
        peers = [each for each in nodes if each != node]
        self.chance.shuffle(peers)
        return dict(zip(nodes, (node, *peers), strict=True))

    def _messages(self, now: Round, box: Box) -> dict[str, Any]:
        """Some of the messages that the nodes of a box may receive."""
        layout, plan = self.contents.layout, self.contents.certificate.plan
        found = {each.name: set(self._listed_messages(now, each)) for each in plan.messages}
        slots = {slot.tag: slot for slot in layout.tagged}
        for node, node_set in zip(self.contents.nodes, box.sets, strict=True):
            outbox = sorted(node_set.outbox)
            for word in self.chance.sample(outbox, min(_MESSAGES, len(outbox))):
                tag, code = divmod(word, 1 << TAG_SHIFT)
                message = layout.decode(slots[tag].member, code)
                found[slots[tag].variable.name].add(permute(message, self._renaming_to(node)))
        return {name: frozenset(messages) for name, messages in found.items()}

    def _listed_messages(self, now: Round, messages: MessageSet) -> Iterator[Any]:
        """Random owed and assumed messages. Every box of the round has all of these."""
        if set(messages.delivery) == {Delivery.RELAXED}:
            return
        record = self.contents.layout.slots[messages.name].member
        assert isinstance(record, RecordType)
        for _ in range(_MESSAGES):
            fields = {name: self._any_value(type_) for name, type_ in record.fields}
            fields[messages.rank] = now.rank
            if messages.delivery[bool(fields.get(messages.flag))] is not Delivery.RELAXED:
                yield record_of(record.cls, fields.values())

    def _any_value(self, type_: Type) -> Any:
        if isinstance(type_, OptionType):
            return self.chance.choice([None, self._any_value(type_.of)])
        return self.chance.choice(elements_of(type_, self.steps.protocol.context.sizes))

    # --- Comparing

    def _compare_invariants(self, drawn: _Drawn) -> None:
        """The checker evaluates an invariant for at most two nodes, which it names 0 and 1.

        Its answer must be about the drawn values. Comparing only the truth values would miss a bug
        unless one of the few violating states were drawn.
        """
        contents, nodes = self.contents, self.contents.nodes
        contents.effort.spend(_WORK_PER_ANSWER * len(nodes))
        evaluations = self.answers.evaluations(drawn.members)
        if missing := set(self.invariants).difference(*(x.invariants for x in evaluations)):
            raise AuditError.at(drawn.state, f"the checker does not evaluate `{min(missing)}`")
        pair = [nodes[k] for k in sorted(self.chance.sample(range(len(nodes)), 2))]
        pair_first = [*pair, *(node for node in nodes if node not in pair)]
        one_first = list(self.chance.choice(drawn.renamings).values())
        # The order of all nodes in the checker's rows, by the number of nodes that are read.
        rows = [self._row_with(drawn.state, order) for order in (nodes, one_first, pair_first)]
        for each in evaluations:
            mask = self._mask_of(each)
            if not any((row ^ rows[each.nodes]) & mask == 0 for row in each.rows):
                names = ", ".join(f"`{name}`" for name in sorted(each.invariants)) or "the types"
                raise AuditError.at(drawn.state, f"the checker evaluates {names} on other values")

    def _row_with(self, state: State, order: Sequence[Sort]) -> int:
        """The row of a state, with its nodes renamed in some order."""
        contents = self.contents
        names = (*contents.local, *contents.shared)
        contents.charge(names, 2)
        renaming = dict(zip(order, contents.nodes, strict=True))
        return contents.row_of(permute(part_of(state, names), renaming))

    def _mask_of(self, evaluation: Evaluation) -> int:
        layout = self.contents.layout
        masks = [layout.mask_of_key(evaluation.local, node) for node in range(evaluation.nodes)]
        return sum(map(number_of, [layout.mask_of(evaluation.shared), *masks]))

    def _compare_exit(self, drawn: _Drawn, move: Move) -> None:
        """The checker must know the step. It may know more, since it tries all orders of peers."""
        contents, action = self.contents, move.step.action
        shared = contents.row_of(part_of(move.after, contents.shared))
        for number, node in enumerate(contents.nodes):
            if move.node in (node, None):
                contents.effort.spend(_WORK_PER_ANSWER * len(contents.nodes))
                known = self.answers.exits(drawn.members, number)
                rows = contents.rows_of(contents.local_of(move.after, node))
                if any(KnownExit(action, shared, row) in known for row in rows):
                    self.exits += 1
                    return
        raise AuditError.at(drawn.state, f"the checker lacks the result of `{move.step}`")
