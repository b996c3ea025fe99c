"""Lets a run continue after it has broken a promise, so that it can still fail another check.

The promises, by what they cover:

- the bounds on requests: `command-time`, `read-time`, `transfer-time`, `change-time`,
  `no-refusals`, `recovery-time`, `backlog-time`
- no needless delay in a scripted run: `first-attempt`, `election-time`, `commit-time`,
  `retry-ticks`, `outbids`, `has-ready`, `learns`
- when a node starts an election: `no-early-election`, `no-late-election`, `random-timeouts`,
  `election-causes`, `only-voters-campaign`, `campaign`
- how long a refused proposer waits: `backoff-doubles`
- which candidates a node supports: `ignore-candidates`, `ignore-non-members`, `pre-vote`,
  `grant-votes`
- when a leader steps down: `stable-leader`, `check-quorum`, `removed-leader`
- the steps of a transfer or a membership change: `transfer-target`, `transfer-ends`, `catch-up`,
  `removal-time`, `only-leaders-accept`
- what a node sends: `heartbeats`, `max-inflight`, `max-batch-bytes`, `no-resend-loop`,
  `reply-to-sender`, `replies-wait`, `one-answer`, `repeats`
- which requests a node accepts, forwards or answers alone: `backpressure`, `forward-proposals`,
  `lease-reads`
- what a caller may read from a machine of Paxos: `public-fields`
- what a node reads from its storage or its log: `storage-reads`, `bounded-calls`
- what a node keeps besides its log: `bounded-memory`
"""

from collections.abc import Collection, Iterable, Sized
from difflib import get_close_matches
from typing import NamedTuple

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import Check, Kind, checks_of
from ionian.errors import IonianError


class BrokenPromise(NamedTuple):
    """The first time that a run has broken a promise."""

    check: Check
    reason: str


class Promises:
    """The promises of one run. Only those that are waived may be broken."""

    def __init__(self) -> None:
        self.waived: Collection[str] = ()
        self.are_watched = True
        """If false, a checker may save the time of following them."""
        self.broken: dict[str, BrokenPromise] = {}
        """By name."""
        self.calls: Sized = ()
        """The cluster's list of calls."""
        self.moments: dict[Check, list[int]] = {}
        """For each rule: the number of calls in that list, each time that the rule was broken."""

    def excuses(self, check: Check, reason: str) -> bool:
        """A check has failed. Returns whether the run continues."""
        if check.kind is not Kind.PROMISE or check.name not in self.waived:
            return False
        self.broken.setdefault(check.name, BrokenPromise(check, reason))
        self.moments.setdefault(check, []).append(len(self.calls))
        return True

    def fail(self, reason: str, check: Check) -> None:
        """An event breaks a promise. Raises WrongEvent unless that is waived."""
        if not self.excuses(check, reason):
            raise WrongEvent(reason, check)


def promises_of(protocol: str) -> tuple[str, ...]:
    """The names of a protocol's promises."""
    return tuple(sorted({c.name for c in checks_of(protocol) if c.kind is Kind.PROMISE}))


def time_bounds_of(protocol: str) -> set[str]:
    """The names of the promises whose waiver makes a stuck run wait much longer."""
    checks = checks_of(protocol)
    # A name that a rule for single events shares must stay waived in a shortened run.
    return {check.name for check in checks} - {c.name for c in checks if not c.is_time_bound}


def waivers(protocol: str, names: Iterable[str]) -> tuple[str, ...]:
    """These promises, and those whose declarations waive them. Raises IonianError for any other."""
    checks = checks_of(protocol)
    kinds = {check.name: check.kind for check in checks}
    given = {names} if isinstance(names, str) else {*names}
    for name in sorted(given):
        if name not in kinds:
            raise IonianError(_unknown(name, promises_of(protocol)))
        if kinds[name] is not Kind.PROMISE:
            raise IonianError(f"{name} is a check of {kinds[name]}; only a promise can be waived")
    return tuple(sorted(given.union(check.name for check in checks if check.is_waived)))


def _unknown(name: str, promises: tuple[str, ...]) -> str:
    if close := get_close_matches(name, promises, 1):
        return f'there is no promise "{name}"; did you mean "{close[0]}"?'
    return f'there is no promise "{name}"; the promises are {", ".join(promises)}'
