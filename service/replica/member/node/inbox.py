"""Passes each frame that is not a message of Raft to the part of the node that it is meant for."""

from collections.abc import Callable
from dataclasses import dataclass

from ionian.impl.raft import Raft, Role
from ionian.service.replica.member.client_requests.lost_proposals import LostProposals
from ionian.service.replica.member.divergence.comparison import Comparison
from ionian.service.replica.member.divergence.state_check import StateCheck
from ionian.service.replica.member.node.leader_requests import Requests
from ionian.service.replica.member.snapshots.staggering import Turn, Turns
from ionian.service.replica.network import frames
from ionian.service.replica.network.connection import BadPeer


@dataclass(frozen=True, kw_only=True)
class Inbox:
    """The parts of a node that talk to their counterparts at other nodes."""

    node: Raft
    comparison: Comparison
    state_check: StateCheck
    requests: Requests
    losses: LostProposals
    turn: Turn
    turns: Turns
    reply: Callable[[int, frames.Frame], None]

    def receive(self, peer: int, frame: frames.Frame) -> None:
        """Pass a frame on. Raises BadPeer if no part expects it."""
        node = self.node
        if isinstance(frame, frames.Report):
            self.comparison.receive(peer, frame)
        elif isinstance(frame, frames.AskState | frames.State):
            self.comparison.audit.receive(peer, frame)
        elif isinstance(frame, frames.Hashed):
            self.state_check.receive(peer, frame)
        elif isinstance(frame, frames.Change | frames.TransferLeadership):
            self.requests.receive(frame)
        elif isinstance(frame, frames.Inquiry):
            if node.role is Role.LEADER:
                receipt = frames.Receipt(frame.number, node.current_term, node.status().last_index)
                self.reply(peer, receipt)
        elif isinstance(frame, frames.Receipt):
            self.losses.receive(frame)
        elif isinstance(frame, frames.AskTurn):
            self.turns.receive(peer, frame)
        elif isinstance(frame, frames.GiveTurn):
            self.turn.receive()
        else:
            raise BadPeer(f"unexpected frame {type(frame).__name__}")
