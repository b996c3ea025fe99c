"""Tells the safety monitor what the lines of etcd's Raft library say.

A line shows the length of a log, but no term of an entry. A node reveals its log when it asks for
votes, and when it acknowledges all of it to a leader. A restart hides the log again.
"""

from collections.abc import Iterable

from ionian.model_check.traces.etcd.lines import Event
from ionian.model_check.traces.monitor.logs import Prefix
from ionian.model_check.traces.monitor.rules import Claim, Monitor, MonitorReport


def monitor_events(events: Iterable[Event]) -> MonitorReport:
    """What the monitor finds in a trace."""
    monitor = Monitor()
    logs: dict[int, Prefix | None] = {}
    terms: dict[int, int] = {}
    last_shown: dict[int, object] = {}
    begins_late = False
    for event in events:
        name = f"node {event.node}"
        begins_late |= event.node not in terms and event.log > 0
        # A restart may find a snapshot on the disk, but not the term in which it came.
        terms[event.node] = max(terms.get(event.node, 0), event.term)
        if event.name == "ApplyConfChange":
            continue  # the node may be in the middle of a start or of a snapshot
        log = logs[event.node] = _log_after(event, logs.get(event.node))
        log_term = None if log is None else log.term
        _read_message(monitor, event)
        shown = event.role, event.term, event.commit, event.log, log_term
        if last_shown.get(event.node) == shown and event.name != "BecomeLeader":
            continue
        last_shown[event.node] = shown
        if event.role == "StateLeader":
            monitor.leads(Claim(event.line, name, event.term, event.log, log_term))
            logs[event.node] = Prefix(event.log, event.term)
        if event.name == "BecomeLeader":
            monitor.logs.note_entry(event.log + 1, event.term)
        if event.term > 0:
            log_term = log_term if event.commit <= event.log else None
            monitor.commits(Claim(event.line, name, terms[event.node], event.commit, log_term))
    before = ["the run before the first lines"] if begins_late else []
    return monitor.report(*before, "commands", "the entries that a restart finds")


def _log_after(event: Event, before: Prefix | None) -> Prefix | None:
    """The node's log at a line; None if only its length is known."""
    m = event.message
    if event.name == "InitState":
        return None
    if event.role == "StateLeader" and event.name != "BecomeLeader":
        return Prefix(event.log, event.term)
    if m is not None and event.name.startswith("Send") and m.index == event.log:
        if m.type == "MsgVote":
            return Prefix(m.index, m.log_term)
        if m.type == "MsgAppResp" and not m.reject:
            return Prefix(m.index, m.term)
    return before if before is not None and before.length == event.log else None


def _read_message(monitor: Monitor, event: Event) -> None:
    m = event.message
    if m is None or not event.name.endswith("Request"):
        return
    claim = Claim(event.line, f"node {m.source}", m.term, m.index, m.log_term)
    if m.type != "MsgVote":
        monitor.is_elected(claim)
    if m.type in ("MsgVote", "MsgApp"):
        monitor.logs.note_entry(m.index, m.log_term)
    if m.type == "MsgApp":
        monitor.holds(claim)
