"""The runs of the Raft lab. None depends on when a node sends a message, or on its size."""

from collections.abc import Sequence
from random import Random
from typing import Any

from ionian.conformance.labs.raft_checker import LabChecker
from ionian.conformance.labs.raft_reasons import (
    State,
    omission,
    shown_log,
    skipped_part,
    skipped_rule,
)
from ionian.conformance.labs.runs import LabCluster, LaterRule
from ionian.conformance.labs.stages import CRASHES, FIGURE_8, REPLICATION
from ionian.conformance.oracles.describe import node_names
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.own_raft.cluster import OwnRaftCluster
from ionian.conformance.own_raft.values import unpacked
from ionian.conformance.scenarios.random_runs.single_events import RandomEvents
from ionian.impl.host import events
from ionian.model_check.traces.ionian.lines import MESSAGES
from ionian.spec.rules.raft import COMMIT_OWN_TERM

ELECTS = "A majority of nodes that can talk elects a leader (Raft, section 5.2)."
KEEPS_ITS_LEADER = (
    "A leader's heartbeats make the other nodes followers, and reset their election timers "
    "(Raft, section 5.2)."
)
COMMITS = (
    "A leader retries until its followers hold all entries, commits an entry of its own term once "
    "a majority holds it, and tells the followers (Raft, section 5.3)."
)
APPLIES = "Each node applies all entries up to its commitIndex (Raft, Figure 2, all servers)."
_LONG_BATCH = 16
_STABLE = 21
"""A leader must last for this many ticks, which is more than an election timeout."""


class RaftLabCluster(LabCluster, OwnRaftCluster):
    """Commands arrive from the second stage on, and nodes crash from the third on."""

    checker_class = LabChecker
    _omission = _stale_match = _unchecked = ""

    def propose(self, n: int, command: bytes | None = None) -> bool:
        """A client's command arrives."""
        return REPLICATION in self.stages and super().propose(n, command)

    def crash(self, n: int, surviving: int = 0) -> None:
        """The node crashes."""
        if CRASHES in self.stages:
            super().crash(n)

    def _observe(self, event: events.Event) -> None:
        self.produced = [*self.hosts[event.host].sent]
        super()._observe(event)

    def _handle(self, event: events.Event) -> None:
        node = self.hosts[event.host].own
        before = node and State.of(node)
        try:
            super()._handle(event)
        except RefinementViolation as violation:
            if isinstance(event, events.Deliver):
                step = before, event.message, State.of(node), self.produced
                violation.reason = skipped_rule(*step) or violation.reason
            # Any change of leaders can break the rule of Figure 8, so no choice of runs avoids it.
            rule = violation.reason and violation.reason.rule
            if rule == COMMIT_OWN_TERM.cited and FIGURE_8 not in self.stages:
                raise LaterRule from None
            raise
        finally:
            if node and before.role != "leader" and node.role == "leader":
                self._note_stale_match(event.host)
        if node and isinstance(event, events.Deliver):
            self._omission = omission(before, event.message, node) or self._omission
            step = before, event.message, State.of(node), self.produced
            self._unchecked = skipped_part(*step) or self._unchecked

    def _note_stale_match(self, n: int) -> None:
        node = self.hosts[n].own
        matches = getattr(node.student, "match_index", None)
        for peer in self.others(n) if isinstance(matches, dict) else ():
            match = node.student.match_index.get(f"n{peer}")
            if isinstance(match, int) and match > 0:
                began = f"n{n} began to lead term {node.term} with match_index[n{peer}] = {match}"
                self._stale_match = f"{began}, but Figure 2 resets it to 0 after each election"

    # --- Runs

    def exercise(self, number: int, random: Random) -> None:
        """The scripts need more nodes or longer logs than the search has."""
        minority = tuple(sorted(random.sample(self.ids, (len(self.ids) - 1) // 2)))
        if number == 0:
            self.recover(World())
        elif number == 2:
            self._late_replies()
            minority = ()  # the slow follower must be repaired too
        elif number == 3:
            self._late_votes()
        elif number == 7:
            self._stale_tail()
        elif number % 8 == 0:
            RandomEvents(self, random).events(200)
        else:
            for _ in range(random.randint(2, 6)):
                self._random_term(random)
        if number < 3 or number % 3 == 0:
            self.recover(World(down=() if number % 2 else minority, brief=True))

    def expire(self, n: int) -> None:
        """The node's clock ticks until a handler runs."""
        self.tick(n)
        self.tick_until(n, lambda: self.handler_of(n))

    def _campaign(self, n: int) -> None:
        if self.role(n) == "leader":  # it must first hear of a later term
            for other in [p for p in self.ids if self.role(p) != "leader"][:1]:
                self._campaign(other)
                self._exchange(other, [n])
        node = self.hosts[n].own
        term = node.term
        self.tick_until(n, lambda: node.term != term or node.role == "leader")

    def _exchange(self, n: int, peers: Sequence[int], are_heard: bool = True) -> None:
        """The node's last message to each peer arrives, and the reply. Older ones are delayed."""
        for peer in peers:
            replies = len(self.links[peer, n])
            self.deliver(n, peer, max(0, len(self.links[n, peer]) - 1))
            if are_heard:
                self.deliver(peer, n, replies)

    def _elect(self, n: int, voters: Sequence[int]) -> None:
        for _ in range(3):
            self._campaign(n)
            self._exchange(n, voters)
            if self.role(n) == "leader":
                return

    def _lead(self, n: int, peers: Sequence[int], ticks: int, are_heard: bool = True) -> None:
        for _ in range(ticks):
            self.tick(n)
            self._exchange(n, peers, are_heard)

    def _late_replies(self) -> None:
        """The replies to a leader arrive in its next term, when its entries were replaced."""
        first, slow, *rest = self.ids
        # A further voter would get the leader's no-op, and then refuse the next candidate.
        self._elect(first, rest[: len(self.ids) // 2])
        for _ in range(5):
            self.propose(first)
            self._lead(first, [slow], 1)
        self._repeat_all(first, slow)
        self._elect(rest[0], rest[1:])
        self.propose(rest[0])
        self._lead(rest[0], [first], 2)
        self._elect(first, rest)
        self.propose_many(first, 3)
        self._lead(first, rest[:1], 4)
        self._repeat_all(slow, first)
        self._lead(first, [slow], 4)

    def _late_votes(self) -> None:
        """A candidate gets one vote in each election, and all earlier ones again."""
        n, *peers = self.ids
        for voter in peers:
            self._campaign(n)
            self._exchange(n, [voter])
            self.reboot(voter)
            for peer in peers:
                self._repeat_all(peer, n)
        # After a crash, it is a follower, which must ignore even the votes of all others.
        self._campaign(n)
        self._exchange(n, peers, are_heard=False)
        self.reboot(n)
        for peer in peers:
            self._repeat_all(peer, n)

    def _stale_tail(self) -> None:
        """A request with a high commit index ends before the entries that a follower must lose.

        The search's logs are too short for that if the leader sends longer batches.
        """
        stale, *rest = self.ids
        self._commit_among(stale, rest)
        for _ in range(_LONG_BATCH // 2):
            self.propose_many(stale, 2)
            self._lead(stale, rest, 1)
        self.propose_many(stale, 2)
        for leader in rest[:2]:
            self._commit_among(leader, self.others(stale, leader))
        waiting = self.links[leader, stale]
        self._lead(leader, [stale], 1)
        for _ in range(8 + _LONG_BATCH):  # repeated rejections make the leader back off too far
            self.redeliver(stale, leader, max(0, len(self.history[stale, leader]) - 1))
        earlier = len(waiting)
        self.tick(leader)
        latest = range(earlier, len(waiting))
        self.deliver(leader, stale, min(latest, key=lambda at: len(waiting[at].data), default=0))

    def _commit_among(self, leader: int, peers: Sequence[int]) -> None:
        self._elect(leader, peers)
        self.propose_many(leader, 2)
        for _ in range(3):
            self.tick(leader)
            self.talk([leader, *peers], 2)

    def _repeat_all(self, sender: int, receiver: int) -> None:
        for number in range(len(self.history[sender, receiver])):
            self.redeliver(sender, receiver, number)

    def _random_term(self, random: Random) -> None:
        """A node campaigns, perhaps against a rival. If it wins, it reaches only some nodes."""
        n, *peers = random.sample(self.ids, len(self.ids))
        if random.random() < 0.3:
            candidates = (n, random.choice([n, peers[-1]]))
            for candidate in candidates:
                self._campaign(candidate)
                self._exchange(candidate, peers[:-1], random.random() < 0.5)
                self._disturb(random.choice([candidate, peers[0]]), random)
            self._lead(n, peers[:1], 1)
            self._exchange(peers[-1], peers[:1])
        else:
            self._elect(n, peers[: random.randint(len(self.ids) // 2, len(peers))])
        for _ in range(random.randint(1, 3) if self.role(n) == "leader" else 0):
            self.propose_many(n, random.randrange(3))
            reached = random.sample(peers, random.randint(0, len(peers)))
            self._lead(n, reached, random.randint(1, 3), random.random() < 0.8)
            self._disturb(random.choice(self.ids), random)

    def _disturb(self, n: int, random: Random) -> None:
        if random.random() < 0.3:
            self.reboot(n)
        if random.random() < 0.2:
            self.propose(n)
        if random.random() < 0.6:
            self.repeat_old_messages(n, random)

    # --- Liveness

    def _serves(self, world: World) -> bool:
        """A leader must last, and all must apply its command. `world.down` is only cut off."""
        group = self.others(*world.down[: (len(self.ids) - 1) // 2])
        for n in group:
            self.restart(n)
        ticks, term, age, command = self._patience(), 0, 0, ""
        for _ in range(ticks):
            self._pass_a_tick(group)
            leader = next((n for n in group if self.role(n) == "leader"), None)
            if leader is None:
                age = 0
                continue
            if self.hosts[leader].own.term != term:
                term, age = self.hosts[leader].own.term, 0
                command = f"command {self.requests + 1}" if REPLICATION in self.stages else ""
                self.propose(leader)
            others = [self.hosts[n].own for n in group if n != leader]
            is_followed = all((node.role, node.term) == ("follower", term) for node in others)
            age = age + 1 if is_followed else 0
            is_applied = not command or all(command in self.hosts[n].own.applied for n in group)
            if is_applied and age >= (1 if world.brief else _STABLE):
                return True
        if not term:
            wrong, rule = "no node became leader", ELECTS
        elif age < _STABLE:
            wrong, rule = f"no leader kept its followers for {_STABLE} ticks", KEEPS_ITS_LEADER
        elif late := [n for n in group if command.encode() not in self.hosts[n].committed]:
            wrong, rule = f"{node_names(late)} did not commit the leader's new command", COMMITS
        else:
            wrong, rule = f"not all of them applied the committed {command!r}", APPLIES
        stuck = Stuck(f"{node_names(group)} could talk for {ticks} ticks, but {wrong}")
        stuck.rule = rule
        raise stuck

    def _pass_a_tick(self, group: Sequence[int]) -> None:
        for n in group:
            self.tick(n)
        for _ in range(2):
            # Duplicates are lost, or a leader that answers each reply would flood the run.
            for link, waiting in self.links.items():
                first = {m.data: m for m in reversed(waiting)}
                for position, m in reversed([*enumerate(waiting)]):
                    if first[m.data] is not m:
                        self.lose(*link, position)
            self.talk(group, 1)

    # --- For reports

    def remark(self, rule: str) -> str:
        """What a node has left undone earlier in the run."""
        if rule in (ELECTS, KEEPS_ITS_LEADER):
            return self._omission
        return self._stale_match or (self._unchecked if rule == COMMITS else "")

    def state_of(self, n: int) -> dict[str, str]:
        """The fields of Figure 2. A log is shown by its terms."""
        node = self.hosts[n].own
        if node is None:
            return {}
        fields = {
            "role": node.role,
            "current_term": node.term,
            "voted_for": node.voted_for,
            "log": _terms(node.log),
            "commit_index": node.commit_index,
        }
        if REPLICATION not in self.stages:
            del fields["log"], fields["commit_index"]
        elif node.role == "leader":
            fields |= {k: getattr(node.student, k, None) for k in ("next_index", "match_index")}
        return {name: str(value).replace("'", "") for name, value in fields.items()}

    def object_of(self, n: int) -> object:
        """The student's node."""
        return self.hosts[n].own.student

    def handler_of(self, n: int) -> object:
        """The student's method that has handled the node's last event, or None."""
        return getattr(self.hosts[n].own, "handler", None)

    def describe(self, message: Any) -> str:
        """A message, without the fields that are 0 or empty."""
        sent = unpacked(message.data)
        own = sent["own"]
        names = (*getattr(own, "__match_args__", ()), *getattr(own, "__dict__", ()))
        names = ("term", *MESSAGES[message.shown.kind], *names)
        fields = {name: getattr(own, name, None) for name in names}
        shown = [
            f"{name}={_terms(sent[name]) if name == 'entries' and name in sent else value}"
            for name, value in fields.items()
            if value or value is False or name == "term"
        ]
        return f"{type(own).__name__}({', '.join(shown)})"


def _terms(entries: Sequence[Any]) -> str:
    return shown_log([term for term, _ in entries])
