"""The decorators that say what a method of a protocol is."""

from collections.abc import Callable
from types import FunctionType
from typing import TYPE_CHECKING, Any, cast, overload

from ionian.language.introspection.marks import Mark

if TYPE_CHECKING:
    from ionian.language.protocol import Protocol


@overload
def action[F: Callable[..., Any]](method: F, /) -> F: ...


@overload
def action[F: Callable[..., Any]](caption: str, /) -> Callable[[F], F]: ...


def action[F: Callable[..., Any]](method: F | str, /) -> F | Callable[[F], F]:
    """An atomic step; its parameters are the nondeterministic choice, `require` its guard.

    `@action("{n} times out")` gives it a caption for counterexamples (`captions.py`).
    """
    is_method = callable(method) or hasattr(method, "__get__")
    return cast(F, Mark("action")(method)) if is_method else Mark("action", method)


@overload
def inline[F: Callable[..., Any]](method: F, /) -> F: ...


@overload
def inline[F: Callable[..., Any]](*, uses: tuple[str, ...]) -> Callable[[F], F]: ...


def inline[F: Callable[..., Any]](
    method: F | None = None, /, *, uses: tuple[str, ...] = ()
) -> F | Callable[[F], F]:
    """Mark a helper that is a part of the actions that call it.

    The parser reads its body in place of each call, so moving lines into such a helper changes
    nothing for any engine. A subclass extends it as it extends an action: a proof may add history,
    and only a variant may change what it does or returns. For a new action that calls the helper,
    the prover also tries the lemmas in `uses`.
    """
    return Mark("inline", uses=uses) if method is None else Mark("inline")(method)


def column[F: Callable[..., Any]](method: F) -> F:
    """Mark a plain Python method that summarizes one node's state in a few characters.

    A counterexample has a column for each node, and shows this string in its cells. A second
    method, for another sort such as `Ballot`, adds a column for the leader of each ballot. A step
    whose first argument is a ballot happens there, unless it changes a node. A node's message with
    a ballot gets an arrow to that column.

    A variable that the method names is not shown separately. An inherited column is left out if it
    fails, or if another member takes its name.
    """
    return Mark("column")(method)


def invariant[F: Callable[..., Any]](method: F) -> F:
    """A state predicate that must hold in every reachable state."""
    return Mark("invariant")(method)


def action_property[F: Callable[..., Any]](method: F) -> F:
    """A predicate of a state and the one after it that must hold for every step."""
    return Mark("action_property")(method)


def witness[F: Callable[..., Any]](method: F) -> F:
    """Mark a predicate that must be true in some state, or for some step.

    It guards against a vacuous verdict.
    """
    return Mark("witness")(method)


def constraint[F: Callable[..., Any]](method: F) -> F:
    """A state predicate that bounds a search when named: states that fail it are not expanded."""
    return Mark("constraint")(method)


def may_end[F: Callable[..., Any]](method: F) -> F:
    """A state predicate that says where the protocol may end.

    Any other state without a possible step is a deadlock.
    """
    return Mark("may_end")(method)


def infinitely_often[F: Callable[..., Any]](method: F) -> F:
    """A state predicate that every fair behaviour makes true infinitely often."""
    return Mark("infinitely_often")(method)


def eventually_always[F: Callable[..., Any]](method: F) -> F:
    """A state predicate that eventually stays true, in every fair behaviour."""
    return Mark("eventually_always")(method)


def eventually[F: Callable[..., Any]](method: F) -> F:
    """A state predicate that every fair behaviour eventually makes true."""
    return Mark("eventually")(method)


def leads_to[F: Callable[..., Any]](method: F) -> F:
    """A pair of state predicates: `return self.waits[n], self.served[n]`.

    Whenever the first is true, the second is true then or later.

    Like every temporal property, the method may have parameters. The property must then hold for
    each choice of them.
    """
    return Mark("leads_to")(method)


@overload
def lemma[F: Callable[..., Any]](topic: F, /) -> F: ...


@overload
def lemma[F: Callable[..., Any]](
    topic: str = "", *, uses: tuple[str, ...] = ()
) -> Callable[[F], F]: ...


def lemma[F: Callable[..., Any]](
    topic: F | str = "", *, uses: tuple[str, ...] = ()
) -> F | Callable[[F], F]:
    """An invariant that a proof relies on. `@lemma("votes")` lists it under that topic.

    The prover tries the lemmas in `uses` first.
    """
    is_method = callable(topic) or hasattr(topic, "__get__")
    return cast(F, Mark("lemma", "")(topic)) if is_method else Mark("lemma", topic, uses)


def refines[F: Callable[..., Any]](abstract: "type[Protocol]") -> Callable[[F], F]:  # noqa: UP037  # users' tools evaluate it
    """A refinement mapping: the state of the abstract protocol as a function of this one's."""
    return _with_argument("refines", abstract)


def _with_argument[F: Callable[..., Any]](kind: str, argument: object) -> Callable[[F], F]:
    """A decorator that takes one argument.

    If the spec omits the argument, Python passes the method instead, and the parser reports that.
    """
    return Mark(kind)(argument) if isinstance(argument, FunctionType) else Mark(kind, argument)
