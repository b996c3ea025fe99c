"""Hypothesis drives a cluster, event by event, and shrinks a run that diverges from the spec to the
shortest one: a machine for each implementation.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import ExitStack
from typing import Any, ClassVar

from hypothesis import HealthCheck, Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    precondition,
    rule,
    run_state_machine_as_test,
)

from ionian.conformance import multi_paxos, paxos, raft
from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.judges.ending import World, leader_of
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.limits import limits_of, limits_restored
from ionian.conformance.scenarios.outcome import Failure
from tests.conformance.raft.full_comparison import all_differences

HOSTS = st.integers(1, 3)


class ClusterMachine(RuleBasedStateMachine):
    """The events of a cluster of three.

    The checker follows: each is some steps of the spec, or none.
    """

    make: ClassVar[type[ScriptedCluster]]
    choices: ClassVar[dict[str, list[Any]]]
    """Settings, each with the values that make the rare frequent."""
    features: ClassVar[list[dict[str, Any]]] = [{}]
    """Further settings that go together."""
    compare_everything: ClassVar[Callable[[Any], None]]
    """Fails where the comparison after each event has missed something."""
    cluster: Any
    failed = False

    @initialize(data=st.data())
    def start(self, data):
        chosen = {
            name: data.draw(st.sampled_from(values), label=name)
            for name, values in self.choices.items()
        }
        self.cluster = self.make(3, 0, **chosen | data.draw(st.sampled_from(self.features)))
        self._limits = ExitStack()
        self._limits.enter_context(limits_restored())

    def let(self, event, *arguments):
        """Let something happen; a failure carries its run."""
        try:
            getattr(self.cluster, event)(*arguments)
        except Exception as error:
            self.failed = True
            error.play = self.cluster.play()
            raise

    # --- One event each

    @rule(n=HOSTS)
    def tick(self, n):
        self.let("tick", n)

    @rule(n=HOSTS)
    def begin(self, n):
        self.let("begin", n)

    @rule(n=HOSTS)
    def finish(self, n):
        self.let("finish", n)

    @rule(sender=HOSTS, receiver=HOSTS, position=st.integers(0, 2), again=st.booleans())
    def deliver(self, sender, receiver, position, again):
        self.let("deliver", sender, receiver, position, again)

    @rule(sender=HOSTS, receiver=HOSTS, number=st.integers(0, 9))
    def redeliver(self, sender, receiver, number):
        self.let("redeliver", sender, receiver, number)

    @precondition(lambda self: not self.cluster.sent and limits_of(self.cluster.package()))
    @rule(data=st.data(), value=st.integers(1, 3))
    def limit(self, data, value):
        self.let("limit", data.draw(st.sampled_from(limits_of(self.cluster.package()))), value)

    @rule(sender=HOSTS, receiver=HOSTS)
    def lose(self, sender, receiver):
        self.let("lose", sender, receiver)

    @rule(n=HOSTS)
    def propose(self, n):
        self.let("propose", n)

    @rule(n=HOSTS)
    def read(self, n):
        self.let("read", n)

    @rule(n=HOSTS, surviving=st.integers(0, 3))
    def crash(self, n, surviving):
        self.let("crash", n, surviving)

    @rule(n=HOSTS)
    def restart(self, n):
        self.let("restart", n)

    # --- Several, without which nothing gets far

    @precondition(lambda self: any(self.cluster.links.values()))
    @rule(rounds=st.integers(1, 3))
    def calm(self, rounds):
        self.let("calm", rounds)

    def teardown(self):
        """As in the random runs, the faults end, and each member must serve clients."""
        if hasattr(self, "cluster"):
            with self._limits:
                if not self.failed:
                    type(self).compare_everything(self.cluster)
                    self.let("recover", World())


class LogMachine(ClusterMachine):
    """And what every replicated log has."""

    @rule(n=HOSTS, count=st.integers(1, 4))
    def propose_batch(self, n, count):
        self.let("propose_batch", n, count)


class RaftMachine(LogMachine):
    """And what Raft has besides."""

    make = raft.RaftCluster
    choices: ClassVar = {
        "election_ticks": [2, 3],
        "pre_vote": [False, True],
        "check_quorum": [False, True],
        "max_inflight": [1, 256],
        "max_batch_bytes": [1000, 1],
        "max_uncommitted_bytes": [1 << 28, 20],
        "forward_proposals": [True, False],
    }
    features: ClassVar = [
        {},
        {"traced": True},
        {"spares": 0},
        {"spares": 1},
        {"spares": 2},
        {"lease_ticks": 3},
        {"spares": 0, "lease_ticks": 3, "max_drift": 0.3},
        {"election_ticks": 3, "heartbeat_ticks": 2},
    ]

    @rule(n=HOSTS, keep=st.integers(0, 2))
    def compact(self, n, keep):
        self.let("compact", n, keep)

    @rule(n=HOSTS)
    def begin_idle(self, n):
        self.let("begin_idle", n)

    @rule(n=HOSTS)
    def begin_without_snapshot(self, n):
        self.let("begin_without_snapshot", n)

    @rule(n=HOSTS)
    def ask_in_vain(self, n):
        self.let("ask_in_vain", n)

    @precondition(lambda self: leader_of(self.cluster))
    @rule(follower=HOSTS, first=st.integers(1, 5), last=st.integers(0, 5))
    def offer(self, follower, first, last):
        self.let("offer", leader_of(self.cluster), follower, first, last)

    @precondition(lambda self: leader_of(self.cluster))
    @rule(follower=HOSTS)
    def offer_snapshot(self, follower):
        self.let("offer_snapshot", leader_of(self.cluster), follower)

    @precondition(lambda self: self.cluster.hosts[1].config.dynamic_members)
    @rule(n=HOSTS, voters=st.sets(HOSTS, min_size=1), learners=st.sets(HOSTS))
    def change_members(self, n, voters, learners):
        self.let("change_members", n, tuple(sorted(voters)), tuple(sorted(learners - voters)))

    @precondition(lambda self: self.cluster.hosts[1].config.lease_ticks)
    @rule(ticks=st.sampled_from([0.5, 3, 5]))
    def pause(self, ticks):
        self.let("pause", ticks)

    @precondition(lambda self: self.cluster.hosts[1].config.lease_ticks)
    @rule(n=HOSTS, fast=st.booleans())
    def drift(self, n, fast):
        self.let("drift", n, fast)

    @rule(n=HOSTS, successor=HOSTS)
    def transfer(self, n, successor):
        self.let("transfer", n, successor)

    @rule(n=HOSTS, follower=HOSTS, delivered=st.booleans())
    def report(self, n, follower, delivered):
        self.let("report", n, follower, delivered)

    @rule(n=HOSTS)
    def elect(self, n):
        self.let("elect", n)

    @staticmethod
    def compare_everything(cluster):
        assert all_differences(cluster) == []


class PaxosMachine(ClusterMachine):
    """Proposers that are impatient."""

    make = paxos.PaxosCluster
    choices: ClassVar = {"retry_ticks": [1, 3], "backoff_ticks": [1, 3]}

    @staticmethod
    def compare_everything(cluster):
        translation, run = cluster.checker.translation, cluster.checker.run
        for n, host in cluster.hosts.items():
            state, a = host.disk.storage.acceptor, translation.acceptor(n)
            assert run.peek("max_bal", a) == (
                None if state.max_bal is None else translation.ballot(state.max_bal)
            )
            assert run.peek("max_vote", a) == translation.vote(state.max_vote)


class MultiPaxosMachine(LogMachine):
    """And a host whose patience ends before the others'."""

    make = multi_paxos.MultiPaxosCluster
    choices: ClassVar = {
        "election_ticks": [2, 4],
        "heartbeat_ticks": [1],
        "max_batch_bytes": [1000, 1],
        "max_open_slots": [1000, 2],
        "check_quorum": [False, True],
        "forward_proposals": [True, False],
    }
    features: ClassVar = [{}, {"lease_ticks": 4, "max_clock_error": 1}]

    @precondition(lambda self: self.cluster.hosts[1].config.lease_ticks)
    @rule(ticks=st.sampled_from([0.5, 3, 8]))
    def pause(self, ticks):
        self.let("pause", ticks)

    @precondition(lambda self: self.cluster.hosts[1].config.lease_ticks)
    @rule(n=HOSTS, ahead=st.booleans())
    def skew(self, n, ahead):
        self.let("skew", n, ahead)

    @rule(n=HOSTS)
    def resume(self, n):
        self.let("resume", n)

    @rule(n=HOSTS)
    def elect(self, n):
        for _ in range(2 * self.cluster.hosts[n].config.election_ticks):
            self.let("tick", n)
        self.let("calm", 4)

    @staticmethod
    def compare_everything(cluster):
        translation, run = cluster.checker.translation, cluster.checker.run
        for n, host in cluster.hosts.items():
            storage, a = host.disk.storage, translation.acceptor(n)
            assert run.peek("max_bal", a) == (
                None if storage.max_bal is None else translation.ballot(storage.max_bal)
            )
            held = {
                keys[1].number + 1: v
                for keys, v in run.value("max_vote").items()
                if keys[0] == a and v is not None
            }
            assert held == {
                v.slot: translation.proposal(v.ballot, v.command) for v in storage.log.votes_from(1)
            }


MACHINES = {"raft": RaftMachine, "paxos": PaxosMachine, "multi_paxos": MultiPaxosMachine}
"""By the names of the implementations."""


def search(machine: type[ClusterMachine], runs: int, steps: int = 50) -> Failure | None:
    """Draw runs; the shortest one found that diverges, if there is one."""
    chosen = settings(
        max_examples=runs,
        stateful_step_count=steps,
        deadline=None,
        database=None,
        phases=(Phase.generate, Phase.shrink),
        print_blob=False,
        suppress_health_check=list(HealthCheck),
    )
    try:
        run_state_machine_as_test(machine, settings=chosen)
    except Exception as error:
        if not hasattr(error, "play"):
            raise
        # Hypothesis leaves out rules; what rules like `elect` consist of can be made shorter still.
        return shorten(
            Failure(error, error.play, len(error.play.moves)),
            IMPLEMENTATIONS[error.play.make.protocol.replace("-", "_")],
        )
    return None
