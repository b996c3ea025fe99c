"""Repeats a changed run, so that the events that are left still mean the same.

A cluster's call depends on all calls before it. It names a message by its position on a link, and a
timer expires after a certain number of ticks. So a run that is shrunk consists of steps (`Step`),
which say what is meant:

- `deliver`, `redeliver` and `lose` name a message by its kind and by the step that caused it. If
  this step is gone, the message of the nearest step replaces it.
- `expire`: the node's clock ticks until its role or term changes. `resend`: it ticks until the node
  has something to send.
- Disk writes may be left out. A node then writes when one of its messages is needed, and at the end
  of the run.
- `any`: a random step that is possible at this moment.
"""

from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from itertools import chain
from random import Random
from typing import Any, NamedTuple

from ionian.conformance.oracles.driven_cluster import Move
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.replay import Play

MAX_TICKS = 25
"""A timer that has not expired after this many ticks is not running."""
_ROUNDS = 16
"""Enough for a leader to probe a follower several times."""
WRITES = ("begin", "finish")
_OFFERS = ("offer", "offer_snapshot")
_CONNECTIONS = ("disconnect", "keep_connection")
_BETWEEN = ("deliver", "redeliver", "lose", "transfer", "report", *_CONNECTIONS, *_OFFERS)
"""The methods of ScriptedCluster whose first two arguments are nodes."""

type Name = tuple[type, int, int]
"""A message's kind, the step that caused it, and its number within that step, kind and link."""


class Step(NamedTuple):
    """A move that means the same without the moves before it."""

    number: int
    """Its position in the run from which all others are made."""
    move: Move


class Repetition:
    """One repetition of a run in a new cluster.

    Attributes:
        steps: The steps that have had an effect, each with the message that it really meant.
    """

    def __init__(self, play: Play) -> None:
        self.cluster = play.cluster()
        self.steps: list[Step] = []
        self._causes = dict.fromkeys(self.cluster.hosts, -1)
        """The last step at each node, except for writes. The most recent one comes last."""
        self._names: dict[int, Name] = {}
        self._counts: Counter[tuple[int, int, int, type]] = Counter()
        self._named = 0
        self._timers = {"resend": self._output, "expire": self._election_state}

    @limits_restored()
    def record(self, moves: list[Move]) -> list[Step]:
        """Make the calls of a failing run, and return them as steps."""
        c = self.cluster
        with suppress(Exception):  # the expected failure
            for number, move in enumerate(moves):
                name, n, *rest = move
                if (message := c.message_of(move)) is not None:
                    move = name, n, rest[0], *self._names_of([message]), *rest[2:]
                self._begin(Step(number, move))
                if name == "recover":
                    break  # it is the last call, and would take long
                timers = self._timers if name == "tick" else {}
                before = {timer: effect(n) for timer, effect in timers.items()}
                getattr(c, name)(n, *rest)
                for timer, effect in timers.items():
                    if effect(n) != before[timer]:
                        self.steps[-1] = Step(number, (timer, n))
        return self.steps

    @limits_restored()
    def run(self, steps: list[Step]) -> None:
        """Make the steps, and let all nodes write. Raises the failure of the run."""
        c = self.cluster
        for number, move in steps:
            calls, made = len(c.moves), len(self.steps)
            self._make(Step(number, self._any(Random(move[1])) if move[0] == "any" else move))
            if len(c.moves) == calls:
                del self.steps[made:]
        for n in reversed(self._causes):
            self._write(n, lambda: False)

    def go_on(self, most: int) -> None:
        """Let leaders repeat themselves, and new messages arrive, up to this many calls in all.

        This often makes up for steps that were left out. Raises the failure of the run.
        """
        c = self.cluster
        latest = max(self._causes.values())
        waiting = [*chain(*c.links.values())]
        names = zip(waiting, self._names_of(waiting), strict=True)
        held = {id(m) for m, (_, cause, _) in names if cause < latest}
        for _ in range(_ROUNDS):
            before = len(c.moves)
            for n in c.ids:
                c.work(n)
            c.carry(c.ids, lambda m: id(m) in held)
            for n in c.ids if len(c.moves) == before else ():
                if c.role(n) == "leader":
                    self._make(Step(latest, ("resend", n)))
            if len(c.moves) >= most:
                return

    def _make(self, step: Step) -> None:
        c = self.cluster
        match step.move:
            case ("deliver" | "redeliver" | "lose" as name, sender, receiver, wanted, *again):
                link = (c.history if name == "redeliver" else c.links)[sender, receiver]
                if name != "lose":
                    self._write(sender, lambda: _has(self._names_of(link), wanted))
                names = self._names_of(link)
                if found := _nearest(names, wanted):
                    self._begin(Step(step.number, (name, sender, receiver, found, *again)))
                    getattr(c, name)(sender, receiver, names.index(found), *filter(None, again))
            case ("expire" | "resend" as timer, n):
                if timer == "resend":
                    self._write(n, lambda: not c.hosts[n].has_work())
                self._begin(step)
                effect = self._timers[timer]
                before = effect(n)
                c.tick_until(n, lambda: effect(n) != before, MAX_TICKS)
            case (name, *arguments):
                if name in _OFFERS:
                    self._write(arguments[0], lambda: False)
                self._begin(step)
                getattr(c, name)(*arguments)

    def _any(self, random: Random) -> Move:
        """A random move.

        Most deliver a message, above all a new one of the node that acted last.
        """
        c = self.cluster
        n = [*self._causes][-1] if random.random() < 0.5 else random.choice([*c.hosts])
        if c.hosts[n].node is None:
            return "restart", n
        if random.random() < 0.75:
            self._write(n, lambda: False)
            waiting = [(name, to) for to in c.hosts for name in self._names_of(c.links[n, to])]
            if waiting:
                name, receiver = max(random.choices(waiting, k=2), key=lambda found: found[0][1])
                return "deliver", n, receiver, name, random.random() < 0.2
        if c.role(n) not in ("", "leader") and random.random() < 0.7:
            return "expire", n
        methods = [name for name in {**c.weights, **c.optional_events()} if hasattr(c, name)]
        return random.choice(["resend", *methods]), n

    def _begin(self, step: Step) -> None:
        """Note a step that is about to happen."""
        self._name_messages()
        self.steps.append(step)
        name, n, *rest = step.move
        n = rest[0] if name in ("deliver", "redeliver") else n
        if name not in (*WRITES, "lose", "pause") and n in self._causes:
            del self._causes[n]
            self._causes[n] = step.number

    def _write(self, n: int, enough: Callable[[], bool]) -> None:
        """Let a node write until this is enough. The end of a write can cause one more."""
        c = self.cluster
        for _ in range(4):
            if not (n in c.writing or c.hosts[n].has_work()) or enough():
                return
            (c.finish if n in c.writing else c.begin)(n)

    def _names_of(self, messages: list[Any]) -> list[Name]:
        self._name_messages()
        return [self._names[id(m)] for m in messages]

    def _name_messages(self) -> None:
        for m in self.cluster.sent[self._named :]:
            key = self._causes[m.sender], m.sender, m.receiver, type(m)
            self._names[id(m)] = type(m), key[0], self._counts[key]
            self._counts[key] += 1
            self._named += 1

    def _election_state(self, n: int) -> tuple[Any, Any]:
        return self.cluster.role(n), getattr(self.cluster.hosts[n].node, "current_term", None)

    def _output(self, n: int) -> tuple[Any, Any]:
        return self.cluster.hosts[n].has_work(), len(self.cluster.sent)


def _has(names: list[Name], wanted: Name) -> bool:
    """Whether the wanted message is among some, or a later one of its kind."""
    return any(kind is wanted[0] and cause >= wanted[1] for kind, cause, _ in names)


def _nearest(names: list[Name], wanted: Name) -> Name | None:
    """The message of the same kind whose cause is nearest to that of the wanted one."""
    alike = [found for found in names if found[0] is wanted[0]]
    return min(
        alike,
        key=lambda found: (abs(found[1] - wanted[1]), abs(found[2] - wanted[2])),
        default=None,
    )


def renamed(steps: list[Step], names: dict[int, int | None]) -> list[Step]:
    """The steps with renamed nodes. The name None removes a node and its steps."""
    found = []
    for number, (name, *arguments) in steps:
        if name == "recover":
            arguments = [world.renamed(names) for world in arguments]
        elif name == "change_members":
            n, voters, *learners = arguments
            if names[n] is None:
                continue
            voters = {names[voter] or 0 for voter in voters} - {0}
            others = {names[learner] or 0 for learner in chain(*learners)} - {0} - voters
            arguments = [names[n], tuple(sorted(voters)), tuple(sorted(others))]
        elif name not in ("limit", "pause"):
            count = 2 if name in _BETWEEN else 1
            arguments[:count] = nodes = [names[n] for n in arguments[:count]]
            if None in nodes or (name == "report" and nodes[0] == nodes[1]):
                continue
        found.append(Step(number, (name, *arguments)))
    return found
