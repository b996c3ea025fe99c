"""A toy Raft: three nodes, a network that loses, repeats and reorders messages,
and disks that survive crashes.
"""

import json
import random

NAMES = ["a", "b", "c"]
FILE = open("toy.ndjson", "w", buffering=1)  # noqa: SIM115  # each line is flushed
NETWORK = []


def log_line(line):
    FILE.write(json.dumps(line) + "\n")


class Node:
    def __init__(self, name):
        # Term, vote and log are on the disk.
        self.name, self.term, self.voted_for, self.log = (
            name,
            0,
            None,
            [],
        )
        self.start()

    def start(self):
        self.role, self.commit, self.votes, self.next, self.match = "follower", 0, set(), {}, {}
        self.trace("start")

    def trace(self, event, message=None, entries=None):
        line = {"event": event, "node": self.name}
        line |= {"term": self.term, "voted_for": self.voted_for, "role": self.role}
        line |= {
            "last_log_index": len(self.log),
            "last_log_term": self.term_at(len(self.log)),
            "commit_index": self.commit,
        }
        if message:
            line["message"] = message
        if entries:
            line["entries"] = entries
        log_line(line)

    def send(self, kind, to, **fields):
        message = {"kind": kind, "from": self.name, "to": to, "term": self.term, **fields}
        log_line({"event": "send", "node": self.name, "message": message})
        NETWORK.append(message)

    def term_at(self, index):
        return self.log[index - 1][0] if index else 0

    def timeout(self):
        if self.role != "leader":
            self.term, self.voted_for, self.role, self.votes = (
                self.term + 1,
                self.name,
                "candidate",
                {self.name},
            )
            self.trace("step")
            for peer in NAMES:
                if peer != self.name:
                    self.send(
                        "request_vote",
                        peer,
                        last_log_index=len(self.log),
                        last_log_term=self.term_at(len(self.log)),
                    )

    def command(self, text):
        if self.role == "leader":
            self.log.append([self.term, text])
            self.trace("step", entries=[[self.term, text]])

    def replicate(self, peer):
        if self.role == "leader" and peer != self.name:
            prev = self.next[peer] - 1
            entries = self.log[prev : prev + 3]
            self.send(
                "append_entries",
                peer,
                prev_log_index=prev,
                prev_log_term=self.term_at(prev),
                entries=entries,
                leader_commit=self.commit,
            )

    def receive(self, message):
        if message["term"] > self.term:
            self.term, self.voted_for, self.role = message["term"], None, "follower"
        answer = getattr(self, message["kind"])(message)
        self.trace("receive", message)
        if answer:
            self.send(*answer[:2], **answer[2])

    def request_vote(self, m):
        complete = (m["last_log_term"], m["last_log_index"]) >= (
            self.term_at(len(self.log)),
            len(self.log),
        )
        granted = m["term"] == self.term and self.voted_for in (None, m["from"]) and complete
        if granted:
            self.voted_for = m["from"]
        return "vote_reply", m["from"], {"vote_granted": granted}

    def vote_reply(self, m):
        if self.role == "candidate" and m["term"] == self.term and m["vote_granted"]:
            self.votes.add(m["from"])
            if len(self.votes) > len(NAMES) / 2:
                self.role = "leader"
                self.next, self.match = (
                    dict.fromkeys(NAMES, len(self.log) + 1),
                    dict.fromkeys(NAMES, 0),
                )

    def append_entries(self, m):
        prev, entries = m["prev_log_index"], m["entries"]
        if m["term"] < self.term:
            return "append_reply", m["from"], {"success": False, "match_index": 0}
        self.role = "follower"
        if prev > len(self.log) or self.term_at(prev) != m["prev_log_term"]:
            return "append_reply", m["from"], {"success": False, "match_index": 0}
        for index, entry in enumerate(entries, prev + 1):
            if index > len(self.log) or self.term_at(index) != entry[0]:
                self.log[index - 1 :] = [entry]
        self.commit = max(self.commit, min(m["leader_commit"], prev + len(entries)))
        return "append_reply", m["from"], {"success": True, "match_index": prev + len(entries)}

    def append_reply(self, m):
        if self.role != "leader" or m["term"] < self.term:
            return
        peer = m["from"]
        if not m["success"]:
            self.next[peer] = max(self.next[peer] - 1, self.match[peer] + 1)
            return
        self.match[peer] = max(self.match[peer], m["match_index"])
        self.next[peer] = max(self.next[peer], self.match[peer] + 1)
        agreed = sorted([len(self.log), *(self.match[p] for p in NAMES if p != self.name)])[1]
        if agreed > self.commit and self.term_at(agreed) == self.term:
            self.commit = agreed


def main(seed=1, events=5000):
    chance = random.Random(seed)
    log_line({"format": "ionian", "version": 1, "nodes": NAMES})
    nodes = {name: Node(name) for name in NAMES}
    for number in range(events):
        node, event = nodes[chance.choice(NAMES)], chance.random()
        if event < 0.7 and NETWORK:
            message = NETWORK.pop(chance.randrange(len(NETWORK)))
            if chance.random() < 0.1:
                NETWORK.append(message)  # it will arrive again
            if chance.random() > 0.1:  # otherwise it is lost
                nodes[message["to"]].receive(message)
        elif event < 0.72:
            node.command(f"command {number}")
        elif event < 0.994:
            node.replicate(chance.choice(NAMES))
        elif event < 0.997:
            node.timeout()
        elif event > 0.998:
            node.start()  # a crash loses what is not on the disk
    FILE.close()


if __name__ == "__main__":
    main()
