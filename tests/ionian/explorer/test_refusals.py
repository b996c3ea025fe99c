"""A refusal names a rule only if its removal makes the step possible, and all that are needed."""

import random
import re
from itertools import combinations, permutations

import pytest

from ionian.explorer.address import Address, read_address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.game.play import take_captions
from ionian.explorer.steps import RuleEffect, steps_from
from ionian.explorer.wording import caption_of
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.explaining.rule_notes import rule_notes
from ionian.spec.language import Scope
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests.ionian.explorer.browser import choose, look
from tests.ionian.explorer.solutions import asks, proposes
from tests.ionian.explorer.test_steps import GATE
from tests.seeds import shifted

NOISE = r"in_force|n != m\.|m\.candidate == n|has acceptor"
"""Conditions that no reader can fulfil, and an acceptor that not each quorum has."""


class Oracle:
    """Tries each step in ordinary instances of a spec, without every set of up to three rules."""

    def __init__(self, protocol):
        self.protocol = protocol
        self.instances = {}
        self.rules = [name for rule, name in protocol.ir.rules if rule not in protocol.without]

    def after(self, state, step, rules):
        """The next state without these rules; None if the step is refused or changes nothing."""
        if (key := frozenset(rules)) not in self.instances:
            without = (*self.protocol.without, *key)
            self.instances[key] = type(self.protocol)(self.protocol.scope, without=without)
        found = self.instances[key].attempt(state, step)
        return None if found == state else found

    def fewest(self, state):
        """For each step as the reader sees it: the least number of rules that must be removed."""
        columns = Columns(self.protocol)
        found = {}
        for act in self.protocol.ir.actions:
            for step in self.protocol.choices(act, state):
                # In these two specs, removing a further rule never disables a step.
                if not any(self.after(state, step, rules) for rules in ((), self.rules)):
                    continue
                sets = (rules for size in range(4) for rules in combinations(self.rules, size))
                rules = next(rules for rules in sets if self.after(state, step, rules))
                caption = caption_of(columns, step, state, self.after(state, step, rules))
                key = (columns.acting(step), caption)
                found[key] = min(len(rules), found.get(key, len(rules)))
        return found


@pytest.mark.slow
@pytest.mark.parametrize(
    "protocol",
    [
        Paxos(Scope(acceptor=3, ballot=3, value=2)),
        Paxos(Scope(acceptor=3, ballot=2, value=2), without=("keep the promise",)),
        Raft(Scope(node=3, term=3, index=1, value=1)),
        Raft(Scope(node=3, term=2, index=1, value=1), without=("commit needs a majority",)),
    ],
    ids=repr,
)
def test_all_refused_steps_along_generated_runs(protocol):
    oracle = Oracle(protocol)
    chance = random.Random(shifted(0))
    named = set()
    for _ in range(3):
        state = protocol.initial_states()[0]
        for _ in range(22):
            possible, impossible = steps_from(protocol, Columns(protocol), state)
            stopped = {key: count for key, count in oracle.fewest(state).items() if count}
            blamed = [each for each in impossible if each.rules]
            assert {(each.column, each.what): len(each.rules) for each in blamed} == stopped
            for each in blamed:
                assert oracle.after(state, each.step, each.rules), each
                named.add(each.rules)
                if each.step.action == "phase_2a":
                    ballot = dict(each.step.arguments)["b"]
                    promised = {m.acceptor for m in state.promises if m.ballot == ballot}
                    assert ("promises from a quorum" in each.rules) == (len(promised) < 2), each
            for reason in (reason for each in impossible for reason in each.reasons):
                assert not re.search(NOISE, reason.why), reason
            offered = {(each.column, each.caption) for each in possible}
            assert not offered & {(each.column, each.what) for each in impossible}
            if not possible:
                break
            # Timeouts and restarts would end most runs before a leader is elected.
            weights = [1 if each.step.action in ("timeout", "restart") else 8 for each in possible]
            state = protocol.step(state, chance.choices(possible, weights)[0].step)
    assert len(named) >= 3


def refused_at(protocol, path):
    state = Behaviours(protocol).trace(read_address(protocol, {"path": path}, [])).states[-1]
    return {each.what: each for each in steps_from(protocol, Columns(protocol), state)[1]}


def test_paxos_blames_the_adoption_of_a_vote_and_not_another_quorum():
    refused = refused_at(Paxos(), "a0b0b1c0d0d1a1b1b3")
    (reason,) = refused["ballot 1 proposes v2"].reasons
    assert reason.rule == "adopt the value of the highest vote"
    assert reason.why.startswith("It is false that v2 is the value of the highest vote")
    assert "ballot 1 proposes v1" not in refused


def test_two_rules_are_named_if_each_stops_the_step():
    """Ballot 1 has proposed v1, after the only two promises that report it."""
    refused = refused_at(Paxos(), "a0b0b1c0d0d1a1b1b3c6")["ballot 1 proposes v2"]
    assert refused.rules == ("one value per ballot", "adopt the value of the highest vote")
    assert len({reason.place for reason in refused.reasons}) == 2


def test_a_restart_that_changes_nothing_is_not_stopped_by_the_rule():
    assert refused_at(Raft(), "a0b1")["n2 restarts"].changes_nothing
    protocol = Raft(without=("votes and terms survive a restart",))
    behaviours = Behaviours(protocol)
    address = read_address(protocol, {"path": "a0b1"}, list(protocol.without))
    possible, _ = steps_from(protocol, Columns(protocol), behaviours.trace(address).states[-1])
    restart = next(each for each in possible if each.caption == "n2 restarts")
    assert restart.removed_rule == RuleEffect.CANCELS
    notes = rule_notes(protocol, behaviours.trace(address.take(restart.move)))
    assert notes == {3: "current_term[n2] = 1, voted_for[n2] = n1"}


def test_a_guard_that_asks_for_its_rule_still_stops_a_step(load_spec):
    refused = refused_at(load_spec(GATE).Gate(Scope(node=1)), "a0")["go(n=n1)"]
    assert (refused.rules, refused.changes_nothing) == (("ask first",), False)


def test_a_late_prepare_is_explained_beside_a_possible_one():
    for path in ("a0a1a2b1", "a0a1b1"):
        (reason,) = refused_at(Paxos(), path)["a1 promises ballot 0"].reasons
        assert reason.why == "It is false that the promise, if any, is below 0."


@pytest.mark.parametrize(
    ("acceptors", "path", "why"),
    [
        (3, "a0", "The promises with ballot 0 must cover a quorum. So far, there are none."),
        (3, "a0b1", "The promises with ballot 0 must cover a quorum. So far, they cover only a2."),
        (2, "a0b0", "None of the promises has acceptor a2 and ballot 0."),
    ],
)
def test_a_missing_promise_is_named_only_if_each_quorum_needs_it(acceptors, path, why):
    protocol = Paxos(Scope(acceptor=acceptors, ballot=2, value=2))
    (reason,) = refused_at(protocol, path)["ballot 0 proposes v1"].reasons
    assert (reason.why, reason.values) == (why, "")


@pytest.mark.parametrize("quorum", list(permutations(("a1", "a2", "a3"), 2)), ids="-".join)
def test_the_rules_are_those_of_the_quorum_that_has_promised(quorum):
    behaviours = Behaviours(Paxos())
    captions = (*asks(0, *quorum), *proposes(0, "v1", quorum[0]), *asks(1, *quorum))
    address = take_captions(behaviours, Address.of(Paxos()), (*captions, *proposes(1, "v1")))
    refused = refused_at(Paxos(), "".join(map(str, address.path)))["ballot 1 proposes v2"]
    assert refused.rules == ("one value per ballot", "adopt the value of the highest vote")


@pytest.mark.slow
def test_why_in_a_browser(explore, raft, page):
    page.goto(explore("play", "paxos").removesuffix("/play/1"))
    assert "acceptor a1" not in page.text_content(".refusals")
    choose(page, *asks(0, "a2", "a3"), *proposes(0, "v1", "a2"))
    choose(page, *asks(1, "a2", "a3"), *proposes(1, "v1"))
    page.locator(".refused summary", has_text="b1: ").click()
    rules = page.locator(".refused li", has_text="ballot 1 proposes v2").locator("em")
    assert rules.all_inner_texts() == [
        "Rule: one value per ballot",
        "Rule: adopt the value of the highest vote",
    ]
    look(page)
    page.goto(f"{raft}/Raft?path=a0b1")
    page.locator(".refused summary", has_text="n3: ").click()
    text = page.text_content(".refusals")
    assert "The role must not be follower, or the commit index must be more than 0." in text
    assert not re.search(NOISE, text)
    look(page)


def test_a_message_to_another_node_is_no_step_that_the_reader_could_try():
    refused = refused_at(Raft(), "a0b1c0d0")
    assert "n2 → n1 vote granted, term 1" in refused
    assert not {"n1 → n1 RequestVote, term 1", "n2 → n3 vote granted, term 1"} & refused.keys()


def test_each_step_of_paxos_is_offered_or_explained():
    protocol = Paxos()
    columns = Columns(protocol)
    chance = random.Random(shifted(0))
    state = protocol.initial_states()[0]
    for _ in range(12):
        possible, impossible = steps_from(protocol, columns, state)
        shown = {each.caption for each in possible} | {each.what for each in impossible}
        for act in protocol.ir.actions:
            for step in protocol.choices(act, state):
                if protocol.attempt(state, step) is None:
                    assert caption_of(columns, step, state, state) in shown
        state = protocol.step(state, chance.choice(possible).step)
