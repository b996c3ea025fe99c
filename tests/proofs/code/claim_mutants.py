"""For each claim of `proofs/code`: a wrong edit that only this claim keeps from being proved.

A row has a part of the claim's sentence, an obligation, its number of nodes, and an edit. In the
new text, `$` is the old one.
"""

from typing import NamedTuple

from ionian.model_check.prove_code.proving.obligations import ANY_SIZE as ANY


class Mutant(NamedTuple):
    claim: str
    call: str
    nodes: int
    module: str
    old: str
    new: str


READY, SENDS = "ready, not leading", "ready, leading"
ASKS, REPORTS = "out_of_turn, not leading", "report_snapshot, leading"
TELLS = "status, leading"
CHANGES = "change_members, leading, with changes"
_REPORTED = "    p = node.progress.get(follower)\n"
_ACKNOWLEDGES = "election_elapsed = 0\n    node.send_after_write(_acknowledgement("
_INDEX = "            return self.log.last_index\n        if self.leader"
_FORWARDS = "        self.send(Proposal(self.current_term, self.id, self.leader, list(commands)))\n"
_LATEST = "return self.log.configurations.latest"

_OF_READYS = [
    ("brings the log", "new_storage", 1, "storage", "Snapshot | None = None",
     "Snapshot | None = Snapshot(0, 0, b'')"),
    ("brings the term", "new_storage", 1, "storage", "= HardState()", "= HardState(1)"),
    ("hands out the committed", READY, 1, "core", "            committed,\n",
     "            committed if committed is None else membership.Entries(\n"
     "committed.first_index, committed.terms, [b''] * len(committed.terms)),\n"),
    ("members only after", READY, 1, "core", "            self.read_states,\n", "$self.members,\n"),
    ("members after its entries", READY, ANY, "membership", "at(committed.last_index)", "latest"),
    ("each in its own place", READY, 1, "core",
     "self.outbox,\n            self.outbox_after_write,", "self.outbox_after_write, self.outbox,"),
    ("soft state", READY, 1, "core", "SoftState(self.role,", "SoftState(LEADER,"),
    ("a write is in flight", READY, 1, "core", "self._writing = (",
     "if hard_state or log._terms or log.snapshot: $"),
    ("new and empty", READY, 1, "core", "self.read_states = []",
     "self.read_states = [reads.ReadState(b'', 0)]"),
    ("gets the state of the snapshot", READY, 2, "storage", "without_members(self.data)", "b''"),
    ("Only a Ready empties", REPORTS, 2, "replication", _REPORTED,
     "$    node.outbox, node.outbox_after_write = node.outbox_after_write, node.outbox\n"),
]  # fmt: skip
_OF_MESSAGES = [
    ("A RequestVote waits", "TimeoutNow, not leading", 2, "election", "send_after_write(request)",
     "send(request)"),
    ("A vote waits", "RequestVote, not leading", 2, "election",
     "send_after_write(VoteReply(node.current_term", "send(VoteReply(node.current_term"),
    ("An acknowledgement waits", "InstallSnapshot, leading", 2, "follower", _ACKNOWLEDGES,
     _ACKNOWLEDGES.replace("send_after_write", "send")),
    ("only the round of its request", "InstallSnapshot, leading", 2, "follower",
     "match_index, m.read_round", "$ + 1"),
    ("names its sender", "transfer_leadership, leading", 2, "transfer", "node.id, target)",
     "target, target)"),
    ("can send the same", "RequestVote, not leading", 2, "election",
     "VoteReply(node.current_term,", "VoteReply(node.current_term + 1,"),
    ("follow prev_log_index", SENDS, 2, "replication", "entries,\n            commit_index,",
     "Entries(1, entries.terms, entries.commands), commit_index,"),
    ("a term for each command", SENDS, 2, "replication", "entries,\n            commit_index,",
     "Entries(entries.first_index, entries.terms, entries.commands + [b'']), commit_index,"),
    ("A snapshot has the state", SENDS, 2, "replication", "p.id, snapshot,",
     "p.id, type(snapshot)(snapshot.last_index, snapshot.last_term, b''),"),
    ("rounds that it has begun", SENDS, 2, "replication", "            node.read_round,\n",
     "            node.read_round + 1,\n"),
    ("sends entries in a loop", "tick, leading", ANY, "replication",
     "p.append_due = True\n",
     "$        _send_append(node, p, node.log.last_index, node.log.last_term, NO_ENTRIES)\n"),
    ("handed out never", "propose, leading", 1, "log",
     "len(commands)\n        if self._run is None:", "len(commands)\n        if True:"),
]  # fmt: skip
_OF_CALLS = [
    ("follower forwards", "propose, not leading", 2, "core", "list(commands)))", "commands[:1]))"),
    ("belongs to its caller", "propose, not leading", 2, "core", "list(commands)))", "commands))"),
    ("forwards the commands once", "propose, not leading", 2, "core", _FORWARDS, "$$"),
    ("appends the commands", "Proposal, leading", 2, "core", "_append_as_leader(m.commands)",
     "_append_as_leader(m.commands[:1])"),
    ("without an index", "propose, leading", 1, "core", _INDEX,
     "            return self.send(Proposal(self.current_term, self.id, self.id, commands[:]))\n"
     "        if self.leader"),
    ("index of the last command", "propose, leading", 1, "core", _INDEX,
     _INDEX.replace("last_index", "last_index + 1")),
    ("has arrived", "ReadRequest, leading", 2, "reads",
     "_answer(node, requester, context, read_index)\n        return",
     "_answer(node, node.id, context, read_index)\n        return"),
    ("asks for a read", "ReadRequest, not leading", 2, "reads",
     "        _begin(node, m.sender, m.context)\n",
     "$    elif node.leader is not None: request_read(node, m.context)\n"),
    ("index of a read", "advance, leading", 2, "reads", "read_index)\n        done",
     "0)\n        done"),
    ("reserved context", "read, leading", 1, "core", "if context in removal.CONTEXTS:",
     "$ return\n        if False:"),
    ("refused call", "transfer_leadership, leading", 2, "transfer", "elapsed = 0\n",
     "$    raise NotLeader(None)\n"),
    ("out of turn", ASKS, 1, "core", 'raise UsageError("advance:', 'return ("'),
    ("may stop only", ASKS, ANY, "removal", " and _latest_is_confirmed(node)", ""),
    ("stays a member", ASKS, 1, "core", "return removal.is_member(self)", "return False"),
    ("are the first voters", ASKS, 2, "state", _LATEST, "return Members((self.id,))"),
    ("With the first members", ASKS, 1, "core", "        return state\n", "        return b''\n"),
    ("end with their columns", "entries", 1, "entries", "len(self.terms) - 1", "len(self.terms)"),
    ("yields each", "entries", 1, "entries", "Entry, self.terms,", "Entry, self.terms[1:],"),
    ("yields them in order", "entries", 1, "entries", "Entry, self.terms,",
     "Entry, reversed(self.terms),"),
    ("With floats", "rounding", 1, "lease", "+ self.wait", "+ 2**60 + self.wait - 2**60"),
]  # fmt: skip
_OF_THE_STORAGE = [
    ("being written", REPORTS, 2, "replication", _REPORTED,
     "$    node.log._storage.last_index()\n"),
    ("storage accepts", "compact, leading", 1, "storage", "if not self._first <= index",
     "if index == 7 or not self._first <= index"),
    ("`compact` returns", "compact, leading", 1, "storage", "return snapshot", "return stored"),
    ("returns what it holds", "start", 1, "storage", "return self._snapshot",
     "$ and Snapshot(self._snapshot.last_index, self._snapshot.last_term, b'')"),
    ("only for leases", "start", 1, "state", "self.read_lease = _lease(",
     "if clock is None and self.current_term: raise ConfigError('clock')\n        $"),
    ("from each storage", "start", 1, "state", "snapshot is None and storage", "storage"),
    ("starts with empty", "start", 1, "state", "list[ReadState] = []",
     "list[ReadState] = [ReadState(b'', 0)]"),
    ("starts without a notice", "start", ANY, "state", "removed_term = 0", "removed_term = 1"),
    ("finds each configuration", "start", ANY, "log", "first += len(page.terms)", "$ + 1"),
    ("has the node's role, term", TELLS, 1, "status", "=node.commit_index", "=log.last_index"),
    ("of each follower", TELLS, 2, "status", "=p.match_index", "=p.next_index"),
    ("at the last applied", TELLS, ANY, "status", ".at(node.handed_index)", ".latest"),
    ("returns a beginning", TELLS, 1, "core", "log.entries(first, l", "log.entries(last, l"),
]  # fmt: skip
_OF_CHANGES = [
    ("a number for each voter", "advance, leading, with changes", 2, "replication",
     "held[p.id] = p.match_index", "if p.active: $"),
    ("will replicate it", CHANGES, 2, "reads",
     "in waiting:\n        _begin(node, requester, context)",
     "$\n        node.to_replicate = False"),
    ("voters that the spec's step", CHANGES, 2, "membership", "Members(goal.voters, old_voters,",
     "Members(goal.voters, goal.voters,"),
    ("members that the caller has", CHANGES, 2, "membership", "tuple(sorted(learners))", "()"),
    ("Fixed members", CHANGES, 1, "membership", "if not node.config.dynamic_members:", "if False:"),
    ("and no command", CHANGES, 1, "membership", "[members.encode()]",
     "[members.encode() + members.encode()]"),
    ("an invalid id", CHANGES, 2, "membership", "0 < n < LIMIT", "0 <= n < LIMIT"),
    ("index of its entry", CHANGES, 1, "core", "return self.log.last_index\n\n", "return 0\n\n"),
    ("considers itself removed", "ReadReply, not leading", ANY, "removal", "m.read_index, m.term",
     "m.read_index, node.current_term"),
    ("told of its removal", "ReadRequest, not leading", ANY, "removal", "at(index).nodes",
     "at(index).voters"),
    ("leaves exactly if", ASKS, ANY, "removal", "_known(node) and not is_left_behind(node)",
     "_known(node)"),
    ("the members and the state", ASKS, ANY, "core", "at(index).encode()", "latest.encode()"),
    ("`members` is the latest", ASKS, ANY, "state", _LATEST,
     "latest = self.log.configurations.latest; return Members(latest.voters, latest.old_voters)"),
    ("`voters` and `quorum`", ASKS, ANY, "state", "return self.log.configurations.voters",
     "return Voters(self.config.voters)"),
    ("sorted by their indexes", REPORTS, ANY, "replication", _REPORTED,
     "$    node.log.configurations.voters = type(node.voters)(node.config.voters)\n"),
]  # fmt: skip
_OF_CONTRACTS = [
    ("A quorum is", "quorums, with changes", 2, "quorum", "return False", "pass"),
    ("A veto is", "quorums, with changes", 2, "quorum", "return True", "return False"),
    ("names a node twice", "quorums, with changes", 2, "quorum", " if n not in voters", ""),
    ("`Voters.nodes`", "quorums", ANY, "quorum", "voters + tuple(n", "voters or tuple(n"),
    ("`reached_by_quorum`", "quorums, with changes", 2, "quorum", "return min(", "return max("),
    ("is settled", "members", ANY, "members", " and not self.next_voters", ""),
    ("`Members.nodes`", "members", ANY, "members", "*self.old_voters, ", ""),
    ("`has_members`", "batches", ANY, "members", "match, commands)", "match, commands[1:])"),
    ("cannot encode", "encoding", ANY, "membership", "type(n) is not int",
     "not isinstance(n, int)"),
    ("reads its own data", "encoding", ANY, "storage", "members_in(self.data)", "None"),
    ("as they were written", "encoding", ANY, "members", "_ids(found[2])", "_ids(found[3])"),
    ("Other bytes", "encoding", ANY, "members", "return data if", "return data.strip() if"),
    ("answers by the last", "configurations", ANY, "configurations", "[:2]", "[:1]"),
    ("keeps exactly", "configurations", ANY, "configurations", "del self._members[:gone]", "pass"),
    ("refuses just", "configurations", ANY, "configurations", "if gone and ", "if "),
]  # fmt: skip
_OF_PAXOS = [
    ("the present state", "acceptor, ready", 1, "machine", "Ready(changed_state,", "Ready(None,"),
    ("takes the outbox", "acceptor, ready", 1, "machine", "state, self._outbox)",
     "state, [] if self._outbox else self._outbox)"),
    ("write is in flight", "acceptor, ready", 1, "machine", "return self._handed_over\n",
     "ready = self._handed_over; self.advance(); return ready\n"),
    ("one Ready at a time", "acceptor, ready", 1, "machine", "if self._handed_over is not None",
     "$ or self.ignored_messages"),
    ("empties the outbox", "acceptor, advance", 1, "machine", "        self._handed_over = None",
     "$\n        if self._outbox: self._outbox = []"),
    ("which state its disk", "acceptor, advance", 1, "machine", "= self._handed_over.state\n",
     "= self.state\n"),
    ("an empty outbox", "acceptor, restart", 1, "machine", "list[Message] = []",
     "list[Message] = [None]"),
    ("round from 1 on", "acceptor, Prepare", 1, "acceptor", "message.sender, max_bal)",
     "message.sender, Ballot(0, message.sender))"),
    ("names its sender", "acceptor, Prepare", 1, "acceptor", "Nack(message.ballot, self.config.id",
     "Nack(message.ballot, message.sender"),
    ("messages of its role", "acceptor, Accept", 1, "acceptor", "self._outbox += [",
     "if self.config.id not in self.config.acceptors: "
     "self._outbox.append(Accept(m.ballot, self.config.id, 1, b''))\n        $"),
    ("waits for the next Ready", "acceptor, Accept", 1, "acceptor", "self._outbox += [",
     "box = self._handed_over.messages if self._handed_over else self._outbox; box += ["),
    ("can send the same", "acceptor, Accept", 1, "acceptor", "n, m.value)", "n, b'')"),
    ("is idle until", "proposer, tick", 1, "proposer", "if self.phase in (Phase.IDLE,",
     "if self.phase is Phase.IDLE: return self._phase_1a()\n        $"),
    ("its client's value", "proposer, Promise", 1, "proposer", "else self._value", "else b''"),
    ("refused call", "proposer, propose", 1, "proposer", "is not Phase.IDLE:\n",
     "$            self._ask()\n"),
    ("more than half", "config", 2, "quorums", "> len(members)", ">= len(members) > 0"),
    ("has voted for", "learner, Accepted", 2, "learner", "if self.config.is_phase_2_quorum(",
     "if ("),
    ("have a common member", "config", 2, "config", "if q1 + q2 <= n", "if q1 + q2 < n"),
]  # fmt: skip
_OF_RAFT = _OF_READYS + _OF_MESSAGES + _OF_CALLS + _OF_THE_STORAGE + _OF_CHANGES + _OF_CONTRACTS
MUTANTS = {
    "raft": [Mutant(*row) for row in _OF_RAFT],
    "paxos": [Mutant(*row) for row in _OF_PAXOS],
}

_ABOUT_THE_SPEC = "No edit of the code can break it. It guards the proof against a changed spec."
WITHOUT_A_MUTANT = {
    "raft": {
        "Each step commits more entries": _ABOUT_THE_SPEC,
        "chooses a step": "Only a variant has this clause; `test_variants.py` tests its clauses.",
        "only empty commands": "It needs a variant; `test_values_of_variants.py` has one.",
        "where its state machine": "It needs a variant; `test_stand_ins.py` has one.",
        "asks whether it still leads": "The claim about the same request includes its term.",
        "releases the messages that wait": _ABOUT_THE_SPEC,
        "reads only the node's own log": _ABOUT_THE_SPEC,
        "The unused drift": "It is a theorem about real numbers, and runs no code.",
        "uses the latest configuration": "It is a lemma about the clauses, and runs no call.",
        "new entries are in its tail": "The clause on stable entries also catches such edits.",
        "has the leader's term": "The claim about the appended commands includes their term.",
        "only reads its storage": "A write also changes a constant, or breaks a clause.",
        "never replaces a later state": "It follows from the clause on `handed_index`.",
        "with leases needs a clock": "Such a node lacks its lease, or has another clock in it.",
        "No first voter is told": "With fixed members, a notice also answers no read.",
        "No read has the context": "`read` must refuse it, and no other call may ask for a read.",
        "Only a node in `members`": "The claim about leaving includes it.",
        "keeps its four groups": "It takes a change of the class, not of a function.",
        "keeps its voters in `_ids`": "It matters only to a new method that reads these fields.",
    },
    "paxos": {
        "keeps its list": "It needs a new shape; the generator's `keep_the_batch` adds one.",
        "only in its own ballots": "The spec has sent no such message either.",
        "the highest vote": "The guard of `phase_2a` also sees the arbitrary acceptor's vote.",
    },
}
"""The claims for which no such edit is known, each with the likely reason."""
