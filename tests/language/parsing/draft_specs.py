"""Lines that people write first, and a spec that has an action for each."""

from textwrap import indent

_SPEC = """
import enum, itertools
from dataclasses import field
from operator import attrgetter, itemgetter
import ionian as io
from ionian import *

class Node(Sort): ...
class Value(Sort): ...
class Term(Ordered): ...
class Index(Position): ...
class Role(enum.Enum):
    UP = 1
    DOWN = 2

@record
class Vote:
    by: Node
    term: Term
    value: Value
    def is_late(self) -> bool: return self.term > 0

@record
class Disk:
    term: Term
    pick: Value | None
    role: Role = Role.UP
    peers: set[Node] = field(default_factory=set)

BLANK = Disk(0, None, Role.UP, frozenset())

def latest(votes: set[Vote]) -> Vote: return max(votes, key=lambda x: x.term)

class P(Protocol):
    default_scope = Scope(node=2, value=2, term=2, index=2)
    votes: set[Vote]
    pick: Value | None
    t: Term
    flag: bool
    some: set[Node]
    x: dict[Node, Term]
    disk: dict[Node, Disk]
    rows: dict[Node, dict[Term, bool]]
    log: dict[Node, Seq[Index, Term]]

    def init(self) -> None:
        self.votes, self.pick, self.t, self.flag, self.some = set(), None, 0, False, set()
        self.x = {n: 0 for n in Node}
        self.disk = {n: BLANK for n in Node}
        self.rows = {n: {t: self.x[n] > t for t in Term} for n in Node}
        self.log = {n: [] for n in Node}

    def term_of(self, n: Node) -> Term: return self.x[n]

    def highest(self) -> Vote | None:
        if not self.votes:
            return None
        return max(self.votes, key=lambda x: x.term)

    @may_end
    def anywhere(self) -> bool: return True

    @action
    def vote(self, n: Node, t: Term, v: Value) -> None:
        require(all(x.by != n and (x.term != t or x.value == v) for x in self.votes))
        self.votes.add(Vote(n, t, v))
        self.some.add(n)
        if t > 0:
            self.x[n] = t
            self.disk[n] = Disk(t, v, Role.DOWN, set(Node))
            self.log[n] = [t, 0]
"""
_BEST = "max(self.votes, key=lambda x: x.term)"
_OR_NONE = "max(self.votes, key=lambda x: x.term, default=None)"
_NODE = "best = max(Node, key=self.x.get)\n"

CHOICES = [
    f"require(self.votes)\nself.pick = {_BEST}.value",
    f"require(self.votes)\nbest = {_BEST}\nself.votes = set()\nself.pick = best.value",
    f"best = {_OR_NONE}\nself.pick = best.value if best else v",
    f"best: Vote | None = {_OR_NONE}\nif best is not None: self.flag = best.is_late()",
    f"best = {_BEST} if self.votes else None\nself.flag = best is None or best.term > 0",
    f"best = None\nif self.votes: best = {_BEST}\nif best: self.t = best.term",
    f"if self.votes: v = {_BEST}.value\nself.pick = v",
    "best = self.highest()\nself.pick = v if best is None else best.value",
    "if self.highest(): self.pick = self.highest().value",
    "if self.votes: self.pick = latest(self.votes).value",
    "self.pick = min(self.votes, key=attrgetter('term'), default=Vote(n, 0, v)).value",
    "got = [x for x in self.votes if x.by in self.some]\n"
    "if got: self.pick = max(got, key=lambda x: (x.by == n, -x.term)).value",
    "got = [(x.by, x.term, x.value) for x in self.votes]\nrequire(got)\n"
    "_, t, w = max(got, key=itemgetter(1))\nself.t, self.pick = t, w",
    "_, d = max(self.disk.items(), key=lambda pair: pair[1].term)\nself.pick = d.pick",
    "self.disk[n] = max((self.disk[k] for k in Node), key=lambda d: d.term)",
    "d = max(self.disk.values(), key=lambda d: d.term)\n"
    "if d.pick is not None: self.flag = Vote(n, d.term, d.pick) in self.votes",
    f"{_NODE}self.t = self.term_of(best)\nself.flag = self.rows[best][self.t]",
    f"{_NODE}self.some = self.disk[best].peers\nself.flag = self.disk[best].role is Role.UP",
    f"{_NODE}self.rows[n] = self.rows[best].copy()",
    "best = max(Node, key=self.term_of)\nself.log[n] = self.log[best].copy()",
    "self.log[n] = max(self.log.values(), key=len).copy()",
    "best = max(Node, key=lambda k: k == n)\nself.x[best] += 1\nself.some.discard(best)",
    "self.t = max(self.log[n], key=lambda t: t > 5, default=0)",
    "self.t = max(Term, key=lambda t: self.rows[n][t])",
    "self.disk[n] = min(self.disk[n], Disk(self.t, v), key=lambda d: d.term)",
    "self.pick = next((x.value for x in self.votes if x.term == self.t), None)",
    "if len(self.some) == 1: self.x[next(iter(self.some))] = 1",
    "for k in Node:\n"
    " best = max((x for x in self.votes if x.by != k), key=lambda x: x.term, default=None)\n"
    " if best: self.disk[k] = Disk(best.term, best.value)",
]
OTHERS = [
    "got = [x.value for x in self.votes]\nself.flag = got.count(v) > len(got) // 2 and v in got",
    "got = [len(log) for log in self.log.values()]\nself.flag = sum(got) > max(got)",
    "got = sorted(self.x.values(), reverse=True)\nself.t = got[len(got) // 2]",
    "self.t = sorted(self.x[k] for k in Node)[-1]",
    "for k in [x.by for x in self.votes if x.term > 0]: self.some.discard(k)",
    "self.some = {k for k in Node if self.x[k] > 0} or self.some",
    "self.log[n] = self.log[n] or [1]",
    "self.flag |= n in self.some\nself.flag ^= self.t == 0",
    "for t, seen in self.rows[n].items():\n if not seen: self.rows[n][t] = t == self.x[n]",
    "for t in Term:\n if t == self.x[n]: self.rows[n][t] = True\n else: self.rows[n][t] = False",
    "for k in list(self.some):\n if self.x[k] > 0: self.some.remove(k)",
    "for x in list(self.votes):\n if x.term == 0: self.votes.remove(x)",
    "new: dict[Node, Term] = {}\nfor k in Node: new[k] = 1\nself.x = new",
    "c = 0\nfor k in Node:\n d = self.disk[k]\n if d.term > 0: c += 1\nself.flag = c == 1",
    "io.require(io.is_quorum(self.some, Node))\nself.some = io.Set({n})",
    "self.flag = {x.term for x in self.votes} == {0, 1}",
    "self.flag = {pair: pair[1] > 0 for pair in itertools.product(Node, Term)}[n, self.x[n]]",
]


def spec_with(*bodies):
    """The module of a class `P` with an action `a0`, `a1` and so on for each body."""
    head = "\n    @action\n    def a{}(self, n: Node, v: Value) -> None:\n"
    return _SPEC + "".join(head.format(i) + indent(b, " " * 8) + "\n" for i, b in enumerate(bodies))
