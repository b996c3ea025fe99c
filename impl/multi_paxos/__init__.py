"""A replicated log based on Multi-Paxos, as a sans-IO state machine.

Each member of the cluster has one `Node`.

Lamport, "Paxos Made Simple" (2001), section 3. Each slot of the log is an instance of Single-Decree
Paxos, and a ballot holds for all slots. A leader goes through phase 1 once, for all open slots
together. Then a command takes one round trip. Slots do not wait for earlier ones, and one message
can carry several. A new leader proposes again what may have been chosen, and no-ops in the gaps. A
follower that has fallen behind votes for the chosen commands in the ballot of the present leader.
There is no second way to learn them. A leader that hears no quorum steps down (`contact.py`), and
acceptors that hear a leader ignore candidates (`timer.py`). `progress.py` says when a proposal
seems lost, `repair.py` when it is repeated, `lagging.py` why a node that is far behind rarely
leads, and `report.py` how it gets its promises.

Any node can answer a read, after one round trip to its nearest quorum. The leader is not needed,
and no slot is used: a quorum of voters has a member in every other quorum. A read waits for the
last slot in which one of them has voted. So the leader proposes no-ops up to the last slot in which
any node has voted. With `Config.lease_ticks`, the leader answers its reads alone (`lease.py`).

The caller passes events to the node with `tick`, `step`, `propose`, `propose_batch` and `read`. The
node answers with a `Ready`: work for the caller, who confirms it with `advance`.

    while True:
        ...                                   # ticks, messages, proposals
        while node.has_ready():
            ready = node.ready()
            transport.send(ready.messages)
            storage.write(ready)              # max_bal, lease_vote, votes, commit_index
            disk.sync()
            transport.send(ready.messages_after_write)
            if ready.committed: machine.apply(ready.committed)
            node.advance()

The caller's contract has these requirements:

1. **Persist in order**: `max_bal`, `lease_vote`, `votes`, and then `commit_index`. A crash may then
   leave only a prefix of this sequence. A commit index without its votes, or a vote without its
   ballot, is a state that no node can be in.
2. **Persist before you send** `messages_after_write`. These are requests for promises, promises and
   votes. `commit_index` need not be synced: a node that loses it learns it again from the others.
3. **`messages` may leave at once**, in parallel with the write. A leader's own promise and votes
   count from `advance` on.
4. **Apply in order, each once**: `committed` goes to the state machine, after the write. Empty
   commands change nothing.
5. **One Ready at a time.** Call `advance` after the write, and before the next `ready`. In between,
   the node takes ticks, messages and proposals. Only one thread at a time may use a node.
6. **The network may do anything** but change a message: lose, delay, reorder, duplicate. One
   proposal is chosen at most once, unless you turn on `forward_proposals`: a forwarded proposal
   that arrives twice is proposed twice. Messages are values: do not change them, nor their lists.
7. **Tick** at regular intervals. An election takes 1 to 2 times `election_ticks` ticks. Safety does
   not depend on ticks.
8. **Restart** a node that crashed from its storage, and say how much its state machine has applied.
9. **Reads.** Answer a read of `read_states` from the state machine after it has applied
   `read_index`. If no answer comes within an election timeout, ask again. A context tells the
   reads of one node apart, so use each only once at that node, even across restarts. Other nodes
   may use the same one.
10. **Leases**, if they are on. Persist `lease_vote` after `max_bal`, before `messages_after_write`
    leave, and restore it at a restart. Each call of `clock` must return an interval that contains
    the true time of that call. A wrong clock can make reads stale, but never changes the log.
    If `clock` raises an error or returns no interval, the call fails and the node is unchanged.
    Stop all members before you turn leases on or off.

Malformed messages raise MessageError and change nothing. Messages of unknown senders are ignored
and counted (`ignored_messages`). The log is kept whole: there is no compaction.
"""

from ionian.impl.multi_paxos.config import Config
from ionian.impl.multi_paxos.errors import NotLeader, Overloaded, ProposalRefused
from ionian.impl.multi_paxos.lease import Interval, LeaseVote
from ionian.impl.multi_paxos.log import NOOP, Commands, Log, Run, Vote
from ionian.impl.multi_paxos.messages import (
    Accept,
    Accepted,
    Behind,
    Commit,
    LeaseGrant,
    LeaseRequest,
    Message,
    Nack,
    Prepare,
    Promise,
    Propose,
    VotedUpTo,
    WhatWasVoted,
)
from ionian.impl.multi_paxos.node import Node
from ionian.impl.multi_paxos.ready import MemoryStorage, ReadState, Ready, Role
from ionian.impl.paxos.ballot import Ballot
from ionian.impl.paxos.errors import ConfigError, MessageError, PaxosError, UsageError
from ionian.impl.paxos.quorums import QuorumSystem, explicit, majority, weighted

__all__ = [
    "NOOP",
    "Accept",
    "Accepted",
    "Ballot",
    "Behind",
    "Commands",
    "Commit",
    "Config",
    "ConfigError",
    "Interval",
    "LeaseGrant",
    "LeaseRequest",
    "LeaseVote",
    "Log",
    "MemoryStorage",
    "Message",
    "MessageError",
    "Nack",
    "Node",
    "NotLeader",
    "Overloaded",
    "PaxosError",
    "Prepare",
    "Promise",
    "ProposalRefused",
    "Propose",
    "QuorumSystem",
    "ReadState",
    "Ready",
    "Role",
    "Run",
    "UsageError",
    "Vote",
    "VotedUpTo",
    "WhatWasVoted",
    "explicit",
    "majority",
    "weighted",
]
