"""The options and the result of a search, and the order of states that both explorers follow.

The order is breadth-first. It is the same in every engine and for every number of workers:

1. The initial states are level 0, in the order of `Protocol.initial_states()`. Each is checked
   against the type invariant, then against the invariants in the order of their definition.
2. The states of a level are expanded in the order in which they were found. The steps of a state
   are taken in the order of `Protocol.successors()`. Each step counts as generated and is checked
   against the action properties. A new state counts as distinct, is checked against the invariants,
   and joins the next level.
3. A state that violates a named constraint, or is at the depth limit, is counted and checked but
   not expanded.
4. If no step is enabled in a state that is expanded, the protocol ends there. This is a violation
   with the name `deadlock`, unless a `@may_end` of the spec is true, or a step would leave the
   scope. States that are terminal only because of the scope are counted. The option `deadlock`
   turns this check on.
5. With partial-order reduction (`explore/prepare/reduction/messages.py`), dead messages are
   removed from every state. If a state has steps that only add messages, only the first of them is
   generated and checked. It keeps its position among `Protocol.successors()`. If messages can die,
   each new state is also checked against the action properties, as a stutter.
6. The first violation in this order is reported. Its level is finished first, so the statistics do
   not depend on the number of workers. With symmetry, states that are permutations of each other
   count as one.
"""

import typing
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path

from ionian.language import ir
from ionian.language.errors import short_path
from ionian.model_check.explore.common.method import Method
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.platforms.interrupts import report
from ionian.platforms.threads import shortage
from ionian.platforms.time_limit import searching, seconds_with_preparation
from ionian.spec.language import ScopeError, State

ENGINES = ("native", "interpreter")
BACKENDS = ("ray",)
MAX_PERMUTATIONS = 50_000
"""The limit of symmetry reduction in compiled code."""
TOO_MANY_BOXES = "too many boxes"
BY_STUTTER = "on a stutter: "
"""The start of a violation's name if an action property forbids a step that changes nothing.

`eager` drops dead messages, and so leaves out their receipts, which are such steps. It therefore
tests a stuttering step in every state. Only a search without `eager` can tell whether one is
possible.
"""


@dataclass(frozen=True)
class Progress:
    """The statistics of a running search.

    `memory` is the bytes held, and `frontier` is a number of states. `busiest_action` is the most
    frequent one, and `expected` bounds the states to expect (`estimate.py`).
    """

    depth: int
    distinct_states: int
    generated_states: int
    seconds: float
    memory: int
    frontier: int
    busiest_action: str
    expected: tuple[int, int] | None = None
    cover: bool = False
    boxes: bool = False
    diagrams: bool = False
    rank: int | None = None
    """The round that a search by rounds has reached."""

    @property
    def method(self) -> Method:
        """The method of the search, as far as its figures depend on it."""
        return Method.of(self) if self.rank is None else Method.ROUNDS


@dataclass(frozen=True)
class Save:
    """The folder in which a search is saved, and whether to resume the search that is there."""

    folder: Path
    resume: bool = False

    @property
    def about(self) -> Path:
        """The file that says which search the folder holds."""
        return self.folder / "search.json"


@dataclass(frozen=True)
class Options:
    """The options of a search.

    Attributes:
        max_memory: The most memory that this process may hold, in bytes; None for four fifths of
            the machine's or the container's.
        max_time: The maximum number of seconds to search.
        times_preparation: Whether `max_time` also covers what comes before the first state.
        save: Where the search is saved, so that it can be resumed; native engine only.
        start: The states at which the search begins; None for the initial states.
        properties: The invariants and action properties to check; None for all.
        deadlock: Check for deadlocks. Partial-order reduction would hide some, so `eager` excludes
            it.
        constraints: The protocol's constraints that bound the search.
        refinement: A refinement mapping, against which every step is checked. A step that the
            abstract protocol does not allow violates a property with the mapping's name.
        ignored: The history variables that were taken out of the protocol
            (`model_check/shared/running/history.py`).
        unfair: The actions whose fairness does not count, when temporal properties are checked.
        audit: Let CPython repeat a sample, if no violation is found (`explore/search/audit`).
        eager: Turn on partial-order reduction and drop dead messages
            (`explore/prepare/reduction/messages.py`).
        cover: With `eager`, skip states that a state with more messages subsumes. This search has
            its own order (`explore/search/covering/`).
        boxes: With `cover`, keep a set of local states for each node
            (`explore/search/boxes/`).
        diagrams: Keep sets of states as decision diagrams; None does so once the search is large
            (`explore/search/decision_diagrams/`).
    """

    engine: str = "native"
    symmetry: bool = False
    eager: bool = False
    workers: int = 1
    max_depth: int | None = None
    max_memory: int | None = None
    max_time: float | None = None
    constraints: tuple[str, ...] = ()
    properties: tuple[str, ...] | None = None
    deadlock: bool = False
    unfair: tuple[str, ...] = ()
    ignored: tuple[str, ...] = ()
    start: tuple[State, ...] | None = None
    refinement: str | None = None
    save: Save | None = None
    progress: Callable[[Progress], None] | None = field(default=None, compare=False)
    audit: bool = False
    cover: bool = False
    times_preparation: bool = True
    boxes: bool = False
    as_written: bool = False
    """For a search saved by version 0.3: no normal form, and no property observes messages."""
    diagrams: bool | None = False
    certify: bool = False
    """Whether a search that drops messages must produce a certificate (`explore/certify`)."""
    keeps_dead_messages: bool = False
    """For the search that follows a rejected certificate, and for very short ones."""
    with_counts: bool = True
    """Whether guards may count messages. They may not in a search that version 0.4 has saved."""
    rounds: bool | None = False
    """With `boxes`: go round by round (`explore/search/rounds/`); None means at large scopes."""
    max_boxes: int | None = None
    """A search over boxes gives way to the next search beyond this number."""
    all_forms: bool = True
    """Whether all monotone conditions are understood. Not in a search that 0.7.0 has saved."""
    only_violations: bool = False
    """Whether nobody relies on a HOLDS, so that it needs no audit and no witnesses."""
    reducible: frozenset[str] | None = None
    """The only sets that `eager` may treat as messages. None allows all."""

    def at(self, method: Method) -> Options:
        """The options of a search by one method."""
        return replace(
            self,
            diagrams=method is Method.DIAGRAMS,
            eager=method >= Method.EAGER,
            cover=method >= Method.COVERING,
            boxes=method >= Method.BOXES,
            rounds=method is Method.ROUNDS,
        )

    def with_implied_flags(self) -> Options:
        """A user names only the strongest reduction."""
        cover = self.cover or self.boxes
        return replace(self, cover=cover, eager=self.eager or cover)

    def methods(self) -> list[Method]:
        """The methods that a request allows, in the order in which they are considered."""
        strongest = Method.of(replace(self, rounds=self.boxes and self.rounds is not False))
        reduced = (each for each in reversed(Method) if Method.EAGER <= each <= strongest)
        return [*[Method.DIAGRAMS] * (self.diagrams is not False), *reduced, Method.STATES]


def unreduced(options: Options) -> Options:
    """The same search in memory, without reductions."""
    return replace(options.at(Method.STATES), symmetry=False, save=None)


@dataclass
class ActionCoverage:
    """How often an action was evaluated, was enabled, and led to a new state.

    Each tuple of arguments that was tried counts as one evaluation.
    """

    evaluated: int = 0
    enabled: int = 0
    new: int = 0


@dataclass(frozen=True)
class Violation:
    """A violated property and the path to it.

    `path[0]` is the number of the initial (or start) state. Each further number is the position of
    a step among `Protocol.successors()` of the state before it, counted from 0. A search with
    covering gives the `trace` instead.
    """

    property: str
    path: tuple[int, ...]
    trace: Trace | None = None
    by_walk: bool = False
    """Whether a random walk beside the search has found it. A shorter run may then exist."""


@dataclass
class Figures:
    """The statistics that searches and random walks share.

    `stopped` says why one ended early; it is empty if it was completed. `left_scope` names the
    actions that would have left the scope somewhere.
    """

    distinct_states: int = 0
    seconds: float = 0.0
    compile_seconds: float = 0.0
    stopped: str = ""
    violation: Violation | None = None
    coverage: dict[str, ActionCoverage] = field(default_factory=dict)
    witnesses: dict[str, int | None] = field(default_factory=dict)
    left_scope: set[str] = field(default_factory=set)
    warnings: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class CrossChecked:
    """How much CPython has confirmed of a search by rounds (`explore/certify/cross_check`)."""

    states_of_runs: int
    drawn_states: int
    exits: int


@dataclass
class Outcome(Figures):
    """The result of a search.

    `exact` is true if states were compared in full, not by fingerprint. `scope_ends` counts the
    states in which the only steps would leave the scope, if deadlocks were checked. `levels` has
    the number of new states at each depth.
    """

    generated_states: int = 0
    depth: int = 0
    levels: list[int] = field(default_factory=list)
    memory: int = 0
    exact: bool = False
    fingerprint_bits: int = 64
    scope_ends: int = 0
    temporal: tuple[str, ...] = ()
    """The temporal properties that were checked."""
    lasso: Trace | None = None
    """A fair behaviour that violates one of them."""
    vacuous: tuple[str, ...] = ()
    """The properties marked `@leads_to` whose first condition was never true."""
    endless_ends: int = 0
    """How many lassos are not counterexamples only because a fair action would leave the scope
    there.
    """
    unjudged: Trace | None = None
    """One of these behaviours. `violates` names the property that it leaves open."""
    hidden: str = ""
    """What could not be checked because a history variable exceeds the scope."""
    sample: list[State] = field(default_factory=list, repr=False, compare=False)
    """The states that CPython has audited."""
    stopped_in_audit: bool = False
    """Whether all states were visited before the search was stopped."""
    boxes: bool = False
    """Whether the statistics count boxes in place of states."""
    loose: tuple[str, ...] = ()
    """The kinds of messages and the actions that the boxes over-approximate."""
    diagrams: bool = field(default=False, kw_only=True)
    """Whether decision diagrams were used. `coverage` then counts only enabled steps."""
    no_diagrams: str = field(default="", kw_only=True)
    """Why decision diagrams were not used, although requested or the search was large."""
    depths_are_bounds: bool = field(default=False, kw_only=True)
    """Whether `depth` and the depths of witnesses are only lower bounds."""
    certified: bool = field(default=False, kw_only=True)
    """Whether the checker has accepted a certificate. Without `eager`, none is needed."""
    not_certified: str = field(default="", kw_only=True)
    """Why a finished search that drops messages has no accepted certificate."""
    certify_seconds: float = field(default=0.0, kw_only=True)
    rounds: bool = field(default=False, kw_only=True)
    """Whether the search went round by round. It then cannot rule out a witness."""
    cross_checked: CrossChecked | None = field(default=None, kw_only=True)
    """What the cross-check of a finished search by rounds has covered."""
    guided_runs: Callable[[ir.Property | None], Iterator[Trace]] | None = field(
        default=None, kw_only=True, repr=False, compare=False
    )
    """After a search by rounds: makes runs through its boxes, to a witness or to anywhere."""

    @property
    def method(self) -> Method:
        """The method of the search."""
        return Method.of(self)

    @property
    def found_nothing(self) -> bool:
        """Whether the search was completed without a violation."""
        return self.violation is None and self.lasso is None and not self.stopped


class NotCompilable(ScopeError):
    """A protocol at its scope exceeds a limit of the native engine.

    The interpreter has no such limit.
    """

    advice = ""

    def __str__(self) -> str:
        return f"{self.args[0]}; use --engine interpreter{self.advice}"

    @property
    def warning(self) -> str:
        """What the user is told if the interpreter answers instead."""
        return f"{self.args[0]}; using the interpreter, which is much slower{self.advice}"

    def blame(self, place: ir.Place, instead: str) -> None:
        """Name the line that exceeds the limit, unless a subexpression is already named."""
        if place.file and not self.advice:
            self.advice = f". At {short_path(place.file)}:{place.line}, {instead}."


class AuditError(EngineError):
    """CPython disagrees with a search that found no violation."""

    def __init__(self, finding: str) -> None:
        super().__init__(f"internal error: the audit finds that {finding}; please report it")
        self.finding = finding
        self.warning = (
            f"the audit finds that {finding}. The interpreter has answered instead; "
            "please report this as a bug."
        )

    @classmethod
    def at(cls, state: State, finding: str) -> AuditError:
        """The error for a disagreement in a state."""
        error = cls(finding)
        error.add_note(f"in the state\n{state!r}")
        return error


class Stopped(Exception):
    """Ends a search early. The message gives the reason."""

    def __str__(self) -> str:
        """The reason itself. `Exception` would copy it, and lose its class."""
        match self.args:
            case (str() as reason,):
                return reason
        return super().__str__()


class WorkerLost(Exception):
    """A worker or its machine is gone, or does not answer."""


def end_after(limit: float | None, seconds: float) -> None:
    """End the search if it has taken more seconds than the limit, or was interrupted earlier."""
    report.raise_deferred()
    if limit is not None and max(seconds, seconds_with_preparation()) > limit:
        raise Stopped(time_is_up(limit))


def give_way_above(options: Options, boxes: int) -> None:
    """End a search that has more than `Options.max_boxes`."""
    if options.max_boxes is not None and boxes > options.max_boxes:
        raise Stopped(TOO_MANY_BOXES)


def time_is_up(limit: float | None) -> str:
    """Why a search has stopped at its time limit."""
    return f"time limit of {limit:g} s"


class Stoppable(typing.Protocol):
    """Work that records why it has ended early."""

    stopped: str


@contextmanager
def ending_in_order(found: Stoppable) -> Iterator[None]:
    """End the enclosed search at a limit, at Ctrl-C or when memory runs out, and record why.

    All statistics so far are kept.
    """
    try:
        with report.search(), searching():
            yield
    except Stopped as reason:
        found.stopped = str(reason)
    except KeyboardInterrupt:
        found.stopped = "interrupted"
    except MemoryError as error:
        found.stopped = shortage(error)


@contextmanager
def auditing(outcome: Outcome) -> Iterator[None]:
    """Like `ending_in_order`, for the certification and the audit of a finished search."""
    with ending_in_order(outcome):
        yield
    outcome.stopped_in_audit = bool(outcome.stopped)
