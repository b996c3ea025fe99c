"""Subsumption, or *covering*: a state is skipped if a stored one differs only by more messages.

The *core* of a state is all but its sets of messages. S *covers* C if both have one core, and each
message of C is in S or is dead there. S can then take every step of C that has an effect, and
still covers it afterwards (`messages.py`). S violates all that C violates (`findings.py`).
Only states that nothing covers are expanded: they form an antichain.

The search *saturates* a state before it keeps it: it takes all steps that only send at once. Its
paths lack these steps. `replay` puts back those that a counterexample needs.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.prepare.reduction.messages import MessageReduction, only_sends
from ionian.model_check.shared.running.evaluation import successors
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.spec.language import Protocol, State, Step


@dataclass(frozen=True)
class Link:
    """A step of a path: a saturated state, and the position of the step among its successors."""

    state: State
    position: int


def obstacle(options: Options, on: str | None) -> str:
    """Why a search cannot use covering; empty if it can."""
    if options.save:
        return "a saved search keeps only fingerprints"
    if on:
        return f"a search on {on} keeps only fingerprints"
    return "" if options.engine == "native" else "only the native engine supports it"


def covers(reduction: MessageReduction, state: State, other: State) -> bool:
    """Whether a state covers another one, under CPython and without renaming."""
    if any(value != other[name] for name, value in state.items() if name not in reduction.sent):
        return False
    missing = ((name, m) for name in reduction.sent for m in other[name] - state[name])
    return all(reduction.is_dead(name, message, state) for name, message in missing)


def sends_towards(reduction: MessageReduction, state: State, goal: State) -> list[Step]:
    """Steps that only send, after which a state has all messages of its saturated form."""
    protocol, steps = reduction.protocol, list[Step]()
    while not all(goal[name] <= state[name] for name in reduction.sent):
        before = state
        for step, after in list(successors(protocol, before)):
            if only_sends(reduction.sent, before, after):
                fuller = protocol.step(state, step)
                if fuller != state:
                    steps.append(step)
                    state = fuller
        if state == before:
            raise EngineError("internal error: CPython cannot send the messages of a kept state")
    return steps


def replay(reduction: MessageReduction, first: State, path: Sequence[Link]) -> Trace:
    """The behaviour for a path of the search, including only the sends that it needs."""
    protocol, states = reduction.protocol, [first]
    steps: list[Step] = []
    sends: list[int] = []
    for link in path:
        sending = sends_towards(reduction, states[-1], link.state)
        sends += range(len(steps), len(steps) + len(sending))
        enabled = [step for step, _ in successors(protocol, link.state)]
        more = [*sending, *enabled[link.position : link.position + 1]]
        steps += more
        states += _run(protocol, states[-1], more)
        if more == sending or len(states) <= len(steps):
            raise EngineError("internal error: CPython cannot take a step of the search")
    violated = _violated(reduction, states[-1])
    for i in reversed(sends):
        rest = steps[i + 1 :]
        run = [states[i], *_run(protocol, states[i], rest)]
        if len(run) > len(rest) and _violated(reduction, run[-1]) == violated:
            del steps[i]
    taken = zip(steps, _run(protocol, first, steps), strict=True)
    return Trace(Origin.of(protocol), first, tuple(taken))


def _violated(reduction: MessageReduction, state: State) -> str:
    """The first invariant over messages that is false in a state; empty if there is none."""
    names = tuple(claim.name for claim in reduction.watchers)
    return Checks(reduction.protocol, names, ()).state(state)


def _run(protocol: Protocol, state: State, steps: Sequence[Step]) -> list[State]:
    """The states after some steps, as far as these are enabled."""
    found = []
    for step in steps:
        after = protocol.attempt(state, step)
        if after is None:
            break
        found.append(state := after)
    return found
