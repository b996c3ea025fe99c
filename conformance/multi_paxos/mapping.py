"""What the checker of Multi-Paxos sees of a node, in terms of `multi_paxos.py`.

The spec has a variable for each of these:

- `max_bal`, `max_vote`: the acceptor's ballot, and its vote in each slot, on disk.
- `prepares`, `promises`, `accepts`, `accepteds`: the messages that ever left a node. A message for
  several slots is one message of the spec for each slot. A Promise covers the slots from
  `first_slot` on; for earlier slots the spec has promises too.
- `bound_to`, `bound_until`, `lease_grants`: the lease vote on disk, and those that ever left.

The spec has no Nack, Commit, Behind, Propose, LeaseRequest, and no reads by a quorum. `checker.py`
checks what they claim.
"""

from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple, Protocol

from ionian.conformance.oracles.checker import Cells, WrongEvent
from ionian.conformance.oracles.describe import describe_ballot
from ionian.conformance.paxos.translation import Translation
from ionian.impl import paxos
from ionian.impl.host.disk import MemoryDisk
from ionian.impl.multi_paxos import MemoryStorage, Ready, Vote, messages
from ionian.impl.multi_paxos import Run as RunOfSlots
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos import Prepare, Proposal
from ionian.spec.paxos_family.multi_paxos import Accept, Accepted, LeaseGrant, Promise, Time

type SpecMessage = Prepare | Promise | Accept | Accepted | LeaseGrant


class CheckedNode(Protocol):
    """All that the checker reads of a node, besides the messages that it sends.

    A refactor may change everything else.
    """

    id: int
    """The node's number."""
    config: Any
    """The node's Config: its timeouts, `check_quorum`, `lease_ticks` and `quorums`."""
    node: Any
    """Its public attributes, such as `role`, `leader` and `max_bal`. None if it is down."""
    max_clock_error: float
    """With leases: by how many ticks the time of an event may be wrong."""
    disk: MemoryDisk[MemoryStorage, Any]
    """The state on disk.

    The checker reads `storage.max_bal` and, with leases, `storage.lease_vote`.
    `storage.log.votes_from(slot)` gives the votes, each with its slot, ballot and command.
    """
    writing: Ready | None
    """The Ready that the node has handed out.

    The checker reads `committed`, `read_states`, and `votes` with the slots that are written.
    """
    applied_index: int
    """The last slot that the node's state machine has applied."""


class Origin(NamedTuple):
    """The state in which all nodes start. The spec has only the later ballots and slots."""

    max_bal: paxos.Ballot | None = None
    last_slot: int = 0
    """All slots up to here have chosen no-ops."""

    def slot(self, number: int) -> Slot:
        """The slot of the spec, which counts from 0."""
        return Slot(number - 1 - self.last_slot)


ZERO = Origin()
"""For nodes that start with empty disks."""


def stored(
    host: CheckedNode,
    a: Acceptor,
    translation: Translation,
    written: Sequence[RunOfSlots],
    origin: Origin = ZERO,
) -> Cells:
    """The ballot on disk, and the votes on disk in the slots of a write."""
    storage = host.disk.storage
    promised = None if storage.max_bal == origin.max_bal else storage.max_bal
    if origin.max_bal is not None and (storage.max_bal is None or storage.max_bal < origin.max_bal):
        ballot = describe_ballot(origin.max_bal)
        raise WrongEvent(f"n{host.id} forgets its promise of {ballot}", variable="max_bal")
    found: dict[tuple[str, tuple[Any, ...]], object] = {
        ("max_bal", (a,)): None if promised is None else translation.ballot(promised)
    }
    if host.config.lease_ticks:
        vote = storage.lease_vote
        found["bound_to", (a,)] = None if vote is None else translation.ballot(vote.ballot)
        found["bound_until", (a,)] = Time(0 if vote is None else vote.until)
    if written:
        first, last = min(r.first_slot for r in written), max(r.last_slot for r in written)
        votes = {v.slot: v for v in storage.log.votes_from(first) if v.slot <= last}
        found.update(
            {
                ("max_vote", (a, origin.slot(s))): proposal(votes.get(s), translation)
                for r in written
                for s in range(r.first_slot, r.last_slot + 1)
            }
        )
    return found


def proposal(v: Vote | None, translation: Translation) -> Proposal | None:
    """A vote, or none."""
    return None if v is None else translation.proposal(v.ballot, v.command)


def translate(
    m: messages.Message,
    translation: Translation,
    accept_in: Callable[[Ballot, Slot], Accept | None],
    slots: int,
    origin: Origin = ZERO,
) -> Iterator[tuple[str, SpecMessage]]:
    """The messages of the spec for a message, each with the variable that holds it.

    Args:
        m: the message.
        translation: the names of the spec.
        accept_in: what a ballot proposes for a slot. An Accepted does not repeat the command.
        slots: the number of slots in the spec.
        origin: where they begin.

    Raises:
        WrongEvent: an Accepted is for a slot in which its ballot proposes nothing.
    """
    slot = origin.slot
    # A pattern with fields would silently skip a message whose field was renamed.
    match m:
        case messages.Prepare():
            yield "prepares", Prepare(translation.ballot(m.ballot))
        case messages.Promise():
            a, b = translation.acceptor(m.sender), translation.ballot(m.ballot)
            found = {v.slot: v for v in m.votes}
            for s in range(m.first_slot, origin.last_slot + slots + 1):
                yield "promises", Promise(a, b, slot(s), proposal(found.get(s), translation))
        case messages.Accept():
            b = translation.ballot(m.ballot)
            for s, command in enumerate(m.commands, m.first_slot):
                yield "accepts", Accept(b, slot(s), translation.value(command))
        case messages.Accepted():
            a, b = translation.acceptor(m.sender), translation.ballot(m.ballot)
            for s in range(m.first_slot, m.last_slot + 1):
                if (accept := accept_in(b, slot(s))) is None:
                    wrong = f"n{m.sender} accepted slot {s} in ballot {describe_ballot(m.ballot)}"
                    raise WrongEvent(f"{wrong}, but this ballot proposes nothing there")
                yield "accepteds", Accepted(a, b, slot(s), accept.value)
        case messages.LeaseGrant():
            a, b = translation.acceptor(m.sender), translation.ballot(m.ballot)
            yield "lease_grants", LeaseGrant(a, b, Time(m.until))
