"""Real runs of Raft, with the actions of the refinement tests, but without their checker.

`Runs` draws the ids and options, and `_play` lets several leaders follow each other, with the
smallest quorums that work. After each event, `_Node.check` compares the node with the proof's
pre-states, and `Safety` checks its state and its committed entries. No spec takes part.
"""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property, partial
from itertools import count, islice
from random import Random
from typing import Any

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.safety import NodeFacts, Safety
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.refinement.variants import load_variant
from ionian.conformance.scenarios.random_runs.actions import ACTIONS, Player
from ionian.conformance.scenarios.random_runs.generator import (
    Schedule,
    draw_action,
    draw_kinds,
    weights_of,
)
from ionian.conformance.scenarios.random_runs.ids import draw_ids
from ionian.impl.host import RaftHost, events
from ionian.impl.options import options_of
from ionian.impl.raft import (
    Config,
    ConfigError,
    Members,
    MessageError,
    ProposalRefused,
    Role,
    UsageError,
)
from ionian.model_check.prove_code.proving.obligations import ProofTarget
from ionian.model_check.prove_code.shapes.ids import WATCHED
from ionian.proofs.code.config_caches import fill_caches
from ionian.proofs.code.raft.abstract import raft_view
from ionian.proofs.code.raft.basis import Basis
from ionian.proofs.code.raft.membership.pre_state import MembershipPreState
from ionian.proofs.code.raft.pre_state import PreState
from ionian.proofs.code.raft.scope import OPTIONS
from ionian.proofs.code.real_runs.constants import Mismatch
from ionian.proofs.code.real_runs.options import Settings, draw_options, inputs_of_options
from ionian.proofs.code.real_runs.pre_states import PreStates, built_from, inputs_of_ids
from ionian.proofs.code.real_runs.record import Record

_SIZES = (3, 5, 4, 2, 5, 3, 1, 7, 6)
"""The sizes, used in turn. This list has an odd length, so each runs with and without features."""
_BOTH = ("members", "leases")
_FEATURES = ((), _BOTH, (), ("members",), (), ("leases",), (), _BOTH)
"""Half of the runs have none, because a feature may turn code off, such as a variant's shortcut."""
_TERMS = 8


class Runs:
    """The real runs for one proof."""

    count = 27
    max_events = 280

    def __init__(self, target: ProofTarget, basis: Basis | None) -> None:
        self._target = target
        self.view = raft_view()
        shipped = load_variant("")
        self._basis = basis or Basis(shipped, lambda: shipped.proved.ir)  # lemmas take long to load

    def make(self, number: int, random: Random, record: Record) -> None:
        """Draw a cluster, and run it."""
        target = self._target
        ids = draw_ids(random, "raft", target.nodes or _SIZES[number % len(_SIZES)])
        settings = _draw_settings(random, ids, number)
        has_changes = target.has_changes and settings["dynamic_members"]
        voters = ids[: max(1, len(ids) - random.randrange(3))] if has_changes else ids
        record.cluster = {"ids": ids, "voters": voters, **settings}
        if not _accepts(ids, voters, settings):
            return
        nodes = {}
        for n in ids:
            config = fill_caches(Config(n, tuple(random.sample(voters, len(voters))), **settings))
            host = RaftHost(config, partial(_often_0, random), holds_early_batches=False)
            nodes[n] = _Node(host, ids, target, self._basis)
        features = settings | {"dynamic_members": has_changes}
        _play(_Cluster(nodes, record, features), random, features)


def _draw_settings(random: Random, ids: tuple[int, ...], number: int) -> Settings:
    """The options of a run. Some runs invert all flags, since a new one is usually off."""
    features = _FEATURES[number % len(_FEATURES)]
    switches: Settings = {
        "dynamic_members": "members" in features,
        "lease_ticks": random.choice([1, 3, 12, 50]) if "leases" in features else 0,
    }
    others = [name for name in OPTIONS if name not in switches]
    drawn = draw_options(random, Config, others, lambda tried: _accepts(ids, ids, switches | tried))
    defaults = {name: options_of(Config)[name].default for name in others}
    inverted = {name: not value for name, value in defaults.items() if type(value) is bool}
    if number % 4 == 0 and _accepts(ids, ids, switches | drawn | inverted):
        drawn |= inverted
    return switches | drawn


def _often_0(random: Random, limit: int) -> int:
    """Short election timeouts leave more of a run's events for messages."""
    return random.choice([0, 0, random.randrange(limit)])


def _accepts(ids: tuple[int, ...], voters: tuple[int, ...], settings: Settings) -> bool:
    try:
        for n in ids:
            Config(n, voters, **settings)
    except ConfigError:
        return False
    return True


def _play(cluster: _Cluster, random: Random, features: Settings) -> None:
    """Leaders take turns. Each uses as few nodes as it can, so quorums overlap little."""
    nodes = len(cluster.ids)
    player = Player(cluster, seed=random.getrandbits(32))
    weights = weights_of(ACTIONS, RaftCluster, Schedule(nodes, 0, features))
    order = [*cluster.ids]
    for term in range(_TERMS):
        leader = cluster.elect_with_few(order)
        group = cluster.commit_with_few(leader, order)
        if features["dynamic_members"]:
            cluster.reconfigure(leader)
            cluster.talk(cluster.ids, random.randrange(12))
        # Further actions spread the entries, so the first leader has none.
        for kind in draw_kinds(random, weights, random.choice([0, 3, 10]) if term else 0):
            player.play(draw_action(random, kind, nodes))
        cluster.read(random.choice(group))
        cluster.talk(group, random.choice([0, 0, 4]))
        cluster.submit(leader)  # a successor replaces this entry
        for n in cluster.ids:
            cluster.isolate(n)
            if random.random() < 0.5:
                cluster.compact(n)
        cluster.report_losses()
        order = [n for n in order if n not in group] + group[::-1]


@dataclass
class _Node:
    """A host, and the pre-states for its Config."""

    host: RaftHost
    ids: tuple[int, ...]
    target: ProofTarget
    basis: Basis

    def check(self) -> None:
        """Raise Mismatch unless the node and its storage are one of the pre-states."""
        parts = self._parts
        owners = dict[int, str]()
        node = parts[""].check(self.host.node, owners)
        parts["storage."].check(self.host.disk.storage, owners)
        lease = node.get("read_lease")
        if (lease is not None) != ("lease." in parts):
            raise Mismatch("Raft.read_lease", "is None in only one of the node and its pre-states")
        if lease is not None:
            parts["lease."].check(lease, owners)
        is_unread = node.placement.is_computed("progress") and not node.computed
        for peer, progress in () if is_unread else node.get("progress").items():
            if peer not in self._peers:
                raise Mismatch("Raft.progress", f"has the key {peer!r}, which is no peer")
            parts[f"p{self._peers.index(peer) + 1}."].check(progress, owners)

    @cached_property
    def _peers(self) -> list[int]:
        ids = [*self.ids] if self.target.has_changes else [*self.host.config.voters]
        if not self.target.nodes:  # a small cluster is a larger one whose other ids never join
            ids += islice((n for n in count(1) if n not in self.ids), max(0, WATCHED - len(ids)))
        return [n for n in ids if n != self.host.id]

    @cached_property
    def _parts(self) -> dict[str, PreStates]:
        """The objects of a leader's pre-state. Those of other nodes only lack the followers."""
        config = self.host.config
        options = {name: getattr(config, name) for name in OPTIONS}
        inputs: dict[str, Any] = inputs_of_options(Config, options)
        inputs["lacks a clock"] = self.host.clock is None
        if self.target.has_changes:
            first = Members(config.voters).encode()
            inputs |= inputs_of_ids("node", (config.id, *self._peers))
            inputs |= {"first members": first, "configurations()": {0: first}}
            inputs["lacks dynamic_members"] = not config.dynamic_members
        else:
            inputs |= inputs_of_ids("node", config.voters)
            inputs["node"] = config.voters.index(config.id) + 1
        make = MembershipPreState if self.target.has_changes else PreState
        with built_from(inputs), self.basis.in_use():
            pre_state = make(self.target.nodes, leads=True)
            return {
                prefix: PreStates(pre_state.viewer, shaped.thing, shaped.table)
                for prefix, shaped in pre_state.shaped().items()
            }


class _Cluster(RaftCluster):
    """Shows each state of a node to the pre-states and to the safety monitor."""

    hurried = True

    def __init__(self, nodes: Mapping[int, _Node], record: Record, features: Settings) -> None:
        self._nodes = nodes
        self._record = record
        self._safety = Safety()
        self._highest_commit = 0
        super().__init__(len(nodes), **features)
        for node in nodes.values():
            record.compare(node.check)

    def _make_hosts(self, nodes: int, seed: int, settings: object) -> Mapping[int, RaftHost]:
        return {n: node.host for n, node in self._nodes.items()}

    def elect_with_few(self, order: list[int]) -> int:
        """The nodes campaign in this order, and ask voters in this order, until one leads."""
        for n in order:
            # A voter that remembers a leader may ignore candidates for many ticks.
            if self._config.check_quorum or self.hosts[n].node is None:
                self.reboot(n)
        for n in [order[0], *order]:  # the first attempt may only learn the present term
            self.talk([n])
            self.tick_until(n, self.hosts[n].has_work)
            for reached in range(1, len(order) + 1):
                for _ in ("pre-votes", "votes"):
                    self.round_trip(n, *order[:reached])
                    if self.role(n) == "leader":
                        return n
        return order[0]

    def commit_with_few(self, leader: int, order: list[int]) -> list[int]:
        """A command reaches one node after the other, until any commits. Returns those nodes."""
        before = self._highest_commit
        group = [leader]
        if self._config.lease_ticks:
            self.pause(self.subject().lease_wait())
        self.propose(leader)
        self.talk(group)
        for n in order:
            if n != leader and self._highest_commit == before:
                group.append(n)
                self.talk(group, 8)
                # A heartbeat tells the follower all. With CheckQuorum, ticks depose this leader.
                if not self._config.check_quorum:
                    self.tick_until(leader, self.hosts[leader].has_work)
                    self.talk(group)
        return group

    def _offer(self, move: object, made: object) -> None:
        """Only the code makes messages. Others might not be those of a variant."""

    def _send(self, sent: list[Any]) -> None:
        super()._send([m for m in sent if m.receiver in self.hosts])

    def _handle(self, event: events.Event) -> None:
        self._record.begin(event)
        with suppress(MessageError, ProposalRefused, UsageError):  # a refusal is never unsafe
            super()._handle(event)
        host = self.hosts[event.host]
        name = f"n{event.host}"
        if (node := host.node) is None:
            return
        self._record.compare(self._nodes[host.id].check)
        self._highest_commit = max(self._highest_commit, node.commit_index)
        leads = node.role is Role.LEADER
        log = node.log
        facts = NodeFacts(
            node.current_term, leads, log.last_index, log.last_term, node.commit_index
        )
        self._safety.see_state(name, facts)
        if type(event) is events.BeginWrite and host.writing and host.writing.committed:
            committed = host.writing.committed
            entries = [(entry.term, entry.command) for entry in committed]
            self._safety.see_committed(name, committed.first_index, entries)
        if self._safety.is_broken:
            reason = self._safety.reason
            raise WrongEvent(reason.why, reason.rule)
