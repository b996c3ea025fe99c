"""Reads ahead in a trace of etcd/raft.

It finds the nodes, their names in trace and spec, and what later lines of each node show.
"""

import re
from bisect import bisect_right
from collections import Counter
from collections.abc import Iterable, Iterator
from functools import cache, cached_property
from itertools import takewhile
from typing import Any

from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces.etcd.lines import (
    ACTIONS,
    MAX_NODES,
    NOBODY,
    Event,
    WireMessage,
    named_nodes,
)
from ionian.spec.language import Scope, Set
from ionian.spec.raft_family.etcd_raft.protocol import EtcdRaft
from ionian.spec.raft_family.etcd_raft.records import Change, Config, Kind, Message, Node, Write

_UNBOUNDED = 1 << 64
"""Greater than any value in a line."""
TYPES = {
    Kind.APPEND: "MsgApp",
    Kind.APPEND_REPLY: "MsgAppResp",
    Kind.HEARTBEAT: "MsgHeartbeat",
    Kind.HEARTBEAT_REPLY: "MsgHeartbeatResp",
    Kind.VOTE: "MsgVote",
    Kind.VOTE_REPLY: "MsgVoteResp",
    Kind.SNAPSHOT: "MsgSnap",
}


class TracedCluster:
    """The nodes of a trace, and what the check must know before the first line."""

    def __init__(self, events: list[Event]) -> None:
        self.events = events
        self._positions: dict[int, list[int]] = {}
        """The positions of each node's lines."""
        for position, event in enumerate(events):
            self._positions.setdefault(event.node, []).append(position)
        self.peers = self._founding_peers()
        numbers = sorted(named_nodes(events).union(self.peers))
        self.nodes = {number: Node(i) for i, number in enumerate(numbers)}
        self.ids = {node: number for number, node in self.nodes.items()}
        self.protocol = EtcdRaft(
            Scope(node=max(len(numbers), 1), term=_UNBOUNDED, index=_UNBOUNDED, slot=_UNBOUNDED)
        )
        self.shown = cache(self._shown)
        self._asked = self._first_pre_votes()

    # --- the trace's names for values of the spec

    def _shown(self, members: frozenset[Node]) -> tuple[int, ...]:
        """A set of nodes as a line shows it."""
        return tuple(sorted(self.ids[n] for n in members))

    def members(self, numbers: Iterable[int]) -> frozenset[Node]:
        """The nodes that a line names."""
        return Set(self.nodes[number] for number in numbers)

    def wire(self, m: Message) -> WireMessage:
        """A message as a line shows it."""
        snapshot = m.kind == Kind.SNAPSHOT
        count = int(m.entries.last) if snapshot else len(m.entries.entries)
        return WireMessage(
            TYPES[m.kind],
            int(m.term),
            self.ids[m.source],
            self.ids[m.target],
            count,
            int(m.log_term),
            int(m.index),
            int(m.commit),
            0,
            m.reject,
            int(m.hint),
        )

    def name(self, n: Node) -> str:
        """A node in a sentence, by its number in the trace."""
        return f"node {self.ids[n]}"

    def words(self, text: str) -> str:
        """Replace the spec's names for nodes with the trace's numbers."""
        numbers = {repr(node): str(number) for node, number in self.ids.items()}
        return re.sub(r"\bn[1-9]\d*\b", lambda found: numbers.get(found[0], found[0]), text)

    def writes(self, run: Run, n: Node) -> list[Write]:
        """The writes in a node's queue, in order."""
        return sorted((w for w in run.peek("writes") if w.node == n), key=lambda w: w.slot)

    def describe(self, run: Run, n: Node) -> tuple[tuple[str, str], ...]:
        """A node's state in the trace's terms.

        A candidate also shows its votes, and a leader its matchIndex values.
        """
        config: Config = run.peek("config", n)
        vote, m, log, role = (
            run.peek("vote", n),
            run.peek("handling", n),
            run.peek("log", n),
            run.peek("role", n).name,
        )
        state = {
            "term": run.peek("term", n),
            "vote": 0 if vote is None else self.ids[vote],
            "commit": run.peek("commit", n),
            "role": role.lower().replace("_", "-"),
            "log": f"{len(log)} (last term {log[-1].term})" if log else 0,
            "voters": list(self.shown(config.incoming)),
        }
        if config.outgoing:
            state["old voters"] = list(self.shown(config.outgoing))
        if m is not None:
            wire = self.wire(m)
            state["received"] = (
                f"{wire.type} from {wire.source} (term {wire.term}, index {wire.index}, "
                f"logTerm {wire.log_term}, entries {wire.entries})"
            )
        if role == "LEADER":
            state["match"] = ", ".join(
                f"{self.ids[p]}: {run.peek('match_index', n, p)}"
                for p in self.ids
                if run.peek("next_index", n, p) > 0
            )
        if role == "CANDIDATE":
            state["votes from"] = list(self.shown(run.value("granted", n)))
        return tuple((name, str(value)) for name, value in state.items())

    # --- looking ahead

    def lines_of(self, node: int, position: int) -> Iterator[Event]:
        """The lines of a node after a position."""
        own = self._positions.get(node, [])
        return (self.events[own[i]] for i in range(bisect_right(own, position), len(own)))

    def later(self, position: int, *ends: str) -> Iterator[Event]:
        """The next lines of the same node. They stop before a line with a name in `ends`."""
        return takewhile(
            lambda event: event.name not in ends,
            self.lines_of(self.events[position].node, position),
        )

    def next_append(self, position: int, target: int) -> WireMessage | None:
        """The next MsgApp that the leader at `position` sends to `target`.

        Returns None if it sends none before it loses its role.
        """
        leading = takewhile(lambda event: event.role == "StateLeader", self.later(position))
        sent = (event.wire for event in leading if event.name == "SendAppendEntriesRequest")
        return next((m for m in sent if m.type == "MsgApp" and m.target == target), None)

    def outgoing_after(self, position: int) -> tuple[int, ...] | None:
        """The outgoing voters in the node's next line.

        Returns None if there is no next line, or if the node restarts.
        """
        return next((event.conf[1] for event in self.later(position, "InitState")), None)

    def has_asked_for_pre_votes(self, position: int) -> bool:
        """Whether the node has ever sent pre-vote requests.

        They have no line of their own. They leave with the first Ready after the node became
        pre-candidate.
        """
        return self._asked.get(self.events[position].node, position) < position

    def _first_pre_votes(self) -> dict[int, int]:
        """The position of each node's first Ready since it became a pre-candidate.

        The node may be a follower again by then.
        """
        found: dict[int, int] = {}
        pre_candidates: set[int] = set()
        for position, event in enumerate(self.events):
            if event.role == "StatePreCandidate":
                pre_candidates.add(event.node)
            if event.name == "Ready" and event.node in pre_candidates:
                found.setdefault(event.node, position)
        return found

    def is_applied(self, change: Change, before: Config, after: Config, position: int) -> bool:
        """Whether lines show that a change was applied and led from one configuration to the other.

        The node's own next lines count. Lines of other nodes count only if the change was proposed
        once.
        """
        old, new, outgoing = (
            (self.shown(before.incoming), self.shown(before.outgoing)),
            self.shown(after.incoming),
            self.shown(after.outgoing),
        )
        if any(
            event.name == "ApplyConfChange" and (event.conf, event.new_conf) == (old, new)
            for event in self.later(position, "Ready", "InitState")
        ):
            return True
        if (
            before == after
            or old == (new, outgoing)
            or self._proposed[change.voters, change.learners, change.removed] > 1
        ):
            return False
        return not self._applied.isdisjoint({(old, new, outgoing), (old, new, None)})

    def contradicts_change(self, position: int) -> bool:
        """Whether a line applies a change from the log that other lines rule out.

        Only a line with a restart or a snapshot can change the voters again before the node's next
        line shows them. And a log holds only founding entries and changes that were proposed.
        """
        event = self.events[position]
        if event.name != "ApplyConfChange" or not event.conf[0]:
            return False
        following = next(self.later(position, "InitState"), None)
        if following is not None and following.conf[0] not in ((), event.new_conf):
            return True
        old, new = self.members(event.conf[0]), self.members(event.new_conf)
        if old <= new and new - old <= self.members(self.peers):
            return False
        changes = self.proposals_before(position)
        return not any(new == (old | c.voters) - c.removed - c.learners for c in changes)

    def proposals_before(self, position: int) -> list[Change]:
        """The changes that earlier lines propose."""
        lines = (line for line in self.events[:position] if line.name == "ChangeConf")
        return [self.change(line.changes, False) for line in lines]

    def applies_founding(self, position: int) -> bool:
        """Whether later lines of the node certainly apply a founding entry.

        They do if they apply a change while only founding entries are committed.
        """
        early = takewhile(
            lambda event: event.commit <= len(self.peers), self.later(position, "InitState")
        )
        return any(event.name == "ApplyConfChange" for event in early)

    def repeats_from(self, position: int) -> int:
        """Count the node's lines that apply a change without changing the voters.

        The count runs from `position` to the node's next Ready.
        """
        first = self.events[position]
        unchanged = takewhile(
            lambda event: event.name not in ("Ready", "InitState") and event.conf == first.conf,
            self.lines_of(first.node, position - 1),
        )
        return sum(
            event.name == "ApplyConfChange" and event.new_conf == event.conf[0]
            for event in unchanged
        )

    @cached_property
    def _applied(self) -> frozenset[tuple[Any, ...]]:
        """The configurations before and after each applied change, except the founding ones."""
        return frozenset(
            (event.conf, event.new_conf, self.outgoing_after(position))
            for position, event in enumerate(self.events)
            if event.name == "ApplyConfChange" and event.commit > len(self.peers)
        )

    @cached_property
    def _proposed(self) -> Counter[tuple[frozenset[Node], ...]]:
        """How often each change was proposed."""
        changes = (
            self.change(event.changes, False) for event in self.events if event.name == "ChangeConf"
        )
        return Counter((c.voters, c.learners, c.removed) for c in changes)

    def change(self, changes: tuple[tuple[str, int], ...], joint: bool) -> Change:
        """The spec's change for the changes in a proposal's line."""
        # The last action for a node counts. An action for nobody is one that the application has
        # replaced with an empty one.
        last = {number: action for action, number in changes if number != NOBODY}
        voters, removed, learners = (
            self.members(number for number in last if last[number] == action) for action in ACTIONS
        )
        return Change(voters, learners, removed, joint, False)

    def joint_or_not(
        self, changes: tuple[tuple[str, int], ...], n: Node, position: int
    ) -> tuple[bool, ...]:
        """Whether a change may use a joint configuration, likelier answer first.

        For a change with one part, only the line that applies it shows this.
        """
        if len(changes) > 1:
            return (True,)
        later = self._first_applied(n, position)
        shown = None if later is None else self.outgoing_after(later)
        return (True, False) if shown else (False, True)

    def _first_applied(self, n: Node, position: int) -> int | None:
        """The position where the proposing leader applies the change.

        If that leader restarts first: a position where another node applies a change, before the
        next change is proposed.
        """
        crashed, others = False, None
        for later in range(position + 1, len(self.events)):
            event = self.events[later]
            if crashed and event.name == "ChangeConf":
                break
            if event.name == "InitState":
                crashed = crashed or event.node == self.ids[n]
            elif event.name == "ApplyConfChange" and event.node == self.ids[n] and not crashed:
                return later
            elif (
                event.name == "ApplyConfChange"
                and event.commit > self.events[position].log
                and (others is None or self.outgoing_after(later))
            ):
                others = later
        return others

    def _founding_peers(self) -> list[int]:
        """The founding members, in the order in which they were added.

        They are read from the first node that was set up with them.
        """
        peers: list[int] = []
        for event in self.events:
            if (
                event.name == "ApplyConfChange"
                and event.term == 1
                and event.conf[0] == tuple(sorted(peers))
                and len(event.new_conf) == len(peers) + 1
            ):
                new = set(event.new_conf) - set(peers)
                if len(new) != 1 or event.commit != event.log:
                    break
                peers += new
                if len(peers) == event.log:
                    return peers
        return self._beginning_of_founding(peers)

    def _beginning_of_founding(self, found: list[int]) -> list[int]:
        """The founding members of a trace that ends before it names all of them.

        Unused numbers are placeholders for the others.

        Empty if the lines are not the beginning of a cluster.
        """
        ends = [
            self.events[last]
            for *_, last in self._positions.values()
            if self.events[last].term == 1
        ]
        if not ends or any(
            event.name not in ("InitState", "BecomeFollower", "ApplyConfChange")
            for event in self.events
        ):
            return []
        found = [*found, *sorted({event.node for event in ends}.difference(found))]
        named = named_nodes(self.events)
        others = min(max(event.log for event in ends) - len(found), MAX_NODES - len(named))
        return [*found, *range(max(named) + 1, max(named) + 1 + others)]
