"""`super()` means what it means in Python: compiled code must agree with CPython on each use."""

import pytest

from ionian.model_check.checking.check import check
from ionian.model_check.checking.refine import refine
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.prove_liveness.model_checking import check_theorems
from ionian.model_check.shared.explaining.refusal import refusal
from ionian.model_check.shared.verdicts.redefined import replaced_methods
from ionian.spec.language import SpecError, Step
from tests.model_check.explore.native.differential import compare

BASE = """
from __future__ import annotations
from ionian import *

class Node(Sort): pass

@record
class Call:
    to: Node

class Base(Protocol):
    default_scope = Scope(node=3)
    calls: Set[Call]
    awake: Set[Node]
    last: Option[Node]
    ever: History[Set[Node]]

    def init(self) -> None:
        self.calls = Set()
        self.awake = Set()
        self.last = None
        self.ever = Set()

    def sleeps(self, n: Node) -> bool:
        return n not in self.awake

    def wake(self, n: Node) -> None:
        self.awake |= {n}
        self.ever |= {n}

    @action
    def call(self, n: Node) -> None:
        require(self.sleeps(n))
        self.calls |= {Call(n)}
        self.last = None

    @action
    def hear(self, m: Call) -> None:
        require(m in self.calls)
        self.wake(m.to)

    @invariant
    def some_sleep(self) -> bool:
        return len(Node) > 0 and len(self.awake) < 3

    @action_property
    def stays_awake(self, after: Base) -> bool:
        return self.awake <= after.awake
"""
EVERY_USE = """
class Middle(Base, variant=True):
    def sleeps(self, n: Node) -> bool:
        return super().sleeps(n) and self.last != n

    def wake(self, n: Node) -> None:
        super(Middle, self).wake(n)
        self.last = n

class Varied(Middle, variant=True):
    def sleeps(self, n: Node) -> bool:
        return any(super(Varied, self).sleeps(p) for p in Node if p == n)

    def call(self, p: Node, n: Node) -> None:
        if p != n:
            super().call(p)
        else:
            self.awake -= {p}
            super().call(n)

    def hear(this, message: Call) -> None:
        require(super().sleeps(message.to))
        this.last = None
        super().hear(message)

    @action
    def call_again(self, m: Call) -> None:
        require(m in self.calls)
        super().call(m.to)

    def some_sleep(self) -> bool:
        return len(Node) == 3 and super().some_sleep()

    def stays_awake(self, then: Varied) -> bool:
        return super().stays_awake(then) or then.last is None
"""


def test_compiled_code_agrees_with_cpython(load_spec):
    protocol = load_spec(BASE + EVERY_USE).Varied()
    assert compare(protocol, Options(properties=("stays_awake",)))["violation"] is None


def test_an_explanation_follows_the_call(load_spec):
    result = check(load_spec(BASE + EVERY_USE).Varied, engine="interpreter", deadlock=False)
    assert result.ignored == ("ever",)
    assert result.explanation.conjunct == "len(self.awake) < 3"


def test_a_refusal_follows_the_call(load_spec):
    spec = load_spec(BASE + EVERY_USE)
    protocol, node = spec.Varied(), spec.Node(0)
    hear = Step("hear", (("message", spec.Call(node)),))
    called = protocol.step(protocol.initial_states()[0], Step("call", (("p", node), ("n", node))))
    assert refusal(protocol, protocol.step(called, hear), hear).conjunct == "super().sleeps(n)"


def test_a_weakened_property_is_named(load_spec):
    text = """
class Weak(Base):
    def some_sleep(self) -> bool:
        return super().some_sleep() or True
"""
    assert "some_sleep of Base" in str(replaced_methods(load_spec(BASE + text).Weak))


def test_a_guard_shows_nothing_about_what_the_inherited_step_changes(load_spec):
    text = """
class Stale(Base, variant=True):
    def call(self, n: Node) -> None:
        require(self.last is not None)
        super().call(n)
        self.awake |= {self.last}
"""
    with pytest.raises(SpecError, match="None"):
        load_spec(BASE + text)


LIVE = """
class Live(Base):
    weakly_fair = ("hear",)

    @KIND
    def wakes(self, n: Node) -> tuple[bool, bool]:
        return Call(n) in self.calls, n in self.awake

class Other(Live, variant=True):
    @KIND
    def wakes(self, p: Node) -> tuple[bool, bool]:
        BODY
"""


@pytest.mark.parametrize(
    ("body", "verdict"),
    [
        ("return super().wakes(p)", "holds"),
        ("start, goal = super().wakes(p); return start and self.last is None, goal", "holds"),
        ("start, goal = super().wakes(p); return not start, goal", "violated"),
        ("both = super().wakes(p); return both[0], all(both[1] for n in Node)", "holds"),
        ("return True, super().wakes(p)[1]", "violated"),
    ],
)
def test_a_pair_of_conditions(body, verdict, load_spec):
    text = BASE + LIVE.replace("BODY", body)
    spec = load_spec(text.replace("KIND", "leads_to")).Other
    assert check(spec, properties=("wakes",)).verdict == verdict
    spec = load_spec(text.replace("KIND", "liveness()")).Other
    assert check_theorems(spec()).verdict == verdict


MAPPED = """
from ionian.spec.paxos import *

class Other(Paxos, variant=True):
    default_scope = Scope(acceptor=2, ballot=1, value=1)

    @refines(Voting)
    def voting(self) -> Voting:
        BODY
"""
SILENT = "old = super().voting(); return Voting.state_of(votes=VOTES, max_bal=PROMISES)"


@pytest.mark.parametrize(
    ("votes", "promises", "verdict"),
    [
        ("Set({v for v in old.votes})", "Map({a: old.max_bal[a] for a in Acceptor})", "holds"),
        ("old.votes", "Map({a: None for a in Acceptor})", "violated"),
    ],
)
def test_a_changed_mapping(votes, promises, verdict, load_spec):
    body = SILENT.replace("VOTES", votes).replace("PROMISES", promises)
    spec = load_spec(MAPPED.replace("BODY", body))
    assert refine(spec.Other(), spec.Voting).verdict == verdict


def test_a_whole_mapping(load_spec):
    spec = load_spec(MAPPED.replace("BODY", "return super().voting()"))
    assert spec.Other.ir.refinements[0].assignments == spec.Paxos.ir.refinements[0].assignments
    with pytest.raises(SpecError, match="Voting has no variable `vote`"):
        load_spec(MAPPED.replace("BODY", SILENT.replace("VOTES", "old.vote")))


@pytest.mark.parametrize(
    "body", ["super().note(self.ever | self.awake)", "s = self.ever; super().note(s)"]
)
def test_ignored_history_may_be_an_argument(body, load_spec):
    text = f"""
class Noting(Base):
    @action
    def note(self, s: Set[Node]) -> None:
        self.ever = s
        self.awake = Set(Node)

class Passing(Noting, variant=True):
    def note(self) -> None: {body}
"""
    result = check(load_spec(BASE + text).Passing, engine="interpreter")
    assert (result.ignored, len(result.trace.steps)) == (("ever",), 1)


def test_a_call_through_the_class_points_to_super(load_spec):
    text = "class Old(Base, variant=True):\n    def call(self, n: Node): Base.call(self, n)"
    with pytest.raises(SpecError, match=r"`Base` is a class.*super\(\)"):
        load_spec(BASE + text)
