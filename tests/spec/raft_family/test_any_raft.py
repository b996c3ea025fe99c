"""AnyRaft: what correct implementations do beyond Figure 2 breaks no property of Raft."""

import random
from collections import Counter
from dataclasses import replace

import pytest

from ionian.model_check.checking.check import check
from ionian.model_check.shared.given_steps.run import Run
from ionian.spec.abstract.replicated_log import Entry, Index, Term, Value
from ionian.spec.language import Scope, Window, action, require
from ionian.spec.raft import AppendEntries, AppendReply, Node, RequestVote, Role, VoteReply
from ionian.spec.raft_family.any_raft import AnyRaft
from ionian.type_hints import annotation_texts
from tests.model_check.violations import violations

A, B, C = map(Node, range(3))
X, Y = map(Value, range(2))


def test_one_node_down_to_a_depth() -> None:
    assert (
        check(
            AnyRaft(Scope(node=1, term=1, index=1, value=1)), engine="interpreter", max_depth=5
        ).verdict
        == "holds"
    )


@pytest.mark.long
def test_two_nodes_down_to_a_depth() -> None:
    found = check(AnyRaft(Scope(node=2, term=2, index=1, value=1)), max_depth=16)
    assert found.verdict == "holds"
    assert found.distinct_states > 1_000_000


PROGRESS = ("become_leader", "advance_commit", "send_any_entries", "handle_")
MESSAGES = {
    "RequestVote": "vote_requests",
    "VoteReply": "vote_replies",
    "AppendEntries": "append_requests",
    "AppendReply": "append_replies",
}


def _walk(protocol: type[AnyRaft], seed: int, taken: Counter[str]) -> bool:
    """Whether a random run of three nodes violates a property. It prefers progress: with equal
    chances for all steps, nothing is ever committed.
    """
    run, chance = Run(protocol(Scope(node=3, term=40, index=4, value=2))), random.Random(seed)
    written = {a.name: annotation_texts(getattr(protocol, a.name)) for a in run.protocol.ir.actions}
    kinds = {name: [each[p] for p in each if p != "return"] for name, each in written.items()}
    weights = [
        60
        if name.startswith(PROGRESS)
        else 10
        if name in ("client_request", "share_snapshot", "vote_for_itself")
        else 1
        for name in kinds
    ]
    for name in chance.choices(list(kinds), weights, k=4000):
        term = max(int(run.peek("current_term", n)) for n in (A, B, C))
        values = {
            "Node": [A, B, C],
            "Value": [X, Y],
            "Index": [*map(Index, range(5))],
            "Term": [Term(term)],
        }
        choices = [
            values.get(kind)
            or sorted((m for m in run.peek(MESSAGES[kind]) if int(m.term) >= term - 1), key=repr)
            for kind in kinds[name]
        ]
        mark = run.mark()
        if all(choices) and run.take(name, *map(chance.choice, choices)):
            taken[name] += 1
            if violations(run, mark):
                return True
    return False


class SharesItsWholeLog(AnyRaft, variant=True):
    @action
    def share_snapshot(self, n: Node, last: Index) -> None:
        """Node n sends a snapshot with entries that are not committed."""
        require(self.role[n] != Role.LEADER)
        require(last <= self.log[n].last)
        self.append_requests |= {
            AppendEntries(
                self.current_term[n], n, Index(0), Term(0), self.log[n].window(Index(0), last), last
            )
        }


@pytest.mark.long
def test_three_nodes_at_random() -> None:
    taken = Counter[str]()
    assert not any(_walk(AnyRaft, seed, taken) for seed in range(100))
    assert (
        min(taken[name] for name in ("share_snapshot", "stand_without_vote", "vote_for_itself"))
        > 100
    )
    assert any(_walk(SharesItsWholeLog, seed, taken) for seed in range(100))


def _elect(run: Run, leader: Node, voter: Node, term: int, last: int, last_term: int) -> None:
    assert run.take("timeout", leader)
    assert run.take(
        "handle_request_vote", voter, RequestVote(Term(term), leader, Index(last), Term(last_term))
    )
    assert run.take("handle_vote_reply", leader, VoteReply(Term(term), voter, leader, True))
    assert run.take("become_leader", leader)


def test_a_node_may_delete_an_entry_that_the_leader_lacks() -> None:
    """A leads term 1 and appends an entry that nobody else gets. B leads term 2 and has another
    entry there.
    """
    run = Run(AnyRaft(Scope(node=3, term=3, index=3, value=2)))
    _elect(run, A, C, 1, 0, 0)
    assert run.take("client_request", A, X)
    assert run.take("adopt_term", B, Term(1))
    _elect(run, B, C, 2, 0, 0)
    for _ in range(2):
        assert run.take("client_request", B, Y)
    assert run.take("send_any_entries", B, Index(1), Index(2), Index(0))
    request = AppendEntries(
        Term(2), B, Index(1), Term(2), Window(Index, 1, (Entry(Term(2), Y),)), Index(0)
    )
    mark = run.mark()
    assert run.take("handle_append_entries", A, request)
    assert run.take("drop_conflict", A, request)
    assert not run.peek("log", A)
    assert not violations(run, mark)
    assert not run.take("drop_conflict", B, request), "a leader deletes nothing"


def test_a_node_learns_of_a_commit_only_in_that_term_or_later() -> None:
    """A commits an entry of term 1 in term 2. C holds it, and is still in term 1."""
    run = Run(AnyRaft(Scope(node=3, term=3, index=3, value=2)))
    old, new = Entry(Term(1), X), Entry(Term(2), Y)
    _elect(run, A, B, 1, 0, 0)
    assert run.take("client_request", A, X)
    assert run.take("send_any_entries", A, Index(0), Index(1), Index(0))
    first = AppendEntries(Term(1), A, Index(0), Term(0), Window(Index, 0, (old,)), Index(0))
    assert run.take("handle_append_entries", C, first)
    assert run.take("abdicate", A)
    _elect(run, A, B, 2, 1, 1)
    assert run.take("client_request", A, Y)
    assert run.take("send_any_entries", A, Index(0), Index(2), Index(0))
    both = replace(first, term=Term(2), entries=Window(Index, 0, (old, new)))
    assert run.take("handle_append_entries", B, both)
    assert run.take("handle_append_reply", A, AppendReply(Term(2), B, True, Index(2)))
    assert run.take("advance_commit", A, Index(2))
    assert run.take("send_any_entries", A, Index(1), Index(1), Index(1))
    news = AppendEntries(Term(2), A, Index(1), Term(1), Window(Index, 1, ()), Index(1))
    assert not run.take("learn_commit", C, news)
    assert run.take("adopt_term", C, Term(2))
    mark = run.mark()
    assert run.take("learn_commit", C, news)
    assert run.peek("commit_index", C) == 1
    assert not violations(run, mark)
