"""Checks the events of a Raft that is not Ionian's own, with the checker of traces.

Each event is a few lines of a trace: the state of the node after it, and the messages that it
returned. So there is one judge for other people's Rafts, whether they run in this process or wrote
a file. Here it sees the whole log after each event, not only its last entry.

**Correct Rafts differ.** One leader repeats what a follower already has, another sends an older
commit index; one follower commits later than it may. None of this can do harm. `spec/any_raft.py`
has a step for each, and the explorer has checked that all properties of Raft hold with them.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from conformance.judging.describe import describe_event, describe_message
from conformance.judging.safety import MONITORED, NodeFacts, Safety
from conformance.judging.violation import RefinementViolation
from conformance.own_raft.host import Host, Sent
from impl.host import events
from model_check.traces.ionian.checker import TraceChecker
from model_check.traces.ionian.lines import Line, Shown, ShownEntry
from model_check.traces.ionian.reasons import APPENDS
from model_check.traces.raft_rules import COMMIT_RISES, LOG_FROM_LEADER
from model_check.traces.reasons import Reason, commit_falls
from model_check.traces.verdict import TraceMismatch
from spec.replicated_log import Entry


class Checker:
    """An observer: call it with each event, right after the event."""

    def __init__(self, hosts: Mapping[int, Host]) -> None:
        self.hosts = hosts
        self.trace = TraceChecker(hosts[1].header)
        self.steps, self.run = self.trace.steps, self.trace.steps.run
        self.events = 0
        self.safety = Safety()
        self._logs: dict[int, list[ShownEntry]] = {n: [] for n in hosts}
        """The nodes' logs after their last events."""
        self._entries: dict[int, list[Entry]] = {n: [] for n in hosts}
        """The same logs in the words of the spec."""
        self._commits = dict.fromkeys(hosts, 0)
        """The nodes' commit indices after their last events. A node may know less than the spec."""
        for n in hosts:
            self._follow(events.Restart(n))

    def __call__(self, event: events.Event) -> None:
        """Check the state after an event. RefinementViolation if it breaks a rule of Raft."""
        self.events += 1
        if not isinstance(event, events.Crash):
            self._follow(event)

    def covered(self) -> tuple[str, ...]:
        """The safety monitor has seen the run."""
        return (MONITORED,)

    def _follow(self, event: events.Event) -> None:
        host, mark = self.hosts[event.host], self.run.mark()
        log = host.log()
        if log == self._logs[event.host]:
            log = self._logs[event.host]
        shown = host.state(log)
        leaves = [m for m in host.sent if _is_of_a_former_leader(m, shown)]
        try:
            # A leader that steps down may have sent AppendEntries before.
            self._send(host, leaves)
            self._take(event, host, shown, log)
            self._send(host, [m for m in host.sent if m not in leaves])
        except TraceMismatch as mismatch:
            self.run.back(mark)
            state = ", ".join(
                f"{name} {value}" for name, value in self.steps.describe(host.position)
            )
            # A trace says what is on the disk. Here, only the node's attributes were seen.
            why = mismatch.why.replace("its disk held", "before the crash it had")
            reason = Reason(re.sub(r"\bline\b", "event", why), mismatch.rule)
            changes = [f"{host.name} before: {state}"]
            raise RefinementViolation(
                self.events, describe_event(event), changes, reason=reason
            ) from None
        self._logs[event.host], self._commits[event.host] = log, shown.commit_index
        known = self.safety.commit_index(host.name)
        self.safety.see_state(
            host.name,
            NodeFacts(
                shown.term,
                shown.role == "leader",
                len(log),
                shown.last_log_term,
                shown.commit_index,
            ),
        )
        if known < shown.commit_index:
            self.safety.see_committed(host.name, known + 1, log[known : shown.commit_index])
        if self.safety.is_broken:
            raise self.safety.violation(self.events, event)

    # --- The state of a node

    def _take(self, event: events.Event, host: Host, shown: Shown, log: list[ShownEntry]) -> None:
        """Take the steps to the state of a node, and compare its whole log."""
        before, known = self._logs[event.host], self._commits[event.host]
        received = event.message.shown if isinstance(event, events.Deliver) else None
        kind = (
            "start"
            if isinstance(event, events.Restart)
            else "step"
            if received is None
            else "receive"
        )
        if shown.commit_index < known and kind != "start":
            raise TraceMismatch(
                "", "", commit_falls(host.name, known, shown.commit_index).why, rule=COMMIT_RISES
            )
        if kind == "start":
            # Each event is atomic, so the disk holds nothing that the checker has not seen.
            self.trace.unlogged[host.position].clear()
            # In the spec, only a snapshot tells a node after a crash what is committed.
            covered = (
                max(
                    shown.commit_index,
                    self.run.peek("snapshot_index", self.steps.nodes[host.position]),
                )
                if shown.commit_index
                else 0
            )
            shown = shown._replace(commit_index=covered, snapshot_index=covered or None)
        entries = tuple(log[len(before) :]) if shown.role == "leader" else ()
        self.trace.take(
            Line(self.events, self.events, kind, host.position, shown, received, entries)
        )
        if log is not before:
            self._entries[event.host] = list(map(self.steps.entry, log))
        wanted = self.run.peek("log", self.steps.nodes[host.position])
        if self._entries[event.host] != wanted:
            index = next(
                i
                for i, (a, b) in enumerate(zip(self._entries[event.host], wanted, strict=True))
                if a != b
            )
            why = (
                f"{host.name}'s entry {index + 1} must be {self.steps.shown_entry(wanted[index])}, "
                f"not {log[index]}"
            )
            raise TraceMismatch("", "", why, rule=LOG_FROM_LEADER)

    def _send(self, host: Host, sent: list[Sent]) -> None:
        """Check messages that the node returned. No event shows them, so the reason does."""
        for m in sent:
            if m.shown is None:
                continue
            line = Line(self.events, self.events, "send", host.position, None, m.shown, ())
            try:
                self.trace.take(line)
            except TraceMismatch as mismatch:
                why = f"{mismatch.why}. The message is {describe_message(m)} to n{m.receiver}"
                raise TraceMismatch("", "", why, rule=mismatch.rule) from None


def _is_of_a_former_leader(m: Sent, sender: Shown) -> bool:
    if m.shown is None or m.shown.kind not in APPENDS:
        return False
    return (sender.role, sender.term) != ("leader", m.shown.term)
