"""`induct` shows its step first, and ends at its limits."""

import itertools

import pytest

from ionian import (
    Ordered,
    Position,
    Protocol,
    Scope,
    Seq,
    action,
    enabled,
    inline,
    invariant,
    require,
)
from ionian.cli.main import run
from ionian.cli.model_checking import induct as command
from ionian.model_check.bounded import circuit, induction
from ionian.model_check.bounded.induction import DEFINED, induct
from ionian.model_check.explore.common import effort, memory
from ionian.model_check.explore.search.breadth_first import reachability
from ionian.platforms.deadline import TimeIsUpError, deadline
from ionian.spec.paxos import Paxos

SMALL = Paxos(Scope(acceptor=2, ballot=2, value=2))


class Term(Ordered): ...


class Index(Position): ...


class Stack(Protocol):
    default_scope = Scope(term=2, index=2)
    log: Seq[Index, Term]
    is_busy: bool

    def init(self) -> None:
        self.log = []
        self.is_busy = False

    @action
    def put(self) -> None:
        require(not self.is_busy)
        self.log.append(0)
        self.is_busy = True

    @action
    def take(self) -> None:
        require(self.is_busy)
        self.log.pop()
        self.is_busy = False

    @invariant
    def moves(self) -> bool:
        return enabled(self.put) or enabled(self.take)


class InBranch(Stack, variant=True):
    @action
    def take(self) -> None:
        if self.is_busy:
            self.log.pop()
        else:
            require(False)
        self.is_busy = False


class InHelper(Stack, variant=True):
    @action
    def take(self) -> None:
        self.drop()
        self.is_busy = False

    @inline
    def drop(self) -> None:
        require(self.is_busy)
        self.log.pop()


class Inherited(Stack, variant=True):
    @action
    def take(self) -> None:
        require(self.is_busy)
        super().take()


class InGuard(Stack, variant=True):
    @action
    def take(self) -> None:
        require(self.is_busy and self.log[1] == 0)
        self.log.pop()
        self.is_busy = False


@pytest.mark.parametrize("spec", [Stack, InBranch, InHelper, Inherited])
def test_an_undefined_effect_leaves_an_action_enabled(spec):
    found = induct(spec()).counterexample
    assert (found.goal, found.reachable) == (DEFINED, "not reachable")
    assert "self.log.pop()" in found.without_value


def test_an_undefined_guard_is_still_undefined():
    protocol = InGuard()
    state = protocol.state_of(log=Seq.empty(Index), is_busy=True)
    with pytest.raises(Exception, match=r"index|position"):
        protocol.holds(protocol.ir.properties[0], state)


def test_the_step_is_shown_before_the_search(monkeypatch):
    shown = []

    def search(*_):
        assert "This step does not preserve" in shown[0]
        return induction.Outcome(), False

    monkeypatch.setattr(command, "show_early", shown.append)
    monkeypatch.setattr(induction._Attempt, "_searched", search)
    assert run(["induct", "paxos", "--acceptors", "2", "--ballots", "2"]) == 3
    assert len(shown) == 1


@pytest.mark.slow
def test_the_search_ends_after_its_effort_unless_it_is_given_memory(monkeypatch):
    monkeypatch.setattr(induction, "SECONDS_IN_CPYTHON", 0)
    monkeypatch.setattr(induction, "SECONDS_COMPILED", 1e-5)
    found = induct(SMALL).counterexample
    assert found.reachable == "not known"
    assert found.searched.endswith(effort.EFFORT_SPENT)
    assert induct(SMALL, max_memory=10**9).counterexample.reachable == "not reachable"


@pytest.mark.slow
def test_cpython_leaves_a_state_with_many_renamings_to_compiled_code(monkeypatch):
    states = []

    def counting(*arguments, search=induction.interpreter.explore_for):
        outcome, _ = search(*arguments)
        states.append(outcome.distinct_states)
        return outcome, False

    monkeypatch.setattr(induction.interpreter, "explore_for", counting)
    monkeypatch.setattr(reachability, "explore_for", lambda *_: (induction.Outcome(), False))
    induct(Paxos(Scope(acceptor=5, ballot=2, value=2)))
    assert 0 < states[0] < 50


def test_a_formula_keeps_the_limit_of_memory(monkeypatch):
    monkeypatch.setattr(memory, "held", itertools.count(0, 10**8).__next__)
    monkeypatch.setattr(circuit, "_GATES_PER_LOOK", 1)
    found = induct(SMALL, max_memory=10**9)
    assert (found.verdict, found.goals) == ("inconclusive", {})
    assert found.stopped.startswith("memory limit of 1")


def test_making_clauses_keeps_the_limit_of_time():
    gates = circuit.Circuit()
    root = gates.all_of([gates.variable() for _ in range(10_000)])
    with deadline(-1), pytest.raises(TimeIsUpError):
        gates.clauses([root], set())


def test_a_formula_in_parts_has_the_same_answers(monkeypatch):
    def answers():
        return {name: word for name, (word, _) in induct(SMALL).goals.items()}

    whole = answers()
    monkeypatch.setattr(circuit, "_CLAUSES_PER_TEXT", 7)
    assert answers() == whole
    assert set(whole.values()) == {"inductive", "not inductive"}
