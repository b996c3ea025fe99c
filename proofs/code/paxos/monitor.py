"""Evaluates the invariants in a real state of a cluster. The spec has its real messages.

The proof does not depend on this. It helps to write a clause: one that is false in a real run fails
here within seconds, and shows that the clause is wrong, not the code.
"""

from collections.abc import Mapping, Sequence
from functools import cache
from typing import Any

from ionian.conformance.paxos.mapping import translate
from ionian.impl.host import events
from ionian.impl.host.paxos_host import PaxosHost
from ionian.impl.paxos import Message, Prepare, Promise
from ionian.model_check.prove_code.proving.replays import complaint_of
from ionian.model_check.prove_code.spec.values import Members
from ionian.model_check.prove_code.values.choices import mapped
from ionian.model_check.prove_code.views.viewer import Viewer
from ionian.proofs.code.paxos.abstract import paxos_view
from ionian.proofs.code.paxos.fields import Fields
from ionian.proofs.code.paxos.invariant import ACCEPTOR, LEARNER, PROPOSER
from ionian.proofs.code.paxos.world import SymbolicTranslation, World, message, new_state

_view = cache(paxos_view)


def evaluate(hosts: Mapping[int, Any], history: Sequence[events.Event], me: int) -> str | None:
    """What is wrong with the invariants at a node; None if the proof does not cover the node."""
    node = hosts[me].node
    if node is None or hosts[me].config.quorums is not None or not _view().reads_real_states:
        return None

    @_view().in_use()
    def claim() -> None:
        config = hosts[me].config
        others = [n for n in hosts if n != me]
        spec = new_state(config.acceptors, [me, *others])
        shapes = Fields(config.proposers, config.acceptors)
        viewer = Viewer(config.acceptors)
        acceptor = viewer.check_real(node.acceptor, shapes.acceptor)
        proposer = viewer.check_real(node.proposer, shapes.proposer)
        learner = viewer.check_real(node.learner, shapes.learner)
        w = World(acceptor, spec, config, SymbolicTranslation(config.proposers))
        needed = config.phase_1_quorum or len(config.acceptors) // 2 + 1
        for name in ("prepares", "promises", "accepts", "accepteds"):
            spec.write(name, (), Members([]))
        made = [*_made(hosts[me], history), *acceptor._outbox, *proposer._outbox]
        translated = {translate(m, w.names) for m in made}
        for name, record in filter(None, translated):
            spec.read(name).known.append((True, record))
        spec.write("max_bal", (me,), mapped(acceptor.state.max_bal, w.names.ballot))
        spec.write("max_vote", (me,), w.names.vote(acceptor.state.max_vote))
        ACCEPTOR.claim(w)
        if me in config.proposers:  # no ballot belongs to any other node
            PROPOSER.claim(World(proposer, spec, config, w.names, proposer._value, needed))
        LEARNER.claim(World(learner, spec, config, w.names))

    return complaint_of(claim)


def _made(host: PaxosHost, history: Sequence[events.Event]) -> list[Message]:
    """All messages that have left a node, and those that wait for this one's write."""
    made = [m for event in history if type(event) is events.FinishWrite for m in event.messages]
    assert host.node is not None, "the node is up"
    made += [m for _, waiting in host.writing or () for m in waiting]
    state = host.node.acceptor.state
    own = [event for event in history if event.host == host.id]
    if any(type(event) is events.Crash for event in own):
        # A crash may have kept the last promise on the disk, and lost its message.
        heard = [event.message for event in own if type(event) is events.Deliver]
        asked = [m for m in heard if type(m) is Prepare and m.ballot == state.max_bal]
        made += [message(Promise, m.ballot, host.id, highest_vote=state.max_vote) for m in asked]
    return made
