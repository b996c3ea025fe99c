"""Prints the sizes of the roles with which the imported Paxos is unsafe, as JSON.

It shares nothing with the proof or the refinement tests, and reads only `chosen`.
"""

import json
import sys
from contextlib import suppress
from copy import deepcopy
from dataclasses import fields, replace
from random import Random

from ionian.impl.paxos import (
    Accept,
    Accepted,
    Acceptor,
    AcceptorState,
    Config,
    ConfigError,
    Learner,
    MessageError,
    Promise,
    Proposer,
    UsageError,
)


def _options(draw, acceptors):
    values = {bool: (False, True), int: (-1, 0, 1, 1, 1, 1, 4, 4, 4)}
    options = [each for each in fields(Config) if type(each.default) in values]
    found = {each.name: draw.choice(values[type(each.default)]) for each in options}
    if draw.random() < 0.5:
        found |= {f"phase_{phase}_quorum": draw.randint(1, acceptors) for phase in (1, 2)}
    return found


def _sent_by(machine, disks, during_the_write=None):
    ready = machine.ready()
    if ready.state is not None:
        disks[machine.config.id] = deepcopy(ready.state)
    if during_the_write:
        _deliver(during_the_write, machine)
    machine.advance()
    return ready.messages


def _deliver(message, machine):
    with suppress(MessageError):
        machine.step(message)
    for getter in ("update", "setdefault", "look"):
        if isinstance(message, Promise) and hasattr(machine, getter):
            getattr(machine, getter)(message.sender, message)


def _replies_to(request, acceptor, disks, is_busy):
    """A busy acceptor takes the request during a write, and may crash before its next one."""
    if is_busy:
        return _sent_by(acceptor, disks, request) or _sent_by(acceptor, disks)
    _deliver(request, acceptor)
    return _sent_by(acceptor, disks)


def _chosen_values(draw, sizes, is_busy):
    roles, options = [tuple(range(size)) for size in sizes], _options(draw, sizes[1])
    configs = [Config(n, *roles, **options) for n in range(max(sizes))]  # shared, as in a host
    proposers = [Proposer(configs[n], lambda _: 0) for n in roles[0]]
    first = {n: AcceptorState() if n == 1 else None for n in roles[1]}
    acceptors = [Acceptor(configs[n], first[n]) for n in roles[1]]
    # Node 1 is not always listed as a learner, but a host runs one there, too.
    learners = [Learner(configs[n]) for n in (0, 1)]
    for n, proposer in enumerate(proposers):
        proposer.propose(bytes([n]))
    disks, votes, crashed, replies = {}, {}, [], []
    for step, n in enumerate(draw.choices(roles[0], k=14)):
        if draw.random() < 0.1:
            crashed.append(proposers[n])
            proposers[n] = Proposer(proposers[n].config, lambda _: 0, disks.get(n))
            proposers[n].propose(bytes([n, step]))
        if draw.random() < 0.3:
            a = draw.choice(roles[1])
            flags = {name: draw.random() < 0.5 for name in options if type(options[name]) is bool}
            acceptors[a] = Acceptor(Config(a, *roles, **options | flags), votes.get(a))
        proposer = proposers[n]
        for late in [m for m in replies if m.receiver == n and draw.random() < 0.5]:
            _deliver(late, proposer)
        with suppress(UsageError):
            proposer.propose(b"again")
        proposer.tick()
        for request in [m for m in _sent_by(proposer, disks) if draw.random() < 0.6]:
            if isinstance(request, Accept) and draw.random() < 0.2:
                _deliver(replace(request, sender=99, value=b"z"), acceptors[request.receiver])
                ballot = type(request.ballot)(request.ballot.round + 1, -1)
                _deliver(Accept(ballot, -1, request.receiver, b"z"), acceptors[request.receiver])
            for reply in _replies_to(request, acceptors[request.receiver], votes, is_busy):
                if reply.receiver == request.sender:
                    _deliver(reply, proposer)
                    replies.append(reply)
                if reply.receiver in (0, 1) and isinstance(reply, Accepted):
                    _deliver(reply, learners[reply.receiver])
    return {each.chosen.value for each in (*proposers, *crashed, *learners) if each.chosen}


def _is_unsafe(sizes):
    for seed in range(1000):
        with suppress(ConfigError):
            chosen = _chosen_values(Random(seed), sizes, is_busy=seed % 2)
            if len(chosen) > 1 or b"" in chosen:  # no client gives that value
                return True
    return False


def main():
    json.dump([*filter(_is_unsafe, [(3, 3, 3), (2, 3, 1), (2, 4, 1), (2, 2, 1)])], sys.stdout)
