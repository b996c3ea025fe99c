"""Counts how often `impl/raft` splits the vote, for `8-progress.md`.

    python -m ionian.proofs.chapters.split_votes

One of three nodes is down. The other two start their timers together, as after the last heartbeat
of a leader. They use PreVote, each message takes one tick, and none is lost.
"""

import sys
from collections.abc import Iterator
from random import Random

from ionian.impl.host import RaftHost
from ionian.impl.host.events import BeginWrite, Deliver, FinishWrite, Tick
from ionian.impl.raft import Config
from ionian.impl.raft.messages import Message

SHORTEST_TIMEOUT = 20
RUNS = 500
MAX_TERMS = 3


def split_terms(spread: int, random: Random) -> int:
    """How many terms in a row get no leader, up to `MAX_TERMS`. A timeout has `spread` values."""
    hosts = {}
    for n in (1, 2):
        config = Config(n, voters=(1, 2, 3), pre_vote=True, election_ticks=SHORTEST_TIMEOUT)
        hosts[n] = RaftHost(config, lambda _: random.randrange(spread))
    in_flight: list[Message] = []
    while True:
        in_flight = [sent for host in hosts.values() for sent in _tick(host, in_flight)]
        for node in (host.node for host in hosts.values() if host.node is not None):
            if node.leader is not None or node.current_term > MAX_TERMS:
                return node.current_term - 1


def _tick(host: RaftHost, in_flight: list[Message]) -> list[Message]:
    """One tick passes, and the host's messages arrive. Returns what it sends."""
    for message in in_flight:
        if message.receiver == host.id:
            host.handle(Deliver(host.id, message))
    host.handle(Tick(host.id))
    sent: list[Message] = []
    while host.has_work():
        sent += host.handle(BeginWrite(host.id))
        sent += host.handle(FinishWrite(host.id))
    return sent


def table() -> Iterator[str]:
    """A heading, and one row for each range of timeouts."""
    yield f"Of {RUNS} runs, the vote splits at least"
    yield "timeout in ticks     once    twice  3 times"
    for spread in (1, 2, 5, SHORTEST_TIMEOUT):
        splits = [split_terms(spread, Random(seed)) for seed in range(RUNS)]
        counts = (sum(each > terms for each in splits) for terms in range(MAX_TERMS))
        timeouts = f"{SHORTEST_TIMEOUT} to {SHORTEST_TIMEOUT + spread - 1}"
        yield f"{timeouts:16}" + "".join(f"{count:9}" for count in counts)


if __name__ == "__main__":
    sys.stdout.writelines(f"{line}\n" for line in table())
