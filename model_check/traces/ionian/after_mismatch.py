"""Accepts an invalid line as given, for `trace validate --continue`.

The spec's node gets the state that the line shows, and the network gets the message. Then only what
is wrong in itself is reported later, not what follows from this line.
"""

from collections.abc import Iterator, Sequence

from ionian.model_check.traces.ionian.initial_disks import MAX_ENTRIES
from ionian.model_check.traces.ionian.lines import Line, Message, Shown
from ionian.model_check.traces.ionian.messages import MAKERS
from ionian.model_check.traces.ionian.steps import Steps
from ionian.spec.abstract.replicated_log import Entry, Index, Term
from ionian.spec.language import Set, Window
from ionian.spec.raft import AppendEntries, AppendReply, RequestVote, Role, VoteReply


def take_as_given(steps: Steps, line: Line) -> None:
    """Put the state that a line shows into the spec's node."""
    shown, n, run = line.shown, steps.nodes[line.node], steps.run
    if line.message is not None:
        deliver(steps, line.message)
    log = _log_with(steps, line, shown)
    steps.members.note(shown.last_log_index - len(line.entries), line.entries)
    term = run.peek("current_term", n)
    led = (run.peek("role", n), term) == (Role.LEADER, shown.term)
    steps.assign(n, shown, log)
    if shown.role != "candidate" or shown.term != term:
        run.assign(
            "votes_granted",
            n,
            Set({n} if (shown.role, shown.voted_for) == ("candidate", line.node) else ()),
        )
    if shown.role == "leader" and not led:
        for p in steps.nodes:
            run.assign("match_index", (n, p), Index(0))
            run.assign("next_index", (n, p), Index(len(log) + 1))
    _add_messages(steps, line, shown, log)
    steps.remember(line.node, shown)


def deliver(steps: Steps, m: Message) -> None:
    """Put a message into the spec's network, though its sender could not send it."""
    said = steps.spoken(m)
    if m.kind == "install_snapshot":
        last, term = m.said
        log = next(
            (log[:last] for log in _logs(steps) if _ends_with(log, last, term)), None
        ) or _made_up(steps, [], last, term)
        said = AppendEntries(
            Term(m.term),
            steps.nodes[m.source],
            Index(0),
            Term(0),
            Window(Index, 0, tuple(log)),
            Index(len(log)),
        )
    elif isinstance(said, AppendEntries):
        steps.members.note(said.prev_log_index, m.said[2])
    if isinstance(said, AppendEntries):
        steps.members.take_as_given(
            steps.run, said.entries, said.prev_log_term, int(said.prev_log_index)
        )
    steps.sent[m] = said
    if said is not None:
        steps.run.add(MAKERS[m.kind][1], said)


def _add_messages(steps: Steps, line: Line, shown: Shown, log: Sequence[Entry]) -> None:
    """Add the messages that a node in this state sends."""
    run, n, term, m = steps.run, steps.nodes[line.node], Term(shown.term), line.message
    if shown.role == "candidate":
        run.add("vote_requests", RequestVote(term, n, Index(len(log)), Term(shown.last_log_term)))
    elif m is not None and m.kind == "request_vote" and shown.voted_for == m.source:
        run.add("vote_replies", VoteReply(term, n, steps.nodes[m.source], True))
    elif m is not None and isinstance(said := steps.sent[m], AppendEntries):
        run.add(
            "append_replies", AppendReply(term, n, True, min(said.entries.last, Index(len(log))))
        )


def _log_with(steps: Steps, line: Line, shown: Shown) -> Sequence[Entry]:
    """The likeliest log that ends with the entry shown."""
    own: Sequence[Entry] = steps.run.peek("log", steps.nodes[line.node])
    last, term = shown.last_log_index, shown.last_log_term
    said = steps.sent.get(line.message) if line.message is not None else None
    candidates = [[*own, *map(steps.entry, line.entries)], own]
    if isinstance(said, AppendEntries):
        candidates.insert(
            0, [*own[: said.prev_log_index], *said.entries.entries, *own[said.entries.last :]]
        )
    for log in (*candidates, *_logs(steps)):
        if _ends_with(log, last, term):
            return log[:last]
    return _made_up(steps, own[: last - 1], last, term)


def _made_up(steps: Steps, log: Sequence[Entry], last: int, term: int) -> Sequence[Entry]:
    """A log made longer with entries that nobody knows.

    It stays as it is if the line shows an absurd index.
    """
    return (
        log
        if last > len(log) + MAX_ENTRIES
        else [*log, *[steps.entry((term, ""))] * (last - len(log))]
    )


def _ends_with(log: Sequence[Entry], last: int, term: int) -> bool:
    """Whether a log has an entry of this term at this index.

    Index 0 is before the first entry.
    """
    return last <= len(log) and (log[last - 1].term == term if last else True)


def _logs(steps: Steps) -> Iterator[Sequence[Entry]]:
    """The logs of all nodes."""
    return (steps.run.peek("log", n) for n in steps.nodes)
