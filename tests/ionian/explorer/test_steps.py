"""What the pages say of a state is what CPython finds: every possible step, and a reason for every
other one.
"""

import random
from dataclasses import replace

import pytest

from ionian.explorer.address import Address, read_address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.cluster import draw_cluster
from ionian.explorer.refusals import _fails_in_any_state, _last_refusal
from ionian.explorer.steps import steps_from
from ionian.explorer.view import view
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.loading.specs import SHIPPED, find_protocol
from ionian.report.counterexamples.guard_sentences import Reason
from ionian.spec.language import IonianError, Scope
from ionian.spec.raft import Raft

SMALL = Raft(Scope(node=3, term=1, index=1, value=1))


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", [*SHIPPED, "docs/two_phase_commit.py", "examples/variants/flexible_paxos.py"]
)
def test_along_a_random_walk_all_steps_are_offered_or_refused(name: str) -> None:
    protocol = find_protocol(name)()
    columns, behaviours, chance = Columns(protocol), Behaviours(protocol), random.Random(7)
    address = Address.of(protocol)
    for _ in range(12):
        state = behaviours.trace(address).states[-1]
        possible, impossible = steps_from(protocol, columns, state)
        found = {found.step for found in possible}
        reached = {step: after for step, after in protocol.successors(state) if after != state}
        assert found <= set(reached)
        assert {reached[step] for step in found} == set(reached.values())
        offered = {(found.step.action, found.column) for found in possible}
        enabled = {(step.action, columns.acting(step)) for step in protocol.enabled(state)}
        refused = {
            (step.action, columns.acting(step))
            for act in protocol.ir.actions
            for step in protocol.choices(act, state)
            if protocol.attempt(state, step) is None and _is_worth_a_try(protocol, state, step)
        } - enabled
        assert offered <= enabled
        forbidden = {(found.step.action, found.column) for found in impossible}
        assert refused <= forbidden
        plain = [found for found in impossible if not found.rules and not found.changes_nothing]
        assert all(protocol.attempt(state, found.step) is None for found in plain)
        assert all(found.reasons for found in impossible)
        assert all(reason.why and reason.place for found in impossible for reason in found.reasons)
        assert len(draw_cluster(protocol, columns, state).nodes) == len(columns.names)
        assert all(truth.holds for truth in view(behaviours, address)["must_hold"])
        if not possible:
            break
        address = address.take(chance.choice(possible).move)
        assert read_address(protocol, _fields(address), []) == address


def _is_worth_a_try(protocol, state, step) -> bool:
    """No state allows the delivery of a message to its sender, or to a third node."""
    _, found = _last_refusal(protocol, state, step)
    return found is None or not _fails_in_any_state(found)


def _fields(address: Address) -> dict[str, str]:
    return dict(part.split("=") for part in address.query().split("&"))


def _reasons(path: str) -> dict[str, Reason]:
    behaviours = Behaviours(SMALL)
    address = read_address(SMALL, {"path": path}, [])
    _, impossible = steps_from(SMALL, Columns(SMALL), behaviours.trace(address).states[-1])
    return {f"n{(found.column or 0) + 1}: {found.what}": found.reasons[0] for found in impossible}


def test_a_guard_is_explained_in_the_words_of_the_spec() -> None:
    found = _reasons("a0")
    votes = found["n1: n1 WINS the election of term 1"]
    assert votes.why == "It is false that {n1} are a quorum."
    assert votes.comment.startswith("Two majorities share a node")
    assert votes.values == "votes granted[n1] = {n1}"
    assert replace(found["n2: client request"], place="") == Reason(
        why="The role must be leader.",
        place="",
        values="role[n2] = follower",
        comment="Followers redirect clients to the leader.",
        section="section 5.3; Figure 2, Leaders",
    )
    assert found["n1: timeout"].why == (
        "This step would exceed the limits of this page (index 1, node 3, term 1, value 1)."
    )


def test_a_second_vote_has_no_effect_and_the_rule_is_named() -> None:
    reason = _reasons("a0a1b1")["n1: n2 → n1 RequestVote, term 1"]
    assert reason.rule == "vote once per term"
    assert reason.comment == "A second vote in a term could elect a second leader."
    assert reason.values.startswith("voted for[n1] = n1")


def test_a_rule_is_named_although_the_action_is_possible_with_another_message() -> None:
    behaviours = Behaviours(find_protocol("tests/ionian/explorer/drawn_lock.py")())
    found = view(behaviours, read_address(behaviours.usual, {"path": "a0b0d0c0a1b1d1e1"}, []))[
        "impossible"
    ]
    assert [(step.what, step.rules) for step in found if step.column is None] == [
        ("c1 → store write with token 1", ("refuse old tokens",))
    ]


def test_an_empty_channel_is_the_reason() -> None:
    behaviours = Behaviours(find_protocol("examples/protocols/alternating_bit.py")())
    refused = view(behaviours, Address.of(behaviours.usual))["impossible"]
    assert "Needs: a message in net[receiver]." in [step.reasons[0].why for step in refused]


def test_the_same_steps_are_found_under_other_rules() -> None:
    behaviours = Behaviours(SMALL)
    address = read_address(SMALL, {"path": "a0a1b1"}, [])
    trace = behaviours.trace(address)
    other = behaviours.address_of(
        replace(Address.of(SMALL), without=("vote-once-per-term",)),
        trace.initial,
        (step for step, _ in trace.steps),
    )
    assert [step for step, _ in behaviours.trace(other).steps] == [step for step, _ in trace.steps]


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"node": "13"}, "`node` must be a whole number from 1 to 12"),
        ({"node": "three"}, "`node` must be"),
        ({"nodes": "3"}, "unknown field `nodes`"),
        ({"path": "a0;b1"}, "`path` must be steps such as"),
        ({"path": "a0", "at": "2"}, "`at` must be a whole number from 0 to 1"),
        ({"path": "a0" * 2001}, "`path` has 2,001 steps"),
    ],
)
def test_a_wrong_address_is_refused(fields: dict[str, str], message: str) -> None:
    with pytest.raises(IonianError, match=message):
        read_address(SMALL, fields, [])


@pytest.mark.parametrize(
    ("path", "message"),
    [
        ("z0", "step 1 of the address does not exist"),
        ("a0d0", "step 2 of the address, become_leader.n=n1., is not possible"),
    ],
)
def test_steps_that_do_not_exist_are_refused(path: str, message: str) -> None:
    with pytest.raises(IonianError, match=message):
        Behaviours(SMALL).trace(read_address(SMALL, {"path": path}, []))


GATE = '''
from ionian.spec.language import *

class Node(Sort):
    """A node."""

class Gate(Protocol):
    """A node goes if it is ready, and has asked."""

    ready: Map[Node, bool]
    asked: Map[Node, bool]

    def init(self) -> None:
        self.ready = Map({n: False for n in Node})
        self.asked = Map({n: False for n in Node})

    @action
    def wake(self, n: Node) -> None:
        self.ready[n] = True

    @action
    def go(self, n: Node) -> None:
        require((self.asked[n] or not in_force("ask first")) and self.ready[n])
        self.ready[n] = False
'''


def test_a_removed_rule_is_not_blamed_for_a_refusal(load_spec) -> None:
    protocol = load_spec(GATE).Gate(Scope(node=2), without=["ask first"])
    start = protocol.initial_states()[0]
    state = protocol.attempt(start, protocol.choices(protocol.ir.action("wake"), start)[1])
    _, impossible = steps_from(protocol, Columns(protocol), state)
    reasons = {each.what: each.reasons[0].why for each in impossible}
    assert reasons["go(n=n1)"] == "Needs: ready[n]."
