"""The paths cover rare ids, huge numbers, and values that are one object only in some runs."""

import pytest

from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.shapes.kinds import FLOAT, NUMBER
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import Undecided
from tests.proofs.code.editing import Edit, doubts_for_any_size, edited, prove_calls

pytestmark = [pytest.mark.inside, pytest.mark.slow]


@pytest.fixture
def load():
    with running(next(Search(30, "").paths())):
        yield FLOAT.any("load")


def test_a_learner_need_not_be_listed():
    test = "self.config.is_phase_2_quorum(voters | {message.sender})"
    wrong = f"{test} or self.config.id not in self.config.learners"
    with edited(Edit("paxos.learner", test, wrong)):
        assert doubts_for_any_size("paxos", "learner, Accepted")
        assert prove_calls("paxos", "learner, Accepted", nodes=2).refuted


def test_the_other_of_two_proposers_may_have_the_highest_id():
    test, ids = "message.ballot < max_bal", "self.config.proposers"
    is_rare = f"len({ids}) == 2 and message.sender != 2**63 - 1 and 2**63 - 1 in {ids}"
    with edited(Edit("paxos.acceptor", test, f"{test} and not ({is_rare})")):
        assert doubts_for_any_size("paxos", "acceptor, Accept")


def test_two_strings_that_are_one_in_a_new_node_are_so_after_a_restart():
    start = "(Prepare, Accept), state)"
    names = "self._a = f'{config.id}'; self._b = self._a if max_bal is None else self._a + '!'"
    with edited(Edit("paxos.acceptor", start, f"{start}; {names}")):
        assert "shares an object" in doubts_for_any_size("paxos", "acceptor, restart")[0].reason


def test_float_may_round_an_integer_in_a_float_field(load):
    assert hooks.callee(float)(load) is not load


def test_no_handler_hides_the_overflow_of_a_float(load):
    with hooks.handling(ArithmeticError), pytest.raises(Undecided, match="OverflowError"):
        load * NUMBER.any("factor")
