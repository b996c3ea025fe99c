"""On generated invariants over messages, the reduced searches agree with the plain one."""

import itertools
import random
import re

import pytest

from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.prepare.normal_form.steps import normalized
from ionian.model_check.explore.prepare.reduction.messages import MessageReduction
from ionian.spec.language import State
from tests import search_modes
from tests.model_check.explore.prepare.reduction.test_observed_messages import STEPS
from tests.model_check.explore.search.boxes.random_clusters import action, claim, cluster
from tests.seeds import shifted

EAGER = Options(eager=True)
COVER = Options(eager=True, cover=True)
BOXES = Options(eager=True, cover=True, boxes=True)
WITH_WINNERS = """
class Rounds(Cluster):
    winner: Map[Round, Option[Node]]

    def init(self) -> None:
        super().init()
        self.winner = Map({r: None for r in Round})
""" + action(
    "win",
    "n: Node",
    ["all(self.round[p] == 2 for p in Node)"],
    ["self.winner[self.round[n]] = n"],
)
# In these conditions, N is a node and M is a member of `asks`.
OF_NODE = ("self.round[N] == 0", "self.round[N] == 2", "self.winner[self.round[N]] == N")
OF_MESSAGE = (
    "M.round == 0",
    "M.round == 2",
    "M.round < self.round[M.node]",
    "M.round > self.round[M.node]",
    "self.winner[M.round] == M.node",
    "self.winner[M.round] is not None",
    "self.winner[self.round[M.node]] == M.node",
)
MEMBERS = (
    "Ask(N, Round(0)) in self.asks",
    "Ask(N, Round(2)) in self.asks",
    "Ask(N, self.round[N]) in self.asks",
    "Reply(N, True) in self.replies",
)
# More messages can only make RISES true, and FALLS false. Each form is of the first kind.
LOOPS = (
    "any(RISES for N in Node)",
    "all(RISES for N in Node)",
    "not any(FALLS for N in Node)",
    "not all(FALLS for N in Node)",
    "any(STATE for N in Node if RISES)",
    "all(STATE for N in Node if FALLS)",
    "all(RISES for N in Node if FALLS)",
    "not any(STATE for N in Node if FALLS)",
    "len(Set({N for N in Node if RISES})) > COUNT",
    "len(Set({N for N in Node if FALLS})) <= COUNT",
    "len(Set(Node) - Set({N for N in Node if RISES})) <= COUNT",
    "len(Set({self.round[N] for N in Node if STATE if FALLS})) <= COUNT",
    "sum(1 for N in Node if RISES) > COUNT",
    "sum(1 for N in Node if FALLS) <= COUNT",
    "is_quorum(Set({N for N in Node if RISES}), Node)",
    "not is_quorum(Set({N for N in Node if FALLS}), Node)",
    "Set({N for N in Node if FALLS}) == Set()",
)


class Author(random.Random):
    """Writes invariants that no further message can make true again, so the reductions apply."""

    def invariant(self):
        return f"not ({self.rising(None, 2)})"

    def rising(self, node, depth):
        chance = self.random()
        if depth and chance < (0.2 if node else 0.6):
            return self.loop(f"n{depth}", depth - 1)
        if depth and chance > 0.8:
            parts = (f"({self.rising(node, depth - 1)})" for _ in range(2))
            return self.choice([" and ", " or "]).join(parts)
        if node and self.random() < 0.6:
            return re.sub(r"\bN\b", node, self.choice(MEMBERS))
        test = self.choice(["", "", "not "]) + self.choice(OF_MESSAGE).replace("M", "m")
        loop = f"for m in self.asks if m.node == {node}" if node else "for m in self.asks"
        return self.choice([f"any({test} {loop})", f"sum(1 {loop} if {test}) > 1"])

    def loop(self, node, depth):
        text = self.choice(LOOPS).replace("STATE", self.choice(OF_NODE))
        text = re.sub(r"\bN\b", node, text).replace("COUNT", self.choice("01"))
        text = text.replace("RISES", f"({self.rising(node, depth)})")
        return text.replace("FALLS", f"not ({self.rising(node, depth)})")


def protocol_with(invariants, load_spec):
    """There are more rounds than nodes, so that a round cannot be bugn for a node."""
    claims = (claim("invariant", f"p{i}", text) for i, text in enumerate(invariants))
    return load_spec(cluster(*STEPS, WITH_WINNERS, *claims, rounds=3)).Rounds()


def generated(seed, count):
    author = Author(seed)
    return [author.invariant() for _ in range(count)]


def random_runs(protocol, seed):
    choose = random.Random(seed).choice
    for _ in range(20):
        run = list(protocol.initial_states())
        while later := [after for _, after in protocol.successors(run[-1]) if after not in run]:
            run.append(choose(later))
        yield run


def hides_violation(protocol, invariant, reduction, run):
    """Whether the run's first violation disappears with the messages dropped along the run."""
    reduced = run[0]
    for before, after in itertools.pairwise(run):
        if not protocol.holds(invariant, before):
            break
        values = dict(after.items())
        for name in reduction.sent:
            values[name] = reduced[name] | (after[name] - before[name])
        reduced = reduction.forget(State(tuple(values), tuple(values.values())))
        if protocol.holds(invariant, reduced) != protocol.holds(invariant, after):
            return True
    return False


def seeds(quick, long):
    return [*range(quick), *(pytest.param(s, marks=pytest.mark.long) for s in range(quick, long))]


@pytest.mark.parametrize("seed", seeds(1, 20))
def test_no_run_loses_its_violation(seed, load_spec):
    texts = generated(seed, 30)
    protocol = normalized(protocol_with(texts, load_spec))
    runs, reduced = list(random_runs(protocol, seed)), 0
    for text, invariant in zip(texts, protocol.ir.of_kind("invariant"), strict=True):
        options = Options(eager=True, cover=True, properties=(invariant.name,))
        reduction = MessageReduction(protocol, options)
        reduced += "asks" in reduction.sent
        assert not any(hides_violation(protocol, invariant, reduction, run) for run in runs), text
    assert reduced > 20


def assert_searches_agree(text, reductions, load_spec):
    """Returns the violation. The searches run bare: a cross-check would rescue so small a spec."""
    protocol = protocol_with([text], load_spec)
    plain = search_modes.explore(protocol, Options()).violation
    for options in reductions:
        reduced = search_modes.explore(normalized(protocol, options.cover), options).violation
        assert (reduced is None) == (plain is None), (options, text)
    return plain


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(1, 30))
def test_each_search_gives_the_plain_verdict(seed, load_spec):
    seed = shifted(seed)
    assert_searches_agree(Author(seed).invariant(), [EAGER, COVER, BOXES], load_spec)


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        "len(Set({n for n in Node if Ask(n, Round(0)) not in self.asks})) > 0",
        "all(self.winner[m.round] != m.node for m in self.asks)",
    ],
    ids=["a count of absent messages", "a map from rounds"],
)
def test_boxes_find_the_violation(text, load_spec):
    assert assert_searches_agree(text, [BOXES], load_spec)
