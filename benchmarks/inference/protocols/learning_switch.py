"""Switches learn the route to a packet's source from where the packet came. No route has a loop.

`route[a]` is the reflexive and transitive closure of the next hops towards a. Any two switches
may be linked.
"""

from ionian import Map, Protocol, Scope, Set, Sort, action, invariant, record, require


class Node(Sort): ...


@record
class Packet:
    source: Node
    previous: Node
    here: Node


class LearningSwitch(Protocol):
    default_scope = Scope(node=3)

    pending: Set[Packet]
    knows: Map[tuple[Node, Node], bool]
    route: Map[tuple[Node, Node, Node], bool]

    def init(self) -> None:
        self.pending = Set()
        self.knows = Map({(a, n): False for a in Node for n in Node})
        self.route = Map({(a, x, y): x == y for a in Node for x in Node for y in Node})

    @action
    def send(self, n: Node) -> None:
        self.pending |= {Packet(n, n, n)}

    @action
    def forward(self, m: Packet, to: Node) -> None:
        require(m in self.pending)
        require(to != m.previous and to != m.here)
        if m.source != m.here and not self.knows[m.source, m.here]:
            self.knows[m.source, m.here] = True
            self.route = Map(
                {
                    (a, x, y): self.route[a, x, y]
                    or a == m.source
                    and self.route[a, x, m.here]
                    and self.route[a, m.previous, y]
                    for a in Node
                    for x in Node
                    for y in Node
                }
            )
        self.pending |= {Packet(m.source, m.here, to)}

    @invariant
    def routes_are_trees(self) -> bool:
        return all(
            self.route[a, x, x]
            and (x == y or not self.route[a, x, y] or not self.route[a, y, x])
            and (not self.route[a, x, y] or not self.route[a, y, z] or self.route[a, x, z])
            and (
                not (self.route[a, x, y] and self.route[a, x, z])
                or self.route[a, y, z]
                or self.route[a, z, y]
            )
            for a in Node
            for x in Node
            for y in Node
            for z in Node
        )
