"""The proof for any number of nodes misses no mistake, whatever size it needs."""

from __future__ import annotations

import logging

import pytest

from ionian.conformance.code_proofs import reproduction
from ionian.model_check.symbolic.proving import prover
from ionian.model_check.symbolic.proving.obligations import ANY_SIZE
from tests.proofs.code.editing import Edit, edited, prove_calls

pytestmark = pytest.mark.slow
MAJORITY = "len(voters) // 2 + 1"
LARGE = "(len(node.config.voters) > 30)"
NOT_COUNTED = "counts in the spec"
IN_LARGE_CLUSTERS = [
    ("advance, not leading", "raft.quorum", MAJORITY, f"min({MAJORITY}, 20)", "become_leader"),
    (
        "advance, leading",
        "raft.quorum",
        "self.majority - 1]",
        "min(self.majority - 1, 9)]",
        "advance_commit",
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
    ("tick, leading", "raft.core", "p.active = False", "return", "to leave a loop"),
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
        "other values",
    ),
    (
        "start",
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
def test_the_watched_nodes_alone_prove_nothing(call, module, old, new, reason, monkeypatch):
    monkeypatch.setattr(prover, "SIZES", ())  # the search for a small counterexample takes time
    with edited(Edit(module, old, new)):
        proof = prove_calls(module.split(".")[0], call, nodes=ANY_SIZE)
    assert proof.verdict == "inconclusive"
    found = next(iter(proof.doubts)).reason
    assert reason in found


@pytest.mark.parametrize("nodes", [2, 4])
def test_a_refutation_shows_a_small_cluster(nodes):
    with edited(Edit("raft.quorum", MAJORITY, f"{MAJORITY} - (len(voters) == {nodes})")):
        proof = prove_calls("raft", "advance, not leading", nodes=ANY_SIZE)
        assert (proof.verdict, proof.nodes) == ("refuted", nodes)
        with pytest.raises(AssertionError, match="become_leader"):
            exec(reproduction(proof), {})


def test_a_logged_count_is_not_taken_for_the_quorum(monkeypatch):
    monkeypatch.setattr("ionian.impl.paxos.proposer.log", logging.getLogger("paxos"), raising=False)
    done = "self.phase, self.chosen ="
    with edited(Edit("paxos.proposer", done, f"log.info('%d', len(self._promises)); {done}")):
        assert prove_calls("paxos", "proposer, Accepted", nodes=ANY_SIZE)
