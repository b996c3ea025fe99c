"""Delivers copies of a whole earlier exchange: a message, and the messages that it caused.

A single old message rarely does harm, because the node waits for no such answer. But an old request
can make the node wait again, and the old replies then look like a quorum. Examples of exchanges are
a read with its confirmations, an election, and a snapshot with its acknowledgement.
"""

from collections.abc import Hashable
from itertools import dropwhile, takewhile
from random import Random
from typing import Any

from ionian.conformance.scenarios.cluster import MAX_TICKS, ScriptedCluster
from ionian.conformance.scenarios.random_runs.stale_messages import kind_of

type Exchange = list[list[Any]]
"""Messages by hop: the first ones, those that they caused, and so on."""

_HOPS = 4
"""Enough for pre-votes and votes, for both phases of Paxos, and for a follower's read."""
_NEARBY = 8
"""A message's effects are among the next messages of the run: this many for each node."""


def exchange_from(c: ScriptedCluster, position: int) -> Exchange:
    """The exchange that begins with a message of `sent`, and with its copies for other nodes."""
    first = c.sent[position]
    nearby = c.sent[max(0, position - len(c.ids)) : position + len(c.ids)]
    copies = {m.receiver: m for m in nearby if (m.sender, type(m)) == (first.sender, type(first))}
    hops = [[*(copies | {first.receiver: first}).values()]]
    seen = {*map(id, hops[0])}
    while len(hops) < _HOPS:
        caused = {id(m): m for cause in hops[-1] for m in _effects(c, cause) if id(m) not in seen}
        if not caused:
            break
        seen.update(caused)
        hops.append([*caused.values()])
    return hops


def _effects(c: ScriptedCluster, cause: Any) -> list[Any]:
    """The next messages that the receiver sent, after a message had first arrived."""
    start = c.arrivals.get(id(cause))
    if start is None:
        return []
    later = c.sent[start : start + _NEARBY * len(c.ids)]
    from_there = dropwhile(lambda m: m.sender != cause.receiver, later)
    return [*takewhile(lambda m: m.sender == cause.receiver, from_there)]


def draw_exchange(c: ScriptedCluster, random: Random) -> Exchange:
    """Any earlier exchange. Rare kinds of messages are as likely to begin it as heartbeats."""
    positions: dict[Hashable, list[int]] = {}
    for position, message in enumerate(c.sent):
        positions.setdefault(kind_of(message), []).append(position)
    if not positions:
        return []
    return exchange_from(c, random.choice(random.choice([*positions.values()])))


def replay_exchange(c: ScriptedCluster, exchange: Exchange, random: Random) -> None:
    """The messages arrive again, in order, mostly while one of their receivers waits for others."""
    if not exchange:
        return
    first = exchange[0][0]
    n = random.choice([first.sender, first.receiver])
    if random.random() < 0.8:
        _begin_exchange(c, n, random)
    receivers = random.choice([(n,), c.ids])
    writes_between = random.random() < 0.5
    for hop in exchange:
        for m in hop:
            if m.receiver in receivers:
                history = c.history[m.sender, m.receiver]
                c.redeliver(m.sender, m.receiver, [*map(id, history)].index(id(m)))
        if writes_between:
            c.call([("work", receiver) for receiver in receivers])
    c.call([("work", receiver) for receiver in receivers])


def repeat_exchange(c: ScriptedCluster, n: int, random: Random) -> None:
    """A new exchange at a node ends. The cluster moves on, and then the exchange returns."""
    c.calm(2)
    start = len(c.sent)
    _begin_exchange(c, n, random)
    c.calm(_HOPS + 1)
    if start == len(c.sent):
        return
    exchange = exchange_from(c, start)
    for _ in range(random.choice([0, 1, 1, 2])):
        other = random.choice(c.ids)
        if random.random() < 0.3:
            c.reboot(random.choice([n, other]))
        _begin_exchange(c, other, random)
        c.talk(random.choice([c.ids, c.others(n)]), _HOPS + 1)
    replay_exchange(c, exchange, random)


def _begin_exchange(c: ScriptedCluster, n: int, random: Random) -> None:
    """A node gets a request or times out, and sends what follows from that. Nothing arrives."""
    start = len(c.sent)
    if c.role(n) == "leader" or random.random() < 0.7:
        requests = ["read", "read", "propose", *c.optional_events()]
        c.call([(random.choice(requests), n), ("work", n)])
    if start == len(c.sent):
        c.tick_until(n, c.hosts[n].has_work, MAX_TICKS // 2)
        c.work(n)
