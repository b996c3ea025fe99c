"""Real runs of Paxos, in which each node has any of the roles.

The simulator gives each node all roles, and its host reads fields that a refactor may rename. So
these runs drive the state machines themselves. As in `PaxosHost`, the machines of a node share one
Config, and a node also runs machines for which that Config does not list it.

`Runs` draws the roles, quorum sizes and options, and `_Cluster` plays four proposals with
duplicates and restarts. After each event, `_Machine.check` compares the machine with the proof's
pre-states, and `Safety` checks each chosen value.
"""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import cached_property, partial
from random import Random
from typing import Any

from ionian.conformance.mappings.variants import last_read
from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.paxos.safety import Safety
from ionian.conformance.paxos.variants import CORE
from ionian.conformance.scenarios.random_runs.ids import draw_ids
from ionian.impl.host import events
from ionian.impl.paxos import (
    Accept,
    Accepted,
    Acceptor,
    Config,
    ConfigError,
    Learner,
    Message,
    MessageError,
    Prepare,
    Proposer,
    Ready,
    UsageError,
)
from ionian.model_check.prove_code.proving.obligations import ProofTarget
from ionian.proofs.code.config_caches import fill_caches
from ionian.proofs.code.paxos.abstract import paxos_view
from ionian.proofs.code.paxos.basis import Basis
from ionian.proofs.code.paxos.pre_state import PreState
from ionian.proofs.code.paxos.scope import FEW_PROMISES, MAX_PROMISES, OPTIONS, SIZES, equal_roles
from ionian.proofs.code.paxos.templates import REFUSALS, inputs_of_an_unlisted
from ionian.proofs.code.real_runs.options import Settings, draw_options, inputs_of_options
from ionian.proofs.code.real_runs.pre_states import (
    PreStates,
    built_from,
    check_shape,
    inputs_of_ids,
)
from ionian.proofs.code.real_runs.record import Record

_ROLES: dict[type, str] = {Proposer: "proposers", Acceptor: "acceptors", Learner: "learners"}
_ACCEPTORS = (3, 2, 4, 5, 7, 3, 1, 6, 5)
"""The sizes, used in turn. This list has an odd length, so each gets both kinds of quorum."""
_MAX_TICKS = 6


class Runs:
    """The real runs for one proof."""

    count = 40
    max_events = 200

    def __init__(self, target: ProofTarget, basis: Basis | None) -> None:
        self._target = target
        self.view = paxos_view()
        shipped = last_read(CORE, "")
        self._basis = basis or Basis(shipped, lambda: shipped.proved.ir)  # lemmas take long to load

    def make(self, number: int, random: Random, record: Record) -> None:
        """Draw a cluster, and run it."""
        roles = self._draw_roles(number, random)
        settings = roles | (self._draw_sizes(random, roles) if number % 2 else {})
        settings |= draw_options(random, Config, OPTIONS, lambda drawn: _accepts(settings | drawn))
        record.cluster = settings
        if not _accepts(settings):
            return
        configs = {n: Config(n, **settings) for nodes in roles.values() for n in nodes}
        places = [(role, n) for role, name in _ROLES.items() for n in roles[name]]
        # One such node in a run is enough, and leaves most events to the listed machines.
        host = random.choice([*configs])
        places += [(role, host) for role in _ROLES if (role, host) not in places]
        machines = [
            _Machine(role, configs[n], settings, self._target.nodes, self._basis)
            for role, n in places
        ]
        safety = Safety(roles["acceptors"], settings.get("phase_2_quorum"))
        _Cluster(machines, safety, random, record).run()

    def _draw_roles(self, number: int, random: Random) -> Settings:
        nodes = self._target.nodes
        acceptors = nodes or _ACCEPTORS[number % len(_ACCEPTORS)]
        counts = [random.choice([1, 2, 2, 2, 3, 4]), acceptors, random.choice([0, 1, 1, 2, 4])]
        if equal_roles(nodes) in self._target.limits:
            counts = [nodes] * len(_ROLES)
        ids = draw_ids(random, "paxos", random.choice([max(counts), max(counts), sum(counts)]))
        roles = zip(_ROLES.values(), counts, strict=True)
        return {name: tuple(random.sample(ids, count)) for name, count in roles}

    def _draw_sizes(self, random: Random, roles: Settings) -> Settings:
        """Quorum sizes, if the spec has any. Mostly, they are the smallest that Config accepts."""
        if self._basis.kinds is None:
            return {}
        most = acceptors = len(roles["acceptors"])
        if FEW_PROMISES in self._target.limits:
            most = max(MAX_PROMISES, acceptors // 2 + 1)
        first = random.randint(1, most)
        tried = [dict(zip(SIZES, (first, second), strict=True)) for second in range(acceptors + 2)]
        accepted = [sizes for sizes in tried if _accepts(roles | sizes)] or [{}]
        return accepted[0] if random.random() < 0.8 else random.choice(accepted)


def _accepts(settings: Settings) -> bool:
    try:
        for n in {n for name in _ROLES.values() for n in settings[name]}:
            Config(n, **settings)
    except ConfigError:
        return False
    return True


@dataclass
class _Machine:
    """One role of one node, with its disk."""

    role: type
    config: Config
    settings: Settings
    nodes: int
    """The size for which the proof is."""
    basis: Basis
    real: Any = None
    """None while it is down."""
    disk: object = None
    writing: Ready[Any] | None = None

    @property
    def is_listed(self) -> bool:
        """Whether the Config gives its role to its node."""
        return self.config.id in self.settings[_ROLES[self.role]]

    def check(self) -> None:
        """Raise Mismatch unless the real machine is one of the pre-states."""
        pre_state, pre_states = self._assumed
        fill_caches(self.config)
        viewed = pre_states.check(self.real, {})
        for ballot, tally in viewed.get("_votes").items() if self.role is Learner else ():
            check_shape("A key of Learner._votes", ballot, pre_state.fields.ballot)
            check_shape("A value of Learner._votes", tally, pre_state.fields.tally)

    @cached_property
    def _assumed(self) -> tuple[PreState, PreStates]:
        config = self.config
        values = {name: getattr(config, name) for name in (*OPTIONS, *SIZES)}
        # A pre-state calls the constructor too, which may change an argument.
        values |= {n: v for n, v in self.settings.items() if n in OPTIONS and OPTIONS[n].fits(v)}
        inputs = inputs_of_options(Config, {n: v for n, v in values.items() if v is not None})
        inputs["has quorum sizes"] = "phase_1_quorum" in self.settings
        if self.is_listed:
            inputs["node"] = self.settings[_ROLES[self.role]].index(config.id) + 1
        else:
            inputs |= inputs_of_an_unlisted(self.role, config.id)
        for name in _ROLES.values():
            inputs |= inputs_of_ids(name.removesuffix("s"), self.settings[name])
        with built_from(inputs):
            pre_state = PreState(self.role, self.nodes, self.basis)
            abstract = pre_state.any_machine(**({"_votes": {}} if self.role is Learner else {}))
            return pre_state, PreStates(pre_state.viewer, abstract, pre_state.table)


class _Cluster:
    """Proposers take turns, and each asks as few acceptors as it can.

    It begins with those that know the least, so two quorums overlap only if they must.
    """

    def __init__(
        self, machines: list[_Machine], safety: Safety, random: Random, record: Record
    ) -> None:
        self._machines = machines
        self._safety = safety
        self._random = random
        self._record = record
        self._sent: list[Message] = []
        self._last_vote: dict[int, int] = {}
        self._fault_rate = random.choice([0, 0.1, 0.3])

    def run(self) -> None:
        for machine in self._machines:
            with self._until_refused(machine):
                self._restart(machine)
        unlisted = [each for each in self._machines if not each.is_listed]
        for machine in unlisted:
            self._use_unlisted(machine)
        proposers = [each for each in self._machines if each.role is Proposer and each.is_listed]
        earlier: list[_Machine] = []
        for number in range(4):
            proposer = proposers[number % len(proposers)]
            if number >= len(proposers):
                self._restart(proposer)
            self._propose(proposer, b"value %d" % number if self._random.random() < 0.9 else b"")
            # One that pauses after phase 1 continues when its successor has finished.
            turns = [proposer] * self._random.choice([1, 4, 4, 4]) + earlier
            for each in turns:
                if each.real.chosen is None:
                    self._ask(each)
            earlier = [proposer]
            if unlisted:
                self._use_unlisted(self._random.choice(unlisted))

    def _propose(self, proposer: _Machine, value: bytes) -> None:
        self._safety.see_proposal(value)
        self._record.begin(events.Propose(proposer.config.id, value))
        with suppress(UsageError):
            proposer.real.propose(value)
        self._observe(proposer)

    def _use_unlisted(self, machine: _Machine) -> None:
        """It gets a client or a request, and some node gets what it then sends."""
        requests = [m for m in self._sent if isinstance(m, Prepare | Accept)]
        if machine.role is Acceptor and requests:
            self._deliver(replace(requests[-1], receiver=machine.config.id))
        sent = []
        with self._until_refused(machine):
            if machine.real is not None and machine.role is Proposer:
                self._propose(machine, b"of an unlisted node")
            sent = self._write(machine)
        for m in sent[:1]:
            self._deliver(m)

    @contextmanager
    def _until_refused(self, machine: _Machine) -> Iterator[None]:
        """An unlisted machine may refuse a call. After an `assert`, nobody may use it again."""
        try:
            yield
        except REFUSALS as error:
            if machine.is_listed or isinstance(error, WrongEvent):
                raise
            machine.real = machine.writing = None

    def _ask(self, proposer: _Machine) -> None:
        """One phase, up to the reply that ends it."""
        random = self._random
        for _ in range(_MAX_TICKS):
            if requests := self._write(proposer):
                break
            self._record.begin(events.Tick(proposer.config.id))
            proposer.real.tick()
            self._observe(proposer)
        random.shuffle(requests)
        if random.random() < 0.8:
            requests.sort(key=lambda m: self._last_vote.get(m.receiver, 0))
        for request in requests:
            for acceptor in self._deliver(request):
                for reply in self._write(acceptor):
                    self._deliver(reply)
            if random.random() < self._fault_rate:
                self._disturb()
            if proposer.real.has_ready() or proposer.real.chosen is not None:
                return

    def _disturb(self) -> None:
        """An old message arrives, and its write stays open; or any machine restarts."""
        if self._random.random() < 0.3:
            with self._until_refused(machine := self._random.choice(self._machines)):
                self._restart(machine)
        else:
            for machine in self._deliver(self._random.choice(self._sent)):
                self._begin_write(machine)

    def _deliver(self, m: Message) -> list[_Machine]:
        roles: list[type] = [Acceptor if isinstance(m, Prepare | Accept) else Proposer]
        roles += [Learner] if isinstance(m, Accepted) else []
        receivers = [x for x in self._machines if x.config.id == m.receiver and x.role in roles]
        self._record.begin(events.Deliver(m.receiver, m))
        for machine in [each for each in receivers if each.real is not None]:
            with self._until_refused(machine):
                with suppress(MessageError):  # a refusal is a lost message
                    machine.real.step(m)
                self._observe(machine)
        return [each for each in receivers if each.is_listed]

    def _write(self, machine: _Machine) -> list[Message]:
        sent = self._finish_write(machine)
        self._begin_write(machine)
        return sent + self._finish_write(machine)

    def _begin_write(self, machine: _Machine) -> None:
        is_idle = machine.real is not None and machine.writing is None
        if machine.role is not Learner and is_idle and machine.real.has_ready():
            self._record.begin(events.BeginWrite(machine.config.id))
            machine.writing = machine.real.ready()
            self._observe(machine)

    def _finish_write(self, machine: _Machine) -> list[Message]:
        ready = machine.writing
        machine.writing = None
        if ready is None:
            return []
        sent = [*ready.messages]
        self._record.begin(events.FinishWrite(machine.config.id, sent))
        if ready.state is not None:
            machine.disk = ready.state
        machine.real.advance()
        self._observe(machine)
        for m in sent:
            self._sent.append(m)
            self._safety.see_message(m)
            if isinstance(m, Accepted):
                self._last_vote[m.sender] = len(self._sent)
        return sent

    def _restart(self, machine: _Machine) -> None:
        self._record.begin(events.Restart(machine.config.id))
        make = partial(machine.role, machine.config)
        if machine.role is Proposer:
            make = partial(make, self._random.randrange)
        machine.real = make() if machine.disk is None else make(machine.disk)
        machine.writing = None
        self._observe(machine)

    def _observe(self, machine: _Machine) -> None:
        self._record.compare(machine.check)
        if machine.role is not Acceptor and machine.real.chosen is not None:
            self._safety.see_output(machine.config.id, machine.real.chosen.value)
