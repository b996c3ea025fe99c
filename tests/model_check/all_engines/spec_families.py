"""The text of a random spec, from one of several families. Its protocol is called P."""

import random
import re
from collections.abc import Callable

import random_messengers
from random_counting import COMPARISONS, Counting
from random_history import Recording
from random_idioms import Idioms, with_tables
from random_liveness import Temporal
from random_protocols import Generator
from random_types import BOOL, INDEX, NODE, TERM, opt, set_of, written
from random_updates import Updates


class Moving(Generator):
    """Random actions often change nothing. One more action brings the others into many states."""

    def declarations(self):
        changes = [
            "self.term += 1; self.node = a0",
            "self.term = self.term + 1 if self.node == a0 else Term(0); self.node = a0",
            "require(self.node != a0); self.term += 1",
        ]
        moving = self.method("act_8", [("a0", NODE)], [self.pick(changes)], "action")
        return super().declarations() + (moving if self.odds(75) else [])


class Claiming(Moving):
    """Has enough properties that one of them often fails late."""

    def protocol(self):
        lines = [super().protocol()]
        for number, decorator in enumerate(("invariant", 'lemma("random")', "may_end")):
            with self.within(calls=True):
                test = f"{self.expr(BOOL, self.width)} or {self.compare(0)}"
            lines += self.method(f"claim_{number}", [], [f"return {test}"], decorator, "bool")
        return "\n".join(lines) + "\n"

    def first(self, of, depth):
        if of != TERM or self.odds(50):
            return super().first(of, depth)
        members, name = self.expr(set_of(TERM), 1, named=True), self.name("x")
        with self.within() as scene:
            scene.locals.append((name, TERM))
            return f"first({name} for {name} in {members} if {self.expr(BOOL, depth - 1)})"

    def member(self, depth):
        if self.odds(70):
            return super().member(depth)
        if self.odds(40):
            name, domain = self.name("x"), self.pick(["quorums(Node)", "subsets(Node)"])
            return (
                f"({self.expr(set_of(NODE), 0, named=True)} in {{{name} for {name} in {domain}}})"
            )
        kind = self.pick([TERM, INDEX, NODE])
        wanted, one, other = (self.expr(kind, depth - 1, named=True) for _ in range(3))
        return f"({wanted} in ({one}, {self.pick([other, other, 'None'])}))"


class Provable(Claiming):
    """Avoids most of what `prove` refuses."""

    def decided(self, depth):
        return f"is_quorum({self.expr(set_of(NODE), depth - 1, named=True)}, Node)"

    def protocol(self):
        return re.sub(r"([=<>]) 1\)", r"\1 0)", super().protocol())


class Living(Temporal):
    """Has a temporal property, and an action that can continue forever."""

    def protocol(self):
        lines = [super().protocol(), *self.property(5)]
        guard = f"require({self.compare(0)} or self.node == a0)"
        lines += self.method(
            "act_8", [("a0", NODE)], [guard, "self.term = next_in_ring(self.term)"], "action"
        )
        return "\n".join(lines) + "\n"


class Wide(Counting, Claiming):
    """Also has numbers beyond the scope and beyond 64 bits, and gives whole maps to helpers."""

    def counting(self, depth):
        options = self.readable(opt(TERM))
        if options and self.odds(20):
            return f"({self.pick(options)(0)} {self.pick(['==', '!='])} {self.pick('12347')})"
        number, other = self.count_of(depth - 1), self.count_of(depth - 1)
        sign = self.pick(COMPARISONS)
        ways = [
            f"({self.expr(TERM, 0, named=True)} {sign} "
            f"{self.pick(['2', '3', '4', '64', 'BELOW'])})",
            f"({number} in (0, {other}, max(int(x0) for x0 in Term)))",
            f"((-{number} + BELOW) {self.pick(['//', '%'])} 3 {sign} {other})",
            f"({number} * {2 ** self.pick([8, 31, 62])} * 4 {sign} {other})",
        ]
        return self.pick(ways) if self.odds(40) else super().counting(depth)

    def protocol(self):
        text = super().protocol().replace("LIMIT = 2", "LIMIT = 2\nBELOW = -1")
        maps = [(name, kind) for name, kind in self.variables if kind[0] == "map"]
        if not maps or self.odds(70):
            return text
        name, kind = self.pick(maps)
        same = f"return p0[{self.keys(kind, 1)}] == self.{name}[{self.keys(kind, 1)}]"
        lines = self.method("helper_9", [("p0", kind)], [same], "", "bool")
        lines += self.method(
            "claim_9", [], [f"return self.helper_9(self.{name})"], "invariant", "bool"
        )
        return text + "\n".join(lines) + "\n"

    def declarations(self):
        lines = super().declarations()
        return [line.replace("item: Item", "item: Volatile[Item]") for line in lines]


class Refining(Moving):
    """A variant with a mapping to its base. An action, or a part of the mapping, differs."""

    def protocol(self):
        lines = [
            super().protocol().replace("class P(", "class Base("),
            "class P(Base, variant=True):",
        ]
        values = {name: f"self.{name}" for name, _ in self.variables}
        name, kind = self.pick(self.variables)
        if self.odds(50):
            lines += self.action(self.pick([0, 7]))
        elif kind[0] == "map":
            value = self.whole_map(name, kind).partition(" = ")[2]
            lines += self.method("helper_9", [], [f"return {value}"], "", written(kind))
            values[name] = "self.helper_9()"
        else:
            values[name] = f"(self.{name} if {self.expr(BOOL, 1)} else {self.expr(kind, 1)})"
        given = ", ".join(f"{name}={value}" for name, value in values.items())
        lines += self.method(
            "mapping_0", [], [f"return Base.state_of({given})"], "refines(Base)", "Base"
        )
        return "\n".join(lines) + "\n"


class Switched(Provable):
    """Has a switch, maps that are filled, and a configuration."""

    def _bool(self, kind, depth, named):
        if self.odds(35):
            return self.pick(["self.on", "(not self.on)"])
        return super()._bool(kind, depth, named)

    def decided(self, depth):
        return f"decides(self.group, {self.expr(set_of(NODE), depth - 1, named=True)})"

    def declarations(self):
        members = self.pick(["{a0}", "{a0, self.node}"])
        guard = self.pick(["self.on", f"decides(self.group, Set({members}))"])
        body = [
            f"require({guard})",
            f"self.group = Group(Set({members}))",
            "self.marks[a0, self.term] = True",
        ]
        lines = ["    on: Switch", "    group: Group", "    marks: Map[tuple[Node, Term], bool]"]
        return super().declarations() + lines + self.method("act_9", [("a0", NODE)], body, "action")

    def init_body(self):
        return [
            *super().init_body(),
            "self.group = Group(Set({a}))",
            "self.marks = Map.filled((Node, Term), False)",
        ]

    def classes(self):
        test = (
            "def decides(whole: Group, part: Set[Node]) -> bool: return is_majority(part, "
            "whole.voters)"
        )
        return [*super().classes(), "@configuration", "class Group:", "    voters: Set[Node]", test]


class Remembering(Recording, Claiming):
    """Has history variables."""


_READS_OF_MESSAGES = (
    "any(x1.sender != n and x1.at >= self.clock[n] for x1 in self.calls)",
    "any(x1.to == n for x1 in self.replies)",
    "not any(x1.to == n for x1 in self.replies)",
    "Call(self.clock[n], n, True) in self.calls",
    "Call(self.clock[n], n, False) not in self.calls",
    "is_quorum({x1.sender for x1 in self.replies if x1.to == n}, Node)",
    "all(x1.at <= self.clock[n] for x1 in self.calls)",
    "len(self.calls) == 1",
)


def messengers(chance):
    """Nodes with sets of messages, for the reductions.

    Some actions only send, some look at all messages.
    """
    text = re.sub("import .*", "import *", random_messengers.protocol(chance)).replace(
        "Messengers", "P"
    )
    guard, change = (
        chance.choice(random_messengers.OWN_GUARDS),
        chance.choice(random_messengers.OWN_STATEMENTS[:8]),
    )
    read, send = chance.choice(_READS_OF_MESSAGES), random_messengers.OWN_STATEMENTS[-1]
    bodies = [
        f"require({guard}); {send}",
        f"require({read}); {chance.choice([change, change, send])}",
        f"if {read}: {change}",
    ]
    for number, (body, odds) in enumerate(zip(bodies, (0.6, 0.3, 0.1), strict=True), start=4):
        if chance.random() < odds:
            text += f"\n    @action\n    def act_{number}(self, n: Node) -> None:\n        {body}\n"
    if chance.random() < 0.4:
        text = text.replace(
            "if m.at > self.clock[n]:", "v1 = self.clock[n]\n        if m.at > v1:", 1
        )
    return text


def switches(chance):
    """A spec in which a switch decides some conditions."""
    if chance.random() < 0.65:
        return Switched(chance, loose=chance.random() < 0.3, width=chance.choice([1, 2])).protocol()
    text = messengers(chance).replace("    clock: Map", "    on: Switch\n    clock: Map")
    ways = ["", "", "self.on and ", "self.on or ", "not self.on or "]
    return re.sub(r"(require\(|  if )(?!m in)", lambda found: found[1] + chance.choice(ways), text)


def updates(chance):
    """Loops and procedures whose names and keys collide."""
    writer = Updates(chance)
    text = writer.protocol()
    for number in range(3):
        test = " or ".join(writer.condition(["n", "p"]) for _ in range(2))
        text += f"\n    @invariant\n    def claim_{number}(self) -> bool:\n"
        text += f"        return all({test} for n in Node for p in Node)\n"
    return text


def _of(writer, loose=False):
    return lambda chance: writer(chance, loose, width=chance.choice([1, 1, 2])).protocol()


FAMILIES: dict[str, Callable[[random.Random], str]] = {
    "plain": _of(Provable),
    "plain, partly undefined": _of(Provable, loose=True),
    "wide": _of(Wide),
    "wide, partly undefined": _of(Wide, loose=True),
    "history": _of(Remembering),
    "liveness": _of(Living),
    "refinement": _of(Refining),
    "messages": messengers,
    "updates": updates,
}
TURNS = (*FAMILIES, "wide", "wide", "messages", "plain")
"""Seeds take the families in this order."""
FAMILIES["switches"] = switches
SWITCHES_FROM = 10_000


def _with_idioms(writer, loose=False):
    lists_terms = not issubclass(writer, Provable)
    return _of(type(writer.__name__, (Idioms, writer), {"lists_terms": lists_terms}), loose)


_WITH_IDIOMS = {
    "plain": _with_idioms(Provable),
    "plain, partly undefined": _with_idioms(Provable, loose=True),
    "wide": _with_idioms(Wide),
    "wide, partly undefined": _with_idioms(Wide, loose=True),
    "history": _with_idioms(Remembering),
    "liveness": _with_idioms(Living),
    "refinement": _with_idioms(Refining),
    "messages": lambda chance: with_tables(messengers(chance), chance),
    "updates": _with_idioms(Claiming),
    "switches": _with_idioms(Switched),
}
IDIOMS_FROM = 20_000


def text_of(seed: int, chance: random.Random) -> str:
    """The text of a seed. From one seed on, all specs have fixed tables and `enabled`."""
    return (_WITH_IDIOMS if seed >= IDIOMS_FROM else FAMILIES)[family_of(seed)](chance)


def family_of(seed: int) -> str:
    """From one seed on, every second spec has a switch. From a later one on, they take turns."""
    if seed >= IDIOMS_FROM:
        return (*TURNS, "switches")[seed % (len(TURNS) + 1)]
    return "switches" if seed >= SWITCHES_FROM and seed % 2 else TURNS[seed % len(TURNS)]
