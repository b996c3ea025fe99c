"""The proof for any number of nodes misses no bug, whatever size it needs."""

import logging

import pytest

from ionian.checks.code_proofs import reproduction
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE
from tests.proofs.code.editing import Edit, doubts_for_any_size, edited, prove_calls
from tests.proofs.code.test_injected_bugs import BEYOND_THE_MODELS, BUGS
from tests.proofs.code.test_mutants import CASES, INJECTED

pytestmark = [pytest.mark.inside, pytest.mark.slow]
MAJORITY = "len(voters) // 2 + 1"
LARGE = "(len(node.config.voters) > 30)"
NOT_COUNTED = "counts in the spec"
IN_LARGE_CLUSTERS = [
    ("quorums", "raft.quorum", MAJORITY, f"min({MAJORITY}, 20)", "A quorum is a majority"),
    ("quorums", "raft.quorum", ">= self.majority", ">= min(self.majority, 20)", "A quorum is"),
    (
        "quorums",
        "raft.quorum",
        "return sum(n in nodes for n in self._ids) >= self.majority",
        "count = 0; counts = lambda n: n in nodes or count >= 3\n"
        "        for n in self._ids:\n            if counts(n): count += 1\n"
        "        return count >= self.majority",
        "A quorum is",
    ),
    ("quorums", "raft.quorum", "if old_voters else", "if 0 < len(old_voters) < 20 else", "quorum"),
    (
        "change_members, leading",
        "raft.membership",
        "goal.voters == old_voters",
        "len(goal.voters) == len(old_voters) > 30",
        "is_small",
    ),
    (
        "advance, not leading",
        "raft.membership",
        "in sorted(nodes)]",
        f"in sorted(nodes) if n < 9 or not {LARGE}]",
        "each other member",
    ),
    (
        "read, leading",
        "raft.reads",
        "node.voters.nodes == (node.id,)",
        "len(node.voters.nodes) > 30",
        "answer_read",
    ),
    (
        "quorums",
        "raft.quorum",
        "self.majority - 1]",
        "min(self.majority - 1, 9)]",
        "reached_by_quorum",
    ),
    ("advance, not leading", "raft.election", "if vote}", f"if vote or {LARGE}}}", NOT_COUNTED),
    (
        "advance, leading",
        "raft.replication",
        "] = p.match_index",
        f"] = p.match_index + {LARGE}",
        NOT_COUNTED,
    ),
    (
        "advance, leading",
        "raft.reads",
        "] = p.read_round",
        f"] = p.read_round + {LARGE}",
        NOT_COUNTED,
    ),
    (
        "tick, not leading",
        "raft.election",
        "node.send_after_write(request)",
        f"(node.send if {LARGE} else node.send_after_write)(request)",
        "waits for the write",
    ),
    (
        "tick, leading",
        "raft.core",
        "p.active = False",
        "p.match_index += len(self.followers) > 30",
        "changes a Progress.match_index",
    ),
    ("tick, leading", "raft.core", "p.active = False", "return", "leaving a loop"),
    (
        "tick, leading",
        "raft.core",
        "p.active = False",
        "[q.id for q in self.followers]",
        "within a loop",
    ),
    (
        "tick, leading",
        "raft.core",
        "[p.id for p in self.f",
        "[p.id + 1 for p in self.f",
        "values other than",
    ),
    (
        "quorums",
        "raft.quorum",
        "self._ids = voters",
        "self._ids = voters[:9]",
        "`[]` of a symbolic tuple",
    ),
    (
        "learner, Accepted",
        "paxos.quorums",
        "> len(members)",
        "> min(len(members), 9)",
        "A quorum has voted",
    ),
    ("proposer, Promise", "paxos.quorums", "> len(members)", "> min(len(members), 9)", "phase_2a"),
    (
        "proposer, Promise",
        "paxos.proposer",
        "max(votes).value",
        "(min if len(votes) > 9 else max)(votes).value",
        "the highest vote",
    ),
    (
        "acceptor, Accept",
        "paxos.acceptor",
        "        # A vote is a promise too.",
        "        if len(self.config.learners) > 9:\n"
        "            for n in self.config.learners:\n"
        "                self._outbox.append(Accepted(m.ballot, self.config.id, n, m.value))\n"
        "            return\n        #",
        "is the spec's",
    ),
    (
        "config",
        "raft.config",
        "        if not 0 <= self.max_drift",
        "        if len(self.voters) > 9: object.__setattr__(self, 'voters', (self.id,))\n"
        "        if not 0 <= self.max_drift",
        "keeps the nodes",
    ),
]


@pytest.mark.parametrize(("call", "module", "old", "new", "reason"), IN_LARGE_CLUSTERS)
def test_the_watched_nodes_alone_prove_nothing(call, module, old, new, reason):
    with edited(Edit(module, old, new)):
        (doubt,) = doubts_for_any_size(module.split(".")[0], call)
    assert reason in doubt.reason


@pytest.mark.long
@pytest.mark.parametrize(
    "bug",
    [m for m in BUGS + BEYOND_THE_MODELS if m.edit.module.startswith("raft")],
    ids=lambda bug: bug.name,
)
def test_the_default_proof_passes_no_wrong_edit(bug):
    with edited(bug.edit):
        assert _is_caught(bug.call)


@pytest.mark.long
@pytest.mark.mutants
@pytest.mark.parametrize(("call", "name"), [case[1:] for case in CASES if case[0] == "raft"])
def test_the_default_proof_passes_no_mutant(call, name):
    (mutant,) = [m for m in INJECTED if (m.package, m.name) == ("raft", name)]
    with mutant.in_place():
        assert _is_caught(call)


def _is_caught(call):
    """In the calls of a node, a summary replaces the counting of quorums."""
    return doubts_for_any_size("raft", call) or doubts_for_any_size("raft", "quorums")


@pytest.mark.parametrize(("voters", "nodes"), [(2, 3), (4, 4)])
def test_a_refutation_shows_a_small_cluster(voters, nodes):
    with edited(Edit("raft.quorum", MAJORITY, f"{MAJORITY} - (len(voters) == {voters})")):
        proof = prove_calls("raft", "quorums", nodes=ANY_SIZE)
        assert (proof.verdict, proof.nodes) == ("refuted", nodes)
        with pytest.raises(AssertionError, match="A quorum is a majority"):
            exec(reproduction(proof), {})


def test_a_logged_count_is_not_taken_for_the_quorum(monkeypatch):
    monkeypatch.setattr("ionian.impl.paxos.proposer.log", logging.getLogger("paxos"), raising=False)
    done = "self.phase, self.chosen ="
    with edited(Edit("paxos.proposer", done, f"log.info('%d', len(self._promises)); {done}")):
        assert prove_calls("paxos", "proposer, Accepted", nodes=ANY_SIZE)
