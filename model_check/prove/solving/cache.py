"""Remembers discharged obligations, so that a proof repeats only those whose formulas have changed.

An entry says that Z3 has refuted some queries with the help of some axioms and lemmas. It is reused
only by the same version of Z3, for the same queries, if each of these axioms and lemmas may still
be assumed and is the same formula. Further axioms or lemmas cannot make a query satisfiable, so
they repeat nothing.

Formulas are compared as SMT-LIB text with all declarations. A name alone is never trusted: a lemma
may have been edited, and an enumeration may have gained a member.

The cache also keeps whether the conditions of a path contradict each other.
"""

import hashlib
import os
from collections.abc import Callable, Collection, Iterable, Sequence
from enum import Enum, auto

import msgspec
import z3

from ionian.model_check.prove.proof_obligations.obligations import (
    Obligation,
    Query,
    are_contradictory,
)
from ionian.platforms import cache

_FOLDER = "obligations"
_MAX_BYTES = 128_000_000
_VERSIONS = 4
"""The refutations that are kept of the same queries, so that undoing an edit needs no solver."""


class _Refutation(msgspec.Struct, frozen=True):
    """What Z3 was given beside the queries of an obligation."""

    axioms: frozenset[str]
    """Their digests."""
    lemmas: dict[str, str]
    """The digest for each name in `support`."""
    support: tuple[tuple[str, ...], ...]


class Caching(Enum):
    """How a proof uses the cache."""

    OFF = auto()
    REUSE = auto()
    RENEW = auto()
    """Prove each obligation again, and keep the answers."""

    @classmethod
    def for_user(cls, *, fresh: bool) -> Caching:
        """The choice of a command. Tests turn it off, so that no mutant leaves a wrong entry."""
        if os.environ.get("IONIAN_OBLIGATION_CACHE") == "off":
            return cls.OFF
        return cls.RENEW if fresh else cls.REUSE


def trim() -> None:
    """Delete the entries that were used longest ago, if there are too many."""
    cache.trim(_FOLDER, _MAX_BYTES)


class ObligationCache:
    """The cache, as one prover sees it. Damaged or unwritable files are ignored.

    Args:
        known: The formula that a name in a support denotes.
        seed: The solver's seed. Whoever changes it wants to see the solver work again.
    """

    def __init__(self, known: Callable[[str], z3.BoolRef], seed: int) -> None:
        self._known, self._seed = known, seed
        self._printer = z3.Tactic("skip").solver()  # it keeps formulas as they are
        # Z3 reuses the id of a formula that nothing refers to, so the formula is kept, too.
        self._digests: dict[int, tuple[z3.BoolRef, str]] = {}

    def key_of(self, obligation: Obligation, queries: Sequence[Query]) -> str:
        """What identifies the queries of an obligation."""
        formulas = [(q.is_arithmetic, *map(self._digest, (*q.facts, q.goal))) for q in queries]
        # The support of a part must be minimal, and that of the whole need not be.
        is_whole = obligation.about is None
        return repr((z3.get_full_version(), self._seed, obligation, is_whole, formulas))

    def find(
        self, key: str, axioms: Iterable[z3.BoolRef], usable: Collection[str]
    ) -> tuple[tuple[str, ...], ...] | None:
        """The support of each query, if they were refuted with these axioms and lemmas."""
        present = set(map(self._digest, axioms))
        for kept in self._read(key):
            names = {name for support in kept.support for name in support}
            may_assume = kept.axioms <= present and names.issubset(usable)
            if may_assume and kept.lemmas == self._lemmas(names):
                cache.touch(key, _FOLDER)
                return kept.support
        return None

    def keep(
        self, key: str, axioms: Iterable[z3.BoolRef], support: tuple[tuple[str, ...], ...]
    ) -> None:
        """Remember that each query is unsatisfiable with these axioms and its support."""
        lemmas = self._lemmas(name for names in support for name in names)
        new = _Refutation(frozenset(map(self._digest, axioms)), lemmas, support)
        older = [kept for kept in self._read(key) if kept != new]
        cache.write(key, msgspec.json.encode([new, *older][:_VERSIONS]), _FOLDER)

    def are_contradictory(self, formulas: Sequence[z3.BoolRef]) -> bool:
        """Z3's answer about the conditions of a path. Each process of a proof needs it."""
        key = repr((z3.get_full_version(), "path", *map(self._digest, formulas)))
        if kept := cache.read(key, _FOLDER):
            cache.touch(key, _FOLDER)
            return kept == b"true"
        answer = are_contradictory(formulas)
        cache.write(key, msgspec.json.encode(answer), _FOLDER)
        return answer

    def _read(self, key: str) -> list[_Refutation]:
        try:
            return msgspec.json.decode(cache.read(key, _FOLDER), type=list[_Refutation])
        except msgspec.DecodeError:
            return []

    def _lemmas(self, names: Iterable[str]) -> dict[str, str]:
        return {name: self._digest(self._known(name)) for name in names}

    def _digest(self, formula: z3.BoolRef) -> str:
        """Queries share their assumptions and the facts of paths, so each is printed only once."""
        number = formula.get_id()
        if number not in self._digests:
            self._digests[number] = formula, hashlib.sha256(self._text(formula)).hexdigest()[:32]
        return self._digests[number][1]

    def _text(self, formula: z3.BoolRef) -> bytes:
        printer = self._printer
        printer.reset()
        # The type checks of `add` would take longer than printing.
        z3.Z3_solver_assert(printer.ctx.ref(), printer.solver, formula.ast)
        return str(printer.sexpr()).encode()
