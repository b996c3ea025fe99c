"""Writes specs whose methods pass, return, store and change collections, and runs their text.

`as_written` knows nothing of Ionian's parser. It executes the same source with a plain base class,
on Python's own lists, sets and dictionaries.
"""

import copy
import dataclasses
import re
from textwrap import indent

from ionian import Map, Seq

DECLARATIONS = """
import copy
from ionian import *
class Node(Sort): pass
class Term(Ordered): pass
class Index(Position): pass
@record
class Box:
    nodes: Set[Node]
    log: Seq[Index, Term]
FIXED = set()
"""
BASE = """
class Base(Protocol):
    default_scope = Scope(node=2, term=2, index=40)
    some: set[Node]
    other: set[Node]
    sets: dict[Node, set[Node]]
    rows: dict[Node, dict[Node, set[Node]]]
    clock: dict[Node, dict[Node, Term]]
    log: Seq[Index, Term]
    logs: dict[Node, Seq[Index, Term]]
    queue: Seq[Index, Set[Node]]
    box: Box
    maybe: Option[Set[Node]]
    seen: set[Node]
    size: Index

    def init(self, some: set[Node]) -> None:
        self.some, self.other, self.seen = set(some), set(), set()
        self.sets = {k: {k} - some for k in Node}
        self.rows = {k: {m: {m} & some for m in Node} for k in Node}
        self.clock = {k: {m: Term(k in some and k != m) for m in Node} for k in Node}
        self.log, self.size = [0], 0
        self.logs = {k: [1] if k in some else [] for k in Node}
        self.queue = [set(), set(Node), set(some)]
        self.box = Box(set(some), [1])
        self.maybe = None

    @action
    def idle(self) -> None: pass
    def same(self, given: set[Node]) -> set[Node]: return given
    def own(self, k: Node) -> set[Node]: return self.sets[k]
    def both(self, k: Node) -> tuple[set[Node], Seq[Index, Term]]: return self.some, self.logs[k]
    def more(self, given: set[Node], k: Node) -> set[Node]:
        found = {COPY}
        found.add(k)
        return found
    def work(self, n: Node, p: Node, a: set[Node], b: Seq[Index, Term]) -> None:
{WORK}
    def deep(self, n: Node, p: Node, a: set[Node], b: Seq[Index, Term]) -> None:
{DEEP}

class P(Base):
    def work(self, n: Node, p: Node, a: set[Node], b: Seq[Index, Term]) -> None:
{OVERRIDE}
    @action
    def act(self, n: Node, p: Node) -> None:
{ACT}
"""

# A word in capitals expands to one of its forms. A form that begins with + nests further.
FORMS = {
    "NODE": ["n", "p"],
    "TEST": ["n == p", "n != p", "n in self.some", "NODE in SET", "len(LOG) > 1"],
    "PLACE": ["self.some", "self.some", "self.other", "self.sets[NODE]", "self.rows[NODE][NODE]"],
    "LIST": ["self.log", "self.logs[NODE]"],
    "SET": [
        *["PLACE", "PLACE", "PLACE", "a", "s", "s", "s", "{NODE}", "self.own(NODE)"],
        *["self.box.nodes", "self.queue[-1]", "self.sets.get(NODE)", "self.both(NODE)[0]"],
        *["+SET.copy()", "+set(SET)", "+(SET | SET)", "+self.same(SET)", "+self.more(SET, NODE)"],
        *["+(SET if TEST else SET)", "+ROW[NODE]", "+Box(SET, LOG).nodes", "+(SET, n)[0]"],
    ],
    "LOG": [
        *["LIST", "LIST", "b", "q", "q", "self.box.log", "self.both(NODE)[1]"],
        *["+LOG.copy()", "+LOG[:]", "+list(LOG)", "+(LOG + [1])", "+LOG[-1:]"],
        "+(LOG if TEST else LOG)",
    ],
    "ROW": [
        *["self.rows[NODE]", "self.rows[NODE]", "self.sets.copy()", "copy.deepcopy(self.sets)"],
        *["+dict(ROW)", "+copy.deepcopy(ROW)", "+{k: SET for k in Node}"],
        *["+dict.fromkeys(Node, SET)", "+{**ROW, NODE: SET}", "+{k: v for k, v in ROW.items()}"],
        "dict.fromkeys(Node, self.other.copy())",
    ],
    "HOLD": [
        *["s = SET", "s = SET", "q = LOG", "s, q = SET, LOG", "s, q = self.both(NODE)"],
        *["PLACE = SET", "LIST = LOG", "self.rows[NODE] = ROW", "self.box = Box(SET, LOG)"],
        *["self.maybe = SET", "self.queue.append(SET)", "self.queue = [SET] + self.queue"],
        *["self.some, self.other = self.other, self.some", "PLACE = set()", "LIST = []"],
        *["s = self.queue.pop(0)", "s = self.queue.pop()", "self.sets = {k: SET for k in Node}"],
        "e = set()\nPLACE = e\nCHANGE\nself.size = len(e)",
        "e = set()\ns = e\nCHANGE\nself.seen = self.seen | e",
        "row = ROW\nCHANGE\nself.seen = self.seen | row[NODE]",
        "box = Box(SET, LOG)\nCHANGE\nself.size = len(box.log)",
        "some = [SET for i in Node]\nCHANGE\nrequire(any(n in x for x in some))",
        "ticks = self.clock[NODE]\nTICK\nrequire(ticks[NODE] > 0)",
        "t = PLACE\nMERGE\nMERGE\nrequire(NODE in t)",
        "t = PLACE\nMERGE\nself.size = len(t)",
        "pair = (SET, LOG)\nCHANGE\ns = pair[0]",
        "t = SET\ncount = lambda: len(t)\nCHANGE\nself.size = count()",
    ],
    "CHANGE": [
        *["PLACE.add(NODE)", "PLACE.add(NODE)", "PLACE.discard(NODE)", "PLACE.update(SET)"],
        *["self.some.clear()", "self.sets[NODE].clear()", "PLACE |= {NODE}", "PLACE -= SET"],
        *["LIST.append(1)", "LIST += [0]", "LIST += LOG", "LIST.extend(LOG)", "LIST.clear()"],
        *["if self.log: self.log.pop()", "s.add(NODE)", "s -= {NODE}", "q += [1]"],
        *["self.rows[NODE][NODE] = SET", "CALL", "CALL", "CALL"],
    ],
    "TICK": [
        *["self.clock[NODE][NODE] = 1", "self.clock[NODE][NODE] = ticks[NODE]", "+TICK\nTICK"],
        "self.clock[NODE][NODE] = max(self.clock[NODE][NODE], ticks[NODE])",
    ],
    "MERGE": ["PLACE.update(t)", "for j in t: PLACE.add(j)", "PLACE.update({n, p})", "CHANGE"],
    "READ": ["self.seen = self.seen | SET", "self.size = len(LOG)", "require(TEST)"],
    "EACH": [
        *["self.sets[j].add(NODE)", "self.sets[j] = SET", "self.sets[j] = set()"],
        *["self.logs[j].append(1)", "self.some.discard(j)", "self.other.add(j)", "s.add(j)"],
        *["self.sets[j] = self.rows[j][n]", "self.rows[j][n] = self.sets[j]"],
        *["+if j in SET:\n EACH", "+if j != NODE:\n EACH", "+EACH\nEACH"],
        "u = self.sets[j]\nself.sets[j].add(n)\nself.rows[j][n] = set(u)",
    ],
    "LINE": [
        *["HOLD", "HOLD", "HOLD", "CHANGE", "CHANGE", "CHANGE", "READ", "READ"],
        *["+if TEST:\n LINE", "+if TEST:\n LINE\n LINE\nelse:\n LINE", "+if TEST:\n LINE\n return"],
        *["for j in Node:\n EACH", "for j in SET:\n EACH", "for j in list(SET):\n EACH"],
        "for j, v in self.sets.items():\n self.sets[j].add(n)\n self.rows[j][n] = set(v)",
        "for x in LOG:\n self.other.add(n)",
    ],
}
WORD = re.compile(r"\b[A-Z]+\b")
START = "s = a.copy()\nq = b.copy()\n"


def expanded(chance, form, depth, calls):
    def filled(match):
        forms = calls if match[0] == "CALL" else FORMS[match[0]]
        chosen = chance.choice([f for f in forms if depth > 0 or f[0] != "+"])
        margin = re.match(" *", form[: match.start()].rpartition("\n")[2])[0]
        text = expanded(chance, chosen.lstrip("+"), depth - (chosen[0] == "+"), calls)
        return indent(text, margin).lstrip()

    return WORD.sub(filled, form)


def random_spec(chance):
    """The classes of a spec. The action calls `work`, which may call `super()` and `deep`."""

    def body(start, most, *calls):
        lines = "\n".join(["LINE"] * chance.randint(1, most) + ["READ"] * chance.randint(0, 1))
        return indent(start + expanded(chance, lines, chance.randint(0, 2), calls), " " * 8)

    arguments = "(NODE, NODE, SET, LOG)"
    parts = {
        "COPY": chance.choice(["given.copy()"] * 9 + ["given"]),
        "DEEP": body(START, 1, "pass"),
        "WORK": body(START, 2, f"self.deep{arguments}"),
        "OVERRIDE": body(START, 2, f"super().work{arguments}", f"self.deep{arguments}"),
        "ACT": body("a, b = {n}, self.log.copy()\n" + START, 4, f"self.work{arguments}"),
    }
    return _filled(parts)


def spec_with(action, work="pass"):
    """The classes of a spec with a given action and method `work`."""
    bodies = {"DEEP": "pass", "WORK": "pass", "OVERRIDE": work, "ACT": action}
    parts = {name: indent(body, " " * 8) for name, body in bodies.items()}
    return _filled(parts | {"COPY": "given.copy()"})


def _filled(parts):
    return re.sub(r"{([A-Z]+)}", lambda match: parts[match[1]], BASE)


@dataclasses.dataclass
class Box:
    nodes: set
    log: list


def plain(value):
    """A value of a state as Python's own collections, which share nothing."""
    match value:
        case Map():
            return {key: plain(entry) for key, entry in value.items()}
        case Seq():
            return list(map(plain, value))
        case frozenset():
            return set(value)
    return Box(plain(value.nodes), plain(value.log)) if hasattr(value, "nodes") else value


class Disabled(Exception):
    pass


def require(condition):
    if not condition:
        raise Disabled


def plain_class(classes, module):
    """The class P of some source text, without Ionian."""
    names = vars(module) | {"Protocol": object, "action": lambda method: method}
    names |= {"Box": Box, "require": require, "copy": copy}
    exec(classes, names)
    return names["P"]


def as_written(cls, state, step):
    """The variables after a step of a plain class. None if a guard fails."""
    instance = cls()
    vars(instance).update({name: plain(value) for name, value in state.items()})
    try:
        getattr(instance, step.action)(**dict(step.arguments))
    except Disabled:
        return None
    return vars(instance)
