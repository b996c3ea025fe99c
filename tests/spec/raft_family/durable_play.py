"""Plays scripted runs of DurableRaft: for a rule, one that it prevents."""

from ionian.spec.abstract.replicated_log import Index, Value
from ionian.spec.language import Scope, Set, State, Step
from ionian.spec.quorums import weighted
from ionian.spec.raft import Node
from ionian.spec.raft_family.durable_raft import Echo, Moment, Probe, Round

A, B, C = map(Node, range(3))
NONE, ONE, TWO = map(Index, range(3))
SCOPE = Scope(node=3, term=3, index=2, value=2, round=2, reads=1)
SENDERS = {
    "vote_requests": "candidate",
    "vote_replies": "voter",
    "append_requests": "leader",
    "append_replies": "follower",
}


class Play:
    """Takes steps in CPython, and notes the invariants that a state violates."""

    def __init__(self, spec, without=(), alone=False, members=False, leases=False):
        """With `alone`, node A is a quorum by itself."""
        quorums = {"node": weighted((1, 0, 0))} if alone else None
        scope = SCOPE.replace(
            members=int(members), **({"leases": 1, "moment": 2} if leases else {})
        )
        self.spec = spec(scope, without=without, quorums=quorums)
        [self.state] = self.spec.initial_states()
        self.steps = []
        self.newest = {}
        self.violated = set()
        self.reached = set()

    def take(self, name, *arguments):
        """Take a step. Raises NotEnabled if the spec refuses it."""
        names = [parameter.name for parameter in self.spec.ir.action(name).parameters]
        step = Step(name, tuple(zip(names, arguments, strict=True)))
        after = self.spec.outcome(self.state, step)
        if not isinstance(after, State):
            raise after
        for messages, sender in SENDERS.items():
            for m in after[messages] - self.state[messages]:
                self.newest[messages, getattr(m, sender)] = m
        for stated in self.spec.ir.of_kind("invariant"):
            if not self.spec.holds(stated, after):
                self.violated.add(stated.name)
        for stated in self.spec.ir.of_kind("witness"):
            if self.spec.holds(stated, self.state if stated.on_step else after, after):
                self.reached.add(stated.name)
        self.steps.append((step, after))
        self.state = after

    def write(self, n):
        """Write a whole Ready."""
        self.take("begin_write", n)
        self.take("write_hard_state", n)
        self.take("write_log", n, self.state.log[n].last, self.state.snapshot_index[n])
        self.take("finish_write", n)

    def campaign(self, n, term):
        """Become candidate in a term, in memory."""
        while self.state.current_term[n] < term:
            self.take("timeout", n)

    def ask(self, n, voter):
        self.take("handle_request_vote", voter, self.newest["vote_requests", n])

    def win(self, n, voter):
        self.take("handle_vote_reply", n, self.newest["vote_replies", voter])
        self.take("become_leader", n)

    def elect(self, n, voter, term):
        """A whole election, with all writes."""
        self.campaign(n, term)
        self.write(n)
        self.ask(n, voter)
        self.write(voter)
        self.win(n, voter)

    def send(self, n, peer):
        """Bring the leader's entries into the memory of a peer."""
        self.take("append_entries", n, peer, self.state.log[n].last)
        self.take("handle_append_entries", peer, self.newest["append_requests", n])

    def commit(self, n, peer):
        """Count an acknowledgement, and commit the next entry."""
        self.take("handle_append_reply", n, self.newest["append_replies", peer])
        self.take("advance_commit", n, self.state.log[n].last)

    def append(self, n, peer, *writers):
        """Append an entry, and send it. Only some nodes write it."""
        self.take("client_request", n, Value(0))
        self.send(n, peer)
        for writer in writers:
            self.write(writer)

    def replicate(self, n, peer, term, *writers):
        self.elect(n, peer, term)
        self.append(n, peer, *writers)

    def change(self, n, *voters, joint=False):
        self.take("change_members", n, Value(0), Set(voters), joint)

    def commit_alone(self, n):
        """Write the leader's log, and commit its next entry without any other node."""
        self.write(n)
        self.take("advance_commit", n, self.state.log[n].last)

    def probe(self, n, peer, number):
        """Send a probe, and let a peer answer it."""
        term = self.state.current_term[n]
        self.take("send_probe", n, Round(number))
        self.take("answer_probe", peer, Probe(term, n, Round(number)))
        assert Echo(term, peer, Round(number)) in self.state.echoes

    def answer(self, n, *confirming):
        for p in confirming:
            self.take("confirm_read", n, p)
        self.take("answer_read", n)


PREVENTED = {}
"""For each rule: a run that it prevents, and the property that the run violates."""


def without(rule, violated):
    def note(run):
        PREVENTED[rule] = run, violated
        return run

    return note


@without("a vote waits for the write", "election_safety")
def early_vote(r):
    """B forgets its vote, and votes again."""
    r.campaign(A, 1)
    r.write(A)
    r.ask(A, B)
    r.win(A, B)
    r.take("restart", B)
    r.elect(C, B, 1)


@without("a write ends with the hard state on disk", "election_safety")
def vote_is_not_written(r):
    """B votes twice, because its write leaves the vote out."""
    r.campaign(A, 1)
    r.write(A)
    r.ask(A, B)
    r.take("begin_write", B)
    r.take("finish_write", B)
    r.win(A, B)
    r.take("restart", B)
    r.elect(C, B, 1)


@without("an acknowledgement waits for the write", "leader_completeness")
def early_acknowledgement(r):
    """B forgets a committed entry, and elects C."""
    r.replicate(A, B, 1, A)
    r.commit(A, B)
    r.take("restart", B)
    r.elect(C, B, 2)


@without("a write ends with the log on disk", "leader_completeness")
def entry_is_not_written(r):
    """B forgets a committed entry, because its write leaves the entry out."""
    r.replicate(A, B, 1, A)
    r.take("begin_write", B)
    r.take("finish_write", B)
    r.commit(A, B)
    r.take("restart", B)
    r.elect(C, B, 2)


@without("a write leaves unchanged entries alone", "leader_completeness")
def entry_is_written_again(r):
    """B forgets a committed entry, because a second write of the entry is torn."""
    r.replicate(A, B, 1, A, B)
    r.commit(A, B)
    r.take("begin_write", B)
    r.take("write_log", B, NONE, NONE)
    r.take("restart", B)
    r.elect(C, B, 2)


@without("a leader counts only its written copy", "leader_completeness")
def unwritten_copy(r):
    """A forgets the entry that it has committed, and elects C."""
    r.replicate(A, B, 1, B)
    r.commit(A, B)
    r.take("restart", A)
    r.elect(C, A, 2)


@without("a request for votes waits for the write", "leader_completeness")
def early_request(r):
    """C gets a vote for a log that it then loses. It campaigns in the same term again."""
    r.replicate(A, B, 1, A, B)
    r.commit(A, B)
    r.send(A, C)
    r.campaign(C, 2)
    r.ask(C, B)
    r.write(B)
    r.take("restart", C)
    r.campaign(C, 2)
    r.write(C)
    r.win(C, B)


@without("a leader's term is on disk", "log_matching")
def term_is_led_twice(r):
    """A is a quorum by itself here. It makes two entries with the same term and index."""
    for value in Value(0), Value(1):
        r.take("restart", A)
        r.campaign(A, 1)
        r.take("become_leader", A)
        r.take("client_request", A, value)
        r.send(A, B)


@without("the hard state is written first", "state_machine_safety")
def log_before_term(r):
    """C keeps a snapshot of term 2, but not the term. The leader of term 1 overwrites it."""
    r.replicate(A, B, 1)
    r.take("restart", A)
    r.take("restart", B)
    r.replicate(B, A, 2, A, B)
    r.commit(B, A)
    r.send(B, C)
    r.take("begin_write", C)
    r.take("write_log", C, ONE, ONE)
    r.take("restart", C)
    r.take("handle_append_entries", C, r.newest["append_requests", A])


@without("a snapshot is of entries handed out", "state_machine_safety")
def early_snapshot(r):
    """A treats an entry as committed, because its snapshot has it."""
    r.replicate(A, B, 1, A)
    r.take("write_log", A, ONE, ONE)
    r.take("restart", A)


def depose(r):
    """B commits a second entry in term 2. Then a read arrives at A, which knows only the first."""
    r.replicate(B, C, 2, B)
    r.take("choose_next_index", B, C, ONE)
    r.send(B, C)
    r.write(C)
    r.commit(B, C)
    r.take("advance_commit", B, TWO)
    r.take("begin_read", A, ONE)


@without("a read needs a majority", "no_stale_read")
def unconfirmed_read(r):
    """A deposed leader asks nobody."""
    r.replicate(A, B, 1, A, B)
    depose(r)
    r.answer(A, A)


@without("confirm no earlier term", "no_stale_read")
def echo_from_a_later_term(r):
    """C answers the probe of a leader that it has helped to depose."""
    r.replicate(A, B, 1, A, B)
    depose(r)
    r.probe(A, C, 1)
    r.answer(A, A, C)


@without("a read needs echoes of a later round", "no_stale_read")
def old_echo(r):
    """A counts an echo of its latest round, which C sent before the next election."""
    r.replicate(A, B, 1, A, B)
    r.probe(A, C, 1)
    depose(r)
    r.answer(A, A, C)


@without("read at the commit index or later", "no_stale_read")
def read_below_the_commit_index(r):
    """A has committed two entries, and reads at the first."""
    r.replicate(A, B, 1, A, B)
    r.commit(A, B)
    r.append(A, B, A, B)
    r.commit(A, B)
    r.take("begin_read", A, ONE)
    r.probe(A, B, 1)
    r.answer(A, A, B)


@without("read at an entry of the term", "no_stale_read")
def read_of_a_new_leader(r):
    """B does not yet know that its entry is committed."""
    r.replicate(A, B, 1, A, B)
    r.commit(A, B)
    r.elect(B, C, 2)
    r.take("begin_read", B, NONE)
    r.probe(B, C, 1)
    r.answer(B, B, C)


@without("a joint configuration needs both majorities", "leader_completeness")
def new_voters_decide_alone(r):
    """A makes itself the only voter. The old voters know nothing of it."""
    r.elect(A, B, 1)
    r.change(A, A, joint=True)
    r.commit_alone(A)
    r.elect(B, C, 2)


@without("one change at a time", "leader_completeness")
def joint_configuration_is_left_at_once(r):
    """The same, because A does not wait for the commit of the joint configuration."""
    r.elect(A, B, 1)
    r.change(A, A, joint=True)
    r.change(A, A)
    r.commit_alone(A)
    r.elect(B, C, 2)


def leave_all_others_out(r):
    r.send(A, B)
    r.write(A)
    r.write(B)
    r.commit(A, B)
    r.change(A, A)
    r.commit_alone(A)
    r.elect(B, C, 2)


@without("a simple change concerns one voter", "leader_completeness")
def two_voters_leave_in_one_entry(r):
    """B and C are still a majority of the voters that they know."""
    r.elect(A, B, 1)
    r.take("client_request", A, Value(0))
    leave_all_others_out(r)


@without("end the joint configuration first", "leader_completeness")
def joint_configuration_ends_elsewhere(r):
    """B and C are a quorum of the joint configuration, and A is one of its successor."""
    r.elect(A, B, 1)
    r.change(A, A, B, C, joint=True)
    leave_all_others_out(r)


@without("commit before a change", "leader_completeness")
def crash_takes_a_change_back(r):
    """A adds C, and loses that entry in a crash. Then it removes B, which elects C."""
    r.take("bootstrap", Set({A, B}))
    r.elect(A, B, 1)
    r.change(A, A, B, C)
    r.send(A, C)
    r.take("restart", A)
    r.elect(A, B, 2)
    r.change(A, A)
    r.commit_alone(A)
    r.elect(C, B, 3)


def depose_a_leader_with_a_lease(r):
    """A has a lease from moment 0. B wins the next term, and its entry is on a quorum."""
    r.replicate(A, B, 1, A, B)
    r.commit(A, B)
    r.send(A, C)
    r.take("begin_lease_wait", B)
    r.replicate(B, C, 2, B, C)


@without("wait for old leases", "no_stale_read")
def commit_during_a_lease(r):
    depose_a_leader_with_a_lease(r)
    r.commit(B, C)
    r.take("advance_commit", B, TWO)
    r.take("read_by_lease", A)


@without("read only within the lease", "no_stale_read")
def read_after_the_lease(r):
    depose_a_leader_with_a_lease(r)
    r.take("expire_lease", A, ONE)
    r.take("expire_lease", B, TWO)
    r.take("let_time_pass", Moment(1), Moment(1))
    r.commit(B, C)
    r.take("advance_commit", B, TWO)
    r.take("read_by_lease", A)


@without("a lease needs an entry of the term", "no_stale_read")
def lease_from_an_earlier_term(r):
    """B knows of the first commit, but not of the second."""
    r.elect(A, B, 1)
    for _ in range(2):
        r.append(A, B, A, B)
        r.commit(A, B)
    r.take("begin_lease_wait", B)
    r.elect(B, C, 2)
    r.take("read_by_lease", B)
