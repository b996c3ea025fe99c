"""Checks the events of a Raft that is not Ionian's own, with the checker of traces.

Each event is a few lines of a trace: the state of the node after it, and the messages that it
returned. So one checker serves all other Rafts, whether they run in this process or wrote a file.
Here it sees the whole log after each event, not only its last entry.

**Correct Rafts differ.** One leader repeats what a follower already has, another sends an older
commit index; one follower commits later than it may. None of this can do harm. `any_raft.py` has a
step for each, and the model checker has verified that all properties of Raft hold with them.
"""

import re
from collections.abc import Mapping
from typing import ClassVar

from ionian.conformance.oracles.describe import describe_event
from ionian.conformance.oracles.safety import MONITORED, NodeFacts, Safety
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.own_raft.applied import APPLIED, Applied
from ionian.conformance.own_raft.host import Host
from ionian.conformance.own_raft.steps import FollowedNode
from ionian.conformance.own_raft.values import Moment
from ionian.errors import IonianError
from ionian.impl.host import events
from ionian.language.values.context import activate
from ionian.model_check.traces.ionian.checker import TraceChecker
from ionian.model_check.traces.reasons import Reason
from ionian.model_check.traces.verdict import TraceMismatch


class Checker:
    """An observer: call it with each event, right after the event."""

    trace_class: ClassVar[type[TraceChecker]] = TraceChecker

    def __init__(self, hosts: Mapping[int, Host]) -> None:
        self.hosts = hosts
        self.trace = self.trace_class(hosts[1].header)
        self.steps, self.run = self.trace.steps, self.trace.steps.run
        self.events = 0
        self.safety = Safety()
        self._nodes = {n: FollowedNode(self.trace, host.position) for n, host in hosts.items()}
        self._applied = Applied()
        self._sees_applied = True
        for n in hosts:
            self._follow(events.Restart(n))

    def __call__(self, event: events.Event) -> None:
        """Check the state after an event. RefinementViolation if it breaks a rule of Raft."""
        activate(self.run.protocol.context)  # another cluster may have run since the last event
        self.events += 1
        if not isinstance(event, events.Crash):
            self._follow(event)

    def covered(self) -> tuple[str, ...]:
        """The safety monitor has seen the run, and so may the check of applied commands."""
        return (MONITORED, APPLIED) if self._sees_applied else (MONITORED,)

    def _follow(self, event: events.Event) -> None:
        host, node = self.hosts[event.host], self._nodes[event.host]
        now, node.number = host.moment(), self.events
        try:
            if isinstance(event, events.Restart):
                node.start(now)
            else:
                _refuse_compaction(host.name, node.last, now)
                received = event.message.shown if isinstance(event, events.Deliver) else None
                node.follow(now, received, host.parts())
        except TraceMismatch as mismatch:
            # A trace says what is on the disk. Here, only the node's attributes were seen.
            why = mismatch.why.replace("its disk held", "before the crash it had")
            delivered = [event.message] if isinstance(event, events.Deliver) else []
            if guess := next((m.guess for m in (*delivered, *now.sent) if m.guess), ""):
                why += f". {guess}"
            reason = Reason(re.sub(r"\bline\b", "event", why), mismatch.rule)
            state = ", ".join(" ".join(pair) for pair in self.steps.describe(host.position))
            changes = [f"{host.name} before: {state}"]
            raise RefinementViolation(
                self.events, describe_event(event), changes, reason=reason
            ) from None
        self._monitor(event, host.name, now)
        self._check_applied(event, host, now)

    def _monitor(self, event: events.Event, name: str, now: Moment) -> None:
        shown, known = now.shown, self.safety.commit_index(name)
        leads = shown.role == "leader"
        facts = NodeFacts(shown.term, leads, len(now.log), shown.last_log_term, shown.commit_index)
        self.safety.see_state(name, facts)
        if known < shown.commit_index:
            self.safety.see_committed(name, known + 1, now.log[known : shown.commit_index])
        if self.safety.is_broken:
            raise self.safety.violation(self.events, event)

    def _check_applied(self, event: events.Event, host: Host, now: Moment) -> None:
        if isinstance(event, events.Propose):
            self._applied.proposed.add(event.command.decode())
        self._applied.see_committed(now.log, now.shown.commit_index)
        applied = host.reader.applied()
        if applied is None:
            self._sees_applied = False
        elif reason := self._applied.fault(host.name, applied, now.log):
            raise RefinementViolation(self.events, describe_event(event), reason=reason)


def _refuse_compaction(name: str, before: Moment, now: Moment) -> None:
    """Raise IonianError if a log has lost committed entries at its beginning."""
    if now.log is before.log or not before.log or now.log[:1] == before.log[:1]:
        return
    if now.log:
        is_compacted = now.log[0] in before.log[1 : now.shown.commit_index + 1]
    else:
        is_compacted = before.shown.commit_index < len(before.log) <= now.shown.commit_index
    if is_compacted:
        fix = "switch compaction off, so that the log begins at index 1"
        found = f"{name} seems to have compacted its log"
        raise IonianError(f"{found}, but snapshots cannot be checked; {fix}")
