"""Evaluates the invariants in a real state of a cluster. The spec has its real messages.

The proof does not depend on this. It helps to write a clause: one that is false in a real run fails
here within seconds, and shows that the clause is wrong, not the code.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ionian.conformance.paxos.mapping import translate
from ionian.impl.host import events
from ionian.impl.host.paxos_host import PaxosHost
from ionian.impl.paxos import Message, Prepare, Promise
from ionian.model_check.symbolic.proving.replays import complaint_of
from ionian.model_check.symbolic.shapes.objects import check_listed
from ionian.model_check.symbolic.spec.values import Members
from ionian.model_check.symbolic.values.choices import mapped
from ionian.proofs.code.paxos.fields import Fields
from ionian.proofs.code.paxos.invariant import ACCEPTOR, LEARNER, PROPOSER
from ionian.proofs.code.paxos.world import SymbolicTranslation, World, new_state


def evaluate(hosts: Mapping[int, Any], history: Sequence[events.Event], me: int) -> str | None:
    """What is wrong with the invariants at a node; None if the proof does not cover the node."""
    node = hosts[me].node
    if node is None or hosts[me].config.quorums is not None:
        return None

    def claim() -> None:
        config, others = hosts[me].config, [n for n in hosts if n != me]
        spec = new_state(config.acceptors, [me, *others])
        shapes = Fields(config.proposers, config.acceptors)
        w = World(node.acceptor, spec, config, SymbolicTranslation(config.proposers))
        for name in ("prepares", "promises", "accepts", "accepteds"):
            spec.write(name, (), Members([]))
        translated = {translate(m, w.names) for m in _made(hosts[me], history)}
        for name, message in filter(None, translated):
            spec.read(name).known.append((True, message))
        spec.write("max_bal", (me,), mapped(node.acceptor.state.max_bal, w.names.ballot))
        spec.write("max_vote", (me,), w.names.vote(node.acceptor.state.max_vote))
        check_listed(node.acceptor, shapes.acceptor)
        check_listed(node.proposer, shapes.proposer)
        check_listed(node.learner, shapes.learner)
        ACCEPTOR.claim(w)
        PROPOSER.claim(World(node.proposer, spec, config, w.names, node.proposer._value))
        LEARNER.claim(World(node.learner, spec, config, w.names))

    return complaint_of(claim)


def _made(host: PaxosHost, history: Sequence[events.Event]) -> list[Message]:
    """All messages that have left a node, and those that wait at this one."""
    made = [m for event in history if type(event) is events.FinishWrite for m in event.messages]
    assert host.node is not None, "the node is up"
    for machine in (host.node.acceptor, host.node.proposer):
        made += machine._outbox
    made += [m for _, waiting in host.writing or () for m in waiting]
    state, own = host.node.acceptor.state, [event for event in history if event.host == host.id]
    if any(type(event) is events.Crash for event in own):
        # A crash may have kept the last promise on the disk, and lost its message.
        heard = [event.message for event in own if type(event) is events.Deliver]
        asked = [m for m in heard if type(m) is Prepare and m.ballot == state.max_bal]
        made += [Promise(m.ballot, host.id, m.sender, state.max_vote) for m in asked]
    return made
