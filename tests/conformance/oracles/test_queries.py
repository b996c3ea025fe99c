"""Whatever a caller may read from a node is compared, or this file says why it is not."""

import inspect
import sys
from dataclasses import fields, replace

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.raft import RaftCluster
from ionian.impl import multi_paxos, raft

pytestmark = pytest.mark.inside

OF_BOTH = {
    "leader": lambda _: 9,
    "commit_index": lambda index: index + 1,
    "ignored_messages": lambda count: count + 1,
    "refused_proposals": lambda count: count + 1,
    "has_ready": lambda _: lambda: False,
}
FALSIFIED = {
    RaftCluster: {
        **OF_BOTH,
        "role": lambda _: raft.Role.LEADER,
        "current_term": lambda term: term + 1,
        "members": lambda _: raft.Members((1,)),
        "voters": lambda voters: type(voters)((1,)),
        "quorum": lambda size: size + 1,
        "is_member": lambda _: False,
        "may_stop": lambda _: True,
        "snapshot_data": lambda _: lambda _, state: raft.Members((1,)).encode() + state,
        "status": lambda status: lambda: replace(status(), commit_index=0),
    },
    MultiPaxosCluster: {
        **OF_BOTH,
        "role": lambda _: multi_paxos.Role.LEADER,
        "max_bal": lambda _: multi_paxos.Ballot(99, 1),
    },
}
"""For each query: how to make a wrong answer from the right one."""
EVENTS = {
    *("tick", "step", "propose", "propose_batch", "read", "ready", "advance"),
    *("transfer_leadership", "report_snapshot", "change_members", "campaign"),
}
"""They are no queries. The spec and the rules check their effects."""
OF_THE_LOG = {"entries"}
"""The test of the log alone compares it with a plain list."""
GIVEN = {"config"}
"""The caller's own argument."""
OF_READY = {
    "hard_state": "the host writes it, and the disk is compared with the spec",
    "snapshot": "the same",
    "entries": "the same",
    "max_bal": "the same",
    "votes": "the same",
    "lease_vote": "the same",
    "commit_index": "it may lag; a restarted node applies up to it, which is compared",
    "messages": "the spec must send them",
    "messages_after_write": "the spec must send them",
    "committed": "the spec must have committed them",
    "read_states": "oracles/reads.py",
    "soft_state": "rules/queries.py",
    "members": "rules/members.py",
}
"""How each field of a Ready is compared."""


@pytest.mark.parametrize("make", FALSIFIED)
def test_each_public_name_is_compared_or_explained(make):
    """Raft's modules share its slots and inherited methods, so those have no underscore."""
    node = make(3).hosts[1].node
    properties = inspect.getmembers(type(node), lambda member: isinstance(member, property))
    names = {*vars(type(node)), *getattr(node, "__dict__", ()), *dict(properties)}
    public = {name for name in names if not name.startswith("_")}
    known = {*FALSIFIED[make], *EVENTS, *OF_THE_LOG, *GIVEN}
    assert public - known == set(), "compare it in queries.py"


def test_each_field_of_a_ready_is_explained():
    assert {f.name for f in (*fields(raft.Ready), *fields(multi_paxos.Ready))} == {*OF_READY}


def use(c):
    c.pass_time(c.ids, 2)
    if isinstance(c, RaftCluster):
        c.change_members(1, (1, 2), (3,))
        c.calm(8)
        c.compact(2)


@pytest.mark.parametrize(("make", "name"), [(m, name) for m in FALSIFIED for name in FALSIFIED[m]])
def test_a_wrong_answer_of_a_follower_is_found(make, name, monkeypatch):
    c = make(3, **({"spares": 0} if make is RaftCluster else {}))
    assert c.elect_among(c.ids, 1) == 1
    c.replicate(1, c.ids, 2)
    follower = c.hosts[2].node

    def answer(node, asked):
        value = object.__getattribute__(node, asked)
        is_caller = not sys._getframe(1).f_globals["__name__"].startswith(make.package())
        is_wrong = node is follower and asked == name and is_caller
        return FALSIFIED[make][name](value) if is_wrong else value

    monkeypatch.setattr(type(follower), "__getattribute__", answer)
    with pytest.raises(RefinementViolation):
        use(c)


@pytest.mark.parametrize(
    "wrong",
    [
        lambda node, first, last: node.log.entries(first, first, 1),
        lambda node, first, last: node.log.entries(first, last, 1 << 60),
        lambda node, first, last: node.log.entries(last, last, 1),
    ],
    ids=["too few", "too many", "other ones"],
)
@pytest.mark.slow
def test_wrong_entries_for_a_caller_are_found(wrong, monkeypatch):
    monkeypatch.setattr(raft.Raft, "entries", wrong)
    failure = IMPLEMENTATIONS["raft"].log_alone(0).failure
    assert "n1's entries(" in str(failure.error)


def test_a_status_that_hides_what_the_leader_knows_is_found(monkeypatch):
    status = raft.Raft.status

    def without_matches(node):
        true = status(node)
        followers = {n: replace(f, match_index=0) for n, f in true.followers.items()}
        return replace(true, followers=followers)

    c = RaftCluster(3)
    c.elect(1)
    c.calm(2)
    monkeypatch.setattr(raft.Raft, "status", without_matches)
    with pytest.raises(RefinementViolation, match="its own matchIndex is 1"):
        c.tick(1)
