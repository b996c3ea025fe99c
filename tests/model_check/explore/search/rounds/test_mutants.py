"""Each mutant of the search loses states, or claims too much. The checker must reject its boxes."""

from dataclasses import replace

import pytest

from ionian.model_check.explore.common.round_certificate import Delivery
from ionian.model_check.explore.prepare import stage
from ionian.model_check.explore.search.rounds import boundary, kernel, search, witnesses
from ionian.model_check.explore.search.rounds.planning import plan_for
from ionian.model_check.explore.search.rounds.sweep import Sweep
from ionian.spec.language import Scope
from ionian.spec.raft import Raft
from tests.model_check.explore.search.boxes.test_box_mutants import mutate
from tests.model_check.explore.search.rounds.elections import by_rounds, election, was_rejected
from tests.model_check.explore.search.rounds.small_jobs import workers_at_once
from tests.tiers import long_except

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:overflow")]

MUTANTS = {
    "no invariant is evaluated": (Sweep._expand, "self.invariants.violation_in(visit.box)", "None"),
    "every exit is refuted": (Sweep._successors, "boxes.is_refuted(box, step)", "True"),
    "a second winner is refuted": (
        Sweep._successors,
        "boxes.is_refuted(box, step)",
        "box.payments",
    ),
    "nobody can pay": (Sweep._successors, "next(results, None)", "False"),
    "only one node has exits": (Sweep._successors, "boxes.representatives(box)", "[1]"),
    "what one node sends reaches no other": (
        Sweep._close,
        "inbox != inboxes[node]",
        "node == first and not inboxes[node]",
    ),
    "nothing relaxed is sent": (Sweep._closure, "node_set.outbox | sent", "node_set.outbox"),
    "a box is left out of the order": (
        Sweep.violations,
        "done.exits, onward, order",
        "done.exits, onward, order[1:]",
    ),
    "any start contains another": (boundary._matching, "not own & ~more.sets[n] and ", ""),
    "a link has the wrong names": (
        boundary.Boundary.__init__,
        "then[name] for name in names",
        "then[name] for name in names[::-1]",
    ),
}
IN_THE_LOOPS = {
    "a closure ends early": (
        kernel.close,
        "while H.first_waiting and",
        "while found.count < 6 and H.first_waiting and",
    ),
    "what was sent is lost": (kernel.close, "sent_after(H, local.sent, edge.effect)", "H.nothing"),
    "paths are not joined": (
        kernel.reach,
        "sent = union(H, local.sent, sent)",
        "sent = local.sent",
    ),
    "debts add up": (kernel.lower_debts, "intersection(H,", "union(H,"),
}


@pytest.fixture(autouse=True)
def only_the_certificate(monkeypatch):
    monkeypatch.setattr(stage, "is_affordable", lambda *_: False)
    monkeypatch.setattr(witnesses, "ATTEMPTS", 0)


def assert_always_rejected(protocol):
    for workers in (1, 3):
        with workers_at_once():
            result = by_rounds(protocol, workers=workers)
        assert was_rejected(result), f"with {workers} workers"
        assert not result.rounds


def assert_rejected(text, load_spec):
    assert_always_rejected(load_spec(text).Election())


def test_the_intact_search_is_certified(load_spec):
    result = by_rounds(load_spec(election()).Election())
    assert (result.rounds, result.certified) == (True, True)


@pytest.mark.parametrize("name", long_except(list(MUTANTS)[::3], MUTANTS))
def test_a_mutant_of_the_sweep(name, load_spec, monkeypatch):
    mutate(monkeypatch, *MUTANTS[name])
    if MUTANTS[name][0].__module__ == boundary.__name__:  # here, the nodes must end a round unalike
        assert_always_rejected(Raft(Scope(node=3, term=3, index=1, value=1)))
        return
    needs_bug = name in ("no invariant is evaluated", "a second winner is refuted")
    assert_rejected(election(rounds=1, grants=2) if needs_bug else election(), load_spec)


@pytest.mark.parametrize("name", long_except(["debts add up"], IN_THE_LOOPS))
def test_a_mutant_of_the_loops(name, load_spec, monkeypatch):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    mutate(monkeypatch, *IN_THE_LOOPS[name])
    assert_rejected(election(rounds=1, grants="True", safe="True"), load_spec)


@pytest.mark.parametrize("from_start", [True, False])
def test_a_fault_at_either_end_of_a_round(from_start, load_spec, monkeypatch):
    certificate_of = search.RoundSearch.certificate

    def without_some_links(self):
        certificate = certificate_of(self)
        exits = certificate.rounds[-1].exits
        [links for links in exits if links][0 if from_start else -1].clear()
        return certificate

    monkeypatch.setattr(search.RoundSearch, "certificate", without_some_links)
    assert_rejected(election(), load_spec)


def with_messages(plan, name, **changes):
    sets = (replace(each, **changes) if each.name == name else each for each in plan.messages)
    return replace(plan, messages=tuple(sets))


OWED = Delivery.OWED, Delivery.OWED
WRONG_PLANS = {
    "a variable is still needed": lambda plan: replace(plan, forgotten=plan.forgotten | {"note"}),
    "another field is the rank": lambda plan: with_messages(plan, "asks", rank="note"),
    "another field is the sender": lambda plan: with_messages(plan, "grants", sender="to"),
    "an owed message has no sender": lambda plan: with_messages(plan, "tells", delivery=OWED),
}


@pytest.mark.parametrize("name", long_except(list(WRONG_PLANS)[::2], WRONG_PLANS))
def test_a_wrong_plan(name, load_spec, monkeypatch):
    monkeypatch.setattr(search, "plan_for", lambda spec: WRONG_PLANS[name](plan_for(spec)))
    assert_rejected(election("True"), load_spec)
