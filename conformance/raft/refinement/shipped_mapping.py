"""The parts of the mapping that have the same form as those of a variant.

The tests and the proof both read them. `deployed-raft` has no probes, so the tests skip those.
"""

from typing import Any

from ionian.conformance.mappings import carries, explains
from ionian.impl.raft import messages
from ionian.spec.raft import Role
from ionian.spec.raft_family import durable_raft

Probe: Any = durable_raft.Probe
Echo: Any = durable_raft.Echo


@explains("commit_index")
def leader_commits(node: Any, spec: Any) -> None:
    """A leader commits what a quorum has acknowledged."""
    if node.role is Role.LEADER:
        spec.advance_commit(node.id, node.commit_index)


@carries
def probe(m: messages.AppendEntries | messages.InstallSnapshot, spec: Any) -> None:
    """A leader's request asks whether it still leads, in that request's round."""
    spec.send_probe(m.sender, m.read_round)
    assert Probe(m.term, m.sender, m.read_round) in spec.probes


@carries(uses=("received_echoes_were_sent",), rule="confirm no earlier term")
def echo(m: messages.AppendReply, spec: Any) -> None:
    """A reply confirms only the round of its request, in that request's term."""
    if m.read_round > 0:
        assert Echo(m.term, m.sender, m.read_round) in spec.echoes
