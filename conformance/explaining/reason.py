"""Why an implementation diverges from its spec, in one sentence."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import reduce
from typing import Final

from conformance.judging.describe import name_nodes
from conformance.judging.violation import NOT_SENT, RefinementViolation
from model_check.behaviour.refusal import Refusal
from model_check.traces.reasons import rule_of
from spec.language.values import show
from spec.voting import Ballot

SENTENCES: Final[Mapping[str, str]] = {
    # Raft
    "leader needs a majority of votes": "{n} became leader with votes from {votes_granted} only; the spec requires a majority",
    "vote once per term": "{n} voted for {m.candidate} in term {m.term}, but had already voted for {voted_for}",
    "candidate's log must be up to date": "{n} voted for {m.candidate}, but {n}'s log is more up to date than {m.candidate}'s",
    "handle_request_vote: ignore stale-term messages": "{n} voted for {m.candidate} in term {m.term}, but is already in term {current_term}",
    "handle_vote_reply: ignore stale-term messages": "{n} counted a vote of term {m.term}, but is already in term {current_term}",
    "handle_append_reply: ignore stale-term messages": "{n} accepted an AppendReply of term {m.term}, but is already in term {current_term}",
    "AppendEntries consistency check": "{n} accepted entries after index {m.prev_log_index}, but its log differs from the leader's there",
    "commit needs a majority": "{n} committed entry {i} before a majority was known to hold it",
    "commit only entries of the current term": "{n} committed entry {i} of an earlier term by counting its copies (Figure 8 of the Raft paper)",
    "leader counts what it has written": "{n} counted its own copy of an entry for a commit before it had written the entry",
    "one change at a time": "{n} appended a configuration before the last one was committed",
    "end the joint configuration first": "{n} began a change within a joint configuration",
    "a simple change concerns one voter": "{n} changed several voters without a joint configuration",
    "commit before a change": "{n} changed a voter before it had committed an entry of its term",
    "any(t <= self.current_term[p] for p in Node)": "{n} adopted term {t}, but no election of that term has started",
    # Paxos
    "self.below(self.max_bal[a], m.ballot)": "{a} promised ballot {m.ballot}, but had already promised that ballot or a higher one",
    "keep the promise": "{a} accepted a value in ballot {m.ballot}, but had promised a higher ballot",
    "promises from a quorum": "a value was proposed in ballot {b} without promises from a majority",
    "adopt the value of the highest vote": "{v} was proposed in ballot {b}, but a promise reports a vote for another value",
    "one value per ballot": "a second value was proposed in ballot {b}",
    "one value per ballot and slot": "a second value was proposed in ballot {b} for slot {s}",
}
"""What the implementation did wrong. The key is the rule that forbids it, also with the name of an action, or a guard without a rule."""

_ABOUT: Final[Mapping[str, tuple[str, ...]]] = {
    "become_leader": ("role",),
    "handle_request_vote": ("voted_for", "vote_replies"),
    "handle_vote_reply": ("votes_granted", "role"),
    "adopt_term": ("current_term",),
    "handle_append_entries": ("log", "append_replies", "commit_index"),
    "handle_append_reply": ("match_index", "next_index", "commit_index"),
    "advance_commit": ("commit_index",),
    "change_members": ("log",),
    "lose_unwritten": ("log",),
    "phase_1b": ("promises", "max_bal"),
    "phase_2a": ("accepts",),
    "phase_2b": ("accepteds", "max_vote", "max_bal"),
}
"""The variables that the sentences for an action are about. A sentence holds only if the implementation differs in one of them."""


def reason_of(d: RefinementViolation) -> str:
    """Why the implementation diverges."""
    if d.note:
        return name_nodes(d.note)
    refusal = decisive_refusal(d)
    if refusal is not None:
        return _sentence(refusal, d.words)
    if d.reason is not None:
        return name_nodes(_in_words(d.reason.why, d.words))
    return name_nodes(_in_words(d.differences[0].sentence(d.words), d.words)) if d.differences else "no step of the spec matches the event"


def decisive_refusal(d: RefinementViolation) -> Refusal | None:
    """The guard that forbids what the implementation did, if there is one."""
    if d.note:
        return None
    done = {difference.variable for difference in d.differences if difference.implementation != NOT_SENT}
    return next((r for r in (*d.refusals, *d.false_helpers) if done & {*_ABOUT.get(r.step.action, ())} and _sentence(r, d.words)), None)


def _in_words(text: str, words: Mapping[str, str]) -> str:
    """Replace the spec's ballots and values in a text by those of the implementation."""
    text = re.sub(r"\bballot=\d+\b", lambda found: f"ballot={words.get(found[0], found[0].removeprefix('ballot='))}", text)
    return re.sub(r"\bv\d+\b", lambda found: words.get(found[0], found[0]), text)


def _rule(r: Refusal) -> str:
    """The rule of a guard, or the guard itself."""
    rule = rule_of(r) or r.conjunct
    return rule if rule in SENTENCES else f"{r.step.action}: {rule}"


def _sentence(r: Refusal, words: Mapping[str, str]) -> str:
    """The sentence for a guard, with its values; empty if there is none."""
    arguments = dict(r.step.arguments)
    read = {name.removeprefix("self.").partition("[")[0]: value for name, value in r.values}

    def value_of(match: re.Match[str]) -> str:
        name, *attributes = match[1].split(".")
        if name not in arguments:
            return read[name].strip("{}")
        value = reduce(getattr, attributes, arguments[name])
        return words.get(f"ballot={value}" if isinstance(value, Ballot) else show(value), show(value))

    try:
        return name_nodes(re.sub(r"\{([\w.]+)\}", value_of, SENTENCES.get(_rule(r), "")))
    except (KeyError, AttributeError):  # the guard is that of another action
        return ""
