"""Random protocols that also count, join sequences, go through subsets, and have channels,
constants, variants and maps inside other values.

They have a class of their own, so that the protocols of `random_protocols.py` stay what they are
for each seed.
"""

import random
from collections.abc import Callable

from random_protocols import Generator
from random_types import (
    BOOL,
    COLOUR,
    INDEX,
    ITEM,
    NODE,
    TERM,
    Kind,
    opt,
    seq,
    set_of,
    window,
    written,
)

COMPARISONS = ("==", "!=", "<", "<=", ">", ">=")


class Counting(Generator):
    """Writes one protocol, in which numbers and queues are frequent."""

    channels: Kind | None = None
    """The keys and the messages of the variable `net`, as the kind of a map."""

    def protocol(self) -> str:
        text = self.with_short_forms(super().protocol()) + "\n\n"
        text = text.replace("class Node(", "LIMIT = 2\n\n\nclass Node(")
        if self.odds(75):
            return text
        variant = ["class P(Base, variant=True):", *self.action(0), *self.property(0)]
        return text.replace("class P(", "class Base(") + "\n".join(variant) + "\n"

    def with_short_forms(self, text: str) -> str:
        """Some protocols get one more action, with `+=` of a sequence and an Option as a number.

        It has its own chance, so the rest stays the same.
        """
        chance = random.Random(text)
        if ("log", seq(TERM)) not in self.variables or chance.random() < 0.4:
            return text
        uses = [
            "self.due += 1",
            "self.term = self.due + self.f",
            "self.term = max(self.term, self.due)",
            "require(int(self.due) < self.f + 1)",
        ]
        longer = f"self.log += self.log{chance.choice(['', '.append(self.term)'])}"
        body = [
            "if self.due is None:",
            "    self.due = self.term",
            f"    {longer}",
            "else:",
            f"    {chance.choice(uses)}",
        ]
        text = text.replace("    f: Constant", "    f: Constant\n    due: Option[Term]").replace(
            "self.node = ", "self.due = None\n        self.node = ", 1
        )
        return text + "\n".join(self.method("short_forms", [], body, "action"))

    def declarations(self) -> list[str]:
        lines = [*super().declarations(), "    f: Constant"]
        if self.odds(40):
            self.channels = (
                "map",
                self.pick([(NODE,), (NODE, NODE), (COLOUR,)]),
                self.pick([TERM, NODE, BOOL, opt(ITEM)]),
            )
            type_ = written(self.channels).replace("Map", "Channels")
            for fault in ("Lossy", "Duplicating", "Reordering"):
                type_ = f"{fault}[{type_}]" if self.odds(35) else type_
            lines.append(f"    net: {type_}")
        return lines

    def statement(self, depth: int, loop: str) -> list[str]:
        if self.channels is None or self.odds(60) or (loop and self.channels[1][-1] != NODE):
            return (
                [f"self.term += {self.count_of(0)}"]
                if not loop and self.odds(4)
                else super().statement(depth, loop)
            )
        _, sorts, message = self.channels
        keys = ", ".join(
            [*(self.expr(sort, 1) for sort in sorts[:-1]), loop or self.expr(sorts[-1], 1)]
        )
        if self.odds(75):
            return [f"self.net.send({keys}, {self.expr(message, 1)})"]
        name = self.name("m")
        self.scene.locals.append((name, message))
        return [f"{name} = self.net.receive({keys})"]

    def _set(self, kind: Kind, depth: int, named: bool) -> str:
        return (
            f"Set({written(kind[1])})"
            if kind[1][0] in ("sort", "enum") and self.odds(10)
            else super()._set(kind, depth, named)
        )

    def _bool(self, kind: Kind, depth: int, named: bool) -> str:
        if depth > 0 and self.odds(8):
            left, right = (
                f"({self.expr(TERM, depth - 1, named=True)}, {self.count_of(depth - 1)})"
                for _ in range(2)
            )
            return f"({left} {self.pick(COMPARISONS)} {right})"
        return (
            self.counting(depth)
            if depth > 0 and self.odds(30)
            else super()._bool(kind, depth, named)
        )

    def counting(self, depth: int) -> str:
        """A comparison of numbers."""
        other = self.expr(TERM, 0, named=True) if self.odds(30) else self.count_of(depth - 1)
        return f"({self.count_of(depth - 1)} {self.pick(COMPARISONS)} {other})"

    def count_of(self, depth: int) -> str:
        """A plain number in parentheses, if it needs them.

        It is negative only where an expression may be undefined.
        """
        if depth <= 0:
            return self.pick(
                [
                    "0",
                    "1",
                    "LIMIT",
                    "self.f",
                    "len(Node)",
                    "len(Term)",
                    f"int({self.expr(TERM, 0, named=True)})",
                ]
            )
        ways: list[Callable[[], str]] = [
            lambda: (
                f"({self.count_of(depth - 1)} {self.pick('+-*' if self.scene.loose else '+*')} "
                f"{self.count_of(depth - 1)})"
            ),
            lambda: (
                f"({self.count_of(depth - 1)} {self.pick(['//', '%'])} "
                f"{self.pick(['2', '3', 'len(Node)'])})"
            ),
            lambda: f"len({self.expr(set_of(self.pick([NODE, TERM])), depth - 1, named=True)})",
            lambda: f"{self.pick(['min', 'max'])}({self.count_of(0)}, {self.count_of(0)})",
            lambda: self.over_many("sum", depth, self.pick([1, 1, 2])),
        ]
        held = [
            way for of in (TERM, NODE) for way in self.readable(seq(of)) + self.readable(window(of))
        ]
        ways += [lambda: f"len({self.pick(held)(0)})"] * 2 if held else []
        sets = (
            [v for v, k in self.variables if k[0] == "set" and v != self.scene.avoid]
            if self.scene.reads
            else []
        )
        ways += [lambda: f"len({self.scene.reads}.{self.pick(sets)})"] * 2 if sets else []
        ways += (
            [lambda: f"int({self.over_many(self.pick(['min', 'max']), depth, 1)})"]
            if self.scene.loose
            else []
        )
        return self.pick(ways)()

    def over_many(self, function: str, depth: int, count: int) -> str:
        """The sum, or the least or greatest, of many values."""
        with self.within():
            binders = self.binders(depth, count)
            if function == "sum":
                return f"sum({self.count_of(depth - 1)} {binders})"
            return f"{function}({self.expr(TERM, depth - 1, named=True)} {binders})"

    def _sort(self, kind: Kind, depth: int, named: bool) -> str:
        if depth > 0 and kind in (TERM, INDEX) and self.scene.leaving and self.odds(30):
            return (
                f"{self.atom(kind, depth - 1)} {self.pick('+-') if self.scene.loose else '+'} "
                f"{self.count_of(depth - 1)}"
            )
        if depth > 0 and kind == TERM and self.odds(20):
            ring = (
                f"{self.pick(['next', 'previous'])}"
                f"_in_ring({self.expr(TERM, depth - 1, named=True)})"
            )
            return self.pick([ring, ring, "Term(1)", "Term(self.f)", "max(Term)"])
        sequences = self.readable(seq(kind))
        if depth > 0 and sequences and not named and self.odds(20):
            held = self.pick(sequences)(0)
            return (
                f"{held}.head"
                if self.scene.loose
                else f"({held}.head if len({held}) > 0 else {self.expr(kind, depth - 1)})"
            )
        return super()._sort(kind, depth, named)

    def _seq(self, kind: Kind, depth: int, named: bool) -> str:
        ready = self.readable(kind)
        if not ready or depth <= 0 or self.odds(50):
            return super()._seq(kind, depth, named)
        held = self.pick(ready)(0)
        ways = [f"({held} + {self.pick(ready)(0)})"] if self.scene.leaving else []
        ways += (
            [f"{held}.part({self.pick(['1', 'Index(2)'])}, {held}.last)"]
            if self.scene.loose
            else []
        )
        ways += [f"({held}.tail if len({held}) > 0 else {held})"] if not named else []
        return self.pick(ways) if ways else held

    # --- maps: ("map", keys, value) as a kind of value, too

    def field_kind(self) -> Kind:
        return self.table_kind() if self.odds(20) else super().field_kind()

    def variable_kind(self) -> Kind:
        if self.odds(15):
            return ("map", (COLOUR,), self.small())
        return ("map", (NODE,), self.table_kind()) if self.odds(10) else super().variable_kind()

    def table_kind(self) -> Kind:
        return (
            "map",
            self.pick([(NODE,), (NODE,), (COLOUR,), (ITEM, NODE)]),
            self.pick([TERM, BOOL, NODE, opt(NODE)]),
        )

    def readable(self, kind: Kind) -> list[Callable[[int], str]]:
        found = super().readable(kind)
        if kind[0] == "map" or self.plain:
            return (
                []
                if kind[0] == "map" and self.plain
                else [way for way in found if kind[0] != "map" or not self._whole(way)]
            )
        tables = [k for _, fields in self.records.items() for _, k in fields if k[0] == "map"]
        tables += [k[2] for _, k in self.variables if k[0] == "map" and k[2][0] == "map"]
        for table in dict.fromkeys(t for t in tables if t[2] == kind):
            found += [
                lambda d, way=way, table=table: f"{way(0)}[{self.keys(table, 0)}]"
                for way in self.readable(table)
            ]
        return found

    def _whole(self, way: Callable[[int], str]) -> bool:
        """Whether a way reads a whole variable."""
        return way(0).removeprefix(f"{self.scene.reads}.") in dict(self.variables)

    def _map(self, kind: Kind, depth: int, named: bool) -> str:
        with self.within() as scene:
            names = [self.name("k") for _ in kind[1]]
            scene.locals += list(zip(names, kind[1], strict=True))
            value = (
                self.expr(kind[2], depth - 1) if depth > 0 and scene.reads else self.least(kind[2])
            )
            binders = " ".join(
                f"for {n} in {written(k)}" for n, k in zip(names, kind[1], strict=True)
            )
            key = names[0] if len(names) == 1 else f"({','.join(names)})"
            return f"Map({{{key}: {value} {binders}}})"

    def least(self, kind: Kind) -> str:
        return self._map(kind, 0, False) if kind[0] == "map" else super().least(kind)

    def domain(self) -> tuple[str, Kind, bool]:
        queues = [
            (way(0), of, False)
            for of in (TERM, NODE)
            for way in self.readable(seq(of)) + self.readable(window(of))
        ]
        if self.channels is not None and self.scene.reads:
            queues.append(
                (f"{self.scene.reads}.net[{self.keys(self.channels, 0)}]", self.channels[2], False)
            )
        if queues and self.odds(25):
            return self.pick(queues)
        return ("subsets(Node)", set_of(NODE), False) if self.odds(10) else super().domain()
