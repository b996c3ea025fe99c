"""Finds the proposed batches that the leader lacks, so that no other batch is sent twice.

A late result does not prove a loss, because the link or `apply` may be slow. The node's own log
does: once it ends in the current term, it is a prefix of the leader's log. After a leader change,
the node checks its log at once. Under the same leader, it first asks where the leader's log ends.
That request follows the proposals on their connection, so the answer covers them.
"""

from collections.abc import Callable
from dataclasses import dataclass

from ionian.impl.raft import Raft, Role
from ionian.impl.raft.members import without_members
from ionian.service.replica.machine.applier import Applier
from ionian.service.replica.machine.entries import decode_head
from ionian.service.replica.member.client_requests.commands import Commands
from ionian.service.replica.member.settings import ELECTION_TICKS
from ionian.service.replica.network.frames import Inquiry, Receipt

_ASK_TICKS = ELECTION_TICKS // 2


@dataclass
class _SuspectedLoss:
    """The batches before `end` may be lost. The node's log decides once it reaches `index`."""

    end: int
    index: int | None
    """None until the leader has answered."""


class LostProposals:
    """Sets `repeat_from` of the commands. `ask` sends to the leader."""

    def __init__(
        self,
        node: Raft,
        life: int,
        commands: Commands,
        applier: Applier,
        ask: Callable[[Inquiry], None],
    ) -> None:
        self.doubt: _SuspectedLoss | None = None
        self.blocks = False
        """Whether new batches must wait. Behind a lost one, they would be ignored."""
        self._node = node
        self._incarnation = life
        self._commands = commands
        self._applier = applier
        self._ask = ask
        self._number = 0
        """The number of the current inquiry."""
        self._awaited: int | None = None
        self._ticks = 0

    def leader_changed(self) -> None:
        """Treat all batches as possibly lost."""
        self._begin(0)
        self.blocks = True

    def tick(self) -> None:
        """Ask if the first batch has no result for some time, and again if no answer comes."""
        awaited = self._commands.first_unapplied()
        self._ticks = self._ticks + 1 if awaited == self._awaited else 0
        self._awaited = awaited
        is_due = awaited is not None and self._ticks and self._ticks % _ASK_TICKS == 0
        if not is_due or self._node.role is Role.LEADER:  # a leader's batches are in its own log
            return
        doubt = self.doubt or self._begin(None)
        if doubt.index is None:
            self._ask(Inquiry(self._number))

    def receive(self, receipt: Receipt) -> None:
        """Handle the leader's answer."""
        is_present = (receipt.number, receipt.term) == (self._number, self._node.current_term)
        if is_present and self.doubt is not None and self.doubt.index is None:
            self.doubt.index = receipt.last_index

    def proceed(self) -> None:
        """Decide which batches were lost, if the log is long enough by now."""
        doubt = self.doubt
        if doubt is None:
            return
        first = self._commands.first_unapplied()
        if first is not None and first < doubt.end:
            status = self._node.status()
            is_current = status.last_term == status.current_term
            if doubt.index is None or not is_current or status.last_index < doubt.index:
                return
            missing = max(first, self._first_missing())
            if missing < doubt.end:
                self._commands.repeat_from = missing
        self.doubt = None
        self.blocks = False

    def _begin(self, index: int | None) -> _SuspectedLoss:
        self._number += 1
        self.doubt = _SuspectedLoss(self._commands.next_number, index)
        return self.doubt

    def _first_missing(self) -> int:
        """The batch that the session will expect after the whole log, by its rule."""
        status = self._node.status()
        expected = self._commands.next_to_apply
        index = max(self._applier.applied_index + 1, status.first_index)
        while index <= status.last_index:
            run = self._node.entries(index, status.last_index)
            index = run.last_index + 1
            for head in map(decode_head, filter(None, map(without_members, run.commands))):
                is_own = (head.node, head.life) == (self._node.id, self._incarnation)
                if is_own and head.number == max(expected, head.oldest):
                    expected = head.number + 1
        return expected
