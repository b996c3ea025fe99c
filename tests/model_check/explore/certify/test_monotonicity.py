"""The rules for monotonicity, compared with CPython on generated conditions."""

import itertools
import random
import re
from dataclasses import replace

import pytest

from ionian.language import ir
from ionian.language.types import elements_of
from ionian.language.values.sorts import Undefined
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.monotonicity import demand_monotone
from ionian.model_check.explore.common.ir_copies import with_ir
from ionian.model_check.explore.prepare.reduction.directions import against
from ionian.model_check.explore.prepare.reduction.findings import finding_of
from ionian.model_check.explore.prepare.reduction.monotone import other_reads
from ionian.spec.language import Step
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
        *("S == S", "S != S", "len(S) == len(Node)", "len(Node) != len(S)"),
    ),
    "I": (
        *("len(self.asks)", "len(Node)", "len(S)", "I + I", "I - I", "I * I", "I // 2", "I % 2"),
        *("min(I, I)", "max(I, I)", "sum(I for _ in S)"),
    ),
    "S": (SENDERS, "Set(Node)", "S | S", "S & S", "S - S"),
}


# Helpers with assertions, local names, and parameters that nothing reads.
HELPERS = """
    def asserts(self, test: bool, result: bool) -> bool:
        assert test
        return result

    def fails(self) -> bool:
        assert self.done
        return True

    def ignores(self, unread: bool, result: bool) -> bool:
        return result

    def names(self, some: Set[Node], result: bool) -> bool:
        count = len(some)
        unread = self.asserts(count > 0, True)
        return result

    def is_large(self, some: Set[Node]) -> bool:
        count = len(some)
        return count > 1

    def everyone(self, unread: bool) -> Set[Node]:
        return Set(Node)

    def performs(self, unread: bool) -> None:
        self.done = True
"""
WITH_HELPERS = {
    "B": (
        *GRAMMAR["B"],
        *("self.asserts(B, B)", "self.ignores(B, B)", "self.names(S, B)", "self.is_large(S)"),
        *("self.fails()", "not self.done", "B and self.fails()", "B or self.fails()", "not B"),
        *("self.ignores(self.asserts(B, True), B)", "B or not self.done", "not B and self.done"),
        "any(self.fails() for _ in S)",
    ),
    "I": GRAMMAR["I"],
    "S": (*GRAMMAR["S"], "self.everyone(B)", f"Set(Node) - {SENDERS}"),
}
SEND = action("send", "n: Node, r: Round", [], ["self.asks |= {Ask(n, r)}"])
UNDEFINED = "undefined"


def generated(chance, kind, depth, grammar=GRAMMAR):
    def part(found):
        return f"({generated(chance, found[0], depth - 1, grammar)})"

    form = chance.choice(grammar[kind] if depth else grammar[kind][:2])
    return re.sub(r"\b[BIS]\b", part, form.replace(" _ ", f" x{depth} "))


def states_with_any_messages(protocol):
    states = list(protocol.initial_states())
    for state in states:
        sends = (Step("send", (("n", n), ("r", r))) for n, r in arguments_of_send(protocol))
        states += {protocol.attempt(state, step) for step in sends} - set(states)
    return states


def arguments_of_send(protocol):
    sorts = (parameter.type for parameter in protocol.ir.action("send").parameters)
    return itertools.product(*(elements_of(sort, protocol.context.sizes) for sort in sorts))


def result_of(function, *arguments):
    try:
        return function(*arguments)
    except Undefined:
        return UNDEFINED


def pairs_of(results):
    """The results in two states, of which the second has all messages of the first."""
    return [(results[a], results[b]) for a, b in itertools.product(results, repeat=2) if a <= b]


def is_accepted(protocol, *properties):
    try:
        demand_monotone(Claim(protocol, (), properties), frozenset({"asks"}))
    except Rejected:
        return False
    return True


@pytest.mark.parametrize("grammar", [GRAMMAR, WITH_HELPERS], ids=["total", "partial"])
@pytest.mark.parametrize("seed", long_except([0], range(8)))
def test_no_message_repairs_an_accepted_invariant(seed, grammar, load_spec):
    chance = random.Random(seed)
    texts = [generated(chance, "B", chance.randint(1, 3), grammar) for _ in range(150)]
    claims = (claim("invariant", f"p{i}", text) for i, text in enumerate(texts))
    protocol = load_spec(cluster(SEND, HELPERS, *claims)).Cluster()
    states = states_with_any_messages(protocol)
    accepted = [p for p in protocol.ir.properties if is_accepted(protocol, p)]
    assert 10 < len(accepted) < 100
    seen = set()
    for invariant in accepted:
        results = {s["asks"]: result_of(protocol.holds, invariant, s) for s in states}
        seen |= set(results.values())
        for fewer, more in pairs_of(results):
            assert fewer is True or more is not True, texts[int(invariant.name[1:])]
    assert (UNDEFINED in seen) == (grammar is WITH_HELPERS)


@pytest.mark.parametrize("seed", long_except([0], range(8)))
def test_no_message_disables_an_accepted_action_or_hides_its_error(seed, load_spec):
    chance = random.Random(seed)
    forms = ("require({})", "unread = {}", "assert {}", "self.performs({})")
    lines = [
        chance.choice(forms).format(generated(chance, "B", chance.randint(1, 2), WITH_HELPERS))
        for _ in range(100)
    ]
    steps = (action(f"a{i}", "", [], [line, "self.done = True"]) for i, line in enumerate(lines))
    protocol = load_spec(cluster(SEND, HELPERS, *steps)).Cluster()
    states, accepted = states_with_any_messages(protocol), 0
    for line, each in zip(lines, protocol.ir.actions[1:], strict=True):
        if not is_accepted(with_ir(protocol, replace(protocol.ir, actions=(each,)))):
            continue
        accepted += 1
        results = {s["asks"]: result_of(protocol.attempt, s, Step(each.name, ())) for s in states}
        for fewer, more in pairs_of(results):
            assert fewer is None or more is not None, line
            assert fewer is not UNDEFINED or more is UNDEFINED, line
    assert 10 < accepted < 90


@pytest.mark.parametrize(
    "text",
    [
        "self.asserts(bool(self.asks), True)",
        "self.ignores(self.asserts(bool(self.asks), True), True)",
        f"self.names({SENDERS}, True)",
        f"{SENDERS} != self.everyone(self.asserts(bool(self.asks), True))",
        "(not self.asks and self.fails()) or not self.done",
        f"any(self.fails() for n in Set(Node) - {SENDERS}) or not self.done",
    ],
)
def test_an_error_that_a_message_would_hide_is_rejected(text, load_spec):
    protocol = load_spec(cluster(SEND, HELPERS, claim("invariant", "p", text))).Cluster()
    assert not is_accepted(protocol, *protocol.ir.properties)


@pytest.mark.parametrize(
    "text",
    [
        "not self.asks or self.fails()",
        "not self.asks and self.fails()",
        "all(self.asserts(m.round > 0, True) for m in self.asks)",
    ],
)
def test_an_error_that_stays_or_becomes_a_violation_is_accepted(text, load_spec):
    protocol = load_spec(cluster(SEND, HELPERS, claim("invariant", "p", text))).Cluster()
    assert is_accepted(protocol, *protocol.ir.properties)


@pytest.mark.parametrize("seed", long_except([0], range(8)))
def test_the_search_and_the_checker_call_the_same_conditions_monotone(seed, load_spec):
    chance = random.Random(seed)
    texts = [generated(chance, "B", chance.randint(1, 3)) for _ in range(100)]
    claims = (claim("invariant", f"p{i}", f"not ({text})") for i, text in enumerate(texts))
    protocol, accepted = load_spec(cluster(SEND, *claims)).Cluster(), 0
    for text, negated in zip(texts, protocol.ir.properties, strict=True):
        as_guard = "asks" not in other_reads((ir.Require(condition=negated.body.operand),))
        as_property = all(read.variable != "asks" for read in against(finding_of(negated)))
        assert as_guard == as_property == is_accepted(protocol, negated), text
        accepted += as_guard
    assert 10 < accepted < 90


def test_counting_replies_is_monotone(load_spec):
    lines = [f"senders = {SENDERS}", "require(2 * len(senders | {n}) > len(Node))"]
    assert is_accepted(load_spec(cluster(action("win", "n: Node", [], lines))).Cluster())
