"""Exchanges digests with the peers, and decides which states callers may see.

Reports leave at the pace of heartbeats, so a stream of commands pays little for them. A read, a
snapshot or a backup needs its index confirmed; the peers are then asked to report at once.

The first result after a start also waits for confirmation, and so does every result after `apply`
has raised an exception. That costs a round trip, plus the time that a majority needs to apply the
commands. Other results do not wait, and neither do lease reads.
"""

import math
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass

from ionian.impl.raft import Raft
from ionian.service.replica.errors import FIX_IT, Diverged
from ionian.service.replica.machine.digests import Mark
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.member.divergence import marker_file
from ionian.service.replica.member.divergence.audit import Audit
from ionian.service.replica.member.divergence.quarantine import WAY_OUT_AFTER_RESULTS, Quarantine
from ionian.service.replica.member.divergence.tally import NO_ORIGIN, Difference, Tally
from ionian.service.replica.member.settings import ELECTION_TICKS, HEARTBEAT_TICKS
from ionian.service.replica.network.frames import Appeal, Report
from ionian.service.replica.roster import Roster
from ionian.service.replica.tasks import logger

_KEPT = 1 << 13
"""The number of extra digests that a node keeps, so that a peer can find where they diverged."""
_APPEAL_TICKS = 10 * ELECTION_TICKS
"""How long a node waits for the voters that could clear its verdict."""
_TAKE_THEIRS = (
    ". If its code is right, submit any command, call snapshot() at the others, and start it again"
)


@dataclass
class _Partner:
    """What this node owes a peer."""

    told: int = -1
    """The last index that was reported to it; -1 if it needs all that is kept."""
    told_confirmed: int = 0
    """A peer that reaches no majority itself depends on what this node has confirmed."""
    wants: int = 0


class Comparison:
    """One node's divergence check. `proceed` and `tick` raise Diverged if the node must stop."""

    def __init__(
        self,
        node: Raft,
        life: int,
        sessions: Sessions,
        send: Callable[[int, Report], None],
        demand_snapshot: Callable[[int], None],
        acquit: Callable[[], None],
        audit: Audit,
        repeat_reads: Callable[[], None],
        quarantine: Quarantine,
    ) -> None:
        self.audit = audit
        self.tally = Tally(node.id, sessions.digests)
        self.verdict: Mark | None = None
        """After Diverged: what the folder must remember."""
        self.is_acquitted = False
        """Whether the verdict of an earlier incarnation was cleared. `acquit` is called then."""
        self.problem = ""
        """Describes a disagreement that has lasted for an election timeout."""
        self.is_busy = True
        """Whether `proceed` may have work. A stream of commands gives it none."""
        self.has_state = True
        """False while the node waits for a snapshot. It then reports like a quarantined node."""
        self._node = node
        self._incarnation = life
        self._sessions = sessions
        self._send = send
        self._demand_snapshot = demand_snapshot
        self._acquit = acquit
        self._repeat_reads = repeat_reads
        self._quarantine = quarantine
        self._incarnations: defaultdict[int, int] = defaultdict(int)
        self._partners: dict[int, _Partner] = {}
        self._replayed = node.status().last_index
        """Up to here, this incarnation has applied what other code may have applied first."""
        self._first_result = math.inf
        """The index of this incarnation's first command."""
        self._wanted = self._asked = 0
        self._counted: Mark | None = None
        """The last digest at the last count; None if a peer has said something since."""
        self._ticks = self._disputed_ticks = self._unheard_ticks = 0

    # --- What may be shown

    def confirms(self, index: int) -> bool:
        """Whether the state at an index may be shown. If not, the peers are asked."""
        if self._quarantine.is_active:  # calls may be pending from before it began
            return False
        return index <= self.tally.unopposed or self.confirms_snapshot(index)

    def confirms_snapshot(self, index: int) -> bool:
        """Whether the state at an index may replace the log. If not, the peers are asked."""
        if index <= self.tally.trusted:
            return True
        self._wanted = max(self._wanted, index)
        self.is_busy = True
        return False

    def doubted_index(self) -> int:
        """What must be confirmed before a command's result is shown.

        To wait for every result would add a round trip to each command. So results wait only for
        the usual causes of a difference: an exception, and a log that other code may replay.
        """
        applied = self._sessions.digests.last.index
        if self.tally.dispute is not None:
            return applied
        failures = self._sessions.failures
        return max(min(applied, self._replayed), failures[-1].index if failures else 0)

    def notice_result(self) -> None:
        """A command of this incarnation was applied.

        All before the first one counts as replayed.
        """
        if self._first_result == math.inf:
            self._first_result = self._sessions.digests.last.index
            self._replayed = max(self._replayed, self._sessions.digests.last.index)

    def obstacle(self) -> str:
        """Why calls may wait for the comparison; empty if they do not."""
        if self.tally.dispute is not None:
            return self._undecided(self.tally.dispute)
        if self.tally.appeal is not None:
            return f"waits for the others to recheck its divergence at index {self.tally.appeal}"
        if self._wanted > self.tally.trusted:
            return f"waits for a majority to apply index {self._wanted} with the same outcome"
        return ""

    # --- Events

    def meet(self, roster: Roster) -> None:
        """A peer's handshake was accepted."""
        peer = roster.node
        if roster.life >= self._incarnations[peer]:
            self.tally.note_wait(peer, is_waiting=bool(roster.code.waiting))
        if roster.life > self._incarnations[peer]:
            self._incarnations[peer] = roster.life
            self._partners[peer] = _Partner()
            self.tally.meet(peer)
            self._count_soon()

    def connected(self, peer: int) -> None:
        """There is a new connection to a peer. All that was sent before may be lost."""
        if peer in self._partners:
            self._partners[peer].told = -1
            self._report(peer)

    def receive(self, peer: int, report: Report) -> None:
        """Handle a peer's report."""
        if report.life == self._incarnations[peer] and peer in self._partners:
            self._partners[peer].wants = report.wanted
            self.tally.hear(peer, report)
            self._count_soon()

    def restored(self) -> None:
        """The object has the state of a snapshot."""
        self.tally.begin(self._sessions.digests)
        self.audit.turn_to(None)
        self._sessions.differs_again = False
        self._count_soon()
        self.report_anew()

    def proceed(self) -> None:
        """Count and report, as far as a call here or at a peer waits for it."""
        is_waiting = self._wanted > self.tally.trusted
        if self._counted is None or (is_waiting and self._counted is not self.tally.own.last):
            self._count()
        must_ask = is_waiting and self._wanted > max(self._asked, self.tally.trusted)
        self._asked = self._wanted
        applied = self.tally.own.last.index
        for peer, partner in self._partners.items():
            is_owed = partner.told < partner.wants and partner.told < applied
            if is_owed or (must_ask and peer in self._node.voters.nodes):
                self._report(peer)
        is_awaited = any(partner.told < partner.wants for partner in self._partners.values())
        self.is_busy = is_awaited or self._counted is None or self._wanted > self.tally.trusted

    def _count_soon(self) -> None:
        self._counted = None
        self.is_busy = True

    def tick(self) -> None:
        """One tick of the node's clock has passed."""
        self._ticks += 1
        self.is_busy = True
        if self._ticks % HEARTBEAT_TICKS == 0:
            self._beat()
        self.audit.tick()
        self._notice_dispute()
        verdict = self._sessions.verdict
        if verdict and self.tally.appeal and not self.tally.can_hear_appeal(self._node.voters):
            self._unheard_ticks += 1
            if self._unheard_ticks > _APPEAL_TICKS and not self._must_keep_voting():
                raise marker_file.repeated(self._node.id, verdict)

    def _beat(self) -> None:
        """Count, and tell the members what is new. Now and then, repeat what may be lost."""
        self._count()
        own = self.tally.own
        for peer in self._partners.keys() & self._node.members.nodes:
            partner = self._partners[peer]
            is_new = partner.told < own.last.index or partner.told_confirmed < self.tally.confirmed
            if is_new or self._ticks % ELECTION_TICKS == 0:
                self._report(peer)
        reading = self._sessions.reading
        if reading.fragile_index and reading.forms is reading.named_forms:
            self._demand_snapshot(reading.fragile_index)  # changed classes must not replay it
            reading.fragile_index = 0
        if len(own) > 2 * _KEPT:
            own.forget_before(min(self.tally.trusted, own.last.index - _KEPT))

    def _notice_dispute(self) -> None:
        dispute = self.tally.dispute
        self._disputed_ticks = 0 if dispute is None else self._disputed_ticks + 1
        if dispute is not None and self._disputed_ticks == ELECTION_TICKS:
            self.problem = f"node {self._node.id} {self._undecided(dispute)}"
            logger.error("%s", self.problem)

    def _count(self) -> None:
        tally = self.tally
        origin = tally.own.last.origin
        earlier = self._sessions.verdict
        if earlier is not None and self._sessions.differs_again:
            tally.appeal = earlier.index
        difference = tally.count(self._node.voters, self._unhealthy())
        self._counted = tally.own.last
        if difference is not None:
            tally.dispute = difference
            if self._must_keep_voting() or self._is_audited(difference):
                return
            undecided = Mark(marker_file.UNDECIDED, difference.index, 0)
            self.verdict = difference.majority or earlier or undecided
            self.audit.turn_to(None)
            self.report_anew()  # without a majority, the peers need this to notice the split
            raise Diverged(self._final(difference))
        self.audit.turn_to(None)
        if earlier is not None and tally.appeal is None:
            self._review(earlier)
        if tally.dispute is None:
            self.problem = ""
        if tally.own.last.origin != origin:
            # Otherwise each start would adopt the origin afresh, and overlook what the replay did.
            self._demand_snapshot(max(tally.own.last.index, tally.start + 1))
            self.report_anew()

    def _unhealthy(self) -> list[int]:
        return [node for node in self._node.voters.nodes if self.audit.problem(node)]

    def _must_keep_voting(self) -> bool:
        """Whether the others need this quarantined node. Its wrong results reach nobody."""
        voters = self._node.voters
        others = set(voters.nodes).difference(self._unhealthy(), [self._node.id])
        return self._quarantine.is_active and not voters.is_quorum(others)

    def _is_audited(self, difference: Difference) -> bool:
        """Whether the node may continue, because its state is or may be the majority's."""
        audit = self.audit
        if not audit.could_excuse(difference):
            return False
        peer = min(difference.peers, key=lambda peer: bool(audit.problem(peer)))
        if audit.problem(peer):
            self.tally.defer(peer)
        audit.turn_to(peer)
        # A caller's result must not pass unchecked, unless a guess explains the difference.
        is_unseen = difference.index < self._first_result or self._sessions.reading.guessed_index
        mark = audit.excuse(difference.majority if is_unseen and not difference.is_exact else None)
        # Without a majority, both sides come here. They must not swap their digests.
        if mark is not None and (difference.majority is not None or peer < self._node.id):
            text = "node %d: had different results up to index %d, but has the state of node %d"
            logger.warning(text, self._node.id, mark.index, peer)
            self._rejoin(mark)
        return not audit.has_failed

    def _rejoin(self, mark: Mark) -> None:
        self.tally.rejoin(mark)
        self.audit.turn_to(None)
        self._sessions.differs_again = False
        self._count_soon()
        self._repeat_reads()
        self._demand_snapshot(self.tally.start)  # else each start would need an audit
        self.report_anew()

    def _review(self, verdict: Mark) -> None:
        if self._sessions.differs_again or self.tally.trusted >= verdict.index:
            logger.info("node %d: agrees with the others at index %d", self._node.id, verdict.index)
            self._sessions.verdict = None
            self._sessions.differs_again = False
            self.is_acquitted = True
            self._acquit()
            self.report_anew()

    # --- Reports

    def report_anew(self) -> None:
        """Send all members all digests that are kept."""
        for peer in self._partners.keys() & self._node.members.nodes:
            self.connected(peer)

    def _report(self, peer: int) -> None:
        partner = self._partners[peer]
        tally = self.tally
        own = tally.own
        appeals = self._sessions.differs_again or self.audit.peer is not None
        first_index = max(partner.told, own.first_index, own.last.index - 2 * _KEPT)
        partner.told = own.last.index
        partner.told_confirmed = tally.confirmed
        wanted = self._wanted if self._wanted > tally.trusted else 0
        if self._quarantine.is_active or not self.has_state:
            self._send(peer, _without_digests(self._incarnation, wanted))
            return
        report = (Appeal if appeals else Report)(
            life=self._incarnation,
            start=tally.start,
            origin=own.last.origin,
            first_index=first_index,
            digests=own.since(first_index),
            confirmed=tally.confirmed,
            has_rival=appeals or tally.dispute is not None,
            wanted=wanted,
        )
        self._send(peer, report)

    # --- Error messages

    def _final(self, difference: Difference) -> str:
        node = f"node {self._node.id}"
        if difference.majority is not None:
            fix = FIX_IT + (_TAKE_THEIRS if self._sessions.differs_again else "")
            if self._quarantine.is_active and not self._quarantine.is_releasable:
                fix = WAY_OUT_AFTER_RESULTS
            return f"{node} differs from the majority {self._where(difference)}; {fix}"
        split = f"{node} differs from {_named(difference.peers)} {self._where(difference)}"
        fix = "make apply deterministic, and start all nodes with the same code"
        return f"{split}, and cannot be in a majority; {fix}"

    def _undecided(self, dispute: Difference) -> str:
        split = f"differs from {_named(dispute.peers)} {self._where(dispute)}"
        if self.audit.peer is not None:
            return f"{split}, and waits to compare its state with that of node {self.audit.peer}"
        if self._quarantine.is_active:  # the quarantine has remedies of its own
            return split
        fix = "start the voters that are down, or restart the wrong node with the right code"
        return f"{split}, and no majority decides; {fix}"

    def _where(self, difference: Difference) -> str:
        if not difference.is_exact:
            return f"at index {difference.index} or before (apply had a different outcome)"
        texts = [each.text for each in self._sessions.failures if each.index == difference.index]
        cause = f"here, {texts[0]}" if texts else "apply had a different outcome"
        return f"at index {difference.index} ({cause})"


def _without_digests(life: int, wanted: int) -> Report:
    """The report of a quarantined node. It still asks for the digests of others."""
    return Report(life, 0, NO_ORIGIN, 0, [0], confirmed=0, has_rival=False, wanted=wanted)


def _named(nodes: tuple[int, ...]) -> str:
    return " and ".join(f"node {node}" for node in nodes)
