"""The classes and helpers with which a proof of code is written.

A proof is a `ProofTarget`: a package, and its list of `Obligation`s. The body of a typical one is:

    world = ...  # an arbitrary node, its disk, and its part of the spec
    invariant.assume(world)
    call(node.tick)
    ...  # take the matching steps of the spec
    invariant.claim(world)

`Invariant` collects the clauses. `call` runs the code, and turns an unexpected error into a failed
claim. `proofs/code` has the proofs that are written this way.
"""

import inspect
import traceback
from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import product
from types import CodeType, FunctionType, MethodType
from typing import Any, Self, cast
from weakref import WeakKeyDictionary

from ionian.language.errors import short_path
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.allowed_classes import is_own
from ionian.model_check.prove_code.code.sources import codes_in
from ionian.model_check.prove_code.coverage.exclusions import Excluded
from ionian.model_check.prove_code.paths.context import Focus
from ionian.model_check.prove_code.paths.replay import Replay
from ionian.model_check.prove_code.proving.clause_fields import ReportedReplay
from ionian.model_check.prove_code.shapes.ids import WATCHED
from ionian.model_check.prove_code.values.choices import resolve
from ionian.model_check.prove_code.values.rows import refuse
from ionian.model_check.prove_code.values.run import Fact, now, running
from ionian.model_check.prove_code.values.signals import Claim, PathEnd, Violation
from ionian.model_check.prove_code.values.terms import is_symbolic, number

type Statement = bool | Fact | Iterable[bool | Fact]
ANY_NODE = 0
"""The node of an obligation that holds for each one. Its place is then the input `node`."""
ANY_SIZE = 0
"""Used instead of a number of nodes, for a cluster of any size."""
SIZES = range(1, 6)
"""The numbers of nodes that have a proof of their own. Its paths multiply with each node."""
RAISES_NOTHING = Claim("The code raises only the errors that it documents.")
ASSERTIONS_HOLD = Claim("Each `assert` in the code holds.")


@dataclass(frozen=True)
class Obligation:
    """One kind of call, at one node, from any state that satisfies the invariant.

    `tick, leading` is one. The obligations together are an induction over the calls of a run, so a
    public method without one could do anything. `scope.py` checks that none is missing.
    """

    name: str
    node: int
    prepare: Callable[[], Callable[[], None]]
    """Runs once, as plain Python. It returns the function that runs on each path."""
    nodes: int = ANY_SIZE
    instances: Sequence[Obligation] = ()
    """For one about a cluster of any size: its cases with given numbers of nodes."""
    also_for: Collection[int] = ()
    """The sizes whose instances are part of the proof. The others only give counterexamples."""
    methods: Collection[str] = ()
    """Further names by which `--call` finds it, such as `step` and `Raft.step`."""

    def __str__(self) -> str:
        return f"node {self.node}: {self.name}"


@dataclass(frozen=True)
class Coverage:
    """The rule that some obligations together reach all code outside of the exclusions.

    Without it, states that are too narrow would prove the code that they never reach.
    """

    obligations: frozenset[str]
    exclusions: Mapping[str, Excluded]
    """The exclusions, by their names in the verdict."""
    file: str
    """Where the exclusions are listed."""


@dataclass(frozen=True)
class ProofTarget:
    """A package, and the obligations which show that it refines its spec.

    This is all that the engine knows of a protocol. The verdict prints its assumptions and
    exclusions.
    """

    name: str
    package: str
    nodes: int
    obligations: list[Obligation]
    spec: str = ""
    """The spec's name for `ionian prove`."""
    rules: Sequence[str] = ()
    covers: str = ""
    assumptions: tuple[str, ...] = ()
    leaves_out: tuple[str, ...] = ()
    advice: str = ""
    """What to do about a field that the invariant does not know."""
    sources: tuple[str, ...] = ()
    """The modules that state the proof. `trusted_files.py` adds what they import."""
    invariant: str = "the invariant"
    """Where to add a clause."""
    has_changes: bool = False
    """Whether the members may change. `nodes` then counts all ids that the cluster ever has."""
    coverage: Coverage | None = None
    """Which code may stay unreached. With None, unreached lines are only listed."""
    joins: bool = False
    """Whether to try joins first. The obligations must then `resolve` what they test with `is`."""
    variant: str = ""
    """The user's file with the spec, if there is one. That spec must then be proved, too."""
    digest: str = ""
    """Covers all that states the proof outside of `sources`."""
    new_actions: Mapping[str, str] = field(default_factory=dict)
    """The spec's actions that no obligation takes, each with what to write."""
    is_unreadable: bool = False
    """Whether the proof no longer fits the code's names. Its only obligation then says why."""
    view_notes: tuple[str, ...] = ()
    """The renames that the proof has guessed, and the lines of its view that it ignores."""
    view_lines: tuple[str, ...] = ()
    """The places of the view's own lines. A failure may be their fault."""
    view_drafts: Mapping[str, str] = field(default_factory=dict)
    """For each field that the proof does not know: the lines that build it in the view."""
    size_counts: str = "nodes"
    """What a fixed size is the number of."""
    changing_fields: tuple[str, ...] = ()
    """The fields whose first inferred shapes an earlier proof has shown to be too narrow."""
    limits: tuple[object, ...] = field(default=(), kw_only=True)
    """The `Limit` behind each of the scope's `assumptions`. Real runs stay within them."""


@dataclass(frozen=True, kw_only=True)
class Settings:
    """What the user may set.

    None of these can turn a false claim into a proved one. A short timeout only leaves claims open.
    """

    timeout: float = 60.0
    """Seconds for one query."""
    seed: int = 0
    """Chooses the paths that CPython replays."""
    jobs: int = 0
    """The number of worker processes. With 0, the proof runs in this process."""
    fresh: bool = False
    """Whether to repeat the obligations that no change has reached since their proof."""
    calls: tuple[str, ...] = ()
    """Prove only these calls (`selection.py`). The verdict is then never `proved`."""
    proves_sizes_later: bool = field(default=False, kw_only=True)
    """Whether the caller proves each size itself if the code has no model for any size."""
    stops_early: bool = field(default=False, kw_only=True)
    """Whether to skip the slow attempts at a large obligation that needs an edit anyway."""


_PLACES: WeakKeyDictionary[Callable[..., object], str] = WeakKeyDictionary()
"""Where each clause of any invariant is."""


def clauses_that_read(field: str) -> list[str]:
    """The name and the place of each clause that mentions a field."""
    return [
        f"`{clause.__name__}` ({place})"
        for clause, place in _PLACES.items()
        if any(field in code.co_names for code in codes_in(clause.__code__))
    ]


class Limited(ABC):
    """A world of which a clause may read only a part."""

    @abstractmethod
    def for_clause(self, clause: Callable[..., object]) -> Self:
        """The part of this world that a clause may read."""

    @abstractmethod
    def trusts(self, clause: Callable[..., object]) -> bool:
        """Whether a clause is known to speak of one watched item at a time."""


def _facts_in(found: Statement) -> Iterable[bool | Fact]:
    if not isinstance(found, Iterable) or is_symbolic(found):
        return [cast("bool | Fact", found)]
    return found


def _for_each_item(state: Callable[[], Statement]) -> list[bool | Fact]:
    """What a clause says if it sees each watched item alone.

    With all three, "`count` is the sum of the votes" would be inductive. To assume it would then
    rule out each state with a fourth vote.
    """
    path = now.path
    facts: list[bool | Fact] = []
    try:
        for node, key in product(range(WATCHED), range(2)):
            path.focus = Focus(node, key)
            facts += _facts_in(state())
    finally:
        path.focus = None
    return facts


@dataclass
class Invariant[W]:
    """Named clauses about a world: a node, its disk, and its part of the spec.

    `Raft.advance` is right only if `_writing` describes the last Ready, which an earlier call has
    ensured. A clause carries such knowledge from call to call. One object both assumes and claims
    the clauses, so that none can be assumed without being claimed.
    """

    clauses: dict[Callable[[W], Statement], Claim] = field(default_factory=dict)

    def clause(
        self, rule: str = ""
    ) -> Callable[[Callable[[W], Statement]], Callable[[W], Statement]]:
        """Add a clause. The first line of its docstring is its sentence."""

        def add(function: Callable[[W], Statement]) -> Callable[[W], Statement]:
            sentence = (inspect.getdoc(function) or function.__name__).partition("\n")[0]
            code = function.__code__
            place = f"{short_path(code.co_filename)}:{code.co_firstlineno + 1}"
            self.clauses[function] = Claim(sentence, rule, place)
            _PLACES[function] = place
            return function

        return add

    def facts(self, world: W, only: Iterable[Any] = ()) -> Iterator[tuple[Claim, bool | Fact]]:
        """What the clauses say of a world."""
        for function in only or self.clauses:
            if not isinstance(world, Limited):
                facts = _facts_in(function(world))
            elif world.trusts(function) or not now.is_symbolic:
                facts = _facts_in(function(world.for_clause(function)))
            else:
                facts = _for_each_item(partial(function, world.for_clause(function)))
            for fact in facts:
                yield self.clauses[function], fact

    def assume(self, world: W, only: Iterable[Any] = ()) -> None:
        """Assume the clauses."""
        if isinstance(now.run, ReportedReplay):
            now.run.note_first_state(world)
        for _, fact in self.facts(world, only):
            now.run.assume(fact)

    def assume_at_start(
        self, world: W, built: Collection[Any] = (), later: Collection[Any] = ()
    ) -> None:
        """Assume all but the `later` clauses. The world is `built` to satisfy some at each index.

        Each path of an obligation begins with the same world, so most formulas are made only once.
        """
        clauses = [each for each in self.clauses if each not in later]
        if not now.run.is_symbolic:
            self.assume(world, clauses)
            return
        for function in clauses:
            now.path.assume_once(function, partial(self._said, world, function), function in built)

    def _said(self, world: W, clause: object) -> list[bool | Fact]:
        return [fact for _, fact in self.facts(world, [clause])]

    def claim(self, world: W, only: Iterable[Any] = ()) -> None:
        """Claim the clauses."""
        for function in only or self.clauses:
            try:
                for claim, fact in self.facts(world, [function]):
                    now.run.claim(claim, fact)
            except Violation:
                if isinstance(now.run, ReportedReplay):
                    now.run.show_fields(partial(self._said, world, function), world)
                raise


@dataclass(frozen=True)
class Refused:
    """What `call` returns if the code raises an error that it may raise.

    `Raft.propose` may raise NotLeader, and its caller then continues. So the path continues too. If
    it ended there, a call that changes the node and then raises would be proved.
    """

    error: Exception


def call[T](
    function: Callable[..., T],
    *arguments: object,
    may_raise: tuple[type[Exception], ...] = (),
    quietly: bool = False,
    keywords: Mapping[str, object] | None = None,
) -> T | Refused:
    """Call the code. Any other error than these is a violation."""
    if not quietly:
        now.run.show("call", lambda: f"{function.__name__}({', '.join(map(_shown, arguments))})")
    if now.is_symbolic and (code := _code_of(function)):
        now.path.for_report.entry = f"{short_path(code.co_filename)}:{code.co_firstlineno}"
    try:
        returned: T | Refused = hooks.callee(function)(*arguments, **keywords or {})
    except may_raise as error:
        if isinstance(now.run, Replay):
            now.run.was_refused = True
        returned = Refused(error)
    except MemoryError, RecursionError:
        raise
    except Exception as error:
        if isinstance(now.run, Replay):
            if type(error) is AssertionError and now.run.skips_asserts:
                raise PathEnd from None
            frame = traceback.extract_tb(error.__traceback__)[-1]
            place = f"{short_path(frame.filename)}:{frame.lineno}"
            now.run.lines.append(("raises", f"{type(error).__name__}: {error} ({place})"))
        raise Violation(
            ASSERTIONS_HOLD if type(error) is AssertionError else RAISES_NOTHING
        ) from error
    if now.is_symbolic and now.path.loops.is_in_a_round:
        refuse("leaving a loop over the nodes early")  # the rest would need one more watched node
    return returned


def _code_of(function: object) -> CodeType | None:
    own: object = function.__init__ if isinstance(function, type) else function  # type: ignore[misc]  # that of the class
    if isinstance(function, type) and not is_own(own):  # Python has written it for a dataclass
        own = getattr(function, "__post_init__", None)
    return own.__code__ if isinstance(own, FunctionType | MethodType) else None


def result[T](function: Callable[..., T], *arguments: object, quietly: bool = True) -> T:
    """Call code that may raise nothing."""
    return cast("T", resolve(call(function, *arguments, quietly=quietly)))


def run_test(test: Callable[[], None], reaches: bool = True) -> None:
    """Run examples on plain values, for code that has no model, such as a regular expression.

    With `reaches`, the blocks that they run count as covered. Examples are weaker than paths, so
    nothing else in those functions is then exempt (`coverage/exclusions.py`).
    """
    if not now.is_symbolic:
        test()
        return
    hooks.program.tested = now.path.search.tested if reaches else None
    try:
        with running(Replay({})), suppress(Violation):  # the path's own replay reports it
            test()
    finally:
        hooks.program.tested = None


def _shown(value: object) -> str:
    text = repr(value)
    return type(value).__name__ if " object at 0x" in text or text.startswith("<") else text


class Random(hooks.Trusted):
    """A source of random integers that may return any of them.

    `reset_election_timer` and a proposer's back-off call it. With a seeded generator, code that is
    wrong for one other number would be proved.
    """

    is_fixed = True
    """While a template is made, it returns 0."""

    def __call__(self, limit: int) -> int:
        """From 0 up to, but not including, the limit."""
        if limit <= 0:
            raise ValueError("empty range for a random number")
        return 0 if self.is_fixed else number("random", 0, limit - 1)
