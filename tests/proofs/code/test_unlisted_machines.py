"""`PaxosHost` runs each machine on each node, whichever roles the Config gives to that node."""

import pytest

from tests.proofs.code.editing import Edit, doubts_for_any_size, edited, prove_calls, refute_calls

pytestmark = [pytest.mark.inside, pytest.mark.slow]
UNLISTED = "self.config.id not in self.config.proposers"
HANDLES, STARTS = "if message.ballot != self.ballot:", "self._wait = 0"
WRONG = {
    "proposer, Accepted": (
        HANDLES,
        f"if {UNLISTED}: self.chosen = Proposal(message.ballot, message.value)\n        {HANDLES}",
    ),
    "proposer, propose": (
        "self._value = value",
        f"self._value = value\n        if {UNLISTED}: self._outbox.append("
        "Accepted(Ballot(1, 1), self.config.id, 1, value))",
    ),
    "acceptor, Accept": (
        "Accepted(m.ballot, self.config.id",
        "Accepted(m.ballot, self.config.id + (self.config.id not in self.config.acceptors)",
    ),
}


@pytest.mark.parametrize("call", WRONG)
def test_an_unlisted_machine_neither_decides_nor_votes(call):
    with edited(Edit(f"paxos.{call.partition(',')[0]}", *WRONG[call])):
        assert doubts_for_any_size("paxos", call)
        assert refute_calls("paxos", call, nodes=2).refuted


@pytest.mark.parametrize("when", ["True", "state is None", "self.state.round == 0"])
def test_a_constructor_that_refuses_some_states_hides_no_other(when):
    refuses = f"{STARTS}\n        if {UNLISTED} and {when}: raise UsageError('no proposer')"
    edit = Edit("paxos.proposer", STARTS, refuses)
    with edited(edit):
        assert not doubts_for_any_size("paxos", "proposer, restart")
    with edited(edit, Edit("paxos.proposer", *WRONG["proposer, Accepted"])):
        assert bool(doubts_for_any_size("paxos", "proposer, Accepted")) == (when != "True")


@pytest.mark.parametrize("role", ["learners", "acceptors"])
def test_only_an_unlisted_learner_may_refuse_a_vote(role):
    handles = "if self.chosen is not None:"
    refuses = f"if self.config.id not in self.config.{role}: raise MessageError('', '', '')"
    with edited(Edit("paxos.learner", handles, f"{refuses}\n        {handles}")):
        assert bool(doubts_for_any_size("paxos", "learner, Accepted")) == (role != "learners")


@pytest.mark.parametrize("effect", ["pass", "self.state = AcceptorState()"])
def test_an_unlisted_acceptor_may_refuse_a_request_without_an_effect(effect):
    handles = "max_bal = self.state.max_bal"
    refuses = f"if self.config.id not in self.config.acceptors: {effect}; raise ConfigError"
    with edited(Edit("paxos.acceptor", handles, f"{refuses}\n        {handles}")):
        assert bool(doubts_for_any_size("paxos", "acceptor, Prepare")) == (effect != "pass")


@pytest.mark.parametrize("role", ["learners", "acceptors"])
def test_a_learner_may_refuse_only_an_unlisted_node(role):
    starts = "self.chosen: Proposal | None = None"
    refuses = f"assert config.id in config.{role}\n        {starts}"
    with edited(Edit("paxos.learner", starts, refuses)):
        assert bool(doubts_for_any_size("paxos", "learner, restart")) == (role != "learners")


def test_a_config_needs_an_acceptor():
    with edited(Edit("paxos.config", "if not system(", "if self.acceptors and not system(")):
        (doubt,) = prove_calls("paxos", "config", nodes=1).doubts
    assert "neither proved nor excluded" in doubt.reason


@pytest.mark.parametrize("place", [STARTS, HANDLES])
@pytest.mark.parametrize("is_wrong", [False, True])
def test_a_machine_may_assert_its_role_but_not_rely_on_that(place, is_wrong):
    edits = [Edit("paxos.proposer", place, f"assert not {UNLISTED}\n        {place}")]
    if is_wrong:
        edits.append(Edit("paxos.proposer", *WRONG["proposer, Accepted"]))
    with edited(*edits):
        assert bool(doubts_for_any_size("paxos", "proposer, Accepted")) == is_wrong
