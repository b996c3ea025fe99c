"""The search of all fair runs agrees with one that tries every set of states as a loop."""

import itertools
import random
from collections import Counter

import networkx as nx
import pytest

from ionian.model_check.prove_liveness.model_checking import check_theorems
from ionian.model_check.prove_liveness.semantics import instances, moves_from, neglected

SPEC = """
from ionian import *

class Level(Ordered): ...

class P(Protocol):
    default_scope = Scope(level=2)
    a: bool
    b: bool
    level: Level

    def init(self) -> None:
        self.a = False
        self.b = False
        self.level = Level(0)
{actions}
    @liveness({assumptions})
    def t(self, p: bool) -> tuple[bool, bool]:
        return {start}, {goal}
"""
ACTION = """
    @action
    def {name}(self, x: bool) -> None:
        require({guard})
        {effect}

    @steps_of({name}, each={each})
    def some_{name}(self, p: bool, x: bool) -> bool:
        return {where}
"""
EFFECTS = [
    "self.a = not self.a",
    "self.b = not self.b",
    "self.a = x",
    "self.b = x",
    "self.level += 1",
    "self.level = Level(0)",
]


def random_theorem(dice):
    """Five actions, of which some steps are fair or forbidden, depending on the state."""

    def literal(*more):
        return dice.choice(["", "not "]) + dice.choice(
            ["self.a", "self.b", "self.level == Level(0)", *more]
        )

    actions, assumed = "", {"never": "", "weakly_fair": "", "strongly_fair": ""}
    for name, effect in zip("fghij", dice.sample(EFFECTS, 5), strict=True):
        kind = dice.choice([*assumed, "weakly_fair", "strongly_fair"])
        assumed[kind] += f"some_{name}, "
        actions += ACTION.format(
            name=name,
            guard=dice.choice(["True", "True", literal("x")]),
            effect=effect,
            each=() if kind == "never" else dice.choice([(), ("x",)]),
            where=dice.choice(["True", literal("p", "x")]),
        )
    return SPEC.format(
        actions=actions,
        assumptions=", ".join(f"{kind}=({names})" for kind, names in assumed.items()),
        start=dice.choice(["True", literal("p")]),
        goal=dice.choice([literal(), literal(), f"{literal()} and {literal('p')}"]),
    )


def naive_runs(instance):
    """The number of starts, those that reach no loop at all, and whether a loop is fair."""
    states, moves = instance.protocol.initial_states(), {}
    for state in states:
        moves[state] = list(moves_from(instance.protocol, state))
        states += {move.after for move in moves[state]} - {None, *states}
    waiting = nx.MultiDiGraph()
    waiting.add_nodes_from(state for state in states if not instance.is_reached(state))
    for state in list(waiting):
        for move in moves[state]:
            if move.after in waiting and instance.allows(state, move.step):
                waiting.add_edge(state, move.after, met=instance.fairness_of(state, move.step))

    def is_fair(loop, beyond_scope):
        def possible(state):
            steps = (m.step for m in moves[state] if beyond_scope or m.after is not None)
            return {each for step in steps for each in instance.fairness_of(state, step)}

        done = {each for *_, met in loop.edges.data("met") for each in met}
        return not neglected([possible(state) for state in loop], done)

    subsets = (itertools.combinations(waiting, n + 1) for n in range(len(waiting)))
    parts = (waiting.subgraph(subset) for subset in itertools.chain(*subsets))
    loops = [p for p in parts if nx.is_strongly_connected(p) and is_fair(p, beyond_scope=False)]
    ends = [
        [loop for loop in loops if nx.has_path(waiting, state, next(iter(loop)))]
        for state in states
        if instance.starts(state, False)
    ]
    is_false = any(is_fair(loop, beyond_scope=True) for loop in itertools.chain(*ends))
    return len(ends), ends.count([]), is_false


@pytest.mark.slow
def test_random_theorems_with_assumptions(load_spec):
    verdicts = Counter()
    for seed in range(40):
        result = check_theorems(load_spec(random_theorem(random.Random(seed))).P())
        each = map(naive_runs, instances(result.protocol, result.theorems[0]))
        started, reached, refuted = map(sum, zip(*each, strict=True))
        runs = result.found["t"]
        assert (runs.lasso is not None) == (refuted > 0), seed
        assert refuted or (runs.started, runs.reached) == (started, reached), seed
        verdicts["false" if refuted else "true" if started == reached else "cut"] += 1
    assert min(verdicts[kind] for kind in ("false", "true", "cut")) >= 3, verdicts


@pytest.mark.parametrize(("where", "verdict"), [("True", "holds"), ("p", "violated")])
def test_a_loop_has_no_forbidden_step(load_spec, where, verdict):
    """`leave` is only weakly fair, so a run that keeps closing the door need not take it."""
    actions = (
        ACTION.format(name=name, guard=guard, effect=effect, each=(), where=selected)
        for name, guard, effect, selected in [
            ("open", "True", "self.a = True", "True"),
            ("close", "True", "self.a = False", where),
            ("leave", "self.a", "self.b = True", "True"),
        ]
    )
    assumed = "never=some_close, weakly_fair=(some_open, some_leave)"
    text = SPEC.format(actions="".join(actions), assumptions=assumed, start="True", goal="self.b")
    assert check_theorems(load_spec(text).P()).verdict == verdict
