"""Random steps in plain Python: tuples, numbers, lists, set literals and loops over sets.

Each step also runs without Ionian, on Python's own values. So a bug that the parser and its
conversions share is found, too. For more seeds:

    python tests/model_check/all_engines/random_plain_python.py 0 1000
"""

import random
import re
import sys
import tempfile
from collections import Counter
from pathlib import Path
from textwrap import indent

import random_sums  # isort: skip  # it extends the path
import differential
from agreement import agree_folded
from structure_agreement import Agreement

from ionian.language.scope_bounds.running import UNDEFINED
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.shared.running.evaluation import ill_typed
from ionian.model_check.tla.export import export
from ionian.spec.language import Map, NotEnabled, Seq, Sort, SpecError, State, require
from tests.spec_files import load

HEAD = """
from ionian.spec.language import *

class Node(Sort): pass
class Term(Ordered): pass
class Index(Position): pass
Pair = tuple[Term, Index]
"""
CLASS = """
import copy
from dataclasses import dataclass
from typing import assert_never

START = (0, 0)
type Some[T] = set[T]
type Stamp[N = int] = tuple[Term, N]

@dataclass(frozen=True)
class Mark:
    term: Term
    at: Index

class P(Protocol):
    default_scope = Scope(node=2, term=3, index=2)
    x: Term
    at: Index
    flag: bool
    pair: Pair
    held: Pair | None
    log: Seq[Index, Term]
    nodes: Some[Node]
    terms: dict[Node, Term]
    sent: set[tuple[Node, Term]]

    def init(self) -> None:
        self.x, self.at, self.flag = 0, 0, False
        self.pair, self.held = START, None
        self.log = []
        self.nodes, self.sent = set(), set()
        self.terms = {k: 0 for k in Node}

    def stamp(self) -> Stamp:
        if not self.log:
            return 0, 0
        return self.log[-1], len(self.log)

    def is_newer(self, one: tuple[Term, int], other: Pair) -> bool:
        term, length = one
        return (term, length) > other

    def ahead(self, of: Term) -> Some[Node]:
        return {k for k, term in self.terms.items() if term > of}

    def all_reached(self, some: set[Node], term: Term) -> bool:
        for k in some:
            if k in self.nodes:
                continue
            if self.terms[k] < term:
                return False
        return True

    def send(self, to: Node, term: Term) -> None:
        if to in self.nodes:
            return
        self.sent.add((to, term))

    @invariant
    def drawn(self) -> bool:
        return all(CONDITION for n in Node)

    @action
    def act(self, n: Node) -> None:
"""
LEAVES = {
    "T": "self.x; self.terms[n]; 0; 1; self.pair[0]",
    "I": "self.at; len(self.log); len(self.log) + 1; 0; self.pair[-1]",
    "P": "self.pair; self.stamp(); START",
    "S": "self.nodes; {n}; set(Node)",
    "Q": "self.log",
    "D": "self.log",
    "B": "self.flag; n in self.nodes",
}
FORMS = {
    "T": "$Q[-1]; $Q[-2]; $D[$I + 1]; $P[0]; max($T, $T, $T); min($T, $T); $T if $B else $T; "
    "max((self.terms[j] for j in $S), default=0); max(self.terms.values()); $T + 1",
    "I": "len($Q); $P[1]; min($I, $I); 1 + $I; $I if $B else $I",
    "P": "($T, $I); ($T, $I); max($P, $P); $P if $B else $P; min((u, $I) for u in $Q)",
    "S": "$S ^ $S; $S - {n}; {j for j in $S if $B}; self.ahead(of=$T); $S.union($S); "
    "set(j for j, u in self.sent if u == $T); $S if $B else set()",
    "Q": "$Q + [$T]; $Q[:-1]; $Q[:]; $Q if $B else []",
    # Only a declared sequence has positions. A `$Q` may be a Python list, which counts from 0.
    "D": "$D + [$T]; $D[:-1]; $D[:]; $D if $B else self.log",
    "B": "$P < $P; $P >= $P; $P == $P; $P in [$P, $P]; self.is_newer($P, $P); $S < $S; $T in $Q; "
    "(n, $T) in self.sent; self.all_reached($S, $T); $I <= $I; $S.isdisjoint($S); "
    "self.held == $P; any([u > $T for u in $Q]); bool(self.held); "
    "all(self.log[i] > $T for i in range(1, len(self.log) + 1))",
}
COUNTING = {
    "T": "len($S); sum(u > $T for u in $Q); len([u for u in $Q if $B]); max(0, len($S) - 1)",
    "Q": "$Q[-1:]; [$T] + $Q",
    "D": "$D[-1:]; self.log + [$T] + $Q",
}
"""The forms that `prove` refuses."""
STATEMENTS = (
    "self.x = $T; self.at = $I; self.pair = $P; self.held = $P; self.log = $Q; require($B); "
    "self.nodes = $S; self.nodes ^= $S; self.log.append($T); self.nodes.discard(n); "
    "self.x, self.at = $P; self.x, self.terms[n] = $T, self.x; self.terms = {k: $T for k in Node}; "
    "a, b = $P\nself.pair = a, b; a: Term = $T\na += 1\nself.x = a; if $B:\n    return; "
    "a = $T\nif $B:\n    a = $T\nself.x = a; "
    "e = $T\nif $B:\n    self.nodes = $S\n    e = $T\nself.terms[n] = e; "
    "self.nodes.remove(n); for t in range(self.x):\n    self.sent.add((n, t)); "
    "some = [u for _, u in self.sent if $B]\nif some:\n    self.x = max(some); "
    "many = [u for u in $Q]\nself.flag = len(many) > len(set(many)); "
    "c = None\nif $B:\n    c = self.pair\nself.held = c; "
    "if $B:\n    a, d = $T, $S\nelse:\n    d = set()\n    a = $T\nself.x, self.nodes = a, d; "
    "for k in $S:\n    self.terms[k] = max(self.terms[k], self.x); "
    "for k in $S:\n    self.nodes -= {k}; "
    "for k in $S:\n    require(self.terms[k] > 0)\n    self.terms[k] += 1; "
    "for k in $S:\n    if k == n:\n        continue\n    self.send(k, self.terms[k]); "
    "for k in $S:\n    for v in $Q:\n        self.sent |= {(k, v)}; "
    "for k, v in self.sent:\n    if v > self.x:\n        self.terms[k] = 0; "
    "for k, v in self.sent:\n    self.sent -= {(k, v)}\n    self.nodes.add(k); "
    "for k, v in self.terms.items():\n    self.terms[k] = 0\n    self.sent |= {(k, v)}"
)
MATCHES = (
    "match $P, $B:\n    case (0, _), _:\n        self.x = $T\n"
    "    case (g, h), True if g > $T:\n        self.pair = g, h; "
    "match self.held:\n    case None:\n        f = $T\n    case f, _:\n        pass\nself.x = f; "
    "match copy.replace(Mark($T, $I), term=$T):\n    case Mark(0 | 1 as w, at=z):\n"
    "        self.x, self.at = w, z; "
    "if self.flag:\n    self.x = $T\nelif not self.flag:\n    self.at = $I\n"
    "else:\n    assert_never(self.flag); "
    "self.held = $P"
)
FIRST_WITH_MATCHES = 1000
"""From this seed on, a step consists of `MATCHES`."""


def text_of(chance, counts, written=STATEMENTS):
    """A class. In a form, `$T` is any term, `$P` any pair, `$Q` any sequence, and so on."""

    def filled(form, depth):
        return re.sub(r"\$(\w)", lambda found: f"({value(found[1], depth)})", form)

    def value(kind, depth):
        if not depth or chance.random() < 0.2:
            return chance.choice(LEAVES[kind].split("; "))
        forms = FORMS[kind] + (f"; {COUNTING[kind]}" if counts and kind in COUNTING else "")
        return filled(chance.choice(forms.split("; ")), depth - 1)

    forms = [form for form in written.split("; ") if counts or "len(" not in form]
    statements = chance.sample(forms, 3)
    lines = [filled(statement, chance.choice([1, 1, 2])) for statement in statements]
    body = indent("\n".join([*lines, "self.flag = not self.flag\n"]), " " * 8)
    return CLASS.replace("CONDITION", value("B", 2)) + body


class Log(list):
    """A list whose positions count from 1."""

    def __getitem__(self, at):
        if isinstance(at, slice):
            return Log(list(self)[at])
        return list(self)[at - (at > 0)]

    def __add__(self, other):
        return Log([*self, *other])


def plain(value):
    """A value of a state as one of Python's own."""
    match value:
        case Seq():
            return Log(map(plain, value))
        case Map():
            return {key: plain(entry) for key, entry in value.items()}
        case frozenset():
            return frozenset(map(plain, value))
        case tuple():
            return tuple(map(plain, value))
    return value if isinstance(value, Sort | bool | None) else int(value)


def without_ionian(text, nodes):
    """The class in plain Python. A variable holds a value, so no two share a mutable set."""
    text = re.sub(r"\.add\((.*)\)", r" |= {\1}", text).replace(".discard(n)", " -= {n}")
    text = text.replace("([(", "(Log() + [(").replace("else []", "else Log()")
    text = text.replace(".remove(n)", " -= {{k: k for k in self.nodes}[n]}")
    names = {"Protocol": object, "Scope": dict, "Node": nodes, "require": require, "Log": Log}
    names |= {"Term": int, "Index": int}
    exec(re.sub(r"@(action|invariant)", "", text), names)

    def store(self, name, value):
        vars(self)[name] = frozenset(value) if isinstance(value, set) else value

    names["P"].__setattr__ = store
    return names["P"]


def compare_plain(protocol, text, state, met):
    steps = protocol.choices(protocol.ir.actions[0], state)
    nodes = [step.arguments[0][1] for step in steps]
    cls = without_ionian(text, nodes)
    for step, node in zip(steps, nodes, strict=True):
        frame = cls()
        vars(frame).update({name: plain(value) for name, value in state.items()})
        try:
            frame.act(node)
            expected = vars(frame)
        except NotEnabled, LookupError, ValueError:
            expected = None
        try:
            after = protocol.outcome(state, step)
        except UNDEFINED:
            after = None
        if isinstance(after, State):
            assert not ill_typed(protocol, after)
            assert {name: plain(value) for name, value in after.items()} == expected
        else:
            assert expected is None or not fits(frame), f"{step} is lost in\n{state}"
        met[type(after).__name__] += 1


def fits(frame):
    pairs = [frame.pair, frame.held or (0, 0), (frame.x, frame.at)]
    terms = [*frame.log, *frame.terms.values(), *(term for _, term in frame.sent)]
    return len(frame.log) <= 2 and max(terms) < 3 and all(t < 3 and i < 4 for t, i in pairs)


def compare_formulas(protocol, states, chance, met):
    """The formulas of a proof, in finite structures. These have no room beyond their sorts."""
    part = provable_part(lambda: type(protocol))
    try:
        check_provable(part)
        agreement = Agreement(part)
    except SpecError:
        met["unprovable"] += 1  # as for a number such as `0 if c else 1`, which has no sort
        return
    for state in states:
        agree_folded(part(), state)
        if not agreement.encoding.universe.roomy:
            assert not agreement.steps(protocol, state, chance)
            assert not agreement.properties(part(), state, chance)
            met["formulas"] += 1


def compare(seed, folder, met):
    """AssertionError if an engine differs. `met` counts outcomes, and the engines that ran."""
    chance = random.Random(seed)
    text = text_of(chance, seed % 2, STATEMENTS if seed < FIRST_WITH_MATCHES else MATCHES)
    try:
        protocol = load(HEAD + text, folder).P()
        states = [differential.random_state(protocol, chance) for _ in range(4)]
        for state in states:
            compare_plain(protocol, text, state, met)
            agree_folded(protocol, state)
        random_sums.compare_native(protocol, states[:1], met)
        export(protocol)
        # Later seeds nest extrema so deeply that evaluating their formulas takes minutes.
        if seed % 2 == 0 and seed % FIRST_WITH_MATCHES < 48:
            compare_formulas(protocol, states[:2], chance, met)
    except Exception as error:
        error.add_note(f"seed {seed}:\n{text[text.index('    def drawn') :]}")
        raise


if __name__ == "__main__":
    counts = Counter()
    with tempfile.TemporaryDirectory() as name:
        for number in range(*map(int, sys.argv[1:])):
            compare(number, Path(name), counts)
    print(dict(counts))  # noqa: T201  # a command
