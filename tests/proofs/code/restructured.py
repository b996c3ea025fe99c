"""Correct refactors that change the fields of a core, each with the lines that its view needs."""

# ruff: noqa: E501  # an edit is easier to read on one line
import re
import shutil
import textwrap
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).parents[3]


@dataclass(frozen=True)
class Restructured:
    """Each edit is a pattern of files, a text or a regular expression, and the new text.

    `calls` are obligations that run the edited code. Without any, the whole proof is meant.
    """

    core: str
    edits: list
    view: str = ""
    calls: tuple = ()
    copies_lines: bool = False
    """Whether the view gets the lines that the first proof prints."""

    def copy_to(self, folder):
        for package in ("impl", "conformance", "proofs"):
            skipped = shutil.ignore_patterns("__pycache__")
            shutil.copytree(ROOT / package, folder / package, ignore=skipped)
        for files, old, new in self.edits:
            pattern = old if isinstance(old, re.Pattern) else re.compile(re.escape(old))
            counts = []
            for file in (folder / "impl" / self.core).glob(f"{files}.py"):
                text, count = pattern.subn(new, file.read_text())
                file.write_text(text)
                counts.append(count)
            assert any(counts), f"impl/{self.core}/{files}.py must have {old!r}"
        with (folder / "proofs/code" / self.core / "view.py").open("a") as view:
            view.write(textwrap.dedent(self.view))


def _renamed(files, *names):
    """The new names give no hint. `m.read_round` is a field of a message, and stays."""
    return [
        (files, re.compile(rf'(?:(?<=\.)(?<!\bm\.)(?<!raft\.){name}\b|(?<="){name}(?="[,)]))'), new)
        for name in names
        for new in [f"x{sum(map(ord, name))}{name[-1]}{len(name)}"]
    ]


def _between(first, last):
    return re.compile(f"{re.escape(first)}.*?(?={re.escape(last)})", re.DOTALL)


_OF_A_NODE = """handed_index votes removed_index removed_term read_lease outbox outbox_after_write
    to_replicate _handed_hard_state _writing progress followers term_start transfer_target
    read_round_open changing timeout election_elapsed next_index flow snapshot_term inflight offset
    unchanged _terms _commands _run _first _hard_state old_end renew _last _batches""".split()  # noqa: SIM905  # shorter
_OF_A_MACHINE = "_persisted _outbox _handed_over _value _proposed _promises _accepted _wait _votes"
_QUEUE = """class ReadQueue:
    __slots__ = ("round", "is_open", "waiting")

    def __init__(self) -> None:
        self.round = 0
        self.is_open = False
        self.waiting: list[tuple[int, int, int, bytes]] = []


class State:"""
_TIMERS = """class Timers:
    def __init__(self, node: State) -> None:
        self.node = node
        self.election_elapsed = self.heartbeat_elapsed = 0
        self.timeout = node.config.election_ticks


class State:"""
_TAIL = "Entries(self.offset, [e.term for e in self._tail_entries], [e.command for e in self._tail_entries])"
_ORDERED = "@dataclass(frozen=True, order=True, slots=True)\nclass \\1:"
_COMMON = ("start", "read, leading", "advance, leading", "propose, leading")

REMEMBERS_PROMISES = """
from ionian.impl.paxos import Phase, Promise

@reads("Proposer._promises")
def promises(p, before, m):
    if before is None or p.ballot != before.ballot:
        return {}
    is_timely = isinstance(m, Promise) and m.ballot == p.ballot and before.phase is Phase.PREPARING
    if is_timely and m.sender in p._promised:
        return {**before._promises, m.sender: m}
    return before._promises

@builds("Proposer._promised")
def promised(p):
    return set(p._promises)

@builds("Proposer._best")
def best(p):
    votes = (m.highest_vote for m in p._promises.values() if m.highest_vote is not None)
    return max(votes, key=lambda vote: vote.ballot, default=None)
"""
KEEPS_THE_BEST_VOTE = [
    ("proposer", "self._promises: dict[int, Promise] = {}",
     "self._promised: set[int] = set()\n        self._best: Proposal | None = None"),
    ("proposer", "self._promises[message.sender] = message",
     "self._promised.add(message.sender)\n"
     "            vote = message.highest_vote\n"
     "            if vote is not None and (self._best is None or vote.ballot > self._best.ballot):\n"
     "                self._best = vote"),
    ("proposer", "self._promises.keys()", "self._promised"),
    ("proposer", "not in self._promises", "not in self._promised"),
    ("proposer", "self._promises, self._accepted = {}, set()",
     "self._promised, self._accepted, self._best = set(), set(), None"),
    ("proposer", re.compile(r"        votes = \[p.*\n"), ""),
    ("proposer", "self._adopt(votes) if votes else self._value",
     "self._value if self._best is None else self._best.value"),
    ("proposer", _between("    def _adopt(", "    def _ask("), ""),
]  # fmt: skip

SPLITS_THE_PROMISES = [
    ("proposer", "self._promises: dict[int, Promise] = {}",
     "self._promised: set[int] = set()\n        self._reported: dict[int, Proposal] = {}"),
    ("proposer", "self._promises[message.sender] = message",
     "self._promised.add(message.sender)\n"
     "            if message.highest_vote is not None:\n"
     "                self._reported[message.sender] = message.highest_vote"),
    ("proposer", "self._promises.keys()", "self._promised"),
    ("proposer", "not in self._promises", "not in self._promised"),
    ("proposer", "self._promises, self._accepted = {}, set()",
     "self._promised, self._reported, self._accepted = set(), {}, set()"),
    ("proposer", re.compile(r"votes = \[p.*"), "votes = list(self._reported.values())"),
]  # fmt: skip
READS_THE_PROMISES = """
from ionian.impl.paxos import *

@reads("Proposer._promises")
def promises(p):
    return {a: Promise(p.ballot or Ballot(1, p.config.id), a, p.config.id, p._reported.get(a)) for a in p._promised}

@builds("Proposer._promised")
def promised(p):
    return set(p._promises)

@builds("Proposer._reported")
def reported(p):
    return {a: m.highest_vote for a, m in p._promises.items() if m.highest_vote is not None}
"""
_QUERIES = """@property
    def ballot(self) -> Ballot | None:
        return None if self.phase is Phase.IDLE else Ballot(self.state.round, self.config.id)

    @property
    def phase(self) -> Phase:
        return self._stage

    @phase.setter
    def phase(self, phase: Phase) -> None:
        self._stage = phase

    def status(self, most: int = 3) -> Status:
        waiting = []
        for a in self.config.acceptors:
            if a not in self._accepted:
                waiting.append(a)
        return Status(self.phase, sorted(waiting, key=lambda a: -a)[:most])

    def propose("""
_STATUS = """@dataclass(frozen=True)
class Status:
    phase: Phase
    waiting: list[int]


def is_done(proposer: Proposer) -> bool:
    return proposer.status().phase is Phase.DONE


class Proposer("""
_HARD_STATE = """@property
    def current_term(self) -> int:
        return self._hard.current_term

    @property
    def voted_for(self) -> int | None:
        return self._hard.voted_for

    def reset_election_timer("""
_TRANSFER = "@dataclass\nclass Transfer:\n    target: int\n    elapsed: int = 0\n\n\nclass State:"

REFACTORS = {
    "two values become a record": Restructured("paxos", [
        ("proposer", "class Proposer(", "@dataclass(frozen=True)\nclass _Values:\n    own: bytes\n    proposed: bytes\n\n\nclass Proposer("),
        ("proposer", _between('self._value = b""', "self._promises"), 'self._values = _Values(b"", b"")\n        '),
        ("proposer", "self._value = value", 'self._values = _Values(value, b"")'),
        ("proposer", re.compile(r"self._proposed = (.*) self._value"), r"self._values = _Values(self._values.own, \1 self._values.own)"),
        ("proposer", "self._proposed", "self._values.proposed"),
    ], copies_lines=True),
    "the promises are a set and a dict": Restructured("paxos", SPLITS_THE_PROMISES, READS_THE_PROMISES),
    "fields become properties, and there are new queries": Restructured("paxos", [
        ("proposer", _between("self.ballot: Ballot", "self.chosen"), ""),
        ("proposer", "self.phase = Phase.IDLE", "self._stage = Phase.IDLE"),
        ("proposer", "self.ballot = next_ballot", "ballot = next_ballot"),
        ("proposer", "self.ballot.round", "ballot.round"),
        ("proposer", "def propose(", _QUERIES),
        ("proposer", "class Proposer(", _STATUS),
        ("__init__", "__all__ =", "from ionian.impl.paxos.proposer import Status, is_done\n__all__ ="),
    ]),
    "a proposer caches its proposal": Restructured("paxos", [
        ("proposer", "self._refusals = 0", "self._refusals = 0\n        self._accept: Proposal | None = None"),
        ("proposer", re.compile(r"self.phase = Phase.(PREPARING|ACCEPTING)"), r"self.phase, self._accept = Phase.\1, None"),
        ("proposer", "for a in self.config.acceptors:", "if self._accept is None:\n"
         "            self._accept = Proposal(self.ballot, self._proposed)\n        \\g<0>"),
        ("proposer", "self.ballot, self.config.id, a, self._proposed", "self._accept.ballot, self.config.id, a, self._accept.value"),
    ], copies_lines=True),
    "the term and the vote are a HardState": Restructured("raft", [
        ("state", '        "voted_for",\n', ""),
        ("state", '"current_term",', '"_hard",'),
        ("state", re.compile(r"self.current_term, self.voted_for = (.*)"), r"self._hard = HardState(\1)"),
        ("election", re.compile(r"node.voted_for = (.*)"), r"node._hard = HardState(node.current_term, \1)"),
        ("election", "from ionian.impl.raft.state", "from ionian.impl.raft.storage import HardState\n\\g<0>"),
        ("state", "def reset_election_timer(", _HARD_STATE),
    ], calls=("start", "RequestVote, not leading"), copies_lines=True),
    "the handed hard state is two fields": Restructured("raft", [
        ("state", '"_handed_hard_state",', '"_sent_term", "_sent_vote",'),
        ("state", "self._handed_hard_state, self._handed_soft_state = hard_state,",
         "self._sent_term, self._sent_vote = hard_state.current_term, hard_state.voted_for\n        self._handed_soft_state ="),
        ("core", "self._handed_hard_state = hard_state =",
         "self._sent_term, self._sent_vote = self.current_term, self.voted_for\n            hard_state ="),
        ("core", "self._handed_hard_state", "HardState(self._sent_term, self._sent_vote)"),
    ], calls=("start", "ready, not leading"), copies_lines=True),
    "a transfer is an optional object": Restructured("raft", [
        ("state", '        "transfer_elapsed",\n', ""),
        ("state", '"transfer_target",', '"transfer",'),
        ("state", "from collections.abc", "from dataclasses import dataclass\n\\g<0>"),
        ("state", "class State:", _TRANSFER),
        ("state", _between("self.transfer_target: int", "self.read_round ="), "self.transfer: Transfer | None = None\n        "),
        ("transfer", "import LEADER, State", "import LEADER, State, Transfer"),
        ("transfer", "node.transfer_target = target\n        node.transfer_elapsed = 0", "node.transfer = Transfer(target)"),
        ("*", re.compile(r"\.transfer_target (is|= None)"), r".transfer \1"),
        ("*", re.compile(r"= ?node.transfer_target"), "= (None if node.transfer is None else node.transfer.target)"),
        ("*", re.compile(r"\b(node|self)\.transfer_(target|elapsed)\b"), r"\1.transfer.\2"),
    ], calls=("start", "transfer_leadership, leading", "tick, leading", "propose, leading"), copies_lines=True),
    "each field of Paxos is renamed": Restructured("paxos", _renamed("*", *_OF_A_MACHINE.split())),
    "a proposer keeps only the best vote": Restructured(
        "paxos", KEEPS_THE_BEST_VOTE, REMEMBERS_PROMISES
    ),
    "ballots and proposals are ordered dataclasses": Restructured("paxos", [
        ("ballot", "from typing import NamedTuple", "from dataclasses import dataclass"),
        ("ballot", re.compile(r"class (\w+)\(NamedTuple\):"), _ORDERED),
    ]),
    "a machine keeps the state in flight, and not its Ready": Restructured("paxos", [
        ("machine", "self._handed_over: Ready[State] | None = None",
         "self._is_writing = False\n        self._written = state"),
        ("machine", "self._handed_over is None", "not self._is_writing"),
        ("machine", "self._handed_over is not None", "self._is_writing"),
        ("machine", "self._handed_over = Ready(",
         "self._is_writing, self._written = True, self.state\n        work = Ready("),
        ("machine", "return self._handed_over", "return work"),
        ("machine", re.compile(r"if self._handed_over.state is not None:.*", re.DOTALL),
         "self._persisted, self._is_writing = self._written, False\n"),
    ], """
        from ionian.impl.paxos import Ready

        @reads("Acceptor._handed_over")
        @reads("Proposer._handed_over")
        def handed_over(machine):
            return Ready(machine._written, []) if machine._is_writing else None

        @builds("Acceptor._is_writing")
        @builds("Proposer._is_writing")
        def is_writing(machine):
            return machine._handed_over is not None

        @builds("Acceptor._written")
        @builds("Proposer._written")
        def written(machine):
            work = machine._handed_over
            return machine._persisted if work is None or work.state is None else work.state
    """),
    "each field of Raft is renamed": Restructured(
        "raft", _renamed("*", *_OF_A_NODE), calls=(*_COMMON, "ready, not leading", "compact, leading")
    ),
    "the reads move to a class": Restructured("raft", [
        ("state", re.compile(r'        "read_round(_open)?",\n'), ""),
        ("state", '"reads",', '"queue",'),
        ("state", _between("self.read_round = 0", "self.changing"), "self.queue = ReadQueue()\n        "),
        ("*", re.compile(r"\b(node|self)\.read_round_open\b"), r"\1.queue.is_open"),
        ("[cr]*", re.compile(r"\b(node|self)\.read_round\b"), r"\1.queue.round"),
        ("*", re.compile(r"\b(node|self)\.reads\b"), r"\1.queue.waiting"),
        ("state", "class State:", _QUEUE),
    ], calls=(*_COMMON, "change_members, leading")),
    "the list of followers is dropped": Restructured("raft", [
        ("state", '        "followers",\n', ""),
        ("state", _between("self.followers: list", "self.term_start"), ""),
        ("state", "self.followers, self.to_replicate = {}, [],", "self.to_replicate = {},"),
        ("*", re.compile(r"node.followers = \[(.*) for (\w+) in (.*)\]\n.*"),
         r"node.progress = {\2: \1 for \2 in \3}"),
        ("*", re.compile(r"\b(node|self)\.followers\b"), r"\1.progress.values()"),
    ], calls=(*_COMMON, "ready, leading", "change_members, leading", "VoteReply, not leading")),
    "the tail is one list of entries": Restructured("raft", [
        ("log", "import Entries", "import Entries, Entry"),
        ("log", '        "_commands",\n', ""),
        ("log", '"_terms",', '"_tail_entries",'),
        ("log", _between("self._terms: list", "self._run"), "self._tail_entries: list[Entry] = []\n        "),
        ("log", "self._terms[position]", "self._tail_entries[position].term"),
        ("log", _between("terms = [term] *", "self.last_index +="),
         "self._replace_tail(self._tail_entries + [Entry(term, c) for c in commands])\n        "),
        ("log", _between("if self._run is None:\n            self._terms += e", "self.last_index +="),
         "self._tail_entries.extend(entries)\n        self._run = None\n        "),
        ("log", "add(self.offset, self._commands)", "add(self.offset, self._tail().commands)"),
        ("log", "self.offset, self._commands[:done]", "self.offset, self._tail().commands[:done]"),
        ("log", "if self._terms else", "if self._tail_entries else"),
        ("log", "self._terms, self._commands, self._run = [], [], None", "self._replace_tail([])"),
        ("log", re.compile(r"self._terms(\[.*\]), self._commands\[.*\]"), r"self._tail_entries\1"),
        ("log", "_replace_tail([], [])", "_replace_tail([])"),
        ("log", "terms: list[int], commands: list[bytes]) -> None", "tail: list[Entry]) -> None"),
        ("log", "self._terms, self._commands, self._run = terms, commands,", "self._tail_entries, self._run = tail,"),
        ("log", "Entries(self.offset, self._terms, self._commands)", _TAIL),
        ("log", "size(self._commands)", "size(self._tail().commands)"),
    ], calls=(*_COMMON, "ready, leading", "AppendEntries, not leading", "VoteReply, not leading"), copies_lines=True),
    "the votes are two sets": Restructured("raft", [
        ("state", '"votes",', '"granted", "refused",'),
        ("state", "self.votes: dict[int, bool] = {}",
         "self.granted: set[int] = set()\n        self.refused: set[int] = set()"),
        ("state", "self.votes = {}", "self.granted, self.refused = set(), set()"),
        ("core", "self.id not in self.votes", "self.id not in self.granted and self.id not in self.refused"),
        ("election", _between("node.votes[voter] =", "# Rule"),
         "if granted:\n        node.granted.add(voter)\n        node.refused.discard(voter)\n"
         "    elif voter not in node.granted:\n        node.refused.add(voter)\n    "),
        ("election", "node.votes.keys() - granted_by", "node.refused"),
        ("election", "granted_by", "node.granted"),
    ], """
        @reads("Raft.votes")
        def votes(node):
            return {n: n in node.granted for n in node.granted | node.refused}

        @builds("Raft.granted")
        def granted(node):
            return {n for n, yes in node.votes.items() if yes}

        @builds("Raft.refused")
        def refused(node):
            return {n for n, yes in node.votes.items() if not yes}
    """, ("start", "VoteReply, not leading", "tick, not leading")),
    "the timers move to a class that knows its node": Restructured("raft", [
        ("state", re.compile(r'        "(election|heartbeat)_elapsed",\n'), ""),
        ("state", '"timeout",', '"timers",'),
        ("state", _between("self.election_elapsed = self.heart", "self._init_output"),
         "self.timers = Timers(self)\n        "),
        ("*", re.compile(r"\b(node|self)\.(election_elapsed|heartbeat_elapsed|timeout)\b"),
         r"\1.timers.\2"),
        ("state", "class State:", _TIMERS),
    ], calls=("start", "tick, not leading", "read, leading")),
    "the log stores its last stable index": Restructured("raft", [
        ("log", '"offset",', '"stable_index",'),
        ("log", "def stable_index(", "def offset("),
        ("log", "return self.offset - 1", "return self.stable_index + 1"),
        ("log", re.compile(r"self.offset = (.*)"), r"self.stable_index = \1 - 1"),
    ], """
        @builds("Raft.log.stable_index")
        def stable_index(node):
            return node.log.offset - 1
    """, (*_COMMON, "InstallSnapshot, not leading")),
    "a leader counts the rounds that it has not sent": Restructured("raft", [
        ("state", '"read_round_open",', '"unsent_rounds",'),
        ("state", "self.read_round_open = False", "self.unsent_rounds = 0"),
        ("state", "self.read_round_open = [], False", "self.unsent_rounds = [], 0"),
        ("reads", "not node.read_round_open", "node.unsent_rounds == 0"),
        ("reads", "node.read_round_open = node.to_replicate = True",
         "node.unsent_rounds += 1\n        node.to_replicate = True"),
        ("replication", "node.read_round_open = False", "node.unsent_rounds = 0"),
    ], """
        @reads("Raft.read_round_open")
        def is_open(node):
            return node.unsent_rounds != 0

        @builds("Raft.unsent_rounds")
        def unsent_rounds(node):
            return 1 if node.read_round_open else 0
    """, (*_COMMON, "change_members, leading")),
}  # fmt: skip
