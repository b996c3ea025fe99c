"""The rules for monotonicity, compared with CPython on generated conditions."""

import itertools
import random
import re

import pytest

from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.monotonicity import demand_monotone
from ionian.model_check.explore.prepare.reduction.monotone import other_reads
from ionian.spec.language import ir
from tests.model_check.explore.search.boxes.random_clusters import action, claim, cluster
from tests.tiers import long_except

SENDERS = "Set({m.node for m in self.asks})"
# B is a condition, I a number, and S a set of nodes. The first two forms of each have no parts.
GRAMMAR = {
    "B": (
        "any(m.round > 0 for m in self.asks)",
        "all(Ask(n, Round(0)) in self.asks for n in Node)",
        *("not B", "B and B", "B or B", "B if B else B", "I < I", "I >= I", "I == I", "I != 0"),
        *("S <= S", "S == Set()", "is_quorum(S, Node)", "is_majority(S, S)"),
        *("all(B for _ in S)", "any(B for _ in S)"),
        *("S == S", "S != S", "len(S) == len(Node)"),
    ),
    "I": (
        *("len(self.asks)", "len(Node)", "len(S)", "I + I", "I - I", "I * I", "I // 2", "I % 2"),
        *("min(I, I)", "sum(I for _ in S)"),
    ),
    "S": (SENDERS, "Set(Node)", "S | S", "S & S", "S - S"),
}


def generated(chance, kind, depth):
    form = chance.choice(GRAMMAR[kind] if depth else GRAMMAR[kind][:2]).replace(
        " _ ", f" x{depth} "
    )
    return re.sub(r"\b[BIS]\b", lambda part: f"({generated(chance, part[0], depth - 1)})", form)


def is_accepted(protocol, *properties):
    try:
        demand_monotone(Claim(protocol, (), properties), frozenset({"asks"}))
    except Rejected:
        return False
    return True


@pytest.mark.parametrize("seed", long_except([0], range(20)))
def test_no_message_repairs_an_accepted_invariant(seed, load_spec):
    chance = random.Random(seed)
    texts = [generated(chance, "B", chance.randint(1, 3)) for _ in range(150)]
    send = action("send", "n: Node, r: Round", [], ["self.asks |= {Ask(n, r)}"])
    claims = (claim("invariant", f"p{i}", text) for i, text in enumerate(texts))
    protocol = load_spec(cluster(send, *claims)).Cluster()
    states = list(protocol.initial_states())
    for state in states:
        states += {after for _, after in protocol.successors(state)} - set(states)
    accepted = [p for p in protocol.ir.properties if is_accepted(protocol, p)]
    assert 10 < len(accepted) < 100
    for invariant in accepted:
        truth = {state["asks"]: protocol.holds(invariant, state) for state in states}
        for fewer, more in itertools.product(truth, repeat=2):
            assert not (fewer <= more and truth[fewer] < truth[more]), texts[
                int(invariant.name[1:])
            ]


@pytest.mark.parametrize("seed", long_except([0], range(8)))
def test_each_guard_that_the_search_calls_monotone_is_accepted(seed, load_spec):
    chance = random.Random(seed)
    texts = [generated(chance, "B", chance.randint(1, 3)) for _ in range(100)]
    send = action("send", "n: Node, r: Round", [], ["self.asks |= {Ask(n, r)}"])
    claims = (claim("invariant", f"p{i}", f"not ({text})") for i, text in enumerate(texts))
    protocol = load_spec(cluster(send, *claims)).Cluster()
    rising = [
        (text, negated)
        for text, negated in zip(texts, protocol.ir.properties, strict=True)
        if "asks" not in other_reads((ir.Require(condition=negated.body.operand),))
    ]
    assert len(rising) > 10
    assert [text for text, negated in rising if not is_accepted(protocol, negated)] == []


def test_counting_replies_is_monotone(load_spec):
    lines = [f"senders = {SENDERS}", "require(2 * len(senders | {n}) > len(Node))"]
    assert is_accepted(load_spec(cluster(action("win", "n: Node", [], lines))).Cluster())
