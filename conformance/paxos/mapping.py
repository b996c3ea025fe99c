"""What the checker of Single-Decree Paxos sees of a node, in terms of `spec/paxos.py`.

The spec has a variable for each of these:

- `max_bal`, `max_vote`: the acceptor's state on disk. What it holds in memory does not count yet,
  because its replies wait for the write.
- `prepares`, `promises`, `accepts`, `accepteds`: the messages that ever left a node. Sender and
  receiver do not matter, because any node may receive a message of the spec. The spec has no Nack,
  which only makes a proposer retry sooner.
"""

from typing import Any, Protocol

from ionian.conformance.oracles.checker import Cells
from ionian.conformance.paxos.translation import Translation
from ionian.impl.host.disk import MemoryDisk
from ionian.impl.host.paxos_host import PaxosNode, PaxosStorage
from ionian.impl.paxos import messages
from ionian.spec.paxos import Accept, Accepted, Prepare, Promise

type SpecMessage = Prepare | Promise | Accept | Accepted


class CheckedNode(Protocol):
    """All that the checker reads of a node, besides the messages that it sends.

    A refactor may change everything else.
    """

    id: int
    """The node's number."""
    config: Any
    """The node's Config: its three roles, `quorums`, `phase_1_quorum` and `phase_2_quorum`."""
    disk: MemoryDisk[PaxosStorage, Any]
    """The state on disk: `storage.acceptor.max_bal` and `storage.acceptor.max_vote`."""
    node: PaxosNode | None
    """The running node: `chosen`, the value that it considers chosen, or None.

    `public_fields.py` also reads `state`, `phase`, `ballot` and `chosen` of its machines.
    The node itself is None while it is down.
    """


def stored(host: CheckedNode, translation: Translation) -> Cells:
    """The acceptor's state on disk."""
    state, a = host.disk.storage.acceptor, translation.acceptor(host.id)
    max_bal = None if state.max_bal is None else translation.ballot(state.max_bal)
    return {("max_bal", (a,)): max_bal, ("max_vote", (a,)): translation.vote(state.max_vote)}


def translate(m: messages.Message, translation: Translation) -> tuple[str, SpecMessage] | None:
    """The message of the spec and the variable that holds it; None for a Nack."""
    ballot = translation.ballot(m.ballot)
    # A pattern with fields would silently skip a message whose field was renamed.
    match m:
        case messages.Prepare():
            return "prepares", Prepare(ballot)
        case messages.Promise():
            vote = translation.vote(m.highest_vote)
            return "promises", Promise(translation.acceptor(m.sender), ballot, vote)
        case messages.Accept():
            return "accepts", Accept(ballot, translation.value(m.value))
        case messages.Accepted():
            value = translation.value(m.value)
            return "accepteds", Accepted(translation.acceptor(m.sender), ballot, value)
        case _:
            return None
