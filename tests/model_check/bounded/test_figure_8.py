"""Figure 8 of the Raft paper, with Z3: a majority holds an entry of an earlier term, and a later
leader does not have it.

Four elections lie between the initial state and the violation, too many to unroll. So the search
begins where the figure does, at (c); and induction needs no way to it at all.
"""

from pathlib import Path

import pytest

from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.prove.counterexamples.finite_models import SmallClusters
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.proofs.raft.proof import RaftProof
from ionian.spec.language import Scope
from ionian.spec.raft import Raft, Role
from tests.figure_8 import TWO_LEADERS_AND_THE_FIRST_AGAIN, follow

PAGE = Path(__file__).parents[3] / "docs" / "figure-8.itf.json"
RULE = "commit only entries of the current term"
SCOPE = Scope(node=3, term=4, index=1, value=1)
UNTIL_A_MAJORITY_HOLDS_IT = """
    append_entries(n=n1, peer=n3, last=1)
    handle_append_entries(n=n3, m=AppendEntries(term=3, leader=n1, prev_log_index=1, \
prev_log_term=1, entries=[after 1], leader_commit=0))
    handle_append_reply(n=n1, m=AppendReply(term=3, follower=n3, success=False, match_index=0))
    append_entries(n=n1, peer=n3, last=1)
    handle_append_entries(n=n3, m=AppendEntries(term=3, leader=n1, prev_log_index=0, \
prev_log_term=0, entries=[1: Entry(term=1, value=v1)], leader_commit=0))
    handle_append_reply(n=n1, m=AppendReply(term=3, follower=n3, success=True, match_index=1))
"""
"""n1 brings its entry of term 1 to n3: the figure's state (c)."""


def behaviour(protocol: Raft) -> Trace:
    """The steps of the figure, which the rule does not touch."""
    (initial,) = protocol.initial_states()
    return Trace(
        Origin.of(protocol),
        initial,
        tuple(
            follow(protocol, initial, TWO_LEADERS_AND_THE_FIRST_AGAIN, UNTIL_A_MAJORITY_HOLDS_IT)
        ),
    )


def test_the_page_begins_at_these_steps() -> None:
    assert PAGE.read_text(encoding="utf-8") == itf.write(behaviour(Raft(SCOPE)))


@pytest.mark.slow
def test_with_the_rule_nothing_is_violated_from_there() -> None:
    """Without it, leader completeness is, after 6 steps: see report/test_endings.py."""
    protocol = Raft(SCOPE)
    assert bmc(protocol, 6, start=behaviour(protocol)).verdict == "holds"


@pytest.mark.long
def test_induction_finds_the_step_at_once() -> None:
    """A state that satisfies every lemma of the proof, and in it a leader that commits an entry of
    an earlier term because a majority holds it.
    """
    removed = frozenset({RaftProof.rule_named(RULE)})
    found = SmallClusters(RaftProof, removed).find(
        Obligation("advance_commit", "commit_points_are_justified"), 60.0
    )
    assert found is not None
    cti = found.counterexample(RaftProof, removed)
    (before, after), arguments = cti.states, dict(cti.steps[0].arguments)
    leader, i = arguments["n"], arguments["i"]
    assert before.role[leader] == Role.LEADER
    assert before.log[leader][i].term < before.current_term[leader]
    assert before.committed.last < after.committed.last
