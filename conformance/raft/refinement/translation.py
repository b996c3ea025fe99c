"""Translates nodes, entries and messages of the Raft implementation to those of the spec."""

from collections.abc import Callable, Iterable, Sequence
from functools import cache
from typing import Protocol

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.describe import describe_members
from ionian.conformance.raft.refinement.numbering import FROM_ONE, Numbering
from ionian.conformance.raft.refinement.origin import ZERO, Origin
from ionian.impl.raft import Entries, Snapshot, members_in, messages
from ionian.spec.abstract.replicated_log import Entry, Index, Term, Value
from ionian.spec.language import Window
from ionian.spec.raft import AppendEntries, AppendReply, Node, RequestVote, VoteReply

type SpecMessage = RequestVote | VoteReply | AppendEntries | AppendReply
type Translated = tuple[str, SpecMessage] | None
"""A message of the spec and the variable that holds it.
None for a message that the spec does not have, and for refusals: they convey only a term.
"""


class Names(Protocol):
    """The spec's values for those of the code.

    Random runs have plain ones, the proof symbolic ones.
    """

    def term(self, term: int, /) -> Term:
        """A term."""

    def index(self, index: int, /) -> Index:
        """An index."""

    def node(self, number: int) -> Node:
        """A node."""

    def window(self, after: int, run: Entries) -> Window[Index, Entry]:
        """The entries of an AppendEntries."""

    def snapshot(self, snapshot: Snapshot) -> Window[Index, Entry]:
        """The entries that a snapshot represents."""


def spec_message(m: messages.Message, names: Names) -> Translated:
    """A message in the spec. There, a snapshot is an AppendEntries from the first entry on."""
    term, sender, index = names.term(m.term), names.node(m.sender), names.index
    if isinstance(m, messages.AppendEntries):
        previous = index(m.prev_log_index), names.term(m.prev_log_term)
        entries = names.window(m.prev_log_index, m.entries)
        commit = index(m.leader_commit)
        return "append_requests", AppendEntries(term, sender, *previous, entries, commit)
    if isinstance(m, messages.AppendReply) and m.success:
        return "append_replies", AppendReply(term, sender, True, index(m.match_index))
    if isinstance(m, messages.RequestVote) and not m.pre_vote:
        last = index(m.last_log_index), names.term(m.last_log_term)
        return "vote_requests", RequestVote(term, sender, *last)
    if isinstance(m, messages.VoteReply) and not m.pre_vote and m.vote_granted:
        return "vote_replies", VoteReply(term, sender, names.node(m.receiver), True)
    if isinstance(m, messages.InstallSnapshot):
        previous = index(0), names.term(0)
        entries = names.snapshot(m.snapshot)
        commit = index(m.snapshot.last_index)
        return "append_requests", AppendEntries(term, sender, *previous, entries, commit)
    return None


class Translation:
    """Translates for one run. The same thing always gets the same name.

    Args:
        agreed: gives the entries committed so far; a snapshot replaces the first of them.
        numbering: gives the spec's nodes.
        origin: gives its terms and indexes.
    """

    def __init__(
        self,
        agreed: Callable[[], Sequence[Entry]],
        numbering: Numbering = FROM_ONE,
        origin: Origin = ZERO,
    ) -> None:
        self.numbering = numbering
        self.origin = origin
        self.term = origin.spec_term
        self.index = origin.position
        self._agreed = agreed
        self._values: dict[bytes, Value] = {}
        self.configurations: set[Value] = set()
        """The values that represent configurations."""
        self._entry = cache(lambda term, command: Entry(Term(term), self.value(command)))
        self._messages: dict[int, tuple[messages.Message, Translated]] = {}

    def legend(self) -> dict[str, str]:
        """What the values of the spec represent, and its nodes if they have other names."""
        values = {f"v{n}": _described(command) for n, command in enumerate(self._values, 1)}
        return self.numbering.legend() | self.origin.legend() | values

    def value(self, command: bytes) -> Value:
        """The Value of a command; equal commands have the same one."""
        return self._values.setdefault(command, Value(len(self._values)))

    def command(self, value: Value) -> bytes:
        """The command that a Value represents."""
        return list(self._values)[value.number]

    def as_applied(self, entries: Iterable[Entry]) -> tuple[Entry, ...]:
        """Entries as a state machine gets them: a configuration is an empty command."""
        hidden = self.configurations
        return tuple(self._entry(e.term, b"") if e.value in hidden else e for e in entries)

    def entries(self, run: Entries) -> tuple[Entry, ...]:
        """Several entries."""
        return tuple(map(self._entry, run.terms, run.commands))

    def translate(self, message: messages.Message) -> Translated:
        """A message. It is translated once, even if it arrives several times."""
        found = self._messages.get(id(message))
        if found is None:
            # The message is kept, so that no other message can get its id.
            found = self._messages[id(message)] = message, spec_message(message, self)
        return found[1]

    def read_as(self, message: messages.Message, stronger: SpecMessage) -> None:
        """Translate a message as one that says more: a node may tell less than it knows."""
        found = self.translate(message)
        assert found is not None, "the spec has such messages"
        self._messages[id(message)] = message, (found[0], stronger)

    def translate_all(self, sent: Iterable[messages.Message]) -> list[tuple[str, SpecMessage]]:
        """All messages that the spec has, too."""
        return [translated for m in sent if (translated := self.translate(m)) is not None]

    def node(self, number: int) -> Node:
        """A node."""
        return self.numbering.node(number)

    def window(self, after: int, run: Entries) -> Window[Index, Entry]:
        """The entries of an AppendEntries."""
        return Window(Index, int(self.index(after)), self.entries(run))

    def snapshot(self, snapshot: Snapshot) -> Window[Index, Entry]:
        """The entries that a snapshot represents."""
        return Window(Index, 0, self.prefix(snapshot.last_index, snapshot.last_term))

    def prefix(self, last_index: int, last_term: int) -> tuple[Entry, ...]:
        """The entries that a snapshot replaces.

        The last one has the term that the snapshot gives.
        """
        agreed = self._agreed()
        length = int(self.index(last_index))
        if not length:
            return ()
        if length > len(agreed):
            raise WrongEvent(
                f"a snapshot covers the log up to index {last_index}, but only "
                f"{self.origin.last_index + len(agreed)} entries were ever committed"
            )
        last = agreed[length - 1]
        return (
            *agreed[: length - 1],
            last if last.term == last_term else Entry(Term(last_term), last.value),
        )


def _described(command: bytes) -> str:
    members = members_in(command)
    if members is not None:
        return describe_members(members)
    return repr(command) if command else "b'' (a new leader's no-op)"
