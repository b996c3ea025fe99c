"""Bounded model checking finds what exhaustive checking finds: the same properties, by
counterexamples of the same length.
"""

import json
import os
import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.bounded import expressions as finite_expressions
from ionian.model_check.bounded.bmc import BmcResult, bmc
from ionian.model_check.bounded.circuit import TRUE
from ionian.model_check.bounded.values import Domains, Truth
from ionian.model_check.rule_removal.experiments import EXPERIMENTS, Experiment, run_experiment
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.language import IonianError, Protocol, Scope, SpecError
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests.model_check.broken_rules import PAXOS, RAFT

SHALLOW, DEEP, DEEPEST = 9, 13, 16
"""Steps to violations that are found in seconds, in minutes, and in many hours."""
PATIENT = pytest.mark.skipif(
    "IONIAN_FOR_HOURS" not in os.environ,
    reason="each step more than triples the solver's time; set IONIAN_FOR_HOURS=1 to wait for it",
)


def within(low: int, high: int) -> list[Experiment]:
    """The experiments on Raft with a violation after more than `low` steps and at most `high`."""
    return [e for e in EXPERIMENTS["Raft"] if low < RAFT[e.rule][1] <= high]


def broken(protocol: type[Protocol], experiment: Experiment, depth: int) -> BmcResult:
    """An experiment of `ionian break`, by bounded model checking."""
    removed = () if experiment.quorums else (experiment.rule,)
    at_scope = protocol(experiment.scope, without=removed, quorums=experiment.quorums)
    return bmc(
        at_scope, depth, constraints=experiment.constraints, properties=experiment.properties
    )


# These two take a few seconds each.
DEEP_IN_PAXOS = ("keep the promise", "adopt the value of the highest vote")


@pytest.mark.slow
@pytest.mark.parametrize(
    "experiment",
    [
        pytest.param(e, marks=pytest.mark.long if e.rule in DEEP_IN_PAXOS else (), id=e.rule)
        for e in EXPERIMENTS["Paxos"]
    ],
)
def test_each_rule_of_paxos(experiment: Experiment) -> None:
    wanted, length = PAXOS[experiment.rule]
    found = broken(Paxos, experiment, 13)
    assert (found.verdict, found.property, found.depth) == ("violated", wanted, length)
    assert found.trace is not None
    assert len(found.trace.steps) == length
    assert broken(Paxos, experiment, length - 1).verdict == "holds"


@pytest.mark.long
@pytest.mark.parametrize(
    "experiment",
    [*within(SHALLOW, DEEP), *(pytest.param(e, marks=PATIENT) for e in within(DEEP, DEEPEST))],
    ids=lambda e: e.rule,
)
def test_deeper_rules_of_raft(experiment: Experiment) -> None:
    wanted, length = RAFT[experiment.rule]
    found = broken(Raft, experiment, DEEPEST)
    assert (found.verdict, found.property, found.depth) == ("violated", wanted, length)


@pytest.mark.long
@pytest.mark.parametrize("experiment", within(DEEP, DEEPEST), ids=lambda e: e.rule)
def test_the_solver_finds_the_second_half_of_the_deepest_runs(experiment: Experiment) -> None:
    """The explorer's run is a shortest one, so no shorter way leads from its middle."""
    wanted, length = RAFT[experiment.rule]
    run = run_experiment(Raft, experiment).result.trace
    assert run is not None
    protocol = Raft(run.origin.scope, without=(experiment.rule,))
    found = bmc(protocol, length, start=run.until(length // 2))
    assert (found.verdict, found.property, found.depth) == (
        "violated",
        wanted,
        length - length // 2,
    )


@pytest.mark.slow
def test_with_all_rules_nothing_is_violated() -> None:
    found = bmc(Paxos(Scope(acceptor=3, ballot=2, value=2)), 13)
    assert (found.verdict, found.depth, found.trace, len(found.depth_seconds)) == (
        "holds",
        13,
        None,
        14,
    )
    assert found.ordered_sorts == ("Acceptor", "Value")
    assert bmc(Raft(Scope(node=3, term=2, index=1, value=1)), 7).verdict == "holds"


@pytest.mark.long
def test_raft_with_three_nodes_three_terms_two_entries() -> None:
    assert bmc(Raft(Scope(node=3, term=3, index=2, value=2)), 10).verdict == "holds"


def test_quorums_that_tell_members_apart_leave_their_sort_unordered() -> None:
    experiment = next(e for e in EXPERIMENTS["Paxos"] if e.quorums)
    assert broken(Paxos, experiment, 9).ordered_sorts == ("Value",)


@pytest.mark.slow
def test_constraints_bound_the_search() -> None:
    protocol = Raft(Scope(node=3, term=1, index=1, value=1), without=("vote once per term",))
    assert bmc(protocol, 8).verdict == "violated"
    assert bmc(protocol, 8, constraints=("one-candidate-per-term",)).verdict == "holds"


@pytest.mark.slow
def test_it_continues_from_a_trace() -> None:
    protocol = Raft(Scope(node=3, term=1, index=1, value=1), without=("vote once per term",))
    whole = bmc(protocol, 8).trace
    assert whole is not None
    found = bmc(protocol, 5, start=whole.until(5))
    assert (found.verdict, found.depth, found.ordered_sorts) == ("violated", 3, ())
    assert found.trace is not None
    assert found.trace.states[:6] == whole.states[:6]
    assert len(found.trace.steps) == 8


@pytest.mark.slow
def test_a_timeout_is_inconclusive() -> None:
    found = bmc(Raft(Scope(node=3, term=3, index=2, value=2)), 30, timeout=2)
    assert (found.verdict, found.stopped) == ("inconclusive", "timeout")
    assert 0 <= found.depth < 30
    assert found.seconds < 20


def test_an_interrupt_is_inconclusive() -> None:
    def progress(depth: int, seconds: float) -> None:
        if depth == 2:
            raise KeyboardInterrupt

    found = bmc(Paxos(Scope(acceptor=2, ballot=2, value=1)), 9, progress=progress)
    assert (found.verdict, found.stopped, found.depth) == ("inconclusive", "interrupted", 2)


def test_a_wrong_answer_of_the_solver_is_not_believed(monkeypatch: pytest.MonkeyPatch) -> None:
    """Break the encoding: what it reports is an internal error, not a violation."""
    monkeypatch.setattr(finite_expressions.Evaluator, "_Member", lambda self, e: Truth(-TRUE))
    with pytest.raises(EngineError, match="internal error"):
        bmc(Paxos(Scope(acceptor=2, ballot=1, value=1)), 6)


def test_a_step_that_cpython_takes_otherwise_is_an_error_of_the_encoding(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    protocol = Consensus(Scope(value=2), without=("choose only once",))
    monkeypatch.setattr(
        Domains, "decode_state", lambda self, answer, variables: protocol.initial_states()[0]
    )
    with pytest.raises(
        EngineError,
        match=r"CPython disagrees with step 1 of the solver's run, choose\(v=v1\);",
    ):
        bmc(protocol, 3)


UNDEFINED = '''"""A field of None."""

from __future__ import annotations

from ionian import Map, Option, Ordered, Protocol, Scope, Sort, action, invariant, record, \
require


class Node(Sort):
    """A process."""


class Term(Ordered):
    """A time."""


class Late(Protocol):
    """Each process takes a term; one action forgets to ask whether there is one."""

    default_scope = Scope(node=2, term=3)

    seen: Map[Node, Option[Term]]
    count: Map[Node, Term]

    def init(self) -> None:
        """Nothing seen."""
        self.seen = Map({n: None for n in Node})
        self.count = Map({n: Term(0) for n in Node})

    @action
    def tick(self, n: Node) -> None:
        """One more."""
        self.count[n] = self.count[n] + 1

    @action
    def look(self, n: Node) -> None:
        """Undefined where nothing has been seen."""
        require(self.count[n] == 1)
        require(self.seen[n] < self.count[n])
        self.seen[n] = None

    @invariant
    def fine(self) -> bool:
        """Always."""
        return all(self.count[n] >= 0 for n in Node)
'''


def test_an_undefined_expression_is_an_error_with_its_place(load_spec) -> None:
    protocol = load_spec(UNDEFINED).Late(Scope(node=2, term=3))
    with pytest.raises(SpecError, match="step look.*is undefined"):
        bmc(protocol, 5)
    assert bmc(protocol, 1).verdict == "holds"


GUARDED_INIT = '''"""A guard in init."""

from __future__ import annotations

from ionian.spec.language import Map, Protocol, Scope, Sort, action, invariant, require


class Node(Sort):
    """A process."""


class Chosen(Protocol):
    """One or two processes are on; another may follow."""

    default_scope = Scope(node=3)

    on: Map[Node, bool]

    def init(self, a: Node, b: Node) -> None:
        """Some are on."""
        require({guard})
        self.on = Map({{n: n == a or n == b for n in Node}})

    @action
    def follow(self, n: Node) -> None:
        """One more."""
        self.on[n] = True

    @invariant
    def not_all(self) -> bool:
        """Some process is off."""
        return any(not self.on[n] for n in Node)
'''


@pytest.mark.parametrize(
    ("guard", "verdict", "depth"),
    [("a != b", "violated", 1), ("a == b", "violated", 2), ("False", "no initial state", None)],
)
def test_guards_in_init(load_spec, guard: str, verdict: str, depth: int) -> None:
    protocol = load_spec(GUARDED_INIT.format(guard=guard)).Chosen(Scope(node=3))
    if not protocol.initial_states():
        with pytest.raises(SpecError, match=verdict):
            bmc(protocol, 3)
        return
    found = bmc(protocol, 3)
    assert (found.verdict, found.depth) == (verdict, depth)


def test_options_that_do_not_fit_are_refused() -> None:
    with pytest.raises(IonianError, match="depth"):
        bmc(Consensus(Scope(value=2)), -1)
    with pytest.raises(SpecError, match=r"there is type_invariant, .*agreement"):
        bmc(Consensus(Scope(value=2)), 1, properties=("no such property",))


def test_the_command(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    json_file, itf_file = tmp_path / "result.json", tmp_path / "trace.itf.json"
    arguments = ["bmc", "consensus", "--values", "2", "--max-depth", "3"]
    assert (
        run(
            [
                *arguments,
                "--without",
                "choose only once",
                "--json",
                str(json_file),
                "--itf",
                str(itf_file),
            ]
        )
        == 1
    )
    assert "VIOLATED  agreement after 2 steps, the fewest from the start" in capsys.readouterr().out
    found = json.loads(json_file.read_text())
    assert {k: found[k] for k in ("spec", "scope", "engine", "verdict", "depth", "property")} == {
        "spec": (
"consensus"
), "scope": {"value": 2}, "engine": "bmc", "verdict": "violated", "depth": 2, "property": (
"agreement"
),
    }  # fmt: skip
    assert len(found["trace"]) == 3
    assert len(found["depth_seconds"]) == 3
    assert len(itf.parse(itf_file.read_text()).states) == 3
    assert run(["replay", str(itf_file)]) == 0
    assert run(arguments) == 0
    verdict = (
        "HOLDS  no run of up to 3 steps in this scope violates a property\n"
        "scope: 2 values\nchecked: agreement and stability\n"
    )
    assert f"{verdict}longer behaviours were not checked" in (shown := capsys.readouterr().out)
    assert "clauses" not in shown
    assert run([*arguments, "--stats"]) == 0
    assert re.search(
        r"^steps  seconds\n0 .*\n1 .*\n2 .*\n3 .*\n\d+ clauses",
        capsys.readouterr().out,
        flags=re.MULTILINE,
    )
    assert run(["bmc", "raft", "--nodes", "3", "--max-depth", "40", "--max-time", "1"]) == 3
    assert "INCONCLUSIVE  stopped: timeout; no violation within" in capsys.readouterr().out
    assert run(["bmc", "consensus"]) == 2
    assert "--max-depth" in capsys.readouterr().err
