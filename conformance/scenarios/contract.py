"""Scripted runs that check what every replicated log guarantees its caller beyond safety.

Random runs cannot show this. There, a node may do less than the spec, because the network could be
the cause. Here, the run leaves no other cause. The runs use only the public interface of a node,
and do not depend on when it builds a message.

Such a run ends at its first violation, and is not shrunk: without some of its events, a correct
node would fail it, too.
"""

from collections import Counter
from collections.abc import Sequence
from copy import deepcopy
from functools import partial
from itertools import product

from ionian.conformance.oracles.checks import (
    Check,
    liveness,
    promise,
    safety,
    time_bound,
)
from ionian.conformance.oracles.commands import commands_in
from ionian.conformance.oracles.liveness import Stuck, World, leadership
from ionian.conformance.oracles.long_wait import SERVICE
from ionian.conformance.oracles.steady_load.requests import Command
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.host import LogHost
from ionian.impl.options import options_of
from ionian.impl.simulation.cluster import CONFIGS
from ionian.model_check.shared.words.wording import listed

LONG = 60
"""Ticks: three of the longest election timeouts, with the default settings."""
_WORK = ("committed", "read_states", "messages", "messages_after_write", "soft_state")
"""The fields of a Ready for which a client or another node waits."""
_IRREGULAR_BATCHES = (
    (b"\0",),
    (b"\xff" * 4,),  # it sorts after the mark of Raft's configurations
    (b"\xff" * 4,),
    (b" \x80\0",),
    (b"mm", b"\0Z \r", b"mm", b"mm", b"\xff", b" a\0"),
    (b"b", b"a"),
    (b"b", b"a"),
)
"""Other runs number their commands, so that a batch is sorted and has no command twice."""

ELECTS = time_bound(
    "election-time", "Election timeouts are random, so split votes end (Raft, section 5.2)."
)
_LAST_INDEX = safety("returned-index", "A leader returns the index of the last command.")
_IN_ORDER = safety("whole-batches", "A node accepts a whole batch, in order.")
_ANY_COMMANDS = safety("any-commands", "Commands are any bytes and may repeat.")
_BATCH_SIZE = promise("max-batch-bytes", "Only a single command may exceed the limit.")
_HAS_READY = promise("has-ready", "A caller asks for a Ready only if there is work.")
READ_ENDS = time_bound("read-time", "A read ends if the leader stays and no message is lost.")
_ANY_IDS = liveness("any-ids", "Nodes may have any ids that Config accepts.")
_BACKPRESSURE = promise("backpressure", "A leader accepts commands up to its limit.")
_ONE_READY = promise(
    "has-ready", "A node has no Ready until the caller has confirmed the last one."
)
_COMES_TO_REST = liveness("comes-to-rest", "A node that gets no input runs out of work.")
_YIELDS = time_bound(
    "ignore-candidates", "Without check_quorum, a node that hears a leader may still vote."
)
_ONE_ANSWER = promise("one-answer", "While no message is repeated, each read is answered once.")
_NO_LOST_READ = promise(
    "one-answer", "A node without a leader refuses a read, or answers it later."
)
_ONCE = safety(
    "at-most-once", "With the default Config, no duplicate makes a proposal take effect twice."
)
_NAMES_LEADER = promise(
    "forward-proposals", "Without forward_proposals, a follower refuses, and names the leader."
)


def elected(c: ScriptedCluster, nodes: ScriptedCluster) -> int:
    """Time passes in this cluster or a second one, until it has a leader. Returns that."""
    nodes.elect_among(nodes.ids)
    late = "all messages arrived, but no node was elected"
    c.demand_by_now(lambda: leadership(nodes), late, ELECTS, partial(nodes.pass_time, nodes.ids, 1))
    return nodes.elect_among(nodes.ids)


def stabilized(c: ScriptedCluster) -> Sequence[int]:
    """Let the cluster elect a leader and become idle. Returns the nodes, the leader first."""
    c.stabilize()
    leader = elected(c, c)
    c.pass_time(c.ids, 4)
    return leader, *c.others(leader)


@with_settings()
def batches_keep_their_order(c: ScriptedCluster) -> None:
    """Two batches arrive at the leader before its next Ready. Then one arrives at a follower.

    A second cluster gets batches whose commands are binary, unsorted and repeated.
    """
    leader, follower, _ = stabilized(c)
    host = c.hosts[leader]
    assert isinstance(host, LogHost), "only a replicated log takes batches"
    tick = partial(c.pass_time, c.ids, 1)
    if not host.machine.commands:  # an index is only predictable if all earlier ones are applied
        c.propose(leader, b"first")
        c.pass_time(c.ids, 4)
        late = f"n{leader} has not applied its first command"
        c.demand_by_now(lambda: b"first" in host.machine.commands, late, Command.bound, tick)
    start, known, first = host.applied_index, len(host.machine.commands), c.requests + 1
    found, wanted = [c.propose_batch(leader, 3), c.propose_batch(leader, 3)], [start + 3, start + 6]
    wrong = f"n{leader} returned the indices {found} for batches that end at {wanted}"
    c.demand(found == wanted, wrong, _LAST_INDEX)
    c.propose_batch(follower, 3)
    c.pass_time(c.ids, 4)
    sent = [b"command %d" % number for number in range(first, first + 9)]
    applied = host.machine.commands[known:]
    wrong = f"clients sent commands {first} to {first + 8}, but n{leader} applied {applied}"
    if applied == sent[: len(applied)]:
        c.demand_by_now(lambda: host.machine.commands[known:][8:], wrong, Command.bound, tick)
    c.demand(host.machine.commands[known:] == sent, wrong, _IN_ORDER)
    other = c.with_ids(tuple(c.ids))
    leader = elected(c, other)
    for n in (leader, other.others(leader)[0]):
        demand_any_commands(c, other, n)


def demand_any_commands(c: ScriptedCluster, other: ScriptedCluster, n: int) -> None:
    """A node of a second cluster applies the commands that it gets, whatever their bytes."""
    host = other.hosts[n]
    tick = partial(other.pass_time, other.ids, 1)
    probe = b"command at n%d" % n

    def is_served() -> bool:
        return probe in host.machine.commands

    def submit() -> None:
        other.propose(n, probe)
        other.pass_time(other.ids, 4)

    # An ordinary command comes first, so that a slow node is not blamed on the bytes.
    submit()
    late = f"n{n} has not applied a command within 4 ticks"
    c.demand_by_now(is_served, late, Command.bound, submit)
    known = len(host.machine.commands)
    sent: list[bytes] = []

    def applied() -> list[bytes]:
        return [command for command in host.machine.commands[known:] if command != probe]

    for batch in _IRREGULAR_BATCHES:
        if batch[1:]:
            other.propose_together(n, batch)
        else:
            other.propose(n, batch[0])
        sent += batch
    other.pass_time(other.ids, 4)
    wrong = f"n{n} got {sent}, but applied {applied()}"
    if applied() == sent[: len(applied())]:
        c.demand_by_now(lambda: len(applied()) >= len(sent), wrong, Command.bound, tick)
    c.demand(applied() == sent, wrong, _ANY_COMMANDS)


@with_settings(max_batch_bytes=20)
def messages_are_limited(c: ScriptedCluster) -> None:
    """More commands arrive than fit into a message, at last by a single byte."""
    leader, follower, _ = stabilized(c)
    c.propose_batch(leader, 6)
    c.talk([leader])
    for batch in ([b"a" * 10, b"b" * 11], [b"c" * 10, b"d" * 11, b"e" * 10]):
        c.propose_together(leader, batch)
        c.talk([leader])
    size = max((sum(map(len, commands_in(m))) for m in c.links[leader, follower]), default=0)
    c.demand(
        size <= 20,
        f"n{leader} sent {size} bytes of commands in one message; max_batch_bytes is 20",
        _BATCH_SIZE,
    )


def demand_no_hidden_work(c: ScriptedCluster, n: int) -> None:
    """If a node says that it has no Ready, then a Ready would be empty."""
    host = c.hosts[n]
    if c.follows_script and not host.has_work():  # a node with a clock cannot be copied
        ready = deepcopy(host.node).ready()
        hidden = [name for name in _WORK if getattr(ready, name, None)]
        wrong = f"n{n}'s has_ready() is false, but its Ready has {listed(hidden)}"
        c.demand(not hidden, wrong, _HAS_READY)


@with_settings(max_batch_bytes=1)
def no_work_is_hidden(c: ScriptedCluster) -> None:
    """Clients write and read at each node. A node that reports no work must hold nothing back."""
    for asked, request in product(stabilized(c), ("propose_batch", "read")):
        c.call([(request, asked)])
        for _, n in product(range(8), c.hosts):
            for sender in c.hosts:
                c.deliver_all(sender, n)
            demand_no_hidden_work(c, n)
            c.work(n)


@with_settings()
def work_arrives_during_a_write(c: ScriptedCluster) -> None:
    """A command and a read arrive at a leader that is writing."""
    leader, *_ = stabilized(c)
    c.call([("propose", leader), ("begin", leader), ("propose", leader), ("read", leader)])
    has_second = leader in c.writing and c.hosts[leader].has_work()
    c.demand(not has_second, f"n{leader}'s has_ready() is true during its write", _ONE_READY)


def demand_rest(c: ScriptedCluster, n: int) -> None:
    """A caller takes Readys while there are any, so they must end."""
    for _ in range(100):
        c.work(n)
    c.demand(not c.hosts[n].has_work(), f"n{n} hands out Readys forever", _COMES_TO_REST)


def demand_deaf_leader_is_replaced(c: ScriptedCluster) -> None:
    """A leader hears nobody, and reaches one follower. That one must support the other."""
    leader, voter, candidate = stabilized(c)

    def is_replaced() -> bool:
        return "leader" in (c.role(voter), c.role(candidate))

    def tick() -> None:
        c.tick(leader)
        c.tell(leader, voter)
        c.isolate(leader)
        c.pass_time([voter, candidate], 1)

    for _ in range(LONG):
        if not is_replaced():
            tick()
    late = f"n{leader} can commit nothing, but n{voter} ignores n{candidate}"
    c.demand_by_now(is_replaced, late, _YIELDS, tick)


def demand_single_answers(c: ScriptedCluster) -> None:
    """No node has answered a read twice."""
    for n, host in c.hosts.items():
        for context, times in Counter(host.answered).most_common(1):
            c.demand(times == 1, f"n{n} has answered {context!r} {times} times", _ONE_ANSWER)


@with_settings()
def reads_end_once(c: ScriptedCluster) -> None:
    """Clients read and write at each node, and all messages arrive once."""
    for n in stabilized(c):
        c.call([("read", n), ("propose", n)])
        c.pass_time(c.ids, 2)
        demand_rest(c, n)
    demand_single_answers(c)


@with_settings()
def read_before_the_first_election(c: ScriptedCluster) -> None:
    """A client that gets neither a refusal nor an answer waits for a whole timeout."""
    if c.read(1):
        c.calm()
        stabilized(c)
        c.demand(c.hosts[1].answered, "n1 has accepted a read, and dropped it", _NO_LOST_READ)


@with_settings(forward_proposals=False)
def followers_name_the_leader(c: ScriptedCluster) -> None:
    """A command arrives at a follower that may not pass it on, and then at one with the default."""
    leader, follower, _ = stabilized(c)
    is_refused = not c.propose(follower) and getattr(c.refusal, "leader", None) == leader
    c.demand(is_refused, f"n{follower} does not refer its client to n{leader}", _NAMES_LEADER)
    _propose_with_the_default(c, follower)


def _propose_with_the_default(c: ScriptedCluster, follower: int) -> None:
    """The clusters of the tests forward unless they are told not to. A plain Config must not."""
    default = options_of(CONFIGS[c.protocol])["forward_proposals"].default
    c.restart_with(follower, "forward_proposals", default)
    c.pass_time(c.ids, 4)
    c.propose(follower, b"once")
    c.work(follower)
    for n in c.others(follower):
        for _ in c.links[follower, n][:]:
            c.deliver(follower, n, again=True)
    c.pass_time(c.ids, 4)
    times = max(host.machine.commands.count(b"once") for host in c.hosts.values())
    c.demand(times <= 1, f"one proposal at n{follower} is applied {times} times", _ONCE)


@with_settings()
def read_outlives_a_former_leader(c: ScriptedCluster) -> None:
    """A leader is replaced while it alone holds a command.

    A follower's read reaches it first, and then it crashes. No client asks again.
    """
    former, *others = stabilized(c)
    c.submit(former)
    leader = c.elect_among(others)
    c.pass_time(others, 4)
    c.isolate(former)
    (reader,) = c.others(former, leader)
    c.read(reader)
    c.round_trip(reader, former, leader)
    c.crash(former)
    c.pass_time(others, LONG)
    c.demand_by_now(
        lambda: c.hosts[reader].answered,
        f"n{reader} has not answered a read for {LONG} ticks",
        READ_ENDS,
        lambda: c.pass_time(others, 1),
    )


@with_settings()
def any_ids(c: ScriptedCluster) -> None:
    """The nodes of a second cluster have the ids 70, the lowest legal one, and 9.

    Each is the first candidate once.
    """
    ids = (70, 1 if c.protocol == "raft" else 0, 9)
    for first in ids:
        other = c.with_ids(ids)
        other.elect_among(ids, first)
        demand_recovery(c, other, World(), _ANY_IDS)


def demand_recovery(c: ScriptedCluster, other: ScriptedCluster, world: World, rule: Check) -> None:
    """A second cluster serves its clients. `rule` is the check that fails if it is stuck."""
    try:
        other.recover(world)
    except Stuck as stuck:
        c.demand(False, str(stuck), rule if stuck.rule is SERVICE else stuck.rule)


def demand_backpressure(c: ScriptedCluster, setting: str) -> int:
    """The leader hears from nobody. A setting leaves room for four commands. Returns the leader."""
    leader, *_ = stabilized(c)
    accepted = 0
    for _ in range(6):
        accepted += c.propose(leader)
        c.work(leader)
    c.demand(
        accepted == 4,
        f"n{leader} accepted {accepted} uncommitted commands; {setting} has room for 4",
        _BACKPRESSURE,
    )
    return leader


CONTRACT_RUNS = (
    batches_keep_their_order,
    messages_are_limited,
    no_work_is_hidden,
    read_outlives_a_former_leader,
    any_ids,
    work_arrives_during_a_write,
    reads_end_once,
    followers_name_the_leader,
    read_before_the_first_election,
)
"""The runs, for three nodes."""
