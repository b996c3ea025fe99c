"""A message from a channel is linked to the step that sent it, also among equal messages and after
faults.
"""

import random
from dataclasses import replace

from ionian.model_check.shared.explaining.columns import diagram
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import (
    Channels,
    Duplicating,
    Lossy,
    Protocol,
    Reordering,
    Scope,
    Sort,
    action,
)


class Node(Sort):
    """A node."""


class Post(Protocol):
    """Two kinds of messages, and all faults."""

    net: Lossy[Duplicating[Reordering[Channels[Node, bool]]]]

    def init(self) -> None:
        """Nothing was sent."""

    @action
    def send(self, n: Node, m: bool) -> None:
        """A message leaves."""
        self.net.send(n, m)

    @action
    def receive(self, n: Node) -> None:
        """A message arrives."""
        self.net.receive(n)


def test_columns_link_each_receipt_to_its_sender():
    protocol, chance = Post(Scope(node=1, channel_slot=4)), random.Random(0)
    trace, queue, expected = Trace(Origin.of(protocol), protocol.initial_state()), [], {}
    for number in range(1, 200):
        step, after = chance.choice(list(protocol.successors(trace.states[-1])))
        trace, i = (
            replace(trace, steps=(*trace.steps, (step, after))),
            int(dict(step.arguments).get("i", 0)) - 1,
        )
        match step.action:
            case "send":
                queue.append(number)
            case "receive":
                expected[number] = queue.pop(0)
            case "lose_net":
                del queue[i]
            case "duplicate_net":
                queue.insert(i, queue[i])
            case "reorder_net":
                queue.insert(0, queue.pop(i))
    assert len({step.action for step, _ in trace.steps}) == 5
    assert {row.number: row.sent for row in diagram(protocol, trace).rows if row.sent} == expected
