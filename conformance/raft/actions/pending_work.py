"""What Raft adds to `random_runs/pending_work.py`: transfers, membership changes and snapshots."""

from collections.abc import Sequence
from random import Random
from typing import Any

from ionian.conformance.oracles.liveness import leader_of
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.refinement.mapping import entries_of, members_of
from ionian.conformance.scenarios.random_runs.leader_changes import ROUNDS, reach_next_stage
from ionian.conformance.scenarios.random_runs.pending_work import Choices, PendingWork
from ionian.impl.liveness_oracle.guarantee import decides
from ionian.impl.raft import members_in


class PendingRaftWork(PendingWork[RaftCluster]):
    """The episodes of one run of Raft."""

    def __init__(self, cluster: RaftCluster, random: Random) -> None:
        super().__init__(cluster, random)
        if spares := cluster.others(*self.config.voters):
            self.subject = spares[0]
            self.others = cluster.others(self.subject)

    @classmethod
    def draw_settings(cls, random: Random, drawn: dict[str, Any]) -> dict[str, Any]:
        """Members change more often than in other runs."""
        settings = super().draw_settings(random, drawn) | {"pre_vote": random.random() < 0.4}
        return settings | ({"spares": 0} if random.random() < 0.3 else {})

    # --- Something is pending

    def _beginnings(self) -> Choices:
        is_new = self.subject not in self.config.voters and not self.c.calls
        return {self._as_new_member: 1} if is_new else super()._beginnings()

    def _as_new_member(self) -> None:
        """Only the leader and the subject have the entry that adds the subject."""
        c = self.c
        self._establish(self.others[0], self.subject)
        c.propose(self.leader)  # the next leader opens its term at this index
        c.change_members(self.leader, c.ids)
        c.talk([self.leader, self.subject], 4)
        c.tick(self.subject)
        c.reboot(self.leader)

    def _settle(self) -> None:
        super()._settle()
        self._restore_voters()

    def _restore_voters(self) -> None:
        c = self.c
        leader = leader_of(c)
        if leader is not None and members_of(c.hosts[leader]).voters != c.ids:
            c.tick(leader)
            c.calm(ROUNDS)
            c.change_members(leader_of(c) or leader, c.ids)
            c.calm(ROUNDS)

    def _prepare(self) -> None:
        c = self.c
        if self.config.dynamic_members and self._chance(0.3):
            # The next change may then add a node, or be in a later stage.
            self._change()
            for _ in range(self.random.randint(1, 2)):
                reach_next_stage(c, self.leader, c.ids)
        if self._chance(0.4 if self.witness == self.subject else 0.3):
            # The leader's next Ready has a snapshot for the witness.
            c.replicate(self.leader, c.others(self.witness))
            c.isolate(self.witness)
            c.compact(self.leader)
            c.tick(self.leader)
            c.round_trip(self.leader, self.witness)
            if self.witness == self.subject and self._chance(0.7):  # entries follow it at once
                c.work(self.leader)
                c.report(self.leader, self.witness)
                c.tick(self.leader)

    def _requests(self) -> Choices:
        return super()._requests() | {
            self._transfer: 1.5,
            self._change: 3 * self.config.dynamic_members,
        }

    def _transfer(self) -> None:
        """Only a command shows whether a transfer is still open."""
        c = self.c
        c.transfer(self.leader, self.random.choice(self.others))
        for _ in range(self.random.choice([0, 1, 2])):
            c.tick(self.leader)
            c.propose(self.leader)

    def _change(self) -> None:
        """Mostly, one node gains or loses its vote. That is often the subject."""
        c = self.c
        if self._chance(0.25):
            c.reconfigure(self.leader)
            return
        n = self.random.choice([self.subject, self.witness, self.random.choice(c.ids)])
        voters = {*members_of(c.hosts[self.leader]).voters} ^ {n}
        learners = (n,) if n not in voters and self._chance(0.4) else ()
        c.change_members(self.leader, tuple(sorted(voters)), learners)

    # --- An event ends it

    def _endings(self) -> Choices:
        return super()._endings() | {
            self._later_leader: 1,
            self._truncation: 1,
            self._similar_log: 4,
            self._snapshot: 3,
            self._compaction: 1,
            self._removal: 4 * self.config.dynamic_members,
        }

    def _truncation(self) -> None:
        self._send_log(self._elect_rival())

    def _similar_log(self) -> None:
        """The new log is as long as the old one, with changes at the same indexes.

        A cache whose key is an index or a length cannot tell the two apart.
        """
        c = self.c
        rival = self._rival()
        self.leader = rival
        node = c.hosts[self.subject].node
        if node is None or not self._elect(rival, c.others(self.subject, rival)):
            return
        c.talk(self.others)
        first = max(c.hosts[rival].disk.storage.last_index(), node.commit_index) + 1
        if first <= node.log.last_index:
            for command in entries_of(node, first, node.log.last_index).commands:
                if members_in(command) is None:
                    c.propose(rival)
                elif self.subject in members_of(c.hosts[rival]).nodes:
                    c.reconfigure(rival)
                else:  # unlike the lost change, this one leaves the subject out
                    c.change_members(rival, tuple(sorted(self.others)))
        self._send_log(rival)

    def _snapshot(self) -> None:
        rival = self._elect_rival()
        self.c.compact(rival, self.random.choice([0, 0, 1]))
        self._send_log(rival)

    def _compaction(self) -> None:
        self.c.finish(self.subject)
        self.c.compact(self.subject)

    def _removal(self) -> None:
        c = self.c
        rival = self._elect_rival()
        c.change_members(rival, tuple(sorted(self.others)))
        c.talk(self.others, ROUNDS)
        if self._chance(0.3):  # the subject has to ask
            c.isolate(self.subject)
            self._time_out(self.subject)
            self._time_out(self.subject)
            c.round_trip(self.subject, rival)
            return
        if self._chance(0.4):
            c.compact(rival)
        self._send_log(rival)

    def _send_log(self, rival: int) -> None:
        """A search for the common entry would first make the subject finish its write."""
        c = self.c
        c.work(rival)
        c.cut(rival, self.subject)
        storage = c.hosts[rival].disk.storage
        # The snapshot of the start would only end the subject's work before the entries arrive.
        if storage.first_index() > c.start_index + 1:
            c.offer_snapshot(rival, self.subject)
        c.offer(rival, self.subject, storage.first_index(), storage.last_index())
        c.deliver_all(rival, self.subject)

    def _rival(self) -> int:
        """The leader, or else the node with the oldest log that can still win."""
        leader = leader_of(self.c)
        if leader in self.others:
            return leader
        for n in sorted(self.others, key=self._log_end):
            voters = [other for other in self.others if self._log_end(other) <= self._log_end(n)]
            if decides(members_of(self.c.hosts[n]), voters):
                return n
        return super()._rival()

    def _log_end(self, n: int) -> tuple[int, int]:
        storage = self.c.hosts[n].disk.storage
        return storage.term(storage.last_index()), storage.last_index()

    # --- The node uses its state again

    def _catch_up(self) -> None:
        if self.subject not in members_of(self.c.hosts[self.subject]).voters:
            self._silence()  # without a leader, it decides whether to campaign, to ask or to stop
        super()._catch_up()
        if self.subject not in members_of(self.c.hosts[leader_of(self.c) or self.subject]).voters:
            self._restore_voters()

    def _needs_entries(self) -> bool:
        return True

    def _elect(self, n: int, voters: Sequence[int]) -> bool:
        """After a transfer, all nodes keep their memory."""
        c = self.c
        leader = leader_of(c)
        can_transfer = leader in voters and c.role(n) != "leader"
        if leader is not None and can_transfer and self._chance(0.5):
            c.transfer(leader, n)
            c.tell(leader, n)
            c.answer(n, *voters)
        return super()._elect(n, voters)

    def _voters_ignore_candidates(self) -> bool:
        return bool(self.config.check_quorum or self.config.pre_vote)
