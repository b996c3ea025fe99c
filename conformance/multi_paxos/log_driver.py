"""Tests the log of Multi-Paxos against a plain list. `scenarios/log_driver.py` says why.

`Log` is public, because a caller's storage holds one. So the driver calls its documented methods
directly. It keeps the rules on which a log may rely: ballots never fall, a ballot has one command
for each slot, and the command of a chosen slot stays.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from itertools import groupby
from random import Random
from typing import Any, ClassVar, NamedTuple

from ionian.conformance.multi_paxos.cluster import MultiPaxosCluster
from ionian.conformance.scenarios.log_driver import LogDriver, draw_distance
from ionian.conformance.scenarios.run_data.commands import PLAIN, command_from
from ionian.conformance.scenarios.run_data.first_state import STARTS
from ionian.impl.host import Host
from ionian.impl.multi_paxos import NOOP, Ballot, Log, Run, Vote
from ionian.platforms.engine_lock import exclusive_methods

_SUMMARIES = ("ballots", "highest_ballot")


class _Cell(NamedTuple):
    """A vote without its slot, so that a thousand equal ones can be one object."""

    ballot: Ballot
    command: bytes


@dataclass
class _PlainLog:
    """The meaning of each method of `Log`."""

    slots: list[_Cell | None] = field(default_factory=list)
    commit_index: int = 0

    def vote(self, run: Run) -> None:
        self.slots += [None] * (run.last_slot - len(self.slots))
        for slot, command in enumerate(run.commands, run.first_slot):
            self.slots[slot - 1] = _Cell(run.ballot, command)

    def commit_voted_in(self, ballot: Ballot, limit: int) -> None:
        for vote in self.slots[self.commit_index : limit]:
            if vote is None or vote.ballot != ballot:
                return
            self.commit_index += 1

    def votes_from(self, slot: int, last: int | None = None) -> list[Vote]:
        cells = enumerate(self.slots[slot - 1 : last], slot)
        return [Vote(number, *cell) for number, cell in cells if cell is not None]

    def commands(self, first: int, last: int) -> list[bytes]:
        return [vote.command for vote in self.votes_from(first, last)]

    def ends_before(self, ballot: Ballot) -> bool:
        return any(vote.ballot != ballot for vote in self.votes_from(self.commit_index + 1)[-1:])

    def ballots(self) -> list[Ballot]:
        runs = groupby(cell and cell.ballot for cell, _ in groupby(self.slots))
        return [ballot for ballot, _ in runs if ballot is not None]

    def highest_ballot(self) -> Ballot | None:
        return max(self.ballots(), default=None)

    def is_whole(self, last: int) -> bool:
        return last <= len(self.slots) and all(self.slots[:last])


@dataclass
class _Pair:
    """A log, and the list that it must equal."""

    log: Log
    plain: _PlainLog


@exclusive_methods
class MultiPaxosLogDriver(LogDriver, MultiPaxosCluster):
    """A log and its last copy, as a node and its storage have them."""

    size = 1
    frequencies: ClassVar[Mapping[str, float]] = {
        "read": 8,
        "read_again": 6,
        "vote": 8,
        "next_ballot": 2,
        "commit_voted": 2,
        "commit": 1,
        "copy_log": 0.7,
        "switch_logs": 0.7,
    }

    def __init__(self, nodes: int = 1, seed: int = 0, **settings: Any) -> None:
        super().__init__(nodes, seed, **settings)
        self._pair = _Pair(Log(), _PlainLog())
        self._other: _Pair | None = None
        self._ballot = Ballot(settings.get("start_round", 1), 1)
        if chosen := settings.get("start_index", 0):
            self._pair.log.vote(Run(self._ballot, 1, [NOOP] * chosen))
            self._pair.log.commit_index = chosen
            self._pair.plain = _PlainLog([_Cell(self._ballot, NOOP)] * chosen, chosen)
        self._past_reads: list[Callable[[], None]] = []

    def _make_hosts(self, nodes: int, seed: int, settings: Mapping[str, Any]) -> Mapping[int, Host]:
        """The driver does not use the node, so it need not start from a long log."""
        others = {name: settings[name] for name in settings if name not in STARTS[self.protocol]}
        return super()._make_hosts(nodes, seed, others)

    def operate(self, kind: str, random: Random) -> None:
        """Make an operation of some kind, with drawn arguments."""
        back = draw_distance(random)
        count = random.choice([1, 1, 2, 3, 5])
        match kind:
            case "read":
                methods = ["commands"] * 3 + ["votes_from"] * 3 + ["is_whole", "ends_before"]
                back -= random.choice([0, 0, 0, 1, 2])
                count = random.choice([count, count, 0, 100])
                self.read_log(random.choice([*methods, *_SUMMARIES]), back, count)
            case "read_again":
                self.read_again(random.choice([0, 0, 0, 1, 2]))
            case "vote":
                self.vote(random.choice([0, back, back, back - 2]), count)
            case "commit_voted":
                self.commit_voted(back - random.choice([0, 0, 5]), random.choice([0, 0, 0, 1]))
            case "commit":
                self.commit(back)
            case _:
                getattr(self, kind)()

    # --- Changes

    def next_ballot(self) -> None:
        """Later votes are in a higher ballot."""
        self._note("next_ballot")
        self._ballot = Ballot(self._ballot.round + 1, 1)

    def vote(self, back: int, count: int) -> None:
        """Vote in some slots. The first one is this far before the first unused slot."""
        self._note("vote", back, count)
        first = max(len(self._pair.plain.slots) + 1 - back, 1)
        run = Run(self._ballot, first, [self._command(first + at) for at in range(count)])
        self.description = f"the log gets {run}"
        self._pair.plain.vote(run)
        self._watch(run.commands)
        self._pair.log.vote(run)
        self._compare_ends()

    def _command(self, slot: int) -> bytes:
        plain = self._pair.plain
        vote = plain.slots[slot - 1] if slot <= len(plain.slots) else None
        if vote is not None and (slot <= plain.commit_index or vote.ballot == self._ballot):
            return vote.command
        if (slot + self._ballot.round) % 5 == 0:
            return NOOP
        name = b"%d of round %d" % (slot, self._ballot.round)
        return name if self._patterns == (PLAIN,) else command_from(self._patterns, slot, name)

    def commit_voted(self, back: int, ballots_back: int = 0) -> None:
        """A leader says that the slots are chosen, up to about the end of this log."""
        self._note("commit_voted", back, *([ballots_back] if ballots_back else []))
        limit = max(len(self._pair.plain.slots) + 1 - back, 0)
        ballot = Ballot(max(self._ballot.round - ballots_back, 1), 1)
        self.description = f"the test calls commit_voted_in({ballot}, {limit})"
        self._pair.plain.commit_voted_in(ballot, limit)
        self._pair.log.commit_voted_in(ballot, limit)
        self._compare_ends()

    def commit(self, back: int) -> None:
        """Set the commit index, as a storage does."""
        plain = self._pair.plain
        index = len(plain.slots) - back
        if index > plain.commit_index and plain.is_whole(index):
            self._note("commit", back)
            self.description = f"the test sets commit_index to {index}"
            plain.commit_index = index
            self._pair.log.commit_index = index
            self._compare_ends()

    def copy_log(self) -> None:
        """Continue with a copy, as a node does at a restart."""
        self._note("copy_log")
        self.description = "the test continues with a copy of the log"
        self._other = self._pair
        plain = _PlainLog(self._pair.plain.slots[:], self._pair.plain.commit_index)
        self._pair = _Pair(self._pair.log.copy(), plain)
        self._compare_ends()

    def switch_logs(self) -> None:
        """Continue with the other one of the last copy and its original."""
        if self._other is not None:
            self._note("switch_logs")
            self.description = "the test continues with the other log"
            self._pair, self._other = self._other, self._pair
            self._compare_ends()

    # --- Reads

    def read_log(self, method: str, back: int, count: int) -> None:
        """Call a method that changes nothing. Its slot is this far before the end of the log."""
        self._note("read_log", method, back, count)
        slot = max(len(self._pair.plain.slots) - back, 1)
        arguments: tuple[Any, ...] = () if method in _SUMMARIES else (slot,)
        if method == "commands" or (method == "votes_from" and count in (0, 2, 3)):
            arguments = (slot, min(slot + count - 1, len(self._pair.plain.slots)))
        elif method == "is_whole" and count == 0:
            arguments = (0,)
        elif method == "ends_before":
            arguments = (self._ballot,)
        self._past_reads.append(lambda: self._read(method, *arguments))
        self._past_reads[-1]()

    def read_again(self, reads_back: int) -> None:
        """Repeat one of the last reads."""
        if reads_back < len(self._past_reads):
            self._note("read_again", reads_back)
            self._past_reads[-1 - reads_back]()

    def _read(self, method: str, *arguments: Any) -> None:
        wanted = getattr(self._pair.plain, method)(*arguments)
        if method == "commands" and len(wanted) < arguments[1] + 1 - arguments[0]:
            return  # a slot without a vote has no command
        if method == "ends_before" and arguments[0] != self._ballot:
            return  # only the present leader asks
        call = f"{method}({', '.join(map(str, arguments))})"
        self.description = f"the test calls {call}"
        found = getattr(self._pair.log, method)(*arguments)
        self._compare(f"the log's {call}", found, wanted)
        if isinstance(found, list):
            self._watch(found)

    def _compare_ends(self) -> None:
        log = self._pair.log
        plain = self._pair.plain
        self._compare("the log's last_slot", log.last_slot, len(plain.slots))
        self._compare("the log's commit_index", log.commit_index, plain.commit_index)
        self._check_watched_lists()

    def _compare(self, what: str, found: object, wanted: object) -> None:
        if found == wanted:
            return
        if isinstance(found, list) and isinstance(wanted, list):
            for one, other in zip(found, wanted, strict=False):
                if one != other:
                    raise self._mismatch(f"{what} has {one!r}, but the list has {other!r}")
            raise self._mismatch(f"{what} has length {len(found)}, but the list has {len(wanted)}")
        raise self._mismatch(f"{what} is {found}, but the list gives {wanted}")
