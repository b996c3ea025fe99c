"""A slice of a sequence is that of a list: in every engine, for every length and bound."""

import itertools
import os
import random
import sys
from collections import Counter
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))
import random_plain_python
import random_sums

from ionian import SpecError
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.tla.export import export
from tests.model_check.tlc import JAR, check_with_tlc

SPEC = """
from ionian import *

class Term(Ordered): pass
class Index(Position): pass

def prefix(log: Seq[Index, Term], n: int) -> Seq[Index, Term]:
    return log[:n]

class P(Protocol):
    default_scope = Scope(term=3, index=3)
    log: Seq[Index, Term]

    def init(self, i: Index) -> None:
        self.log = [] if i == 0 else [0] if i == 1 else [0, 1] if i == 2 else [0, 1, 2]

    @invariant
    def drawn(self) -> bool:
        return all(self.log[:i].last <= i for i in Index)
"""
ACTION = """
    @action
    def act_{number}(self, i: Index) -> None:
        n = int(i)
        {line}
"""
PROVABLE = [
    *(f"self.log = self.log[:{bound}]" for bound in ("i", "n", "i + 1", "n - 1", "0", "2")),
    "self.log = self.log[0:-2]",
    "self.log = self.log[: len(self.log) - 1]",
    "self.log = prefix(prefix(self.log, 2), n)",
    "del self.log[i:]",
    "del self.log[-2:]",
    "del self.log[:]",
    "self.log = self.log[n - 1 :]",
    "self.log = self.log[i + 2 :]",
    "del self.log[:i]",
]
BOUNDS = ("", "1", "-2", "i", "2 - n")
OTHERS = [
    *(f"self.log = self.log[{a}:{b}]" for a, b in itertools.product(BOUNDS, repeat=2)),
    "self.log = self.log[-100:1000]",
    "self.log = self.log[-n - 1 : -n]",
]
BEYOND_THE_SCOPE = [
    "self.log = (self.log + self.log)[n : n + 2]",
    "self.log = (self.log + [0])[1:]",
]


def spec_with(lines):
    return SPEC + "".join(ACTION.format(number=n, line=line) for n, line in enumerate(lines))


def in_python(line, log, i):
    names = {"log": list(log), "i": int(i), "n": int(i), "prefix": lambda log, n: log[:n]}
    exec(line.replace("self.", ""), names)
    return names["log"]


@pytest.mark.slow
@pytest.mark.parametrize("lines", [PROVABLE, OTHERS, BEYOND_THE_SCOPE])
def test_the_engines_slice_as_python_does(lines, load_spec):
    protocol = load_spec(spec_with(lines)).P()
    states = list(dict.fromkeys(protocol.initial_states()))
    assert sorted(len(state.log) for state in states) == [0, 1, 2, 3]
    for state in states:
        for line, action in zip(lines, protocol.ir.actions, strict=True):
            for step in protocol.choices(action, state):
                expected = in_python(line, state.log, **dict(step.arguments))
                assert list(protocol.outcome(state, step).log) == expected, (line, step)
        assert random_plain_python.agree_folded(protocol, state) >= 5 * len(lines)
    met = Counter()
    random_sums.compare_native(protocol, states, met)
    assert met["native"]
    assert "SubSeq" in export(protocol)[0]


@pytest.mark.slow
def test_the_formulas_of_a_proof_have_each_slice(load_spec):
    protocol = load_spec(spec_with(PROVABLE)).P()
    states = list(dict.fromkeys(protocol.initial_states()))
    met = Counter()
    random_plain_python.compare_formulas(protocol, states, random.Random(0), met)
    assert met == {"formulas": len(states)}


@pytest.mark.parametrize("bounds", ["-n:", ":2 - n", ":9", "9:"])
def test_a_proof_refuses_a_bound_with_arithmetic_once_at_its_line(bounds, load_spec):
    text = spec_with([f"self.log = self.log[{bounds}]"])
    spec = load_spec(text).P
    with pytest.raises(SpecError) as caught:
        check_provable(provable_part(lambda: spec))
    assert caught.value.line == text.count("\n")
    assert str(caught.value).count("cannot translate") == 1, caught.value
    assert f"`self.log[{bounds}]`" in caught.value.message


@pytest.mark.slow
@pytest.mark.skipif(JAR not in os.environ, reason=f"set {JAR} to run TLC")
def test_tlc_reaches_each_contiguous_part(load_spec):
    found = check_with_tlc(load_spec(spec_with(PROVABLE + OTHERS)).P())
    assert (found.verdict, found.distinct_states) == ("holds", 7)
