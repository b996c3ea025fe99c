"""The verdict of a check of recovery."""

from collections.abc import Iterable
from dataclasses import dataclass, field, fields, replace
from enum import StrEnum
from typing import Any

from ionian.model_check.shared.explaining.refusal import Refusal
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.verdicts.verdict import as_json
from ionian.model_check.shared.words.caveats import Caveat
from ionian.spec.language import Protocol, State

STUCK = "recovery_check"
"""What the run of an alarm violates. It is the name of the declaration."""
UNCONFIRMED_START = "a start seems stuck, but no run to it was found"


class Finding(StrEnum):
    """What the check has found out."""

    RECOVERS = "recovers"
    NEVER = "never"
    """A start is stuck, with any number of terms, entries and so on."""
    NOT_WITHIN_BOUNDS = "not_within_bounds"
    """A start is stuck at least until its spare elements are used up."""
    FEWER_FAULTS = "fewer_faults"
    """Even the initial state is stuck, but only if too many nodes are down."""
    UNCONFIRMED = "unconfirmed"
    """A start was found stuck, but that could not be confirmed. There may be no run to show."""
    NEEDS_DECLARATION = "needs_declaration"
    """A start is stuck if a set is emptied, and the spec does not say whether it holds messages."""
    NOT_COVERED = "not_covered"


def kept_sets(names: Iterable[str]) -> Caveat:
    """The assumption that some sets survive the loss of all messages."""
    what = "sets that a recovery keeps, as they are not declared as messages"
    return Caveat("assumed", what, tuple(names), routine=True)


class Undecided(Exception):
    """The check cannot answer. The message gives the reason."""


@dataclass(frozen=True)
class BlockedStep:
    """An action that a guard refuses in the states that can follow a stuck start."""

    action: str
    refusal: Refusal | None
    """The guard that refuses its nearest step. None if it has no message to receive.

    It has no `focus`, whose frames could not be sent to another process.
    """
    is_new: bool = False
    """Whether that guard is in a method that the user has added or edited."""
    is_first_guard: bool = False
    state: State | None = field(default=None, compare=False, repr=False)
    """In it, the step is refused. It lacks the history that the goal does not read."""

    def to_json(self) -> dict[str, Any]:
        """The action and its guard as JSON values."""
        return {
            "action": self.action,
            "guard": self.refusal and self.refusal.conjunct,
            "place": self.refusal and self.refusal.place,
        }


@dataclass(frozen=True)
class Edit:
    """A method that the user has added to the protocol, or edited."""

    method: str
    place: str

    def to_json(self) -> dict[str, Any]:
        """The fields as JSON values."""
        return dict(vars(self))


@dataclass(frozen=True)
class Remedy:
    """A setting of `Recovery` that answers an alarm, if a condition is true of the design."""

    condition: str
    setting: str
    """As it is written, such as `down="crashed"`."""
    cause: str = ""
    """The assumption of the check on which the alarm rests."""

    def to_json(self) -> dict[str, Any]:
        """The fields as JSON values."""
        return dict(vars(self))


@dataclass(frozen=True, kw_only=True)
class Alarm:
    """A stuck start."""

    trace: Trace
    """A run of the spec itself. The messages are lost after its last step."""
    live: tuple[str, ...]
    down: tuple[str, ...]
    goal: str
    """The name of the helper or witness that never becomes true."""
    waiting_timers: tuple[str, ...]
    """The timers that never fire, because a live node always leads."""
    spare: tuple[tuple[str, int], ...]
    """How many further elements of each sort the recovery had."""
    following_states: int
    """It is 0 if they could not be searched."""
    blocked: tuple[BlockedStep, ...]
    """The actions that none of these states enables."""
    hindered: tuple[BlockedStep, ...]
    """Other actions that are refused in some of them, if possible by a variant's guard."""
    max_down: int | None = None
    """With FEWER_FAULTS: how many nodes may be down, so that the initial state recovers."""
    parent: str = ""
    """With FEWER_FAULTS: the base class that declares the check, if there is one."""
    undeclared: tuple[str, ...] = ()
    """With NEEDS_DECLARATION: the sets that are emptied, although the spec does not ask for it."""
    edits: tuple[Edit, ...] = ()
    init_arguments: tuple[tuple[str, str], ...] = ()
    """Each parameter of `init`, with the value that it has in the run."""
    remedies: tuple[Remedy, ...] = ()

    def to_json(self) -> dict[str, Any]:
        """The alarm as JSON values. The run is beside it, as for any other violation."""
        return {
            "live": list(self.live),
            "down": list(self.down),
            "goal": self.goal,
            "waiting_timers": list(self.waiting_timers),
            "spare": dict(self.spare),
            "following_states": self.following_states,
            "blocked": as_json(self.blocked),
            "hindered": as_json(self.hindered),
            "max_down": self.max_down,
            "undeclared": list(self.undeclared),
            "edits": as_json(self.edits),
            "init_arguments": dict(self.init_arguments),
            "remedies": as_json(self.remedies),
        }


@dataclass(frozen=True, kw_only=True)
class RecoveryResult:
    """The answer for one scope of starts."""

    origin: Origin
    finding: Finding
    reason: str = ""
    """Why recovery is not covered, or why a stuck start is not confirmed."""
    is_stopped: bool = False
    """Whether that is Ctrl-C, or a limit of time or memory."""
    alarm: Alarm | None = None
    max_down: int = 0
    """The most nodes that are down in a start."""
    lost: tuple[str, ...] = ()
    """The variables whose messages are lost."""
    kept: tuple[str, ...] = ()
    """The other sets. They keep their members, because the spec does not call them messages."""
    starts: int = 0
    searched_states: int = 0
    caveats: tuple[Caveat, ...] = ()
    """What a pass assumes, apart from `kept`."""

    @property
    def is_stuck(self) -> bool:
        """Whether a start was found stuck. That is never a pass."""
        return self.finding not in (Finding.RECOVERS, Finding.NOT_COVERED)

    @property
    def assumed(self) -> tuple[Caveat, ...]:
        """All that a pass assumes."""
        return (*([kept_sets(self.kept)] if self.kept else ()), *self.caveats)

    def with_finding_in_run(self) -> RecoveryResult:
        """The same result, in which the run of an alarm is a `StuckRun`."""
        if self.alarm is None:
            return self
        parts = {each.name: getattr(self.alarm.trace, each.name) for each in fields(Trace)}
        return replace(self, alarm=replace(self.alarm, trace=StuckRun(**parts, found=self)))

    @property
    def verdict(self) -> str:
        """The verdict of a check that has nothing else to report."""
        if not self.is_stuck:
            return "holds"
        return "violated" if self.finding is Finding.NEVER else "inconclusive"

    def to_json(self) -> dict[str, Any]:
        """The result as JSON values, always with the same keys."""
        return {
            "scope": dict(self.origin.scope.sizes),
            "finding": self.finding.value,
            "reason": self.reason,
            "max_down": self.max_down,
            "lost": list(self.lost),
            "kept": list(self.kept),
            "starts": self.starts,
            "searched_states": self.searched_states,
            "alarm": self.alarm and self.alarm.to_json(),
            "caveats": as_json(self.caveats),
        }


@dataclass(frozen=True, repr=False)
class StuckRun(Trace):
    """A run that brings its finding along, so that writing it as a page needs no second search."""

    found: RecoveryResult = field(kw_only=True, compare=False)

    def finding_for(self, protocol: Protocol) -> RecoveryResult | None:
        """None for another spec or scope, and for a copy of the run that has other states."""
        assert self.found.alarm is not None
        checked = self.found.origin
        is_same = checked == Origin.of(protocol) and type(checked.protocol) is type(protocol)
        return self.found if is_same and self.found.alarm.trace.states == self.states else None
