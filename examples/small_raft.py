"""A whole Raft in 100 lines.

Test that it refines the spec: ionian refine impl examples/small_raft.py:Node.
"""

import random


class Node:
    def __init__(self, name, nodes, disk):
        self.name, self.disk = name, disk
        self.peers, self.majority = [n for n in nodes if n != name], len(nodes) // 2 + 1
        self.term, self.voted_for, self.log = disk.get("state", (0, None, []))
        self.role, self.commit_index = "follower", 0
        self.start_timer()

    # --- Event handlers. Each method returns the messages to send.

    def tick(self):
        self.timer -= 1
        if self.role == "leader":
            return [self.append_entries(peer) for peer in self.peers]
        return self.campaign() if self.timer <= 0 else []

    def propose(self, command):
        if self.role == "leader":
            self.log.append((self.term, command))
            self.count_copies()
            self.save()

    def receive(self, message):
        if message["term"] > self.term:
            self.term, self.voted_for, self.role = message["term"], None, "follower"
        answer = getattr(self, "on_" + message["kind"])(message["from"], message)
        self.save()
        return [answer] if answer else []

    # --- Elections

    def campaign(self):
        self.term, self.voted_for, self.role, self.votes = (
            self.term + 1,
            self.name,
            "candidate",
            {self.name},
        )
        self.start_timer()
        self.count_votes()
        self.save()
        last = len(self.log)
        return [
            self.message(
                "request_vote", peer, last_log_index=last, last_log_term=self.term_at(last)
            )
            for peer in self.peers
        ]

    def on_request_vote(self, candidate, m):
        last = len(self.log)
        up_to_date = (m["last_log_term"], m["last_log_index"]) >= (self.term_at(last), last)
        granted = m["term"] == self.term and self.voted_for in (None, candidate) and up_to_date
        if granted:
            self.voted_for = candidate
            self.start_timer()
        return self.message("vote_reply", candidate, vote_granted=granted)

    def on_vote_reply(self, voter, m):
        if self.role == "candidate" and m["term"] == self.term and m["vote_granted"]:
            self.votes.add(voter)
            self.count_votes()

    def count_votes(self):
        if len(self.votes) >= self.majority:
            self.role = "leader"
            self.next_index = dict.fromkeys(self.peers, len(self.log) + 1)
            self.match_index = dict.fromkeys(self.peers, 0)

    # --- Replication

    def append_entries(self, peer):
        prev = self.next_index[peer] - 1
        entries = self.log[prev : prev + 10]
        fields = {
            "prev_log_index": prev,
            "prev_log_term": self.term_at(prev),
            "entries": entries,
            "leader_commit": self.commit_index,
        }
        return self.message("append_entries", peer, **fields)

    def on_append_entries(self, leader, m):
        prev, entries = m["prev_log_index"], m["entries"]
        if m["term"] < self.term:
            return self.message("append_reply", leader, success=False, match_index=0)
        self.role = "follower"
        self.start_timer()
        if prev > len(self.log) or self.term_at(prev) != m["prev_log_term"]:
            return self.message("append_reply", leader, success=False, match_index=0)
        for index, entry in enumerate(entries, prev + 1):
            if index > len(self.log) or self.term_at(index) != entry[0]:
                self.log[index - 1 :] = [entry]
        self.commit_index = max(self.commit_index, min(m["leader_commit"], prev + len(entries)))
        return self.message("append_reply", leader, success=True, match_index=prev + len(entries))

    def on_append_reply(self, peer, m):
        if self.role == "leader" and m["term"] == self.term:
            if m["success"]:
                self.match_index[peer] = max(self.match_index[peer], m["match_index"])
                self.next_index[peer] = self.match_index[peer] + 1
                self.count_copies()
            else:
                self.next_index[peer] = max(self.next_index[peer] - 1, self.match_index[peer] + 1)

    def count_copies(self):
        copies = sorted([len(self.log), *self.match_index.values()], reverse=True)
        agreed = copies[self.majority - 1]
        if agreed > self.commit_index and self.term_at(agreed) == self.term:
            self.commit_index = agreed

    # --- Helpers

    def start_timer(self):
        self.timer = random.randint(5, 10)

    def save(self):
        self.disk["state"] = self.term, self.voted_for, self.log

    def term_at(self, index):
        return self.log[index - 1][0] if index else 0

    def message(self, kind, to, **fields):
        return {"kind": kind, "from": self.name, "to": to, "term": self.term, **fields}
