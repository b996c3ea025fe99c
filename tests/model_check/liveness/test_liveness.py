"""Liveness: the search for fair loops against a naive one, both engines, and the
two shipped specs.
"""

import io
import itertools
import random
import sys
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import numpy as np
import numpy.typing as npt
import pytest

from ionian import assert_holds, check
from ionian.model_check.explore.common.contract import Save
from ionian.model_check.liveness.compiled_graph import GraphExplorer
from ionian.model_check.liveness.graph import Graph
from ionian.model_check.liveness.search import Path as Lasso
from ionian.model_check.liveness.search import Search
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.running.fairness import Fairness
from ionian.model_check.shared.running.lassos import instances, unfair
from ionian.model_check.tla import export
from ionian.report.model_checking.check import print_result
from ionian.report.shared.printing import console
from ionian.spec.language import (
    IonianError,
    Ordered,
    Protocol,
    Scope,
    SpecError,
    action,
    eventually,
    eventually_always,
    infinitely_often,
    leads_to,
    require,
)
from ionian.spec.paxos_family.proposers import Proposers
from ionian.spec.raft_family.elections import Elections
from tests.model_check.readers_writers import ReadersWriters
from tests.model_check.semaphore import Strong, Weak

sys.path.insert(0, str(Path(__file__).parents[1] / "explore" / "native"))
from differential import uncompiled

SMALL = Proposers(Scope(acceptor=2, proposer=2))
CONDITIONS = 3


def random_graph(chance: random.Random) -> tuple[Graph, SimpleNamespace]:
    """A graph of a few states, and which of its fairness conditions are strong."""
    size = chance.randint(1, 5)
    edges = sorted(
        {
            (chance.randrange(size), chance.randrange(size), chance.randrange(-1, CONDITIONS))
            for _ in range(chance.randint(0, 9))
        }
    )
    moving = np.array([e for e in edges if e[0] != e[1]], np.int64).reshape(-1, 3)
    limits = np.array(
        [
            (chance.randrange(size), chance.randrange(CONDITIONS))
            for _ in range(chance.choice([0, 0, 1]))
        ],
        np.int64,
    ).reshape(-1, 2)
    truth = np.array([chance.randrange(4) for _ in range(size)], np.int64)
    fairness = SimpleNamespace(
        names=["a", "b", "c"],
        strong=[chance.random() < 0.5 for _ in range(CONDITIONS)],
    )
    # A step may meet several conditions, and several kinds of steps may meet one.
    fairness.conditions = [
        frozenset({label, chance.randrange(CONDITIONS)}) for label in range(CONDITIONS)
    ]
    return Graph(1, *moving.T, limits, truth, lambda i, s: False), fairness


def fair(graph: Graph, fairness: SimpleNamespace, loop: set[int], labels: set[int]) -> bool:
    """Whether a loop through these states, whose steps have these labels, is fair."""
    strong, taken = (
        fairness.strong,
        {c for label in labels - {-1} for c in fairness.conditions[label]},
    )
    possible = {
        (int(s), int(c)) for s, c in zip(graph.sources, graph.labels, strict=True) if c >= 0
    } | {(int(s), int(c)) for s, c in graph.limits}
    possible = {(s, c) for s, label in possible for c in fairness.conditions[label]}
    here = [[(s, c) in possible for s in loop] for c in range(CONDITIONS)]
    return all(
        c in taken or not (any(here[c]) if strong[c] else all(here[c])) for c in range(CONDITIONS)
    )


def members(mask: npt.NDArray[np.bool_]) -> set[int]:
    """The states for which a mask is true."""
    return set(map(int, np.flatnonzero(mask)))


def reached(graph: Graph, seeds: set[int], allowed: set[int]) -> set[int]:
    """The states that can be reached within the allowed ones."""
    found = seeds & allowed
    while (
        more := {
            int(t)
            for s, t in zip(graph.sources, graph.targets, strict=True)
            if s in found and t in allowed
        }
        - found
    ):
        found |= more
    return found


def violated(
    graph: Graph, fairness: SimpleNamespace, kind: str, holds: set[int], after: set[int] | None
) -> bool:
    """The same question, answered by trying every set of states as a loop."""
    states = set(range(graph.size))
    known = reached(graph, {0}, states)
    region = states if kind == "eventually_always" else states - holds
    seeds = known if kind != "eventually" else {0} if after is None else known & after
    inside = reached(graph, seeds, region)
    for count in range(1, len(inside) + 1):
        for loop in map(set, itertools.combinations(inside, count)):
            if any(reached(graph, {s}, loop) != loop for s in loop) or (
                kind == "eventually_always" and loop <= holds
            ):
                continue
            edges = zip(graph.sources, graph.targets, graph.labels, strict=True)
            if fair(
                graph, fairness, loop, {int(c) for s, t, c in edges if s in loop and t in loop}
            ):
                return True
    return False


def is_right(graph: Graph, fairness: SimpleNamespace, lasso: Lasso) -> bool:
    """Whether a lasso follows the steps from the initial state, closes its loop, and is fair."""
    states = [lasso.start]
    for edge in lasso.steps:
        assert graph.sources[edge] == states[-1]
        states.append(int(graph.targets[edge]))
    loop = lasso.steps[lasso.before :]
    return (
        lasso.start == 0
        and states[lasso.before] == states[-1]
        and fair(graph, fairness, set(states[lasso.before :]), {int(graph.labels[e]) for e in loop})
    )


def test_the_search_finds_what_a_naive_one_finds() -> None:
    found = {
        kind: [0, 0] for kind in ("eventually", "leads_to", "infinitely_often", "eventually_always")
    }
    for seed in range(1500):
        graph, fairness = random_graph(random.Random(seed))
        known = reached(graph, {0}, set(range(graph.size)))
        if len(known) < graph.size:
            continue
        holds, after = (graph.truth & 1) != 0, (graph.truth & 2) != 0
        for kind, counts in found.items():
            since = after if kind == "leads_to" else None
            written = "eventually" if kind == "leads_to" else kind
            search = Search(graph, fairness.strong, fairness.conditions)
            lasso = search.violation(kind, holds, after)
            wrong = violated(
                graph, fairness, written, members(holds), None if since is None else members(since)
            )
            assert (lasso is not None) == wrong, (seed, kind)
            assert lasso is None or is_right(graph, fairness, lasso), (seed, kind)
            # The count of ends says whether the bounds of the scope made the difference.
            within = violated(
                replace(graph, limits=graph.limits[:0]),
                fairness,
                written,
                members(holds),
                None if since is None else members(since),
            )
            assert wrong or (search.ends_of_scope > 0) == within, (seed, kind)
            counts[wrong] += 1
    assert all(min(counts) > 50 for counts in found.values()), found


@pytest.mark.slow
def test_both_engines_make_the_same_graph() -> None:
    """For random protocols with random fairness; generated programs as plain Python."""
    uncompiled("graphs", 0, 60)


@pytest.mark.parametrize(
    ("protocol", "action", "violated"),
    [
        (SMALL, "choose_leader", "a_value_is_chosen"),
        (SMALL, "accept", "the_last_one_succeeds"),
        (Elections(Scope(node=2)), "wait_longer", "an_entry_is_committed"),
        (Elections(Scope(node=2)), "store", "the_last_one_commits"),
    ],
    ids=lambda x: x if isinstance(x, str) else x.ir.name,
)
def test_each_needs_its_fairness(protocol, action, violated) -> None:
    assert check(protocol, engine="interpreter").verdict == "holds"
    result = check(protocol, engine="interpreter", unfair=(action,))
    assert (result.verdict, result.property) == ("violated", violated)
    trace = result.trace
    assert trace.states[trace.loop] == trace.states[-1]
    assert unfair(protocol, Fairness(protocol, (action,)), trace) == []
    # With the fairness in force, the same behaviour is none of the protocol's.
    assert any(name.startswith(action) for name in unfair(protocol, Fairness(protocol), trace))
    assert itf.read(itf.parse(itf.write(trace)), protocol) == trace


@pytest.mark.slow
def test_elections_that_collide_for_ever() -> None:
    result = check(Elections(), engine="interpreter", unfair=("wait_longer",))
    out = io.StringIO()
    print_result(console(out), result)
    assert "↻  2  │  ●C   │   n2 starts an election\n" in out.getvalue()
    assert "\n     then steps 2 to 4 repeat forever\n" in out.getvalue()
    assert (
        "VIOLATED  an_entry_is_committed: after 1 step, steps 2 to 4 repeat forever"
        in out.getvalue()
    )


def test_compiled() -> None:
    """The native engine finds the same lasso."""
    for engine in ("native", "interpreter"):
        assert check(SMALL, engine=engine).verdict == "holds"
    found = [
        check(SMALL, engine=engine, unfair=("choose_leader",)).trace
        for engine in ("native", "interpreter")
    ]
    assert found[0] == found[1]


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_a_property_with_a_parameter_holds_for_each_element(engine) -> None:
    assert check(Strong(), engine=engine).verdict == "holds"
    result = check(Weak(), engine=engine)
    assert (result.property, result.explanation.conjunct) == ("nobody_starves", "holder == c")
    assert dict(result.explanation.values)["c"] == "c1"
    assert [step.action for step, _ in result.trace.steps[result.trace.loop :]] == [
        "ask",
        "enter",
        "leave",
    ]


def test_a_port_gets_its_published_count() -> None:
    result = assert_holds(ReadersWriters)
    assert (result.distinct_states, result.depth + 1) == (21_527, 13)
    assert check(ReadersWriters(), unfair=("stop",)).verdict == "violated"


class Hour(Ordered):
    """An hour."""


class Clock(Protocol):
    """Continues forever, but the scope does not."""

    default_scope = Scope(hour=3)
    weakly_fair = ("tick",)

    hour: Hour
    """The current hour."""

    def init(self) -> None:
        """It is 0 o'clock."""
        self.hour = Hour(0)

    @action
    def tick(self) -> None:
        """An hour passes."""
        self.hour = self.hour + 1

    @infinitely_often
    def it_is_early(self) -> bool:
        """False, but no run within the scope shows it."""
        return self.hour == 0

    @eventually
    def it_gets_late(self) -> bool:
        """True."""
        return self.hour == 2

    @eventually_always
    def it_stays_late(self) -> bool:
        """True."""
        return self.hour > 0


def test_a_run_that_only_the_scope_ends_is_no_counterexample() -> None:
    result = check(Clock(), engine="interpreter")
    assert (result.verdict, result.endless_ends) == ("inconclusive", 1)
    assert (result.trace, result.unjudged.loop) == (None, 2)
    out = io.StringIO()
    print_result(console(out), result)
    text = " ".join(out.getvalue().split())
    assert "1 infinite run not checked, because the scope ends it" in text
    assert f"INCONCLUSIVE {result.unjudged.violates} fails in the run above" in text
    stops = check(Clock(), engine="interpreter", properties=("it_gets_late",), unfair=("tick",))
    assert (stops.property, stops.trace.loop, len(stops.trace.steps)) == ("it_gets_late", 0, 0)
    assert (
        instances(Clock(), *Clock.ir.of_kind("eventually"))[0].wrong_for_ever(stops.trace)
        == stops.trace.initial
    )


class Alarm(Clock):
    """The scope ends before the alarm."""

    @leads_to
    def it_rings(self) -> tuple[bool, bool]:
        """Nothing in the scope tests it."""
        return int(self.hour) == 7, False

    @eventually
    def it_gets_very_late(self) -> bool:
        """The scope ends the same run for this property."""
        return int(self.hour) == 7


def test_a_premise_that_is_never_true_is_named_in_the_verdict() -> None:
    with pytest.raises(AssertionError) as raised:
        assert_holds(Alarm, properties=("it_rings",))
    assert " first condition never true: it_rings (raise the scope's `hour`)" in " ".join(
        str(raised.value).split()
    )
    assert_holds(Alarm, properties=("it_rings",), unreached=["it_rings"])
    assert check(Alarm()).endless_ends == 1


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_the_time_limit_also_ends_liveness(engine, monkeypatch) -> None:
    monkeypatch.setattr(
        "ionian.model_check.liveness.check.time",
        SimpleNamespace(perf_counter=itertools.count(step=6000).__next__),
    )
    result = check(Clock(), engine=engine, max_time=5000)
    assert (result.stopped, result.distinct_states, result.temporal) == (
        "time limit of 5000 s",
        3,
        (),
    )


def test_safety_is_checked_to_the_end_if_the_graph_is_too_large(monkeypatch) -> None:
    states = check(SMALL).distinct_states
    monkeypatch.setattr(GraphExplorer, "reserve", lambda self: len(self.edges) << 60)
    result = check(SMALL)
    assert (result.stopped[:12], result.distinct_states, result.temporal) == (
        "memory limit",
        states,
        (),
    )


def test_a_saved_search_finds_the_same_lasso(tmp_path) -> None:
    result = check(Weak(), save=Save(tmp_path))
    assert (result.verdict, result.trace) == ("violated", check(Weak(), workers=2).trace)


def test_unfair_is_not_ignored_in_silence() -> None:
    with pytest.raises(IonianError, match="Leave --symmetry out"):
        check(SMALL, symmetry=True, unfair=("accept",))


def test_reductions_do_not_go_with_it() -> None:
    twice = check(SMALL, engine="interpreter", symmetry=True)
    assert "a_value_is_chosen" in twice.properties
    assert "liveness takes a second search" in twice.warnings[0]
    for options in ({"symmetry": True}, {"max_depth": 3}):
        with pytest.raises(IonianError, match="`a_value_is_chosen` is a liveness property, and --"):
            check(SMALL, engine="interpreter", properties=("a_value_is_chosen",), **options)


def test_fairness_names_actions_and_their_parameters() -> None:
    for text, message in {
        "tock": "names no action; did you mean `tick`",
        "tick(n)": "`n` is not a parameter of `tick`",
        "tick()": "names no action",
    }.items():
        wrong = Clock()
        wrong.weakly_fair = (text,)
        with pytest.raises(SpecError, match=message.replace("(", r"\(").replace(")", r"\)")):
            Fairness(wrong)
    with pytest.raises(SpecError, match="has no fairness for `tock`"):
        Fairness(Clock(), ("tock",))


def test_a_forgotten_comma_is_an_error_of_check_and_export(monkeypatch) -> None:
    monkeypatch.setattr(Clock, "weakly_fair", "tick")
    for engine in (check, export):
        with pytest.raises(SpecError, match="with the comma"):
            engine(Clock())


class Yesterday(Clock):
    """A predicate is undefined at first."""

    @eventually
    def it_was_early(self) -> bool:
        """No hour comes before 0."""
        return self.hour - 1 == 0


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_a_predicate_without_a_value_is_an_error(engine) -> None:
    with pytest.raises(SpecError, match="property `it_was_early` is undefined"):
        check(Yesterday(), engine=engine)


class Unborn(Clock, variant=True):
    """Has no behaviour at all."""

    def init(self, hour: Hour) -> None:
        """No hour of the scope will do."""
        require(int(hour) > 7)
        self.hour = hour


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_nothing_holds_without_an_initial_state(engine) -> None:
    with pytest.raises(SpecError, match="no initial state in this scope"):
        check(Unborn(), engine=engine)
