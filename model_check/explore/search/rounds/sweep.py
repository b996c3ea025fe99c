"""One pass through all rounds."""

import functools
import itertools
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from ionian.language import ir
from ionian.model_check.explore.certify.checker.kernel.memory import ADDRESS_BITS
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes, Exit
from ionian.model_check.explore.certify.checker.rounds.graph import Names
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants, PartialState
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.common.round_certificate import Box, Link, NodeSet, Round
from ionian.model_check.explore.search.rounds.boundary import Boundary

_VISITED_SHARE = 7 / 8
"""About this share of the boxes that workers expand gets a visit. Larger boxes contain the rest."""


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
class PossibleViolation:
    """An invariant fails in a box. No run need lead there."""

    visit: Visit
    state: PartialState


class Successor(NamedTuple):
    """An exit, and a box with its results whose sets are not closed yet."""

    seed: Box
    exit: Exit


class Expansion(NamedTuple):
    """A closed box that has no violation, and its successors."""

    box: Box
    successors: list[Successor]


class Expansions(NamedTuple):
    """The result of searching a part of a round."""

    by_seed: dict[Box, Expansion]
    has_violation: bool


class _Waiting(NamedTuple):
    successor: Successor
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

    An exit needs other nodes to have sent the messages that its node has received. An exit of a
    `joined` action leads to one box, which only notes these messages. Any other leads to a box for
    each choice of their senders, so later rounds know who has sent them.

    The last round has most boxes, and no later one. So it first tries to join the exits of all
    actions `joined_at_last`, and begins again if that finds a violation.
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
        self.generated = self.depth = 0
        self._round = _Round()
        plan, actions = boxes.plan, self.graph.structure.actions
        recording = {x.action for x in plan.decisions} | {
            x.action.name for x in actions if x.shared
        }
        self._only_choosing = plan.splitting - recording
        """These note no messages, which would refute nothing, and only tell equal boxes apart."""
        exit_actions = self.graph.program.exit_actions.values()
        changed = {x for each in exit_actions for x in ir.written(each.action)}
        local = self.graph.structure.local
        self._group_mask = boxes.kept_mask & self.graph.mask_of(local - changed, 0)
        self._closed = functools.cache(self._closure)
        self._saturated = functools.cache(self._saturation)

    @property
    def count(self) -> int:
        """The number of boxes so far, with an estimate for those of the workers."""
        now = self._round
        return len(self.visits) + max(len(now.visits), int(len(now.expanded) * _VISITED_SHARE))

    @property
    def _is_outdated(self) -> bool:
        """Whether the round must begin again.

        The kernel sets this when it finds a path to a known local state that receives fewer
        messages. An exit from that state which seemed impossible may then be possible.
        """
        return bool(self.graph.memory.has_lowered_debts)

    @_is_outdated.setter
    def _is_outdated(self, value: bool) -> None:
        self.graph.memory.has_lowered_debts = value

    def violations(self, poll: Callable[[], None]) -> Iterator[PossibleViolation]:
        """Search, and pause at each violation. `poll` is called often, and may raise."""
        boxes = self.boxes
        boxes.enter(boxes.ranks[0])
        starts = [Visit(boxes.rank, boxes.first_box(), boxes.first_box())]
        for rank in boxes.ranks:
            joins_more = rank == boxes.ranks[-1] and len(self._joined_at_last) > len(self.joined)
            if not joins_more or next(self._round_from(starts, self._joined_at_last, poll), None):
                for violation in self._round_from(starts, self.joined, poll):
                    yield violation
                    boxes.enter(rank)
            done, self._round = self._round, _Round()
            self.visits += done.visits
            onward: list[Link] = []
            if rank + 1 in boxes.ranks:
                boxes.enter(rank + 1)
                starts, onward = self._next_starts(done.visits, poll)
            listed = [visit.box for visit in done.visits]
            order, cuts = grouped([self._group_of(_first_exit(visit)) for visit in done.visits])
            self.rounds.append(Round(listed, done.exits, onward, order, cuts=cuts))

    def expansions_after(
        self, successors: list[list[Successor]], poll: Callable[[], None]
    ) -> Expansions:
        """Search only below some successors of each first box, up to the first violation."""
        while True:
            self._begin([])
            has_violation = False
            for some in successors:
                waiting = [_Waiting(each, None, []) for each in some]
                if next(self._below([], waiting, self.joined, poll), None):
                    has_violation = True
                    break
            if not self._is_outdated:
                return Expansions(self._round.expanded, has_violation)

    def _group_of(self, first: Exit | None) -> int:
        """What the node of a round's first exit has kept, and no exit changes: a new leader's log.

        The boxes below exits of different groups have few local states in common.
        """
        if first is None:
            return 0
        local = self.graph.array(first.targets.members).item(0) >> ADDRESS_BITS
        return self.graph.number(local) & self._group_mask

    def _round_from(
        self, starts: list[Visit], joined: Collection[str], poll: Callable[[], None]
    ) -> Iterator[PossibleViolation]:
        self._begin(starts)
        self._expand_ahead(starts, joined, poll)
        while True:
            if self._is_outdated:
                self._begin(starts)
            for number in range(len(starts)):
                yield from self._below([number], [], joined, poll)
            if not self._is_outdated:
                return

    def _expand_ahead(
        self, starts: list[Visit], joined: Collection[str], poll: Callable[[], None]
    ) -> None:
        """A subclass may expand boxes of the round that has just begun."""

    def _begin(self, starts: list[Visit]) -> None:
        """Begin a round with its first boxes. Closing their sets may outdate it already."""
        for members in {each.members for start in starts for each in start.seed.sets}:
            self.graph.run(Command.BEGIN, members)
        while True:
            self._round = _Round()
            self.boxes.steps.cache_clear()
            self._is_outdated = False
            for start in starts:
                self._add(start.seed, start.before, None, start.names)
            if not self._is_outdated:
                return

    def _next_starts(
        self, visits: list[Visit], poll: Callable[[], None]
    ) -> tuple[list[Visit], list[Link]]:
        boundary = Boundary(self.boxes, [self.boxes.carried_over(x.box) for x in visits], poll)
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
        poll: Callable[[], None],
    ) -> Iterator[PossibleViolation]:
        """Follow all exits from a round's first box, or from its successors, level by level."""
        now = self._round
        alike = defaultdict[tuple[int, int], list[int]](list)
        while level or waiting:
            for number in level:
                poll()
                visit, links = now.visits[number], now.exits[number]
                if violation := self._expand(visit, joined):
                    yield violation
                else:
                    waiting += (
                        _Waiting(x, visit, links) for x in now.expanded[visit.seed].successors
                    )
            self.generated += len(waiting)
            first_new = len(now.visits)
            # A larger box may contain a smaller one, which then need not be searched.
            for successor, before, links in sorted(waiting, key=self._size, reverse=True):
                seed = successor.seed
                if seed not in now.numbers:
                    candidates = alike[seed.shared, successor.exit.targets.members]
                    now.numbers[seed] = self._place(successor, before, candidates)
                links.append(now.numbers[seed])
            level, waiting = range(first_new, len(now.visits)), []

    def _expand(self, visit: Visit, joined: Collection[str]) -> PossibleViolation | None:
        """Record the expansion of a box, unless it has a violation."""
        expanded = self._round.expanded
        if visit.seed not in expanded:
            if state := self.invariants.violation_in(visit.box):
                return PossibleViolation(visit, state)
            expanded[visit.seed] = Expansion(visit.box, list(self._successors(visit.box, joined)))
        return None

    def _place(self, successor: Successor, before: Visit | None, candidates: list[int]) -> int:
        visits = self._round.visits
        for number in candidates:
            if self.boxes.contains(visits[number].box, successor.seed):
                return number
        candidates.append(self._add(successor.seed, before, successor.exit))
        return candidates[-1]

    def _size(self, waiting: _Waiting) -> int:
        return sum(len(self.graph.array(each.members)) for each in waiting.successor.seed.sets)

    def _successors(self, box: Box, joined: Collection[str]) -> Iterator[Successor]:
        boxes = self.boxes
        for node in boxes.representatives(box):
            for step in boxes.exits(box, node):
                if step.is_silent or boxes.is_refuted(box, step):
                    continue
                results = boxes.after_each_payment(box, step)
                if step.action in self._only_choosing:
                    results = (result._replace(payments=box.payments) for result in results)
                if step.action not in joined:
                    yield from (Successor(result, step) for result in results)
                elif next(results, None):
                    yield Successor(boxes.after(box, step), step)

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
                if step.is_silent and not self.boxes.includes(own, step.targets):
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
