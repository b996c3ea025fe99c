"""The operations that read the log of node 1, and compare its answers with `plain_log.py`."""

from collections.abc import Callable
from functools import cache
from typing import Any, NamedTuple, cast

from ionian.conformance.oracles.checks import promise
from ionian.conformance.raft.log_driver.following import FollowedNode, entries_text
from ionian.conformance.raft.log_driver.peer_messages import NODE, PEER
from ionian.conformance.raft.plain_log import NotAsked, PlainLog
from ionian.impl.raft import Entries, HardState, Raft
from ionian.platforms.engine_lock import exclusive_methods
from ionian.type_hints import signature_of

NO_LIMIT = 1 << 60
_FULL_BATCHES = promise(
    "max-batch-bytes", "A read of the log has as many entries as fit its limits, or a single one."
)
QUESTIONS = (
    *("term", "last_match_candidate", "conflict", "is_up_to_date", "stored_snapshot"),
    *("is_stored", "has_stale_hard_state"),
)
"""The methods that `ask` compares. `entries`, `unstable` and `first_index` have other checks."""


class _Read(NamedTuple):
    """The arguments of `RaftLog.entries`."""

    first: int
    last: int
    max_bytes: int


class _Question(NamedTuple):
    """A call of one of `QUESTIONS`."""

    method: str
    arguments: tuple[Any, ...]


@exclusive_methods
class Reads(FollowedNode):
    """Remembers its reads, because a stale cache shows only if one is repeated."""

    def __init__(self, nodes: int = 3, seed: int = 0, **settings: Any) -> None:
        super().__init__(nodes, seed, **settings)
        self._past_reads: list[_Read] = []
        self._past_questions: list[_Question] = []
        self._has_small_limits = False
        self._max_entries = NO_LIMIT

    def limit(self, name: str, value: int) -> None:
        """Change a limit in the code. A read may then end before `max_bytes`."""
        super().limit(name, value)
        self._has_small_limits = True
        if name == "MAX_BATCH_ENTRIES":
            self._max_entries = value

    def read_entries(self, back: int, count: int, max_bytes: int) -> None:
        """Read some entries. The first one is this far before the end of the log."""
        first = max(self._held.last_index - back, self._node().log.first_index())
        if first <= self._held.last_index:
            self._note("read_entries", back, count, max_bytes)
            last = min(first + count - 1, self._held.last_index)
            self._past_reads.append(_Read(first, last, max_bytes))
            self._read(self._past_reads[-1])

    def read_again(self, reads_back: int) -> None:
        """Repeat one of the last reads, if the log has entries at those indexes."""
        if reads_back < len(self._past_reads):
            read = self._past_reads[-1 - reads_back]
            if self._node().log.first_index() <= read.first and read.last <= self._held.last_index:
                self._note("read_again", reads_back)
                self._read(read)

    def _read(self, read: _Read) -> None:
        first, last, max_bytes = read
        self.description = f"the test reads {entries_text(first, last)} from the log of n1"
        found = self._node().log.entries(first, last, max_bytes)
        limit = "..." if max_bytes == NO_LIMIT else max_bytes
        self._check_batch(f"n1's log.entries({first}, {last}, {limit}) returns", found, read)
        as_caller = _Read(first, last, self._config.max_batch_bytes)
        found = cast(Raft, self._node()).entries(first, last)
        self._check_batch(f"n1's entries({first}, {last}) returns", found, as_caller)

    def _check_batch(self, call: str, found: Entries, read: _Read) -> None:
        first, last, max_bytes = read
        if found.first_index != first or not first <= found.last_index <= last:
            raise self._mismatch(f"{call} {len(found)} entries from index {found.first_index} on")
        self._compare(call, found, self._held)
        self._watch(found.terms, found.commands)
        count = len(found.terms)
        fitting = min(self._plain().batch_length(first, last, max_bytes), self._max_entries)
        if count == fitting:
            return
        # A larger read need only have a whole batch. A conflict also ends the batches before it.
        whole = min(max_bytes, self._config.max_batch_bytes)
        least = min(self._plain().batch_length(first, last, whole), fitting)
        is_limited = self._has_small_limits or count == self.short_reads
        may_be_short = is_limited or found.last_index + 1 in self._cuts
        if count > fitting or (count < least and not may_be_short):
            wrong = f"{call} {entries_text(first, found.last_index)}"
            wrong += f", but the batch has {entries_text(first, first + fitting - 1)}"
            if not self.promises.excuses(_FULL_BATCHES, wrong):
                raise self._mismatch(wrong, _FULL_BATCHES)

    def ask(self, method: str, back: int, terms_ahead: int = 0, count: int = 1) -> None:
        """Call one of `QUESTIONS` for an index this far before the end, and a term near its own."""
        self._note("ask", method, back, terms_ahead, count)
        index = self._held.before_end(back)
        term = max(self._held.term_at(index) + terms_ahead, 0)
        arguments: tuple[Any, ...] = (index, term)
        if method == "term":
            arguments = (index,)
        elif method == "stored_snapshot":
            arguments = ()
        elif method == "has_stale_hard_state":
            vote = (None, NODE, PEER)[count % 3]
            arguments = (HardState(max(self._node_term() + terms_ahead, 0), vote),)
        elif method == "conflict":
            log = self._lists.get(self._term + terms_ahead, self._lists[self._term])
            before = min(index, self._held.agrees_up_to(log))
            arguments = (log.run(before + 1, before + count),)
        self._past_questions.append(_Question(method, arguments))
        self._ask(self._past_questions[-1])

    def ask_again(self, questions_back: int) -> None:
        """Repeat one of the last calls of `ask`, with the same arguments."""
        if questions_back < len(self._past_questions):
            self._note("ask_again", questions_back)
            self._ask(self._past_questions[-1 - questions_back])

    def _ask(self, question: _Question) -> None:
        name, arguments = question
        method = self._method(name, len(arguments))
        if method is None:
            return
        try:
            wanted = getattr(self._plain(), name)(*arguments)
        except NotAsked:
            return
        call = f"log.{name}({', '.join(map(str, arguments))})"
        self.description = f"the test calls {call} of n1"
        if (found := method(*arguments)) != wanted:
            raise self._mismatch(f"n1's {call} is {found}, but the list gives {wanted}")

    def read_unstable(self) -> None:
        """Read the entries that are yet to be written, and the index before them."""
        unstable = self._method("unstable", 0)
        if unstable is None:
            return
        self._note("read_unstable")
        self.description = "the test reads the unstable entries of n1"
        found = unstable()
        last = self._held.last_index
        stable = last - len(found.terms) if found else last
        self._compare("n1's log.unstable() returns", found, self._held)
        if found:
            self._watch(found.terms, found.commands)
        shown = getattr(self._node().log, "stable_index", stable)
        if shown != stable or (found and found.last_index != last):
            raise self._mismatch(f"n1's unstable entries are not all those after index {shown}")
        limit = self._plain().stable_limit()
        is_idle = NODE not in self.writing and not self.hosts[NODE].has_work()
        if stable > limit or (is_idle and stable < limit):
            wrong = f"n1's log is stable up to index {stable}"
            raise self._mismatch(f"{wrong}, but its disk has the list up to index {limit}")

    def _method(self, name: str, arguments: int) -> Callable[..., Any] | None:
        """A method of the log. None if a refactor has removed it, or changed its parameters."""
        log = self._node().log
        method: Callable[..., Any] | None = getattr(log, name, None)
        if callable(method) and _takes(getattr(type(log), name, None), 1 + arguments):
            return method
        self.unchecked.add(f"`log.{name}` against a list, since it is gone or has other parameters")
        return None

    def _plain(self) -> PlainLog:
        compacted = self._node().log.first_index() - 1
        return PlainLog(self._held, compacted, self.hosts[NODE].disk.storage)


@cache
def _takes(function: Any, arguments: int) -> bool:
    try:
        signature_of(function).bind(*[None] * arguments)
    except TypeError:
        return False
    except ValueError:  # a compiled method has no signature
        pass
    return True
