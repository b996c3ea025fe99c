"""Reads fields that a refactor has moved, through the view of the code's proof.

Only optional checks and reports use this. A mapping reads public names, so the tests still work
while a view is broken. The import is late, because it needs Z3 and is rarely needed.
"""

from collections.abc import Callable
from functools import cache, partial
from importlib import import_module
from typing import Any


@cache
def _reader(core: str) -> Callable[[object, bool], Any]:
    try:
        view = getattr(import_module(f"ionian.proofs.code.{core}.abstract"), f"{core}_view")()
    except Exception:  # there is no proof, or a refactor has renamed a class that it imports
        return lambda node, _: node
    return partial(import_module("ionian.model_check.prove_code.views.plain").readable, view)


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
