"""What is hard to say in one formula of TLA+: loops that set several entries, and `x + 1` inside
quantifiers.
"""

from ionian.spec.language import (
    Map,
    Option,
    Ordered,
    Protocol,
    Scope,
    Set,
    Sort,
    action,
    first,
    may_end,
    require,
)


class Node(Sort):
    """A node."""


class Level(Ordered):
    """A height."""


class Loops(Protocol):
    """Each pass of a loop changes more than one entry."""

    default_scope = Scope(node=2)

    link: Map[tuple[Node, Node], bool]
    heard: Map[Node, Set[Node]]

    def init(self) -> None:
        """Nothing is set."""
        self.link = Map({(n, m): False for n in Node for m in Node})
        self.heard = Map({n: Set() for n in Node})

    @action
    def two_entries(self, m: Node) -> None:
        """The second line reads what the first may have written."""
        for n in Node:
            self.link[n, m] = True
            self.link[n, n] = not self.link[n, n]

    @action
    def after_an_inner_loop(self, m: Node) -> None:
        """The branches set different entries."""
        for n in Node:
            for p in Node:
                self.link[p, n] = self.link[p, n] and p in self.heard[n]
            if self.link[m, n]:
                self.link[n, n] = False
            else:
                self.link[m, n] = n != m

    @action
    def gather(self, m: Node) -> None:
        """All passes add to one entry."""
        for n in Node:
            if self.link[n, m]:
                self.heard[m] |= {n}

    @action
    def scatter(self, m: Node) -> None:
        """All passes take from one entry, and each from its own."""
        for n in Node:
            if self.link[m, n] and not self.link[n, m]:
                self.heard[m] -= {n}
                self.heard[n] -= {m}


class Searches(Protocol):
    """Whether a step leaves the scope depends on the element at which Python stops."""

    default_scope = Scope(node=2, level=3)

    height: Map[Node, Level]
    marked: Map[Level, bool]
    found: Option[Level]

    def init(self) -> None:
        """All are at the bottom."""
        self.height = Map({n: Level(0) for n in Node})
        self.marked = Map({x: False for x in Level})
        self.found = None

    def above(self, n: Node) -> Level:
        """May leave the scope."""
        return self.height[n] + 1

    @action
    def climb(self, n: Node) -> None:
        """Over an unordered sort."""
        require(any(self.height[m] + 1 > self.height[n] for m in Node))
        self.height[n] += 1

    @action
    def jump(self, n: Node) -> None:
        """A helper reads what the action has changed."""
        self.height[n] += 1
        self.marked[self.above(n)] = True

    @action
    def seek(self) -> None:
        """Beyond the last level, there is no entry."""
        require(any(self.marked[x] for x in Level if x > 0))
        self.found = first(x for x in Level if self.marked[x + 1])
        self.marked[Level(0)] = not all(self.height[n] != x + 1 for x in Level for n in Node)

    @action
    def count(self) -> None:
        """In a filter."""
        self.marked[Level(1)] = len({n for n in Node if self.height[n] + 1 == 2}) == 1

    @may_end
    def anywhere(self) -> bool:
        """No deadlock matters here."""
        return True
