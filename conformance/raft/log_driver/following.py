"""Finds the list that the log of node 1 must equal, and checks the node's output against it."""

from dataclasses import replace
from typing import Any, NamedTuple

from ionian.conformance.oracles.checker import Unreadable
from ionian.conformance.oracles.describe import describe_members
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.log_driver.peer_messages import NODE, PEER, VOTERS
from ionian.conformance.raft.plain_log import EntryList
from ionian.conformance.raft.refinement.mapping import RaftNode, members_of, view_of
from ionian.conformance.scenarios.log_driver import LogDriver
from ionian.impl.host import events
from ionian.impl.raft import Entries, Entry, Members, members_in
from ionian.impl.raft.messages import AppendEntries, AppendReply
from ionian.platforms.engine_lock import exclusive_methods


class Request(NamedTuple):
    """What the reply to a leader's message may say."""

    matched_index: int | None
    """The index before its entries, if the node held that entry with the same term."""
    agreed: int
    """Up to where both logs were equal after the message."""


@exclusive_methods
class FollowedNode(LogDriver, RaftCluster):
    """Node 1 with its host, and the lists of all leaders so far."""

    def __init__(self, nodes: int = 3, seed: int = 0, **settings: Any) -> None:
        super().__init__(nodes, seed, **settings)
        storage = self.hosts[NODE].disk.storage
        self._committed = storage.last_index()
        self._first_term = storage.hard_state().current_term
        self._empty = EntryList(self._committed, storage.term(self._committed))
        self._lists = {self._first_term: self._empty}
        """The log of each term's leader."""
        self._term = self._first_term
        self._leader = NODE
        self._held = self._empty
        """The log of node 1, with its compacted entries."""
        self._end = self._held.last_index, self._held.last_term
        self._cuts: set[int] = set()
        """Each index from which a conflict has deleted entries of node 1."""
        self._requests: list[Request] = []
        """By `read_round`, which a reply repeats."""
        self._offered: set[int] = set()
        """The last indexes of the snapshots that the peer has sent."""
        self._last_sent: dict[type, Any] = {}
        """The last message of each class to the peer."""

    def _node(self) -> RaftNode:
        node = self.hosts[NODE].node
        assert node is not None, "a restart follows each crash at once"
        return node

    def _node_term(self) -> int:
        return self._node().current_term

    def crash(self, n: int, surviving: int = 0) -> None:
        """The node crashes, and restarts at once. So no operation has to allow for its absence."""
        self._note("crash", n, surviving)
        self.description = f"n{n} crashes, and restarts from its disk"
        self.writing.discard(n)
        self._handle(events.Crash(n, surviving))
        self._handle(events.Restart(n))

    def _observe(self, event: events.Event) -> None:
        super()._observe(event)
        if type(event) is events.Crash:
            return
        self._follow_node(event.commands if type(event) is events.ProposeBatch else [])
        self._check_watched_lists()
        host = self.hosts[NODE]
        if type(event) is events.BeginWrite and host.writing is not None:
            self._compare("a Ready has, to write,", host.writing.entries, self._held)
            self._compare("a Ready has, to apply,", host.writing.committed, self._as_applied())
        if self._config.dynamic_members:
            self._compare_members("n1 uses", members_of(host), self._held)
        if type(event) is events.Compact and (snapshot := host.disk.storage.snapshot()):
            self._compare_members(
                "the snapshot has", snapshot.members, self._held.up_to(event.index)
            )

    def _as_applied(self) -> EntryList:
        """The state machine gets an empty command in place of a configuration."""
        if not self._config.dynamic_members:
            return self._held
        entries = [Entry(e.term, b"") if members_in(e.command) else e for e in self._held.entries]
        return replace(self._held, entries=entries)

    def _follow_node(self, proposed: list[bytes]) -> None:
        """Find the list that the node's log must equal now."""
        view = view_of(self._node())
        if self.role(NODE) == "leader":
            if view.current_term > self._term:
                self._term = view.current_term
                self._leader = NODE
            own = self._lists.setdefault(view.current_term, self._held.up_to(self._held.last_index))
            # A leader also appends empty entries of its own.
            commands = [b""] * (view.last_index - own.last_index - len(proposed)) + proposed
            own.entries += [Entry(view.current_term, command) for command in commands]
        if (view.last_index, view.last_term) != self._end:
            before = self._held
            self._held = self._lists.get(view.last_term, self._empty).up_to(view.last_index)
            if (kept := before.agrees_up_to(self._held)) < before.last_index:
                self._cuts.add(kept + 1)
            self._end = self._held.last_index, self._held.last_term
        if (view.last_index, view.last_term) != self._end:
            end = f"entry {view.last_index} of term {view.last_term}"
            raise self._mismatch(f"the log of n1 ends with {end}, which no leader has appended")
        try:
            first = self._node().log.first_index()
        except AttributeError as error:
            raise Unreadable(error, RaftNode) from error
        if first > self._committed + 1:
            raise self._mismatch(f"the log of n1 begins at {first}, after an uncommitted entry")
        stored = self.hosts[NODE].disk.storage.first_index()
        if first != stored and (first < stored or first - 1 not in self._offered):
            raise self._mismatch(f"the log of n1 begins at {first}, but its storage at {stored}")

    def _send(self, sent: list[Any]) -> None:
        """Check the node's messages. None arrives anywhere."""
        for m in sent:
            if m.receiver == PEER:
                self._last_sent[type(m)] = m
            if type(m) is AppendEntries:
                self._check_entries_sent(m)
            elif type(m) is AppendReply and 0 < m.read_round <= len(self._requests):
                self._check_reply(m, self._requests[m.read_round - 1])

    def _check_entries_sent(self, m: AppendEntries) -> None:
        log = self._lists.get(m.term, self._empty)
        term = log.term_at(m.prev_log_index)
        if m.prev_log_term != term:
            sent = f"n1 sends term {m.prev_log_term} for index {m.prev_log_index}"
            raise self._mismatch(f"{sent}, but the list has term {term}")
        self._compare("n1 sends", m.entries, log)

    def _check_reply(self, m: AppendReply, request: Request) -> None:
        if m.success and m.match_index > request.agreed:
            wrong = f"n1 has acknowledged index {m.match_index} to n2"
            agreed = f"their logs then agreed only up to index {request.agreed}"
            raise self._mismatch(f"{wrong}, but {agreed}")
        if not m.success and request.matched_index is not None:
            wrong = f"n1 has refused the entries after index {request.matched_index}"
            raise self._mismatch(f"{wrong}, but its log and that of n2 had the same term there")

    def _compare(self, action: str, found: Entries | None, log: EntryList) -> None:
        if found is None:
            return
        if len(found.commands) != len(found.terms):
            lengths = f"{len(found.terms)} terms with {len(found.commands)} commands"
            raise self._mismatch(f"{action} {lengths}")
        expected = log.run(found.first_index, found.last_index)
        if (found.terms, found.commands) == (expected.terms, expected.commands):
            return
        for index, entry in enumerate(found, found.first_index):
            if entry != (listed := log.at(index)):
                wanted = "no such entry" if listed is None else _shown(listed)
                wrong = f"{action} {_shown(entry)} at index {index}"
                raise self._mismatch(f"{wrong}, but the list has {wanted}")

    def _compare_members(self, action: str, found: Members | None, log: EntryList) -> None:
        first = Members(VOTERS)
        wanted = log.latest_members() or first
        if (found or first) != wanted:
            wrong = f"{action} {describe_members(found or first)}"
            raise self._mismatch(f"{wrong}, but the list has {describe_members(wanted)}")


def entries_text(first: int, last: int) -> str:
    """Names the entries of a range."""
    return f"entry {first}" if first == last else f"entries {first} to {last}"


def _shown(entry: Entry) -> str:
    if members_in(entry.command) is not None:
        return f"a configuration (term {entry.term})"
    return f"{entry.command!r} (term {entry.term})"
