"""Actions in Python's idioms, and a spec around them whose initial states vary in all they read."""

from textwrap import indent
from types import FunctionType

from ionian import Map, Seq
from ionian.language.rewriting.conversions import written_code

SPEC = """
import copy, enum, itertools, math
from itertools import combinations, permutations
from ionian import *
class Node(Sort): pass
class Term(Ordered): pass
class Index(Position): pass
class Phase(enum.IntEnum):
    LATE = 2
    EARLY = 1

@record
class Stamp:
    term: Term
    round: Term = 1
    nodes: Set[Node] = frozenset()
    @property
    def key(self) -> tuple[Term, Term]: return self.term, self.round
    def beats(self, other: "Stamp", ties: bool = False) -> bool:
        return self.key > other.key or (ties and self == other)

class P(Protocol):
    default_scope = Scope(node=2, term=3, index=2)
    done: bool
    flag: bool
    t: Term
    i: Index
    maybe: Option[Term]
    group: Option[Set[Node]]
    marks: Seq[Index, tuple[Option[bool], Seq[Index, Term]]]
    phase: Phase
    some: set[Node]
    terms: set[Term]
    x: dict[Node, Term]
    y: dict[Node, Term]
    pair: dict[Node, tuple[Term, Term]]
    rows: dict[Node, dict[Node, Term]]
    sets: dict[Node, dict[Node, set[Node]]]
    log: Seq[Index, Term]
    one: set[Node]
    two: set[Node]
    kept: Seq[Index, Term]

    def init(self, some: set[Node], t: Term) -> None:
        self.done = self.flag = False
        self.t, self.i, self.some, self.terms = t, 1, some, set()
        self.maybe = t if some else None
        self.group = some if t > 0 else None
        self.marks = [(t > 1 if some else None, [t])]
        self.phase = Phase.LATE if t > 0 else Phase.EARLY
        self.x = {k: t if k in some else 1 for k in Node}
        self.y = dict.fromkeys(Node, 0)
        self.pair = {k: (t, 1) for k in Node}
        self.rows = {k: {m: 0 for m in Node} for k in Node}
        self.sets = {k: {m: set() for m in Node} for k in Node}
        self.log = [] if not some else [t] if len(some) == 1 else [t, 1]
        self.one, self.two, self.kept = set(), set(), []

    @property
    def size(self) -> int: return len(self.some)
    @staticmethod
    def higher(a: Term, b: Term = 1) -> Term: return max(a, b)
    def others(self) -> set[Node]: return set(Node) - self.some
    @invariant
    def drawn(self) -> bool: return self.t >= 0
"""
IDIOMS = [
    "self.x = {**self.x, n: 2}\nself.rows[n] = {**self.x, n: self.t}",
    "self.some, self.log = {n, *self.some}, [*self.log[-1:], 2]",
    "self.terms = set().union(*({self.x[k], self.t} for k in self.some))",
    "self.t, self.y[n] = self.maybe or 1, abs(1 - int(self.t))",
    "self.t, self.y[n] = min(2, *self.x.values()), max([0] + [self.x[k] for k in self.some])",
    "skew = int(self.t) - 1\nself.t, self.y[n] = abs(skew), abs(self.x[n])",
    "self.t = self.i = 0",
    "self.t = self.y[n] = 2 - int(self.t)",
    "self.x, self.y = {}, {}\nfor k in Node:\n self.x[k] = 0\n self.y[k] = 1 if k == n else 2",
    "self.y = self.x.copy()\nself.x[n] = 0",
    "self.rows[n] = dict(self.x)\nself.y = copy.deepcopy(self.rows[n])",
    "self.t = self.x.get(n, 0)",
    "for k in self.some: self.rows[k][n] = self.t",
    "self.rows[n][n] += 1\nself.sets[n][n].add(n)",
    "for k, (a, b) in self.pair.items():\n self.pair[k] = (b, a)\n self.y[k] = a",
    "self.flag = Stamp(self.t).beats(Stamp(1, 0)) != Stamp(1).beats(Stamp(self.t), ties=True)",
    "self.t, self.y[n] = self.size, self.higher(self.t)",
    "self.flag = self.phase > Phase.EARLY",
    "self.flag = len(self.some) >= len(Node) / 2",
    "self.flag = len(Node) / 2 < len(self.some)",
    "self.flag = math.ceil((len(self.some) - 2) / 2) < math.floor(self.t / 2)",
    "if (t := self.maybe) is not None and t > 0: self.y[n] = t\nself.flag = t is None",
    "self.maybe = 1\nself.t = self.maybe",
    "self.flag = all(mark[0] is not None and mark[0] for mark in self.marks)",
    "self.flag = self.group is not None and bool(self.group)",
    "if self.group is None: return\nif not self.group: self.t = 0",
    "match self.maybe:\n case None: return\n case 0 | 2 if n in self.some: t = 1\n"
    " case _: t = self.t\nself.y[n] = t",
    "match self.phase:\n case Phase.LATE: t = 0\n case _: t = self.x[n]\nself.t = t",
    "if self.log:\n a, *rest = self.log\n self.log = rest\n self.y[n] = a",
    "if self.log:\n a = self.log.pop(0)\n self.y[n] = a",
    "if self.log:\n a = self.log.pop()\n self.y[n] = a\nif self.log: self.log.pop()",
    "self.terms.update(self.log)\nself.log.clear()\nself.some.clear()\nself.log.extend([2])",
    "self.i, self.t = self.log.count(1), list(self.x.values()).count(1)",
    "self.terms = {a for i, a in enumerate(list(self.log), start=1) if i > 1}",
    "self.flag = any(a != b for a, b in zip(self.log, self.log[-1:]))",
    "self.flag = any(a < b for a, b in combinations(self.log, 2))",
    "self.flag = all(self.x[a] != self.x[b] for a, b in combinations(Node, 2))",
    "for a, b in permutations(self.some, 2): self.terms.add(self.x[b])",
    "self.t = sum(a == n and b > 0 for a, b in itertools.product(self.some, self.log))",
    "for k in list(self.some): self.some.discard(k)",
    "rank = lambda k: (self.x[k], 0)\nself.flag = all(rank(k) <= rank(n) for k in Node)",
    "def fits(k: Node) -> bool:\n if k == n: return True\n return self.x[k] > self.t\n"
    "self.t = 1\nself.some = set(filter(fits, Node))",
    "self.t = len(list(filter(lambda a: a > 0, self.log)))",
    "self.terms = set(map(self.higher, self.log))",
    "more = self.others()\nmore |= {n}\nless = self.some.copy()\nless.discard(n)\n"
    "self.some = more - less",
    "a = b = 0\nfor k in Node:\n if k in self.some: a += 1\n else: b += 1\nself.t, self.i = a, b",
    "best = 0\nfor k in self.some:\n if self.x[k] > best: best = self.x[k]\nself.y[n] = best",
    "fine = True\nfor k in Node:\n for a in self.log:\n  if a == self.x[k]: continue\n"
    "  fine = False\nself.flag = fine",
    "seen = set()\nfor k in self.some:\n for each in self.log: seen.add(each)\nself.terms = seen",
    "got = []\nfor a in self.log:\n if a > 0: got.append(a)\nself.t = len(got)",
    "if self.some:\n assert self.maybe is not None, f'{n}'\n self.y[n] = self.maybe",
]


def spec_with(idioms):
    """The text of a spec with an action for each idiom. A run has one step."""
    start = "    @action\n    def a{}(self, n: Node) -> None:\n        require(not self.done)\n"
    bodies = (indent(f"self.done = True\n{idiom}\n", " " * 8) for idiom in idioms)
    return SPEC + "".join(start.format(i) + body for i, body in enumerate(bodies))


def plain(value):
    if isinstance(value, Map):
        return {key: plain(entry) for key, entry in value.items()}
    if isinstance(value, frozenset):
        return set(value)
    return list(map(plain, value)) if isinstance(value, Seq) else value


def variables(state):
    return {name: plain(value) for name, value in state.items()}


def as_written(module, state, step):
    """The variables after the action's own text has run on dictionaries, sets and lists."""
    frame = object.__new__(module.P)
    vars(frame).update(variables(state))
    written = FunctionType(written_code(getattr(module.P, step.action)), vars(module))
    written(frame, **dict(step.arguments))
    return vars(frame)
