"""A self-stabilizing ring: from any state, it eventually has exactly one token.

Source: Dijkstra, "Self-stabilizing systems in spite of distributed control", 1974 (EWD 426).
"""

from ionian import (
    Ordered,
    Protocol,
    Scope,
    action,
    action_property,
    enabled,
    eventually_always,
    invariant,
    next_in_ring,
    previous_in_ring,
    require,
)


class Node(Ordered):
    """The nodes in the order of the ring."""


class Value(Ordered):
    """The values of a counter. The ring needs at least one for each node but the first."""


FIRST = Node(0)


class TokenRing(Protocol):
    """Each node has a counter, and sees its predecessor's. A node that can move has a token."""

    default_scope = Scope(node=6, value=6)
    weakly_fair = ("count or copy",)

    counter: dict[Node, Value]

    def init(self, counter: dict[Node, Value]) -> None:
        """A fault may have left any values in the counters."""
        self.counter = counter

    @action("the first node increments its counter")
    def count(self) -> None:
        last = self.counter[previous_in_ring(FIRST)]
        require(self.counter[FIRST] == last, rule="wait for the last node")
        self.counter[FIRST] = next_in_ring(last)

    @action("{n} copies the counter before it")
    def copy(self, n: Node) -> None:
        before = self.counter[previous_in_ring(n)]
        require(n != FIRST and self.counter[n] != before)
        self.counter[n] = before

    def tokens(self) -> int:
        return sum(1 for n in Node if enabled(self.copy, n)) + (1 if enabled(self.count) else 0)

    @invariant
    def some_token(self) -> bool:
        """There is always a token."""
        return self.tokens() >= 1

    @action_property
    def no_new_token(self, after: TokenRing) -> bool:
        """No step adds a token."""
        return after.tokens() <= self.tokens()

    @eventually_always
    def stabilizes(self) -> bool:
        """Eventually, there is always exactly one token."""
        return self.tokens() == 1
