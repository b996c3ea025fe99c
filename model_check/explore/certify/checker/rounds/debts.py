"""Whether the other nodes of a box may have sent what the node of an exit has received.

Each test may only err towards yes. Then more exits must be followed than are real.
"""

import functools
import itertools
from collections import Counter
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass

from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.certify.checker.rounds.messages import Messages
from ionian.model_check.explore.common.round_certificate import Debts, Demand, NodeSet, Payment

_NOTHING = Demand()
_Pairs = frozenset[tuple[Demand, Demand]]


@dataclass(frozen=True)
class _Offer:
    """What a node may have sent to one peer, with the node named 0 and the peer named 1."""

    words: frozenset[int]
    only_after: dict[int, frozenset[int]]
    """For some of the words: the peer must have sent one of these, with the names exchanged."""

    def meets(self, demand: Demand, asked: frozenset[int]) -> bool:
        causes = (self.only_after[word] for word in demand if word in self.only_after)
        return demand <= self.words and all(each & asked for each in causes)


class Debtor:
    """Answers questions about debts. A `sent` is the address of a set of labels."""

    def __init__(self, messages: Messages) -> None:
        self.messages, self.graph = messages, messages.graph
        self.debts_in = functools.cache(self._debts_in)
        self._debt = functools.cache(self._debt_in)
        self._offers = functools.cache(self._offers_in)
        self._asked = functools.cache(self._asked_by)
        self._all_sent = functools.cache(functools.partial(self.graph.run, Command.ALL_SENT))
        self._meeting = functools.cache(self._sent_that_meets)
        self._having_sent = functools.cache(functools.partial(self.graph.run, Command.HAVING_SENT))
        self._contradicts = functools.cache(self._uncached_contradicts)
        self._pairs = functools.cache(self._pairs_of)
        self._pairs_of_set = functools.cache(self._pairs_of_all)

    def _debts_in(self, address: int) -> Debts:
        """The debts in a list of sets of labels, without those that only add demands to others."""
        least: list[tuple[Demand, ...]] = []
        for debt in sorted(set(map(self._debt, self.graph.items(address))), key=len):
            counts = Counter(debt)
            if not any(len(other) < len(debt) and Counter(other) <= counts for other in least):
                least.append(debt)
        return frozenset(least)

    def _debt_in(self, labels: int) -> tuple[Demand, ...]:
        """What node 0 owes, by sender. It is forgiven what names a third node."""
        by_sender: dict[int, set[int]] = {}
        for word, _ in map(self.graph.items, self.graph.items(labels)):
            sender = self.messages.sender_of(word)
            if sender and (named := self.messages.between(word, sender, 0)) is not None:
                by_sender.setdefault(sender, set()).add(named)
        return tuple(sorted(map(Demand, by_sender.values()), key=sorted))

    def _offers_in(self, sent: int) -> list[_Offer]:
        """The offer to each peer."""
        labels, between = list(map(self.graph.items, self.graph.items(sent))), self.messages.between
        offers = []
        for peer in range(1, self.graph.nodes):
            causes: dict[int, set[int | None]] = {}
            for word, cause in labels:
                if (named := between(word, 0, peer)) is not None:
                    is_from_peer = cause and self.messages.sender_of(cause) == peer
                    known = between(cause, peer, 0) if is_from_peer else None
                    causes.setdefault(named, set()).add(known)
            only_after = {
                word: frozenset(filter(None, each)) for word, each in causes.items() if all(each)
            }
            offers.append(_Offer(frozenset(causes), only_after))
        return offers

    def _asked_by(self, sent: int) -> frozenset[int]:
        return frozenset[int]().union(*(offer.words for offer in self._offers(sent)))

    def _sent_that_meets(self, all_sent: int, demand: Demand, asked: frozenset[int]) -> int:
        """The sets of labels in a list that meet a demand. 0 if there are none."""
        found = [
            sent
            for sent in self.graph.items(all_sent)
            if any(offer.meets(demand, asked) for offer in self._offers(sent))
        ]
        return self.graph.address_of(found) if found else 0

    def filtered(self, node_set: NodeSet, demand: Demand, sent: int) -> NodeSet | None:
        """The members that may have met the demand of a node that may have sent some labels."""
        wanted = self._meeting(self._all_sent(node_set.members), demand, self._asked(sent))
        if not wanted:
            return None
        return NodeSet(self._having_sent(node_set.members, wanted), node_set.outbox)

    # --- The ways to pay

    def payments(
        self, peers: Sequence[NodeSet], kinds: Sequence[Hashable], debts: Debts, sent: int
    ) -> Iterator[list[NodeSet]]:
        """The sets of the peers after each way to pay one of some debts.

        Peers of the same kind are interchangeable, so only one order of their demands is listed.
        """
        distinct, demands = list(dict.fromkeys(peers)), _demands_in(debts)
        results = {x: [self.filtered(each, x, sent) for each in distinct] for x in demands}
        debts = frozenset(debt for debt in debts if all(any(results[x]) for x in debt))
        for strong, weak in itertools.permutations(_demands_in(debts), 2):
            fewer = _without(debts, strong, weak)
            if fewer != debts and all(map(self._is_within, results[strong], results[weak])):
                debts = fewer
        results[_NOTHING] = list(distinct)
        places, pattern = list(map(distinct.index, peers)), tuple(map(kinds.index, kinds))
        for assignment in _assignments(debts, pattern):
            sets = [results[x][place] for x, place in zip(assignment, places, strict=True)]
            if all(sets):
                yield list(filter(None, sets))

    def _is_within(self, some: NodeSet | None, more: NodeSet | None) -> bool:
        return some is None or (
            more is not None and self.graph.is_subset(some.members, more.members)
        )

    # --- Two debts at once

    def contradicts(
        self, sets: Sequence[NodeSet], paid: Payment, node: int, debts: Debts, sent: int
    ) -> bool:
        """Whether a node cannot pay any of some debts, given what another node has paid."""
        if node == paid.node:
            return False
        all_sent = [self._all_sent(each.members) for each in sets]
        others = sorted([x for n, x in enumerate(all_sent) if n not in (node, paid.node)])
        return self._contradicts(paid.debts, all_sent[paid.node], debts, sent, *others)

    def _uncached_contradicts(
        self, old: Debts, all_of_payer: int, new: Debts, sent: int, *others: int
    ) -> bool:
        """No node meets its own demands."""
        tables = [self._pairs_of_set(each, old, new) for each in others]
        tables.append(self._pairs_of_set(all_of_payer, frozenset(), new))
        tables.append(self._pairs(sent, old, frozenset()))
        return not _can_pay_both(old, new, tuple(sorted(tables, key=hash)))

    def _pairs_of(self, sent: int, old: Debts, new: Debts) -> _Pairs:
        """The demands of two different peers that a node can meet together."""
        offers, pairs = self._offers(sent), {(_NOTHING, _NOTHING)}
        olds = [[x for x in _demands_in(old) if x <= offer.words] for offer in offers]
        news = [[x for x in _demands_in(new) if x <= offer.words] for offer in offers]
        pairs |= {(x, _NOTHING) for each in olds for x in each}
        pairs |= {(_NOTHING, x) for each in news for x in each}
        for one, other in itertools.permutations(range(len(offers)), 2):
            pairs.update(itertools.product(olds[one], news[other]))
        return frozenset(pairs)

    def _pairs_of_all(self, all_sent: int, old: Debts, new: Debts) -> _Pairs:
        each = (self._pairs(sent, old, new) for sent in self.graph.items(all_sent))
        return _Pairs().union(*each)


_CACHED = functools.lru_cache(maxsize=1 << 14)


@_CACHED
def _demands_in(debts: Debts) -> list[Demand]:
    return sorted({demand for debt in debts for demand in debt}, key=sorted)


@_CACHED
def _without(debts: Debts, strong: Demand, weak: Demand) -> Debts:
    """Some debts, without those that have a twin with the weak demand in place of the strong."""

    def twin(debt: tuple[Demand, ...]) -> tuple[Demand, ...]:
        return tuple(sorted((weak if x == strong else x for x in debt), key=sorted))

    return frozenset(debt for debt in debts if strong not in debt or twin(debt) not in debts)


@_CACHED
def _assignments(debts: Debts, kinds: tuple[int, ...]) -> list[tuple[Demand, ...]]:
    """A demand for each peer. Among peers of one kind, the demands are in ascending order."""
    found = []
    for debt in sorted(debts, key=lambda debt: list(map(sorted, debt))):
        demands = [*dict.fromkeys(debt), _NOTHING]
        numbers = [*map(demands.index, debt), *[len(demands) - 1] * (len(kinds) - len(debt))]
        for order in _orders(Counter(numbers), kinds, ()):
            found.append(tuple(demands[number] for number in order))
    return found


def _orders(
    left: Counter[int], kinds: tuple[int, ...], chosen: tuple[int, ...]
) -> Iterator[tuple[int, ...]]:
    if not left:
        yield chosen
        return
    earlier = (x for x, kind in zip(chosen, kinds, strict=False) if kind == kinds[len(chosen)])
    least = max(earlier, default=0)
    for number in sorted(x for x in left if x >= least):
        yield from _orders(left - Counter([number]), kinds, (*chosen, number))


@_CACHED
def _can_pay_both(old: Debts, new: Debts, tables: tuple[_Pairs, ...]) -> bool:
    """Whether one pair of each table makes up one old and one new debt."""
    left = set(itertools.product(old, new))
    for table in tables:
        left = {
            (_after(olds, one), _after(news, other))
            for olds, news in left
            for one, other in table
            if (not one or one in olds) and (not other or other in news)
        }
    return ((), ()) in left


def _after(debt: tuple[Demand, ...], met: Demand) -> tuple[Demand, ...]:
    if not met:
        return debt
    place = debt.index(met)
    return debt[:place] + debt[place + 1 :]
