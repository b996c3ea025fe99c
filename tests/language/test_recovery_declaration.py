"""`recovery_check`: how it is inherited, and how mistakes in it are refused."""

import pytest

from ionian import Protocol, Recovery, Scope, SpecError, invariant
from ionian.language.parsing.recovery import checks_recovery, opts_out, parse_recovery
from ionian.spec.paxos import Acceptor, Paxos
from ionian.spec.raft import Node, Raft


class Extended(Paxos):
    recovery_check = Recovery(messages=("accepts",), scope=Scope(value=1), max_down=0)


class Own(Paxos):
    recovery_check = Recovery(nodes=Acceptor, goal="a_vote_is_adopted")


class Stops(Paxos):
    recovery_check = None


class Later(Stops):
    pass


class Older(Raft):
    def has_live_leader(self, n: Node) -> bool:
        return self.current_term[n] > 0

    @invariant
    def recovery_check(self) -> bool:
        return all(self.has_live_leader(n) or self.log[n].last == 0 for n in Node)


class Wrong(Raft):
    recovery_check = Recovery()


def declared(spec):
    return parse_recovery(spec, Protocol).declared


def test_a_subclass_adds_to_the_inherited_declaration():
    found = declared(Extended)
    assert (found.messages, found.remembered) == (
        ("prepares", "promises", "accepts"),
        ("accepteds",),
    )
    assert (found.scope, found.max_down) == (Scope(ballot=2, value=1), 0)
    assert found.goal == "a_value_is_chosen"


def test_a_declaration_with_nodes_inherits_nothing():
    assert declared(Own) == Own.recovery_check


def test_opting_out_is_inherited():
    assert opts_out(Later)
    assert not checks_recovery(Later)


def test_an_older_subclass_may_use_the_new_names():
    assert parse_recovery(Older, Protocol).has_leader == parse_recovery(Raft, Protocol).has_leader


@pytest.mark.parametrize(
    ("wrong", "message"),
    [
        (False, r"must be a Recovery\(...\), or None to opt out"),
        (Recovery(messages="vote_requests"), "`messages` .* must be a tuple of names"),
        (Recovery(messages=("vote_request",)), "did you mean .*vote_requests"),
        (Recovery(messages=("role",)), "not a set, a sequence, or a map of these"),
        (Recovery(remembered=("log",)), "`log`, which is not a set"),
        (Recovery(messages=("leaders",), remembered=("leaders",)), "in both"),
        (Recovery(timers=("time_out",)), "did you mean .*timeout"),
        (Recovery(faults=("crash",)), "`crash`, which is not an action"),
        (Recovery(request="put"), "`put`, which is not an action"),
        (Recovery(goal=Raft.a_leader_is_elected), "must be the name of a method"),
        (Recovery(goal="timeout"), "`timeout`, which is not a condition"),
        (Recovery(goal="last_term"), r"write `def last_term\(self, live: Set\[Node\]\) -> bool`"),
        (Recovery(goal="a_leader_is_deposed"), "needs a condition on one state"),
        (Recovery(addressees=("append_entries",)), "actions with one parameter each"),
        (Recovery(addressees=("append_entries(to)",)), "not a parameter of an action"),
        (Recovery(addressees=("append_entries(last)",)), "is not a node"),
        (Recovery(durable=("role",)), "not a set, a sequence, or a map of these"),
        (Recovery(messages=("leaders",), durable=("leaders",)), "in both"),
        (Recovery(actors=("timeout",)), "actions with one parameter each, or none"),
        (Recovery(actors=("timeout(m)",)), r"did you mean .*timeout\("),
        (Recovery(actors=("handle_vote_reply(m.term)",)), "the actor .* is not a node"),
        (Recovery(down="role == DEAD"), "not a condition on a node"),
        (Recovery(down="last_term"), r"write `def last_term\(self, n: Node\) -> bool`"),
        (Recovery(down="a_leader_is_elected"), "needs a condition on one state"),
        (Recovery(dropped_roles=("restart",)), "`restart`, which is not dropped"),
        (Recovery(further_scopes=Scope(term=1)), "must be a tuple of scopes"),
        (Recovery(further_scopes=(Scope(ballot=1),)), "not a size of the scope"),
        (Recovery(spare=Scope(terms=1)), "did you mean .*term"),
        (Recovery(spare=Scope(term=-1)), "without negative sizes"),
        (Recovery(scope={"term": 1}), "must be a scope"),
        (Recovery(scope=Scope(ballot=1)), "not a size of the scope"),
        (Recovery(scope=Scope(node=0)), "write node=1 or more"),
        (Recovery(goal="election_safety"), "not a condition; name a witness or a helper"),
        (Recovery(max_down=-1), "a number of nodes"),
        (Recovery(nodes="Node", goal="a_leader_is_elected"), "is not a sort of the spec"),
        (Recovery(nodes=Node), "needs `nodes` and `goal`"),
    ],
)
def test_a_mistake_is_refused_with_its_place(wrong, message, monkeypatch):
    monkeypatch.setattr(Wrong, "recovery_check", wrong)
    with pytest.raises(SpecError, match=message) as raised:
        parse_recovery(Wrong, Protocol)
    assert raised.value.file.endswith((__file__, "raft.py"))
