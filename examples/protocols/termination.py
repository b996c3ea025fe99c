"""Termination detection: node 0 finds out that all nodes are idle.

Source: Dijkstra, Feijen and van Gasteren, "Derivation of a termination detection algorithm for
distributed computations" (EWD 840), 1983. The steps are those of EWD840 in the TLA+ examples.
"""

from ionian import Ordered, Protocol, Scope
from ionian import action, in_force, invariant, leads_to, may_end, previous_in_ring, require


class Node(Ordered):
    """The nodes in the order of the ring."""


class Termination(Protocol):
    """A token goes round the ring.
    It turns black if a node may have woken one that the token has passed.
    """

    default_scope = Scope(node=3)
    weakly_fair = ("start_probe", "pass_token")

    active: dict[Node, bool]
    black: dict[Node, bool]
    token_at: Node
    token_black: bool

    def init(self, active: set[Node], black: set[Node], token_at: Node) -> None:
        """Any nodes are active, any are black, and a black token is anywhere."""
        self.active = {n: n in active for n in Node}
        self.black = {n: n in black for n in Node}
        self.token_at = token_at
        self.token_black = True

    @action("{n} sends work to {receiver}")
    def send(self, n: Node, receiver: Node) -> None:
        require(self.active[n] and receiver != n)
        self.active[receiver] = True
        if receiver > n and in_force("a sender turns black"):
            self.black[n] = True

    @action("{n} becomes idle")
    def finish(self, n: Node) -> None:
        require(self.active[n])
        self.active[n] = False

    @action("{n} sends a white token to {self.token_at}")
    def start_probe(self, n: Node) -> None:
        require(self.token_at == n == 0)
        require(self.token_black or self.black[n])
        self.token_at = previous_in_ring(n)
        self.token_black = False
        self.black[n] = False

    @action("{n} passes the token to {self.token_at}")
    def pass_token(self, n: Node) -> None:
        require(self.token_at == n and n != 0)
        require(
            not self.active[n] or self.black[n] or self.token_black,
            rule="an active node keeps the token",
        )
        self.token_at = previous_in_ring(n)
        self.token_black = self.token_black or self.black[n]
        self.black[n] = False

    def terminated(self) -> bool:
        return not any(self.active[n] for n in Node)

    def detected(self) -> bool:
        return self.token_at == 0 and not (
            self.token_black or self.black[Node(0)] or self.active[Node(0)]
        )

    @invariant
    def no_false_alarm(self) -> bool:
        """Node 0 detects termination only if all nodes are idle."""
        return self.terminated() or not self.detected()

    @leads_to
    def termination_is_detected(self) -> tuple[bool, bool]:
        """Once all nodes are idle, node 0 finds out."""
        return self.terminated(), self.detected()

    @may_end
    def done(self) -> bool:
        return self.detected()
