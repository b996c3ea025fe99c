"""Random protocols in which names and keys collide.

`random_protocols.py` covers the whole grammar, but never uses a name twice, calls no procedure in a
loop, and has no guard in `init`. These protocols have one sort, two maps and three names. So loops,
procedures and keys often meet in one entry.
"""

import random
from textwrap import indent

NAMES = ("n", "p", "n_1")
SPEC = """
from ionian.spec.language import *

class Node(Sort):
    pass

class P(Protocol):
    order = (Node,)
    linked: Map[tuple[Node, Node], bool]
    seen: Map[Node, Set[Node]]

    def init(self, n: Node, p: Node) -> None:
        require({guard})
        self.linked = Map({{(a, b): a == n and b == p for a in Node for b in Node}})
        self.seen = Map({{n: Set({{p}}) for n in Node}})

    def change(self, {own[0]}: Node, {own[1]}: Node) -> None:
{procedure}

    @action
    def act(self, {given[0]}: Node, {given[1]}: Node) -> None:
{action}
"""


class Updates:
    """Writes one protocol. `names` are the names that have a value at a place."""

    def __init__(self, chance: random.Random) -> None:
        self.chance, self.pick = chance, chance.choice

    def node(self, names: list[str]) -> str:
        a, b = self.chance.sample(names, 2)
        return a if self.chance.random() < 0.85 else f"({b} if {a} in self.seen[{a}] else {a})"

    def condition(self, names: list[str], depth: int = 1) -> str:
        if depth and self.chance.random() < 0.4:
            bound = self.pick(NAMES)
            return (
                f"{self.pick(['all', 'any'])}({self.condition([*names, bound], depth - 1)} for "
                f"{bound} in Node)"
            )
        return self.pick(
            ["{} == {}", "{} != {}", "self.linked[{}, {}]", "{} in self.seen[{}]"]
        ).format(self.node(names), self.node(names))

    def statement(self, names: list[str], calls: bool) -> str:
        a, b, c = (self.node(names) for _ in range(3))
        match self.pick(["store", "store", "set", "if", *["call", "call"] * calls]):
            case "store":
                return f"self.linked[{a}, {b}] = {self.condition(names)}"
            case "set":
                return f"self.seen[{a}] {self.pick(['|=', '-='])} {{{b}, {c}}}"
            case "if":
                return (
                    f"if {self.condition(names)}:\n{indent(self.statement(names, calls), '    ')}"
                )
            case _:
                return f"self.change({a}, {b})"

    def block(self, names: list[str], calls: bool) -> str:
        return "\n".join(self.statement(names, calls) for _ in range(self.pick([1, 1, 2])))

    def protocol(self) -> str:
        own, (*given, each) = self.chance.sample(NAMES, 2), self.chance.sample(NAMES, 3)
        loop = f"for {each} in Node:\n{indent(self.block([given[0], each], True), '    ')}"
        action = indent(self.pick([loop, loop, self.block(given, True)]), " " * 8)
        guard = self.pick(["True", "n == p", "n != p"])
        return SPEC.format(
            guard=guard,
            own=own,
            given=given,
            procedure=indent(self.block(own, False), " " * 8),
            action=action,
        )
