"""Explains a line in Ionian's format by steps of `spec/raft_family/any_raft.py`.

The first step handles the received message, and the others lead to the state shown.
"""

import functools
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from typing import Any, ClassVar

from ionian.model_check.shared.explaining.refusal import false_helpers
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces.ionian.commit_propagation import Commit, CommitPropagation
from ionian.model_check.traces.ionian.initial_disks import GivenDisk, common_length
from ionian.model_check.traces.ionian.late_messages import Leadership
from ionian.model_check.traces.ionian.lines import (
    LIMIT,
    Configuration,
    Header,
    Line,
    Message,
    Shown,
    ShownEntry,
)
from ionian.model_check.traces.ionian.members import Members, forbidden_change
from ionian.model_check.traces.ionian.reasons import state_mismatch, step_mismatch
from ionian.model_check.traces.ionian.roles import steps_to_role
from ionian.model_check.traces.raft_rules import ENTRIES_OF_ITS_TERM
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.abstract.replicated_log import Entry, Index, Term, Value
from ionian.spec.language import Scope, Seq, Set, State, Window
from ionian.spec.raft import AppendEntries, AppendReply, Node, RequestVote, Role, VoteReply
from ionian.spec.raft import Leadership as Leader
from ionian.spec.raft_family.any_raft import AnyRaft

HUGE = 2 * LIMIT
"""A bound that no run reaches.
The check never enumerates terms, indexes or values, so a huge scope costs nothing.
"""
ROLES = {Role.FOLLOWER: "follower", Role.CANDIDATE: "candidate", Role.LEADER: "leader"}
_STATE = ("current_term", "voted_for", "role", "log", "commit_index", "snapshot_index")
ROLE_OF = {word: role for role, word in ROLES.items()}
HANDLERS = {
    "request_vote": "handle_request_vote",
    "vote_reply": "handle_vote_reply",
    "append_entries": "handle_append_entries",
    "append_reply": "handle_append_reply",
    "install_snapshot": "handle_append_entries",
}
REPLY_KINDS = ("vote_reply", "append_reply")

type Said = RequestVote | VoteReply | AppendEntries | AppendReply | None
"""A message of the spec; None for a reply that says only a term."""


class Steps:
    """The run of the spec against which a trace is checked, and the trace's names."""

    spec_class: ClassVar[type[AnyRaft]] = AnyRaft

    def __init__(self, header: Header, given: Mapping[int, GivenDisk]) -> None:
        self.header = header
        self.nodes = tuple(Node(i) for i in range(len(header.nodes)))
        self.sent: dict[Message, Said] = {}
        """Every message that a line has sent, with the spec's message."""
        self.explains = True
        """Whether a mismatch gives its reason, which is costly.
        False while other explanations remain.
        """
        self.line: Line
        """The line that is being explained. It may have waited for a write."""
        self.before = 0
        """The run's mark before that line."""
        self.last_shown = [Shown(0, None, "follower", 0, 0, 0, 0)] * len(header.nodes)
        """The state in each node's last line.
        Its commit index may be lower than in the spec: a node may commit later than it could.
        """
        self.led: list[dict[int, Leadership]] = [{} for _ in header.nodes]
        """For each node, what it had in the terms that it has led since its last start."""
        self.idle: list[set[Message]] = [set() for _ in header.nodes]
        """The messages that each node has handled in its current state.

        To handle one again adds nothing.
        """
        self.members = Members(header)
        self.propagation = CommitPropagation(given)
        self._acting = self.nodes[0]
        """The node whose step is taken. With `commit_quorum`, its role says what a quorum is."""
        self._values: dict[str | Configuration, Value] = {}
        self._commands: list[str | Configuration] = []
        self.entry = functools.cache(self._entry)
        self.run = self._new_run()
        if given:
            self._start_with(given)

    def _new_run(self) -> Run:
        """A run in which the header's voters vote."""
        scope = Scope(node=len(self.nodes), term=HUGE, index=HUGE, value=HUGE)
        if self.header.commit_quorum is not None:
            return Run(
                self.spec_class(scope, quorums={"node": lambda _: self.quorums(self._acting)})
            )
        run = Run(self.spec_class(scope.replace(members=1)))
        run.take("bootstrap", self.members.spoken(self.members.first).voters)
        return Run(run.protocol, run.state)

    def _start_with(self, given: Mapping[int, GivenDisk]) -> None:
        """Begin the run with something on some disks.

        Candidates and leaders know the votes and the entries on the other disks.
        """
        for node, disk in given.items():
            n, state = self.nodes[node], disk.state
            self.members.note(0, disk.log)
            self.assign(
                n, state._replace(commit_index=disk.committed), [*map(self.entry, disk.log)]
            )
            if state.role == "candidate":
                voters = {
                    self.nodes[p]
                    for p, other in given.items()
                    if (other.state.term, other.state.voted_for) == (state.term, node)
                }
                self.run.assign("votes_granted", n, Set(voters))
            elif state.role == "leader":
                for p in given.keys() - {node}:
                    self.run.assign(
                        "match_index",
                        (n, self.nodes[p]),
                        Index(common_length(disk.log, given[p].log)),
                    )
                self.run.assign("counted", n, Index(self._counted_before(node, given)))
        holder, most = max(given.items(), key=lambda item: item[1].committed)
        for index, (term, _) in enumerate(most.log[: most.committed], 1):
            self.propagation.commits[term] = Commit(
                self.nodes[holder], index
            )  # the leaders are unknown
        committed = Seq(Index, 0, tuple(map(self.entry, most.log[: most.committed])))
        variables = dict(
            self.run.state.items(),
            committed=committed,
            commit_terms=Seq(Index, 0, tuple(entry.term for entry in committed)),
        )
        self.run = Run(self.run.protocol, State(tuple(variables), tuple(variables.values())))

    def _counted_before(self, leader: int, given: Mapping[int, GivenDisk]) -> int:
        """The entry whose commit needed the leader's own copy before the trace began, or 0."""
        n, own = self.nodes[leader], given[leader]
        committed = min(
            max(disk.committed for disk in given.values() if disk.state.term <= own.state.term),
            len(own.log),
        )
        holders = {
            p for p in given if p != leader and common_length(own.log, given[p].log) >= committed
        }
        if not any(quorum <= holders for quorum in self.quorums(n)):
            return committed
        # The voters before a change are unknown, so they may have needed the leader.
        changes = [
            i
            for i, (_, command) in enumerate(own.log[:committed])
            if isinstance(command, Configuration)
        ]
        return max(changes, default=0)

    def assign(self, n: Node, shown: Shown, log: Sequence[Entry]) -> None:
        """Give the spec's node a state and a log, without a step."""
        self.run.assign("current_term", n, Term(shown.term))
        self.run.assign(
            "voted_for", n, None if shown.voted_for is None else self.nodes[shown.voted_for]
        )
        self.run.assign("role", n, ROLE_OF[shown.role])
        self.run.assign("log", n, Seq(Index, 0, tuple(log)))
        self.members.take_as_given(self.run, log)
        self.run.assign("commit_index", n, Index(shown.commit_index))
        if shown.snapshot_index is not None:
            self.run.assign("snapshot_index", n, Index(shown.snapshot_index))
        if shown.role == "leader":
            self.run.add("leaders", Leader(Term(shown.term), n))

    # --- Translation between trace and spec

    def _entry(self, shown: ShownEntry) -> Entry:
        """The spec's entry. Equal commands become the same Value."""
        term, command = shown
        if command not in self._values:
            self._values[command] = Value(len(self._values))
            self._commands.append(command)
        return Entry(Term(term), self._values[command])

    def spoken(self, m: Message) -> Said:
        """The spec's message. None for a snapshot, whose entries no line shows.

        It is None for a refusal, too, and for a success up to index 0: these say only a term.
        """
        n, peer, term = self.nodes[m.source], self.nodes[m.target], Term(m.term)
        match m.kind, m.said:
            case "request_vote", (last_index, last_term):
                return RequestVote(term, n, Index(last_index), Term(last_term))
            case "vote_reply", (True,):
                return VoteReply(term, n, peer, True)
            case "append_reply", (True, match_index) if match_index > 0:
                return AppendReply(term, n, True, Index(match_index))
            case "append_entries", (prev, prev_term, entries, commit):
                return AppendEntries(
                    term,
                    n,
                    Index(prev),
                    Term(prev_term),
                    Window(Index, prev, tuple(map(self.entry, entries))),
                    Index(commit),
                )
        return None

    def shown_entry(self, entry: Entry) -> ShownEntry:
        """An entry as a line shows it."""
        return int(entry.term), self._commands[entry.value.number]

    def name(self, node: int) -> str:
        """A node in a sentence, by its name in the trace."""
        name = self.header.nodes[node]
        return name if isinstance(name, str) else f"node {name}"

    def shown_node(self, node: int | None) -> str:
        """A node as the value of a field."""
        return "null" if node is None else str(self.header.nodes[node])

    def words(self, text: str) -> str:
        """Replace the spec's names for nodes and commands with the trace's."""

        def word(found: re.Match[str]) -> str:
            number = int(found[2]) - 1
            known = len(self.nodes) if found[1] == "n" else len(self._commands)
            if number >= known:
                return found[0]
            return self.shown_node(number) if found[1] == "n" else repr(self._commands[number])[:40]

        return re.sub(r"\b([nv])([1-9]\d{0,9})\b", word, text)

    def state_of(self, n: Node) -> Shown:
        """A node's state in the spec, as a line would show it."""
        term, vote, role, log, commit, snapshot = self.run.peek_each(_STATE, n)
        log = log.entries
        return Shown(
            term,
            None if vote is None else vote.number,
            ROLES[role],
            len(log),
            log[-1].term if log else 0,
            commit,
            snapshot,
        )

    def last_state(self, node: int) -> Shown:
        """A node's state in the spec, with the commit index that the node last showed."""
        return self.state_of(self.nodes[node])._replace(
            commit_index=self.last_shown[node].commit_index
        )

    def describe(self, node: int) -> tuple[tuple[str, str], ...]:
        """A node's state, with the votes of a candidate or the match_index values of a leader."""
        run, n = self.run, self.nodes[node]
        state = self.last_state(node)._asdict() | {
            "voted_for": self.shown_node(self.state_of(n).voted_for)
        }
        if state["role"] == "candidate":
            state["votes from"] = ", ".join(
                sorted(self.shown_node(p.number) for p in run.peek("votes_granted", n))
            )
        if state["role"] == "leader":
            state["match_index"] = ", ".join(
                f"{self.shown_node(p.number)}: {run.peek('match_index', n, p)}"
                for p in self.nodes
                if p != n
            )
        if self.header.voters:
            state |= {
                name: ", ".join(map(str, group))
                for name, group in self.configuration(n)[1]._asdict().items()
                if group
            }
        return tuple(
            (name, str(value)) for name, value in state.items() if name != "snapshot_index" or value
        )

    def configuration(self, n: Node) -> tuple[int, Configuration]:
        """The configuration that a node uses, and its place in the node's log."""
        log = self.run.peek("log", n)
        return self.members.latest(log, len(log))

    def quorums(self, n: Node) -> tuple[frozenset[int], ...]:
        """The quorums that a candidate needs to win, or a leader to commit."""
        return self.members.quorums(
            self.configuration(n)[1], commits=self.run.peek("role", n) is Role.LEADER
        )

    # --- Steps

    def take(self, action: str, *arguments: Any) -> None:
        """Take one step. Raises TraceMismatch if the spec forbids it."""
        self._acting = arguments[0]
        if not self.run.take(action, *arguments):
            raise self.mismatch(action, *arguments)

    def append(self, n: Node, entry: ShownEntry) -> None:
        """Let leader `n` append an entry.

        Raises TraceMismatch if a rule for membership changes forbids it.
        """
        run, command, value = self.run, entry[1], self.entry(entry).value
        if not isinstance(command, Configuration) or run.peek("role", n) is not Role.LEADER:
            self.take("client_request", n, value)
            return
        index, old = self.configuration(n)
        new, last = self.members.spoken(command), len(run.peek("log", n))
        step = ("change_members", n, value, new.voters, bool(new.old_voters))
        taken = run.take(*step)
        # The spec chooses the old voters itself, so they are compared.
        if taken and run.peek("configuration", run.peek("current_term", n), Index(last + 1)) == new:
            self.members.note(last, [entry])
            return
        rule = run.refusal(*step).rule if self.explains and not taken else ""
        reason = forbidden_change(rule, self.name(n.number), index, old, command)
        raise TraceMismatch("client_request", "the change is allowed", reason.why, rule=reason.rule)

    def mismatch(self, action: str, *arguments: Any) -> TraceMismatch:
        """The reason why a step is not possible."""
        return (
            step_mismatch(self, action, arguments)
            if self.explains
            else TraceMismatch(action, "", "")
        )

    @contextmanager
    def trying(self) -> Iterator[None]:
        """A context in which a mismatch does not give its reason."""
        before, self.explains = self.explains, False
        try:
            yield
        finally:
            self.explains = before

    @contextmanager
    def undone(self) -> Iterator[None]:
        """A context whose lines are undone at its end."""
        mark, last_shown = self.run.mark(), self.last_shown.copy()
        yield
        self.run.back(mark)
        self.last_shown = last_shown
        for messages in self.idle:
            messages.clear()

    def explain(self, line: Line) -> None:
        """Take the steps of a `receive` or `step` line.

        Raises TraceMismatch if no steps lead to the state shown.
        """
        changes_nothing = line.state == self.last_shown[line.node] and not line.entries
        if changes_nothing and line.message in self.idle[line.node]:
            return
        self._take_steps(line)
        if changes_nothing and line.message is not None and line.message.kind != "install_snapshot":
            self.idle[line.node].add(line.message)
        self.remember(line.node, line.shown)

    def remember(self, node: int, shown: Shown) -> None:
        """Note what later lines are compared with, besides the spec's state."""
        if shown != self.last_shown[node]:
            self.idle[node].clear()
        self.last_shown[node] = shown
        if shown.role == "leader":
            self.led[node][shown.term] = self.holdings(self.nodes[node])
            self.propagation.commits[shown.term] = Commit(self.nodes[node], shown.commit_index)

    def holdings(self, n: Node) -> Leadership:
        """The log of a node, and how much of it the node knows to be committed."""
        log = self.run.peek("log", n)
        return Leadership(
            log, len(log), max(self.run.peek("commit_index", n), self.run.peek("snapshot_index", n))
        )

    def _take_steps(self, line: Line) -> None:
        said = (
            self.sent[line.message]
            if line.message is not None and self._is_handled(line, line.message)
            else None
        )
        if said is not None:
            mark = self.run.mark()
            for way in self._readings(line, said):
                explains, self.explains = self.explains, False
                try:
                    return self._lead_to(line, way)
                except TraceMismatch:
                    self.run.back(mark)
                finally:
                    self.explains = explains
        return self._lead_to(line, said)

    def _readings(self, line: Line, said: Said) -> Iterator[Said]:
        """How much of a message a node may handle: all, its first entries, or only its term."""
        yield said
        assert line.message is not None, "the line receives the message"
        last, partial = (
            line.shown.last_log_index,
            self.header.partial_appends and line.message.kind == "append_entries",
        )
        if (
            partial
            and isinstance(said, AppendEntries)
            and said.prev_log_index <= last < said.entries.last
        ):
            # The log may be full. The leader could have sent this shorter message as well, with
            # `send_any_entries`.
            prev = int(said.prev_log_index)
            shorter = replace(
                said, entries=Window(Index, prev, said.entries.entries[: last - prev])
            )
            self.run.add("append_requests", shorter)
            yield shorter
        yield None

    def _lead_to(self, line: Line, said: Said) -> None:
        """Take the step that handles a message, if any, and then the steps to the state shown."""
        action = "step" if line.message is None else HANDLERS[line.message.kind]
        if said is not None:
            assert line.message is not None, "a message is handled"
            self.take(action, self.nodes[line.node], said)
            if line.message.kind == "install_snapshot" and line.message.said[0] < self.run.peek(
                "commit_index", self.nodes[line.node]
            ):
                # A node whose commit index is beyond a snapshot may tell the leader so.
                self.run.take("acknowledge_committed", self.nodes[line.node])
            elif (
                line.message.kind == "append_entries"
                and line.shown.last_log_index == line.message.said[0] - 1
            ):
                # A node may delete a conflicting entry although it rejects the message.
                self.run.take("drop_conflict", self.nodes[line.node], said)
        self._approach(line, action, said)

    def _is_handled(self, line: Line, m: Message) -> bool:
        """Whether the spec's node must do more with a message than adopt its term."""
        n, shown = self.nodes[line.node], line.shown
        term = self.run.peek("current_term", n)
        match m.kind:
            case "request_vote":
                return shown.voted_for == m.source
            case "vote_reply":
                return m.term == term and m.said[0] and self.run.peek("role", n) is Role.CANDIDATE
            case "append_reply":
                # A failure in the leader's own term only suggests a next_index, which the leader
                # chooses freely.
                return m.term == term and m.said[0] and self.run.peek("role", n) is Role.LEADER
            case _:
                return True

    def _approach(self, line: Line, action: str, said: Said) -> None:
        """Take the remaining steps to the state that a line shows."""
        run, n, shown = self.run, self.nodes[line.node], line.shown
        if (
            not line.entries
            and (now := self.state_of(n))[:-1] == shown[:-1]
            and shown.snapshot_index in (None, now.snapshot_index)
        ):
            return
        mark = run.mark()
        if shown.term < run.peek("current_term", n):  # no step leads back
            raise self._state_mismatch(line, "term", action, said)
        if shown.role != "follower":
            self._start_election_in_two_steps(line, shown)
        if shown.role == "leader" and run.peek("role", n) is Role.CANDIDATE:
            self._hear_of_commit(line)  # the deciding vote may bring it, and no leader learns one
        for step in steps_to_role(
            run, n, shown.term, ROLE_OF[shown.role], shown.voted_for == line.node
        ):
            self.take(*step)
        for entry in line.entries:
            if entry[0] != (own := run.peek("current_term", n)):
                why = (
                    f"{self.name(line.node)} leads term {own}, and must not append an entry of "
                    f"term {entry[0]}"
                )
                raise TraceMismatch(
                    "client_request", f"entries[].term == {own}", why, rule=ENTRIES_OF_ITS_TERM
                )
            if isinstance(entry[1], Configuration):
                # A new configuration does not decide about what was committed before it.
                self._commit(n, shown.commit_index)
            self.append(n, entry)
        goal = shown.commit_index
        if run.peek("role", n) is Role.LEADER and not self._commit(n, goal):
            raise self.mismatch("advance_commit", n, Index(goal))
        self._hear_of_commit(line)
        if (
            shown.snapshot_index is not None
            and run.peek("snapshot_index", n) < shown.snapshot_index
        ):
            self.take("compact", n, Index(shown.snapshot_index))
        field = self.wrong_field(n, shown, self.last_shown[line.node].commit_index)
        if field is not None:
            taken = run.steps_since(mark) if line.message is None else []
            raise self._state_mismatch(line, field, taken[-1].action if taken else action, said)

    def _hear_of_commit(self, line: Line) -> None:
        """Raise the node's commit index to the one shown, if it may have learned of the commit."""
        n, goal = self.nodes[line.node], line.shown.commit_index
        is_news = self.run.peek("commit_index", n) < goal
        if is_news and self.propagation.has_reached(self.run, line, self.sent.values()):
            self.propagation.learn(self.run, n, goal)

    def _start_election_in_two_steps(self, line: Line, shown: Shown) -> None:
        """Take the steps of a candidate that does not vote for itself at once.

        Unless the header allows it, a voter that does so has lost its vote.
        """
        run, n = self.run, self.nodes[line.node]
        term = run.peek("current_term", n)
        if (shown.term, shown.voted_for, line.message) == (term + 1, None, None):
            if self.header.own_vote_later or not any(
                self.header.nodes[line.node] in group for group in self.configuration(n)[1]
            ):
                run.take("abdicate", n)
                self.take("stand_without_vote", n)
        elif (shown.term, shown.voted_for) == (term, line.node) and run.peek(
            "voted_for", n
        ) is None:
            run.take("vote_for_itself", n)

    def _commit(self, n: Node, goal: int) -> bool:
        """Let leader `n` commit entries up to an index. Returns whether the spec allows it."""
        self._acting = n
        while self.run.peek("commit_index", n) < goal:
            if not self.run.take("advance_commit", n, Index(goal)):
                return False
        return True

    # --- What a line shows

    def wrong_field(self, n: Node, shown: Shown, least_commit: int = 0) -> str | None:
        """The first field that differs from the spec; None if all agree.

        The commit index may be lower, down to `least_commit`.
        """
        by_spec = self.state_of(n)
        if by_spec == shown:
            return None
        if least_commit <= shown.commit_index <= by_spec.commit_index:
            by_spec = by_spec._replace(commit_index=shown.commit_index)
        if shown.snapshot_index is None:
            by_spec = by_spec._replace(snapshot_index=None)
        return (
            None
            if by_spec == shown
            else next(
                name for name in Shown._fields if getattr(by_spec, name) != getattr(shown, name)
            )
        )

    def _state_mismatch(self, line: Line, field: str, action: str, said: Said) -> TraceMismatch:
        """The mismatch for a wrong field.

        If a helper in the handler's step rejected the message, the mismatch names its condition.
        """
        if not self.explains:
            return TraceMismatch(action, "", "")
        run, by_spec, denied = self.run, self.state_of(self.nodes[line.node]), []
        if said is not None and run.steps[-1].action == action:
            denied = false_helpers(run.protocol, run.state, run.steps[-1])
        return state_mismatch(self, line, field, by_spec, action, denied[0] if denied else None)
