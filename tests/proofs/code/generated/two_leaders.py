"""Prints whether the imported Raft elects two leaders in one term, as JSON.

It shares nothing with the proof or the refinement tests, and reads only roles and terms.
"""

import json
import sys
from contextlib import suppress
from dataclasses import fields
from random import Random

from ionian.impl.raft import Config, ConfigError, MemoryStorage, Raft, Role

IDS = (1, 2, 3)
NEW_OPTIONS = {"is_brief": (False, True), "margin": (0, 1)}


def _sent_by(node, storage):
    while node.has_ready():
        ready = node.ready()
        if ready.hard_state:
            storage.set_hard_state(ready.hard_state)
        if ready.entries:
            storage.append(ready.entries)
        yield from (*ready.messages, *ready.messages_after_write)
        node.advance()


def _has_two_leaders(draw):
    names = [each.name for each in fields(Config) if each.name in NEW_OPTIONS]
    options = {name: draw.choice(NEW_OPTIONS[name]) for name in names}
    options |= {"election_ticks": 2, "pre_vote": False, "check_quorum": False}
    disks = {n: MemoryStorage() for n in IDS}
    nodes = {n: Raft(Config(n, IDS, **options), disks[n], draw.randrange) for n in IDS}
    network, leaders = [], {}
    for _ in range(60):
        if network and draw.random() < 0.5:
            message = network.pop(draw.randrange(len(network)))
            nodes[n := message.receiver].step(message)
        else:
            nodes[n := draw.choice(IDS)].tick()
        network += _sent_by(nodes[n], disks[n])
        if nodes[n].role is Role.LEADER and leaders.setdefault(nodes[n].current_term, n) != n:
            return True
    return False


def _is_unsafe(seed):
    with suppress(ConfigError):
        return _has_two_leaders(Random(seed))
    return False


if __name__ == "__main__":
    json.dump(any(map(_is_unsafe, range(300))), sys.stdout)
