"""Random steps full of values beyond their sorts. All engines must take them as plain Python does.

python tests/model_check/all_engines/random_sums.py 0 1000
"""

import os
import random
import sys
import tempfile
from collections import Counter
from pathlib import Path
from unittest import mock

sys.path.extend(
    str(Path(__file__).parent / folder)
    for folder in ("..", "../bounded", "../explore/native", "../prove/encoding", "../../..")
)
import differential
from agreement import agree_folded
from random_agreement import false_claims, is_proved

from ionian.language.errors import HistoryOverflow, LeavesScope
from ionian.language.execution.states import OverflowedState
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.model_check.explore.common.contract import NotCompilable, Options
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.model_check.shared.running.evaluation import ill_typed
from ionian.spec.language import NotEnabled, SpecError, State
from tests.spec_files import load

SPEC = """
from ionian.spec.language import *

class Term(Ordered): pass
class Index(Position): pass

@record
class Note:
    term: Term
    is_new: bool

OPEN = [True, False, True, False]

class P(Protocol):
    default_scope = Scope(term=3, index=2)
    order = (Index, Term)
    x: Term
    maybe: Option[Term]
    flag: bool
    terms: Set[Term]
    notes: Set[Note]
    log: Seq[Index, Term]
    table: Map[Term, Term]
    seen: History[Term]
    trail: History[Seq[Index, Term]]

    def init(self, x: Term) -> None:
        self.x = x
        self.maybe = None
        self.flag = False
        self.terms = Set()
        self.notes = Set()
        self.log = Seq.empty(Index)
        self.table = Map({t: t for t in Term})
        self.seen = Term(0)
        self.trail = Seq.empty(Index)

    def following(self, t: Term) -> Term: return t + 1
    def is_ahead(self, t: Term) -> bool: return t > self.x
    def send(self, note: Note) -> None: self.notes |= {note}

    def observe(self, t: Term) -> None:
        if t > self.x:
            self.x = t

    @action_property
    def not_from_the_end(self, after: "P") -> bool:
        return any(self.x < t for t in Term) or after.flag == self.flag

    @action_property
    def drawn(self, after: "P") -> bool: return CONDITION

    @action
    def act(self, a: Term) -> None:
"""
LEAVES = {
    "T": "a; self.x; a + 1; self.x + 1",
    "B": "self.flag; a + 1 > self.x",
    "S": "self.terms",
    "Q": "self.log; self.log.append(a)",
    "N": "Note(a + 1, True); Note(self.x, False)",
    "I": "self.log.last; self.log.last + 1",
}
FORMS = {
    "T": "$T + 1; $T - 1; min($T, $T); max($T, $T); $T if $B else $T; self.following($T); "
    "self.table[$T]; $N.term; $Q[$I]; max(t + 1 for t in Term if t <= a); min(t + 1 for t in $S)",
    "B": "$T < $T; $T <= $T; $T == $T; $T != $T; $T >= $T; $T > $T; $T in $S; $T in Term; "
    "$N in self.notes; $S <= $S; $Q == $Q; $I <= $I; self.maybe == $T; $B and $B; $B or $B; "
    "self.is_ahead($T); any(t + 1 == $T for t in Term); all(t <= a for t in $S); $T in ($T, $T)",
    "S": "Set({$T}); $S | $S; $S - $S; $S & $S; Set({t + 1 for t in $S})",
    "Q": "$Q.append($T); $Q if $B else $Q",
    "N": "Note($T, $B)",
    "I": "$Q.last; $I + 1",
}
COUNTING = {
    "T": "$T + 2; $T + $T; $T - $T; Term(0) + len($Q); next_in_ring($T); Term(0) + $T % 3",
    "B": "$T == 3; $T > 2; len($S) > 1; int($T) < len(Term); OPEN[$T]; self.maybe != $T; "
    "is_quorum($S, Term); is_majority($S, $S); any($T in q for q in quorums(Term))",
    "Q": "$Q.tail; $Q + $Q; $Q.part($I, $I)",
}
STATEMENTS = (
    "require($B); require($B); self.flag = $B; self.x = $T; self.x = $T; self.x += 1; "
    "self.maybe = $T; self.terms |= {$T}; self.terms -= {$T}; self.terms = $S; self.send($N); "
    "self.notes -= {$N}; self.log = $Q; self.log = $Q; self.table[$T] = $T; self.table[$T] += 1; "
    "self.observe($T); self.seen = $T; self.trail = self.trail.append($T); "
    "self.table = Map({k: max(k, $T) for k in Term}); for k in Term: self.table[k] = a + 1"
)


class Writer:
    """In a form, `$T` represents any term, `$B` for a condition, and so on."""

    def __init__(self, chance, counts):
        self.chance, self.counts, self.named = chance, counts, 0

    def filled(self, form, depth, names):
        first, *rest = form.split("$")
        return first + "".join(f"({self.value(p[0], depth, names)}){p[1:]}" for p in rest)

    def value(self, kind, depth, names):
        if not depth or self.chance.random() < 0.3:
            local = [name for name in names if name[0] == kind.lower()]
            return self.chance.choice([*LEAVES[kind].split("; "), *local * 3])
        forms = FORMS[kind].split("; ")
        forms += COUNTING[kind].split("; ") if self.counts and kind in COUNTING else []
        return self.filled(self.chance.choice(forms), depth - 1, names)

    def block(self, length, names=(), indent=" " * 8):
        for _ in range(length):
            roll, depth = self.chance.random(), self.chance.choice([1, 1, 2])
            if roll < 0.2:
                kind, self.named = self.chance.choice("TTTSQN"), self.named + 1
                yield f"{indent}{kind.lower()}{self.named} = {self.value(kind, depth, names)}"
                names = (*names, f"{kind.lower()}{self.named}")
            elif roll < 0.35:
                yield f"{indent}if {self.value('B', depth, names)}:"
                yield from self.block(1, names, indent + " " * 4)
            else:
                yield indent + self.filled(self.chance.choice(STATEMENTS.split("; ")), depth, names)

    def text(self):
        condition = f"any({self.value('B', 1, ())} for a in Term if a == after.x)"
        lines = [*self.block(self.chance.randint(1, 4)), "        self.flag = not self.flag"]
        return SPEC.replace("CONDITION", condition) + "\n".join(lines) + "\n"


def as_plain_python(protocol, state, step):
    """The classes of outcome that a step may have. Only the state at its end counts."""
    frame = protocol.frame(state, frozenset({"table"}))
    try:
        frame.act(step.arguments[0][1])
    except NotEnabled:
        return NotEnabled, LeavesScope
    except UNDEFINED:
        return SpecError, LeavesScope
    large = set(ill_typed(protocol, protocol.state_of(**vars(frame))))
    return (LeavesScope if large - {"seen", "trail"} else OverflowedState if large else State,)


def compare_interpreter(protocol, state, met):
    for step in protocol.choices(protocol.ir.actions[0], state):
        expected = as_plain_python(protocol, state, step)
        try:
            found = type(protocol.outcome(state, step))
        except (*UNDEFINED, HistoryOverflow):
            found = SpecError
        assert found in expected, f"{step} in\n{state}"
        met[found.__name__] += 1


def compare_native(protocol, states, met):
    with mock.patch.dict(os.environ, IONIAN_PROGRAM="python"):
        for state in states:
            options = Options(start=(state,), max_depth=1, properties=("drawn",), audit=False)
            try:
                differential.compare(protocol, options)
            except NotCompilable:
                return
    met["native"] += 1


def compare_prover(protocol, chance, met):
    try:
        check_provable(type(protocol))
        prover = Prover(type(protocol), frozenset(), Limits())
        for claims in false_claims(protocol, chance):
            assert claims & set(prover.encoding.obligations), f"no obligation for {claims}"
            assert not all(is_proved(prover, each) for each in claims), f"Z3 proves {claims}"
    except SpecError:
        return
    met["prover"] += 1


def compare(seed, folder, met):
    """AssertionError if an engine differs. `met` counts outcomes, and the engines that ran."""
    chance = random.Random(seed)
    text = Writer(chance, counts=seed % 2).text()
    protocol = load(text, folder).P()
    states = [differential.random_state(protocol, chance) for _ in range(6)]
    try:
        for state in states:
            compare_interpreter(protocol, state, met)
            agree_folded(protocol, state)
        compare_native(protocol, states[:2], met)
        if seed % 4 == 0:
            compare_prover(protocol, chance, met)
    except Exception as error:
        error.add_note(f"seed {seed}:\n{text[text.index('    def drawn') :]}")
        raise


if __name__ == "__main__":
    counts = Counter()
    with tempfile.TemporaryDirectory() as name:
        for number in range(*map(int, sys.argv[1:])):
            compare(number, Path(name), counts)
    print(dict(counts))  # noqa: T201  # a command
