"""What the search needs to know of the Raft lab: its exchanges, and how to classify steps.

Runs have at most four terms, and clients' commands for the first two entries of a log. An exchange
is an election with one voter, a heartbeat with its reply, a command, an old message that arrives
again, or a restart. Commands and restarts begin with the stages of the lab that need them.

The kind of a step keeps the conditions in Figure 2 of the Raft paper, and drops the numbers. So "a
node votes for a candidate with an older log" is a kind of its own, and its first run is graded.
"""

from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import permutations
from typing import Any, NamedTuple

from ionian.conformance.labs.raft_node import Node
from ionian.conformance.labs.raft_reasons import State, skipped_rule
from ionian.conformance.labs.search.snapshots import LARGEST, Snapshot
from ionian.conformance.labs.search.steps import NODES, Local, Model, Run, Situation, Step, compared
from ionian.conformance.labs.stages import CRASHES, REPLICATION, Stage
from ionian.conformance.own_raft.node import Disk
from ionian.conformance.own_raft.values import Reader, Sent, packed, unpacked
from ionian.model_check.traces.ionian.lines import Header

TERMS = 4
ENTRIES = 2
_NAMES = {n: f"n{n}" for n in NODES}
_HEADER = Header(tuple(_NAMES.values()), writes_logged=False)
_OF_LEADERS = ("next_index", "match_index")
_PERSISTENT = ("term", "voted_for", "log_terms")
_IN_STATE = ("current_term", "voted_for", "role", "commit_index", "log")
_NOT_COMPARED = {"name", "nodes", "peers", "disk", "outbox", "election_timer", *_IN_STATE}
_LEFT_OUT = {
    "follower": _NOT_COMPARED | {"votes", "next_index"},
    "candidate": _NOT_COMPARED | {"next_index"},
    "leader": _NOT_COMPARED | {"votes"},
}
"""The fields without a fingerprint, by role. Those of an earlier role would multiply the states."""
_OF_THE_SKELETON = {"votes", "applied", "last_applied", *_OF_LEADERS}
"""Fields of the file that the student starts from. Any other compared field is the student's."""


@dataclass
class _Machine:
    student: Any
    disk: Disk


class _View(NamedTuple):
    state: State
    has_applied_its_commits: bool
    unsaved: tuple[str, ...]
    """The persistent fields that a restart would change."""
    fields: Hashable
    added_fields: tuple[Hashable, ...]
    progress: tuple[Hashable, ...]
    """A leader's indexes for each node."""


class RaftModel(Model[_View]):
    """The student's nodes, behind the adapter that the runs use too."""

    def __init__(self, stage: Stage, student_class: type[Any]) -> None:
        super().__init__(stage)
        self._class = student_class
        self._adapters: dict[int, Node] = {}
        self._readers: dict[int, Reader] = {}
        self._restored: dict[Hashable, State] = {}
        self._messages: dict[Hashable, Sent] = {}

    def new_node(self, n: int, disk: Disk | None = None) -> _Machine:
        """A node that starts from a disk."""
        disk = Disk() if disk is None else disk
        adapter = self._adapters[n] = Node(self._class, _NAMES[n], [*_NAMES.values()], disk)
        if n not in self._readers:
            self._readers[n] = Reader(adapter, _HEADER, n - 1)
        return _Machine(adapter.student, disk)

    def start(self) -> Run[_View]:
        """An empty run, after a warm-up that finds the student's counters.

        A leader repeats its requests until such fields grow large, so `Fingerprints` ignores them
        from the first state on.
        """
        run = super().start()
        (n, peer, _) = NODES
        requests = _campaign(run, n, 1)
        for _ in range(LARGEST + 1):
            run.ask(requests, peer)
            if run[n].state.role == "leader":
                _heartbeat(run, n, peer)
        return super().start()

    def handle(self, n: int, node: _Machine, event: Any) -> Sequence[Sent]:
        """Apply an event, and return the messages. A timer expires without the ticks before it."""
        if event is Local.RESTART:
            node.student = self.new_node(n, node.disk).student
            return ()
        adapter = self._adapters[n]
        adapter.resume(node.student)
        if event is Local.TIMEOUT:
            node.student.election_timer = 0
            sent = adapter.tick()
        elif isinstance(event, bytes):
            sent = adapter.propose(event.decode())
        else:
            sent = adapter.receive(unpacked(event.data))
        return [self._message(n, m) for m in sent]

    def _message(self, n: int, m: Any) -> Sent:
        """A student's message in the checker's form.

        Equal messages are one object, so their steps are found again.
        """
        key = repr(m["own"]) if hasattr(m["own"], "__match_args__") else packed(m), n, m["to"]
        if key not in self._messages:
            (self._messages[key],) = self._readers[n].messages("receive", [m])
        return self._messages[key]

    def view_of(self, n: int, node: _Machine) -> _View:
        """Summarize a node. Of its disk, only the names of the unsaved fields count."""
        adapter = self._adapters[n]
        own = vars(node.student)
        left_out = _LEFT_OUT[adapter.role]
        fields = self.fingerprints.of({k: v for k, v in own.items() if k not in left_out})
        added = tuple(
            (name, "a node" if value in _NAMES.values() else value)
            for name, value in fields.items()
            if name not in _OF_THE_SKELETON
        )
        committed = [command for _, command in adapter.log[: adapter.commit_index] if command]
        has_applied = committed == [*filter(None, adapter.applied)]
        tables = [own[name] for name in _OF_LEADERS if isinstance(own.get(name), dict)]
        followers = _NAMES.values() if adapter.role == "leader" else ()
        progress = tuple(repr([table.get(name) for table in tables]) for name in followers)
        state = State.of(adapter)
        unsaved = self._unsaved(n, state, node.disk) if CRASHES in self.stages else ()
        return _View(state, has_applied, unsaved, tuple(fields.values()), added, progress)

    def _unsaved(self, n: int, state: State, disk: Disk) -> tuple[str, ...]:
        """The persistent fields that would differ after a restart from this disk."""
        key = n, *disk._values.items()
        if key not in self._restored:
            try:
                restarted = Node(self._class, _NAMES[n], [*_NAMES.values()], Snapshot(disk).copy())
            except Exception:
                return ("everything",)
            self._restored[key] = State.of(restarted)
        restored = self._restored[key]
        return tuple(f for f in _PERSISTENT if getattr(restored, f) != getattr(state, f))

    def kind_of(self, before: _View, step: Step[_View]) -> Hashable:
        """The event, the direction of each change, and the conditions of Figure 2."""
        old = before.state
        new = step.after.view.state
        event = step.event
        commits = new.commit_index > old.commit_index
        committed_term = new.log_terms[new.commit_index - 1 : new.commit_index]
        return (
            event if isinstance(event, Local) else type(event).__name__,
            new.role if new.role == old.role else (old.role, new.role),
            compared(new.term, old.term),
            new.term == old.term and old.voted_for not in (None, new.voted_for),
            new.log_terms != old.log_terms,
            new.log_terms[: len(old.log_terms)] == old.log_terms,
            compared(new.commit_index, old.commit_index),
            commits and new.role == "leader" and committed_term != (new.term,),
            event is Local.RESTART and (before.unsaved, old.voted_for is None),
            step.after.view.has_applied_its_commits,
            frozenset((type(m), _agrees(m), _states_the_truth(m, new)) for m in step.sent),
            isinstance(event, Sent) and _conditions(old, event, new, step.sent),
        )

    def exchanges(self, run: Run[_View]) -> Iterator[Callable[[Run[_View]], object]]:
        """The ways to continue a run.

        Nodes of earlier terms only start elections, or act through their old messages.
        """
        last_term = max(run[n].state.term for n in NODES)
        for n in NODES:
            node = run[n].state
            peers = [peer for peer in NODES if peer != n]
            is_current = node.term == last_term
            if is_current and node.role == "leader":
                # Two entries of one term are enough for a log that is longer, but older.
                is_new = node.term == 1 or node.term not in node.log_terms
                if REPLICATION in self.stages and len(node.log_terms) < ENTRIES and is_new:
                    command = b"command %d.%d" % (node.term, len(node.log_terms) + 1)
                    yield partial(Run.take, n=n, event=command)
                yield from (partial(_heartbeat, n=n, peer=peer) for peer in peers)
            elif last_term < TERMS:
                yield from (partial(_elect, n=n, term=last_term + 1, voter=p) for p in peers)
                if not node.log_terms:  # enough for a split vote
                    yield partial(_campaign, n=n, term=last_term + 1)
            if not is_current:
                yield partial(_campaign, n=n, term=last_term)
            elif node.role != "follower":
                for m in _old_messages(run, n):
                    yield partial(Run.ask, requests=[m], peer=m.receiver)
            if CRASHES in self.stages:
                yield partial(Run.take, n=n, event=Local.RESTART)

    def aspects(self, run: Run[_View]) -> Sequence[Hashable]:
        """All logs together, and each node as its leader sees it. Names do not matter."""
        views = {n: state.view for n, state in run.nodes.items()}
        last_term = max([view.state.term for view in views.values()])
        roles = {n: v.state.role if v.state.term == last_term else "" for n, v in views.items()}
        logs = [(roles[n] == "leader", view.state.log_terms) for n, view in views.items()]
        aspects: list[Hashable] = [(last_term, *sorted(logs)), (last_term, *sorted(roles.values()))]
        aspects += [(v.unsaved, v.state.voted_for) for v in views.values() if v.unsaved]
        leader = next((n for n in NODES if roles[n] == "leader"), None)
        if leader is None:
            for view in views.values():
                aspects += [(last_term, view.state.log_terms, each) for each in view.added_fields]
            return aspects
        of_leader = views.pop(leader)
        has_led_before = _has_led_before(run, leader)
        aspects += [
            (last_term, of_leader.state.log_terms, "leads", each) for each in of_leader.added_fields
        ]
        for n, view in views.items():
            pair = last_term, of_leader.state.log_terms, view.state.log_terms
            known = of_leader.progress[n - 1], of_leader.state.commit_index, has_led_before
            aspects += [(pair, roles[n]), (pair, bool(roles[n]), known)]
            aspects += [(pair, roles[n], each) for each in view.added_fields]
        return aspects

    def suspicion(self, run: Run[_View]) -> str:
        """What looks unsafe, or "". No single step shows that a leader has miscounted a quorum."""
        for a, b, c in permutations([run[n].state for n in NODES]):
            if a.role == b.role == "leader" and a.term == b.term:
                return "two leaders"
            committed = a.log_terms[: a.commit_index]
            if b.log_terms[: a.commit_index] != committed and _recency(b) >= _recency(c):
                return "a node without a committed entry can win"
        return ""

    def situations(self, run: Run[_View]) -> Iterator[Situation]:
        """Each pair of roles, as in a split vote, and each way in which two logs differ."""
        for n, peer, third in permutations(NODES):
            a = run[n].state
            b = run[peer].state
            if (a.term, a.role) >= (b.term, b.role):
                yield Situation((a.role, b.role, a.term == b.term), third)
            if _recency(a) > _recency(b):
                lengths = compared(len(a.log_terms), len(b.log_terms))
                is_prefix = a.log_terms[: len(b.log_terms)] == b.log_terms
                leaders = a.role == "leader", b.role == "leader"
                yield Situation((lengths, is_prefix, leaders), third)


# --- Exchanges


def _campaign(run: Run[_View], n: int, term: int) -> Sequence[Sent]:
    """A node starts elections up to a term. Returns its last requests."""
    if run[n].state.role == "leader":  # it has no election timer until it hears of a later term
        later = [m for m in run.messages() if m.receiver == n and m.term > run[n].state.term]
        for m in later[:1]:
            run.take(n, m)
    requests: Sequence[Sent] = ()
    for _ in range(min(TERMS, term - run[n].state.term)):
        requests = run.take(n, Local.TIMEOUT)
    return requests


def _elect(run: Run[_View], n: int, term: int, voter: int) -> None:
    run.ask(_campaign(run, n, term), voter)


def _heartbeat(run: Run[_View], n: int, peer: int) -> None:
    run.ask(run.take(n, Local.TIMEOUT), peer)


def _old_messages(run: Run[_View], n: int) -> list[Sent]:
    """One of each sort among the requests of a leader or a candidate, and the replies to them."""
    node = run[n].state
    by_sort = dict[Hashable, Sent]()
    leads = node.role == "leader"
    request, reply = ("append_entries", "append_reply") if leads else ("request_vote", "vote_reply")
    for m in run.messages():
        if m.sender == n and m.shown.kind == request:
            by_sort[m.receiver, m.term == node.term and m.shown.said] = m
        elif m.receiver == n and m.shown.kind == reply:
            by_sort[m.sender, m.term == node.term, _agrees(m)] = m
    return [*by_sort.values()]


def _has_led_before(run: Run[_View], n: int) -> bool:
    """Whether a leader has led an earlier term. Its old requests can then be rejected now."""
    states = (step.after.view.state for step in run.steps if step.node == n)
    return next((s.term for s in states if s.role == "leader"), 0) < run[n].state.term


# --- Kinds of steps


def _agrees(m: Sent) -> bool:
    """Whether a message is a reply that grants a vote or acknowledges entries."""
    return getattr(m, "success", False) or getattr(m, "vote_granted", False)


def _recency(node: State) -> tuple[int, int]:
    """The last term and the length of a log, by which voters compare logs."""
    return node.log_terms[-1] if node.log_terms else 0, len(node.log_terms)


def _states_the_truth(m: Any, sender: State) -> bool:
    """Whether a message agrees with its sender's term, log and commit index."""
    if m.term != sender.term:
        return False
    if m.shown.kind == "request_vote":
        return (m.last_log_term, m.last_log_index) == _recency(sender)
    if m.shown.kind == "append_entries":
        stated = (m.prev_log_term, *m.entries.terms)
        held = (0, *sender.log_terms)[m.prev_log_index :]
        return held[: len(stated)] == stated and m.leader_commit <= sender.commit_index
    return True


def _conditions(old: State, m: Any, new: State, sent: Sequence[Sent]) -> Hashable:
    """Which rule a handler seems to have skipped, and whether its vote or commit was allowed."""
    reason = skipped_rule(old, m, new, sent)
    conditions: list[Hashable] = [reason and reason.rule, _agrees(m)]
    if m.shown.kind == "request_vote" and any(map(_agrees, sent)):
        conditions.append((m.last_log_term, m.last_log_index) >= _recency(old))
    if m.shown.kind == "append_entries" and new.commit_index > old.commit_index:
        conditions.append(new.commit_index <= m.leader_commit)
        conditions.append(new.commit_index <= m.prev_log_index + len(m.entries.terms))
    return tuple(conditions)
