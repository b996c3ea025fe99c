"""What a leader sends: `heartbeat_ticks`, and the limits of `Config` on batches and windows.

The options bound only new entries. One more rule bounds all else: between two ticks, or two answers
of a follower, a leader sends it nothing over and over. Each further message then needs a cause of
its own, such as a command, a commit or a read.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterable
from dataclasses import fields

from ionian.conformance.oracles.checks import (
    promise,
)
from ionian.conformance.oracles.promises import Promises
from ionian.impl.raft import Config, Entries, Ready
from ionian.impl.raft.messages import AppendEntries, AppendReply, InstallSnapshot
from ionian.model_check.shared.words.wording import counted

HEARTBEATS = promise("heartbeats", "A leader sends to every member at least every heartbeat_ticks.")
WINDOW = promise(
    "max-inflight",
    "At most max_inflight batches wait for a follower's answer; repetitions do not count.",
)
BYTES_IN_FLIGHT = promise(
    "max-inflight", "Only a command that is larger than a batch may exceed max_inflight_bytes."
)
BATCHES = promise("max-batch-bytes", "Only a single command may exceed max_batch_bytes.")
REPETITIONS = promise(
    "no-resend-loop", "A leader sends a message at most twice, until its next tick or an answer."
)
_MAX_COPIES = 2
_KNOWN_FIELDS = {
    *("term", "sender", "receiver", "read_round", "snapshot"),
    *("prev_log_index", "prev_log_term", "entries", "leader_commit"),
}
_NEW_FIELDS: dict[type, list[str]] = {
    kind: [field.name for field in fields(kind) if field.name not in _KNOWN_FIELDS]
    for kind in (AppendEntries, InstallSnapshot)
}


def check_sizes(config: Config, ready: Ready, promises: Promises) -> None:
    """Raise WrongEvent if a Ready has too large a batch, in a message or for the state machine."""
    if ready.committed is not None:
        _check_size(config, ready.committed, "hands out", promises)
    for m in ready.messages + ready.messages_after_write:
        if type(m) is AppendEntries:
            _check_size(config, m.entries, "sends", promises)


def _check_size(config: Config, entries: Entries, verb: str, promises: Promises) -> None:
    commands, limit = entries.commands, config.max_batch_bytes
    if len(commands) > 1 and (size := sum(map(len, commands))) > limit:
        wrong = f"n{config.id} {verb} {size} bytes of commands at once; max_batch_bytes is {limit}"
        promises.fail(wrong, BATCHES)


class Flow:
    """Follows one leader through its term. Its methods raise WrongEvent."""

    def __init__(self, config: Config, term: int, promises: Promises) -> None:
        self._config = config
        self._promises = promises
        self._term = term
        self._now = 0
        """In ticks."""
        self._last_sent: dict[int, int] = {}
        self._members: set[int] = set()
        """Those who have been members since heartbeats were last checked."""
        self.acknowledged: defaultdict[int, int] = defaultdict(int)
        """The last entry that each follower has acknowledged in this term."""
        self._unanswered: defaultdict[int, list[Entries]] = defaultdict(list)
        """For each follower: the batches that wait for its answer."""
        self._copies: defaultdict[int, dict[Hashable, int]] = defaultdict(dict)
        """For each follower: what it was sent since the last tick, or since its last answer."""
        self._causes = 0
        """The ticks and answers since the last Ready. Each may have queued a copy."""

    def tick(self) -> None:
        """The leader's clock has ticked."""
        self._now += 1
        self._causes += 1
        self._copies.clear()

    def begins_transfer(self) -> None:
        """The leader may ask its successor again for each request of its caller."""
        self._copies.clear()

    def lacks_snapshot(self) -> None:
        """In its next Ready, the leader has nothing for a follower that needs the snapshot."""
        self._last_sent.clear()

    def changes_members(self, members: Iterable[int]) -> None:
        """The members have changed. A node that leaves and rejoins starts afresh."""
        self._unanswered.clear()
        self._copies.clear()
        staying = self._members.intersection(members)
        self._last_sent = {n: time for n, time in self._last_sent.items() if n in staying}
        self._members = staying

    def receive(self, m: AppendReply) -> None:
        """An answer has arrived. After a refusal, the leader may treat all batches as lost."""
        if m.term != self._term:
            return
        self._copies.pop(m.sender, None)
        self._causes += 1
        if m.success:
            self.acknowledged[m.sender] = max(self.acknowledged[m.sender], m.match_index)
        else:
            self._unanswered[m.sender].clear()

    def hands_out(self, ready: Ready) -> None:
        """The leader has handed out a Ready."""
        for m in ready.messages + ready.messages_after_write:
            if type(m) is InstallSnapshot and m.term == self._term:
                self._last_sent[m.receiver] = self._now
                self._unanswered[m.receiver].clear()
                self._count_copy(m, m.snapshot.last_index)
            elif type(m) is AppendEntries and m.term == self._term:
                self._last_sent[m.receiver] = self._now
                content = m.prev_log_index, len(m.entries.terms), m.leader_commit, m.read_round
                self._count_copy(m, content)
                if m.entries.terms:
                    self._count(m.receiver, m.entries)
        self._causes = 0

    def check_heartbeats(self, members: Iterable[int]) -> None:
        """Call this when the leader has handed out all that it has to send."""
        n, most = self._config.id, self._config.heartbeat_ticks
        self._members = {*members}
        for follower in self._members:
            silent = self._now - self._last_sent.setdefault(follower, self._now)
            if silent >= most and follower != n:
                wrong = f"n{n} has sent n{follower} nothing for {counted(silent, 'tick')}"
                self._promises.fail(f"{wrong}; heartbeat_ticks is {most}", HEARTBEATS)

    def _count_copy(self, m: AppendEntries | InstallSnapshot, content: Hashable) -> None:
        copies = self._copies[m.receiver]
        if names := _NEW_FIELDS[type(m)]:  # a message with news in such a field is no copy
            content = content, *[getattr(m, name) for name in names]
        copies[content] = times = copies.get(content, min(0, 1 - self._causes)) + 1
        if times > _MAX_COPIES:
            wrong = f"n{m.sender} has sent n{m.receiver} the same {type(m).__name__} {times} times"
            self._promises.fail(f"{wrong}, without a tick or an answer in between", REPETITIONS)

    def _count(self, follower: int, entries: Entries) -> None:
        acknowledged, most = self.acknowledged[follower], self._config.max_inflight
        earlier = [
            run for run in self._unanswered[follower] if run.last_index < entries.first_index
        ]
        waiting = [run for run in (*earlier, entries) if run.last_index > acknowledged]
        self._unanswered[follower] = waiting
        if len(waiting) > most:
            wrong = f"n{self._config.id} has sent n{follower} {len(waiting)} unanswered batches"
            self._promises.fail(f"{wrong}; max_inflight is {most}", WINDOW)
        if limit := self._config.max_inflight_bytes:
            size = sum(len(command) for run in waiting for command in run.commands)
            batch = min(self._config.max_batch_bytes, limit // 2)
            excess = max(len(entries.commands[0]) - batch, 0) if len(entries.terms) == 1 else 0
            if size - excess > limit:
                wrong = f"n{self._config.id} has sent n{follower} {size} unanswered bytes"
                self._promises.fail(f"{wrong}; max_inflight_bytes is {limit}", BYTES_IN_FLIGHT)
