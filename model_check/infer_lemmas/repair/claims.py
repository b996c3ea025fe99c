"""What a proof claims, what the search guesses, and the goals that these give."""

from dataclasses import dataclass
from enum import IntEnum
from functools import cached_property

from ionian.language import ir
from ionian.model_check.prove.proof_obligations.obligations import Obligation


@dataclass(frozen=True, eq=False)
class Claim:
    """A property or a lemma. A refinement mapping and definedness have no body."""

    name: str
    body: ir.Expr | None = None
    on_step: bool = False
    is_theorem: bool = False

    @cached_property
    def reads(self) -> set[str]:
        """The variables that its body reads."""
        return ir.reads(self.body)

    @property
    def is_assumed(self) -> bool:
        """Whether it restricts the state before a step. A theorem adds nothing to the lemmas."""
        return self.body is not None and not self.on_step and not self.is_theorem


class Kind(IntEnum):
    """Where a guess comes from. The value is added to its size, and the least sum is preferred."""

    OFFERED = -100
    WEAKER = -10
    FACT = 0
    ANALOGY = 1
    SPARE = 2
    GUARD = 6
    EXCUSE = 10


@dataclass(frozen=True, kw_only=True)
class Weakening:
    """Which of the `claims` of an inherited lemma a guess keeps, and how."""

    claims: tuple[ir.Expr, ...]
    claim: ir.Expr
    change: str = ""
    """Such as "with quorums of `Electing`"."""
    exception: ir.Expr | None = None


@dataclass(frozen=True, eq=False, kw_only=True)
class Guess(Claim):
    """A possible lemma. If it is chosen and has no `name` or `doc`, `wording.py` makes them."""

    name: str = ""
    body: ir.Expr
    kind: Kind
    doc: str = ""
    about: str = ""
    """The variable that it describes."""
    origin: str = ""
    """Where it comes from, as the docstring of a formula that is too long to put in words."""
    weakening: Weakening | None = None
    uses: tuple[str, ...] = ()
    """The inherited lemmas that its proof is known to need."""

    @property
    def restates(self) -> bool:
        """Whether it takes the place, and the name, of an inherited lemma."""
        return self.kind in (Kind.WEAKER, Kind.EXCUSE)


@dataclass(frozen=True)
class Goal:
    """An action, `init` or `implied`, and the claim that must then hold."""

    action: str
    claim: Claim

    @property
    def obligation(self) -> Obligation:
        """The prover's name for it."""
        return Obligation(self.action, self.claim.name)
