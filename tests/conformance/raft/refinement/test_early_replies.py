"""An early reply is unsafe only if the disk lacks what it reports, and the report says what."""

from dataclasses import replace
from itertools import islice

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, MIX, Campaign
from ionian.conformance.counterexamples.reason import reason_of
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.oracles.checks import Kind
from ionian.conformance.oracles.violation import RefinementViolation, Unwritten
from ionian.conformance.raft import RaftCluster
from ionian.impl.raft.messages import AppendReply
from tests.conformance.mutants.injection import Replacement, sent_early

pytestmark = pytest.mark.inside

STRICT = IMPLEMENTATIONS["raft"]
TOLERANT = Campaign(STRICT).tolerant_runs


def replying_at_once(name, when):
    def handle(original, node, m):
        late = node.outbox_after_write
        before = len(late)
        original(node, m)
        if late[before:] and when(node, m, late[-1]):
            node.send(late.pop())

    return Replacement(name, "follower.handle_append_entries", handle)


def is_written(node, _, reply):
    has_term = node._writing is None and node._handed_hard_state.current_term == reply.term
    return has_term and node.log.snapshot is None and reply.match_index <= node.log.stable_index


HARMLESS = replying_at_once("a reply does not wait for what is written", is_written)
HEARTBEATS = replying_at_once("a heartbeat's reply never waits", lambda _, m, __: not m.entries)
ALWAYS = Replacement(
    "no reply waits", "core.Raft.ready", sent_early(lambda m: type(m) is AppendReply)
)


def failures(runs, seed, nodes):
    """Those of a seed's random runs."""
    random_runs = (p for p in runs.plan(seed, nodes) if p.func.__name__ == "generated")
    return (planned().failure for planned in random_runs)


def leader_with_a_follower(**settings):
    c = RaftCluster(2, **settings)
    c.elect(1)
    c.pass_time([1, 2], 2)
    return c


def test_the_report_names_the_entries_that_the_disk_lacked():
    c = leader_with_a_follower()
    c.propose_batch(1, 2)
    with ALWAYS.in_place(), pytest.raises(RefinementViolation) as raised:
        c.pass_time([1, 2], 1)
    early = "n2 sent AppendReply before its disk write had finished"
    assert reason_of(raised.value) == f"{early}; the disk lacked entries 2 to 3"


@pytest.mark.slow
def test_a_reply_that_lacks_nothing_only_breaks_a_promise():
    with HARMLESS.in_place():
        failure = next(filter(None, failures(STRICT, 0, 3)))
        assert [*islice(failures(TOLERANT, 0, 3), 8)] == [None] * 8
    assert (failure.check.name, failure.check.kind) == ("replies-wait", Kind.PROMISE)
    assert reason_of(failure.error).endswith("lacked nothing, but the spec has no such step")


@pytest.mark.long
@pytest.mark.parametrize("seed", range(8))
def test_no_run_calls_such_a_reply_unsafe(seed):
    with HARMLESS.in_place():
        assert TOLERANT.run(seed, MIX[seed]).failure is None


@pytest.mark.slow
def test_the_harmless_cases_of_a_real_bug_neither_end_a_run_nor_replace_it(monkeypatch):
    monkeypatch.setattr("ionian.conformance.counterexamples.shorten._PATIENCE", 0)
    with HEARTBEATS.in_place():
        unsafe = filter(None, failures(TOLERANT, 0, 3))
        found = next(each for each in unsafe if each.error.unwritten is Unwritten.ENTRIES)
        shorter = shorten(found, STRICT, haste=20)
    assert len(shorter.play.moves) < len(found.play.moves)
    assert shorter.check.kind is Kind.SAFETY
    assert "; the disk lacked entr" in reason_of(shorter.error)


def test_an_early_reply_that_claims_too_much_is_not_excused():
    def overstates(original, node, m):
        original(node, m)
        reply = node.outbox_after_write.pop()
        node.send(replace(reply, match_index=reply.match_index + 1))

    c = leader_with_a_follower(waive=["replies-wait"])
    wrong = Replacement("one too many", "follower.handle_append_entries", overstates)
    with wrong.in_place(), pytest.raises(RefinementViolation, match="lacked entry 2"):
        c.pass_time([1, 2], 3)
