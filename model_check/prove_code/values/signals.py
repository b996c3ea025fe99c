"""The ways in which a run ends early. None is an Exception, so the code cannot catch them.

A run ends early if the code does something without a model (`Undecided`), if a claim fails
(`Violation`), or if nothing is left to check (`PathEnd`). Three more signals only cancel an attempt
to combine branches. The records at the top describe a failure for the report.
"""

from dataclasses import dataclass

PLAINER = (
    "write this line with `if`, `for`, comprehensions and plain containers; "
    '"Python that has a model" in proofs/code/README.md has a table of rewrites'
)
HIDES_OVERFLOW = "a handler that may catch an OverflowError from here is not modelled"


@dataclass(frozen=True)
class Claim:
    """What must hold, in one sentence."""

    sentence: str
    rule: str = ""
    """The spec's name for it, if it is a named rule."""
    place: str = ""
    """The file and the line that state it."""


@dataclass(frozen=True)
class Rebuilt(Claim):
    """That a real field is what the view says. A failure refutes nothing: the view may be wrong."""


@dataclass(frozen=True)
class Declared(Claim):
    """That the view has a line which the proof needs. A failure refutes nothing about the code.

    Its sentence says what is missing. Only a path makes such a claim, so that a replay can continue
    to the claims about the code.
    """

    advice: str = ""


@dataclass(frozen=True)
class Guess:
    """The proof has taken a field of the code for one that it knows, without a name that says so.

    The code may hold `expires` where a clause expects `made`. A proof with a wrong guess is still
    a proof, only of another invariant. But a failed claim may then be the fault of the guess.
    """

    cls: type
    field: str
    """Where the report points."""
    taken: str
    """What the proof has taken, and why, such as "`Batch.expires`, matched by its type"."""
    meant: str
    """The proof's name for it."""
    to_edit: str = ""
    """The part of the proof that reads it; empty for the clauses that mention `meant`."""
    advice: str = ""
    """What to do instead of an edit there."""


class Signal(BaseException):
    """The base of all signals.

    `_handle_proposal` has a `try`. If a handler in the code could catch a signal, a path would
    continue after something that has no model, and might be proved.
    """


class Undecided(Signal):
    """The code does something that is not modelled, or a limit is reached. Nothing is proved."""

    code_line = ""
    """The line of the core that it concerns, if its `place` is elsewhere."""

    def __init__(
        self, reason: str, advice: str = PLAINER, place: str = "", to_write: str = ""
    ) -> None:
        self.reason = reason
        self.advice = advice
        self.place = place
        """Empty for the line of the code that is running."""
        self.to_write = to_write
        """Python that the advice refers to."""


class Unanswered(Undecided):
    """The engine can read the code, but has no answer for a claim.

    Unlike missing models, this may hide a bug in ordinary code, so reports treat it as an open
    claim.
    """


class NeedsASize(Undecided):
    """The code does something that is not modelled unless the number of nodes is given.

    An example is `voters[0]`: a path treats all nodes alike, and knows no positions.
    """


class PathEnd(Signal):
    """Nothing is left to show on this path.

    An assumption is false, or an iteration of a loop has ended. The claims so far are still proved.
    """


class Covered(PathEnd):
    """Other paths have all the runs of this one. So a join may drop it."""


class Unmergeable(Signal):
    """An expression has an effect, so its paths cannot count as one. It runs again, and forks.

    Merging runs each case of the expression, so the effects of all cases would happen together.
    """


class Unjoinable(Signal):
    """A branch of a join does what cannot be undone. It runs again, as a path of its own.

    A join undoes one branch before it runs the other. Otherwise the second would see the first
    one's changes.
    """


class Unlike(Signal):
    """Two branches of a join have results of different forms. They stay two paths.

    For example, only one of them has sent a message, and no formula holds both outboxes.
    """


class Violation(Signal):
    """A claim does not hold. On a symbolic path, `goal` is its formula."""

    def __init__(self, claim: Claim, goal: bool = False) -> None:
        self.claim = claim
        self.goal = goal
