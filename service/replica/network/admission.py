"""Checks handshakes: which peers to accept, and whether this node has the wrong folder."""

from collections.abc import Callable

from msgspec.structs import replace

from ionian.impl.raft import Raft
from ionian.service.replica.errors import REPLACE_IT, WrongFolder
from ionian.service.replica.network.connection import MAX_HANDSHAKE, BadPeer
from ionian.service.replica.network.frames import Handshake
from ionian.service.replica.roster import LEVEL_WITH_BASE, Roster


class Admission:
    """Holds the current roster. `changed` must persist it with the next Ready, and send it out.

    `met` gets the roster of each accepted handshake. While `awaits_base`, peers of 0.12.0 are
    refused; `replica/node/restore_base.py` says why.
    """

    def __init__(
        self,
        roster: Roster,
        node: Raft,
        place: str,
        changed: Callable[[], None],
        met: Callable[[Roster], None],
        awaits_base: Callable[[], bool],
    ) -> None:
        self.roster = roster
        self.met: dict[int, Roster] = {}
        """The latest roster of each peer."""
        self._node = node
        self._place = place
        self._changed = changed
        self._met = met
        self._awaits_base = awaits_base
        self._refusing: set[int] = set()
        self._disowning: set[int] = set()
        """The peers that have dialed this lone founder, and know it with another folder."""

    def is_empty(self) -> bool:
        """Whether the log has nothing that a wiped folder would not get again from its backup."""
        return self._node.status().last_index <= (1 if self.roster.origin else 0)

    def is_lone_founder(self) -> bool:
        """Whether this node has founded a cluster alone, and has never met a peer."""
        return self.roster.founders == tuple(self.roster.folders) == (self.roster.node,)

    def handshake(self, receiver: int, for_snapshot: bool = False) -> Handshake:
        """This node's handshake."""
        return Handshake(self._shortened(), receiver, not self.is_empty(), for_snapshot)

    def _shortened(self) -> Roster:
        """The roster with as many readers as fit: this node, then the members, then the rest."""
        known = self.roster.readers
        readers = {}
        room = MAX_HANDSHAKE // 2
        for node in dict.fromkeys([self.roster.node, *self._node.members.nodes, *known]):
            if reader := known.get(node):
                room -= len(reader.shapes) + len(reader.previous) + len(reader.defaults)
                if room >= 0:
                    readers[node] = reader
        return replace(self.roster, readers=readers)

    def update(self, roster: Roster) -> None:
        """Adopt a roster, if it has changed."""
        if roster != self.roster:
            self.roster = roster
            self._changed()

    def admit(self, handshake: Handshake) -> None:
        """Learn from a peer's handshake, or raise BadPeer. A lone founder may raise WrongFolder."""
        own = self.roster.node
        if handshake.receiver != own or handshake.roster.node == own:
            called = f"node {handshake.roster.node} has dialed node {handshake.receiver}"
            raise BadPeer(f"{called}, but reached node {own}; check the addresses")
        if objection := self.roster.objection(handshake.roster):
            self._check_lone_founder(handshake)
            raise BadPeer(objection)
        if objection := self._objection_to_release(handshake.roster):
            raise BadPeer(objection)
        self.update(self.roster.merged(handshake.roster))
        theirs = handshake.roster
        if theirs.life >= self.met.get(theirs.node, theirs).life:
            self.met[theirs.node] = theirs
        self._met(theirs)

    def _objection_to_release(self, theirs: Roster) -> str:
        if theirs.level >= LEVEL_WITH_BASE or not self._awaits_base():
            return ""
        found = f"node {theirs.node} runs Ionian 0.12.0, whose restores repeat fencing tokens"
        return f"{found}; a majority must restore with a later release, into new folders"

    def _check_lone_founder(self, handshake: Handshake) -> None:
        """A cluster may have grown from this node before its folder was wiped.

        The node then knows nobody to dial, so the peers that dial it must be able to stop it. Once
        it has a log, a forgotten member of an earlier cluster must not. So it then takes two peers
        with its settings, which are the fewest that can commit without it.
        """
        own = self.roster
        theirs = handshake.roster
        is_grown = theirs.founders == own.founders and handshake.has_log
        if not (self.is_lone_founder() and is_grown and theirs.disowns(own)):
            return
        if (theirs.cluster, theirs.origin) == (own.cluster, own.origin):
            self._disowning.add(theirs.node)
        if self.is_empty() or len(self._disowning) > 1:
            known = f"node {theirs.node} runs, and knows node {own.node} with another folder"
            fix = f"bring the right folder back, or {REPLACE_IT}"
            anew = "To found a new cluster, first stop all members of the old one"
            raise WrongFolder(f"{self._place} is refused: {known}, as after a wipe; {fix}. {anew}")

    def admit_answer(self, peer: int, handshake: Handshake) -> None:
        """Check the handshake of a peer that this node dialed. Other peers stop no cluster.

        Raises:
            WrongFolder: This node is empty and known with another folder, or a majority refuses it.
        """
        if handshake.roster.node != peer:
            raise BadPeer(f"node {handshake.roster.node} answers there; check the addresses")
        self._refusing.discard(peer)
        objection = self.roster.objection(handshake.roster)
        objection = objection or self._objection_to_release(handshake.roster)
        is_empty = self.is_empty()
        if objection and (is_empty or handshake.has_log):
            self._refusing.add(peer)
            is_ours = handshake.roster.cluster == self.roster.cluster
            disowned = is_ours and handshake.roster.disowns(self.roster)
            if (disowned and is_empty) or self._node.voters.is_quorum(self._refusing):
                fix = f"; bring the right folder back, or {REPLACE_IT}" if disowned else ""
                raise WrongFolder(f"{self._place} is refused: {objection}{fix}")
        self.admit(handshake)
