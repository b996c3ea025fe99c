"""Describes the state of each node, for the report on a stuck cluster.

It shows whom each node follows, how far its log is, and what a leader waits for.
"""

from functools import partial
from operator import attrgetter
from typing import Any

from ionian.conformance.oracles.describe import describe_ballot, describe_members, node_names
from ionian.conformance.oracles.former_fields import read
from ionian.impl import multi_paxos, raft
from ionian.impl.host import Host, LogHost
from ionian.impl.host.paxos_host import PaxosNode
from ionian.impl.paxos import Phase


def describe_node(n: int, host: Host) -> list[str]:
    """The state of a node, and a line for each follower or vote that it waits for."""
    try:
        match host.node:
            case None:
                return [f"n{n} is down"]
            case raft.Raft() if isinstance(host, LogHost):
                return read(host.node, partial(_raft, n, applied=host.applied_index))
            case multi_paxos.Node() if isinstance(host, LogHost):
                return _multi_paxos(n, host.node, host.applied_index)
            case PaxosNode():
                return _paxos(n, host.node)
            case _:
                return [f"n{n} is up"]
    except AttributeError as error:  # the report may read more of a node than the checker does
        return [f"n{n} is up; its state is not shown, because it has no `{error.name}`"]


def _raft(n: int, node: raft.Raft, applied: int) -> list[str]:
    log = f"log up to {node.log.last_index}, committed {node.commit_index}, applied {applied}"
    if node.members != raft.Members(node.config.voters):
        log += f", {describe_members(node.members)}"
    if node.role is not raft.Role.LEADER:
        voters = node_names(voter for voter, granted in node.votes.items() if granted)
        votes = f", with votes from {voters or 'nobody'}" if node.votes else ""
        return [f"n{n} {_role(node)} in term {node.current_term}{votes}: {log}"]
    transfer = (
        f", transfers leadership to n{node.transfer_target}"
        if node.transfer_target is not None
        else ""
    )
    window = node.config.max_inflight
    return [f"n{n} leads term {node.current_term}{transfer}: {log}"] + [
        f"  sees n{p.id}: {p.flow.value}, match_index {p.match_index}, next_index {p.next_index}, "
        f"{len(p.inflight)} of {window} in flight"
        for p in node.progress.values()
    ]


def _multi_paxos(n: int, node: multi_paxos.Node, applied: int) -> list[str]:
    log = (
        f"votes up to slot {node._log.last_slot}, committed {node.commit_index}, applied {applied}"
    )
    leads = node._leadership
    if leads is None:
        ballot = describe_ballot(node.max_bal) if node.max_bal else "no ballot"
        promised = (
            f", with promises from {_voters(node, node._candidacy.promised)}"
            if node._candidacy is not None
            else ""
        )
        return [f"n{n} {_role(node)} in {ballot}{promised}: {log}"]
    waits = "" if leads.may_propose else ", and waits for its first lease"
    return [f"n{n} leads {describe_ballot(leads.ballot)}{waits}: {log}"] + [
        f"  slot {pending.run.first_slot} has votes from {_voters(node, pending.voters)}: no quorum"
        for pending in [*leads._pending.values()][:1]
    ]


def _voters(node: multi_paxos.Node, mask: int) -> str:
    return node_names(m for m in node.config.members if mask & node._tally.bit[m]) or "nobody"


def _paxos(n: int, node: PaxosNode) -> list[str]:
    promised = node.acceptor.state.max_bal
    acceptor = f"n{n} has promised {describe_ballot(promised) if promised else 'nothing'}"
    if node.chosen is not None:
        return [f"{acceptor}, and knows the chosen value"]
    proposer = node.proposer
    if proposer.ballot is None or proposer.phase is Phase.IDLE:
        return [f"{acceptor}, and proposes nothing"]
    if proposer.phase is Phase.ACCEPTING:
        replies = f"votes from {node_names(read(proposer, attrgetter('_accepted'))) or 'nobody'}"
    else:
        replies = f"promises from {node_names(read(proposer, attrgetter('_promises'))) or 'nobody'}"
    return [
        acceptor,
        f"  leads {describe_ballot(proposer.ballot)} ({proposer.phase.value}): {replies}",
    ]


def _role(node: Any) -> str:
    if node.role.value != "follower":
        return f"is a {node.role.value}"
    return "has no known leader" if node.leader is None else f"follows n{node.leader}"
