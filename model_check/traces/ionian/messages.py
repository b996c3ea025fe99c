"""Says why a message in Ionian's format cannot have been sent or received."""

import dataclasses
import json
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ionian.model_check.traces.ionian.late_messages import Leadership
from ionian.model_check.traces.ionian.lines import MESSAGES, Configuration, Message, ShownEntry
from ionian.model_check.traces.ionian.steps import HANDLERS, Steps
from ionian.model_check.traces.raft_rules import (
    ACKNOWLEDGES_ITS_LOG,
    CANDIDATE_ASKS,
    ENTRIES_FROM_LOG,
    LEADER_SENDS,
    NAMED,
    SNAPSHOT_IS_COMMITTED,
    SNAPSHOT_NAMES_ITS_END,
    SNAPSHOT_REPLACES,
    STATES_ITS_LOG,
)
from ionian.model_check.traces.reasons import entries, short, two_values, wrong_fields
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.abstract.replicated_log import Entry, Index
from ionian.spec.raft import AppendEntries, Role

MAKERS = {
    "request_vote": ("timeout", "vote_requests", "candidate"),
    "vote_reply": ("handle_request_vote", "vote_replies", "voter"),
    "append_entries": ("append_entries", "append_requests", "leader"),
    "append_reply": ("handle_append_entries", "append_replies", "follower"),
    "install_snapshot": ("send_snapshot", "append_requests", "leader"),
}
"""For each kind of message: the step of the spec that creates it, the variable that holds it,
and its field for the sender.
"""
_RULES = {
    "request_vote": STATES_ITS_LOG,
    "vote_reply": NAMED["vote once per term"],
    "append_entries": ENTRIES_FROM_LOG,
    "append_reply": ACKNOWLEDGES_ITS_LOG,
    "install_snapshot": SNAPSHOT_NAMES_ITS_END,
}
"""The rule of Raft for each kind of message."""


def never_sent(steps: Steps, m: Message, sent_at: Mapping[Message, int]) -> TraceMismatch:
    """The mismatch for a received message that no line has sent.

    It shows the most similar message that was sent.

    Args:
        steps: The run of the spec.
        m: The message.
        sent_at: The messages sent so far, each with the number of the line that first sent it.
    """
    alike = {
        (other.term, *other.said): other
        for other in sent_at
        if (other.kind, other.source, other.target) == (m.kind, m.source, m.target)
    }
    why = (
        f"no matching send: {steps.name(m.source)} never sent this {m.kind} to "
        f"{steps.name(m.target)} before line {steps.line.number}"
    )
    if not alike:
        return TraceMismatch(HANDLERS[m.kind], "message in sent", why)
    nearest = alike[_nearest((m.term, *m.said), alike)]
    different = _different(
        ("term", *MESSAGES[m.kind]), (nearest.term, *nearest.said), (m.term, *m.said)
    )
    (name, wanted, _), (there, here) = different[0], two_values(different)
    why += f". The nearest send, line {sent_at[nearest]}, has {there}; this line has {here}"
    return TraceMismatch(HANDLERS[m.kind], f"message.{name} == {short(wanted)}", why)


def never_made(steps: Steps, m: Message, said: Any) -> TraceMismatch:
    """The mismatch for a message that its sender has no reason to send with these values."""
    action, variable, sender = MAKERS[m.kind]
    conjunct, seen = f"message in self.{variable}", fields_of(steps, said)
    own = [
        tuple(fields_of(steps, made).values())
        for made in steps.run.peek(variable)
        if getattr(made, sender) == steps.nodes[m.source]
    ]
    was_candidate = m.kind != "request_vote" or m.term <= steps.run.peek(
        "current_term", steps.nodes[m.source]
    )
    if own and was_candidate and m.kind != "vote_reply":
        return wrong_values(
            steps,
            m,
            action,
            dict(zip(seen, _nearest(tuple(seen.values()), own), strict=True)),
            seen,
            conjunct,
        )
    source, target = steps.name(m.source), steps.name(m.target)
    why = {
        "request_vote": (
            f"{source} must not send request_vote to {target}: "
            f"it has not been a candidate in term {m.term}"
        ),
        "vote_reply": (
            f"{source} must not grant its vote to {target}: "
            f"it has not voted for {target} in term {m.term}"
        ),
    }.get(
        m.kind,
        f"{source} must not send this {m.kind} to {target}: it has handled no append_entries that "
        "leads to this reply",
    )
    return TraceMismatch(
        action, conjunct, why, rule=CANDIDATE_ASKS if m.kind == "request_vote" else _RULES[m.kind]
    )


def never_led(steps: Steps, m: Message) -> TraceMismatch:
    """The mismatch for a leader's message whose sender has not led the message's term.

    Only the time since the sender's last start counts.
    """
    n, action = steps.nodes[m.source], MAKERS[m.kind][0]
    term, name = steps.run.peek("current_term", n), steps.name(m.source)
    if steps.run.peek("role", n) is not Role.LEADER and m.term == term:
        return steps.mismatch(action, n, steps.nodes[m.target], Index(0))
    why = (
        f"{name} must not send this {m.kind} of term {m.term}: "
        "it has not led that term since its last start"
    )
    return TraceMismatch(action, f"message.term == {term}", why, rule=LEADER_SENDS)


def beyond_commit_index(steps: Steps, m: Message, commit_index: int) -> TraceMismatch:
    """The mismatch for a snapshot with entries that its sender did not know to be committed."""
    why = (
        f"{steps.name(m.source)} must not send a snapshot up to entry {m.said[0]}: "
        f"its commit_index is {commit_index}"
    )
    if steps.last_shown[m.source].snapshot_index is None:
        why += ", and its lines show no snapshot_index"
    return TraceMismatch(
        "send_snapshot", "last <= self.commit_index[n]", why, rule=SNAPSHOT_IS_COMMITTED
    )


def never_in_log(
    steps: Steps, m: Message, said: AppendEntries, leadership: Leadership
) -> TraceMismatch:
    """The mismatch for an AppendEntries that its sender could never create in its term."""
    name, prev, last = steps.name(m.source), int(said.prev_log_index), int(said.entries.last)
    led, now = leadership.log, steps.run.peek("log", steps.nodes[m.source])
    if (torn := _torn(steps, m, said, led, now)) is not None:
        return torn
    if max(prev, last) > len(led):
        action_text = f"send prev_log_index {prev}" if prev > len(led) else f"send entry {last}"
        why = f"{name} must not {action_text}: its log ends at entry {len(led)}"
        return TraceMismatch(
            "append_entries", "last <= self.log[n].last", why, rule=ENTRIES_FROM_LOG
        )
    if (replaced := _replaced(steps, m, said, led)) is not None:
        return replaced
    if (
        leadership.commit_index < said.leader_commit <= steps.last_shown[m.source].commit_index
        and steps.last_shown[m.source].term > m.term
    ):
        why = (
            f"{name} must not send leader_commit {said.leader_commit} in term {m.term}: "
            f"its commit_index was {leadership.commit_index} when it stepped down"
        )
        return TraceMismatch(
            "append_entries",
            f"message.leader_commit <= {leadership.commit_index}",
            why,
            rule=ENTRIES_FROM_LOG,
        )
    wanted = {
        "prev_log_term": led[prev - 1].term if prev else 0,
        "entries": tuple(map(steps.shown_entry, led[prev:last])),
        "leader_commit": min(said.leader_commit, leadership.commit_index),
    }
    return wrong_values(
        steps,
        m,
        "append_entries",
        wanted,
        {name: value for name, value in fields_of(steps, said).items() if name in wanted},
    )


def _torn(
    steps: Steps, m: Message, said: AppendEntries, led: Sequence[Entry], now: Sequence[Entry]
) -> TraceMismatch | None:
    """The mismatch if the sender's log changed while a thread read the entries.

    The last entries then come from the log of another term.
    """
    prev, carried = int(said.prev_log_index), said.entries.entries
    good = next(
        (i for i, entry in enumerate(carried) if led[prev + i : prev + i + 1] != [entry]),
        len(carried),
    )
    first, last, name, term = (
        prev + good + 1,
        prev + len(carried),
        steps.name(m.source),
        steps.run.peek("current_term", steps.nodes[m.source]),
    )
    if term == m.term or first > last or list(carried[good:]) != now[first - 1 : last]:
        return None
    whole = f"has {entries(first, last)} from {name}'s log of term {term}"
    if good:
        whole = (
            f"has {entries(prev + 1, first - 1)} from {name}'s log of term {m.term}, "
            f"and {entries(first, last)} from its log of term {term}"
        )
    why = (
        f"{name}'s append_entries of term {m.term} to {steps.name(m.target)} {whole}. "
        "Its log never had them together"
    )
    return TraceMismatch(
        "append_entries", f"entries[{good}] in self.log[n]", why, rule=ENTRIES_FROM_LOG
    )


def _replaced(
    steps: Steps, m: Message, said: AppendEntries, log: Sequence[Entry]
) -> TraceMismatch | None:
    """The mismatch if the sender still sends an entry that another leader has replaced."""
    different = next((i for i in said.entries.indices() if said.entries[i] != log[i - 1]), None)
    if different is None:
        return None
    n, right = steps.nodes[m.source], log[different - 1]
    handled = (
        step.arguments[1][1]
        for step in steps.run.steps
        if step.action == "handle_append_entries" and step.arguments[0][1] == n
    )
    request = next(
        (
            r
            for r in handled
            if r.prev_log_index < different <= r.entries.last and r.entries[different] == right
        ),
        None,
    )
    if request is None:
        return None
    sent = next(other for other, known in steps.sent.items() if known == request)
    old, new = (_entry_text(steps.shown_entry(entry)) for entry in (said.entries[different], right))
    why = (
        f"{steps.name(m.source)} must not send {old} as entry {different}: "
        f"{steps.name(sent.source)}'s {sent.kind} has replaced it with {new}"
    )
    rule = SNAPSHOT_REPLACES if sent.kind == "install_snapshot" else NAMED["truncate on conflict"]
    return TraceMismatch(
        "append_entries",
        f"entries[{int(different) - int(said.prev_log_index) - 1}] in self.log[n]",
        why,
        rule=rule,
    )


def wrong_values(
    steps: Steps,
    m: Message,
    action: str,
    wanted: Mapping[str, Any],
    seen: Mapping[str, Any],
    conjunct: str = "",
) -> TraceMismatch:
    """The mismatch for a message whose values do not fit its sender's state."""
    different = _different(wanted, wanted.values(), seen.values())
    why = wrong_fields(f"{steps.name(m.source)}'s {m.kind} to {steps.name(m.target)}", different)
    if all(name.startswith("last_log") for name, _, _ in different):
        log = steps.run.peek("log", steps.nodes[m.source])
        why += (
            f", because its log ends with entry {len(log)} of term {log[-1].term}"
            if log
            else ", because its log is empty"
        )
    return TraceMismatch(
        action,
        conjunct or f"message.{different[0][0]} == {short(different[0][1])}",
        why,
        rule=_RULES[m.kind],
    )


def fields_of(steps: Steps, said: Any) -> dict[str, Any]:
    """The fields of a spec's message as a line shows them, without the sender."""
    senders = {sender for _, _, sender in MAKERS.values()}
    fields = {
        f.name: getattr(said, f.name) for f in dataclasses.fields(said) if f.name not in senders
    }
    if "entries" in fields:
        fields["entries"] = tuple(map(steps.shown_entry, said.entries.entries))
    return fields


def _different(
    names: Iterable[str], left: Iterable[Any], right: Iterable[Any]
) -> list[tuple[str, Any, Any]]:
    """The fields that differ between two messages. For entries, only the first different one."""
    found = []
    for name, a, b in zip(names, left, right, strict=True):
        if name == "entries" and a != b:
            place = next((i for i, (x, y) in enumerate(zip(a, b, strict=False)) if x != y), None)
            found.append(
                ("number of entries", len(a), len(b))
                if place is None
                else (f"entries[{place}]", _entry_text(a[place]), _entry_text(b[place]))
            )
        elif a != b:
            found.append((name, a, b))
    return found


def _entry_text(entry: ShownEntry) -> str:
    """An entry as a trace writes it."""
    term, command = entry
    if isinstance(command, Configuration):
        return json.dumps(
            [term, {name: group for name, group in command._asdict().items() if group}]
        )
    return json.dumps(entry if command else term)


def _nearest(wanted: tuple[Any, ...], found: Iterable[tuple[Any, ...]]) -> tuple[Any, ...]:
    """The message that differs in the fewest fields, and then by the smallest amounts."""

    def distance(other: tuple[Any, ...]) -> tuple[int, int]:
        pairs = [(a, b) for a, b in zip(wanted, other, strict=True) if a != b]
        return len(pairs), sum(
            abs(int(a) - int(b)) for a, b in pairs if isinstance(a, int) and isinstance(b, int)
        )

    return min(found, key=distance)
