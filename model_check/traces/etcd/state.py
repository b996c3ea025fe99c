"""Replays a trace of etcd/raft.

It keeps the run of the spec and each node's unfinished work, and compares the state with a line.
"""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces.etcd.cluster import TracedCluster
from ionian.model_check.traces.etcd.initial_state import initial_state
from ionian.model_check.traces.etcd.lines import Event, WireMessage
from ionian.model_check.traces.etcd.reasons import field_mismatch, message_mismatch, step_mismatch
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.language import SpecError
from ionian.spec.raft_family.etcd_raft.records import Change, Message, Node, Role, Slot

ROLES = {
    Role.FOLLOWER: "StateFollower",
    Role.PRE_CANDIDATE: "StatePreCandidate",
    Role.CANDIDATE: "StateCandidate",
    Role.LEADER: "StateLeader",
}

type Way = partial[None]
"""A possible explanation of a line. It takes the spec's steps,
and raises TraceMismatch if they do not fit the line. Its arguments identify it.
"""
type Proposal = tuple[tuple[str, int], ...] | None
"""The parts of a membership change; None for a command."""


@dataclass(frozen=True)
class Phase:
    """A node's position within an operation of several lines, but at most one step of the spec.

    Attributes:
        boot: Which line of the start comes next, until the node has started.
        founding: How many lines about founding members have come.
        began: Among founding entries, the index of the configuration with which the node started.
        batch: The proposals that were logged but not yet appended. None means a command.
        late: Changes that were handed to the application, but not applied before it restored a
            snapshot that includes them.
        handed_out: Whether the Ready of the node's next line was already taken.
    """

    boot: str = "off"
    founding: int = 0
    began: int = 0
    batch: tuple[Proposal, ...] = ()
    late: tuple[Change, ...] = ()
    handed_out: bool = False


class Replay:
    """The spec's state after the lines explained so far.

    Attributes:
        run: The behaviour of the spec.
        phases: For each node, its position within an operation with several lines.
        sent: The spec's messages for each message that a line has shown.
        position: The current line's position among the events.
        quiet: Whether to leave out the reason for a mismatch, which is costly to write.
    """

    def __init__(self, events: list[Event]) -> None:
        self.cluster = TracedCluster(events)
        self.run = Run(self.cluster.protocol, initial_state(self.cluster))
        self.phases = {n: Phase() for n in self.cluster.nodes.values()}
        self.sent: dict[WireMessage, list[Message]] = {}
        self.position = 0
        self.quiet = False

    # --- taking steps

    def take(self, action: str, *arguments: Any) -> None:
        """Take a step of the spec. Raises TraceMismatch if the step is not enabled."""
        try:
            if self.run.take(action, *arguments):
                return
        except SpecError as undefined:
            why = (
                f"{self.cluster.name(arguments[0])} must not take the step `{action}` here: "
                f"it reads a value that does not exist ({undefined.message})"
            )
            raise TraceMismatch(action, "", why) from None
        if self.quiet:
            raise TraceMismatch(action, "", "")
        raise step_mismatch(self.cluster, self.run, action, arguments)

    def send(self, event: Event, action: str, n: Node, *arguments: Any) -> None:
        """Take a step that sends a message.

        Compare the line with the state after it, and with the message.
        """
        mark = self.run.mark()
        self.take(action, n, *arguments)
        self.shows(event, n, action)
        self.made(event, mark, action)

    @contextmanager
    def trial(self) -> Iterator[None]:
        """A context whose steps are undone at its end. A mismatch ends it early."""
        mark, phases, quiet = self.run.mark(), dict(self.phases), self.quiet
        self.quiet = True
        with suppress(TraceMismatch):
            yield
        self.run.back(mark)
        self.phases.update(phases)
        self.quiet = quiet

    def persist(self, n: Node, count: int) -> None:
        """Finish the node's next `count` writes."""
        for w in self.cluster.writes(self.run, n)[:count]:
            self.take("persist", n, replace(w, slot=Slot(1)))

    def runs(self, n: Node) -> bool:
        """Whether a node runs and has read its disk."""
        return self.phases[n].boot not in ("off", "restore", "begin")

    def settle(self, n: Node) -> None:
        """Finish what node n has left open, before it does anything else.

        It ignores a received message, and drops changes that were not appended.
        """
        if self.run.peek("handling", n) is not None:
            self.take("drop", n)
        if self.phases[n].batch:
            self.drop_batch(n)

    def drop_batch(self, n: Node) -> None:
        """Drop the changes in a batch.

        The leader refuses them because they would make the uncommitted part of its log too large.
        """
        batch = self.phases[n].batch
        if any(item is None for item in batch):
            raise TraceMismatch(
                "acknowledge",
                "queued",
                f"{self.cluster.name(n)} must first append and acknowledge the proposals that "
                "it accepted",
            )
        for _ in batch:
            self.take("refuse_change", n)
        self.now(n, batch=())

    def now(self, n: Node, **changes: Any) -> None:
        """Update the phase of node n."""
        self.phases[n] = replace(self.phases[n], **changes)

    def hands_out_before_its_line(self, p: Node) -> bool:
        """Take node p's Ready before its line, if that is the node's next line.

        The library's `Node` hands a Ready to the application first, then logs it.
        """
        following = next(self.cluster.lines_of(self.cluster.ids[p], self.position), None)
        if (
            following is None
            or following.name != "Ready"
            or self.phases[p].handed_out
            or not self.runs(p)
        ):
            return False
        mark, phase = self.run.mark(), self.phases[p]
        try:
            self.settle(p)
            self.take("ready", p)
        except TraceMismatch:
            self.run.back(mark)
            self.phases[p] = phase
            return False
        self.now(p, handed_out=True)
        return True

    # --- what a line shows

    def shows(self, event: Event, n: Node, action: str, **instead: Any) -> None:
        """Compare a line with the current state. `instead` replaces expected values."""
        run, ids = self.run, self.cluster.ids
        term, vote, commit, role, log, config = run.peek_each(
            ("term", "vote", "commit", "role", "log", "config"), n
        )
        conf = self.cluster.shown(config.incoming), self.cluster.shown(config.outgoing)
        by_spec = (
            int(term),
            0 if vote is None else ids[vote],
            int(commit),
            ROLES[role],
            len(log.entries),
            conf,
        )
        found = (event.term, event.vote, event.commit, event.role, event.log, event.conf)
        if by_spec == found and not instead:
            return
        expected = (
            dict(
                zip(
                    ("state.term", "state.vote", "state.commit", "role", "log", "conf"),
                    by_spec,
                    strict=True,
                )
            )
            | instead
        )
        for (name, wanted), seen in zip(expected.items(), found, strict=True):
            if wanted != seen:
                raise field_mismatch(event, action, name, wanted, seen)

    def made(self, event: Event, mark: int, action: str) -> None:
        """Compare the line's message with the one that the steps since `mark` have created.

        Keep it for its receiver.
        """
        # An equal message may already be waiting in the queue.
        message, seen = (
            [member for name, _, member in self.run.put(mark) if name == "queued"][-1],
            event.wire,
        )
        expected = self.cluster.wire(message)
        if expected == seen:
            known = self.sent.setdefault(seen, [])
            if message not in known:
                known.append(message)
            return
        self.run.back(mark)
        raise message_mismatch(self.cluster, self.run, action, expected, seen)

    # --- looking ahead

    def following(self) -> Event | None:
        """The next line of the same node."""
        return next(self.cluster.later(self.position), None)
