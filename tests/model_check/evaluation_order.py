"""Every construct of the language that has two parts, with a part without a value and a part that
exceeds the scope, in both orders.

The spec is in error, unless CPython skips the first, or stores the second before it. `CASES` names
the constructs, `protocol` gives the text of a spec with one action for each case and each order.
"""

from collections.abc import Iterable

ORDERS = {
    "undefined_first": {
        "a": "(self.low - 1)",
        "b": "(self.top + 1)",
        "i": "(self.start - 1)",
        "j": "(self.end + 1)",
    },
    "leaves_first": {
        "a": "(self.top + 1)",
        "b": "(self.low - 1)",
        "i": "(self.end + 1)",
        "j": "(self.start - 1)",
    },
}
"""What represents the parts: heights `a` and `b`, positions `i` and `j`."""

GUARDS = {
    **{f"comparison {sign}": f"{{a}} {sign} {{b}}" for sign in ("==", "!=", "<", "<=", ">", ">=")},
    **{
        f"sets {sign}": f"Set({{{{{{a}}}}}}) {sign} Set({{{{{{b}}}}}})"
        for sign in ("==", "!=", "<=", ">=")
    },
    **{
        f"combined sets {sign}": f"(Set({{{{{{a}}}}}}) {sign} Set({{{{{{b}}}}}})) == self.levels"
        for sign in "|&-"
    },
    "None before a comparison": "{a} == self.low and self.nothing < self.low",
    "None that is known": "self.nothing is None or self.nothing < {a}",
    "None after a comparison": "{b} > self.nothing or {a} == self.low",
    "chain": "{a} >= self.low > {b}",
    "chain that goes on": "{a} <= self.top != {b}",
    "and": "{a} == self.low and {b} == self.low",
    "or": "{a} == self.low or {b} == self.low",
    "or that is decided": "self.low == 0 or {a} == {b}",
    "not": "not ({a} > {b})",
    "choice by a condition": "(self.low if {a} == self.low else {b}) == self.low",
    "choice of a value": "({b} if {a} == self.low else self.low) == {b}",
    "min": "min({a}, {b}) == self.low",
    "max": "max({a}, {b}) == self.low",
    "sum of elements": "{a} + {b} == self.low",
    "difference of elements": "{a} - {b} == self.low",
    "sum of numbers": "int({a}) + {b} == 0",
    "remainder": "int({a}) % 2 == int({b})",
    "sum of many": "sum({a} for n in Node if {b} == self.low) == 0",
    "sum of many sums": "sum(int({a}) + {b} for n in Node) == 0",
    "greatest of many": "max({a} for n in Node if {b} == self.low) == self.low",
    "least of none": "min(x for x in self.levels) == {a} or {a} == {b}",
    "lengths": "len(Set({{{a}}})) == len(Set({{{b}}}))",
    "member of a set": "{a} in Set({{{b}}})",
    "member of values": "{a} in ({b}, self.low)",
    "member of values, decided by the first": "self.low in (self.low, {a}, {b})",
    "no member of values": "self.low not in ({a}, {b})",
    "member of an Option's values": "self.nothing in (self.low, {a}, {b})",
    "set of two": "Set({{{a}, {b}}}) == self.levels",
    "member of a large set": "Pair({a}, {b}, self.low, self.low) in self.pairs",
    "record": "Pair({a}, {b}, self.low, self.low) == Pair(self.low, self.low, self.low, self.low)",
    "record by names": (
        "Pair(first={a}, second={b}, third=self.low, fourth=self.low) == Pair(self.low, self.low, "
        "self.low, self.low)"
    ),
    "arguments": "self.ignores({a}, {b})",
    "key and value": "self.heights[{a}] == {b}",
    "two keys": "self.grid[{a}, {b}] == self.low",
    "position and value": "self.tape[{i}] == {b}",
    "value and position": "{a} == self.tape[{j}]",
    "window": "self.tape.window({i}, {j}).last == 0",
    "splice": "self.tape.splice({i}, self.tape.window({j}, {j})).last == 0",
    "part": "self.tape.part({i}, {j}).last == 0",
    "part after append": "self.tape.append({a}).part({j}, self.tape.last) == self.tape",
    "one after the other": "self.tape.append({a}) + self.tape.append({b}) == self.tape",
    "too long together": (
        "(self.tape.append(self.low) + self.tape.append(self.low)).part({i}, {j}) == self.tape"
    ),
    "subsets": "any({a} == self.low or {b} == self.low for q in subsets(Node) if len(q) == 2)",
    "splice after append": (
        "self.tape.append({a}).splice({j}, self.tape.window(self.tape.last, "
        "self.tape.last)).last == 0"
    ),
    "extend after append": "self.tape.append({a}).extend(self.tape.window({j}, {j})).last == 0",
    "append twice": "self.tape.append({a}).append({b}).last == 0",
    "append to a full sequence": "self.tape.append(self.low).append({a}).last == {j}",
    "majority": (
        "is_majority(Set({{n for n in Node if {a} == self.low}}), "
        "Set({{n for n in Node if {b} == self.low}}))"
    ),
    "quorum": "is_quorum(Set({{n for n in Node if {a} == {b}}}), Node)",
    "all": "all({a} == {b} for n in Node)",
    "any with a filter": "any({b} == self.low for n in Node if {a} == self.low)",
    "any over a set": "any({b} == x for x in Set({{{a}}}))",
    "any by field": "any({a} == p.first and p.second == {b} for p in self.pairs)",
    "any over nothing": "any({a} == {b} for x in self.levels)",
    "any with two binders": "any({b} == self.low for n in Node if {a} == self.low for m in Node)",
    "comprehension": "Set({{{b} for n in Node if {a} == self.low}}) == self.levels",
    "first": "first(x for x in Level if {a} == {b}) is None",
}
"""Conditions; `{a}` comes before `{b}`, and the position `{i}` before `{j}`, though CPython need
not come to either.
"""

EFFECTS = {
    "store": ["self.heights[{a}] = {b}"],
    "store with two keys": ["self.grid[{a}, {b}] = self.low"],
    "add to an entry": ["self.heights[{a}] += {b}"],
    "insert": ["self.groups[{a}] |= {{{b}}}"],
    "insert two": ["self.groups[{a}] |= {{self.low, {b}}}"],
    "remove": ["self.groups[{a}] -= {{{b}}}"],
    "intersect": ["self.groups[{a}] &= Set({{{b}}})"],
    "insert one after the other": ["self.levels |= {{{a}, {b}}}"],
    "insert into a large set": ["self.pairs |= {{Pair({a}, {b}, self.low, self.low)}}"],
    "splice an entry": [
        "self.logs[{a}] = self.logs[{a}].splice({j}, self.tape.window(self.start, self.start))"
    ],
    "extend an entry": ["self.logs[{a}] = self.logs[{a}].extend(self.tape.window({j}, {j}))"],
    "append to an entry": ["self.logs[{a}] = self.logs[{a}].append({b})"],
    "two names": ["x = {a}", "y = {b}"],
    "a name that is not used": ["x = {a}", "require({b} == self.low)"],
    "two effects": ["self.low = {a}", "self.top = {b}"],
    "two guards": ["require({a} != self.low)", "require({b} != self.low)"],
    "guard without its rule": ['require({a} == {b}, rule="removed")'],
    "branch": ["if {a} == self.low:", "    self.low = {b}"],
    "branch that both take": ["if self.low == 0:", "    self.low = {a}", "self.top = {b}"],
    "loop": ["for n in Node:", "    self.marks[n] = {a}", "    self.marks[n] = {b}"],
    "whole map": ["self.marks = Map({{n: min({a}, {b}) for n in Node}})"],
    "procedure": ["self.put({a}, {b})"],
}
"""Statements, likewise."""

CASES = {**{name: [f"require({text})"] for name, text in GUARDS.items()}, **EFFECTS}

_HEAD = '''"""One action for each order of two parts that fail, each in its own way."""

from __future__ import annotations

from ionian.spec.language import (
    Map, Option, Ordered, Position, Protocol, Scope, Seq, Set, Sort, action, first, is_majority, \
is_quorum, record, require, subsets
)


class Node(Sort):
    """A process."""


class Level(Ordered):
    """A height."""


class Index(Position):
    """A position."""


@record
class Pair:
    """Four heights: a set of these is large."""

    first: Level
    second: Level
    third: Level
    fourth: Level


class Parts(Protocol):
    """Below `low` there is nothing, and nothing within the scope above `top`."""

    default_scope = Scope(node=2, level=3, index=1)

    low: Level
    top: Level
    start: Index
    end: Index
    nothing: Option[Level]
    levels: Set[Level]
    pairs: Set[Pair]
    tape: Seq[Index, Level]
    marks: Map[Node, Level]
    heights: Map[Level, Level]
    grid: Map[tuple[Level, Level], Level]
    groups: Map[Level, Set[Level]]
    logs: Map[Level, Seq[Index, Level]]

    def init(self, top: Level, end: Index) -> None:
        """The greatest of each sort."""
        require(all(x <= top for x in Level) and all(i <= end for i in Index))
        self.low = Level(0)
        self.top = top
        self.start = Index(0)
        self.end = end
        self.nothing = None
        self.levels = Set()
        self.pairs = Set()
        self.tape = Seq.empty(Index)
        self.marks = Map({n: Level(0) for n in Node})
        self.heights = Map({x: Level(0) for x in Level})
        self.grid = Map({(x, y): Level(0) for x in Level for y in Level})
        self.groups = Map({x: Set() for x in Level})
        self.logs = Map({x: Seq.empty(Index) for x in Level})

    def ignores(self, x: Level, y: Level) -> bool:
        """Arguments are evaluated whether or not they are needed."""
        return True

    def put(self, x: Level, y: Level) -> None:
        """Likewise."""
        self.low = Level(0)
'''


def protocol(names: Iterable[str], orders: Iterable[str] = tuple(ORDERS)) -> str:
    """The text of a protocol with an action for each case and each order."""
    parts = [_HEAD]
    for number, name in enumerate(names):
        for order in orders:
            lines = [line.format_map(ORDERS[order]) for line in CASES[name]]
            parts += [
                "",
                "    @action",
                f"    def {order}_{number}(self) -> None:",
                f'        """Case: {name}."""',
                *(f"        {line}" for line in lines),
            ]
    return "\n".join(parts) + "\n"
