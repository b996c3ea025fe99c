"""Mutants of covering. The certificate of each that loses something is rejected."""

import re

import pytest

from ionian.model_check.checking.check import check
from ionian.model_check.explore.prepare.reduction import message_sets
from ionian.model_check.explore.search.covering import frontier, message_masks
from ionian.model_check.explore.search.covering.program import CoveringProgram
from ionian.spec.language import Scope
from ionian.spec.raft import Raft
from tests.model_check.explore.certify.plain_checker import is_valid
from tests.model_check.explore.certify.test_checker import objection, of_states
from tests.model_check.explore.prepare.reduction.test_dead_messages import whole
from tests.model_check.explore.search.covering.covering_specs import RECEIPT, letters, mismatch


def returns(function, value):
    return rf"(def {function}\(.*\n)", rf"\1    return {value}\n"


IN_THE_PROGRAM = {
    "messages are not compared": returns("within", True),
    "renamed messages are not compared": returns("within_renamed", True),
    "messages keep their names": returns("renamed_rank_0", "r"),
    "every step only sends": returns("same_core", True),
    "live messages count as dead": (r"dead = ~live0", "dead = ~(live0 & live0 - 1)"),
    "a sibling subsumes all": returns("has_all", True),
    "a new state retires its whole core": (
        r"(if cover_bit_count\(kept, old\))",
        r"if True or cover_bit_count(kept, old)",
    ),
    "a worker overlooks a successor": (
        r"range\(writer.first_row, ",
        "range(writer.first_row, -int(writer.end_row > 1) + ",
    ),
    "an action is left out": (r"\n    act_1_read\(S.*", ""),
}


@pytest.fixture
def protocol(load_spec):
    return load_spec(letters()).Letters()


def inject(monkeypatch, pattern, replacement):
    right = CoveringProgram._text

    def wrong(program):
        text, places = re.subn(pattern, replacement, right(program))
        assert places
        return text

    monkeypatch.setattr(CoveringProgram, "_text", wrong)


def caught(protocol):
    assert objection(protocol, of_states(protocol))


def test_without_a_bug(protocol):
    assert not mismatch(protocol, whole(protocol), symmetry=True)
    assert not objection(protocol, of_states(protocol))


@pytest.mark.slow
@pytest.mark.parametrize("name", IN_THE_PROGRAM)
def test_in_the_program(name, protocol, monkeypatch):
    inject(monkeypatch, *IN_THE_PROGRAM[name])
    if name == "messages keep their names":  # this one drops states whose true cover comes later
        assert is_valid(protocol, of_states(protocol))
    else:
        caught(protocol)
        assert mismatch(protocol, whole(protocol), symmetry=True)


def test_a_state_is_never_expanded(protocol, monkeypatch):
    add = frontier.Frontier.add
    monkeypatch.setattr(
        frontier.Frontier, "add", lambda self, urgent, others: add(self, urgent, others[:1])
    )
    caught(protocol)


def test_an_answer_is_not_awaited(monkeypatch):
    monkeypatch.setattr(message_masks, "ANSWERED", 1000)
    caught(Raft(Scope(node=2, term=2, index=1, value=1)))


def test_an_invariant_is_not_checked(load_spec, monkeypatch):
    inject(monkeypatch, *returns("invariant_fine", True))
    found = check(load_spec(letters(invariant="self.now < 2")).Letters(), cover=True)
    assert found.verdict == "violated"
    assert "rejected: one of its states violates a property" in found.warnings[0]


def test_a_guard_that_asks_for_absence_counts_as_monotone(load_spec, monkeypatch):
    monkeypatch.setattr(message_sets, "other_reads", lambda *_: set())
    shout = (
        "\n    @action\n    def shout(self, n: Node) -> None:\n"
        "        self.letters |= {Letter(self.now, n, True)}\n"
    )
    found = check(
        load_spec(
            letters(f"not {RECEIPT}", "not any(self.done[n] for n in Node)", shout)
        ).Letters(),
        cover=True,
    )
    assert found.verdict == "violated"
    assert "more messages may disable or change `read`" in found.warnings[0]
