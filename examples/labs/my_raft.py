"""The Raft lab. Replace each `...` with your code, from Figure 2 of the Raft paper.

    ionian lab grade my_raft.py elections      then: replication, crashes, figure-8

Each handler runs to its end before anything else happens. Messages may be lost, repeated, reordered
or very late. You may add methods, fields of the node, and fields of messages. Keep the given names.
"""

import random
from dataclasses import dataclass
from typing import NamedTuple


class Entry(NamedTuple):
    term: int
    command: str | None  # None is a no-op, which this lab does not need


# Each handler is told the sender, so the messages need no candidateId or leaderId.


@dataclass(frozen=True)
class RequestVote:
    term: int
    last_log_index: int
    last_log_term: int


@dataclass(frozen=True)
class VoteReply:
    term: int
    vote_granted: bool


@dataclass(frozen=True)
class AppendEntries:
    term: int
    prev_log_index: int
    prev_log_term: int
    entries: list[Entry]
    leader_commit: int


@dataclass(frozen=True)
class AppendReply:
    term: int
    success: bool
    # Figure 2 lacks this field, because the caller of an RPC knows what it has asked.
    # On success, it is prev_log_index + len(entries) of the request. Otherwise it is yours to use.
    match_index: int = 0


class Node:
    def __init__(self, name, nodes, disk):
        """Runs at the first start, and again after each crash."""
        self.name = name  # such as "n1"
        self.nodes = nodes  # the names of all 3 to 5 nodes
        self.peers = [n for n in nodes if n != name]
        self.disk = disk  # a dict that survives crashes; it stores a copy of what you assign

        self.current_term = 0
        self.voted_for = None  # a name
        self.log = []  # the paper counts from 1, so its entry i is self.log[i - 1]
        self.role = "follower"  # or "candidate", or "leader"
        self.commit_index = 0
        self.last_applied = 0
        self.applied = []  # the state machine: the commands that this node has applied
        self.votes = set()
        self.next_index = {}
        self.match_index = {}

        self.outbox = []
        self.reset_election_timer()

    # --- Given

    def send(self, to, message):
        """Send a message to a peer. It leaves when your handler has returned."""
        self.outbox.append((to, message))

    def reset_election_timer(self):
        """The grader counts these ticks down while the node does not lead."""
        self.election_timer = random.randint(5, 10)

    def term_at(self, index):
        """The term of the paper's entry `index`; 0 for index 0."""
        if not 0 <= index <= len(self.log):
            raise IndexError(f"there is no entry {index}; the log ends at {len(self.log)}")
        return self.log[index - 1].term if index else 0

    # --- Stage 1, elections. All logs stay empty, so each index in a message is 0.

    def on_election_timeout(self):
        """The election timer of a follower or a candidate has run out."""
        ...

    def on_request_vote(self, sender, m):
        """A RequestVote has arrived. Send a VoteReply."""
        ...

    def on_vote_reply(self, sender, m):
        """A VoteReply has arrived."""
        ...

    def on_heartbeat_timeout(self):
        """Runs at each tick while this node leads. Nothing else repeats a lost message."""
        ...

    def on_append_entries(self, sender, m):
        """An AppendEntries has arrived. Send an AppendReply."""
        ...

    def on_append_reply(self, sender, m):
        """An AppendReply has arrived.

        A rejection may be repeated, or answer a request of an earlier term although it carries the
        current one. So keep next_index from falling below 1.
        """
        ...

    # --- Stage 2, replication. Also extend the handlers above, including those for votes.

    def on_command(self, command):
        """A client's command has arrived. A node that does not lead ignores it."""
        ...

    def apply_committed(self):
        """Runs after each handler. Append the newly committed commands to `self.applied`."""
        ...

    # --- Stage 3, crashes

    def save(self):
        """Write the persistent state, as in `self.disk["key"] = value`. Only you call this."""
        ...

    def restore(self):
        """Read the persistent state. Runs after `__init__`, unless the disk is empty."""
        ...

    # --- Stage 4, figure-8, has no new handler. It checks which entries a leader may commit.
