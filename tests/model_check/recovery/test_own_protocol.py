"""The check of a user's own protocol, compared with its definition under CPython."""

import itertools
from functools import cache

import pytest

from ionian import Channels, Map, Protocol, Recovery, Scope, Sort, State, action, require
from ionian.errors import InternalError
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.common.effort import EFFORT_SPENT
from ionian.model_check.recovery import certificate, search
from ionian.model_check.recovery.check import check_recovery
from ionian.model_check.recovery.result import Finding
from tests.model_check.recovery.primary import Node, Primary

pytestmark = pytest.mark.slow

FLAWS = ("sends_once", "acks_once", "skips_none")


def primary(spec=Primary, **sizes):
    return spec(Primary.default_scope.replace(**{"node": 2, **sizes}))


def reachable(first, successors):
    seen, waiting = {first}, [first]
    while waiting:
        new = set(successors(waiting.pop())) - seen
        seen |= new
        waiting += new
    return seen


def without_messages(state):
    values = dict(state.items()) | {"copies": frozenset(), "acks": frozenset()}
    return State(tuple(values), tuple(values.values()))


def is_stuck(larger, start, live):
    """The definition: no run of the live nodes with one request reaches the goal."""

    def successors(pair):
        state, has_requested = pair
        for step, after in larger.successors(state):
            is_request = step.action == "write"
            if dict(step.arguments)["n"] in live and not (is_request and has_requested):
                yield after, has_requested or is_request

    return not any(
        has_requested and not any(state.is_writing[n] for n in live)
        for state, has_requested in reachable((start, False), successors)
    )


class Durable(Primary):
    recovery_check = Recovery(nodes=Node, goal="all_have_finished", durable=("copies", "acks"))


class Unprompted(Primary):
    """A writer must be able to finish without any request."""

    recovery_check = Recovery(
        nodes=Node,
        goal="all_have_finished",
        messages=("copies", "acks"),
        faults=("write",),
    )


@cache
def starts_of(protocol):
    def successors(state):
        return (after for _, after in protocol.successors(state))

    return set(map(without_messages, reachable(protocol.initial_states()[0], successors)))


@pytest.mark.parametrize(
    "flaws",
    [
        pytest.param(flaws, marks=() if flaws in ((0, 0, 0), (0, 1, 0)) else pytest.mark.long)
        for flaws in itertools.product((0, 1), repeat=3)
    ],
)
def test_the_verdict_is_that_of_the_definition(flaws):
    constants = dict(zip(FLAWS, flaws, strict=True))
    protocol, larger = primary(**constants), primary(version=5, **constants)
    live = set(dict(protocol.initial_states()[0].version.items()))
    stuck = {start for start in starts_of(protocol) if is_stuck(larger, start, live)}
    result = check_recovery(protocol)
    assert result.reason == ""
    assert (result.alarm is not None) == bool(stuck)
    if stuck:
        assert without_messages(result.alarm.trace.states[-1]) in stuck
    # Each start is listed, or else its mirror image.
    assert len(starts_of(protocol)) / 2 <= result.starts <= len(starts_of(protocol))


def test_never_names_the_guard_and_the_live_nodes():
    result = check_recovery(primary(node=3, sends_once=1))
    alarm = result.alarm
    assert (result.finding, result.verdict) == (Finding.NEVER, "violated")
    assert (len(alarm.live), len(alarm.down)) == (2, 1)
    assert [step.action for step, _ in alarm.trace.steps] == ["write", "send"]
    assert "not self.has_sent[n]" in [each.refusal.conjunct for each in alarm.hindered]
    assert result.lost == ("copies", "acks")
    assert result.to_json().keys() == check_recovery(primary()).to_json().keys()


def test_a_durable_set_is_not_emptied():
    assert check_recovery(primary(Unprompted, sends_once=1)).finding is Finding.NEVER
    result = check_recovery(primary(Durable, sends_once=1))
    assert (result.finding, result.lost, result.kept) == (Finding.RECOVERS, (), ())


def test_a_rejected_certificate_is_an_internal_error(monkeypatch):
    def reject(*_, **__):
        raise Rejected("it is malformed")

    monkeypatch.setattr(certificate.Checker, "run", reject)
    with pytest.raises(InternalError, match="stuck start is rejected: it is malformed"):
        check_recovery(primary(node=3, sends_once=1))


def test_without_enough_effort_nothing_is_claimed():
    result = check_recovery(primary(node=3, sends_once=1), effort_seconds=0.001)
    assert (result.finding, result.reason) == (Finding.NOT_COVERED, EFFORT_SPENT)
    assert result.verdict == "holds"


def test_a_full_table_and_pauses_change_no_verdict(monkeypatch):
    monkeypatch.setattr(search, "_FIRST_SLOTS", 16)
    monkeypatch.setattr(search, "_STATES_PER_CALL", 3)
    assert check_recovery(primary(node=3)).finding is Finding.RECOVERS
    assert check_recovery(primary(node=3, sends_once=1)).finding is Finding.NEVER


class Peer(Sort):
    """One end of a channel."""


class Greeting(Protocol):
    """Each peer greets each other one, once."""

    has_greeted: Map[tuple[Peer, Peer], bool]
    is_greeted: Map[Peer, bool]
    wire: Channels[tuple[Peer, Peer], bool]

    def init(self) -> None:
        self.has_greeted = {(p, q): False for p in Peer for q in Peer}
        self.is_greeted = {p: False for p in Peer}

    @action
    def greet(self, p: Peer, q: Peer) -> None:
        require(p != q and not self.has_greeted[p, q])
        self.has_greeted[p, q] = True
        self.wire.send(p, q, True)

    @action
    def hear(self, p: Peer, q: Peer) -> None:
        message = self.wire.receive(p, q)
        self.is_greeted[q] = message

    def all_are_greeted(self) -> bool:
        return all(self.is_greeted[p] for p in Peer)

    default_scope = Scope(peer=2, channel_slot=1)
    recovery_check = Recovery(nodes=Peer, goal="all_are_greeted", messages=("wire",))


def test_channels_can_be_emptied():
    result = check_recovery(Greeting())
    assert result.finding is Finding.NEVER
    assert [step.action for step, _ in result.alarm.trace.steps] == ["greet"]
