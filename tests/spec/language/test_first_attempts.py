"""What one writes first when porting a protocol. Each attempt is accepted, or refused with advice that works. All engines then agree on it."""

from __future__ import annotations

import os
import random
import sys
from dataclasses import dataclass, replace
from pathlib import Path
from textwrap import indent

import pytest

sys.path.insert(0, str(Path(__file__).parents[2] / "model_check" / "bounded"))
from agreement import agree_folded
from differential import random_state, uncompiled

from ionian import SpecError, check
from tests.model_check.tlc import JAR, judge

SPEC = """
from __future__ import annotations
import enum
from spec.language import *
QUORUM = 2
class Node(Sort): ...
class Num(Ordered, zero=True): ...
class Idx(Position): ...
class K(enum.Enum):
    A = 1
    B = 2
@record
class V:
    n: Node
    x: Num
@record
class M:
    content: {field}
def f(x: Num) -> Num:
    return x if x == 0 else f(x - 1)
class P(Protocol):
    default_scope = Scope(node=2, num=3, idx=2)
    x: Num
    s: Set[Node]
    q: Seq[Idx, Node]
    c: Map[Node, Num]
    v: {type}
    def init(self) -> None:
        self.x = Num(0)
        self.s = Set()
        self.q = Seq.empty(Idx)
        self.c = Map({{n: Num(0) for n in Node}})
        self.v = {initial}
    @action
    def fill(self, n: Node) -> None:
        require(n not in self.s and self.x < 2)
        self.s |= {{n}}
        self.q = self.q.append(n)
        self.x += 1
        self.c[n] = self.x
    def can_act(self) -> bool:
        return self.x < 3
    @action
    def a(self, n: Node, m: Node) -> None:
{act}
    @invariant
    def i(self) -> bool:
        return {invariant}
"""


@dataclass(frozen=True)
class Attempt:
    """The parts of a spec that differ from the usual ones. `type` and `initial` are those of the variable `v`."""

    act: str = "self.x = self.x + 1"
    invariant: str = "True"
    field: str = "bool"
    type: str = "bool"
    initial: str = "False"

    def text(self) -> str:
        return SPEC.format(**{**vars(self), "act": indent(self.act, " " * 8)})


NOT_EMPTY = "require(self.q.last > 0)\n"
MESSAGES = {"type": "Set[M]", "initial": "Set()"}
SLOTS = {"type": "Map[Num, Option[Node]]", "initial": "Map({k: None for k in Num})"}
SHIFT = "self.v = Map({k: self.v[k + 1] if k < 2 else None for k in Num})\nself.v[Num(2)] = n"
OVERLAP = "all(any(n in b for n in a) for a in {0} for b in {0} if is_majority(a, self.s) and is_majority(b, Set(Node)))"

ACCEPTED = {
    "plain": Attempt(),
    "cardinality": Attempt(invariant="len(self.s) <= 2"),
    "cardinality_guard": Attempt("require(len(self.s) < 2)\nself.s |= {n}"),
    "add": Attempt("self.x = self.x + self.c[n]"),
    "add_two": Attempt("self.x = self.x + 2"),
    "sum": Attempt(invariant="sum(self.c[n] for n in Node) <= 3"),
    "constant": Attempt("self.x = Num(3)"),
    "head": Attempt(NOT_EMPTY + "self.s |= {self.q[1]}"),
    "concat": Attempt("self.q = self.q + self.q"),
    "map_in_record": Attempt("self.v |= {M(Map({k: self.c[k] for k in Node}))}", field="Map[Node, Num]", **MESSAGES),
    "map_of_maps": Attempt(type="Map[Node, Map[Node, Num]]", initial="Map({n: Map({m: Num(0) for m in Node}) for n in Node})"),
    "seq_in_record": Attempt("self.v |= {M(self.q)}\nself.q = self.q.append(n)", field="Seq[Idx, Node]", **MESSAGES),
    "set_of_sets": Attempt("self.v |= {self.s}\nself.s |= {n}", type="Set[Set[Node]]", initial="Set()"),
    "map_of_sets_of_records": Attempt("require(self.x == 1)\nself.v[n] |= {V(m, self.x)}", type="Map[Node, Set[V]]", initial="Map({n: Set() for n in Node})"),
    "key_bool_enum": Attempt("self.v[K.B] = self.x", type="Map[K, Num]", initial="Map({k: Num(0) for k in K})"),
    "triple_key": Attempt(type="Map[tuple[Node, Node, Node], bool]", initial="Map({(a, b, c): False for a in Node for b in Node for c in Node})"),
    "max_of_set": Attempt("self.x = max(self.c[k] for k in Node)"),
    "augmented": Attempt("self.x += 1"),
    "model_constant": Attempt("require(self.x < QUORUM)"),
    "map_shift": Attempt(SHIFT, **SLOTS),
    "option_as_number": Attempt("self.v += 1\nself.x = max(self.x, self.v)", type="Option[Num]", initial="Num(0)"),
    "augmented_sequence": Attempt("self.q += self.q"),
}

REFUSED = {
    "modulo": (Attempt("self.x = (self.x + 1) % 3"), "write Num(0) + (int(self.x) + 1) % 3", {"act": "self.x = Num(0) + (int(self.x) + 1) % 3"}),
    "ring": (Attempt("self.x = (self.x + 1) % len(Num)"), "write next_in_ring(self.x)", {"act": "self.x = next_in_ring(self.x)"}),
    "tail_slice": (Attempt(NOT_EMPTY + "self.q = self.q[1:]"), "write self.q.tail", {"act": NOT_EMPTY + "self.q = self.q.tail"}),
    "tail_window": (
        Attempt(NOT_EMPTY + "self.q = self.q.window(Idx(0) + 1, self.q.last)"),
        "write .part(first, last)",
        {"act": NOT_EMPTY + "self.q = self.q.part(2, self.q.last)"},
    ),
    "short_part": (Attempt(NOT_EMPTY + "self.q = self.q[:1]"), "write self.q.part(first, last)", {"act": NOT_EMPTY + "self.q = self.q.part(1, 1)"}),
    "in_sequence": (Attempt("self.v = n in self.q"), "write any(entry == n for entry in self.q)", {"act": "self.v = any(entry == n for entry in self.q)"}),
    "set_of_records_in_record": (Attempt(field="Set[V]", **MESSAGES), "write Map[tuple[Node, Num], bool]", {"field": "Map[tuple[Node, Num], bool]"}),
    "bag": (
        Attempt(type="Map[V, Num]", initial="Map({k: Num(0) for k in V})"),
        "Map[tuple[Node, Num], T]",
        {"type": "Map[tuple[Node, Num], Num]", "initial": "Map({(n, k): Num(0) for n in Node for k in Num})"},
    ),
    "subset_quantifier": (
        Attempt(invariant="all(n in t for t in Set[Node] for n in Node)"),
        "write subsets(Node)",
        {"invariant": "all(n in t for t in subsets(Node) for n in Node)"},
    ),
    "overlap": (Attempt(invariant=OVERLAP.format("Set[Node]")), "write subsets(Node)", {"invariant": OVERLAP.format("subsets(Node)")}),
    "choose": (
        Attempt("require(self.s != Set())\nself.c[next(iter(self.s))] = self.x"),
        "make it a parameter",
        {"act": "require(n in self.s)\nself.c[n] = self.x"},
    ),
    "recursion": (Attempt("self.x = f(self.x)"), "min(...)", {"act": "self.x = min(k for k in Num if k <= self.x)"}),
    "swap": (Attempt("self.c[n], self.c[m] = self.c[m], self.c[n]"), "name it before", {"act": "old = self.c[n]\nself.c[n] = self.c[m]\nself.c[m] = old"}),
    "reassign_local": (Attempt("y = self.x\ny = y + 1\nself.x = y"), "choose another name", {"act": "y = self.x\nz = y + 1\nself.x = z"}),
    "record_replace": (
        Attempt("require(self.v is not None)\nself.v.x = self.x", type="Option[V]", initial="None"),
        "write self.v = V(n=..., x=...)",
        {"act": "require(self.v is not None)\nself.v = V(n=self.v.n, x=self.x)"},
    ),
    "plus_in_property": (Attempt(invariant="self.x + 1 > self.x"), "write int(self.x) + 1", {"invariant": "int(self.x) + 1 > self.x"}),
    "enabled": (
        Attempt(invariant="self.a.enabled()"),
        "write its guard as a method",
        {"act": "require(self.can_act())\nself.x += 1", "invariant": "self.can_act()"},
    ),
    "union_type": (Attempt(type="Set[V | M]", initial="Set()"), "one @record with an enumeration", {"type": "Set[M]", "field": "K"}),
    "string": (Attempt(type="str", initial='"a"'), "declare an enumeration", {"type": "K", "initial": "K.A"}),
    "int": (Attempt(type="int", initial="0"), "write its elements as Term(0)", {"type": "Num", "initial": "Num(0)"}),
    "assert": (Attempt("assert self.x == 0\nself.x = self.x"), "require(condition)", {"act": "require(self.x == 0)\nself.x = self.x"}),
    "loop_set": (
        Attempt("for k in self.s:\n    self.c[k] = self.x"),
        "an `if` inside it",
        {"act": "for k in Node:\n    if k in self.s:\n        self.c[k] = self.x"},
    ),
    "loop_accumulate": (Attempt("for k in Node:\n    self.x = self.x + 1"), "self.x += sum(... for k in Node)", {"act": "self.x += sum(1 for k in Node)"}),
    "loop_shift": (
        Attempt("for k in Num:\n    if k < 2:\n        self.v[k] = self.v[k + 1]", **SLOTS),
        "self.v = Map({k: value for k in Num})",
        {"act": SHIFT},
    ),
    "two_errors": (
        Attempt(NOT_EMPTY + "self.x = Num(3)\nself.s = {n}\nself.q = self.q[1:]"),
        "write Set({n})\nerror: ",
        {"act": NOT_EMPTY + "self.x = Num(3)\nself.s = Set({n})\nself.q = self.q.tail"},
    ),
}
"""Each attempt with a part of its advice, and with what follows this advice."""

WORKING = ACCEPTED | {name: replace(attempt, **fix) for name, (attempt, _, fix) in REFUSED.items()}


@pytest.mark.parametrize("name", REFUSED)
def test_the_advice(load_spec, name):
    attempt, advice, _ = REFUSED[name]
    with pytest.raises(SpecError) as caught:
        load_spec(attempt.text())
    assert advice in str(caught.value)
    assert str(caught.value).count("error: ") == advice.count("error: ")


@pytest.mark.parametrize("name", WORKING)
def test_the_circuits_take_the_same_steps(load_spec, name):
    protocol = load_spec(WORKING[name].text()).P()
    for state in (*protocol.initial_states(), *(random_state(protocol, random.Random(seed)) for seed in range(3))):
        agree_folded(protocol, state)


@pytest.mark.slow
def test_the_explorers_find_the_same_states(load_spec):
    counts = uncompiled("files", 100, *(load_spec(attempt.text()).__file__ for attempt in WORKING.values())).split()
    assert [int(count) >= 5 for count in counts] == [True] * len(WORKING)


@pytest.mark.long
@pytest.mark.skipif(JAR not in os.environ, reason=f"set {JAR} to the path of tla2tools.jar to run TLC")
@pytest.mark.parametrize("name", WORKING)
def test_tlc_finds_the_same(load_spec, name):
    protocol = load_spec(WORKING[name].text()).P()
    theirs, whole = judge(protocol), check(protocol, engine="interpreter", properties=())
    assert (theirs.verdict, theirs.distinct_states, theirs.depth) == (check(protocol, engine="interpreter").verdict, whole.distinct_states, whole.depth)
