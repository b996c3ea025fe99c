"""The settings of the runs, and scripted runs for cases that random runs rarely reach.

Correct code passes each scenario, and some particular bug fails it. None depends on when a node
sends a message.
"""

from random import Random
from typing import Any

from ionian.conformance.multi_paxos.cluster import MAX_TICKS, MultiPaxosCluster
from ionian.conformance.multi_paxos.election_scenarios import ELECTION_SCENARIOS
from ionian.conformance.multi_paxos.lease_scenarios import LEASE_SCENARIOS, draw_leases
from ionian.conformance.multi_paxos.log_driver import MultiPaxosLogDriver
from ionian.conformance.oracles.checks import (
    promise,
)
from ionian.conformance.oracles.elections import RESTARTS
from ionian.conformance.oracles.liveness import World
from ionian.conformance.scenarios import quick_runs
from ionian.conformance.scenarios.contract import CONTRACT_RUNS, demand_backpressure
from ionian.conformance.scenarios.even_timeouts import timeouts_are_even
from ionian.conformance.scenarios.first_attempt import (
    DEADLINE,
    FIRST_ATTEMPTS,
    applied_by,
    timed,
    within,
)
from ionian.conformance.scenarios.freedoms import FREEDOMS_OF_LOGS
from ionian.conformance.scenarios.random_runs.situations import SITUATIONS
from ionian.conformance.scenarios.recovery.bounded_calls import (
    long_log_is_read_in_batches,
    long_promise_is_read_in_pages,
)
from ionian.conformance.scenarios.recovery.disturbances import DISTURBANCES
from ionian.conformance.scenarios.resource_use import BRISK, ELECTION_TICKS, demand_bounded_memory
from ionian.conformance.scenarios.runs import Runs
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.multi_paxos import Accepted, Config, Run
from ionian.impl.options import draw_tested
from ionian.spec.paxos_family.multi_paxos import MultiPaxos

SETTINGS = {"election_ticks": 3, "heartbeat_ticks": 2, "check_quorum": False}
"""Short election timeouts, and any candidate gets promises."""
_HEARTBEATS = promise(
    "heartbeats", "A leader sends to every member at least every heartbeat_ticks."
)


def late_vote(c: MultiPaxosCluster) -> None:
    """A leader receives a vote for its earlier ballot.

    By then it proposes another command for the same slot, in a later ballot.
    """
    c.lead(1, 2)
    c.tell(1, 2)
    c.propose(1)
    c.begin(1)
    c.receive(1, 2)  # its vote is in flight, and the leader's own is lost
    c.cut(1, 3)
    c.reboot(1)
    c.lead(1, 3)
    c.submit(1)
    c.receive(2, 1)


def late_promise(c: MultiPaxosCluster) -> None:
    """A candidate receives a promise for its ballot from before a restart."""
    c.lead(1, 2)
    c.tell(1, 3)
    c.reboot(1)
    c.pass_time([1], 2 * SETTINGS["election_ticks"])
    c.tell(3, 1)
    c.submit(1)


@with_settings(**SETTINGS, lease_ticks=12)
def late_lease_vote(c: MultiPaxosCluster) -> None:
    """A leader with a command receives a vote for the lease of its earlier ballot."""
    c.lead(1, 2)
    c.tell(1, 2)
    c.reboot(1)
    c.pause(20)
    c.lead(1, 3)
    c.submit(1)
    c.receive(2, 1)


def gap(c: MultiPaxosCluster) -> None:
    """A new leader learns of a vote in slot 2, but not of the one in slot 1."""
    c.lead(1, 2)
    c.tell(1, 2)
    c.submit(1)
    c.cut(1, 2)
    c.propose(1)
    c.tell(1, 2)
    c.isolate(1)
    c.lead(2, 3)
    c.propose(2)
    c.tell(2, 3)


def forgotten_proposal(c: MultiPaxosCluster) -> None:
    """n1 proposes two commands.

    Only n3 votes for them, and n1 crashes before it has written its own votes. Then n2 leads.
    """
    c.lead(1, 2)
    c.propose_many(1, 2)
    c.begin(1)
    c.receive(1, 3)
    c.reboot(1)
    c.isolate(3)
    c.lead(2, 1)
    c.propose(2)


def vote_unknown_to_the_leader(c: MultiPaxosCluster) -> None:
    """n3 has voted in slot 2, where the leader has proposed nothing.

    Reads at n3 must be answered, although no client writes any more.
    """
    forgotten_proposal(c)
    c.recover(World())


def two_votes(c: MultiPaxosCluster) -> None:
    """A new leader learns of votes for two commands in one slot.

    One vote is its own, and the other is in a higher ballot.
    """
    forgotten_proposal(c)
    c.work(2)
    c.isolate(2)
    c.lead(3, 2)
    c.work(3)


def vote_for_a_former_leader(c: MultiPaxosCluster) -> None:
    """A follower's only vote in a slot is for a command that was not chosen.

    Before and after that slot, it has votes in the leader's ballot.
    """
    forgotten_proposal(c)
    c.tell(2, 3)
    c.ask(2, 1)
    c.choose(2, 1)
    c.cut(2, 3)
    c.propose(2)
    c.tell(2, 3)


def catching_up(c: MultiPaxosCluster) -> None:
    """A follower has missed two commands. The leader sends them again."""
    c.lead(1, 2)
    for _ in range(2):
        c.choose(1, 2)
    c.cut(1, 3)
    for _ in range(2 * SETTINGS["heartbeat_ticks"]):
        c.tick(1)
        c.ask(1, 3)


def late_request(c: MultiPaxosCluster) -> None:
    """A Prepare arrives again at a follower that has voted in its ballot and restarted."""
    c.tick_until(1, lambda: c.role(1) != "follower", MAX_TICKS)
    c.work(1)
    c.deliver(1, 2, again=True)
    c.tell(2, 1)
    c.submit(1)
    while len(c.links[1, 2]) > 1:
        c.deliver(1, 2, 1)
    c.work(2)
    c.reboot(2)
    c.tell(1, 2)


def many_slots(c: MultiPaxosCluster) -> None:
    """More slots are chosen at once than a Ready has room for.

    All of them must be applied, and then the next one.
    """
    c.lead(1, 2)
    c.propose_batch(1, 4_100)
    c.ask(1, 2)
    c.propose(1)
    for _ in range(3):
        c.ask(1, 2)


def unknown_commit(c: MultiPaxosCluster) -> None:
    """Only one node of a read's quorum has voted for a chosen command.

    This node does not know that the command is chosen.
    """
    c.lead(1, 2)
    c.choose(1, 2)
    c.isolate(1)
    for reader, other in ((3, 2), (2, 3)):
        c.read(reader)
        c.ask(reader, other)


def read_at_a_former_leader(c: MultiPaxosCluster) -> None:
    """A leader that is cut off receives a read, after another leader has chosen more commands."""
    c.lead(1, 2)
    c.choose(1, 2)
    c.isolate(1)
    c.lead(2, 3)
    for _ in range(2):
        c.choose(2, 3)
    c.cut(2, 1)
    c.submit_read(1)
    c.ask(1, 3)
    c.work(1)


def answer_from_before_a_restart(c: MultiPaxosCluster) -> None:
    """The reply to a read arrives when the reader has restarted and waits for another read."""
    c.lead(1, 2)
    c.read(3)
    c.tell(3, 2)
    c.reboot(3)
    c.choose(1, 2)
    c.submit_read(3)
    c.receive(2, 3)


def ballot_before_a_restart(c: MultiPaxosCluster) -> None:
    """A leader restarts after it has proposed a command.

    It must not propose another one in the same ballot.
    """
    c.lead(1, 2)
    c.propose(1)
    c.begin(1)
    c.receive(1, 3)
    c.reboot(1)
    c.lead(1, 2)
    c.choose(1, 2)


def state_machine_survives(c: MultiPaxosCluster) -> None:
    """Nodes restart with the commands that they have applied.

    One has written a later commit index than it has applied.
    """
    catching_up(c)
    c.choose(1, 2)
    c.deliver_all(1, 2)
    for n in c.hosts:
        c.begin(n)
        c.crash(n, 3)
        c.resume(n)
    c.recover()


@with_settings(max_open_slots=4)
def silent_followers(c: MultiPaxosCluster) -> None:
    """The leader limits what it accepts."""
    demand_backpressure(c, "max_open_slots")


@with_settings(**SETTINGS, max_open_slots=2)
def far_behind(c: MultiPaxosCluster) -> None:
    """Two followers have missed more slots than may be open. One gets the next, and promises."""
    c.tick_until(1, lambda: c.role(1) == "candidate")
    c.round_trip(1, 2, 3)
    for _ in range(6):
        c.replicate(1, (1, 2, 3))
    c.isolate(1)
    c.submit(1)
    c.receive(1, 4)
    c.tick_until(5, lambda: c.role(5) == "candidate")
    c.round_trip(5, 4)


@with_settings(**SETTINGS, max_batch_bytes=1, max_open_slots=2)
def new_leader_opens_too_many_slots(c: MultiPaxosCluster) -> None:
    """A node without any vote wins. Its proposals to another such node are lost."""
    c.tick_until(1, lambda: c.role(1) == "candidate")
    c.round_trip(1, 2, 3)
    for _ in range(6):
        c.replicate(1, (1, 2, 3))
    c.crash(1)
    c.crash(2)
    c.isolate(1)
    c.tick_until(5, lambda: c.role(5) == "candidate")
    c.round_trip(5, 3, 4)
    c.work(5)
    c.cut(5, 4)
    c.recover(World(down=(1, 2), brief=True))


def idle_leader(c: MultiPaxosCluster) -> None:
    """No client writes, and a refusal of the leader's first ballot arrives again."""
    c.lead(2, 3)
    c.lead(1, 3)
    c.redeliver(3, 1, 0)
    for _ in range(3):
        c.calm(2)
        c.pass_time([1], SETTINGS["heartbeat_ticks"])
        c.demand(c.links[1, 2] and c.links[1, 3], "n1's heartbeat is late", _HEARTBEATS)


@with_settings(**SETTINGS, max_batch_bytes=1)
def catching_up_under_load(c: MultiPaxosCluster) -> None:
    """A follower lacks many batches, and each new commit makes it ask for them again.

    If its votes say that it has committed a batch, the next one must not wait for a heartbeat.
    """
    c.lead(1, 2)
    c.propose_batch(1, 16)
    c.talk((1, 2), 4)
    has_caught_up = applied_by(c, [3])
    c.isolate(3)
    for _ in range(8):
        c.replicate(1, c.ids)
    if any(type(m) is Accepted and m.commit_index == m.last_slot for m in c.history[3, 1]):
        within(c, DEADLINE, has_caught_up, "n3 did not catch up")


@with_settings(**BRISK)
def reads_without_a_quorum(c: MultiPaxosCluster) -> None:
    """A node is cut off. Its client asks again after each timeout (requirement 9)."""

    def read() -> None:
        c.read(1)
        c.pass_time([1], ELECTION_TICKS)
        c.isolate(1)

    demand_bounded_memory(c, 1, read, bytes, "contexts of old reads")


@with_settings(**BRISK)
def chosen_runs_are_forgotten(c: MultiPaxosCluster) -> None:
    """A follower stays silent, while the others choose more and more commands."""
    c.lead(1, 2)
    demand_bounded_memory(c, 1, lambda: c.replicate(1, (1, 2)), Run, "chosen runs")


@timed
def batch_is_lost(c: MultiPaxosCluster) -> None:
    """A follower has missed a chosen command, and the first copy for it is lost too."""
    c.lead(1, 2)
    c.choose(1, 2)
    c.cut(1, 3)
    c.tick(1)
    c.ask(1, 3)
    c.cut(1, 3)
    within(c, DEADLINE, applied_by(c, [3]), "n1 did not repair a loss")


def former_leader_is_asked_for_commands(c: MultiPaxosCluster) -> None:
    """A follower says that it is behind. Its leader has restarted in the meantime."""
    c.lead(1, 2)
    c.choose(1, 2)
    c.cut(1, 3)
    c.pass_time([1], SETTINGS["heartbeat_ticks"])
    c.tell(1, 3)
    c.reboot(1)
    c.tell(3, 1)


@with_settings(**SETTINGS, max_open_slots=2)
def long_promise(c: MultiPaxosCluster) -> None:
    """A promise has more votes than slots may be open, but no gap between them."""
    c.lead(1, 2)
    for _ in range(6):
        c.choose(1, 2)
    c.lead(3, 2)


SCENARIOS = {
    3: (
        late_vote,
        late_promise,
        gap,
        two_votes,
        vote_for_a_former_leader,
        catching_up,
        late_request,
        unknown_commit,
        read_at_a_former_leader,
        answer_from_before_a_restart,
        ballot_before_a_restart,
        many_slots,
        vote_unknown_to_the_leader,
        state_machine_survives,
        silent_followers,
        *CONTRACT_RUNS,
        *LEASE_SCENARIOS,
        *FIRST_ATTEMPTS,
        idle_leader,
        *ELECTION_SCENARIOS,
        catching_up_under_load,
        reads_without_a_quorum,
        chosen_runs_are_forgotten,
        former_leader_is_asked_for_commands,
        long_promise,
        batch_is_lost,
        late_lease_vote,
        *FREEDOMS_OF_LOGS,
        timeouts_are_even,
        long_log_is_read_in_batches,
        long_promise_is_read_in_pages,
    ),
    5: (far_behind, new_leader_opens_too_many_slots),
}
"""The scenarios, by the number of nodes."""


def draw_settings(random: Random) -> dict[str, Any]:
    """Settings that make rare events frequent: impatient nodes, small batches, few open slots."""
    return draw_tested(random, Config)


RUNS = Runs(
    MultiPaxosCluster,
    MultiPaxos,
    draw_settings,
    SCENARIOS,
    SETTINGS,
    situations=SITUATIONS,
    weighted=True,
    draw_features=draw_leases,
    proof="multi-paxos",
    full_ends=4,
    brief_runs=3,
    undefended_runs=7,
    featured_runs=6,
    outage_runs=10,
    loaded_runs=1,
    has_lax_callers=True,
    optional_checks={RESTARTS: f"{RESTARTS}, which no node showed in `_timer.elapsed`"},
    clock_bound="max_clock_error",
    runs_with_ids=3,
    disturbances=DISTURBANCES,
    pending_runs=4,
    log_driver=MultiPaxosLogDriver,
    varies_data=True,
    quick_runs=quick_runs.MULTI_PAXOS,
    quick_extras=quick_runs.MULTI_PAXOS_WITH_EXTRAS,
)
"""How `impl/multi_paxos` is run."""
