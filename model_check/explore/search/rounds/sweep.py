"""One pass through all rounds."""

from __future__ import annotations

import functools
import itertools
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from ionian.model_check.explore.certify.checker.kernel.memory import ADDRESS_BITS
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes, Exit
from ionian.model_check.explore.certify.checker.rounds.graph import Names
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants, Suspect
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.common.round_certificate import Box, Link, NodeSet, Round
from ionian.model_check.explore.search.rounds.boundary import Boundary
from ionian.spec.language import ir


@dataclass(frozen=True, eq=False)
class Visit:
    """A closed box, and how the search has come to it."""

    rank: int
    box: Box
    seed: Box
    """The box before its sets were closed."""
    before: Visit | None = None
    exit: Exit | None = None
    names: Names = ()
    """If the box begins a round: the name that each node of `before` has here."""
    depth: int = 0


@dataclass(frozen=True)
class Alarm:
    """An invariant fails in a box. No run need lead there."""

    visit: Visit
    suspect: Suspect


class Offer(NamedTuple):
    """An exit, and a box with its results whose sets are not closed yet."""

    seed: Box
    exit: Exit


class Expansion(NamedTuple):
    """A closed box that raises no alarm, and its offers."""

    box: Box
    offers: list[Offer]


class Expansions(NamedTuple):
    """The result of searching a part of a round."""

    by_seed: dict[Box, Expansion]
    has_alarm: bool


class _Waiting(NamedTuple):
    offer: Offer
    before: Visit | None
    links: list[int]
    """Gets the number of the box that contains the seed."""


@dataclass
class _Round:
    visits: list[Visit] = field(default_factory=list)
    exits: list[list[int]] = field(default_factory=list)
    numbers: dict[Box, int] = field(default_factory=dict)
    """The box that contains each seed so far."""
    expanded: dict[Box, Expansion] = field(default_factory=dict)
    """By seed. Workers may fill it in before the visits."""


class Sweep:
    """The boxes of all rounds.

    The exits of the `joined` actions lead to one box each, which only notes their debts. Those of
    other actions also split it by the ways to pay, so later rounds know who has paid.

    The last round has most boxes, and no later one. So it first tries to join the exits of all
    actions `joined_at_last`, and begins again if that raises an alarm.
    """

    def __init__(
        self,
        boxes: Boxes,
        invariants: Invariants,
        joined: Collection[str],
        joined_at_last: Collection[str] = (),
    ) -> None:
        self.boxes, self.graph, self.invariants = boxes, boxes.graph, invariants
        self.joined, self._joined_at_last = joined, joined_at_last
        self.rounds: list[Round] = []
        self.visits: list[Visit] = []
        self.offers = self.depth = 0
        self._round = _Round()
        plan, actions = boxes.plan, self.graph.structure.actions
        paying = {x.action for x in plan.decisions} | {x.action.name for x in actions if x.shared}
        self._only_choosing = plan.splitting - paying
        """These note no payments, which would refute nothing, and only tell equal boxes apart."""
        changed = {x for each in self.graph.program.exit_actions for x in ir.written(each.action)}
        local = self.graph.structure.local
        self._group_mask = boxes.kept_mask & self.graph.mask_of(local - changed, 0)
        self._closed = functools.cache(self._closure)
        self._saturated = functools.cache(self._saturation)

    @property
    def count(self) -> int:
        """The number of boxes so far. A few of those that workers expand get no visit."""
        now = self._round
        return len(self.visits) + max(len(now.visits), len(now.expanded) * 7 // 8)

    def alarms(self, look: Callable[[], None]) -> Iterator[Alarm]:
        """Search, and pause at each alarm. `look` is called often, and may end the search."""
        boxes = self.boxes
        boxes.enter(boxes.ranks[0])
        starts = [Visit(boxes.rank, boxes.first_box(), boxes.first_box())]
        for rank in boxes.ranks:
            joins_more = rank == boxes.ranks[-1] and len(self._joined_at_last) > len(self.joined)
            if not joins_more or next(self._round_from(starts, self._joined_at_last, look), None):
                for alarm in self._round_from(starts, self.joined, look):
                    yield alarm
                    boxes.enter(rank)
            done, self._round = self._round, _Round()
            self.visits += done.visits
            onward: list[Link] = []
            if rank + 1 in boxes.ranks:
                boxes.enter(rank + 1)
                starts, onward = self._next_starts(done.visits, look)
            listed = [visit.box for visit in done.visits]
            order, cuts = grouped([self._group_of(_first_exit(visit)) for visit in done.visits])
            self.rounds.append(Round(listed, done.exits, onward, order, cuts=cuts))

    def expansions_after(self, offers: list[list[Offer]], look: Callable[[], None]) -> Expansions:
        """Search only below some offers of each first box, up to the first alarm."""
        while True:
            self._begin([])
            has_alarm = False
            for some in offers:
                waiting = [_Waiting(each, None, []) for each in some]
                if next(self._below([], waiting, self.joined, look), None):
                    has_alarm = True
                    break
            if not self.graph.memory.has_lowered_debts:
                return Expansions(self._round.expanded, has_alarm)

    def _group_of(self, first: Exit | None) -> int:
        """What the node of a round's first exit has kept, and no exit changes: a new leader's log.

        The boxes below exits of different groups have few local states in common.
        """
        if first is None:
            return 0
        local = self.graph.words.item(first.targets.members) >> ADDRESS_BITS
        return self.graph.number(local) & self._group_mask

    def _round_from(
        self, starts: list[Visit], joined: Collection[str], look: Callable[[], None]
    ) -> Iterator[Alarm]:
        self._begin(starts)
        self._expand_ahead(starts, joined, look)
        while True:
            if self.graph.memory.has_lowered_debts:
                self._begin(starts)
            for number in range(len(starts)):
                yield from self._below([number], [], joined, look)
            if not self.graph.memory.has_lowered_debts:
                return

    def _expand_ahead(
        self, starts: list[Visit], joined: Collection[str], look: Callable[[], None]
    ) -> None:
        """A subclass may expand boxes of the round that has just begun."""

    def _begin(self, starts: list[Visit]) -> None:
        """Begin a round. It begins again if an exit turns out to owe less than it seemed to."""
        for members in {each.members for start in starts for each in start.seed.sets}:
            self.graph.run(Command.BEGIN, members)
        self.graph.memory.has_lowered_debts = True
        while self.graph.memory.has_lowered_debts:
            self._round = _Round()
            self.boxes.steps.cache_clear()
            self.graph.memory.has_lowered_debts = False
            for start in starts:
                self._add(start.seed, start.before, None, start.names)

    def _next_starts(
        self, visits: list[Visit], look: Callable[[], None]
    ) -> tuple[list[Visit], list[Link]]:
        boundary = Boundary(self.boxes, [self.boxes.carried_over(x.box) for x in visits], look)
        starts = [
            Visit(self.boxes.rank, start.box, start.box, visits[start.source], None, start.names)
            for start in boundary.starts
        ]
        return starts, boundary.links

    def _add(self, seed: Box, before: Visit | None, step: Exit | None, names: Names = ()) -> int:
        depth, now = before.depth + 1 if before else 0, self._round
        known = now.expanded.get(seed)
        box = known.box if known else self._close(seed, step.node if step else 0)
        now.visits.append(Visit(self.boxes.rank, box, seed, before, step, names, depth))
        now.exits.append([])
        self.depth = max(self.depth, depth)
        return len(now.visits) - 1

    def _below(
        self,
        level: Sequence[int],
        waiting: list[_Waiting],
        joined: Collection[str],
        look: Callable[[], None],
    ) -> Iterator[Alarm]:
        """Follow all exits from a first box of the round, or from its offers, level by level."""
        now = self._round
        alike = defaultdict[tuple[int, int], list[int]](list)
        while level or waiting:
            for number in level:
                look()
                visit, links = now.visits[number], now.exits[number]
                if alarm := self._expand(visit, joined):
                    yield alarm
                else:
                    waiting += (_Waiting(x, visit, links) for x in now.expanded[visit.seed].offers)
            self.offers += len(waiting)
            first_new = len(now.visits)
            # A larger box may contain a smaller one, which then need not be searched.
            for offer, before, links in sorted(waiting, key=self._size, reverse=True):
                seed = offer.seed
                if seed not in now.numbers:
                    rivals = alike[seed.shared, offer.exit.targets.members]
                    now.numbers[seed] = self._place(offer, before, rivals)
                links.append(now.numbers[seed])
            level, waiting = range(first_new, len(now.visits)), []

    def _expand(self, visit: Visit, joined: Collection[str]) -> Alarm | None:
        """Record the expansion of a box, unless it raises an alarm."""
        expanded = self._round.expanded
        if visit.seed not in expanded:
            if suspect := self.invariants.suspect_in(visit.box):
                return Alarm(visit, suspect)
            expanded[visit.seed] = Expansion(visit.box, list(self._offers(visit.box, joined)))
        return None

    def _place(self, offer: Offer, before: Visit | None, rivals: list[int]) -> int:
        visits = self._round.visits
        for number in rivals:
            if self.boxes.contains(visits[number].box, offer.seed):
                return number
        rivals.append(self._add(offer.seed, before, offer.exit))
        return rivals[-1]

    def _size(self, waiting: _Waiting) -> int:
        return sum(self.graph.words.item(each.members - 1) for each in waiting.offer.seed.sets)

    def _offers(self, box: Box, joined: Collection[str]) -> Iterator[Offer]:
        boxes = self.boxes
        for node in boxes.representatives(box):
            for step in boxes.exits(box, node):
                if not step.sent or boxes.is_refuted(box, step):
                    continue
                results = boxes.after_each_payment(box, step)
                if step.action in self._only_choosing:
                    results = (result._replace(payments=box.payments) for result in results)
                if step.action not in joined:
                    yield from (Offer(result, step) for result in results)
                elif next(results, None):
                    yield Offer(boxes.after(box, step), step)

    # --- Closing the sets

    def _close(self, box: Box, first: int) -> Box:
        """Add the results of all silent steps. What one node then sends, the others may receive."""
        sets, inboxes, is_closed = list(box.sets), [0] * len(box.sets), False
        # The node of the exit first: the others would otherwise be closed twice.
        nodes = sorted(range(len(sets)), key=lambda node: node != first)
        while not is_closed:
            is_closed = True
            for node in nodes:
                inbox = self.boxes.messages.inbox(self.boxes.rank, sets, node)
                if inbox != inboxes[node]:
                    inboxes[node], is_closed = inbox, False
                    sets[node] = self._with_silent_exits(box, sets, node, inbox)
        return box._replace(sets=tuple(sets))

    def _with_silent_exits(self, box: Box, sets: list[NodeSet], node: int, inbox: int) -> NodeSet:
        own, before = self._closed(sets[node], sets[node].members, inbox), None
        while own != before:
            sets[node] = before = own
            for step in self.boxes.exits(Box(box.shared, tuple(sets)), node):
                if not step.sent and not self.boxes.includes(own, step.targets):
                    more = NodeSet(own.members, own.outbox | step.targets.outbox)
                    own = self._closed(more, step.targets.members, inbox)
        return own

    def _closure(self, node_set: NodeSet, more: int, inbox: int) -> NodeSet:
        members, sent = self._saturated(node_set.members, more, inbox)
        return NodeSet(
            members, node_set.outbox if sent <= node_set.outbox else node_set.outbox | sent
        )

    def _saturation(self, members: int, more: int, inbox: int) -> NodeSet:
        closed = self.graph.run(Command.CLOSE, members, more, inbox)
        return NodeSet(closed, self.boxes.messages.outbox_of(self.graph.memory.relaxed.address))


def _first_exit(visit: Visit) -> Exit | None:
    while visit.exit and visit.before and visit.before.exit:
        visit = visit.before
    return visit.exit


def grouped(groups: Sequence[int]) -> tuple[list[int], list[int]]:
    """The positions of a list with equal values together, and where each such group ends."""
    positions = defaultdict[int, list[int]](list)
    for position, group in enumerate(groups):
        positions[group].append(position)
    parts = [positions[group] for group in sorted(positions)]
    return list(itertools.chain(*parts)), list(itertools.accumulate(map(len, parts)))
