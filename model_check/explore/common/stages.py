"""The records that pass between the stages of `../pipeline.py`, and the interface of a search."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum

from ionian.language import ir
from ionian.model_check.explore.common.certificate import Certificate
from ionian.model_check.explore.common.contract import AuditError, Options, Outcome
from ionian.model_check.explore.common.effort import SideTask
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.round_certificate import RoundCertificate
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.platforms.time_limit import TimeLimit
from ionian.spec.language import IonianError, Protocol, State

type Claims = Sequence[ir.Property]
type Prover = Callable[[Protocol, Claims, Claims], tuple[str, ...]]
"""Returns those of the given properties that it can prove from the other invariants."""
type StepsAgree = Callable[[State, set[State]], bool]
"""Says whether compiled code finds exactly these successors of a state."""


class Cause(StrEnum):
    """Why a search gave no verdict. It decides which searches are still worth trying."""

    METHOD = "method"
    """The search's method does not suit this spec or scope."""
    NOT_COMPILABLE = "not_compilable"
    STUTTER = "stutter"
    """A property forbids a stuttering step, and dropping dead messages hides such steps."""
    OLD_FOLDER = "old_folder"
    """The release that saved the search may have skipped steps."""
    REJECTED = "rejected"
    """The certificate was rejected. That proves nothing about the spec."""
    AUDIT = "audit"
    """CPython disagrees with the search, so Ionian has a bug."""


@dataclass(frozen=True)
class Violated:
    """The search claims a violation, which CPython has yet to confirm."""

    outcome: Outcome


class Overtaken(Violated):
    """A side task has found the violation, and has ended the search."""


@dataclass(frozen=True)
class ClosedSet:
    """The search claims a fixpoint: its states are closed under steps, and all are safe."""

    outcome: Outcome
    audit: Callable[[StepsAgree | None], None]
    """Repeats a sample under CPython. Raises AuditError if that disagrees."""
    certificate: Callable[[], Certificate | RoundCertificate]
    """Makes an inductive invariant, once, if the search drops messages."""


class Certified(ClosedSet):
    """The checker has accepted the certificate of a closed set. Only `certify` may say so."""


@dataclass(frozen=True)
class LimitReached:
    """A limit or an interrupt has ended the search. `outcome.stopped` names it."""

    outcome: Outcome


@dataclass(frozen=True)
class Unsuited:
    """The search cannot answer, so the next one must."""

    cause: Cause
    reason: str
    warning: str = ""
    """What to tell the user if a later search answers."""
    error: IonianError | None = None
    """What to raise if none does."""
    rounds_fix: str = ""
    """What a user can write so that the search by rounds applies."""
    so_far: Outcome | None = None
    """What a search has confirmed before it reached `Options.max_boxes`."""
    side_task: SideTask | None = None
    """What remains of its work, to be continued beside the next searches."""

    @classmethod
    def after_audit(cls, error: AuditError) -> Unsuited:
        """The ending of a search with which CPython disagrees."""
        return cls(Cause.AUDIT, error.finding, error.warning, error)


type Ending = Violated | ClosedSet | LimitReached | Unsuited
type Search = Callable[[Protocol, Options], Ending]
"""The interface of all searches."""


@dataclass(frozen=True)
class Request:
    """What a caller asks of the pipeline."""

    protocol: Protocol
    options: Options
    on: str | None = None
    """The cluster of machines to search on."""
    start: Trace | None = None
    """The run at whose end the search begins."""
    prover: Prover | None = None
    search: Search | None = None
    """The caller's replacement for the plain search. The liveness check also stores the edges."""
    walks: bool = False
    """Whether a long search shares its time with random walks."""


@dataclass(frozen=True)
class Skipped:
    """Why a method that the request allows does not apply. Empty if that is not worth telling."""

    reason: str
    fix: str = ""
    warning: str = ""


@dataclass(frozen=True)
class Entry:
    """A search in the list of those to try. Its options name its own reductions."""

    name: str
    search: Search
    options: Options
    protocol: Callable[[], Protocol]
    """The spec as rewritten for these reductions. It is made on request, as few entries run."""
    limit: TimeLimit
    """The time for the search and its certification together."""
    only_after: Cause | None = None
    warnings: tuple[str, ...] = ()
    skipped: Mapping[Method, Skipped] = field(default_factory=dict)
    side_tasks: tuple[SideTask, ...] = ()
    is_retry: bool = False
    """Whether it is due only if the search by rounds has reached its `Options.max_boxes`."""

    @property
    def method(self) -> Method:
        """The method of the search."""
        return Method.of(self.options)

    def may_follow(self, failures: Sequence[Failure]) -> bool:
        """Whether this search can succeed where the earlier ones have failed."""
        causes = {failure.ending.cause for failure in failures}
        is_due = self.only_after is None or self.only_after in causes
        return is_due and all(map(self._avoids, failures))

    def _avoids(self, failure: Failure) -> bool:
        match failure.ending.cause:
            case Cause.METHOD:
                is_final = failure.entry.method is Method.ROUNDS and failure.ending.so_far is None
                return not (self.is_retry and is_final)
            case Cause.NOT_COMPILABLE:
                return self.options.engine == "interpreter"
            case Cause.STUTTER:
                return not self.options.eager
            case Cause.OLD_FOLDER:
                return self.options.save is None
            case Cause.REJECTED:
                return not self.is_retry and self._reduces_less_than(failure.entry)
            case Cause.AUDIT:
                return self.only_after is Cause.AUDIT

    def _reduces_less_than(self, other: Entry) -> bool:
        drops, other_drops = (
            each.options.eager and not each.options.keeps_dead_messages for each in (self, other)
        )
        is_same = (self.method, drops) == (other.method, other_drops)
        return self.method <= other.method and drops <= other_drops and not is_same


@dataclass(frozen=True)
class Failure:
    """A search that was tried, and why it gave no verdict."""

    entry: Entry
    ending: Unsuited


def error_after(failures: Sequence[Failure]) -> IonianError:
    """The error for a list of searches of which none has answered."""
    for failure in reversed(failures):
        if failure.ending.error is not None:
            return failure.ending.error
    reason = failures[-1].ending.reason
    return EngineError(f"internal error: no search gives a verdict: {reason}; please report it")
