"""Accepts an invalid line of etcd/raft as given, for `trace validate --continue`.

The line is explained once more, by a replay that forbids nothing: a step is taken without the rule
that forbids it, the spec's node gets the values that the line shows, and a message says what the
line says. So later lines are compared with what the node has really done.
"""

from typing import Any

from ionian.language.values import rule_id
from ionian.model_check.traces.etcd.cluster import TYPES
from ionian.model_check.traces.etcd.explanations import ways
from ionian.model_check.traces.etcd.lines import Event, WireMessage
from ionian.model_check.traces.etcd.state import ROLES, Replay
from ionian.model_check.traces.reasons import rule_of
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Seq, Set, SpecError, Window
from ionian.spec.raft_family.etcd_raft.records import Config, Entry, Kind, Message, Node, Role

_KINDS = {name: kind for kind, name in TYPES.items()}
_ROLE_OF = {name: role for role, name in ROLES.items()}


def take_as_given(replay: Replay, event: Event) -> None:
    """Bring the spec to the state after an invalid line."""
    n, given = replay.cluster.nodes[event.node], _Permissive(replay, event)
    if event.name.startswith("Receive"):
        given.deliver(event.wire, "network")
    try:
        ways(given, event, n)[0]()
    except TraceMismatch:
        given.shows(event, n, "")
        if event.new_conf:
            given.set_members(n, event.new_conf, ())
        if event.name.startswith("Send"):
            given.deliver(event.wire, "queued")
    following = replay.following()
    if following is None or following.name != "Commit":
        # The node does not look for committed entries, so nothing waits for it.
        replay.run.assign("recount", n, False)


class _Permissive(Replay):
    """A replay that continues another one, and takes what a line shows as given."""

    def __init__(self, strict: Replay, event: Event) -> None:
        self.cluster, self.run, self.phases, self.sent = (
            strict.cluster,
            strict.run,
            strict.phases,
            strict.sent,
        )
        self.position, self.quiet = strict.position, True
        self._log = tuple(self.run.peek("log", self.cluster.nodes[event.node]))
        """The node's log before the line."""

    def take(self, action: str, *arguments: Any) -> None:
        """Take a step, if need be without the rules that forbid it.

        Raises TraceMismatch if it is still impossible.
        """
        context = self.run.protocol.context
        rules = context.without
        try:
            while not self.run.take(action, *arguments):
                rule = rule_id(rule_of(self.run.refusal(action, *arguments)))
                if not rule or rule in context.without:
                    raise TraceMismatch(action, "", "")
                context.without |= {rule}
        except SpecError:
            raise TraceMismatch(action, "", "") from None
        finally:
            context.without = rules

    def shows(self, event: Event, n: Node, action: str, **instead: Any) -> None:
        """Give the spec's node the values of the line. Those in `instead` are not the node's."""
        run = self.run
        if "state.term" not in instead and run.peek("term", n) != event.term:
            run.assign("term", n, Term(event.term))
        if "state.vote" not in instead:
            run.assign("vote", n, self.cluster.nodes.get(event.vote))
        if "state.commit" not in instead:
            run.assign("commit", n, Index(event.commit))
        if "log" not in instead:
            self._set_log(n, event.log)
        if "role" not in instead and run.peek("role", n) != _ROLE_OF[event.role]:
            if event.name.startswith("Become"):
                self._set_role(n, _ROLE_OF[event.role])
            run.assign("role", n, _ROLE_OF[event.role])
        if "conf" not in instead:
            self.set_members(n, *event.conf)

    def made(self, event: Event, mark: int, action: str) -> None:
        """Send the line's message in place of the spec's."""
        m, n = event.wire, self.cluster.nodes[event.node]
        self.deliver(m, "queued")
        if m.type == "MsgVoteResp" and not m.reject:
            self.run.assign("vote", n, self.cluster.nodes[m.target])

    def deliver(self, m: WireMessage, where: str) -> None:
        """Put a message into the spec's network, or into its sender's queue."""
        if m not in self.sent:
            self.sent[m] = [self._message(m)]
        self.run.add(where, self.sent[m][0])

    def _message(self, m: WireMessage) -> Message:
        """The spec's message for one that a line shows.

        Its entries are the sender's, as far as the sender has them.
        """
        source, kind = self.cluster.nodes[m.source], _KINDS[m.type]
        prev = 0 if kind == Kind.SNAPSHOT else m.index
        last = prev + m.entries
        log = self.run.peek("log", source)
        entries = (*log[prev:last], *(Entry(Term(m.term), None),) * (last - max(len(log), prev)))
        window = Window(Index, prev, entries) if m.entries else Window(Index, 0, ())
        return Message(
            kind,
            Term(m.term),
            source,
            self.cluster.nodes[m.target],
            Index(m.index),
            Term(m.log_term),
            window,
            Index(m.commit),
            m.reject,
            Index(m.hint),
        )

    def _set_log(self, n: Node, length: int) -> None:
        """Give a node's log a length.

        It grows by the entries that it had before the line, or by unknown ones.
        """
        log = self.run.peek("log", n)
        if length != len(log):
            longer = (*log, *self._log[len(log) :])[:length]
            unknown = (Entry(self.run.peek("term", n), None),) * (length - len(longer))
            self.run.assign("log", n, Seq(Index, 0, (*longer, *unknown)))

    def _set_role(self, n: Node, role: Role) -> None:
        run = self.run
        run.assign("role", n, Role.CANDIDATE if role == Role.LEADER else role)
        for name, value in (
            ("handling", None),
            ("asking", Set()),
            ("opening", False),
            ("recount", False),
        ):
            run.assign(name, n, value)
        if role == Role.LEADER:
            # A candidate wins when it has received a message.
            run.assign("handling", n, next(iter(run.peek("network")), None))
            self.take("become_leader", n)

    def set_members(self, n: Node, voters: tuple[int, ...], old_voters: tuple[int, ...]) -> None:
        """Give a node a configuration."""
        config: Config = self.run.peek("config", n)
        new, old = self.cluster.members(voters), self.cluster.members(old_voters)
        if (config.incoming, config.outgoing) != (new, old):
            self.run.assign(
                "config", n, Config(new, old, config.learners - new, config.learners_next)
            )
