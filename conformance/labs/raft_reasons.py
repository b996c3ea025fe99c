"""Names the first rule of Figure 2 that a handler has skipped, once the checker has objected.

The checker reports the effect, such as a reply that the spec lacks, because another Raft may handle
a message in a later event. A lab's handler does so at once, so the cause is known. Nothing here
changes a verdict.
"""

from collections.abc import Sequence
from typing import Any, NamedTuple

from ionian.conformance.labs.raft_node import Node
from ionian.model_check.shared.words.wording import abridged
from ionian.model_check.traces.raft_rules import (
    ACKNOWLEDGES_ITS_LOG,
    NEW_ENTRIES_ARE_STORED,
    ONLY_CONFLICTS_GO,
)
from ionian.model_check.traces.reasons import Reason
from ionian.spec.rules.raft import (
    CLAMP_COMMIT,
    CONSISTENCY_CHECK,
    IGNORE_STALE_TERMS,
    TRUNCATE,
    VOTE_ONCE,
)

STEPS_DOWN = (
    "A node that hears of a later term adopts it, and becomes follower (Raft, Figure 2, all "
    "servers)."
)
_SHOWN_ENTRIES = 16


class State(NamedTuple):
    """A node at one moment."""

    term: int
    voted_for: str | None
    role: str
    commit_index: int
    log_terms: tuple[int, ...]

    @classmethod
    def of(cls, node: Node) -> State:
        """The present state."""
        terms = tuple(term for term, _ in node.log)
        return cls(node.term, node.voted_for, node.role, node.commit_index, terms)


def skipped_rule(before: State, m: Any, after: State, sent: Sequence[Any]) -> Reason | None:
    """For a node that has handled the message `m`. None if the checker's reason is as good."""
    name = f"n{m.receiver}"
    votes = [reply for reply in sent if getattr(reply, "vote_granted", False)]
    acks = [reply for reply in sent if getattr(reply, "success", False)]
    if after == before and not votes and not acks:
        return None
    if m.term < before.term == after.term:
        why = f"{name} is in term {before.term}, but acted on a message of term {m.term}"
        return Reason(why, IGNORE_STALE_TERMS.cited)
    if m.term > before.term and (after.term, after.role) != (m.term, "follower"):
        why = f"{name} has heard of term {m.term}, but is {after.role} in term {after.term}"
        return Reason(why, STEPS_DOWN)
    if votes and m.term == before.term and before.voted_for not in (None, f"n{m.sender}"):
        why = f"{name} voted for n{m.sender}, but had voted for {before.voted_for} in this term"
        return Reason(why, VOTE_ONCE.cited)
    if votes and after.voted_for != f"n{m.sender}":
        why = f"{name} granted its vote to n{m.sender}, but its voted_for is {after.voted_for}"
        return Reason(why, VOTE_ONCE.cited)
    if acks and m.shown.kind == "append_entries":
        old, new = [*before.log_terms], [*after.log_terms]
        return _of_an_acknowledgement(old, m, new, acks[0].match_index)
    has_rejected = any(not getattr(reply, "success", True) for reply in sent)
    if has_rejected and after.commit_index > before.commit_index:
        why = f"{name} rejected this AppendEntries, but committed entry {after.commit_index}"
        return Reason(why, CLAMP_COMMIT.cited)
    return None


def omission(before: State, m: Any, node: Node) -> str:
    """What a node has left undone for the message `m`, if that can hinder an election."""
    name, sender = f"n{m.receiver}", f"n{m.sender}"
    if m.term != node.term:
        return ""
    if m.shown.kind == "append_entries" and node.role == "candidate":
        return f"{name} stayed candidate after {sender}'s AppendEntries of its own term {m.term}"
    if m.shown.kind == "request_vote" and node.voted_for is None:
        log = before.log_terms
        if (m.last_log_term, m.last_log_index) >= (log[-1] if log else 0, len(log)):
            return (
                f"{name} had not voted in term {m.term}, but refused {sender}, whose log was at "
                "least as up to date: lengths count only if the last terms are equal"
            )
    return ""


def skipped_part(before: State, m: Any, after: State, sent: Sequence[Any]) -> str:
    """What a follower has left undone for a request that it has acknowledged."""
    if m.shown.kind != "append_entries" or not any(getattr(r, "success", False) for r in sent):
        return ""
    if reason := skipped_rule(before, m, after, sent):
        return f"in on_append_entries, {reason.why}"
    due = min(m.leader_commit, m.prev_log_index + len(m.entries.terms))
    if after.commit_index < due:
        heard = f"n{m.receiver} acknowledged a request that commits entry {due}"
        return f"in on_append_entries, {heard}, but its commit_index stayed {after.commit_index}"
    return ""


def shown_log(terms: Sequence[object]) -> str:
    """Such as `[t1 t3]`."""
    return f"[{' '.join(abridged([f't{term}' for term in terms], _SHOWN_ENTRIES))}]"


def _of_an_acknowledgement(old: list[int], m: Any, new: list[int], match: int) -> Reason | None:
    name, prev, carried = f"n{m.receiver}", m.prev_log_index, [*m.entries.terms]
    if prev and old[prev - 1 : prev] != [m.prev_log_term]:
        why = f"{name} replied with success, but had no entry {prev} of term {m.prev_log_term}"
        return Reason(why, CONSISTENCY_CHECK.cited)
    last, held = prev + len(carried), old[prev : prev + len(carried)]
    right = old if held == carried else old[:prev] + carried
    if new != right:
        why = f"{name}'s log must now be {shown_log(right)}, but is {shown_log(new)}"
        if held != carried[: len(held)]:
            return Reason(why, TRUNCATE.cited)
        return Reason(why, NEW_ENTRIES_ARE_STORED if new[: len(old)] == old else ONLY_CONFLICTS_GO)
    if match > last:
        why = f"{name} replied with match_index {match}, but the request ends at entry {last}"
        return Reason(why, ACKNOWLEDGES_ITS_LOG)
    return None
