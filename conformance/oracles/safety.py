"""Passes each state of a Raft's nodes to the safety monitor (`model_check/traces/monitor`).

The monitor sees a node's memory right after each event. It is independent of the spec and the disk.
"""

from collections.abc import Hashable, Iterable
from typing import NamedTuple

from ionian.conformance.oracles.describe import describe_event
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.impl.host.events import Event
from ionian.model_check.traces.monitor.logs import Prefix
from ionian.model_check.traces.monitor.rules import Claim, Monitor
from ionian.model_check.traces.reasons import Reason

MONITORED = "monitored runs"
"""Counted in `Outcome.covered`."""
NOT_SEEN = ("messages", "the commands in snapshots")


class NodeFacts(NamedTuple):
    """What the monitor reads of a node."""

    term: int = 0
    leads: bool = False
    last_index: int = 0
    last_term: int = 0
    commit_index: int = 0


_NEW = NodeFacts()


class Safety:
    """The monitor of one run. `states` counts the states that it has seen."""

    def __init__(self) -> None:
        self._monitor = Monitor(names_lines=False)
        self._facts: dict[str, NodeFacts] = {}
        self.states = 0

    @property
    def is_broken(self) -> bool:
        """Whether the states so far break a rule."""
        return bool(self._monitor.findings)

    def commit_index(self, name: str) -> int:
        """The commit index that a node last showed."""
        return self._facts.get(name, _NEW).commit_index

    def see_state(self, name: str, now: NodeFacts) -> None:
        """Read the state of a node after an event."""
        monitor, before = self._monitor, self._facts.get(name, _NEW)
        if now == before:
            return
        self._facts[name] = now
        self.states += 1
        if now.term < before.term:
            monitor.loses_term(name, before.term)
        if now.leads and now.last_term != before.last_term:
            monitor.logs.note_prefix(now.last_term, Prefix(before.last_index, before.last_term))
            monitor.logs.note_entry(before.last_index + 1, now.last_term)
        if now.leads:
            monitor.leads(Claim(self.states, name, now.term, now.last_index, now.last_term))
        log_term = now.last_term if now.commit_index <= now.last_index else None
        term = max(now.term, before.term)
        monitor.commits(Claim(self.states, name, term, now.commit_index, log_term))

    def see_committed(self, name: str, first: int, entries: Iterable[tuple[int, Hashable]]) -> None:
        """Read the terms and commands of the entries that a node has just committed."""
        monitor, own_term = self._monitor, self._facts[name].term
        ends = {}
        for index, (term, command) in enumerate(entries, first):
            monitor.shows_command(self.states, name, Prefix(index, term), command)
            monitor.logs.note_entry(index, term)
            ends[term] = index
        for term, index in ends.items():
            monitor.commits(Claim(self.states, name, own_term, index, term))
        monitor.check_commands()

    @property
    def reason(self) -> Reason:
        """The first broken rule."""
        finding = next(iter(self._monitor.findings.values()))
        return Reason(finding.why, finding.rule)

    def violation(self, number: int, event: Event) -> RefinementViolation:
        """The first broken rule, attributed to an event."""
        return RefinementViolation(number, describe_event(event), reason=self.reason)
