"""Translates nodes, entries and messages of the Raft implementation to those of the spec."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import cache

from conformance.judging.checker import WrongEvent
from conformance.judging.describe import describe_members
from impl.raft import Entries, members_in, messages
from spec.language import Window
from spec.raft import AppendEntries, AppendReply, Node, RequestVote, VoteReply
from spec.replicated_log import Entry, Index, Term, Value

SpecMessage = RequestVote | VoteReply | AppendEntries | AppendReply
Translated = tuple[str, SpecMessage] | None
"""A message of the spec and the variable that holds it. None for a message that the spec does not have, and for refusals: they tell only a term."""


class Translation:
    """Translates for one run. The same thing always gets the same name.

    Args:
        agreed: gives the entries committed so far; a snapshot replaces the first of them.
    """

    def __init__(self, agreed: Callable[[], Sequence[Entry]]) -> None:
        self._agreed = agreed
        self._values: dict[bytes, Value] = {}
        self.configurations: set[Value] = set()
        """The values that stand for configurations."""
        self._entry = cache(lambda term, command: Entry(Term(term), self.value(command)))
        self._messages: dict[int, tuple[messages.Message, Translated]] = {}

    def legend(self) -> dict[str, str]:
        """What the values of the spec stand for. Its nodes have the same names as those of the cluster."""
        return {f"v{number}": _described(command) for number, command in enumerate(self._values, 1)}

    def value(self, command: bytes) -> Value:
        """The Value of a command; equal commands have the same one."""
        return self._values.setdefault(command, Value(len(self._values)))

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
            found = self._messages[id(message)] = message, self._translated(message)
        return found[1]

    def read_as(self, message: messages.Message, stronger: SpecMessage) -> None:
        """Translate a message as one that says more: a node may tell less than it knows."""
        found = self.translate(message)
        assert found is not None, "the spec has such messages"
        self._messages[id(message)] = message, (found[0], stronger)

    def translate_all(self, sent: Iterable[messages.Message]) -> list[tuple[str, SpecMessage]]:
        """All messages that the spec has, too."""
        return [translated for m in sent if (translated := self.translate(m)) is not None]

    def _translated(self, m: messages.Message) -> Translated:
        match m:
            case messages.AppendEntries(term=term, sender=sender, entries=entries, prev_log_index=prev):
                window = Window(Index, prev, self.entries(entries))
                translated = AppendEntries(Term(term), Node(sender - 1), Index(prev), Term(m.prev_log_term), window, Index(m.leader_commit))
                return "append_requests", translated
            case messages.AppendReply(success=True):
                return "append_replies", AppendReply(Term(m.term), Node(m.sender - 1), True, Index(m.match_index))
            case messages.RequestVote(pre_vote=False):
                return "vote_requests", RequestVote(Term(m.term), Node(m.sender - 1), Index(m.last_log_index), Term(m.last_log_term))
            case messages.VoteReply(pre_vote=False, vote_granted=True):
                return "vote_replies", VoteReply(Term(m.term), Node(m.sender - 1), Node(m.receiver - 1), True)
            case messages.InstallSnapshot(snapshot=snapshot):
                window = Window(Index, 0, self.prefix(snapshot.last_index, snapshot.last_term))
                return "append_requests", AppendEntries(Term(m.term), Node(m.sender - 1), Index(0), Term(0), window, Index(snapshot.last_index))
            case _:
                return None

    def prefix(self, last_index: int, last_term: int) -> tuple[Entry, ...]:
        """The entries that a snapshot replaces. The last one has the term that the snapshot gives."""
        agreed = self._agreed()
        if last_index > len(agreed):
            raise WrongEvent(f"a snapshot covers the log up to index {last_index}, but only {len(agreed)} entries were ever committed")
        last = agreed[last_index - 1]
        return (*agreed[: last_index - 1], last if last.term == last_term else Entry(Term(last_term), last.value))


def _described(command: bytes) -> str:
    members = members_in(command)
    if members is not None:
        return describe_members(members)
    return repr(command) if command else "b'' (a new leader's no-op)"
