"""What a trace that begins in the middle of a run may assume of the time before.

The first states are taken as given, and messages from before need no `send`. No guard of the spec
has seen either. So they must fit each other, and no later leader may contradict them.
"""

from collections.abc import Mapping

from ionian.model_check.traces.ionian.initial_disks import GivenDisk
from ionian.model_check.traces.ionian.lines import Line, Message, Shown
from ionian.model_check.traces.ionian.steps import Steps
from ionian.model_check.traces.raft_rules import LEADER_IS_COMPLETE, ONE_COMMITTED_ENTRY, ONE_LEADER
from ionian.model_check.traces.verdict import TraceMismatch


class Past:
    """The run before the first `start` of each node, as far as the lines reveal it."""

    def __init__(self, steps: Steps, given: Mapping[int, GivenDisk]) -> None:
        self.steps, self.given = steps, given
        self._at_start: dict[int, list[Shown]] = {}
        """For each given disk: the states of all nodes at its first `start`."""
        self._leaders: dict[int, int] = {}
        self._first_logs: dict[tuple[int, int], Shown] = {}
        """The first state of each leader, by node and term."""
        self._votes: dict[tuple[int, int], int] = {}
        """The candidates, by voter and term."""

    # --- States

    def check_start(self, line: Line) -> None:
        """Raise TraceMismatch if a first state contradicts those of the other nodes."""
        if line.node not in self.given:
            return
        others = list(self._at_start)
        self._at_start[line.node] = self._states()
        self.check_leader(line)
        for (leader, _), state in self._first_logs.items():
            self._check_complete(leader, state, line.node)
        for other in others:
            self._check_commits(line.node, other)
            self._check_commits(other, line.node)

    def check_leader(self, line: Line) -> None:
        """Raise TraceMismatch if the line shows a new leader that the first states rule out."""
        state, name = line.shown, self.steps.name
        if not self.given or state.role != "leader" or (line.node, state.term) in self._first_logs:
            return
        self._first_logs[line.node, state.term] = state
        other = self._leaders.setdefault(state.term, line.node)
        if other != line.node:
            why = (
                f"{name(line.node)} must not lead term {state.term}: "
                f"{name(other)} has led that term"
            )
            raise TraceMismatch("init", "election_safety", why, rule=ONE_LEADER)
        elected = state._replace(last_log_index=state.last_log_index - len(line.entries))
        for node in self._at_start:
            self._check_complete(line.node, state if line.event == "start" else elected, node)

    def _check_complete(self, leader: int, state: Shown, node: int) -> None:
        disk, name = self.given[node], self.steps.name
        if state.term <= disk.state.term:
            return
        if state.last_log_index < disk.committed or state.last_log_term < disk.committed_term:
            why = (
                f"{name(leader)} must not lead term {state.term}: it lacks entry {disk.committed}, "
                f"which {name(node)} had committed when the trace began"
            )
            raise TraceMismatch("init", "leader_completeness", why, rule=LEADER_IS_COMPLETE)

    def _check_commits(self, node: int, other: int) -> None:
        own, theirs, name = self.given[node], self.given[other], self.steps.name
        if own.committed <= theirs.committed and theirs.state.last_log_term < own.committed_term:
            why = (
                f"{name(node)} and {name(other)} have committed different entries at index "
                f"{own.committed}"
            )
            raise TraceMismatch("init", "state_machine_safety", why, rule=ONE_COMMITTED_ENTRY)

    def _states(self) -> list[Shown]:
        return [self.steps.state_of(n) for n in self.steps.nodes]

    # --- Messages

    def has_made(self, m: Message) -> bool:
        """Whether a message may be from before its sender's first line.

        If so, it constrains later messages.
        """
        disk = self.given.get(m.source)
        if disk is None or not (disk.may_have_sent(m) or self._is_outdated(disk, m)):
            return False
        receiver = (self._at_start.get(m.source) or self._states())[m.target]
        match m.kind, m.said:
            case "append_entries", _:
                return self._leaders.setdefault(m.term, m.source) == m.source
            case "vote_reply", (True,) if m.term < disk.state.term:
                was_asked = m.term <= receiver.term
                return (
                    was_asked and self._votes.setdefault((m.source, m.term), m.target) == m.target
                )
            case "append_reply", (True, index) if index > 0:
                return self._has_held(disk, m, index, receiver)
        return True

    def _is_outdated(self, disk: GivenDisk, m: Message) -> bool:
        """Whether the receiver must ignore a message whose sender's log may have changed since."""
        own = disk.state
        has_moved_on = m.term < own.term or (m.term, m.source, "follower") == (
            own.term,
            own.voted_for,
            own.role,
        )
        return has_moved_on and m.term < self.steps.state_of(self.steps.nodes[m.target]).term

    def _has_held(self, disk: GivenDisk, m: Message, index: int, leader_then: Shown) -> bool:
        """Whether the sender of an acknowledgement may have held the leader's entries."""
        leader = self.steps.nodes[m.target]
        now = self.steps.state_of(leader)
        if now.term > m.term or (now.term, now.role) == (m.term, "follower"):
            return True  # nobody can count it any more
        if (now.term, now.role) != (m.term, "leader") or index > now.last_log_index:
            return False
        if disk.log[index - 1][0] == self.steps.run.peek("log", leader)[index - 1].term:
            return True
        # A later leader may have replaced the entries since.
        was_sent = leader_then.term == m.term and index <= leader_then.last_log_index
        return was_sent and m.term < disk.state.term
