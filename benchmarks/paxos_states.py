"""Counts the states of Paxos without a search and without the spec.

Run it as `python -m benchmarks.paxos_states ACCEPTORS BALLOTS VALUES`.

No message is ever removed, so a state is the set of messages sent, and its depth is their number.
Every such set can be sent ballot by ballot. What a ballot may send depends only on the last vote of
each acceptor. So it is enough to count how many sets of each size lead to each tuple of last votes.
Their order does not matter.
"""

import sys
from collections import Counter
from collections.abc import Iterator
from itertools import accumulate, combinations, product

type Votes = tuple[tuple[int, int], ...]
"""The ballot and the value of each acceptor's last vote."""

_NO_VOTE = (-1, -1)


def levels(acceptors: int, ballots: int, values: int) -> list[int]:
    """The number of reachable states at each depth, with majorities as quorums."""
    ways: Counter[tuple[Votes, int]] = Counter({((_NO_VOTE,) * acceptors, 0): 1})
    for ballot in range(ballots):
        before, ways = ways, Counter()
        last_votes = {votes for votes, _ in before}
        courses = {votes: Counter(_courses(votes, ballot, values)) for votes in last_votes}
        for (votes, sent), number in before.items():
            for (after, more), times in courses[votes].items():
                ways[after, sent + more] += number * times
    return [
        sum(number for (_, sent), number in ways.items() if sent == depth)
        for depth in sorted({sent for _, sent in ways})
    ]


def _courses(votes: Votes, ballot: int, values: int) -> Iterator[tuple[Votes, int]]:
    """For each set of messages that a ballot may send: the last votes after it, and its size."""
    yield votes, 0
    for promises in range(len(votes) + 1):
        for promised in combinations(votes, promises):
            yield votes, 1 + promises
            highest = {max(quorum) for quorum in combinations(promised, len(votes) // 2 + 1)}
            for value in range(values) if _NO_VOTE in highest else {value for _, value in highest}:
                for after in product(*((vote, (ballot, value)) for vote in votes)):
                    yield tuple(sorted(after)), 2 + promises + after.count((ballot, value))


if __name__ == "__main__":
    for steps, states in enumerate(accumulate(levels(*map(int, sys.argv[1:])))):
        sys.stdout.write(f"{states:,} states within {steps} steps\n")
