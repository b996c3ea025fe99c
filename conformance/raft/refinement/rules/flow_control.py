"""What a leader sends: `heartbeat_ticks`, `max_inflight` and `max_batch_bytes` of `Config`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable

from ionian.conformance.oracles.checker import WrongEvent
from ionian.impl.raft import Config, Entries, Ready
from ionian.impl.raft.messages import AppendEntries, AppendReply, InstallSnapshot, TimeoutNow
from ionian.model_check.shared.words.wording import counted

HEARTBEATS = "A leader sends to every member at least every heartbeat_ticks."
WINDOW = "At most max_inflight batches wait for a follower's answer; repetitions do not count."
SUCCESSOR = "TimeoutNow goes to the successor, once that has the whole log (dissertation, 3.10)."
BATCHES = "Only a single command may exceed max_batch_bytes."


def check_sizes(config: Config, ready: Ready) -> None:
    """Raise WrongEvent if a Ready has too large a batch, in a message or for the state machine."""
    if ready.committed is not None:
        _check_size(config, ready.committed, "hands out")
    for m in ready.messages + ready.messages_after_write:
        if type(m) is AppendEntries:
            _check_size(config, m.entries, "sends")


def _check_size(config: Config, entries: Entries, verb: str) -> None:
    commands, limit = entries.commands, config.max_batch_bytes
    if len(commands) > 1 and (size := sum(map(len, commands))) > limit:
        wrong = f"n{config.id} {verb} {size} bytes of commands at once; max_batch_bytes is {limit}"
        raise WrongEvent(wrong, BATCHES)


class Flow:
    """Follows one leader through its term. Its methods raise WrongEvent."""

    def __init__(self, config: Config, term: int) -> None:
        self._config = config
        self._term = term
        self._now = 0
        """In ticks."""
        self._last_sent: dict[int, int] = {}
        self._members: set[int] = set()
        """Those who have been members since heartbeats were last checked."""
        self._acknowledged: defaultdict[int, int] = defaultdict(int)
        self._unanswered: defaultdict[int, list[int]] = defaultdict(list)
        """For each follower: the last index of each batch that waits for its answer."""
        self.successors: set[int] = set()
        """The nodes to which the leader may transfer leadership in this term."""
        self._caught_up: set[int] = set()
        """The successors that have had its whole log since its last Ready."""

    def compare_successors(self, last_index: int) -> None:
        """The leader has an opportunity to send TimeoutNow."""
        self._caught_up.update(n for n in self.successors if self._acknowledged[n] >= last_index)

    def tick(self) -> None:
        """The leader's clock has ticked."""
        self._now += 1

    def lacks_snapshot(self) -> None:
        """In its next Ready, the leader has nothing for a follower that needs the snapshot."""
        self._last_sent.clear()

    def changes_members(self, members: Iterable[int]) -> None:
        """The members have changed. A node that leaves and rejoins starts afresh."""
        self._unanswered.clear()
        staying = self._members.intersection(members)
        self._last_sent = {n: time for n, time in self._last_sent.items() if n in staying}
        self._members = staying

    def receive(self, m: AppendReply) -> None:
        """An answer has arrived. After a refusal, the leader may treat all batches as lost."""
        if m.term != self._term:
            return
        if m.success:
            self._acknowledged[m.sender] = max(self._acknowledged[m.sender], m.match_index)
        else:
            self._unanswered[m.sender].clear()

    def hands_out(self, ready: Ready) -> None:
        """The leader has handed out a Ready."""
        for m in ready.messages + ready.messages_after_write:
            if type(m) is InstallSnapshot and m.term == self._term:
                self._last_sent[m.receiver] = self._now
                self._unanswered[m.receiver].clear()
            elif type(m) is AppendEntries and m.term == self._term:
                self._last_sent[m.receiver] = self._now
                if m.entries.terms:
                    self._count(m.receiver, m.entries)
            elif type(m) is TimeoutNow and m.term == self._term:
                self._check_successor(m.receiver)
        self._caught_up.clear()

    def _check_successor(self, n: int) -> None:
        if n not in self._caught_up:
            lack = (
                "has not acknowledged its whole log"
                if n in self.successors
                else "is not the target of a transfer"
            )
            raise WrongEvent(f"n{self._config.id} sent TimeoutNow to n{n}, which {lack}", SUCCESSOR)

    def check_heartbeats(self, members: Iterable[int]) -> None:
        """Call this when the leader has handed out all that it has to send."""
        n, most = self._config.id, self._config.heartbeat_ticks
        self._members = {*members}
        for follower in self._members:
            silent = self._now - self._last_sent.setdefault(follower, self._now)
            if silent >= most and follower != n:
                wrong = f"n{n} has sent n{follower} nothing for {counted(silent, 'tick')}"
                raise WrongEvent(f"{wrong}; heartbeat_ticks is {most}", HEARTBEATS)

    def _count(self, follower: int, entries: Entries) -> None:
        acknowledged, most = self._acknowledged[follower], self._config.max_inflight
        earlier = [last for last in self._unanswered[follower] if last < entries.first_index]
        waiting = [last for last in (*earlier, entries.last_index) if last > acknowledged]
        self._unanswered[follower] = waiting
        if len(waiting) > most:
            wrong = f"n{self._config.id} has sent n{follower} {len(waiting)} unanswered batches"
            raise WrongEvent(f"{wrong}; max_inflight is {most}", WINDOW)
