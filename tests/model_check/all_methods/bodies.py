"""Writes a spec with one random action, and with only the variables and helpers that it uses."""

import re
from dataclasses import dataclass
from random import Random
from textwrap import indent

from ionian.language.types import MapType
from tests.model_check.all_methods.body_forms import (
    AS_LINE,
    FORMS,
    FURTHER_FORMS,
    HIDING,
    LEAVES,
    ONLY_IN_IONIAN,
    PATTERN_FORMS,
)
from tests.model_check.all_methods.drafts import definitions
from tests.model_check.all_methods.expressions import Names, value
from tests.model_check.all_methods.kinds import Types, may_be_part

WORD = re.compile(r"«|»|@|\b[A-Z]+\b")


@dataclass(frozen=True)
class Grammar:
    name: str
    forms: dict[str, list[str]]
    focused: list[tuple[str, str]]
    """The seeds take these forms in turn, so that none is left to chance."""
    bodies_of_a_seed: int


GENERAL = Grammar(
    "general",
    FORMS,
    [(word, form) for word in AS_LINE for form in (*LEAVES[word], *FORMS[word])],
    bodies_of_a_seed=50,
)


def _extended(name, more, bodies_of_a_seed):
    """A grammar that has further forms, and focuses on them."""
    forms = {word: general + more.get(word, []) for word, general in FORMS.items()}
    focused = [(word, form) for word in more for form in more[word]]
    return Grammar(name, forms, focused, bodies_of_a_seed)


FURTHER = _extended("further", FURTHER_FORMS, bodies_of_a_seed=5)
PATTERNS = _extended("patterns", PATTERN_FORMS, bodies_of_a_seed=4)

_DECLARED = re.compile(r"Stamp\(|same\(|store\(|self\.(some|sets|votes|logs?)(\[\w+\])* = ")
"""Where a declared type may convert a list that a later line reads."""
_ZEROS = "Map({k: Term(0) for k in Node})"
_EMPTY_SETS = "Map({k: Set() for k in Node})"
# No initial value needs a rewrite, so each rewrite that is counted comes from a body.
VARIABLES = {
    "flag: bool": "False",
    "t: Term": "Term(0)",
    "i: Index": "Index(0)",
    "level: Level": "Level(0)",
    "maybe: Option[Term]": "None",
    "group: Option[Set[Node]]": "None",
    "draft: Option[Seq[Index, Term]]": "None",
    "some: set[Node]": "Set()",
    "one: set[Node]": "Set()",
    "two: set[Node]": "Set()",
    "terms: set[Term]": "Set()",
    "stamps: set[Stamp]": "Set()",
    "x: dict[Node, Term]": _ZEROS,
    "y: dict[Node, Term]": _ZEROS,
    "last_t: Term": "Term(0)",
    "last_u: Term": "Term(0)",
    "maybes: Map[Node, Option[Term]]": "Map({k: None for k in Node})",
    "pair: Map[Node, tuple[Term, Term]]": "Map({k: (Term(0), Term(0)) for k in Node})",
    "rows: dict[Node, dict[Node, Term]]": f"Map({{m: {_ZEROS} for m in Node}})",
    "votes: Map[Node, Set[Node]]": _EMPTY_SETS,
    "sets: dict[Node, dict[Node, set[Node]]]": f"Map({{m: {_EMPTY_SETS} for m in Node}})",
    "log: Seq[Index, Term]": "Seq.empty(Index)",
    "kept: Seq[Index, Term]": "Seq.empty(Index)",
    "logs: Map[Node, Seq[Index, Term]]": "Map({k: Seq.empty(Index) for k in Node})",
    "net: Channels[Node, Term]": None,
    "item: Item": "SOME",
    "item_of: Map[Node, Item]": "Map({k: SOME for k in Node})",
    "last_v: Item": "SOME",
    "queue: Seq[Index, Item]": "Seq.empty(Index)",
    "last_w: Seq[Index, Item]": "Seq.empty(Index)",
}
LOCALS = {
    "t = self.t": "self.last_t = t",
    "u = self.x[n]": "self.last_u = u",
    "c = 0": "self.level = c % 7",
    "f = n in self.some": "self.flag = f",
    "s = {n}": "self.one = s",
    "r = self.some.copy()": "self.two = r",
    "q = self.log.copy()": "self.kept = q",
    "v = self.item": "self.last_v = v",
    "w = self.queue[:]": "self.last_w = w",
}
"""How each local name gets its first value, and how its last one becomes a part of the state."""
MEMBERS = [
    "@property\ndef size(self) -> int: return len(self.some)",
    "@staticmethod\ndef higher(a: Term, b: Term = Limit) -> Term: return a if a > b else b",
    "def limit(self, most: int = Limit + 1) -> int: return most",
    "def others(self) -> set[Node]: return set(Node) - self.some",
    "def own(self, n: Node) -> Term: return self.y[n]",
    "def same(self, z: Seq[Index, Term]) -> Seq[Index, Term]: return z",
    "def store(self, a: Set[Node], b: Seq[Index, Term]) -> None: self.some, self.log = a, b",
    "@inline\ndef raise_to(self, a: Term) -> None: self.t = a",
    "@action\ndef other(self, n: Node, a: Term) -> None:\n"
    " for k in Node:\n  if k != n: self.exceed(k, a)\n"
    "def exceed(self, n: Node, a: Term) -> None: require(self.x[n] > a)",
]
MODULE = """
import copy, dataclasses, itertools, math
from itertools import combinations, permutations
from typing import assert_never, override
type Same[T] = T
type Log[T] = Seq[Index, Same[T]]
type Nodes = Set[Node]
Limit = 1
Bounds = (Term(1), Term(2))
Shuffled = (Term(2), Term(0), Term(1))
Table = {1: Term(0), 2: Term(1)}
def capped(a: Term, most: Term = Term(Limit)) -> Term: return a if a < most else most
"""
STAMP = """
@record
class Stamp:
    term: Term
    round: Term = Limit
    nodes: Set[Node] = frozenset()
    @property
    def key(self) -> tuple[Term, Term]: return self.term, self.round
    def beats(self, other: "Stamp", ties: bool = False) -> bool:
        return self.key > other.key or (ties and self == other)
Zero = Stamp(0, 0)
"""


@dataclass(frozen=True)
class Body:
    lines: str
    spec: str
    """The text of a module with the class `P`, whose action `act` has these lines."""
    is_plain_python: bool
    """Whether Python's own sets and lists give the lines the same meaning."""


class _Expander:
    def __init__(self, chance, forms):
        self.forms = forms
        self.chance, self.words = chance, set()

    def expanded(self, form, depth, names=None, focus=""):
        chance, names = self.chance, names or {"NODE": [], "TERM": []}
        # `each` and `key` are the names that the rewrites bind.
        nodes, terms = ["k", "k", "k", "key", "each", "n"], [*"aaaaeeu", "max", "Limit"]
        bound = {"K": chance.choice(nodes), "A": chance.choice(terms)}
        inner = {
            kind: names[kind] + [bound[word]] * 3 * (word in WORD.findall(form))
            for kind, word in (("NODE", "K"), ("TERM", "A"))
        }

        def filled(match):
            word, before = match[0], form[: match.start()]
            known = inner if before.count("«") > before.count("»") else names
            if word == "@":
                chosen = focus
            elif word not in LEAVES:
                return bound.get(word, "")
            elif depth > 0 and word in self.forms and chance.random() < 0.5:
                chosen = chance.choice(self.forms[word])
            else:
                chosen = chance.choice(LEAVES[word] + known.get(word, []))
            self.words.add(word)
            margin = re.match(" *", before.rpartition("\n")[2])[0]
            return indent(self.expanded(chosen, depth - 1, known), margin).lstrip()

        return WORD.sub(filled, form)


def random_body(seed, grammar):
    chance = Random(seed)
    expander = _Expander(chance, grammar.forms)
    word, form = grammar.focused[seed % len(grammar.focused)]
    forms = [AS_LINE[word], *["LINE"] * chance.choice([0, 0, 1, 2])]
    depth = chance.choice([1, 2, 2, 3, 4])
    if seed < len(grammar.focused):  # in its first turn, no other form can get a form refused
        forms, depth = forms[:1], 0
    chance.shuffle(forms)
    lines = expander.expanded("\n".join(forms), depth, focus=form)
    starts = _starts(lines)
    lines = "\n".join([*starts, lines, *map(LOCALS.get, starts)])
    methods = f"@action\ndef act(self, n: Node, p: Node) -> None:\n{indent(lines, '    ')}\n"
    if "self.helper" in lines:
        inner = expander.expanded("PURE\nif TEST: return TERM\nreturn t", 2)
        inner = indent("\n".join([*_starts(inner), inner]), "    ")
        methods += f"def helper(self, n: Node, p: Node) -> Term:\n{inner}\n"
    if "self.own" in lines:
        methods += "@override\ndef own(self, n: Node) -> Term: return self.x[n]\n"
    converts_list = re.search(r"= \(|list\(|tuple\(|\[\w+ for", lines) and _DECLARED.search(lines)
    differs = converts_list or expander.words & ONLY_IN_IONIAN
    return Body(methods, _spec(chance, methods), is_plain_python=not differs)


def _starts(lines):
    return [start for start in LOCALS if re.search(rf"(?<![.\w]){start[0]}\b", lines)]


def _spec(chance, methods):
    members = [each for each in MEMBERS if _uses(methods, re.search(r"def (\w+)", each)[1])]
    used = "\n".join([methods, *members, "self.t"])
    variables = [each for each in VARIABLES if _uses(used, each.partition(":")[0])]
    item = Types(chance).draw(2, lambda t: may_be_part(t) and not isinstance(t, MapType))
    names = Names(chance, {}, [])
    has_items = any("Item" in each for each in variables)
    some = value(item, names) if has_items else ""
    first = [f"self.{v.partition(':')[0]} = {VARIABLES[v]}" for v in variables if VARIABLES[v]]
    parameters = "".join(f", {name}: {type_}" for name, type_ in names.parameters)
    init = f"def init(self{parameters}) -> None:\n" + indent("\n".join(first), "    ")
    own = "\n".join([*variables, init]).replace("Item", str(item)).replace("SOME", some)
    above, below = (chance.choice(HIDING) if chance.random() < 0.15 else "" for _ in range(2))
    base = "\n".join([chance.choice(["pass", "Limit = 2"]), *members])
    parts = [
        *definitions([item] if has_items else []),
        MODULE,
        STAMP if re.search("Stamp|Zero", own + methods) else "",
        *names.helpers,
        above,
        f"class Base:\n{indent(base, '    ')}",
        f"class P(Base, Protocol):\n{indent(own, '    ')}\n{indent(methods, '    ')}",
        below,
    ]
    return "\n".join(parts) + "\n"


def _uses(text, member):
    return re.search(rf"(self|super\(\))\.{member}\b", text) is not None
