"""Random events at nodes that are told to campaign, and whose state machines survive crashes."""

from random import Random

from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.scenarios.random_runs.single_events import RandomEvents

_ROUNDS = 8
_EVENTS = 20
"""The number of random events in a round."""


def operator_calls(c: RaftCluster, random: Random) -> None:
    """Each round has a burst of commands, random events, and a campaign or a restart."""
    events = RandomEvents(c, random)
    c.campaign_now(random.choice(c.ids))
    for n in random.sample(c.ids, random.randint(1, len(c.ids))):
        c.keep_state(n)
    c.stabilize()
    for _ in range(_ROUNDS):
        for n in c.ids:
            if c.role(n) == "leader":
                for _ in range(random.choice([0, 2, 6])):
                    c.submit(n)
        events.events(_EVENTS)
        c.calm(random.choice([0, 0, 3]))
        n = random.choice(c.ids)
        if random.random() < 0.5:
            c.campaign_now(n)
        else:
            c.reboot(n, random.randrange(3))
