"""The last index that passes a test, as a term. Unlike a search, it does not fork.

Such an index always exists, so its definition is true on every path and on every branch of a join.
The name of its variable says what it represents. So paths share it, and what Z3 has learnt of it.

Raft needs this for "the last configuration entry in the log". The result is a variable with two
facts: it passes the test or is the lower bound, and no later index in the range passes.
"""

from collections.abc import Callable

from ionian.model_check.prove_code.paths.fingerprints import fingerprint, fingerprint_of_words
from ionian.model_check.prove_code.paths.universals import Definition, Universal
from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import (
    INDEX,
    all_of,
    any_of,
    at,
    implies,
    key_of,
    not_,
)

_definitions: dict[object, Definition] = {}


def last_where(low: int, high: int, test: Callable[[int], bool]) -> int:
    """The last index after `low` and up to `high` that passes a test. Without one, it is `low`."""
    if not now.is_symbolic:
        steps_back = now.run.first(0, high - low - 1, lambda i: test(high - i))
        return low if steps_back is None else high - steps_back
    if any(getattr(end, "has_index", False) for end in (low, high)):
        raise Undecided("a search for each item of a list of any length is not modelled")
    path = now.path
    passes, shifts = path.at_any_index(test)
    if passes is False or (high <= low) is True:
        return low
    key = key_of(low), key_of(high), key_of(passes)
    if key not in _definitions:
        # The number makes the name unique. Hints know it by the rest.
        meaning = fingerprint_of_words(*map(fingerprint, key))
        last = terms.variable(terms.Int, f"<last {meaning} no. {len(_definitions)}>")
        is_a_match = any_of(last == low, all_of(low < last, last <= high, at(passes, last)))
        no_later = implies(all_of(last < INDEX, high >= INDEX), not_(passes))
        fact = all_of(is_a_match, at(no_later, high))
        _definitions[key] = Definition(last, fact, Universal(no_later, shifts, low, high))
    definition = path.definitions[key] = _definitions[key]
    return definition.index
