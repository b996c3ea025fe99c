"""What earlier proofs have found out. A hint only suggests, so any hint may be false.

Hints name formulas by their fingerprints, and say nothing about the code that made them. So most
outlive an edit, and they can be shipped (`proving/hint_files.py`).

A false hint cannot hide a path or prove a claim, because only Z3's `unsat` about the path's own
facts does that. Nor can it hide a contradiction or make a block count as reached, because only
Z3's `sat` shows that a path is possible. It could leave an obligation open, so `proving/prover.py`
then tries again.
"""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass

from ionian.model_check.prove_code.paths.fingerprints import Fingerprint, fingerprint


@dataclass(frozen=True, slots=True)
class UnsatCore:
    """These facts have excluded this formula.

    A claim needs about ten of a path's hundreds of facts. If the path has them, Z3 is first asked
    about those alone (`solver.py`).
    """

    formula: Fingerprint
    facts: frozenset[Fingerprint]


@dataclass(frozen=True, slots=True)
class Fork:
    """This condition has had both values in this obligation.

    Both are then followed without a query (`forks.py`). At worst, one path is impossible.
    """

    obligation: Fingerprint
    condition: Fingerprint


@dataclass(frozen=True, slots=True)
class Example:
    """The inputs of a cross-check have had these values.

    Z3 is asked whether they satisfy the present path (`inputs.py`). CPython gets only Z3's
    solution, so it still replays that very path.
    """

    cross_check: Fingerprint
    values: frozenset[tuple[Fingerprint, int]]
    """Each input that was not 0 or False, with its value."""


type Hint = UnsatCore | Fork | Example


class Hints:
    """The hints that one process has for a proof."""

    def __init__(self, given: Iterable[Hint] = ()) -> None:
        self.used: set[Hint] = set()
        """What a later proof should get: the given hints that have applied, and the new ones."""
        self.forks: set[Fork] = set()
        self.examples: dict[Fingerprint, Example] = {}
        self._untried: dict[Fingerprint, list[UnsatCore]] = {}
        for hint in given:
            match hint:
                case UnsatCore():
                    self._untried.setdefault(hint.formula, []).append(hint)
                case Fork():
                    self.forks.add(hint)
                case Example():
                    self.examples.setdefault(hint.cross_check, hint)

    def subsets(self, facts: Collection[object], formula: object) -> Iterator[frozenset[object]]:
        """Subsets of the facts that may exclude a formula, all by their keys. Each comes once."""
        untried = self._untried.get(fingerprint(formula))
        if not untried:
            return
        present = set(map(fingerprint, facts))
        for core in [core for core in untried if core.facts <= present]:
            untried.remove(core)
            yield frozenset(key for key in facts if fingerprint(key) in core.facts)

    def note_core(self, facts: Iterable[object], formula: object) -> None:
        """Z3 has shown that the facts exclude a formula."""
        self.used.add(UnsatCore(fingerprint(formula), frozenset(map(fingerprint, facts))))
