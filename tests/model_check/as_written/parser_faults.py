"""Wrong rewrites that a test can inject into the parser, each with a spec that then looks safe."""

import ast
from dataclasses import dataclass
from textwrap import indent

_PARSER = "ionian.language"
SPEC = """
from ionian import *
class Node(Sort): pass
class Term(Ordered): pass
class Index(Position): pass
LIMIT = 1
{module}

class Abstract(Protocol):
    broken: bool
    def init(self) -> None: self.broken = False
    @action
    def wait(self) -> None: pass

class P(Protocol):
    default_scope = Scope(node=2, term=2, index=2)
    LIMIT = 0
    broken: bool
    log: Seq[Index, Term]
    terms: Set[Term]
    x: Map[Node, Term]
    y: Map[Node, Term]

    def init(self) -> None:
        self.broken = False
        self.log = [0, 1]
        self.terms = set()
        self.x = {{n: 0 for n in Node}}
        self.y = {{n: 0 for n in Node}}

    def limit(self, most: Term = LIMIT) -> Term: return most

    @action
    def act(self, n: Node) -> None:
{lines}

    @invariant
    def safe(self) -> bool: return not self.broken and all(self.y[n] == 0 for n in Node)

    @refines(Abstract)
    def mapping(self) -> Abstract: return Abstract.state_of(broken=self.broken)
"""


@dataclass(frozen=True)
class Fault:
    function: str
    replacement: object
    lines: str
    in_python: str
    in_ionian: str = "broken = False"
    module: str = ""

    def inject(self, monkeypatch):
        monkeypatch.setattr(f"{_PARSER}.{self.function}", self.replacement)

    @property
    def spec(self):
        return SPEC.format(module=self.module, lines=indent(self.lines, " " * 8))


def _by_first_target(above, result):
    match above:
        case [*_, ast.Assign([first, *_], ast.Dict([])) as line]:
            return line if ast.unparse(first) == ast.unparse(result.target) else None
    return None


FAULTS = {
    "a list counts from 1": Fault(
        "parsing.idioms.lists.refuse_position",
        lambda *_: None,
        "self.broken = len(self.log) > 1 and list(self.log)[1] != self.log[1]",
        "broken = True",
    ),
    "a chained assignment is dropped": Fault(
        "rewriting.accumulators._emptying",
        _by_first_target,
        "self.x = self.y = {}\nfor k in Node: self.x[k] = 1",
        "y = {n1: 1, n2: 1}",
        "y = {n1: 0, n2: 0}",
    ),
    "a default is read at the call": Fault(
        "parsing.idioms.defaults._gives",
        lambda *_: True,
        "self.broken = self.limit() == 0",
        "broken = True",
    ),
    "a rewrite calls the spec's max": Fault(
        "parsing.idioms.rewrites._with_builtin",
        lambda *_: None,
        "self.broken = abs(self.x[n] - 1) > 0",
        "broken = True",
        module="def max(a: int, b: int) -> int: return 0",
    ),
    "max(x, *s) takes an empty s": Fault(
        "parsing.idioms.rewrites._is_never_empty",
        lambda *_: True,
        "self.x[n] = max(self.x[n], *self.terms)",
        "TypeError: 'Term' object is not iterable",
        "the step is taken",
    ),
}
