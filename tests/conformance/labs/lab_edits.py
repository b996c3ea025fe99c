"""Edits of the solutions: other correct styles, and the mistakes that students make."""

from ionian.conformance.labs.paxos_runs import LEARNS, MEANS_PROMISED, STEPS, cited
from ionian.conformance.labs.raft_reasons import STEPS_DOWN
from ionian.conformance.labs.raft_runs import APPLIES, COMMITS, ELECTS, KEEPS_ITS_LEADER
from ionian.conformance.own_raft.applied import IN_ORDER, ONLY_COMMITTED
from ionian.impl.paxos import Accept, Accepted, Prepare
from ionian.model_check.traces import raft_rules
from ionian.report.labs.rules import RAISES_NOTHING, REMEMBERS_ITS_BALLOT, REMEMBERS_ITS_VOTE
from ionian.spec.rules import paxos, raft
from tests.conformance.labs.lab_files import Mistake


def then(statement, more):
    return {statement: f"{statement}; {more}"}


WINS = "self.match_index = {peer: 0 for peer in self.peers}"
APPENDS = "self.log.append(Entry(self.current_term, command))"
BACKS_OFF = "max(1, self.next_index[sender] - 1)"
IS_RECENT = "(m.last_log_term, m.last_log_index) >= (self.term_at(last), last)"
SAVES = 'self.disk["state"] = self.current_term, self.voted_for, self.log'
RESTORES = 'self.current_term, self.voted_for, self.log = self.disk["state"]'
ONE_AT_A_TIME = {"self.log[prev:]": "self.log[prev : prev + 1]"}
NO_OP = then('self.role = "leader"', "self.on_command(None)")
ANY_TERM = {" and self.term_at(index) == self.current_term": ""}
ON_ALL_NODES = {
    "self.term_at(index) == self.current_term": (
        "(self.term_at(index) == self.current_term or copies >= len(self.nodes))"
    )
}
COMMITS_ITS_LOG = "self.commit_index = max(self.commit_index, min(m.leader_commit, len(self.log)))"
AT_ONCE = {
    **then(WINS, "self.on_heartbeat_timeout()"),
    **then(APPENDS, "self.on_heartbeat_timeout()"),
    **then(BACKS_OFF, "self.replicate(sender)"),
}

RAFT_STYLES = {
    "one entry at a time, with a no-op": ONE_AT_A_TIME | NO_OP,
    "sends at once, with a no-op": AT_ONCE | then(WINS, "self.on_command('no-op')"),
    "answers each reply": AT_ONCE | then("self.advance()", "self.replicate(sender)"),
    "fast back-off by a new field": {
        "match_index: int = 0": "match_index: int = 0\n    hint: int = 0",
        "AppendReply(m.term, False)": "AppendReply(m.term, False, -1, self.commit_index)",
        BACKS_OFF: "min(m.hint, len(self.log)) + 1",
    },
    "pipelines": {
        **then("self.send(peer, m)", "self.next_index[peer] += len(entries)"),
        "AppendReply(m.term, False)": "AppendReply(m.term, False, min(prev - 1, len(self.log)))",
        BACKS_OFF: "min(m.match_index, len(self.log)) + 1",
    },
    "ignores what it could refuse": {
        "self.send(sender, AppendReply(self.current_term, False))": "pass",
        "self.send(sender, VoteReply(": "if granted: self.send(sender, VoteReply(",
        "self.voted_for in (None, sender)": "self.voted_for is None",
    },
    "believes the latest reply, and commits at heartbeats": {
        "max(self.match_index[sender], m.match_index)": "m.match_index",
        "self.advance()": "pass",
        "self.replicate(peer)": "self.replicate(peer); self.advance()",
    },
    "deletes the conflict when it refuses": then(
        "self.send(sender, AppendReply(m.term, False))", "del self.log[prev - 1 :]; self.save()"
    ),
    "slow timers that each new term resets": {
        "randint(5, 10)": "randint(10, 20)",
        **then("self.current_term = term", "self.reset_election_timer()"),
    },
    "also sends empty heartbeats": then(
        "self.send(peer, m)",
        "self.send(peer, AppendEntries(m.term, prev, m.prev_log_term, (), m.leader_commit))",
    ),
    "commits what all nodes store": ON_ALL_NODES,
    "gives a free vote to its leader": {
        "  # yields": "; self.voted_for = self.voted_for or sender; self.save()"
    },
    "replaces its vote by its leader": {"  # yields": "; self.voted_for = sender; self.save()"},
    "commits its whole log if that ends in the leader's term": {
        **ONE_AT_A_TIME,
        **then("self.send(peer, m)", "self.next_index[peer] += len(entries)"),
        BACKS_OFF: "self.match_index[sender] + 1",
        "prev = m.prev_log_index": f"""if self.term_at(len(self.log)) == m.term:
            {COMMITS_ITS_LOG}
        prev = m.prev_log_index""",
    },
    "remembers the highest leader_commit": {
        **then("self.votes = set()", "self.heard = 0"),
        "if m.leader_commit > self.commit_index:": "if True:",
        "self.commit_index = min(m.leader_commit, last)": (
            "self.heard = max(self.heard, m.leader_commit); "
            "self.commit_index = max(self.commit_index, min(self.heard, last))"
        ),
    },
    "acknowledges its whole log if that ends in the leader's term": {
        "True, last)": "True, len(self.log) if self.term_at(len(self.log)) == m.term else last)"
    },
    "commits in apply_committed": {
        "self.advance()": "pass",
        "while self.last_": "if self.role == 'leader': self.advance()\n        while self.last_",
    },
    "entries of a dataclass, and roles of an Enum": {
        "class Entry(NamedTuple):": "@dataclass\nclass Entry:",
        "  # None is a no-op": "\n    index: int = 0  #",
        **{f'"{role}"': f"R.{role.upper()}" for role in ("follower", "candidate", "leader")},
        "import random": "import enum, random\nR = enum.Enum('R', 'FOLLOWER CANDIDATE LEADER')",
    },
    "saves after each handler": {
        "self.save()": "pass",
        "while self.last_": "self.save()\n        while self.last_",
    },
    "saves its state machine": {
        SAVES: f"{SAVES}; self.disk['applied'] = self.last_applied, self.applied",
        **then(RESTORES, "self.last_applied, self.applied = self.disk['applied']"),
    },
    "saves its commit index": {
        SAVES: f"{SAVES}; self.disk['commit'] = self.commit_index",
        **then(RESTORES, "self.commit_index = self.disk['commit']"),
    },
}

PICKS = "value = max(votes).value if votes else client_value"
VOTES = "votes = [p.highest_vote for p in self.promises.values() if p.highest_vote is not None]"
TALLIES = "value, voters = self.votes.setdefault(m.ballot, (m.value, set()))"
LOOP = """best = None
        for promise in self.promises.values():
            vote = promise.highest_vote
            if vote and (best is None or vote.ballot > best.ballot):
                best = vote"""

PAXOS_STYLES = {
    "repeats its answers": {
        "m.ballot > self.promised": "m.ballot >= self.promised",
        " or self.proposed is not None:": ":",
        "self.propose(client_value)": """if self.proposed is None:
                self.propose(client_value)
            else:
                self.send_accept(m.ballot, self.proposed)""",
        "max(votes)": "max(votes, key=lambda vote: vote.ballot)",
        "self.promises = {}": "self.promises.clear()",
        "round + 1": "round + 10",
        TALLIES: """if self.chosen is not None:
            return
        if m.ballot not in self.votes:
            self.votes[m.ballot] = (m.value, set())
        value, voters = self.votes[m.ballot]""",
    },
    "loops": {VOTES: LOOP, PICKS: "value = best.value if best else client_value"},
    "creates a field in a handler": {
        **then("self.promises = {}", "self.promisers = set()"),
        **then("self.promises[m.sender] = m", "self.promisers.add(m.sender)"),
        "is_quorum(self.promises)": "is_quorum(self.promisers)",
    },
    "tallies only the senders": {
        "from ionian": "from collections import defaultdict\nfrom ionian",
        "def on_accepted(": """def __init__(self):
        self.votes = defaultdict(set)

    def on_accepted(""",
        TALLIES: "value, voters = m.value, self.votes[m.ballot]",
    },
    "sorts": {"max(votes)": "sorted(votes, key=lambda vote: vote.ballot)[-1]"},
    "sorts in place, and tallies by proposals": {
        VOTES: f"{VOTES}; votes.sort(reverse=True)",
        "max(votes)": "votes[0]",
        TALLIES: "value = m.value; voters = self.votes.setdefault((m.ballot, value), set())",
    },
    "tallies in lists": {"(m.value, set())": "(m.value, [])", "voters.add": "voters.append"},
    "votes only in the promised ballot": {
        "self.promised is None or m.ballot >= self.promised": "m.ballot == self.promised"
    },
    "counts its ballots": {
        "def start_ballot(self):": """def __init__(self):
        self.attempts = 0

    def start_ballot(self):
        self.attempts += 1""",
    },
    "keeps the best vote": {
        **then("self.promises = {}", "self.best = []"),
        **then(
            "self.promises[m.sender] = m",
            "self.best = sorted(filter(None, [*self.best, m.highest_vote]))[-1:]",
        ),
        VOTES: "votes = self.best",
        "def propose(": "def __init__(self):\n        self.best = []\n\n    def propose(",
    },
}

_BY_STAGE = {
    "elections": {
        "votes twice": (raft.VOTE_ONCE, {" and self.voted_for in (None, sender)": ""}),
        "clears its vote at a heartbeat": (
            raft.VOTE_ONCE,
            {"  # yields": "; self.voted_for = None"},
        ),
        "keeps its vote in a new term": (
            raft_rules.VOTE_OF_TERM,
            {"self.voted_for = None  # of": "#"},
        ),
        "does not vote for itself": (
            raft_rules.CANDIDATE_VOTES,
            {"self.voted_for = self.name": "self.voted_for = None"},
        ),
        "takes half for a majority": (raft.MAJORITY_OF_VOTES, {"2 * count >": "2 * count >="}),
        "counts a vote twice": (
            raft.MAJORITY_OF_VOTES,
            {"= {self.name}": "= [self.name]", "votes.add": "votes.append"},
        ),
        "counts old votes": (
            raft.IGNORE_STALE_TERMS,
            {"m.term == self.current_term and m.vote": "m.vote"},
        ),
        "keeps the votes of its last election": (
            raft.MAJORITY_OF_VOTES,
            {"votes = {self.name}": "votes |= {self.name}"},
        ),
        "votes in an old term": (
            raft.IGNORE_STALE_TERMS,
            {"granted = m.term == self.current_term and": "granted ="},
        ),
        "adopts an earlier term": (raft_rules.TERM_RISES, {"if term > self": "if term != self"}),
        "does not step down": (STEPS_DOWN, {'self.role = "follower"  # steps': "#"}),
        "does not reset its timer": (
            KEEPS_ITS_LEADER,
            {"self.reset_election_timer()  # hears": "#"},
        ),
        "stays candidate": (KEEPS_ITS_LEADER, {'self.role = "follower"  # yields': ""}),
        "votes for a former leader": (
            raft.IGNORE_STALE_TERMS,
            {"  # stale": "; self.voted_for = sender"},
        ),
        "has a fixed timeout": (ELECTS, {"random.randint(5, 10)": "7"}),
    },
    "replication": {
        "compares only the lengths of logs": (
            raft.UP_TO_DATE,
            {IS_RECENT: "m.last_log_index >= last"},
        ),
        "compares only the last terms": (
            raft.UP_TO_DATE,
            {IS_RECENT: "m.last_log_term >= self.term_at(last)"},
        ),
        "demands a later and longer log": (
            ELECTS,
            {IS_RECENT: "m.last_log_term >= self.term_at(last) and m.last_log_index >= last"},
        ),
        "never backs off below an old match": (
            COMMITS,
            {
                "{peer: 0 for": "{peer: min(len(self.log), self.match_index.get(peer, 0)) for",
                BACKS_OFF: "max(self.match_index[sender] + 1, self.next_index[sender] - 1)",
            },
        ),
        "counts an old match": (
            raft.MAJORITY_OF_COPIES,
            {
                "{peer: 0 for": "{peer: self.match_index.get(peer, 0) for",
                "max(self.match_index[sender], m.match_index)": "m.match_index",
            },
        ),
        "counts an old match, and sends a no-op at once": (
            raft.MAJORITY_OF_COPIES,
            {
                WINS: "self.match_index = dict.fromkeys(self.peers, 0) | self.match_index; "
                "self.on_command(None); self.on_heartbeat_timeout()",
                "max(self.match_index[sender], m.match_index)": "m.match_index",
            },
        ),
        "commits its whole log after a batch of 16": (
            raft.CLAMP_COMMIT,
            {
                "self.log[prev:]": "self.log[prev : prev + 16]",
                "min(m.leader_commit, last)": "min(m.leader_commit, len(self.log))",
            },
        ),
        "commits while it rejects": (
            raft.CLAMP_COMMIT,
            then("self.send(sender, AppendReply(m.term, False))", COMMITS_ITS_LOG),
        ),
        "ignores prev_log_term": (
            raft.CONSISTENCY_CHECK,
            {" or self.term_at(prev) != m.prev_log_term": ""},
        ),
        "reads beyond its log": (RAISES_NOTHING, {"prev > len(self.log) or ": ""}),
        "always truncates": (
            raft_rules.ONLY_CONFLICTS_GO,
            {" and self.term_at(index) != entry.term": ""},
        ),
        "overwrites only the conflict": (
            raft.TRUNCATE,
            {"del self.log[index - 1 :]": "self.log[index - 1] = entry"},
        ),
        "acknowledges its whole log": (
            raft_rules.ACKNOWLEDGES_ITS_LOG,
            {"True, last)": "True, len(self.log))"},
        ),
        "does not clamp the commit index": (
            raft.CLAMP_COMMIT,
            ONE_AT_A_TIME | {"min(m.leader_commit, last)": "m.leader_commit"},
        ),
        "clamps the commit index to its whole log": (
            raft.CLAMP_COMMIT,
            {"min(m.leader_commit, last)": "min(m.leader_commit, len(self.log))"}
            | RAFT_STYLES["also sends empty heartbeats"],
        ),
        "commits beyond a short request": (
            raft.CLAMP_COMMIT,
            {"min(m.leader_commit, last)": "min(m.leader_commit, len(self.log))"} | ONE_AT_A_TIME,
        ),
        "commits all that it stores": (
            raft.CLAMP_COMMIT,
            {"min(m.leader_commit, last)": "max(self.commit_index, last)"},
        ),
        "lowers its commit index": (
            raft_rules.COMMIT_RISES,
            {"m.leader_commit > self.commit_index": "True"},
        ),
        "takes a reply for its whole log": (
            raft.MAJORITY_OF_COPIES,
            {"[sender], m.match_index)": "[sender], len(self.log))"},
        ),
        "counts old acknowledgements": (
            raft.IGNORE_STALE_TERMS,
            {
                " or m.term != self.current_term": "",
                "[sender], m.match_index)": "[sender], min(m.match_index, len(self.log)))",
            },
        ),
        "waits for all copies": (
            COMMITS,
            {"self.is_majority(copies)": "copies == len(self.nodes)"},
        ),
        "acknowledges each heartbeat": (
            COMMITS,
            {
                "prev = m.prev_log_index": """if not m.entries:
            return self.send(sender, AppendReply(m.term, True))
        prev = m.prev_log_index"""
            },
        ),
        "never backs off": (COMMITS, {BACKS_OFF: "self.next_index[sender]"}),
        "appends as a follower": (
            raft_rules.LOG_FROM_LEADER,
            {'if self.role == "leader":': "if self.current_term:"},
        ),
        "applies before the commit": (
            ONLY_COMMITTED,
            {"applied < self.commit_index": "applied < len(self.log)"},
        ),
        "applies only the last entry": (
            IN_ORDER,
            {"last_applied += 1": "last_applied = self.commit_index"},
        ),
        "applies one entry too few": (
            APPLIES,
            {"applied < self.commit_index": "applied < self.commit_index - 1"},
        ),
    },
    "crashes": {
        "does not save its vote": (raft.VOTES_SURVIVE, {"self.save()  # the vote": ""}),
        "does not save its candidacy": (raft.VOTES_SURVIVE, {"self.save()  # the candidacy": ""}),
        "does not save the leader's entries": (
            raft.VOTES_SURVIVE,
            {"self.save()  # the entries": ""},
        ),
        "does not save its own entries": (raft.VOTES_SURVIVE, {APPENDS: f"return {APPENDS}"}),
        "counts votes as a follower": (
            raft.MAJORITY_OF_VOTES,
            {'self.role == "candidate"': 'self.role != "leader"'},
        ),
        "restores its role": (
            raft_rules.STARTS_AS_FOLLOWER,
            {"self.voted_for, self.log": "self.voted_for, self.role, self.log"},
        ),
    },
    "figure-8": {
        "commits an old entry": (raft.COMMIT_OWN_TERM, ANY_TERM),
        "commits what all nodes but one store": (
            raft.COMMIT_OWN_TERM,
            ON_ALL_NODES | {"copies >= len(self.nodes)": "copies >= len(self.peers)"},
        ),
        "relies on its no-op": (raft.COMMIT_OWN_TERM, ANY_TERM | NO_OP | ONE_AT_A_TIME),
    },
    "acceptor": {
        "promises any ballot": (REMEMBERS_ITS_BALLOT, {"m.ballot > self.promised": "True"}),
        "breaks its promise": (paxos.KEEP_THE_PROMISE, {"m.ballot >= self.promised": "True"}),
        "compares only rounds": (
            paxos.KEEP_THE_PROMISE,
            {"m.ballot >= self.promised": "m.ballot.round >= self.promised.round"},
        ),
        "votes without a promise": (
            MEANS_PROMISED,
            {"self.promised = m.ballot  # votes": ""},
        ),
        "hides its vote": (
            paxos.REPORT_THE_VOTE,
            {"(m.ballot, self.accepted)": "(m.ballot, None)"},
        ),
        "keeps its first vote": (
            REMEMBERS_ITS_VOTE,
            {"self.accepted = ": "self.accepted = self.accepted or "},
        ),
        "refuses the promised ballot": (
            STEPS[Accepted],
            {"m.ballot >= self.promised": "m.ballot > self.promised"},
        ),
    },
    "proposer": {
        "proposes its own value": (paxos.ADOPT_THE_VALUE, {PICKS: "value = client_value"}),
        "adopts the last vote": (paxos.ADOPT_THE_VALUE, {"max(votes)": "votes[-1]"}),
        "adopts the highest value": (
            paxos.ADOPT_THE_VALUE,
            {"max(votes).value": "max(vote.value for vote in votes)"},
        ),
        "counts old promises": (paxos.QUORUM_OF_PROMISES, {"m.ballot != self.ballot or ": ""}),
        "keeps its promises": (paxos.QUORUM_OF_PROMISES, {"self.promises = {}": ""}),
        "picks again": (paxos.ONE_VALUE, {" or self.proposed is not None": ""}),
        "takes b'' for no value": (paxos.ONE_VALUE, {"self.proposed is not None": "self.proposed"}),
        "stays in phase 2": (STEPS[Accept], {"self.proposed = None": ""}),
        "reuses its ballot": (STEPS[Prepare], {"self.ballot.round + 1": "1"}),
    },
    "learner": {
        "believes one vote": (LEARNS, {"self.is_quorum(voters)": "voters"}),
        "adds up ballots": (
            LEARNS,
            {"(voters)": "(a for v, s in self.votes.values() if v == value for a in s)"},
        ),
        "forgets votes": (LEARNS, {"votes.setdefault": "votes.get"}),
    },
}
DETAILS = {
    "stays candidate": r"stayed candidate after n\d's AppendEntries",
    "demands a later and longer log": "refused n2, whose log was at least as up to date",
    "never backs off below an old match": r"with match_index\[n2\] = 1, but",
    "counts an old match": r"with match_index\[n\d\] = [1-9]",
    "acknowledges each heartbeat": "In on_append_entries, .* commit_index stayed 0",
    "always truncates": r"log must now be \[t\d",
    "proposes its own value": r"the highest ballot is b'\w?' in .* Rule: A proposer",
    "takes b'' for no value": "false in an `if`",
}
"""What the report on a mistake says besides its rule."""
MISTAKES = {
    name: Mistake(
        stage, cited(rule) if rule in paxos.RULES else getattr(rule, "cited", rule), edits
    )
    for stage, mistakes in _BY_STAGE.items()
    for name, (rule, edits) in mistakes.items()
}

SEARCHED_MISTAKES = {
    "never retries an election": Mistake(
        "elections",
        ELECTS,
        {"n_timeout(self):": "n_timeout(self):\n        if self.role == 'candidate': return"},
    ),
    "counts its rounds in a field that a crash resets": Mistake(
        "proposer",
        cited(paxos.ONE_VALUE),
        PAXOS_STYLES["counts its ballots"] | {"self.ballot.round + 1": "self.attempts"},
    ),
    "keeps a conflicting entry of a later term": Mistake(
        "replication", raft.TRUNCATE.cited, {"(index) != entry.term": "(index) < entry.term"}
    ),
    "commits its whole log, and backs off by terms": Mistake(
        "replication",
        raft.CLAMP_COMMIT.cited,
        {
            **ONE_AT_A_TIME,
            "min(m.leader_commit, last)": "min(m.leader_commit, len(self.log))",
            "(m.term, False)": "(m.term, False, self.term_at(min(prev - 1, len(self.log))))",
            BACKS_OFF: "1 + sum(e.term <= m.match_index for e in self.log[: max(0, old - 2)])",
            "if m.success:": "old = self.next_index[sender]\n        if m.success:",
        },
    ),
    "saves its log only if the length changes": Mistake(
        "crashes",
        raft.VOTES_SURVIVE.cited,
        {
            "self.save()  # the entries": (
                "if len(self.log) != len(self.disk['state'][2]): self.save()"
            )
        },
    ),
    "trusts a match from before its candidacy": Mistake(
        "replication",
        raft.CONSISTENCY_CHECK.cited,
        {
            **then("self.votes = set()", "self.matched = 0"),
            **then("self.current_term = term", "self.matched = 0"),
            **then("last = prev + len(m.entries)", "self.matched = max(self.matched, last)"),
            "or self.term_at(prev) !=": "or prev > self.matched and self.term_at(prev) !=",
        },
    ),
}
"""The search must find these alone."""
