"""Configurations, counting facts and switches in a small proof of a user."""

import pytest
import z3

from ionian.model_check.checking.check import check
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof_obligations.obligations import UNTOUCHED, Obligation
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.model_check.shared.running.switches import switches_off
from ionian.spec.language import Scope, ScopeError, SpecError

POLL = """
from ionian.spec.language import *

class Node(Sort): ...

@configuration
class Board:
    seats: Set[Node]

def carries(nodes: Set[Node], b: Board) -> bool:
    return is_majority(nodes, b.seats)

class Poll(Protocol):
    order = (Node,)
    counting_facts = ("overlap",)
    theorems = ("one_result",)
    minutes: Switch
    board: Board
    yes: Set[Node]
    no: Set[Node]
    noted: Map[Node, bool]

    def init(self) -> None:
        self.board = Board(Set(Node))
        self.yes = Set()
        self.no = Set()
        self.noted = Map.filled((Node,), False)

    @action
    def seat(self, seats: Set[Node]) -> None:
        self.board = Board(seats)

    @action
    def vote(self, n: Node, agrees: bool) -> None:
        require(n not in self.yes | self.no)
        if agrees:
            self.yes |= {n}
        else:
            self.no |= {n}
        if self.minutes:
            self.noted[n] = True

    @action
    def note(self, n: Node) -> None:
        require(self.minutes)
        self.noted[n] = True

    def overlap(self, b: Board, q: Set[Node], r: Set[Node]) -> bool:
        return not (carries(q, b) and carries(r, b)) or q & r != Set()

    @lemma("votes")
    def one_vote(self) -> bool:
        return self.yes & self.no == Set()

    @lemma("votes", uses=("one_vote", "overlap"))
    def one_result(self) -> bool:
        return not (carries(self.yes, self.board) and carries(self.no, self.board))

    @invariant
    def all_noted(self) -> bool:
        return not self.minutes or all(self.noted[n] for n in self.yes)
"""
MAJORITY = "is_majority(nodes, b.seats)"


def refuted(spec):
    check_provable(spec)
    prover = Prover(spec, frozenset(), Limits())
    return {
        obligation.lemma
        for obligation in prover.encoding.obligations
        for query in prover.encoding.queries(obligation)
        if prover.check(query, prover.everything(obligation), 1) != z3.unsat
    }


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "false"),
    [
        ("", "", set()),
        (MAJORITY, "3 * len(nodes & b.seats) > 2 * len(b.seats)", set()),
        (MAJORITY, "2 * len(nodes & b.seats) >= len(b.seats)", {"overlap"}),
        (MAJORITY, f"{MAJORITY} or len(nodes) > 40", {"overlap"}),
        (MAJORITY, f"{MAJORITY} and nodes <= b.seats", {"carries_is_monotone"}),
        (MAJORITY, "b.seats <= nodes", {"overlap"}),
        ("or q & r != Set()", "or q != Set()", {"one_result"}),
        ("self.yes | self.no)", "self.yes | self.no or self.minutes)", {"one_vote"}),
        ("self.yes | self.no)", "self.yes | self.no or not self.minutes)", {"one_vote"}),
        ("not self.minutes or all", "all", {"all_noted"}),
    ],
)
def test_a_change_opens_just_its_obligations(load_spec, old, new, false):
    assert refuted(load_spec(POLL.replace(old, new)).Poll) == false


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        (MAJORITY, "all(n in nodes for n in b.seats)", "cannot be proved by counting; use only"),
        ("or q & r != Set()", "or q == self.yes", "`overlap` cannot be proved by counting"),
        ("r: Set[Node])", "r: Set[Node], n: Node)", "must be configurations and sets of one sort"),
        ('= ("overlap",)', '= ("overlaps",)', "`counting_facts` must list methods"),
        ('uses=("one_vote"', 'uses=("one_vot"', "names `one_vot`, which is not a lemma"),
        ('uses=("one_vote", "overlap")', 'uses="one_vote"', "is not a tuple of names"),
        ("filled((Node,),", "filled(Node,", "`Node` is not a tuple of sorts"),
        (
            "    minutes: Switch",
            '    dropped_lemmas = ("all_noted",)\n    minutes: Switch',
            "only a lemma can be dropped",
        ),
    ],
)
def test_a_bug_is_refused(load_spec, old, new, message):
    with pytest.raises(SpecError, match=message):
        refuted(load_spec(POLL.replace(old, new)).Poll)


def test_a_dropped_lemma_is_not_assumed(load_spec):
    less = load_spec(POLL + '\nclass Less(Poll):\n    dropped_lemmas = ("one_vote",)\n').Less
    assert refuted(less) == {"one_result"}


def test_the_prover_tries_the_named_lemmas_first_and_skips_untouched_ones(load_spec):
    prover = Prover(load_spec(POLL).Poll, frozenset(), Limits())
    assert prover.discharge(Obligation("implied", "one_result")).support == (
        ("one_vote", "overlap"),
    )
    assert [q is UNTOUCHED for q in prover.encoding.queries(Obligation("seat", "one_vote"))] == [
        True
    ]
    assert not any(q is UNTOUCHED for q in prover.encoding.queries(Obligation("vote", "one_vote")))


def test_what_is_switched_off_is_not_in_a_search(load_spec):
    poll = load_spec(POLL).Poll
    off, on = poll(Scope(node=2, minutes=0)), poll(Scope(node=2, minutes=1))
    names = [
        {part.name for part in (*p.ir.variables, *p.ir.actions, *p.ir.properties)}
        for p in (off, on)
    ]
    assert names[1] - names[0] == {"noted", "note", "all_noted"}
    assert (off.scope, switches_off(off)[0].names, switches_off(on)) == (
        Scope(node=2),
        ("minutes",),
        (),
    )
    for engine in ("interpreter", "native"):
        assert [check(p, engine=engine).distinct_states for p in (off, on)] == [4 * 3**2, 4 * 4**2]
    with pytest.raises(
        ScopeError, match="`minutes` is a switch: write 1 for on or 0 for off, got 2"
    ):
        poll(Scope(node=2, minutes=2))
