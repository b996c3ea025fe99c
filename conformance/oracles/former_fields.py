"""Reads fields that a refactor has moved, through the view of the code's proof.

Only optional checks and reports use this. A mapping reads public names, so the tests still work
while a view is broken.
"""

from collections.abc import Callable
from functools import cache
from typing import Any

from ionian.conformance.oracles.from_the_proof import proof_readers


@cache
def _reader(core: str) -> Callable[[object, bool], Any]:
    return proof_readers().view_of(core)


def abstract(node: object, trusts_guesses: bool = True) -> Any:
    """A node, or a part of one, under the names of the proof. Without a view, it is unchanged."""
    package, _, module = type(node).__module__.partition("impl.")
    return _reader(module.partition(".")[0])(node, trusts_guesses) if package == "ionian." else node


def read[T](node: Any, fields: Callable[[Any], T], trusts_guesses: bool = True) -> T:
    """A function of a node, or else of its abstract node. Raises AttributeError.

    A check that can fail a run does not trust a guessed rename, which may have another meaning.
    """
    try:
        return fields(node)
    except AttributeError:
        return fields(abstract(node, trusts_guesses))
