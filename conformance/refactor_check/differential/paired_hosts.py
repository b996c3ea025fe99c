"""Pairs each host of a run with one that runs the old code, and passes each event to both."""

from collections.abc import Callable, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import product
from typing import Any

from ionian.conformance.oracles.describe import describe_event
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.refactor_check.differential.loading import Copy
from ionian.conformance.refactor_check.differential.outputs import (
    OutputDiff,
    Outputs,
    contrast,
    fields_of,
    outputs_of,
)
from ionian.conformance.refactor_check.source_diff.renames import Renames
from ionian.conformance.scenarios.cluster import create_hosts
from ionian.conformance.scenarios.extras.short_reads import shorten_reads
from ionian.conformance.scenarios.limits import numbers_of_limits, prepare_limits, set_limit
from ionian.conformance.scenarios.random_runs.quorums import Weighted
from ionian.conformance.scenarios.replay import Play
from ionian.conformance.scenarios.worst_case_caller import Advance, relaxed, snapshot_hidden
from ionian.folders import path_of
from ionian.impl.host import events
from ionian.impl.host.events import BeginWrite, Deliver, Event, FinishWrite, Resume, Tick
from ionian.impl.host.host import Host
from ionian.impl.options import options_of
from ionian.impl.simulation.cluster import CONFIGS


@dataclass(frozen=True)
class Difference:
    """The first event of a run after which the outputs differ."""

    event: str
    contrast: OutputDiff


@dataclass(frozen=True)
class Obstacle:
    """Why the old code cannot get the same events as the new one."""

    reason: str


class OldCode:
    """The implementation at a revision. Raises whatever its import raises."""

    def __init__(self, copy: Copy, package: str, renames: Renames) -> None:
        self.new_name, self.old_name = renames, renames.undone()
        self._copy = copy
        self.package = copy.module(package)
        theirs = vars(copy.module("ionian.impl.host.events"))
        self.events: dict[type, Callable[..., Event]] = {
            kind: theirs[self.old_name(name)]
            for name, kind in vars(events).items()
            if isinstance(kind, type) and self.old_name(name) in theirs
        }
        """The old class for each kind of event."""
        self.events[Advance] = Advance
        simulation = copy.module("ionian.impl.simulation.cluster")
        self._simulated = getattr(simulation, "SimulatedCluster", None) or simulation.Cluster
        self._paxos = copy.module("ionian.impl.paxos")
        self._new_package = package

    def prepare(self) -> None:
        """Read the source now, so that no worker has to."""
        prepare_limits(self.package.__name__)

    @cached_property
    def limits(self) -> dict[str, str]:
        """For each name of a new limit: that of the old one, if both can be made small alike."""
        olds, news = numbers_of_limits(self.package.__name__), numbers_of_limits(self._new_package)
        shared = {name for old in olds for name in old.constants}
        shared &= {self.old_name(name) for new in news for name in new.constants}
        found: dict[str, str] = {}
        for new, old in product(news, olds):
            # Equal numbers become small together, so the same constants must be equal in both.
            names = shared.intersection(map(self.old_name, new.constants))
            if names == shared.intersection(old.constants) and (names or new.value == old.value):
                found |= dict.fromkeys([*new.constants, str(new.value)], old.name)
        return found

    def rebuilt(self, value: object) -> object:
        """A value with the old classes in place of the new ones."""
        if isinstance(value, list):
            return value[:]
        kind: type = type(value)
        if not path_of(kind.__module__).startswith("impl"):
            return value
        make = getattr(self._copy.module(kind.__module__), self.old_name(kind.__name__))
        parts = {self.old_name(name): self.rebuilt(part) for name, part in fields_of(value).items()}
        return make(**parts)

    def hosts(self, play: Play, ids: tuple[int, ...]) -> Mapping[int, Host]:
        """The hosts for a run, with the same settings and the same random numbers."""
        settings = {self.old_name(name): value for name, value in play.settings.items()}
        # A new option that has its default should change nothing, so such a run is compared.
        for name, option in options_of(CONFIGS[play.make.protocol]).items():
            is_new = self.old_name(name) not in self.package.Config.__dataclass_fields__
            if is_new and settings.get(name) == option.default:
                settings.pop(name, None)
        if isinstance(quorums := settings.get("quorums"), Weighted):
            settings["quorums"] = quorums.made_by(self._paxos)
        # A tracer, logging and a codec must change no output. The events have the commands.
        for name in ("traced", "logged", "encoded", "commands", "reserved", "extra_calls"):
            settings.pop(name, None)
        is_lax = settings.pop("lax", False)
        short_reads = settings.pop("short_reads", 0)
        with_ids = type("WithIds", (self._simulated,), {"ids": ids})
        protocol = play.make.protocol
        found = create_hosts(with_ids, self.package, protocol, len(ids), play.seed, settings)
        hosts = relaxed(found, play.seed) if is_lax else found
        for host in hosts.values() if short_reads else ():
            shorten_reads(host, short_reads)
        return hosts


class PairedHosts:
    """The old and the new hosts of one run.

    Args:
        old: The old code.
        hosts: The hosts with the new code, before their first event. Without any, there is
            nothing to compare.
        play: The settings and the seed of the run.
        end: Called once, if the run cannot be compared any further.
        compare_nodes: Gets the old and the new node after each event with equal outputs.
    """

    def __init__(
        self,
        old: OldCode,
        hosts: Mapping[int, Host],
        play: Play,
        end: Callable[[Difference | Obstacle], None],
        compare_nodes: Callable[[object, object, Event], None] | None = None,
    ) -> None:
        self._old, self._hosts, self._on_end = old, hosts, end
        self._compare_nodes = compare_nodes
        self._old_hosts: Mapping[int, Host] = {}
        self._messages: dict[int, tuple[object, object]] = {}
        """Each message with its old counterpart, by its id. The entry keeps that id in use."""
        self._new_limit = ""
        try:
            self._old_hosts = old.hosts(play, tuple(hosts)) if hosts else {}
        except Exception as error:
            end(Obstacle(f"the old code does not start: {type(error).__name__}: {error}"))

    def limit(self, name: str, value: int) -> None:
        """Make a limit of the old code as small as that of the new code."""
        if not self._old_hosts:
            return
        if old_name := self._old.limits.get(name):
            set_limit(self._old.package.__name__, old_name, value)
        else:
            self._new_limit = name

    def configure(self, n: int, option: str, value: object) -> None:
        """Give an old host that is down the same option as the new one."""
        if self._old_hosts and (host := self._old_hosts[n]).node is None:
            try:
                host.config = replace(host.config, **{self._old.old_name(option): value})
            except TypeError:
                self._end(Obstacle(f"the old code lacks the option {option}"))

    def repeat(self, n: int, change: Callable[[Any], None]) -> None:
        """Make a change that is no event at an old host, too."""
        if self._old_hosts:
            change(self._old_hosts[n])

    def without_snapshot(self) -> AbstractContextManager[object]:
        """The old storages cannot provide a snapshot for a while."""
        return snapshot_hidden(self._old.package.MemoryStorage)

    def offer(self, message: object) -> None:
        """The run has made a message for the new code. Make the same for the old code."""
        if not self._old_hosts:
            return
        try:
            self._messages[id(message)] = message, self._old.rebuilt(message)
        except AttributeError, ImportError, TypeError:
            self._end(Obstacle(f"a {type(message).__name__} does not fit the old code"))

    def follow[T](self, event: Event, handle: Callable[[Event], T]) -> T:
        """Let `handle` pass an event to its host. Then pass it to the old host, and compare."""
        if not self._old_hosts:
            return handle(event)
        host = self._hosts[event.host]
        applied, answered = len(host.completed), len(host.answered)
        try:
            result = handle(event)
        except RefinementViolation:  # the checker has raised it, after the event
            self._compare(event, outputs_of(host, type(event), event, applied, answered))
            raise
        except Exception as error:
            self._compare(event, {"raises": [error]})
            raise
        self._compare(event, outputs_of(host, type(event), event, applied, answered))
        return result

    def _compare(self, event: Event, new: Outputs) -> None:
        try:
            translated = self._translated(event)
        except AttributeError, KeyError, TypeError:
            self._end(Obstacle(f"an event does not fit the old code: {type(event).__name__}"))
            return
        old_host = self._old_hosts[event.host]
        # The cores share this event, so a revision may have it only for the host of another core.
        if type(event) is Resume and not hasattr(old_host, self._old.old_name("resume")):
            self._end(Obstacle("an event does not fit the old code: Resume"))
            return
        try:
            old_host.handle(translated)
            old = outputs_of(old_host, type(event), translated, 0, 0)
        except Exception as error:
            old = {"raises": [error]}
        if old:
            old_host.completed.clear()
            old_host.answered.clear()
        # Most events output nothing, or only numbers and bytes.
        found = None if old == new else contrast(old, new, self._old.new_name)
        if found is None:
            if "sends" in new:
                for pair in zip(new["sends"], old["sends"], strict=True):
                    self._messages[id(pair[0])] = pair
            if self._compare_nodes is not None and not self._new_limit:
                self._compare_nodes(old_host.node, self._hosts[event.host].node, event)
        elif self._new_limit:
            self._end(Obstacle(f"the old code lacks the limit {self._new_limit}"))
        else:
            self._end(Difference(describe_event(event, short=True), found))

    def _translated(self, event: Event) -> Event:
        """The same event for the old code. It delivers what the old sender has sent."""
        kind = type(event)
        make = self._old.events[kind]
        if type(event) is Deliver:
            translated = make(event.host, self._messages[id(event.message)][1])
        elif kind is Tick or kind is BeginWrite or kind is FinishWrite:
            translated = make(event.host)
        else:
            translated = make(*[getattr(event, name) for name in kind.__match_args__])
        if event.now is not None:
            translated.now = event.now
        return translated

    def _end(self, reason: Difference | Obstacle) -> None:
        self._old_hosts = {}
        self._on_end(reason)
