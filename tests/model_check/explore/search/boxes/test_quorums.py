"""A guard that counts replies keeps its set of messages, and the boxes."""

import pytest

from ionian import check
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.monotonicity import demand_monotone
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.prepare.normal_form.steps import searched
from ionian.model_check.explore.prepare.reduction.messages import message_sets
from ionian.model_check.explore.search.boxes.abstraction_choice import relaxation_choices
from ionian.model_check.explore.search.boxes.applicability import locality_of
from tests.model_check.explore.search.boxes.random_clusters import Truth, box_search, mismatch

SPEC = """
from ionian import *
class Node(Sort): pass
class Term(Ordered): pass

@record
class Vote:
    sender: Node
    to: Node
    term: Term

class Election(Protocol):
    default_scope = Scope(node=3, term=1)
    choice: dict[Node, Node | None]
    leads: dict[Node, bool]
    votes: set[Vote]

    def init(self) -> None:
        self.choice = {n: None for n in Node}
        self.leads = {n: False for n in Node}
        self.votes = set()

    def is_enough(self, some: set[Node]) -> bool:
        size = len(some)
        return size > len(Node) - size

    def supporters(self, n: Node) -> int:
        some = {m.sender for m in self.votes if m.to == n}
        return len(some)

    @action
    def vote(self, n: Node, to: Node) -> None:
        require(self.choice[n] is None, rule="vote once")
        self.choice[n] = to
        self.votes.add(Vote(n, to, 0))

    @action
    def win(self, n: Node) -> None:
        require(self.choice[n] == n)
        senders = {m.sender for m in self.votes if m.to == n}
        replies = [m for m in self.votes if m.to == n]
        count = len(senders)
        require(GUARD)
        self.leads[n] = True

    @invariant
    def one_leader(self) -> bool:
        return all(a == b for a in Node for b in Node if self.leads[a] and self.leads[b])
"""
RISING = [
    "2 * len(senders | {n}) > len(Node)",
    "count > len(Node) // 2",
    "len(replies) >= 2",
    "sum(m.to == n for m in self.votes) * 2 > len(Node)",
    "sum(Vote(k, n, 0) in self.votes for k in Node) // 2 >= 1",
    "len(set(Node) - senders) < 2",
    "not count + 1 <= 2",
    "self.is_enough(senders)",
    "is_quorum(senders, Node)",
    "is_majority(senders, set(Node))",
    "any(q <= senders for q in quorums(Node))",
    "all(Vote(k, n, 0) in self.votes for k in Node)",
    "senders == set(Node)",
    "count == len(Node)",
    "self.supporters(n) == len(Node)",
]
NOT_RISING = [
    "count == 2",
    "2 * count < len(Node)",
    "count % 2 > 0",
    "-1 * count > -2",
    "len(senders ^ {n}) > 0",
    "senders != set(Node)",
    "len(self.votes) == len(Node)",
    "is_majority({n}, senders)",
    "self.is_enough(set(Node) - senders)",
]
OPTIONS = Options(eager=True, cover=True, boxes=True)


def counting(guard):
    return SPEC.replace("GUARD", guard)


@pytest.mark.parametrize("guard", RISING)
def test_a_guard_that_more_votes_keep_true_allows_boxes(guard, load_spec):
    protocol = load_spec(counting(guard)).Election()
    demand_monotone(Claim(protocol, (), ()), frozenset({"votes"}))
    locality = locality_of(searched(protocol, OPTIONS), OPTIONS)
    assert locality.sent == {"votes"}
    assert [owned.needs_several for owned in locality.actions] == [False, True]


@pytest.mark.parametrize("guard", NOT_RISING)
def test_any_other_guard_keeps_the_votes_in_the_state(guard, load_spec):
    protocol = load_spec(counting(guard)).Election()
    assert not message_sets(searched(protocol, OPTIONS), OPTIONS)
    with pytest.raises(Rejected, match="more messages may disable or change `win`"):
        demand_monotone(Claim(protocol, (), ()), frozenset({"votes"}))


@pytest.mark.slow
@pytest.mark.parametrize("terms", [1, 600], ids=["as bits", "as words"])
def test_exact_and_relaxed_boxes_agree_with_cpython(terms, load_spec):
    spec = load_spec(counting(RISING[0]).replace("term=1", f"term={terms}")).Election
    for without in ((), ("vote once",)):
        truth = Truth(spec(without=without), 5000)
        found = box_search(searched(spec(without=without), OPTIONS), symmetry=True)
        assert (truth.is_known, truth.is_violated) == (True, bool(without))
        assert not mismatch(found, truth)
        assert not mismatch(found, truth, list(relaxation_choices(found.engine.program)))


@pytest.mark.slow
def test_check_uses_boxes_without_a_warning(load_spec):
    found = check(load_spec(counting(RISING[0])).Election(), boxes=True, symmetry=True)
    assert (found.verdict, found.boxes, list(found.warnings)) == ("holds", True, [])
    assert found.certified
    assert found.fallbacks == ()
