"""Whatever a contract lets a caller do, some run of the short test does.

Each row is a sentence of a core's contract or reference page, with its requirement. If a contract
grants something new, add a row, and then a run that uses it.
"""

import pkgutil
from collections import Counter, defaultdict
from collections.abc import Iterator

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, SEEDS, Campaign
from ionian.conformance.scenarios.freedoms import nodes_share_contexts
from ionian.conformance.scenarios.outcome import Outcome
from ionian.conformance.scenarios.worst_case_caller import LaxStorage
from ionian.impl import multi_paxos, paxos, raft
from ionian.impl.host import Host, events

pytestmark = [pytest.mark.slow, pytest.mark.inside]

OF_ALL = {
    "a tick between ready and advance",
    "a message between ready and advance",
    "a command between ready and advance",
    "a write's messages leave before advance",
    "a message is lost",
    "a message is duplicated",
    "a message overtakes another",
    "a message outlives a restart of its receiver",
    "a crash loses a whole write",
    "a crash keeps a part of a write",
    "a restart changes an option",
    "nodes have different options",
    "an id needs more than 32 bits",
}
OF_LOGS = OF_ALL | {
    "a read between ready and advance",
    "messages leave before the write",
    "a forwarded command arrives twice",
    "two nodes have the same context",
    "a context is empty",
    "a refused client tries again",
    "a client repeats a command",
    "the caller reuses its list of commands",
    "a clock or a storage raises an error",
}
FREEDOMS = {
    "raft": OF_LOGS
    | {
        "a Ready is taken without work",
        "a transfer between ready and advance",
        "a membership change between ready and advance",
        "a snapshot is reported between ready and advance",  # 8
        "a transfer of a snapshot succeeds",
        "a transfer of a snapshot fails",
        "a follower compacts",  # 7
        "a leader compacts",
        "a snapshot is older than the last applied entry",  # 3
        "a snapshot is a bare state",
        "a storage keeps entries from before its snapshot",
        "a storage has no snapshot at the moment",
        "a storage hides what is being written",
        "a state machine survives a crash",  # 10
        "a node is told to campaign",
        "a node joins",  # 11
        "members are given as iterators",
        "a change replaces an unfinished one",
        "a clock begins below zero",  # 12
        "a clock stands still between events",
        "a node has a tracer",
    },
    "multi_paxos": OF_LOGS
    | {
        "a start without a storage",
        "a start with an older commit index",  # 2
        "a state machine survives a crash",  # 8
        "a follower reads",  # 9
        "a clock's interval moves back",  # 10
        "quorums are not majorities",
    },
    "paxos": OF_ALL
    | {
        "a start without a state",  # 3
        "a start with the default state",
        "a client proposes again after a restart",
        "a node has only some roles",  # 5
        "a value is empty",
        "quorums are not majorities",
        "the phases have different quorums",
    },
}
BETWEEN = {
    events.Tick: "a tick",
    events.Deliver: "a message",
    events.Propose: "a command",
    events.Read: "a read",
    events.Transfer: "a transfer",
    events.ChangeMembers: "a membership change",
    events.ReportSnapshot: "a snapshot is reported",
}


class Caller:
    """What the callers of one run have done, as far as their hosts and nodes show it."""

    def __init__(self):
        self.used = set()
        self.earlier = defaultdict(set)
        self.configs = {}
        self.times = {}
        self.messages = {}
        """By id: each sent message, its number, and its receiver's restarts at that time."""
        self.restarts = Counter()
        self.arrived = defaultdict(list)

    def note(self, freedom, is_used=True):
        if is_used:
            self.used.add(freedom)

    def repeats(self, kind, value):
        is_known = value in self.earlier[kind]
        self.earlier[kind].add(value)
        return is_known

    def before(self, host, event):
        is_late = getattr(host, "owes_advance", False)
        if type(event) in BETWEEN and (host.writing is not None or is_late):
            self.note(f"{BETWEEN[type(event)]} between ready and advance")
        self.note("a write's messages leave before advance", is_late)
        self.of_config(host.id, host.config)
        if event.now is not None:
            last = self.times.get(host.id)
            self.times[host.id] = event.now
            self.note("a clock begins below zero", event.now < 0)
            self.note("a clock stands still between events", last == event.now)
            self.note("a clock's interval moves back", last is not None and event.now < last)
        match event:
            case events.Deliver(message=message):
                self.of_delivery(host.id, message)
            case events.Crash(surviving=surviving) if host.disk.unsynced:
                self.note(f"a crash {'keeps a part of a' if surviving else 'loses a whole'} write")
            case events.Restart():
                self.restarts[host.id] += 1
            case events.Campaign():
                self.note("a node is told to campaign")
            case events.BeginWrite():
                self.note("a Ready is taken without work", not host.has_work())
            case events.Compact(index=index):
                self.note(f"a {host.node.role.value} compacts")
                self.note(
                    "a snapshot is older than the last applied entry", index < host.applied_index
                )
            case events.ReportSnapshot(delivered=delivered):
                self.note(f"a transfer of a snapshot {'succeeds' if delivered else 'fails'}")
            case events.Read() | events.Propose():
                self.of_request(host, event)

    def of_config(self, n, config):
        options = {name: getattr(config, name) for name in config.__dataclass_fields__}
        del options["id"]
        self.note("a restart changes an option", self.configs.get(n, options) != options)
        self.configs[n] = options
        self.note("nodes have different options", any(o != options for o in self.configs.values()))
        self.note("an id needs more than 32 bits", n >= 2**32)
        self.note("a node joins", n not in options.get("voters", [n]))
        self.note("a node has only some roles", n not in options.get("proposers", [n]))
        self.note("quorums are not majorities", options.get("quorums"))
        sizes = options.get("phase_1_quorum"), options.get("phase_2_quorum")
        self.note("the phases have different quorums", sizes[0] != sizes[1])

    def of_delivery(self, n, message):
        if id(message) not in self.messages:
            return
        _, number, restarts = self.messages[id(message)]
        link = self.arrived[message.sender, n]
        is_forwarded = isinstance(message, raft.messages.Proposal | multi_paxos.Propose)
        self.note("a message is duplicated", number in link)
        self.note("a forwarded command arrives twice", number in link and is_forwarded)
        self.note("a message overtakes another", number not in link and number < max(link or [0]))
        self.note("a message outlives a restart of its receiver", restarts < self.restarts[n])
        link.append(number)

    def of_request(self, host, event):
        n = host.id
        self.note("a refused client tries again", n in self.earlier["refused"])
        if type(event) is events.Read:
            is_new_here = not self.repeats(n, event.context)
            is_known = self.repeats("contexts", event.context)
            self.note("two nodes have the same context", is_new_here and is_known)
            self.note("a context is empty", not event.context)
            self.note("a follower reads", getattr(host.node, "leader", None) not in (None, n))
        else:
            self.note("a client repeats a command", self.repeats("commands", event.command))
            self.note("a value is empty", not event.command)
            has_proposed = self.repeats("proposers", n)
            self.note("a client proposes again after a restart", has_proposed and self.restarts[n])

    def after(self, host, event):
        sent = getattr(event, "messages", ())
        self.note("messages leave before the write", sent and host.disk.unsynced)
        for m in sent:
            self.messages[id(m)] = m, len(self.messages), self.restarts[m.receiver]
        if type(event) is events.Compact:
            self.note("a snapshot is a bare state", host.disk.storage.snapshot().members is None)


class Watcher:
    """Tells the `Caller` of the present run about the calls of hosts, nodes and storages."""

    def __init__(self, monkeypatch):
        self.caller = Caller()
        self.monkeypatch = monkeypatch
        self.around(Host, "handle", self.event)
        self.around(raft.Raft, "__init__", self.start_of_raft)
        self.around(raft.Raft, "change_members", self.change)
        self.around(multi_paxos.Node, "__init__", self.start_of_multi_paxos)
        self.around(paxos.Acceptor, "__init__", self.start_of_paxos)
        self.around(LaxStorage, "snapshot", self.snapshot)
        for node in (raft.Raft, multi_paxos.Node):
            self.around(node, "propose_batch", self.batch)
        self.around("ionian.conformance.oracles.driven_cluster.DrivenCluster", "lose", self.loss)
        self.around(
            "ionian.conformance.scenarios.failing_calls.PlainCaller", "note_read", self.read
        )
        self.batches = []

    def around(self, owner, name, watch):
        if isinstance(owner, str):
            owner = pkgutil.resolve_name(owner)
        original = getattr(owner, name)
        self.monkeypatch.setattr(owner, name, lambda *a, **k: watch(original, *a, **k))

    def event(self, handle, host, event):
        self.caller.before(host, event)
        self.batches.clear()
        try:
            sent = handle(host, event)
        except raft.ProposalRefused, multi_paxos.ProposalRefused:
            self.caller.repeats("refused", host.id)
            raise
        self.caller.after(host, event)
        is_reused = any(commands != copy for commands, copy in self.batches)
        self.caller.note("the caller reuses its list of commands", is_reused)
        return sent

    def batch(self, propose_batch, node, commands):
        self.batches.append((commands, commands[:]))
        return propose_batch(node, commands)

    def loss(self, lose, cluster, sender, receiver, position=0):
        self.caller.note("a message is lost", cluster.links[sender, receiver][position:])
        lose(cluster, sender, receiver, position)

    def read(self, note_read, caller, name):
        try:
            note_read(caller, name)
        except OSError:
            self.caller.note("a clock or a storage raises an error")
            raise

    def snapshot(self, snapshot, storage):
        found = snapshot(storage)
        self.caller.note("a storage has no snapshot at the moment", storage.has_lacked)
        return found

    def change(self, change_members, node, voters, learners=()):
        is_unfinished = not node.members.is_settled
        index = change_members(node, voters, learners)
        self.caller.note("members are given as iterators", isinstance(voters, Iterator))
        self.caller.note("a change replaces an unfinished one", is_unfinished)
        return index

    def start_of_raft(
        self, start, node, config, storage, random, tracer=None, clock=None, applied=0
    ):
        start(node, config, storage, random, tracer, clock, applied=applied)
        self.caller.note("a state machine survives a crash", applied)
        keeps_entries = not applied and node.commit_index >= storage.first_index()
        self.caller.note("a storage keeps entries from before its snapshot", keeps_entries)
        self.caller.note("a storage hides what is being written", isinstance(storage, LaxStorage))
        self.caller.note("a node has a tracer", tracer)

    def start_of_multi_paxos(
        self, start, node, config, random, storage=None, applied=0, clock=None
    ):
        start(node, config, random, storage, applied, clock)
        self.caller.note("a start without a storage", storage is None)
        self.caller.note("a state machine survives a crash", applied)
        self.caller.note("a start with an older commit index", node.commit_index < applied)

    def start_of_paxos(self, start, acceptor, config, state=None):
        start(acceptor, config, state)
        self.caller.note("a start without a state", state is None)
        self.caller.note("a start with the default state", state == paxos.AcceptorState())


def short_test(runs):
    """Its runs in clusters. The scripted ones and the small seeds come first."""
    campaign = Campaign(runs, quick=True)
    (part,) = campaign.parts(range(SEEDS))
    planned = []
    for seed in part.seeds:
        for _ in part.runs.outcomes(seed, campaign.nodes_of(seed), collecting(planned)):
            pass
    return [each for each in planned if each.func != part.runs.log_alone]


def collecting(planned):
    return lambda each: planned.append(each) or Outcome(0, 0)


@pytest.mark.parametrize("core", FREEDOMS)
def test_the_short_test_uses_each_freedom(core, monkeypatch):
    watcher, counts = Watcher(monkeypatch), Counter()
    for planned in short_test(IMPLEMENTATIONS[core]):
        watcher.caller = Caller()
        assert planned().failure is None
        counts.update(watcher.caller.used)
        if FREEDOMS[core] <= counts.keys():
            break
    assert FREEDOMS[core] - counts.keys() == set()


@pytest.mark.parametrize("core", ["raft", "multi_paxos"])
def test_random_runs_share_contexts_too(core, monkeypatch):
    watcher, runs = Watcher(monkeypatch), IMPLEMENTATIONS[core]

    def shares(planned):
        watcher.caller = Caller()
        assert planned().failure is None
        return "two nodes have the same context" in watcher.caller.used

    random_runs = [each for each in runs.plan(0, 3) if each.func == runs.generated]
    assert any(shares(each) for each in random_runs if each.args[0].settings.get("lax"))


def test_a_leader_that_knows_reads_by_their_context_alone_is_found(monkeypatch):
    step, seen = raft.Raft.step, set()

    def step_once(node, m):
        if type(m) is raft.messages.ReadRequest:
            if m.context in seen:
                return
            seen.add(m.context)
        step(node, m)

    monkeypatch.setattr(raft.Raft, "step", step_once)
    failure = IMPLEMENTATIONS["raft"].scenario(nodes_share_contexts, 3).failure
    assert "has not answered b'1'" in str(failure.error)
