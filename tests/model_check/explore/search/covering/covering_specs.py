"""Specs for the tests of covering, and a comparison of a search with all that CPython reaches."""

import random

import numpy as np

from ionian.model_check.explore.certify.checker.checking import Checker
from ionian.model_check.explore.certify.checker.claim import Claim
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.prepare.reduction.covering import covers
from ionian.model_check.explore.search import interpreter
from ionian.model_check.explore.search.covering import loops
from ionian.model_check.explore.search.covering.certificate import certificate_of_covering
from ionian.model_check.explore.search.covering.search import CoveringSearch
from tests.model_check import random_messengers

LETTERS = '''
from ionian.spec.language import *

class Node(Sort):
    """A node."""

class Round(Ordered):
    """A round."""

@record
class Letter:
    """A letter."""
    at: Round
    to: Node
    red: bool

class Letters(Protocol):
    """One letter is sent in each round. The sets of letters of a core are incomparable."""

    default_scope = Scope(node=2, round=3)

    now: Round
    """The round."""
    done: Map[Node, bool]
    """Who has read."""
    letters: Set[Letter]
    """All letters."""

    def init(self) -> None:
        """Nothing."""
        self.now = Round(0)
        self.done = Map({n: False for n in Node})
        self.letters = Set()

    @action
    def post(self, n: Node, red: bool) -> None:
        """Send one."""
        self.letters |= {Letter(self.now, n, red)}
        self.now = self.now + 1

    @action
    def read(self, n: Node) -> None:
        """Read."""
        require(GUARD)
        self.done[n] = True

    @invariant
    def fine(self) -> bool:
        """The property."""
        return INVARIANT
'''
RECEIPT = "any(m.to == n and m.red for m in self.letters)"
GUARDS = (
    "any(x.at >= self.clock[n] and x.sender != n for x in self.calls)",
    "any(x.to == n for x in self.replies if x.at == self.clock[n])",
    "Call(self.clock[n], n, False) in self.calls",
    "all(p == n or any(x.sender == p for x in self.replies) for p in Node)",
    "not any(x.sender == n for x in self.replies)",
    "all(x.at <= self.clock[n] for x in self.calls)",
)


def letters(guard=RECEIPT, invariant="self.now >= 0", more=""):
    return LETTERS.replace("GUARD", guard).replace("INVARIANT", invariant) + more


def messengers(seed):
    """A random protocol. Every other one has a guard that asks about a set of messages."""
    chance = random.Random(seed)
    parts = random_messengers.protocol(chance).split('"""Random."""')
    if seed % 2:
        parts[2] = f"\n        require({chance.choice(GUARDS)})" + parts[2]
    return '"""Random."""'.join(parts)


def kept_offsets(search):
    """The offsets of the states that are not retired."""
    offsets = np.concatenate([worker.table for worker in search.workers]) & np.uint64(loops.HALF)
    return offsets[offsets != 0].astype(np.int64)


def mismatch(protocol, reachable, **options):
    """Empty if the kept states are reachable, apart from dead messages, and cover all others."""
    search = CoveringSearch(protocol, Options(eager=True, cover=True, properties=(), **options))
    assert not search.run().stopped
    if search.options.certify:
        Checker(Claim(protocol, search.first, ()), certificate_of_covering(search)).run()
    kept = {search.state_of(search.kept.row(at)) for at in kept_offsets(search)}
    reduction = search.program.reduction
    reduced = set(map(reduction.forget, reachable))
    if not kept <= reduced:
        return "a kept state is not reachable"
    if options.get("symmetry"):
        kept |= {
            interpreter.permute(s, names)
            for names in interpreter.permutations(protocol)
            for s in kept
        }
    lost = (s for s in reduced - kept if not any(covers(reduction, other, s) for other in kept))
    return "a state is not covered" if next(lost, None) else ""
