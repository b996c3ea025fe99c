"""Stuck: a leader treats a refusal in its own term like a lost reply, and sends the same again.

A new leader has an entry that one follower lacks, and the other follower stops. The leader never
goes back to that entry, so the follower refuses every request.
"""

from ionian import action, require
from ionian.spec.raft import AppendReply, Node, Raft


class IgnoresRefusals(Raft, variant=True):
    @action
    def handle_append_reply(self, n: Node, m: AppendReply) -> None:
        require(m in self.append_replies)
        require(m.success or m.term > self.current_term[n])
        super().handle_append_reply(n, m)
