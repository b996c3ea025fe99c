"""Gives the recorded events of a run to the new code, without the checker."""

from __future__ import annotations

from ionian.conformance.refactor_check.differential.behaviour import Behaviour
from ionian.conformance.refactor_check.recordings.checksums import HostChecksums
from ionian.conformance.refactor_check.recordings.recorded_run import Call, Limit, Marks, Script
from ionian.conformance.scenarios.cluster import hurried
from ionian.conformance.scenarios.limits import limits_restored, set_limit
from ionian.conformance.scenarios.replay import Play
from ionian.conformance.scenarios.runs import Runs
from ionian.conformance.scenarios.worst_case_caller import snapshot_hidden
from ionian.impl.host.events import Deliver, Event
from ionian.impl.raft import MemoryStorage


class Replay:
    """One replay. If `behaviour.is_paired`, the old code gets the events, too."""

    def __init__(
        self, script: Script, runs: Runs, behaviour: Behaviour, modules: tuple[str, ...]
    ) -> None:
        self._script, self._behaviour, self._package = script, behaviour, runs.cluster.package()
        play = Play(runs.cluster, script.nodes, script.seed, script.settings)
        with hurried():
            cluster = play.cluster()
        self._hosts = dict(cluster.hosts)
        for probes in behaviour.probes:
            probes.begin_run(has_features=bool(cluster.optional_events()))
        for host in self._hosts.values():
            self._observer, host.observer = host.observer, None
        self._states = HostChecksums(self._hosts, modules)
        self._is_alike = self._states.first == script.first
        self._pairs = behaviour.pair(self._hosts, play, self._end)
        self._sent: list[object] = []

    def _end(self, _: object) -> None:
        self._is_alike = False

    @limits_restored()
    def is_alike(self, changed: Marks) -> bool:
        """Whether each event that has entered a changed function leaves the same host again."""
        self._changed = changed
        for call in self._script.calls:
            if not self._is_alike:
                return False
            if isinstance(call, Limit):
                with self._behaviour.unprobed():
                    set_limit(self._package, *call)
                    self._pairs.limit(*call)
            elif call.hides_snapshot:
                with snapshot_hidden(MemoryStorage), self._pairs.without_snapshot():
                    self._make(call)
            else:
                self._make(call)
        return self._is_alike and self._states.of_all(self._sent) == self._script.last

    def _make(self, call: Call) -> None:
        event = call.kind(*call.arguments)
        event.now = call.now
        if type(event) is Deliver:
            if type(event.message) is int:
                event.message = self._sent[event.message]
            else:
                self._pairs.offer(event.message)
        self._checksum = call.checksum if call.entered & self._changed else None
        try:
            self._pairs.follow(event, self._handle)
        except Exception:
            self._is_alike &= call.raises

    def _handle(self, event: Event) -> None:
        if self._checksum is not None:
            self._states.before(event)
        try:
            self._sent += self._hosts[event.host].handle(event)
        except Exception as error:
            self._compare(event, error)
            raise
        self._compare(event, None)
        if self._observer is not None:
            self._observer(event)

    def _compare(self, event: Event, error: Exception | None) -> None:
        if self._checksum is not None:
            self._is_alike = False  # also if the host has no checksum now
            self._is_alike = self._states.after(event, error) == self._checksum
