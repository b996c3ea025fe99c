"""Executes the plain command's runs on both versions, and shrinks a run in which they differ."""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, fields, replace
from functools import partial
from typing import Any, ClassVar

from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.counterexamples.traced_replay import TracedEvent, TracedReplay
from ionian.conformance.oracles.describe import describe_event
from ionian.conformance.refactor_check.coverage.extent import Extent
from ionian.conformance.refactor_check.coverage.probes import Probes
from ionian.conformance.refactor_check.differential.fields import FieldDifference, SharedFields
from ionian.conformance.refactor_check.differential.paired_hosts import (
    Difference,
    Obstacle,
    OldCode,
    PairedHosts,
)
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.log_driver import LogDriver
from ionian.conformance.scenarios.outcome import Failure, Outcome
from ionian.conformance.scenarios.replay import Play
from ionian.conformance.scenarios.runs import Runs
from ionian.impl.host import Host
from ionian.impl.host.events import Event
from ionian.impl.raft.messages import Message

SHRINK_SPEEDUP = 8
"""The search for a shorter run gets only a part of its usual events."""
_CANDIDATES = 5
"""Several differing runs are kept, because a scripted one may not be repeatable."""


@dataclass(frozen=True)
class Example:
    """A run that ends with a difference."""

    difference: Difference
    play: Play
    length: int
    """The number of its events when it was found."""
    is_repeatable: bool = False


@dataclass
class Behaviour:
    """The comparison of the old and the new code, so far."""

    old: OldCode
    probes: Sequence[Probes] = ()
    differing: int = 0
    """The number of runs with a difference."""
    obstacles: Counter[str] = field(default_factory=Counter)
    """The number of runs that were not compared to their end, for each reason."""
    extent: Extent = field(default_factory=Extent)
    examples: list[Example] = field(default_factory=list)
    """The shortest first."""
    is_paired: bool = True
    shared_fields: SharedFields | None = field(default=None, kw_only=True)
    """None unless the fields of the nodes are compared, too."""
    differing_fields: dict[str, FieldDifference] = field(default_factory=dict, kw_only=True)
    """The first difference of each field, the earliest one first."""

    def pair(
        self, hosts: Mapping[int, Host], play: Play, end: Callable[[Difference | Obstacle], None]
    ) -> PairedHosts:
        """Pair the hosts of a new run with hosts of the old code."""
        # Only the new node gets the tracer, whose reads may fill a cache.
        has_fields = self.shared_fields is not None and not play.settings.get("traced")
        compare_nodes = self._compare_nodes if has_fields else None
        return PairedHosts(self.old, hosts if self.is_paired else {}, play, end, compare_nodes)

    def _compare_nodes(self, old: object, new: object, event: Event) -> None:
        assert self.shared_fields is not None, "`pair` has checked that"
        call = partial(describe_event, event, short=True)
        self.add_fields(self.shared_fields.differences(old, new, self.differing_fields, call))

    def add_fields(self, differences: Iterable[FieldDifference]) -> None:
        """Keep the first difference of each field."""
        for each in differences:
            self.differing_fields.setdefault(each.field, each)

    @contextmanager
    def probed(self) -> Iterator[None]:
        """A context in which the code has its probes."""
        try:
            for probes in self.probes:
                probes.insert()
            yield
        finally:
            for probes in self.probes:
                probes.remove()

    @contextmanager
    def unprobed(self) -> Iterator[None]:
        """A number within a function can be made small only in the function's own code."""
        for probes in self.probes:
            probes.remove()
        yield
        for probes in self.probes:
            probes.insert()

    def watching(self, runs: Runs) -> Runs:
        """The same runs, executed on both versions."""
        given = {part.name: getattr(runs, part.name) for part in fields(runs)}
        given["cluster"] = _paired(runs.cluster, self)
        if runs.log_driver is not None:
            given["log_driver"] = _paired(runs.log_driver, self)
        return _WatchedRuns(**given, behaviour=self)

    def shorten_example(self, runs: Runs) -> None:
        """Replace the examples by one short run. Ctrl-C ends the search early."""
        make = self._until_difference(runs.cluster)
        for example in self.examples:
            play = replace(example.play, make=make)
            error, _ = play.replay()
            if isinstance(error, _Differs):
                found = shorten(Failure(error, play, example.length), runs, SHRINK_SPEEDUP)
                assert isinstance(found.error, _Differs), "the shorter run fails in the same way"
                self.examples = [Example(found.error.difference, found.play, example.length, True)]
                return

    def up_to_difference(self, play: Play, files: Collection[str]) -> list[TracedEvent]:
        """The events of the first node whose output differs in a run; none if no output does."""
        replay = TracedReplay(replace(play, make=self._until_difference(play.make)), files)
        return replay.of_failing_node() if isinstance(replay.error, _Differs) else []

    def _until_difference(self, plain: type[ScriptedCluster]) -> type[ScriptedCluster]:
        make = _paired(plain, _Search(self.old))
        make.hurried = True  # the comparison needs no checker
        return make

    def end_run(self, play: Callable[[], Play], reason: Difference | Obstacle) -> None:
        """A run cannot be compared any further."""
        if isinstance(reason, Obstacle):
            self.obstacles[reason.reason] += 1
            return
        self.differing += 1
        found = play()
        self.add_examples([Example(reason, found, len(found.moves))])

    def add_examples(self, examples: Sequence[Example]) -> None:
        """Keep the shortest ones."""
        self.examples += examples
        self.examples.sort(key=lambda example: example.length)
        del self.examples[_CANDIDATES:]


@dataclass
class _Differs(Exception):
    """A difference, as the failure that the search for a shorter run needs."""

    difference: Difference


class _Search(Behaviour):
    """It counts nothing, and a difference ends its run."""

    def end_run(self, play: Callable[[], Play], reason: Difference | Obstacle) -> None:
        if isinstance(reason, Difference):
            raise _Differs(reason)


class _Paired(ScriptedCluster):
    behaviour: ClassVar[Behaviour]
    plain: ClassVar[type[ScriptedCluster]]

    def __init__(self, nodes: int = 3, seed: int = 0, **settings: Any) -> None:
        self._enter: Callable[[Event], None] = super()._handle
        self._start_index: int = settings.get("start_index", 0)
        super().__init__(nodes, seed, **settings)
        for probes in self.behaviour.probes:
            probes.begin_run(has_features=bool(self.optional_events()))
        end = partial(self.behaviour.end_run, self.play)
        # A driver calls the log directly, which the old host would miss. It only needs the probes.
        hosts = {} if isinstance(self, LogDriver) else self.hosts
        self._pairs = self.behaviour.pair(hosts, self.play(), end)

    def _handle(self, event: Event) -> None:
        self._pairs.follow(event, self._enter)
        self.behaviour.extent.note(self.hosts, event, self._start_index)

    def configure(self, n: int, option: str, value: object) -> None:
        super().configure(n, option, value)
        self._pairs.configure(n, option, value)

    def limit(self, name: str, value: int) -> None:
        with self.behaviour.unprobed():
            super().limit(name, value)
            self._pairs.limit(name, value)


def _paired_raft() -> type[_Paired]:
    from ionian.conformance.raft import RaftCluster  # noqa: PLC0415  # no other core needs it

    class PairedRaft(_Paired, RaftCluster):
        def begin_without_snapshot(self, n: int) -> None:
            with self._pairs.without_snapshot():
                super().begin_without_snapshot(n)

        def _load_state(self, n: int) -> None:
            super()._load_state(n)
            self._pairs.repeat(n, self._saved_states[n].load_into)

        def _send_offer(self, message: Message) -> None:
            self._pairs.offer(message)
            super()._send_offer(message)

    return PairedRaft


def _paired(plain: type[ScriptedCluster], behaviour: Behaviour) -> type[ScriptedCluster]:
    is_raft_cluster = plain.protocol == "raft" and not issubclass(plain, LogDriver)
    bases = (_paired_raft(),) if is_raft_cluster else (_Paired, plain)
    # A run that is printed as Python imports its class from that module's package.
    names = {"behaviour": behaviour, "plain": plain, "__module__": plain.__module__}
    return type(plain.__name__, bases, names)


@dataclass(frozen=True, kw_only=True)
class _WatchedRuns(Runs):
    behaviour: Behaviour

    def make(self, planned: Callable[[], Outcome]) -> Outcome:
        """A failing run is returned without old hosts and probes, so that it shrinks as usual."""
        with self.behaviour.probed():
            outcome = super().make(planned)
        if outcome.failure is None:
            return outcome
        paired = outcome.failure.play.make
        assert issubclass(paired, _Paired), "`watching` has replaced each class"
        play = replace(outcome.failure.play, make=paired.plain)
        return replace(outcome, failure=replace(outcome.failure, play=play))
