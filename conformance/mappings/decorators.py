"""The decorators of a mapping. They check nothing, so `check` works before the code exists."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum


class Kind(StrEnum):
    """The decorator of a function."""

    CARRIES = "carries"
    EXPLAINS = "explains"
    CLAUSE = "clause"


@dataclass(frozen=True)
class Marked:
    """A function with the arguments of its decorator. Without a function, it is that decorator."""

    kind: Kind
    function: Callable[..., None] | None
    variable: str = ""
    uses: Sequence[str] = ()
    rule: str = ""
    before: bool = False

    def __call__(self, function: Callable[..., None]) -> Marked:
        """Mark a function."""
        return replace(self, function=function)


def carries(
    function: Callable[..., None] | None = None, /, *, uses: Sequence[str] = (), rule: str = ""
) -> Marked:
    """Mark `f(m, spec)`, which asserts the records of the spec that a message carries.

    The sender takes the function's steps, and must then meet its assertions. The receiver may rely
    on them, and on the spec's lemmas in `uses`. A report names the spec's `rule` if one fails.
    """
    return Marked(Kind.CARRIES, function, uses=uses, rule=rule)


def explains(variable: str | Callable[..., None] = "", /, *, before: bool = False) -> Marked:
    """Mark `f(node, spec)` or `f(node, m, spec)`, which takes a step of the spec.

    With the name of a variable, the step is taken when the node's field of that name differs from
    it. Without one, it is taken when the node has received the message `m`. It comes after the
    shipped step that handles the event, or with `before`, ahead of that.
    """
    if isinstance(variable, str):
        return Marked(Kind.EXPLAINS, None, variable, before=before)
    return Marked(Kind.EXPLAINS, variable, before=before)


def clause(function: Callable[..., None] | None = None, /, *, uses: Sequence[str] = ()) -> Marked:
    """Mark `f(node, spec)`, whose assertions hold between any two calls of a node.

    The proof of each call shows them again. It may rely on the spec's lemmas in `uses`.
    """
    return Marked(Kind.CLAUSE, function, uses=uses)
