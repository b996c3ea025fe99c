"""The arguments of a replica, checked before anything is opened."""

import difflib
import inspect
import math
import re
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field, replace
from os import PathLike
from typing import Any, Literal, TypedDict, get_args

from ionian.impl.options import find_option, options_of
from ionian.impl.raft import Config, ConfigError
from ionian.impl.raft.log import MAX_BATCH_ENTRIES
from ionian.service.replica.checks import check_number, check_seconds
from ionian.service.replica.machine.compared_state import METHOD, method_of
from ionian.service.replica.machine.state_machine import version_of
from ionian.service.replica.machine.values import codec_of
from ionian.service.replica.network.certificates import TLS
from ionian.service.replica.network.connection import MAX_FRAME
from ionian.service.replica.network.endpoints import Endpoints
from ionian.service.replica.network.peers import Dialing
from ionian.service.replica.roster import Lease

type AnyPath = str | PathLike[str]
OnDifference = Literal["quarantine", "report", "stop", "ignore"]

ELECTION_TICKS = 40
"""Many short ticks make it unlikely that two nodes start an election at the same time."""
HEARTBEAT_TICKS = 4
LEASE_UNITS = 1000
"""Units of the lease clock per second. Ticks would not work: their length may differ by node."""
_MAX_BATCH_BYTES = MAX_FRAME - 16 * (MAX_BATCH_ENTRIES + 100)
"""A batch must fit a frame, with each entry's term and length, and with the other fields."""
_SET_BY_REPLICA = {
    "election_ticks": "pass election_timeout",
    "heartbeat_ticks": "pass election_timeout",
    "dynamic_members": "its members can always change",
    "lease_ticks": "pass lease",
    "max_drift": "pass lease",
}


class Options(TypedDict, total=False):
    """The optional keywords of a replica. `Settings` has their defaults and meanings."""

    cluster: str
    join: bool
    from_backup: AnyPath | None
    listen: str | None
    tls: TLS | None
    insecure: bool
    timeout: float
    election_timeout: float
    max_pending: int
    snapshot_bytes: int
    on_leader_change: Callable[[int | None], object] | None
    on_apply: Callable[[Any], object] | None
    record: AnyPath | None
    lease: Lease | None
    clients: str | None
    client_tls: TLS | None
    skip: Collection[str]
    accept_replay: Collection[str]
    on_difference: OnDifference
    raft_options: Mapping[str, Any] | None


@dataclass
class Settings:
    """All arguments. Times are in seconds. Raises ValueError or TypeError."""

    id: int
    members: Mapping[int, str] | None
    folder: AnyPath
    cluster: str = ""
    """The cluster's name. Nodes and folders with a different name are refused."""
    join: bool = False
    """With an empty folder: join the cluster that runs at `members`, and do not found one."""
    from_backup: AnyPath | None = None
    """With an empty folder: found a cluster with the state in this file."""
    listen: str | None = None
    """Where to listen, if not at the node's address in `members`."""
    tls: TLS | None = None
    insecure: bool = False
    """Allow plain text beyond loopback."""
    timeout: float = 10.0
    """The default timeout of calls."""
    election_timeout: float = 1.0
    max_pending: int = 100_000
    """How many commands may wait here, and how many reads."""
    snapshot_bytes: int = 2 << 20
    """Take a snapshot when the log has grown by this much, and by the last snapshot's size."""
    on_leader_change: Callable[[int | None], object] | None = None
    """Called in the event loop with the new leader, or with None while none is known."""
    on_apply: Callable[[Any], object] | None = None
    """A query that runs after each command and each restored snapshot. An error stops the node."""
    record: AnyPath | None = None
    """A folder for traces."""
    lease: Lease | None = None
    """Enables lease reads."""
    clients: str | None = None
    """Where to listen for clients."""
    client_tls: TLS | None = None
    """TLS for the client port. Its certificate authority must differ from the members'."""
    skip: Collection[str] = ()
    """The entries whose commands are not applied, as the error that they caused names them."""
    accept_replay: Collection[str] = field(default=(), kw_only=True)
    """Let new code replay the commands of the previous code, as the error names that change."""
    on_difference: OnDifference = "quarantine"
    """What happens to a node whose state differs from that of a majority."""
    raft_options: Mapping[str, Any] | None = None
    """Options of the core's Config, except those that the replica sets itself."""
    dialing: Dialing = field(init=False)
    client_endpoints: Endpoints = field(init=False)

    def __post_init__(self) -> None:
        for name in ("id", "max_pending", "snapshot_bytes"):
            check_number(name, getattr(self, name))
        for name, kind in (("cluster", str), ("join", bool), ("insecure", bool)):
            if not isinstance(getattr(self, name), kind):
                raise TypeError(f"{name} must be a {kind.__name__}; got {getattr(self, name)!r}")
        if not isinstance(self.folder, str | PathLike) or not self.folder:
            raise TypeError(f'folder must be a path, like "data/1"; got {self.folder!r}')
        check_seconds("timeout", self.timeout)
        if not 0.01 <= check_seconds("election_timeout", self.election_timeout) < math.inf:
            raise ValueError("election_timeout must be finite, and at least 0.01 seconds")
        for name in ("on_leader_change", "on_apply"):
            if getattr(self, name) is not None:
                check_function(name, getattr(self, name))
        endpoints = Endpoints(self.tls, self.insecure)
        self._check_members(endpoints)
        self.client_endpoints = Endpoints(self.client_tls, self.insecure, "client_tls")
        self._check_clients(endpoints)
        self._check_lease()
        check_entry_names("skip", self.skip)
        check_entry_names("accept_replay", self.accept_replay)
        if self.raft_options is not None:
            self.raft_options = _checked_raft_options(self.raft_options)
        if self.on_difference not in get_args(OnDifference):
            right = 'on_difference must be "quarantine", "report", "stop" or "ignore"'
            raise ValueError(f"{right}; got {self.on_difference!r}")
        pause = self.election_timeout / 5
        patience = max(5 * self.election_timeout, 5)
        self.dialing = Dialing(endpoints, dict(self.members or {}), pause, patience)

    @property
    def forwards_commands(self) -> bool:
        """Whether a follower accepts its callers' commands."""
        return bool((self.raft_options or {}).get("forward_proposals", True))

    def config(self, founders: tuple[int, ...]) -> Config:
        """The configuration of the core."""
        lease = self.lease
        asked = Config(
            self.id,
            founders,
            ELECTION_TICKS,
            HEARTBEAT_TICKS,
            dynamic_members=True,
            lease_ticks=0 if lease is None else int(lease.seconds * LEASE_UNITS),
            max_drift=0 if lease is None else lease.max_drift,
            **(self.raft_options or {}),
        )
        # Comparisons and upgrades write entries at any node, so the core always forwards.
        batch_bytes = min(asked.max_batch_bytes, _MAX_BATCH_BYTES)
        return replace(asked, forward_proposals=True, max_batch_bytes=batch_bytes)

    def _check_members(self, endpoints: Endpoints) -> None:
        members = self.members
        if not isinstance(members, Mapping | None):
            raise TypeError(f'members must be like {{1: "127.0.0.1:7001"}}; got {members!r}')
        if self.join and (len(members or {}) < 2 or self.from_backup is not None):
            raise ValueError("join=True needs a running node in members, and no from_backup")
        if members is None:
            if self.listen is not None:
                raise ValueError("listen needs members; a node without members has no network")
            return
        for node in members:
            check_number("an id in members", node)
        if self.id not in members:
            raise ValueError(f"id {self.id} is not among the members {sorted(members)}; add it")
        if len(set(map(endpoints.parse, members.values()))) < len(members):
            raise ValueError("two members have the same address; give each its own port")
        if self.listen is not None:
            endpoints.parse(self.listen)

    def _check_clients(self, of_members: Endpoints) -> None:
        if self.clients is None:
            if self.client_tls is not None:
                raise ValueError('client_tls needs a port for clients; pass clients="HOST:PORT"')
            return
        self.client_endpoints.parse(self.clients)
        ours, theirs = of_members.certificates, self.client_endpoints.certificates
        if ours is not None and theirs is not None and ours.accepts_clients_of(theirs):
            problem = "client_tls has the members' authority, so a client could act as a member"
            raise ValueError(f"{problem}; give the clients an authority of their own")

    def _check_lease(self) -> None:
        lease = self.lease
        if lease is None:
            return
        if not isinstance(lease, Lease):
            raise TypeError(f"lease must be like Lease(0.8, max_drift=0.05); got {lease!r}")
        if not 0.001 <= check_seconds("a lease", lease.seconds) < math.inf:
            raise ValueError("a lease must be finite, and at least 0.001 seconds")
        if not isinstance(lease.max_drift, int | float) or not 0 <= lease.max_drift < 1:
            right = "max_drift must be in [0, 1), and 5% is 0.05"
            raise ValueError(f"{right}; got {lease.max_drift!r}")


def _checked_raft_options(options: object) -> dict[str, Any]:
    if not isinstance(options, Mapping):
        raise TypeError(f'raft_options must be like {{"max_inflight": 64}}; got {options!r}')
    offered = [name for name in options_of(Config) if name not in _SET_BY_REPLICA]
    try:
        for name, value in options.items():
            if name in _SET_BY_REPLICA:
                raise ValueError(f"the replica sets {name} itself; {_SET_BY_REPLICA[name]}")
            find_option(Config, str(name), offered).check(value)
        Config(1, (1,), ELECTION_TICKS, HEARTBEAT_TICKS, dynamic_members=True, **options)
    except (ValueError, ConfigError) as error:
        raise ValueError(f"raft_options: {error}") from None
    return {**options}


def check_entry_names(option: str, value: object) -> None:
    """Raise ValueError unless the value is a collection of entry names."""
    names = value if isinstance(value, list | tuple | set | frozenset) else [None]
    if not all(isinstance(name, str) and re.fullmatch(r"\d+-[0-9a-f]{8}", name) for name in names):
        right = f'{option} must be like ["137-5d2e09af"], as in the error that stopped the node'
        raise ValueError(f"{right}; got {value!r}")


def check_options(options: Options) -> None:
    """Refuse an unknown keyword."""
    known = sorted(Options.__optional_keys__)
    for name in options.keys() - set(known):
        meant = difflib.get_close_matches(name, known, 1) or known
        raise TypeError(f"a replica has no option {name!r}; use {', '.join(meant)}")


def check_function(name: str, value: object) -> None:
    """Raise TypeError unless the value is a synchronous function."""
    if not callable(value) or inspect.iscoroutinefunction(value):
        raise TypeError(f"{name} must be a function, and not `async`; got {value!r}")


def check_methods(machine: object) -> None:
    """Refuse an object that cannot be replicated."""
    if isinstance(machine, type):
        raise TypeError(f"pass an object, not its class: write {machine.__name__}()")
    for name in ("apply", "snapshot", "restore"):
        method = f"{type(machine).__name__}.{name}"
        if not hasattr(machine, name):
            raise TypeError(f"{method} is missing; a replica needs apply, snapshot and restore")
        check_function(method, getattr(machine, name))
    if method_of(machine) == METHOD:
        check_function(f"{type(machine).__name__}.{METHOD}", getattr(machine, METHOD))
    version_of(machine)
    codec_of(machine)
