"""Random protocols of nodes that send messages, and their comparison with all that CPython reaches.

`python -m tests.model_check.explore.search.boxes.random_clusters FIRST LAST` takes some seeds.
"""

import gc
import itertools
import random
import re
import sys
import tempfile
from collections import Counter
from pathlib import Path

from ionian.model_check.explore.certify.checker.checking import Checker
from ionian.model_check.explore.certify.checker.claim import Claim
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.permutations import permutations, permute
from ionian.model_check.explore.search.boxes.abstraction_choice import relaxation_choices
from ionian.model_check.explore.search.boxes.certificate import certificate_of_boxes
from ionian.model_check.explore.search.boxes.kernel.commands import Command
from ionian.model_check.explore.search.boxes.search import BoxSearch
from ionian.model_check.explore.search.boxes.worker import EXACT
from ionian.model_check.shared.verdicts.verdict import confirm
from tests.spec_files import load

MAX_STATES = 200
STEPS, OF_A_TEXT = 6, 10
"""To save compiling, a string has six actions. Ten protocols take different choices of them."""
HEAD = """
from __future__ import annotations
from ionian.spec.language import *

class Node({sort}): pass
class Round(Ordered): pass

@record
class Ask:
    node: Node
    round: Round

@record
class Reply:
    node: Node
    yes: bool

class Cluster(Protocol):
    default_scope = Scope(node={nodes}, round={rounds})
    round: Map[Node, Round]
    on: Map[Node, bool]
    peer: Map[Node, Option[Node]]
    chief: Option[Node]
    done: bool
    asks: Set[Ask]
    replies: Set[Reply]

    def init(self) -> None:
        self.round = Map({{n: Round(0) for n in Node}})
        self.on = Map({{n: False for n in Node}})
        self.peer = Map({{n: None for n in Node}})
        self.chief = None
        self.done = False
        self.asks = Set()
        self.replies = Set()

    def is_late(self, k: Node) -> bool:
        return self.round[k] > 0
"""
# In these parts, N represents a node.
OF_NODE = (
    "self.on[N]",
    "not self.on[N]",
    "self.is_late(N)",
    "self.round[N] == 0",
    "self.peer[N] is None",
    "self.peer[N] is not None",
)
AT_FIRST = ("not self.on[N]", "self.round[N] == 0", "not self.done", "self.chief != N")
OF_SHARED = ("self.done", "not self.done", "self.chief is None", "self.chief == N")
CHANGES = ("self.on[N] = True", "self.on[N] = not self.on[N]", "self.round[N] = self.round[N] + 1")
RESETS = ("self.on[N] = False", "self.peer[N] = None", "self.round[N] = Round(0)")
SENDS = ("self.asks |= {Ask(N, self.round[N])}", "self.replies |= {Reply(N, self.on[N])}")
SHARES = ("self.done = True", "self.chief = N", "self.done = not self.done")
OF_STEP = (
    "after.on[N] == self.on[N]",
    "after.round[N] <= self.round[N]",
    "after.round[N] >= self.round[N]",
    "after.peer[N] == self.peer[N]",
    "after.done == self.done",
)


def action(name, parameters, guards, effects):
    lines = [*(f"require({guard})" for guard in guards), *effects]
    body = "".join(f"        {line}\n" for line in lines)
    return f"\n    @action\n    def {name}(self, {parameters}) -> None:\n{body}"


def claim(kind, name, body):
    after = ", after: Cluster" if "after." in body else ""
    return f"\n    @{kind}\n    def {name}(self{after}) -> bool:\n        return {body}\n"


def cluster(*parts, nodes=2, rounds=2, sort="Sort"):
    return HEAD.format(sort=sort, nodes=nodes, rounds=rounds) + "".join(parts)


class Author(random.Random):
    def of(self, parts, node="N"):
        return re.sub(r"\bN\b", node, self.choice(parts))

    def maybe(self, chance, parts):
        return [self.choice(parts)] * (self.random() < chance)

    def text(self):
        first = action("start", "n: Node", [], [self.of(CHANGES, "n"), self.of(SENDS[:1], "n")])
        kinds = (self.own, self.ask, self.ask, self.reply, self.joint, self.ownerless, self.quorum)
        steps = [self.choice(kinds)(f"step_{i}") for i in range(STEPS)]
        claims = [
            claim("witness", "seen", f"not ({self.formula(False)})"),
            claim("witness", "stepped", f"not ({self.formula(True)})"),
            claim("action_property", "safe", self.formula(True))
            if self.random() < 0.4
            else claim("invariant", "safe", self.formula(False)),
        ]
        nodes, rounds = self.choice([(2, 1), (2, 2), (2, 2), (2, 2), (2, 3), (3, 1), (3, 2)])
        if self.random() < 0.1 and "is_quorum" not in "".join(claims):
            return cluster(first, *steps, *claims, nodes=nodes, rounds=rounds, sort="Ordered")
        return cluster(first, *steps, *claims, nodes=nodes, rounds=rounds)

    def step(self, name, parameters, guards, effects, owner="n"):
        return self.of([action(name, parameters, [f'in_force("{name}")', *guards], effects)], owner)

    def usual(self, name, parameters, guards, effects=(), owner="n"):
        guards = [*guards, *self.maybe(0.6, OF_NODE), *self.maybe(0.15, OF_SHARED)]
        effects = [*effects, *self.maybe(0.5, CHANGES + RESETS), *self.maybe(0.4, SENDS)]
        effects += self.maybe(0.2 if effects else 1, SHARES)
        self.shuffle(effects)
        return self.step(name, parameters, guards, effects, owner)

    def own(self, name):
        return self.usual(name, "n: Node", [])

    def ask(self, name):
        tests = ("m.node != N", "m.round >= self.round[N]", "m.round > self.round[N]")
        effects = (
            "self.round[N] = m.round",
            "self.peer[N] = m.node",
            "self.replies |= {Reply(m.node, True)}",
        )
        return self.usual(
            name,
            "n: Node, m: Ask",
            ["m in self.asks", *self.maybe(0.8, tests)],
            self.maybe(0.9, effects),
        )

    def reply(self, name):
        if self.random() < 0.5:
            guards = ["m in self.replies", *self.maybe(0.5, ["m.yes"])]
            return self.usual(name, "m: Reply", guards, owner="m.node")
        guards = ("Reply(N, True) in self.replies", "any(x.node != N for x in self.replies)")
        return self.usual(name, "n: Node", [self.choice(guards)])

    def quorum(self, name):
        guards = (
            "2 * len({x.node for x in self.asks} | {N}) > len(Node)",
            "sum(x.round >= self.round[N] for x in self.asks) >= 2",
            "{x.node for x in self.replies} == set(Node)",
            "len(self.asks) + len(self.replies) > 2",
        )
        if self.random() < 0.3:
            return self.usual(name, "n: Node, m: Reply", ["m in self.replies", self.choice(guards)])
        return self.usual(name, "n: Node", [self.choice(guards)])

    def joint(self, name):
        other = self.of(OF_NODE, "p")
        if self.random() < 0.5:
            return self.usual(
                name, "n: Node", [f"{self.choice(['all', 'any'])}({other} for p in Node if p != N)"]
            )
        effects = self.maybe(0.7, ["self.peer[N] = p", "self.on[N] = self.on[p]"])
        return self.usual(name, "n: Node, p: Node", ["p != N", other], effects)

    def ownerless(self, name):
        guards = [f"{each}({self.of(OF_NODE, 'p')} for p in Node)" for each in ("all", "any")]
        effects = (*SHARES, "self.asks |= {Ask(N, Round(0))}")
        return self.step(name, "n: Node", self.maybe(0.8, guards), [self.choice(effects)])

    def formula(self, on_step):
        """A condition on one, two, three or all nodes."""
        own = self.of(OF_STEP if on_step else AT_FIRST, "n")
        own = " or ".join(
            [own, *(self.of(OF_NODE + OF_SHARED, "n") for _ in range(self.randint(0, 1)))]
        )
        other, third = self.of(OF_NODE, "p"), self.of(OF_NODE, "q")
        return self.choice(
            [
                f"all({own} for n in Node)",
                f"all({own} or {other} for n in Node for p in Node if n != p)",
                f"all({own} or all({other} for p in Node) for n in Node)",
                f"any({own} for n in Node)",
                f"all({own} for n in Node) or all({other} for p in Node)",
                f"not any(not ({own}) and {other} and {third} "
                "for n in Node for p in Node for q in Node)",
                f"is_quorum(Set({{n for n in Node if {own}}}), Node)",
            ]
        )


class Truth:
    """What a search without any reduction finds under CPython."""

    def __init__(self, protocol, most=MAX_STATES):
        checks = Checks(protocol, tuple(p.name for p in protocol.ir.safety_properties), ())
        self.states = list(protocol.initial_states())
        self.is_violated, self.taken = False, set()
        seen, reached = set(self.states), {w.name: None for w in checks.witnesses}
        for state in self.states:
            self.is_violated |= bool(checks.state(state))
            if self.is_violated or len(seen) > most:
                break
            checks.witness(reached, 0, state)
            for step, after in protocol.successors(state):
                self.taken.add(step.action)
                self.is_violated |= bool(checks.step(state, after))
                checks.witness(reached, 0, state, after)
                if after not in seen:
                    seen.add(after)
                    self.states.append(after)
        self.is_known = self.is_violated or len(seen) <= most
        self.witnesses = {name for name, depth in reached.items() if depth is not None}


def cores_in_boxes(search):
    """All states of the boxes, in all renamings, without messages."""
    heap, cores = search.worker_pool.own.begin(EXACT, 0), set()
    for shared in search.sweep.values:
        for row in search.sweep.uncovered(shared):
            heap.run(Command.READ_ROW, rows=row)
            box = heap.memory.offer
            cores.update(itertools.product([box.shared], *heap.sets(box)))
    states = [heap.state_of(core, 0) for core in cores]
    renamings = permutations(search.protocol) if search.options.symmetry else []
    return cores_of(search, states + [permute(s, r) for s in states for r in renamings])


def cores_of(search, states):
    sent = search.engine.program.locality.sent
    return {tuple(value for name, value in s.items() if name not in sent) for s in states}


def mismatch(search, truth, relaxed=()):
    """Run a search. Returns how it differs from the truth; empty if it does not."""
    found = search.run(relaxed)
    if (found.violation is not None) != truth.is_violated:
        return "the verdict"
    if found.violation is not None:
        confirm(search.protocol, found.violation.property, found.violation.trace)
        return ""
    if {name for name, depth in found.witnesses.items() if depth is not None} != truth.witnesses:
        return "the witnesses"
    if not {name for name, count in found.coverage.items() if count.enabled} <= truth.taken:
        return "the actions"
    ours, real = cores_in_boxes(search), cores_of(search, truth.states)
    return (
        "lost states" if real - ours else "more states" if ours - real and not found.loose else ""
    )


def box_search(protocol, **options):
    return BoxSearch(protocol, Options(eager=True, cover=True, boxes=True, **options))


def small_protocols(author, folder):
    """Different protocols with few states, each with its truth."""
    rules = [f"step_{i}" for i in range(STEPS)]
    choices = [*itertools.combinations(rules, STEPS - 3), *itertools.combinations(rules, STEPS - 2)]
    while True:
        module = load(author.text(), folder)
        for left_out in author.sample(choices, 2 * OF_A_TEXT):
            truth = Truth(protocol := module.Cluster(without=left_out))
            if not truth.is_known and author.random() < 0.5:
                break  # the others are likely to be large, too
            if truth.is_known and len(truth.states) > 3:
                yield protocol, truth
        del sys.modules[module.__name__]


def compare(seed, folder):
    """Compare exact and over-approximate searches with the truth.

    Yields a word for each protocol.
    """
    author = Author(seed)
    symmetry = author.random() < 0.6
    for protocol, truth in itertools.islice(small_protocols(author, folder), OF_A_TEXT):
        search = box_search(protocol, symmetry=symmetry, certify=author.random() < 0.3)
        relaxed = [
            name for name in relaxation_choices(search.engine.program) if author.random() < 0.7
        ]
        for chosen in ((), relaxed):
            difference = mismatch(search, truth, chosen)
            assert not difference, (
                f"{difference}: seed {seed}, {protocol.without}, relaxed {chosen}"
            )
        if search.options.certify and not truth.is_violated:
            claimed = Claim(protocol, search.engine.first, protocol.ir.safety_properties)
            Checker(claimed, certificate_of_boxes(search)).run()
        yield "violated" if truth.is_violated else "relaxed" if search.outcome.loose else "exact"


if __name__ == "__main__":
    gc.set_threshold(100_000)
    with tempfile.TemporaryDirectory() as temporary:
        cases = (compare(seed, Path(temporary)) for seed in range(*map(int, sys.argv[1:])))
        sys.stdout.write(f"{Counter(itertools.chain.from_iterable(cases))}\n")
