"""Lets the scopes of one check share their trials at a small scope.

A search over boxes first tries out at a small scope what it can over-approximate. Raft with three
terms, with four terms and with four nodes all have the same small scope, so one trial serves all
three. Each pays the effort of that trial, so no result depends on which scopes have shared one.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, replace

from ionian.model_check.explore.common.contract import Options
from ionian.spec.language import Protocol, Scope


@dataclass(frozen=True)
class Trial:
    """All that the outcome of a trial depends on."""

    spec: type[Protocol]
    scope: Scope
    without: frozenset[str]
    options: Options

    @classmethod
    def of(cls, small: Protocol, options: Options) -> Trial:
        """A trial has its own limit of boxes, and no outcome if `max_time` stops it."""
        unlimited = replace(options, max_time=None, max_boxes=None)
        return cls(type(small), small.scope, frozenset(small.without), unlimited)


@dataclass(frozen=True)
class TrialOutcome:
    """The relaxations that a trial has chosen, and the effort that it has taken."""

    relaxed: Sequence[str]
    effort: int


_outcomes: ContextVar[dict[Trial, TrialOutcome] | None] = ContextVar("trials", default=None)


@contextmanager
def sharing_trials() -> Iterator[None]:
    """The searches in the body run each trial once."""
    token = _outcomes.set({})
    try:
        yield
    finally:
        _outcomes.reset(token)


def outcome_of(trial: Trial) -> TrialOutcome | None:
    """None if the trial has not run."""
    outcomes = _outcomes.get()
    return None if outcomes is None else outcomes.get(trial)


def share(trial: Trial, outcome: TrialOutcome) -> None:
    """Keep an outcome for the other scopes of this check."""
    outcomes = _outcomes.get()
    if outcomes is not None:
        outcomes[trial] = outcome
