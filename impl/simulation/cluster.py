"""The cluster to simulate: its protocol, its hosts, and their network, disks and clocks."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from random import Random
from typing import Any, Final

from ionian.impl import multi_paxos, paxos, raft
from ionian.impl.host.events import FailureObserver, Observer
from ionian.impl.host.host import Host, StateMachine
from ionian.impl.host.multi_paxos_host import MultiPaxosHost
from ionian.impl.host.paxos_host import PaxosHost
from ionian.impl.host.raft_host import RaftHost
from ionian.impl.options import CHOSEN_BY_RUNS, find_option, options_of
from ionian.impl.raft import Tracer
from ionian.impl.simulation.latency import MILLISECOND, Exponential, Latency
from ionian.impl.simulation.network import Link, Way

type Machine = Callable[[], StateMachine]
PROTOCOLS: Final = ("raft", "multi-paxos", "paxos")
"""The protocols, by their names on the command line."""
CONFIGS: Final[Mapping[str, type]] = {
    "raft": raft.Config,
    "multi-paxos": multi_paxos.Config,
    "paxos": paxos.Config,
}
FEATURES: Final[Mapping[str, tuple[str, ...]]] = {
    "raft": ("members", "leases", "operators"),
    "multi-paxos": ("leases", "quorums"),
    "paxos": ("quorums",),
}
"""What the runs of each protocol can turn on."""
FORWARDING: Final = {"forward_proposals": True}
"""The default of a simulated log, whose state machines skip a repeated request."""
_CONFIG_ERRORS = (raft.ConfigError, paxos.ConfigError)


def check_features() -> None:
    """Raise ValueError if an option names a feature that no run has, so that none would draw it."""
    for protocol, config in CONFIGS.items():
        for option in options_of(config).values():
            if option.feature and option.feature not in FEATURES[protocol]:
                file = f"impl/{protocol.replace('-', '_')}/config.py"
                known = " or ".join(f'"{feature}"' for feature in FEATURES[protocol])
                problem = f'{option.name} in {file} has the unknown feature "{option.feature}"'
                raise ValueError(f"{problem}; write {known}, or leave the feature out")


check_features()


@dataclass(frozen=True)
class SimulatedCluster:
    """A cluster with hosts 1..nodes. Times are in microseconds."""

    protocol: str = "raft"
    """One of PROTOCOLS."""
    nodes: int = 3
    settings: Mapping[str, Any] = field(default_factory=dict)
    """For every node: the protocol's Config, and Multi-Paxos's `max_clock_error`.

    Unlike in a Config, `forward_proposals` is on by default.
    """
    link: Link = Link()
    links: Mapping[Way, Link] = field(default_factory=dict)
    """Links that differ from `link`, by sender and receiver."""
    disk: Latency = Exponential(200, 200)
    """The time of a write."""
    tick: int = 10 * MILLISECOND
    clocks: Mapping[int, float] = field(default_factory=dict)
    """For each host with a slow or fast clock: the factor by which the time between two ticks is
    longer.
    """
    spares: int = 0
    """For Raft: this many more hosts, which are not members until a change adds them."""
    drift: float | None = None
    """For leases: the maximum relative drift of a clock; by default the nodes' `max_drift`.

    Where `clocks` or a fault asks for more, only the ticks come later or earlier.
    """
    clock_error: int | None = None
    """For leases of Multi-Paxos: how far a clock may be off; by default `max_clock_error` ticks."""

    @property
    def ids(self) -> tuple[int, ...]:
        """The hosts."""
        return tuple(range(1, self.nodes + self.spares + 1))

    @property
    def voters(self) -> tuple[int, ...]:
        """The hosts that are members at the beginning."""
        return self.ids[: self.nodes]

    def hosts(
        self,
        seed: int,
        machine: Machine,
        tracer: Tracer | None = None,
        observer: Observer | None = None,
        on_failure: FailureObserver | None = None,
    ) -> dict[int, Host]:
        """The hosts, running and empty.

        Args:
            seed: Each node has its own random source, derived from this seed.
            machine: Creates an empty state machine.
            tracer: Called with the events of every node. Only Raft supports it.
            observer: Called after each event of a host.
            on_failure: Called instead if the event raises an error.

        Raises:
            ValueError: The protocol is unknown, or does not support a tracer.
        """
        if self.protocol not in PROTOCOLS:
            raise ValueError(
                f"unknown protocol {self.protocol!r}; the protocols are {', '.join(PROTOCOLS)}"
            )
        if tracer is not None and self.protocol != "raft":
            raise ValueError(f"{self.protocol} has no trace events; leave tracer out, or use raft")
        if self.spares and self.protocol != "raft":
            raise ValueError(f"{self.protocol} has fixed members; leave spares out, or use raft")
        hosts = {
            n: self._host(n, Random(f"node {n} of {seed}").randrange, machine, tracer)
            for n in self.ids
        }
        for host in hosts.values():
            host.observer = observer
            host.on_failure = on_failure
        return hosts

    def _host(
        self, n: int, random: Callable[[int], int], machine: Machine, tracer: Tracer | None
    ) -> Host:
        if self.protocol == "raft":
            settings = {"dynamic_members": self.spares > 0, **FORWARDING, **self.settings}
            return RaftHost(raft.Config(n, self.voters, **settings), random, machine, tracer)
        if self.protocol == "multi-paxos":
            settings = {**FORWARDING, **self.settings}
            error = settings.pop("max_clock_error", 0)
            config = multi_paxos.Config(n, self.ids, **settings)
            return MultiPaxosHost(config, random, machine, max_clock_error=error)
        return PaxosHost(
            paxos.Config(n, self.ids, self.ids, self.ids, **self.settings), random, machine
        )


def check_fixed(protocol: str, fixed: Mapping[str, Any]) -> None:
    """Raise ValueError unless all clusters of a protocol can have these values of options."""
    for name, value in fixed.items():
        option = find_option(CONFIGS[protocol], name)
        if name in CHOSEN_BY_RUNS:
            raise ValueError(f"{name} depends on the nodes of a cluster, so each run chooses it")
        option.check(value)
    if objection := _objection(protocol, fixed):
        raise ValueError(objection)


def with_fixed(protocol: str, drawn: Mapping[str, Any], fixed: Mapping[str, Any]) -> dict[str, Any]:
    """Drawn settings with some fixed values, which `check_fixed` has accepted.

    A drawn value that Config refuses beside these is left out, so the option has its default.
    """
    if not fixed:
        return {**drawn}
    if not _objection(protocol, merged := {**drawn, **fixed}):
        return merged
    options = options_of(CONFIGS[protocol])
    kept = {**fixed}
    for name in options:
        if name in drawn and not _objection(protocol, tried := {name: drawn[name]} | kept):
            kept = tried
    return kept | {name: value for name, value in drawn.items() if name not in options}


def _objection(protocol: str, settings: Mapping[str, Any]) -> str:
    """Why Config refuses some settings, whatever the nodes; empty if it accepts them."""
    nodes = [(1,)] * (3 if protocol == "paxos" else 1)
    names = options_of(CONFIGS[protocol]).keys() & settings.keys() - {"quorums"}
    try:
        CONFIGS[protocol](1, *nodes, **{name: settings[name] for name in names})
    except _CONFIG_ERRORS as error:
        return str(error)
    return ""
