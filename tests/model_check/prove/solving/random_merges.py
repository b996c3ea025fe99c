"""Random actions that call several inherited ones, with guards, branches and local names.

A proof in parts claims that a step preserves a lemma, if the lemmas of its support hold before.
CPython tests that claim in all states of a small scope, and Z3 tests it on the whole step.
"""

import itertools
import random
from collections import Counter
from textwrap import indent

import z3

from ionian import Scope
from ionian.language.values import elements
from ionian.model_check.prove.proof_obligations.cuts import END
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.spec.language import State
from tests.model_check.bounded.agreement import of_interpreter

BASE = """
from ionian import *

class Term(Ordered): pass

class Base(Protocol):
    default_scope = Scope(term=2)
    a: bool
    b: bool
    x: Term
    y: Term

    def init(self) -> None:
        self.a = False
        self.b = False
        self.x = 0
        self.y = 0
"""
ATOMS = ("self.a", "self.b", "self.x <= self.y", "self.x == 0", "self.y == 0")
CHANGES = (
    *("self.a = TEST", "self.b = TEST", "self.a = False", "self.b = True", "self.x += 1"),
    *("self.x = self.y", "self.y = self.x", "self.y = max(self.y, t)", "self.x = 0"),
    *("if TEST: self.x = t", "require(TEST)"),
)
LEMMAS = ("self.x <= self.y", "self.a == self.b", "TEST", "TEST or TEST")
"""The first two relate a variable to the one that gets its earlier value."""
MERGES = (
    "CALL\nCALL",
    "CALL\nCALL\nCALL",
    "require(TEST)\nCALL\nCALL",
    "CALL\nrequire(TEST)\nCALL",
    "CALL\nif TEST:\n    CALL\nCALL",
    "if TEST:\n    CALL\n    CALL\nelse:\n    CALL",
    "CALL\nif TEST:\n    return\nCHANGE\nCALL",
    "was = TEST\nCALL\nif was:\n    CALL",
    "was = self.a\nCALL\nCALL\nself.b = was",
    "old = self.x\nCALL\nCALL\nself.y = old",
    "old = self.y\nCALL\nsuper().first(old)",
    "self.part(t)\nself.part(t)",
)


def method(decorator: str, head: str, body: str) -> str:
    mark = f"    @{decorator}\n" if decorator else ""
    return f"\n{mark}    def {head}:\n{indent(body, ' ' * 8)}\n"


def action(name: str, body: str) -> str:
    return method("action", f"{name}(self, t: Term) -> None", body)


def invariant(name: str, claim: str) -> str:
    return method("invariant", f"{name}(self) -> bool", f"return {claim}")


VARIANT = "\nclass Merged(Base, variant=True):\n"


def drawn(form: str, chance: random.Random) -> str:
    """A form with a random text for each word in capitals."""
    choices = {
        "CHANGE": CHANGES,
        "CALL": ("super().first(t)", "super().second(t)"),
        "TEST": (*ATOMS, *(f"not {atom}" for atom in ATOMS)),
    }
    for word, texts in choices.items():
        while word in form:
            form = form.replace(word, chance.choice(texts), 1)
    return form


def random_spec(seed: int) -> str:
    calls = (action(name, "CHANGE\nCHANGE") for name in ("first", "second"))
    lemmas = (invariant(f"lemma_{number}", claim) for number, claim in enumerate(LEMMAS))
    helper = method("", "part(self, t: Term) -> None", "CALL")
    merged = action("merged", MERGES[seed % len(MERGES)])
    return drawn("".join((BASE, *calls, *lemmas, VARIANT, helper, merged)), random.Random(seed))


def compare(spec, met: Counter[str]) -> None:
    """AssertionError if a proof in parts claims what is false."""
    protocol, prover = spec(Scope(term=2)), Prover(spec, frozenset(), Limits(0.5))
    lemmas = {each.name: each for each in spec.ir.of_kind("invariant")}
    terms = elements(spec.ir.variable("x").type.cls, 3)
    steps = []
    for a, b, x, y in itertools.product((False, True), (False, True), terms, terms):
        state = spec.state_of(a=a, b=b, x=x, y=y)
        for step in protocol.choices(spec.ir.action("merged"), state):
            if isinstance(after := of_interpreter(protocol, state, step), State):
                steps.append((state, after))
    for name, lemma in lemmas.items():
        obligation = Obligation("merged", name)
        proof = prover.parts.prove(obligation, None, is_fresh=True)
        if proof is None:
            met["open"] += 1
            continue
        at_cuts = {each.claim.lemma for each in proof.claims if each.claim.point != END}
        met["with other lemmas" if at_cuts & lemmas.keys() - {name} else "alone"] += 1
        for state, after in steps:
            if all(protocol.holds(lemmas[each], state) for each in proof.support):
                assert protocol.holds(lemma, after), f"CPython refutes {name} from {state}"
        for query in prover.encoding.queries(obligation):
            assert prover.check(query, proof.support, 1.0) == z3.unsat, f"Z3 refutes {name}"
