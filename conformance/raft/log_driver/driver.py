"""Draws the operations on the log of node 1."""

from collections.abc import Mapping
from random import Random
from typing import Any, ClassVar

from ionian.conformance.raft.log_driver.leaders import Leaders
from ionian.conformance.raft.log_driver.peer_messages import (
    NODE,
    VOTERS,
    acknowledgement,
    append_entries,
    install_snapshot,
    vote,
)
from ionian.conformance.raft.log_driver.reads import NO_LIMIT, QUESTIONS, Reads
from ionian.conformance.raft.plain_log import EntryList
from ionian.conformance.scenarios.log_driver import draw_distance
from ionian.impl.raft import Snapshot
from ionian.platforms.engine_lock import exclusive_methods

_BYTE_LIMITS = (0, 1, 11, 22, 23, 60, NO_LIMIT, NO_LIMIT, NO_LIMIT)
"""Most commands have 11 or 12 bytes, so some reads fit exactly."""
_QUESTION_WEIGHTS = (8, 3, 3, 1, 1, 1, 0.5)


@exclusive_methods
class RaftLogDriver(Leaders, Reads):
    """Tests the log of node 1 against the lists of all leaders so far."""

    size = len(VOTERS)
    frequencies: ClassVar[Mapping[str, float]] = {
        "read": 8,
        "read_again": 8,
        "read_unstable": 1.5,
        "replicate": 8,
        "send": 4,
        "new_leader": 2,
        "overwrite": 2,
        "win_election": 0.7,
        "commit": 2,
        "send_snapshot": 1,
        "work": 7,
        "begin": 2,
        "finish": 1,
        "compact": 1.5,
        "tick": 0.5,
        "reboot": 0.5,
    }

    @classmethod
    def why_off(cls) -> str:
        """A refactor may have given the messages other fields."""
        try:
            append_entries(1, EntryList(), 1, 0, commit=0, number=0)
            install_snapshot(1, Snapshot(1, 1, b""), number=0)
            acknowledgement(1, 0, number=0)
            vote(1, is_pre_vote=False)
        except TypeError:
            return "the log by itself, for which its driver could not build the messages"
        return ""

    @classmethod
    def settings_from(cls, drawn: dict[str, Any], random: Random, /) -> dict[str, Any]:
        """In some sequences, entries hold configurations."""
        return drawn | ({"spares": 0} if random.random() < 0.3 else {})

    def operate(self, kind: str, random: Random) -> None:
        """Make an operation of some kind, with drawn arguments."""
        back = draw_distance(random)
        count = random.choice([1, 1, 2, 3, 5, 100])
        match kind:
            case "read":
                wanted = random.choice([count, count, count, count, 100])
                self.read_entries(back, wanted, random.choice(_BYTE_LIMITS))
                self._ask_any(random, back, count)
            case "read_again":
                reads_back = random.choice([0, 0, 0, 1, 2])
                self.read_again(reads_back)
                self.ask_again(reads_back)
            case "read_unstable":
                self.read_unstable()
            case "replicate":
                self.append(min(count, 4), random.choice([0, 0, 0, 30]))
                if random.random() < 0.2:
                    self.append_members()
                self.send(0, random.choice([count, 100]))
            case "send":
                self.send(back - random.choice([0, 0, 2]), random.choice([0, 0, count]))
            case "new_leader":
                self.new_leader(back, random.choice([0, 0, 0, 1, 2]))
            case "overwrite":
                self._overwrite(random)
            case "commit" | "send_snapshot":
                getattr(self, kind)(back)
            case "win_election":
                self.win_election()
            case "compact":
                self.compact(NODE, back)
            case "reboot":
                self.reboot(NODE, random.randrange(4))
            case _:
                getattr(self, kind)(NODE)

    def _ask_any(self, random: Random, back: int, count: int) -> None:
        (method,) = random.choices(QUESTIONS, _QUESTION_WEIGHTS)
        self.ask(method, back - random.choice([0, 0, 0, 1]), random.choice([-1, 0, 0, 1]), count)

    def _overwrite(self, random: Random) -> None:
        """Ask the same before and after a new leader has replaced the end of the log."""
        lacking = random.randint(1, 6)
        back = random.randint(0, lacking)
        self.read_entries(back, random.choice([1, 2, 100]), NO_LIMIT)
        self._ask_any(random, back, 100)
        self.send(back, 0)
        length = self._held.last_index
        self.new_leader(lacking, random.choice([0, 0, 0, 1]))
        self.append(lacking + random.randrange(3))
        if random.random() < 0.3:
            self.commit(random.randint(0, lacking + 1))
            self.send_snapshot(0)
        if random.random() < 0.5:
            # The rest arrives during the write, which thus ends before the end of the log.
            self.send(0, lacking)
            self.begin(NODE)
            self.send(0, 100)
            self.finish(NODE)
            self.read_again(0)
        self.send(0, 100)
        for _ in range(random.choice([0, 1, 1, 2])):
            self.work(NODE)
        self.read_again(0)
        self.ask_again(0)
        self.send(back + self._held.last_index - length, 0)
