"""A step leaves the scope at a missing entry, unless CPython meets an undefined value before it."""

import sys
from itertools import product
from pathlib import Path

import pytest

sys.path.extend(str(Path(__file__).parents[1] / folder) for folder in ("bounded", "explore/native"))
import differential
from agreement import UNDEFINED, agree_folded, steps

from ionian.model_check.explore.common.contract import Options
from tests.spec_files import load

SPEC = """
from dataclasses import replace
from ionian.spec.language import *

class Term(Ordered): pass

@record
class Pair:
    first: Term
    second: Term

class P(Protocol):
    default_scope = Scope(term=3)
    x: Term
    table: Map[Term, Term]
    other: Map[Term, Term]
    sets: Map[Term, Set[Term]]

    def init(self) -> None:
        self.x = Term(2)
        self.table = Map({t: t for t in Term})
        self.other = Map({t: t for t in Term})
        self.sets = Map({t: Set() for t in Term})

    def greater(self, first: Term, second: Term) -> Term: return max(first, second)
    def above(self) -> Term: return self.table[self.x + 1]
    def put(self, first: Term, second: Term) -> None: self.other[first] = second

    @invariant
    def stays(self) -> bool: return self.x == Term(2)

    @action
    def act(self, a: Term) -> None:
        STATEMENT
        self.x += 1

    def below(self) -> Term: return self.table[self.x + 1]
    def nested(self) -> Term: return self.above()
"""
UNDEFINED_FIRST = [
    "self.sets[max(self.x + 1, a - 1)] -= {a}",
    "self.table[max(self.x + 1, a - 1)] += 1",
    "require(a - 1 == self.table[self.x + 1])",
    "require(self.other[a + 1] == self.table[self.x + 1])",
    "require(any(a - 1 == max(t, self.table[self.x + 1]) for t in Term))",
    "self.sets[a - 1] |= {self.table[self.x + 1]}",
    "self.other[self.table[self.x + 1]] = a - 1",
]
MISSING_FIRST = [
    "require(self.table[self.x + 1] == a - 1)",
    "require(self.table[self.x + 1] == self.other[a + 1])",
    "self.sets[self.x + 1] |= {a - 1}",
    "self.other[a - 1] = self.table[self.x + 1]",
]
IN_WRITTEN_ORDER = [
    "require(Pair(second={}, first={}) == Pair(a, a))",
    "require(replace(Pair(a, a), second={}, first={}) == Pair(a, a))",
    "require(self.greater(second={}, first={}) == a)",
    "require(self.greater(second={} + 1, first={}) == a)",
    "self.put(second={}, first={})",
    "self.put(second={} + 1, first={})",
    "require({} > {})",
    "require({} in ({}, a))",
    "require({} not in Set({{a, {}}}))",
    "require(a < {} <= {})",
    "require(({}, a) == (a, {}))",
]
IN_HELPERS = ["self.above()", "self.below()", "self.nested()"]
for form, lookup in [
    *product(IN_WRITTEN_ORDER, ["self.table[self.x + 1]"]),
    *product([IN_WRITTEN_ORDER[0], IN_WRITTEN_ORDER[3], "require({} == {})"], IN_HELPERS),
]:
    UNDEFINED_FIRST.append(form.format("(a - 1)", lookup))
    MISSING_FIRST.append(form.format(lookup, "(a - 1)"))


@pytest.mark.parametrize("statement", [*UNDEFINED_FIRST, *MISSING_FIRST])
def test_the_engines_take_the_step_as_cpython_does(statement, tmp_path, monkeypatch):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    protocol = load(SPEC.replace("STATEMENT", statement), tmp_path).P()
    (state,) = protocol.initial_states()
    expected = {UNDEFINED} if statement in UNDEFINED_FIRST else set()
    assert set(steps(protocol, state).values()) == expected
    assert agree_folded(protocol, state) == 3
    differential.compare(protocol, Options(audit=False))
