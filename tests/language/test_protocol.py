"""A protocol as ordinary Python: states, steps, scopes, rules."""

import pickle
from collections.abc import Callable
from types import ModuleType

import pytest

from ionian.language import ir
from ionian.language.declarations.scope_sizes import sort_option
from ionian.language.values import Undefined
from ionian.spec.abstract.consensus import Consensus, Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import NotEnabled, Protocol, Scope, ScopeError, SpecError, Step
from ionian.spec.paxos import Paxos, Proposal
from ionian.spec.quorums import explicit

SCOPE = Scope(acceptor=3, ballot=2, value=2)


def run(protocol: Protocol, *steps: str) -> list[str]:
    """The changes of the last of some steps, given as they print."""
    (state,) = protocol.initial_states()
    before = state
    for text in steps:
        before = state
        state = protocol.step(state, next(s for s in protocol.enabled(state) if str(s) == text))
    return before.diff(state)


def test_the_initial_state_prints_a_variable_a_line() -> None:
    (state,) = Paxos(SCOPE).initial_states()
    assert repr(state).splitlines() == [
        "max_bal = {a1: None, a2: None, a3: None}",
        "max_vote = {a1: None, a2: None, a3: None}",
        "prepares = {}",
        "promises = {}",
        "accepts = {}",
        "accepteds = {}",
    ]


def test_enabled_steps_in_order() -> None:
    paxos = Paxos(SCOPE)
    (state,) = paxos.initial_states()
    assert [str(s) for s in paxos.enabled(state)] == ["phase_1a(b=0)", "phase_1a(b=1)"]
    after = paxos.step(state, Step("phase_1a", (("b", Ballot(1)),)))
    assert [str(s) for s in paxos.enabled(after)][2:] == [
        f"phase_1b(a={a}, m=Prepare(ballot=1))" for a in ("a1", "a2", "a3")
    ]


def test_a_step_changes_only_what_it_says() -> None:
    first, second = "phase_1a(b=0)", "phase_1b(a=a2, m=Prepare(ballot=0))"
    assert run(Paxos(SCOPE), first) == ["prepares: + Prepare(ballot=0)"]
    assert run(Paxos(SCOPE), first, second) == [
        "max_bal[a2]: None -> 0",
        "promises: + Promise(acceptor=a2, ballot=0, highest_vote=None)",
    ]


def test_states_are_immutable_and_hashable() -> None:
    paxos = Paxos(SCOPE)
    (state,) = paxos.initial_states()
    (same,) = Paxos(SCOPE).initial_states()
    assert state == same
    assert hash(state) == hash(same)
    assert pickle.loads(pickle.dumps(state)) == state
    with pytest.raises(AttributeError):
        state.max_bal = None
    with pytest.raises(TypeError, match="a state is immutable: take a step to get another one"):
        state.max_bal[Acceptor(0)] = Ballot(0)
    with pytest.raises(
        AttributeError,
        match=(
            "no variable `ballots`; the state has max_bal, max_vote, prepares, promises, "
            "accepts, accepteds"
        ),
    ):
        _ = state.ballots
    before = repr(state)
    list(paxos.successors(state))
    assert repr(state) == before


def test_a_step_that_is_not_enabled() -> None:
    consensus = Consensus(Scope(value=2))
    (state,) = consensus.initial_states()
    choose = Step("choose", (("v", Value(1)),))
    after = consensus.step(state, choose)
    assert after.chosen == {Value(1)}
    with pytest.raises(NotEnabled, match=r"^choose\(v=v2\) is not enabled$"):
        consensus.step(after, choose)


def test_without_a_rule() -> None:
    consensus = Consensus(Scope(value=2), without=("choose only once",))
    (state,) = consensus.initial_states()
    for _ in range(2):
        state = consensus.step(state, consensus.enabled(state)[-1])
    assert len(consensus.enabled(state)) == 2
    assert repr(consensus) == "Consensus(Scope(value=2), without=['choose-only-once'])"
    assert Consensus(without=("choose",)).without == {"choose-only-once"}


def test_an_unknown_rule() -> None:
    with pytest.raises(
        SpecError,
        match=(
            "^Consensus has no rule `choose twice`; its rules are choose-only-once; "
            "did you mean `choose-only-once`.$"
        ),
    ):
        Consensus(without=("choose twice",))


@pytest.mark.parametrize(
    ("scope", "message"),
    [
        (
            Scope(acceptor=3, ballot=2),
            "the scope has no size for `value`; write Scope(acceptor=3, ballot=2, value=2)",
        ),
        (
            Scope(acceptor=3, ballot=2, value=2, node=1),
            "Paxos has no sort `node`; its sorts are acceptor, ballot, value",
        ),
    ],
)
def test_a_scope_for_another_protocol(scope: Scope, message: str) -> None:
    with pytest.raises(ScopeError) as caught:
        Paxos(scope)
    assert str(caught.value) == message


VARIANT = '''"""Paxos with one rule changed, one more, and an action of its own."""

from ionian.spec.language import Set, action, require, witness
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Prepare


class Careless(Paxos, variant=True):
    """Acceptors promise everything; only the first ballot is proposed."""

    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        """No look at earlier promises."""
        require(m in self.prepares)
        self.max_bal[a] = m.ballot

    @action
    def phase_1a(self, b: Ballot) -> None:
        """One guard more."""
        super().phase_1a(b)
        require(b == 0)
'''


def test_a_variant_replaces_actions_and_adds_guards(load_spec: Callable[[str], ModuleType]) -> None:
    careless = load_spec(VARIANT).Careless(SCOPE)
    (start,) = careless.initial_states()
    assert [str(step) for step, after in careless.successors(start) if after != start] == [
        "phase_1a(b=0)"
    ]
    assert [a.name for a in careless.ir.actions] == [a.name for a in Paxos.ir.actions]
    assert careless.ir.action("phase_2b") == Paxos.ir.action("phase_2b")


COUNTDOWN = '''from ionian.spec.language import Ordered, Protocol, action


class Left(Ordered):
    """What is left."""


class Countdown(Protocol):
    """Three, two, one."""

    left: Left

    def init(self) -> None:
        """It begins with three."""
        self.left = Left(3)

    @action
    def count(self) -> None:
        """One less."""
        self.left -= 1
'''


def test_a_scope_without_an_element_that_the_spec_names(
    load_spec: Callable[[str], ModuleType],
) -> None:
    countdown = load_spec(COUNTDOWN).Countdown
    assert [state.left for state in countdown(Scope(left=4)).initial_states()] == [3]
    with pytest.raises(
        ScopeError, match=r"\.py:15:21: Left\(3\) is outside the scope; write left=4 or more"
    ):
        countdown(Scope(left=3))


def test_the_default_scope() -> None:
    assert Paxos().scope == Scope(acceptor=3, ballot=3, value=2)


def test_quorum_systems_plug_in() -> None:
    paxos = Paxos(SCOPE, quorums={"acceptor": explicit([1])})
    (state,) = paxos.initial_states()
    for text in (
        "phase_1a(b=0)",
        "phase_1b(a=a1, m=Prepare(ballot=0))",
        "phase_2a(b=0, v=v1, q={a1})",
    ):
        state = paxos.step(state, next(s for s in paxos.enabled(state) if str(s) == text))
    assert len(state.accepts) == 1


def test_the_names_of_sorts_in_a_scope() -> None:
    assert [sort_option(name) for name in ("Node", "DataManager", "TLog")] == [
        "node",
        "data_manager",
        "tlog",
    ]


def test_a_mapping_gives_a_state_of_the_protocol_above() -> None:
    paxos = Paxos(SCOPE)
    (state,) = paxos.initial_states()
    (refinement,) = paxos.ir.refinements
    assert (
        repr(paxos.mapped(refinement, state))
        == "votes = {}\nmax_bal = {a1: None, a2: None, a3: None}"
    )


def test_the_values_of_a_state() -> None:
    paxos = Paxos(SCOPE)
    (state,) = paxos.initial_states()
    steps = [
        "phase_1a(b=0)",
        "phase_1b(a=a1, m=Prepare(ballot=0))",
        "phase_1b(a=a2, m=Prepare(ballot=0))",
    ]
    steps += ["phase_2a(b=0, v=v1, q={a1, a2})", "phase_2b(a=a3, m=Accept(ballot=0, value=v1))"]
    for text in steps:
        state = paxos.step(state, next(s for s in paxos.enabled(state) if str(s) == text))
    assert state.max_vote[Acceptor(2)] == Proposal(Ballot(0), Value(0))


COUNTER = '''
from __future__ import annotations

from ionian.spec.language import Ordered, Protocol, Scope, Sort, action, invariant


class Count(Ordered):
    """A bounded number."""


class Colour(Sort):
    """Mentioned by a property only."""


class Counter(Protocol):
    """Counts up and down."""

    default_scope = Scope(count=3, colour=2)

    count: Count

    def init(self, start: Count) -> None:
        self.count = start

    @action
    def up(self) -> None:
        self.count = self.count + 1

    @action
    def down(self) -> None:
        self.count = self.count - 1

    @invariant
    def coloured(self) -> bool:
        return any(c == c for c in Colour)
'''


def test_a_step_out_of_the_scope_is_not_enabled_and_one_without_a_value_is_an_error(
    load_spec: Callable[[str], ModuleType],
) -> None:
    counter = load_spec(COUNTER).Counter()
    lowest, _, highest = counter.initial_states()
    with pytest.raises(NotEnabled, match=r"^up\(\) is not enabled$"):
        counter.step(highest, Step("up", ()))
    assert counter.step(highest, Step("down", ())).count == 1
    # Below zero there is no element: a bug in the spec, which `require(self.count > 0)` would fix.
    with pytest.raises(Undefined, match="^Count 0 has no element before it$"):
        counter.step(lowest, Step("down", ()))


def test_a_sort_that_only_a_property_mentions_belongs_to_the_scope(
    load_spec: Callable[[str], ModuleType],
) -> None:
    counter = load_spec(COUNTER).Counter()
    assert list(counter.sort_names()) == ["colour", "count"]
    assert all(counter.holds(counter.ir.properties[0], state) for state in counter.initial_states())


POST = '''
from __future__ import annotations

from ionian.spec.language import Map, Protocol, Scope, Set, Sort, action, record, require


class Node(Sort):
    """Sends and receives letters."""


@record
class Letter:
    """Says who wrote it."""

    sender: Node


class Post(Protocol):
    """Everyone has a box."""

    default_scope = Scope(node=2)

    boxes: Map[Node, Set[Letter]]
    met: Set[Node]

    def init(self) -> None:
        self.boxes = Map({n: Set() for n in Node})
        self.met = Set()

    @action
    def send(self, n: Node, to: Node) -> None:
        self.boxes[to] |= {Letter(n)}

    @action
    def read(self, n: Node, m: Letter) -> None:
        require(m in self.boxes[n])
        self.boxes[n] -= {m}

    @action
    def meet(self, n: Node, m: Node) -> None:
        self.met |= {n, m if n in self.met else n}
'''


def test_a_parameter_drawn_from_an_entry_of_a_map(load_spec: Callable[[str], ModuleType]) -> None:
    post = load_spec(POST).Post()
    (state,) = post.initial_states()
    assert "read" not in {s.action for s in post.enabled(state)}
    state = post.step(state, next(s for s in post.enabled(state) if str(s) == "send(n=n1, to=n2)"))
    assert [str(s) for s in post.enabled(state) if s.action == "read"] == [
        "read(n=n2, m=Letter(sender=n1))"
    ]


def test_the_elements_added_to_a_set_are_evaluated_before_it_changes(
    load_spec: Callable[[str], ModuleType],
) -> None:
    post = load_spec(POST).Post()
    (state,) = post.initial_states()
    assert {len(post.step(state, s).met) for s in post.enabled(state) if s.action == "meet"} == {1}
    # Hence not one insertion after the other.
    assert [type(s) for s in post.ir.action("meet").body] == [ir.Store]
    assert [type(s) for s in post.ir.action("send").body] == [ir.Insert]
