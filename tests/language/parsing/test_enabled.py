"""`enabled` is true where an action has a step, or only the scope prevents one."""

import itertools
import random
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parents[2] / "model_check" / "bounded"))
from agreement import agree_folded
from differential import random_state

from ionian import Scope, State, check
from ionian.language.errors import LeavesScope
from ionian.model_check.shared.given_steps.run import Run

SPEC = """
from ionian import *

class Node(Sort): ...
class Count(Ordered): ...

@record
class Ping:
    to: Node

class Base(Protocol):
    default_scope = Scope(node=2, count=2, channel_slot=1)
    fast: Switch
    count: Count
    awake: Set[Node]
    sent: Set[Ping]
    net: Lossy[Channels[Node, Count]]
    steps: History[Set[Node]]
    hurry: bool

    def init(self) -> None:
        self.count = Count(0)
        self.awake = Set()
        self.sent = Set()
        self.steps = Set()
        self.hurry = False

    def wake(self, n: Node, seen: bool) -> None:
        require(n not in self.awake, rule="wake once")
        self.awake |= {n}
        if seen:
            self.steps |= {n}

    @action
    def ping(self, n: Node) -> None:
        seen = n in self.steps
        self.wake(n, seen)
        self.sent |= {Ping(n)}
        self.net.send(n, self.count)

    @action
    def answer(self, n: Node, m: Ping) -> None:
        require(m in self.sent)
        if m.to == n:
            self.count += 1
        else:
            require(self.count > 0)

    @action
    def take(self, n: Node) -> None:
        found = self.net.receive(n)
        require(found == self.count)

    @action
    def meet(self, q: Quorum[Node]) -> None:
        for n in Node:
            require(n in self.awake or n not in q)
        self.awake = Set()

    @action
    def rush(self) -> None:
        require(self.fast)
        self.hurry = True

    @action
    def wait(self) -> None:
        require(not enabled(self.ping) or enabled(self.answer))
        self.sent = Set()

class Calm(Base, variant=True):
    dropped_actions = ("meet",)
"""
QUESTIONS = {
    "ping": "enabled(self.ping)",
    "answer": "enabled(self.answer)",
    "answer for each": "any(enabled(self.answer, n, Ping(k)) for n in Node for k in Node)",
    "take": "any(enabled(self.take, n) for n in Node)",
    "meet": "enabled(self.meet)",
    "meet for each": "any(enabled(self.meet, q) for q in subsets(Node))",
    "rush": "enabled(self.rush)",
    "wait": "enabled(self.wait)",
    "lose_net": "enabled(self.lose_net)",
}


def asking(load_spec, base: str, questions: dict[str, str]):
    lines = [f"class P({base}):"]
    for number, question in enumerate(questions.values()):
        lines += [
            "    @witness",
            f"    def asks_{number}(self) -> bool:",
            f"        return {question}",
        ]
    return load_spec(SPEC + "\n".join(lines) + "\n").P


def has_step(protocol, state: State, name: str) -> bool:
    actions = [action for action in protocol.ir.actions if action.name == name]
    outcomes = (protocol.outcome(state, s) for a in actions for s in protocol.choices(a, state))
    return any(isinstance(outcome, State | LeavesScope) for outcome in outcomes)


@pytest.mark.parametrize(
    ("base", "fast", "without"),
    [("Base", 1, ()), ("Base", 0, ("wake once",)), ("Calm", 1, ())],
)
def test_cpython_and_the_ir_say_whether_there_is_a_step(load_spec, base, fast, without):
    cls = asking(load_spec, base, QUESTIONS)
    protocol = cls(cls.default_scope.replace(fast=fast), without=without)
    asked = {p.name: p for p in protocol.ir.of_kind("witness")}
    answers = set()
    for seed, (number, name) in itertools.product(range(40), enumerate(QUESTIONS)):
        state = random_state(protocol, random.Random(seed))
        answer = f"asks_{number}" in asked and protocol.holds(asked[f"asks_{number}"], state)
        assert answer == has_step(protocol, state, name.split()[0]), (name, state)
        answers.add((name, answer))
        if number == 0:
            agree_folded(protocol, state)
    assert len(answers) >= 2 * len(QUESTIONS) - 3


def test_asking_changes_nothing_in_a_run(load_spec):
    """A run changes its sets and maps in place."""
    spec = load_spec(SPEC)
    protocol, (one, other) = spec.Base(), (spec.Node(0), spec.Node(1))
    run = Run(protocol)
    before = run.state
    assert not run.take("wait")
    assert run.state == before
    assert run.take("ping", one)
    assert run.take("wait")
    assert (run.state.awake, run.state.count, len(run.state.net[other])) == ({one}, 0, 0)


def test_a_report_shows_no_method_as_a_value(load_spec):
    text = SPEC + "class P(Base):\n    @invariant\n    def i(self) -> bool:\n"
    cls = load_spec(text + "        return enabled(self.ping) or not self.awake\n").P
    result = check(cls(Scope(node=1, count=2, channel_slot=1)), engine="interpreter")
    assert result.explanation.facts() == ["self.awake = {n1}"]


def test_an_action_may_be_a_function_of_another_name(load_spec):
    lines = [
        "def doze(self, n: Node) -> None:",
        "    require(n in self.awake)",
        "class P(Base):",
        "    sleep = action(doze)",
        "    @invariant",
        "    def i(self) -> bool:",
        "        return enabled(self.sleep) == bool(self.awake)",
    ]
    assert check(load_spec(SPEC + "\n".join(lines)).P, engine="interpreter").trace is None


def test_a_local_name_may_still_be_enabled(load_spec):
    text = SPEC.replace("found = self", "enabled = self").replace("found ==", "enabled ==")
    assert load_spec(text).Base.ir.action("take")
