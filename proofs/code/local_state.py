"""Lets a clause read only those parts of the spec that no other node's step can make false.

A clause is claimed after its own node's calls alone. "Each proposal is short" holds at the start,
and no acceptor proposes. As an acceptor's clause, it would be proved although it is false.

So a clause gets a `LocalState` in place of the spec's state. It can read its own node's variables,
and say that a set has a message, which assumes that no other node removes it. A proposer may also
speak of all proposals in its own ballots. Apart from a few names in `_LASTING`, any other read
leaves the proof open.
"""

import copy
from collections.abc import Callable
from typing import Any, NoReturn

from ionian.model_check.prove_code.spec.state import State
from ionian.model_check.prove_code.values.run import Fact
from ionian.model_check.prove_code.values.signals import Unanswered
from ionian.model_check.prove_code.values.terms import implies

_OF_ONE_NODE = ("commit_bound",)
"""The helpers that read only the entries of their argument."""
_LASTING = (
    *("contains", "encoding", "universe"),
    *("last_change", "lease_began", "members_at", "watched_entry"),
)
"""The other members of a state that a clause may use. None depends on another node's later step."""


class LocalState:
    """The spec's state as a clause sees it.

    Args:
        state: The whole state.
        has_entries: Whether the spec's maps have entries that only this machine changes.
        proposes: For a proposer: whether a proposal is one that only this machine can make.
    """

    def __init__(
        self, state: State, has_entries: bool, proposes: Callable[[Any], bool] | None = None
    ) -> None:
        self._state = state
        self._has_entries = has_entries
        self._proposes = proposes

    def within[W](self, world: W) -> W:
        """The same world, with this state."""
        limited = copy.copy(world)
        vars(limited)["spec"] = self
        return limited

    def read(self, variable: str, keys: tuple[int, ...] = ()) -> Any:
        """An entry of this node."""
        if not self._is_own(keys):
            _refuse(variable)
        return self._state.read(variable, keys)

    def value_of(self, helper: str, *arguments: int) -> Any:
        """A helper about this node."""
        if helper not in _OF_ONE_NODE or not self._is_own(arguments):
            _refuse(helper)
        return self._state.value_of(helper, *arguments)

    def each(self, variable: str, holds: Callable[[Any], bool]) -> Fact:
        """That each of this machine's own proposals has a property."""
        proposes = self._proposes
        if proposes is None or variable != "accepts":
            _refuse(variable)
        return self._state.each(variable, lambda m: implies(proposes(m), holds(m)))

    def __getattr__(self, name: str) -> Any:
        if name not in _LASTING:
            _refuse(name)
        return getattr(self._state, name)

    def _is_own(self, keys: tuple[int, ...]) -> bool:
        return self._has_entries and self._state.universe.places(keys[:1]) == (0,)


def _refuse(name: str) -> NoReturn:
    reason = f"a clause reads `{name}` in a way that another node's step may change"
    raise Unanswered(reason, "read only this node's entries, or say that a set has a record")
