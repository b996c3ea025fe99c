"""Plays scripted runs of DeployedRaft, a few steps at a time."""

from ionian.model_check.shared.given_steps.run import Run
from ionian.spec.abstract.replicated_log import Index, Term, Value
from ionian.spec.language import Scope
from ionian.spec.raft import Node

A, B, C, D = map(Node, range(4))
X = Value(0)


class Play:
    """A run of four nodes with all switches on."""

    def __init__(self, spec, size=6, without=()):
        scope = Scope(node=4, term=size, index=size, value=1, members=1, reads=1, leases=1)
        self.run = Run(spec(scope, without=without))

    def take(self, action, *arguments):
        """Take a step, and return the message that it sends."""
        mark = self.run.mark()
        assert self.run.take(action, *arguments), self.run.refusal(action, *arguments)
        sent = (m for name, _, m in self.run.put(mark) if name.endswith(("requests", "replies")))
        return next(sent, None)

    def rule_against(self, action, *arguments):
        return self.run.refusal(action, *arguments).rule

    def last(self, n):
        return Index(len(self.run.peek("log", n)))

    def campaign(self, n, *voters):
        self.run.take(
            "adopt_term", n, Term(max(self.run.peek("current_term", p) for p in (A, B, C, D)))
        )
        request = self.take("timeout", n)
        for voter in voters:
            self.take("handle_vote_reply", n, self.take("handle_request_vote", voter, request))

    def elect(self, n, *voters):
        self.campaign(n, *voters)
        self.take("become_leader", n)

    def change(self, n, voters, joint=False):
        self.take("change_members", n, X, frozenset(voters), joint)

    def copy(self, n, *followers):
        for p in followers:
            self.take("choose_next_index", n, p, Index(int(self.run.peek("match_index", n, p)) + 1))
            request = self.take("append_entries", n, p, self.last(n))
            self.take("handle_append_reply", n, self.take("handle_append_entries", p, request))

    def commit(self, n, *followers):
        self.copy(n, *followers)
        while self.run.peek("commit_index", n) < self.last(n):
            self.take("advance_commit", n, self.last(n))

    def false_invariants(self):
        spec = self.run.protocol
        return [p.name for p in spec.ir.of_kind("invariant") if not spec.holds(p, self.run.state)]
