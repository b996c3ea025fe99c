"""Replays a run, and records what the code under test does in each event."""

from collections import Counter
from collections.abc import Callable, Collection
from functools import partial
from typing import Any, NamedTuple

from ionian.conformance.counterexamples.line_trace import Execution, Line, LineTrace
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.replay import Play
from ionian.impl.host import Host, events

_MAX_CALLS = 2_000
"""Only this many of the last calls are traced. A run that could not be shortened may be huge."""


class TracedEvent(NamedTuple):
    """An event, with its number as the checker counts."""

    event: events.Event
    number: int
    execution: Execution

    @property
    def handler(self) -> Line | None:
        """The function that the host has called, or to which that has passed the message."""
        ran = self.execution
        passed = [call for call in ran.receivers if call.caller and call.caller.caller is None]
        if passed:
            # Of several, such as a learner and a proposer, take the one that made the change.
            line = ran.change
            while line and line.caller and line.caller.caller:
                line = line.caller
            changing = [call for call in passed if line and call.function == line.function]
            return (changing or passed)[-1]
        # A host also calls small accessors, before and after the function that does the work.
        work = Counter(line.function for line in ran.lines if line.caller is None)
        entries = [call for call in ran.receivers or ran.calls if call.caller is None]
        return max(entries, key=lambda call: work[call.function], default=None)


class TracedReplay:
    """One replay, up to its error.

    Args:
        play: The run.
        files: The code under test.
        watch: Reads a value from a host. Each execution has the line that last changed it.
    """

    def __init__(
        self, play: Play, files: Collection[str], watch: Callable[[Any], object] = lambda _: None
    ) -> None:
        self.trace, self._watch = LineTrace(files), watch
        self.events: list[TracedEvent] = []
        self.error: Exception | None = None
        with limits_restored():
            try:
                self.cluster = play.cluster()
                self.cluster.call(play.moves[:-_MAX_CALLS])
                for host in self.cluster.hosts.values():
                    vars(host)["handle"] = partial(self._handle, host)
                self.cluster.call(play.moves[-_MAX_CALLS:])
            except Exception as error:
                self.error = error

    def of_failing_node(self) -> list[TracedEvent]:
        """Its events since it started. The last one has failed, though that may show only later."""
        number = getattr(self.error, "number", None)
        earlier = [each for each in self.events if number is None or each.number <= number]
        own = [each for each in earlier if each.event.host == earlier[-1].event.host]
        starts = [at for at, each in enumerate(own) if isinstance(each.event, events.Restart)]
        return own[max(starts, default=0) :]

    def _handle(self, host: Host, event: events.Event) -> list[Any]:
        number = getattr(self.cluster.checker, "events", 0) + 1
        message = event.message if isinstance(event, events.Deliver) else None
        # The checker calls the node too, so it gets the event after the recording.
        observer, host.observer = host.observer, None
        try:
            with self.trace.recording(partial(self._watch, host), message) as execution:
                self.events.append(TracedEvent(event, number, execution))
                sent = type(host).handle(host, event)
        finally:
            host.observer = observer
        if observer is not None:
            observer(event)
        return sent


def behind_output(own: list[TracedEvent]) -> list[TracedEvent]:
    """The last event of a node. For a write, also the events whose effects its Ready holds."""
    if not isinstance(own[-1].event, events.BeginWrite | events.FinishWrite | events.Crash):
        return own[-1:]
    begun = [at for at, each in enumerate(own) if isinstance(each.event, events.BeginWrite)]
    *_, previous, last = -1, -1, *begun
    return [*own[:-1][previous + 1 : last + 1], own[-1]]
