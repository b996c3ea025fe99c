"""Runs whose ids come from the whole range that their protocol allows."""

from random import Random

from ionian.conformance.scenarios.cluster import ScriptedCluster

_BITS = 63
HIGHEST_ID = 2**_BITS - 1
LOWEST_IDS = {"raft": 1, "multi-paxos": 0, "paxos": 0}


def draw_ids(random: Random, protocol: str, count: int) -> tuple[int, ...]:
    """Distinct ids in any order. All magnitudes occur, and the ends of the range are frequent."""
    lowest = LOWEST_IDS[protocol]
    ids = [end for end, share in ((lowest, 0.8), (HIGHEST_ID, 0.3)) if random.random() < share]
    while len(ids) < count:
        bits = random.choice([3, random.randint(1, _BITS), random.randint(1, _BITS), _BITS])
        drawn = random.getrandbits(bits)
        if ids and random.random() < 0.3:
            # Code that truncates ids confuses two that differ only in a high bit.
            drawn = random.choice(ids) ^ (1 << random.randrange(_BITS))
        if drawn >= lowest and drawn not in ids:
            ids.append(drawn)
    return tuple(random.sample(ids, count))


def unfinished_ballots(c: ScriptedCluster, random: Random) -> None:
    """For Single-Decree Paxos: each node casts the only vote of one ballot, in turn.

    The next ballot depends on that node's report. Other runs soon choose a value, and then no
    single id matters any more.
    """
    voters = sorted(c.ids, reverse=random.random() < 0.3)
    proposer = random.choice(c.ids)
    for last, voter in zip([voters[-1], *voters], [*voters, voters[0]], strict=True):
        c.reboot(proposer)
        c.propose(proposer)
        c.work(proposer)
        for n in [last, *c.others(last)]:
            c.answer(proposer, n)
            if c.hosts[proposer].has_work():
                break  # a further promise could justify a value that ignores the vote
        c.mute(proposer)
        c.tell(proposer, voter)
        for n in c.ids:
            c.isolate(n)
