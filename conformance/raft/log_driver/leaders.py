"""The operations that change the log of node 1: elections, and what their leaders send."""

from ionian.conformance.raft.log_driver.following import FollowedNode, Request, entries_text
from ionian.conformance.raft.log_driver.peer_messages import (
    NODE,
    PEER,
    VOTERS,
    acknowledgement,
    append_entries,
    install_snapshot,
    vote,
)
from ionian.conformance.raft.plain_log import EntryList
from ionian.conformance.scenarios.run_data.commands import PLAIN, command_from
from ionian.impl.host import events
from ionian.impl.raft import Entry, Members
from ionian.impl.raft.messages import AppendEntries, RequestVote
from ionian.platforms.engine_lock import exclusive_methods


@exclusive_methods
class Leaders(FollowedNode):
    """Plays the peer, and the clients of node 1."""

    def new_leader(self, lacking: int, terms_back: int = 0) -> None:
        """The peer leads a new term. It has an earlier leader's log, without the last entries."""
        earlier = [*self._lists.values()][-1 - min(terms_back, len(self._lists) - 1)]
        if not self._has_committed(earlier):
            return
        kept = earlier.up_to(max(earlier.last_index - lacking, self._committed))
        self._note("new_leader", lacking, terms_back)
        self._term = 1 + max(self._term, self._node_term())
        self._leader = PEER
        kept_entries = entries_text(1, kept.last_index) if kept.last_index else "no entry"
        kept.entries.append(Entry(self._term, b""))
        self._lists[self._term] = kept
        self.description = (
            f"n2 wins term {self._term} with {kept_entries} of an earlier leader, "
            f"and appends an empty entry {kept.last_index}"
        )

    def win_election(self) -> None:
        """Node 1 times out, and gets the peer's vote."""
        is_eligible = self._has_committed(self._held) and self._node_term() >= self._term
        if not is_eligible or self.role(NODE) in ("", "leader") or NODE in self.writing:
            return
        self._note("win_election")
        self.description = "n1 times out, and gets the vote of n2"
        self._last_sent.clear()
        for _ in range(2 * self._config.election_ticks + 2):
            request = self._last_sent.pop(RequestVote, None)
            if request is None or request.term <= self._term:
                self._handle(events.Tick(NODE))
            else:
                self._deliver(vote(request.term, is_pre_vote=request.pre_vote))
            if self.role(NODE) == "leader":
                return
            if self.hosts[NODE].has_work():
                self._handle(events.BeginWrite(NODE))
                self._handle(events.FinishWrite(NODE))

    def append(self, count: int, padding: int = 0) -> None:
        """The leader gets new commands, each with some more bytes."""
        log = self._lists[self._term]
        if self._leader == NODE and self.role(NODE) != "leader":
            return
        self._note("append", count, *([padding] if padding else []))
        indexes = range(log.last_index + 1, log.last_index + 1 + count)
        commands = [self._command_at(index) + b"." * padding for index in indexes]
        self.description = f"n{self._leader} appends {entries_text(indexes[0], indexes[-1])}"
        if self._leader == PEER:
            log.entries += [Entry(self._term, command) for command in commands]
        elif not self._accepts(events.ProposeBatch(NODE, commands)):
            self.description = "n1 refuses some commands"

    def _command_at(self, index: int) -> bytes:
        """Its length does not depend on where the run has started."""
        numbers = index - self._empty.start_index, self._term - self._first_term
        if self._patterns == (PLAIN,):
            return b"%d of term %d" % numbers
        return command_from(self._patterns, index, b"%d.%d" % numbers)

    def append_members(self) -> None:
        """The peer appends a configuration. Only its learner is new, so the quorums stay."""
        if self._leader == PEER and self._config.dynamic_members:
            self._note("append_members")
            log = self._lists[self._term]
            learner = 100 * (self._term - self._first_term) + len(log.entries)
            members = Members(VOTERS, learners=(learner,))
            log.entries.append(Entry(self._term, members.encode()))
            self.description = f"n2 appends a configuration at index {log.last_index}"

    def commit(self, back: int) -> None:
        """The peer commits all but its last entries, or acknowledges what node 1 has sent last."""
        log = self._lists[self._term]
        index = log.last_index - back
        sent = self._last_sent.get(AppendEntries)
        if self._leader == PEER:
            if index > self._committed and log.term_at(index) == self._term:
                self._note("commit", back)
                self._committed = index
                self.description = f"n2 commits entry {index}"
        elif sent is not None and sent.term == self._term and self.role(NODE) == "leader":
            self._note("commit", back)
            index = sent.prev_log_index + len(sent.entries)
            if log.term_at(index) == self._term:  # node 1 may commit it at any later time
                self._committed = max(self._committed, index)
            self._deliver(acknowledgement(self._term, index, number=sent.read_round))

    def send(self, back: int, count: int) -> None:
        """The peer sends entries. They begin this far before the first one that node 1 lacks."""
        if not self._hears_peer():
            return
        self._note("send", back, count)
        log = self._lists[self._term]
        agreed = self._held.agrees_up_to(log)
        before = min(max(agreed - back, log.start_index), log.last_index)
        is_held = self._node().log.first_index() - 1 <= before <= agreed
        number = len(self._requests) + 1
        message = append_entries(self._term, log, before + 1, count, self._committed, number)
        last = message.entries.last_index
        sent = entries_text(before + 1, last) if message.entries else "no entry"
        self.description = f"n1 receives {sent} from n2, with prev_log_index {before}"
        self._request_reply(message, before if is_held else None)

    def send_snapshot(self, back: int) -> None:
        """The peer sends a snapshot, which ends this far before its commit index."""
        covered = self._lists[self._term].up_to(self._committed - back)
        if not self._hears_peer() or not covered.entries:
            return
        self._note("send_snapshot", back)
        snapshot = covered.snapshot()
        self._offered.add(snapshot.last_index)
        self._request_reply(install_snapshot(self._term, snapshot, len(self._requests) + 1), None)

    def _hears_peer(self) -> bool:
        return self._leader == PEER and self._node_term() <= self._term

    def _has_committed(self, log: EntryList) -> bool:
        return log.up_to(self._committed) == self._lists[self._term].up_to(self._committed)

    def _request_reply(self, message: object, matched_index: int | None) -> None:
        log = self._lists[self._term]
        agreed_before = self._held.agrees_up_to(log)
        self._deliver(message)
        agreed = self._held.agrees_up_to(log)
        if agreed < agreed_before:
            raise self._mismatch(f"n1 has deleted entry {agreed + 1}, which its leader has too")
        self._requests.append(Request(matched_index, agreed))

    def _deliver(self, message: object) -> None:
        self._handle(events.Deliver(NODE, message))
