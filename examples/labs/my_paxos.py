"""The Paxos lab. Replace each `...` with your code, from section 2 of "Paxos Made Simple".

    ionian lab grade my_paxos.py acceptor      then: proposer, learner, proof

Each handler runs to its end before anything else happens. Messages may be lost, repeated, reordered
or very late. To refuse a request, send nothing.

The grader creates the fields that each class lists, and writes the persistent ones to disk before
your messages leave. The proof relies on their types and meanings. You may add methods, and fields,
which a crash resets. For the proof, create those in an `__init__(self)`.

A `Ballot(round, proposer)` is the paper's proposal number. Ballots compare with `<` and `==`.
A vote is an accepted `Proposal(ballot, value)`. A value is any bytes, even b"".
"""

from ionian.impl.paxos import Ballot, Promise, Proposal


class Acceptor:
    """Stage 1."""

    promised: Ballot | None
    """The highest ballot in which it has promised or voted; at first None. Persistent."""
    accepted: Proposal | None
    """Its vote in the highest ballot; at first None. Persistent."""

    def on_prepare(self, m):
        """Phase 1b: a proposer asks for a promise in `m.ballot`."""
        ...

    def on_accept(self, m):
        """Phase 2b: a proposer asks for a vote for `m.value` in `m.ballot`.

        Unlike in the paper's text, a vote also raises `promised` to its ballot.
        """
        ...

    # --- Given

    def send_promise(self, ballot, highest_vote):
        """From `on_prepare`, to the proposer. `highest_vote` is a Proposal or None."""
        self.promises_to_send.append((ballot, highest_vote))

    def send_accepted(self, ballot, value):
        """From `on_accept`, to all learners."""
        self.votes_to_send.append((ballot, value))


class Proposer:
    """Stage 2."""

    id: int
    """The number of this node."""
    ballot: Ballot
    """Its latest ballot; at first Ballot(0, id), which must not be used. Persistent."""
    promises: dict[int, Promise]
    """The messages that have promised this ballot, by their senders."""
    proposed: bytes | None
    """The value that it has proposed in this ballot. It is None exactly during phase 1."""

    def start_ballot(self):
        """Phase 1a. Runs when a client has sent a value, and again at each timeout."""
        ...

    def on_promise(self, m, client_value):
        """Phase 2a: `m.sender` has promised `m.ballot`. `m.highest_vote` is a Proposal or None.

        It never runs before `start_ballot`, which also comes first after each crash.
        """
        ...

    # --- Given

    def is_quorum(self, senders):
        """Whether these acceptors are a majority. Pass a set, or a dict with them as keys."""
        return self.config.is_phase_1_quorum(set(senders))

    def send_prepare(self, ballot):
        """From `start_ballot`, to all acceptors."""
        self.prepares_to_send.append(ballot)

    def send_accept(self, ballot, value):
        """From `on_promise`, to all acceptors."""
        self.accepts_to_send.append((ballot, value))


class Learner:
    """Stage 3."""

    votes: dict[Ballot, tuple[bytes, set[int]]]
    """For each ballot that it has heard of: the value, and the acceptors that have voted."""
    chosen: Proposal | None
    """The chosen value, with a ballot that has chosen it; None until the learner knows it."""

    def on_accepted(self, m):
        """`m.sender` has voted for `m.value` in `m.ballot`."""
        ...

    # --- Given

    def is_quorum(self, senders):
        """Whether this set of acceptors is a majority."""
        return self.config.is_phase_2_quorum(set(senders))
