"""A slice that drops the first entries means in a proof what it means in CPython."""

import itertools
import random
import sys
from collections import Counter
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parents[2] / "explore" / "native"))
sys.path.insert(0, str(Path(__file__).parent))
from differential import random_state
from finite_structures import Solutions
from structure_agreement import Agreement, steps

from ionian import Scope, prove
from ionian.language.values import Undefined
from ionian.model_check.prove.encoding import sequences
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import Obligation

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:.*begins after")]

SPEC = """
from ionian import *

class Node(Sort): pass
class Term(Ordered): pass
class Index(Position): pass

@record
class Message:
    entries: Seq[Index, Term]

class P(Protocol):
    default_scope = Scope(node=1, term=2, index=2)
    log: Map[Node, Seq[Index, Term]]
    rest: Seq[Index, Term]
    at: Index
    sent: Set[Message]

    def init(self) -> None:
        self.log = {{n: [] for n in Node}}
        self.rest = []
        self.at = 0
        self.sent = set()

    @invariant
    def good(self) -> bool:
        return {good}
"""
ACTION = """
    @action
    def act_{number}(self, n: Node, i: Index, t: Term) -> None:
        {line}
"""
BOUNDS = ("i", "self.at", "i + 1", "self.at - 1", "1", "2", "-1", "-2", "len(self.rest)")
CUTS = ("[A:]", "[A:B]", "[A:][B:]", ".tail", ".part(i, self.at)", ".part(i + 1, self.at)")
TESTS = ("S == self.rest", "t in S", "len(S) <= 1", "all(e > 0 for e in S)", "S[1] == t")
LINES = (
    "require(TEST); self.at = i",
    "self.rest = S",
    "self.log[n] = S",
    "self.sent.add(Message(S))",
    "old = S; self.log[n] = []; self.rest = old",
)


def spec_with(lines, good):
    actions = (ACTION.format(number=number, line=line) for number, line in enumerate(lines))
    return SPEC.format(good=good) + "".join(actions)


def drawn(form, chance):
    """A form with a random test and a random slice."""
    cut = chance.choice(CUTS).replace("A", chance.choice(BOUNDS))
    sliced = "self.log[n]" + cut.replace("B", chance.choice(BOUNDS))
    return form.replace("TEST", chance.choice(TESTS)).replace("S", sliced)


def compare(seed, load_spec, met):
    """The steps, the lemma, and where an action is undefined, in some random states."""
    chance = random.Random(seed)
    good = drawn("any(TEST for n in Node for i in Index for t in Term)", chance)
    text = spec_with([drawn(line, chance) for line in LINES], good)
    whole = load_spec(text).P
    spec = provable_part(lambda: whole)
    check_provable(spec)
    protocol, agreement = whole(Scope(node=1, term=2, index=3)), Agreement(spec)
    undefined = {
        action.name: [
            Solutions([*query.facts, query.goal])
            for query in agreement.encoding.queries(Obligation(action.name, DEFINED))
        ]
        for action in spec.ir.actions
    }
    for state in (random_state(protocol, chance) for _ in range(2)):
        assert not agreement.steps(protocol, state, chance), text
        assert not agreement.properties(spec(protocol.scope), state, chance), text
        structure = agreement.structure(protocol, state, [], chance)
        for name, outcomes in steps(protocol, state).items():
            found = itertools.chain.from_iterable(each.of(structure) for each in undefined[name])
            is_undefined = Undefined in outcomes.values()
            assert (next(found, None) is not None) == is_undefined, (name, state, text)
            met["undefined" if is_undefined else "defined"] += 1
    met["steps"] += agreement.taken.total()
    met.update(value for _, value in agreement.values.elements())


def test_slices_in_guards_values_messages_and_lemmas(load_spec):
    met = Counter()
    for seed in range(6):
        compare(seed, load_spec, met)
    assert all(met[kind] for kind in ("steps", "defined", "undefined", True, False)), met


@pytest.mark.parametrize("operation", ["plus", "minus"])
def test_a_slice_that_ignores_its_offset_is_caught(operation, load_spec, monkeypatch):
    monkeypatch.setattr(sequences, operation, lambda position, _: position)
    with pytest.raises(AssertionError, match="CPython"):
        test_slices_in_guards_values_messages_and_lemmas(load_spec)


QUEUE = (
    "require(t > 0); self.log[n].append(t); self.rest.append(t)",
    "require(len(self.rest) > 0); self.rest = self.rest[1:]; self.at += 1",
    "self.sent.add(Message(self.log[n][i:]))",
)
IS_THE_REST = (
    "all(self.at <= self.log[n].last and self.rest == self.log[n][self.at :] for n in Node)"
    " and all(e > 0 for n in Node for e in self.log[n])"
    " and all(e > 0 for m in self.sent for e in m.entries)"
)


def test_a_queue_is_proved_to_be_the_rest_of_a_log(load_spec):
    text = spec_with(QUEUE, IS_THE_REST).replace("Map[Node, Seq[Index, Term]]", "Seq[Index, Term]")
    text = text.replace("{n: [] for n in Node}", "[]").replace("self.log[n]", "self.log")
    assert prove(load_spec(text).P).verdict == "proved"
