"""The changes that a node may lose in a crash, because no message depends on them yet.

A node may change its state, await its disk, and reply only then. If it crashes in between, it comes
up with an earlier state. To all others, that is as if the request had been lost.
"""

from typing import NamedTuple

from ionian.conformance.own_raft.values import Moment
from ionian.model_check.traces.ionian.lines import Message, ShownEntry


class _Vote(NamedTuple):
    term: int
    voted_for: int | None


class Unwritten:
    """The votes and the logs that one node has had, as far as they keep all its promises."""

    def __init__(self, start: Moment) -> None:
        self._votes = [_Vote(start.shown.term, start.shown.voted_for)]
        self._logs = [start.log]

    def see(self, now: Moment, counted: int) -> None:
        """Read a state that the spec has accepted. A leader has counted its log up to an index."""
        vote = _Vote(now.shown.term, now.shown.voted_for)
        if vote != self._votes[-1]:
            self._votes.append(vote)
        if now.log is not self._logs[-1]:
            self._logs.append(now.log)
        if now.shown.role == "leader":
            self._votes = [vote]
            self._promise_entries(now.log, counted)
        for m in now.sent:
            if m.shown is not None:
                self._send(m.shown, now.log)

    def _send(self, m: Message, log: list[ShownEntry]) -> None:
        match m.kind, m.said:
            case "request_vote", (last, _):
                self._promise_vote(_Vote(m.term, m.source))
                self._promise_entries(log, last)
            case "vote_reply", (True,):
                self._promise_vote(_Vote(m.term, m.target))
            case "append_reply", (True, last):
                self._votes = [vote for vote in self._votes if vote.term >= m.term]
                self._promise_entries(log, last)

    def _promise_vote(self, given: _Vote) -> None:
        self._votes[:-1] = [v for v in self._votes[:-1] if v == given or v.term > given.term]

    def _promise_entries(self, log: list[ShownEntry], last: int) -> None:
        entry = slice(max(0, last - 1), last)  # by Log Matching, it represents all before it
        self._logs[:-1] = [old for old in self._logs[:-1] if old[entry] == log[entry]]

    def is_lost_in(self, start: Moment) -> bool:
        """Whether a node comes up with an earlier state, which keeps all its promises."""
        vote = _Vote(start.shown.term, start.shown.voted_for)
        is_earlier = (vote, start.log) != (self._votes[-1], self._logs[-1])
        is_whole = start.shown.last_log_term <= vote.term
        return is_earlier and is_whole and vote in self._votes and start.log in self._logs
