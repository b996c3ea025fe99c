"""Finds the passing checks that show little, because the protocol does too little in them.

A Raft that never elects a leader violates no invariant. Witnesses reveal that. A check does not
pass if it reaches none of them, or loses one that the spec's parent reaches. If it misses others,
it says so. A single scope of a list can be empty in the same way, for example if a new counter of
votes is too small for five nodes.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from enum import Enum, auto

from ionian.model_check.checking.lost_witnesses import Search, loss_among
from ionian.model_check.checking.rule_coverage import distinguishing_options, reached_in
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.common.witness_scopes import known_parent
from ionian.model_check.explore.confirm.result import Result, exceeded_sizes, is_restricted
from ionian.model_check.shared.running.trace import scope_option
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import counted


@dataclass(frozen=True)
class Witnesses:
    """The witnesses that some searches have looked for, and those that none has reached."""

    sought: tuple[str, ...]
    missed: tuple[str, ...]

    @classmethod
    def of(cls, searches: Sequence[Result]) -> Witnesses:
        """A resumed search does not look for the witnesses that are newer than its folder."""
        names = (name for each in searches for name in each.witnesses if name not in each.unsaved)
        sought = tuple(dict.fromkeys(names))
        reached = {name for result in searches for name in reached_in(result)}
        return cls(sought, tuple(name for name in sought if name not in reached))

    @property
    def are_all_missed(self) -> bool:
        """False for a spec without witnesses."""
        return bool(self.missed) and self.missed == self.sought

    @property
    def shortfall(self) -> str:
        """Such as "2 of 7 witnesses were not reached". Empty if all were reached."""
        if not self.missed:
            return ""
        total = counted(len(self.sought), "witness", "witnesses")
        return f"{len(self.missed)} of {total} {'were' if self.missed[1:] else 'was'} not reached"


@dataclass(frozen=True)
class EmptyScope:
    """A scope that misses actions or witnesses, although it is large enough for them."""

    result: Result
    options: str
    """The options that select it."""
    missed: tuple[str, ...]
    exceeded: tuple[str, ...]
    """The sizes that some of its steps have exceeded."""

    def caveat(self) -> Caveat:
        """What it misses, with the sizes to raise."""
        # After a search by rounds, only a run shows that something is reached.
        misses = "no run was found for" if self.result.rounds else "never reached"
        what = f"{self.options} reaches less than a smaller scope; {misses}"
        sizes = [scope_option(name) for name in self.exceeded]
        fix = f"its steps exceeded a size: raise {' or '.join(sizes)}" if sizes else ""
        return Caveat("never_reached", what, self.missed, fix)


def empty_scopes(passed: Sequence[Result]) -> list[EmptyScope]:
    """The scopes among some passing ones that reach less than a smaller scope."""
    found = []
    for result in passed:
        lost = _reached_in_smaller_scopes(result, passed).difference(reached_in(result))
        missed = tuple(name for name in (*result.coverage, *result.witnesses) if name in lost)
        if missed:
            options = distinguishing_options(result, passed)
            found.append(EmptyScope(result, options, missed, _likely_exceeded(result, passed)))
    return found


def _reached_in_smaller_scopes(result: Result, passed: Sequence[Result]) -> set[str]:
    protocol = result.origin.protocol
    assert protocol is not None
    includes = ScopeList(type(protocol), ()).includes
    smaller = (each for each in passed if includes(protocol.scope, each.origin.scope))
    reached = {name for each in smaller for name in reached_in(each)}
    # Four acceptors with two ballots include no other scope of a plain check, but Paxos is known
    # to need no more. A witness that no scope reaches is reported elsewhere.
    if parent := known_parent(protocol):
        anywhere = {name for each in passed for name in reached_in(each)}
        reached |= anywhere.intersection(parent.witnesses)
    return reached


def _likely_exceeded(result: Result, passed: Sequence[Result]) -> tuple[str, ...]:
    """Raft's steps exceed the terms of every scope. A size that no scope varies comes first."""
    exceeded = exceeded_sizes(result, result.left_scope)
    sizes = result.origin.scope.sizes
    constant = [
        name
        for name in exceeded
        if all(each.origin.scope.sizes.get(name) == sizes.get(name) for each in passed)
    ]
    return tuple(constant or exceeded)


class Lack(Enum):
    """How some searches reach too little. The gravest comes first."""

    NO_WITNESS = auto()
    LOST_WITNESS = auto()
    MISSED_WITNESS = auto()
    EMPTY_SCOPE = auto()

    @property
    def is_grave(self) -> bool:
        """Whether the protocol itself seems to do too little, and not only in these scopes."""
        return self in (Lack.NO_WITNESS, Lack.LOST_WITNESS)


@dataclass(frozen=True)
class Shortfall:
    """The gravest lack of some searches, with its words."""

    lack: Lack
    remark: Caveat


def shortfall_of(
    searches: Sequence[Result], search: Search, allowed: Collection[str] = ()
) -> Shortfall | None:
    """`search` finds out what a parent reaches. The `allowed` witnesses may be missed."""
    passed = [result for result in searches if result]
    witnesses = Witnesses.of(searches)
    missed = [name for name in witnesses.missed if name not in allowed]
    is_explained = any(map(is_restricted, searches))
    if missed and witnesses.are_all_missed and not is_explained:
        what = f"{witnesses.shortfall}, so the protocol may do nothing"
        fix = "check its guards and its scope"
        return Shortfall(Lack.NO_WITNESS, Caveat("never_reached", what, (), fix))
    if missed and not is_explained and (loss := loss_among(missed, passed, search)):
        return Shortfall(Lack.LOST_WITNESS, loss.caveat())
    if missed:
        return Shortfall(Lack.MISSED_WITNESS, Caveat("never_reached", witnesses.shortfall))
    if empty_scopes(passed):
        what = "a scope reaches less than a smaller one"
        return Shortfall(Lack.EMPTY_SCOPE, Caveat("never_reached", what))
    return None
