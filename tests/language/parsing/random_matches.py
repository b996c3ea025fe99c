"""Random `match` statements, and a spec around them whose initial states vary in all they read.

For more seeds: python -m tests.language.parsing.random_matches 0 100
"""

import random
import sys
import tempfile
from collections import Counter
from pathlib import Path
from textwrap import indent
from types import FunctionType

from ionian import SpecError
from ionian.language.rewriting.conversions import written_code
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.model_check.as_written.comparison import Comparison
from ionian.model_check.as_written.program import Program
from tests.language.parsing.idiom_specs import variables
from tests.model_check.bounded.agreement import agree_folded
from tests.spec_files import load

SPEC = """
import copy, enum, typing
from typing import assert_never
from ionian import *
class Node(Sort): pass
class Term(Ordered): pass
class Index(Position): pass
class Kind(enum.Enum):
    ASK = 1
    TELL = 2

type Maybe[T] = T | None
type Pair[A, B = A] = tuple[A, B]

@record
class Vote:
    term: Term
    kind: Kind

@record
class Promise:
    vote: Maybe[Vote]
    pair: Pair[Term]

class P(Protocol):
    default_scope = Scope(node=1, term=3, index=2)
    t: Term
    u: Term
    flag: bool
    kind: Kind
    maybe: Maybe[Term]
    vote: Maybe[Vote]
    held: Maybe[Pair[Term]]
    promises: dict[Node, Promise]
    votes: set[Vote]
    log: Seq[Index, Vote]

    def init(self, t: Term, flag: bool, kind: Kind) -> None:
        self.t, self.u, self.flag, self.kind = t, 1, flag, kind
        self.maybe = t if flag else None
        self.vote = Vote(t, kind) if t > 0 or flag else None
        self.held = (t, 1) if kind is Kind.ASK else None
        self.promises = {k: Promise(Vote(t, kind) if t < 2 else None, (1, t)) for k in Node}
        self.votes = {Vote(t, kind), Vote(t, Kind.ASK)} if flag else set()
        self.log = [Vote(t, kind)]

    def latest(self) -> Maybe[Vote]:
        return self.vote if self.flag else Vote(self.u, self.kind)

    @invariant
    def drawn(self) -> bool: return self.t >= 0
"""
SUBJECTS = {
    "self.t": "term",
    "t": "term",
    "self.flag": "bool",
    "self.kind": "kind",
    "self.maybe": "term?",
    "self.vote": "vote?",
    "self.latest()": "vote?",
    "self.held": "pair?",
    "self.promises[n]": "promise",
    "copy.replace(self.promises[n], vote=self.vote)": "promise",
    "self.log[-1]": "vote",
    "self.promises[n].vote.term": "term",  # may be undefined
}
FIELDS = {
    "vote": {"term": "term", "kind": "kind"},
    "promise": {"vote": "vote?", "pair": "pair"},
}
VALUES = {"term": ["0", "1", "2", "Term()"], "bool": ["True", "False"]}
VALUES["kind"] = ["Kind.ASK", "Kind.TELL"]


class Writer:
    """Writes one statement. It captures only terms, under names that may be in use."""

    def __init__(self, chance):
        self.chance = chance
        self.free = []

    def pattern(self, kind, may_capture):
        chance = self.chance
        if isinstance(kind, tuple):
            return self.sequence(kind, may_capture)
        if chance.random() < 0.15:
            return "_"
        if kind.endswith("?") and chance.random() < 0.3:
            return "None"
        if kind == "term" and may_capture and self.free and chance.random() < 0.6:
            return chance.choice(["{}", "{}", "(1 | 2) as {}"]).format(self.free.pop())
        kind = kind.removesuffix("?")
        if kind in VALUES:
            return " | ".join(chance.sample(VALUES[kind], chance.choice([1, 1, 2])))
        if kind != "pair":
            return self.instance(kind, may_capture)
        if may_capture and self.free and chance.random() < 0.3:
            return "(0, {0}) | ({0}, 1)".format(self.free.pop())
        return self.sequence(("term", "term"), may_capture)

    def sequence(self, kinds, may_capture):
        starred = self.chance.randrange(4 * len(kinds))
        parts = [
            "*_" if i == starred else self.pattern(k, may_capture) for i, k in enumerate(kinds)
        ]
        return f"({', '.join(parts)})"

    def instance(self, kind, may_capture):
        fields = list(FIELDS[kind].items())
        split = self.chance.randint(0, 2)
        parts = [self.pattern(of, may_capture) for _, of in fields[:split]]
        for name, of in self.chance.sample(fields[split:], self.chance.randint(0, 2 - split)):
            parts.append(f"{name}={self.pattern(of, may_capture)}")
        return f"{kind.title()}({', '.join(parts)})"

    def case(self, kind, number):
        chance = self.chance
        names = chance.sample(["a", "b", "c", "t"], 3)
        self.free = list(names)
        pattern = self.pattern(kind, may_capture=True)
        known = [*names[len(self.free) :], "self.t"]
        one, other = chance.choice(known), chance.choice(known)
        guards = [
            f"{one} > self.u",
            f"{one} == {other}",
            f"any(v.term > {one} for v in self.votes)",
        ]
        is_irrefutable = pattern in ("_", *names)
        guard = f" if {chance.choice(guards)}" if is_irrefutable or chance.random() < 0.4 else ""
        lines = [f"self.t = {number}", f"self.u = {other}", "self.vote = None", f"t = {one}"]
        body = chance.sample(lines, 2) + chance.choice([[], [], [], ["return"]])
        return f"case {pattern}{guard}:\n" + indent("\n".join(body), "    ")

    def statement(self):
        chance = self.chance
        subjects = chance.sample(list(SUBJECTS), chance.choice([1, 1, 2]))
        kinds = tuple(SUBJECTS[subject] for subject in subjects)
        cases = [
            self.case(kinds if kinds[1:] else kinds[0], i) for i in range(chance.randint(1, 3))
        ]
        cases += chance.choice([[], ["case _: self.flag = True"], ["case _: assert_never(t)"]])
        below = chance.choice(["", "self.maybe = t"])
        body = indent("\n".join(cases), "    ")
        return f"t = self.u\nmatch {', '.join(subjects)}:\n{body}\n{below}"


def spec_with(body, members=""):
    action = f"@action\ndef act(self, n: Node) -> None:\n{indent(body, '    ')}"
    return f"{SPEC}{indent(members, '    ')}\n{indent(action, '    ')}\n"


def as_written(module, state, step):
    """The variables after the text of the action, and that of its helpers, has run."""
    methods = {
        name: FunctionType(written_code(member), vars(module))
        for name, member in vars(module.P).items()
        if isinstance(member, FunctionType) and not name.startswith("__")
    }
    frame = type("Plain", (), methods)()
    vars(frame).update(variables(state))
    frame.act(**dict(step.arguments))
    return vars(frame)


def compare(module, met):
    """AssertionError unless the interpreter, the IR and the text agree in each initial state."""
    protocol = module.P()
    cross_check = Comparison(protocol, Program(module.P))
    for state in protocol.initial_states():
        (step,) = protocol.choices(protocol.ir.actions[0], state)
        try:
            expected = as_written(module, state, step)
        except AssertionError, AttributeError:
            expected = None
        try:
            after = protocol.outcome(state, step)
        except UNDEFINED:
            assert expected is None, state
            met["undefined"] += 1
        else:
            assert variables(after) == expected, state
            cross_check.step(state, step, after)
            met["same" if after == state else "changed"] += 1
        agree_folded(protocol, state)


def compare_seed(seed, folder, met):
    body = Writer(random.Random(seed)).statement()
    try:
        compare(load(spec_with(body), folder), met)
    except Exception as error:
        if isinstance(error, SpecError) and "would keep the captured value" in str(error):
            met["refused"] += 1
            return
        error.add_note(f"seed {seed}:\n{body}")
        raise


if __name__ == "__main__":
    counts = Counter()
    with tempfile.TemporaryDirectory() as name:
        for number in range(*map(int, sys.argv[1:])):
            compare_seed(number, Path(name), counts)
    print(dict(counts))  # noqa: T201  # a command
