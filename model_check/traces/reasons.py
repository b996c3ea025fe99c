"""Sentences that reports on traces and on implementations share."""

import re
from collections.abc import Callable, Collection, Sequence
from typing import Any, NamedTuple

from ionian.model_check.shared.explaining.refusal import Refusal
from ionian.model_check.shared.words.wording import listed
from ionian.model_check.traces import raft_rules
from ionian.model_check.traces.raft_rules import NAMED
from ionian.model_check.traces.verdict import TraceMismatch

_SWITCH = re.compile(r'(?: or not)? ?in_force\("([^"]*)"\)')
_LONGEST = 60


class Reason(NamedTuple):
    """What a node did wrong, and the rule of Raft that forbids it."""

    why: str
    rule: str


# In these, `message` is the message that the node handled: `this append_entries` in a trace,
# `this AppendEntries` in a run.


def deletes_without_conflict(name: str, first: int, last: int, message: str) -> Reason:
    """A follower deleted entries that it must keep. `message` is empty if it received none."""
    because = (
        f": {message} does not conflict with {'it' if first == last else 'them'}" if message else ""
    )
    return Reason(
        f"{name} must not delete {entries(first, last)}{because}", raft_rules.ONLY_CONFLICTS_GO
    )


def keeps_conflict(name: str, first: int, last: int, message: str) -> Reason:
    """A follower kept entries that conflict with the leader's."""
    return Reason(
        f"{name} must delete {entries(first, last)}: the log conflicts with {message}",
        NAMED["truncate on conflict"],
    )


def accepts_stale(name: str, message: str, term: int, current_term: int) -> Reason:
    """A node accepted a message of an earlier term."""
    return Reason(
        f"{name} must reject {message}: it is of term {term}, and {name} is in term {current_term}",
        NAMED["ignore stale-term messages"],
    )


def forgets_vote(name: str, candidate: str, term: int) -> Reason:
    """A node voted, but shows no vote in the same term."""
    return Reason(
        f"{name} must not forget that it voted for {candidate} in term {term}",
        NAMED["vote once per term"],
    )


def term_falls(name: str, before: int, after: int) -> Reason:
    """A node went back to an earlier term."""
    return Reason(f"{name}'s term must not fall from {before} to {after}", raft_rules.TERM_RISES)


def commit_falls(name: str, before: int, after: int) -> Reason:
    """A node went back to a lower commit index."""
    return Reason(
        f"{name}'s commit_index must not fall from {before} to {after}", raft_rules.COMMIT_RISES
    )


def commits_otherwise(
    name: str, found: int, right: int, message: str, leader_commit: int, covered: int
) -> Reason:
    """A follower set a commit index other than the one that the AppendEntries allows."""
    action_text = (
        f"must not set commit_index to {found}"
        if found > right
        else f"must set commit_index to {right}, not {found}"
    )
    because = (
        f"{message} has leader_commit {leader_commit} and covers the log up to entry {covered}"
    )
    return Reason(f"{name} {action_text}: {because}", NAMED["clamp the leader's commit index"])


def guard_text(conjunct: str) -> str:
    """A guard without `in_force(...)`, which only serves to remove its rule."""
    return _SWITCH.sub("", conjunct)


def rule_of(refusal: Refusal) -> str:
    """The name of the guard's rule; empty if it has none."""
    switch = _SWITCH.search(refusal.conjunct)
    return refusal.rule or (switch[1] if switch else "")


def refused_by_guard(
    refusal: Refusal, node: str, deed: str, words: Callable[[str], str]
) -> TraceMismatch:
    """The reason if there is no sentence for a guard: the guard itself, with its values.

    Args:
        refusal: The guard.
        node: The node of the line.
        deed: What the node must not do.
        words: Replaces the spec's names with the trace's.
    """
    values = ", ".join(f"{name} = {value}" for name, value in refusal.values)
    why = f"{node} must not {deed} here, by the guard `{guard_text(refusal.conjunct)}`" + (
        f" ({words(values)})" if values else ""
    )
    return TraceMismatch(
        refusal.step.action, refusal.conjunct, why, refusal.place, NAMED.get(rule_of(refusal), "")
    )


def entries(first: int, last: int) -> str:
    """`entry 3`, `entries 3 to 5`."""
    return f"entry {first}" if first == last else f"entries {first} to {last}"


def without_majority(
    rule: str,
    deed: str,
    has: str,
    supporters: Collection[str],
    voters: Sequence[str],
    old_voters: Sequence[str],
    of: str = "voters",
) -> Reason:
    """`a must not DEED: it HAS only 2 of 5 voters (a and b), and a majority is 3`.

    In a joint configuration, the old voters may be the ones that lack.
    """
    named = [name for name in voters if name in supporters]
    if 2 * len(named) > len(voters):
        rule, voters, of = "a joint configuration needs both majorities", old_voters, "old voters"
        named = [name for name in voters if name in supporters]
    who = f" ({listed(named)})" if named else ""
    return Reason(
        f"{deed}: it {has} only {len(named)} of {len(voters)} {of}{who}, and a majority is "
        f"{len(voters) // 2 + 1}",
        NAMED[rule],
    )


def wrong_fields(message: str, differences: Sequence[tuple[str, Any, Any]]) -> str:
    """`a's vote_reply to b has term 1; it must have term 2`.

    Each difference is a field, its right value and its actual value.
    """
    must, has = two_values(differences)
    return f"{message} has {has}; it must have {must}"


def two_values(differences: Sequence[tuple[str, Any, Any]]) -> tuple[str, str]:
    """The two sides of a list of differences: `term 1 and index 3`, `term 2 and index 4`."""
    return listed([f"{name} {short(a)}" for name, a, _ in differences]), listed(
        [f"{name} {short(b)}" for name, _, b in differences]
    )


def short(value: Any) -> str:
    """A value as JSON, shortened if it is long."""
    text = (
        {None: "null", True: "true", False: "false"}[value]
        if value is None or isinstance(value, bool)
        else str(value)
    )
    return text if len(text) <= _LONGEST else text[: _LONGEST - 3] + "..."
