"""A bug in the code that the search shares with the checker. Only the cross-check can see it."""

import io

import pytest
from rich.console import Console

from ionian.model_check.explore.certify import stage
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants
from ionian.model_check.explore.certify.checker.rounds.messages import Messages
from ionian.model_check.explore.certify.cross_check import rounds
from ionian.model_check.explore.common.contract import AuditError, Stopped
from ionian.model_check.explore.search import endings
from ionian.model_check.explore.search.rounds import witnesses
from ionian.report.model_checking.check import print_result
from tests.model_check.explore.search.boxes.test_box_mutants import mutate
from tests.model_check.explore.search.rounds import bare_nodes
from tests.model_check.explore.search.rounds.bare_nodes import relay
from tests.model_check.explore.search.rounds.elections import by_rounds, election
from tests.model_check.explore.search.rounds.small_jobs import workers_at_once
from tests.tiers import long_except

pytestmark = pytest.mark.slow

RELAY = relay(bare_nodes.NO_CALLER_AT_FIRST, 4)
NOT_CONTAINED, OTHER_VALUES, NO_EXIT = "no box of round", "on other values", "lacks the result"
UNMASKED_VIEW = Invariants.__init__, "read & graph.mask_of(group.local, 1)", "graph.whole_mask"
BUGS = {
    "the second view is renamed without a mask": (UNMASKED_VIEW, RELAY, OTHER_VALUES),
    "a group's shared value is renamed without its mask": (
        (Invariants.violation_in, "group.shared_mask, nodes", "self.graph.whole_mask, nodes"),
        RELAY,
        OTHER_VALUES,
    ),
    "an invariant is never evaluated": (
        (Invariants.violation_in, "in self._passed:", "in self._passed or group.nodes == 0:"),
        election(),
        OTHER_VALUES,
    ),
    "an invariant's answer is ignored": (
        (Invariants._hold, "if not hold:", "if False:"),
        election("all(self.vote[n] is None for n in Node if self.round[n] == 2)"),
        "`safe` is false",
    ),
    "an exit keeps the names of its node": (
        (Boxes.exits, "self.graph.renamed(each.shared, swap, mask)", "each.shared"),
        election("len(self.wins) < 9"),
        f"{NOT_CONTAINED}|{NO_EXIT}",
    ),
    "an exit is lost": (
        (Boxes._candidates_in, "if len(self.graph.array(some)):", "if False:"),
        election(),
        f"{NOT_CONTAINED}|{NO_EXIT}",
    ),
    "every exit is refuted": (
        (Boxes.is_refuted, "return any(", "return True or any("),
        election(),
        NOT_CONTAINED,
    ),
    "no relaxed message reaches a peer": (
        (Messages._uncached_inbox, "lists |= self._lists(word, True)", "pass"),
        election(),
        NOT_CONTAINED,
    ),
    "a round forgets what it must keep": (
        (Boxes.carried_over, "x.members, self.kept_mask", "x.members, 0"),
        election(),
        NOT_CONTAINED,
    ),
}


class Refused(Exception):
    """Ends the check, which would otherwise go on with the interpreter."""


@pytest.fixture
def only_the_cross_check(monkeypatch):
    cross_check = stage._cross_check_rounds

    def refusing(*arguments):
        try:
            cross_check(*arguments)
        except AuditError as error:
            raise Refused(error.finding) from None

    monkeypatch.setattr(witnesses, "ATTEMPTS", 0)
    monkeypatch.setattr(endings, "audit_search", lambda *_: None)
    monkeypatch.setattr(stage, "_cross_check_rounds", refusing)


def test_the_intact_checker_agrees(load_spec, only_the_cross_check):
    result = by_rounds(load_spec(election()).Election())
    assert (result.rounds, result.certified) == (True, True)
    checked = result.cross_checked
    assert checked.states_of_runs > 100
    assert checked.drawn_states > 30
    assert checked.exits > 10


def protocol_in(module):
    return (getattr(module, "Relay", None) or module.Election)()


@pytest.mark.parametrize("workers", long_except([3], [1, 3]))
@pytest.mark.parametrize("name", BUGS)
def test_a_bug_of_the_checker(name, workers, load_spec, monkeypatch, only_the_cross_check):
    mutant, text, findings = BUGS[name]
    mutate(monkeypatch, *mutant)
    with pytest.raises(Refused, match=findings), workers_at_once():
        by_rounds(protocol_in(load_spec(text)), workers=workers)


@pytest.mark.parametrize("part", ["WORK_FOR_RUNS", "WORK_FOR_DRAWS"])
def test_each_part_alone_finds_a_lost_exit(part, load_spec, monkeypatch, only_the_cross_check):
    mutant, text, _ = BUGS["an exit is lost"]
    mutate(monkeypatch, *mutant)
    monkeypatch.setattr(rounds, part, 1)
    with pytest.raises(Refused, match=NO_EXIT if part == "WORK_FOR_RUNS" else NOT_CONTAINED):
        by_rounds(load_spec(text).Election())


def test_without_the_cross_check_a_false_invariant_is_certified(load_spec, monkeypatch):
    """The fault of 0.7.0, which the audit misses."""
    protocol = load_spec(relay(bare_nodes.NO_OWN_PARENT, 4)).Relay()
    mutate(monkeypatch, *UNMASKED_VIEW)
    monkeypatch.setattr(witnesses, "ATTEMPTS", 0)
    result = by_rounds(protocol)
    assert result.verdict == "violated"
    assert [each.cause.name for each in result.fallbacks] == ["AUDIT"]
    monkeypatch.setattr(stage, "_cross_check_rounds", lambda *_: None)
    assert by_rounds(protocol).certified


def test_a_search_without_a_certificate_is_cross_checked(load_spec):
    result = by_rounds(load_spec(election()).Election(), certify=False)
    assert (result.verdict, result.rounds, result.certified) == ("holds", True, False)
    assert result.cross_checked.drawn_states > 0


def test_an_unfinished_cross_check_is_inconclusive(load_spec, monkeypatch):
    def stop(*_):
        raise Stopped("time limit of 1 s")

    monkeypatch.setattr(rounds.Draws, "take_one", stop)
    result = by_rounds(load_spec(election()).Election())
    assert (result.verdict, result.certified) == ("inconclusive", False)


def test_the_report(load_spec):
    result, text = by_rounds(load_spec(election()).Election()), io.StringIO()
    print_result(Console(file=text, width=120), result, stats=True)
    count = result.to_json()["cross_checked"]["states_of_runs"]
    assert f"cross-check: CPython agrees on {count} states of sorted runs" in text.getvalue()
