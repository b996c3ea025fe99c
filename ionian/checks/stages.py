"""The stages of a check, their outcomes, and the one table that gives the exit status.

Each stage earns its part of a pass. It has passed, has failed, is open, or was waived by the user.
A failed or open stage has a cause, and `TABLE` says what that cause means for the status. A cause
without a row gives 3, so a case that nobody has thought of cannot pass.

`python -m ionian.generate pages` writes the table into `docs/reference/checks.md`.
"""

from dataclasses import dataclass
from enum import Enum, StrEnum, auto

from ionian.model_check.checking.vacuity import Lack
from ionian.model_check.recovery.result import Finding
from ionian.model_check.shared.words.caveats import Caveat

HOLDS = 0
VIOLATED = 1
INCONCLUSIVE = 3


class Stage(StrEnum):
    """A part of a check. If several find a run, the earliest of these decides."""

    SETTINGS = auto()
    SCOPES = auto()
    PROOF = auto()
    SWITCHES = auto()
    WALKS = auto()
    RECOVERY = auto()
    WITNESSES = auto()
    BRANCHES = auto()


class Cause(Enum):
    """Why a stage has not passed. Recovery and the witnesses also have causes of their own."""

    NOT_RUN = auto()
    """The check has ended before this stage. It has no row, because another stage says why."""
    VIOLATION = auto()
    LIMIT = auto()
    NOTHING_CHECKED = auto()
    NOTHING_CHECKED_IN_FURTHER_SCOPE = auto()
    SMALL_DEFAULT_SCOPE = auto()
    TOO_LARGE = auto()
    TOO_LARGE_BUT_PROVED = auto()
    NO_PROOF = auto()
    LOST_PROOF = auto()
    CLOCK = auto()
    ADDED_PROPERTY = auto()
    MANY_SWITCHES = auto()
    CANNOT_WALK = auto()
    OTHER_ENGINE = auto()
    UNREACHED_IN_ASSERTION = auto()
    BRANCH_NEVER_RAN = auto()
    BRANCH_NOT_SEEN = auto()
    MISSPELLED = auto()


type AnyCause = Cause | Finding | Lack


@dataclass(frozen=True)
class Passed:
    """The stage has all the evidence that it looks for."""


@dataclass(frozen=True)
class Failed:
    """The stage has a run that shows a fault."""

    cause: AnyCause


@dataclass(frozen=True)
class Open:
    """The stage has neither all its evidence, nor a certain fault."""

    cause: AnyCause
    remark: Caveat | None = None
    """What the report says if the table gives this cause a status other than 0."""


@dataclass(frozen=True)
class Waived:
    """The user has chosen to do without the stage."""

    option: str


type Outcome = Passed | Failed | Open | Waived


@dataclass(frozen=True)
class Row:
    """The status that a cause has in some stages."""

    stages: tuple[Stage, ...]
    cause: AnyCause
    status: int
    strict_status: int
    words: str
    """What the check has found, for the manual."""


def _violated(stages: Stage | tuple[Stage, ...], cause: AnyCause, words: str) -> Row:
    return Row(_as_tuple(stages), cause, VIOLATED, VIOLATED, words)


def _inconclusive(stages: Stage | tuple[Stage, ...], cause: AnyCause, words: str) -> Row:
    return Row(_as_tuple(stages), cause, INCONCLUSIVE, INCONCLUSIVE, words)


def _unless_strict(stages: Stage | tuple[Stage, ...], cause: AnyCause, words: str) -> Row:
    return Row(_as_tuple(stages), cause, HOLDS, INCONCLUSIVE, words)


def _holds(stages: Stage | tuple[Stage, ...], cause: AnyCause, words: str) -> Row:
    return Row(_as_tuple(stages), cause, HOLDS, HOLDS, words)


def _as_tuple(stages: Stage | tuple[Stage, ...]) -> tuple[Stage, ...]:
    return stages if isinstance(stages, tuple) else (stages,)


_SEARCHES = (Stage.SCOPES, Stage.SWITCHES)

TABLE = (
    _violated((*_SEARCHES, Stage.WALKS), Cause.VIOLATION, "a violation, even if the proof holds"),
    _violated(Stage.RECOVERY, Finding.NEVER, "a state that can never [recover](#recovery)"),
    _inconclusive(
        Stage.RECOVERY,
        Finding.NOT_WITHIN_BOUNDS,
        "a state that is stuck until its spare terms or entries run out",
    ),
    _inconclusive(
        Stage.RECOVERY, Finding.FEWER_FAULTS, "even a new cluster needs more nodes than a quorum"
    ),
    _inconclusive(Stage.RECOVERY, Finding.UNCONFIRMED, "a stuck state that cannot be confirmed"),
    _inconclusive(
        Stage.RECOVERY,
        Finding.NEEDS_DECLARATION,
        "a recovery that needs an undeclared set to survive",
    ),
    _inconclusive(tuple(Stage), Cause.LIMIT, "[a limit](#time-and-memory), or Ctrl-C"),
    _inconclusive(Stage.SCOPES, Cause.NOTHING_CHECKED, "no step or no property could be checked"),
    _inconclusive(
        Stage.SCOPES, Cause.SMALL_DEFAULT_SCOPE, "`etcd-raft` has only one node by default"
    ),
    _inconclusive(Stage.WITNESSES, Lack.NO_WITNESS, "no witness is reached"),
    _inconclusive(Stage.WITNESSES, Lack.LOST_WITNESS, "a witness is [lost](#missed-witnesses)"),
    _inconclusive(Stage.PROOF, Cause.LOST_PROOF, "the proof is [lost](#when-the-proof-breaks)"),
    _inconclusive(Stage.PROOF, Cause.CLOCK, "[the clock](#effort) stops a required obligation"),
    _inconclusive(_SEARCHES, Cause.TOO_LARGE, "a scope does not finish, and no proof covers it"),
    _inconclusive(
        Stage.WITNESSES,
        Cause.UNREACHED_IN_ASSERTION,
        "`assert_holds` misses what `unreached` does not list",
    ),
    _unless_strict(Stage.WITNESSES, Lack.MISSED_WITNESS, "another witness is never reached"),
    _unless_strict(
        Stage.WITNESSES,
        Lack.EMPTY_SCOPE,
        "a scope misses an action or a witness that a smaller one reaches",
    ),
    _unless_strict(
        Stage.BRANCHES,
        Cause.BRANCH_NEVER_RAN,
        "a branch of yours never runs",
    ),
    _unless_strict(Stage.RECOVERY, Finding.NOT_COVERED, "no answer, as when the effort runs out"),
    _unless_strict(Stage.RECOVERY, Cause.OTHER_ENGINE, "the chosen engine cannot check it"),
    _unless_strict(Stage.SETTINGS, Cause.MISSPELLED, "an attribute is a misspelled setting"),
    _holds(Stage.PROOF, Cause.NO_PROOF, "the spec has no proof to lose"),
    _holds(Stage.PROOF, Cause.ADDED_PROPERTY, "an invariant that you have added is unproved"),
    _holds(_SEARCHES, Cause.TOO_LARGE_BUT_PROVED, "a scope does not finish, but is proved"),
    _holds(
        _SEARCHES,
        Cause.NOTHING_CHECKED_IN_FURTHER_SCOPE,
        "a further scope has no step or property",
    ),
    _holds(Stage.SWITCHES, Cause.MANY_SWITCHES, "there are too many to try all combinations"),
    _holds(Stage.WALKS, Cause.CANNOT_WALK, "they are impossible in some scope"),
    _holds(Stage.BRANCHES, Cause.BRANCH_NOT_SEEN, "a branch was not seen, but may be reachable"),
)
"""Of several causes that rule out a pass, the one with the earliest row heads the report."""


def row_for(stage: Stage, cause: AnyCause) -> Row | None:
    """The row of a cause. None if the table has none."""
    return next((row for row in TABLE if row.cause is cause and stage in row.stages), None)


def status_of(stage: Stage, outcome: Outcome, *, strict: bool) -> int:
    """The exit status of a check that had only this stage."""
    if isinstance(outcome, Passed | Waived):
        return HOLDS
    row = row_for(stage, outcome.cause)
    if row is None:
        return INCONCLUSIVE
    return row.strict_status if strict else row.status
