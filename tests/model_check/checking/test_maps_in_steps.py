"""Runs are repeated with other elements, also if a step or a record holds a whole map."""

from ionian import Scope, check
from ionian.model_check.checking.stored_runs import with_more_nodes
from ionian.model_check.rule_removal.distinct_values import with_distinct_values
from ionian.model_check.shared.running.evaluation import successors

SPEC = """
from __future__ import annotations
from ionian import *
class Node(Sort): pass
class Value(Sort): pass

@record
class Note:
    sender: Node
    flags: Map[Node, bool]

@record
class Marks:
    written: Map[Value, bool]

class P(Protocol):
    wrote: Map[Node, bool]
    heard: Map[Node, bool]
    notes: Set[Note]
    marks: Marks

    def init(self) -> None:
        self.wrote = {n: False for n in Node}
        self.heard = {n: False for n in Node}
        self.notes = Set()
        self.marks = Marks(Map({v: False for v in Value}))

    @action
    def write(self, n: Node, v: Value) -> None:
        self.wrote[n] = True
        self.notes |= {Note(n, Map({k: k == n for k in Node}))}
        self.marks = Marks(Map({w: w == v or self.marks.written[w] for w in Value}))

    @action
    def hear(self, n: Node, m: Note) -> None:
        require(m in self.notes and m.sender != n)
        self.heard[n] = True

    @invariant
    def one_is_deaf(self) -> bool:
        return not all(self.heard[n] for n in Node)
"""


def test_a_run_is_repeated_with_more_nodes_and_values(load_spec):
    spec = load_spec(SPEC).P
    small, large = (spec(Scope(node=nodes, value=1)) for nodes in (2, 3))
    found = check(small, engine="interpreter")
    runs = list(with_more_nodes(large, [str(step) for step, _ in found.trace.steps]))
    assert any(all(run.states[-1]["heard"].values()) for run in runs)
    for run in runs:
        for before, taken in zip(run.states, run.steps, strict=False):
            assert taken in successors(large, before)
    assert with_distinct_values(small, found.trace, found.explanation)[0] == found.trace
