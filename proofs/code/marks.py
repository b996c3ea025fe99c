"""The decorators with which a `view.py` marks its functions. They do nothing.

A view translates between the real node's fields and the abstract ones of the proof, so that a
refactor needs no edit of the invariant. `README.md` has examples. The proof parses that file and
never imports it, so these definitions exist only for linters, type checkers and editors.
"""

from collections.abc import Callable


def reads[F](field: str) -> Callable[[F], F]:
    """The function computes an abstract field, or a private value, from the real object."""
    return lambda function: function


def builds[F](field: str) -> Callable[[F], F]:
    """The function computes a real field from the abstract object."""
    return lambda function: function


def caches[F](field: str) -> Callable[[F], F]:
    """Like `builds`, but the real field may also be None at any time."""
    return lambda function: function
