"""Compares this node's state with that of a peer, where their digests cannot decide.

A digest may differ although both nodes are right:

- The peer has it from a snapshot. The code that gave those results may be gone, so no start of this
  node would ever repeat them.
- A result had an undeclared class before the log had its baseline, and the nodes' defaults differ.

Then the node proposes a no-op entry, and both hash their states there. If those are equal, the
node takes the peer's digest. The peer's snapshot would have given it the same.
"""

from collections.abc import Callable
from functools import partial

from ionian.service.replica.machine import entries
from ionian.service.replica.machine.applier import Applier, Steps
from ionian.service.replica.machine.digests import Mark
from ionian.service.replica.machine.fingerprints import fingerprint
from ionian.service.replica.machine.long_work import LongWork, state_of
from ionian.service.replica.member.divergence.tally import Difference
from ionian.service.replica.member.settings import ELECTION_TICKS
from ionian.service.replica.network.frames import AskState, Frame, State
from ionian.service.replica.tasks import logger


class Audit:
    """Both sides of a state comparison. `propose` returns False if it cannot propose now."""

    def __init__(
        self,
        node: int,
        applier: Applier,
        send: Callable[[int, Frame], None],
        propose: Callable[[bytes], bool],
        problem: Callable[[int], str],
    ) -> None:
        self.problem = problem
        """Why a peer does not answer; empty if it does."""
        self.peer: int | None = None
        """The peer with which this node compares its state."""
        self.has_failed = False
        self._id = node
        self._applier = applier
        self._sessions = applier.sessions
        self._send = send
        self._propose = propose
        self._own: dict[int, State] = {}
        self._theirs: dict[int, State] = {}
        """The own and the peer's state hashes, by index."""
        self._ticks = self._ask_at = 0

    def could_excuse(self, difference: Difference) -> bool:
        """Whether a difference may have one of the two harmless causes."""
        is_guessed = difference.index <= self._sessions.reading.guessed_index
        return is_guessed or (difference.majority is not None and not difference.is_exact)

    def turn_to(self, peer: int | None) -> None:
        """Start, continue or finish the comparison with a peer."""
        if peer != self.peer:
            self.peer = peer
            self._own, self._theirs = {}, {}
            self._ticks = self._ask_at = 0

    def tick(self) -> None:
        """Ask, or ask again. The pauses grow, since each hash keeps the object busy."""
        if self.peer is None or self.problem(self.peer):
            return
        self._ticks += 1
        if self._ticks > self._ask_at:
            entry = entries.without_effect(self._id)
            self._applier.after[entry] = partial(self._take_state, self._keep)
            self._send(self.peer, AskState())
            if self._propose(entry):
                self._ask_at = 2 * self._ticks + ELECTION_TICKS

    def receive(self, peer: int, frame: AskState | State) -> None:
        """Handle a peer's question or answer."""
        if isinstance(frame, AskState):
            answer = partial(self._take_state, partial(self._send, peer))
            self._applier.after[entries.without_effect(peer)] = answer
        elif peer == self.peer:
            self._theirs[frame.index] = frame

    def excuse(self, inherited: Mark | None) -> Mark | None:
        """The digest to continue from. If there is none, see `has_failed`.

        `inherited` is the majority's first digest, unless this node is responsible for earlier
        ones.
        """
        for index in self._own.keys() & self._theirs.keys():
            own, theirs = self._own[index], self._theirs[index]
            digests = self._sessions.digests
            if own.fingerprint == theirs.fingerprint != b"" and digests.at(index):
                if any(theirs.defaults.get(name, x) != x for name, x in own.defaults.items()):
                    return Mark(digests.last.origin, index, theirs.digest)
                if inherited is not None and digests.at(inherited.index):
                    return inherited  # so all later results are still compared
            self.has_failed = True
        return None

    def _keep(self, state: State) -> None:
        self._own[state.index] = state

    def _take_state(self, deliver: Callable[[State], None]) -> Steps:
        sessions = self._sessions
        reading = sessions.reading
        work = LongWork(lambda: fingerprint(state_of(sessions.machine.snapshot()), reading))
        yield work
        try:
            hashed = work.result()
        except Exception:  # a peer's question must not stop this node
            logger.exception("node %d: snapshot() failed, so its state is not compared", self._id)
            hashed = b""
        mark = sessions.digests.last
        deliver(State(mark.index, mark.digest, hashed, reading.named_forms.undeclared))
