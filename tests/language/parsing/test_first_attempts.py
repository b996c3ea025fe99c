"""What one writes first when porting a protocol.

Each attempt is accepted, or refused with advice that works. All engines then agree on it.
"""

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
from ionian.model_check.bounded.circuit import Solver
from ionian.model_check.bounded.steps import Encoder
from tests.model_check.tlc import JAR, check_with_tlc

SPEC = """
from __future__ import annotations
import enum
from ionian.spec.language import *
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
{above}
class P(Protocol):
    default_scope = Scope(node=2, num=3, idx=2)
    x: Num
    s: Set[Node]
    q: Seq[Idx, Node]
    c: Map[Node, Num]
    v: {type}
    def init(self{chosen}) -> None:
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
    @action
    def a(self, n: Node, m: Node) -> None:
{act}
    @invariant
    def i(self) -> bool:
        return {invariant}
"""


@dataclass(frozen=True)
class Attempt:
    """The parts of a spec that differ from the usual ones. `type` and `initial` are those of the
    variable `v`.
    """

    act: str = "self.x = self.x + 1"
    invariant: str = "True"
    field: str = "bool"
    type: str = "bool"
    initial: str = "False"
    above: str = ""
    """Fixed values above the class."""
    chosen: str = ""
    """Further parameters of `init`."""

    def text(self) -> str:
        return SPEC.format(**{**vars(self), "act": indent(self.act, " " * 8)})


NOT_EMPTY = "require(self.q.last > 0)\n"
MESSAGES = {"type": "Set[M]", "initial": "Set()"}
SLOTS = {"type": "Map[Num, Option[Node]]", "initial": "Map({k: None for k in Num})"}
SHIFT = "self.v = Map({k: self.v[k + 1] if k < 2 else None for k in Num})\nself.v[Num(2)] = n"
OVERLAP = (
    "all(any(n in b for n in a) for a in {0} for b in {0} if is_majority(a, "
    "self.s) and is_majority(b, Set(Node)))"
)

PAIRS = "EDGES = {(Num(0), Num(1)), (Num(1), Num(3)), (Num(2), Num(0)), (Num(2), Num(3))}"
RECORDS = (
    "@record\nclass E:\n    a: Num\n    b: K\n"
    "EDGES = [E(Num(2), K.B), E(Num(0), K.A), E(Num(1), K.B)]"
)
SUCCESSORS = "NEXT = {Num(0): {Num(1), Num(2)}, Num(1): {Num(3)}, Num(2): set(), Num(3): {Num(0)}}"
NUMBERS = {"type": "Set[Num]", "initial": "Set()"}
KINDS = {"type": "Map[K, Num]", "initial": "Map({K.B: Num(1), K.A: Num(0)})"}
START = "START = Map({K.B: Num(2), K.A: Num(1)})"
GRID = "GRID = {(a, b): Num((a * b + a) % 4) for a in range(4) for b in range(4)}"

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
    "map_in_record": Attempt(
        "self.v |= {M(Map({k: self.c[k] for k in Node}))}", field="Map[Node, Num]", **MESSAGES
    ),
    "map_of_maps": Attempt(
        type="Map[Node, Map[Node, Num]]",
        initial="Map({n: Map({m: Num(0) for m in Node}) for n in Node})",
    ),
    "seq_in_record": Attempt(
        "self.v |= {M(self.q)}\nself.q = self.q.append(n)", field="Seq[Idx, Node]", **MESSAGES
    ),
    "set_of_sets": Attempt(
        "self.v |= {self.s}\nself.s |= {n}", type="Set[Set[Node]]", initial="Set()"
    ),
    "map_of_sets_of_records": Attempt(
        "require(self.x == 1)\nself.v[n] |= {V(m, self.x)}",
        type="Map[Node, Set[V]]",
        initial="Map({n: Set() for n in Node})",
    ),
    "key_bool_enum": Attempt(
        "self.v[K.B] = self.x", type="Map[K, Num]", initial="Map({k: Num(0) for k in K})"
    ),
    "triple_key": Attempt(
        type="Map[tuple[Node, Node, Node], bool]",
        initial="Map({(a, b, c): False for a in Node for b in Node for c in Node})",
    ),
    "max_of_set": Attempt("self.x = max(self.c[k] for k in Node)"),
    "augmented": Attempt("self.x += 1"),
    "model_constant": Attempt("require(self.x < QUORUM)"),
    "map_shift": Attempt(SHIFT, **SLOTS),
    "option_as_number": Attempt(
        "self.v += 1\nself.x = max(self.x, self.v)", type="Option[Num]", initial="Num(0)"
    ),
    "augmented_sequence": Attempt("self.q += self.q"),
    "any_map": Attempt(
        "self.v[n] = self.v[m]", type="Map[Node, K]", initial="f", chosen=", f: Map[Node, K]"
    ),
    "any_relation": Attempt(
        "require(self.v[n, m])\nself.s |= {n}",
        type="Map[tuple[Node, Node], bool]",
        initial="Map({(a, b): f[a, b] and a != b for a in Node for b in Node})",
        chosen=", f: Map[tuple[Node, Node], bool]",
    ),
    "any_map_of_sets": Attempt(
        "self.v[n] &= self.v[m]",
        type="Map[Node, Set[K]]",
        initial="f",
        chosen=", f: Map[Node, Set[K]]",
    ),
    "any_record": Attempt(type="Option[V]", initial="f", chosen=", f: Option[V]"),
    "fixed_element": Attempt(
        "require(self.x != TOP)\nself.x = TOP if KIND == K.B else self.x",
        above="TOP, KIND = Num(3), K.B",
    ),
    "fixed_pairs": Attempt("self.v = (self.x, self.c[n]) in EDGES", above=PAIRS),
    "fixed_pairs_of_numbers": Attempt(
        "self.v = (self.c[n], self.x) not in EDGES",
        above="EDGES = [(0, 1), (1, 2), (2, 2), (9, 0)]",
    ),
    "through_pairs": Attempt(
        "self.v = Set({b for a, b in EDGES if a <= self.x})", above=PAIRS, **NUMBERS
    ),
    "fixed_sets": Attempt(
        "self.v = {self.x, self.c[n]} in EDGES", above="EDGES = {frozenset({0, 1}), frozenset({2})}"
    ),
    "fixed_records": Attempt(
        "self.v = E(self.x, K.B) in EDGES and any(e.a == self.c[n] for e in EDGES)", above=RECORDS
    ),
    "table_of_sets": Attempt(
        "self.v |= NEXT[self.x]",
        "all(k not in NEXT[k] for k in self.v)",
        above=SUCCESSORS,
        **NUMBERS,
    ),
    "through_a_table": Attempt(
        "self.x = max(k for k in NEXT[self.x]) if NEXT[self.x] else self.x", above=SUCCESSORS
    ),
    "table_as_list": Attempt(
        "self.x = NEXT[self.x]", above="NEXT = [Num(2), Num(3), Num(1), Num(0)]"
    ),
    "table_of_tables": Attempt(
        "self.v = LINK[self.x][self.c[n]] == 1",
        above="LINK = [[a % 2, 0, 1, a // 2] for a in range(4)]",
    ),
    "table_of_pairs": Attempt("self.x = GRID[self.x, self.c[n]]", above=GRID),
    "long_table": Attempt(
        "self.v = SQUARE.get(int(self.x) * 7, -1) > 40",
        above="SQUARE = {k: k * k for k in range(1, 300)}",
    ),
    "long_set": Attempt("self.v = int(self.x) * 100 in SOME", above="SOME = set(range(1, 400, 3))"),
    "partial_table": Attempt(
        "self.v = KIND.get(self.x)",
        type="Option[K]",
        initial="None",
        above="KIND = {1: K.B, 2: K.A}",
    ),
    "partial_table_of_sets": Attempt(
        "self.v = Set({k for k in NEXT.get(self.x, Set())})",
        above="NEXT = {1: {Num(3)}}",
        **NUMBERS,
    ),
    "fixed_map_of_none": Attempt(
        "self.v[K.A] = n",
        type="Map[K, Option[Node]]",
        initial="NOBODY",
        above="NOBODY = Map({k: None for k in K})",
    ),
    "literal_map": Attempt("self.v = Map({K.B: self.v[K.A], K.A: self.x})", **KINDS),
    "fixed_map": Attempt("if n == m:\n    self.v = START", above=START, **KINDS),
    "dictionary_as_map": Attempt(
        "self.v = Map(START)\nself.v[K.A] = self.x",
        above="START = {K.B: Num(2), K.A: Num(1)}",
        **KINDS,
    ),
    "set_of_numbers": Attempt(
        "self.v = len(self.s) in {1, int(self.c[n])}", "len(K) == 2 and self.x in Num"
    ),
    "first_member": Attempt(
        "self.v = first(k for k in K if k != self.v)", type="Option[K]", initial="None"
    ),
    "first_of_fixed": Attempt(
        "self.v = first(k for k in BOTH if k != self.v)",
        type="Option[K]",
        initial="None",
        above="BOTH = (K.B, K.A)",
    ),
    "empty_set": Attempt(
        "require(not self.s - {n})\nself.v = bool(self.s)", "not self.s or len(self.s) != 0"
    ),
    "empty_sequence": Attempt(
        "if self.q and not self.q.tail:\n    self.v = True", "self.s or not self.q"
    ),
    "enabled": Attempt(
        "require(not enabled(self.fill, n))\nself.v = enabled(self.fill)",
        "enabled(self.a) or not self.s",
    ),
    "enabled_after_a_change": Attempt("self.s -= {n}\nself.v = enabled(self.fill, m)"),
    "modulo": Attempt("self.x = (self.x + 1) % 3"),
    "ring": Attempt("self.x = (self.x + 1) % len(Num)"),
    "in_sequence": Attempt("self.v = n in self.q"),
    "swap": Attempt("self.c[n], self.c[m] = self.c[m], self.c[n]"),
    "reassign_local": Attempt("y = self.x\ny = y + 1\nself.x = y"),
    "stored_fixed_set": Attempt("self.v = NEXT[self.x]", above=SUCCESSORS, **NUMBERS),
    "loop_set": Attempt("for k in self.s:\n    self.c[k] = self.x"),
    "option_in_set": Attempt(
        "require(self.v not in self.s)\nself.v = n", type="Option[Node]", initial="None"
    ),
    "same_member": Attempt("if self.v is K.A:\n    self.v = K.B", type="K", initial="K.A"),
    "doubled": Attempt("self.x *= 2\nself.c[n] = Num(len(self.s))"),
    "changed_field": Attempt(
        "self.v = replace(V(n, 0), x=self.x)",
        above="from dataclasses import replace",
        type="Option[V]",
        initial="None",
    ),
    "nested_tuples": Attempt(
        "(a, b), s = self.v\nself.v = (b, self.x), s ^ {n}",
        type="tuple[tuple[Num, Num], set[Node]]",
        initial="(0, 1), set()",
    ),
    "tuple_as_key": Attempt(
        "pair = n, m\nself.v[pair] = True",
        type="dict[tuple[Node, Node], bool]",
        initial="{(a, b): False for a in Node for b in Node}",
    ),
    "named_fixed_pair": Attempt("pair = self.x, self.c[n]\nself.v = pair in EDGES", above=PAIRS),
    "selection": Attempt("some = [k for k in self.s if k != n]\nself.x = len(some)"),
    "loop_positions": Attempt(
        "for i in self.q.indices():\n    self.v |= {i}", type="set[Idx]", initial="set()"
    ),
}

REFUSED = {
    "deleted_head": (
        Attempt(NOT_EMPTY + "del self.q[0]"),
        "write self.q = self.q.tail",
        {"act": NOT_EMPTY + "self.q = self.q.tail"},
    ),
    "tail_window": (
        Attempt(NOT_EMPTY + "self.q = self.q.window(Idx(0) + 1, self.q.last)"),
        "write .part(first, last)",
        {"act": NOT_EMPTY + "self.q = self.q.part(2, self.q.last)"},
    ),
    "deleted_middle": (
        Attempt(NOT_EMPTY + "del self.q[1:2]"),
        "write self.q = self.q[:1] + self.q[2:]",
        {"act": NOT_EMPTY + "self.q = self.q[:1] + self.q[2:]"},
    ),
    "set_of_records_in_record": (
        Attempt(field="Set[V]", **MESSAGES),
        "write Map[tuple[Node, Num], bool]",
        {"field": "Map[tuple[Node, Num], bool]"},
    ),
    "bag": (
        Attempt(type="Map[V, Num]", initial="Map({k: Num(0) for k in V})"),
        "Map[tuple[Node, Num], T]",
        {
            "type": "Map[tuple[Node, Num], Num]",
            "initial": "Map({(n, k): Num(0) for n in Node for k in Num})",
        },
    ),
    "subset_quantifier": (
        Attempt(invariant="all(n in t for t in Set[Node] for n in Node)"),
        "write subsets(Node)",
        {"invariant": "all(n in t for t in subsets(Node) for n in Node)"},
    ),
    "overlap": (
        Attempt(invariant=OVERLAP.format("Set[Node]")),
        "write subsets(Node)",
        {"invariant": OVERLAP.format("subsets(Node)")},
    ),
    "recursion": (
        Attempt("self.x = f(self.x)"),
        "min(...)",
        {"act": "self.x = min(k for k in Num if k <= self.x)"},
    ),
    "record_replace": (
        Attempt("require(self.v is not None)\nself.v.x = self.x", type="Option[V]", initial="None"),
        "write self.v = V(n=..., x=...)",
        {"act": "require(self.v is not None)\nself.v = V(n=self.v.n, x=self.x)"},
    ),
    "enabled_as_method": (
        Attempt(invariant="self.a.enabled()"),
        "write enabled(self.a)",
        {"invariant": "enabled(self.a)"},
    ),
    "changed_fixed_map": (
        Attempt("self.v = START\nself.v[K.A] = self.x", above=START, **KINDS),
        "write Map({k: START[k] for k in K})",
        {"act": "self.v = Map({k: START[k] for k in K})\nself.v[K.A] = self.x"},
    ),
    "stored_truth": (
        Attempt("self.v = self.s and n == m"),
        "write bool(self.s)",
        {"act": "self.v = bool(self.s) and n == m"},
    ),
    "union_type": (
        Attempt(type="Set[V | M]", initial="Set()"),
        "one @record with an enumeration",
        {"type": "Set[M]", "field": "K"},
    ),
    "string": (
        Attempt(type="str", initial='"a"'),
        "declare an enumeration",
        {"type": "K", "initial": "K.A"},
    ),
    "int": (
        Attempt(type="int", initial="0"),
        "write its elements as Term(0)",
        {"type": "Num", "initial": "Num(0)"},
    ),
    "loop_accumulate": (
        Attempt("for k in Node:\n    self.x = self.x + 1"),
        "self.x += sum(... for k in Node)",
        {"act": "self.x += sum(1 for k in Node)"},
    ),
    "loop_shift": (
        Attempt("for k in Num:\n    if k < 2:\n        self.v[k] = self.v[k + 1]", **SLOTS),
        "self.v = Map({k: value for k in Num})",
        {"act": SHIFT},
    ),
    "two_errors": (
        Attempt(NOT_EMPTY + "self.x = Num(3)\nself.s = {}\ndel self.q[0]"),
        "write set()\nerror: ",
        {"act": NOT_EMPTY + "self.x = Num(3)\nself.s = set()\nself.q = self.q.tail"},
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


@pytest.mark.slow
@pytest.mark.parametrize("name", WORKING)
def test_the_circuits_take_the_same_steps(load_spec, name):
    protocol = load_spec(WORKING[name].text()).P()
    for state in (
        *protocol.initial_states(),
        *(random_state(protocol, random.Random(seed)) for seed in range(3)),
    ):
        agree_folded(protocol, state)


@pytest.mark.parametrize("name", [name for name, attempt in WORKING.items() if attempt.chosen])
def test_the_circuits_have_the_same_initial_states(load_spec, name):
    protocol = load_spec(WORKING[name].text()).P()
    encoder = Encoder(protocol)
    start, solver = encoder.initial(), Solver(encoder.circuit)
    solver.require(*start.valid)
    for state in protocol.initial_states():
        same = encoder.same(start.state, encoder.domains.state(state))
        assert solver.check(same).verdict == "sat"
        solver.require(-same)
    assert solver.check().verdict == "unsat"


@pytest.mark.slow
def test_the_explorers_find_the_same_states(load_spec):
    counts = uncompiled(
        "files", 100, *(load_spec(attempt.text()).__file__ for attempt in WORKING.values())
    ).split()
    assert [int(count) >= 5 for count in counts] == [True] * len(WORKING)


@pytest.mark.long
@pytest.mark.skipif(
    JAR not in os.environ, reason=f"set {JAR} to the path of tla2tools.jar to run TLC"
)
@pytest.mark.parametrize("name", WORKING)
def test_tlc_finds_the_same(load_spec, name):
    protocol = load_spec(WORKING[name].text()).P()
    theirs, whole = check_with_tlc(protocol), check(protocol, engine="interpreter", properties=())
    assert (theirs.verdict, theirs.distinct_states, theirs.depth) == (
        check(protocol, engine="interpreter").verdict,
        whole.distinct_states,
        whole.depth,
    )
