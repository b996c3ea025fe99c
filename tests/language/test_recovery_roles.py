"""Where the roles of a dropped action go."""

import pytest

from ionian import Protocol, Recovery, Set, SpecError, action, inline, require
from ionian.language.parsing.recovery import parse_recovery
from ionian.model_check.shared.running.fairness import Part, read_entries
from ionian.spec.raft import Index, Node, Raft, RequestVote, Value


class Renamed(Raft, variant=True):
    dropped_actions = ("client_request", "append_entries", "restart", "timeout")

    @action
    def put(self, v: Value, n: Node) -> None:
        super().client_request(n, v)

    @action
    def replicate(self, to: Node, n: Node, last: Index) -> None:
        super().append_entries(n, to, last)

    @action
    def reboot(self, p: Node) -> None:
        self.lose_memory(p)

    @inline
    def lose_memory(self, n: Node) -> None:
        super().restart(n)

    @action
    def start_election(self, p: Node) -> None:
        super().timeout(p)

    @action
    def compete(self, n: Node, m: RequestVote) -> None:
        require(m in self.vote_requests)
        super().timeout(n)


class RenamedAgain(Renamed, variant=True):
    dropped_actions = (*Renamed.dropped_actions, "replicate")
    weakly_fair = ("append_entries(peer)",)

    @action
    def push(self, n: Node, follower: Node, last: Index) -> None:
        super().replicate(follower, n, last)


class NoOp(Raft, variant=True):
    @action
    def append_no_op(self, n: Node, v: Value) -> None:
        super().client_request(n, v)


class TwoRequests(NoOp, variant=True):
    dropped_actions = ("client_request",)

    @action
    def put(self, n: Node, v: Value) -> None:
        super().client_request(n, v)


class Copied(Raft, variant=True):
    dropped_actions = ("restart",)

    @action
    def reboot(self, n: Node) -> None:
        self.step_down(n)


class CallsTwo(Raft, variant=True):
    dropped_actions = ("timeout",)

    @action
    def restart_and_stand(self, n: Node) -> None:
        super().restart(n)
        super().timeout(n)


class Unrelated(Raft, variant=True):
    dropped_actions = ("restart",)
    greeted: Set[Node]

    def init(self) -> None:
        super().init()
        self.greeted = Set()

    @action
    def greet(self, n: Node) -> None:
        self.greeted |= {n}


def declared(spec):
    return parse_recovery(spec, Protocol).declared


def test_an_action_takes_the_roles_of_the_one_that_it_replaces():
    found = declared(Renamed)
    assert found.request == "put"
    assert found.timers == ("timeout", "start_election")
    assert found.faults == ("restart", "reboot")
    assert found.addressees == ("append_entries(peer)", "replicate(to)")


def test_a_role_is_passed_on_twice():
    assert "push(follower)" in declared(RenamedAgain).addressees
    (entry,) = read_entries(RenamedAgain)
    assert entry.parts == (Part("push", ("follower",)),)


def test_a_call_of_an_action_that_is_not_dropped_takes_no_role():
    assert declared(NoOp) == declared(Raft)


def test_a_role_ends_if_no_action_may_do_its_work():
    assert declared(Unrelated) == declared(Raft)


@pytest.mark.parametrize(
    ("spec", "setting"),
    [
        (TwoRequests, 'request="append_no_op"'),
        (Copied, 'faults=("reboot",)'),
        (Copied, 'dropped_roles=("restart",)'),
        (CallsTwo, 'timers=("restart_and_stand",)'),
    ],
)
def test_any_other_dropped_role_is_refused_with_the_setting(spec, setting, monkeypatch):
    with pytest.raises(SpecError, match="is dropped, but `recovery_check` has it in") as raised:
        declared(spec)
    assert (raised.value.file, setting in str(raised.value)) == (__file__, True)
    monkeypatch.setattr(
        spec, "recovery_check", eval(f"Recovery({setting})", {"Recovery": Recovery})
    )
    assert declared(spec) != declared(Raft)
