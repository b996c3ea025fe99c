"""The events that a failure is about, which may lie far before the end of its run.

A failure is about one node, and often about a read or a command, which its reason names. Something
that the node holds becomes outdated at a *transition*: the node changes its role, restarts, or
first sends a message of a higher term or ballot. So the key events are, in order of importance:

1. the event that fails;
2. the arrival of each request that the reason names, and the node's next transition;
3. the node's last event before its disk write, because a write only shows what that event has done;
4. the node's last compaction, which changes its storage without a call;
5. the node's last two transitions, such as a step-down and the next election.
"""

from collections.abc import Iterator, Sequence
from typing import Any

from ionian.conformance.counterexamples.reason import reason_of
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.scenarios.outcome import Failure
from ionian.conformance.scenarios.replay import Effect
from ionian.impl import paxos
from ionian.impl.host import events
from ionian.impl.raft import messages as raft_messages

_WRITES = (events.BeginWrite, events.FinishWrite)


def effects_until(failure: Failure) -> list[Effect]:
    """The calls of a run up to the one that fails. The checker may notice that only later."""
    effects = failure.play.effects()
    if isinstance(failure.error, RefinementViolation):
        return [effect for effect in effects if effect.number <= failure.error.number]
    return effects


def key_events(error: Exception, effects: Sequence[Effect]) -> list[int]:
    """Their positions in `effects`, the most important one first."""
    if not effects:
        return []
    node = _node_of(effects[-1])  # none in a liveness check, which is about all nodes
    own = [at for at, effect in enumerate(effects) if node is not None and _node_of(effect) == node]
    transitions = [*_transitions(effects, own)]
    found = [len(effects) - 1]
    for arrival in arrivals(error, effects):
        found.append(arrival)
        found += [at for at in transitions if at > arrival][:1]
    found += [at for at in own if not isinstance(effects[at].event, _WRITES)][-1:]
    found += last_compaction(effects)
    found += reversed(transitions[-2:])
    return [*dict.fromkeys(found)]


def described_key_events(failure: Failure) -> list[str]:
    """The key events in the order of the run, each with its number."""
    effects = effects_until(failure)
    return [f"event {at + 1}: {effects[at]}" for at in sorted(key_events(failure.error, effects))]


def last_compaction(effects: Sequence[Effect]) -> list[int]:
    """The position of the failing node's last compaction, if it has had one."""
    compactions = [at for at, each in enumerate(effects) if isinstance(each.event, events.Compact)]
    return [at for at in compactions if _node_of(effects[at]) == _node_of(effects[-1])][-1:]


def _node_of(effect: Effect) -> int | None:
    event = effect.event or effect.attempted
    return None if event is None else event.host


def arrivals(error: Exception, effects: Sequence[Effect]) -> list[int]:
    """Where each request that the reason names first arrives. A client may repeat it."""
    reason = reason_of(error) if isinstance(error, RefinementViolation) else str(error)
    first: dict[tuple[bytes, int | None], int] = {}
    for at, effect in enumerate(effects):
        reader = _node_of(effect) if isinstance(effect.event, events.Read) else None
        for request in _requests(effect.event):
            first.setdefault((request, reader), at)  # two nodes may use one context
    return [at for (request, _), at in first.items() if repr(request) in reason]


def _requests(event: events.Event | None) -> Sequence[bytes]:
    match event:
        case events.Read(context=request) | events.Propose(command=request):
            return [request]
        case events.ProposeBatch(commands=commands):
            return commands
    return []


def _transitions(effects: Sequence[Effect], own: Sequence[int]) -> Iterator[int]:
    highest = None
    for at in own:
        event = effects[at].event
        epochs = [*filter(None, map(term_or_ballot, getattr(event, "messages", ())))]
        if effects[at].roles or isinstance(event, events.Restart):
            highest = None  # the term in its next message belongs to this transition
            yield at
        elif epochs and highest is None:
            highest = max(epochs)
        elif epochs and max(epochs) > highest:
            highest = max(epochs)
            yield at


def term_or_ballot(m: object) -> Any:
    """None for a message without one. The term of a pre-vote has not begun."""
    if isinstance(m, raft_messages.Message):
        return None if getattr(m, "pre_vote", False) else m.term
    ballot = getattr(m, "ballot", None)
    return ballot if isinstance(ballot, paxos.Ballot) else None
