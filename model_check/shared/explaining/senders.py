"""Finds the step of a trace that sent each message which a step receives from a channel."""

from collections.abc import Iterator
from typing import Any

from ionian.language import ir
from ionian.language.values import ChannelSlot
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Map, Protocol, Seq, State, Step


def senders(protocol: Protocol, trace: Trace) -> dict[int, int]:
    """For each step that receives from a channel, the number of the step that sent the message."""
    return dict(
        link
        for variable in protocol.ir.variables
        if variable.channels
        for link in _links(protocol, trace, variable)
    )


def _links(protocol: Protocol, trace: Trace, variable: ir.Variable) -> Iterator[tuple[int, int]]:
    name = variable.name
    sent_by = {key: [0] * len(channel) for key, channel in trace.initial[name].items()}
    for number, (before, (step, after)) in enumerate(
        zip(trace.states, trace.steps, strict=False), start=1
    ):
        if variable.faults and step.action in (
            f"{fault}_{name}" for fault in ("lose", "duplicate", "reorder")
        ):
            sent_by = _after_fault(protocol, step, name, sent_by)
            continue
        # An action may also empty a channel without receiving.
        receives = any(
            isinstance(x, ir.Part) and getattr(x.sequence, "variable", "") == name
            for x in ir.walk(protocol.ir.action(step.action))
        )
        for key, steps in sent_by.items():
            old, new = before[name][key].entries, after[name][key].entries
            taken = next(
                count for count in range(len(old) + 1) if old[count:] == new[: len(old) - count]
            )
            if taken and receives:
                yield number, steps[0]
            sent_by[key] = steps[taken:] + [number] * (len(new) - len(old) + taken)


def _after_fault(
    protocol: Protocol, step: Step, name: str, sent_by: dict[Any, list[int]]
) -> dict[Any, list[int]]:
    """A fault ignores the contents of messages, so its action can run on their positions."""
    positions = Map(
        {key: Seq(ChannelSlot, 0, tuple(range(len(steps)))) for key, steps in sent_by.items()}
    )
    names = tuple(v.name for v in protocol.ir.variables)
    after = protocol.step(
        State(names, tuple(positions if n == name else None for n in names)), step
    )
    return {key: [sent_by[key][i] for i in moved] for key, moved in after[name].items()}
