"""Names in the TLA+ module: reserved words, used names, and new ones.

TLA+ has no shadowing: a bound variable must not repeat any name in its scope.
"""

import re
from collections.abc import Iterable

from ionian.model_check.tla.library import LIBRARY

_KEYWORDS = """ACTION ASSUME ASSUMPTION AXIOM BY CASE CHOOSE CONSTANT CONSTANTS COROLLARY DEF DEFINE
DEFS DOMAIN ELSE ENABLED
EXCEPT EXTENDS HAVE HIDE IF IN INSTANCE LAMBDA LEMMA LET LOCAL MODULE NEW OBVIOUS OMITTED ONLY OTHER
PICK PROOF PROPOSITION
PROVE QED RECURSIVE STATE SUBSET SUFFICES TAKE TEMPORAL THEN THEOREM UNCHANGED UNION USE VARIABLE
VARIABLES WITH WITNESS TRUE
FALSE BOOLEAN STRING"""

_STANDARD = """Nat Int Seq Len Head Tail Append SubSeq SelectSeq Cardinality IsFiniteSet
Permutations SortSeq Print PrintT Assert
JavaTime TLCGet TLCSet Any ToString TLCEval RandomElement"""

_OWN = """None Init Next Ended Spec Fairness FairSpec TypeOK vars Symmetry"""

FAIRNESS = ("WF_", "SF_")
"""No name may begin with these."""

KEYWORDS = frozenset(_KEYWORDS.split())
"""Not even a record's field may have these names."""

RESERVED = KEYWORDS | frozenset(f"{_STANDARD} {_OWN} {' '.join(LIBRARY)}".split())


def fresh(wanted: str, taken: Iterable[str]) -> str:
    """An unused name, as close to the wanted one as possible, in letters that TLA+ allows."""
    wanted = re.sub(r"\W", "_", wanted, flags=re.ASCII)
    base = (
        wanted
        if re.search("[A-Za-z]", wanted) and not wanted.startswith(FAIRNESS)
        else f"x{wanted}"
    )
    used = set(taken) | RESERVED
    if base not in used:
        return base
    stem = re.sub(r"_\d+$", "", base)
    return next(
        name for name in (f"{stem}_{i}" for i in range(1, len(used) + 2)) if name not in used
    )
