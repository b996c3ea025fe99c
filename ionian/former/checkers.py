"""The summaries of a checker's state that earlier releases had."""

from __future__ import annotations

from collections.abc import Hashable
from itertools import islice

from ionian.conformance.oracles.checker import Cells
from ionian.conformance.paxos.acceptors import PaxosChecker
from ionian.conformance.raft.refinement.checker import Checker as RaftChecker
from ionian.conformance.raft.refinement.mapping import VARIABLES, NodeState, values
from ionian.spec.raft import Role


def abstract_state(checker: RaftChecker | PaxosChecker) -> Hashable:
    """The spec's state without node names and the size of numbers, as in release 0.3.0."""
    return _of_raft(checker) if isinstance(checker, RaftChecker) else _of_paxos(checker)


def cells(s: NodeState) -> Cells:
    """The mapped values of a Raft node, by variable and keys."""
    return {(name, (s.node,)): value for name, value in zip(VARIABLES, values(s), strict=True)}


def _of_raft(checker: RaftChecker) -> Hashable:
    """For each node: whether it leads, the ranks of its log, and whether that log conflicts."""
    peek = checker.run.peek
    logs = {tracked.node: peek("log", tracked.node) for tracked in checker.nodes.values()}
    ends = {node: (log[-1].term if log else 0, len(log)) for node, log in logs.items()}
    terms = sorted({term for term, _ in ends.values()})
    lengths = sorted({length for _, length in ends.values()})
    best = logs[max(ends, key=ends.__getitem__)]
    nodes = []
    for node, (term, length) in ends.items():
        leads = peek("role", node) is Role.LEADER
        conflicts = logs[node][-1:] != best[length - 1 : length]
        nodes.append((leads, terms.index(term), lengths.index(length), conflicts))
    return *sorted(nodes), len(peek("committed")) < len(best)


def _of_paxos(checker: PaxosChecker) -> Hashable:
    """For each acceptor: the rank of its ballot, whether it owns that, and its latest votes."""
    ballots = {a: b for a, b in checker.run.peek("max_bal").items() if b is not None}
    latest = dict(islice(reversed(checker.voters.items()), 3))
    order = sorted({*ballots.values(), *(proposal.ballot for proposal in latest)})
    acceptors = []
    for acceptor, ballot in ballots.items():
        is_own = checker.translation.is_own(acceptor, ballot)
        votes = [acceptor in voters for voters in latest.values()]
        acceptors.append((order.index(ballot), is_own, *votes))
    ranks = [order.index(proposal.ballot) for proposal in latest]
    return *sorted(acceptors), *ranks, len({proposal.value for proposal in latest})
