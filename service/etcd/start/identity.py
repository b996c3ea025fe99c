"""Which member of which cluster a data folder is.

As in etcd, the flags `--initial-...` count only at the first start. The file `member.json` keeps
what they have decided; the replica has the folder `raft` beside it. Unlike etcd, a member refuses
later flags with which it would serve beside the cluster that they describe.
"""

import asyncio
from contextlib import suppress
from pathlib import Path
from time import monotonic

from msgspec import DecodeError, Struct, json
from msgspec.structs import replace

from ionian.platforms.syncing import sync_file, sync_folder
from ionian.service.etcd.ports.listening import StartError
from ionian.service.etcd.services.member import hashed, logger
from ionian.service.etcd.start.flags import ANY_HOST, IDENTITY_FILE, Config, Flags
from ionian.service.replica.errors import NotApplied
from ionian.service.replica.member.offline.inspecting import peers_of_lone_voter
from ionian.service.replica.network.discovery import discover

RAFT = "raft"
SEATED = "seated"
"""An empty file. It says that a member which has joined was once part of the cluster."""
TRANSIT = ".ionian-transit"
"""Holds a backup during a save or restore. Each start deletes that, so the name is unique."""


class Identity(Struct, frozen=True):
    """The arguments of a member's replica."""

    id: int
    cluster: str
    members: dict[int, str]
    """Empty for a lone member without a port."""
    joins: bool = False

    @property
    def token(self) -> str:
        """The `--initial-cluster-token` of the cluster's first start."""
        return self.cluster.rpartition(" ")[0]


def stored(config: Config) -> Identity | None:
    """The identity in the data folder; None before the first start."""
    file = config.data_dir / IDENTITY_FILE
    if (config.data_dir / "member").is_dir():
        problem = f"{config.data_dir} probably holds etcd's data, which Ionian cannot read"
        raise StartError(f"{problem}; choose another --data-dir")
    try:
        identity = json.decode(file.read_bytes(), type=Identity)
    except FileNotFoundError:
        return None
    except OSError as error:
        raise StartError(f"cannot read {file}: {error.strerror}") from None
    except DecodeError as error:
        raise StartError(f"{file} is damaged ({error}); replace this member") from None
    if config.peers.cluster and not identity.members:  # a lone member gets a port, to grow
        return replace(identity, members={identity.id: _own_address(config)})
    address = identity.members.get(identity.id)
    if not config.peers.listen and config.peers.cluster.get(config.name, address) != address:
        fix = "to move it, run `etcdctl member update`, and pass --listen-peer-urls"
        logger.warning("this member keeps its first peer address, %s; %s", address, fix)
    return identity


def check_restart(config: Config, identity: Identity) -> None:
    """Refuse flags that describe another cluster than the folder's. This blocks."""
    _check_restore(config, identity)
    peers = config.peers
    token = identity.token
    unknown_members = {
        name: address
        for name, address in peers.cluster.items()
        if name != config.name and _id_of(token, name) not in identity.members
    }
    if not unknown_members:
        return
    known = peers_of_lone_voter(config.data_dir / RAFT, is_founded_alone=len(identity.members) < 2)
    if known is None:  # it commits nothing without the others
        return
    for name, address in unknown_members.items():
        if address not in known:
            found = f"{config.data_dir} belongs to a cluster of one, which has never had {name!r}"
            keep = "To keep its data, leave out --initial-cluster, and run `etcdctl member add`"
            raise StartError(f"{found}. {keep}. To found a new cluster, name a new --data-dir")


def _check_restore(config: Config, identity: Identity) -> None:
    if config.restore is None:
        return
    fix = "To keep it, start without --restore. To restore the backup, name a new --data-dir"
    if identity.joins:
        raise StartError(f"{config.data_dir} already has a member's data. {fix}")
    # A new token shows a new restore even from the same path. A restart may omit the token.
    if config.peers.token not in (identity.token, Flags.initial_cluster_token):
        found = f"{config.data_dir} has the data of the cluster {identity.token!r}"
        raise StartError(f"{found}, not of {config.peers.token!r}. {fix}")


def _id_of(token: str, name: str) -> int:
    return hashed(f"{token} {name}")


async def first(config: Config) -> Identity:
    """The identity that the flags give a new member."""
    peers = config.peers
    if peers.joins:
        return await _invited(config)
    if peers.cluster:
        _own_address(config)
    ids = {name: _id_of(peers.token, name) for name in peers.cluster or [config.name]}
    founders = hashed(" ".join(sorted([*ids, *peers.cluster.values()])))
    members = {ids[name]: address for name, address in peers.cluster.items()}
    return Identity(ids[config.name], f"{peers.token} {founders:x}", members)


def _own_address(config: Config) -> str:
    address = config.peers.cluster[config.name]
    if address.rpartition(":")[0].strip("[]") in ANY_HOST:
        fix = "name this machine in --initial-advertise-peer-urls"
        raise StartError(f"no peer can dial {address}; {fix}")
    return address


async def _invited(config: Config) -> Identity:
    """Ask the running members for the id under which this member's address was added."""
    peers = config.peers
    others = [address for name, address in peers.cluster.items() if name != config.name]
    if not others:
        raise StartError("--initial-cluster-state existing needs the others in --initial-cluster")
    own = _own_address(config)
    patience = config.limits.election_timeout
    deadline = monotonic() + config.limits.timeout
    problems: dict[str, str] = {}
    while monotonic() < deadline:
        for address in others:
            try:
                found = await discover(
                    address, tls=peers.tls, insecure=peers.insecure, timeout=5 * patience
                )
            except NotApplied as error:
                problems[address] = str(error)
                continue
            invited = [node for node, known in found.addresses.items() if known == own]
            if invited and max(invited) not in found.started:
                members = {max(invited): own, found.node: address}
                return Identity(max(invited), found.cluster, members, joins=True)
            before = "`etcdctl member remove`, then " if invited else ""
            fix = f"run {before}`etcdctl member add`"
            raise StartError(f"the cluster expects no new member at {own}; {fix}")
        await asyncio.sleep(patience / 5)
    raise StartError(f"cannot join, since no member answers ({'; '.join(problems.values())})")


def store(identity: Identity, data_dir: Path) -> None:
    """Write the identity durably."""
    unfinished = data_dir / f"{IDENTITY_FILE}.ionian-unfinished"
    try:
        data_dir.mkdir(mode=0o700, parents=True, exist_ok=True)
        with unfinished.open("wb") as file:
            file.write(json.encode(identity) + b"\n")
            file.flush()
            sync_file(file.fileno())
        unfinished.replace(data_dir / IDENTITY_FILE)
        sync_folder(data_dir)
        with suppress(PermissionError):  # a service may own its folder, but not read the parent
            sync_folder(data_dir.resolve().parent)
    except OSError as error:
        raise StartError(f"cannot write to --data-dir {data_dir}: {error.strerror}") from None
