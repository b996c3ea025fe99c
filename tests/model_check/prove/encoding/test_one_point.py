"""An `any` that loses its quantifier keeps the value that CPython gives it."""

import random
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))
from structure_agreement import Agreement, walk

from ionian.model_check.prove.encoding import formulas

pytestmark = pytest.mark.slow

SPEC = """
from ionian import *

class Index(Position): pass

@record
class Pair:
    a: Index
    b: Index

class Pairs(Protocol):
    default_scope = Scope(index=2)
    log: Seq[Index, bool]
    sent: Set[Pair]

    def init(self) -> None:
        self.log, self.sent = [], set()

    @action
    def append(self, x: bool) -> None:
        self.log = self.log.append(x) if x else Seq.empty(Index)

    @action
    def send(self, a: Index, b: Index) -> None:
        self.sent = {Pair(a, b)}

    def equals(self, j: Index, i: Index) -> bool:
        return i == j
"""
TESTS = (
    "i == m.a",
    "m.b == j",
    "i == j",
    "i != m.a",
    "j < i",
    "m == Pair(i, j)",
    "Pair(j, j) == m",
    "m == Pair(max(i, j), i)",
    "self.equals(i, m.b)",
    "self.equals(m.a, m.b)",
    "(i == m.a or j == m.b)",
    "not j == m.a",
)
DOMAINS = ("Index", "self.log.indices()", "{x.b for x in self.sent}")


def claim(dice):
    first, second, third = dice.choices(TESTS, k=3)
    body = dice.choice([first, f"{first} and {second}", f"{first} or {second}"])
    loops = f"for i in {dice.choice(DOMAINS)} for j in {dice.choice(DOMAINS)}"
    condition = dice.choice(["", f" if {third}"])
    quantifier = dice.choice(["any", "any", "not any", "all"])
    return f"all({quantifier}({body} {loops}{condition}) for m in self.sent)"


def differences(spec):
    agreement, protocol, dice = Agreement(spec), spec(), random.Random(0)
    states = walk(protocol, 30, dice)
    return [each for state in states for each in agreement.properties(protocol, state, dice)]


def test_generated_claims_agree_with_cpython_unless_the_witnesses_are_wrong(load_spec, monkeypatch):
    dice, right = random.Random(0), formulas.only_witnesses
    method = "\n    @invariant\n    def claim_{}(self) -> bool:\n        return {}\n"
    spec = load_spec(SPEC + "".join(method.format(i, claim(dice)) for i in range(60))).Pairs
    assert not differences(spec)

    def swapped(*arguments):
        return {
            name.translate(str.maketrans("ij", "ji")): x for name, x in right(*arguments).items()
        }

    monkeypatch.setattr(formulas, "only_witnesses", swapped)
    assert differences(spec)
