"""Searches for the shortest path from a state to a violation, or to the goal of a level.

The search has the reader's sizes, rules and quorums. It has a process of its own, so it can be
cancelled, and the pages stay quick.
"""

import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from enum import Enum
from functools import partial
from multiprocessing.connection import Connection
from typing import Any

from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.game.levels import Level
from ionian.explorer.game.lookahead import goal_search
from ionian.explorer.sources import Sources
from ionian.language.element_names import distinct_names
from ionian.language.unedited import is_unedited
from ionian.language.values import rule_id
from ionian.model_check.checking.check import check
from ionian.model_check.explore.common.contract import Progress
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.rule_removal.fewer_actions import with_actions
from ionian.model_check.shared.running.evaluation import outcome
from ionian.model_check.shared.running.trace import Origin, Trace, quorum_texts
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.children import Child, StartMethod
from ionian.platforms.resources import default_workers, usable_memory
from ionian.protocols import rebuild
from ionian.spec import rules
from ionian.spec.language import IonianError, Protocol, State, Step

MAX_SECONDS = 300.0
"""The time limit of a search. Too many states follow most states of a safe Raft, so a search from
there would keep all cores busy long after its page was closed.
"""
_SHARE_OF_MEMORY = 1 / 4
"""Three searches may run at once, and the browser is often on the same machine."""
_WITHOUT_COMPILER = 3.0
"""The seconds of processor time for which CPython searches before the checker is compiled,
which takes about as long.
"""
_FEW_STATES = 1_000_000
"""With all rules, a search of more states pauses for one over boxes, which may rule a run out."""


class Ending(Enum):
    """How a search has ended, as the heading of its page. Only a whole search rules a run out."""

    FOUND = "A run was found"
    RULED_OUT = "No counterexample was found"
    DEAD_END = "The task cannot be done from here"
    UNDECIDED = "The search has no answer"
    FAILED = "The search has failed"
    CANCELLED = "The search was cancelled"


@dataclass(frozen=True)
class Ended:
    """The end of a search: the address of the run that it has found, or else some sentences."""

    ending: Ending
    message: str = ""
    found: Address | None = None


class Search:
    """A search, which begins with the first `update`.

    `progress` has its latest figures, None while the checker is being compiled. `ended` has its
    result. Without a `level`, the goal is to break any property. `sources` are those of `protocol`.
    It ends by itself after `limit` seconds.
    """

    def __init__(
        self,
        protocol: Protocol,
        address: Address,
        level: Level | None = None,
        sources: Sources | None = None,
        limit: float = MAX_SECONDS,
    ) -> None:
        self.address = address
        self.limit = limit
        self.progress: Progress | None = None
        self.ended: Ended | None = None
        self._created = time.monotonic()
        self._child: Child | None = None
        # A protocol cannot be sent to a process, but it can be built again there.
        origin = replace(Origin.of(protocol), protocol=None)
        self._work = partial(_search, origin, address, level, sources, limit)

    @property
    def has_begun(self) -> bool:
        """Whether it has had a process."""
        return self._child is not None

    @property
    def seconds(self) -> float:
        """The time since the reader has asked for it."""
        return time.monotonic() - self._created

    def update(self) -> None:
        """Read what the process has sent so far."""
        if self.ended is not None:
            return
        self._child = self._child or Child(self._work, StartMethod.SPAWN)
        try:
            while self.ended is None and self._child.pipe.poll():
                news = self._child.pipe.recv()
                if isinstance(news, Ended):
                    self._end(news)
                else:
                    self.progress = news
        except EOFError, ConnectionError:
            cause = "Its process has ended. It may have run out of memory: choose smaller sizes."
            self._end(Ended(Ending.FAILED, cause))

    def cancel(self, cause: str = "") -> None:
        """End the process, unless the search has ended."""
        if self.ended is None:
            self._end(Ended(Ending.CANCELLED, f"{cause} It has ruled nothing out.".lstrip()))

    def _end(self, ended: Ended) -> None:
        self.ended = ended
        if self._child is not None:
            self._child.stop()


def known_search(protocol: Protocol) -> rules.Search | None:
    """The search that is known to show what the removed rule prevents.

    There is one only if a single rule of an unedited shipped spec is removed.
    """
    is_shipped = type(protocol).__module__.startswith("ionian.spec.")
    if len(protocol.without) != 1 or not is_shipped or not is_unedited(protocol.ir.place.file):
        return None
    for rule in rules.BY_SPEC.get(protocol.ir.name, ()):
        if rule_id(rule.name) in protocol.without and rule.breaks_at and not rule.breaks_at.quorums:
            return rule.breaks_at
    return None


def missing_sizes(protocol: Protocol) -> dict[str, int]:
    """The sizes that are larger in the scope in which the removed rule is known to matter."""
    known = known_search(protocol)
    sizes = known.scope.sizes if known and not quorum_texts(protocol) else {}
    return {name: size for name, size in sizes.items() if size > protocol.scope.sizes.get(name, 0)}


def first_aims(protocol: Protocol) -> tuple[str, ...]:
    """The properties that a search tries to break first, although another may break sooner."""
    known = None if missing_sizes(protocol) else known_search(protocol)
    return tuple(known.properties or ()) if known else ()


@dataclass(frozen=True)
class _Checker:
    """Runs the checks of one search, sends their figures, and ends them all by one deadline."""

    pipe: Connection
    deadline: float

    @property
    def is_late(self) -> bool:
        """Whether the deadline has passed."""
        return time.monotonic() >= self.deadline

    def run(self, search: Callable[..., Result], *, may_hold: bool = False) -> Result:
        """Search with CPython for some seconds, because it starts at once.

        If that is not enough, compile the checker. `may_hold` says that a run is unlikely.
        """
        began = time.process_time()

        def send(now: Progress) -> None:
            self.pipe.send(now)
            if time.process_time() - began > _WITHOUT_COMPILER:
                raise KeyboardInterrupt  # which ends a search cleanly

        found = search(engine="interpreter", progress=send, max_time=self._seconds_left())
        if found.stopped != "interrupted" or self.is_late:
            return found
        self.pipe.send(None)
        if may_hold and (answer := self._without_listing_all(search)) is not None:
            return answer
        return search(engine="native", progress=self.pipe.send, max_time=self._seconds_left())

    def _without_listing_all(self, search: Callable[..., Result]) -> Result | None:
        """The answer of a small search, or a pass of the reductions that `ionian check` uses.

        They cover in seconds what a plain search never finishes. But they miss deadlocks, and their
        run need not be the shortest. So the plain search comes first, and again if they find a run.
        """

        def send(now: Progress) -> None:
            self.pipe.send(now)
            if now.distinct_states > _FEW_STATES:
                raise KeyboardInterrupt

        found = search(engine="native", progress=send, max_time=self._seconds_left())
        if found.stopped != "interrupted" or self.is_late:
            return found
        share = self._seconds_left() / 2
        try:
            found = search(engine="native", boxes=True, progress=self.pipe.send, max_time=share)
        except IonianError:  # a spec may have no messages; the plain search reports any real error
            return None
        return None if found.trace or found.stopped or found.hidden else found

    def _seconds_left(self) -> float:
        return max(self.deadline - time.monotonic(), 0.01)  # the checker needs a positive limit


def _search(
    origin: Origin,
    address: Address,
    level: Level | None,
    sources: Sources | None,
    limit: float,
    pipe: Connection,
) -> None:
    """The process: search, and send figures, then the end."""
    with distinct_names(), suppress(ConnectionError):
        try:
            behaviours = Behaviours(rebuild(origin))
            if sources is not None and not sources.are_current():
                raise IonianError("the spec was edited while the search began")
            checker = _Checker(pipe, time.monotonic() + limit)
            if level is None:
                pipe.send(_to_a_violation(behaviours, address, checker))
            else:
                pipe.send(_to_the_goal(behaviours, address, level, checker))
        except IonianError as error:
            pipe.send(Ended(Ending.FAILED, str(error)))


def _to_a_violation(behaviours: Behaviours, address: Address, checker: _Checker) -> Ended:
    result = _checked(behaviours, address, None, checker)
    if result.trace is None:
        return _without_a_run(result, checker, Ending.RULED_OUT)
    return _found(behaviours, address, result.trace)


def _to_the_goal(
    behaviours: Behaviours, address: Address, level: Level, checker: _Checker
) -> Ended:
    """The search for the level's property is quicker. But only its witness rules a win out."""
    protocol = behaviours.protocol(address)
    start = run = behaviours.trace(address).until(address.at)
    if level.breaks and not (level.finish and level.finish.has_begun(run.states[-1])):
        result = _checked(behaviours, address, (level.breaks,), checker)
        if result.trace is None and (result.stopped or not level.witness):
            return _without_a_run(result, checker, Ending.DEAD_END)
        run = result.trace or run
    if won := play_on(protocol, run, level):
        return _found(behaviours, address, won)
    result = checker.run(partial(goal_search(protocol, level, start), **_share_of_the_machine()))
    if result.trace is None:
        return _without_a_run(result, checker, Ending.DEAD_END)
    if level.goal(result.trace.states[-1]):
        return _found(behaviours, address, result.trace)
    return Ended(Ending.UNDECIDED, "The checker has found no way to do the task from here.")


def _share_of_the_machine() -> dict[str, Any]:
    memory = int(usable_memory() * _SHARE_OF_MEMORY)
    return {"workers": default_workers(max_memory=memory), "max_memory": memory}


def _checked(
    behaviours: Behaviours, address: Address, properties: tuple[str, ...] | None, checker: _Checker
) -> Result:
    """Search from a state.

    The search first stays within the bounds that are known to lead to a violation. Then it goes
    everywhere.
    """
    protocol = behaviours.protocol(address)
    has_start = bool(address.at or address.start)
    run = behaviours.trace(address).until(address.at)
    search = partial(
        check,
        start=run if has_start else None,
        properties=properties,
        rule_evidence=False,
        needs_witnesses=False,
        **_share_of_the_machine(),
    )
    known = None if missing_sizes(protocol) else known_search(protocol)
    if known and (known.constraints or known.actions or known.cover):
        actions = (*known.actions, *(step.action for step, _ in run.steps))
        # Symmetry would treat as one the nodes that differ in the present state, or in the quorums.
        bounded = partial(
            search,
            with_actions(protocol, actions) if known.actions else protocol,
            constraints=known.constraints,
            properties=properties or known.properties,
            symmetry=not (has_start or quorum_texts(protocol)),
            cover=known.cover and not has_start,
        )
        if (result := checker.run(bounded)).trace is not None:
            return result
    elif known and known.properties and not properties:
        result = checker.run(partial(search, protocol, properties=known.properties))
        if result.trace is not None:
            return result
    return checker.run(partial(search, protocol), may_hold=not protocol.without)


def play_on(protocol: Protocol, trace: Trace, level: Level) -> Trace | None:
    """A run with the fewest further steps of a level's `finish` that reach its goal, or None."""
    actions = [protocol.ir.action(name) for name in level.finish.actions] if level.finish else []
    paths: dict[State, tuple[tuple[Step, State], ...]] = {trace.states[-1]: ()}
    states = list(paths)
    for state in states:
        if level.goal(state):
            return replace(trace, steps=(*trace.steps, *paths[state]))
        for step in (step for action in actions for step in protocol.choices(action, state)):
            after = outcome(protocol, state, step)
            if isinstance(after, State) and after not in paths:
                paths[after] = (*paths[state], (step, after))
                states.append(after)
    return None


def _without_a_run(result: Result, checker: _Checker, ending: Ending) -> Ended:
    if result.stopped:
        cause = "it has reached its time limit" if checker.is_late else result.stopped
        advice = "It has ruled nothing out. Choose smaller sizes, or search from a later step."
        return Ended(Ending.UNDECIDED, f"The search has stopped: {cause}. {advice}")
    if result.hidden:
        return Ended(Ending.UNDECIDED, f"The search is inconclusive: {result.hidden}.")
    # With reductions, the checker's count is not that of the states which the pages show.
    is_reduced = result.eager or result.symmetry
    states = "states" if is_reduced else counted(result.distinct_states, "state")
    conclusion = "No safety property can break from here. " if ending is Ending.RULED_OUT else ""
    covered = f"{conclusion}The checker has covered all {states} that can follow."
    if ending is Ending.RULED_OUT and result.eager:
        covered += " It has not looked for deadlocks."
    return Ended(ending, covered)


def _found(behaviours: Behaviours, address: Address, run: Trace) -> Ended:
    whole = behaviours.address_of(address, run.initial, (step for step, _ in run.steps))
    assert whole.length == len(run.steps), "the search has the settings of the address"
    return Ended(Ending.FOUND, found=replace(whole, at=address.at, loop=run.loop))
