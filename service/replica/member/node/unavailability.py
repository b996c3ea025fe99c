"""Says why calls get no answer, for the errors and the status of a node."""

from ionian.impl.raft import Raft
from ionian.service.replica.member.divergence.comparison import Comparison
from ionian.service.replica.member.divergence.quarantine import QUARANTINED
from ionian.service.replica.member.peer_health import PeerHealth
from ionian.service.replica.member.snapshots.other_code import WAITS
from ionian.service.replica.network.peers import Peers


def explain_unavailability(
    node: Raft, peer_health: PeerHealth, peers: Peers, trouble: str, comparison: Comparison
) -> str:
    """Describe the node's leader and each known fault.

    `trouble` is the node's own fault, if any.
    """
    if not node.is_member:
        return f"node {node.id} is not a member: it was removed, or needs add_member"
    leader = "has no leader" if node.leader is None else f"has node {node.leader} as leader"
    facts = [f"node {node.id} {leader}"]
    for peer in node.members.nodes:
        problem = peer_health.problem(peer)
        if problem == QUARANTINED:
            facts.append(f"node {peer} is quarantined")
        elif problem.startswith(WAITS):
            facts.append(f"node {peer} waits for a snapshot")
            trouble = trouble or f"at node {peer}, {problem}"
        elif problem:
            facts.append(f"cannot reach node {peer} ({problem})")
    if len(facts) < len(node.members.nodes) and not peers.is_dialed():
        facts.append("no peer has dialed it; if its address is new, call move_member")
    if trouble:
        facts.append(trouble)
    if waiting := comparison.obstacle():
        facts.append(waiting)
    return ", and ".join(facts)
