"""Specs that meet all conditions, and need the right exits and deliveries to get no false alarm."""

import pytest

from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.search.rounds.applicability import structure_of
from ionian.model_check.explore.search.rounds.kernel import explore
from ionian.model_check.explore.search.rounds.planning import plan_for
from ionian.model_check.explore.search.rounds.sweep import Sweep
from ionian.spec.language import Scope
from ionian.spec.raft import Raft
from tests.model_check.explore.search.rounds.elections import ONE_LEADER, by_rounds, election
from tests.tiers import long_except

pytestmark = pytest.mark.slow

COUNT = "self.votes[n] |= {m.node}\n"
WINS_AT_ONCE = f"{COUNT}        if 2 * len(self.votes[n]) > len(Node): self.leads[n] = True\n"
FORMS = {
    "an action of its own": lambda text: text,
    "with the last vote": lambda text: text.replace(COUNT, WINS_AT_ONCE),
}


@pytest.mark.parametrize("form", FORMS)
def test_an_election_needs_no_history(form, load_spec):
    result = by_rounds(load_spec(FORMS[form](election(ONE_LEADER, nodes=5))).Election())
    assert (result.verdict, result.rounds, result.certified) == ("holds", True, True)
    assert result.distinct_states < 20


@pytest.mark.parametrize("form", long_except(["with the last vote"], FORMS))
def test_a_second_vote_is_still_found(form, load_spec):
    text = FORMS[form](election(ONE_LEADER, nodes=5, grants=2))
    result = by_rounds(load_spec(text).Election())
    assert (result.verdict, result.rounds) == ("violated", True)


def test_a_box_for_one_way_to_pay_keeps_the_payment(load_spec):
    structure = structure_of(load_spec(election(nodes=5, rounds=1)).Election(), Options())
    boxes = Boxes(Graph(Program(structure, plan_for(structure)), explore))
    assert not list(Sweep(boxes, Invariants(boxes), joined=()).violations(lambda: None))


def test_the_choice_of_a_value_notes_no_payment():
    structure = structure_of(Raft(Scope(node=2, term=1, index=1, value=2)), Options())
    boxes = Boxes(Graph(Program(structure, plan_for(structure)), explore))
    sweep = Sweep(boxes, Invariants(boxes), joined=("become_leader",))
    assert not list(sweep.violations(lambda: None))
    chosen = [x for x in sweep.visits if x.exit and x.exit.action == "client_request"]
    assert {x.box.payments == x.before.box.payments for x in chosen} == {True}


def test_the_last_round_begins_again_if_it_matters_there_who_has_paid(load_spec):
    safe = "all(self.round[n] == self.round[p] for n in Node for p in Node if self.leads[n])"
    result = by_rounds(load_spec(election(safe, nodes=2, rounds=1)).Election())
    assert (result.verdict, result.rounds, result.certified) == ("holds", True, True)


def test_a_message_that_no_exit_would_pay_for_is_not_owed(load_spec):
    text = election("all(self.note[n] <= self.last for n in Node)", records=1)
    text = text.replace("class Tell:", "class Tell:\n    node: Node").replace("{Tell(", "{Tell(n, ")
    result = by_rounds(load_spec(text).Election())
    assert (result.verdict, result.rounds, result.certified) == ("holds", True, True)
