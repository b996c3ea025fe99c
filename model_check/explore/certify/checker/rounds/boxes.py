"""What follows from one box: its exits, and what the next round sees of it."""

import functools
from collections.abc import Hashable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from ionian.language import ir
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.rounds.debts import Debtor
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.graph import Graph, Names, as_number
from ionian.model_check.explore.certify.checker.rounds.kernel import records
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.certify.checker.rounds.messages import Messages, orbit
from ionian.model_check.explore.certify.checker.rounds.structure import Unmet
from ionian.model_check.explore.common.round_certificate import Box, Debts, NodeSet, Payment
from ionian.spec.language import State


class Exit(NamedTuple):
    """Some steps of one node by one action, which all lead to the same shared value."""

    node: int
    action: str
    shared: int
    targets: NodeSet
    debts: Debts
    """The node has received at least one of them."""
    sent: int
    """The address of what the node may have sent before. Silent steps have none."""

    @property
    def is_silent(self) -> bool:
        """Whether the steps stay in the box."""
        return not self.sent


@dataclass(frozen=True, eq=False)
class _ExitAction:
    name: str
    record: int
    shared_mask: int
    receives: bool
    guard_group: int | None
    """The group of its first guards, if they can be tested without a message."""


class Boxes:
    """The meaning of the boxes of one spec. `enter` chooses their round."""

    def __init__(self, graph: Graph) -> None:
        self.graph, self.plan = graph, graph.plan
        structure, layout = graph.structure, graph.layout
        self.messages = Messages(graph)
        self.debtor = Debtor(self.messages)
        images = (graph.renamed(graph.initial, x, graph.whole_mask) for x in graph.peer_swaps(0))
        if any(image != graph.initial for image in images):
            raise Unmet(
                "the nodes differ at first", structure.protocol.ir.init.place, Fix.ONE_START
            )
        sort = structure.protocol.ir.variable(self.plan.rank).value_type
        self.ranks = range(graph.rank_in(graph.initial), layout.size(sort))
        self.rank = self.ranks[0]
        self.kept_mask = graph.mask_of(structure.local - self.plan.forgotten - {self.plan.rank}, 0)
        self._actions = []
        for group, each in graph.program.exit_actions.items():
            name, receives = each.action.name, bool(each.receipt)
            # What a step writes may depend on who has paid, such as a note of the quorum. One
            # exit for all these steps would combine each note with each debt.
            written = graph.mask_of(ir.written(each.action) & structure.local, 0)
            always_exits = name in self.plan.splitting
            splits_by = self.kept_mask if always_exits else self.kept_mask & written
            decided = (x for d in self.plan.decisions if d.action == name for x in d.variables)
            masks = graph.row(splits_by), graph.row(graph.mask_of(structure.local & {*decided}, 0))
            record = graph.address_of([group, receives, always_exits, *masks])
            mask = as_number(layout.mask_of(each.shared))
            guard_group = None if receives else graph.program.guard_groups.get(group)
            self._actions.append(_ExitAction(name, record, mask, receives, guard_group))
        self.views = functools.cache(self._views)
        self.renamings = functools.cache(self._renamings)
        self.without_old = functools.cache(self._without_old)
        self.shared_kinds = functools.cache(self._shared_kinds)
        self.steps = functools.cache(self._steps)
        self._candidates = functools.cache(self._candidates_in)
        self._results = functools.cache(self._results_for)
        self._forgotten = functools.cache(self._forgotten_views)

    def enter(self, rank: int) -> None:
        """Make a round the current one."""
        self.rank = rank
        self.graph.enter(rank, self.messages.always(rank))

    def inbox(self, box: Box, node: int) -> int:
        """The messages that a node may receive."""
        return self.messages.inbox(self.rank, box.sets, node)

    def _views(self, members: int, mask: int) -> int:
        """The list of the values that some bits have in a set."""
        return self.graph.run(Command.VIEWS_OF, members, self.graph.row(mask))

    def contains(self, box: Box, wanted: Box) -> bool:
        """Whether a box has all states of another one."""
        if box.shared != wanted.shared or not box.payments <= wanted.payments:
            return False
        return all(map(self.includes, box.sets, wanted.sets))

    def includes(self, more: NodeSet, some: NodeSet) -> bool:
        """Whether a set has all that another one has."""
        return some.outbox <= more.outbox and self.graph.is_subset(some.members, more.members)

    # --- Symmetry

    def _renamings(self, shared: int, mask: int) -> list[int]:
        """The value of some shared variables under all renamings of the peers of node 0."""
        graph = self.graph
        return orbit(shared, graph.peer_swaps(), lambda x, names: graph.renamed(x, names, mask))

    def _shared_kinds(self, shared: int) -> Names:
        """For each node, the first one that can be swapped with it without changing a value."""
        graph, nodes, mask = self.graph, range(self.graph.nodes), self.graph.shared_mask
        return tuple(
            next(k for k in nodes if graph.renamed(shared, graph.swap(k, n), mask) == shared)
            for n in nodes
        )

    def kinds(self, box: Box) -> list[Hashable]:
        """A value for each node. Swapping two nodes with the same one leaves the box as it is."""
        kinds: list[Hashable] = list(zip(self.shared_kinds(box.shared), box.sets, strict=True))
        for payment in box.payments:
            kinds[payment.node] = payment.node
        return kinds

    def representatives(self, box: Box) -> list[int]:
        """One node of each kind."""
        kinds = self.kinds(box)
        return [node for node, kind in enumerate(kinds) if kinds.index(kind) == node]

    # --- Exits

    def exits(self, box: Box, node: int) -> Iterator[Exit]:
        """All steps of a node that are not plain, the silent ones included."""
        swap = self.graph.swap(0, node)
        for action, members in self._candidates(box.sets[node].members):
            inbox = self.inbox(box, node) if action.receives else 0
            mask = action.shared_mask
            seen = self.graph.renamed(box.shared, swap, mask)
            for each in self.steps(action, seen, members, inbox):
                shared = box.shared & ~mask | self.graph.renamed(each.shared, swap, mask)
                yield Exit(node, each.action, shared, each.targets, each.debts, each.sent)

    def _candidates_in(self, members: int) -> list[tuple[_ExitAction, int]]:
        """The members that may take each action. A set meets many shared values, so this pays."""
        found = []
        for action in self._actions:
            some = members
            if action.guard_group is not None:
                some = self.graph.run(Command.CANDIDATES, action.guard_group, members)
            if len(self.graph.array(some)):
                found.append((action, some))
        return found

    def _steps(self, action: _ExitAction, seen: int, members: int, inbox: int) -> list[Exit]:
        """The exits of node 0 by one action, with only the shared variables that it uses.

        Renaming the peers of a member is the same as renaming them in the shared value.
        """
        graph, found, mask = self.graph, dict[Exit, None](), action.shared_mask
        for renamed in self.renamings(seen, mask):
            address = graph.run(
                Command.FIND_EXITS, action.record, graph.row(renamed), members, inbox
            )
            for fields in graph.array(address).reshape(-1, records.Exit.SIZE).tolist():
                new, sent, targets, debts, relaxed = fields
                node_set = NodeSet(targets, self.messages.outbox_of(relaxed))
                owed = self.debtor.debts_in(debts)
                for after in self._results(renamed, graph.number(new), seen, mask):
                    found[Exit(0, action.name, after, node_set, owed, sent)] = None
        return list(found)

    def _results_for(self, before: int, after: int, seen: int, mask: int) -> list[int]:
        """The images of `after` under the renamings of peers that turn `before` into `seen`."""
        renamed = self.graph.renamed

        def both(values: tuple[int, int], names: Names) -> tuple[int, int]:
            return renamed(values[0], names, mask), renamed(values[1], names, mask)

        images = orbit((before, after), self.graph.peer_swaps(), both)
        return [new for old, new in images if old == seen]

    def is_refuted(self, box: Box, step: Exit) -> bool:
        """Whether an exit's debts contradict an earlier payment."""
        return any(
            self.debtor.contradicts(box.sets, paid, step.node, step.debts, step.sent)
            for paid in box.payments
        )

    def after(self, box: Box, step: Exit) -> Box:
        """A box with all results of an exit. It only notes that the debts have been paid."""
        sets = list(box.sets)
        sets[step.node] = NodeSet(
            step.targets.members, sets[step.node].outbox | step.targets.outbox
        )
        return Box(step.shared, tuple(sets), box.payments | {Payment(step.node, step.debts)})

    def after_each_payment(self, box: Box, step: Exit) -> Iterator[Box]:
        """Smaller boxes with all results of an exit: one for each way to pay, up to symmetry."""
        whole, node = self.after(box, step), step.node
        peers, kinds = list(box.sets), self.kinds(box)
        del peers[node], kinds[node]
        # Swapping two peers must leave the new shared value as it is, too.
        new_kinds = [kind for n, kind in enumerate(self.shared_kinds(step.shared)) if n != node]
        kinds = list(zip(kinds, new_kinds, strict=True))
        for sets in self.debtor.payments(peers, kinds, step.debts, step.sent):
            sets.insert(node, whole.sets[node])
            yield Box(whole.shared, tuple(sets), whole.payments)

    # --- Between rounds

    def first_box(self) -> Box:
        """The initial state, in the current round."""
        graph = self.graph
        views = graph.address_of([graph.row(graph.initial & graph.local_mask)])
        node_set = NodeSet(graph.run(Command.FORGOTTEN, views, graph.row(0)), frozenset())
        return Box(graph.initial & graph.shared_mask, (node_set,) * graph.nodes)

    def carried_over(self, box: Box) -> Box:
        """What the current round sees of a box of the round before."""
        members = (self.forgotten(self.views(x.members, self.kept_mask)) for x in box.sets)
        sets = tuple(NodeSet(each, frozenset()) for each in members)
        return Box(self.without_old(box.shared, self.rank), sets)

    def forgotten(self, views: int) -> int:
        """The set with which the current round begins, for a list of kept values."""
        return self._forgotten(views, self.rank)

    def _forgotten_views(self, views: int, rank: int) -> int:
        graph = self.graph
        blank = graph.initial & graph.mask_of(self.plan.forgotten, 0) | graph.with_rank(rank - 1)
        return graph.run(Command.FORGOTTEN, views, graph.row(blank))

    def _without_old(self, shared: int, rank: int) -> int:
        """A shared value without the members of dated sets from before a round."""
        graph, layout = self.graph, self.graph.layout
        state = layout.unpack_state(graph.words_of(shared))
        values = {name: state[name] for name in graph.structure.shared}
        for dated in self.plan.dated:
            members = values[dated.name]
            values[dated.name] = frozenset(
                x for x in members if int(getattr(x, dated.rank)) >= rank
            )
        return as_number(layout.pack(State(tuple(values), tuple(values.values()))))

    def renamed(self, box: Box, names: Names) -> Box:
        """A box without payments after a renaming."""
        if sorted(names) != list(range(self.graph.nodes)):
            raise Rejected("it is malformed")
        sets = tuple(box.sets[names.index(node)] for node in range(self.graph.nodes))
        return Box(self.graph.renamed(box.shared, names, self.graph.shared_mask), sets)
