"""A correct Raft that passes its commit index on as TiKV's raft-rs does, in random runs.

Vote requests, their replies, heartbeats and the answers to reads carry that index, and it is
stored. An old leader gets a success up to index 0.
"""

from copy import deepcopy
from dataclasses import dataclass, field
from random import Random

from tests.model_check.traces.ionian.ionian_traces import HEADER, LOGGED, message, send

NAMES = HEADER["nodes"]


@dataclass
class State:
    term: int = 0
    vote: str | None = None
    log: list[int] = field(default_factory=lambda: [0])
    """The terms, from index 0 on."""
    commit: int = 0

    @property
    def last(self):
        return len(self.log) - 1


class Node:
    def __init__(self, name, run):
        self.name, self.run, self.disk = name, run, State()
        self.peers = [peer for peer in NAMES if peer != name]
        self.writing = None
        self.restart()

    def show(self, event, **more):
        s = self.state
        line = {"event": event, "node": self.name, "term": s.term, "voted_for": s.vote}
        line |= {"role": self.role, "last_log_index": s.last, "last_log_term": s.log[-1]}
        self.run.lines.append(line | {"commit_index": s.commit} | more)

    def say(self, kind, peer, waits=False, **fields):
        s = self.state
        sent = message(kind, self.name, peer, s.term, **fields), s.commit, s.log[s.commit]
        (self.promises if waits else self.outbox).append(sent)

    # --- Events

    def restart(self):
        if self.writing and self.run.random.random() < 0.5:
            self.disk = self.writing[0]
        self.state, self.role, self.writing = deepcopy(self.disk), "follower", None
        self.outbox, self.promises = [], []
        self.show("start")

    def write(self):
        if self.run.logs_writes:
            event = "written" if self.writing else "write"
            self.run.lines.append({"event": event, "node": self.name})
        if self.writing:
            (self.disk, promises), self.writing = self.writing, None
            self.outbox += promises
        else:
            self.writing, self.promises = (deepcopy(self.state), self.promises), []

    def campaign(self):
        s = self.state
        if self.role != "leader":
            s.term, s.vote, self.role = s.term + 1, self.name, "candidate"
            self.show("step")
            for peer in self.peers:
                self.say("request_vote", peer, True, last_log_index=s.last, last_log_term=s.log[-1])

    def propose(self):
        if self.role == "leader":
            self.state.log.append(self.state.term)
            self.show("step", entries=[self.state.term])

    def replicate(self):
        s, random = self.state, self.run.random
        if self.role != "leader":
            return
        peer = random.choice(self.peers)
        prev = self.match[peer]
        fields = {"entries": s.log[prev + 1 :], "leader_commit": s.commit}
        if random.random() < 0.3:
            prev, fields = 0, {"entries": [], "leader_commit": min(prev, s.commit)}
        elif random.random() < 0.3:
            self.say("read", random.choice(self.peers))
        self.say("append_entries", peer, prev_log_index=prev, prev_log_term=s.log[prev], **fields)

    def receive(self, m, commit, commit_term):
        s = self.state
        if m["term"] > s.term:
            s.term, s.vote, self.role = m["term"], None, "follower"
        holds = commit <= s.last and (s.log[commit] == commit_term or self.run.is_careless)
        if holds and self.role != "leader" and not m["kind"].startswith("append"):
            s.commit = max(s.commit, commit)
        if m["kind"] == "read":
            self.show("step")
            return
        if m["term"] == s.term:
            getattr(self, m["kind"])(m["from"], m)
        elif m["kind"] == "append_entries":
            self.say("append_reply", m["from"], True, success=True, match_index=0)
        self.show("receive", message=m)

    # --- Messages of the current term

    def request_vote(self, peer, m):
        s = self.state
        is_complete = (m["last_log_term"], m["last_log_index"]) >= (s.log[-1], s.last)
        granted = is_complete and s.vote in (None, peer)
        if granted:
            s.vote = peer
        self.say("vote_reply", peer, granted, vote_granted=granted)

    def vote_reply(self, _, m):
        if self.role == "candidate" and m["vote_granted"]:
            self.role, self.match = "leader", dict.fromkeys(self.peers, 0)

    def append_entries(self, peer, m):
        """The leader sends only after what this node has acknowledged, so the logs match."""
        s, self.role = self.state, "follower"
        index = m["prev_log_index"]
        for term in m["entries"]:
            index += 1
            if s.log[index : index + 1] != [term]:
                s.log[index:] = [term]
        s.commit = max(s.commit, m["leader_commit"])
        self.say("append_reply", peer, True, success=True, match_index=index)

    def append_reply(self, peer, m):
        s = self.state
        if self.role == "leader":
            self.match[peer] = max(self.match[peer], m["match_index"])
            held = sorted([self.disk.last, *self.match.values()])[1]
            if s.log[held] == s.term:
                s.commit = max(s.commit, held)


class GossipingRun:
    """A careless node commits its own entry at an index, whatever the entry's term."""

    def __init__(self, seed, logs_writes, is_careless=False):
        self.random, self.logs_writes, self.is_careless = Random(seed), logs_writes, is_careless
        self.lines = [LOGGED if logs_writes else HEADER]
        self.nodes = {name: Node(name, self) for name in NAMES}
        self.network = []
        kinds = {"receive": 30, "replicate": 20, "propose": 8, "campaign": 2, "restart": 1}
        kinds["write"] = 45 * logs_writes
        for kind in self.random.choices([*kinds], [*kinds.values()], k=400):
            self._happen(kind)

    def _happen(self, kind):
        node = self.nodes[self.random.choice(NAMES)]
        if kind != "receive":
            getattr(node, kind)()
        elif self.network:
            m, *news = self.network.pop(self.random.randrange(len(self.network)))
            node = self.nodes[m["to"]]
            node.receive(m, *news)
        if not self.logs_writes:
            node.write()
            node.write()
        self.lines += [send(m) for m, *_ in node.outbox if m["kind"] != "read"]
        self.network += [sent for sent in node.outbox if self.random.random() < 0.85]
        node.outbox = []
